"""The scopes of one file system. Engines read in threads of their own, so a scope applies to all threads."""

import uuid
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Iterator

_is_changing: ContextVar[bool] = ContextVar("is_changing", default=False)


@contextmanager
def changing() -> Iterator[None]:
    """Takes the reads of a block or method out of any scope. A change must not decide by an earlier state of the store."""
    token = _is_changing.set(True)
    try:
        yield
    finally:
        _is_changing.reset(token)


class Scopes:
    """Thread-safe."""

    def __init__(self) -> None:
        self._ids: list[str] = []

    @contextmanager
    def new(self) -> Iterator[None]:
        self._ids.append(scope := uuid.uuid4().hex)
        try:
            yield
        finally:
            self._ids.remove(scope)

    def query(self) -> dict[str, str]:
        """Names the newest scope, because what is fresh for it is fresh for all others."""
        return {} if _is_changing.get() else {"scope": scope for scope in self._ids[-1:]}
