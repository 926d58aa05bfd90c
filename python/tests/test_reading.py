"""Reads fetch what was asked for, from the file that the store has now."""

from pathlib import Path
from typing import Any, Callable, Optional

import pytest

from cadastre_fsspec import CadastreFileSystem
from cadastre_fsspec.cluster.namespace import Entry, Namespace
from conftest import Place, S3Calls, caching, fill

DIGITS = b"0123456789"


def fetched(calls: S3Calls) -> int:
    return sum(response["ContentLength"] for operation, _, response in calls if operation == "GetObject")


def test_ranges_are_slices(fs: CadastreFileSystem, place: Place) -> None:
    name = place.path + "/a"
    fs.pipe_file(name, DIGITS)
    ranges: list[tuple[Optional[int], Optional[int]]] = [
        (None, None), (2, 5), (None, 3), (7, None), (-4, None), (-40, -8), (5, 50), (4, 4), (6, 2), (20, 30)]
    starts, ends = zip(*ranges)
    assert fs.cat_ranges([name] * len(ranges), starts, ends) == [DIGITS[start:end] for start, end in ranges]
    found, missing = fs.cat_ranges([name, place.path + "/nothing"], 0, 2)
    assert found == b"01" and isinstance(missing, FileNotFoundError)
    with pytest.raises(FileNotFoundError):
        fs.cat_ranges([place.path + "/nothing"], 0, 2, on_error="raise")


@pytest.mark.s3
def test_a_range_fetches_only_its_bytes(fs: CadastreFileSystem, bucket: Place, s3_calls: S3Calls) -> None:
    name = bucket.path + "/a"
    fs.pipe_file(name, bytes(100_000))
    s3_calls.clear()
    fs.cat_file(name, 50, 150)
    assert fetched(s3_calls) == 100
    with fs.open(name, cache_type="none") as file:
        file.read(100)
    assert fetched(s3_calls) == 200


def read_by_open(fs: CadastreFileSystem, name: str) -> bytes:
    size = fs.size(name)
    with fs.open(name) as file:
        return bytes(file.read(size))


def read_by_range(fs: CadastreFileSystem, name: str) -> bytes:
    return fs.cat_file(name, 0, fs.size(name))


def read_by_ranges(fs: CadastreFileSystem, name: str) -> bytes:
    return bytes(fs.cat_ranges([name], 0, fs.size(name), on_error="raise")[0])


def replace_in_store(fs: CadastreFileSystem, place: Place, old: bytes = b"old") -> str:
    name = caching(fs, place).path + "/a"
    fs.pipe_file(name, old)
    place.store.pipe_file(place.store_path + "/a", DIGITS)
    assert fs.size(name) == len(old)
    return name


@pytest.mark.parametrize("read", [read_by_open, read_by_range, read_by_ranges])
@pytest.mark.parametrize("old", [b"", b"old", DIGITS * 2])
def test_a_file_that_was_replaced_in_the_store_is_never_cut_to_its_listed_size(
        options: dict[str, Any], place: Place, read: Callable[[CadastreFileSystem, str], bytes], old: bytes) -> None:
    fs = CadastreFileSystem(**options, commit_wait=0)
    name = replace_in_store(fs, place, old)
    with pytest.raises(OSError, match=f"was listed with {len(old)} bytes and has 10"):
        read(fs, name)
    assert read(fs, name) == DIGITS
    with pytest.raises(OSError, match="was replaced in its store"):
        fs.open(name, size=len(old))


def test_a_call_that_reads_the_whole_file_needs_no_listed_size(fs: CadastreFileSystem, place: Place, tmp_path: Path) -> None:
    name = replace_in_store(fs, place)
    assert fs.cat_file(name) == DIGITS
    assert fs.size(name) == len(DIGITS)
    fs.get(replace_in_store(fs, place), str(tmp_path / "a"))
    assert (tmp_path / "a").read_bytes() == DIGITS
    fs.copy(replace_in_store(fs, place), place.path + "/b")
    assert fs.cat_file(place.path + "/b") == DIGITS


def test_without_the_length_check_a_changed_file_is_read_and_its_entry_refreshed(options: dict[str, Any], place: Place) -> None:
    fs = CadastreFileSystem(**options, length_check=False)
    name = replace_in_store(fs, place)
    with fs.open(name, size=3) as file:
        assert file.read() == DIGITS
    assert fs.size(name) == len(DIGITS)


def test_an_overwrite_through_the_cluster_does_not_fail_a_concurrent_open(
        fs: CadastreFileSystem, place: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    name = place.path + "/a"
    fs.pipe_file(name, b"old")
    status = Namespace.status

    def overwrite_afterwards(namespace: Namespace, *arguments: Any, **options: Any) -> Entry:
        monkeypatch.setattr(Namespace, "status", status)
        entry = status(namespace, *arguments, **options)
        fs.pipe_file(name, DIGITS)
        return entry

    monkeypatch.setattr(Namespace, "status", overwrite_afterwards)
    with fs.open(name) as file:
        assert file.read() == DIGITS


@pytest.mark.s3
def test_an_open_object_never_mixes_two_versions(fs: CadastreFileSystem, bucket: Place) -> None:
    name = bucket.path + "/a"
    fs.pipe_file(name, b"old old")
    with fs.open(name, cache_type="none") as file:
        assert file.read(3) == b"old"
        fs.pipe_file(name, b"new new")
        with pytest.raises(OSError, match="no longer exists|preconditions"):
            file.read()


def test_a_file_that_was_deleted_in_the_store_leaves_the_namespace(fs: CadastreFileSystem, place: Place) -> None:
    fill(fs, caching(fs, place), "a", "b")
    place.store.rm_file(place.store_path + "/a")
    with pytest.raises(FileNotFoundError):
        fs.cat_file(place.path + "/a")
    assert not fs.exists(place.path + "/a")


def test_a_read_in_the_gap_of_a_replacing_rename_is_repeated(
        fs: CadastreFileSystem, local: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    fill(fs, local, "a")
    cat_file = type(local.store).cat_file

    def absent_once(driver: Any, path: str) -> bytes:
        monkeypatch.setattr(type(driver), "cat_file", cat_file)
        raise FileNotFoundError(path)

    monkeypatch.setattr(type(local.store), "cat_file", absent_once)
    assert fs.cat_file(local.path + "/a") == b"a"


def test_a_directory_is_not_read(fs: CadastreFileSystem, local: Place) -> None:
    with pytest.raises(IsADirectoryError):
        fs.open(local.path)


@pytest.mark.engines
@pytest.mark.s3
@pytest.mark.parametrize("engine", ["pyarrow", "fsspec.parquet"])
def test_one_parquet_column_costs_what_it_costs_with_s3fs(
        fs: CadastreFileSystem, bucket: Place, s3_calls: S3Calls, engine: str) -> None:
    import numpy
    import pyarrow.parquet
    from fsspec.parquet import open_parquet_file

    with fs.open(bucket.path + "/t", "wb") as file:
        pyarrow.parquet.write_table(pyarrow.table({f"c{i}": numpy.random.rand(50_000) for i in range(40)}), file)
    costs = []
    for system, path in ((bucket.store, bucket.store_path + "/t"), (fs, bucket.path + "/t")):
        s3_calls.clear()
        if engine == "pyarrow":
            table = pyarrow.parquet.read_table(path, filesystem=system, columns=["c1"])
        else:
            table = pyarrow.parquet.read_table(open_parquet_file(path, fs=system, columns=["c1"]), columns=["c1"])
        assert table.num_rows == 50_000
        costs.append(fetched(s3_calls))
    print(f"One of 40 columns by {engine}: s3fs fetched {costs[0]} bytes, Cadastre {costs[1]}")
    assert 0 < costs[1] <= 1.1 * costs[0]
