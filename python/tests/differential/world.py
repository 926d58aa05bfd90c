"""The two new directories in which a sequence of mistakes runs: one in the store, and one on the local disk."""

import json
import os
import posixpath
import shutil
import uuid
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple, Optional

import kernel
from cadastre_fsspec import CadastreFileSystem

from .mistakes import LOCAL, Existing
from .stores import Bucket, Disk, Store

_MODES = {"private": 0o600, "group": 0o640, "closed to group": 0o604}


class Node(NamedTuple):
    """A file, or a symbolic link to the place `link`."""

    data: bytes = b""
    inode: int = 0
    link: str = ""


Snapshot = dict[str, Node]  # By place, which is the name in the view `first` or `disk`.


class World:
    def __init__(self, store: Store, fs: CadastreFileSystem, mounts: list[str]) -> None:
        self._store, self._fs = store, fs
        self.is_local = isinstance(store, Disk)
        name = uuid.uuid4().hex
        disk = f"{fs.info(mounts[2])['storeUri'].removeprefix('file://')}/{name}"
        self._stored = {"first": f"{store.root}/{name}", "disk": disk}
        own = self._stored["first"] if self.is_local else disk
        self._views = {view: f"{mount}/{name}" for view, mount in zip(("first", "second", "disk"), mounts)}
        self._views |= {"local": disk, "own": own, "linked": disk + "-link"}
        for directory in (disk, own):
            os.makedirs(directory, exist_ok=True)
        os.symlink(own, self._views["linked"])

    def path(self, name: str) -> str:
        """The argument for a call."""
        view, slash, rest = name.partition("/")
        return self._views[view] + slash + rest

    def place(self, name: str) -> str:
        view, slash, rest = name.partition("/")
        in_store = view in ("first", "second") or view in ("own", "linked") and self.is_local
        return ("first" if in_store else "disk") + slash + rest

    def _stored_path(self, name: str) -> str:
        area, slash, rest = self.place(name).partition("/")
        return self._stored[area] + slash + rest

    def _is_on_disk(self, name: str) -> bool:
        return self.is_local or self.place(name).startswith("disk")

    def write(self, name: str, data: bytes) -> None:
        """Replaces a file as another program would."""
        path = self._stored_path(name)
        if self._is_on_disk(name):
            os.makedirs(os.path.dirname(path), exist_ok=True)
            Path(path + ".new").write_bytes(data)
            os.replace(path + ".new", path)
        else:
            self._store.driver.pipe_file(path, data)

    def sync(self, name: str) -> None:
        place = self.place(name)
        for each in {place, place if name.startswith(LOCAL) else name}:
            self._fs._namespace.try_refresh(self.path(each))

    def add(self, entry: Existing) -> None:
        path = self._stored_path(entry.name)
        mode = f"{_MODES.get(entry.trait, 0):03o}"
        if entry.other:
            self.write(entry.name, f"old {entry.name}".encode())
        if self._is_on_disk(entry.name):
            self._set_trait(path, entry)
        elif entry.trait in _MODES and isinstance(self._store, Bucket):
            for name in (entry.name, entry.name.replace("first", "second")):
                self._fs._namespace.refresh(self.path(name))
                self._fs._namespace.change("attributes", path=self.path(name), mode="0" + mode, group=kernel.GROUP)
        elif entry.trait in _MODES:
            self._store.driver.chmod(path, mode)
            self._store.driver.chown(path, group=kernel.GROUP)

    def _set_trait(self, path: str, entry: Existing) -> None:
        other = self._stored_path(entry.other) if entry.other else ""
        if not entry.other:
            os.makedirs(path, exist_ok=True)
        if entry.trait.endswith("link") and other != path and os.path.isfile(other) and not os.path.islink(other):
            os.unlink(path)
            os.symlink(other, path) if entry.trait == "link" else os.link(other, path)
        if entry.trait in _MODES:
            os.chmod(path, _MODES[entry.trait])
        if not kernel.AVAILABLE:
            return
        if entry.trait in ("group", "closed to group", "acl", "setgid"):
            shutil.chown(path, group=kernel.GROUP)
        if entry.trait == "setgid":
            os.chmod(path, 0o2755)
        if entry.trait.endswith("acl"):
            kernel.set_acl(path, "access" if entry.other else "default", group=4)

    def snapshot(self) -> Snapshot:
        nodes = self.local_files()
        if not self.is_local:
            root = self._stored["first"]
            nodes |= {f"first/{path}": Node(self._store.driver.cat_file(f"{root}/{path}"))
                      for path, kind in self._store.tree(root).items() if kind == "file"}
        return nodes

    def local_files(self) -> Snapshot:
        places = {os.path.join(directory, name): posixpath.normpath(f"{area}/{os.path.relpath(directory, root)}/{name}")
                  for area, root in self._stored.items() if self._is_on_disk(area)
                  for directory, _, names in os.walk(root) for name in names}
        nodes = {}
        for path, place in places.items():
            with suppress(FileNotFoundError):  # Another thread of the running call has renamed it.
                nodes[place] = (Node(link=self._place_of(os.readlink(path))) if os.path.islink(path)
                                else Node(Path(path).read_bytes(), os.stat(path).st_ino))
        return nodes

    def _place_of(self, path: str) -> str:
        return next(area + path.removeprefix(root) for area, root in self._stored.items() if path.startswith(root + "/"))

    def rights(self, name: str) -> Optional[set[str]]:
        """What other users may do with a file. None if that is unknown. Loads nothing."""
        with suppress(FileNotFoundError):
            if self._is_on_disk(name):
                return kernel.rights(self._stored_path(name)) if kernel.AVAILABLE else None
            if isinstance(self._store, Bucket):
                query = {"path": self.path(name), "syncInterval": "-1", "loadType": "NEVER"}
                entry = self._fs._namespace._masters.get("status", query, {}, json.load)
            else:
                entry = self._store.driver.info(self._stored_path(name))
            mode = int(entry.get("mode") or entry["permission"], 8)
            return {f"{user} {right}" for user in kernel.USERS for right, bit in (("reads", 4), ("writes", 2))
                    if mode & bit << (3 if user == f"member of {entry['group']}" else 0)}
        return None
