"""A client of planning.py, which describes its input and output. The arguments are `cadastre` or `s3`, and a server's address."""
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import nullcontext
from typing import Any

MAX_CONNECTIONS = 64


def connect(protocol: str, address: str, freshness: str) -> Any:
    if protocol == "cadastre":
        from cadastre_fsspec import CadastreFileSystem
        return CadastreFileSystem(masters=address, sync_interval="" if freshness == "scope" else f"{freshness}ms")
    from s3fs import S3FileSystem
    return S3FileSystem(anon=True, endpoint_url=f"http://{address}", use_listings_cache=False,
                        config_kwargs={"max_pool_connections": MAX_CONNECTIONS})


def plan(files: Any, call: str, table: str, callers: ThreadPoolExecutor) -> int:
    if call == "table":
        return len(files.find(table, detail=True))
    listing = files.ls if call == "partitions" else files.find
    return sum(callers.map(lambda partition: len(listing(partition, detail=True)), files.ls(table, detail=False)))


def main(protocol: str, address: str) -> None:
    lake = "/lake" if protocol == "cadastre" else "lake"
    print("ready", flush=True)
    for line in sys.stdin:
        call, table, freshness, threads = line.split()
        files = connect(protocol, address, freshness)
        with ThreadPoolExecutor(int(threads)) as callers, files.scope() if freshness == "scope" else nullcontext():
            print(plan(files, call, f"{lake}/{table}", callers), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
