"""A worker of jobs.py, which describes its input and output, for the engines in Python.

With the arguments `fill PARTITIONS`, it writes the lake instead. bench/measurements/jobs sets the environment.
"""
import io
import os
import sys
import tarfile
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any, NamedTuple

import boto3
import dask.dataframe
import duckdb
import polars
import pyarrow
import pyarrow.dataset
import pyarrow.fs
import pyarrow.parquet
from cadastre_fsspec import CadastreFileSystem
from s3fs import S3FileSystem

BUCKET = "minio-bucket"
LAKE = BUCKET + "/lake"
THREADS = 4


class Way(NamedTuple):
    """A way to the lake. The file system is new, so it has cached nothing."""

    fs: Any
    root: str
    url: str
    s3_endpoint: str


def way_named(name: str) -> Way:
    endpoint = os.environ["TEST_GATEWAY" if name == "gateway" else "TEST_GATEWAY_STORE"].split()[0]
    if name in ("cadastre", "cached"):
        fs = CadastreFileSystem(masters=os.environ["TEST_MASTERS"], use_listings_cache=name == "cached", skip_instance_cache=True)
        return Way(fs, "/lake", "cadastre:///lake", endpoint)
    return Way(S3FileSystem(skip_instance_cache=True), LAKE, "s3://" + LAKE, endpoint)


def query(way: Way, tail: str) -> Any:
    database = duckdb.connect(config={"autoinstall_known_extensions": False, "autoload_known_extensions": False,
                                      "threads": THREADS})
    database.register_filesystem(way.fs)
    return database.sql(f"SELECT sum(km) FROM '{way.url}/{tail}").fetchone()[0]


def duckdb_scan(way: Way) -> Any:
    return query(way, "trips/*/*.parquet'")


def duckdb_wide(way: Way) -> Any:
    return query(way, "wide/**/*.parquet' WHERE day < 2")


def pyarrow_scan(way: Way) -> Any:
    return pyarrow.dataset.dataset(way.root + "/trips", filesystem=way.fs).to_table().num_rows


def pyarrow_wide(way: Way) -> Any:
    table = pyarrow.dataset.dataset(way.root + "/wide", filesystem=way.fs, partitioning="hive")
    return table.to_table(filter=pyarrow.dataset.field("day") < 2).num_rows


def dask_scan(way: Way) -> Any:
    return dask.dataframe.read_parquet(way.root + "/trips", filesystem=way.fs)["km"].sum().compute(num_workers=THREADS)


def opens(way: Way) -> Any:
    def read(path: str) -> int:
        with way.fs.open(path) as file:
            return len(file.read())

    with ThreadPoolExecutor(8) as threads:
        return sum(threads.map(read, way.fs.find(way.root + "/images")))


def cat(way: Way) -> Any:
    return sum(map(len, way.fs.cat(way.fs.find(way.root + "/images")[:300]).values()))


def pipe(way: Way) -> Any:
    directory = f"{way.root}/piped/{time.time_ns()}"
    way.fs.pipe({f"{directory}/{number}": b"x" for number in range(100)})
    return len(way.fs.ls(directory))


def pyarrow_s3(way: Way) -> Any:
    fs = pyarrow.fs.S3FileSystem(endpoint_override=way.s3_endpoint, region="us-east-1")
    return pyarrow.dataset.dataset(LAKE + "/trips", filesystem=fs).to_table().num_rows


def polars_s3(way: Way) -> Any:
    options = {"aws_endpoint_url": way.s3_endpoint, "aws_allow_http": "true"}
    rows = polars.scan_parquet(f"s3://{LAKE}/trips/**/*.parquet", storage_options=options)
    return rows.select(polars.col("km").sum()).collect().item()


JOBS = {job.__name__: job
        for job in (duckdb_scan, duckdb_wide, pyarrow_scan, pyarrow_wide, dask_scan, opens, cat, pipe, pyarrow_s3, polars_s3)}


def parquet_file(rows: int) -> bytes:
    out = io.BytesIO()
    pyarrow.parquet.write_table(pyarrow.table({"km": range(rows)}), out)
    return out.getvalue()


def fill(partitions: int) -> None:
    """MinIO unpacks an archive much faster than it accepts single uploads."""
    files = dict.fromkeys((f"trips/day={day}/{number}.parquet" for day in range(50) for number in range(8)), parquet_file(1000))
    files |= dict.fromkeys((f"wide/day={day}/0.parquet" for day in range(partitions)), parquet_file(10))
    files |= dict.fromkeys((f"images/{kind}/{number}.jpg" for kind in range(10) for number in range(100)), b"x" * 2000)
    archive = io.BytesIO()
    with tarfile.open(fileobj=archive, mode="w") as tar:
        for name, data in files.items():
            member = tarfile.TarInfo("lake/" + name)
            member.size = len(data)
            tar.addfile(member, io.BytesIO(data))
    boto3.client("s3", config=boto3.session.Config(read_timeout=900)).put_object(
        Bucket=BUCKET, Key="lake.tar", Body=archive.getvalue(), Metadata={"snowball-auto-extract": "true"})


if __name__ == "__main__":
    if sys.argv[1:2] == ["fill"]:
        fill(int(sys.argv[2]))
    else:
        for job, name in map(str.split, sys.stdin):
            print(JOBS[job](way_named(name)), flush=True)
    os._exit(0)  # The engines leave threads behind.
