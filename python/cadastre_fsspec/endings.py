"""Decides whether a file is closed because its writer has failed. Wrappers close it in the same way as after a success."""

import atexit
import dis
import inspect
import sys
import threading
from types import FrameType
from typing import Optional

# They open files for their callers, and close them in their own `__exit__` methods and `finally` clauses.
_LIBRARIES = ("fsspec", "pandas", "pyarrow")
# They only pass a `close` on.
_WRAPPERS = (*_LIBRARIES, __name__.partition(".")[0], "bz2", "codecs", "compression", "gzip", "lzma", "tarfile", "zipfile")


class _Program:
    """The main program, for files that are still open when it ends. Python does not say how it has ended, but its frame does."""

    def __init__(self) -> None:
        self._frame: Optional[FrameType] = None
        self._failed = False
        atexit.register(self._end)

    def watch(self) -> None:
        if not self._frame and not hasattr(sys, "ps1"):  # An interactive session has a frame for each statement.
            frame = sys._current_frames().get(threading.main_thread().ident or 0)
            while frame and frame.f_back:
                frame = frame.f_back
            if frame and _package(frame) in ("__main__", "runpy"):  # An embedded interpreter has no main program.
                self._frame = frame

    def has_failed(self) -> bool:
        """Valid only when the main thread has left the program."""
        return not _instruction(self._frame).startswith("RETURN") if self._frame else self._failed

    def _end(self) -> None:
        self._failed, self._frame = self.has_failed(), None  # The frame would keep the program's files from being collected.


_program = _Program()


class Ending:
    """Is created when a file is opened."""

    def __init__(self) -> None:
        self._handled_before = id(sys.exc_info()[1])  # A reference would keep the frames of that exception alive.
        _program.watch()

    def exception(self) -> Optional[BaseException]:
        """The exception that has ended a `with` block or a library's writer, if that is why the file is being closed.

        An exception alone is no sign of a failed write: a program may close a complete file in an `except` or `finally` clause.
        """
        failure = sys.exc_info()[1]
        if not failure or not failure.__traceback__:
            return None
        handler, only_wrappers = failure.__traceback__.tb_frame, id(failure) != self._handled_before
        frame = inspect.currentframe()
        while frame:
            if _package(frame) in _LIBRARIES and frame.f_code.co_name == "__exit__":
                names, rest, _, values = inspect.getargvalues(frame)
                if any(argument is failure for argument in (*map(values.get, names), *values.get(rest or "", ()))):
                    return failure
            if frame is handler:  # A wrapper that is written in C has no frame for its `__exit__`.
                ends_write = _package(frame) in _LIBRARIES or _instruction(frame) == "WITH_EXCEPT_START"
                return failure if only_wrappers and ends_write else None
            only_wrappers &= _package(frame) in _WRAPPERS
            frame = frame.f_back
        return None

    def is_after_failed_program(self) -> bool:
        """Whether Python closes the file because an exception or `sys.exit` has ended the program."""
        frame = inspect.currentframe()
        while frame and _package(frame) in _WRAPPERS:
            frame = frame.f_back
        return not frame and threading.current_thread() is threading.main_thread() and _program.has_failed()


def _package(frame: FrameType) -> str:
    return str(frame.f_globals.get("__name__", "")).partition(".")[0]


def _instruction(frame: FrameType) -> str:
    return dis.opname[frame.f_code.co_code[frame.f_lasti]]
