"""A file is reported as missing, or its name as taken, only if that is true in the store."""

import os
from pathlib import Path
from typing import Any, Callable

import fsspec
import pytest

from cadastre_fsspec import CadastreFileSystem
from conftest import Place, caching, files_in, fill, needs_s3fs

Use = Callable[[Any, str, Path], Any]
READS: dict[str, Use] = {
    "cat": lambda fs, path, scratch: fs.cat(path),
    "cat of many": lambda fs, path, scratch: fs.cat([path, path + "1", path + "2"], on_error="omit")[path],
    "recursive cat": lambda fs, path, scratch: fs.cat(path, recursive=True),
    "range": lambda fs, path, scratch: fs.cat_ranges([path], 0, 9)[0],
    "open": lambda fs, path, scratch: fs.open(path).read(),
    "get": lambda fs, path, scratch: fs.get(path, str(scratch / "f")) or (scratch / "f").read_bytes(),
    "copy": lambda fs, path, scratch: fs.copy(path, path + "2", recursive=True) or fs.cat(path + "2"),
    "mv": lambda fs, path, scratch: fs.mv(path, path + "2") or fs.cat(path + "2")}


@pytest.mark.parametrize("cached", [False, True])
@pytest.mark.parametrize("read", READS.values(), ids=READS)
def test_a_read_finds_a_file_that_only_the_store_has(options: dict[str, Any], place: Place, tmp_path: Path, read: Use,
                                                     cached: bool) -> None:
    fs = CadastreFileSystem(**options)
    fill(fs, caching(fs, place) if cached else place, "old")
    assert len(fs.ls(place.path)) == 1 and not fs.exists(place.path + "/new")
    place.store.pipe_file(place.store_path + "/new", b"new")
    assert read(fs, place.path + "/new", tmp_path) == b"new"


@pytest.mark.parametrize("method", ["exists", "isfile", "info"])
def test_a_chunk_of_zarr_is_looked_up_in_the_store_despite_a_cache(fs: CadastreFileSystem, place: Place, method: str) -> None:
    fill(fs, caching(fs, place), "old")
    for name in ("0.1", "plain"):
        assert not fs.exists(f"{place.path}/{name}")
        place.store.pipe_file(f"{place.store_path}/{name}", b"new")
    assert getattr(fs, method)(place.path + "/0.1") and not fs.exists(place.path + "/plain")


def test_a_delete_finds_a_file_that_only_the_store_has(fs: CadastreFileSystem, place: Place) -> None:
    fill(fs, caching(fs, place), "old", "kept")
    assert not fs.exists(place.path + "/new")
    place.store.pipe_file(place.store_path + "/new", b"new")
    fs.rm([place.path + "/old", place.path + "/new"])
    assert files_in(fs, place) == {"kept": "kept"}


def test_a_file_that_has_replaced_a_directory_is_read(fs: CadastreFileSystem, place: Place) -> None:
    fill(fs, caching(fs, place), "a/b", "kept")
    place.store.rm(place.store_path + "/a", recursive=True)
    place.store.pipe_file(place.store_path + "/a", b"new")
    assert fs.cat_file(place.path + "/a") == b"new"


def test_without_the_check_the_cluster_is_trusted(options: dict[str, Any], local: Place, master_calls: list[str]) -> None:
    fs = CadastreFileSystem(**options, absence_check="false")
    caching(fs, local)
    assert not fs.exists(local.path + "/new")
    local.store.pipe_file(local.store_path + "/new", b"new")
    master_calls.clear()
    with pytest.raises(FileNotFoundError):
        fs.cat_file(local.path + "/new")
    assert master_calls == ["status"]


@pytest.mark.parametrize("show", [lambda fs, top: fs.ls(top, refresh=True), lambda fs, top: fs.glob(top + "/*", refresh=True),
                                  lambda fs, top: fs.exists(top + "/new", refresh=True)])
def test_a_refresh_shows_the_store(fs: CadastreFileSystem, local: Place, show: Any) -> None:
    assert not show(fs, caching(fs, local).path)
    local.store.pipe_file(local.store_path + "/new", b"new")
    assert show(fs, local.path)


@needs_s3fs("2024.10")
@pytest.mark.parametrize("take", [lambda fs, top: fs.pipe_file(top + "/lock", b"", mode="create"),
                                  lambda fs, top: fs.mkdir(top + "/lock"),
                                  lambda fs, top: fs.mv(top + "/other", top + "/lock", overwrite=False)])
def test_a_name_that_another_program_has_released_can_be_taken(fs: CadastreFileSystem, place: Place, take: Any) -> None:
    fill(fs, caching(fs, place), "lock", "other")
    with pytest.raises(FileExistsError):
        take(fs, place.path)
    place.store.rm_file(place.store_path + "/lock")
    take(fs, place.path)
    assert place.store.exists(place.store_path + "/lock")


@pytest.mark.parametrize("name", ["cat", "open", "get", "copy"])
def test_a_disk_that_this_host_lacks_is_not_a_missing_file(fs: CadastreFileSystem, local: Place, tmp_path: Path,
                                                           monkeypatch: pytest.MonkeyPatch, name: str) -> None:
    fill(fs, local, "a")
    monkeypatch.setattr(fs._reader._drivers, "locate", lambda uri: (local.store, str(tmp_path / "unmounted/a")))
    with pytest.raises(OSError, match="this host does not find file://") as raised:
        READS[name](fs, local.path + "/a", tmp_path)
    assert not isinstance(raised.value, FileNotFoundError)


def test_a_recursive_copy_to_a_disk_that_this_host_lacks_fails(fs: CadastreFileSystem, local: Place,
                                                               monkeypatch: pytest.MonkeyPatch) -> None:
    fill(fs, local, "from/a")
    create = os.open
    monkeypatch.setattr(os, "open", lambda path, *more, **named: create(str(path).replace("/to/", "/unmounted/"), *more, **named))
    with pytest.raises(FileNotFoundError, match="unmounted"):
        fs.copy(local.path + "/from", local.path + "/to", recursive=True)


def test_a_mapper_is_cleared_of_keys_that_only_the_store_has(fs: CadastreFileSystem, place: Place) -> None:
    fill(fs, caching(fs, place), "m/old", "kept")
    place.store.pipe_file(place.store_path + "/m/new", b"new")
    fs.get_mapper(place.path + "/m").clear()
    assert files_in(fs, place) == {"kept": "kept"}


def test_a_refused_delete_of_a_mapper_is_raised_or_logged(fs: CadastreFileSystem, local: Place, options: dict[str, Any],
                                                          caplog: pytest.LogCaptureFixture) -> None:
    fill(fs, local, "m/old")
    stranger = dict(options, user="stranger")
    fsspec.get_mapper(f"cadastre://{local.path}/m", **stranger).clear()
    assert "rm has failed: Permission denied" in caplog.text
    mapper = CadastreFileSystem(**stranger).get_mapper(local.path + "/m")
    with pytest.raises(PermissionError):
        mapper.clear()
    with pytest.raises(PermissionError):
        mapper.pop("old")
