"""Fixtures for a running cluster. PythonTest in the module tests/stores starts it, and sets these variables:

CADASTRE_HTTP_MASTERS   the masters; /local and /bucket are writable mounts, which are exact
CADASTRE_MASTERS        their client ports, for the command line, which JAVA runs from CADASTRE_CLASS_PATH
FSSPEC_S3_ENDPOINT_URL  the bucket's endpoint, with the credentials in AWS_*
MEMORY_S3_ENDPOINT      a bucket with tags, locks and encryption. /memory, /memory-again (as s3a) and /memory-alias (under another
                        bucket name) all mount its prefix `root`
"""

import json
import os
import urllib.request
import uuid
from collections import Counter
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, NamedTuple

import fsspec
import pytest

from cadastre_fsspec import CadastreFileSystem
from cadastre_fsspec.cluster.masters import Masters

fsspec.register_implementation("cadastre", CadastreFileSystem, clobber=True)
if "endpoint_url" in fsspec.config.conf.get("s3", {}) and fsspec.__version__ < "2023.3":  # That s3fs lacks the option.
    os.environ["FSSPEC_CONFIG_DIR"] = (_configuration := TemporaryDirectory()).name  # For child processes.
    fsspec.config.conf["s3"] = {"client_kwargs": {"endpoint_url": os.environ.pop("FSSPEC_S3_ENDPOINT_URL")},
                                "s3_additional_kwargs": {"ACL": "private"}}  # It would send an empty ACL, which s3proxy refuses.
    Path(_configuration.name, "s3.json").write_text(json.dumps(fsspec.config.conf))

S3Calls = list[tuple[str, dict[str, Any], Any]]


def needs_s3fs(version: str) -> Any:
    """Marks a test of a feature that older versions of s3fs, or of its fsspec and botocore, lack."""
    installed, needed = ([int(number) for number in text.split(".")[:2]] for text in (fsspec.__version__, version))
    return pytest.mark.skipif(installed < needed, reason=f"needs s3fs {version}")


class Place(NamedTuple):
    """A new directory: its path in the namespace, and the store's own driver with its path there."""

    path: str
    store: Any
    store_path: str


@pytest.fixture(scope="session")
def options() -> dict[str, Any]:
    return {"masters": os.environ["CADASTRE_HTTP_MASTERS"], "user": "admin"}


@pytest.fixture(scope="session")
def fs(options: dict[str, Any]) -> CadastreFileSystem:
    return CadastreFileSystem(**options)


def new_place(fs: CadastreFileSystem, mount: str) -> Place:
    path = f"{mount}/{uuid.uuid4().hex}"
    fs._namespace.create("mkdir", path, forFiles=True)
    store, store_path = fsspec.core.url_to_fs(fs.info(path)["storeUri"], use_listings_cache=False,
                                              **fs.storage_options.get("store_options", {}).get("s3", {}))
    return Place(path, store, store_path)


def caching(fs: CadastreFileSystem, place: Place) -> Place:
    """Gives the directory the sync interval -1. Only for tests of what a cache does."""
    fs._namespace.change("policies", path=place.path, properties={"cadastre.user.file.metadata.sync.interval": "-1"})
    return place


@pytest.fixture
def local(fs: CadastreFileSystem) -> Place:
    return new_place(fs, "/local")


@pytest.fixture
def bucket(options: dict[str, Any]) -> Place:
    return new_place(CadastreFileSystem(**options), "/bucket")


@pytest.fixture(params=["cadastre", "s3fs"])
def url(request: Any, bucket: Place, options: dict[str, Any], monkeypatch: pytest.MonkeyPatch) -> str:
    """The URL of `bucket` for each driver. It needs no options."""
    monkeypatch.setitem(fsspec.config.conf, "cadastre", options)
    monkeypatch.setitem(fsspec.config.conf["s3"], "use_listings_cache", False)
    return f"cadastre://{bucket.path}" if request.param == "cadastre" else f"s3://{bucket.store_path}"


@pytest.fixture(params=["/local", pytest.param("/bucket", marks=pytest.mark.s3)])
def place(request: Any, fs: CadastreFileSystem) -> Place:
    return new_place(fs, request.param)


@pytest.fixture
def s3_calls(monkeypatch: pytest.MonkeyPatch) -> S3Calls:
    """Records the operation, the arguments and the response of each successful request of s3fs."""
    from aiobotocore.client import AioBaseClient

    calls: S3Calls = []
    call = AioBaseClient._make_api_call

    async def recorded(self: Any, operation: str, arguments: dict[str, Any]) -> Any:
        response = await call(self, operation, arguments)
        calls.append((operation, arguments, response))
        return response

    monkeypatch.setattr(AioBaseClient, "_make_api_call", recorded)
    return calls


@pytest.fixture
def sent(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Records the operation of each request of s3fs. Unlike `s3_calls`, it includes those that fail."""
    from aiobotocore.client import AioBaseClient

    names: list[str] = []
    call = AioBaseClient._make_api_call

    def recorded(self: Any, operation: str, arguments: dict[str, Any]) -> Any:
        names.append(operation)
        return call(self, operation, arguments)

    monkeypatch.setattr(AioBaseClient, "_make_api_call", recorded)
    return names


def balance(options: dict[str, Any], mount: str = "/bucket") -> Any:
    master = options["masters"].split(",")[0].rpartition("//")[2]
    with urllib.request.urlopen(f"http://{master}/v1/mounts?state=true") as response:
        return next(each for each in json.load(response)["mounts"] if each["path"] == mount)["state"]["balance"]


def requests_of_master(options: dict[str, Any], mount: str = "/bucket") -> int:
    """How many requests the master has sent to a store for reads."""
    return int(balance(options, mount)["sent"].get("read", 0))


class Clock:
    now = 0.0

    def monotonic(self) -> float:
        return self.now


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> Clock:
    """The time by which listings expire. It moves only if the test moves it."""
    monkeypatch.setattr("cadastre_fsspec.cluster.cache.time", stopped := Clock())
    return stopped


def fill(fs: CadastreFileSystem, place: Place, *names: str) -> None:
    """Writes files that contain their own names into the store, and makes the cluster load them."""
    for name in names:
        if "file" in place.store.protocol:
            os.makedirs(os.path.dirname(f"{place.store_path}/{name}"), exist_ok=True)
        place.store.pipe_file(f"{place.store_path}/{name}", name.encode())
    CadastreFileSystem(**fs.storage_options, sync_interval=0).find(place.path)


def files_in(fs: CadastreFileSystem, place: Place) -> dict[str, str]:
    """The content of each file by its relative path. Checks that the namespace has the store's names and sizes."""
    stored = {name.removeprefix(place.store_path + "/"): place.store.cat_file(name)
              for name in place.store.find(place.store_path) if not name.endswith("/")}
    listed = {name.removeprefix(place.path + "/"): entry["size"] for name, entry in fs.find(place.path, detail=True).items()}
    assert listed == {name: len(data) for name, data in stored.items()}
    return {name: data.decode() for name, data in stored.items()}


@pytest.fixture
def master_calls(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Records the route of each request to a master."""
    routes: list[str] = []
    send = Masters._send

    def recorded(self: Masters, master: str, route: str, *arguments: Any) -> Any:
        routes.append(route.partition("?")[0])
        return send(self, master, route, *arguments)

    monkeypatch.setattr(Masters, "_send", recorded)
    return routes


def operations(calls: S3Calls) -> dict[str, int]:
    """Counts the recorded requests by operation, and forgets them."""
    counts = dict(Counter(operation for operation, _, _ in calls))
    calls.clear()
    return counts
