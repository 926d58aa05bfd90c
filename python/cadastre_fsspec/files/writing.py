"""Creates and replaces files. The old file stays until the new one is complete, and a refused writer changes nothing.

An object is uploaded to its final key, because the store publishes it in one step; the cluster records it afterwards.
A new local file is created exclusively in place. Any other file is written under a temporary name and renamed: the HDFS
drivers cannot create a file exclusively, so a slow writer would overwrite the file of another.
Only the cluster deletes in a store: it checks the inode id under its lock, so no writer removes the file of another.
"""

import io
import os
import posixpath
import re
import time
import uuid
from contextlib import suppress
from functools import partial
from typing import IO, Any, Callable, Optional

from ..cluster.namespace import Entry, Namespace
from ..drivers.kinds import is_s3
from ..drivers.objects import with_mount_options, with_stamp
from ..drivers.stores import Drivers, local_path, outside_mounts
from ..errors import NoAnswer, code_of
from .attributes import PRIVATE, create_local, inherit_in_cluster, inherit_locally, is_public, local_permissions, make_private
from .moved import keep_time_in_cluster, keep_time_on_disk, keep_xattrs

_TEMPORARY = re.compile(r".*/\.cadastre-[0-9a-f-]{36}\.tmp")
_MAX_RENAME_ATTEMPTS = 5
_RESERVED_SECONDS = 30  # Half of the time for which the cluster gives no directory the name of an upload.
BATCH = "batch"  # Among the values of a call: the drafts that a batch has begun and no writer has taken, by path.


def is_listed(entry: Entry) -> bool:
    """Listings leave out files that are being written, so that engines do not take them for data."""
    return not entry["incomplete"] and not (entry["name"].endswith(".tmp") and _TEMPORARY.fullmatch(entry["name"]))


def temporary_name() -> str:
    return f".cadastre-{uuid.uuid4()}.tmp"


def temporary_beside(path: str) -> str:
    return posixpath.join(posixpath.dirname(path), temporary_name())


class Draft:
    """A file that the cluster has allowed, and whose bytes go to `uri`. `publish` makes it the file at `destination`.

    A file that moves or replaces another one is private until then, and then gets the permissions of that original.
    A file that moves also gets its time and extended attributes, before those permissions can forbid that.
    """

    def __init__(self, namespace: Namespace, path: str, created: Entry, destination: str, exclusive: bool,
                 original: Optional[Entry]) -> None:
        self._namespace = namespace
        self._path = path
        self._id = created["id"]  # 0 if the cluster has made no entry: an object that may replace another.
        self.exclusive = exclusive
        self.destination = destination
        self.temporary = path != destination
        self.uri: str = created.get("storeUri", "")
        self._original = original
        self._moved = original if original and original["name"] != destination else None
        self.is_move = bool(self._moved)  # Its object must keep exactly the metadata of the original.
        self._local_file: Optional[os.stat_result] = None
        # Whether this writer may have made a file in the store that `withdraw` must remove.
        self._stored = self.temporary and is_s3(self.uri)
        self._begun = time.monotonic()
        self.is_in_store: Callable[[], bool] = lambda: True  # Asks the writer's own driver for the object.

    def open_local(self) -> IO[bytes]:
        descriptor = create_local(local_path(self.uri), private=bool(self._original))
        self._local_file, self._stored = os.fstat(descriptor), True
        file = open(descriptor, "wb")
        if not self.temporary:  # If this writer dies, its entry must not hide a file that replaces this one.
            with suppress(OSError, NoAnswer):  # `publish` reports what is wrong.
                self._namespace.change("complete", path=self._path, id=self._id, opened=True)
        return file

    def opened_by_driver(self) -> None:
        """Call this before the first byte is written."""
        if not is_s3(self.uri):
            self._stored = True
            if self._original:
                make_private(self._namespace, self._path, self._original)

    def check_no_directory(self) -> None:
        """Call this before the request that publishes an object, which would hide a directory of its name."""
        kind = ""
        if not self._id and time.monotonic() - self._begun >= _RESERVED_SECONDS:
            with suppress(OSError, NoAnswer):  # An outage of the cluster must not discard a long upload.
                kind = self._namespace.kind(self._path)
        if kind == "directory":
            raise IsADirectoryError(f"{self._path} was not written, because it has become a directory")

    def publish(self) -> None:
        """Call this after the store has all bytes."""
        try:
            if not self.temporary and is_s3(self.uri):
                self._record_object()
                self._keep_attributes()
            else:
                self._stored = True
                self._find_replaced()
                self._keep_attributes()
                self._inherit_locally()
                self._namespace.change("complete", path=self._path, id=self._id)
            if self._original and self._original["type"] == "file" and not self._original["incomplete"]:
                inherit_in_cluster(self._namespace, self._path, self._original)
            if self.temporary:
                self._rename()
        except BaseException as error:
            if self._stored:
                self.withdraw()
            elif not isinstance(error, Exception):
                self._namespace.try_refresh(self._path)
            raise

    def _keep_attributes(self) -> None:
        if self._moved:
            keep_xattrs(self._namespace, self._moved, self._path, self.uri)
            if self._local_file:
                keep_time_on_disk(self._moved, local_path(self.uri))
            else:
                keep_time_in_cluster(self._namespace, self._moved, self._path)

    def _find_replaced(self) -> None:
        """During a long write, the old file may have got other permissions, or may have appeared."""
        if self.temporary and not self.exclusive and not self._moved:
            self._original = _as_original(self._namespace.refresh(self.destination)) or self._original

    def _inherit_locally(self) -> None:
        """The cluster cannot set an ACL."""
        if self._original and self._local_file and (permissions := local_permissions(self._original)):
            with io.FileIO(local_path(self.uri)) as file:  # `open` is gone when Python closes files at its exit.
                if os.path.samestat(self._local_file, os.fstat(file.fileno())):
                    inherit_locally(file.fileno(), permissions)

    def _record_object(self) -> None:
        """The object is already visible, so a refusal must not be reported as if nothing had changed."""
        if self._id:
            with suppress(OSError):
                self._namespace.change("complete", path=self._path, id=self._id)
                return
        try:
            self._namespace.change("complete", path=self._path, overwrite=True, **_initial_mode(self._original))
        except OSError as refusal:
            with suppress(Exception):
                entry = self._namespace.refresh(self._path)
                if entry and entry["type"] == "file" and not entry["incomplete"] or not entry and not self.is_in_store():
                    return  # In the second case, another program has already moved or deleted the object.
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

    def withdraw(self) -> None:
        """Removes the entry, and the store's file if this writer has made one. An entry that stays expires."""
        if self._id:
            replaced = self._is_replaced()
            with suppress(OSError, NoAnswer):
                self._namespace.change("delete", path=self._path, id=self._id, cadastreOnly=not self._stored or replaced)
            if replaced:
                self._namespace.try_refresh(self._path)

    def _is_replaced(self) -> bool:
        """Whether another program may have put its own file at this local path. The cluster cannot tell whose file it is."""
        try:
            return self._local_file is not None and not os.path.samestat(self._local_file, os.lstat(local_path(self.uri)))
        except OSError:
            return True

    def abort(self) -> None:
        """As `withdraw`, for a writer that has sent no request that publishes an object."""
        self.withdraw()
        if not self._id:
            with suppress(OSError, NoAnswer):  # The upload expires instead.
                self._namespace.change("abort", path=self._path)

    def withdraw_after_failed_upload(self) -> None:
        """The object may exist nevertheless: this writer's, or the one that has made an exclusive upload fail."""
        self.withdraw()
        self._namespace.try_refresh(self._path)


def _as_original(replaced: Optional[Entry]) -> Optional[Entry]:
    """The entry, if it has permissions to pass on. A link passes on those of its target."""
    if replaced and replaced["type"] == "directory":
        raise IsADirectoryError(f"{replaced['name']} is a directory, not a file")
    is_file = replaced and replaced["type"] == "file" and not replaced["incomplete"]
    return replaced if replaced and (is_file or os.path.isfile(local_path(replaced.get("storeUri", "")))) else None


def _initial_mode(original: Optional[Entry]) -> dict[str, Any]:
    return {"mode": f"{PRIVATE:04o}"} if original else {}


class Writer:
    """Opens files for writing."""

    def __init__(self, namespace: Namespace, drivers: Drivers) -> None:
        self._namespace = namespace
        self._drivers = drivers

    def open(self, path: str, exclusive: bool, autocommit: bool, options: dict[str, Any],
             original: Optional[Entry] = None) -> tuple[Draft, Any]:
        """Returns the draft and the driver's open file. Without `autocommit` nothing appears at `path` before `publish`."""
        if not autocommit and not is_s3(self._namespace.mounts().uri(path)):
            if exclusive and self._namespace.kind(path) and self._namespace.refresh(path):
                raise FileExistsError(f"File exists: {path}")
            return self._open_draft(self._draft_beside(path, exclusive, original), autocommit, options)
        draft = self._draft(path, exclusive, original)
        if draft.temporary or is_s3(draft.uri) or local_path(draft.uri):
            try:
                return self._open_draft(draft, autocommit, options)
            except FileExistsError:
                if exclusive:
                    raise
        else:
            draft.withdraw()
        return self._open_draft(self._draft_beside(path, exclusive, original), autocommit, options)

    def _draft(self, path: str, exclusive: bool, original: Optional[Entry]) -> Draft:
        if exclusive:
            try:
                return self._create(path, path, exclusive, original)
            except FileExistsError:
                if self._namespace.refresh(path):  # Another program may have deleted the file, as it does with a lock.
                    raise
            return self._create(path, path, exclusive, original)
        if original and not is_public(original) and self._namespace.kind(path) == "file":
            # If this writer dies, an object at its final key may stay with the old file's owner.
            return self._draft_beside(path, exclusive, original)
        call = self._namespace.calls.running()
        begun: Optional[Draft] = call.values.get(BATCH, {}).pop(path, None) if call and not original else None
        if begun:
            return begun
        try:
            return self._create(path, path, exclusive, original, overwrite=True)
        except FileExistsError:
            return self._draft_beside(path, exclusive, original)

    def _draft_beside(self, path: str, exclusive: bool, original: Optional[Entry]) -> Draft:
        # The rename would ignore the mode of the file that it replaces.
        replaced = _as_original(self._namespace.refresh(path, access="w"))
        return self._create(temporary_beside(path), path, exclusive, original or replaced)

    def _create(self, path: str, destination: str, exclusive: bool, original: Optional[Entry], **more: Any) -> Draft:
        created = self._namespace.create("create", path, **_initial_mode(original), **more)
        draft = Draft(self._namespace, path, created, destination, exclusive, original)
        if not draft.uri:
            draft.withdraw()
            raise outside_mounts(destination)
        return draft

    def _open_draft(self, draft: Draft, autocommit: bool, options: dict[str, Any]) -> tuple[Draft, Any]:
        try:
            if local_path(draft.uri):
                return draft, draft.open_local()
            out = self._open_with_driver(draft, autocommit, options)
            try:
                draft.opened_by_driver()
            except BaseException:
                with suppress(Exception):
                    out.close()
                raise
            return draft, out
        except BaseException:
            draft.abort()
            raise

    def _open_with_driver(self, draft: Draft, autocommit: bool, options: dict[str, Any]) -> Any:
        driver, path = self._drivers.locate(draft.uri)
        draft.is_in_store = partial(driver.exists, path)
        # Not `open`, which would add the file to the driver's own transaction.
        options = options | {"autocommit": autocommit or not is_s3(draft.uri)}
        if is_s3(draft.uri):
            options = with_mount_options(driver, options, self._namespace.mounts().options(draft.destination))
            if acl := options.get("acl") or options.get("ACL"):  # s3fs uses one spelling or the other, by version and file size.
                options |= {"acl": acl, "ACL": acl}
            if draft.exclusive:  # Old versions of s3fs have no mode "xb", or ignore it for small files.
                options = (options if draft.is_move else with_stamp(driver, options)) | {"IfNoneMatch": "*"}
        return driver._open(path, "wb", **options)

    def upload(self, path: str, send: Callable[[str], None], original: Optional[Entry]) -> None:
        """Replaces an object by a call that takes its URI."""
        draft = self._draft(path, exclusive=False, original=original)
        try:
            driver, key = self._drivers.locate(draft.uri)
            draft.is_in_store = partial(driver.exists, key)
            send(draft.uri)
        except BaseException:
            draft.withdraw_after_failed_upload()
            raise
        draft.publish()
