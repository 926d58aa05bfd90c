"""The reads of a scope show the store as of its start, and share their syncs."""

from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest

from cadastre_fsspec import CadastreFileSystem
from conftest import Place, caching, fill, requests_of_master


@pytest.fixture
def fs(options: dict[str, Any]) -> CadastreFileSystem:
    return CadastreFileSystem(**options, skip_instance_cache=True)


def write(place: Place, name: str) -> None:
    place.store.pipe_file(f"{place.store_path}/{name}", b"much longer")


@pytest.mark.parametrize("is_cached", [False, True])
def test_a_scope_shows_every_earlier_change(fs: CadastreFileSystem, place: Place, is_cached: bool) -> None:
    fill(fs, caching(fs, place) if is_cached else place, "d/a")
    fs.find(place.path)
    write(place, "d/a")
    write(place, "d/b")
    with fs.scope():
        assert fs.size(place.path + "/d/a") == 11
        assert fs.glob(place.path + "/*/*") == [place.path + "/d/a", place.path + "/d/b"]


@pytest.mark.s3
def test_the_threads_of_a_scope_share_one_listing(fs: CadastreFileSystem, bucket: Place, options: dict[str, Any]) -> None:
    fill(fs, bucket, "d/a", "e/a")
    with fs.scope(), ThreadPoolExecutor(1) as engine:
        fs.find(bucket.path)
        before = requests_of_master(options)
        assert engine.submit(fs.ls, bucket.path + "/d", detail=False).result() == [bucket.path + "/d/a"]
        assert fs.du(bucket.path) == 6 and len(fs.glob(bucket.path + "/*/*")) == 2
        assert requests_of_master(options) == before


@pytest.mark.s3
def test_an_absence_is_confirmed_in_a_scope(fs: CadastreFileSystem, bucket: Place) -> None:
    fill(fs, bucket, "a")
    with fs.scope():
        fs.find(bucket.path)
        assert not fs.exists(bucket.path + "/out")
        write(bucket, "out/part")
        assert fs.exists(bucket.path + "/out")


@pytest.mark.s3
def test_a_pattern_is_synced_once(fs: CadastreFileSystem, bucket: Place, options: dict[str, Any]) -> None:
    fill(fs, bucket, "d/a", "e/a")
    write(bucket, "f/a")
    with fs.scope():
        matches = fs.glob(bucket.path + "/*/*")
        before = requests_of_master(options)
        assert len(matches) == 3 and fs.glob(bucket.path + "/*/*") == matches
        assert requests_of_master(options) == before


@pytest.mark.s3
def test_reads_are_exact_again_after_a_scope_and_in_a_newer_one(fs: CadastreFileSystem, bucket: Place) -> None:
    fill(fs, bucket, "a", "b")
    with fs.scope():
        fs.ls(bucket.path)
        write(bucket, "a")
        with fs.scope():
            assert fs.size(bucket.path + "/a") == 11
        fs.ls(bucket.path)
        write(bucket, "b")
        assert fs.size(bucket.path + "/b") == 1
    assert fs.size(bucket.path + "/b") == 11


@pytest.mark.s3
def test_changes_and_contents_are_exact_in_a_scope(fs: CadastreFileSystem, bucket: Place) -> None:
    fill(fs, bucket, "a")
    with fs.scope():
        fs.ls(bucket.path)
        for name in ("a", "b.tmp", "c"):
            write(bucket, name)
        assert fs.ls(bucket.path, detail=False) == [bucket.path + "/a"]
        fs.rm(bucket.path + "/*.tmp")
        with pytest.raises(FileExistsError):
            fs.open(bucket.path + "/c", "xb").close()
        assert fs.cat_file(bucket.path + "/a") == b"much longer"
    assert fs.ls(bucket.path, detail=False) == [bucket.path + "/a", bucket.path + "/c"]
