"""Checks all sources and targets of a call before anything changes, by their names and by their physical places."""

import os
import shutil
from functools import lru_cache
from typing import Any, Callable

from ..cluster.mounts import Mounts
from ..cluster.namespace import Namespace
from ..drivers.stores import local_path
from ..paths import is_below, parents

Pairs = list[tuple[str, str]]  # Each source with its exact target, in order.


class LocalPath(str):
    """A path on this host. Every other string is a path in the namespace."""


def same_file(source: str, target: str) -> OSError:
    return shutil.SameFileError(f"{source} and {target} are the same file or directory. Choose another destination")


def _has_hard_links(target: str) -> bool:
    """A download overwrites such a file in place while another thread has it open under one of its other names."""
    try:
        return isinstance(target, LocalPath) and os.path.isfile(target) and os.stat(target).st_nlink > 1
    except OSError:
        return False


class Plan:
    """A move names only the tops of its trees. A copy names every file and directory."""

    def __init__(self, namespace: Namespace, mounts: Mounts, pairs: Pairs, moving: bool) -> None:
        self._namespace = namespace
        self.mounts = mounts
        self._pairs = pairs
        self._moving = moving
        self._verb, self._nothing = ("move", "Nothing was moved") if moving else ("copy", "Nothing was copied")
        self.is_ordered = False  # After `check`: whether the result may depend on the order of the pairs.
        self._real_directory: Any = lru_cache(maxsize=None)(os.path.realpath)

    def check(self) -> None:
        """Refuses a copy or move onto itself, a move into itself, and a call that would overwrite a file that it transfers."""
        for source, target in self._pairs:
            if self._is_same_local_file(source, target):
                raise same_file(source, target)
            self.is_ordered |= len(self._pairs) > 1 and _has_hard_links(target)
        for locate in (self._by_name, self._in_cluster, self._on_this_host):
            self._check_overlaps(locate)

    # Each function names a place like a path, or returns "" if it does not know the place.

    def _by_name(self, path: str, is_target: bool) -> str:
        return "" if isinstance(path, LocalPath) else path

    def _in_cluster(self, path: str, is_target: bool) -> str:
        return "" if isinstance(path, LocalPath) else self.mounts.place(path)

    def _on_this_host(self, path: str, is_target: bool) -> str:
        """A copy reads through a symbolic link, and a download writes through one. All other calls mean the link itself."""
        if not (local := self._local(path)):
            return ""
        follows = isinstance(path, LocalPath) or not (is_target or self._moving)
        directory, name = os.path.split(local)
        if follows and os.path.islink(local):
            return os.path.realpath(local)
        return os.path.normpath(os.path.join(self._real_directory(directory), name))

    def _local(self, path: str) -> str:
        return path if isinstance(path, LocalPath) else local_path(self.mounts.find_uri(path) or "")

    def _is_same_local_file(self, source: str, target: str) -> bool:
        """Finds links and bind mounts. A move may replace a link to its source, and may change the case of a name."""
        if self._moving and source.lower() == target.lower():
            return False
        try:
            return os.path.samestat(os.stat(self._local(source)), os.stat(self._local(target), follow_symlinks=not self._moving))
        except OSError:
            return False

    def _check_overlaps(self, locate: Callable[[str, bool], str]) -> None:
        later_sources: dict[str, str] = {}  # By place.
        above_later_sources: dict[str, str] = {}
        targets: dict[str, str] = {}  # The source for each place.
        for source, target in reversed(self._pairs):
            old, new = locate(source, False), locate(target, True)
            if new and old == new and not (self._moving and source == target):
                raise same_file(source, target)
            if new in targets and (self._moving or not (self._is_directory(source) and self._is_directory(targets[new]))):
                raise self._collision(source, targets[new], target)
            if new in later_sources and (self._moving or not self._is_directory(source)):
                raise self._overwrite(source, target, later_sources[new])
            if self._moving and new:
                if old and is_below(new, old) and self._is_directory(source):
                    raise OSError(f"Cannot move {source} to {target}, which is inside it. {self._nothing}")
                # If /a/d merges into /a, its child /a/d/d lands on /a/d itself.
                if new in above_later_sources or is_below(old, new) and self._exists(source + old.removeprefix(new.rstrip("/"))):
                    raise self._overwrite(source, target, above_later_sources.get(new, source))
                if any(parent in later_sources for parent in parents(new)) and self._exists(target):
                    raise self._overwrite(source, target, target)
                above_later_sources |= dict.fromkeys(parents(old), source)
            self.is_ordered |= self._moving and old in later_sources
            if old:
                later_sources[old] = source
            if new:
                targets[new] = source
        if self._moving:
            self._check_nested_targets(targets)
        places = later_sources.keys() | targets.keys()
        nested = self._moving and any(parent in places for place in places for parent in parents(place))
        self.is_ordered |= nested or not later_sources.keys().isdisjoint(targets)

    def _check_nested_targets(self, targets: dict[str, str]) -> None:
        """One source must not land on an entry that moves with another."""
        for place, source in targets.items():
            for parent in filter(targets.__contains__, parents(place)):
                inner = targets[parent] + place.removeprefix(parent.rstrip("/"))
                if inner != source and self._exists(inner):
                    raise self._collision(source, inner, dict(self._pairs)[source])

    def _is_directory(self, path: str) -> bool:
        return os.path.isdir(path) if isinstance(path, LocalPath) else self._namespace.kind(path) == "directory"

    def _exists(self, path: str) -> bool:
        """A directory moves with the entries that the cluster has not seen yet."""
        return bool(self._namespace.lookup(path, fresh=True))

    def _collision(self, source: str, other: str, target: str) -> ValueError:
        return ValueError(f"Cannot {self._verb} both {source} and {other} to {target}. {self._nothing}; "
                          "give each of them its own destination")

    def _overwrite(self, source: str, target: str, victim: str) -> ValueError:
        return ValueError(f"Cannot {self._verb} {source} to {target}: that could overwrite {victim}, which is also a source. "
                          f"{self._nothing}; {self._verb} it to a temporary name first")
