"""Writes a value or a local file, whose size is known in advance, as `pipe_file` and `put_file` of the store's driver would."""

import mimetypes
import os
from typing import IO, Any, Callable

from fsspec.callbacks import Callback, NoOpCallback

from ..cluster.namespace import Namespace
from ..drivers.objects import part_bytes, with_mount_options
from ..drivers.stores import Drivers, is_s3fs
from ..files.writing import Writer
from ..runtime.calls import outside_call
from ..runtime.workers import is_concurrent
from .transfers import copy_bytes, keep_order

Options = dict[str, Any]
_MIN_PART_BYTES = 5 << 20
_OF_PARTS = ("chunksize", "max_concurrency")
# s3fs's `put_file` and `pipe_file` pass arguments only to the first request of a multipart upload.
_OF_LATER_REQUESTS = ("Checksum", "If", "SSECustomer", "RequestPayer")


class _Relay(Callback):
    """Passes progress on from the driver's thread, and stops an upload that nobody waits for."""

    def __init__(self, callback: Any) -> None:
        super().__init__()
        self._callback = callback
        self.abandoned = False

    def relative_update(self, inc: int = 1) -> None:
        if self.abandoned:
            raise OSError("The upload was interrupted")
        try:
            with outside_call():
                self._callback.relative_update(inc)
        except (KeyboardInterrupt, SystemExit) as error:  # They would end the event loop, and the upload would seem to succeed.
            raise OSError("The callback has interrupted the upload") from error


class Uploads:
    """s3fs sends the parts of a large object concurrently. Everything else goes through `open`, which sends the same requests."""

    def __init__(self, namespace: Namespace, drivers: Drivers, writer: Writer, open_file: Callable[..., Any]) -> None:
        self._namespace = namespace
        self._drivers = drivers
        self._writer = writer
        self._open_file = open_file

    def pipe(self, value: Any, path: str, options: Options) -> None:
        """The options are those of `open`, with its `mode` and `autocommit`, and those of the driver's method."""
        size = memoryview(value).nbytes if isinstance(value, (bytes, bytearray, memoryview)) else 0
        if isinstance(value, bytes) and self._is_for_driver(path, size, options):
            self._by_driver(path, size, options, lambda driver, key, arguments: driver.pipe_file(key, value, **arguments))
        else:
            self._by_open(path, size, options, lambda file: file.write(value))

    def put(self, source: IO[bytes], path: str, callback: Any, options: Options) -> None:
        size = os.fstat(source.fileno()).st_size
        callback.set_size(size)
        options = self._content_type(source.name, path, options) | options
        # The driver runs a callback on its event loop, where that cannot use the store.
        may_relay = isinstance(callback, NoOpCallback) or "max_concurrency" in options
        if not (may_relay and self._is_for_driver(path, size, options)):
            self._by_open(path, size, options, lambda file: copy_bytes(source, file, callback))
            return
        relay = _Relay(callback)
        try:
            self._by_driver(path, size, options,
                            lambda driver, key, arguments: driver.put_file(source.name, key, callback=relay, **arguments))
        finally:
            relay.abandoned = True

    def _s3fs(self, path: str) -> Any:
        """None for other drivers."""
        mounts = self._namespace.mounts()
        driver = self._drivers.locate(mounts.uri(path))[0] if mounts.is_in_bucket(path) else None
        return driver if is_s3fs(type(driver)) else None

    def _content_type(self, name: str, path: str, options: Options) -> Options:
        driver = self._s3fs(path)
        chosen = driver and (driver.s3_additional_kwargs.get("ContentType") or mimetypes.guess_type(name)[0])
        return {"ContentType": chosen} if chosen and not options.get("compression") else {}

    def _is_for_driver(self, path: str, size: int, options: Options) -> bool:
        """Beside other files, the parts go one by one unless the caller asks for more, because each needs its memory."""
        if size < 2 * _part_bytes(size, options) or options["mode"] != "wb" or not options["autocommit"]:
            return False
        if (options.get("max_concurrency") or 1) < 1:  # s3fs would send no part.
            return False
        names = options.keys() - {"mode", "autocommit", *_OF_PARTS}
        if any(name[0].islower() or name.startswith(_OF_LATER_REQUESTS) for name in names):
            return False
        return (not is_concurrent() or "max_concurrency" in options) and hasattr(self._s3fs(path), "max_concurrency")

    def _by_driver(self, path: str, size: int, options: Options, send: Callable[[Any, str, Options], Any]) -> None:
        arguments = {name: value for name, value in options.items() if name not in ("mode", "autocommit")}
        arguments["chunksize"] = _part_bytes(size, options)

        def upload(uri: str) -> None:
            driver, key = self._drivers.locate(uri)
            if acl := driver.s3_additional_kwargs.get("acl"):  # Only `open` knows this spelling.
                arguments.setdefault("ACL", acl)
            send(driver, key, with_mount_options(driver, arguments, self._namespace.mounts().options(path)))

        self._writer.upload(path, upload, None)

    def _by_open(self, path: str, size: int, options: Options, write: Callable[[Any], Any]) -> None:
        arguments = {name: value for name, value in options.items() if name not in _OF_PARTS}
        if size > _MIN_PART_BYTES and (driver := self._s3fs(path)):
            block = options.get("block_size") or driver.default_block_size
            arguments["block_size"] = _part_bytes(size, {"chunksize": block} | options)
        with self._open_file(path, **arguments) as file:
            write(file)
            keep_order(self._namespace, path)


def _part_bytes(size: int, options: Options) -> int:
    return max(_MIN_PART_BYTES, part_bytes(size, options.get("chunksize") or 0))
