"""The methods of the file system for attributes, listings and feeds."""

import hashlib
import posixpath
from contextlib import contextmanager, nullcontext, suppress
from datetime import datetime, timezone
from glob import has_magic
from operator import itemgetter
from typing import Any, Iterable, Iterator, Optional
from weakref import WeakValueDictionary

from fsspec import AbstractFileSystem
from fsspec.callbacks import NoOpCallback

from .cluster.inventory import read_inventory
from .cluster.lookups import Lookups
from .cluster.namespace import NAME_FIELDS, Entry, Namespace, syncing
from .cluster.savings import Savings
from .cluster.waiting import Timeout, wait_for
from .cluster.watching import PAGE_CHANGES, Watch, read_page
from .drivers.kinds import is_s3
from .drivers.stores import StoreFile
from .files.links import check_target, follow_links, refuse_linked_directory
from .files.newfile import NewFile
from .files.reading import Reader, is_absent
from .files.writing import is_listed
from .paths import AnyPaths, PathLike, as_list, normalize, parents
from .patterns import MAX_SPELLED_DEPTH, checked_pattern, is_name_with_wildcards, is_pattern, listing_pattern, prefix_pattern


class MetadataMethods(AbstractFileSystem):
    """The base of CadastreFileSystem, whose constructor sets these attributes."""

    _namespace: Namespace
    _lookups: Lookups
    _savings: Savings
    _reader: Reader
    _new_files: "WeakValueDictionary[str, NewFile]"

    # Attributes and listings

    @contextmanager
    def scope(self) -> Iterator[None]:
        """In the block, reads show every change that a store had finished before the block began, and share their syncs.

        They may miss later changes of other programs. The scope applies to every thread that uses this object.
        """
        try:
            with self._namespace.scopes.new():
                self.invalidate_cache()
                yield
        finally:
            self.invalidate_cache()

    def info(self, path: PathLike, refresh: bool = False, version_id: Optional[str] = None, **kwargs: Any) -> Entry:
        path = normalize(path)
        with self._refreshing(path, refresh):
            entry = self._shown(self._lookups.full_status(path, self._savings.of_status(path), self._lookups.may_be_chunk(path)))
        if version_id:
            stored = self._reader.in_driver(entry, "info", version_id=version_id)
            return {**stored, "name": path, "mtime": stored["LastModified"].timestamp()}
        if entry["type"] == "file" and is_s3(entry.get("storeUri", "")) and (etag := self._reader.etag(entry)):
            entry["ETag"] = f'"{etag}"'
        return entry

    def _refreshing(self, path: str, refresh: bool) -> Any:
        """As in s3fs, `refresh` shows what the store has now."""
        if refresh:
            self._lookups.listed.invalidate(path)
        return syncing() if refresh else nullcontext()

    def _shown(self, entry: Entry) -> Entry:
        if is_absent(entry):
            raise FileNotFoundError(f"{entry['name']} does not exist yet: its writer has not closed it")
        return follow_links(self._namespace, [entry.copy()])[0]

    def _visible(self, path: PathLike, may_be_chunk: bool = False) -> Optional[Entry]:
        path = normalize(path)
        entry = self._lookups.lookup(path, self._savings.of_status(path), may_be_chunk and self._lookups.may_be_chunk(path))
        return self._shown(entry) if entry and not is_absent(entry) else None

    def sizes(self, paths: Iterable[PathLike], batch_size: Optional[int] = None) -> list[int]:
        names = [normalize(path) for path in paths]
        with self._namespace.calls.one():
            self._lookups.prefetch(names)
            return [self._shown(self._credited(self._lookups.status(name)))["size"] for name in names]

    def _credited(self, entry: Entry) -> Entry:
        if self._namespace.kinds.is_object(entry.get("storeUri", "")):
            self._savings.add_head(entry["name"])
        return entry

    def invalidate_cache(self, path: Optional[PathLike] = None) -> None:
        """Forgets the listed files at and below a path, or all. To make the cluster sync a path, use `invalidate`."""
        self._lookups.listed.invalidate(normalize(path or "/"), below=True)

    def isdir(self, path: PathLike) -> bool:
        with suppress(OSError):
            if self._lookups.listed.is_directory(normalize(path)):
                return True
            if (entry := self._visible(path)) and entry["type"] == "directory":
                self._savings.add_pages(entry["name"], entry.get("childCount") or 0)
                return True
        return False

    def exists(self, path: PathLike, refresh: bool = False, **kwargs: Any) -> bool:
        with self._refreshing(normalize(path), refresh):
            return bool(self._visible(path, may_be_chunk=True))

    def isfile(self, path: PathLike) -> bool:
        """Also true for an object that this instance is writing: after a failure, DuckDB deletes only what is a file."""
        if self._lookups.listed.is_directory(normalize(path)):
            return False
        entry = self._visible(path, may_be_chunk=True)
        if entry and entry["type"] == "file":
            self._reader.defer_check(entry)
            return True
        return bool(self._being_written(normalize(path)))

    def _being_written(self, path: str) -> Optional[NewFile]:
        file = self._new_files.get(path)
        return file if file and file.autocommit and not file.closed and not file.deleted else None

    def modified(self, path: PathLike, version_id: Optional[str] = None, refresh: bool = False) -> datetime:
        return datetime.fromtimestamp(self.info(path, refresh=refresh, version_id=version_id)["mtime"], timezone.utc)

    def created(self, path: PathLike) -> datetime:
        return datetime.fromtimestamp((self.info(path)["createdMillis"] or 0) / 1000, timezone.utc)

    def ukey(self, path: PathLike) -> str:
        """Changes with this file, and not with the rest of the namespace as `info` does."""
        entry = self.info(path)
        version = [entry.get(field) for field in ("name", "id", "size", "modifiedMillis", "fingerprint")]
        if entry.get("islink"):
            version.append(entry["mtime"])
        return hashlib.sha256(repr(version).encode()).hexdigest()

    def checksum(self, path: PathLike, refresh: bool = False) -> int:
        with self._refreshing(normalize(path), refresh):
            return int(self.ukey(path), 16)

    def ls(self, path: PathLike, detail: bool = True, refresh: bool = False, **kwargs: Any) -> list[Any]:
        path = normalize(path)
        if kwargs.get("versions"):
            raise NotImplementedError("ls: the namespace has only the current version of an object. List versions with s3fs")
        with self._refreshing(path, refresh):
            entries = self._follow_links(path, self._lookups.children(path, False, "" if detail else NAME_FIELDS))
        self._lookups.listed.add(path, entries, is_partial=False)
        return [entry if detail else entry["name"] for entry in entries if is_listed(entry)]

    def _follow_links(self, path: str, listing: list[Entry]) -> list[Entry]:
        if listing and listing[0]["name"] == path and listing[0]["type"] == "symlink":
            refuse_linked_directory(self._namespace, path)
        return follow_links(self._namespace, listing)

    def find(self, path: PathLike, maxdepth: Optional[int] = None, withdirs: bool = False, detail: bool = False,
             **kwargs: Any) -> Any:
        """All files below a path, by one listing. On a disk and HDFS, nothing below `maxdepth` is listed."""
        if maxdepth is not None and maxdepth < 1:
            return super().find(path, maxdepth, withdirs, detail=detail)  # Old versions of fsspec use 0; new ones refuse it.
        path = normalize(path)
        if kwargs.pop("refresh", False):
            with self._refreshing(path, True):
                return self.find(path, maxdepth, withdirs, detail, **kwargs)
        fields = "" if detail and not kwargs.get("_names_only") else NAME_FIELDS
        if prefix := kwargs.get("prefix"):
            # As in s3fs and gcsfs: the text with which the path relative to `path` must begin.
            start = path.rstrip("/") + "/" + prefix
            below = self._find(path, maxdepth, withdirs, fields, prefix_pattern(prefix))
            found = {name: entry for name, entry in below.items() if name.startswith(start)}
        else:
            pattern = kwargs.get("_pattern", "").removeprefix(path.rstrip("/") + "/")
            subtrees = kwargs.get("_subtrees")
            found = self._find(path, maxdepth, withdirs, fields, pattern, recursive=subtrees is not None)
            if subtrees is not None:
                subtrees.update(found)
        return found if detail else list(found)

    def glob(self, path: PathLike, *args: Any, **kwargs: Any) -> Any:
        # fsspec's `glob` always asks `find` for details, and passes other options on to it.
        return super().glob(path, *args, **kwargs, _names_only=not kwargs.get("detail"), _pattern=checked_pattern(normalize(path)))

    def expand_path(self, path: AnyPaths, recursive: bool = False, maxdepth: Optional[int] = None, assume_literal: bool = False,
                    **kwargs: Any) -> list[str]:
        """Takes a name that exists literally, where fsspec would take it for a pattern."""
        paths = set(as_list(path))
        names = {each for each in paths if (has_magic(each) if assume_literal else is_name_with_wildcards(self, each))}
        found = names.union(*(self.find(name, maxdepth, withdirs=True) for name in names if recursive))
        patterns = {each for each in paths - names if has_magic(each) and recursive and maxdepth is None}
        found = found.union(*map(self._matching_subtrees, patterns))
        try:
            return sorted(found.union(super().expand_path(list(paths - names - patterns), recursive, maxdepth, **kwargs)))
        except FileNotFoundError:
            if not found:
                raise FileNotFoundError(sorted(paths)) from None
            return sorted(found)

    def _matching_subtrees(self, pattern: str) -> list[str]:
        """The matches and everything below them, by one listing. fsspec would list each match."""
        listed: set[str] = set()
        matches = set(self.glob(pattern, _subtrees=listed))
        return [name for name in listed if name in matches or not matches.isdisjoint(parents(name))]

    def _find(self, path: str, maxdepth: Optional[int], withdirs: bool, fields: str, pattern: str = "",
              recursive: bool = False) -> dict[str, Entry]:
        """`pattern` is relative to the path. With `recursive`, the result also has everything below its matches."""
        try:
            # With a depth, an unreadable directory is skipped as in fsspec's `walk`. Otherwise the result is complete, or it fails.
            found = self._lookups.below(path, listing_pattern(pattern or "**", maxdepth), fields, recursive, bool(maxdepth))
            if maxdepth and maxdepth > MAX_SPELLED_DEPTH and not recursive:
                found = [entry for entry in found if entry["name"].count("/", len(path.rstrip("/"))) <= maxdepth]
            if withdirs and (pattern or "**").startswith("**") and not (found and found[0]["name"] == path):
                top = {"name": path, "type": "directory", "incomplete": False}
                found.append(top if fields == NAME_FIELDS else self._lookups.full_status(path))
        except FileNotFoundError:
            return {}
        except NotADirectoryError:
            refuse_linked_directory(self._namespace, path)
            return {}
        except OSError:
            if self._namespace.lookup(path):  # An invalid path is absent too.
                raise
            return {}
        self._lookups.listed.add(path, found, is_partial=bool(maxdepth or pattern))
        return {entry["name"]: entry for entry in sorted(self._follow_links(path, found), key=itemgetter("name"))
                if is_listed(entry) and (withdirs or entry["type"] != "directory")}

    def du(self, path: PathLike, total: bool = True, maxdepth: Optional[int] = None, withdirs: bool = False, **kwargs: Any) -> Any:
        """Uses the directory's totals, or else a listing. fsspec's own `du` requests the status of each file."""
        if total and maxdepth is None:
            return self._namespace.total_bytes(normalize(path))
        if maxdepth is not None and maxdepth < 1:
            return super().du(path, total, maxdepth, **kwargs)
        found = self._find(normalize(path), maxdepth, withdirs, NAME_FIELDS + ",size")
        sizes = {name: entry["size"] for name, entry in found.items()}
        return sum(sizes.values()) if total else sizes

    def wait(self, path: PathLike, timeout: Timeout = None, literal: bool = False) -> Entry:
        """Returns the path's status once it exists and is complete, even if another program creates it in the store.

        Raises TimeoutError if it is still missing after `timeout` seconds; 0 checks once. Does not follow symbolic links.
        """
        path = normalize(path)
        if not literal and ("*" in path or "?" in path):
            raise ValueError("wait does not expand wildcards; pass one path, or literal=True if * or ? is part of its name")
        entry = wait_for(self._namespace, path, timeout)
        self.invalidate_cache(posixpath.dirname(path))  # It may be the marker of a job that has written beside it.
        return entry

    def invalidate(self, paths: AnyPaths, recursive: bool = False) -> None:
        """Reports paths that another program has created, changed or deleted in their stores. They are not patterns."""
        self._namespace.invalidate(as_list(paths), recursive)

    def inventory(self, path: PathLike, callback: Any = None, allow_skipped: bool = False) -> Any:
        """All entries below a path at one state, as a pyarrow.RecordBatchReader, whose `read_all` returns a table.

        An fsspec `callback` counts the rows. If a store has entries that the namespace cannot hold, the reader raises OSError at
        its end, or only logs a warning with `allow_skipped`.
        """
        return read_inventory(self._namespace, normalize(path), callback or NoOpCallback(), allow_skipped)

    def store_files(self, pattern: PathLike) -> list[StoreFile]:
        """The files that match a glob, or lie at or below a path, for programs that read the store with their own client."""
        path = normalize(pattern)
        found = self.glob(path, detail=True) if is_pattern(self, path) else self.find(self.info(path)["name"], detail=True)
        mounts = self._namespace.mounts()
        for name, entry in found.items():
            if entry.get("islink"):
                check_target(name, mounts.uri(name))
        return [StoreFile(name, mounts.uri(name), entry["size"])
                for name, entry in sorted(found.items()) if entry["type"] == "file"]

    # Change feeds

    def watch(self, path: PathLike, start: str = "now", follow: bool = True) -> Watch:
        """The changes below a directory that is in a feed. `start` is a position, "now", "existing" or "oldest".

        Without `follow`, the iterator ends after the changes so far. Raises PositionExpired if it would miss a change.
        """
        return Watch(self._namespace, normalize(path), start, follow)

    def changes(self, path: PathLike, start: str, limit: int = PAGE_CHANGES, wait: float = 0) -> Entry:
        """One page of `watch`, with `changes`, the next `position` and `more`. Waits up to `wait` seconds for a change."""
        return read_page(self._namespace, normalize(path), start, wait, limit)

    def create_feed(self, path: PathLike, max_age: Optional[str] = None, max_size: Optional[str] = None) -> str:
        """Creates a feed or changes its limits, such as "30d" and "4GB". Returns the cluster's warning, or ""."""
        return str(self._namespace.change("feeds", path=normalize(path), maxAge=max_age, maxSize=max_size).get("notice", ""))

    def remove_feed(self, path: PathLike) -> None:
        self._namespace.change("feeds/remove", path=normalize(path))
