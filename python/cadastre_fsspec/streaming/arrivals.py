"""Reduces the changes of a feed to the new files that have no row yet, each in its newest state and under its newest name."""

from typing import Callable, NamedTuple, Optional

from ..cluster.namespace import Entry
from ..paths import is_below
from .selection import Selection

FINISHED = 0.0


class Arrival(NamedTuple):
    """Checkpoints store these fields in this order."""

    path: str
    uri: Optional[str]
    size: int
    modified_millis: int
    version: str
    due: float  # When to check that its writer is done, in seconds since 1970; or FINISHED.
    outdated: bool = False  # The store has something else at this path, so the feed has another change for it.


class Arrivals:
    """`due` tells when to check the file of a change."""

    def __init__(self, held: list[Arrival], selection: Selection, include_renamed: bool, due: Callable[[Entry], float]) -> None:
        self._files = {file.path: file for file in held}
        self._selection = selection
        self._include_renamed = include_renamed
        self._due = due

    def files(self) -> list[Arrival]:
        return [file for file in self._files.values() if self._selection.takes(file.path)]

    def apply(self, change: Entry) -> None:
        path = change["path"]
        if "oldPath" in change:
            for file in self._remove(change["oldPath"], change["type"]):
                rest = file.path.removeprefix(change["oldPath"])
                uri = change["storeUri"] + rest if "storeUri" in change else None
                self._files[path + rest] = file._replace(path=path + rest, uri=uri, outdated=False)
        if change["change"] in ("deleted", "reset") or change["incomplete"]:
            self._remove(path, change["type"])
        elif change["type"] == "symlink":
            self._selection.check_link(path)
        elif "contentVersion" in change and self._selection.takes(path):
            if change["newContents"]:
                self._put(change, self._due(change))
            elif held := self._files.get(path):
                self._put(change, held.due)
            elif "oldPath" in change and (self._include_renamed or not self._selection.takes(change["oldPath"])):
                self._put(change, FINISHED)

    def _put(self, change: Entry, due: float) -> None:
        self._files[change["path"]] = Arrival(change["path"], change.get("storeUri"), change["size"], change["modifiedMillis"],
                                              change["contentVersion"], due)

    def _remove(self, top: str, kind: str) -> list[Arrival]:
        paths = [top] + [path for path in self._files if is_below(path, top)] if kind == "directory" else [top]
        return [self._files.pop(path) for path in paths if path in self._files]
