"""State that belongs to one process. A forked child must use neither its parent's sockets nor a lock that was held at the fork."""

import os
import threading
from collections import deque
from typing import Any

from .operations import OperationIds


class Process:
    """Shared by all file systems of a process, because fsspec creates one for each thread."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.operation_ids = OperationIds()
        self.routing_seed = os.urandom(8)
        self.idle_connections: dict[Any, deque[Any]] = {}


_by_pid: dict[int, Process] = {}


def this_process() -> Process:
    pid = os.getpid()
    if pid not in _by_pid:
        _by_pid.setdefault(pid, Process())
        for ancestor in set(_by_pid) - {pid}:
            _by_pid.pop(ancestor, None)  # Closes this process's copies of the sockets, which sends nothing.
    return _by_pid[pid]
