"""The streaming source, in a real Spark. `scripts/check spark-stream` runs these tests."""

import os
import re
import shutil
from pathlib import Path
from typing import Any, Iterator

import pytest

from cadastre_fsspec import CadastreFileSystem
from conftest import Place, fill
from test_recipes import shell

pytestmark = pytest.mark.spark
PAGE = Path(__file__).resolve().parents[2] / "docs/clients/spark-streaming.md"


@pytest.fixture(scope="module")
def spark() -> Iterator[Any]:
    from pyspark.sql import SparkSession

    from cadastre_fsspec.spark import CadastreFiles

    os.environ.update(PYTHONPATH=str(Path(__file__).resolve().parents[1]), SPARK_LOCAL_IP="127.0.0.1")
    session = SparkSession.builder.master("local[1]").config("spark.ui.enabled", "false").getOrCreate()
    session.dataSource.register(CadastreFiles)
    yield session
    session.stop()


def batches(spark: Any, place: Place, checkpoint: Path, fail: bool = False, **options: Any) -> list[list[str]]:
    """Runs a stream until it is idle, and returns the relative paths of its batches. With `fail`, the first batch fails."""
    from pyspark.errors import StreamingQueryException

    seen: list[list[str]] = []

    def take(files: Any, batch: int) -> None:
        seen.append([row.path[len(place.path) + 1:] for row in files.collect()])
        assert not fail, "planted failure"

    stream = spark.readStream.format("cadastre-files").options(**options).load(place.path)
    query = stream.writeStream.foreachBatch(take).option("checkpointLocation", str(checkpoint)).start()
    try:
        query.processAllAvailable()
    except StreamingQueryException as error:
        if "planted failure" not in str(error):
            raise
    finally:
        query.stop()
    return [batch for batch in seen if batch]


def test_restarts_repeat_only_a_failed_batch(spark: Any, fs: CadastreFileSystem, local: Place, options: dict[str, Any],
                                             tmp_path: Path) -> None:
    fill(fs, local, "a", "b", "c", ".hidden")
    fs.create_feed(local.path)
    settings: dict[str, Any] = {**options, "includeExisting": True, "maxFilesPerTrigger": 3}
    assert batches(spark, local, tmp_path, fail=True, **settings) == [["a", "b"]]
    fs.rm_file(f"{local.path}/b")
    assert batches(spark, local, tmp_path, **settings) == [["a", "b"], ["c"]]

    os.chmod(f"{local.store_path}/a", 0o600)
    fs.invalidate(f"{local.path}/a")
    fs.mv(f"{local.path}/c", f"{local.path}/renamed")
    fs.mv(f"{local.path}/.hidden", f"{local.path}/committed")
    assert batches(spark, local, tmp_path, **settings) == [["committed"]]

    fs.remove_feed(local.path)
    fs.create_feed(local.path)
    with pytest.raises(Exception, match="new checkpoint and includeExisting"):
        batches(spark, local, tmp_path, **settings)


def test_a_stream_from_now_misses_nothing_while_it_is_down(spark: Any, fs: CadastreFileSystem, local: Place,
                                                           options: dict[str, Any], tmp_path: Path) -> None:
    fill(fs, local, "old")
    fs.create_feed(local.path)
    assert batches(spark, local, tmp_path, **options) == []
    fs.pipe_file(f"{local.path}/new", b"1")
    assert batches(spark, local, tmp_path, **options) == [["new"]]


@pytest.mark.parametrize("name, value", [("maxFilesPerTrigger", "1k"), ("includeExisting", "yes"), ("includeRenamed", "1"),
                                         ("maxFileAge", "7d")])
def test_a_wrong_option_is_named(name: str, value: str) -> None:
    from cadastre_fsspec.spark import CadastreFiles

    with pytest.raises(ValueError, match="(?i)" + name):
        CadastreFiles({"path": "/lake", name: value}).simpleStreamReader(None)


def test_a_wildcard_in_the_path_is_explained(fs: CadastreFileSystem, local: Place, options: dict[str, Any]) -> None:
    from cadastre_fsspec.spark import CadastreFiles

    fs.create_feed(local.path)
    fs.mkdir(f"{local.path}/[a]")
    literal, pattern = (CadastreFiles({**options, "path": f"{local.path}/{name}"}).simpleStreamReader(None)
                        for name in ("[a]", "*"))
    assert list(literal.read(literal.initialOffset())[0]) == []
    with pytest.raises(FileNotFoundError, match="does not expand wildcards.*pathGlobFilter"):
        pattern.read(pattern.initialOffset())


class Recipe:
    """The page's commands and job, with a new directory in place of /lake."""

    def __init__(self, spark: Any, fs: CadastreFileSystem, lake: Place, warehouse: Path) -> None:
        self._spark, self._fs, self._lake, self._warehouse = spark, fs, lake, warehouse
        self.incoming = f"{lake.path}/incoming"
        fs.mkdir(self.incoming)
        shell(self._code("sh"))

    def _code(self, language: str) -> str:
        [code] = re.findall(rf"(?s)```{language}\n(.*?)```", PAGE.read_text())
        for old, new in {"/lake": self._lake.path, "/warehouse": str(self._warehouse), "awaitTermination": "processAllAvailable",
                         '{"masters": "localhost:19872"}': repr(self._fs.storage_options)}.items():
            code = code.replace(old, new)
        return str(code)

    def write(self, name: str, *ids: int) -> None:
        import pyarrow.parquet

        with self._fs.open(f"{self.incoming}/{name}", "wb") as file:
            pyarrow.parquet.write_table(pyarrow.table({"id": pyarrow.array(ids, "int64")}), file)

    def move(self, old: str, new: str) -> None:
        self._fs.mv(f"{self.incoming}/{old}", f"{self.incoming}/{new}", recursive=True)

    def run(self) -> list[tuple[int, str]]:
        """Returns the id and the partition of the table's rows."""
        try:
            exec(self._code("python"), {})
        finally:
            for query in self._spark.streams.active:
                query.stop()
        return sorted((row.id, str(row.day)) for row in self._spark.read.parquet(f"{self._warehouse}/events").collect())


@pytest.fixture
def recipe(spark: Any, fs: CadastreFileSystem, local: Place, tmp_path: Path) -> Recipe:
    return Recipe(spark, fs, local, tmp_path)


def test_the_recipe_follows_rewrites_and_renames(recipe: Recipe, fs: CadastreFileSystem) -> None:
    recipe.write("day=1/a b%41.parquet", 1)
    recipe.write("day=[x]/[c]{d}*.parquet", 2)
    recipe.write("day=3/current.parquet", 3)
    assert recipe.run() == [(1, "1"), (2, "[x]"), (3, "3")]

    recipe.write("day=1/a b%41.parquet", 1, 4)
    recipe.write("day=1/a b%41.parquet", 1, 4, 5)
    recipe.write("day=[x]/[c]{d}*.parquet")
    recipe.move("day=3/current.parquet", "day=1/rotated.parquet")
    recipe.write("day=3/current.parquet", 6)
    recipe.write("day=3/early.parquet", 7)
    recipe.move("day=3/early.parquet", "day=3/late.parquet")
    recipe.write("day=3/gone.parquet", 8)
    fs.rm_file(f"{recipe.incoming}/day=3/gone.parquet")
    assert recipe.run() == [(1, "1"), (3, "1"), (4, "1"), (5, "1"), (6, "3"), (7, "3")]


def test_the_recipe_keeps_its_table_with_a_new_checkpoint(recipe: Recipe, fs: CadastreFileSystem, local: Place,
                                                          tmp_path: Path) -> None:
    for number, name in enumerate(["cleaned", "kept", "renamed", "rewritten"]):
        recipe.write(f"day=1/{name}.parquet", number)
    recipe.run()
    fs.remove_feed(local.path)
    fs.rm_file(f"{recipe.incoming}/day=1/cleaned.parquet")
    recipe.write("day=2/new.parquet", 4)
    recipe.move("day=1/renamed.parquet", "day=2/renamed.parquet")
    recipe.write("day=1/rewritten.parquet", 3, 5)
    fs.create_feed(local.path)
    with pytest.raises(Exception, match="new checkpoint and includeExisting"):
        recipe.run()
    shutil.rmtree(tmp_path / "checkpoints")
    assert recipe.run() == [(0, "1"), (1, "1"), (2, "2"), (3, "1"), (4, "2"), (5, "1")]


def test_the_recipe_replays_a_failed_batch(recipe: Recipe, fs: CadastreFileSystem) -> None:
    recipe.write("day=1/a.parquet", 1)
    fs.pipe_file(f"{recipe.incoming}/day=1/b.parquet", b"damaged")
    recipe.write("day=1/c.parquet", 2)
    with pytest.raises(Exception, match=r"b\.parquet"):
        recipe.run()
    for name in "ab":
        fs.rm_file(f"{recipe.incoming}/day=1/{name}.parquet")
    assert recipe.run() == [(1, "1"), (2, "1")]
