"""Writes that end with something other than an ordinary exception or `close`."""

import asyncio
import gc
import gzip
import io
import subprocess
import sys
import tarfile
from asyncio import CancelledError
from concurrent.futures import ThreadPoolExecutor
from contextlib import AsyncExitStack, ExitStack, closing, nullcontext, suppress
from pathlib import Path
from typing import Any, Callable, Generator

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
        assert not caplog.text
        with pytest.raises(type(failure)), opener(fs, local.path + "/old") as file:
            file.write("half")
            raise failure
        del file
        assert files_in(fs, local) == {"old": "old"}
    assert "was not written" in caplog.text  # The exit code 0 would hide that.


@pytest.mark.parametrize("name", ["open", "open gzip", "fsspec.open"])
def test_a_generator_that_is_closed_in_a_block_says_that_it_wrote_nothing(fs: CadastreFileSystem, local: Place, name: str) -> None:
    def write() -> Generator[None, None, None]:
        with OPENERS[name](fs, local.path + "/old") as file:
            file.write("half")
            yield

    fill(fs, local, "old")
    next(generator := write())
    with pytest.raises(OSError, match="catch GeneratorExit"):
        generator.close()
    assert files_in(fs, local) == {"old": "old"}


LIBRARY = """
import io

class Writer:
    def __init__(self, file):
        self.file = file
    def __enter__(self):
        return self.file
    def __exit__(self, *failure):
        self.close()
    def close(self):
        self.file.close()
    def __del__(self):
        self.close()

def save(fs, path, rows):
    file = io.TextIOWrapper(fs.open(path, "wb"))
    try:
        file.writelines(rows)
    finally:
        file.close()
"""


def installed(name: str, source: str) -> dict[str, Any]:
    """The members of a module that behaves as if pip had installed it."""
    members: dict[str, Any] = {"__name__": name}
    exec(compile(source, f"/venv/lib/site-packages/{name}.py", "exec"), members)
    return members


library = installed("library", LIBRARY)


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


def with_manager_of_library(fs: CadastreFileSystem, path: str) -> None:
    with library["Writer"](fs.open(path, "w")) as file:
        fail_after_half(file)


def by_function_of_library(fs: CadastreFileSystem, path: str) -> None:
    library["save"](fs, path, (str(1 / row) for row in (1, 0)))


@pytest.mark.parametrize("write", [
    in_exit_stack, in_async_exit_stack, with_callback, with_closing, with_closing_in_own_block, with_own_manager_in_own_block,
    with_manager_of_library, by_function_of_library])
def test_an_unknown_caller_that_closes_after_a_failure_keeps_the_old_file_and_warns(
        fs: CadastreFileSystem, local: Place, write: Opener, caplog: pytest.LogCaptureFixture) -> None:
    fill(fs, local, "old")
    with pytest.raises(ZeroDivisionError):
        write(fs, local.path + "/old")
    assert files_in(fs, local) == {"old": "old"}
    assert "/old was not written, because it was closed during the handling of ZeroDivisionError" in caplog.text


def test_a_handler_that_closes_through_a_library_learns_that_nothing_was_written(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "old")
    writer = library["Writer"](fs.open(local.path + "/old", "w"))
    try:
        fail_after_half(writer.file)
    except ZeroDivisionError:
        with pytest.raises(OSError, match="was not written"):
            writer.close()
    assert files_in(fs, local) == {"old": "old"}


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
        with fsspec.open("cadastre://" + path, "w", **fs.storage_options) as file:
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


@pytest.mark.parametrize("write", [finish_generator, finish_task, enter_in_handler, suppress_in_exit_stack])
def test_a_block_that_ends_normally_publishes_during_an_unrelated_exception(
        fs: CadastreFileSystem, local: Place, write: Opener, caplog: pytest.LogCaptureFixture) -> None:
    write(fs, local.path + "/a")
    assert files_in(fs, local) == {"a": "new"} and not caplog.text


def test_a_handler_that_closes_an_exit_stack_learns_that_nothing_was_written(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "old")
    stack = ExitStack()
    try:
        fail_after_half(stack.enter_context(fs.open(local.path + "/old", "w")))
    except ZeroDivisionError:
        with pytest.raises(OSError, match="was not written"):
            stack.close()
    assert files_in(fs, local) == {"old": "old"}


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
            with io.TextIOWrapper(fs.open(local.path + "/old", "wb")) as file:
                file.write("half")
                raise
    assert files_in(fs, local) == {"old": "old"}


def test_a_program_may_close_in_a_handler_what_its_thread_pool_has_opened(fs: CadastreFileSystem, local: Place) -> None:
    with ThreadPoolExecutor() as threads:
        file = threads.submit(fs.open, local.path + "/a", "wb").result()
    file.write(b"new")
    try:
        raise KeyError
    except KeyError:
        file.close()
    assert files_in(fs, local) == {"a": "new"}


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
            library["save"](fs, local.path + "/library", ["report"])
            raise
        finally:
            report("finally")
    sizes = fs.du(local.path, total=False)
    assert len(sizes) == 4 and all(sizes.values()) and not caplog.text


APPLICATION = """
def finish(log):
    log.close()

def main(fs, path):
    log = fs.open(path, "w")
    try:
        log.write("log")
        raise ZeroDivisionError
    except ZeroDivisionError:
        finish(log)
"""


def test_an_installed_program_publishes_the_log_that_it_closes_in_a_handler(
        fs: CadastreFileSystem, local: Place, caplog: pytest.LogCaptureFixture) -> None:
    with ThreadPoolExecutor() as threads:  # The stack of a new thread has no other program.
        threads.submit(installed("application", APPLICATION)["main"], fs, local.path + "/log").result()
    assert files_in(fs, local) == {"log": "log"}
    assert "/log was published, and may be incomplete" in caplog.text


def test_a_context_manager_of_the_program_publishes_its_log_after_a_failure(fs: CadastreFileSystem, local: Place) -> None:
    class Logged:
        def __enter__(self) -> None:
            self.log = io.TextIOWrapper(fs.open(local.path + "/log", "wb"))

        def __exit__(self, *failure: Any) -> None:
            self.log.write("failed")
            self.log.close()

    with pytest.raises(SystemExit), Logged():
        raise SystemExit
    assert files_in(fs, local) == {"log": "failed"}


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


def run_without_close(fs: CadastreFileSystem, place: Place, end: str) -> str:
    """Writes one file through a global variable, and one through a local variable."""
    fill(fs, place, "a", "b")
    program = f"""
import sys
from cadastre_fsspec import CadastreFileSystem
fs = CadastreFileSystem(**{fs.storage_options})
a = fs.open("{place.path}/a", "w")
a.write("new" * 10_000)
a.write("end")
def main():
    b = fs.open("{place.path}/b", "wb")
    b.write(b"new")
    {end}
main()"""
    return run(program)


def run(program: str) -> str:
    return subprocess.run([sys.executable, "-c", program], cwd=Path(__file__).parents[1], capture_output=True, text=True,
                          timeout=60).stderr


@pytest.mark.parametrize("end, published", [("pass", True), ("sys.exit(143)", False), ("1 / 0", False)])
def test_a_program_that_fails_does_not_publish_its_open_files(
        fs: CadastreFileSystem, local: Place, end: str, published: bool) -> None:
    assert run_without_close(fs, local, end).count("was not written") == (0 if published else 2)
    assert files_in(fs, local) == ({"a": "new" * 10_000 + "end", "b": "new"} if published else {"a": "a", "b": "b"})


@pytest.mark.parametrize("end", ["sys.exit(143)", "1 / 0"])
def test_after_a_failed_program_only_its_own_code_publishes_files(fs: CadastreFileSystem, local: Place, end: str) -> None:
    fill(fs, local, "exit", "finalizer")
    errors = run(f"""
import atexit, contextlib, sys
from cadastre_fsspec import CadastreFileSystem
fs = CadastreFileSystem(**{fs.storage_options})
library = {{"__name__": "library"}}
exec(compile({LIBRARY!r}, "/venv/lib/site-packages/library.py", "exec"), library)
def main():
    writers = [library["Writer"](fs.open("{local.path}/" + name, "wb")) for name in ("exit", "finalizer")]
    log = fs.open("{local.path}/log", "wb")
    for file in (log, writers[0].file, writers[1].file):
        file.write(b"new")
    atexit.register(writers[0].close)
    stack = contextlib.ExitStack()
    stack.callback(lambda: log.close())
    atexit.register(stack.close)
    atexit.register(library["save"], fs, "{local.path}/report", ["new"])
    {end}
main()""")
    assert files_in(fs, local) == {"exit": "exit", "finalizer": "finalizer", "log": "new", "report": "new"}, errors
    assert errors.count("was not written") == 2


@pytest.mark.parametrize("end, published", [("sys.exit(0)", True), ("sys.exit()", True), ("sys.exit(1)", False),
                                            ("sys.exit('')", False), ("next(iter([]))", False)])
def test_a_script_that_exits_with_success_writes_the_files_that_it_has_others_close(
        fs: CadastreFileSystem, place: Place, end: str, published: bool) -> None:
    errors = run(f"""
import atexit, contextlib, sys
from cadastre_fsspec import CadastreFileSystem
fs = CadastreFileSystem(**{fs.storage_options})
fs.touch("{place.path}/started")
atexit.register((stack := contextlib.ExitStack()).close)
stack.enter_context(fs.open("{place.path}/at exit", "w")).write("new")
with contextlib.closing(fs.open("{place.path}/closing", "w")) as file:
    file.write("new")
    {end}""")
    assert files_in(fs, place) == {"started": ""} | ({"at exit": "new", "closing": "new"} if published else {}), errors


def test_the_end_of_an_iterator_is_no_failure(fs: CadastreFileSystem, local: Place, caplog: pytest.LogCaptureFixture) -> None:
    stack, rows = ExitStack(), iter("ab")
    file = stack.enter_context(fs.open(local.path + "/rows", "w"))
    try:
        while True:
            file.write(next(rows))
    except StopIteration:
        stack.close()
    assert files_in(fs, local) == {"rows": "ab"} and not caplog.text


@pytest.mark.s3
def test_an_upload_that_is_open_at_exit_is_reported_and_does_not_hang(fs: CadastreFileSystem, bucket: Place) -> None:
    assert "/a was not written" in run_without_close(fs, bucket, "pass")
    assert files_in(fs, bucket) == {"a": "a", "b": "new"}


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
