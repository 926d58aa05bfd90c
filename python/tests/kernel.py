"""POSIX ACLs, and what Linux lets other users do with a file. `rights` and `without_chown` need root."""

import ctypes
import os
import platform
import struct
import sys
from contextlib import contextmanager, suppress
from typing import ContextManager, Iterator

_SYS_SETGROUPS = {"x86_64": 116, "aarch64": 159}
AVAILABLE = sys.platform == "linux" and os.geteuid() == 0 and platform.machine() in _SYS_SETGROUPS
NAMED_USER = 70001
GROUP = "daemon"
# The id and the group of each user whose rights are checked. None of them owns a file.
USERS = {"named user": (NAMED_USER, 70001), "stranger": (70002, 70002),
         "member of root": (70003, 0), "member of daemon": (70004, 1)}
_CAPABILITY_VERSION = 0x20080522
_CAP_CHOWN = 1


def set_acl(path: str, kind: str, group: int = 0) -> None:
    """Sets the access or the default ACL: the owner and NAMED_USER may read and write, and the group has these rights."""
    owner = 7 if kind == "default" else 6  # The owner must be able to enter a new directory.
    entries = [(0x01, owner, -1), (0x02, 6, NAMED_USER), (0x04, group, -1), (0x10, 6, -1), (0x20, 0, -1)]
    target = _on_nfs4_server(path)
    acl = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *entry) for entry in entries)
    os.setxattr(target, f"system.posix_acl_{kind}", acl)
    if target != path:
        os.chmod(path, os.stat(target).st_mode)  # The NFS client then reads the mode and the ACL again.


def _on_nfs4_server(path: str) -> str:
    """Under scripts/lib/with-nfs. An NFSv4 client cannot set POSIX ACLs, but the server translates those on its disk."""
    if not os.environ.get("CADASTRE_TEST_NFS_VERSION", "").startswith("4"):
        return path
    return path.replace(os.environ["CADASTRE_TEST_NFS"], os.environ["CADASTRE_TEST_NFS_DISK"], 1)


def rights(path: str) -> set[str]:
    """Opens the file as each user. The path through /proc leaves out the permissions of the directories above it."""
    with _without(0):  # A return to the user id 0 enables all capabilities.
        return _rights(path)


def _rights(path: str) -> set[str]:
    """Changes only this thread's ids. Those of `os` would change for the other threads of a call too."""
    granted = set()
    libc = ctypes.CDLL(None)
    file, groups = os.open(path, os.O_PATH), os.getgroups()
    try:
        assert libc.syscall(_SYS_SETGROUPS[platform.machine()], 0, None) == 0
        for user, (uid, gid) in USERS.items():
            libc.setfsgid(gid)
            libc.setfsuid(uid)
            assert libc.setfsuid(uid) == uid  # It returns the previous id, and never an error.
            for right, flags in (("reads", os.O_RDONLY), ("writes", os.O_WRONLY)):
                with suppress(PermissionError):
                    os.close(os.open(f"/proc/self/fd/{file}", flags))
                    granted.add(f"{user} {right}")
    finally:
        libc.setfsuid(0)
        libc.setfsgid(os.getegid())
        libc.syscall(_SYS_SETGROUPS[platform.machine()], len(groups), (ctypes.c_uint32 * len(groups))(*groups))
        os.close(file)
    return granted


def without_chown() -> ContextManager[None]:
    """This thread can give a file only to its own groups, like an ordinary user."""
    return _without(_CAP_CHOWN)


@contextmanager
def _without(capabilities: int) -> Iterator[None]:
    """Afterwards, restores the effective capabilities of this thread."""
    libc = ctypes.CDLL(None)
    header, sets = (ctypes.c_uint32 * 2)(_CAPABILITY_VERSION, 0), (ctypes.c_uint32 * 6)()
    assert libc.capget(header, sets) == 0
    before = sets[0]
    sets[0] &= ~capabilities
    assert libc.capset(header, sets) == 0
    try:
        yield
    finally:
        sets[0] = before
        assert libc.capset(header, sets) == 0
