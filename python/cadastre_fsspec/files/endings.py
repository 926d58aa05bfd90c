"""Decides whether a file is closed because its writer has failed. Wrappers close it in the same way as after a success.

While an exception is being handled, a file is published only if it was opened during that handling, if its own `with` block ends
normally, if the program's own code closes it, or if the exception means success: `sys.exit(0)`, or the end of an iterator.
Every other caller may be cleaning up after a failed write, so the old file stays.
"""

import atexit
import dis
import inspect
import os
import sys
import sysconfig
import threading
from enum import Enum, auto
from itertools import takewhile
from types import FrameType
from typing import NamedTuple, Optional

from .exits import ExitCode, Outcome, is_success

# They open files for their callers, and close them in their own `__exit__` methods and `finally` clauses.
_LIBRARIES = ("fsspec", "pandas", "pyarrow")
# They only pass a `close` on.
_WRAPPERS = (*_LIBRARIES, __name__.partition(".")[0], "bz2", "codecs", "compression", "gzip", "lzma", "tarfile", "zipfile")

_STANDARD_LIBRARY = (os.path.join(os.path.dirname(os.__file__), ""), "<frozen ")
_LAUNCHERS = os.path.join(sysconfig.get_path("scripts"), "")  # Where pip puts the scripts that start installed programs.
_ENDS_BLOCK = "WITH_EXCEPT_START"  # The instruction that passes an exception to `__exit__`.


class _Program:
    """The main program, for files that are still open when it ends. Python does not say how it has ended, but its frame does."""

    def __init__(self) -> None:
        self._frame: Optional[FrameType] = None
        self._raised = False
        self.exit_code: Optional[ExitCode] = None
        atexit.register(self._end)

    def watch(self) -> None:
        if not self._frame and not hasattr(sys, "ps1"):  # An interactive session has a frame for each statement.
            frame = _main_frame()
            while frame and frame.f_back:
                frame = frame.f_back
            if frame and _package(frame) in ("__main__", "runpy"):  # An embedded interpreter has no main program.
                self._frame, self.exit_code = frame, self.exit_code or ExitCode()

    def has_raised(self) -> bool:
        """Valid only when the main thread has left the program."""
        return not _instruction(self._frame).startswith("RETURN") if self._frame else self._raised

    def _end(self) -> None:
        self._raised, self._frame = self.has_raised(), None  # The frame would keep the program's files from being collected.


_program = _Program()


class Closer(Enum):
    """Who closes a file while an exception is being handled."""

    FAILED_WRITER = auto()  # The file's `with` block or a known library's writer, which the exception has ended.
    PROGRAM = auto()  # The code that has opened the file.
    UNKNOWN = auto()  # Other code, which cleans up after the exception.
    UNKNOWN_FOR_PROGRAM = auto()  # Other code, called by an `except` or `finally` clause of the program that may rely on the file.


class Failure(NamedTuple):
    exception: BaseException
    closer: Closer


class Ending:
    """Is created when a file is opened."""

    def __init__(self) -> None:
        handled = sys.exc_info()[1]
        # The dictionary identifies an exception. A reference would keep its frames alive, and a later one can get its id.
        self._handled_before = None if handled is None else vars(handled)
        self._opened_after_program = not threading.main_thread().is_alive()
        # A pool's thread that only opens the file has no code of the program.
        self._openers = _packages_of_program(_stack()) or _packages_of_program(_frames(_main_frame()))
        self.has_block = False  # Whether the file itself is the subject of a `with` statement.
        _program.watch()

    def failure(self) -> Optional[Failure]:
        """The exception that is being handled, unless it cannot concern this file."""
        exception = sys.exc_info()[1]
        if exception is None:
            return None
        frames = _stack()
        handler = exception.__traceback__.tb_frame if exception.__traceback__ else None
        if handler in frames:
            del frames[frames.index(handler) + 1:]
        if any(_package(frame) in _LIBRARIES and any(given is exception for given in _exit_exceptions(frame))
               for frame in frames):
            return Failure(exception, Closer.FAILED_WRITER)
        if vars(exception) is self._handled_before:
            only_wrappers = all(_package(frame) in _WRAPPERS for frame in frames[:-1])
            raised_again = only_wrappers and _instruction(frames[-1]) == _ENDS_BLOCK
            return Failure(exception, Closer.FAILED_WRITER) if raised_again else None
        if _is_normal_end_of_block(frames):
            return None
        closer = self._closer(frames)
        if isinstance(exception, (StopIteration, StopAsyncIteration)) and closer in (Closer.PROGRAM, Closer.UNKNOWN_FOR_PROGRAM):
            return None
        after_error = isinstance(exception.__context__, Exception) and not isinstance(exception.__context__, StopIteration)
        succeeded = is_success(exception) and not after_error
        return Failure(exception, Closer.PROGRAM if succeeded and closer is not Closer.FAILED_WRITER else closer)

    def _closer(self, frames: list[FrameType]) -> Closer:
        """The last frame handles the exception."""
        *callees, handler = frames
        callers = [frame for frame in callees if _package(frame) not in _WRAPPERS]
        at_exit = _instruction(handler) == _ENDS_BLOCK  # A wrapper that is written in C has no frame for its `__exit__`.
        if not callers and (at_exit or _package(handler) in _LIBRARIES):
            return Closer.FAILED_WRITER
        ends_block = at_exit or any(map(_exit_exceptions, callees))
        if _ENDS_BLOCK not in dis.opmap or ends_block and self.has_block:
            return Closer.UNKNOWN
        if self._are_openers(callers if ends_block and callers else [*callers, handler]):
            return Closer.PROGRAM
        return Closer.UNKNOWN_FOR_PROGRAM if not ends_block and self._are_openers([handler]) else Closer.UNKNOWN

    def _are_openers(self, frames: list[FrameType]) -> bool:
        return all(_package(frame) in self._openers for frame in frames)

    def outcome_of_program(self) -> Optional[Outcome]:
        """None unless Python or a library closes the file because an exception or `sys.exit` has ended the program."""
        main = threading.main_thread()
        if self._opened_after_program or threading.current_thread() is not main:
            return None
        callers = [frame for frame in _stack() if _package(frame) not in _WRAPPERS]
        # After `sys.exit`, Python finalizes local variables before it stops the main thread.
        has_ended = not callers or callers[-1].f_code.co_name == "__del__" or not main.is_alive()
        if not has_ended or not _program.has_raised() or callers and self._are_openers(callers[:1]):
            return None
        return _program.exit_code.outcome() if callers and _program.exit_code else Outcome.FAILURE


def _stack() -> list[FrameType]:
    """The frames above the caller, the innermost first. With the caller's own frame, the list would be part of a cycle."""
    return _frames(sys._getframe(2))


def _main_frame() -> Optional[FrameType]:
    return sys._current_frames().get(threading.main_thread().ident or 0)


def _frames(frame: Optional[FrameType]) -> list[FrameType]:
    frames = []
    while frame:
        frames.append(frame)
        frame = frame.f_back
    return frames


def _packages_of_program(frames: list[FrameType]) -> set[str]:
    """The packages that are not libraries. An installed one is the program only if it is what the thread has started with."""
    own: set[str] = set()
    started = False
    for frame in reversed(frames):
        file = frame.f_code.co_filename
        installed = "site-packages" in file or "dist-packages" in file
        if not (started if installed else file.startswith(_STANDARD_LIBRARY)):
            own.add(_package(frame))
            started |= not file.startswith(_LAUNCHERS)
    return own.difference(_WRAPPERS)


def _is_normal_end_of_block(frames: list[FrameType]) -> bool:
    """Whether a `with` statement, or its ExitStack, calls `__exit__` of the file or a wrapper without an exception."""
    wrappers = list(takewhile(lambda frame: _package(frame) in _WRAPPERS, frames))
    if not wrappers or not _is_exit(wrappers[-1]) or any(map(_exit_exceptions, wrappers)):
        return False
    for frame in frames[len(wrappers):]:
        if not (_package(frame) == "contextlib" and _is_exit(frame)):
            code = frame.f_code
            return "__exit__" not in code.co_names and any(step.opname == _ENDS_BLOCK for step in dis.get_instructions(code))
    return False


def _is_exit(frame: FrameType) -> bool:
    return frame.f_code.co_name in ("__exit__", "__aexit__")


def _exit_exceptions(frame: FrameType) -> list[BaseException]:
    """The exceptions that an `__exit__` method has received. Any other frame has none."""
    if not _is_exit(frame):
        return []
    names, rest, _, values = inspect.getargvalues(frame)
    return [value for value in (*map(values.get, names), *values.get(rest or "", ())) if isinstance(value, BaseException)]


def _package(frame: FrameType) -> str:
    """With `python -m`, only the spec has the name of the main module."""
    name = getattr(frame.f_globals.get("__spec__"), "name", None) or frame.f_globals.get("__name__", "")
    return str(name).partition(".")[0]


def _instruction(frame: FrameType) -> str:
    return dis.opname[frame.f_code.co_code[frame.f_lasti]]
