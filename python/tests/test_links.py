"""Symbolic links on a local mount."""

from pathlib import Path
from typing import Any, Callable

import pytest

from cadastre_fsspec import CadastreFileSystem
from conftest import Place, fill


def link(fs: CadastreFileSystem, local: Place, name: str, target: str) -> str:
    Path(local.store_path, name).symlink_to(target)
    fill(fs, local)
    return f"{local.path}/{name}"


def test_a_link_to_a_file_is_listed_and_read_as_that_file(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "t/a", "target")
    name = link(fs, local, "t/b", "../target")
    for entry in (fs.info(name), fs.ls(local.path + "/t")[1], fs.find(local.path, detail=True)[name]):
        assert (entry["type"], entry["size"], entry["islink"]) == ("file", 6, True)
    assert [file.size for file in fs.store_files(local.path + "/t/*")] == [3, 6]
    assert fs.isfile(name) and fs.cat(name) == b"target" and fs.cat_file(name, -2) == b"et"
    fs.rm(name)
    assert fs.cat(local.path + "/target") == b"target"


def test_the_files_behind_a_link_to_a_directory_are_not_left_out_silently(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "d/e/a")
    name = link(fs, local, "link", "d")
    calls: list[tuple[Callable[[str], Any], str]] = [
        (fs.ls, name), (fs.find, name), (fs.glob, name + "/*/a"), (fs.glob, name + "/e/*"), (fs.cat_file, name),
        (fs.store_files, local.path)]
    for call, path in calls:
        with pytest.raises(OSError, match="link to a directory"):
            call(path)
    fs.rm(name, recursive=True)
    assert fs.find(local.path) == [local.path + "/d/e/a"]


def test_a_link_without_a_target_is_listed_but_not_read(fs: CadastreFileSystem, local: Place) -> None:
    name = link(fs, local, "link", "nothing")
    assert [entry["type"] for entry in fs.ls(local.path)] == ["symlink"]
    for method in ("cat_file", "store_files"):
        with pytest.raises(OSError, match="target does not exist"):
            getattr(fs, method)(name)


@pytest.mark.engines
def test_pandas_reads_linked_files_and_refuses_linked_directories(fs: CadastreFileSystem, local: Place, tmp_path: Path) -> None:
    import pandas

    pandas.DataFrame({"id": [1]}).to_parquet(local.store_path + "/a.parquet")
    link(fs, local, "b.parquet", "a.parquet")
    assert len(pandas.read_parquet("cadastre://" + local.path, storage_options=fs.storage_options)) == 2
    link(fs, local, "more", str(tmp_path))
    with pytest.raises(OSError, match="link to a directory"):
        pandas.read_parquet("cadastre://" + local.path, storage_options=fs.storage_options)
