"""A source for Spark's structured streaming, with a row for each new file in a change feed. Needs PySpark 4."""

from typing import Any, Iterator

from pyspark.sql.datasource import DataSource, SimpleDataSourceStreamReader

from .streaming.stream import FileStream, Offset, Row, rows_between


class CadastreFiles(DataSource):
    """Register it with `spark.dataSource.register`, and use the format "cadastre-files"."""

    @classmethod
    def name(cls) -> str:
        return "cadastre-files"

    def schema(self) -> str:
        return "path string, storeUri string, size long, modified timestamp, contentVersion string"

    def simpleStreamReader(self, schema: Any) -> "_Reader":
        return _Reader(FileStream(self.options))


class _Reader(SimpleDataSourceStreamReader):
    def __init__(self, stream: FileStream) -> None:
        self._stream = stream

    def initialOffset(self) -> Offset:
        return self._stream.first_offset()

    def read(self, start: Offset) -> tuple[Iterator[Row], Offset]:
        end = self._stream.next_offset(start)
        return self.readBetweenOffsets(start, end), end

    def readBetweenOffsets(self, start: Offset, end: Offset) -> Iterator[Row]:
        return iter(rows_between(start, end))
