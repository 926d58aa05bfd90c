"""Runs operations through fsspec, with Cadastre's file system or a store's."""
import os
from functools import cache
from typing import Any, Iterable

import fsspec
from differential.webhdfs import HdfsOverHttp
from fsspec.implementations.webhdfs import WebHDFS

from .worker import serve


class Hdfs(HdfsOverHttp):
    mv = WebHDFS.mv  # That of the tests sends further requests.


@cache
def connect(client: str) -> Any:
    if client == "python":
        return fsspec.filesystem("cadastre", masters=os.environ["MATRIX_MASTER"])
    return Hdfs("localhost") if client == "WebHDFS" else fsspec.filesystem("s3" if client == "s3fs" else "file")


def with_sizes(entries: Iterable[dict[str, Any]]) -> Iterable[str]:
    return (f"{entry['name']} {entry['size'] if entry['type'] == 'file' else -1}" for entry in entries)


def run(client: str, operation: str, path: str, argument: str) -> Iterable[object]:
    files = connect(client)
    files.invalidate_cache()  # Otherwise the listing of an earlier call would answer this one.
    match operation:
        case "status":
            return [files.info(path)["size"]]
        case "absent":
            return [0 if files.exists(path) else -1]
        case "list":
            return with_sizes(files.ls(path, detail=True))
        case "glob":
            return list(files.glob(f"{path}/{argument}"))
        case "recursive":
            return with_sizes(files.find(path, detail=True).values())
        case "du":
            return [files.du(path)]
        case "open":
            with files.open(path) as file:
                return [len(file.read())]
        case "create":
            with files.open(path, "wb") as file:
                file.write(bytes(int(argument)))
        case "rename":
            files.mv(path, files._strip_protocol(argument))
        case "delete":
            files.rm(path)
    return []


if __name__ == "__main__":
    fsspec.register_implementation("cadastre", "cadastre_fsspec.CadastreFileSystem", clobber=True)
    fsspec.register_implementation("hdfs", Hdfs, clobber=True)
    serve(run)
