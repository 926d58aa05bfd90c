"""The file objects for writing."""

import atexit
import errno
import io
import logging
import os
import sys
import threading
import weakref
from contextlib import suppress
from typing import Any, Callable, Optional

from ..cluster.scopes import changing
from ..drivers.kinds import is_s3
from ..drivers.objects import error_code, has_own_stamp
from .endings import Ending
from .writing import Draft

_LOG = logging.getLogger("cadastre_fsspec")


class _Upload:
    """The bytes of a NewFile on their way to the store. It is either published or discarded, once."""

    def __init__(self, draft: Draft, out: Any, autocommit: bool) -> None:
        self.out = out
        self._draft = draft
        self._autocommit = autocommit
        self._path = draft.destination
        self.ending = Ending()
        self._process = os.getpid()
        self.thread = threading.get_ident()
        self.settled = False
        self._discarded = False
        self.wanted = False  # Whether to publish the file if it is never closed.
        self.interrupted = False  # Whether it has met a failure since its last normal write, such as that of a wrapper.

    def close(self, failure_of_block: Optional[BaseException]) -> None:
        if self.settled:
            return
        failure = self.ending.failure() if failure_of_block is None else failure_of_block
        if failure is not None:
            self.discard()
            _report_discarded(failure, self._path, ended_block=failure is failure_of_block)
        elif sys.is_finalizing():  # s3fs cannot publish a file now either.
            self.discard()
            _LOG.warning("%s was not written, because the program ended without closing it", self._path)
        elif self._autocommit:
            self.commit()
        else:
            self._end(self.out.close)

    def is_kept_at_exit(self) -> bool:
        """A disk or HDFS keeps the bytes of a file that a program never closes, and a bucket does not."""
        return (self._autocommit and not (self.settled or self.interrupted or is_s3(self._draft.uri))
                and self._process == os.getpid() and self.ending.failure() is None)

    def flush(self) -> None:
        """An object has no bytes in its store before it is complete."""
        if not self.settled and not is_s3(self._draft.uri) and not self.out.closed:
            self._end(self.out.flush)

    def check_not_discarded(self) -> None:
        if self._discarded:
            raise OSError(f"{self._path} cannot be committed: writing it has failed")

    @changing()
    def commit(self) -> None:
        self.check_not_discarded()
        if not self.settled:
            self._end(self._store_object if is_s3(self._draft.uri) else self.out.close)
            self.settled = True
            self._draft.publish()

    def _store_object(self) -> None:
        self._draft.check_no_directory()
        try:
            self._send_object()
        except OSError:  # A repeated PUT gets a 412. For a repeated completion, the error differs between stores.
            if not (self._draft.exclusive and not self._draft.is_move and has_own_stamp(self.out)):
                raise
            self.out.closed = True

    def _send_object(self) -> None:
        out = self.out
        if out.tell() == 0:
            # For an empty file, s3fs leaves out the arguments of `open`, such as the encryption, and the condition.
            out.closed = True
            out.discard()
            out.fs.touch(out.path, **out.kwargs | out.s3_additional_kwargs)
        else:
            out.close()
            if not self._autocommit:
                out.commit()

    def _end(self, step: Callable[[], None]) -> None:
        try:
            step()
        except BaseException as error:
            self.discard(upload_failed=True)
            # s3fs recognizes a lost exclusive upload only by a field that stores other than AWS leave out.
            if self._draft.exclusive and error_code(error) == "PreconditionFailed":
                raise FileExistsError(f"File exists: {self._path}") from error
            if self._draft.exclusive and error_code(error) == "NotImplemented":
                raise OSError(errno.ENOSYS, f"{self._path} was not written, because the store does not implement If-None-Match "
                              'or another header. Only mode "w" and overwrite=True work without If-None-Match') from error
            raise

    @changing()
    def discard(self, upload_failed: bool = False) -> None:
        if self.settled:
            return
        self.settled = self._discarded = True
        with suppress(Exception):
            if not is_s3(self._draft.uri):
                self.out.close()
            else:
                self.out.closed = True  # Else its finalizer would publish a part of the file.
                if not sys.is_finalizing():  # The thread of s3fs has stopped by then, so a request would never return.
                    self.out.discard()
        if upload_failed and is_s3(self._draft.uri):
            self._draft.withdraw_after_failed_upload()
        else:
            self._draft.abort()

    def __del__(self) -> None:
        """Programs rely on files that they never close, as DuckDB does for compressed output."""
        try:
            if self.interrupted and not self.settled:
                _LOG.warning("%s was not written, because it was left open after an exception", self._path)
            elif self.wanted and self._autocommit:
                self.close(None)
            self.discard()
        except Exception as error:
            _LOG.warning("%s was never closed, and was not written: %s", self._path, error)


def _report_discarded(failure: BaseException, path: str, ended_block: bool) -> None:
    """Replaces only an exception that looks like a success. Any other one must reach the program's handlers."""
    message = (f"{path} was not written, because it was closed during the handling of {type(failure).__name__}, and may be "
               "incomplete. If it is complete, close it before that exception or after its handler")
    if isinstance(failure, SystemExit) and failure.code in (None, 0):
        failure.code = 1
    elif isinstance(failure, (GeneratorExit, StopIteration, StopAsyncIteration)):
        _LOG.warning("%s", message)  # Wrappers and finalizers may ignore an error of `close`.
        raise OSError(message)
    elif ended_block:
        return
    _LOG.warning("%s", message)


# The collector finalizes a cycle in any order. This keeps each upload out of its file's cycle, so that wrappers flush first.
_uploads: dict["weakref.ref[NewFile]", _Upload] = {}


@atexit.register
def _close_open_files() -> None:
    """Finalizers run in any order once the interpreter shuts down, so a wrapper could still hold the end of a file."""
    for reference, upload in list(_uploads.items()):
        if (file := reference()) is not None and upload.is_kept_at_exit():
            try:
                file.finish()
                if upload.wanted:
                    file.close()
            except Exception as error:
                _LOG.warning("%s was never closed, and was not written: %s", file.path, error)


class NewFile(io.BufferedIOBase):
    """A file that is being written. `close` publishes it, or `commit` in a transaction. A write that fails discards it."""

    def __init__(self, draft: Draft, out: Any, autocommit: bool) -> None:
        self._upload = _uploads[weakref.ref(self, _uploads.pop)] = _Upload(draft, out, autocommit)
        self._wrappers: list["weakref.ref[Any]"] = []
        self.failure: Optional[BaseException] = None  # A wrapper sets this to make `close` discard the file.
        self.deleted = False
        self.autocommit = autocommit
        self.path = draft.destination

    def writable(self) -> bool:
        return True

    def write(self, data: Any) -> int:
        if self.closed:
            raise ValueError(f"{self.path} is closed")
        # PyArrow drops an unwritten file if it rejects a schema or an option. That must not empty the old file.
        self._upload.wanted = not self.deleted
        self._upload.interrupted = self._upload.ending.failure() is not None
        try:
            return int(self._upload.out.write(data))
        except BaseException:
            self.discard()
            raise

    def flush(self) -> None:
        super().flush()
        self._upload.flush()

    def tell(self) -> int:
        return int(self._upload.out.tell())

    def close(self) -> None:
        """If the write has failed, raises its exception again, so that a handler cannot take the close for a success."""
        if self.closed:
            return
        super().close()
        failure = None if self.failure or self._upload.settled else self._upload.ending.failure()
        if failure is not None:
            # The program may not get to close its other files now.
            for other in list(_uploads.values()):
                other.interrupted |= other.thread == threading.get_ident() and other.ending.failure() is not None
        self._upload.close(self.failure)
        if failure is not None:
            raise failure

    def mark_deleted(self) -> None:
        """The program has deleted the path, as DuckDB does after a failure. Only `close` can still publish the file."""
        self.deleted, self._upload.wanted = True, False

    def wrapped_by(self, wrapper: Any) -> None:
        self._wrappers.append(weakref.ref(wrapper))

    def finish(self) -> None:
        """Prepares the commit of a file that the program has not closed. A wrapper may hold the end of the file."""
        for reference in reversed(self._wrappers):
            if wrapper := reference():
                wrapper.close()
        self._upload.check_not_discarded()

    def commit(self) -> None:
        super().close()
        self._upload.commit()

    def discard(self) -> None:
        """Leaves the path as it was before this file was opened."""
        self._upload.discard()
        super().close()

    def note_success(self) -> None:
        """A `with` block has ended normally, so an exception that other code is handling does not concern this file."""
        self._upload.ending = Ending()

    def __exit__(self, kind: Any, failure: Optional[BaseException], *rest: Any) -> None:
        if kind is None:
            self.note_success()
        else:
            super().close()
            self._upload.close(kind() if failure is None else failure)
        self.close()

    def __del__(self) -> None:
        """Leaves the decision to the finalizer of the upload."""


class NewCompressedFile(io.BufferedIOBase):
    """Publishes or discards the NewFile below a compressor. Most compressors would leave it to its finalizer."""

    def __init__(self, file: NewFile, compressor: Any) -> None:
        self._file = file
        self._compressor = compressor

    def writable(self) -> bool:
        return True

    def write(self, data: Any) -> Any:
        return self._compressor.write(data)

    def tell(self) -> int:
        return int(self._compressor.tell())

    def __getattr__(self, name: str) -> Any:
        return getattr(self._compressor, name)

    def close(self) -> None:
        if not self.closed:
            super().close()
            try:
                self._compressor.close()
            except BaseException:
                self._file.discard()
                if not self._file.failure or isinstance(self._file.failure, GeneratorExit):  # Else report the first exception.
                    raise
            self._file.close()

    def note_success(self) -> None:
        self._file.note_success()

    def __exit__(self, kind: Any, failure: Optional[BaseException], *rest: Any) -> None:
        if kind is None:
            self.note_success()
        else:
            self._file.failure = failure or kind()
        self.close()


class NewTextFile(io.TextIOWrapper):
    """Passes the result of a `with` block on to the NewFile below it, where TextIOWrapper would only close that."""

    buffer: Any

    def __exit__(self, kind: Any, value: Any, traceback: Any) -> None:
        if kind is None:
            self.buffer.note_success()
        else:
            self.buffer.__exit__(kind, value, traceback)
        self.close()
