"""The routes of the HTTP API that the file system uses. All paths here are normalized."""

import json
import posixpath
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from typing import Any, Callable, Iterator, Optional, Sequence
from urllib.parse import quote

from ..drivers.kinds import StoreKinds
from ..errors import Interrupted, NoAnswer, code_of, is_partly_done
from ..runtime.calls import Calls
from .blocks import MEDIA_TYPE, Block
from .identity import header_value
from .listing import Listing, check_skipped, for_fsspec, of_one_state
from .masters import Masters
from .mounts import Mounts
from .savings import NEUTRAL, Headers, Savings
from .scopes import Scopes

Entry = dict[str, Any]
NAME_FIELDS = "path,type,incomplete"  # What a listing of names needs.
ABSENT = ("NOT_FOUND", "NOT_A_DIRECTORY", "INVALID_PATH")
_MAX_BATCH_PATHS = 1000
_MAX_BATCH_BYTES = 50_000
_syncs: ContextVar[bool] = ContextVar("syncs", default=False)


@contextmanager
def syncing() -> Iterator[None]:
    """Gives the reads of the block the sync interval 0."""
    token = _syncs.set(True)
    try:
        yield
    finally:
        _syncs.reset(token)


def in_batches(paths: Sequence[str]) -> Iterator[list[str]]:
    """Cuts a list into parts that one call accepts."""
    batch: list[str] = []
    size = 0
    for path in paths:
        length = len(path.encode(errors="replace"))
        if batch and (len(batch) == _MAX_BATCH_PATHS or size + length > _MAX_BATCH_BYTES):
            yield batch
            batch, size = [], 0
        batch.append(path)
        size += length
    if batch:
        yield batch


def _unloaded(path: str, uri: str) -> Entry:
    """Stands for an object that the cluster has not loaded, and that may not exist. It has no size."""
    return {"name": path, "type": "file", "incomplete": False, "storeUri": uri, "exact": True, "unverified": True}


def _read_flags(verifies: bool, confirms: bool) -> dict[str, Any]:
    return ({"verifies": "any"} if verifies else {}) | ({"confirmAbsence": True} if confirms else {})


class Namespace:
    """Names and attributes in the cluster. Caches only the kinds of stores, and the mount table during one call."""

    def __init__(self, masters: Masters, sync_interval: str, sync_tables: bool, allow_skipped: bool) -> None:
        self._masters = masters
        self._allow_skipped = allow_skipped
        self.savings = Savings()
        self.calls = Calls()
        self.scopes = Scopes()
        self.kinds = StoreKinds(lambda: self.mounts().entries())
        self.on_change: Callable[[str], None] = lambda path: None  # Also called if a change may have happened.
        masters.extra_headers = self.savings.report
        self._interval = {"syncInterval": sync_interval} if sync_interval else {}
        self._read_headers = {"Cadastre-Sync-Tables": "true"} if sync_tables else {}
        self._list_headers = self._read_headers | {"Accept": MEDIA_TYPE}
        interval = header_value("sync_interval", sync_interval.strip())
        self._change_headers = self._read_headers | ({"Cadastre-Sync-Interval": interval} if interval else {})

    @property
    def _query(self) -> dict[str, str]:
        return {"syncInterval": "0"} if _syncs.get() else self._interval | self.scopes.query()

    def status(self, path: str, effect: Headers = NEUTRAL, verifies: bool = False, confirms: bool = False) -> Entry:
        """`effect` is from `savings`. By default, the status is a step of another call, and saves the store nothing.

        With `verifies`, an object on an exact path is not synced. Its entry then has `unverified`, and no size if it is not loaded.
        With `confirms`, the store is asked before a path is reported as missing, even if the path is cached.
        """
        query = {"path": path, **self._query, **_read_flags(verifies, confirms)}
        try:
            return for_fsspec(self._masters.get("status", query, self._read_headers | effect, json.load))
        except FileNotFoundError as error:
            if uri := getattr(error, "unloaded", ""):
                return _unloaded(path, uri)
            raise

    def statuses(self, paths: Sequence[str], sync: bool = True, verifies: bool = False,
                 confirms: bool = False) -> dict[str, Optional[Entry]]:
        """The `status` of each path, or None if it is missing. Leaves out the paths with other errors."""
        found: dict[str, Optional[Entry]] = {}
        query = (self._query if sync else {"syncInterval": "-1"}) | _read_flags(verifies, confirms)
        for batch in in_batches(paths):
            try:
                result = self._masters.query("batch/status", {"paths": batch, **query}, self._read_headers | NEUTRAL)
            except (OSError, NoAnswer) as error:
                if isinstance(error, NoAnswer) and error.temporary:
                    raise
                break
            found |= {entry["path"]: for_fsspec(entry) for entry in result["entries"]} | dict.fromkeys(result["missing"])
            found |= {path: _unloaded(path, uri) for path, uri in result.get("unloaded", {}).items()}
        return found

    def open_files(self, paths: Sequence[str]) -> set[str]:
        """The files that their store reports as open for writing."""
        results = [self._masters.query("batch/open", {"paths": batch}, NEUTRAL) for batch in in_batches(paths)]
        return {path for result in results for path in result["open"]}

    def try_batch(self, route: str, paths: list[str]) -> Optional[Entry]:
        """Changes many files of a bucket. Returns None if it has changed nothing, and each file needs its own call."""
        try:
            return self.change("batch/" + route, paths=paths)
        except (OSError, NoAnswer) as error:
            if isinstance(error, NoAnswer) and (error.temporary or is_partly_done(error)):
                raise
            return None

    def loaded_totals(self, path: str) -> Entry:
        """Counts what the cluster has loaded, without a request to the store."""
        totals: Entry = self._masters.get("count", {"path": path, "skipSync": "true"}, {}, json.load)
        return totals

    def was_listed(self, directory: str) -> bool:
        """Whether the cluster has ever listed all of it. Sends no request to an object store."""
        query = {"path": directory, "syncInterval": "-1", "loadType": "NEVER"}
        return bool(self._masters.get("status", query, NEUTRAL, json.load)["childrenSyncedMillis"])

    def may_be_loaded(self, path: str) -> bool:
        """False if the cluster has no entry at this path. Sends no request to the store."""
        try:
            self.loaded_totals(path)
        except (OSError, NoAnswer) as error:
            if isinstance(error, NoAnswer) and error.temporary:
                raise
            return not isinstance(error, FileNotFoundError)
        return True

    def status_within(self, path: str, sync_interval: str) -> Entry:
        """The status at this sync interval, even inside a table."""
        return for_fsspec(self._masters.get("status", {"path": path, "syncInterval": sync_interval}, {}, json.load))

    def total_bytes(self, path: str, allow_skipped: bool = False) -> int:
        """The size of a file, or of all files below a directory; 0 if nothing is at this path."""
        try:
            count = self._masters.get("count", {"path": path, **self._query}, self._read_headers, json.load)
            check_skipped(count, allow_skipped or self._allow_skipped)
            return int(count["bytes"])
        except OSError as error:
            if code_of(error) in ABSENT:
                return 0
            raise

    def refresh(self, path: str, access: str = "") -> Optional[Entry]:
        """Makes the cluster compare a path with its store. Returns the new status, or None if the file is gone.

        Raises PermissionError unless the caller has the rights `access`, such as "w".
        """
        query = {"path": path, "syncInterval": "0", **({"access": access} if access else {})}
        try:
            return for_fsspec(self._masters.get("status", query, self._read_headers | NEUTRAL, json.load))
        except FileNotFoundError:
            return None
        finally:
            self.on_change(path)

    def try_refresh(self, path: str) -> None:
        """For callers whose own result does not depend on it."""
        with suppress(OSError, NoAnswer):
            self.refresh(path)

    def lookup(self, path: str, fresh: bool = False, effect: Headers = NEUTRAL) -> Optional[Entry]:
        """The status, or None if nothing is at this path."""
        try:
            return self.refresh(path) if fresh else self.status(path, effect)
        except OSError as error:
            if code_of(error) in ABSENT:
                return None
            raise

    def kind(self, path: str) -> str:
        """file, directory or symlink; empty if nothing is at this path."""
        entry = self.lookup(path)
        return str(entry["type"]) if entry else ""

    def children(self, path: str, recursive: bool = False, fields: str = "", fresh: bool = False,
                 effect: Optional[Headers] = None, prefix: str = "", pattern: str = "",
                 skips_refused: bool = False, allow_skipped: bool = False) -> list[Entry]:
        """The entries of a directory, including incomplete files. A file lists itself. Without `fields`, they have all fields.

        `pattern` and `skips_refused` are the parameters `pattern` and `skipRefused` of the route.
        """
        query = {"path": path, **self._query, **({"recursive": "true"} if recursive else {})}
        query |= {"syncInterval": "0"} if fresh else {}
        query |= ({"pattern": pattern} if pattern else {}) | ({"skipRefused": "true"} if skips_refused else {})
        effect = self.savings.of_listing(path, recursive or pattern.endswith("**")) | (effect or {})
        headers = self._list_headers | ({"Cadastre-Fields": fields} if fields else {}) | effect
        headers |= {"Cadastre-Prefix": quote(prefix, errors="replace")} if prefix else {}
        listing = Listing(path)
        while not listing.complete:
            with suppress(Interrupted):
                self._masters.get("list", query | listing.resume_query(), headers, listing.read)
        check_skipped(listing.last_line, allow_skipped or self._allow_skipped)
        return listing.entries

    @contextmanager
    def subtree(self, path: str, fields: str, allow_skipped: bool) -> Iterator[Iterator[Block]]:
        """Streams all entries below a path. They show one state, which is fixed when the block begins."""
        query = {"path": path, "recursive": "true", **self._query}
        with self._masters.stream("list", query, self._list_headers | {"Cadastre-Fields": fields}) as response:
            yield of_one_state(response, allow_skipped or self._allow_skipped)

    def changes(self, path: str, position: str, wait_seconds: float, limit: int) -> Entry:
        """The next page of a feed. The wait is cut to what the client's timeout allows."""
        wait = int(min(wait_seconds * 1000, self._masters.max_wait_millis()))
        query = {"path": path, "from": position, "wait": f"{wait}ms", "limit": str(limit), **self._query}
        page: Entry = self._masters.get("changes", query, {}, json.load)
        check_skipped(page, self._allow_skipped)
        return page

    def mounts(self) -> Mounts:
        return self.calls.once("mounts", lambda: Mounts(self._masters.get("mounts", {}, {}, json.load)["mounts"]))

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
        """The cluster refuses to delete files that it has not loaded, and syncs them. A count loads the unlisted directories."""
        try:
            self.change("delete", path=path, recursive=recursive)
        except OSError as error:
            if not recursive or code_of(error) != "OUT_OF_SYNC":
                raise
            self.total_bytes(path, allow_skipped=True)
            self.change("delete", path=path, recursive=True)

    def delete_version(self, entry: Entry) -> None:
        """Deletes a file only if it still has the contents of this status, and a directory only if it is empty."""
        fingerprint = entry.get("fingerprint") if entry["type"] == "file" else None
        self.change("delete", path=entry["name"], id=entry["id"], **({"fingerprint": fingerprint} if fingerprint else {}))

    def invalidate(self, paths: list[str], recursive: bool) -> None:
        for batch in in_batches(paths):
            self.change("invalidate", paths=batch, recursive=recursive)

    def change(self, route: str, **body: Any) -> Entry:
        try:
            done: Entry = self._masters.post(route, body, self._change_headers)
            return done
        finally:
            for path in (*body.get("paths", ()), *(body[name] for name in ("path", "source", "destination") if name in body)):
                self.on_change(path)
