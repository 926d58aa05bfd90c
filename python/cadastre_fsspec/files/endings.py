"""Decides whether a write has failed. Wrappers such as `fsspec.open` close a file after a failure exactly as after a success.

The rule: a write has failed if it ends during an exception that began after the file was opened. It does not matter who closes it.
"""

import sys
import threading
from typing import Any, Optional


class Ending:
    """Is created when a file is opened."""

    def __init__(self) -> None:
        # The dictionary identifies an exception. A reference would keep its frames alive, and a later one can get its id.
        self._earlier: dict[int, dict[str, Any]] = {}
        exception = _current_exception()
        while exception is not None and id(vars(exception)) not in self._earlier:
            self._earlier[id(vars(exception))] = vars(exception)
            exception = exception.__context__

    def failure(self) -> Optional[BaseException]:
        """The current exception, unless it began before the file was opened."""
        exception = _current_exception()
        return None if exception is None or id(vars(exception)) in self._earlier else exception


def _current_exception() -> Optional[BaseException]:
    """The exception that this thread is handling. For an `atexit` handler, also the one that has ended the program."""
    handled = sys.exc_info()[1]
    if handled is None and hasattr(sys, "last_value"):  # Interactive sessions set it too, and continue.
        main = threading.main_thread()
        if threading.get_ident() == main.ident and not main.is_alive():
            return sys.last_value
    return handled
