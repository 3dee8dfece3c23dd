"""Loads the adapter for pytest if PYTHONPATH still leads here. PYTEST_DONT_REWRITE

pytest stops if it cannot import a module that PYTEST_PLUGINS names, and many commands replace or ignore PYTHONPATH. So that variable
names an empty package of the standard library, which this file extends. Without the file, pytest gets a plugin that does nothing.
An entry point would not do, since projects turn off their loading, and package managers would take the adapter for a dependency.
"""

import pkgutil
import sys

__path__ = pkgutil.extend_path([], __name__)
pytest_plugins = ["conclave_pytest"] if sys.version_info >= (3, 6) else []
