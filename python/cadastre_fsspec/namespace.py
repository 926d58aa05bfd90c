"""The routes of the HTTP API that the file system uses. All paths here are normalized."""

import json
import posixpath
from contextlib import contextmanager, suppress
from typing import Any, Iterator, Optional

from .errors import Interrupted, NoAnswer, Refusal, code_of
from .identity import header_value
from .listing import ACCEPT, Batch, Listing, for_fsspec, of_one_state, warn_once_if_stale
from .masters import Masters
from .mounts import Mounts
from .savings import NEUTRAL, Headers, Savings

Entry = dict[str, Any]
NAME_FIELDS = "path,type,incomplete"  # What a listing of names needs.
_ABSENT = ("NOT_FOUND", "NOT_A_DIRECTORY", "INVALID_PATH")
_MAX_INVALIDATED_PATHS = 1000
_MAX_INVALIDATED_CHARS = 50_000


class Namespace:
    """Names and attributes in the cluster. Caches nothing."""

    def __init__(self, masters: Masters, sync_interval: str, sync_tables: bool, list_gzip: bool) -> None:
        self._masters = masters
        self.savings = Savings()
        self._query = {"sync-interval": sync_interval} if sync_interval else {}
        # These are headers because masters of earlier releases refuse fields that they do not know.
        self._read_headers = {"Cadastre-Sync-Tables": "true"} if sync_tables else {}
        self._list_headers = self._read_headers | {"Accept": ACCEPT} | ({"Accept-Encoding": "gzip"} if list_gzip else {})
        interval = header_value("sync_interval", sync_interval.strip())
        self._change_headers = self._read_headers | ({"Cadastre-Sync-Interval": interval} if interval else {})

    def status(self, path: str, effect: Headers = NEUTRAL) -> Entry:
        """`effect` is from `savings`. By default, the status is a step of another call, and saves the store nothing."""
        return for_fsspec(self._masters.get("status", {"path": path, **self._query}, self._read_headers | effect, json.load))

    def status_within(self, path: str, sync_interval: str) -> Entry:
        """The status at this sync interval, even inside a table."""
        return for_fsspec(self._masters.get("status", {"path": path, "sync-interval": sync_interval}, {}, json.load))

    def total_bytes(self, path: str) -> int:
        """The size of a file, or of all files below a directory; 0 if nothing is at this path."""
        try:
            count = self._masters.get("count", {"path": path, **self._query}, self._read_headers, json.load)
            warn_once_if_stale(count.get("staleReason", ""))
            return int(count["bytes"])
        except OSError as error:
            if code_of(error) in _ABSENT:
                return 0
            raise

    def refresh(self, path: str, access: str = "") -> Optional[Entry]:
        """Makes the cluster compare a path with its store. Returns the new status, or None if the file is gone.

        Raises PermissionError unless the caller has the rights `access`, such as "w".
        """
        query = {"path": path, "sync-interval": "0", **({"access": access} if access else {})}
        try:
            return for_fsspec(self._masters.get("status", query, self._read_headers | NEUTRAL, json.load))
        except FileNotFoundError:
            return None
        except NoAnswer as error:
            if access and error.refusal and error.refusal.code == "INVALID_ARGUMENT":  # Masters of earlier releases lack `access`.
                return self.refresh(path)
            raise

    def try_refresh(self, path: str) -> None:
        """For callers whose own result does not depend on it."""
        with suppress(OSError, NoAnswer):
            self.refresh(path)

    def lookup(self, path: str, fresh: bool = False, effect: Headers = NEUTRAL) -> Optional[Entry]:
        """The status, or None if nothing is at this path."""
        try:
            return self.refresh(path) if fresh else self.status(path, effect)
        except OSError as error:
            if code_of(error) in _ABSENT:
                return None
            raise

    def kind(self, path: str) -> str:
        """file, directory or symlink; empty if nothing is at this path."""
        entry = self.lookup(path)
        return str(entry["type"]) if entry else ""

    def children(self, path: str, recursive: bool = False, fields: str = "", fresh: bool = False) -> list[Entry]:
        """The entries of a directory, including incomplete files. A file lists itself. Without `fields`, they have all fields."""
        query = {"path": path, **self._query, **({"recursive": "true"} if recursive else {})}
        query |= {"sync-interval": "0"} if fresh else {}
        headers = self._list_headers | ({"Cadastre-Fields": fields} if fields else {}) | self.savings.of_listing(path, recursive)
        listing = Listing(path)
        while not listing.complete:
            with suppress(Interrupted):
                self._masters.get("list", query | listing.resume_query(), headers, listing.read)
        return listing.entries

    @contextmanager
    def subtree(self, path: str, fields: str, allow_skipped: bool) -> Iterator[Iterator[Batch]]:
        """Streams all entries below a path. They show one state, which is fixed when the block begins."""
        query = {"path": path, "recursive": "true", **self._query}
        with self._masters.stream("list", query, self._list_headers | {"Cadastre-Fields": fields}) as response:
            yield of_one_state(response, allow_skipped)

    def changes(self, path: str, position: str, wait_seconds: float, limit: int) -> Entry:
        """The next page of a feed. The wait is cut to what the client's timeout allows."""
        wait = int(min(wait_seconds * 1000, self._masters.max_wait_millis()))
        query = {"path": path, "from": position, "wait": f"{wait}ms", "limit": str(limit), **self._query}
        page: Entry = self._masters.get("changes", query, {}, json.load)
        return page

    def mounts(self) -> Mounts:
        return Mounts(self._masters.get("mounts", {}, {}, json.load)["mounts"])

    def create(self, route: str, path: str, parents: bool = True, **body: Any) -> Entry:
        """`route` is "create" or "mkdir". The cluster refuses if one of its directories has vanished from the store."""
        try:
            return self.change(route, path=path, parents=parents, **body)
        except OSError as error:
            if not parents or code_of(error) != "OUT_OF_SYNC":
                raise
            directory = posixpath.dirname(path)
            while not self.lookup(directory, fresh=True):
                directory = posixpath.dirname(directory)
            return self.change(route, path=path, parents=True, **body)

    def delete(self, path: str, recursive: bool) -> None:
        """The cluster refuses to delete files that it has not loaded. A count loads the directories that were never listed."""
        try:
            self.change("delete", path=path, recursive=recursive)
        except OSError as error:
            if not recursive or code_of(error) != "OUT_OF_SYNC":
                raise
            self.total_bytes(path)
            self.change("delete", path=path, recursive=True)

    def delete_version(self, entry: Entry) -> None:
        """Deletes a file only if it still has the contents of this status, and a directory only if it is empty."""
        path, fingerprint = entry["name"], entry.get("fingerprint") if entry["type"] == "file" else None
        if fingerprint:
            try:
                self.change("delete", path=path, id=entry["id"], fingerprint=fingerprint)
                return
            except OSError as error:
                if code_of(error) != "INVALID_ARGUMENT":  # Masters before 0.3.0 lack `fingerprint`.
                    raise
            if (now := self.refresh(path)) and now.get("fingerprint") != fingerprint:
                raise Refusal("INODE_CHANGED", f"The file has other contents: {path}", "never", "failed").exception()
        self.change("delete", path=path, id=entry["id"])

    def invalidate(self, paths: list[str], recursive: bool) -> None:
        """Splits the paths into calls that the cluster accepts."""
        if len(paths) > _MAX_INVALIDATED_PATHS or len(paths) > 1 and sum(map(len, paths)) > _MAX_INVALIDATED_CHARS:
            self.invalidate(paths[:len(paths) // 2], recursive)
            self.invalidate(paths[len(paths) // 2:], recursive)
        elif paths:
            self.change("invalidate", paths=paths, recursive=recursive)

    def change(self, route: str, **body: Any) -> Entry:
        done: Entry = self._masters.post(route, body, self._change_headers)
        return done
