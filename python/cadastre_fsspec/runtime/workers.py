"""Runs the items of a call with many paths on a few threads."""

from contextlib import suppress
from contextvars import ContextVar, copy_context
from functools import partial
from threading import Condition, Event, Thread
from typing import Any, Callable, Optional, Sequence, TypeVar

from .calls import turn

T = TypeVar("T")
R = TypeVar("R")
_DEFAULT_WORKERS = 16
_interrupted: ContextVar[Optional[Event]] = ContextVar("interrupted", default=None)


class _Abandoned(BaseException):
    """The call that this thread works for was interrupted, or an earlier item has failed."""


def check_not_interrupted() -> None:
    """Call this between the blocks of a transfer. Only the main thread receives KeyboardInterrupt."""
    if (event := _interrupted.get()) and event.is_set():
        raise _Abandoned()


def is_concurrent() -> bool:
    """Whether this thread works on one of several items."""
    return turn.get() is not None


def await_turn() -> None:
    """Returns when all items before this thread's have succeeded. Abandons the item if one of them fails."""
    if wait := turn.get():
        wait()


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
    running: set[int] = set()
    ended, interrupted = Condition(), Event()

    def take() -> Optional[int]:
        with ended:
            index = None if failures or interrupted.is_set() else next(waiting, None)
            if index is not None:
                running.add(index)
            return index

    def await_earlier(index: int) -> None:
        with ended:
            ended.wait_for(lambda: min(running) == index or interrupted.is_set())
            if interrupted.is_set() or min(failures, default=index) < index:
                raise _Abandoned()

    def run() -> None:
        _interrupted.set(interrupted)
        while (index := take()) is not None:
            try:
                turn.set(partial(await_earlier, index))
                with suppress(_Abandoned):
                    results[index] = work(items[index])
            except BaseException as error:
                with ended:
                    failures[index] = error
                if not isinstance(error, Exception):
                    interrupted.set()
            with ended:
                running.remove(index)
                ended.notify_all()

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
        with ended:
            interrupted.set()
            ended.notify_all()
        for thread in threads:
            thread.join()
        raise
    if failures:
        raise failures[min(failures, key=lambda index: (isinstance(failures[index], Exception), index))]
    return results
