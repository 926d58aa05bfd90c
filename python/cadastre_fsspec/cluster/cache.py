"""Lets a listing vouch for the statuses of its files for a few seconds, as s3fs does without a limit.

Engines request the status of each file many times, and on an exact path each would be a request to the store. But a listing has
just synced its entries in the cluster. So this module keeps only their names, and the cluster supplies the attributes without a
sync. When a listing has expired, the store is listed again.
"""

import math
import os
import posixpath
import threading
import time
from functools import partial
from typing import NamedTuple, Optional

from ..errors import NoAnswer
from ..paths import is_below, parents
from ..runtime.process import this_process
from .namespace import NAME_FIELDS, Entry, Namespace
from .savings import NEUTRAL, PAGE_KEYS

_MAX_FILES = 1_000_000  # Their names take about 150 MB. The newest listing is kept whatever its size.
_MAX_STATUSES = 10_000


class _Scope:
    """What can be listed again. It is listed once smaller steps have cost as many requests, which at most doubles the best cost."""

    def __init__(self, path: str) -> None:
        self.path = path
        self.spent = 0
        self._locks: dict[int, threading.Lock] = {}

    def lock(self) -> threading.Lock:
        """A forked process must not wait for a thread of its parent."""
        return self._locks.setdefault(os.getpid(), threading.Lock())


class _Tree(_Scope):
    """The directories of one listing. Its cost is None until it is needed, and infinite if the listing may have skipped much."""

    def __init__(self, path: str, requests: Optional[float], directories: int) -> None:
        super().__init__(path)
        self.requests = requests
        self.directories = directories


class _Directory(_Scope):
    def __init__(self, path: str, files: set[str], is_partial: bool, expiry: float, tree: Optional[_Tree]) -> None:
        super().__init__(path)
        self.files = files
        self.is_partial = is_partial
        self.expiry = expiry
        self.tree = tree


class _Status(NamedTuple):
    entry: Entry
    expiry: float
    directory: _Directory
    last_change: object


class ListedFiles:
    """The files that one file system has listed. All paths are normalized. Thread-safe."""

    def __init__(self, namespace: Namespace, ttl_seconds: float, max_directories: float) -> None:
        self._namespace = namespace
        self._ttl_seconds = ttl_seconds
        self._max_directories = max_directories
        self._directories: dict[str, _Directory] = {}  # The oldest is first.
        self._files = 0
        self._statuses: dict[str, _Status] = {}
        self._subdirectories: dict[str, tuple[float, object]] = {}  # With the expiry and the process's last change.

    def add(self, top: str, entries: list[Entry], is_partial: bool) -> None:
        """Notes a listing of `top` that has just ended. It is partial if a pattern, a prefix or a depth has limited it."""
        if not self._max_directories:
            return
        with this_process().lock:
            self._statuses = {}
            while self._directories and self._files + len(entries) > _MAX_FILES:
                self._drop(next(iter(self._directories)))
        self._put(top, entries, is_partial, None)
        validity = time.monotonic() + self._ttl_seconds, this_process().last_change
        if len(self._subdirectories) >= _MAX_STATUSES:
            self._subdirectories = {}
        self._subdirectories.update((entry["name"], validity) for entry in entries if entry["type"] == "directory")

    def is_directory(self, path: str) -> bool:
        """Whether a recent listing has shown this directory of an object store."""
        expiry, last_change = self._subdirectories.get(path, (-math.inf, None))
        if time.monotonic() >= expiry or last_change is not this_process().last_change:
            return False
        return self._namespace.kinds.is_object(self._namespace.mounts().find_uris([path])[0] or "")

    def _put(self, top: str, entries: list[Entry], is_partial: bool, tree: Optional[_Tree]) -> None:
        files: dict[str, set[str]] = {}
        for entry in entries:
            if entry["type"] == "file" and (name := entry["name"]) != top:  # A file lists itself.
                files.setdefault(name.rpartition("/")[0], set()).add(name)
        if len(files) > 1:
            entered = {each for path in files for each in (path, *parents(path)) if is_below(each, top)} if is_partial else ()
            tree = _Tree(top, None if is_partial else _pages(sum(map(len, files.values()))), 1 + len(entered))
        expiry = time.monotonic() + self._ttl_seconds
        with this_process().lock:
            for path, names in files.items():
                self._drop(path)
                self._directories[path] = _Directory(path, names, is_partial, expiry, tree)
                self._files += len(names)
            while len(self._directories) > self._max_directories:
                self._drop(next(iter(self._directories)))

    def _drop(self, path: str) -> None:
        if directory := self._directories.pop(path, None):
            self._files -= len(directory.files)

    def _holding(self, path: str) -> Optional[_Directory]:
        directory = self._directories.get(path.rpartition("/")[0])
        return directory if directory and path in directory.files else None

    def __contains__(self, path: str) -> bool:
        """Whether the file was listed, however long ago."""
        return bool(self._holding(path))

    def is_fresh(self, path: str) -> bool:
        return time.monotonic() < self._expiry(path)

    def _expiry(self, path: str) -> float:
        return directory.expiry if (directory := self._holding(path)) else -math.inf

    def invalidate(self, path: str, below: bool = False) -> None:
        """For a path that has changed. fsspec creates a file system for each thread, so all of them drop their statuses."""
        with this_process().lock:
            this_process().last_change = object()
            if parent := self._directories.get(posixpath.dirname(path)):
                parent.expiry = -math.inf
                self._files -= path in parent.files
                parent.files.discard(path)
            for each in [other for other in self._directories if other == path or is_below(other, path)] if below else ():
                self._drop(each)

    def shown(self, path: str) -> Optional[Entry]:
        """The result of a recent `status`, if it is still valid."""
        known = self._statuses.get(path)
        valid = known and known.directory is self._holding(path) and known.last_change is this_process().last_change
        return known.entry if known and valid and time.monotonic() < known.expiry else None

    def status(self, path: str) -> Entry:
        """The status of a listed file. It has `unverified` if the path is exact. Only the store can prove that the file is gone."""
        if entry := self.shown(path):
            return entry
        last_change, listed_until, start = this_process().last_change, self._expiry(path), time.monotonic()
        entry = self._namespace.status(path, verifies=True)
        is_exact = entry.get("exact", False)
        if is_exact and listed_until <= start:
            self._renew(path)
            if (listed_until := self._expiry(path)) > start:
                entry = self._namespace.status(path, verifies=True)
        expiry = listed_until if is_exact and listed_until > start else start + self._ttl_seconds
        if is_exact and (listed_until <= start or "size" not in entry):
            entry = self._namespace.status(path)
        if entry["type"] != "file" or entry["incomplete"] or not self._namespace.kinds.is_object(entry.get("storeUri", "")):
            return entry
        entry["unverified"] = is_exact
        if directory := self._holding(path):
            if len(self._statuses) >= _MAX_STATUSES:
                self._statuses = {}
            self._statuses[path] = _Status(entry, expiry, directory, last_change)
        return entry

    def _renew(self, path: str) -> None:
        """Lists the file's tree or its directory again, unless a lookup of the file is still cheaper."""
        if not (directory := self._holding(path)) or self.is_fresh(path):
            return
        tree, requests = directory.tree, _pages(len(directory.files))
        if directory.spent + 1 < requests:
            directory.spent += 1
            return
        scope = tree if tree and tree.spent + requests >= self._cost(tree, directory) else directory
        with scope.lock():
            if self._holding(path) is not directory:  # Another thread has listed it.
                return
            children = partial(self._namespace.children, scope.path, fields=NAME_FIELDS, effect=NEUTRAL, allow_skipped=True)
            try:
                if scope is tree:
                    self._put(scope.path, children(recursive=True), False, None)
                else:
                    prefix = posixpath.commonprefix(list(directory.files)).rpartition("/")[2] if directory.is_partial else ""
                    self._put(scope.path, children(prefix=prefix), directory.is_partial, tree)
            except (OSError, NoAnswer) as error:  # The lookup of the file decides.
                if isinstance(error, NoAnswer) and error.temporary:
                    raise
                if tree and scope is tree:
                    tree.requests = math.inf
            with this_process().lock:
                if tree:
                    tree.spent += requests
                if self._directories.get(directory.path) is directory:  # It has no files any more, or cannot be listed.
                    self._drop(directory.path)

    def _cost(self, tree: _Tree, directory: _Directory) -> float:
        """A pattern may have skipped large subtrees. It has not if it has entered each directory that the cluster knows there."""
        if tree.requests is None:
            try:
                totals = self._namespace.loaded_totals(tree.path)
                above = [each for each in parents(directory.path) if not is_below(tree.path, each)]
                is_dense = totals["directories"] <= tree.directories and all(map(self._namespace.was_listed, above))
                tree.requests = _pages(totals["files"]) if is_dense else math.inf
            except OSError:
                tree.requests = math.inf
        return tree.requests


def _pages(files: int) -> int:
    return max(1, math.ceil(files / PAGE_KEYS))
