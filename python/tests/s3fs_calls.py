"""The calls that test_s3fs_interface.py makes on both file systems. In a path, R is the remote directory and L a local one."""

from datetime import datetime
from pathlib import PurePosixPath
from typing import Any, Callable, NamedTuple
from urllib.request import urlopen

from fsspec.callbacks import Callback

PART = 5 << 20
LARGE = bytes(range(256)) * (2 * PART // 256 + 1)
REMOTE = {"a.csv": b"1,2\n3,4\n5,6\n", "b.csv": b"b", "d/c.txt": b"caf\xe9\r\n", "d/e/f": b"f"}
LOCAL = {"page.html": b"<p>", "t/x.json": b"{}", "t/u/y.png": b"y"}
HEADERS = {"ContentType": "text/x-mine", "CacheControl": "no-cache", "Metadata": {"key": "value"}}


class Call(NamedTuple):
    """`view` reduces a result to the part that must be equal. `form` converts each argument that has paths."""

    method: str
    arguments: dict[str, Any]
    view: Callable[[Any], Any]
    form: Callable[[Any], Any] = lambda paths: paths
    name: str = ""


def read(method: str, view: Callable[[Any], Any] = lambda result: result, **arguments: Any) -> Call:
    return Call(method, arguments, view)


def change(method: str, **arguments: Any) -> Call:
    """s3fs returns the store's response from some changes."""
    return Call(method, arguments, lambda result: None)


def contents(file: Any) -> Any:
    with file:
        return file.read(), file.seek(0, 2)


def writing(data: Any) -> Callable[[Any], Any]:
    def write(file: Any) -> Any:
        with file:
            written = file.write(data)
        if not getattr(file, "autocommit", True):
            file.commit()
        return written

    return write


def is_recent(time: datetime) -> bool:
    return abs((datetime.now(time.tzinfo) - time).total_seconds()) < 3600


def walked(steps: Any) -> Any:
    return [(top, sorted(directories), sorted(files)) for top, directories, files in steps]


A, B, C, TWO = "R/a.csv", "R/b.csv", "R/d/c.txt", ["R/a.csv", "R/b.csv"]
READS = [
    read("cat", path=A), read("cat", path="R/*.csv"), read("cat", path=TWO, batch_size=1), read("cat", path="R/none"),
    read("cat", path="R/d", recursive=True, on_error="omit"), read("cat", path=[A, "R/none"], on_error="return"),
    read("cat_file", path=A, start=2, end=-3), read("cat_file", path=A, chunksize=5, max_concurrency=2),
    read("cat_file", path=A, start=-4, chunksize=5), read("cat_ranges", paths=TWO, starts=0, ends=1, max_gap=1),
    read("cat_ranges", paths=[A, "R/none"], starts=[1, 0], ends=[3, 1], on_error="return", batch_size=1),
    read("checksum", type, path=A, refresh=True), read("ukey", type, path=A),
    *(read(name, path="R/d", total=total, maxdepth=1) for name in ("du", "disk_usage") for total in (True, False)),
    read("du", path="R/d", withdirs=True),
    *(read(name, path=path) for name in ("exists", "lexists", "isdir", "isfile", "info", "stat", "size")
      for path in (A, "R/d", "R/none")),
    read("info", lambda entry: entry["ETag"], path=A, refresh=True), read("modified", is_recent, path=A, refresh=True),
    read("expand_path", path="R/d", recursive=True, maxdepth=1), read("expand_path", path=["R/*.csv"], assume_literal=True),
    read("find", path="R/d", maxdepth=1, withdirs=True, detail=True), read("find", path="R/", prefix="d/"),
    read("glob", path="R/**/*.*", maxdepth=2), read("head", path=A, size=3), read("tail", path=A, size=3),
    read("get_mapper", dict, root="R/d", check=True, create=True, missing_exceptions=(FileNotFoundError,)),
    read("invalidate_cache", path="R/d"), read("ls", sorted, path="R/d", detail=False, refresh=True),
    read("ls", path=A, detail=True), read("ls", path="R/none"), read("listdir", path="R/d/e", detail=True),
    read("open", contents, path=A, block_size=4, cache_type="blockcache", cache_options={"maxblocks": 2}, fill_cache=False),
    read("open", contents, path=A, size=12), read("open", contents, path=A, requester_pays=False), read("open", path="R/none"),
    *(read("open", contents, path=A, cache_type=kind) for kind in ("none", "all", "bytes", "first", "mmap", "background")),
    read("read_block", fn=A, offset=1, length=5, delimiter=b"\n"), read("read_bytes", path=A, start=1, end=2),
    read("read_text", path=C, encoding="ascii", errors="replace", newline=""),
    read("sign", lambda url: urlopen(url).read(), path=A, expiration=60), read("sizes", paths=TWO, batch_size=1),
    read("tree", lambda text: text.splitlines()[1:], path="R/d", recursion_limit=2, max_display=5, display_size=True, prefix="",
         is_last=True, first=True, indent_size=2),
    read("unstrip_protocol", lambda url: url.partition("://")[2], name=A),
    read("walk", walked, path="R/d", maxdepth=2, topdown=True), read("walk", walked, path="R/none", on_error="raise"),
]
CHANGES = [
    change("copy", path1="R/d", path2="R/n", recursive=True, maxdepth=1, on_error="ignore", batch_size=2),
    change("copy", path1="R/none", path2="R/n"), change("cp_file", path1=A, path2="R/n", preserve_etag=True),
    change("cp_file", path1=A, path2="R/n", MetadataDirective="REPLACE", **HEADERS),
    *(change(name, path1=A, path2="R/n") for name in ("cp", "move", "rename")),
    change("mv", path1="R/d/", path2="R/n/", recursive=True, maxdepth=2),
    *(change(name, path="R/d/e", recursive=True, maxdepth=1) for name in ("rm", "delete")), change("rm_file", path=A),
    change("get", rpath="R/d", lpath="L/n", recursive=True, maxdepth=1, callback=Callback),
    change("download", rpath="R/d", lpath="L/n", recursive=True), change("upload", lpath="L/t", rpath="R/n", recursive=True),
    change("get_file", rpath=A, lpath="L/n", callback=Callback, chunksize=5, max_concurrency=2),
    change("get_file", rpath=A, lpath="L/n", chunksize=5, max_concurrency=-1),
    *(change(name, path="R/n/m", create_parents=True) for name in ("mkdir", "makedir")),
    *(change(name, path="R/d", exist_ok=True) for name in ("makedirs", "mkdirs")),
    read("open", writing("text"), path="R/n.bz2", mode="w", compression="infer", **HEADERS),
    read("open", writing(LARGE), path="R/n", mode="wb", block_size=PART, acl="private", autocommit=False),
    change("pipe", path="R/n", value=b"n", **HEADERS), change("pipe", path={"R/n": b"n", "R/m": b"m"}, batch_size=1),
    *(change("pipe_file", path="R/n", data=data) for data in (b"", "é", bytearray(b"n"))),
    change("pipe_file", path="R/n", data=LARGE, chunksize=PART, max_concurrency=2, mode="overwrite", **HEADERS),
    change("put", lpath="L/t", rpath="R/n", recursive=True, maxdepth=1, callback=Callback, batch_size=2),
    change("put_file", lpath="L/page.html", rpath=A), change("put_file", lpath="L/page.html", rpath=A, mode="overwrite", **HEADERS),
    change("put_file", lpath="L/large.pdf", rpath="R/n", callback=Callback, chunksize=PART, max_concurrency=2),
    change("touch", path=A, truncate=True, data=b"ignored"), change("touch", path="R/n", **HEADERS),
    change("write_bytes", path="R/n", value=b"n"),
    change("write_text", path="R/n", value="é€\n", encoding="latin-1", errors="replace", newline="\r\n"),
]

COLLECTIONS: dict[str, Callable[[list[str]], Any]] = {
    "tuple": tuple, "set": set, "iterator": iter, "keys": lambda paths: dict.fromkeys(paths).keys(),
    "list of PurePath": lambda paths: list(map(PurePosixPath, paths))}
WITH_LISTS = [read("cat", path=TWO), read("expand_path", path=TWO), read("sizes", sorted, paths=TWO), change("rm", path=TWO),
              change("copy", path1=TWO, path2="R/d/"), change("mv", path1=TWO, path2="R/d/"),
              change("get", rpath=TWO, lpath="L/t/"), change("put", lpath=["L/page.html", "L/t/x.json"], rpath="R/d/")]
WITH_PATHS = [read("cat", path=A), read("info", path=A), read("find", path="R/d"), read("open", contents, path=A),
              change("rm", path=A), change("pipe", path=A, value=b"n"), change("put", lpath="L/page.html", rpath="R/n"),
              change("get", rpath=A, lpath="L/n"), change("copy", path1=A, path2="R/n"), change("mv", path1=A, path2="R/n")]


def only_lists(convert: Callable[[list[str]], Any]) -> Callable[[Any], Any]:
    return lambda paths: convert(paths) if isinstance(paths, list) else paths


FORMS = [*(call._replace(form=only_lists(convert), name=name) for call in WITH_LISTS for name, convert in COLLECTIONS.items()),
         *(call._replace(form=PurePosixPath, name="PurePath") for call in WITH_PATHS)]

# These use the file system itself. Each key names the methods and parameters that its function covers.
SESSIONS: dict[str, Callable[[Any, str], Any]] = {
    "to_json(include_password) from_json(blob)": lambda fs, top: fs.from_json(blob=fs.to_json(include_password=True)).du(top),
    "to_dict(include_password) from_dict(dct)": lambda fs, top: fs.from_dict(dct=fs.to_dict(include_password=True)).du(top),
    "clear_instance_cache() current()": lambda fs, top: (fs.clear_instance_cache(), type(fs)(**fs.storage_options) is fs.current()),
    "start_transaction() end_transaction()": lambda fs, top: (
        fs.start_transaction(), fs.write_text(top + "/n", "n"), fs.exists(top + "/n"), fs.end_transaction())[2],
}
