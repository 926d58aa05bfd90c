"""Creating, replacing and copying files, beside other writers and readers."""

import gc
import gzip
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import fsspec
import pytest
from fsspec.callbacks import Callback

from cadastre_fsspec import CadastreFileSystem
from conftest import Place, S3Calls, files_in, fill, needs_s3fs

ROUNDS = [5, pytest.param(200, marks=pytest.mark.engines)]
PART = 5 << 20  # The smallest part of a multipart upload.


class Failure(Exception):
    pass


def test_a_new_file_is_neither_listed_nor_read_before_it_is_closed(fs: CadastreFileSystem, place: Place) -> None:
    for mode in ("wb", "xb"):
        name = f"{place.path}/{mode}"
        with fs.open(name, mode) as file:
            file.write(b"some ")
            assert name not in fs.ls(place.path, detail=False) + fs.find(place.path) + fs.glob(place.path + "/*")
            assert fs.exists(name) == place.store.exists(f"{place.store_path}/{mode}")
            with pytest.raises(OSError):
                fs.cat_file(name)
            file.write(b"bytes")
    assert files_in(fs, place) == {"wb": "some bytes", "xb": "some bytes"}


def test_flushed_bytes_are_in_the_store(fs: CadastreFileSystem, local: Place) -> None:
    with fs.open(local.path + "/log", "w") as file:
        file.write("record")
        file.flush()
        assert Path(local.store_path, "log").read_text() == "record"


def test_a_directory_gets_the_mode_of_mkdir(fs: CadastreFileSystem, local: Place) -> None:
    fs.mkdir(local.path + "/private", create_parents=False, mode=0o700)
    assert os.stat(local.store_path + "/private").st_mode & 0o777 == 0o700


def test_the_old_file_stays_until_the_new_one_is_closed(fs: CadastreFileSystem, place: Place) -> None:
    fill(fs, place, "old")
    with fs.open(place.path + "/old", "w", encoding="utf-8") as file:
        file.write("replacéd")
        file.flush()
        assert [(entry["name"], entry["size"]) for entry in fs.ls(place.path)] == [(place.path + "/old", 3)]
        assert fs.cat_file(place.path + "/old") == b"old"
    assert files_in(fs, place) == {"old": "replacéd"}


@pytest.mark.parametrize("mode, data", [("wb", b"half"), ("w", "half")])
def test_a_write_that_fails_changes_nothing(fs: CadastreFileSystem, place: Place, mode: str, data: Any) -> None:
    fill(fs, place, "old")
    for name in ("old", "new"):
        with pytest.raises(Failure), fs.open(f"{place.path}/{name}", mode) as file:
            file.write(data)
            raise Failure
        del file  # A finalizer must not publish it.
    assert files_in(fs, place) == {"old": "old"}
    fs.pipe_file(place.path + "/new", b"new", mode="create")


@pytest.mark.parametrize("compression", [None, "gzip", "zip"])
@pytest.mark.parametrize("mode, data", [("wb", b"half"), ("wt", "half")])
def test_a_write_that_fails_inside_a_wrapper_changes_nothing(
        fs: CadastreFileSystem, local: Place, mode: str, data: Any, compression: Any) -> None:
    fill(fs, local, "old")
    for opener, more in ((fs.open, {}), (fsspec.open, fs.storage_options)):
        with pytest.raises(Failure), opener(f"cadastre://{local.path}/old", mode, compression=compression, **more) as file:
            file.write(data)
            raise Failure
        del file
    assert files_in(fs, local) == {"old": "old"}


def test_a_compressed_file_is_published_when_it_is_closed(fs: CadastreFileSystem, local: Place) -> None:
    with fs.open(local.path + "/a.gz", "wt", compression="infer") as file:
        file.write("text")
    assert gzip.decompress(fs.cat_file(local.path + "/a.gz")) == b"text"


def test_files_are_published_while_another_exception_is_handled(fs: CadastreFileSystem, local: Place) -> None:
    log = fs.open(local.path + "/log", "wb")
    try:
        raise Failure
    except Failure:
        with log:
            log.write(b"log")
        with fsspec.open(f"cadastre://{local.path}/report", "w", **fs.storage_options) as report:
            report.write("report")
    assert files_in(fs, local) == {"log": "log", "report": "report"}


def test_a_file_that_is_never_closed_is_published_only_if_it_was_written(fs: CadastreFileSystem, place: Place) -> None:
    fill(fs, place, "old")
    fs.open(place.path + "/old", "wb")
    fs.open(place.path + "/new", "wb").write(b"new")
    assert files_in(fs, place) == {"old": "old", "new": "new"}


@pytest.mark.engines
def test_a_failed_write_of_pandas_keeps_the_old_file(fs: CadastreFileSystem, place: Place) -> None:
    import pandas

    fill(fs, place, "old")
    failures: list[tuple[str, Any, dict[str, Any]]] = [
        ("to_parquet", {}, {}), ("to_parquet", 1, {"compression": "x"}), ("to_parquet", 1, {"row_group_size": 0}),
        ("to_parquet", "a", {"use_dictionary": False, "column_encoding": "DELTA_BINARY_PACKED"}),
        ("to_csv", "ü", {"encoding": "ascii"}), ("to_pickle", lambda: 0, {})]
    for method, value, more in failures:
        write = getattr(pandas.DataFrame({"a": [value]}), method)
        with pytest.raises(Exception):
            write(f"cadastre://{place.path}/old", storage_options=fs.storage_options, **more)
        gc.collect()
        assert files_in(fs, place) == {"old": "old"}, (method, more)


def test_a_writer_that_fails_leaves_the_file_of_another_program(fs: CadastreFileSystem, local: Place) -> None:
    with pytest.raises(Failure), fs.open(local.path + "/a", "wb"):
        Path(local.store_path, "theirs").write_text("theirs")
        Path(local.store_path, "theirs").replace(Path(local.store_path, "a"))
        raise Failure
    assert files_in(fs, local) == {"a": "theirs"}


@pytest.mark.parametrize("wrong", [
    {"encoding": "x"}, {"newline": "x"}, {"compression": "x"}, {"compression": "bz2", "encoding": "x"}])
def test_a_wrong_argument_of_open_does_not_empty_the_file(fs: CadastreFileSystem, local: Place, wrong: dict[str, Any]) -> None:
    fill(fs, local, "old")
    with pytest.raises((LookupError, ValueError)):
        fs.open(local.path + "/old", "w", **wrong)
    gc.collect()
    assert files_in(fs, local) == {"old": "old"}


def test_a_private_file_stays_private_when_it_is_replaced(fs: CadastreFileSystem, local: Place) -> None:
    stored = Path(local.store_path, "a")
    stored.touch(0o600)
    fill(fs, local, "a")
    fs.pipe_file(local.path + "/a", b"secret")
    assert (fs.info(local.path + "/a")["mode"], stored.stat().st_mode & 0o777) == ("0600", 0o600)


@pytest.mark.s3
def test_a_private_object_stays_private_when_it_is_replaced(fs: CadastreFileSystem, bucket: Place) -> None:
    fill(fs, bucket, "a", "b")
    fs._namespace.change("attributes", path=bucket.path + "/a", mode="0600", owner="alice")
    fs.pipe_file(bucket.path + "/a", b"secret")
    fs.copy(bucket.path + "/b", bucket.path + "/a")
    assert [fs.info(bucket.path + "/a")[field] for field in ("mode", "owner")] == ["0600", "alice"]


@pytest.mark.s3
def test_a_slow_upload_hides_no_directory(fs: CadastreFileSystem, bucket: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("cadastre_fsspec.files.writing._RESERVED_SECONDS", 0)
    with pytest.raises(IsADirectoryError), fs.open(bucket.path + "/a", "wb") as file:
        file.write(b"late")
        bucket.store.pipe_file(bucket.store_path + "/a/part", b"part")
    assert files_in(fs, bucket) == {"a/part": "part"}


@pytest.mark.s3
def test_a_private_file_that_moves_onto_an_object_never_has_its_mode(
        fs: CadastreFileSystem, local: Place, bucket: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    fill(fs, local, "secret")
    fill(fs, bucket, "public")
    source, target = local.path + "/secret", bucket.path + "/public"
    fs._namespace.change("attributes", path=source, mode="0600")
    change = fs._namespace.change

    def interrupted(route: str, **body: Any) -> Any:
        if route == "complete":
            raise KeyboardInterrupt
        return change(route, **body)

    with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
        patch.setattr(fs._namespace, "change", interrupted)
        fs.mv(source, target)
    assert files_in(fs, bucket) == {"public": "public"}
    fs.mv(source, target)
    assert (files_in(fs, bucket), fs.info(target)["mode"]) == ({"public": "secret"}, "0600")


def test_the_entry_of_an_idle_writer_hides_only_its_own_file(fs: CadastreFileSystem, local: Place) -> None:
    stored = Path(local.store_path)
    with fs.open(local.path + "/a", "xb"):
        (stored / "a").write_text("half")
        assert fs.ls(local.path, refresh=True) == []

        (stored / "b").write_text("whole")
        (stored / "b").replace(stored / "a")

        assert files_in(fs, local) == {"a": "whole"}


@pytest.mark.s3
def test_only_a_directory_that_the_program_has_made_outlasts_its_files(
        fs: CadastreFileSystem, bucket: Place, tmp_path: Path) -> None:
    (tmp_path / "sub").mkdir()
    (tmp_path / "sub/f").write_text("f")
    fs.mkdir(bucket.path + "/inbox")
    fs.mkdir(bucket.path + "/outbox/sent", exist_ok=True)
    fs.makedirs(bucket.path + "/parts/2026")
    fs.mkdir(bucket.path + "/table/day=1")
    fs.pipe({f"{bucket.path}/{name}/f": b"f" for name in ("inbox", "outbox/sent", "parts/2026", "table/day=1")})
    fs.put(str(tmp_path), bucket.path + "/copy", recursive=True)
    fs.get_mapper(bucket.path + "/array")["0/f"] = b"f"

    for name in ("inbox/f", "outbox/sent/f", "parts/2026/f", "table/day=1/f", "copy/sub/f", "array/0/f"):
        bucket.store.rm_file(f"{bucket.store_path}/{name}")

    assert fs.ls(bucket.path, detail=False, refresh=True) == [bucket.path + "/inbox", bucket.path + "/outbox"]


@pytest.mark.s3
def test_a_multipart_upload_is_published_or_aborted(fs: CadastreFileSystem, bucket: Place, s3_calls: S3Calls) -> None:
    name = bucket.path + "/a"
    fs.pipe_file(name, bytes(PART + 1), block_size=PART)
    with pytest.raises(Failure), fs.open(name, "wb", block_size=PART) as file:
        file.write(bytes(PART))
        raise Failure
    assert s3_calls[-1][0] == "AbortMultipartUpload"
    assert fs.size(name) == bucket.store.size(bucket.store_path + "/a") == PART + 1


@pytest.mark.s3
def test_the_callback_of_a_large_upload_may_use_the_store(fs: CadastreFileSystem, bucket: Place, tmp_path: Path) -> None:
    (tmp_path / "a").write_bytes(bytes(2 * PART))
    report = Callback(hooks={"report": lambda size, value: fs.pipe_file(bucket.path + "/progress", str(value))})
    fs.put_file(tmp_path / "a", bucket.path + "/a", report, chunksize=PART)
    assert int(fs.cat_file(bucket.path + "/progress")) == 2 * PART


@pytest.mark.s3
def test_a_discarded_upload_ends_its_lease(fs: CadastreFileSystem, bucket: Place) -> None:
    name = bucket.path + "/a"
    with pytest.raises(Failure), fs.open(name, "wb"):
        raise Failure
    assert not fs._namespace.change("abort", path=name)["changed"]


@pytest.mark.parametrize("rounds", ROUNDS)
def test_writers_that_die_destroy_nothing(fs: CadastreFileSystem, place: Place, rounds: int) -> None:
    fill(fs, place, "old")
    program = f"""
import os, signal
from cadastre_fsspec import CadastreFileSystem
fs = CadastreFileSystem(**{fs.storage_options})
files = [fs.open("{place.path}/old", "wb") for _ in range({rounds})]
for file in files:
    file.write(bytes(10_000))
os.kill(os.getpid(), signal.SIGKILL)"""
    assert subprocess.run([sys.executable, "-c", program], cwd=Path(__file__).parents[1]).returncode == -9
    assert [(entry["name"], entry["size"]) for entry in fs.ls(place.path)] == [(place.path + "/old", 3)]
    assert fs.cat_file(place.path + "/old") == b"old"
    fs.pipe_file(place.path + "/old", b"next")
    assert fs.cat_file(place.path + "/old") == b"next"


@pytest.mark.parametrize("rounds", [1, ROUNDS[1]])
@pytest.mark.parametrize("exists", [False, True])
def test_an_overtaken_writer_wins_whole_or_changes_nothing(fs: CadastreFileSystem, place: Place, exists: bool, rounds: int) -> None:
    expected = {}
    for name in map(str, range(rounds)):
        if exists:
            fs.pipe_file(f"{place.path}/{name}", b"old")
        slow = fs.open(f"{place.path}/{name}", "wb")
        slow.write(b"bytes of the slow writer")
        fs.pipe_file(f"{place.path}/{name}", b"second")
        try:
            slow.close()
            expected[name] = "bytes of the slow writer"
        except OSError:
            expected[name] = "second"
    assert files_in(fs, place) == expected


@pytest.mark.parametrize("mode", ["wb", "xb"])
def test_an_overtaken_writer_that_fails_leaves_the_other_file(fs: CadastreFileSystem, place: Place, mode: str) -> None:
    with pytest.raises(Failure), fs.open(place.path + "/a", mode) as slow:
        slow.write(b"slow")
        fs.pipe_file(place.path + "/a", b"second")
        raise Failure
    assert files_in(fs, place) == {"a": "second"}


def test_an_exclusive_create_has_one_winner(fs: CadastreFileSystem, place: Place) -> None:
    with fs.open(place.path + "/a", "xb") as first:
        with pytest.raises(FileExistsError):
            fs.open(place.path + "/a", "xb")
        first.write(b"first")
    with pytest.raises(FileExistsError):
        fs.pipe_file(place.path + "/a", b"late", mode="create")
    with pytest.raises(FileExistsError):
        fs.put_file(__file__, place.path + "/a", mode="create")
    assert files_in(fs, place) == {"a": "first"}


@pytest.mark.s3
@needs_s3fs("2024.10")
@pytest.mark.parametrize("size", [0, 1, PART + 1])
def test_an_exclusive_create_recognizes_its_own_repeated_request(fs: CadastreFileSystem, bucket: Place,
                                                                 monkeypatch: pytest.MonkeyPatch, size: int) -> None:
    from aiobotocore.client import AioBaseClient

    call = AioBaseClient._make_api_call

    async def repeated(self: Any, operation: str, arguments: dict[str, Any]) -> Any:
        if "IfNoneMatch" in arguments:
            await call(self, operation, dict(arguments))
        return await call(self, operation, arguments)

    monkeypatch.setattr(AioBaseClient, "_make_api_call", repeated)
    fs.pipe_file(bucket.path + "/a", bytes(size), mode="create", chunksize=PART, Metadata={"key": "value"})
    assert (fs.size(bucket.path + "/a"), bucket.store.metadata(bucket.store_path + "/a")["key"]) == (size, "value")


@pytest.mark.s3
@needs_s3fs("2024.10")
@pytest.mark.parametrize("data", [b"", b"x"])
def test_a_store_without_exclusive_creates_is_named_as_the_cause(fs: CadastreFileSystem, bucket: Place,
                                                                 monkeypatch: pytest.MonkeyPatch, data: bytes) -> None:
    from aiobotocore.client import AioBaseClient
    from botocore.exceptions import ClientError, HTTPClientError

    call = AioBaseClient._make_api_call

    async def as_swift(self: Any, operation: str, arguments: dict[str, Any]) -> Any:
        if "IfNoneMatch" in arguments:
            raise ClientError({"Error": {"Code": "NotImplemented", "Message": "Not implemented."}}, operation)
        if operation == "HeadObject":
            raise HTTPClientError(error="Bad status line")  # Swift sends a body with the 404.
        return await call(self, operation, arguments)

    monkeypatch.setattr(AioBaseClient, "_make_api_call", as_swift)
    with pytest.raises(OSError, match='If-None-Match.*mode "w"'):
        fs.pipe_file(bucket.path + "/a", data, mode="create")
    monkeypatch.undo()
    assert files_in(fs, bucket) == {}


@pytest.mark.s3
@pytest.mark.parametrize("mode", ["overwrite", "create"])
def test_the_parts_of_a_huge_file_grow_to_stay_within_their_limit(
        fs: CadastreFileSystem, bucket: Place, s3_calls: S3Calls, monkeypatch: pytest.MonkeyPatch, tmp_path: Path,
        mode: str) -> None:
    monkeypatch.setattr("cadastre_fsspec.drivers.objects._MAX_PARTS", 2)
    (tmp_path / "a").write_bytes(bytes(4 * PART))
    fs.put_file(tmp_path / "a", bucket.path + "/a", chunksize=PART, mode=mode)
    assert ([call[0] for call in s3_calls].count("UploadPart"), fs.size(bucket.path + "/a")) == (2, 4 * PART)


@pytest.mark.s3
@needs_s3fs("2024.10")
@pytest.mark.parametrize("data", [b"mine", b""])
def test_an_exclusive_create_loses_to_a_program_that_writes_the_bucket(fs: CadastreFileSystem, bucket: Place, data: bytes) -> None:
    with pytest.raises(FileExistsError), fs.open(bucket.path + "/a", "xb") as file:
        file.write(data)
        bucket.store.pipe_file(bucket.store_path + "/a", b"theirs")
    assert files_in(fs, bucket) == {"a": "theirs"}


def test_files_that_another_program_has_written_are_replaced(fs: CadastreFileSystem, place: Place) -> None:
    fill(fs, place, "changed")
    for name in ("changed", "unknown"):
        place.store.pipe_file(f"{place.store_path}/{name}", b"theirs")
        fs.pipe_file(f"{place.path}/{name}", b"mine")
    assert files_in(fs, place) == {"changed": "mine", "unknown": "mine"}


@pytest.mark.parametrize("rounds", ROUNDS)
def test_a_reader_beside_two_writers_sees_only_whole_files(fs: CadastreFileSystem, place: Place, rounds: int) -> None:
    name = place.path + "/a"
    versions = [b"%d," % number * (number + 1) for number in range(rounds + 1)]
    fs.pipe_file(name, versions[0])
    with ThreadPoolExecutor(2) as writers:
        writes = [writers.submit(fs.pipe_file, name, version) for version in versions[1:]]
        reads = 0
        while not reads or not all(write.done() for write in writes):
            assert fs.cat_file(name) in versions
            assert fs.cat_file(name, 0, 1_000_000) in versions
            assert fs.ls(place.path, detail=False) == [name]
            reads += 2
    for write in writes:
        write.result()
    print(f"{reads} reads beside {rounds} overwrites")
    assert files_in(fs, place)["a"].encode() in versions[1:]


@pytest.mark.parametrize("commit", [True, False])
def test_a_transaction_publishes_its_files_at_its_end(fs: CadastreFileSystem, place: Place, commit: bool) -> None:
    fill(fs, place, "old")
    try:
        with fs.transaction:
            fs.pipe_file(place.path + "/old", b"replaced")
            fs.cp_file(place.path + "/old", place.path + "/copy")
            fs.touch(place.path + "/empty")
            with fs.open(place.path + "/new", "x") as file:
                file.write("new")
            assert fs.ls(place.path, detail=False) == [place.path + "/old"] and not fs.exists(place.path + "/new")
            assert fs.cat_file(place.path + "/old") == b"old"
            if not commit:
                raise Failure
    except Failure:
        pass
    assert files_in(fs, place) == ({"old": "replaced", "copy": "old", "empty": "", "new": "new"} if commit else {"old": "old"})


def test_what_is_not_a_file_on_a_mount_is_not_written(fs: CadastreFileSystem, place: Place) -> None:
    with pytest.raises(IsADirectoryError):
        fs.open(place.path, "wb")
    with pytest.raises(ValueError, match="not supported"):
        fs.open(place.path + "/a", "ab")
    with pytest.raises(OSError, match="not below a mount"):
        fs.open("/no-bytes", "wb")
    assert not fs.exists("/no-bytes")


def test_a_writer_without_permission_changes_nothing(fs: CadastreFileSystem, place: Place, options: dict[str, Any]) -> None:
    fill(fs, place, "old")
    with pytest.raises(PermissionError):
        CadastreFileSystem(options["masters"], user="stranger").pipe_file(place.path + "/old", b"mine")
    assert files_in(fs, place) == {"old": "old"}


def test_a_file_with_a_failed_write_is_not_published_by_close(fs: CadastreFileSystem, place: Place) -> None:
    file = fs.open(place.path + "/a", "wb")
    file.write(b"half")
    with pytest.raises(TypeError):
        file.write(os)
    file.close()
    assert files_in(fs, place) == {}


@pytest.mark.s3
def test_write_options_reach_the_driver(fs: CadastreFileSystem, bucket: Place, s3_calls: S3Calls) -> None:
    fs.pipe(bucket.path + "/a", b"<p>", ContentType="text/x-mine")
    assert [(operation, arguments["ContentType"]) for operation, arguments, _ in s3_calls] == [("PutObject", "text/x-mine")]


@pytest.mark.s3
def test_the_bucket_copies_objects_itself(fs: CadastreFileSystem, bucket: Place, s3_calls: S3Calls) -> None:
    fill(fs, bucket, "d/a", "d/e/b", "t/a")
    s3_calls.clear()
    fs.copy(bucket.path + "/d/", bucket.path + "/t", recursive=True)
    assert {call[0] for call in s3_calls} <= {"HeadObject", "CopyObject"}
    assert files_in(fs, bucket) == {"d/a": "d/a", "d/e/b": "d/e/b", "t/a": "d/a", "t/e/b": "d/e/b"}
