"""Copies one file, or moves it to another mount. A bucket copies objects itself; other bytes pass through this process."""

import posixpath
import shutil
from typing import Any, Optional

from .mounts import Mounts
from .namespace import Entry, Namespace
from .newfile import NewFile
from .objects import Original, mount_encryption, with_encryption
from .reading import Reader, readable
from .stores import is_object
from .writing import Writer, temporary_beside

_BLOCK_BYTES = 4 << 20


class Copier:
    """Never copies a file onto itself, and deletes a source only if its copy is another file."""

    def __init__(self, namespace: Namespace, reader: Reader, writer: Writer) -> None:
        self._namespace = namespace
        self._reader = reader
        self._writer = writer

    def move(self, source: str, destination: str, overwrite: bool, options: dict[str, Any]) -> None:
        if not (entry := self._namespace.refresh(source)):
            raise FileNotFoundError(f"No such file or directory: {source}")
        if entry["type"] == "symlink":
            raise OSError(f"{source} is a symbolic link, which cannot move to another mount. Copy it, and then delete it")
        if self._is_second_name(entry, destination, options):
            raise same_file(source, destination)
        self.copy(entry, destination, options, moving=True, exclusive=not overwrite)
        if now := self._namespace.refresh(source):
            if now.get("fingerprint") != entry.get("fingerprint"):
                raise OSError(f"{source} has changed while it was copied to {destination}, so it was not deleted")
            self._namespace.change("delete", path=source, id=entry["id"])

    def _is_second_name(self, entry: Entry, destination: str, options: dict[str, Any]) -> bool:
        """Detects what the mount table does not show, such as the alias of an access point.

        Equal fingerprints prove nothing in a bucket. A new file that appears in both directories does.
        """
        directory, name = posixpath.split(entry["name"])
        there = self._namespace.lookup(destination, fresh=True) if name == posixpath.basename(destination) else None
        if not there or there.get("fingerprint") != entry.get("fingerprint"):
            return False
        probe = temporary_beside(destination)
        options = self._arguments(entry, destination, self._namespace.mounts(), options, moving=False, uploaded=True)
        NewFile(*self._writer.open(probe, False, True, options), True).commit()
        twin = posixpath.join(directory, posixpath.basename(probe))
        try:
            return bool(self._namespace.refresh(twin))
        finally:
            self._namespace.change("delete", path=probe)
            self._namespace.try_refresh(twin)

    def copy(self, entry: Entry, destination: str, options: dict[str, Any], moving: bool = False, exclusive: bool = False,
             deferred: Optional[list[NewFile]] = None) -> None:
        """In a transaction, `deferred` receives the file that is to be committed."""
        mounts = self._namespace.mounts()
        if mounts.place(entry["name"]) == mounts.place(destination):
            raise same_file(entry["name"], destination)
        autocommit = deferred is None
        in_bucket = _are_objects(entry, destination, mounts) and autocommit and not exclusive
        options = self._arguments(entry, destination, mounts, options, moving, uploaded=not in_bucket)
        original = entry if moving else None
        if in_bucket:
            self._writer.upload(destination, lambda uri: self._reader.copy_object(entry, uri, options), original)
            return
        with self._reader.open(entry, {}, whole=True) as old:
            with NewFile(*self._writer.open(destination, exclusive, autocommit, options, original), autocommit) as new:
                if deferred is not None:
                    deferred.append(new)
                shutil.copyfileobj(old, new, _BLOCK_BYTES)

    def _arguments(self, entry: Entry, destination: str, mounts: Mounts, options: dict[str, Any], moving: bool,
                   uploaded: bool) -> dict[str, Any]:
        """Adds what one object takes over from another to the caller's options."""

        def describe(driver: Any, path: str, file: Entry) -> dict[str, Any]:
            original = Original(driver, path)
            encryption = original.encryption(mounts.uri(destination), mount_encryption(mounts.options(destination)), moving)
            return (original.properties(uploaded) if moving else {}) | with_encryption(driver, options, encryption)

        return self._reader.in_store(entry, describe) if _are_objects(entry, destination, mounts) else options


def _are_objects(entry: Entry, destination: str, mounts: Mounts) -> bool:
    return is_object(readable(entry)["storeUri"]) and is_object(mounts.uri(destination))


def same_file(source: str, destination: str) -> OSError:
    return shutil.SameFileError(f"{source} and {destination} are the same file or directory in the store")
