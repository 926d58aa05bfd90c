"""Programs that use the libraries on top of fsspec have the same results through `cadastre://` as through `s3://`."""

import multiprocessing
import pickle
import uuid
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any, Callable, NamedTuple

import fsspec
import pytest

from conftest import Place, needs_s3fs

pytestmark = [pytest.mark.s3, needs_s3fs("2026.9")]


class Dataset(NamedTuple):
    """How a library writes and reads a list of numbers. `read` also gets a directory for its own use."""

    write: Callable[[str, list[int]], Any]
    read: Callable[[str, Path], list[int]]


def write_keys(url: str, numbers: list[int]) -> None:
    fsspec.get_mapper(url).setitems({**{str(at): bytes([each]) for at, each in enumerate(numbers)}, "n": bytes([len(numbers)])})


def read_keys(url: str, scratch: Path) -> list[int]:
    mapper = pickle.loads(pickle.dumps(fsspec.get_mapper(url)))
    return [mapper.get(str(at), b"\0")[0] for at in range(mapper["n"][0])]


def read_cached(cache: str, url: str, scratch: Path) -> list[int]:
    def first_byte(name: object) -> int:
        with fsspec.open(f"{cache}::{url}/{name}", **{cache: {"cache_storage": str(scratch)}}) as file:
            return int(file.read()[0])

    return [first_byte(at) for at in range(first_byte("n"))]


def read_generic(url: str, scratch: Path) -> list[int]:
    fs = fsspec.filesystem("generic")
    return [fs.cat_file(f"{url}/{at}")[0] for at in range(fs.cat_file(url + "/n")[0])]


def write_paths(url: str, numbers: list[int]) -> None:
    from upath import UPath, registry

    registry.register_implementation("cadastre", "cadastre_fsspec.upaths.CadastrePath", clobber=True)  # As the wheel does.
    for name, number in (*enumerate(numbers), ("n", len(numbers))):
        (UPath(url) / str(name)).write_bytes(bytes([number]))


def read_paths(url: str, scratch: Path) -> list[int]:
    from upath import UPath

    top = pickle.loads(pickle.dumps(UPath(url)))
    return [(top / str(at)).read_bytes()[0] for at in range((top / "n").read_bytes()[0])]


def write_array(url: str, numbers: list[int]) -> None:
    import zarr

    zarr.create_array(url, shape=(len(numbers),), chunks=(1,), dtype="i4", overwrite=True)[:] = numbers


def read_array(url: str, scratch: Path) -> list[int]:
    import zarr

    return list(pickle.loads(pickle.dumps(zarr.open_array(url, mode="r")))[:])


def write_xarray(url: str, numbers: list[int]) -> None:
    import xarray

    xarray.Dataset({"v": ("x", numbers)}).to_zarr(url, mode="w", encoding={"v": {"chunks": (1,)}})


def read_xarray(url: str, scratch: Path) -> list[int]:
    import xarray

    return list(pickle.loads(pickle.dumps(xarray.open_zarr(url, chunks=None)))["v"].values)


each_library = pytest.mark.parametrize("dataset", [
    pytest.param(Dataset(write_keys, read_keys), id="mapper"), pytest.param(Dataset(write_keys, read_generic), id="generic"),
    *(pytest.param(Dataset(write_keys, partial(read_cached, name)), id=name)
      for name in ("simplecache", "filecache", "blockcache")),
    pytest.param(Dataset(write_paths, read_paths), id="universal_pathlib", marks=pytest.mark.libraries),
    pytest.param(Dataset(write_array, read_array), id="zarr", marks=pytest.mark.libraries),
    pytest.param(Dataset(write_xarray, read_xarray), id="xarray", marks=pytest.mark.libraries)])


@each_library
def test_threads_write_and_read(dataset: Dataset, url: str, tmp_path: Path) -> None:
    def round_trip(number: int) -> list[int]:
        dataset.write(f"{url}/{number}", [1, number])
        return dataset.read(f"{url}/{number}", tmp_path / str(number))

    with ThreadPoolExecutor(3) as threads:
        assert list(threads.map(round_trip, (2, 3, 4))) == [[1, 2], [1, 3], [1, 4]]


@each_library
def test_a_reader_gets_what_an_outside_writer_has_added(dataset: Dataset, url: str, bucket: Place, tmp_path: Path) -> None:
    dataset.write(url + "/data", [1, 2])
    fs, top = fsspec.url_to_fs(url)
    assert fs.find(top) and dataset.read(url + "/data", tmp_path / "before") == [1, 2]
    assert not fs.exists(top + "/data/2") and not fs.exists(top + "/data/c/2")  # The cluster remembers that.
    dataset.write(f"s3://{bucket.store_path}/data", [1, 2, 3, 4])
    assert dataset.read(url + "/data", tmp_path / "after") == [1, 2, 3, 4]


@each_library
def test_a_forked_worker_reads(dataset: Dataset, url: str, tmp_path: Path) -> None:
    dataset.write(url + "/data", [1, 2])
    with multiprocessing.get_context("fork").Pool(1) as workers:
        assert workers.apply_async(dataset.read, (url + "/data", tmp_path)).get(120) == [1, 2]


@each_library
@pytest.mark.parametrize("url", ["cadastre"], indirect=True)
def test_a_store_that_this_host_cannot_find_is_an_error(dataset: Dataset, url: str, tmp_path: Path,
                                                        monkeypatch: pytest.MonkeyPatch) -> None:
    """With s3fs, a library cannot tell that from a missing key."""
    from aiobotocore.client import AioBaseClient

    dataset.write(url + "/data", [1, 2])
    call, elsewhere = AioBaseClient._make_api_call, {"Bucket": uuid.uuid4().hex}
    monkeypatch.setattr(AioBaseClient, "_make_api_call", lambda self, name, arguments: call(self, name, arguments | elsewhere))
    with pytest.raises(OSError, match="this host does not find s3://"):
        dataset.read(url + "/data", tmp_path)


def test_rsync_mirrors_in_each_direction(url: str, tmp_path: Path) -> None:
    from fsspec.generic import rsync

    write_keys(url + "/a", [7, 8, 9])
    write_keys(str(tmp_path), [1, 2])
    rsync(str(tmp_path), url + "/a", delete_missing=True, update_cond="always")
    rsync(url + "/a", url + "/b")
    rsync(url + "/b", str(tmp_path / "back"))
    assert dict(fsspec.get_mapper(str(tmp_path / "back"))) == {"0": b"\1", "1": b"\2", "n": b"\2"}


@pytest.mark.parametrize("cache", ["simplecache", "filecache"])
def test_a_cache_writes_through(url: str, cache: str) -> None:
    with fsspec.open(f"{cache}::{url}/a", "wb") as file:
        file.write(b"a")
    assert fsspec.get_mapper(url)["a"] == b"a"
