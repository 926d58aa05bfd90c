"""The file that another file system gets if it is layered over this one, as `blockcache::` is."""

import os
import threading
from typing import Any

from fsspec.spec import AbstractBufferedFile


class LayeredFile(AbstractBufferedFile):
    """Such a file system replaces the file's cache, and identifies it by its `path`. A driver's file has the store's path."""

    def __init__(self, fs: Any, path: str, stored: Any) -> None:
        self._stored = stored
        self._lock = threading.Lock()
        stored.seek(0, os.SEEK_END)
        super().__init__(fs, path, block_size=getattr(stored, "blocksize", None), cache_type="none", size=stored.tell())

    def _fetch_range(self, start: int, end: int) -> bytes:
        with self._lock:
            self._stored.seek(start)
            return bytes(self._stored.read(end - start))

    def close(self) -> None:
        self._stored.close()
        super().close()
