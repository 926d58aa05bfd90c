"""Runs the jobs of one Python engine for PythonEngine.java: worker.py ENGINE MASTERS

Both sides send lines of tab-separated fields. The worker first prints the names in JOBS, GATEWAY_JOBS and READING_JOBS.
A request is "fsspec JOB URL STORE_URL", "read JOB URL STORE_URL", "s3 JOB URL ENDPOINT KEY SECRET" or "table DIRECTORY".
The worker replies with "result VALUE..." or "error MESSAGE". Before that it may print "kill" and wait for an empty line.
"""

import getpass
import importlib
import os
import sys
import traceback

import fsspec
from fsspec.implementations.webhdfs import WebHDFS
from cadastre_fsspec import CadastreFileSystem
from s3_place import S3Place


def s3_options(store_url: str) -> dict[str, object]:
    """The options of s3fs for the bucket of this URL. scripts/lib/test-engines describes TEST_BUCKETS."""
    for bucket, endpoint, *encryption in map(str.split, os.environ["TEST_BUCKETS"].splitlines()):
        if store_url.startswith(f"s3a://{bucket}/"):
            return {"endpoint_url": endpoint, "use_listings_cache": False,
                    "s3_additional_kwargs": {"ServerSideEncryption": encryption[0]} if encryption else {}}
    return {}


class Hdfs(WebHDFS):
    """hdfs:// over WebHDFS. fsspec's default driver needs libhdfs, which only a Hadoop installation has."""

    protocol = "hdfs"

    def __init__(self, host, **_):
        super().__init__(host, port=int(os.environ["WEBHDFS_PORT"]), user=getpass.getuser())

    def mv(self, path1, path2, **_):
        """Takes URLs and replaces the target, as the default driver does."""
        self._call("RENAME", method="put", path=self._strip_protocol(path1), destination=self._strip_protocol(path2),
                   renameoptions="OVERWRITE")


def send(*fields):
    print(*fields, sep="\t", flush=True)


class Directory:
    """A directory by one of its names, in the forms that the engines take."""

    def __init__(self, url: str, store_url: str, masters: str) -> None:
        self.url = url.replace("s3a://", "s3://").removeprefix("file://")
        scheme = self.url.partition("://")[0]
        s3 = s3_options(store_url)
        abfs = {"connection_string": os.environ["TEST_ADLFS"]} if store_url.startswith("abfs:") else {}
        cadastre_options = {"masters": masters, "store_options": {"s3": s3, "abfs": abfs}}
        self.options = {"cadastre": cadastre_options, "s3": s3, "abfs": abfs, "hdfs": {}}.get(scheme)
        self.fs, self.path = fsspec.core.url_to_fs(self.url, **(self.options or {}))

    def files(self):
        """Leaves out the directory markers that Cadastre keeps in a bucket. s3fs lists them as files."""
        return sorted(name[len(self.path):] for name in self.fs.find(self.path) if not name.endswith("/"))


class Place(Directory):
    """Where a job works. `store` is the same directory without Cadastre."""

    def __init__(self, url, store_url, masters):
        super().__init__(url, store_url, masters)
        self.store = Directory(store_url, store_url, masters)
        self.fs.makedirs(self.path, exist_ok=True)

    def kill_leader(self):
        send("kill")
        sys.stdin.readline()


def write_table(directory):
    """20 partitions of 2 files."""
    import pyarrow.parquet

    for ids in range(200), range(200, 400):
        pyarrow.parquet.write_to_dataset(pyarrow.table({"id": ids, "day": [i % 20 for i in ids]}), directory, ["day"])
    return []


def main(engine, masters):
    fsspec.register_implementation("cadastre", CadastreFileSystem, clobber=True)
    fsspec.register_implementation("hdfs", Hdfs, clobber=True)
    module = importlib.import_module(engine + "_jobs")
    jobs, gateway_jobs, reading_jobs = (getattr(module, name, {}) for name in ("JOBS", "GATEWAY_JOBS", "READING_JOBS"))
    send(*jobs)
    send(*gateway_jobs)
    send(*reading_jobs)
    run = {"fsspec": lambda name, *where: jobs[name](Place(*where, masters)),
           "read": lambda name, *where: reading_jobs[name](Directory(*where, masters)),
           "s3": lambda name, *where: gateway_jobs[name](S3Place(*where)),
           "table": write_table}
    while request := sys.stdin.readline():
        kind, *arguments = request.rstrip("\n").split("\t")
        try:
            send("result", *map(repr, run[kind](*arguments)))
        except Exception as error:
            traceback.print_exc()
            send("error", repr(error))


if __name__ == "__main__":
    main(*sys.argv[1:])
