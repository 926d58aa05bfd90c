"""At the default, a reading job sends at most 1.1 times the requests of s3fs, plus 5. Those of the master count too."""

from contextlib import suppress
from pathlib import Path
from typing import Any, Callable

import pytest
import s3fs

from cadastre_fsspec import CadastreFileSystem
from conftest import Clock, Place, fill, requests_of_master

pytestmark = pytest.mark.s3
NAMES = [f"day={day}/{number}.csv" for day in range(15) for number in range(2)]
Job = Callable[[Any, str, Path], Any]


def known(top: str) -> list[str]:
    return [f"{top}/{name}" for name in NAMES]


def read(fs: Any, path: str, **options: Any) -> bytes:
    with fs.open(path, **options) as file:
        return bytes(file.read())


def scan(fs: Any, paths: list[str], pause: Callable[[], None] = lambda: None, **options: Any) -> list[bytes]:
    """Like DuckDB, it requests the status of each file many times."""
    contents = []
    for path in paths:
        pause()
        assert all(fs.exists(path) and fs.size(path) > 0 for _ in range(3))
        contents.append(read(fs, path, **options))
    return contents


def get(fs: Any, top: str, scratch: Path) -> list[bytes]:
    targets = [str(scratch / str(number)) for number in range(len(NAMES))]
    fs.get(known(top), targets)
    return [Path(target).read_bytes() for target in targets]


def missing(fs: Any, top: str, scratch: Path) -> None:
    for path in known(top):
        with pytest.raises(FileNotFoundError):
            read(fs, path + "-missing")


JOBS: dict[str, Job] = {
    "glob and scan": lambda fs, top, scratch: scan(fs, fs.glob(top + "/*/*.csv")),
    "find and scan": lambda fs, top, scratch: scan(fs, fs.find(top)),
    "find and sizes": lambda fs, top, scratch: fs.sizes(fs.find(top)),
    "find and open": lambda fs, top, scratch: [read(fs, path) for path in fs.find(top)],
    "find and open without a first GET": lambda fs, top, scratch: [read(fs, path, cache_type="none") for path in fs.find(top)],
    "find and cat": lambda fs, top, scratch: list(fs.cat(fs.find(top)).values()),
    "open": lambda fs, top, scratch: [read(fs, path) for path in known(top)],
    "open without a first GET": lambda fs, top, scratch: [read(fs, path, cache_type="none") for path in known(top)],
    "cat": lambda fs, top, scratch: list(fs.cat(known(top)).values()),
    "cat_file": lambda fs, top, scratch: list(map(fs.cat_file, known(top))),
    "cat_ranges": lambda fs, top, scratch: fs.cat_ranges(known(top), 1, 5),
    "footers": lambda fs, top, scratch: [fs.cat_file(path, start=-4) for path in known(top)],
    "get": get,
    "missing": missing,
}


@pytest.fixture
def compare(bucket: Place, options: dict[str, Any], tmp_path: Path, sent: list[str], clock: Clock) -> Callable[[Job], None]:
    def run(job: Job) -> None:
        sent.clear()
        expected, bare = job(s3fs.S3FileSystem(skip_instance_cache=True), bucket.store_path + "/t", tmp_path), len(sent)
        sent.clear()
        before = requests_of_master(options)
        assert job(CadastreFileSystem(**options, skip_instance_cache=True), bucket.path + "/t", tmp_path) == expected
        assert len(sent) + requests_of_master(options) - before <= 1.1 * bare + 5, f"s3fs has sent {bare}, and the client {sent}"

    return run


@pytest.mark.parametrize("is_loaded", [True, False], ids=["loaded", "not loaded"])
@pytest.mark.parametrize("job", JOBS.values(), ids=JOBS)
def test_a_job_costs_no_more_than_with_s3fs(fs: CadastreFileSystem, bucket: Place, compare: Callable[[Job], None], job: Job,
                                            is_loaded: bool) -> None:
    bucket.store.pipe({f"{bucket.store_path}/t/{name}": name.encode() for name in NAMES})
    if is_loaded:
        fs.find(bucket.path)
    compare(job)


@pytest.mark.parametrize("how", [{}, {"cache_type": "none"}])
@pytest.mark.parametrize("listing", [lambda fs, top: fs.find(top), lambda fs, top: fs.glob(top + "/*/*.csv")], ids=["find", "glob"])
def test_a_scan_that_outlasts_its_listing_costs_no_more(fs: CadastreFileSystem, bucket: Place, compare: Callable[[Job], None],
                                                        clock: Clock, listing: Any, how: dict[str, Any]) -> None:
    def pause() -> None:
        clock.now += 1

    fill(fs, bucket, *("t/" + name for name in NAMES))
    compare(lambda fs, top, scratch: scan(fs, listing(fs, top), pause, **how))


@pytest.mark.parametrize("is_loaded", [True, False])
def test_the_master_does_not_look_up_the_source_of_a_copy(fs: CadastreFileSystem, bucket: Place, options: dict[str, Any],
                                                          is_loaded: bool) -> None:
    bucket.store.pipe_file(bucket.store_path + "/a", b"a")
    if is_loaded:
        CadastreFileSystem(**options, skip_instance_cache=True).find(bucket.path)
    before = requests_of_master(options)
    fs.cp_file(bucket.path + "/a", bucket.path + "/b")
    assert requests_of_master(options) == before and bucket.store.cat_file(bucket.store_path + "/b") == b"a"


@pytest.mark.parametrize("name", ["absent", "0.0"])
@pytest.mark.parametrize("method", ["cat_file", "open", "exists", "info"])
def test_a_missing_file_is_looked_up_once(fs: CadastreFileSystem, place: Place, options: dict[str, Any], method: str,
                                          name: str) -> None:
    mount = "/" + place.path.split("/")[1]
    fill(fs, place, "other")
    costs = []
    for call, path in ((fs._namespace.status, "yardstick"), (getattr(fs, method), name)):
        before = requests_of_master(options, mount)
        with suppress(FileNotFoundError):
            assert not call(f"{place.path}/{path}")
        costs.append(requests_of_master(options, mount) - before)
    assert 0 < costs[1] <= costs[0]
