"""What one call of fsspec's interface has learned, so that it sends no request twice."""

import threading
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Any, Callable, Iterator, Optional, TypeVar

T = TypeVar("T")


class Call:
    """Shared by the threads of one call. Its statuses may lack the fields that no read or copy needs."""

    def __init__(self, owner: "Calls") -> None:
        self.owner = owner
        self.statuses: dict[str, Optional[dict[str, Any]]] = {}  # None for a missing path.
        self.values: dict[Any, Any] = {}
        self.lock = threading.RLock()


_running: ContextVar[Optional[Call]] = ContextVar("call", default=None)
turn: ContextVar[Optional[Callable[[], None]]] = ContextVar("turn", default=None)  # See `await_turn` in workers.py.


class Calls:
    """The calls of one file system."""

    def running(self) -> Optional[Call]:
        call = _running.get()
        return call if call and call.owner is self else None

    @contextmanager
    def one(self) -> Iterator[Call]:
        """Begins a call, unless this is a step of another."""
        call = self.running() or Call(self)
        token = _running.set(call)
        try:
            yield call
        finally:
            _running.reset(token)

    def once(self, key: Any, compute: Callable[[], T]) -> T:
        """Outside a call, it computes the value each time."""
        if not (call := self.running()):
            return compute()
        with call.lock:
            value: T = call.values[key] if key in call.values else call.values.setdefault(key, compute())
            return value


@contextmanager
def outside_call() -> Iterator[None]:
    """For the program's callbacks, whose own calls must see the current state."""
    token, turn_token = _running.set(None), turn.set(None)
    try:
        yield
    finally:
        turn.reset(turn_token)
        _running.reset(token)
