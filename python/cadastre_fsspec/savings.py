"""Tells the cluster what a read saves the store, for the mount's balance. The yardstick is s3fs, which caches its listings."""

import posixpath
import time

Headers = dict[str, str]
NEUTRAL = {"Cadastre-Balance": "neutral"}
COST = {"Cadastre-Balance": "cost"}
_CACHE_SECONDS = 60  # How long a careful user of s3fs would trust a listing.
_MAX_LISTINGS = 100_000


class Savings:
    """Remembers when this client has listed which directories, but not their entries. Each method returns a request's headers."""

    def __init__(self) -> None:
        self._listed: dict[tuple[str, bool], float] = {}

    def of_listing(self, path: str, recursive: bool) -> Headers:
        if self._is_cached(path, recursive):
            return NEUTRAL
        if len(self._listed) >= _MAX_LISTINGS:
            self._listed.clear()
        self._listed[path, recursive] = time.monotonic()
        return {}

    def of_status(self, path: str) -> Headers:
        return NEUTRAL if self._is_cached(posixpath.dirname(path), False) else {}

    def of_open(self, path: str) -> Headers:
        """This client sends a HEAD for each open, and s3fs only for a file that it has not listed."""
        return COST if self._is_cached(posixpath.dirname(path), False) else NEUTRAL

    def _is_cached(self, directory: str, recursive: bool) -> bool:
        oldest = time.monotonic() - _CACHE_SECONDS
        if self._listed.get((directory, recursive), oldest) > oldest:
            return True
        while self._listed.get((directory, True), oldest) <= oldest:
            if (parent := posixpath.dirname(directory)) == directory:
                return False
            directory = parent
        return True
