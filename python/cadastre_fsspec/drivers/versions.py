"""Reads one version of an object. The response to each GET shows the object's size and ETag, and so verifies it.

That also holds in a store that ignores If-Match. pinned.py sends the requests to S3, and blobs.py those to Azure.
"""

import threading
from typing import Any, Callable, Iterator, NamedTuple, Optional

from fsspec.caching import ReadAheadCache
from fsspec.spec import AbstractBufferedFile

from ..runtime.workers import concurrently
from .objects import error_code

Span = tuple[int, int]  # The first offset, and the one after the last.
PINNED_OPTIONS = {"block_size", "cache_options", "cache_type", "fill_cache", "size"}


class Version(NamedTuple):
    """The contents of an object. The ETag is empty if the store has sent none."""

    size: int
    etag: str

    def is_listed_as(self, listed: "Version") -> bool:
        """An entry has no quotes, and only the start of a very long ETag."""
        return self.size == listed.size and self.etag.strip('"').startswith(listed.etag.strip('"'))


class Fetched(NamedTuple):
    """Bytes of a version, from an offset on."""

    start: int
    data: bytes
    version: Version


class Resized(OSError):
    """A writer of the cluster has replaced the object since its status."""

    now: Version


def get_present(get: Callable[[Span], tuple[bytes, Version]], span: Span) -> Optional[tuple[bytes, Version]]:
    """The result of `get`; None if the object is missing, if it ends before the span, or if its size is unknown."""
    try:
        data, version = get(span)
    except OSError as error:
        if isinstance(error, FileNotFoundError) or error_code(error) == "InvalidRange":
            return None
        raise
    return (data, version) if version.size >= 0 else None


def get_listed(get: Callable[[Span], tuple[bytes, Version]], span: Span, listed: Version) -> Optional[tuple[bytes, Version]]:
    """The result of `get`; None unless the object is the version that its entry describes."""
    part = get_present(get, span)
    return part if part and part[1].is_listed_as(listed) else None


class VersionFile(AbstractBufferedFile):
    """A file that is opened with the size of an entry. If the first GET finds another version, `look_up` decides."""

    size: int

    def _pin(self, path: str, listed: Version, look_up: Callable[[], Version], options: dict[str, Any],
             first: Optional[Fetched]) -> None:
        """Must run before the constructor of fsspec's file, which may read. `first` is a response that has verified the version."""
        self._options = options
        self._first = first
        self._listed = listed
        self._look_up = look_up
        self._verified: Optional[Version] = first.version if first else None
        self._lock = threading.Lock()
        self._details: Optional[dict[str, Any]] = {"name": path, "size": listed.size, "type": "file"}

    def _get(self, span: Span, etag: str = "") -> tuple[bytes, Version]:
        """One GET, on the condition of the ETag if there is one."""
        raise NotImplementedError

    def _expired(self, etag: str) -> OSError:
        raise NotImplementedError

    def _resized(self) -> Resized:
        raise NotImplementedError

    def _fetch_range(self, start: int, end: int) -> bytes:
        if start >= end:
            return b""
        if (kept := self._first) and kept.start <= start and min(end, self.size) <= kept.start + len(kept.data):
            return kept.data[start - kept.start:end - kept.start]
        with self._lock:
            if not self._verified and (first := get_listed(self._get, (start, end), self._listed)):
                data, self._verified = first
                return data
            pinned = self._verify()
        try:
            data, version = self._get((start, end), pinned.etag)
        except OSError as error:
            if error_code(error) not in ("PreconditionFailed", "ConditionNotMet", "InvalidRange"):
                raise
            raise self._expired(pinned.etag) from error
        if version.size not in (-1, pinned.size) or len({_bare(version.etag), _bare(pinned.etag)} - {""}) > 1:
            raise self._expired(pinned.etag)
        return data

    def _verify(self) -> Version:
        if not self._verified:
            if (now := self._look_up()).size != self.size:
                resized = self._resized()
                resized.now = now
                raise resized
            self._verified = now
        return self._verified

    def read(self, length: Optional[int] = -1) -> bytes:
        try:
            data: bytes = super().read(length)
            if not data and length != 0:  # No GET has confirmed this end of the file.
                self._verify()
            return data
        except Resized as resized:
            if self.loc or length is not None and length >= 0:
                raise
            self._verified, self.size = resized.now, resized.now.size  # Reading everything does not depend on the old size.
            self.cache = ReadAheadCache(self.blocksize, self._fetch_range, self.size)
        return bytes(super().read(length))

    def blocks(self, workers: int) -> Iterator[bytes]:
        """The rest of the file, of which `workers` blocks are requested concurrently."""
        yield self.read(self.blocksize)
        starts, workers = range(self.loc, self.size, self.blocksize), max(1, workers)
        for index in range(0, len(starts), workers):
            yield from concurrently(lambda start: self._fetch_range(start, min(self.size, start + self.blocksize)),
                                    starts[index:index + workers], workers)

    def close(self) -> None:
        self._first = None
        super().close()

    def __hash__(self) -> int:
        return hash((self.path, self._listed))

    def __reduce__(self) -> Any:
        return _unpickle, (type(self), self.fs, self.path, self._verified or self._listed, self._options, self.loc)


def _bare(etag: str) -> str:
    return etag.removeprefix("W/").strip('"')


def _unpickle(kind: Any, driver: Any, path: str, version: Version, options: dict[str, Any], position: int) -> Any:
    file = kind(driver, path, version, lambda: version, options, first=Fetched(0, b"", version))
    file.seek(position)
    return file
