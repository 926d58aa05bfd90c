"""Reads one version of an S3 object, as versions.py describes. Importing this module needs s3fs."""

from typing import Any, Callable, Optional

from fsspec.asyn import sync
from s3fs.core import S3File, S3FileSystem, _error_wrapper
from s3fs.utils import FileExpired

from .versions import PINNED_OPTIONS, Fetched, Resized, Span, Version, VersionFile


class _Resized(FileExpired, Resized):
    """Programs catch the error of s3fs."""


def is_supported(driver: Any, options: dict[str, Any]) -> bool:
    """A driver of its own, or one that reads by version id, opens files in its own way."""
    is_plain = getattr(type(driver), "_open", None) is S3FileSystem._open and not driver.version_aware
    return is_plain and PINNED_OPTIONS.issuperset(options)


def get(driver: Any, path: str, span: Optional[Span] = None, **conditions: str) -> tuple[bytes, Version]:
    """The whole object, or a span of it."""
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

    try:
        data, response = sync(driver.loop, _error_wrapper, attempt, retries=driver.retries)
    except FileNotFoundError as error:  # The store's message does not name the key.
        raise FileNotFoundError(path) from error.__cause__
    etag = response.get("ETag", "")
    if not response.get("ContentRange"):  # The store has ignored the range, if there was one.
        return data[span[0]:span[1]] if span else data, Version(len(data), etag)
    total = response["ContentRange"].rpartition("/")[2]
    return data, Version(int(total) if total.isdigit() else -1, etag)


class PinnedFile(VersionFile, S3File):
    """The file of s3fs, for one version of an object."""

    def __init__(self, driver: Any, path: str, listed: Version, look_up: Callable[[], Version], options: dict[str, Any],
                 first: Optional[Fetched] = None) -> None:
        self._pin(path, listed, look_up, options, first)
        super().__init__(driver, path, "rb", block_size=options.get("block_size") or driver.default_block_size,
                         cache_type=options.get("cache_type") or driver.default_cache_type,
                         cache_options=options.get("cache_options"), requester_pays=bool(driver.req_kw),
                         s3_additional_kwargs=dict(driver.s3_additional_kwargs))
        self._details = None  # A program that asks for them gets the store's, by a HEAD.

    def _get(self, span: Span, etag: str = "") -> tuple[bytes, Version]:
        conditional = etag and not getattr(self.fs, "local_expiry_check", False)
        return get(self.fs, self.path, span, **{"IfMatch": etag} if conditional else {})

    def _expired(self, etag: str) -> OSError:
        error: OSError = FileExpired(self.path, etag)
        return error

    def _resized(self) -> Resized:
        return _Resized(self.path, self._listed.etag)
