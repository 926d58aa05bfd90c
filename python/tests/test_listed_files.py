"""A listing vouches for the statuses of its objects for a few seconds. It never answers a listing or an absence."""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Callable
from unittest.mock import Mock

import pytest

from cadastre_fsspec import CadastreFileSystem
from cadastre_fsspec.cluster.cache import ListedFiles
from conftest import Clock, Place, caching, fill, new_place, requests_of_master

pytestmark = pytest.mark.s3


@pytest.fixture
def fs(options: dict[str, Any], clock: Clock) -> CadastreFileSystem:
    return CadastreFileSystem(**options, commit_wait=0, skip_instance_cache=True)


def replace(place: Place, name: str) -> None:
    place.store.pipe_file(f"{place.store_path}/{name}", b"much longer")


@pytest.mark.parametrize("listing", [lambda fs, top: fs.ls(top + "/d"), lambda fs, top: fs.find(top),
                                     lambda fs, top: fs.glob(top + "/*/?"), lambda fs, top: list(fs.walk(top))])
def test_a_status_is_as_old_as_its_listing_and_no_older_than_five_seconds(fs: CadastreFileSystem, bucket: Place, clock: Clock,
                                                                          listing: Any) -> None:
    fill(fs, bucket, "d/a", "d/b")
    listing(fs, bucket.path)
    replace(bucket, "d/a")
    bucket.store.rm_file(bucket.store_path + "/d/b")
    clock.now += 4.9
    assert fs.size(bucket.path + "/d/a") == 3 and fs.exists(bucket.path + "/d/b")
    assert "unverified" not in fs.info(bucket.path + "/d/a")
    clock.now += 0.2
    assert fs.size(bucket.path + "/d/a") == 11 and not fs.exists(bucket.path + "/d/b")


def test_listings_absences_and_contents_are_current(fs: CadastreFileSystem, bucket: Place) -> None:
    fill(fs, bucket, "a", "b", "gone/c")
    fs.find(bucket.path)
    assert fs.exists(bucket.path + "/gone/c") and not fs.exists(bucket.path + "/new")
    for name in ("a", "b", "new"):
        replace(bucket, name)
    bucket.store.rm_file(bucket.store_path + "/gone/c")
    assert fs.exists(bucket.path + "/new") and fs.open(bucket.path + "/a").read(99) == b"much longer"
    assert fs.du(bucket.path, total=False) == {f"{bucket.path}/{name}": 11 for name in ("a", "b", "new")}
    assert not fs.exists(bucket.path + "/gone/c")


def test_a_listing_does_not_vouch_for_the_files_that_it_has_left_out(fs: CadastreFileSystem, bucket: Place) -> None:
    fill(fs, bucket, "a1", "b1")
    fs.glob(bucket.path + "/a*")
    replace(bucket, "b1")
    assert fs.size(bucket.path + "/b1") == 11


@pytest.mark.parametrize("mount, more", [("/local", {}), ("/bucket", {"use_listings_cache": "false"}),
                                         ("/bucket", {"listings_expiry_time": "0"}), ("/bucket", {"max_paths": "1"})])
def test_where_s3fs_would_ask_the_store_a_status_is_current(options: dict[str, Any], mount: str, more: dict[str, Any]) -> None:
    fs = CadastreFileSystem(**options, **more, skip_instance_cache=True)
    fill(fs, place := new_place(fs, mount), "d/a", "e/a")
    fs.find(place.path)
    assert fs.size(place.path + "/d/a") == 3
    replace(place, "d/a")
    assert fs.size(place.path + "/d/a") == 11


@pytest.mark.parametrize("refresh", [
    lambda fs, top: fs.wait(top + "/d/b"), lambda fs, top: fs.find(top), lambda fs, top: fs.info(top + "/d/a", refresh=True),
    lambda fs, top: fs.invalidate_cache(top), lambda fs, top: fs.invalidate_cache(), lambda fs, top: fs.touch(top + "/d/c"),
    lambda fs, top: fs.invalidate(top, recursive=True)])
def test_a_refresh_or_a_write_beside_it_makes_a_status_current(fs: CadastreFileSystem, bucket: Place, refresh: Any) -> None:
    fill(fs, bucket, "d/a", "d/b")
    fs.find(bucket.path)
    assert fs.size(bucket.path + "/d/a") == 3
    replace(bucket, "d/a")
    refresh(fs, bucket.path)
    assert fs.size(bucket.path + "/d/a") == 11


def test_the_changes_of_all_threads_appear_immediately(fs: CadastreFileSystem, bucket: Place, options: dict[str, Any]) -> None:
    fill(fs, bucket, "d/a", "d/e/b")
    top, other = bucket.path, CadastreFileSystem(**options, use_listings_cache=False)
    changes: list[Callable[[], None]] = [
        lambda: other.pipe(top + "/d/a", b"longer"), lambda: other.mv(top + "/d", top + "/f"),
        lambda: other.rm(top + "/f/a"), lambda: fs.rm(top + "/f", recursive=True)]
    for change in changes:
        before = [name for name in fs.find(top) if fs.exists(name)]
        with ThreadPoolExecutor() as threads:
            threads.submit(change).result()
        for name in before:
            assert (fs.exists(name) and fs.size(name)) == (other.exists(name) and other.size(name))


@pytest.mark.parametrize("is_cached", [False, True])
@pytest.mark.parametrize("read", [lambda fs, path, size: fs.cat_file(path, 0, size),
                                  lambda fs, path, size: fs.open(path).read(size),
                                  lambda fs, path, size: fs.open(path, cache_type="none").read(size)])
def test_an_outdated_size_never_cuts_a_read(fs: CadastreFileSystem, bucket: Place, read: Any, is_cached: bool) -> None:
    fill(fs, caching(fs, bucket) if is_cached else bucket, "a")
    [path] = fs.find(bucket.path)
    replace(bucket, "a")
    with pytest.raises(OSError, match="was listed with 1 bytes and has 11"):
        read(fs, path, fs.size(path))
    assert read(fs, path, fs.size(path)) == b"much longer"


def test_repeated_statuses_take_one_call(fs: CadastreFileSystem, bucket: Place, master_calls: list[str]) -> None:
    fill(fs, bucket, "a")
    [path] = fs.find(bucket.path)
    master_calls.clear()
    assert fs.exists(path) and fs.isfile(path) and fs.size(path) == 1
    assert master_calls == ["status"]


def test_a_read_checks_the_permissions_again(fs: CadastreFileSystem, bucket: Place, options: dict[str, Any]) -> None:
    fill(fs, bucket, "d/a")
    as_bob: dict[str, Any] = options | {"user": "bob"}
    bob = CadastreFileSystem(**as_bob, skip_instance_cache=True)
    [path] = bob.find(bucket.path)
    assert bob.size(path) == 3
    with pytest.MonkeyPatch.context() as elsewhere:  # Another process would not tell this one.
        elsewhere.setattr(ListedFiles, "invalidate", lambda *arguments, **keywords: None)
        fs._namespace.change("attributes", path=bucket.path + "/d", mode="0700")
    with pytest.raises(PermissionError):
        bob.cat_file(path)


def test_open_has_the_current_size_of_a_listed_object(fs: CadastreFileSystem, bucket: Place) -> None:
    old = bytes(5 << 20)
    bucket.store.pipe_file(bucket.store_path + "/a", old)
    [path] = fs.find(bucket.path)
    bucket.store.pipe_file(bucket.store_path + "/a", old + b"new")
    assert fs.read_block(path, len(old), 100) == b"new"


def test_a_listing_answers_which_names_are_directories(fs: CadastreFileSystem, bucket: Place, clock: Clock,
                                                       master_calls: list[str]) -> None:
    replace(bucket, "d/a")
    [path] = fs.ls(bucket.path, detail=False)
    master_calls.clear()
    assert fs.isdir(path) and not fs.isfile(path) and "status" not in master_calls
    bucket.store.rm_file(bucket.store_path + "/d/a")
    bucket.store.pipe_file(bucket.store_path + "/d", b"file")
    clock.now += 5.1
    assert fs.isfile(path)


def test_a_listed_file_that_has_become_a_directory_is_downloaded(fs: CadastreFileSystem, bucket: Place, tmp_path: Path) -> None:
    bucket.store.pipe_file(bucket.store_path + "/x", b"file")
    fs.ls(bucket.path)
    bucket.store.rm_file(bucket.store_path + "/x")
    replace(bucket, "x/y")
    fs.get(bucket.path + "/x", str(tmp_path / "x"), recursive=True)
    assert (tmp_path / "x/y").read_bytes() == b"much longer"


def test_concurrent_statuses_share_one_new_listing(fs: CadastreFileSystem, bucket: Place, clock: Clock,
                                                   master_calls: list[str]) -> None:
    fill(fs, bucket, *(f"{number}/a" for number in range(8)))
    paths = fs.find(bucket.path)
    clock.now += 6
    master_calls.clear()
    with ThreadPoolExecutor(8) as threads:
        assert list(threads.map(fs.size, paths)) == [3] * 8
    assert master_calls.count("list") == 1


@pytest.mark.parametrize("pattern", ["/a*/*", "/*/x/*"])
def test_a_subtree_that_a_pattern_has_skipped_is_not_listed_later(fs: CadastreFileSystem, bucket: Place, clock: Clock,
                                                                  monkeypatch: pytest.MonkeyPatch, pattern: str) -> None:
    bucket.store.pipe({f"{bucket.store_path}/{name}": b"x" for name in ("a1/f", "a2/f", "b/x/f", "c/x/f", "c/huge/f")})
    paths = fs.glob(bucket.path + pattern)
    clock.now += 6
    monkeypatch.setattr(fs._namespace, "children", children := Mock(wraps=fs._namespace.children))
    assert len(paths) == 2 and all(map(fs.isfile, paths))
    assert [call.args[0] for call in children.call_args_list] == [path.rpartition("/")[0] for path in paths]


def test_large_listings_are_repeated_only_when_smaller_steps_have_cost_as_much(
        fs: CadastreFileSystem, bucket: Place, clock: Clock, master_calls: list[str], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("cadastre_fsspec.cluster.cache.PAGE_KEYS", 2)
    fill(fs, bucket, *(f"{number}/a" for number in range(8)), *(f"large/{number}" for number in range(6)))
    paths = fs.find(bucket.path)  # It has 7 pages, and `large` has 3.
    clock.now += 6
    listings = []
    for path in paths[8:] + paths[:8]:
        master_calls.clear()
        assert fs.isfile(path) and fs.size(path)
        listings.append(master_calls.count("list"))
    assert listings == [0, 0, 1, 0, 0, 0] + [1, 1, 1, 1, 0, 0, 0, 0]


def test_a_path_that_is_cached_is_not_listed_again(fs: CadastreFileSystem, bucket: Place, clock: Clock, master_calls: list[str],
                                                   options: dict[str, Any]) -> None:
    fill(fs, caching(fs, bucket), "a")
    [path] = fs.find(bucket.path)
    clock.now += 6
    master_calls.clear()
    before = requests_of_master(options)
    assert fs.size(path) == 1
    assert master_calls == ["status"] and requests_of_master(options) == before
