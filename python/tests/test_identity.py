"""Whom requests name, and the warning for unknown options."""

import grp
import json
import os
import pickle
import pwd
import warnings
from pathlib import Path
from typing import Any

import pytest

from cadastre_fsspec import CadastreFileSystem, NoAnswer
from test_masters import ENTRY, OK, Serve, serve

__all__ = ["serve"]


def test_each_end_user_is_sent_with_the_engines_token(serve: Serve, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("TOKEN", "secret")
    server = serve(OK + ENTRY)
    for user in ("alice", "", "bob", "alice"):
        cached = CadastreFileSystem(server.address, token="env:TOKEN", user=user)
        for fs in (cached, pickle.loads(pickle.dumps(cached))):
            fs.info("/t")
            assert (server.requests[-1]["Authorization"], server.requests[-1]["Cadastre-User"]) == ("Bearer secret", user or None)
    with pytest.raises(ValueError, match="user: expected a name"):
        CadastreFileSystem(server.address, token="env:TOKEN", user=" ")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_a_token_file_is_read_as_editors_save_it(serve: Serve, tmp_path: Path, encoding: str) -> None:
    (tmp_path / "token").write_bytes("secret\r\n".encode(encoding))
    server = serve(OK + ENTRY)
    CadastreFileSystem(server.address, token=f"file:{tmp_path}/token").info("/t")
    assert server.requests[-1]["Authorization"] == "Bearer secret"


@pytest.mark.parametrize("content, line", [("secret".encode("utf-16-le"), 1), (b"\nsecret\xe9", 2)])
def test_the_encoding_of_a_token_file_is_not_guessed(serve: Serve, tmp_path: Path, content: bytes, line: int) -> None:
    (tmp_path / "token").write_bytes(content)
    with pytest.raises(NoAnswer, match=f"/token, line {line}: expected UTF-8") as raised:
        CadastreFileSystem(serve(OK + ENTRY).address, token=f"file:{tmp_path}/token").info("/t")
    assert "secret" not in str(raised.value)


@pytest.mark.parametrize("host", ["1271234567", "1270.1"])
def test_a_host_is_not_taken_for_this_machine_by_its_first_digits(host: str) -> None:
    with pytest.raises(ValueError, match="only over HTTPS"):
        CadastreFileSystem(f"{host}:1", token="env:TOKEN")  # The constructor does not connect.


def groups_on_the_master(options: dict[str, Any], **own: Any) -> Any:
    return CadastreFileSystem(options["masters"], **own)._namespace._masters.get("whoami", {}, {}, json.load)["groups"]


def test_a_user_has_its_groups_on_this_host(options: dict[str, Any]) -> None:
    assert groups_on_the_master(options)[0] == grp.getgrgid(os.getegid()).gr_name
    assert groups_on_the_master(options, user="nobody") == [grp.getgrgid(pwd.getpwnam("nobody").pw_gid).gr_name]
    assert groups_on_the_master(options, user="not-on-this-host") == []


@pytest.mark.parametrize("groups", ["domain users, étl,", ["domain users", "étl"]])
def test_the_groups_can_be_chosen(options: dict[str, Any], groups: Any) -> None:
    assert groups_on_the_master(options, groups=groups) == ["domain users", "étl"]


def test_an_unknown_option_gets_a_warning_with_the_nearest_name() -> None:
    with pytest.warns(UserWarning, match="'sync_intervall' is ignored. Did you mean 'sync_interval'") as warned:
        CadastreFileSystem("127.0.0.1:1", sync_intervall="0", skip_instance_cache=True)
    assert warned[0].filename == __file__
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        CadastreFileSystem("127.0.0.1:1", use_listings_cache=False, skip_instance_cache=True)
