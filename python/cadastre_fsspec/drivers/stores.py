"""Where the bytes are: store URIs, and the fsspec drivers for them."""

import re
import sys
from contextlib import suppress
from functools import partial
from typing import Any, NamedTuple, Optional

from fsspec import get_filesystem_class

from ..runtime.calls import Calls
from ..runtime.process import this_process
from .buckets import BucketSettings
from .kinds import is_azure, is_s3

MIN_S3FS = "2022.11.0"  # As in pyproject.toml.


class StoreFile(NamedTuple):
    """A file: its path in the namespace, the URI of its bytes (not percent-encoded), and its size in bytes."""

    path: str
    uri: str
    size: int


class Drivers:
    """The stores' own file systems. They use the caller's credentials, not those of the mount."""

    def __init__(self, options: dict[str, dict[str, Any]], buckets: Optional[BucketSettings] = None,
                 calls: Optional[Calls] = None) -> None:
        self._calls = calls or Calls()
        self._options = options
        self._buckets = buckets

    def locate(self, uri: str) -> tuple[Any, str]:
        """The driver for a store URI, and the path to pass to it."""
        scheme, _, rest = uri.partition("://")
        # Old versions of fsspec would create a driver, with its connections, for each thread of a call.
        driver: Any = self._calls.once((scheme, rest.partition("/")[0]), partial(self._driver, uri))
        if is_azure(uri):
            return driver, rest.partition("@")[0] + "/" + rest.partition("/")[2]
        # Store URIs are not escaped. The HDFS drivers would parse one as a URL, and take the file `a?b` for `a`.
        return driver, "/" + rest.partition("/")[2] if scheme == "hdfs" else driver._strip_protocol(uri)

    def _driver(self, uri: str) -> Any:
        scheme, _, rest = uri.partition("://")
        if is_azure(uri):
            return self._blobs(scheme, rest.partition("/")[0].rpartition("@")[2])
        driver = get_filesystem_class(scheme)
        _check_s3fs(driver)
        # The cluster renames and deletes in the store, so a driver's cached listing would be wrong.
        options: dict[str, Any] = {"use_listings_cache": False}
        options |= driver._get_kwargs_from_urls(uri)
        options |= self._options.get(scheme, self._options.get("s3", {}) if is_s3(uri) else {})
        if self._buckets and is_s3fs(driver):
            options = self._buckets.complete(rest.partition("/")[0], options)
        return new_driver(driver, options)

    def _blobs(self, scheme: str, host: str) -> Any:
        try:
            from .blobs import Blobs
        except ImportError as error:
            raise ImportError("cadastre needs adlfs to read from Azure. Run: pip install adlfs") from error
        return Blobs(host, next((self._options[key] for key in (host, scheme, "abfs") if key in self._options), {}))

    def share_endpoint(self, uri: str, other: str) -> bool:
        """Whether one request can copy between two objects."""
        return not self._buckets or self._buckets.share_endpoint(uri.split("/")[2], other.split("/")[2])


def new_driver(kind: Any, options: dict[str, Any]) -> Any:
    """An asynchronous driver runs on this package's event loop, unless the options name one."""
    if not kind.async_impl or options.get("loop"):
        return kind(**options)
    with suppress(RuntimeError):  # No thread can start while the interpreter exits, but that of fsspec may be running.
        options = options | {"asynchronous": False, "loop": this_process().driver_loop()}
    driver = kind(**options)
    driver.storage_options.pop("loop", None)  # A loop cannot be pickled.
    return driver


def is_s3fs(kind: type) -> bool:
    return any(base.__module__.startswith("s3fs.") for base in kind.__mro__)


def _check_s3fs(driver: type) -> None:
    """Current versions of s3fs restrict botocore, so a resolver may choose a very old one to satisfy boto3."""
    if driver.__module__.partition(".")[0] == "s3fs":
        version = getattr(sys.modules["s3fs"], "__version__", "")
        if (numbers := _numbers(version)) and numbers < _numbers(MIN_S3FS):
            raise ImportError(f"cadastre needs s3fs {MIN_S3FS} or later for S3, but {version} is installed. "
                              f"Run: pip install 's3fs>={MIN_S3FS}'")


def _numbers(version: str) -> tuple[int, ...]:
    """The first two numbers. Empty for a development version without them."""
    found = re.match(r"(\d+)\.(\d+)", version)
    return tuple(map(int, found.groups())) if found else ()


def local_path(uri: str) -> str:
    """Empty unless the store is a local file system."""
    return uri.removeprefix("file://") if uri.startswith("file://") else ""


def outside_mounts(path: str) -> OSError:
    return OSError(f"{path} is not below a mount, so it has no store for its content")
