"""The scenario of `scripts/check outside-jobs`, on its running cluster and gateway.

Each reader has its own table for each job, so that no reader's query syncs the table of another.
"""

import argparse
import io
import os
import sys
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Callable, Iterable, Iterator, NamedTuple, Union

import duckdb
import fsspec
import pandas
import polars
import pyarrow
import pyarrow.parquet
import s3fs
from pyspark.sql import SparkSession

Rows = list[tuple[int, int]]
Reader = Callable[[str], Iterable[Any]]


class Endpoint(NamedTuple):
    url: str
    key: str
    secret: str

    def filesystem(self) -> s3fs.S3FileSystem:
        """Without its listings cache, which hides outside changes on the bare bucket too."""
        return s3fs.S3FileSystem(endpoint_url=self.url, key=self.key, secret=self.secret, use_listings_cache=False)


class Table:
    """A Hive-style table, which this class changes and reads directly in the bucket."""

    def __init__(self, store: s3fs.S3FileSystem, path: str) -> None:
        self.store, self.path = store, path
        for day in 1, 2:
            self.write(day, "a", day * 10)
            self.write(day, "b", day * 10 + 1)

    def write(self, day: int, name: str, *ids: int) -> None:
        data = io.BytesIO()
        pyarrow.parquet.write_table(pyarrow.table({"id": pyarrow.array(ids, pyarrow.int64())}), data)
        self.store.pipe(f"{self.path}/day={day}/{name}.parquet", data.getvalue())

    def drop(self, day: int) -> None:
        self.store.rm([f"{self.path}/day={day}/{name}.parquet" for name in "ab"])

    def replace(self, day: int, *ids: int) -> None:
        self.write(day, "c", *ids)
        self.drop(day)

    def rows(self) -> Rows:
        return sorted((int(file.split("day=")[1].split("/")[0]), value) for file in self.store.find(self.path)
                      for value in pyarrow.parquet.read_table(io.BytesIO(self.store.cat(file)))["id"].to_pylist())


JOBS: dict[str, Callable[[Table], None]] = {
    "new-partition": lambda table: table.write(3, "a", 30),
    "late-file": lambda table: table.write(2, "c", 22),
    "overwrite-new-names": lambda table: table.replace(2, 25, 26, 27),
    "overwrite-same-name": lambda table: table.write(2, "a", 25, 26, 27),
    "overwrite-same-size": lambda table: table.write(2, "a", 25),
    "compaction": lambda table: table.replace(2, 20, 21),
    "dropped-partition": lambda table: table.drop(1),
}


@contextmanager
def spark_session(arguments: argparse.Namespace, s3: Endpoint) -> Iterator[SparkSession]:
    """A session with the settings of docs/clients/hadoop-spark.md, whose s3a uses this endpoint."""
    builder = SparkSession.builder.master("local[2]")
    for name, value in {
        "driver.extraClassPath": arguments.jars, "driver.extraJavaOptions": "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
        "driver.host": "127.0.0.1", "driver.port": arguments.port + 40, "blockManager.port": arguments.port + 50,
        "ui.enabled": "false", "ui.showConsoleProgress": "false", "log.level": "OFF",
        "sql.warehouse.dir": arguments.work / "warehouse", "sql.sources.useListFilesFileSystemList": "s3a,cadastre",
        "hadoop.fs.cadastre.masters": masters(arguments.port), "hadoop.fs.cadastre.impl": "io.cadastre.hadoop.CadastreFileSystem",
        "hadoop.fs.s3a.endpoint": s3.url, "hadoop.fs.s3a.access.key": s3.key, "hadoop.fs.s3a.secret.key": s3.secret,
        "hadoop.fs.s3a.path.style.access": "true", "hadoop.fs.s3a.endpoint.region": "us-east-1",
        "hadoop.fs.s3a.aws.credentials.provider": "org.apache.hadoop.fs.s3a.SimpleAWSCredentialsProvider",
    }.items():
        builder = builder.config("spark." + name, str(value))
    session = builder.getOrCreate()
    try:
        yield session
    finally:
        # Hadoop would keep its file systems, with their endpoint, for the next session.
        session._jvm.org.apache.hadoop.fs.FileSystem.closeAll()
        session.stop()


def masters(port: int) -> str:
    return ",".join(f"127.0.0.1:{port + offset}" for offset in (2, 5, 8))


def readers(spark: SparkSession, fs: Any, s3: Endpoint) -> dict[str, Reader]:
    """Each takes BUCKET/TABLE. They read through the cluster if `fs` is its file system, and otherwise from `s3`."""
    direct = not isinstance(fs, s3fs.S3FileSystem)
    prefix = "cadastre:///" if direct else "s3://"

    def with_spark(table: str) -> Iterable[Any]:
        return list(spark.read.parquet((prefix if direct else "s3a://") + table).select("day", "id").collect())

    def with_duckdb(table: str) -> Iterable[Any]:
        with duckdb.connect(config={"autoinstall_known_extensions": False, "autoload_known_extensions": False}) as database:
            database.register_filesystem(fs)
            return list(database.sql(f"SELECT day, id FROM '{prefix}{table}/*/*.parquet'").fetchall())

    def with_pandas(table: str) -> Iterable[Any]:
        frame = pandas.read_parquet(prefix + table, storage_options=fs.storage_options)
        return zip(frame["day"], frame["id"])

    def with_polars(table: str) -> Iterable[Any]:
        source = [file.uri for file in fs.store_files(f"/{table}/**/*.parquet")] if direct else f"{prefix}{table}/"
        options = {"aws_endpoint_url": s3.url, "aws_access_key_id": s3.key, "aws_secret_access_key": s3.secret,
                   "aws_region": "us-east-1", "aws_allow_http": "true"}
        scan = polars.scan_parquet(source, hive_partitioning=True, storage_options=options, credential_provider=None)
        return list(scan.select("day", "id").collect().rows())

    return {"spark": with_spark, "duckdb": with_duckdb, "pandas": with_pandas, "polars": with_polars}


def query(reader: Reader, table: Table) -> Rows:
    return sorted((int(day), int(value)) for day, value in reader(table.path))


def first_query(reader: Reader, table: Table, job: Callable[[Table], None]) -> Union[Rows, str]:
    """Loads the table, and runs the job. Returns the rows of the next query, or its error."""
    assert query(reader, table) == table.rows(), f"{table.path} is wrong before the job"
    job(table)
    try:
        return query(reader, table)
    except Exception as error:
        return f"{type(error).__name__}: {error}"[:500]


def verify(name: str, reader: Reader, store: s3fs.S3FileSystem) -> bool:
    """Runs all jobs and the control for one reader."""
    right = 0
    for job_name, job in JOBS.items():
        table = Table(store, f"exact/{name}/{job_name}")
        found, stored = first_query(reader, table, job), table.rows()
        right += found == stored
        if found != stored:
            print(f"  {table.path}: the bucket has {stored}, but the query returned {found}")
    control = Table(store, f"cached/{name}")
    before = control.rows()
    stale = first_query(reader, control, JOBS["late-file"]) == before
    print(f"  {name}: {right} of {len(JOBS)} first queries are right; control {'stale' if stale else 'NOT stale'}", flush=True)
    return right == len(JOBS) and stale


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    for name, kind in ("work", Path), ("port", int), ("store", str), ("jars", str):
        parser.add_argument("--" + name, type=kind, required=True)
    arguments = parser.parse_args()
    store = Endpoint(arguments.store, os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"])
    key, secret = (arguments.work / "cluster/gateway/keys").read_text().splitlines()[-1].split()[:2]
    gateway = Endpoint(f"http://127.0.0.1:{arguments.port + 20}", key, secret)
    fsspec.register_implementation("cadastre", "cadastre_fsspec.CadastreFileSystem", clobber=True)
    cluster = fsspec.filesystem("cadastre", masters=masters(arguments.port), s3_from_mount=True)
    passed = True
    for route, fs, s3 in ("cadastre", cluster, store), ("gateway", gateway.filesystem(), gateway):
        with spark_session(arguments, s3) as spark:
            for engine, reader in readers(spark, fs, s3).items():
                passed &= verify(f"{engine}-{route}", reader, store.filesystem())
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main())
