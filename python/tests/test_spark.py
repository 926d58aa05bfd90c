"""The streaming source, in a real Spark. `scripts/check spark-stream` runs these tests."""

import json
import os
import re
import shutil
from pathlib import Path
from typing import Any, Iterator, Optional

import pytest

import spark_cases
from cadastre_fsspec import CadastreFileSystem
from conftest import Place, fill, new_place
from spark_cases import Stream
from test_recipes import shell

pytestmark = pytest.mark.spark
PAGE = Path(__file__).resolve().parents[2] / "docs/clients/spark-streaming.md"
SEEDS = 18


@pytest.fixture(scope="module")
def spark() -> Iterator[Any]:
    from pyspark.sql import SparkSession

    from cadastre_fsspec.spark import CadastreFiles

    os.environ.update(PYTHONPATH=str(Path(__file__).resolve().parents[1]), SPARK_LOCAL_IP="127.0.0.1")
    session = SparkSession.builder.master("local[1]").config("spark.ui.enabled", "false").getOrCreate()
    session.conf.set("spark.sql.sources.parallelPartitionDiscovery.threshold", 10_000)  # Saves a task for each file.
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


def selected_by_spark(spark: Any, place: Place, checkpoint: Path, **options: Any) -> list[str]:
    """The new files of Spark's own source, by their relative paths. Spark 4.1 repeats files beside a name such as x[1]."""
    seen: list[str] = []
    reader = spark.readStream.format("binaryFile").schema("path string, modificationTime timestamp, length long, content binary")
    writer = reader.options(**options).load(place.store_path).select("path").writeStream.trigger(once=True)
    writer.foreachBatch(lambda files, _: seen.extend(row.path for row in files.collect()))
    writer.option("checkpointLocation", str(checkpoint)).start().awaitTermination()
    return sorted({path.partition(place.store_path + "/")[2] for path in seen})


def matched_by_hadoop(spark: Any, pattern: str) -> Optional[list[str]]:
    """None if Hadoop refuses the pattern. Spark passes pathGlobFilter to this class."""
    from pyspark.errors import PySparkException
    from py4j.protocol import Py4JJavaError

    try:
        glob = spark._jvm.org.apache.hadoop.fs.GlobPattern(pattern)
    except (Py4JJavaError, PySparkException):
        return None
    return list(filter(glob.matches, spark_cases.NAMES))


def test_both_sources_select_the_same_files(spark: Any, fs: CadastreFileSystem, tmp_path: Path) -> None:
    answers: dict[str, Any] = {}
    for seed in range(SEEDS):
        sizes, options = spark_cases.tree(seed)
        place = new_place(fs, "/local")
        spark_cases.write(fs, place, sizes)
        expected = selected_by_spark(spark, place, tmp_path / str(seed), **options)
        fs.create_feed(place.path)
        assert Stream(fs, place, **options, includeExisting=True, includeEmpty=False).names() == expected, f"seed {seed}"
        fs.remove_feed(place.path)
        if seed < spark_cases.RECORDED_TREES:
            answers[f"tree {seed}"] = expected
    for seed, pattern in enumerate(map(spark_cases.pattern, range(100 * SEEDS))):
        spark_cases.assert_same_matches(pattern, matches := matched_by_hadoop(spark, pattern))
        if seed < spark_cases.RECORDED_PATTERNS:
            answers[f"pattern {pattern}"] = matches
    if os.environ.get("RECORD_SPARK") == "true":
        lines = [json.dumps({case: answer}, ensure_ascii=False)[1:-1] for case, answer in answers.items()]
        spark_cases.RECORD.write_text("{\n" + ",\n".join(lines) + "\n}\n", encoding="utf-8")
    assert answers == spark_cases.recorded()


def test_both_sources_skip_what_a_sink_has_not_committed(spark: Any, fs: CadastreFileSystem, local: Place, tmp_path: Path) -> None:
    spark.conf.set("spark.sql.streaming.fileSink.log.compactInterval", 2)
    (tmp_path / "input").mkdir()
    fs.create_feed(local.path)
    ours = Stream(fs, local, includeExisting=True)
    for batch in range(3):
        (tmp_path / f"input/{batch}").write_text("a b\n50%/é\n", encoding="utf-8")
        lines = spark.readStream.text(str(tmp_path / "input")).selectExpr("value", "value AS k")
        sink = lines.writeStream.format("text").partitionBy("k").option("checkpointLocation", str(tmp_path / "sink"))
        sink.trigger(once=True).start(local.store_path).awaitTermination()
        spark_cases.write(fs, local, {f"k=a b/part-of-failed-task-{batch}.txt": 1}, age_seconds=0)
        expected = selected_by_spark(spark, local, tmp_path / "source")
        assert ours.names() == expected and len(expected) == 2
    assert fs.exists(f"{local.path}/_spark_metadata/1.compact")
    assert Stream(fs, local, includeExisting=True).names() == selected_by_spark(spark, local, tmp_path / "again")


def test_both_sources_give_a_slow_writer_one_row(spark: Any, fs: CadastreFileSystem, local: Place, options: dict[str, Any],
                                                 tmp_path: Path) -> None:
    """Spark's row comes while the file is partial, and ours when it is whole."""
    fs.create_feed(local.path)
    settings: dict[str, Any] = {**options, "includeExisting": True, "quietPeriod": 0.1}
    theirs, ours = [], []
    with open(f"{local.store_path}/slow", "wb", buffering=0) as file:
        for is_last in False, True:
            file.write(b"x")
            if is_last:
                file.close()
            spark_cases.sync(fs, local)
            theirs.append(selected_by_spark(spark, local, tmp_path / "theirs"))
            ours.append(batches(spark, local, tmp_path / "ours", **settings))
    assert (theirs, ours) == ([["slow"], []], [[], [["slow"]]])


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
