"""Reads return the bytes that the store has now. A read that a stale size could cut short fails instead."""

import os
import time
from contextlib import ExitStack, suppress
from functools import partial
from importlib import import_module
from typing import Any, Callable, Optional, TypeVar

from ..cluster.lookups import Lookups
from ..cluster.namespace import Entry, Namespace
from ..drivers.kinds import is_azure, is_s3
from ..drivers.opening import COLUMNAR, MAX_WHOLE_BYTES, RecentChecks, first_span
from ..drivers.stores import Drivers, is_s3fs, outside_mounts
from ..drivers.versions import Fetched, Resized, Version, VersionFile, get_listed, get_present
from ..errors import Unreachable
from ..runtime.workers import concurrently
from .links import check_target

T = TypeVar("T")
# A store without an atomic replace deletes a file before it renames another over it. Each further attempt needs such a rename.
_MAX_ATTEMPTS = 10
_MAX_PAUSE_SECONDS = 0.2


def is_absent(entry: Entry) -> bool:
    """An object does not exist until its upload ends, although its entry does."""
    return bool(entry.get("incomplete")) and is_s3(entry.get("storeUri", ""))


class Reader:
    """Reads files by the store's driver, and refreshes an entry that turns out to differ from its store.

    An `unverified` entry is on an exact path. It is only a hint: the read takes whichever version the store has.
    """

    def __init__(self, namespace: Namespace, lookups: Lookups, drivers: Drivers, checks_length: bool,
                 commit_wait_seconds: float) -> None:
        self._namespace = namespace
        self._lookups = lookups
        self._drivers = drivers
        self._checks_length = checks_length
        self._commit_wait_seconds = commit_wait_seconds
        self._recent = RecentChecks()

    def open(self, entry: Entry, options: dict[str, Any], whole: bool = False) -> Any:
        """Fails if the file is gone, or if its size has changed and the caller does not read the `whole` file.

        Other callers may have split it by its listed size.
        """
        if not self._checks_length and is_azure(entry.get("storeUri", "")):
            return self._open_checked(self._loaded(entry), options | {"may_grow": True}, whole)
        return (self._open_unverified if entry.get("unverified") else self._open_listed)(entry, options, whole)

    def _loaded(self, entry: Entry) -> Entry:
        return entry if "size" in entry else self._lookups.source(entry["name"])

    def _open_unverified(self, entry: Entry, options: dict[str, Any], whole: bool) -> Any:
        """The check is the first GET. Where that is unknown, it is a listing, the cluster's lookup, or else a HEAD."""
        name, uri = entry["name"], entry["storeUri"]
        if not (located := self._locate(entry, options)):
            return self._open_checked(self._loaded(entry), options, whole)
        protocol, driver, path = located
        known = Version(entry.get("size", -1), self.etag(entry))
        if not whole and self._lookups.listed.is_fresh(name) and self._recent.find(uri, known):
            return self._open_listed(entry, options, whole)
        if span := first_span(driver, path, options.get("size") or entry.get("size"), options, whole):
            planned = options.get("size") or (known.size if entry.get("shown") else None)
            if not (part := get_present(partial(protocol.get, driver, path), span)):
                return self._open_checked(self._lookups.refreshed(name), options | {"size": planned}, whole)
            found = part[1]
            if "size" in entry and not found.is_listed_as(known):
                self._namespace.try_refresh(name)
            if self._checks_length and not whole and planned not in (None, found.size):
                raise _replaced(entry, planned, found.size)
            self._recent.add(uri, found)
            return protocol.PinnedFile(driver, path, found, lambda: found, options, first=Fetched(span[0], *part))
        # The caller of a large object may seek by its size, so only a size that the caller already knows saves the HEAD.
        if "size" in entry and (name not in self._lookups.listed or entry["size"] > MAX_WHOLE_BYTES and not entry.get("shown")):
            self._recent.forget(uri)
            return self._open_listed(entry, options, whole)
        entry = self._lookups.source(name) | {"shown": entry.get("shown")}
        self._trust(entry)
        return self._open_listed(entry, options, whole)

    def _open_listed(self, entry: Entry, options: dict[str, Any], whole: bool) -> Any:
        if options.get("size") not in (None, entry["size"]) or not (located := self._locate_listed(entry, options)):
            return self._open_checked(entry, options, whole)
        protocol, driver, path, listed = located

        def look_up() -> Version:
            with self._open_checked(entry, {"cache_type": "none", "size": options.get("size")}, whole) as now:
                version = Version(now.size, now.details.get("ETag", ""))
            self._recent.add(entry["storeUri"], version)
            return version

        recent = self._recent.find(entry["storeUri"], listed) if self._checks_length and not whole else None
        span = None if recent else first_span(driver, path, listed.size, options, whole)
        if span and (part := get_listed(partial(protocol.get, driver, path), span, listed)):
            self._recent.add(entry["storeUri"], part[1])
            return protocol.PinnedFile(driver, path, listed, look_up, options, first=Fetched(span[0], *part))
        if not span and listed.size and self._checks_length:
            with suppress(Resized):  # Some caches read when the file opens.
                return protocol.PinnedFile(driver, path, recent or look_up(), look_up, options)
        found = look_up()
        return protocol.PinnedFile(driver, path, found, look_up, options, first=Fetched(0, b"", found))

    def defer_check(self, file: Entry) -> None:
        """Leaves the check of a columnar file to the read of its footer, if the file is opened next.

        PyArrow tests and opens its files one at a time, and only reads them concurrently.
        """
        if file["name"].endswith(COLUMNAR):
            self._trust(file)

    def _trust(self, file: Entry) -> None:
        if file.get("storeUri") and (etag := self.etag(file)):
            self._recent.add(file["storeUri"], Version(file["size"], f'"{etag}"'))

    def _locate_listed(self, entry: Entry, options: dict[str, Any]) -> Optional[tuple[Any, Any, str, Version]]:
        """As `_locate`, with the entry's version, if a GET can verify that."""
        located = self._locate(entry, options) if (etag := self.etag(readable(entry))) else None
        return (*located, Version(entry["size"], etag)) if located else None

    def _locate(self, entry: Entry, options: dict[str, Any]) -> Optional[tuple[Any, Any, str]]:
        """The module that sends the GETs for an object, the driver and its path."""
        driver, path = self._drivers.locate(entry["storeUri"])
        if is_azure(entry["storeUri"]):
            protocol = import_module("..drivers.blobs", __package__)
        elif is_s3fs(type(driver)):
            protocol = import_module("..drivers.pinned", __package__)
        else:
            return None
        return (protocol, driver, path) if protocol.is_supported(driver, options) else None

    def _is_object(self, file: Entry) -> bool:
        return self._namespace.kinds.is_object(file["storeUri"])

    def etag(self, file: Entry) -> str:
        """The fingerprint of an object is SIZE-ETAG. Empty for other files."""
        return str(file.get("fingerprint", "")).partition("-")[2] if self._is_object(file) else ""

    def _open_checked(self, entry: Entry, options: dict[str, Any], whole: bool) -> Any:
        """Looks the file up in its store."""
        checked = self._checks_length and not whole and not options.get("version_id")
        planned = options.get("size")
        # With a size from the caller, s3fs would neither look the object up nor pin its ETag.
        options = {name: value for name, value in options.items() if name != "size"}

        def attempt(driver: Any, path: str, file: Entry) -> Any:
            self._namespace.savings.add(file["name"], -1 if self._is_object(file) else 0)
            with ExitStack() as on_failure:
                opened = on_failure.enter_context(driver.open(path, "rb", **options))
                if is_s3fs(type(driver)) and opened.details["type"] == "directory":  # It would read as an empty file.
                    raise FileNotFoundError(path)
                size = getattr(opened, "size", None)
                size = size if isinstance(size, int) else driver.size(path)
                etag = opened.details.get("ETag", "").strip('"') if self.etag(file) else ""
                if checked and _is_stale(file, size):
                    self._check_replaced_by_cluster(file)
                elif _is_stale(file, size) or not etag.startswith(self.etag(file)):
                    self._namespace.try_refresh(file["name"])
                if checked and planned not in (None, size) and file["type"] == "file":
                    raise _replaced(file, planned, size)
                on_failure.pop_all()
                return opened

        return self.in_store(entry, attempt)

    def _check_replaced_by_cluster(self, file: Entry) -> None:
        """Returns if this read has only raced with a writer of the cluster, as it could in the store itself."""
        if file.get("shown"):  # That write may be long past.
            if (current := self._namespace.refresh(file["name"])) and current["size"] != file["size"]:
                raise _replaced(file, file["size"], current["size"])
            return
        if self._is_object(file) and self._awaits_commit(file):
            return
        # Other writers rename a new inode over the file, and the refresh waits for that rename.
        now = self._namespace.refresh(file["name"])
        if now and now["id"] == file["id"] and now["size"] != file["size"]:
            raise _replaced(file, file["size"], now["size"])

    def _awaits_commit(self, file: Entry) -> bool:
        end, pause = time.monotonic() + self._commit_wait_seconds, 0.005
        while self._namespace.status(file["name"])["changeIndex"] == file["changeIndex"]:
            if time.monotonic() >= end:
                return False
            time.sleep(pause)
            pause = min(_MAX_PAUSE_SECONDS, 2 * pause)
        return True

    def read(self, entry: Entry, start: Optional[int], end: Optional[int], options: dict[str, Any]) -> bytes:
        """Fetches exactly one range. Negative offsets count from the end."""

        def whole(driver: Any, path: str, file: Entry) -> bytes:
            data = self._read_object(file) if not options else None
            data = driver.cat_file(path, **options) if data is None else data
            if _is_stale(file, len(data)):
                self._namespace.try_refresh(file["name"])
            return data

        if "size" not in entry and not options and start is None and end is None:
            with self.open(entry, {}, whole=True) as file:
                is_pinned = isinstance(file, VersionFile)
                return b"".join(file.blocks(getattr(file.fs, "max_concurrency", 1)) if is_pinned else [file.read()])
        if entry.get("unverified") and not entry.get("shown") and not options and _needs_no_size(entry, start, end):
            driver, path = self._drivers.locate(entry["storeUri"])
            with suppress(OSError):  # The object may be missing, or end before the range. Any other error occurs again below.
                return bytes(driver.cat_file(path, start=start or 0, end=end))
            entry = self._lookups.refreshed(entry["name"])
        entry = self._loaded(entry)
        if options.get("version_id"):  # The entry describes another version.
            return bytes(self.in_driver(entry, "cat_file", start=start, end=end, **options))
        if start is None and end is None:
            return self.in_store(entry, whole)
        first, last, _ = slice(start, end).indices(entry["size"])
        if first < last and not options and (located := self._locate_listed(entry, {})):
            protocol, driver, path, listed = located
            if part := get_listed(partial(protocol.get, driver, path), (first, last), listed):
                self._recent.add(entry["storeUri"], part[1])
                return part[0]
        return self._read_range(entry, self._size_in_store(entry, options), start, end, options)

    def in_driver(self, entry: Entry, method: str, **options: Any) -> Any:
        """Calls a method that only the store's driver can answer."""
        driver, path = self._drivers.locate(readable(entry)["storeUri"])
        if not is_s3(entry["storeUri"]):
            raise NotImplementedError(f"{entry['name']} is not in an S3 bucket, which this call of `{method}` needs")
        return getattr(driver, method)(path, **options)

    def _read_object(self, file: Entry) -> Optional[bytes]:
        """s3fs would send a HEAD first, and would not notice if the parts of a large object were of two versions."""
        if not (located := self._locate_listed(file, {})):
            return None
        protocol, driver, path, listed = located
        get: Callable[..., tuple[bytes, Version]] = partial(protocol.get, driver, path)
        size, block = file["size"], driver.default_block_size
        if size > block and (workers := getattr(driver, "max_concurrency", 1)) > 1:
            parts = concurrently(lambda start: get_listed(get, (start, min(size, start + block)), listed),
                                 range(0, size, block), workers)
            if all(parts):
                return b"".join(part[0] for part in parts if part)
        return get()[0]

    def _size_in_store(self, entry: Entry, options: dict[str, Any]) -> int:
        """A range does not show that an entry is stale, and the caller may have computed it from the entry's size."""
        with self._open_checked(entry, options | {"cache_type": "none"}, whole=False) as opened:
            opened.seek(0, os.SEEK_END)
            return int(opened.tell())

    def _read_range(self, entry: Entry, size: int, start: Optional[int], end: Optional[int], options: dict[str, Any]) -> bytes:
        if size == 0 and self._is_object(entry):  # The store may refuse the read, as it does for an archived object.
            return self.read(entry, None, None, options)[start:end]
        first, last, _ = slice(start, end).indices(size)
        if first >= last:
            return b""  # S3 would refuse such a range, or ignore it.
        stop = last if end is not None and end < 0 else end  # Not limited by `size`: a longer file may have replaced this one.
        if not self._is_object(entry):
            options = options | {"cache_type": "none"}
        options = options | {"start": first, "end": stop}
        return self.in_store(entry, lambda driver, path, file: bytes(driver.cat_file(path, **options)))

    def in_store(self, entry: Entry, attempt: Callable[[Any, str, Entry], T]) -> T:
        """Runs `attempt` with the driver, its path and the entry. Repeats it if the store lacks a file that still exists."""
        for attempts in range(_MAX_ATTEMPTS):
            try:
                return attempt(*self._drivers.locate(readable(entry)["storeUri"]), entry)
            except (FileNotFoundError, NotADirectoryError) as error:
                # With a stale reason, the masters could not confirm that the file exists.
                if is_absent(entry) or not (refreshed := self._namespace.refresh(entry["name"])) or refreshed.get("staleReason"):
                    raise
                missing, unchanged, entry = error, refreshed["changeIndex"] == entry.get("changeIndex"), refreshed
                if attempts and unchanged:
                    break
        raise Unreachable(f"The cluster has just found {entry['name']} in its store, but this host does not find "
                          f"{entry['storeUri']}: {missing}. Check this host's mounts, and the driver's endpoint") from missing


def check_complete(entry: Entry) -> None:
    if entry["incomplete"]:
        raise (FileNotFoundError if is_absent(entry) else OSError)(f"{entry['name']} is not complete: its writer has not closed it")


def readable(entry: Entry) -> Entry:
    path = entry["name"]
    if entry["type"] == "directory":
        raise IsADirectoryError(f"{path} is a directory, not a file")
    check_complete(entry)
    if not entry.get("storeUri"):
        raise outside_mounts(path)
    if entry["type"] == "symlink":
        check_target(path, entry["storeUri"])
    return entry


def _needs_no_size(file: Entry, start: Optional[int], end: Optional[int]) -> bool:
    """Whether the store can cut this range itself. Some refuse a suffix that is longer than the object, so a known size is used."""
    if end is None:
        return start is not None and (start >= 0 or "size" not in file and is_s3(file["storeUri"]))
    return 0 <= (start or 0) < end


def _replaced(file: Entry, listed: object, actual: int) -> OSError:
    return OSError(f"{file['name']} was replaced in its store: it was listed with {listed} bytes and has {actual}. The listing is "
                   "up to date now; run the job again. For files that keep growing, set length_check=False")


def _is_stale(file: Entry, size_in_store: int) -> bool:
    """The cluster does not know the size of a link's target."""
    return bool(file["type"] == "file" and file["size"] != size_in_store)
