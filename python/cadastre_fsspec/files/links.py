"""Symbolic links on local mounts. The cluster never follows one; the client does, with its own access to the store."""

import os
import posixpath
from contextlib import suppress
from stat import S_ISDIR

from ..cluster.namespace import Entry, Namespace
from ..drivers.stores import local_path


def follow_links(namespace: Namespace, entries: list[Entry]) -> list[Entry]:
    """Gives each link that has a target the type `file`, because engines silently skip the type `symlink`.

    That includes a link to a directory, so that an engine fails to read it instead of leaving out the files below it.
    """
    if links := [entry for entry in entries if entry["type"] == "symlink"]:
        mounts = namespace.mounts()
        for link in links:
            link["islink"] = True
            with suppress(OSError):
                target = os.stat(local_path(mounts.uri(link["name"])))
                link.update(type="file", size=0 if S_ISDIR(target.st_mode) else target.st_size, mtime=target.st_mtime)
    return entries


def check_target(path: str, uri: str) -> None:
    """Raises unless the link at `path` leads to a file."""
    _refuse_directory(path, uri)
    if not os.path.exists(local_path(uri)):
        raise OSError(f"{path} is a symbolic link whose target does not exist on this host, or is not accessible")


def refuse_linked_directory(namespace: Namespace, path: str) -> None:
    """Raises if `path` is at or below a link to a directory, whose listing would wrongly appear empty."""
    while not (entry := namespace.lookup(path)) and path != "/":
        path = posixpath.dirname(path)
    if entry and entry["type"] == "symlink":
        _refuse_directory(path, entry.get("storeUri", ""))


def _refuse_directory(path: str, uri: str) -> None:
    if os.path.isdir(local_path(uri)):
        raise OSError(f"{path} is a symbolic link to a directory, which Cadastre does not follow. "
                      f"Use the path at which {os.path.realpath(local_path(uri))} is mounted")
