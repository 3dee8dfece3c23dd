"""Python imports this before every program of the explored command, so that one without pytest has places too."""

import os
import sys

if os.environ.get("CONCLAVE_EXPLORE_PLACES") and sys.version_info >= (3, 7):
    import conclave_places


def import_hidden_module():
    """The installation may have a module of the same name."""
    from importlib.machinery import PathFinder

    others = [folder for folder in sys.path if not os.path.exists(os.path.join(folder, "conclave_places.py"))]
    spec = PathFinder.find_spec(__name__, others)
    if spec and spec.loader:
        from importlib.util import module_from_spec

        sys.modules[__name__] = module_from_spec(spec)
        spec.loader.exec_module(sys.modules[__name__])


import_hidden_module()
