"""Holds back the files that another program may still be writing.

A bucket publishes only whole objects, and the cluster knows when its own clients are done. For any other file, the feed has each
state that a sync has seen. Such a file is finished if it stays the same for a quiet period, and no process is known to write it.
"""

import os
import stat
import time
from contextlib import suppress
from glob import glob
from typing import Optional

from ..cluster.namespace import Entry
from ..drivers.kinds import is_s3
from ..drivers.stores import local_path
from ..filesystem import CadastreFileSystem
from .arrivals import FINISHED, Arrival
from .selection import Notices

_MAX_WAIT_SECONDS = 5  # A read waits this long, so that a run that stops when it is idle gets the newest files too.
_EMPTY_SECONDS = 60  # An NFS client can keep the first bytes in its cache for about 30 s.
_MAX_OUTDATED = 10_000  # Each offset stores them.


class Writers:
    def __init__(self, quiet_seconds: float, notices: Notices) -> None:
        self._quiet_seconds = quiet_seconds
        self._notices = notices

    def due(self, change: Entry) -> float:
        """When to check the file of a change."""
        uri = change.get("storeUri")
        if not self._quiet_seconds or not uri or is_s3(uri) or change["change"] == "completed":
            return FINISHED
        modified = min(max(change["modifiedMillis"] / 1000, 0), time.time())
        return float(modified + max(self._quiet_seconds, 0 if change["size"] or _is_hdfs(uri) else _EMPTY_SECONDS))

    def split(self, current: CadastreFileSystem, files: list[Arrival], is_caught_up: bool) -> tuple[list[Arrival], list[Arrival]]:
        """The finished files, and the others. `current` syncs each path that it reads.

        An outdated file waits for its next change, which replaces, renames or removes it. If that change does not come, or too many
        files wait, it is finished: a row too many is safer than a lost file.
        """
        outdated = [file for file in files if file.outdated]
        released = {file.path for file in (outdated if is_caught_up else outdated[:-_MAX_OUTDATED])}
        statuses = _statuses(current, [file.path for file in self._closed(current, self._await_due(files))])
        finished, unfinished = [], []
        for file in files:
            if file.path in statuses and not _is_same(file, statuses[file.path]):
                unfinished.append(file._replace(outdated=True))
            elif file.path in statuses or file.path in released or file.due == FINISHED or not self._quiet_seconds:
                finished.append(file._replace(due=FINISHED, outdated=False))
            else:
                unfinished.append(file)
        return finished, unfinished

    def _await_due(self, files: list[Arrival]) -> list[Arrival]:
        latest = time.time() + _MAX_WAIT_SECONDS
        due = [file for file in files if self._quiet_seconds and FINISHED < file.due <= latest and not file.outdated]
        if due:
            time.sleep(max(0, max(file.due for file in due) - time.time()))
        return due

    def _closed(self, current: CadastreFileSystem, files: list[Arrival]) -> list[Arrival]:
        local = {file.path: path for file in files if (path := local_path(file.uri or ""))}
        written = _open_for_writing() if local else set()
        opened = {path for path in local if os.path.realpath(local[path]) in written}
        opened |= current._namespace.open_files([file.path for file in files if _is_hdfs(file.uri or "")])
        if opened:
            self._notices.warn("open", f"{min(opened)} is open for writing, and gets its row when it is closed. "
                                       "For a row after each change, set quietPeriod to 0")
        return [file for file in files if file.path not in opened]


def _is_hdfs(uri: str) -> bool:
    return uri.startswith("hdfs://")


def _statuses(current: CadastreFileSystem, paths: list[str]) -> dict[str, Optional[Entry]]:
    found = current._namespace.statuses(paths)
    for path in paths:
        if path not in found:
            try:
                found[path] = current._namespace.lookup(path)
            except OSError:  # Such as a lost permission. One file must not stop the stream.
                found[path] = None
    return found


def _is_same(file: Arrival, status: Optional[Entry]) -> bool:
    return status is not None and (status["size"], status["modifiedMillis"]) == (file.size, file.modified_millis)


def _open_for_writing() -> set[str]:
    """The files that processes of this host are writing. Linux shows those of the same user, and all of them to root."""
    paths = set()
    for link in glob("/proc/[0-9]*/fd/*"):
        with suppress(OSError):
            if os.lstat(link).st_mode & stat.S_IWUSR:  # The link's mode shows how the file was opened.
                paths.add(os.readlink(link))
    return paths
