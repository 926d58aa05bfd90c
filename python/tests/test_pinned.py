"""An object is opened without a HEAD, and the responses to its GETs verify its version."""

import pickle
from pathlib import Path
from typing import Any, Callable

import pytest

from cadastre_fsspec import CadastreFileSystem
from conftest import Place, S3Calls, fill, operations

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
    fill(fs, bucket, "old")
    before = fs.ukey(bucket.path + "/old")
    bucket.store.pipe_file(bucket.store_path + "/old", b"new")
    assert read(fs, bucket.path + "/old", tmp_path) == b"new"
    assert read is by_cat or fs.ukey(bucket.path + "/old") != before


@pytest.mark.parametrize("new", [b"", b"s", b"much longer"])
@pytest.mark.parametrize("offset", [0, 2, 4])
def test_no_read_at_a_listed_offset_returns_bytes_of_another_size(options: dict[str, Any], bucket: Place, new: bytes,
                                                                  offset: int) -> None:
    fs = CadastreFileSystem(**options, commit_wait=0)
    fill(fs, bucket, "data")
    bucket.store.pipe_file(bucket.store_path + "/data", new)
    with fs.open(bucket.path + "/data") as file, pytest.raises(OSError, match="was listed with 4 bytes"):
        file.seek(offset)
        file.read(2)


def test_a_deleted_object_fails_the_first_read(fs: CadastreFileSystem, bucket: Place) -> None:
    fill(fs, bucket, "a", "b")
    bucket.store.rm_file(bucket.store_path + "/a")
    with fs.open(bucket.path + "/a") as file, pytest.raises(FileNotFoundError):
        file.read()
    assert not fs.exists(bucket.path + "/a")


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
