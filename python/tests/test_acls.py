"""Writes and moves in a local store that has POSIX ACLs."""

import errno
import os
import shutil
import struct
from itertools import product
from pathlib import Path
from typing import Any, Optional

import kernel
import pytest
from conftest import Place, fill, new_place

from cadastre_fsspec import CadastreFileSystem
from cadastre_fsspec.files.attributes import Permissions

ACL = ["user::rw-", "user:70001:rw-", "group::---", "mask::rw-", "other::---"]
needs_root = pytest.mark.skipif(not kernel.AVAILABLE, reason="Only root on Linux can act as other users")


def set_acl(path: str, kind: str) -> None:
    """Sets the entries of ACL as the access or the default ACL."""
    if not hasattr(os, "setxattr"):
        pytest.skip("POSIX ACLs need Linux")
    try:
        kernel.set_acl(path, kind)
    except OSError as error:
        if error.errno != errno.EOPNOTSUPP:
            raise
        pytest.skip("This file system has no ACLs")


def test_a_new_or_replaced_file_keeps_the_inherited_mode(fs: CadastreFileSystem, local: Place) -> None:
    set_acl(local.store_path, "default")
    for data in (b"new", b"replaced"):
        fs.pipe_file(local.path + "/a", data)
        assert fs.info(local.path + "/a")["acl"] == ACL


def test_a_replaced_file_keeps_its_own_acl(fs: CadastreFileSystem, local: Place) -> None:
    fs.pipe_file(local.path + "/a", b"old")
    set_acl(local.store_path + "/a", "access")
    fs.pipe_file(local.path + "/a", b"new")
    assert fs.info(local.path + "/a")["acl"] == ACL


@pytest.mark.s3
def test_a_move_to_a_bucket_does_not_give_the_mask_to_the_group(fs: CadastreFileSystem, local: Place) -> None:
    set_acl(local.store_path, "default")
    fs.pipe_file(local.path + "/a", b"secret")
    moved = new_place(fs, "/bucket").path + "/a"
    fs.mv(local.path + "/a", moved)
    assert fs.info(moved)["mode"] == "0600"


def test_the_mode_without_an_acl_grants_nobody_more() -> None:
    def narrowed(entry: str) -> int:
        return mode_of({"acl": ["user::rwx", entry, "group::r-x", "mask::rwx", "other::r-x"]})

    def mode_of(more: dict[str, Any]) -> int:
        return Permissions.of_entry({"mode": "0775", "group": "staff", **more}).mode_for(Permissions(0, "staff", {}))

    assert narrowed("user:carol:rwx") == 0o755
    assert narrowed("user:bob:---") == 0o700
    assert narrowed("group:guests:---") == 0o750
    assert mode_of({"aclUnreadable": "denied"}) == 0o700


@pytest.mark.parametrize("mode, entries, narrowed", [
    (0o640, [(0, 0x01, b"GROUP@")], 0o640),  # The ACL only repeats the mode.
    (0o660, [(0, 0x07, b"70001"), (0, 0x01, b"GROUP@")], 0o640),
    (0o644, [(0, 0x07, b"70001"), (0, 0x01, b"EVERYONE@")], 0o644),
    (0o644, [(1, 0x01, b"70001"), (0, 0x01, b"EVERYONE@")], 0o600),
])
def test_the_mode_without_an_nfs4_acl_grants_nobody_more(
        tmp_path: Path, monkeypatch: pytest.MonkeyPatch, mode: int, entries: list[tuple[int, int, bytes]], narrowed: int) -> None:
    acl = struct.pack(">I", len(entries)) + b"".join(
        struct.pack(">4I", kind, 0, rights, len(who)) + who + bytes(-len(who) % 4) for kind, rights, who in entries)
    (path := tmp_path / "old").touch()
    path.chmod(mode)
    monkeypatch.setattr(os, "getxattr", lambda _, name: acl if name == "system.nfs4_acl" else b"", raising=False)
    old = Permissions.of_file(str(path))
    assert old.mode_for(Permissions(0o600, old.group, {})) == narrowed


def test_a_wider_mask_reveals_no_rights_that_nfs4_has_hidden() -> None:
    new = Permissions(0o600, "staff", {"user:bob": 0, "group:": 0})
    assert Permissions(0o640, "staff", {}).mode_for(new) == 0o600
    assert Permissions(0o644, "staff", {}).mode_for(new) == 0o644


@needs_root
def test_the_mode_for_any_group_and_acl_grants_nobody_more(tmp_path: Path) -> None:
    """On HDFS, a new file keeps the ACL that it has inherited, and only its mode can limit that."""

    def made(name: str, group: int, acl: Optional[int], mode: int) -> str:
        (path := tmp_path / name).unlink(missing_ok=True)
        path.touch()
        os.chown(path, -1, group)
        if acl is not None:
            kernel.set_acl(str(path), "access", acl)
        path.chmod(mode)
        return str(path)

    for old_acl, new_acl, group, mode in product((None, 0, 4), (None, 0, 6), (0, 1), (0o640, 0o604, 0o664, 0o646, 0o624)):
        old, new = made("old", 1, old_acl, mode), made("new", group, new_acl, 0o600)
        os.chmod(new, Permissions.of_file(old).mode_for(Permissions.of_file(new)))
        assert kernel.rights(new) <= kernel.rights(old), (old_acl, new_acl, group, oct(mode))


def replace(fs: CadastreFileSystem, local: Place, method: str) -> None:
    fill(fs, local, "source")
    if method == "get":
        fs.get(local.path + "/source", local.store_path + "/a")
    else:
        fs.copy(local.path + "/source", local.path + "/a")
    assert Path(local.store_path, "a").read_text() == "source"


def old_file(local: Place, mode: int) -> str:
    (path := Path(local.store_path, "a")).write_text("old")
    path.chmod(mode)
    shutil.chown(path, group=kernel.GROUP)
    return str(path)


@needs_root
@pytest.mark.parametrize("method", ["copy", "get"])
def test_a_replacement_keeps_its_group_and_gains_no_default_acl(fs: CadastreFileSystem, local: Place, method: str) -> None:
    path = old_file(local, 0o640)
    set_acl(local.store_path, "default")
    replace(fs, local, method)
    assert kernel.rights(path) == {"member of daemon reads"}


@needs_root
@pytest.mark.parametrize("method, mode, rights", [("copy", 0o640, set()), ("copy", 0o604, set()),
                                                  ("get", 0o640, {"member of daemon reads"})])
def test_the_rights_of_a_group_that_cannot_be_kept_go_to_no_other(
        options: dict[str, Any], local: Place, method: str, mode: int, rights: set[str]) -> None:
    path = old_file(local, mode)
    with kernel.without_chown():
        replace(CadastreFileSystem(masters=options["masters"], user="root"), local, method)
    assert kernel.rights(path) == rights


@needs_root
def test_a_replacement_is_private_until_it_gets_the_latest_permissions(fs: CadastreFileSystem, local: Place) -> None:
    path = old_file(local, 0o644)
    set_acl(local.store_path, "default")
    with fs.open(local.path + "/a", "wb"):
        [temporary] = Path(local.store_path).glob(".*.tmp")
        assert kernel.rights(str(temporary)) == set()
        os.chmod(path, 0o640)
    assert kernel.rights(path) == {"member of daemon reads"}


@needs_root
def test_the_replacement_of_a_link_is_as_private_as_its_target(fs: CadastreFileSystem, local: Place) -> None:
    Path(local.store_path, "link").symlink_to(old_file(local, 0o640))
    fs.pipe_file(local.path + "/link", b"new")
    assert kernel.rights(local.store_path + "/link") == {"member of daemon reads"}
