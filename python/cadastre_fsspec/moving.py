"""fsspec's `mv`, by renames in the cluster. Only a move between mounts copies bytes."""

import posixpath
from pathlib import PurePosixPath
from typing import Any, Callable, Optional

from fsspec import AbstractFileSystem

from .attributes import inherit_attributes, mode_of
from .copying import Copier, same_file
from .errors import code_of
from .mounts import Mounts
from .namespace import Entry, Namespace
from .paths import Paths, exact_destination, is_below, normalize, topmost
from .patterns import expand_to_remove, is_pattern, is_pattern_to_remove
from .reading import check_complete
from .writing import is_listed


def plan_moves(fs: AbstractFileSystem, mounts: Mounts, sources: Paths, destination: Paths,
               recursive: bool) -> list[tuple[str, str]]:
    """The source and the exact destination of each move, in order. Refuses moves that would overwrite one of the sources."""
    moves = list(dict.fromkeys(_pair(fs, sources, destination, recursive)))
    _check_overlaps(fs, moves, lambda path: path)
    _check_overlaps(fs, moves, mounts.place)
    return moves


def _check_overlaps(fs: AbstractFileSystem, moves: list[tuple[str, str]], locate: Callable[[str], str]) -> None:
    later_sources: dict[str, str] = {}  # By their own locations and those of their ancestors.
    later_targets: dict[str, str] = {}
    for source, target in reversed(moves):
        old, new = locate(source), locate(target)
        if old == new and source != target:
            raise same_file(source, target)
        if is_below(new, old) and fs.isdir(source):
            raise OSError(f"mv: cannot move {source} to {target}, which is inside it. Nothing was moved")
        if new in later_targets:
            raise ValueError(f"mv: both {source} and {later_targets[new]} would move to {target}. Nothing was moved")
        # If /a/d merges into /a, its child /a/d/d lands on /a/d itself.
        if new in later_sources or is_below(old, new) and fs.exists(source + old.removeprefix(new.rstrip("/"))):
            raise ValueError(f"mv: moving {source} to {target} could overwrite {later_sources.get(new, source)} before it has "
                             "moved. Nothing was moved; move it to a temporary name first")
        later_targets[new] = source
        later_sources |= {str(path): source for path in (old, *PurePosixPath(old).parents)}


def _pair(fs: AbstractFileSystem, sources: Paths, destination: Paths, recursive: bool) -> list[tuple[str, str]]:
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
        return _plan_pattern(fs, source, target, recursive)
    return [(source, target if source == target else normalize(exact_destination(fs, sources, destination, fs.isdir)))]


def _expand(fs: AbstractFileSystem, sources: Paths) -> list[str]:
    paths = expand_to_remove(fs, sources)
    if unmatched := [path for path in paths if is_pattern(fs, path)]:
        raise FileNotFoundError(f"Nothing matches {unmatched[0]}")
    return paths


def _plan_pattern(fs: AbstractFileSystem, pattern: str, directory: str, recursive: bool) -> list[tuple[str, str]]:
    """The matches keep their paths relative to the deepest directory that holds them all."""
    found = fs.glob(pattern, detail=True)
    matches = topmost([name for name, entry in found.items()
                       if (recursive or entry["type"] != "directory") and name != pattern.removesuffix("/**")])
    if not found:
        raise FileNotFoundError(f"Nothing matches {pattern}")
    parent = posixpath.commonpath([posixpath.dirname(match) for match in matches] or ["/"])
    return [(match, posixpath.join(directory, posixpath.relpath(match, parent))) for match in matches]


class Mover:
    """Moves files and directory trees to exact destinations."""

    def __init__(self, namespace: Namespace, copier: Copier, overwrite: bool, options: dict[str, Any]) -> None:
        self._namespace = namespace
        self._copier = copier
        self._options = options
        self._overwrite = overwrite

    def move(self, source: str, destination: str, maxdepth: Optional[int] = None) -> None:
        """Merges a directory into an existing one. Entries more than `maxdepth` levels below the source stay there."""
        entry = self._namespace.status(source)
        check_complete(entry)
        if source == destination:
            return
        if maxdepth is not None and entry["type"] == "directory":
            self._move_children(entry, destination, maxdepth)
        else:
            try:
                self._rename(source, destination)
            except OSError as error:
                onto_mount_point = code_of(error) == "MOUNT_INSIDE" and not self._namespace.mounts().has_mount_point(source)
                if code_of(error) not in ("NOT_EMPTY", "CROSS_MOUNT") and not onto_mount_point:
                    raise
                self._move_in_steps(entry, destination)

    def _rename(self, source: str, destination: str) -> None:
        try:
            self._namespace.change("rename", source=source, destination=destination, overwrite=self._overwrite)
        except FileNotFoundError:
            if not self._namespace.kind(source):
                raise
            self._namespace.change("mkdir", path=posixpath.dirname(destination), parents=True)
            self._namespace.change("rename", source=source, destination=destination, overwrite=self._overwrite)

    def _move_in_steps(self, entry: Entry, destination: str) -> None:
        source = entry["name"]
        if not self._overwrite and self._namespace.kind(destination):
            raise FileExistsError(f"File exists: {destination}")
        if entry["type"] == "directory":
            self._move_children(entry, destination, None)
        else:
            self._copier.move(source, destination, self._overwrite, self._options)

    def _move_children(self, directory: Entry, destination: str, maxdepth: Optional[int]) -> None:
        if maxdepth == 0:
            return
        source = directory["name"]
        children = self._namespace.children(source)
        # A private directory is private from the start, but its owner must be able to fill it.
        created = self._namespace.change("mkdir", path=destination, parents=True, mode=f"{mode_of(directory) | 0o700:04o}")
        for child in filter(is_listed, children):
            self.move(child["name"], posixpath.join(destination, posixpath.basename(child["name"])), maxdepth and maxdepth - 1)
        if created["changed"]:
            inherit_attributes(self._namespace, destination, directory)
        if maxdepth is None or not self._namespace.children(source):
            self._namespace.change("delete", path=source, id=directory["id"])
