"""Waits for a path. WaitSchedule in the module core explains the rules."""

import logging
import math
import time
from datetime import timedelta
from typing import Union

from ..errors import NoAnswer
from .namespace import Entry, Namespace

_LOG = logging.getLogger("cadastre_fsspec")
_SHARED_LOOKUP = "1s"
_MIN_PAUSE_SECONDS = 0.1
_MAX_PAUSE_SECONDS = 5.0
_PAUSE_DIVISOR = 10

Timeout = Union[float, timedelta, None]


def wait_for(namespace: Namespace, path: str, timeout: Timeout) -> Entry:
    start = time.monotonic()
    end = start + _seconds(timeout)
    first = True
    while True:
        last = time.monotonic() >= end
        try:
            entry = namespace.status_within(path, "0" if first or last else _SHARED_LOOKUP)
            if not entry["incomplete"] and not entry.get("abandoned"):
                return entry
        except FileNotFoundError:
            pass
        except NoAnswer as error:
            if first or not error.temporary or time.monotonic() >= end:
                raise
            _LOG.warning("A check failed, and the wait continues: %s", error)
        if last:
            raise TimeoutError(f"Timed out: {path} does not exist, or is incomplete")
        first = False
        now = time.monotonic()
        pause = max(_MIN_PAUSE_SECONDS, min(_MAX_PAUSE_SECONDS, (now - start) / _PAUSE_DIVISOR))
        time.sleep(max(0, min(pause, end - now)))


def _seconds(timeout: Timeout) -> float:
    if timeout is None:
        return math.inf
    try:
        seconds = timeout.total_seconds() if isinstance(timeout, timedelta) else float(timeout)
    except (TypeError, ValueError):
        seconds = math.nan
    if not seconds >= 0:
        raise ValueError(f"timeout: expected 0 or more seconds, a timedelta, or None for no limit; got {timeout!r}")
    return seconds
