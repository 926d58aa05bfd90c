"""The addresses, user names and patterns that every client of Cadastre must treat alike."""

import json
import os
import socket
import uuid
from contextlib import nullcontext
from pathlib import Path
from typing import Any

import fsspec
import pytest

from cadastre_fsspec import CadastreFileSystem
from conftest import Place, fill, new_place

CASES = json.loads((Path(__file__).parents[2] / "server/src/test/resources/client-cases.json").read_text("utf-8"))


def with_port(address: str, options: dict[str, Any]) -> str:
    return address.replace("PORT", options["masters"].rpartition(":")[2])


@pytest.mark.parametrize("case", CASES["addresses"], ids=str)
def test_an_address_reaches_the_master(case: dict[str, str], options: dict[str, Any], monkeypatch: pytest.MonkeyPatch) -> None:
    resolve = socket.getaddrinfo
    if "host" in case:
        monkeypatch.setattr(socket, "getaddrinfo", lambda host, *rest: resolve(
            {case["host"]: "127.0.0.1", "127.0.0.1": "127.0.0.1", "localhost": "127.0.0.1"}[host], *rest))
    assert CadastreFileSystem(with_port(case["address"], options)).exists("/")


@pytest.mark.parametrize("address", CASES["invalidAddresses"])
def test_an_invalid_address_is_named(address: str, options: dict[str, Any]) -> None:
    with pytest.raises(ValueError, match="masters") as raised:
        CadastreFileSystem(with_port(address, options))
    assert with_port(address, options) in str(raised.value)


@pytest.mark.parametrize("address", CASES["addressesWithPath"])
def test_the_path_of_an_address_is_not_dropped(address: str, options: dict[str, Any]) -> None:
    with pytest.raises(Exception, match="staging"):
        CadastreFileSystem(with_port(address, options), user="admin", timeout=0).rm_file("/refused")


@pytest.mark.parametrize("url", CASES["storeUrls"])
def test_the_url_of_a_store_is_not_a_path(url: str, fs: CadastreFileSystem, local: Place, tmp_path: Path) -> None:
    fill(fs, local, "file")
    source = f"{local.path}/file"
    calls = [(name, url) for name in "cat exists find glob info isdir isfile ls mkdir open rm size store_files touch watch".split()]
    for name, *arguments in [*calls, ("wait", url, 0), ("copy", source, url), ("mv", source, url), ("mv", url, source),
                             ("get", url, str(tmp_path)), ("put", __file__, url), ("pipe", url, b"")]:
        with pytest.raises(ValueError, match="mount point"):
            pytest.fail(f"{name} returned {getattr(fs, str(name))(*arguments)}")


def test_a_user_id_without_a_name_is_its_number(fs: CadastreFileSystem, options: dict[str, Any],
                                                monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("LOGNAME", "USER", "LNAME", "USERNAME"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setattr(os, "getuid", lambda: 54321)
    fs._namespace.change("mkdir", path="/homes", parents=True, mode="0777")
    home = f"/homes/{uuid.uuid4().hex}"
    CadastreFileSystem(options["masters"], skip_instance_cache=True).mkdir(home)
    assert fs.info(home)["owner"] == "54321"


def test_a_sync_interval_without_a_unit_gets_a_warning(options: dict[str, Any], recwarn: pytest.WarningsRecorder) -> None:
    intervals: list[Any] = [0, -1, 5000, "60s", 3600]
    for interval in intervals:
        CadastreFileSystem(**options, sync_interval=interval, skip_instance_cache=True)
    assert ["'3600s'" in str(each.message) for each in recwarn if each.category is UserWarning] == [True]


@pytest.mark.parametrize("user", CASES["users"])
def test_a_user_owns_its_directory(user: str, fs: CadastreFileSystem, options: dict[str, Any]) -> None:
    fs._namespace.change("mkdir", path="/homes", parents=True, mode="0777")
    home = f"/homes/{uuid.uuid4().hex}"
    CadastreFileSystem(options["masters"], user=user).mkdir(home)
    assert fs.info(home)["owner"] == user


@pytest.mark.parametrize("user", CASES["invalidUsers"])
def test_an_invalid_user_is_refused(user: str, options: dict[str, Any]) -> None:
    with pytest.raises(ValueError, match="user"):
        CadastreFileSystem(options["masters"], user=user, timeout=0).exists("/")


@pytest.fixture(scope="module")
def filled(fs: CadastreFileSystem) -> Place:
    place = new_place(fs, "/local")
    fill(fs, place, *CASES["files"])
    return place


@pytest.mark.parametrize("case", CASES["patterns"], ids=lambda case: case["pattern"])
def test_a_pattern_matches(case: dict[str, Any], fs: CadastreFileSystem, filled: Place) -> None:
    expected = case.get("except", {}).get("python", case["matches"])
    with pytest.raises(ValueError, match="Upgrade") if fsspec.__version__ < "2023" and "[!" in case["pattern"] else nullcontext():
        assert sorted(fs.glob(f"{filled.path}/{case['pattern']}")) == sorted(f"{filled.path}/{name}" for name in expected)


@pytest.mark.parametrize("pattern", [CASES["partitions"]["pattern"], "year=?/month=[1]/**"])
def test_a_pattern_loads_only_the_directories_that_it_names(pattern: str, fs: CadastreFileSystem, local: Place) -> None:
    for name in CASES["partitions"]["files"]:
        Path(local.store_path, "table", name).parent.mkdir(parents=True)
        Path(local.store_path, "table", name).touch()
    table = f"{local.path}/table"
    fs._namespace.refresh(table)
    assert list(filter(fs.isfile, fs.glob(f"{table}/{pattern}"))) == [f"{table}/{name}" for name in CASES["partitions"]["matches"]]
    loaded = fs._namespace._masters.get("count", {"path": table, "skipSync": "true"}, {}, json.load)
    assert loaded["files"] == len(CASES["partitions"]["matches"])
