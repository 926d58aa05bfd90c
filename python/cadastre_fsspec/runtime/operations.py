"""Operation ids, which make a change take effect once, however often it is sent."""

import os
import threading
import time
from contextlib import contextmanager
from typing import Iterator


class OperationIds:
    """The operation ids of one process, and which of them it may still send."""

    def __init__(self) -> None:
        self._client = int.from_bytes(os.urandom(7), "big")
        self._last = 0
        self._open: set[int] = set()
        self._lock = threading.Lock()

    @contextmanager
    def change(self) -> Iterator[dict[str, str]]:
        """The headers of one change. The second one lets the masters remove the answers that they keep for retries."""
        with self._lock:
            sequence = self._last = self._last + 1
            self._open.add(sequence)
            lowest = min(self._open)
        try:
            yield {"Operation-Id": f"{int(time.time() * 1000)}-{self._client}-{sequence}", "Operations-Answered-Below": str(lowest)}
        finally:
            with self._lock:
                self._open.remove(sequence)
