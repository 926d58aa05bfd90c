"""The addresses, user names and patterns that every client of Cadastre must treat alike."""

import json
import socket
import uuid
from pathlib import Path
from typing import Any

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
    assert sorted(fs.glob(f"{filled.path}/{case['pattern']}")) == sorted(f"{filled.path}/{name}" for name in expected)
