"""A client sends only the requests that carry data, and the mount's balance shows the difference to s3fs alone."""

from pathlib import Path
from typing import Any, Callable

import pytest
import s3fs

from cadastre_fsspec import CadastreFileSystem
from cadastre_fsspec.cluster.savings import Savings
from conftest import Place, balance, caching, fill

pytestmark = pytest.mark.s3
PARTITIONS = 20
Job = Callable[[Any, str, Path], Any]


def balance_of_bucket(options: dict[str, Any]) -> dict[str, int]:
    counts = balance(options)
    return {"saved": counts["saved"], "cost": counts["cost"], "open": counts["sent"].get("open", 0)}


def scan(fs: Any, top: str, files: int) -> None:
    """Like DuckDB, it expands the pattern twice, and looks up and opens a file repeatedly."""
    for _ in range(2):
        for path in fs.glob(f"{top}/*/*.csv")[:files]:
            assert fs.exists(path) and fs.size(path) > 0
            with fs.open(path) as file:
                assert file.read()


def known_paths(top: str) -> list[str]:
    return [f"{top}/day={day}/a.csv" for day in range(PARTITIONS)]


def open_known(fs: Any, top: str, scratch: Path) -> None:
    for path in known_paths(top):
        with fs.open(path) as file:
            assert file.read()


# Each with its requests that carry data.
JOBS: dict[str, tuple[Job, int]] = {
    "selective scan": (lambda fs, top, scratch: scan(fs, top, 2), 4),
    "scan": (lambda fs, top, scratch: scan(fs, top, PARTITIONS), 2 * PARTITIONS),
    "open": (open_known, PARTITIONS),
    "find and cat": (lambda fs, top, scratch: fs.cat(fs.find(top)), PARTITIONS),
    "get": (lambda fs, top, scratch: fs.get(top, str(scratch / "copy"), recursive=True), PARTITIONS),
    "pipe": (lambda fs, top, scratch: fs.pipe({f"{top}/new/{number}": b"x" for number in range(50)}), 50),
}


@pytest.mark.usefixtures("clock")
@pytest.mark.parametrize("is_cached", [False, True])
@pytest.mark.parametrize("name", JOBS)
def test_a_job_sends_its_data_requests_and_the_balance_is_right(fs: CadastreFileSystem, bucket: Place, options: dict[str, Any],
                                                                tmp_path: Path, sent: list[str], name: str,
                                                                is_cached: bool) -> None:
    fill(fs, caching(fs, bucket) if is_cached else bucket, *(path[1:] for top in ("/bare", "/ours") for path in known_paths(top)))
    job, data_requests = JOBS[name]
    sent.clear()
    job(s3fs.S3FileSystem(skip_instance_cache=True), bucket.store_path + "/bare", tmp_path / "bare")
    bare, before = len(sent), balance_of_bucket(options)
    sent.clear()
    ours = CadastreFileSystem(**options, skip_instance_cache=True)

    job(ours, bucket.path + "/ours", tmp_path / "ours")

    ours.exists("/")  # A client reports with its next request.
    after = balance_of_bucket(options)
    saved, cost, by_client = (after[field] - before[field] for field in ("saved", "cost", "open"))
    assert len(sent) == data_requests and cost - by_client <= (5 if is_cached else 10)
    assert saved - cost == pytest.approx(bare - len(sent) - (cost - by_client), rel=0.1, abs=5)


def test_the_pages_of_a_large_directory_are_credited_once() -> None:
    savings = Savings()
    for children in (1000, 20_000, 20_000):
        savings.add_pages("/a b", children)
    assert savings.report() == {"Cadastre-Saved": "19=/a%20b"}
