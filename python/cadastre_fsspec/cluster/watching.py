"""Reads the change feed of a directory."""

import math
from collections import deque

from ..errors import NoAnswer
from .namespace import Entry, Namespace

PAGE_CHANGES = 1000


class PositionExpired(Exception):
    """Changes after the position are gone. Discard what you know of the directory, and watch it from "existing"."""


def read_page(namespace: Namespace, path: str, position: str, wait_seconds: float, limit: int) -> Entry:
    try:
        return namespace.changes(path, position, wait_seconds, limit)
    except NoAnswer as error:
        if error.refusal and error.refusal.code == "POSITION_EXPIRED":
            raise PositionExpired(error.refusal.text) from None
        if error.refusal and error.refusal.code == "INVALID_ARGUMENT":
            raise ValueError(error.refusal.text) from None
        raise


class Watch:
    """An iterator of changes. `position` resumes after the last one that it has returned. It stays usable after NoAnswer."""

    def __init__(self, namespace: Namespace, path: str, start: str, follow: bool) -> None:
        self.position = start
        self._namespace = namespace
        self._path = path
        self._follow = follow
        self._changes: deque[Entry] = deque()
        self._page: Entry = {}
        self._fetch(wait=False)

    def __iter__(self) -> "Watch":
        return self

    def __next__(self) -> Entry:
        while not self._changes:
            if not (self._follow or self._page["more"]):
                raise StopIteration
            self._fetch(wait=self._follow)
        change = self._changes.popleft()
        self.position = (change if self._changes else self._page)["position"]
        return change

    def _fetch(self, wait: bool) -> None:
        page = read_page(self._namespace, self._path, self.position, math.inf if wait else 0, PAGE_CHANGES)
        self._page = page
        self._changes.extend(page["changes"])
        if not self._changes:
            self.position = page["position"]
