"""The file objects for writing."""

import inspect
import io
import sys
from contextlib import suppress
from typing import Any, Callable

from .stores import is_object
from .writing import Draft

# Their `with` blocks close a file in the same way after an exception as after a success.
_WRAPPING_LIBRARIES = ("fsspec", "pandas", "pyarrow")


class NewFile(io.BufferedIOBase):
    """A file that is being written. `close` publishes it, or `commit` in a transaction. A write that fails discards it."""

    def __init__(self, draft: Draft, out: Any, autocommit: bool) -> None:
        self._draft = draft
        self._out = out
        self._settled = False
        self._discarded = False
        self._written = False
        self.failed = False  # A wrapper sets this to make `close` discard the file.
        self.autocommit = autocommit
        self.path = draft.destination

    def writable(self) -> bool:
        return True

    def write(self, data: Any) -> int:
        if self.closed:
            raise ValueError(f"{self.path} is closed")
        self._written = True
        try:
            return int(self._out.write(data))
        except BaseException:
            self.discard()
            raise

    def tell(self) -> int:
        return int(self._out.tell())

    def close(self) -> None:
        if not self.closed:
            super().close()
            if self.failed or _is_in_exit_of_failed_block():
                self.discard()
            elif self.autocommit:
                self.commit()
            else:
                self._end_upload(self._out.close)

    def commit(self) -> None:
        if self._discarded:
            raise OSError(f"{self.path} cannot be committed: writing it has failed")
        if not self._settled:
            super().close()
            if is_object(self._draft.uri) and self._out.tell() == 0:
                # For an empty file, s3fs leaves out the arguments of `open`, such as the encryption, and the condition.
                self._out.kwargs |= self._out.s3_additional_kwargs | ({"IfNoneMatch": "*"} if self._out.mode == "xb" else {})
            self._end_upload(self._out.close)
            if is_object(self._draft.uri) and not self.autocommit:
                self._end_upload(self._out.commit)
            self._settled = True
            self._draft.publish()

    def _end_upload(self, step: Callable[[], None]) -> None:
        try:
            step()
        except BaseException as error:
            self._abandon(upload_failed=True)
            # s3fs recognizes a lost exclusive upload only by a field that stores other than AWS leave out.
            response = getattr(error.__cause__, "response", None)
            if self._draft.exclusive and isinstance(response, dict) and response["Error"].get("Code") == "PreconditionFailed":
                raise FileExistsError(f"File exists: {self.path}") from error
            raise

    def discard(self) -> None:
        """Leaves the path as it was before this file was opened."""
        if not self._settled:
            self._abandon(upload_failed=False)

    def _abandon(self, upload_failed: bool) -> None:
        self._settled = self._discarded = True
        super().close()
        if not is_object(self._draft.uri):
            with suppress(Exception):
                self._out.close()
            self._draft.withdraw(stored=True)
            return
        self._out.closed = True  # Else its finalizer would publish a part of the file.
        with suppress(Exception):
            self._out.discard()
        if upload_failed:
            self._draft.withdraw_after_failed_upload()
        else:
            self._draft.withdraw(stored=False)

    def __exit__(self, kind: Any, *rest: Any) -> None:
        if kind is not None:
            self.discard()
        self.close()

    def __del__(self) -> None:
        # PyArrow drops its open file if it rejects a schema or an option. That must not empty the old file.
        if not self.closed and not self._written:
            self.discard()
        with suppress(Exception):
            self.close()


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
                raise
            self._file.close()

    def __exit__(self, kind: Any, *rest: Any) -> None:
        if kind is not None:
            self._file.failed = True
            with suppress(Exception):  # The first exception is the one to report.
                self.close()
        self.close()


class NewTextFile(io.TextIOWrapper):
    """Passes the failure of a `with` block on to the NewFile below it, where TextIOWrapper would only close that."""

    def __exit__(self, kind: Any, value: Any, traceback: Any) -> None:
        if kind is not None:
            self.buffer.__exit__(kind, value, traceback)
        self.close()


def _is_in_exit_of_failed_block() -> bool:
    """Whether a wrapping library's `__exit__` is on the stack with the current exception as an argument.

    An exception alone is no sign of a failed write: a program may close a complete file in an `except` or `finally` clause.
    """
    failure = sys.exc_info()[1]
    frame = inspect.currentframe() if isinstance(failure, (Exception, KeyboardInterrupt)) else None
    while frame:
        if frame.f_code.co_name == "__exit__" and frame.f_globals.get("__name__", "").partition(".")[0] in _WRAPPING_LIBRARIES:
            names, rest, _, values = inspect.getargvalues(frame)
            if any(argument is failure for argument in (*map(values.get, names), *values.get(rest or "", ()))):
                return True
        frame = frame.f_back
    return False
