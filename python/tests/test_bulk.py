"""Calls with many paths run concurrently, in batches, and with progress."""

import threading
from collections import Counter
from pathlib import Path
from typing import Any, Callable

import pytest
from fsspec.callbacks import Callback

from cadastre_fsspec import CadastreFileSystem, NoAnswer
from cadastre_fsspec.cluster.masters import Masters
from cadastre_fsspec.errors import Refusal
from cadastre_fsspec.runtime.workers import concurrently
from conftest import Place, S3Calls, files_in, fill, operations

NAMES = [f"d{number % 3}/{number}" for number in range(24)]


def paths(place: Place, directory: str = "") -> list[Any]:
    return [f"{place.path}/{directory}{name}" for name in NAMES]


def local_tree(top: Path) -> str:
    for name in NAMES:
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        (top / name).write_text(name)
    return str(top)


class Counting(Callback):
    """Without `branched`, old versions of fsspec would pass it on to the single files."""

    def branch(self, *arguments: Any) -> None:
        pass


@pytest.mark.s3
def test_cat_asks_once_and_sends_only_gets(fs: CadastreFileSystem, bucket: Place, s3_calls: S3Calls,
                                           master_calls: list[str]) -> None:
    fill(fs, bucket, *NAMES)
    s3_calls.clear()
    master_calls.clear()
    assert fs.cat(paths(bucket)) == {path: name.encode() for path, name in zip(paths(bucket), NAMES)}
    assert fs.cat_ranges(paths(bucket), 0, 2) == [name[:2].encode() for name in NAMES]
    assert fs.sizes(paths(bucket)) == list(map(len, NAMES))
    assert operations(s3_calls) == {"GetObject": 2 * len(NAMES)}
    assert master_calls == ["batch/status"] * 3


@pytest.mark.s3
@pytest.mark.parametrize("method", ["pipe", "put"])
def test_uploads_begin_and_end_in_one_batch(fs: CadastreFileSystem, bucket: Place, s3_calls: S3Calls, master_calls: list[str],
                                            tmp_path: Path, method: str) -> None:
    s3_calls.clear()
    master_calls.clear()
    progress = Counting()
    if method == "pipe":
        fs.pipe(dict(zip(paths(bucket, "out/"), map(str.encode, NAMES))), callback=progress)
    else:
        fs.put(local_tree(tmp_path / "in"), bucket.path + "/out", recursive=True, callback=progress)
    routes = Counter(master_calls)
    assert operations(s3_calls) == {"PutObject": len(NAMES)}
    assert (routes["batch/create"], routes["batch/complete"], routes["create"], routes["complete"]) == (1, 1, 0, 0)
    assert sum(routes.values()) <= 10, routes
    assert progress.value == progress.size >= len(NAMES)
    assert files_in(fs, bucket) == {"out/" + name: name for name in NAMES}


def test_a_tree_is_downloaded_copied_moved_and_deleted(fs: CadastreFileSystem, place: Place, tmp_path: Path) -> None:
    fill(fs, place, *("a/" + name for name in NAMES))
    progress = Counting()
    fs.get(place.path + "/a", str(tmp_path / "a"), recursive=True, callback=progress)
    assert {name: (tmp_path / "a" / name).read_text() for name in NAMES} == {name: "a/" + name for name in NAMES}
    assert progress.value == progress.size >= len(NAMES)
    fs.copy(place.path + "/a", place.path + "/b", recursive=True)
    fs.mv(paths(place, "b/"), paths(place, "c/"))
    fs.rm(paths(place, "a/"))
    assert files_in(fs, place) == {"c/" + name: "a/" + name for name in NAMES}


@pytest.mark.s3
def test_files_are_deleted_in_one_batch(fs: CadastreFileSystem, bucket: Place, master_calls: list[str]) -> None:
    fill(fs, bucket, *NAMES, "kept")
    master_calls.clear()
    fs.rm(paths(bucket) + [bucket.path + "/missing"])
    assert (master_calls.count("batch/delete"), master_calls.count("delete")) == (1, 1)
    assert files_in(fs, bucket) == {"kept": "kept"}


def test_one_refused_file_gets_its_own_error(fs: CadastreFileSystem, place: Place) -> None:
    fill(fs, place, "directory/kept")
    with pytest.raises(IsADirectoryError):
        fs.pipe({place.path + "/a": b"a", place.path + "/directory": b"no"})
    assert files_in(fs, place) == {"a": "a", "directory/kept": "directory/kept"}


def test_a_failed_upload_leaves_no_entry_and_keeps_the_old_file(fs: CadastreFileSystem, place: Place) -> None:
    fill(fs, place, "old")
    with pytest.raises(TypeError):
        fs.pipe({place.path + "/a": b"a", place.path + "/old": None, place.path + "/new": None})
    assert files_in(fs, place) == {"a": "a", "old": "old"}
    assert not fs.exists(place.path + "/new")


def test_cat_reports_missing_files_as_asked(fs: CadastreFileSystem, place: Place) -> None:
    fill(fs, place, *NAMES)
    wanted = paths(place) + [place.path + "/missing"]
    assert sorted(fs.cat(wanted, on_error="omit")) == sorted(paths(place))
    assert isinstance(fs.cat(wanted, on_error="return")[wanted[-1]], FileNotFoundError)
    with pytest.raises(FileNotFoundError):
        fs.cat(wanted)


def test_the_marker_of_a_job_is_written_last(fs: CadastreFileSystem, place: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    pipe_file = CadastreFileSystem.pipe_file
    seen_by_marker: list[str] = []

    def observed(self: CadastreFileSystem, path: str, value: bytes) -> None:
        if path.endswith("_SUCCESS"):
            seen_by_marker.extend(self.find(place.path))
        pipe_file(self, path, value)

    monkeypatch.setattr(CadastreFileSystem, "pipe_file", observed)
    fs.pipe(dict.fromkeys([place.path + "/_SUCCESS", *paths(place)], b""))
    assert seen_by_marker == sorted(paths(place))


def transfer(fs: CadastreFileSystem, method: str, place: Place, scratch: Path, names: list[str]) -> None:
    """Writes to `out/NAME` in this order."""
    sources, targets = ([f"{place.path}/{directory}/{name}" for name in names] for directory in ("in", "out"))
    if method == "pipe":
        fs.pipe(dict.fromkeys(targets, b"new"))
    else:
        fill(fs, place, *("in/" + name for name in names))
        if method == "put":
            fs.get(sources, sources := [str(scratch / name) for name in names])
        getattr(fs, method)(sources, targets)


@pytest.mark.parametrize("method", ["pipe", "put", "copy", "mv"])
def test_the_last_file_is_not_written_after_another_has_failed(fs: CadastreFileSystem, place: Place, tmp_path: Path,
                                                               method: str) -> None:
    fill(fs, place, "out/fails/in the way", "out/later", "out/manifest")
    with pytest.raises(OSError):
        transfer(fs, method, place, tmp_path, ["first", "fails", "later", "manifest"])
    files = files_in(fs, place)
    assert "out/first" in files and files["out/manifest"] == "out/manifest"
    assert files["out/later"] == "out/later" or "s3" in place.store.protocol  # A disk keeps the whole order.


def test_no_download_is_published_after_an_earlier_one_has_failed(fs: CadastreFileSystem, place: Place, tmp_path: Path) -> None:
    fill(fs, place, *"abcd")
    place.store.rm_file(place.store_path + "/b")
    with pytest.raises(FileNotFoundError):
        fs.get([f"{place.path}/{name}" for name in "abcd"], [tmp_path / name for name in "abcd"])
    assert [file.name for file in tmp_path.iterdir()] == ["a"]


def test_a_transaction_publishes_in_the_order_of_the_call(fs: CadastreFileSystem, local: Place) -> None:
    order = [*paths(local, "table/"), local.path + "/table/_SUCCESS", local.path + "/manifest"]
    with fs.transaction:
        fs.pipe(dict.fromkeys(order, b""))
        assert [file.path for file in fs.transaction.files] == order


def test_a_move_that_fails_leaves_the_marker_of_a_job(fs: CadastreFileSystem, place: Place) -> None:
    fill(fs, place, "a/_SUCCESS", "a/part-0", "a/part-1", "b/part-1/in the way")
    sources: list[Any] = [f"{place.path}/a/{name}" for name in ("_SUCCESS", "part-0", "part-1")]
    with pytest.raises(OSError):
        fs.mv(sources, [source.replace("/a/", "/b/") for source in sources])
    assert "a/_SUCCESS" in files_in(fs, place)


def test_a_source_that_is_named_twice_moves_to_its_first_target(fs: CadastreFileSystem, local: Place) -> None:
    pairs = [(local.path + "/a", local.path + "/b"), (local.path + "/a", local.path + "/c")]
    assert fs._copier.check(pairs, moving=True).is_ordered


def test_a_name_does_not_become_both_a_file_and_a_directory(fs: CadastreFileSystem, place: Place) -> None:
    with pytest.raises(NotADirectoryError):
        fs.pipe({place.path + "/a": b"a" * 2_000_000, place.path + "/a/c": b"c"})
    assert list(files_in(fs, place)) == ["a"]


@pytest.mark.s3
def test_a_consumer_may_take_files_while_their_batch_runs(fs: CadastreFileSystem, bucket: Place, options: dict[str, Any]) -> None:
    consumer = CadastreFileSystem(**options, skip_instance_cache=True)
    fill(fs, bucket, "in/old")
    fs.create_feed(bucket.path)
    start = fs.changes(bucket.path, "now")["position"]

    class Consuming(Counting):
        """Acts after the last upload of each batch, before the batch is recorded."""

        def relative_update(self, inc: int = 1) -> None:
            super().relative_update(inc)
            if self.value == 2:
                assert len(consumer.ls(bucket.path + "/in")) == 3
            elif self.value == 4:
                consumer.mv(bucket.path + "/in/c", bucket.path + "/taken")

    for names in ("ab", "cd"):
        progress = Consuming(value=0 if names == "ab" else 2)
        fs.pipe({f"{bucket.path}/in/{name}": b"x" for name in names}, callback=progress)
    changes = fs.changes(bucket.path, start)["changes"]
    fs.remove_feed(bucket.path)
    assert sorted(files_in(fs, bucket)) == ["in/a", "in/b", "in/d", "in/old", "taken"]
    assert [change for change in changes if "deleted" in change.values()] == []


@pytest.mark.s3
def test_a_file_that_a_partial_batch_has_kept_is_not_deleted_afterwards(fs: CadastreFileSystem, bucket: Place,
                                                                        monkeypatch: pytest.MonkeyPatch) -> None:
    fill(fs, bucket, "a", "b", "c")
    post = Masters.post

    def partly(self: Masters, route: str, *arguments: Any) -> Any:
        if route != "batch/delete":
            return post(self, route, *arguments)
        fs.rm_file(bucket.path + "/a")
        fs.pipe_file(bucket.path + "/b", b"newer")
        error = NoAnswer("The store may have applied a part")
        error.refusal = Refusal("OUTCOME_UNKNOWN", "", "never", "unknown")
        raise error

    monkeypatch.setattr(Masters, "post", partly)
    with pytest.raises(OSError, match="INODE_CHANGED"):
        fs.rm(bucket.path + "/*")
    assert files_in(fs, bucket)["b"] == "newer"


@pytest.mark.parametrize("call", [lambda fs, names, top: fs.cat(names), lambda fs, names, top: fs.cat_ranges(names, 0, 1),
                                  lambda fs, names, top: fs.get(names, top + "/"), lambda fs, names, top: fs.rm(names),
                                  lambda fs, names, top: fs.copy(names, [name + "-copy" for name in names]),
                                  lambda fs, names, top: fs.pipe(dict.fromkeys(names, b""))])
def test_files_are_handled_at_the_same_time(fs: CadastreFileSystem, local: Place, tmp_path: Path, monkeypatch: pytest.MonkeyPatch,
                                            call: Callable[[CadastreFileSystem, list[str], str], Any]) -> None:
    fill(fs, local, "a", "b", "c", "last")
    together = threading.Barrier(3, timeout=30)
    for name in ("cat_file", "get_file", "_delete", "cp_file", "pipe_file"):
        monkeypatch.setattr(CadastreFileSystem, name, lambda self, path, *more, **options: path.endswith("last") or together.wait())
    call(fs, [f"{local.path}/{name}" for name in ("a", "b", "c", "last")], str(tmp_path))
    assert not together.broken


def test_no_item_starts_after_a_failure_and_the_first_error_is_raised() -> None:
    started, both = [], threading.Barrier(2, timeout=30)

    def work(item: int) -> None:
        started.append(item)
        both.wait()
        raise ValueError(item)

    with pytest.raises(ValueError, match="0"):
        concurrently(work, range(10), workers=2)
    assert sorted(started) == [0, 1]
