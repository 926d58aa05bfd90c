"""Chooses the request with which `open` checks an object: a GET that the reader needs anyway, a HEAD, or none.

It sends none for a version that was verified in the last second, or for a columnar file for which `isfile` has just been true, as
in PyArrow. On an exact mount, both need a recent listing. There, a listed object needs no HEAD if it is small or the listing has
answered its status, and `cat`, `cat_ranges` and `get` send only their GETs. An empty object, `version_aware` and unknown
arguments always cost a HEAD. With `length_check=False`, an append blob is identified by its creation time, and read up to the
length that it had at `open`.
"""

import time
from typing import Any, Optional

from .versions import Span, Version

MAX_WHOLE_BYTES = 4 << 20  # Bounds the memory and the transfer of a file that is opened and never read.
_FOOTER_BYTES = 256 << 10
COLUMNAR = (".parquet", ".parq", ".orc")
_READ_FROM_THE_END = (*COLUMNAR, ".zip")
_EXACT_CACHES = ("none", "parts")  # Their callers choose which bytes are transferred.
_TRUSTED_SECONDS = 1
_MAX_REMEMBERED = 1000


def first_span(driver: Any, path: str, size: Optional[int], options: dict[str, Any], whole: bool) -> Optional[Span]:
    """The bytes that the reader will probably read first; None if that is unknown. The span allows for an object that has grown."""
    block = options.get("block_size") or driver.default_block_size
    if size == 0 or not isinstance(block, int):
        return None
    if whole:
        return 0, block
    if size is None:
        return None
    cache = options.get("cache_type") or getattr(driver, "default_cache_type", "")
    if size <= min(block, MAX_WHOLE_BYTES) and cache not in _EXACT_CACHES:
        return 0, min(block, MAX_WHOLE_BYTES)
    # The cache `parts` has the footer already.
    return (max(0, size - _FOOTER_BYTES), size) if path.endswith(_READ_FROM_THE_END) and cache != "parts" else None


class RecentChecks:
    """The versions that a request has just verified. An engine opens one file several times in a row. Thread-safe."""

    def __init__(self) -> None:
        self._checked: dict[str, tuple[float, Version]] = {}

    def add(self, uri: str, version: Version) -> None:
        if len(self._checked) >= _MAX_REMEMBERED:
            self._checked = {}
        self._checked[uri] = time.monotonic(), version

    def forget(self, uri: str) -> None:
        self._checked.pop(uri, None)

    def find(self, uri: str, listed: Version) -> Optional[Version]:
        checked, version = self._checked.get(uri, (0.0, None))
        return version if version and version.is_listed_as(listed) and time.monotonic() - checked < _TRUSTED_SECONDS else None
