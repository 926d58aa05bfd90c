"""fsspec's listings cache is off by default. With it, this instance's own changes are still visible."""

from concurrent.futures import ThreadPoolExecutor
from typing import Any, Callable

import pytest

from cadastre_fsspec import CadastreFileSystem
from conftest import Place, fill


@pytest.fixture
def cached(options: dict[str, Any]) -> CadastreFileSystem:
    return CadastreFileSystem(**options, use_listings_cache=True, listings_expiry_time=None, skip_instance_cache=True)


def test_by_default_every_call_sees_other_clients(fs: CadastreFileSystem, cached: CadastreFileSystem, local: Place) -> None:
    assert fs.ls(local.path) == []
    cached.pipe_file(local.path + "/a", b"a")
    assert fs.size(local.path + "/a") == 1 and len(fs.ls(local.path)) == 1


def test_listed_files_are_read_without_a_call(fs: CadastreFileSystem, cached: CadastreFileSystem, place: Place,
                                              master_calls: list[str]) -> None:
    fill(fs, place, "d/a", "d/b")
    names = cached.find(place.path)
    master_calls.clear()
    assert [cached.cat_file(name) for name in names] == [b"d/a", b"d/b"]
    assert cached.ls(place.path + "/d", detail=False) == names and not cached.exists(place.path + "/d/c")
    assert master_calls == []


def test_another_clients_change_appears_after_a_refresh(fs: CadastreFileSystem, cached: CadastreFileSystem, local: Place) -> None:
    assert cached.ls(local.path) == []
    fs.pipe_file(local.path + "/a", b"a")
    assert cached.ls(local.path) == []
    assert len(cached.ls(local.path, refresh=True)) == 1
    fs.pipe_file(local.path + "/b", b"b")
    cached.invalidate_cache(local.path)
    assert cached.exists(local.path + "/b")


def test_own_changes_appear_at_once(fs: CadastreFileSystem, cached: CadastreFileSystem, place: Place) -> None:
    fill(fs, place, "d/a", "d/e/b")
    top = place.path
    changes: list[Callable[[], None]] = [
        lambda: cached.pipe({top + "/d/new/x": b"x", top + "/d/a": b"longer"}), lambda: cached.mv(top + "/d", top + "/f"),
        lambda: cached.rm([top + "/f/a", top + "/f/e/b"]), lambda: cached.rm(top + "/f", recursive=True)]
    for change in changes:
        before = cached.find(top, withdirs=True)
        change()
        for name in {*before, *fs.find(top, withdirs=True)}:
            assert cached.exists(name) == fs.exists(name)
            assert not fs.exists(name) or (cached.size(name), cached.ls(name, detail=False)) == (fs.size(name), fs.ls(name, False))


def test_the_writes_of_other_threads_appear_immediately(cached: CadastreFileSystem, local: Place) -> None:
    assert cached.ls(local.path) == []
    with ThreadPoolExecutor() as threads:
        threads.submit(lambda: CadastreFileSystem(**cached.storage_options).touch(local.path + "/a")).result()
    assert len(cached.ls(local.path)) == 1


def test_listings_expire_by_default(options: dict[str, Any]) -> None:
    assert CadastreFileSystem(**options, use_listings_cache=1).dircache.listings_expiry_time == 5


def test_a_cached_size_never_cuts_a_read(fs: CadastreFileSystem, cached: CadastreFileSystem, place: Place) -> None:
    fill(fs, place, "a")
    cached.ls(place.path)
    fs.pipe_file(place.path + "/a", b"longer")
    with pytest.raises(OSError, match="was listed with 1 bytes and has 6"):
        cached.cat_file(place.path + "/a", 0, cached.size(place.path + "/a"))
    assert cached.cat_file(place.path + "/a", 0, cached.size(place.path + "/a")) == b"longer"


@pytest.mark.parametrize("refresh", [lambda fs, path: fs.wait(path + "/d/new"), lambda fs, path: fs.find(path, refresh=True),
                                     lambda fs, path: fs.exists(path + "/d/new", refresh=True),
                                     lambda fs, path: fs.glob(path + "/*/*", refresh=True)])
def test_a_wait_and_a_refresh_drop_listings(fs: CadastreFileSystem, cached: CadastreFileSystem, local: Place, refresh: Any) -> None:
    fill(fs, local, "d/a")
    cached.find(local.path)
    fs.pipe_file(local.path + "/d/new", b"new")
    refresh(cached, local.path)
    assert cached.cat(local.path + "/d/new") == b"new"


def test_the_number_of_listings_is_limited(options: dict[str, Any], fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, *(f"{number}/a" for number in range(8)))
    small = CadastreFileSystem(**options, use_listings_cache=True, max_paths="2")
    assert len(small.find(local.path)) == 8 and len(small.dircache) == 2


def test_listings_expire(options: dict[str, Any], fs: CadastreFileSystem, local: Place) -> None:
    expiring = CadastreFileSystem(**options, use_listings_cache="true", listings_expiry_time="0.000001")
    assert expiring.ls(local.path) == []
    fs.pipe_file(local.path + "/a", b"a")
    assert len(expiring.ls(local.path)) == 1
