"""`wait` and `inventory` against the cluster. test_masters.py has their failures."""

import os
from datetime import timedelta
from pathlib import Path
from typing import Any, Callable

import pytest
from fsspec.callbacks import Callback

from cadastre_fsspec import CadastreFileSystem
from cadastre_fsspec.cluster import inventory
from cadastre_fsspec.errors import NoAnswer
from conftest import Place, fill


def test_a_marker_that_was_deleted_in_the_store_does_not_end_a_wait(fs: CadastreFileSystem, place: Place) -> None:
    fill(fs, place, "_SUCCESS", "part")
    assert fs.wait(f"cadastre://{place.path}/_SUCCESS")["size"] == 8
    place.store.rm_file(f"{place.store_path}/_SUCCESS")
    with pytest.raises(TimeoutError, match="_SUCCESS does not exist"):
        fs.wait(f"{place.path}/_SUCCESS", timedelta(milliseconds=150))


@pytest.mark.parametrize("path, timeout", [("/a", -1), ("/a", "2h"), ("/a", float("nan")), ("/*/_SUCCESS", 0)])
def test_wrong_arguments_of_a_wait(fs: CadastreFileSystem, path: str, timeout: Any) -> None:
    with pytest.raises(ValueError, match="timeout: expected|wildcards"):
        fs.wait(path, timeout)


def test_an_inventory_streams_the_statuses_of_one_state(fs: CadastreFileSystem, place: Place,
                                                        monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(inventory, "_BATCH_ROWS", 2)
    fill(fs, place, "007", "=1+1", 'd/é, "%41"', "z")
    expected = [fs.info(f"{place.path}/{name}") for name in ("007", "=1+1", "d", 'd/é, "%41"', "z")]
    progress = Callback()
    reader = fs.inventory(place.path, progress)
    fs.rm(f"{place.path}/z")
    table = reader.read_all()
    assert [len(batch) for batch in table.to_batches()] == [2, 2, 1] and progress.value == 5
    assert table["modified"].cast("int64").to_pylist() == [entry["modifiedMillis"] for entry in expected]
    for column in ("path", "storeUri", "type", "size", "owner", "group", "incomplete"):
        assert table[column].to_pylist() == [entry[column] for entry in expected]


@pytest.mark.s3
def test_an_inventory_with_skipped_keys_fails_or_warns(fs: CadastreFileSystem, bucket: Place, caplog: Any) -> None:
    for key in ("a", "day=1//part-0"):
        bucket.store.pipe_file(f"{bucket.store_path}/{key}", b"1")
    for _ in range(2):
        with pytest.raises(OSError, match="incomplete: 1 entry .* empty component"):
            fs.inventory(bucket.path).read_all()
    assert fs.inventory(bucket.path, allow_skipped=True).read_all().num_rows == 2
    assert caplog.text.count("was skipped") == 1


def test_a_read_that_would_omit_a_skipped_name_fails(fs: CadastreFileSystem, local: Place, tmp_path: Path, caplog: Any) -> None:
    directory, odd = local.path + "/d", Path(local.store_path, "d", os.fsdecode(b"m\xfcller"))
    fs.pipe_file(directory + "/plain", b"1")
    odd.touch()
    fs.invalidate(directory)
    reads: list[Callable[[], Any]] = [
        lambda: fs.get(local.path, str(tmp_path / "copy"), recursive=True), lambda: list(fs.walk(local.path)),
        lambda: fs.glob(local.path + "/*/m*"), lambda: fs.du(local.path), lambda: fs.cat(local.path, recursive=True),
        lambda: fs.watch(local.path)]
    fs.create_feed(local.path)
    for read in reads:
        with pytest.raises(NoAnswer, match="not UTF-8.*allow_skipped=True"):
            read()
    assert fs.ls(local.path, detail=False) == [directory] and fs.cat(directory + "/plain") == b"1"
    assert CadastreFileSystem(**fs.storage_options, allow_skipped=True).find(local.path) == [directory + "/plain"]
    assert "was skipped" in caplog.text
    odd.unlink()


def test_an_inventory_of_nothing(fs: CadastreFileSystem, local: Place) -> None:
    assert fs.inventory(local.path).read_all().shape == (0, 8)
    with pytest.raises(FileNotFoundError):
        fs.inventory(f"{local.path}/missing")
