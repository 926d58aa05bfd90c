"""Keeps the module names of releases 0.2.0 to 0.4.0, which had no subpackages, for imports and pickles."""

import sys
from importlib import import_module
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Any, Optional

_PACKAGE = __name__.rpartition(".")[0]
_MOVED_TO = {
    "cluster": "blocks cache endpoint epochs identity inventory listing lookups masters mounts namespace redirects "
               "routing savings times waiting watching",
    "copies": "batches bulk exclusions pairing plans transactions transfers",
    "drivers": "blobs buckets kinds objects pinned stores versions",
    "files": "attributes downloads endings links moved newfile reading writing",
    "runtime": "calls operations process workers",
    "streaming": "arrivals hadoop_glob selection sinklog stream unfinished",
}
_CURRENT = {f"{_PACKAGE}.{name}": f"{_PACKAGE}.{group}.{name}" for group, names in _MOVED_TO.items() for name in names.split()}


class _Importer:
    """Imports on demand, because some modules need optional libraries."""

    def find_spec(self, name: str, path: Any = None, target: Any = None) -> Optional[ModuleSpec]:
        loader: Any = self
        return ModuleSpec(name, loader) if name in _CURRENT else None

    def create_module(self, spec: ModuleSpec) -> None:
        return None

    def exec_module(self, module: ModuleType) -> None:
        sys.modules[module.__name__] = import_module(_CURRENT[module.__name__])


def former_module(name: str) -> ModuleType:
    """The package's `__getattr__`."""
    if f"{_PACKAGE}.{name}" not in _CURRENT:
        raise AttributeError(f"module {_PACKAGE!r} has no attribute {name!r}")
    return import_module(f"{_PACKAGE}.{name}")


sys.meta_path.insert(0, _Importer())  # First, because an installation that was unpacked over an older one still has the old files.
