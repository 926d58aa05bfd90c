"""Statuses and listings for fsspec's calls: from the running call, from the optional listings cache, or else from the cluster."""

import posixpath
import re
from contextlib import suppress
from typing import Iterable, Optional, Sequence

from ..errors import Refusal, code_of
from ..paths import parents
from .cache import ListingsCache
from .namespace import ABSENT, NAME_FIELDS, Entry, Namespace
from .savings import NEUTRAL, Headers

_READ_FIELDS = NAME_FIELDS + ",id,size,fingerprint,changeIndex"
_ZARR_KEY = re.compile(r"/((c\.)?\d+(\.\d+)*|zarr\.json|\.z(array|attrs|group|metadata))$")
_MIN_BATCH_PATHS = 3
_S3FS_MISS_REQUESTS = 2  # A HEAD and a LIST.


class Lookups:
    """All paths here are normalized. Thread-safe."""

    def __init__(self, namespace: Namespace, cache: Optional[ListingsCache], checks_absence: bool = True) -> None:
        self._namespace = namespace
        self._savings = namespace.savings
        self._cache = cache
        self._checks_absence = checks_absence and (bool(cache) or not namespace.always_syncs)
        namespace.on_change = self._forget

    def _forget(self, path: str, below: bool) -> None:
        self._savings.changed(path)
        if call := self._namespace.calls.running():
            for each in (path, *parents(path)):
                call.statuses.pop(each, None)
        self.invalidate_cache(path, below)

    def invalidate_cache(self, path: str, below: bool) -> None:
        if self._cache:
            self._cache.invalidate(path, below)

    def status(self, path: str, effect: Headers = NEUTRAL) -> Entry:
        """Has at least the fields that a read needs."""
        if not (call := self._namespace.calls.running()):
            return self.full_status(path, effect)
        with suppress(KeyError):
            return _or_not_found(path, call.statuses[path])
        entry = call.statuses[path] = self.full_status(path, effect)
        return entry

    def source(self, path: str, is_file: bool = True) -> Entry:
        """As `status`, for a call that needs the path's contents. Only the store can prove that they are missing.

        Contents always come from the store. Beside an old absence, they could show a state that the store never had.
        """
        try:
            entry = self.status(path)
            if not (is_file and entry["type"] == "directory" and self._checks_absence):
                return entry
        except (FileNotFoundError, NotADirectoryError):
            if not self._checks_absence:
                raise
        self._savings.add(path, _S3FS_MISS_REQUESTS)
        return _or_not_found(path, self._namespace.refresh(path))

    def find_sources(self, paths: Sequence[str]) -> None:
        """Loads those of the paths that only the store has, before a call skips or reports them."""
        self.prefetch(paths)
        for path in paths:
            with suppress(OSError):
                self.source(path, is_file=False)

    def has_appeared(self, path: str) -> bool:
        """Whether the store has a path that the cluster has reported as missing."""
        return self._checks_absence and bool(self._namespace.lookup(path, fresh=True))

    def has_appeared_as_chunk(self, path: str) -> bool:
        """fsspec's caching file systems look a path up before they read it, and Zarr would take that answer for zeros."""
        return bool(_ZARR_KEY.search(path)) and self.has_appeared(path)

    def full_status(self, path: str, effect: Headers = NEUTRAL) -> Entry:
        if self._cache and path != "/" and (listing := self._cache.get(posixpath.dirname(path))) is not None:
            return _or_not_found(path, listing.status(path))
        try:
            entry = self._namespace.status(path, effect)
        except FileNotFoundError:
            self._credit_listing(path, effect)
            raise
        if entry["type"] == "directory":
            self._credit_listing(path, effect)
        return entry

    def _credit_listing(self, path: str, effect: Headers) -> None:
        """If its HEAD finds no object, s3fs lists the name as a directory."""
        if effect is not NEUTRAL:
            self._savings.add(path, 1)

    def lookup(self, path: str, effect: Headers = NEUTRAL) -> Optional[Entry]:
        """As `status`; None if nothing is at this path."""
        try:
            return self.status(path, effect)
        except OSError as error:
            if code_of(error) in ABSENT:
                return None
            raise

    def prefetch(self, paths: Iterable[str]) -> None:
        """Gives the running call the statuses that it still lacks, with one request for many."""
        if call := self._namespace.calls.running():
            wanted = [path for path in dict.fromkeys(paths) if path not in call.statuses
                      and not (self._cache and self._cache.get(posixpath.dirname(path)) is not None)]
            if len(wanted) >= _MIN_BATCH_PATHS:
                call.statuses.update(self._namespace.statuses(wanted))

    def children(self, path: str, recursive: bool, fields: str, pattern: str = "", skips_refused: bool = False) -> list[Entry]:
        """As `Namespace.children`. A running call keeps the statuses of the entries. A cache keeps only whole listings."""
        if self._cache and not pattern:
            if not recursive and (listing := self._cache.get(path)) is not None:
                return [entry.copy() for entry in listing]
            changes = self._cache.changes
            entries = self._namespace.children(path, recursive)
            self._cache.put(path, recursive, entries, self._namespace.mounts(), changes)
            return entries
        call = self._namespace.calls.running()
        wanted = _READ_FIELDS if call and fields == NAME_FIELDS else fields
        entries = self._namespace.children(path, recursive, wanted, pattern=pattern, skips_refused=skips_refused)
        if call and fields in ("", NAME_FIELDS):
            uris = self._namespace.mounts().find_uris([entry["name"] for entry in entries])
            call.statuses.update((entry["name"], entry | {"storeUri": uri or ""}) for entry, uri in zip(entries, uris))
        return entries

    def below(self, directory: str, pattern: str, fields: str, recursive: bool, skips_refused: bool) -> list[Entry]:
        """As `children`, for the entries that a pattern of the cluster selects, and the directories on the way to them."""
        if pattern in ("*", "**"):
            return self.children(directory, recursive or pattern == "**", fields)
        entries = self.children(directory, recursive, fields, pattern=pattern, skips_refused=skips_refused)
        for listed in {entry["name"].rpartition("/")[0] for entry in entries}:
            self._savings.of_listing(listed, False)
        return entries


def _or_not_found(path: str, entry: Optional[Entry]) -> Entry:
    if entry is None:
        raise Refusal("NOT_FOUND", f"No such file or directory: {path} (NOT_FOUND)", "never", "failed").exception()
    return entry
