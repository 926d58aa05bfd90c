"""The listings that a file system keeps if `use_listings_cache` is set. They live in fsspec's `dircache`."""

import posixpath
from contextlib import suppress
from typing import Any, MutableMapping, Optional
from weakref import WeakSet

from ..paths import is_below, parents
from ..runtime.process import this_process
from .mounts import Mounts

Entry = dict[str, Any]


class CachedListing(list[Entry]):
    """A directory's entries, as a list like those of other file systems."""

    def __init__(self, entries: list[Entry], mounts: Mounts) -> None:
        super().__init__(entries)
        self._mounts = mounts
        self._by_name = {entry["name"]: entry for entry in entries}

    def status(self, path: str) -> Optional[Entry]:
        """A copy of the entry, with its `storeUri`."""
        entry, uri = self._by_name.get(path), self._mounts.find_uri(path)
        return entry and entry | ({"storeUri": uri} if uri else {})


class ListingsCache:
    """Thread-safe. A listing that overlaps a change is not kept.

    fsspec creates a file system for each thread, so a change invalidates all caches of the process.
    """

    _all: "WeakSet[ListingsCache]" = WeakSet()

    def __init__(self, listings: MutableMapping[str, Any], max_listings: int) -> None:
        """`max_listings` is 0 for no limit. That of fsspec's `DirCache` drops nothing."""
        self._listings = listings
        self._max_listings = max_listings
        self.changes = 0
        with this_process().lock:
            self._all.add(self)

    def get(self, directory: str) -> Optional[CachedListing]:
        with this_process().lock:
            listing: Optional[CachedListing] = self._listings.get(directory)
            return listing

    def put(self, directory: str, recursive: bool, entries: list[Entry], mounts: Mounts, changes: int) -> None:
        """`changes` is the value of that attribute before the listing was requested."""
        if entries and entries[0]["name"] == directory:  # A file lists itself.
            return
        children: dict[str, list[Entry]] = {directory: []}
        for entry in entries:
            children.setdefault(posixpath.dirname(entry["name"]), []).append(entry.copy())
            if recursive and entry["type"] == "directory":
                children.setdefault(entry["name"], [])
        with this_process().lock:
            if changes == self.changes:
                self._listings.update((path, CachedListing(listed, mounts)) for path, listed in children.items())
                if self._max_listings:
                    for oldest in list(self._listings)[:-self._max_listings]:
                        self._listings.pop(oldest, None)

    def invalidate(self, path: str, below: bool) -> None:
        """Drops the listings that show a path, including those above it, whose directories may be new."""
        with this_process().lock:
            for cache in self._all:
                cache._drop(path, below)

    def _drop(self, path: str, below: bool) -> None:
        self.changes += 1
        stale = [other for other in self._listings if is_below(other, path)] if below else []
        for directory in (*stale, path, *parents(path)):
            with suppress(KeyError):
                del self._listings[directory]
