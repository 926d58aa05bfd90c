"""`open` checks an object with as few requests as possible, and the responses to its GETs verify its version."""

import pickle
from pathlib import Path
from typing import Any, Callable

import pytest

from cadastre_fsspec import CadastreFileSystem
from conftest import Place, S3Calls, caching, fill, operations

pytestmark = pytest.mark.s3
Read = Callable[[CadastreFileSystem, str, Path], bytes]


def by_open(fs: CadastreFileSystem, name: str, scratch: Path) -> bytes:
    with fs.open(name) as file:
        return bytes(file.read(file.size))


def by_get(fs: CadastreFileSystem, name: str, scratch: Path) -> bytes:
    fs.get_file(name, str(scratch / "copy"))
    return (scratch / "copy").read_bytes()


def by_cat(fs: CadastreFileSystem, name: str, scratch: Path) -> bytes:
    return fs.cat_file(name)


def by_negative_range(fs: CadastreFileSystem, name: str, scratch: Path) -> bytes:
    return fs.cat_file(name, -100)


READS = [by_open, by_get, by_cat, by_negative_range]


@pytest.fixture
def ignoring_conditions(monkeypatch: pytest.MonkeyPatch) -> None:
    from aiobotocore.client import AioBaseClient

    call = AioBaseClient._make_api_call
    monkeypatch.setattr(AioBaseClient, "_make_api_call", lambda self, operation, arguments: call(
        self, operation, {name: value for name, value in arguments.items() if name != "IfMatch"}))


@pytest.mark.parametrize("read", READS)
def test_a_read_is_one_request_to_each_side(fs: CadastreFileSystem, bucket: Place, s3_calls: S3Calls, master_calls: list[str],
                                            tmp_path: Path, read: Read) -> None:
    fill(fs, bucket, "data")
    s3_calls.clear()
    master_calls.clear()
    assert read(fs, bucket.path + "/data", tmp_path) == b"data"
    assert operations(s3_calls) == {"GetObject": 1}
    assert [route for route in master_calls if route != "mounts"] == ["status"]


@pytest.mark.parametrize("read", READS)
def test_an_object_that_was_replaced_by_one_of_its_size_is_read_and_refreshed(fs: CadastreFileSystem, bucket: Place,
                                                                              tmp_path: Path, read: Read) -> None:
    fill(fs, caching(fs, bucket), "old")
    before = fs.ukey(bucket.path + "/old")
    bucket.store.pipe_file(bucket.store_path + "/old", b"new")
    assert read(fs, bucket.path + "/old", tmp_path) == b"new"
    assert read is by_cat or fs.ukey(bucket.path + "/old") != before


@pytest.mark.parametrize("new", [b"", b"s", b"much longer"])
@pytest.mark.parametrize("offset", [0, 2, 4])
def test_no_read_at_a_listed_offset_returns_bytes_of_another_size(options: dict[str, Any], bucket: Place, new: bytes,
                                                                  offset: int) -> None:
    fs = CadastreFileSystem(**options, commit_wait=0)
    fill(fs, caching(fs, bucket), "data")
    bucket.store.pipe_file(bucket.store_path + "/data", new)
    with pytest.raises(OSError, match="was listed with 4 bytes"), fs.open(bucket.path + "/data") as file:
        file.seek(offset)
        file.read(2)


each_check = pytest.mark.parametrize("name, how", [
    ("small", {}), ("large", {"block_size": 2}), ("large.parquet", {"block_size": 2}), ("exact", {"cache_type": "none"})])


@each_check
def test_a_deleted_object_fails_to_open(fs: CadastreFileSystem, bucket: Place, name: str, how: dict[str, Any]) -> None:
    fill(fs, bucket, name, "b")
    bucket.store.rm_file(f"{bucket.store_path}/{name}")
    with pytest.raises(FileNotFoundError):
        fs.open(f"{bucket.path}/{name}", **how)
    assert not fs.exists(f"{bucket.path}/{name}")


@each_check
def test_a_seek_never_finds_the_end_of_an_older_version(options: dict[str, Any], bucket: Place, name: str,
                                                        how: dict[str, Any]) -> None:
    fs = CadastreFileSystem(**options, commit_wait=0)
    fill(fs, caching(fs, bucket), name)
    bucket.store.pipe_file(f"{bucket.store_path}/{name}", bytes(100))
    with pytest.raises(OSError, match="was replaced in its store"):
        fs.open(f"{bucket.path}/{name}", **how).seek(0, 2)
    assert fs.open(f"{bucket.path}/{name}", **how).seek(0, 2) == 100


def test_after_isfile_a_parquet_file_is_checked_by_its_first_read(fs: CadastreFileSystem, bucket: Place,
                                                                  monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("cadastre_fsspec.drivers.opening._TRUSTED_SECONDS", 3600)
    fill(fs, caching(fs, bucket), "a.parquet", "b")
    bucket.store.rm_file(bucket.store_path + "/a.parquet")
    assert fs.isfile(bucket.path + "/a.parquet")
    with fs.open(bucket.path + "/a.parquet") as file, pytest.raises(FileNotFoundError):
        file.read()


def test_the_footer_of_a_large_parquet_file_is_its_check(fs: CadastreFileSystem, bucket: Place, s3_calls: S3Calls) -> None:
    fs.pipe_file(bucket.path + "/a.parquet", b"start" + bytes(5 << 20) + b"end")
    s3_calls.clear()
    with fs.open(bucket.path + "/a.parquet") as file:
        file.seek(-3, 2)
        assert (file.read(), operations(s3_calls)) == (b"end", {"GetObject": 1})
        file.seek(0)
        assert file.read(5) == b"start"


@each_check
@pytest.mark.parametrize("seconds, requests", [(3600, 1), (0, 3)])
def test_a_version_that_was_just_verified_needs_no_further_check(
        fs: CadastreFileSystem, bucket: Place, s3_calls: S3Calls, monkeypatch: pytest.MonkeyPatch, seconds: int, requests: int,
        name: str, how: dict[str, Any]) -> None:
    monkeypatch.setattr("cadastre_fsspec.drivers.opening._TRUSTED_SECONDS", seconds)
    fill(fs, caching(fs, bucket), name)
    s3_calls.clear()
    for _ in range(3):
        fs.open(f"{bucket.path}/{name}", **how).close()
    assert len(s3_calls) == requests


@each_check
def test_a_pickled_file_keeps_its_version(fs: CadastreFileSystem, bucket: Place, s3_calls: S3Calls, name: str,
                                          how: dict[str, Any]) -> None:
    fill(fs, bucket, name)
    with fs.open(f"{bucket.path}/{name}", **how) as file:
        s3_calls.clear()
        copy = pickle.loads(pickle.dumps(file))
        assert copy.cache.name == file.cache.name and not s3_calls
    bucket.store.pipe_file(f"{bucket.store_path}/{name}", name.upper().encode())
    with pytest.raises(OSError, match="no longer exists"):
        copy.read()


@pytest.mark.parametrize("read", READS)
def test_the_error_names_a_deleted_object(fs: CadastreFileSystem, bucket: Place, tmp_path: Path, read: Read) -> None:
    fill(fs, bucket, "deleted", "other")
    bucket.store.rm_file(bucket.store_path + "/deleted")
    with pytest.raises(FileNotFoundError, match="/deleted"):
        read(fs, bucket.path + "/deleted", tmp_path)


@pytest.mark.usefixtures("ignoring_conditions")
def test_versions_are_not_mixed_in_a_store_that_ignores_conditions(fs: CadastreFileSystem, bucket: Place) -> None:
    fill(fs, bucket, "old old")
    with fs.open(bucket.path + "/old old", cache_type="none") as file:
        assert file.read(3) == b"old"
        bucket.store.pipe_file(bucket.store_path + "/old old", b"new new")
        with pytest.raises(OSError, match="no longer exists"):
            file.read()


def test_an_open_file_can_be_pickled(fs: CadastreFileSystem, bucket: Place) -> None:
    fill(fs, bucket, "data")
    with fs.open(bucket.path + "/data") as file:
        file.seek(2)
        assert pickle.loads(pickle.dumps(file)).read() == b"ta"
        assert file.details["ETag"]
