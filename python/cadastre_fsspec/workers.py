"""Runs the items of a call with many paths on a few threads."""

from contextlib import suppress
from contextvars import ContextVar, copy_context
from threading import Event, Lock, Thread
from typing import Any, Callable, Optional, Sequence, TypeVar

T = TypeVar("T")
R = TypeVar("R")
_DEFAULT_WORKERS = 16
_interrupted: ContextVar[Optional[Event]] = ContextVar("interrupted", default=None)


class _Abandoned(BaseException):
    """The call that this thread works for was interrupted."""


def check_not_interrupted() -> None:
    """Call this between the blocks of a transfer. Only the main thread receives KeyboardInterrupt."""
    if (event := _interrupted.get()) and event.is_set():
        raise _Abandoned()


def worker_count(batch_size: Optional[int]) -> int:
    """Reads fsspec's argument for the concurrency of a call, where -1 means no limit."""
    if batch_size is not None and batch_size < 1 and batch_size != -1:
        raise ValueError(f"batch_size: expected a positive number of concurrent files, got {batch_size}")
    return _DEFAULT_WORKERS if batch_size in (None, -1) else int(batch_size or 1)


def concurrently(work: Callable[[T], R], items: Sequence[T], workers: int = _DEFAULT_WORKERS) -> list[R]:
    """Returns the results in order. After a failure it starts no further item, and raises the first error once all have ended.

    The calling thread works too, and works alone inside another such call. ThreadPoolExecutor would refuse an `atexit` handler.
    """
    if len(items) < 2 or workers < 2 or _interrupted.get():
        return [work(item) for item in items]
    results: list[Any] = [None] * len(items)
    failures: dict[int, BaseException] = {}
    waiting = iter(range(len(items)))
    lock, interrupted = Lock(), Event()

    def take() -> Optional[int]:
        with lock:
            return None if failures or interrupted.is_set() else next(waiting, None)

    def run() -> None:
        _interrupted.set(interrupted)
        while (index := take()) is not None:
            try:
                results[index] = work(items[index])
            except BaseException as error:
                if not isinstance(error, _Abandoned):
                    failures[index] = error
                if not isinstance(error, Exception):
                    interrupted.set()

    threads: list[Thread] = []
    try:
        with suppress(RuntimeError):  # The interpreter is exiting, or the process may have no more threads.
            for _ in range(min(workers, len(items)) - 1):
                thread = Thread(target=copy_context().run, args=(run,), name="cadastre-worker")
                thread.start()
                threads.append(thread)
        copy_context().run(run)
        for thread in threads:
            thread.join()
    except BaseException:
        interrupted.set()
        for thread in threads:
            thread.join()
        raise
    if failures:
        raise failures[min(failures, key=lambda index: (isinstance(failures[index], Exception), index))]
    return results
