"""The mount's balance agrees with the requests that the same work costs through s3fs alone."""

import json
import urllib.request
from typing import Any

import pytest
import s3fs

from cadastre_fsspec import CadastreFileSystem
from conftest import Place, S3Calls, fill

pytestmark = pytest.mark.s3
PARTITIONS = 20


def saved_by_clients(options: dict[str, Any]) -> int:
    master = options["masters"].split(",")[0].rpartition("//")[2]
    with urllib.request.urlopen(f"http://{master}/v1/mounts?state=true") as response:
        balance = next(mount for mount in json.load(response)["mounts"] if mount["path"] == "/bucket")["state"]["balance"]
    return int(balance["saved"] - balance["sent"].get("open", 0))


def scan(fs: Any, top: str, files: int) -> None:
    """Like DuckDB, it expands the pattern twice, and looks up and opens a file repeatedly."""
    for _ in range(2):
        for path in fs.glob(f"{top}/*/*.csv")[:files]:
            assert fs.exists(path) and fs.size(path) > 0
            with fs.open(path) as file:
                assert file.read()


@pytest.mark.parametrize("files", [2, PARTITIONS])
def test_the_balance_is_within_a_fifth_of_s3fs(fs: CadastreFileSystem, bucket: Place, options: dict[str, Any], s3_calls: S3Calls,
                                               files: int) -> None:
    fill(fs, bucket, *(f"day={day}/a.csv" for day in range(PARTITIONS)))
    s3_calls.clear()
    scan(s3fs.S3FileSystem(skip_instance_cache=True), bucket.store_path, files)
    bare, before = len(s3_calls), saved_by_clients(options)
    s3_calls.clear()

    scan(CadastreFileSystem(**options, skip_instance_cache=True), bucket.path, files)

    assert saved_by_clients(options) - before == pytest.approx(bare - len(s3_calls), rel=0.2)
