"""Every copy, download, upload and move passes through this module, which applies four rules:

1. Plan first. `Plan` refuses a call that would overwrite its own files, before anything changes.
2. Publish only after success. Bytes go to a `NewFile` in the namespace, or to a `local_target` outside it.
3. Delete only what was copied. A move deletes one version of each file, and only empty directories.
4. Grant no more. Both kinds of target get their permissions from attributes.py.

A write without a source opens a `NewFile` directly. A bucket copies objects itself; other bytes pass through this process.
"""

import posixpath
from contextlib import contextmanager
from itertools import groupby
from typing import IO, Any, Iterator, Optional

from ..cluster.mounts import Mounts
from ..cluster.namespace import Entry, Namespace
from ..drivers.kinds import is_s3
from ..drivers.objects import (Arguments, Original, copy_object, error_code, mount_encryption, restore_tags, with_acl,
                               with_encryption)
from ..drivers.stores import Drivers, local_path
from ..drivers.versions import VersionFile
from ..errors import Refusal, code_of
from ..files.attributes import inherit_in_cluster
from ..files.downloads import local_target
from ..files.moved import keep_time_in_cluster, keep_xattrs
from ..files.newfile import NewFile
from ..files.reading import Reader, check_complete, readable
from ..files.writing import Writer, is_listed, temporary_beside
from ..paths import is_job_marker
from ..runtime.calls import outside_call
from ..runtime.workers import await_turn, check_not_interrupted, concurrently, is_concurrent
from .bulk import in_stages
from .exclusions import ExcludedTargets, stays_for_excluded
from .plans import LocalPath, Pairs, Plan, same_file

_BLOCK_BYTES = 4 << 20


def copy_bytes(source: IO[bytes], target: Any, callback: Any = None, workers: Optional[int] = None) -> None:
    """`workers` limits the concurrent requests for a large object; by default, its driver does."""
    blocks = iter(lambda: source.read(_BLOCK_BYTES), b"")
    if isinstance(source, VersionFile) and source.size > source.blocksize:
        blocks = source.blocks(1 if is_concurrent() else workers or int(getattr(source.fs, "max_concurrency", 1)))
    for data in blocks:
        check_not_interrupted()
        target.write(data)
        if callback:
            with outside_call():
                callback.relative_update(len(data))


def keep_order(namespace: Namespace, target: str) -> None:
    """Call this before a file is published. On a disk, the order of a call's files costs no round trip to a store."""
    if is_concurrent() and (isinstance(target, LocalPath) or local_path(namespace.mounts().find_uri(target) or "")):
        await_turn()


class Copier:
    """Copies single files. A call with several files passes them all to `check` first."""

    def __init__(self, namespace: Namespace, reader: Reader, writer: Writer, drivers: Drivers) -> None:
        self._namespace = namespace
        self._reader = reader
        self._writer = writer
        self._drivers = drivers

    def check(self, pairs: Pairs, moving: bool = False) -> Plan:
        plan = Plan(self._namespace, self._namespace.mounts(), pairs, moving)
        plan.check()
        return plan

    @contextmanager
    def download(self, entry: Entry, target: LocalPath) -> Iterator[IO[bytes]]:
        """The file to which the block writes the contents of `entry`."""
        self.check([(entry["name"], target)])
        with local_target(target) as out:
            yield out
            keep_order(self._namespace, target)

    @contextmanager
    def upload(self, source: LocalPath, target: str) -> Iterator[IO[bytes]]:
        """The file from which the block reads the contents of `target`."""
        with open(source, "rb") as file:
            self.check([(source, target)])
            yield file

    def copy(self, entry: Entry, target: str, options: dict[str, Any], moving: bool = False, exclusive: bool = False,
             deferred: Optional[list[NewFile]] = None) -> None:
        """In a transaction, `deferred` receives the file that is to be committed."""
        mounts = self.check([(entry["name"], target)], moving).mounts
        if mounts.is_read_only(target):  # The cluster would refuse only after the source has been opened.
            text = f"The mount {mounts.point(target)} is read-only: {target} (READ_ONLY)"
            raise Refusal("READ_ONLY", text, "never", "failed").exception()
        if moving and self._is_second_name(entry, target, mounts, options):
            raise same_file(entry["name"], target)
        try:
            self._copy(entry, target, mounts, options, moving, exclusive, deferred)
        except OSError as error:
            if not moving or error_code(error) != "InvalidStorageClass" or "StorageClass" in options:
                raise
            # MinIO reports the remote tier of an object as its storage class, and refuses that name in a request.
            self._copy(entry, target, mounts, options | {"StorageClass": "STANDARD"}, moving, exclusive, deferred)

    def _copy(self, entry: Entry, target: str, mounts: Mounts, options: dict[str, Any], moving: bool, exclusive: bool,
              deferred: Optional[list[NewFile]]) -> None:
        autocommit = deferred is None
        in_bucket = _are_objects(entry, target, mounts) and autocommit and not exclusive
        in_bucket = in_bucket and self._drivers.share_endpoint(entry["storeUri"], mounts.uri(target))
        tagged_by_caller = "Tagging" in options
        options, whole, size = self._arguments(entry, target, mounts, options, moving, uploaded=not in_bucket)
        moved = entry if moving else None
        if in_bucket:
            self._writer.upload(target, lambda uri: self._copy_object(entry, size, uri, options, whole), moved)
        else:
            with self._reader.open(entry, {}, whole=True) as old:
                with NewFile(*self._writer.open(target, exclusive, autocommit, options, moved), autocommit) as new:
                    if deferred is not None:
                        deferred.append(new)
                    copy_bytes(old, new)
                    keep_order(self._namespace, target)
        if "Tagging" in options and not tagged_by_caller:
            copy = self._namespace.status(target)
            self._reader.in_store(copy, lambda driver, path, file: restore_tags(driver, path, options["Tagging"]))

    def _copy_object(self, entry: Entry, size: int, uri: str, options: Arguments, whole: bool) -> None:
        self._reader.in_store(entry, lambda driver, path, file: copy_object(driver, path, size, uri, options, whole))

    def _is_second_name(self, entry: Entry, target: str, mounts: Mounts, options: dict[str, Any]) -> bool:
        """Detects what no plan can see, such as the alias of an access point.

        Equal fingerprints prove nothing in a bucket. A new file that appears in both directories does.
        """
        directory, name = posixpath.split(entry["name"])
        there = self._namespace.lookup(target, fresh=True) if name == posixpath.basename(target) else None
        if not there or there.get("fingerprint") != entry.get("fingerprint"):
            return False
        probe = temporary_beside(target)
        twin = posixpath.join(directory, posixpath.basename(probe))
        options = self._arguments(entry, target, mounts, options, moving=False, uploaded=True)[0]
        try:
            NewFile(*self._writer.open(probe, False, True, options), True).commit()
            return bool(self._namespace.refresh(twin))
        finally:
            if self._namespace.lookup(probe, fresh=True):
                self._namespace.change("delete", path=probe)
            self._namespace.try_refresh(twin)

    def _arguments(self, entry: Entry, target: str, mounts: Mounts, options: dict[str, Any], moving: bool,
                   uploaded: bool) -> tuple[Arguments, bool, int]:
        """The caller's options with what one object takes over from another, whether it needs CopyObject, and its size."""

        def describe(driver: Any, path: str, file: Entry) -> tuple[Arguments, bool, int]:
            self._namespace.savings.add(file["name"], -1)
            original = Original(driver, path)
            encryption = original.encryption(mounts.uri(target), mount_encryption(mounts.options(target)), moving)
            chosen = with_acl(driver, with_encryption(driver, options, encryption), mounts.options(target))
            kept, whole = original.properties(uploaded) if moving else ({}, False)
            return kept | chosen, whole or original.is_small() and not options.get("preserve_etag"), original.size

        return self._reader.in_store(entry, describe) if _are_objects(entry, target, mounts) else (options, False, 0)


def _are_objects(entry: Entry, target: str, mounts: Mounts) -> bool:
    return is_s3(readable(entry)["storeUri"]) and is_s3(mounts.uri(target))


class Mover:
    """Moves files and directory trees, by renames in the cluster. Only a move between mounts copies bytes."""

    def __init__(self, namespace: Namespace, copier: Copier, overwrite: bool, options: dict[str, Any], workers: int) -> None:
        self._workers = workers
        self._namespace = namespace
        self._copier = copier
        self._options = options
        self._overwrite = overwrite
        self._excluded = ExcludedTargets()

    def move(self, pairs: Pairs, maxdepth: Optional[int], is_list: bool = False) -> None:
        """Merges a directory into an existing one. Entries more than `maxdepth` levels below a source stay there."""
        pairs = list(dict.fromkeys(pairs))
        self._move_all(pairs, self._copier.check(pairs, moving=True), maxdepth, pairs[-1] if pairs and is_list else None)
        self._excluded.report()

    def _move_all(self, pairs: Pairs, plan: Plan, maxdepth: Optional[int], manifest: Optional[tuple[str, str]] = None) -> None:
        """Consecutive files move concurrently. Anything else waits for them, so a missing source stops the call there."""
        known = {} if plan.is_ordered or len(pairs) < 2 else self._namespace.statuses([source for source, _ in pairs])
        if known and self._workers > 1:
            pairs = [pair for stage in in_stages(pairs) for pair in stage]
        files = {source: entry for source, entry in known.items()
                 if entry and entry["type"] == "file" and not entry["incomplete"] and not is_job_marker(source)}

        def move(pair: tuple[str, str]) -> None:
            if pair == pairs[-1]:
                await_turn()
            if plan.mounts.point(pair[0]) == plan.mounts.point(pair[1]):
                keep_order(self._namespace, pair[1])
            if self._excluded.withholds(pair[0], pair == manifest):
                return
            with self._excluded.collect(pair[0]):
                self._move(*pair, maxdepth, files.get(pair[0]))

        for are_files, run in groupby(pairs, lambda pair: pair[0] in files):
            concurrently(move, list(run), self._workers if are_files else 1)

    def _move(self, source: str, target: str, maxdepth: Optional[int], known: Optional[Entry]) -> None:
        entry = known or self._namespace.status(source, confirms=True)
        check_complete(entry)
        if source == target:
            return
        if maxdepth is not None and entry["type"] == "directory":
            self._move_children(entry, target, maxdepth)
        else:
            try:
                self._rename(source, target)
            except OSError as error:
                onto_mount_point = code_of(error) == "MOUNT_INSIDE" and not self._namespace.mounts().has_mount_point(source)
                if code_of(error) not in ("NOT_EMPTY", "CROSS_MOUNT") and not onto_mount_point:
                    raise
            else:
                return
            self._move_in_steps(source, target)

    def _rename(self, source: str, target: str) -> None:
        try:
            self._namespace.change("rename", source=source, destination=target, overwrite=self._overwrite)
            return
        except FileExistsError:
            if self._namespace.refresh(target):
                raise
        except FileNotFoundError:
            if not self._namespace.kind(source):
                raise
            self._namespace.create("mkdir", posixpath.dirname(target), forFiles=True)
        self._namespace.change("rename", source=source, destination=target, overwrite=self._overwrite)

    def _move_in_steps(self, source: str, target: str) -> None:
        if not self._overwrite and self._namespace.kind(target) and self._namespace.refresh(target):
            raise FileExistsError(f"File exists: {target}")
        if not (entry := self._namespace.refresh(source)):
            raise FileNotFoundError(f"No such file or directory: {source}")
        if entry["type"] == "symlink":
            raise OSError(f"{source} is a symbolic link, which cannot move to another mount. Copy it, and then delete it")
        if entry["type"] == "directory":
            self._move_children(entry, target, None)
        else:
            self._copier.copy(entry, target, self._options, moving=True, exclusive=not self._overwrite)
            self._delete_moved(entry, target)

    def _move_children(self, directory: Entry, target: str, maxdepth: Optional[int]) -> None:
        if maxdepth == 0:
            return
        source = directory["name"]
        children = [child["name"] for child in self._namespace.children(source, fresh=True) if is_listed(child)]
        pairs = [(child, posixpath.join(target, posixpath.basename(child))) for child in children]
        plan = self._copier.check(pairs, moving=True)  # A link among them may lead to its own target.
        created = self._namespace.create("mkdir", target, mode="0700", forFiles=True)["changed"]
        if created:  # A repeated move finds the directory, and leaves its attributes alone.
            keep_xattrs(self._namespace, directory, target, plan.mounts.find_uri(target) or "")
            inherit_in_cluster(self._namespace, target, directory, filling=True)
        self._move_all(pairs, plan, maxdepth and maxdepth - 1)
        if created:
            keep_time_in_cluster(self._namespace, directory, target)
            inherit_in_cluster(self._namespace, target, directory)
        if not self._excluded.has_any_below(source) and (maxdepth is None or not self._namespace.children(source)):
            self._delete_moved(directory, target)

    def _delete_moved(self, entry: Entry, target: str) -> None:
        try:
            self._namespace.delete_version(entry)
        except FileNotFoundError:
            pass
        except OSError as error:
            if code_of(error) in ("INODE_CHANGED", "OUT_OF_SYNC", "NOT_EMPTY"):
                path = entry["name"]
                if not self._namespace.lookup(path, fresh=True) or stays_for_excluded(self._namespace, path, error):
                    return
                raise OSError(f"{entry['name']} has changed while it was moved to {target}, so it was not deleted. "
                              "Move it again when its writer has finished") from error
            raise
