"""Generated directories and patterns, on which the streaming source must select what Spark's file source selects.

test_spark.py compares the two sources. It also checks spark_selections.json, which has Spark's answers for the first seeds, so that
test_stream.py can repeat that comparison without Spark. With RECORD_SPARK=true, it writes that file instead.
"""

import json
import os
import time
from pathlib import Path
from random import Random
from typing import Any, NamedTuple, Optional

from cadastre_fsspec import CadastreFileSystem
from cadastre_fsspec.streaming.hadoop_glob import HadoopGlob
from cadastre_fsspec.streaming.stream import FileStream, Offset, Row, rows_between
from conftest import Place

RECORD = Path(__file__).with_name("spark_selections.json")
RECORDED_TREES = 6
RECORDED_PATTERNS = 150

_FILES = ["a.csv", "b.csv", "B.CSV", "good.json", "x[1].csv", "x1.csv", "a b%41.csv", "{a,b}.csv", "é.csv", "k=v.csv", "_k=v.csv",
          "_SUCCESS", "_a.csv", ".a.csv", ".k=v.csv", "a.csv._COPYING_", "a_COPYING_", "_metadata", "_common_metadata.csv"]
_HIDDEN = ["_temporary", ".staging", ".k=v", "d._COPYING_"]
_FILTERS = ["*", "*", "*.csv", "[^b]*.csv", "[!a-b]*", r"x\[1\].csv", "x[1].csv", "*.{csv,json}", "{a,{b,é}}.???", r"\{*",
            "_*", "*=*"]

NAMES = [*"abcd-!^],{}[*?\\|$é", "ab", "a.", "a-", "a,b", "a]", "[a]", "a\nb", "(a)", "a+", "ba", "abc"]
_PARTS = [*"aabbc**??[]{},.-!^|+($\\é", "[ab]", "[!a]", "[^a]", "[a-c]", "[]a]", "[a-]", "{a,b}", "{,a}", r"\[", r"\*",
          r"\]", r"\d"]


class Tree(NamedTuple):
    sizes: dict[str, int]
    options: dict[str, str]


def tree(seed: int) -> Tree:
    """Spark refuses a mix of partitions and other directories, unless the lookup is recursive."""
    random = Random(seed)
    recursive, directories = [
        (True, ["", "sub/", "sub/deep/", "day=1/", "_k=2/", "_metadata/", "sub/_common_metadata.d/"]),
        (False, ["", "", "sub/", "sub/deep/"]),
        (False, ["day=1/_k=a/", "day=2/_k=b/", "day=2/_k=b/sub/"])][seed % 3]
    directories += [f"{random.choice(directories)}{name}/" for name in _HIDDEN]
    sizes = {random.choice(directories) + random.choice(_FILES): int(random.random() > 0.1) for _ in range(80)}
    sizes = {name: size for name, size in sizes.items() if name + "/" not in directories}
    return Tree(sizes, {"recursiveFileLookup": str(recursive), "pathGlobFilter": random.choice(_FILTERS) if seed > 2 else "*"})


def pattern(seed: int) -> str:
    random = Random(seed)
    return "".join(random.choice(_PARTS) for _ in range(1 + seed % 5))


def assert_same_matches(text: str, in_spark: Optional[list[str]]) -> None:
    """`in_spark` is None if Hadoop refuses the pattern. Any difference needs a refusal or a warning."""
    try:
        glob = HadoopGlob(text)
    except ValueError as error:
        assert in_spark is None or "only escape punctuation" in str(error) or any(mark in text for mark in ("[*", "[?", "[{")), text
        return
    assert glob.difference or list(filter(glob.matches, NAMES)) == in_spark, text


def recorded() -> dict[str, Any]:
    return dict(json.loads(RECORD.read_text(encoding="utf-8")))


def write(fs: CadastreFileSystem, place: Place, sizes: dict[str, int], age_seconds: float = 120) -> None:
    """Writes files into a local store, and makes the cluster load them."""
    for name, size in sizes.items():
        path = Path(place.store_path, name)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(b"x" * size)
        os.utime(path, (time.time() - age_seconds,) * 2)
    sync(fs, place)


def sync(fs: CadastreFileSystem, place: Place) -> None:
    CadastreFileSystem(**fs.storage_options, sync_interval=0).find(place.path)


class Stream:
    """Reads as Spark does, and passes each offset through JSON."""

    def __init__(self, fs: CadastreFileSystem, place: Place, **options: Any) -> None:
        self._options = {name: str(value) for name, value in {**fs.storage_options, "path": place.path, **options}.items()}
        self._stream = FileStream(self._options)
        self.offset: Offset = self._stream.first_offset()

    def restart(self) -> None:
        self._stream = FileStream(self._options)

    def batches(self) -> list[list[Row]]:
        """Reads until the source is idle."""
        batches = []
        while (end := json.loads(json.dumps(self._stream.next_offset(self.offset)))) != self.offset:
            batches.append(rows_between(self.offset, end))
            self.offset = end
        return batches

    def sizes(self) -> list[tuple[str, int]]:
        return sorted((row[0][len(self._options["path"]) + 1:], row[2]) for batch in self.batches() for row in batch)

    def names(self) -> list[str]:
        return [name for name, _ in self.sizes()]
