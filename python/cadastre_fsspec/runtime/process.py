"""State that belongs to one process. A forked child must use neither its parent's sockets nor a lock that was held at the fork."""

import asyncio
import os
import threading
from collections import deque
from typing import Any, Optional

from .operations import OperationIds


class Process:
    """Shared by all file systems of a process, because fsspec creates one for each thread."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.operation_ids = OperationIds()
        self.last_change = object()  # Replaced whenever a file system may have changed a path.
        self.routing_seed = os.urandom(8)
        self.idle_connections: dict[Any, deque[Any]] = {}
        self._loop: Optional[asyncio.AbstractEventLoop] = None
        self._loop_lock = threading.RLock()

    def driver_loop(self) -> asyncio.AbstractEventLoop:
        """The event loop of the asynchronous drivers. fsspec's own is blocked while `fsspec.generic` calls this file system."""
        with self._loop_lock:
            if not self._loop:
                loop, running = asyncio.new_event_loop(), threading.Event()
                loop.set_exception_handler(_report)
                loop.call_soon(running.set)
                threading.Thread(target=loop.run_forever, name="cadastre-drivers", daemon=True).start()
                running.wait()  # The loop's repr, which shows that, is in the key of fsspec's instance cache.
                self._loop = loop
            return self._loop


def _report(loop: asyncio.AbstractEventLoop, context: dict[str, Any]) -> None:
    """s3fs closes a discarded file system on whichever loop runs the garbage collector, and then fails to await the closing."""
    if "attached to a different loop" not in str(context.get("exception")):
        loop.default_exception_handler(context)


_by_pid: dict[int, Process] = {}


def this_process() -> Process:
    pid = os.getpid()
    if pid not in _by_pid:
        _by_pid.setdefault(pid, Process())
        for ancestor in set(_by_pid) - {pid}:
            _by_pid.pop(ancestor, None)  # Closes this process's copies of the sockets, which sends nothing.
    return _by_pid[pid]
