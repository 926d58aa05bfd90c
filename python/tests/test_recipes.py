"""Runs the code of docs/clients/recipes.md, with a new directory in place of /lake."""

import json
import os
import re
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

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
    return str(code).replace("/lake", place.path)


def run(heading: str, language: str, place: Place) -> list[str]:
    """Returns the lines that the recipe prints."""
    code = recipe(heading, language, place)
    if language == "sh":
        return subprocess.check_output(["sh", "-ec", COMMAND + code], text=True, timeout=300).splitlines()
    lines: list[str] = []
    exec(code, {"print": lambda *words: lines.append(" ".join(map(str, words)))})
    return lines


@pytest.mark.s3
@pytest.mark.parametrize("language", ["sh", "python"])
def test_the_sensor_lists_all_that_the_job_wrote(fs: CadastreFileSystem, bucket: Place, language: str) -> None:
    fill(fs, bucket, "events/day=1/h=0/a.parquet")
    assert not fs.exists(f"{bucket.path}/events/day=1/_SUCCESS")
    with ThreadPoolExecutor() as pool:
        printed = pool.submit(run, "Wait for a job's output", language, bucket)
        for name in ("h=0/b.parquet", "h=1/c.parquet", "_SUCCESS"):
            bucket.store.pipe_file(f"{bucket.store_path}/events/day=1/{name}", b"")
    assert printed.result() == [f"{bucket.path}/events/day=1/{name}.parquet" for name in ("h=0/a", "h=0/b", "h=1/c")]


def test_the_cron_job_gets_what_is_new(fs: CadastreFileSystem, local: Place) -> None:
    fs.create_feed(local.path)
    for name, kind in ("a", "existing"), ("b", "created"):
        fill(fs, local, name)
        [change] = map(json.loads, run("Ingest new files", "sh", local))
        assert (change["change"], change["path"]) == (kind, f"{local.path}/{name}")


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
