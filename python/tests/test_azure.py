"""Reads from a container of Azurite. AzureClientsTest mounts it at /azure, and sets AZURITE_CONNECTION_STRING."""

import errno
import gzip
import os
import pickle
import sys
import uuid
from pathlib import Path
from typing import Any

import pytest

from cadastre_fsspec import CadastreFileSystem
from conftest import Place, caching
from test_pinned import READS, Read

pytestmark = pytest.mark.azure


class Container:
    """A new directory, which another program writes."""

    def __init__(self, fs: CadastreFileSystem) -> None:
        from azure.storage.blob import ContainerClient

        self._fs = fs
        self._prefix = uuid.uuid4().hex
        name = fs.info("/azure")["storeUri"].partition("://")[2].partition("@")[0]
        self._client = ContainerClient.from_connection_string(os.environ["AZURITE_CONNECTION_STRING"], name)
        self.path = "/azure/" + self._prefix

    def write(self, name: str, data: bytes, **options: Any) -> None:
        self._client.upload_blob(f"{self._prefix}/{name}", data, overwrite=True, **options)

    def load(self, name: str, data: bytes, **options: Any) -> str:
        """Also makes the cluster list the file."""
        self.write(name, data, **options)
        CadastreFileSystem(**self._fs.storage_options, sync_interval=0).find(self.path)
        return f"{self.path}/{name}"

    def append(self, name: str, data: bytes) -> None:
        self._client.get_blob_client(f"{self._prefix}/{name}").append_block(data)

    def delete(self, name: str) -> None:
        self._client.delete_blob(f"{self._prefix}/{name}")

    def names(self) -> list[str]:
        return [name.partition("/")[2] for name in self._client.list_blob_names(name_starts_with=self._prefix)]


@pytest.fixture(scope="module")
def fs(options: dict[str, Any]) -> CadastreFileSystem:
    return CadastreFileSystem(**options, commit_wait=0,
                              store_options={"abfs": {"connection_string": os.environ["AZURITE_CONNECTION_STRING"]}})


@pytest.fixture
def container(fs: CadastreFileSystem) -> Container:
    return Container(fs)


@pytest.fixture
def methods(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Records the method of each request of adlfs."""
    from azure.core.pipeline.transport import AioHttpTransport

    sent: list[str] = []
    send = AioHttpTransport.send

    def recorded(self: Any, request: Any, **options: Any) -> Any:
        sent.append(request.method)
        return send(self, request, **options)

    monkeypatch.setattr(AioHttpTransport, "send", recorded)
    return sent


@pytest.mark.parametrize("read", READS)
def test_a_read_is_one_get(fs: CadastreFileSystem, container: Container, methods: list[str], tmp_path: Path, read: Read) -> None:
    assert read(fs, container.load("f", b"data"), tmp_path) == b"data"
    assert methods == ["GET"]


@pytest.mark.parametrize("read", READS)
def test_an_empty_blob_is_read(fs: CadastreFileSystem, container: Container, tmp_path: Path, read: Read) -> None:
    assert read(fs, container.load("f", b""), tmp_path) == b""


@pytest.mark.parametrize("name", ["a#b", "a?versionid=b", "a%20b", "a b", "a@b:c", "a+ü\U0001F600"])
def test_a_name_is_not_parsed_as_a_url(fs: CadastreFileSystem, container: Container, name: str) -> None:
    container.write("a", b"other")
    assert fs.cat_file(container.load(name, b"right")) == b"right"


@pytest.mark.parametrize("read", READS)
def test_a_compressed_blob_has_its_stored_bytes(fs: CadastreFileSystem, container: Container, tmp_path: Path, read: Read) -> None:
    from azure.storage.blob import ContentSettings

    data = gzip.compress(b"x" * 1000)
    assert read(fs, container.load("f", data, content_settings=ContentSettings(content_encoding="gzip")), tmp_path) == data


@pytest.mark.parametrize("read", READS)
def test_a_blob_of_the_same_size_replaces_the_listed_one(fs: CadastreFileSystem, container: Container, tmp_path: Path,
                                                         read: Read) -> None:
    path = container.load("f", b"old")
    container.write("f", b"new")
    assert read(fs, path, tmp_path) == b"new"


@pytest.mark.parametrize("new", [b"", b"l", b"much longer"])
@pytest.mark.parametrize("read", READS)
def test_by_default_a_changed_or_unloaded_blob_is_read(fs: CadastreFileSystem, container: Container, tmp_path: Path, read: Read,
                                                       new: bytes) -> None:
    container.load("f", b"listed")
    for name in ("f", "unloaded"):
        container.write(name, new)
        assert read(fs, f"{container.path}/{name}", tmp_path) == new


@pytest.mark.parametrize("new", [b"", b"l", b"much longer"])
def test_with_a_cache_a_changed_length_fails_once(fs: CadastreFileSystem, container: Container, new: bytes) -> None:
    container.load("first", b"")
    caching(fs, Place(container.path, None, ""))
    path = container.load("f", b"listed")
    container.write("f", new)
    with pytest.raises(OSError, match="was replaced in its store"), fs.open(path) as file:
        file.seek(3)
        file.read(2)
    with fs.open(path) as file:
        assert file.read() == new


@pytest.mark.parametrize("length_check", [True, False])
def test_a_file_never_mixes_two_versions(fs: CadastreFileSystem, container: Container, length_check: bool) -> None:
    path = container.load("f", b"aaaa")
    with CadastreFileSystem(**fs.storage_options, length_check=length_check).open(path, cache_type="none") as file:
        assert file.read(2) == b"aa"
        container.write("f", b"bbbb")
        with pytest.raises(OSError) as raised:
            file.read(2)
    assert raised.value.errno == errno.EBUSY


@pytest.mark.parametrize("read", READS)
def test_a_deleted_blob_is_not_found(fs: CadastreFileSystem, container: Container, tmp_path: Path, read: Read) -> None:
    path = container.load("f", b"data")
    container.delete("f")
    with pytest.raises(FileNotFoundError):
        read(fs, path, tmp_path)


@pytest.mark.parametrize("read", READS)
def test_a_directory_marker_is_no_empty_file(fs: CadastreFileSystem, container: Container, tmp_path: Path, read: Read) -> None:
    path = container.load("f", b"data")
    container.write("f", b"", metadata={"hdi_isfolder": "true"})
    with pytest.raises(IsADirectoryError):
        read(fs, path, tmp_path)


def test_an_open_file_can_be_pickled(fs: CadastreFileSystem, container: Container) -> None:
    with fs.open(container.load("f", b"data")) as file:
        file.seek(2)
        assert pickle.loads(pickle.dumps(file)).read() == b"ta"


def test_an_append_blob_is_read_while_it_grows_but_not_after_a_replacement(fs: CadastreFileSystem, container: Container) -> None:
    path = container.load("log", b"first", blob_type="AppendBlob")
    with CadastreFileSystem(**fs.storage_options, length_check=False).open(path, cache_type="none") as file:
        container.append("log", b"second")
        assert pickle.loads(pickle.dumps(file)).read() == b"first"
        container.delete("log")
        container.write("log", b"another log")
        with pytest.raises(OSError, match="was replaced"):
            file.read()


def test_the_host_of_a_zone_is_kept() -> None:
    from cadastre_fsspec.drivers.blobs import Blobs

    driver = Blobs("acct.z12.dfs.storage.example", {"sas_token": "sig=unused"})
    assert driver.adlfs.service_client.primary_hostname == "acct.z12.blob.storage.example"


def test_changes_are_refused_without_a_request(fs: CadastreFileSystem, container: Container, methods: list[str]) -> None:
    path, local = container.load("f", b"data"), f"/local/{uuid.uuid4().hex}"
    fs.pipe_file(local, b"local")
    changes = [lambda: fs.pipe_file(path, b"new"), lambda: fs.pipe_file(path + "2", b"new"), lambda: fs.copy(local, path),
               lambda: fs.mv(local, path + "2"), lambda: fs.copy(path, path + "2"), lambda: fs.mv(path, path + "2"),
               lambda: fs.rm(path)]
    for change in changes:
        with pytest.raises(OSError, match="read-only"):
            change()  # type: ignore[no-untyped-call]
    assert methods == []
    assert container.names() == ["f"] and fs.cat_file(local) == b"local"


def test_a_move_to_another_mount_deletes_nothing(fs: CadastreFileSystem, container: Container, methods: list[str]) -> None:
    path, local = container.load("f", b"data"), f"/local/{uuid.uuid4().hex}"
    fs.copy(path, local)
    assert fs.cat_file(local) == b"data"
    with pytest.raises(OSError, match="read-only"):
        fs.mv(path, local + "-moved")
    assert container.names() == ["f"] and set(methods) == {"GET"}


def test_settings_of_another_account_are_refused(fs: CadastreFileSystem, container: Container, options: dict[str, Any]) -> None:
    path = container.load("f", b"data")
    right = os.environ["AZURITE_CONNECTION_STRING"]
    host = fs.info(path)["storeUri"].split("/")[2].partition("@")[2]
    other = {"abfs": {"connection_string": right.replace(host.partition(".")[0], "other")}}
    with pytest.raises(OSError, match="are for other"):
        CadastreFileSystem(**options, store_options=other).cat_file(path)
    assert CadastreFileSystem(**options, store_options=other | {host: {"connection_string": right}}).cat_file(path) == b"data"


def test_a_missing_driver_is_named(fs: CadastreFileSystem, container: Container, monkeypatch: pytest.MonkeyPatch) -> None:
    path = container.load("f", b"data")
    monkeypatch.delitem(sys.modules, "cadastre_fsspec.drivers.blobs", raising=False)
    monkeypatch.setitem(sys.modules, "adlfs", None)
    with pytest.raises(ImportError, match="pip install adlfs"):
        fs.cat_file(path)
