"""The package cadastre_fsspec as one file that can be copied. The build generates it; the wheel has the same modules."""

import linecache
import sys
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Any, Optional

_SOURCES: dict[str, str] = {}


def _run(file: str, namespace: dict[str, Any]) -> None:
    location = f"{__file__}/{file}"
    linecache.cache[location] = (len(_SOURCES[file]), None, _SOURCES[file].splitlines(True), location)  # For tracebacks.
    exec(compile(_SOURCES[file], location, "exec"), namespace)


def _file_of(module: str) -> str:
    path = module[len(__name__) + 1:].replace(".", "/")
    return path + ".py" if path + ".py" in _SOURCES else path + "/__init__.py"


class _Importer:
    """Imports the submodules of this module from _SOURCES."""

    def find_spec(self, name: str, path: Any = None, target: Any = None) -> Optional[ModuleSpec]:
        loader: Any = self
        file = _file_of(name) if name.startswith(__name__ + ".") else ""
        return ModuleSpec(name, loader, is_package=file.endswith("/__init__.py")) if file in _SOURCES else None

    def create_module(self, spec: ModuleSpec) -> None:
        return None

    def exec_module(self, module: ModuleType) -> None:
        _run(_file_of(module.__name__), vars(module))


# This module becomes the package.
__path__: list[str] = []
__package__ = __name__
globals()["__spec__"].submodule_search_locations = __path__
sys.meta_path.append(_Importer())
_run("__init__.py", globals())
