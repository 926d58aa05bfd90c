"""Paths, attributes, listings, deletes and moves."""

import errno
import glob
import pickle
from contextlib import nullcontext
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

import pytest

from cadastre_fsspec import CadastreFileSystem, StoreFile
from conftest import Place, files_in, fill

ODD_NAME = "day=1/a b+%41ü[0]"


def within(place: Place, names: Any) -> Any:
    return [f"{place.path}/{name}" for name in names] if isinstance(names, list) else f"{place.path}/{names}"


def test_a_file_with_an_odd_name_is_written_listed_read_and_deleted(fs: CadastreFileSystem, place: Place) -> None:
    name = f"{place.path}/{ODD_NAME}"
    fs.pipe_file(name, b"some bytes")
    assert fs.cat_file(name) == place.store.cat_file(f"{place.store_path}/{ODD_NAME}") == b"some bytes"
    assert fs.find(place.path) == fs.glob(place.path + "/*/a*") == [name]
    listed = fs.ls(f"cadastre://{place.path}/")
    assert [(entry["name"], entry["type"]) for entry in listed] == [(place.path + "/day=1", "directory")]
    fs.rm(name)
    assert fs.find(place.path) == []


def test_every_spelling_names_the_same_file(fs: CadastreFileSystem, local: Place) -> None:
    name = local.path + "/a"
    fs.touch(name)
    spellings: list[Any] = ["cadastre://" + name, "cadastre:" + name, "cadastre:/" + name, name[1:], name + "/", Path(name),
                            local.path + "/./a", local.path + "//a", local.path + "/b/../a"]
    assert {fs.info(spelling)["name"] for spelling in spellings} == {name}


def test_absent_paths(fs: CadastreFileSystem, local: Place) -> None:
    fs.touch(local.path + "/a")
    for name in ("nothing", "a/below", "x" * 300):
        assert not fs.exists(f"{local.path}/{name}")
        assert fs.glob(f"{local.path}/{name}/**") == fs.find(f"{local.path}/{name}") == []
    with pytest.raises(FileNotFoundError):
        fs.ls(local.path + "/nothing")


def test_times_are_reported(fs: CadastreFileSystem, local: Place) -> None:
    fs.touch(local.path + "/a")
    [entry] = fs.ls(local.path)
    assert entry["mtime"] == fs.info(entry["name"])["mtime"]
    assert entry["mtime"] == pytest.approx(Path(local.store_path, "a").stat().st_mtime, abs=0.002)
    assert fs.modified(entry["name"]) == datetime.fromtimestamp(entry["mtime"], timezone.utc)
    assert fs.created(entry["name"]) == datetime.fromisoformat(entry["created"].replace("Z", "+00:00"))


def test_ukey_changes_with_the_file_and_with_nothing_else(fs: CadastreFileSystem, place: Place) -> None:
    name = place.path + "/a"
    fs.pipe_file(name, b"old")
    before = fs.ukey(name), fs.checksum(name)
    fs.mkdir(place.path + "/unrelated")
    assert (fs.ukey(name), fs.checksum(name)) == before
    fs.pipe_file(name, b"new")
    assert fs.ukey(name) != before[0] and fs.checksum(name) != before[1]


@pytest.mark.parametrize("maxdepth, withdirs, expected", [
    (None, False, ["/a", "/d/b", "/d/e/c"]), (None, True, ["", "/a", "/d", "/d/b", "/d/e", "/d/e/c"]),
    (1, False, ["/a"]), (2, True, ["", "/a", "/d", "/d/b", "/d/e"])])
def test_find_follows_fsspec(fs: CadastreFileSystem, local: Place, maxdepth: Any, withdirs: bool, expected: list[str]) -> None:
    fill(fs, local, "a", "d/b", "d/e/c")
    assert fs.find(local.path, maxdepth, withdirs) == [local.path + name for name in expected]
    assert list(fs.find(local.path + "/a", maxdepth, withdirs, detail=True)) == [local.path + "/a"]


def test_find_takes_the_prefix_of_s3fs(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "a", "d/b", "d/c", "d[1]/x", "d1/x", "e")
    expected: dict[str, list[str]] = {"d": ["d/b", "d/c", "d1/x", "d[1]/x"], "d/b": ["d/b"], "d[1]/": ["d[1]/x"], "z": []}
    for prefix, names in expected.items():
        assert fs.find(local.path, prefix=prefix) == [f"{local.path}/{name}" for name in names]


def test_store_files_gives_uris_and_sizes(fs: CadastreFileSystem, place: Place) -> None:
    fill(fs, place, "d/1.parquet", "d/e/22.parquet", "d/_SUCCESS", "d/dir.parquet/x", ODD_NAME)
    root = fs.info(place.path)["storeUri"]

    def expected(*names: str) -> list[StoreFile]:
        return [StoreFile(f"{place.path}/{name}", f"{root}/{name}", len(name.encode())) for name in names]

    assert fs.store_files(f"cadastre://{place.path}/**/*.parquet") == expected("d/1.parquet", "d/e/22.parquet")
    assert fs.store_files(place.path + "/d/e") == expected("d/e/22.parquet")
    assert fs.store_files(f"{place.path}/{ODD_NAME}") == expected(ODD_NAME)
    assert fs.store_files(place.path + "/*.csv") == []
    with pytest.raises(FileNotFoundError):
        fs.store_files(place.path + "/nothing")


@pytest.mark.engines
def test_the_manuals_polars_example_has_partitions_and_no_unfinished_files(fs: CadastreFileSystem, local: Place) -> None:
    polars = pytest.importorskip("polars")
    for number, directory in enumerate(["day=1", "day=2", "_temporary/0/_temporary/attempt_0/day=2", ".spark-staging-0/day=2"]):
        polars.DataFrame({"id": [number]}).write_parquet(f"{local.store_path}/{directory}/a.parquet", mkdir=True)
    page = (Path(__file__).resolve().parents[2] / "docs/clients/python.md").read_text()
    *steps, query = page.split("import polars")[1].split("```")[0].replace("/lake/events", local.path).splitlines()
    names = {"fs": fs, "polars": polars}
    exec("\n".join(steps), names)
    assert sorted(eval(query, names).select("day", "id").rows()) == [(1, 0), (2, 1)]


def test_mkdir_without_parents_accepts_an_existing_directory_if_told_to(fs: CadastreFileSystem, local: Place) -> None:
    fs.mkdir(local.path, create_parents=False, exist_ok=True)
    fs.touch(local.path + "/a")
    with pytest.raises(FileExistsError):
        fs.mkdir(local.path + "/a", create_parents=False, exist_ok=True)


def test_rmdir_removes_only_an_empty_directory(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "d/a")
    with pytest.raises(NotADirectoryError):
        fs.rmdir(local.path + "/d/a")
    with pytest.raises(OSError) as raised:
        fs.rmdir(local.path + "/d")
    assert raised.value.errno == errno.ENOTEMPTY
    fs.rm_file(local.path + "/d/a")
    fs.rmdir(local.path + "/d")
    assert fs.ls(local.path) == []


def test_rm_deletes_no_more_than_it_is_told(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "d/e/moved", "d/e/other", "d2/a", "keep")
    with pytest.raises(OSError):
        fs.rm(local.path + "/d")
    with pytest.raises(OSError):
        fs.rm(local.path + "/d", recursive=True, maxdepth=1)
    with pytest.raises(FileNotFoundError):
        fs.rm(local.path + "/x*")
    fs.rm(local.path + "/d/e/mo*")
    assert list(files_in(fs, local)) == ["d/e/other", "d2/a", "keep"]
    fs.rm([local.path + "/d*", local.path + "/d/e"], recursive=True)
    assert fs.ls(local.path, detail=False) == [local.path + "/keep"]


@pytest.mark.parametrize("remove", [
    lambda fs, path: fs.rm(path), lambda fs, path: fs.rm(path, True, maxdepth=1), lambda fs, path: fs.mv(path, path[:-8] + "x")])
def test_a_repeated_rm_or_mv_does_not_take_the_name_for_a_pattern(fs: CadastreFileSystem, local: Place, remove: Any) -> None:
    fill(fs, local, "r[1].csv", "r1.csv")
    remove(fs, local.path + "/r[1].csv")
    with pytest.raises(FileNotFoundError):
        remove(fs, local.path + "/r[1].csv")
    assert set(files_in(fs, local)) - {"x"} == {"r1.csv"}


@pytest.mark.parametrize("name", ["r[12]", "r*", "r?"])
def test_rm_refuses_a_name_that_also_matches_other_files(fs: CadastreFileSystem, local: Place, name: str) -> None:
    fill(fs, local, name, "r1")
    with pytest.raises(ValueError, match="both a name and a pattern"):
        fs.rm(within(local, name))
    assert len(files_in(fs, local)) == 2
    fs.rm(fs.find(local.path))
    assert files_in(fs, local) == {}


@pytest.mark.s3  # Debian's fsspec does not understand the escapes.
def test_rm_takes_escaped_names_and_ranges(fs: CadastreFileSystem, bucket: Place) -> None:
    fill(fs, bucket, "r[12]", "r*", "r1", "r3", "r4")
    for pattern in (glob.escape("r[12]"), glob.escape("r*"), "r[3-4]"):
        fs.rm(within(bucket, pattern))
    assert list(files_in(fs, bucket)) == ["r1"]


def test_cat_copy_and_get_take_an_existing_name_literally(fs: CadastreFileSystem, local: Place, tmp_path: Path) -> None:
    fill(fs, local, "r[1]", "r1", "d[1]/a", "d1/a")
    assert fs.cat(local.path + "/r[1]") == b"r[1]"
    fs.get(local.path + "/r[1]", str(tmp_path / "got"))
    assert (tmp_path / "got").read_text() == "r[1]"
    fs.copy(local.path + "/r[1]", local.path + "/copy")
    fs.copy(local.path + "/d[1]", local.path + "/d1", recursive=True)
    assert {name: data for name, data in files_in(fs, local).items() if name != data} == {"copy": "r[1]", "d1/d[1]/a": "d[1]/a"}


def test_rm_of_a_list_continues_after_a_missing_path(fs: CadastreFileSystem, place: Place) -> None:
    fill(fs, place, "a", "keep", "z")
    with pytest.raises(FileNotFoundError, match="missing") if "file" in place.store.protocol else nullcontext():
        fs.rm(within(place, ["a", "missing", "none*", "z"]))
    assert list(files_in(fs, place)) == ["keep"]


@pytest.mark.parametrize("source, destination, more, moved", [
    ("a", "b", {}, {"a": "b"}),
    ("a", "a", {}, {}),
    ("a", "d", {}, {"a": "d/a"}),
    ("a", "new/", {}, {"a": "new/a"}),
    ("a", "new/deep/x", {}, {"a": "new/deep/x"}),
    ("d", "new", {}, {"d/1": "new/1", "d/e/2": "new/e/2"}),
    ("d", "t", {"recursive": True}, {"d/1": "t/d/1", "d/e/2": "t/d/e/2"}),
    ("d/", "t", {"recursive": True}, {"d/1": "t/1", "d/e/2": "t/e/2"}),
    ("d", "new", {"recursive": True, "maxdepth": 1}, {"d/1": "new/1"}),
    ("d/*", "t", {}, {"d/1": "t/1"}),
    ("d/**", "new", {"recursive": True}, {"d/1": "new/1", "d/e/2": "new/e/2"}),
    ("*/e/?", "new", {}, {"d/e/2": "new/d/e/2", "t/e/3": "new/t/e/3"}),
    (["a", "d/1"], "t", {}, {"a": "t/a", "d/1": "t/1"}),
    (["b", "a", "a"], ["c", "b", "b"], {}, {"b": "c", "a": "b"}),
    ("d/e/", "d", {"recursive": True}, {"d/e/2": "d/2"}),
    (["a", "d/1"], ["b", "x"], {}, {"a": "b", "d/1": "x"})])
def test_mv_follows_fsspec(
        fs: CadastreFileSystem, local: Place, source: Any, destination: Any, more: dict[str, Any], moved: dict[str, str]) -> None:
    names = ["a", "b", "d/1", "d/e/2", "t/e/3"]
    fill(fs, local, *names)
    fs.mv(within(local, source), within(local, destination), **more)
    assert files_in(fs, local) == {name: name for name in names if name not in moved} | {new: old for old, new in moved.items()}


def test_a_refused_mv_changes_nothing(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "a", "b")
    with pytest.raises(FileExistsError):
        fs.mv(local.path + "/a", local.path + "/b", overwrite=False)
    with pytest.raises(FileNotFoundError):
        fs.mv(local.path + "/nothing", local.path + "/new/x")
    with pytest.raises(ValueError):
        fs.mv([local.path + "/a", local.path + "/b"], [local.path + "/x"])
    with pytest.raises(OSError, match="not complete"), fs.open(local.path + "/c", "wb"):
        fs.mv(local.path + "/c", local.path + "/b")
    assert files_in(fs, local) == {"a": "a", "b": "b"} and len(fs.ls(local.path)) == 2


@pytest.mark.parametrize("source, destination", [
    (["d/x", "e/x"], "t"), (["d/x", "e/x"], ["e/x", "d/x"]), ("d/", ""), ("d/*", "")])
def test_mv_never_overwrites_one_of_its_sources(fs: CadastreFileSystem, local: Place, source: Any, destination: Any) -> None:
    names = ["d/d/x", "d/x", "e/x"]
    fill(fs, local, *names)
    with pytest.raises(ValueError, match="Nothing was moved"):
        fs.mv(within(local, source), within(local, destination), recursive=True)
    assert files_in(fs, local) == {name: name for name in names}


@pytest.mark.s3
def test_mv_between_mounts_copies(fs: CadastreFileSystem, local: Place, bucket: Place) -> None:
    fill(fs, local, "d/1", "d/e/2")
    fs.mv(local.path + "/d", bucket.path + "/new", recursive=True)
    assert files_in(fs, bucket) == {"new/1": "d/1", "new/e/2": "d/e/2"}
    assert fs.ls(local.path) == []


def test_a_pickled_file_system_works(fs: CadastreFileSystem) -> None:
    pickled = pickle.dumps(fs)
    CadastreFileSystem.clear_instance_cache()
    assert pickle.loads(pickled).isdir("/local")
