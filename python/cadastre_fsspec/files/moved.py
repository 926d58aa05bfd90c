"""Gives the copy that a move makes what a rename would keep: the modification time and the extended attributes.

An entry has extended attributes in the namespace, and a local file has its own on the disk. The namespace's are always kept. Like
mv(1), a move only warns if the target's store refuses the time or the others.
"""

import errno
import logging
import os
from contextlib import contextmanager
from typing import Iterator

from ..cluster.namespace import Entry, Namespace
from ..drivers.stores import local_path

_LOG = logging.getLogger("cadastre_fsspec")


def keep_xattrs(namespace: Namespace, source: Entry, path: str, uri: str) -> None:
    if xattrs := {xattr["name"]: xattr["base64"] for xattr in source.get("xattrs", [])}:
        namespace.change("attributes", path=path, binaryXattrs=xattrs)
    old = local_path(source.get("storeUri", ""))
    with _or_warn(source, "the extended attributes that it has on its disk"):
        for name in _user_xattrs(old):
            if not local_path(uri):
                raise OSError("the destination is not on a disk")
            os.setxattr(local_path(uri), name, os.getxattr(old, name))


def keep_time_on_disk(source: Entry, file: str) -> None:
    """Only its owner may set the time of a file, and that is the writer."""
    if (millis := source.get("modifiedMillis")) is not None:
        with _or_warn(source, "its modification time"):
            os.utime(file, ns=(os.stat(file).st_atime_ns, millis * 1_000_000))


def keep_time_in_cluster(namespace: Namespace, source: Entry, path: str) -> None:
    if (millis := source.get("modifiedMillis")) is not None:
        with _or_warn(source, "its modification time"):
            namespace.change("attributes", path=path, modifiedMillis=millis)


def _user_xattrs(file: str) -> list[str]:
    """The other attributes hold ACLs and security labels, which belong to the permissions."""
    try:
        return [name for name in os.listxattr(file) if name.startswith("user.")] if file and hasattr(os, "listxattr") else []
    except OSError as error:
        if error.errno not in (errno.EOPNOTSUPP, errno.ENOENT):
            raise
        return []


@contextmanager
def _or_warn(source: Entry, what: str) -> Iterator[None]:
    try:
        yield
    except OSError as error:
        _LOG.warning("%s is moved without %s: %s", source["name"], what, error)
