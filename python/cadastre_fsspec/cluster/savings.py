"""Tells the cluster what each call saves the store or adds to it, for the mount's balance.

The yardstick is s3fs with its defaults, which keeps a listing until it changes that directory itself.
"""

import posixpath
from urllib.parse import quote

from ..runtime.process import this_process

Headers = dict[str, str]
NEUTRAL = {"Cadastre-Balance": "neutral"}
_MAX_LISTINGS = 100_000
PAGE_KEYS = 1000
# These two keep the header short.
_MAX_REPORTED_DIRECTORIES = 8
_MAX_REPORTED_CHARS = 100


class Savings:
    """Remembers which directories this client has listed, but not their entries. Thread-safe."""

    def __init__(self) -> None:
        self._listed: set[tuple[str, bool]] = set()
        self._unreported: dict[str, int] = {}

    def of_listing(self, path: str, recursive: bool) -> Headers:
        """s3fs never takes a recursive listing from its cache."""
        cached = not recursive and self._is_listed(path)
        if len(self._listed) < _MAX_LISTINGS:
            self._listed.add((path, recursive))
        return NEUTRAL if cached else {}

    def of_status(self, path: str) -> Headers:
        return NEUTRAL if self.is_cached(path) else {}

    def is_cached(self, path: str) -> bool:
        """Whether s3fs would know the path without a request."""
        return self._is_listed(posixpath.dirname(path)) or (path, False) in self._listed or (path, True) in self._listed

    def _is_listed(self, directory: str) -> bool:
        """In doubt it is, so that the client gets no credit."""
        if (directory, False) in self._listed or len(self._listed) >= _MAX_LISTINGS:
            return True
        while (directory, True) not in self._listed:
            if (parent := posixpath.dirname(directory)) == directory:
                return False
            directory = parent
        return True

    def changed(self, path: str) -> None:
        while path != "/":
            self._listed.discard((path, False))
            path = posixpath.dirname(path)

    def add(self, path: str, saved: int) -> None:
        """Notes requests that the masters cannot count. A negative number stands for those that this client has added."""
        directory = path if len(path) <= _MAX_REPORTED_CHARS else posixpath.dirname(path[:_MAX_REPORTED_CHARS])
        with this_process().lock:
            if directory not in self._unreported and len(self._unreported) >= _MAX_REPORTED_DIRECTORIES:
                directory = max(self._unreported, key=lambda other: len(posixpath.commonprefix([other, directory])))
            self._unreported[directory] = self._unreported.get(directory, 0) + saved

    def add_head(self, path: str) -> None:
        """s3fs looks an object up before it reads or copies it, unless it has listed the object."""
        if not self.is_cached(path):
            self.add(path, 1)

    def add_pages(self, directory: str, children: int) -> None:
        """s3fs lists a whole directory to tell that it is one. The status has counted the first page."""
        if children > PAGE_KEYS and self.of_listing(directory, False) is not NEUTRAL:
            self.add(directory, (children - 1) // PAGE_KEYS)

    def report(self) -> Headers:
        """The header that takes the noted numbers along with the next request."""
        if not self._unreported:
            return {}
        with this_process().lock:
            noted, self._unreported = self._unreported, {}
        items = [f"{saved}={quote(path, errors='replace')}" for path, saved in noted.items() if saved]
        return {"Cadastre-Saved": ",".join(items)} if items else {}
