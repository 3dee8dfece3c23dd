"""Python imports this before every program of the explored command. It loads what the entry point for pytest cannot."""

import os
import sys

if os.environ.get("CONCLAVE_EXPLORE_PLACES") and sys.version_info >= (3, 7):
    import conclave_places  # noqa: F401


class PytestFinder:
    """Names the adapter in PYTEST_PLUGINS when pytest is imported, since a project may turn off entry points.

    pytest stops if it cannot import such a plugin. So only this process, in which PYTHONPATH leads here, may have the variable.
    The adapter removes its name again before any test starts a child.
    """

    def find_spec(self, name, path=None, target=None):
        if name != "pytest" or not os.environ.get("CONCLAVE_EXPLORE_SOCKET"):
            return
        words = getattr(sys, "orig_argv", sys.argv)
        # Before Python 3.10, the name of the module is missing at this point.
        is_program = words[:1] == ["-m"] or any(os.path.basename(word) in ("pytest", "py.test", "-mpytest") for word in words)
        if is_program or os.environ.get("PYTEST_DISABLE_PLUGIN_AUTOLOAD"):
            os.environ["PYTEST_PLUGINS"] = ",".join(filter(None, [os.environ.get("PYTEST_PLUGINS"), "conclave_pytest"]))


def import_hidden_module():
    """The installation may have a module of the same name."""
    from importlib.machinery import PathFinder

    others = [folder for folder in sys.path if not os.path.exists(os.path.join(folder, "conclave_places.py"))]
    spec = PathFinder.find_spec(__name__, others)
    if spec and spec.loader:
        from importlib.util import module_from_spec

        sys.modules[__name__] = module_from_spec(spec)
        spec.loader.exec_module(sys.modules[__name__])


if sys.version_info >= (3, 6):
    if os.environ.get("CONCLAVE_EXPLORE_SOCKET"):
        sys.meta_path.insert(0, PytestFinder())
    import_hidden_module()
