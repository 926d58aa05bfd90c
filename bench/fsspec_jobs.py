"""A worker of jobs.py, which describes its input and output, for the engines in Python.

With the arguments `fill PARTITIONS`, it writes the lake instead. bench/measurements/jobs sets the environment.
"""
import io
import multiprocessing
import os
import sys
import tarfile
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any, NamedTuple

import boto3
import dask.dataframe
import duckdb
import numpy
import polars
import pyarrow
import pyarrow.dataset
import pyarrow.fs
import pyarrow.parquet
import zarr
from cadastre_fsspec import CadastreFileSystem
from s3fs import S3FileSystem

BUCKET = "minio-bucket"
LAKE = BUCKET + "/lake"
REGION = "us-east-1"
THREADS = 4
# DuckDB downloads nothing. It loads conda-forge's build of httpfs, which has no signature of DuckDB's makers.
DUCKDB_SETTINGS = {"autoinstall_known_extensions": False, "autoload_known_extensions": False, "threads": THREADS,
                   "extension_directory": sys.prefix + "/duckdb/extensions", "allow_unsigned_extensions": True}


class Way(NamedTuple):
    """A way to the lake. The file system is new, so it has cached nothing. Without one, an engine uses its own S3 client."""

    name: str
    fs: Any
    root: str
    url: str
    s3_endpoint: str

    def arrow_fs(self) -> Any:
        return self.fs or pyarrow.fs.S3FileSystem(endpoint_override=self.s3_endpoint, region=REGION)


def way_named(name: str) -> Way:
    endpoint = os.environ["TEST_GATEWAY" if name == "gateway" else "TEST_GATEWAY_STORE"].split()[0]
    if name == "cadastre":
        fs = CadastreFileSystem(masters=os.environ["TEST_MASTERS"], skip_instance_cache=True)
        return Way(name, fs, "/lake", "cadastre:///lake", endpoint)
    return Way(name, S3FileSystem(skip_instance_cache=True) if name == "s3fs" else None, LAKE, "s3://" + LAKE, endpoint)


def slowly(values: Any) -> Any:
    """DuckDB calls it once for each of the 400 files."""
    time.sleep(60 * THREADS / 400)
    return values


def query(way: Way, tail: str, column: str = "km") -> Any:
    database = duckdb.connect(config=DUCKDB_SETTINGS)
    database.create_function("slowly", slowly, ["BIGINT"], "BIGINT", type="arrow", side_effects=True)
    if way.fs:
        database.register_filesystem(way.fs)
    else:
        database.execute("LOAD httpfs")
        database.execute("CREATE SECRET (TYPE s3, URL_STYLE 'path', USE_SSL false, ENDPOINT ?, REGION ?, KEY_ID ?, SECRET ?)",
                         [way.s3_endpoint.removeprefix("http://"), REGION, os.environ["AWS_ACCESS_KEY_ID"],
                          os.environ["AWS_SECRET_ACCESS_KEY"]])
    return database.sql(f"SELECT sum({column}) FROM '{way.url}/{tail}").fetchone()[0]


def duckdb_scan(way: Way) -> Any:
    return query(way, "trips/*/*.parquet'")


def duckdb_long(way: Way) -> Any:
    return query(way, "trips/*/*.parquet'", "slowly(km)")


def duckdb_wide(way: Way) -> Any:
    return query(way, "wide/**/*.parquet' WHERE day < 2")


def pyarrow_scan(way: Way) -> Any:
    return pyarrow.dataset.dataset(way.root + "/trips", filesystem=way.arrow_fs()).to_table().num_rows


def pyarrow_wide(way: Way) -> Any:
    table = pyarrow.dataset.dataset(way.root + "/wide", filesystem=way.arrow_fs(), partitioning="hive")
    return table.to_table(filter=pyarrow.dataset.field("day") < 2).num_rows


def dask_scan(way: Way) -> Any:
    return dask.dataframe.read_parquet(way.root + "/trips", filesystem=way.arrow_fs())["km"].sum().compute(num_workers=THREADS)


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


def polars_scan(way: Way) -> Any:
    options = {"aws_endpoint_url": way.s3_endpoint, "aws_allow_http": "true"}
    rows = polars.scan_parquet(f"s3://{LAKE}/trips/**/*.parquet", storage_options=options)
    return rows.select(polars.col("km").sum()).collect().item()


def load_samples(way_name: str, names: list[str]) -> int:
    """Runs in a forked worker, which creates its own client, as s3fs and boto3 require."""
    way = way_named(way_name)
    if not way.fs:
        client = boto3.Session().client("s3", endpoint_url=way.s3_endpoint)
        return sum(len(client.get_object(Bucket=BUCKET, Key="lake/" + name)["Body"].read()) for name in names)
    total = 0
    for name in names:
        with way.fs.open(f"{way.root}/{name}") as file:
            total += len(file.read())
    return total


def loader(way: Way) -> Any:
    shares = [(way.name, [f"images/{kind}/{number}.jpg" for number in range(100)]) for kind in range(THREADS)]
    with multiprocessing.get_context("fork").Pool(THREADS) as workers:
        return sum(workers.starmap(load_samples, shares))


def zarr_scan(way: Way) -> Any:
    store = zarr.storage.FsspecStore.from_mapper(way.fs.get_mapper(way.root + "/grid.zarr"), read_only=True)
    return zarr.open_array(store, mode="r")[:].sum()


JOBS = {job.__name__: job for job in (duckdb_scan, duckdb_long, duckdb_wide, pyarrow_scan, pyarrow_wide, dask_scan, opens, cat,
                                      pipe, polars_scan, loader, zarr_scan)}


def zarr_files() -> dict[str, bytes]:
    buffers: dict[str, Any] = {}
    zarr.create_array(zarr.storage.MemoryStore(buffers), data=numpy.arange(512 * 512).reshape(512, 512), chunks=(32, 32))
    return {"grid.zarr/" + name: buffer.to_bytes() for name, buffer in buffers.items()}


def parquet_file(rows: int) -> bytes:
    out = io.BytesIO()
    pyarrow.parquet.write_table(pyarrow.table({"km": range(rows)}), out)
    return out.getvalue()


def fill(partitions: int) -> None:
    """MinIO unpacks an archive much faster than it accepts single uploads."""
    files = dict.fromkeys((f"trips/day={day}/{number}.parquet" for day in range(50) for number in range(8)), parquet_file(1000))
    files |= dict.fromkeys((f"wide/day={day}/0.parquet" for day in range(partitions)), parquet_file(10))
    files |= dict.fromkeys((f"images/{kind}/{number}.jpg" for kind in range(10) for number in range(100)), b"x" * 2000)
    files |= zarr_files()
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
