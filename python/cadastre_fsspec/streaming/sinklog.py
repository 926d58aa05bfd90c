"""Spark's file sink writes files under their final names, and then commits them in a log. Failed tasks leave other files behind.

The log has a file for each batch, named by its number: a line "v1", and then a JSON object for each data file. Periodically,
the file is N.compact instead, and repeats the entries of all earlier batches that the sink still retains.
"""

import json
import posixpath
import re
import time
from typing import NamedTuple, Optional
from urllib.parse import unquote

from ..cluster.namespace import Entry
from ..errors import NoAnswer
from ..filesystem import CadastreFileSystem
from ..paths import is_below
from .arrivals import FINISHED, Arrival
from .selection import Notices

_BATCH = re.compile(r"([0-9]+)(\.compact)?")
_MAX_SKEW_MILLIS = 600_000  # Between the clocks that give a store's files their times.
_OVERDUE_SECONDS = 3600
_MAX_UNCOMMITTED = 100_000  # Each offset stores them.
_REMEDY = "To get all files, including those of failed tasks, set ignoreSinkLog to true"


class _Batch(NamedTuple):
    modified_millis: int
    files: dict[str, list[tuple[str, int]]]  # The URIs and sizes for each file name.


class SinkLog:
    """The log of one directory, which may have none. As in Spark, logs in other directories have no effect."""

    def __init__(self, directory: str, notices: Notices) -> None:
        self._notices = notices
        self._directory = directory.rstrip("/")
        self._path = self._directory + "/_spark_metadata"
        self._exists: Optional[bool] = None
        self._batches: dict[str, _Batch] = {}
        self._is_stale = True

    def split(self, current: CadastreFileSystem, files: list[Arrival], changes: list[Entry]) -> tuple[list[Arrival], list[Arrival]]:
        """The files that may get a row, and those that a later batch may commit. `current` syncs each path that it reads."""
        if any(change["path"] in (self._path, self._directory) or is_below(change["path"], self._path) for change in changes):
            self._exists, self._is_stale = None, True
        if files and self._exists is None:
            self._exists = current.exists(self._path)
        if not files or not self._exists:
            return files, []
        changed = {change["path"] for change in changes}
        if self._is_stale or any(file.path in changed and self._size(file) is None for file in files):
            self._read(current)
        # A batch starts after the one before it was committed, so none can commit a file that is older than the newest log file.
        oldest = max((batch.modified_millis - _MAX_SKEW_MILLIS for batch in self._batches.values()), default=0)
        committed, uncommitted = [], []
        for file in files:
            if (size := self._size(file)) is not None:
                committed.append(file._replace(due=FINISHED) if size == file.size else file)
                continue
            if file.modified_millis >= oldest:
                uncommitted.append(file)
            if file.modified_millis < max(oldest, (time.time() - _OVERDUE_SECONDS) * 1000):
                self._notices.warn("sink", f"{file.path} gets no row, because {self._path} does not name it. {_REMEDY}")
        if len(uncommitted) > _MAX_UNCOMMITTED:
            raise OSError(f"More than {_MAX_UNCOMMITTED:,} files wait for a commit in {self._path}, so another program seems to "
                          f"write to that sink's directory. {_REMEDY}")
        return committed, uncommitted

    def _size(self, file: Arrival) -> Optional[int]:
        """None unless the file is committed. The sink may know the directory by another URI, so only the rest is compared."""
        name, rest = posixpath.basename(file.path), file.path[len(self._directory):]
        entries = (entry for batch in self._batches.values() for entry in batch.files.get(name, ()))
        return next((size for uri, size in entries if uri.endswith(rest)), None)

    def _read(self, current: CadastreFileSystem) -> None:
        try:
            self._batches = {path: self._batch(current, path, millis) for path, millis in self._valid_files(current).items()}
        except NoAnswer:
            raise
        except Exception as error:  # The stores' drivers have their own exceptions, as for missing credentials.
            raise OSError(f"Cannot read {self._path}, which names the files that Spark's file sink has committed: {error!r}. The "
                          f"driver needs the store's fsspec driver and credentials for that. {_REMEDY}") from error
        self._is_stale = False

    def _valid_files(self, current: CadastreFileSystem) -> dict[str, int]:
        """The paths and times of the newest compact file and all later ones."""
        listed = {entry["name"]: entry for entry in current.ls(self._path)}
        names = [match for path in listed if (match := _BATCH.fullmatch(posixpath.basename(path)))]
        compact = max((int(name[1]) for name in names if name[2]), default=-1)
        last = max((int(name[1]) for name in names), default=-1)
        paths = [f"{self._path}/{number}" + ".compact" * (number == compact) for number in range(max(compact, 0), last + 1)]
        # A listing can miss a file that appears meanwhile.
        return {path: (listed.get(path) or current.info(path))["modifiedMillis"] for path in paths}

    def _batch(self, current: CadastreFileSystem, path: str, modified_millis: int) -> _Batch:
        if (known := self._batches.get(path)) and known.modified_millis == modified_millis:
            return known
        version, *lines = current.cat_file(path).splitlines() or [b""]
        if version != b"v1":
            raise ValueError(f"{path} does not start with v1")
        files: dict[str, list[tuple[str, int]]] = {}
        for entry in map(json.loads, lines):
            uri = unquote(entry["path"])
            files.setdefault(posixpath.basename(uri), []).append((uri, entry["size"]))
        return _Batch(modified_millis, files)
