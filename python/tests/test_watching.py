"""Change feeds."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from cadastre_fsspec import CadastreFileSystem, PositionExpired
from conftest import Place, caching, fill


def test_existing_entries_are_followed_by_changes(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "a", "é 1")
    fs.create_feed(local.path)
    first = fs.watch(local.path, "existing")
    assert next(first)["path"] == f"{local.path}/a"
    resumed = fs.watch(local.path, first.position)
    assert next(resumed)["storeUri"] == fs.info(f"{local.path}/é 1")["storeUri"]
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(resumed.__next__)
        fs.rm(f"{local.path}/a")
    assert waiting.result()["change"] == "deleted"
    assert list(fs.watch(local.path, resumed.position, follow=False)) == []


def test_errors_name_their_cause(fs: CadastreFileSystem, local: Place) -> None:
    with pytest.raises(FileNotFoundError, match="No feed covers"):
        fs.watch(local.path)
    fs.create_feed(local.path, max_age="1h")
    position = fs.watch(local.path).position
    for wrong in ("", position[:-3]):
        with pytest.raises(ValueError, match="complete position"):
            fs.watch(local.path, wrong)
    fs.remove_feed(local.path)
    with pytest.raises(PositionExpired, match="List again"):
        fs.watch(local.path, position)


def test_invalidated_paths_are_synced(fs: CadastreFileSystem, place: Place) -> None:
    fill(fs, caching(fs, place), "d/old")
    assert fs.find(place.path) == [f"{place.path}/d/old"]
    place.store.pipe_file(f"{place.store_path}/d/new", b"1")
    assert fs.find(place.path) == [f"{place.path}/d/old"]
    fs.invalidate([f"{place.path}/d/absent-{number}" for number in range(1001)] + [f"cadastre://{place.path}/d/new"])
    assert fs.find(place.path) == [f"{place.path}/d/new", f"{place.path}/d/old"]
