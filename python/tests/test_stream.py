"""What the streaming source selects. These tests need no PySpark; test_spark.py runs the source in Spark."""

import base64
import json
import os
import time
import zlib
from pathlib import Path
from types import SimpleNamespace
from typing import Any, Callable, Iterator
from urllib.parse import quote

import pytest

import spark_cases
from cadastre_fsspec import CadastreFileSystem
from cadastre_fsspec.streaming import sinklog, stream, unfinished
from cadastre_fsspec.cluster.namespace import Namespace
from cadastre_fsspec.streaming.arrivals import FINISHED
from cadastre_fsspec.streaming.hadoop_glob import HadoopGlob
from cadastre_fsspec.streaming.selection import Notices
from conftest import Place, fill
from spark_cases import Stream, sync, write


class Clock:
    """The time of the quiet period. A sleep returns immediately, after the next of the planned actions."""

    def __init__(self) -> None:
        self.ahead = 0.0
        self.actions: list[Callable[[], Any]] = []

    def sleep(self, seconds: float) -> None:
        self.ahead += seconds
        if self.actions:
            self.actions.pop(0)()


@pytest.fixture(autouse=True)
def clock(monkeypatch: pytest.MonkeyPatch) -> Clock:
    clock = Clock()
    monkeypatch.setattr(unfinished, "time", SimpleNamespace(time=lambda: time.time() + clock.ahead, sleep=clock.sleep))
    monkeypatch.setattr(stream, "_WAIT_SECONDS", 0)
    return clock


@pytest.fixture
def lake(fs: CadastreFileSystem, local: Place) -> Iterator[Place]:
    sync(fs, local)
    fs.create_feed(local.path)
    yield local
    fs.remove_feed(local.path)


def following(fs: CadastreFileSystem, place: Place, **options: Any) -> Stream:
    source = Stream(fs, place, **options)
    assert source.names() == []
    return source


def append(place: Place, name: str) -> None:
    with open(f"{place.store_path}/{name}", "ab") as file:
        file.write(b"x")


@pytest.mark.parametrize("seed", range(spark_cases.RECORDED_TREES))
def test_a_tree_gives_the_files_that_spark_selects(fs: CadastreFileSystem, lake: Place, seed: int) -> None:
    sizes, options = spark_cases.tree(seed)
    write(fs, lake, sizes)
    source = Stream(fs, lake, **options, includeExisting=True, includeEmpty=False)
    assert source.names() == spark_cases.recorded()[f"tree {seed}"]


def test_a_pattern_matches_what_it_matches_in_spark() -> None:
    answers = spark_cases.recorded()
    for text in map(spark_cases.pattern, range(spark_cases.RECORDED_PATTERNS)):
        spark_cases.assert_same_matches(text, answers[f"pattern {text}"])


def test_many_stars_and_braces_do_not_backtrack() -> None:
    name = "a" * 250
    for pattern in ("*" * 30, "*a" * 30 + "*", "{a,a,?,*}" * 40):
        assert not HadoopGlob(pattern + ".csv").matches(name)
        assert HadoopGlob(pattern + ".csv").matches(name + ".csv")


@pytest.mark.parametrize("name, value", [
    ("maxFilesPerTrigger", "1k"), ("includeExisting", "yes"), ("includeRenamed", "1"), ("maxFileAge", "7d"), ("quietPeriod", "5m"),
    ("quietPeriod", "-1"), ("recursiveFileLookup", ""), ("pathGlobFilter", "a/*.csv"), ("pathGlobFilter", "*.{csv"),
    ("pathGlobFilter", "[9-0]"), ("pathGlobFilter", r"\d"), ("pathGlobFilter", "a\\")])
def test_a_wrong_option_is_named(name: str, value: str) -> None:
    with pytest.raises(ValueError, match="(?i)" + name):
        stream.FileStream({"path": "/lake", name: value})


def test_a_wildcard_in_the_path_is_explained(fs: CadastreFileSystem, lake: Place, caplog: pytest.LogCaptureFixture) -> None:
    write(fs, lake, {"[a]/literal": 1, "a/match": 1})
    assert Stream(fs, lake, path=f"{lake.path}/[a]", includeExisting=True).names() == ["literal"]
    assert "does not expand wildcards" in caplog.text
    with pytest.raises(FileNotFoundError, match="does not expand wildcards.*pathGlobFilter"):
        Stream(fs, lake, path=f"{lake.path}/*").names()


def test_a_link_fails_the_stream_unless_links_are_ignored(fs: CadastreFileSystem, lake: Place) -> None:
    os.symlink("a", f"{lake.store_path}/link")
    write(fs, lake, {"a": 1})
    with pytest.raises(OSError, match="link is a symbolic link.*ignoreLinks"):
        Stream(fs, lake, includeExisting=True).names()
    assert Stream(fs, lake, includeExisting=True, ignoreLinks=True).names() == ["a"]


def test_each_difference_from_spark_has_one_warning(fs: CadastreFileSystem, lake: Place, caplog: pytest.LogCaptureFixture) -> None:
    write(fs, lake, {"[a": 1, "[empty": 0, "sub/[b": 1, "sub/[c": 1, "_metadata/[d": 1, "other": 1})
    assert Stream(fs, lake, includeExisting=True, pathGlobFilter="[[]*").names() == ["[a", "[empty", "sub/[b", "sub/[c"]
    remedies = ["Write \\[", "includeEmpty", "recursiveFileLookup"]
    assert [caplog.text.count(remedy) for remedy in remedies] == [1, 1, 1]

    caplog.clear()
    assert "[empty" in Stream(fs, lake, includeExisting=True, includeEmpty=True, recursiveFileLookup=True).names()
    assert caplog.text == ""


def test_a_checkpoint_of_0_3_0_is_replayed_and_resumed(fs: CadastreFileSystem, lake: Place) -> None:
    source = Stream(fs, lake)
    files = base64.b64encode(zlib.compress(b'[["/lake/a", "file:///a", 1, 2000, "v"]]')).decode()
    source.offset = {"from": "now", "position": fs.changes(lake.path, "now")["position"], "files": files}
    [(path, uri, size, modified, version)] = stream.rows_between({"position": "now"}, source.offset)
    assert (path, uri, size, modified.timestamp(), version) == ("/lake/a", "file:///a", 1, 2, "v")
    write(fs, lake, {"b": 1})
    assert source.names() == ["b"]


@pytest.mark.parametrize("quiet", [0, 5])
def test_a_batch_has_one_row_for_a_file(fs: CadastreFileSystem, lake: Place, quiet: int) -> None:
    source = following(fs, lake, quietPeriod=quiet, includeRenamed=True)
    for size in 1, 2, 3:
        write(fs, lake, {"rewritten": size})
    write(fs, lake, {"early": 4, "old/a": 5, "deleted/a": 6})
    fs.mv(f"{lake.path}/early", f"{lake.path}/late")
    fs.mv(f"{lake.path}/old", f"{lake.path}/new", recursive=True)
    fs.rm(f"{lake.path}/deleted", recursive=True)
    [batch] = source.batches()
    assert sorted(row[:3] for row in batch) == [(f"{lake.path}/{name}", f"file://{lake.store_path}/{name}", size)
                                                for name, size in [("late", 4), ("new/a", 5), ("rewritten", 3)]]


def test_a_backlog_gives_only_the_last_state_of_a_file(fs: CadastreFileSystem, lake: Place) -> None:
    source = following(fs, lake, maxFilesPerTrigger=1)
    for size in 1, 2, 3:
        write(fs, lake, {"slow": size})
    write(fs, lake, {"early": 4, "deleted": 5})
    fs.mv(f"{lake.path}/early", f"{lake.path}/late")
    fs.rm_file(f"{lake.path}/deleted")
    assert source.sizes() == [("late", 4), ("slow", 3)]


def test_a_growing_file_gets_one_row_without_events(fs: CadastreFileSystem, lake: Place, clock: Clock) -> None:
    source = following(fs, lake)
    write(fs, lake, {"slow": 1}, age_seconds=0)
    clock.actions = [lambda: append(lake, "slow")] * 3
    assert source.sizes() == [("slow", 4)]


def test_a_held_file_survives_a_restart(fs: CadastreFileSystem, lake: Place, clock: Clock) -> None:
    source = following(fs, lake, quietPeriod="100s")
    write(fs, lake, {"young": 1}, age_seconds=0)
    write(fs, lake, {"old": 1})
    fs.pipe_file(f"{lake.path}/through-the-cluster", b"x")
    assert source.names() == ["old", "through-the-cluster"]
    source.restart()
    clock.ahead += 100
    assert source.names() == ["young"]
    assert "held" not in source.offset


def test_an_empty_file_waits_longer(fs: CadastreFileSystem, lake: Place, clock: Clock) -> None:
    source = following(fs, lake)
    write(fs, lake, {"unflushed": 0, "marker": 0}, age_seconds=30)
    assert source.names() == []
    append(lake, "unflushed")
    clock.ahead += 30
    assert source.sizes() == [("marker", 0), ("unflushed", 1)]


@pytest.mark.skipif(not os.path.isdir("/proc/self/fd"), reason="needs /proc")
def test_a_file_gets_no_row_while_it_is_open(fs: CadastreFileSystem, lake: Place, caplog: pytest.LogCaptureFixture) -> None:
    source = following(fs, lake)
    write(fs, lake, {"paused": 1, "read": 1})
    with open(f"{lake.store_path}/paused", "ab"), open(f"{lake.store_path}/read", "rb"):
        assert source.names() == ["read"]
    assert "paused is open for writing" in caplog.text
    assert source.names() == ["paused"]


@pytest.mark.parametrize("uri, size, seconds", [("hdfs://a/b", 0, 5), ("file:///b", 0, 60), ("file:///b", 1, 5),
                                                ("s3://a/b", 0, None)])
def test_the_wait_depends_on_what_a_store_shows_of_an_open_file(uri: str, size: int, seconds: Any) -> None:
    now = time.time()
    change = {"change": "created", "storeUri": uri, "size": size, "modifiedMillis": now * 1000}
    due = unfinished.Writers(5, Notices()).due(change)
    assert due == (FINISHED if seconds is None else pytest.approx(now + seconds, abs=30))


def test_a_file_that_is_open_in_hdfs_gets_no_row(fs: CadastreFileSystem, lake: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    source = following(fs, lake)
    write(fs, lake, {"flushed": 1, "closed": 1})
    monkeypatch.setattr(unfinished, "_is_hdfs", lambda uri: True)
    with monkeypatch.context() as writing:
        writing.setattr(Namespace, "open_files", lambda self, paths: {path for path in paths if path.endswith("flushed")})
        assert source.names() == ["closed"]
    assert source.names() == ["flushed"]


def test_too_many_waiting_files_pause_the_feed(fs: CadastreFileSystem, lake: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(stream, "_MAX_WAITING", 1)
    source = following(fs, lake)
    write(fs, lake, {"empty": 0}, age_seconds=0)
    assert source.names() == []
    write(fs, lake, {"later": 1})
    assert source.names() == []
    monkeypatch.setattr(stream, "_MAX_WAITING", 2)
    assert source.names() == ["later"]


def commit(fs: CadastreFileSystem, place: Place, batch: str, *names: str) -> None:
    entries = [json.dumps({"path": "s3a://another/name/" + quote(name), "size": 1, "action": "add"}) for name in names]
    Path(place.store_path, "_spark_metadata").mkdir(exist_ok=True)
    Path(place.store_path, "_spark_metadata", batch).write_text("\n".join(["v1", *entries]))
    sync(fs, place)


def test_a_sink_gives_each_committed_file_once(fs: CadastreFileSystem, lake: Place) -> None:
    commit(fs, lake, "0", "k=1/a b%41")
    write(fs, lake, {"k=1/a b%41": 1, "k=2/a b%41": 1, "k=1/b": 1, "k=1/c": 1, "_spark_metadata/.1.tmp": 1})
    source = Stream(fs, lake, includeExisting=True, maxFilesPerTrigger=1)
    assert source.names() == ["k=1/a b%41"]
    commit(fs, lake, "1.compact", "k=1/a b%41", "k=1/b", "k=1/c")
    os.remove(f"{lake.store_path}/_spark_metadata/0")
    source.restart()
    assert [[row[0][-1] for row in batch] for batch in source.batches() if batch] == [["b"], ["c"]]
    commit(fs, lake, "2", "k=1/late")
    write(fs, lake, {"k=1/late": 1})
    assert source.names() == ["k=1/late"]
    assert "k=2/a b%41" in Stream(fs, lake, includeExisting=True, ignoreSinkLog=True).names()


def test_an_old_file_of_a_failed_task_leaves_the_checkpoint(fs: CadastreFileSystem, lake: Place,
                                                            caplog: pytest.LogCaptureFixture) -> None:
    source = following(fs, lake)
    fs.mkdir(f"{lake.path}/_spark_metadata")
    write(fs, lake, {"failed": 1, "slow": 1}, age_seconds=7200)
    assert source.names() == []
    assert "failed gets no row" in caplog.text
    commit(fs, lake, "0", "slow")
    assert source.names() == ["slow"]
    assert "held" not in source.offset


def test_too_many_uncommitted_files_are_refused(fs: CadastreFileSystem, lake: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sinklog, "_MAX_UNCOMMITTED", 1)
    commit(fs, lake, "0")
    write(fs, lake, {"a": 1, "b": 1})
    with pytest.raises(OSError, match="wait for a commit.*ignoreSinkLog"):
        Stream(fs, lake, includeExisting=True).names()


@pytest.mark.s3
def test_a_bucket_has_no_wait_and_its_sink_is_read(fs: CadastreFileSystem, bucket: Place, clock: Clock) -> None:
    bucket.store.pipe_file(f"{bucket.store_path}/sink/_spark_metadata/0", b'v1\n{"path": "s3a://b/sink/a", "size": 6}')
    fill(fs, bucket, "sink/a", "sink/failed")
    fs.create_feed(bucket.path)
    assert Stream(fs, bucket, path=f"{bucket.path}/sink", includeExisting=True).names() == ["a"]
    assert Stream(fs, bucket, includeExisting=True).names() == ["sink/a", "sink/failed"]
    assert clock.ahead == 0
    fs.remove_feed(bucket.path)


@pytest.mark.parametrize("name, text", [("1", "v1"), ("0", "v2"), ("0", ""), ("0", "v1\n{")])
def test_a_damaged_log_is_refused(fs: CadastreFileSystem, lake: Place, name: str, text: str) -> None:
    write(fs, lake, {"a": 1})
    fs.pipe_file(f"{lake.path}/_spark_metadata/{name}", text.encode())
    with pytest.raises(OSError, match="Cannot read .*_spark_metadata.*ignoreSinkLog"):
        Stream(fs, lake, includeExisting=True).names()
