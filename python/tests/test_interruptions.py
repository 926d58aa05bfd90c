"""Writes that end with something other than an ordinary exception or `close`."""

import asyncio
import gc
import gzip
import io
import subprocess
import sys
import tarfile
from asyncio import CancelledError
from contextlib import AsyncExitStack, ExitStack, closing, nullcontext, suppress
from pathlib import Path
from typing import Any, Callable, Generator, Iterable

import fsspec
import pytest

from cadastre_fsspec import CadastreFileSystem
from cadastre_fsspec.cluster.masters import Masters
from conftest import Place, files_in, fill

Opener = Callable[[CadastreFileSystem, str], Any]
OPENERS: dict[str, Opener] = {
    "open": lambda fs, path: fs.open(path, "w"),
    "open gzip": lambda fs, path: fs.open(path, "w", compression="gzip"),
    "fsspec.open": lambda fs, path: fsspec.open("cadastre://" + path, "w", **fs.storage_options),
    "fsspec.open bz2": lambda fs, path: fsspec.open("cadastre://" + path, "wt", compression="bz2", **fs.storage_options),
    "TextIOWrapper": lambda fs, path: io.TextIOWrapper(fs.open(path, "wb")),
    "gzip.open": lambda fs, path: gzip.open(fs.open(path, "wb"), "wt")}
each_opener = pytest.mark.parametrize("opener", OPENERS.values(), ids=OPENERS)


@each_opener
def test_any_exception_in_a_block_keeps_the_old_file(
        fs: CadastreFileSystem, local: Place, opener: Opener, caplog: pytest.LogCaptureFixture) -> None:
    fill(fs, local, "old")
    for failure in (ValueError(), SystemExit(143), CancelledError(), KeyboardInterrupt(), SystemExit(0)):
        with pytest.raises(type(failure)), opener(fs, local.path + "/old") as file:
            file.write("half")
            raise failure
        del file
        assert files_in(fs, local) == {"old": "old"}
    assert "was not written" in caplog.text


@pytest.mark.parametrize("name", ["open", "open gzip"])
def test_an_error_that_ends_the_block_of_a_file_needs_no_warning(
        fs: CadastreFileSystem, local: Place, name: str, caplog: pytest.LogCaptureFixture) -> None:
    with pytest.raises(ZeroDivisionError), OPENERS[name](fs, local.path + "/a") as file:
        fail_after_half(file)
    assert not caplog.text


@pytest.mark.parametrize("name", ["open", "open gzip", "fsspec.open"])
def test_a_generator_that_is_closed_in_a_block_says_that_it_wrote_nothing(fs: CadastreFileSystem, local: Place, name: str) -> None:
    def write() -> Generator[None, None, None]:
        with OPENERS[name](fs, local.path + "/old") as file:
            file.write("half")
            yield

    fill(fs, local, "old")
    next(generator := write())
    with pytest.raises(OSError, match="not written.*GeneratorExit"):
        generator.close()
    assert files_in(fs, local) == {"old": "old"}


def save(fs: CadastreFileSystem, path: str, rows: Iterable[str]) -> None:
    file = io.TextIOWrapper(fs.open(path, "wb"))
    try:
        file.writelines(rows)
    finally:
        file.close()


def fail_after_half(file: Any) -> None:
    file.write("half")
    raise ZeroDivisionError


def in_exit_stack(fs: CadastreFileSystem, path: str) -> None:
    with ExitStack() as files:
        fail_after_half(files.enter_context(io.TextIOWrapper(files.enter_context(fs.open(path, "wb")))))


def in_async_exit_stack(fs: CadastreFileSystem, path: str) -> None:
    async def write() -> None:
        async with AsyncExitStack() as files:
            fail_after_half(files.enter_context(io.TextIOWrapper(fs.open(path, "wb"))))

    asyncio.run(write())


def with_callback(fs: CadastreFileSystem, path: str) -> None:
    def close() -> None:
        file.close()

    file = fs.open(path, "w")
    with ExitStack() as files:
        files.callback(close)
        fail_after_half(file)


def with_closing(fs: CadastreFileSystem, path: str) -> None:
    with closing(fs.open(path, "w")) as file:
        fail_after_half(file)


def with_closing_in_own_block(fs: CadastreFileSystem, path: str) -> None:
    with fs.open(path, "wb") as file, closing(io.TextIOWrapper(file)) as text:
        fail_after_half(text)


def with_own_manager_in_own_block(fs: CadastreFileSystem, path: str) -> None:
    class Closing:
        def __enter__(self) -> None:
            pass

        def __exit__(self, *failure: Any) -> None:
            file.close()

    with fs.open(path, "w", compression="gzip") as file, Closing():
        fail_after_half(file)


def in_finally_clause(fs: CadastreFileSystem, path: str) -> None:
    save(fs, path, (str(1 / row) for row in (1, 0)))


@pytest.mark.parametrize("write", [
    in_exit_stack, in_async_exit_stack, with_callback, with_closing, with_closing_in_own_block, with_own_manager_in_own_block,
    in_finally_clause])
def test_a_close_during_a_failure_keeps_the_old_file_and_warns(
        fs: CadastreFileSystem, local: Place, write: Opener, caplog: pytest.LogCaptureFixture) -> None:
    fill(fs, local, "old")
    with pytest.raises(ZeroDivisionError):
        write(fs, local.path + "/old")
    assert files_in(fs, local) == {"old": "old"}
    assert "/old was not written, because it was closed during the handling of ZeroDivisionError" in caplog.text


@pytest.mark.parametrize("failure", [ValueError, KeyboardInterrupt])
def test_a_handler_that_closes_its_files_does_not_succeed_or_publish_any(
        fs: CadastreFileSystem, local: Place, failure: type[BaseException]) -> None:
    fill(fs, local, "a", "b")
    files = [fs.open(f"{local.path}/{name}", "wb") for name in "ab"]
    with pytest.raises(failure):
        try:
            files[0].write(b"half")
            files[1].write(b"half")
            raise failure
        except failure:
            files[0].close()
            files[1].close()
    files.clear()
    gc.collect()
    assert files_in(fs, local) == {"a": "a", "b": "b"}


def finish_generator(fs: CadastreFileSystem, path: str) -> None:
    def sink() -> Generator[None, None, None]:
        with fs.open(path, "w") as file:
            file.write("new")
            yield

    next(generator := sink())
    try:
        raise KeyError
    except KeyError:
        next(generator, None)


def finish_task(fs: CadastreFileSystem, path: str) -> None:
    async def record() -> None:
        with fs.open(path, "w") as file:
            file.write("new")
            loop.stop()
            await stop

    with closing(asyncio.new_event_loop()) as loop:
        stop, task = loop.create_future(), loop.create_task(record())
        try:
            loop.run_forever()
            raise KeyboardInterrupt
        except KeyboardInterrupt:
            stop.set_result(None)
            loop.run_until_complete(task)


def enter_in_handler(fs: CadastreFileSystem, path: str) -> None:
    file = fs.open(path, "w")
    try:
        raise KeyError
    except KeyError:
        with file:
            file.write("new")


def suppress_in_exit_stack(fs: CadastreFileSystem, path: str) -> None:
    with ExitStack() as stack:
        stack.enter_context(fs.open(path, "w")).write("new")
        stack.enter_context(suppress(KeyError))
        raise KeyError


def close_after_handler(fs: CadastreFileSystem, path: str) -> None:
    file = fs.open(path, "wb")
    try:
        raise KeyError
    except KeyError:
        file.write(b"new")
    file.close()


def open_in_inner_handler(fs: CadastreFileSystem, path: str) -> None:
    try:
        raise KeyError
    except KeyError:
        try:
            raise ValueError
        except ValueError:
            file = fs.open(path, "w")
        file.write("new")
        file.close()


@pytest.mark.parametrize("write", [
    finish_generator, finish_task, enter_in_handler, suppress_in_exit_stack, close_after_handler, open_in_inner_handler])
def test_an_unrelated_exception_does_not_fail_a_write(
        fs: CadastreFileSystem, local: Place, write: Opener, caplog: pytest.LogCaptureFixture) -> None:
    write(fs, local.path + "/a")
    assert files_in(fs, local) == {"a": "new"} and not caplog.text


def test_a_writer_that_fails_without_closing_its_file_keeps_the_old_one(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "old")
    with pytest.raises(ZeroDivisionError), tarfile.open(fileobj=fs.open(local.path + "/old", "wb"), mode="w|gz") as archive:
        archive.addfile(tarfile.TarInfo("first"))
        raise ZeroDivisionError
    del archive
    gc.collect()
    assert fs.cat_file(local.path + "/old") == b"old"


def test_a_block_in_a_handler_that_raises_the_same_exception_again_keeps_the_old_file(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "old")
    with pytest.raises(KeyError):
        try:
            raise KeyError
        except KeyError:
            with fs.open(local.path + "/old", "w") as file:
                file.write("half")
                raise
    assert files_in(fs, local) == {"old": "old"}


def test_a_later_exception_is_not_taken_for_the_one_during_which_the_file_was_opened(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "old")
    try:
        raise MemoryError  # Python reuses these objects, so the next one has the same id.
    except MemoryError:
        file = io.TextIOWrapper(fs.open(local.path + "/old", "wb"))
    with pytest.raises(MemoryError), file:
        file.write("half")
        raise MemoryError
    assert files_in(fs, local) == {"old": "old"}


@each_opener
def test_a_report_that_is_written_during_a_failure_is_published(
        fs: CadastreFileSystem, local: Place, opener: Opener, caplog: pytest.LogCaptureFixture) -> None:
    def report(name: str) -> None:
        with ExitStack() as files:
            files.enter_context(opener(fs, f"{local.path}/{name}")).write("report")

    with pytest.raises(ZeroDivisionError), ExitStack() as reports:
        reports.callback(report, "callback")
        try:
            raise ZeroDivisionError
        except ZeroDivisionError:
            report("except")
            save(fs, local.path + "/saved", ["report"])
            raise
        finally:
            report("finally")
    sizes = fs.du(local.path, total=False)
    assert len(sizes) == 4 and all(sizes.values()) and not caplog.text


@pytest.mark.parametrize("name", ["open", "fsspec.open", "TextIOWrapper"])
def test_a_file_in_a_garbage_cycle_is_published_whole(fs: CadastreFileSystem, local: Place, name: str) -> None:
    cycle = [file := OPENERS[name](fs, local.path + "/a"), file.__enter__()]
    cycle[1].write("start" * 10_000)
    cycle[1].write("end")
    cycle.append(cycle)
    del cycle, file
    gc.collect()
    assert fs.cat_file(local.path + "/a").endswith(b"startend")


@pytest.mark.parametrize("route", ["complete", "rename"])
def test_an_interrupted_close_leaves_no_temporary_file(
        fs: CadastreFileSystem, local: Place, monkeypatch: pytest.MonkeyPatch, route: str) -> None:
    post = Masters.post

    def interrupt(masters: Masters, name: str, *more: Any) -> Any:
        if name == route:
            raise KeyboardInterrupt
        return post(masters, name, *more)

    fill(fs, local, "old")
    monkeypatch.setattr(Masters, "post", interrupt)
    with pytest.raises(KeyboardInterrupt):
        fs.pipe_file(local.path + "/old", b"new")
    assert files_in(fs, local) == {"old": "old"}


def run(fs: CadastreFileSystem, program: str) -> "subprocess.CompletedProcess[str]":
    start = f"import atexit, contextlib, sys, cadastre_fsspec\nfs = cadastre_fsspec.CadastreFileSystem(**{fs.storage_options})"
    return subprocess.run([sys.executable, "-c", start + program], cwd=Path(__file__).parents[1], capture_output=True, text=True,
                          timeout=60)


@pytest.mark.parametrize("end", ["pass", "sys.exit(143)", "1 / 0"])
def test_a_file_that_is_open_at_exit_is_kept_only_where_the_store_keeps_it(fs: CadastreFileSystem, place: Place, end: str) -> None:
    fill(fs, place, "old")
    errors = run(fs, f"""
file = fs.open("{place.path}/old", "w")
file.write("new" * 10_000)
file.write("end")
{end}""").stderr
    kept = place.path.startswith("/local") and end != "1 / 0"
    assert ("/old was not written" in errors) != kept
    assert files_in(fs, place) == {"old": "new" * 10_000 + "end" if kept else "old"}


def test_a_short_text_file_that_is_open_at_exit_is_kept_on_a_disk(fs: CadastreFileSystem, local: Place) -> None:
    done = run(fs, f"""
file = fs.open("{local.path}/short", "w")
file.write("new")""")
    assert (done.stderr, files_in(fs, local)) == ("", {"short": "new"})


def test_an_uncaught_exception_fails_only_the_writes_that_began_before_it(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "closed", "dropped")
    errors = run(fs, f"""
def report():
    file = fs.open("{local.path}/report", "w")
    file.write("new")
    file.close()
def main():
    closed, dropped = (fs.open("{local.path}/" + name, "wb") for name in ("closed", "dropped"))
    closed.write(b"half")
    dropped.write(b"half")
    atexit.register(closed.close)
    atexit.register(report)
    1 / 0
main()""").stderr
    assert files_in(fs, local) == {"closed": "closed", "dropped": "dropped", "report": "new"}, errors
    assert errors.count("was not written") == 2


@pytest.mark.parametrize("end", ["pass", "sys.exit(0)"])
def test_a_script_that_succeeds_writes_the_files_that_it_closes_at_exit(fs: CadastreFileSystem, place: Place, end: str) -> None:
    done = run(fs, f"""
fs.touch("{place.path}/started")
atexit.register((stack := contextlib.ExitStack()).close)
stack.enter_context(fs.open("{place.path}/at exit", "w")).write("new")
{end}""")
    assert (done.returncode, files_in(fs, place)) == (0, {"started": "", "at exit": "new"}), done.stderr


@pytest.mark.parametrize("end, code", [("sys.exit(0)", 1), ("sys.exit()", 1), ("sys.exit(143)", 143)])
def test_a_script_that_exits_before_it_closes_its_file_fails(fs: CadastreFileSystem, local: Place, end: str, code: int) -> None:
    done = run(fs, f"""
with contextlib.closing(fs.open("{local.path}/a", "w")) as file:
    file.write("half")
    {end}""")
    assert (done.returncode, files_in(fs, local)) == (code, {})
    assert "/a was not written" in done.stderr


@pytest.mark.s3
def test_a_failure_that_the_client_cannot_see_publishes_no_more_than_in_s3fs(fs: CadastreFileSystem, bucket: Place) -> None:
    errors = run(fs, f"""
import fsspec
def main():
    files = []
    for driver, prefix in ((fs, "{bucket.path}/ours"), (fsspec.filesystem("s3"), "{bucket.store_path}/s3fs")):
        driver.touch(prefix + "-started")
        files += [driver.open(prefix + name, "wb") for name in ("-dropped", "-closed")]
        atexit.register(files[-1].close)
    for file in files:
        file.write(b"half")
    sys.exit(143)
main()""").stderr
    names = files_in(fs, bucket).keys()
    assert "ours-started" in names and {name.replace("ours", "s3fs") for name in names} <= names, errors


def test_a_close_at_the_end_of_an_iterator_says_that_it_wrote_nothing(fs: CadastreFileSystem, local: Place) -> None:
    file, rows = fs.open(local.path + "/rows", "w"), iter("ab")
    try:
        while True:
            file.write(next(rows))
    except StopIteration:
        with pytest.raises(OSError, match="after its handler"):
            file.close()
    assert files_in(fs, local) == {}


def test_a_transaction_with_a_failed_file_publishes_none_and_ends(fs: CadastreFileSystem, local: Place) -> None:
    with pytest.raises(OSError, match="cannot be committed"), fs.transaction:
        fs.pipe_file(local.path + "/a", b"a")
        with pytest.raises(SystemExit), fs.open(local.path + "/b", "wb"):
            raise SystemExit(1)
        fs.pipe_file(local.path + "/c", b"c")
    fs.pipe_file(local.path + "/later", b"later")
    assert files_in(fs, local) == {"later": "later"}


@pytest.mark.parametrize("closed", [True, False])
def test_a_transaction_publishes_the_end_of_a_wrapped_file(fs: CadastreFileSystem, local: Place, closed: bool) -> None:
    with fs.transaction:
        file = fs.open(local.path + "/a", "w", compression="gzip")
        with file if closed else nullcontext():
            file.write("text")
    assert gzip.decompress(fs.cat_file(local.path + "/a")) == b"text"


def test_a_transaction_does_not_replace_a_file_that_the_caller_may_not_write(
        fs: CadastreFileSystem, local: Place, options: dict[str, Any]) -> None:
    fill(fs, local, "old")
    fs._namespace.change("attributes", path=local.path, mode="0777")
    stranger = CadastreFileSystem(options["masters"], user="stranger")
    with pytest.raises(PermissionError), stranger.transaction:
        stranger.open(local.path + "/old", "wb")
    assert files_in(fs, local) == {"old": "old"}


@pytest.mark.s3  # Debian's Python has no DuckDB either.
@pytest.mark.parametrize("name", ["a.csv", "a.csv.gz", "a.parquet"])
def test_a_failed_copy_of_duckdb_leaves_no_file(fs: CadastreFileSystem, place: Place, name: str) -> None:
    import duckdb

    connection = duckdb.connect(config={"threads": 1})
    connection.register_filesystem(fs)
    url = f"cadastre://{place.path}/{name}"
    failing = f"copy (select if(i = 250000, error('wrong row'), i % 10) from range(300000) t(i)) to '{url}'"
    for expected in ([], [f"{place.store_path}/{name}"]):
        with pytest.raises(duckdb.Error, match="wrong row"):
            connection.sql(failing)
        assert [path for path in place.store.find(place.store_path) if not path.endswith("/")] == expected
        connection.sql(f"copy (select 7 as i) to '{url}'")
        assert connection.sql(f"from '{url}'").fetchall() == [(7,)]


@pytest.mark.s3  # Nor PyArrow.
def test_an_interrupted_writer_of_pyarrow_keeps_the_old_file(fs: CadastreFileSystem, local: Place) -> None:
    import pyarrow.fs

    fill(fs, local, "old")
    arrow = pyarrow.fs.PyFileSystem(pyarrow.fs.FSSpecHandler(fs))
    with pytest.raises(SystemExit), arrow.open_output_stream(local.path + "/old") as stream:
        stream.write(b"half")
        raise SystemExit(143)
    assert files_in(fs, local) == {"old": "old"}


@pytest.mark.engines
@pytest.mark.parametrize("method, more", [("to_csv", {}), ("to_csv", {"compression": "zip"}), ("to_csv", {"compression": "gzip"}),
                                          ("to_pickle", {})])
def test_an_interrupted_writer_of_pandas_keeps_the_old_file(
        fs: CadastreFileSystem, place: Place, method: str, more: dict[str, Any]) -> None:
    import pandas

    class Signal:
        def __str__(self, *ignored: Any) -> Any:
            raise SystemExit(143)

        __reduce_ex__ = __str__

    fill(fs, place, "old")
    write = getattr(pandas.DataFrame({"a": [*range(200_000), Signal()]}), method)
    with pytest.raises(SystemExit):
        write(f"cadastre://{place.path}/old", storage_options=fs.storage_options, **more)
    gc.collect()
    assert files_in(fs, place) == {"old": "old"}


@pytest.mark.engines
def test_pandas_publishes_a_report_during_a_failure(fs: CadastreFileSystem, place: Place) -> None:
    import pandas

    try:
        raise ZeroDivisionError
    except ZeroDivisionError:
        pandas.DataFrame({"a": [1]}).to_csv(f"cadastre://{place.path}/a.gz", index=False, storage_options=fs.storage_options)
    assert gzip.decompress(fs.cat_file(place.path + "/a.gz")) == b"a\n1\n"
