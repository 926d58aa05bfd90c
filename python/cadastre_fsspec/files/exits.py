"""The exit code of the program, which Python does not pass to `atexit` handlers and finalizers."""

import sys
import threading
from enum import Enum, auto
from functools import wraps
from typing import Any, Optional


class Outcome(Enum):
    SUCCESS = auto()
    FAILURE = auto()
    UNKNOWN = auto()


def is_success(exception: Optional[BaseException]) -> bool:
    return isinstance(exception, SystemExit) and exception.code in (None, 0)


class ExitCode:
    """Wraps `sys.exit`. It misses `raise SystemExit`, and a `sys.exit` that was looked up earlier, as in `sys.exit(main())`."""

    def __init__(self) -> None:
        self._outcome = Outcome.UNKNOWN
        original = sys.exit

        @wraps(original)
        def recording(*code: Any) -> Any:
            if threading.current_thread() is threading.main_thread():
                self._outcome = Outcome.SUCCESS if is_success(SystemExit(*code)) else Outcome.FAILURE
            original(*code)

        setattr(sys, "exit", recording)

    def outcome(self) -> Outcome:
        """Of a program that an exception has ended. Python keeps each uncaught one except SystemExit."""
        return Outcome.FAILURE if hasattr(sys, "last_value") else self._outcome
