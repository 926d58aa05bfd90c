"""Statuses and listings for fsspec's calls: from the running call, from a recent listing, or else from the cluster."""

import re
from contextlib import suppress
from typing import Iterable, Optional, Sequence

from ..errors import Refusal, code_of
from ..paths import parents
from .cache import ListedFiles
from .namespace import ABSENT, NAME_FIELDS, Entry, Namespace
from .savings import NEUTRAL, Headers

_READ_FIELDS = NAME_FIELDS + ",id,size,fingerprint,changeIndex"
_ZARR_KEY = re.compile(r"/((c\.)?\d+(\.\d+)*|zarr\.json|\.z(array|attrs|group|metadata))$")
_MIN_BATCH_PATHS = 3
_S3FS_MISS_REQUESTS = 2  # A HEAD and a LIST.


class Lookups:
    """All paths here are normalized. Thread-safe."""

    def __init__(self, namespace: Namespace, listed: ListedFiles, checks_absence: bool) -> None:
        self._namespace = namespace
        self._savings = namespace.savings
        self.listed = listed
        self._checks_absence = checks_absence
        namespace.on_change = self._forget

    def _forget(self, path: str) -> None:
        self._savings.changed(path)
        if call := self._namespace.calls.running():
            for each in (path, *parents(path)):
                call.statuses.pop(each, None)
        self.listed.invalidate(path)

    def status(self, path: str, effect: Headers = NEUTRAL, confirms: bool = False) -> Entry:
        """Has at least the fields that a read needs."""
        if not (call := self._namespace.calls.running()):
            return self.full_status(path, effect, confirms)
        with suppress(KeyError):
            if not (entry := _or_not_found(path, call.statuses[path])).get("unverified"):
                return entry
        entry = call.statuses[path] = self.full_status(path, effect, confirms)
        return entry

    def source(self, path: str, is_file: bool = True, verifies: bool = False) -> Entry:
        """As `status`, for a call that needs the path's contents. Only the store can prove that they are missing.

        Contents always come from the store. Beside an old absence, they could show a state that the store never had.
        With `verifies`, the entry may be `unverified`, as in `Namespace.status`. It has `shown` if the program has got it from a
        listing as a status, and so may rely on an outdated size.
        """
        try:
            entry = self._to_verify(path) if verifies else self.status(path, confirms=self._checks_absence)
        except (FileNotFoundError, NotADirectoryError):
            self._savings.add(path, _S3FS_MISS_REQUESTS if self._checks_absence else 0)
            raise
        return self.refreshed(path) if is_file and entry["type"] == "directory" and self._checks_absence else entry

    def _to_verify(self, path: str) -> Entry:
        """The cluster is asked even about a status that was just shown, because it checks the permissions of each read."""
        entry, shown = self._unverified(path), self.listed.shown(path)
        return shown | {"shown": True} if shown and entry["type"] == "file" and "size" in entry else entry

    def _unverified(self, path: str) -> Entry:
        call = self._namespace.calls.running()
        statuses = call.statuses if call else {}
        with suppress(KeyError):
            return _or_not_found(path, statuses[path])
        entry = statuses[path] = self._namespace.status(path, verifies=True, confirms=self._checks_absence)
        return entry

    def refreshed(self, path: str) -> Entry:
        return _or_not_found(path, self._namespace.refresh(path))

    def find_sources(self, paths: Sequence[str]) -> None:
        """Loads those of the paths that only the store has, before a call skips or reports them."""
        for path in paths:
            if path in self.listed:  # It may have become a directory.
                self.listed.invalidate(path)
        self.prefetch(paths, confirms=True)
        for path in paths:
            with suppress(OSError):
                self.source(path, is_file=False)

    def has_appeared(self, path: str) -> bool:
        """Whether the store has a path that a change has reported as missing. On an exact path, the change has asked the store."""
        with suppress(FileNotFoundError, NotADirectoryError):
            return self._checks_absence and "size" in self._namespace.status(path, verifies=True, confirms=True)
        return False

    def may_be_chunk(self, path: str) -> bool:
        """fsspec's caching file systems look a path up before they read it, and Zarr would take a stale absence for zeros."""
        return self._checks_absence and bool(_ZARR_KEY.search(path))

    def full_status(self, path: str, effect: Headers = NEUTRAL, confirms: bool = False) -> Entry:
        if path in self.listed:
            try:
                return _vouched(self.listed.status(path))
            except (FileNotFoundError, NotADirectoryError):
                self.listed.invalidate(path)
                if not confirms:
                    raise
        try:
            entry = self._namespace.status(path, effect, confirms=confirms)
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

    def lookup(self, path: str, effect: Headers = NEUTRAL, confirms: bool = False) -> Optional[Entry]:
        """As `status`; None if nothing is at this path."""
        try:
            return self.status(path, effect, confirms)
        except OSError as error:
            if code_of(error) in ABSENT:
                return None
            raise

    def prefetch(self, paths: Iterable[str], verifies: bool = False, confirms: bool = False) -> None:
        """Gives the running call the statuses that it still lacks, with one request for many. The flags are those of `source`."""
        if not (call := self._namespace.calls.running()):
            return
        confirms = (confirms or verifies) and self._checks_absence
        wanted = [path for path in dict.fromkeys(paths) if path not in call.statuses]
        if not verifies:
            if len(fresh := list(filter(self.listed.is_fresh, wanted))) >= _MIN_BATCH_PATHS:
                found = self._namespace.statuses(fresh, verifies=True)
                call.statuses.update((path, _vouched(entry)) for path, entry in found.items() if entry and "size" in entry)
            wanted = [path for path in wanted if path not in self.listed]
        if len(wanted) >= _MIN_BATCH_PATHS:
            call.statuses.update(self._namespace.statuses(wanted, verifies=verifies, confirms=confirms))

    def load(self, paths: Iterable[str]) -> None:
        """Makes the cluster look up the objects that it has not loaded, so that the running call knows whether they exist."""
        unloaded = []
        for path in dict.fromkeys(paths):
            with suppress(OSError):
                unloaded += [] if "size" in self._unverified(path) else [path]
        if call := self._namespace.calls.running():
            call.statuses.update(self._namespace.statuses(unloaded))

    def children(self, path: str, recursive: bool, fields: str, pattern: str = "", skips_refused: bool = False) -> list[Entry]:
        """As `Namespace.children`. A running call keeps the statuses of the entries."""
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


def _vouched(entry: Entry) -> Entry:
    """A copy without the mark `unverified`, because a listing has verified it."""
    return {field: value for field, value in entry.items() if field not in ("exact", "compared", "unverified")}


def _or_not_found(path: str, entry: Optional[Entry]) -> Entry:
    if entry is None:
        raise Refusal("NOT_FOUND", f"No such file or directory: {path} (NOT_FOUND)", "never", "failed").exception()
    return entry
