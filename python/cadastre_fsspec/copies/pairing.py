"""Turns the arguments of `copy`, `get`, `put` and `mv` into the exact target of each source, by fsspec's rules."""

import os
import posixpath
from typing import Any, Optional

from fsspec import AbstractFileSystem
from fsspec.implementations.local import LocalFileSystem

from ..paths import Paths, as_paths, exact_destination, normalize, topmost
from ..patterns import expand_to_remove, is_pattern, is_pattern_to_remove, pair_literally
from .plans import LocalPath, Pairs


class _Recorder:
    """Takes the place of the file system in fsspec's own `copy`, `get` and `put`, whose rules differ between its versions."""

    def __init__(self, fs: AbstractFileSystem) -> None:
        self.pairs: list[tuple[Any, Any]] = []
        self._fs = fs

    def __getattr__(self, name: str) -> Any:
        return getattr(self._fs, name)

    def cp_file(self, source: Any, target: Any, **ignored: Any) -> None:
        self.pairs.append((source, target))

    get_file = put_file = cp_file


def pair_copies(fs: AbstractFileSystem, method: str, sources: Any, targets: Any, recursive: bool, maxdepth: Optional[int]) -> Pairs:
    """`method` is "copy", "get" or "put". The result has every file and directory."""
    sources, targets = as_paths(sources), as_paths(targets)
    if method != "put":
        is_directory = LocalFileSystem().isdir if method == "get" else fs.isdir
        sources, targets = pair_literally(fs, sources, targets, is_directory, recursive, maxdepth)
    # For two lists, old versions of fsspec sort only the sources, and new ones ignore the end of the longer list.
    if isinstance(sources, list) and isinstance(targets, list) and len(sources) == len(targets):
        pairs = list(zip(sources, targets))
    else:
        recorder = _Recorder(fs)
        depth = {} if maxdepth is None else {"maxdepth": maxdepth}
        getattr(AbstractFileSystem, method)(recorder, sources, targets, recursive=recursive, **depth)
        pairs = recorder.pairs
        if isinstance(sources, list) and isinstance(targets, list) and len(pairs) != max(len(sources), len(targets)):
            raise ValueError(f"{method}: got {len(sources)} sources and {len(targets)} destinations")
    return list(dict.fromkeys((local(source) if method == "put" else normalize(source),
                               local(target) if method == "get" else normalize(target)) for source, target in pairs))


def local(path: Any) -> LocalPath:
    return LocalPath(os.fspath(path))


def pair_moves(fs: AbstractFileSystem, sources: Paths, destination: Paths, recursive: bool) -> Pairs:
    """Follows the rules of fsspec's `copy`."""
    if isinstance(destination, list):
        sources = sources if isinstance(sources, list) else [*_expand(fs, sources)]
        if len(sources) != len(destination):
            raise ValueError(f"mv: got {len(sources)} sources and {len(destination)} destinations")
        return [(normalize(source), normalize(target)) for source, target in zip(sources, destination)]
    target = normalize(destination)
    if isinstance(sources, list):
        return [(source, posixpath.join(target, posixpath.basename(source))) for source in _expand(fs, sources)]
    source = normalize(sources)
    if is_pattern_to_remove(fs, source):
        return _pair_pattern(fs, source, target, recursive)
    return [(source, target if source == target else normalize(exact_destination(fs, sources, destination, fs.isdir)))]


def _expand(fs: AbstractFileSystem, sources: Paths) -> list[str]:
    paths = expand_to_remove(fs, sources)
    if unmatched := [path for path in paths if is_pattern(fs, path)]:
        raise FileNotFoundError(f"Nothing matches {unmatched[0]}")
    return paths


def _pair_pattern(fs: AbstractFileSystem, pattern: str, directory: str, recursive: bool) -> Pairs:
    """The matches keep their paths relative to the deepest directory that holds them all."""
    found = fs.glob(pattern, detail=True)
    matches = topmost([name for name, entry in found.items()
                       if (recursive or entry["type"] != "directory") and name != pattern.removesuffix("/**")])
    if not found:
        raise FileNotFoundError(f"Nothing matches {pattern}")
    parent = posixpath.commonpath([posixpath.dirname(match) for match in matches] or ["/"])
    return [(match, posixpath.join(directory, posixpath.relpath(match, parent))) for match in matches]
