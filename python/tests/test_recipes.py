"""Runs the code of docs/clients/recipes.md, with a new directory in place of /lake."""

import fcntl
import json
import os
import re
import sqlite3
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from typing import Any, Callable

import fsspec
import pytest

from cadastre_fsspec import CadastreFileSystem
from conftest import Place, fill

PAGE = Path(__file__).resolve().parents[2] / "docs/clients/recipes.md"
COMMAND = 'cadastre() { "$JAVA" -XX:TieredStopAtLevel=1 -cp "$CADASTRE_CLASS_PATH" io.cadastre.cli.Main --user admin "$@"; }\n'


@pytest.fixture(autouse=True)
def surroundings(options: dict[str, Any], tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setitem(fsspec.config.conf, "cadastre", options)


def recipe(heading: str, language: str, place: Place) -> str:
    section = PAGE.read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    [code] = re.findall(rf"(?s)```{language}\n(.*?)```", section)
    return str(code).replace("/lake", place.path).replace("time.sleep", "sleep")


def shell(code: str) -> list[str]:
    return subprocess.check_output(["sh", "-ec", COMMAND + code], text=True, timeout=300).splitlines()


def run(heading: str, language: str, place: Place, sleep: Callable[[float], Any] = lambda seconds: None) -> list[str]:
    """Returns the lines that the recipe prints."""
    code = recipe(heading, language, place)
    if language == "sh":
        return shell(code)
    lines: list[str] = []
    exec(code, {"sleep": sleep, "print": lambda *words: lines.append(" ".join(map(str, words)))})
    return lines


@pytest.mark.s3
@pytest.mark.parametrize("language", ["sh", "python"])
def test_the_sensor_lists_all_that_the_job_wrote(fs: CadastreFileSystem, bucket: Place, language: str) -> None:
    fill(fs, bucket, "events/day=1/h=0/a.parquet")
    assert not fs.exists(f"{bucket.path}/events/day=1/_SUCCESS")
    with ThreadPoolExecutor() as pool:
        printed = pool.submit(run, "Wait for a job's output", language, bucket)
        for name in ("h=0/b.parquet", "h=1/_k=2/c.parquet", "_temporary/0/c.parquet", ".spark-staging-1/h=1/c.parquet", "_SUCCESS"):
            bucket.store.pipe_file(f"{bucket.store_path}/events/day=1/{name}", b"")
    assert printed.result() == [f"{bucket.path}/events/day=1/{name}.parquet" for name in ("h=0/a", "h=0/b", "h=1/_k=2/c")]


def test_the_cron_job_gets_what_is_new(fs: CadastreFileSystem, local: Place) -> None:
    fs.create_feed(local.path)
    for name, kind in ("a", "existing"), ("b", "created"):
        fill(fs, local, name)
        [change] = map(json.loads, run("Ingest new files", "sh", local))
        assert (change["change"], change["path"]) == (kind, f"{local.path}/{name}")


def test_the_cron_job_leaves_a_running_one_alone(fs: CadastreFileSystem, local: Place) -> None:
    fs.create_feed(local.path)
    Path("changes.jsonl").write_text("being processed")
    with open("lake.lock", "w") as lock, pytest.raises(subprocess.CalledProcessError):
        fcntl.flock(lock, fcntl.LOCK_EX)
        run("Ingest new files", "sh", local)
    assert Path("changes.jsonl").read_text() == "being processed"


def ingested(place: Place) -> dict[str, bytes]:
    """Runs the job, and returns all its results by their relative paths."""
    run("Ingest new files", "python", place)
    with closing(sqlite3.connect("ingest.db")) as db:
        return {path.removeprefix(place.path + "/"): result for path, result in db.execute("SELECT path, result FROM files")}


def test_each_file_is_ingested_once(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "a.parquet", "_temporary/b.parquet")
    fs.create_feed(local.path)
    assert run("Ingest new files", "python", local) == [f"ingest {local.path}/a.parquet"]
    fs.mv(f"{local.path}/_temporary", f"{local.path}/day=1", recursive=True)
    assert run("Ingest new files", "python", local) == [f"ingest {local.path}/day=1/b.parquet"]
    fs.remove_feed(local.path)
    fs.pipe_file(f"{local.path}/c.parquet", b"c")
    fs.create_feed(local.path)
    assert run("Ingest new files", "python", local) == [f"ingest {local.path}/c.parquet"]


def test_a_file_that_is_renamed_before_the_run_is_ingested(fs: CadastreFileSystem, local: Place) -> None:
    fs.create_feed(local.path)
    run("Ingest new files", "python", local)
    fill(fs, local, "early.parquet", "_day=1/a.parquet")
    fs.mv(f"{local.path}/early.parquet", f"{local.path}/late.parquet")
    assert run("Ingest new files", "python", local) == [f"ingest {local.path}/{name}.parquet" for name in ("_day=1/a", "late")]


def test_a_file_is_not_ingested_while_it_grows(fs: CadastreFileSystem, local: Place) -> None:
    Path(local.store_path, "created.parquet").touch()
    fill(fs, local, "slow.parquet")
    fs.create_feed(local.path)
    with open(f"{local.store_path}/slow.parquet", "ab", buffering=0) as file:
        assert run("Ingest new files", "python", local, sleep=lambda seconds: seconds > 0 and file.write(b"+")) == []
    assert ingested(local) == {"slow.parquet": Path(local.store_path, "slow.parquet").read_bytes()}


def test_each_file_has_one_result(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "cleaned.parquet", "renamed.parquet", "rewritten.parquet")
    fs.create_feed(local.path)
    ingested(local)
    fs.rm_file(f"{local.path}/cleaned.parquet")
    fs.mv(f"{local.path}/renamed.parquet", f"{local.path}/moved.parquet")
    fs.pipe_file(f"{local.path}/rewritten.parquet", b"new")
    fs.pipe_file(f"{local.path}/current.parquet", b"first")
    fs.mv(f"{local.path}/current.parquet", f"{local.path}/rotated.parquet")
    fs.pipe_file(f"{local.path}/current.parquet", b"second")
    assert ingested(local) == {"cleaned.parquet": b"cleaned.parquet", "moved.parquet": b"renamed.parquet",
                               "rewritten.parquet": b"new", "rotated.parquet": b"first", "current.parquet": b"second"}


@pytest.mark.s3
def test_the_tutorial_overwrites_no_file() -> None:
    endpoint = os.environ["MEMORY_S3_ENDPOINT"]
    store = fsspec.filesystem("s3", endpoint_url=endpoint)
    store.pipe_file("lake/trips/day=1/part-0.parquet", b"mine")
    script = PAGE.parents[2] / "examples/tutorial/write_trips.py"
    subprocess.run([sys.executable, script, endpoint, "1", "2"], check=True, timeout=300)
    assert [store.cat_file(f"lake/trips/day={day}/part-0.parquet")[:4] for day in (1, 2)] == [b"mine", b"PAR1"]


def test_small_files(fs: CadastreFileSystem, local: Place) -> None:
    import duckdb

    fill(fs, local, "a/1.parquet", "a/2.parquet", "a/_SUCCESS", "b/1.parquet", "b/2.parquet")
    os.truncate(f"{local.store_path}/b/2.parquet", 16 << 20)
    fill(fs, local)
    heading = "Find directories with many small files"
    run(heading, "sh", local)
    assert duckdb.sql(recipe(heading, "sql", local)).fetchall() == [(f"{local.path}/a", 2, 22)]


def test_old_data(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "old/1", "old/2", "mixed/1", "mixed/2")
    for name in ("old/1", "old/2", "mixed/1"):
        os.utime(f"{local.store_path}/{name}", (1e9, 1e9))
    assert run("Find old data", "python", local) == [f"file://{local.store_path}/old 10"]
