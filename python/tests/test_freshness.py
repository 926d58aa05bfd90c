"""What the client shows and deletes after another program has changed the store."""

from pathlib import Path
from typing import Any

import pytest

from cadastre_fsspec import CadastreFileSystem
from conftest import Place, caching, fill
from test_absence import READS, Use

CHANGES = {"longer": b"much longer", "same size": b"new", "shorter": b"n", "empty": b""}


@pytest.mark.parametrize("new", CHANGES.values(), ids=CHANGES)
def test_by_default_each_read_shows_a_replaced_file(fs: CadastreFileSystem, place: Place, tmp_path: Path, new: bytes) -> None:
    reads: dict[str, Use] = READS | {
        "range": lambda fs, path, scratch: fs.cat_ranges([path], 0, 99)[0],
        "suffix": lambda fs, path, scratch: fs.cat_file(path, -99),
        "both ends negative": lambda fs, path, scratch: fs.cat_file(path, -99, -1) + new[-1:],
        "part": lambda fs, path, scratch: fs.open(path).read(99),
        "part without a cache": lambda fs, path, scratch: fs.open(path, cache_type="none").read(99),
        "size": lambda fs, path, scratch: new[:fs.size(path)].ljust(fs.size(path))}
    fill(fs, place, *(f"{number:03}" for number in range(len(reads))))
    for number, (name, read) in enumerate(reads.items()):
        path = f"{place.path}/{number:03}"
        assert fs.open(path).read() == path[-3:].encode()
        place.store.pipe_file(f"{place.store_path}/{number:03}", new)
        assert read(fs, path, tmp_path) == new, name


@pytest.mark.parametrize("is_loaded", [False, True])
def test_by_default_a_directory_is_never_read_as_a_file(fs: CadastreFileSystem, place: Place, tmp_path: Path,
                                                        is_loaded: bool) -> None:
    fill(fs, place, "kept", *("abcdef" if is_loaded else ""))
    for name in "abcdef":
        if is_loaded:
            place.store.rm_file(f"{place.store_path}/{name}")
        if "file" in place.store.protocol:
            place.store.mkdir(f"{place.store_path}/{name}")
        place.store.pipe_file(f"{place.store_path}/{name}/inside", b"x")
    reads: list[Any] = [fs.cat_file, fs.open, lambda path: fs.open(path, cache_type="none"),
                        lambda path: fs.cat_file(path, 0, 1)]
    for name, read in zip("abcd", reads):
        with pytest.raises(IsADirectoryError):
            read(f"{place.path}/{name}")
    fs.get_file(place.path + "/e", tmp_path / "e")
    fs.cp_file(place.path + "/f", place.path + "/copy")
    assert (tmp_path / "e").is_dir() and fs.isdir(place.path + "/copy")


@pytest.mark.parametrize("is_cached", [False, True])
def test_a_delete_includes_the_files_of_other_programs(fs: CadastreFileSystem, local: Place, is_cached: bool) -> None:
    fill(fs, caching(fs, local) if is_cached else local, "t/day=1/a")
    local.store.pipe_file(local.store_path + "/t/day=1/b", b"theirs")
    fs.rm(local.path + "/t", recursive=True)
    assert local.store.ls(local.store_path) == []


def test_a_table_log_is_compared_with_the_store_by_default(fs: CadastreFileSystem, local: Place, options: dict[str, Any]) -> None:
    fill(fs, caching(fs, local), "t/_delta_log/0.json", "plain/0.json")
    for directory in ("t/_delta_log", "plain"):
        local.store.pipe_file(f"{local.store_path}/{directory}/1.json", b"theirs")
    assert len(CadastreFileSystem(sync_tables=False, **options).ls(local.path + "/t/_delta_log")) == 1
    assert len(fs.ls(local.path + "/t/_delta_log")) == 2
    assert len(fs.ls(local.path + "/plain")) == 1
