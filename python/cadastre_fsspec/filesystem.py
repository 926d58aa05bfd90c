"""fsspec's interface: the options, and the methods that change files or read their contents. metadata.py has the others."""

import io
import os
from contextlib import contextmanager, nullcontext, suppress
from glob import has_magic
from itertools import groupby
from typing import Any, Callable, Iterator, Mapping, Optional, Union
from weakref import WeakValueDictionary

from fsspec.callbacks import NoOpCallback
from fsspec.compression import compr
from fsspec.core import get_compression
from fsspec.utils import isfilelike

from .cluster.cache import ListedFiles
from .cluster.identity import Identity
from .cluster.lookups import Lookups
from .cluster.masters import Masters
from .cluster.namespace import Entry, Namespace
from .cluster.scopes import changing
from .copies.batches import delete_files
from .copies.bulk import Progress, Transfer, Transfers
from .copies.pairing import local, pair_copies, pair_moves
from .copies.plans import Pairs
from .copies.transactions import FileTransaction
from .copies.transfers import Copier, Mover, copy_bytes
from .copies.uploads import Uploads
from .drivers.buckets import BucketSettings
from .drivers.kinds import is_s3
from .drivers.stores import Drivers
from .errors import logging_refusals
from .files.directories import is_for_files
from .files.layered import LayeredFile
from .files.newfile import NewCompressedFile, NewFile, NewTextFile
from .files.reading import Reader
from .files.writing import Writer
from .mapper import Mapper
from .metadata import MetadataMethods
from .options import flag, listings_limits, seconds, warn_of_bare_number, warn_of_unknown
from .paths import AnyPaths, PathLike, Paths, as_list, as_paths, normalize, topmost
from .patterns import expand_to_remove
from .runtime.workers import concurrently, worker_count

_WHOLE = "_reads_whole_file"  # From `open` to `_open`. Without it, another file system has called `_open`.
_UMASK = 0o022  # That of the default modes of the cluster.


class CadastreFileSystem(MetadataMethods):
    """`masters` are their HTTP ports, as host:port,host:port. docs/clients/python.md describes the other options."""

    protocol = "cadastre"
    root_marker = "/"
    _transaction: Optional[FileTransaction]

    def __init__(self, masters: Union[str, list[str]] = "", token: str = "", tls_ca: str = "", user: str = "",
                 sync_interval: Union[str, int, None] = "", store_options: Optional[dict[str, dict[str, Any]]] = None,
                 timeout: Union[float, str] = 60, sync_tables: Union[bool, str] = True, *,
                 length_check: Union[bool, str] = True, commit_wait: Union[float, str] = 3,
                 groups: Union[str, list[str], None] = None, s3_from_mount: Union[bool, str] = False,
                 absence_check: Union[bool, str] = True, allow_skipped: Union[bool, str] = False, **kwargs: Any) -> None:
        super().__init__(**{name: value for name, value in kwargs.items() if name != "max_paths"})
        warn_of_unknown(kwargs, CadastreFileSystem.__init__)
        # Options from environment variables and INI files are strings.
        tables = flag("sync_tables", sync_tables)
        addresses = masters if isinstance(masters, str) else ",".join(masters)
        interval = "" if sync_interval is None else str(sync_interval)
        warn_of_bare_number("sync_interval", interval)
        cluster = Masters(addresses, Identity(token, user, groups), tls_ca, seconds("timeout", timeout))
        self._namespace = Namespace(cluster, interval, tables, flag("allow_skipped", allow_skipped))
        self._one_call = self._namespace.calls.one
        self._savings = self._namespace.savings
        listed = ListedFiles(self._namespace, *listings_limits(kwargs))
        self._lookups = Lookups(self._namespace, listed, flag("absence_check", absence_check))
        buckets = BucketSettings(lambda: self._namespace.mounts().entries(), flag("s3_from_mount", s3_from_mount))
        drivers = Drivers(store_options or {}, buckets, self._namespace.calls)
        self._reader = Reader(self._namespace, self._lookups, drivers, flag("length_check", length_check),
                              seconds("commit_wait", commit_wait))
        self._writer = Writer(self._namespace, drivers)
        self._copier = Copier(self._namespace, self._reader, self._writer, drivers)
        self._uploads = Uploads(self._namespace, drivers, self._writer, lambda path, **options: self.open(path, **options))
        self._new_files = WeakValueDictionary()

    @classmethod
    def _strip_protocol(cls, path: Any) -> Any:
        return [normalize(each) for each in path] if isinstance(path, list) else normalize(path)

    # Changes of names

    @changing()
    def mkdir(self, path: PathLike, create_parents: bool = True, exist_ok: bool = False, mode: int = 0o777, **kwargs: Any) -> None:
        """UPath always passes a `mode`. Its default chooses nothing, so a directory in a bucket inherits its mode."""
        chosen = {} if mode == 0o777 else {"mode": f"{mode & ~_UMASK:04o}", "unmaskedMode": f"{mode:04o}"}
        self._make_directory(normalize(path), create_parents, exist_ok, is_for_files(), **chosen)

    def _make_directory(self, name: str, create_parents: bool, exist_ok: bool, for_files: bool, **chosen: str) -> None:
        # The change looks a new name up in the store, so only a loaded entry needs a check of its own.
        taken = not exist_ok and self._namespace.may_be_loaded(name) and self._is_taken(name)
        try:
            taken = taken or not self._namespace.create("mkdir", name, create_parents, forFiles=for_files, **chosen)["changed"]
        except FileExistsError:
            if not (exist_ok and self.isdir(name)):
                raise
        if taken and not exist_ok:
            raise FileExistsError(f"File exists: {name}")

    def _is_taken(self, path: str) -> bool:
        """Another program may have deleted it. A directory in a bucket is not checked, because writers create theirs repeatedly."""
        entry = self._visible(path)
        return bool(entry and (entry["type"] == "directory" and is_s3(entry.get("storeUri", "")) or self._namespace.refresh(path)))

    @changing()
    def makedirs(self, path: PathLike, exist_ok: bool = False) -> None:
        """Programs call this before they write files. As with s3fs, no marker remains beside those."""
        self._make_directory(normalize(path), create_parents=True, exist_ok=exist_ok, for_files=True)

    @changing()
    def rm_file(self, path: PathLike, **kwargs: Any) -> None:
        self._delete(normalize(path), recursive=False)

    def _delete(self, path: str, recursive: bool) -> None:
        file = self._being_written(path)
        with suppress(FileNotFoundError) if file else nullcontext():
            try:
                self._namespace.delete(path, recursive)
            except FileNotFoundError:
                if file or not self._lookups.has_appeared(path):  # Zarr takes "not found" for a deleted chunk.
                    raise
                self._namespace.delete(path, recursive)
        if file:
            file.mark_deleted()

    @changing()
    def rmdir(self, path: PathLike) -> None:
        entry = self.info(path)
        if entry["type"] != "directory":
            raise NotADirectoryError(f"Not a directory: {entry['name']}")
        self._namespace.change("delete", path=entry["name"], id=entry["id"])

    @changing()
    def rm(self, path: AnyPaths, recursive: bool = False, maxdepth: Optional[int] = None, batch_size: Optional[int] = None,
           **kwargs: Any) -> None:
        """A missing path does not stop the others. In a list of a bucket's paths it is no error at all, as with s3fs."""
        with self._one_logged_call("rm"):
            self._rm_all(as_paths(path), recursive, maxdepth, worker_count(batch_size))

    @contextmanager
    def _one_logged_call(self, method: str) -> Iterator[None]:
        with nullcontext() if self._namespace.calls.running() else logging_refusals(method), self._one_call():
            yield

    def _rm_all(self, path: Paths, recursive: bool, maxdepth: Optional[int], workers: int) -> None:
        targets = expand_to_remove(self, path)
        if maxdepth is not None:
            # fsspec counts the depth of a pattern's matches in its own way, so it gets the patterns.
            named = as_list(path)
            absent = [each for each in named if each in targets and not self.exists(each)]
            present = [each for each in named if each not in absent]
            targets = absent + (self.expand_path(list(present), recursive, maxdepth) if present else [])
            recursive = False
        targets = topmost(list(set(targets))) if recursive else sorted(set(targets), reverse=True)
        deleted = delete_files(self._namespace, [each for each in targets if not self._being_written(each)], workers)
        targets = [each for each in targets if each not in deleted]
        missing = {}

        def delete(target: str) -> None:
            try:
                self._delete(target, recursive)
            except (FileNotFoundError, NotADirectoryError) as error:
                missing[target] = error

        concurrently(delete, targets, workers if len(topmost(targets)) == len(targets) else 1)
        if missing and not (isinstance(path, list) and all(map(self._namespace.mounts().is_in_bucket, missing))):
            raise missing[min(missing)]

    @changing()
    def mv(self, path1: AnyPaths, path2: AnyPaths, recursive: bool = False, maxdepth: Optional[int] = None, overwrite: bool = True,
           **kwargs: Any) -> None:
        """Moves to where `copy` would copy. With `overwrite=False` an existing destination raises FileExistsError."""
        if maxdepth is not None and maxdepth < 1:
            raise ValueError("maxdepth must be at least 1")
        # The arguments of S3's API, such as SSEKMSKeyId, apply to the copies of a move between mounts.
        arguments = {name: kwargs[name] for name in kwargs if name[0].isupper()}
        mover = Mover(self._namespace, self._copier, overwrite, arguments, worker_count(kwargs.get("batch_size")))
        with self._one_call():
            pairs = pair_moves(self, sources := as_paths(path1), as_paths(path2), recursive)
            mover.move(pairs, maxdepth if recursive else None, isinstance(sources, list))

    # Bytes

    def open(self, path: PathLike, mode: str = "rb", block_size: Optional[int] = None, cache_options: Optional[Entry] = None,
             compression: Optional[str] = None, **kwargs: Any) -> Any:
        # Wrong arguments must fail first. Once a file is open, its finalizer would publish it, empty, over the old one.
        compression = get_compression(normalize(path), compression)
        if "b" not in mode:
            io.TextIOWrapper(io.BytesIO(), kwargs.get("encoding"), kwargs.get("errors"), kwargs.get("newline")).close()
        if mode.strip("tb") not in ("w", "x"):
            return super().open(path, mode, block_size, cache_options, compression, **{_WHOLE: False} | kwargs)
        text = None if "b" in mode else {name: kwargs.pop(name, None) for name in ("encoding", "errors", "newline")}
        file = outermost = super().open(path, mode.strip("tb") + "b", block_size, cache_options, **kwargs)
        try:
            if compression:
                file.wrapped_by(outermost := NewCompressedFile(file, compr[compression](file, mode="w")))
            if text:
                file.wrapped_by(outermost := NewTextFile(outermost, **text))
        except BaseException:
            file.discard()
            raise
        return outermost

    def _open(self, path: str, mode: str = "rb", autocommit: bool = True, **kwargs: Any) -> Any:
        if mode == "rb":
            whole = kwargs.pop(_WHOLE, None)
            entry = self._lookups.source(normalize(path), verifies=True) if whole else self._status_to_read(normalize(path))
            stored = self._reader.open(entry, kwargs, bool(whole))
            return LayeredFile(self, entry["name"], stored) if whole is None else stored
        if mode not in ("wb", "xb"):
            raise ValueError(f"Mode {mode} is not supported: a file can be replaced, but not changed or appended to")
        with changing():
            file = NewFile(*self._writer.open(normalize(path), mode == "xb", autocommit, kwargs), autocommit)
        self._new_files[file.path] = file
        return file

    def _status_to_read(self, path: str) -> Entry:
        return self._credited(self._lookups.source(path, verifies=True))

    @property
    def transaction(self) -> FileTransaction:
        if self._transaction is None:
            self._transaction = FileTransaction(self)
        return self._transaction

    def start_transaction(self) -> FileTransaction:
        self._intrans, self._transaction = True, FileTransaction(self)
        return self.transaction

    def sign(self, path: PathLike, expiration: int = 100, **kwargs: Any) -> str:
        """A presigned URL of an existing object, with the credentials of the store's driver."""
        return str(self._reader.in_driver(self._lookups.source(normalize(path)), "sign", expiration=expiration, **kwargs))

    def get_mapper(self, root: PathLike = "", check: bool = False, create: bool = False, missing_exceptions: Any = None) -> Mapper:
        return Mapper(normalize(root), self, check, create, missing_exceptions)

    def cat_file(self, path: PathLike, start: Optional[int] = None, end: Optional[int] = None, **kwargs: Any) -> bytes:
        path = normalize(path)
        entry = self._status_to_read(path) if start is None and end is None else self._lookups.source(path, verifies=True)
        return self._reader.read(entry, start, end, kwargs)

    def cat(self, path: AnyPaths, recursive: bool = False, on_error: str = "raise", batch_size: Optional[int] = None,
            **kwargs: Any) -> Any:
        path = as_paths(path)
        with self._one_call():
            self._find_trees(path, recursive)
            paths = self.expand_path(path, recursive, kwargs.pop("maxdepth", None))
            if not isinstance(path, list) and paths == [self._strip_protocol(path)]:
                return self.cat_file(paths[0], **kwargs)
            self._lookups.prefetch(paths, verifies=True)
            read = _returning(() if on_error == "raise" else (Exception,), lambda each: self.cat_file(each, **kwargs))
            contents = zip(paths, concurrently(read, paths, worker_count(batch_size)))
            return {each: data for each, data in contents if on_error == "return" or not isinstance(data, Exception)}

    def cat_ranges(self, paths: list[PathLike], starts: Any, ends: Any, max_gap: Optional[int] = None, on_error: str = "return",
                   batch_size: Optional[int] = None, **kwargs: Any) -> list[Any]:
        if max_gap is not None:
            raise NotImplementedError("cat_ranges: max_gap is not supported")
        if not isinstance(paths := as_paths(paths), list):
            raise TypeError("cat_ranges: expected a list of paths")
        starts, ends = (list(each) if hasattr(each, "__iter__") else [each] * len(paths) for each in (starts, ends))
        if not len(paths) == len(starts) == len(ends):
            raise ValueError("cat_ranges: expected as many starts and ends as paths")
        names = list(map(normalize, paths))
        with self._one_call():
            self._lookups.prefetch(names, verifies=True)
            read = _returning((OSError,) if on_error == "return" else (), lambda each: self.cat_file(*each, **kwargs))
            return concurrently(read, list(zip(names, starts, ends)), worker_count(batch_size))

    @changing()
    def pipe(self, path: Any, value: Optional[bytes] = None, batch_size: Optional[int] = None, callback: Any = None,
             **kwargs: Any) -> None:
        if not isinstance(path, Mapping):
            super().pipe(as_paths(path), value, **kwargs)
            return
        values = {normalize(name): data for name, data in path.items()}
        pairs = [(name, name) for name in values]
        with self._one_call(), self._transfers(lambda name, _, child: self.pipe_file(name, values[name], **kwargs), pairs, True,
                                               callback, worker_count(batch_size), kwargs) as transfers:
            transfers.run(pairs)

    @changing()
    def pipe_file(self, path: PathLike, value: Any = None, mode: str = "overwrite", data: Any = None, **kwargs: Any) -> None:
        """s3fs names the value `data`, and also takes text."""
        value = data if value is None else value
        self._uploads.pipe(value.encode() if isinstance(value, str) else value, normalize(path), self._to_write(mode, kwargs))

    def _to_write(self, mode: str, options: dict[str, Any]) -> dict[str, Any]:
        return {"mode": "xb" if mode == "create" else "wb", "autocommit": not self._intrans} | options

    @changing()
    def touch(self, path: PathLike, truncate: bool = True, data: Any = None, **kwargs: Any) -> None:
        """Without `truncate`, keeps even a file that the cluster has not seen yet. Ignores `data`, as s3fs does."""
        if truncate or not self._namespace.lookup(normalize(path), fresh=True):
            with suppress(FileExistsError) if not truncate else nullcontext():
                return self.pipe_file(path, b"", "overwrite" if truncate else "create", **kwargs)
        raise NotImplementedError(f"{normalize(path)} exists, and touch cannot set its time")

    # Copies

    @changing()
    def put(self, lpath: AnyPaths, rpath: AnyPaths, recursive: bool = False, callback: Any = None, maxdepth: Optional[int] = None,
            batch_size: Optional[int] = None, **kwargs: Any) -> None:
        with self._one_call():
            pairs = pair_copies(self, "put", lpath := as_paths(lpath), rpath, recursive, maxdepth)
            self._each(lambda source, target, child: self.put_file(source, target, callback=child, **kwargs), pairs,
                       isinstance(lpath, list), _local_type, callback, batch_size, kwargs)

    @changing()
    def put_file(self, lpath: PathLike, rpath: PathLike, callback: Any = None, mode: str = "overwrite", **kwargs: Any) -> None:
        if os.path.isdir(lpath):
            self._make_directory(normalize(rpath), create_parents=True, exist_ok=True, for_files=True)
            return
        with self._one_logged_call("put_file"), self._copier.upload(local(lpath), normalize(rpath)) as source:
            self._uploads.put(source, normalize(rpath), callback or NoOpCallback(), self._to_write(mode, kwargs))

    def get(self, rpath: AnyPaths, lpath: AnyPaths, recursive: bool = False, callback: Any = None, maxdepth: Optional[int] = None,
            batch_size: Optional[int] = None, **kwargs: Any) -> None:
        rpath, lpath = as_paths(rpath), as_paths(lpath)
        if isinstance(rpath, list) and isinstance(lpath, list) and any(map(isfilelike, lpath)):  # Open files have no paths to plan.
            super().get(rpath, lpath, recursive, callback or NoOpCallback(), **kwargs)
            return
        with self._one_call():
            pairs = self._pair_own("get", rpath, lpath, recursive, maxdepth)
            self._each(lambda source, target, child: self.get_file(source, target, callback=child, **kwargs), pairs,
                       isinstance(rpath, list), self._own_type, callback, batch_size, None)

    def get_file(self, rpath: PathLike, lpath: Any = None, callback: Any = None, outfile: Any = None,
                 chunksize: Optional[int] = None, max_concurrency: Optional[int] = None, **kwargs: Any) -> None:
        if outfile is None and isfilelike(lpath):
            outfile = lpath
        with self._one_logged_call("get_file"):
            callback = callback or NoOpCallback()
            kwargs = {"block_size": chunksize, **kwargs, _WHOLE: True}

            def download(entry: Entry) -> None:
                with self.open(rpath, "rb", **kwargs) as source:
                    callback.set_size(getattr(source, "size", None))
                    with self._copier.download(entry, local(lpath)) if outfile is None else nullcontext(outfile) as out:
                        copy_bytes(source, out, callback, max_concurrency)

            if not self._if_file(normalize(rpath), download):
                if outfile is not None:
                    raise IsADirectoryError(f"{normalize(rpath)} is a directory, not a file")
                os.makedirs(lpath, exist_ok=True)

    def _if_file(self, path: str, transfer: Callable[[Entry], None]) -> bool:
        """Transfers a file, or returns False for a directory. The transfer of an unverified entry can find that it is one."""
        entry = self._lookups.source(path, is_file=False, verifies=True)
        if entry["type"] == "directory":
            return False
        try:
            transfer(entry)
        except IsADirectoryError:
            if not entry.get("unverified") or self._lookups.refreshed(path)["type"] != "directory":
                raise
            return False
        return True

    @changing()
    def copy(self, path1: AnyPaths, path2: AnyPaths, recursive: bool = False, maxdepth: Optional[int] = None,
             on_error: Optional[str] = None, batch_size: Optional[int] = None, callback: Any = None, **kwargs: Any) -> None:
        raises = on_error == "raise" or on_error is None and not recursive

        def copy_one(source: str, target: str, child: Any) -> None:
            try:
                self.cp_file(source, target, **kwargs)
            except FileNotFoundError:
                if raises or self._lookups.lookup(source):  # Then it is the target's store that this host cannot find.
                    raise

        with self._one_call():
            pairs = self._pair_own("copy", path1 := as_paths(path1), path2, recursive, maxdepth)
            if len(pairs) > 1:  # A missing source must stop the later copies, which a bucket publishes in any order.
                self._lookups.load(source for source, _ in pairs)
            self._each(copy_one, pairs, isinstance(path1, list), self._own_type, callback, batch_size, kwargs)

    @changing()
    def cp_file(self, path1: PathLike, path2: PathLike, **kwargs: Any) -> None:
        deferred = self.transaction.files if self._intrans else None

        def copy(entry: Entry) -> None:
            self._copier.copy(self._credited(entry), normalize(path2), kwargs, deferred=deferred)

        with self._one_call():
            if not self._if_file(normalize(path1), copy):
                self._make_directory(normalize(path2), create_parents=True, exist_ok=True, for_files=True)

    def _pair_own(self, method: str, sources: AnyPaths, targets: AnyPaths, recursive: bool, maxdepth: Optional[int]) -> Pairs:
        self._find_trees(sources, recursive)
        pairs = pair_copies(self, method, sources, targets, recursive, maxdepth)
        self._lookups.prefetch((source for source, _ in pairs), verifies=True)
        return pairs

    def _find_trees(self, paths: AnyPaths, recursive: bool) -> None:
        """With `recursive`, fsspec leaves out the paths that do not exist."""
        if recursive:
            self._lookups.find_sources([path for path in as_list(paths) if not has_magic(path)])

    def _own_type(self, path: str) -> str:
        """An unverified object counts as a file, until its transfer finds something else."""
        with suppress(OSError):
            entry = self._lookups.source(path, is_file=False, verifies=True)
            return "" if entry["incomplete"] else str(entry["type"])
        return ""

    def _each(self, transfer: Transfer, pairs: Pairs, is_list: bool, type_of: Callable[[str], str], callback: Any,
              batch_size: Optional[int], write_options: Optional[dict[str, Any]]) -> None:
        """A source without a type waits for those before it, so that a missing one stops the call there."""
        workers = 1 if self._copier.check(pairs).is_ordered else worker_count(batch_size)
        with self._transfers(transfer, pairs, is_list, callback, workers, write_options) as transfers:
            for exist, run in groupby(pairs, lambda pair: workers > 1 and bool(type_of(pair[0]))):
                if exist:
                    transfers.run(list(run), lambda source: type_of(source) == "directory")
                else:
                    transfers.run_in_order(list(run))

    @contextmanager
    def _transfers(self, transfer: Transfer, pairs: Pairs, is_list: bool, callback: Any, workers: int,
                   write_options: Optional[dict[str, Any]]) -> Iterator[Transfers]:
        """With `is_list`, the caller has chosen the order. `write_options` is None unless the targets are in the namespace."""
        plain = write_options is not None and write_options.get("mode") != "create" and "autocommit" not in write_options
        with self.transaction.in_order(pairs) if self._intrans else nullcontext():
            with Transfers(self._namespace, transfer, Progress(callback, len(pairs)), workers, plain and not self._intrans,
                           pairs[-1][1] if pairs and is_list else None) as transfers:
                yield transfers


def _local_type(path: str) -> str:
    return "directory" if os.path.isdir(path) else "file" if os.path.exists(path) else ""


def _returning(errors: tuple[type[Exception], ...], work: Callable[[Any], Any]) -> Callable[[Any], Any]:
    """Makes a function return these errors instead of raising them."""

    def attempt(item: Any) -> Any:
        try:
            return work(item)
        except errors as error:
            return error

    return attempt
