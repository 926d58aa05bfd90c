"""Creates and replaces files. The old file stays until the new one is complete, and a refused writer changes nothing.

An object is uploaded to its final key, because the store publishes it in one step; the cluster records it afterwards.
A new local file is created exclusively in place. Any other file is written under a temporary name and renamed: the HDFS
drivers cannot create a file exclusively, so a slow writer would overwrite the file of another.
Only the cluster deletes in a store: it checks the inode id under its lock, so no writer removes the file of another.
"""

import posixpath
import re
import shutil
import uuid
from contextlib import suppress
from typing import Any, Callable

from .errors import NoAnswer, code_of
from .namespace import Entry, Namespace
from .stores import Drivers, is_object, outside_mounts, store_uri

_TEMPORARY = re.compile(r".*/\.cadastre-[0-9a-f-]{36}\.tmp")
_MAX_RENAME_ATTEMPTS = 5


def is_listed(entry: Entry) -> bool:
    """Listings leave out files that are being written, so that engines do not take them for data."""
    return not entry["incomplete"] and not (entry["name"].endswith(".tmp") and _TEMPORARY.fullmatch(entry["name"]))


class Draft:
    """A file that the cluster has allowed, and whose bytes go to `uri`. `publish` makes it the file at `destination`."""

    def __init__(self, namespace: Namespace, path: str, created: Entry, destination: str, exclusive: bool) -> None:
        self._namespace = namespace
        self._path = path
        self._id = created["id"]  # 0 if the cluster has made no entry: an object that may replace another.
        self.exclusive = exclusive
        self.destination = destination
        self.temporary = path != destination
        self.uri: str = created.get("storeUri", "")

    def publish(self) -> None:
        """Call this after the store has all bytes."""
        if not self.temporary and is_object(self.uri):
            self._record_object()
            return
        try:
            self._namespace.change("complete", path=self._path, id=self._id)
            if self.temporary:
                self._rename()
        except OSError:
            self.withdraw(stored=True)
            raise

    def _record_object(self) -> None:
        """The object is already visible, so a refusal must not be reported as if nothing had changed."""
        if self._id:
            with suppress(OSError):
                self._namespace.change("complete", path=self._path, id=self._id)
                return
        try:
            self._namespace.change("complete", path=self._path, overwrite=True)
        except OSError as refusal:
            with suppress(OSError):
                entry = self._namespace.refresh(self._path)
                if entry and entry["type"] == "file" and not entry["incomplete"]:
                    return
            raise NoAnswer(f"The bytes are at {self.uri}, but the cluster has not recorded them: {refusal}") from None

    def _rename(self) -> None:
        for attempt in range(1, _MAX_RENAME_ATTEMPTS + 1):
            try:
                self._namespace.change("rename", source=self._path, destination=self.destination, overwrite=not self.exclusive)
                return
            except OSError as error:
                stale = code_of(error) in ("INODE_CHANGED", "ALREADY_EXISTS", "OUT_OF_SYNC")
                if self.exclusive or not stale or attempt == _MAX_RENAME_ATTEMPTS:
                    raise
            self._namespace.refresh(self.destination)

    def withdraw(self, stored: bool) -> None:
        """Removes the entry, and the store's file if this writer has made one. An entry that stays expires."""
        if self._id:
            with suppress(OSError, NoAnswer):
                self._namespace.change("delete", path=self._path, id=self._id, cadastreOnly=not stored)

    def withdraw_after_failed_upload(self) -> None:
        """The object may exist nevertheless: this writer's, or the one that has made an exclusive upload fail."""
        self.withdraw(stored=False)
        self._namespace.try_refresh(self._path)


class Writer:
    """Opens files for writing."""

    def __init__(self, namespace: Namespace, drivers: Drivers) -> None:
        self._namespace = namespace
        self._drivers = drivers

    def open(self, path: str, exclusive: bool, autocommit: bool, options: dict[str, Any]) -> tuple[Draft, Any]:
        """Returns the draft and the driver's open file. Without `autocommit` nothing appears at `path` before `publish`."""
        if not autocommit and not is_object(store_uri(path, self._namespace.mounts())):
            if exclusive and self._namespace.kind(path):
                raise FileExistsError(f"File exists: {path}")
            return self._open_draft(self._draft_beside(path, exclusive), autocommit, options)
        draft = self._draft(path, exclusive)
        if draft.temporary or is_object(draft.uri) or draft.uri.startswith("file://"):
            try:
                return self._open_draft(draft, autocommit, options)
            except FileExistsError:
                if exclusive:
                    raise
        else:
            draft.withdraw(stored=False)
        return self._open_draft(self._draft_beside(path, exclusive), autocommit, options)

    def _draft(self, path: str, exclusive: bool) -> Draft:
        if exclusive:
            return self._create(path, path, exclusive)
        try:
            try:
                return self._create(path, path, exclusive, overwrite=True)
            except OSError as error:
                if code_of(error) != "INVALID_ARGUMENT":  # Masters of earlier releases do not know `overwrite`.
                    raise
            return self._create(path, path, exclusive)
        except FileExistsError:
            there = self._namespace.refresh(path)
        if there and there["type"] == "directory":
            raise IsADirectoryError(f"{path} is a directory, not a file")
        return self._draft_beside(path, exclusive)

    def _draft_beside(self, path: str, exclusive: bool) -> Draft:
        return self._create(posixpath.join(posixpath.dirname(path), f".cadastre-{uuid.uuid4()}.tmp"), path, exclusive)

    def _create(self, path: str, destination: str, exclusive: bool, **more: bool) -> Draft:
        created = self._namespace.change("create", path=path, parents=True, **more)
        draft = Draft(self._namespace, path, created, destination, exclusive)
        if not draft.uri:
            draft.withdraw(stored=False)
            raise outside_mounts(destination)
        return draft

    def _open_draft(self, draft: Draft, autocommit: bool, options: dict[str, Any]) -> tuple[Draft, Any]:
        try:
            driver, path = self._drivers.locate(draft.uri)
            # Not `open`, which would add the file to the driver's own transaction.
            options = options | {"autocommit": autocommit or not is_object(draft.uri)}
            if not draft.temporary and (draft.exclusive or not is_object(draft.uri)):
                with suppress(NotImplementedError):  # Old versions of s3fs have no such mode.
                    return draft, driver._open(path, "xb", **options)
            out = driver._open(path, "wb", **options)
            if draft.temporary and draft.uri.startswith("file://"):
                # A private file stays private, as with the built-in `open`. There may be no old file.
                with suppress(OSError):
                    shutil.copymode(posixpath.join(posixpath.dirname(path), posixpath.basename(draft.destination)), path)
            return draft, out
        except BaseException:
            draft.withdraw(stored=False)
            raise

    def upload(self, path: str, send: Callable[[str], None]) -> None:
        """Replaces an object by a call that takes its URI."""
        draft = self._draft(path, exclusive=False)
        try:
            send(draft.uri)
        except BaseException:
            draft.withdraw_after_failed_upload()
            raise
        draft.publish()
