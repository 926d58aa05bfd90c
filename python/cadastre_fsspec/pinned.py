"""Reads an object without a HEAD. The response to each GET shows the object's size and ETag, and so verifies the version.

That also holds in a store that ignores If-Match. Importing this module needs s3fs.
"""

import threading
from typing import Any, Callable, NamedTuple, Optional

from fsspec.asyn import sync
from fsspec.caching import ReadAheadCache
from s3fs.core import S3File, S3FileSystem, _error_wrapper
from s3fs.utils import FileExpired

from .objects import error_code

_OPTIONS = {"block_size", "cache_options", "cache_type", "fill_cache", "size"}


class Version(NamedTuple):
    """The contents of an object. The ETag is empty if the store has sent none."""

    size: int
    etag: str

    def is_listed_as(self, listed: "Version") -> bool:
        """An entry has no quotes, and only the start of a very long ETag."""
        return self.size == listed.size and self.etag.strip('"').startswith(listed.etag)


class Resized(FileExpired):
    """A writer of the cluster has replaced the object since its status."""

    def __init__(self, path: str, listed: Version, now: Version) -> None:
        super().__init__(path, listed.etag)
        self.now = now


def is_supported(driver: Any, options: dict[str, Any]) -> bool:
    """A driver of its own, or one that reads by version id, opens files in its own way."""
    return getattr(type(driver), "_open", None) is S3FileSystem._open and not driver.version_aware and _OPTIONS.issuperset(options)


def get(driver: Any, path: str, span: Optional[tuple[int, int]] = None, **conditions: str) -> tuple[bytes, Version]:
    """The whole object, or its bytes from the span's start to before its end."""
    bucket, _, key = path.partition("/")
    arguments = {"Bucket": bucket, "Key": key, **driver.req_kw, **conditions}
    if span:
        arguments["Range"] = f"bytes={span[0]}-{span[1] - 1}"

    async def attempt() -> tuple[bytes, Any]:
        response = await driver._call_s3("get_object", **arguments)
        try:
            return await response["Body"].read(), response
        finally:
            response["Body"].close()

    data, response = sync(driver.loop, _error_wrapper, attempt, retries=driver.retries)
    etag = response.get("ETag", "")
    if not response.get("ContentRange"):  # The store has ignored the range, if there was one.
        return data[span[0]:span[1]] if span else data, Version(len(data), etag)
    total = response["ContentRange"].rpartition("/")[2]
    return data, Version(int(total) if total.isdigit() else -1, etag)


def get_listed(driver: Any, path: str, span: tuple[int, int], listed: Version) -> Optional[tuple[bytes, Version]]:
    """As `get`; None unless the object is the version that its entry describes."""
    try:
        data, version = get(driver, path, span)
    except OSError as error:
        if isinstance(error, FileNotFoundError) or error_code(error) == "InvalidRange":
            return None
        raise
    return (data, version) if version.is_listed_as(listed) else None


class PinnedFile(S3File):
    """The file of s3fs, opened with the size of an entry. If the first GET finds another version, `look_up` decides."""

    def __init__(self, driver: Any, path: str, listed: Version, look_up: Callable[[], Version], options: dict[str, Any]) -> None:
        self._listed = listed
        self._look_up = look_up
        self._verified: Optional[Version] = None
        self._lock = threading.Lock()
        self._details: Optional[dict[str, Any]] = {"name": path, "size": listed.size, "type": "file"}
        super().__init__(driver, path, "rb", block_size=options.get("block_size") or driver.default_block_size,
                         cache_type=options.get("cache_type") or driver.default_cache_type,
                         cache_options=options.get("cache_options"), requester_pays=bool(driver.req_kw),
                         s3_additional_kwargs=dict(driver.s3_additional_kwargs))
        self._details = None  # A program that asks for them gets the store's, by a HEAD.

    def _fetch_range(self, start: int, end: int) -> bytes:
        if start >= end:
            return b""
        with self._lock:
            if not self._verified and (first := get_listed(self.fs, self.path, (start, end), self._listed)):
                data, self._verified = first
                return data
            pinned = self._verify()
        conditional = pinned.etag and not getattr(self.fs, "local_expiry_check", False)
        try:
            data, version = get(self.fs, self.path, (start, end), **{"IfMatch": pinned.etag} if conditional else {})
        except OSError as error:
            if error_code(error) not in ("PreconditionFailed", "InvalidRange"):
                raise
            raise FileExpired(self.path, pinned.etag) from error
        if version.size not in (-1, pinned.size) or len({_bare(version.etag), _bare(pinned.etag)} - {""}) > 1:
            raise FileExpired(self.path, pinned.etag)
        return data

    def _verify(self) -> Version:
        if not self._verified:
            if (now := self._look_up()).size != self.size:
                raise Resized(self.path, self._listed, now)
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

    def __hash__(self) -> int:
        return hash((self.path, self._listed))

    def __reduce__(self) -> Any:
        self._verify()
        return _reopen, (self.fs, self.path, self.blocksize, self.loc)


def _bare(etag: str) -> str:
    return etag.removeprefix("W/").strip('"')


def _reopen(driver: Any, path: str, block_size: int, position: int) -> Any:
    file = driver.open(path, "rb", block_size=block_size)
    file.seek(position)
    return file
