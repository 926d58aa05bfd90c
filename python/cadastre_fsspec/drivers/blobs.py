"""Reads Azure's blobs with the client and the credentials of an adlfs file system. Importing this module needs adlfs.

The files of adlfs are not used. They send no If-Match, so they can mix two versions of a blob, and adlfs parses each path as a URL,
so it takes the blob `a#b` for `a`.
"""

import errno
from typing import Any, Callable, Optional

from adlfs import AzureBlobFileSystem
from azure.core import MatchConditions
from azure.core.exceptions import AzureError
from azure.storage.blob.aio import BlobClient
from fsspec.asyn import sync

from .stores import new_driver
from .versions import PINNED_OPTIONS, Fetched, Resized, Span, Version, VersionFile

_LOG = "append_blob_id"
_ERRNO_BY_STATUS = {401: errno.EACCES, 403: errno.EACCES, 404: errno.ENOENT}
# Otherwise a blob with a Content-Encoding would not have its listed size. Older versions of the SDK reject the argument.
_RAW = {"decompress": False} if "decompress" in (BlobClient.download_blob.__doc__ or "decompress") else {}


class Blobs:
    """The part of fsspec's interface that reads a file. A path is CONTAINER/NAME, and is taken literally."""

    max_concurrency = 1  # The SDK splits a large download itself, and pins its ETag.

    def __init__(self, host: str, options: dict[str, Any]) -> None:
        """`host` is ACCOUNT.dfs.SUFFIX or ACCOUNT.ZONE.dfs.SUFFIX, as in a store URI."""
        account = host.partition(".")[0]
        address = {"account_name": account, "account_host": host.replace(".dfs.", ".blob.", 1)}
        self.adlfs = new_driver(AzureBlobFileSystem, address | options)
        # A container of the same name in another account has other data.
        if (configured := self.adlfs.service_client.account_name) and configured != account:
            raise OSError(f"The data is in the Azure account {account}, but the settings of adlfs are for {configured}. "
                          f"Pass those of {account} as store_options={{'{host}': {{...}}}}")
        self.default_block_size = self.adlfs.blocksize

    def request(self, path: str, send: Callable[[Any], Any]) -> Any:
        """Awaits `send` with the SDK's client of a blob, and translates its errors."""

        async def run() -> Any:
            async with self.adlfs.service_client.get_blob_client(*path.split("/", 1)) as blob:
                return await send(blob)

        try:
            return sync(self.adlfs.loop, run)
        except AzureError as error:
            code = _ERRNO_BY_STATUS.get(getattr(error, "status_code", None) or 0, errno.EIO)
            raise OSError(code, str(error).partition("\n")[0], path) from error

    @property
    def timeouts(self) -> dict[str, Any]:
        return dict(getattr(self.adlfs, "_timeout_kwargs", {}))

    def info(self, path: str, **options: Any) -> dict[str, Any]:
        properties = self.request(path, lambda blob: blob.get_blob_properties(**self.timeouts))
        _refuse_directory(path, properties)
        return {"name": path, "size": properties.size, "type": "file", "ETag": properties.etag, _LOG: _log_id(properties)}

    def open(self, path: str, mode: str, may_grow: bool = False, **options: Any) -> "PinnedFile":
        details = self.info(path)
        version = Version(details["size"], details["ETag"].strip('"'))
        return PinnedFile(self, path, version, lambda: version, options | {_LOG: may_grow and details[_LOG]}, details)

    def cat_file(self, path: str, start: Optional[int] = None, end: Optional[int] = None, **options: Any) -> bytes:
        return _download(self, path, offset=start, length=None if end is None else end - (start or 0))[0]


def _refuse_directory(path: str, properties: Any) -> None:
    metadata = {name.lower(): value.lower() for name, value in (properties.metadata or {}).items()}
    if metadata.get("hdi_isfolder") == "true" and not properties.size:
        raise FileNotFoundError(errno.ENOENT, "The blob has become a directory", path)


def _log_id(properties: Any) -> str:
    """Identifies an append blob, whose ETag changes with each append. Empty for other blobs."""
    return str(properties.creation_time or "") if properties.blob_type == "AppendBlob" else ""


def _download(driver: Blobs, path: str, as_log: bool = False, **arguments: Any) -> tuple[bytes, Version]:
    """With `as_log`, the version has the `_log_id` in place of the ETag."""

    async def send(blob: Any) -> tuple[bytes, Any]:
        stream = await blob.download_blob(max_concurrency=driver.adlfs.max_concurrency or 1, **_RAW, **driver.timeouts, **arguments)
        return await stream.readall(), stream.properties

    data, properties = driver.request(path, send)
    _refuse_directory(path, properties)
    return data, Version(int(properties.content_range.rpartition("/")[2]), _log_id(properties) if as_log else properties.etag)


def is_supported(driver: Blobs, options: dict[str, Any]) -> bool:
    return PINNED_OPTIONS.issuperset(options)


def get(driver: Blobs, path: str, span: Optional[Span] = None, etag: str = "") -> tuple[bytes, Version]:
    """The whole blob, or a span of it."""
    arguments: dict[str, Any] = {"offset": span[0], "length": span[1] - span[0]} if span else {}
    if etag:
        arguments |= {"etag": '"' + etag.strip('"') + '"', "match_condition": MatchConditions.IfNotModified}
    return _download(driver, path, **arguments)


class PinnedFile(VersionFile):
    """One version of a blob. With the `details` of a HEAD, that version is verified already."""

    def __init__(self, driver: Blobs, path: str, listed: Version, look_up: Callable[[], Version], options: dict[str, Any],
                 details: Optional[dict[str, Any]] = None, first: Optional[Fetched] = None) -> None:
        self._pin(path, listed, look_up, options, Fetched(0, b"", listed) if details else first)
        super().__init__(driver, path, "rb", block_size=options.get("block_size") or driver.default_block_size,
                         cache_type=options.get("cache_type") or "readahead", cache_options=options.get("cache_options"))
        self._details = details

    def _get(self, span: Span, etag: str = "") -> tuple[bytes, Version]:
        if not self._options.get(_LOG):
            return get(self.fs, self.path, span, etag)
        data, now = _download(self.fs, self.path, as_log=True, offset=span[0], length=min(span[1], self.size) - span[0])
        if now.etag != self._options[_LOG] or now.size < self.size:
            raise self._expired(etag)
        return data, self._listed

    def _expired(self, etag: str) -> OSError:
        return OSError(errno.EBUSY, "The blob was replaced while it was read", self.path)

    def _resized(self) -> Resized:
        return Resized(errno.EBUSY, "The blob was replaced after it was opened", self.path)
