"""Makes system calls as other users for the differential test of permissions. Runs as root.

Each line of input is one request with tab-separated fields: a tree's root directory, a command, and its arguments.
Each request gets one line of output. KernelStore.java is the other side.
"""
import errno
import grp
import os
import pwd
import stat
import struct
import sys
from typing import Callable, Dict, Iterator, List, Tuple

DEFAULT_UMASK = 0o022
ACCESS_ACL, DEFAULT_ACL = "system.posix_acl_access", "system.posix_acl_default"

# The attribute's format is in linux/posix_acl_xattr.h. The tag of a named entry is twice that of the unnamed one.
ACL_HEADER = struct.pack("<I", 2)
ACL_ENTRY = struct.Struct("<HHi")
TAGS = {"user": 0x01, "group": 0x04, "mask": 0x10, "other": 0x20}
TYPES = {0x01: "user", 0x02: "user", 0x04: "group", 0x08: "group", 0x10: "mask", 0x20: "other"}
RIGHTS = ["---", "--x", "-w-", "-wx", "r--", "r-x", "rw-", "rwx"]


def uid(name: str) -> int:
    return int(name) if name.isdigit() else pwd.getpwnam(name).pw_uid


def gid(name: str) -> int:
    return int(name) if name.isdigit() else grp.getgrnam(name).gr_gid


def name_of(number: int) -> str:
    return str(number) if number else "root"


def encode_acl(entries: List[str]) -> bytes:
    rows: List[Tuple[int, int, int]] = []
    for entry in entries:
        kind, name, rights = entry.split(":")[-3:]
        rows.append((TAGS[kind] * (2 if name else 1), int(name or -1), RIGHTS.index(rights)))
    return ACL_HEADER + b"".join(ACL_ENTRY.pack(tag, rights, number) for tag, number, rights in sorted(rows))


def on_server(path: str) -> str:
    """Under scripts/lib/with-nfs, the entry on the server's disk. An NFSv4 client can neither read nor set POSIX ACLs."""
    mount = os.environ.get("CADASTRE_TEST_NFS")
    return os.path.abspath(path).replace(mount, os.environ["CADASTRE_TEST_NFS_DISK"], 1) if mount else path


def read_acl(path: str, attribute: str, prefix: str) -> str:
    path = on_server(path)
    if attribute not in os.listxattr(path):
        return ""
    rows = ACL_ENTRY.iter_unpack(os.getxattr(path, attribute)[len(ACL_HEADER):])
    return ",".join(f"{prefix}{TYPES[tag]}:{number if number >= 0 else ''}:{RIGHTS[rights]}" for tag, rights, number in rows)


def walk(path: str) -> Iterator[Tuple[str, os.stat_result]]:
    status = os.lstat(path)
    yield path, status
    if stat.S_ISDIR(status.st_mode):
        for name in os.listdir(path):
            yield from walk(f"{path}/{name}")


def read_tree() -> str:
    entries = []
    for path, status in walk("."):
        fields = (path, stat.S_ISDIR(status.st_mode), name_of(status.st_uid), name_of(status.st_gid),
                  stat.S_IMODE(status.st_mode), read_acl(path, ACCESS_ACL, ""), read_acl(path, DEFAULT_ACL, "default:"),
                  status.st_mtime_ns // 1_000_000)
        entries.append(" ".join(map(str, fields)))
    return "\t".join(entries)


def set_time(path: str, millis: str) -> None:
    os.utime(path, ns=(int(millis) * 1_000_000,) * 2)


def set_attributes(path: str, owner: str, group: str, mode: str, acl: str, millis: str) -> str:
    os.chown(path, uid(owner), gid(group))
    entries = acl.split(",")
    os.setxattr(on_server(path), ACCESS_ACL, encode_acl([entry for entry in entries if not entry.startswith("default:")]))
    if os.path.isdir(path):
        os.setxattr(on_server(path), DEFAULT_ACL, encode_acl([entry for entry in entries if entry.startswith("default:")]))
    os.chmod(path, int(mode))
    if int(millis):
        set_time(path, millis)
    return ""


def list_long(path: str) -> None:
    """As `ls -l`."""
    if stat.S_ISDIR(os.lstat(path).st_mode):
        for name in os.listdir(path):
            os.lstat(f"{path}/{name}")


def requested_mode(mode: str, default: int) -> int:
    """The umask applies only if the caller names no mode."""
    os.umask(0 if mode else DEFAULT_UMASK)
    return int(mode, 8) if mode else default


def make_directory(path: str, mode: str) -> None:
    os.mkdir(path, requested_mode(mode, 0o777))
    if os.environ.get("CADASTRE_TEST_NFS_VERSION") == "3":
        restore_setgid(path)


def restore_setgid(path: str) -> None:
    """An NFSv3 client sets an inherited ACL after the mkdir, which clears the inherited setgid bit of a non-member."""
    user, parent = os.geteuid(), os.path.dirname(path)
    os.seteuid(0)
    if os.stat(parent).st_mode & stat.S_ISGID and read_acl(parent, DEFAULT_ACL, ""):
        os.chmod(path, os.stat(path).st_mode | stat.S_ISGID)
    os.seteuid(user)


def make_directories(path: str, mode: str) -> None:
    """As `mkdir -p`: the parents get the default mode."""
    try:
        if stat.S_ISDIR(os.lstat(path).st_mode):
            return
    except FileNotFoundError:
        make_directories(os.path.dirname(path), "")
    make_directory(path, mode)


def create(path: str, mode: str, flag: int = os.O_EXCL) -> None:
    os.close(os.open(path, os.O_WRONLY | os.O_CREAT | flag, requested_mode(mode, 0o666)))


def create_with_parents(path: str, mode: str) -> None:
    make_directories(os.path.dirname(path), "")
    create(path, mode)


def delete(path: str) -> None:
    if stat.S_ISDIR(os.lstat(path).st_mode):
        os.rmdir(path)
    else:
        os.unlink(path)


def delete_tree(path: str) -> None:
    """As `rm -r`, which needs no right to an empty directory."""
    try:
        delete(path)
    except OSError as error:
        if error.errno != errno.ENOTEMPTY:
            raise
        for name in os.listdir(path):
            delete_tree(f"{path}/{name}")
        os.rmdir(path)


def rename(source: str, destination: str) -> None:
    """As RENAME_NOREPLACE, which Python does not offer."""
    os.lstat(source)
    if os.path.lexists(destination):
        raise OSError(errno.EEXIST, os.strerror(errno.EEXIST), destination)
    os.rename(source, destination)


OPERATIONS: Dict[str, Callable[[str, str], object]] = {
    "STAT": lambda path, _: os.lstat(path),
    "LIST": lambda path, _: list_long(path),
    "LIST_RECURSIVE": lambda path, _: list(walk(path)),
    "COUNT": lambda path, _: list(walk(path)),
    "MKDIR": make_directory,
    "MKDIRS": make_directories,
    "CREATE": create,
    "CREATE_WITH_PARENTS": create_with_parents,
    "OVERWRITE": lambda path, mode: create(path, mode, os.O_TRUNC),
    "DELETE": lambda path, _: delete(path),
    "DELETE_RECURSIVE": lambda path, _: delete_tree(path),
    "DELETE_UNCHECKED": lambda path, _: delete_tree(path),
    "RENAME": rename,
    "REPLACE": os.rename,
    "CHMOD": lambda path, mode: os.chmod(path, int(mode, 8)),
    "CHOWN": lambda path, owner: os.chown(path, uid(owner), -1),
    "CHGRP": lambda path, group: os.chown(path, -1, gid(group)),
    "SET_TIMES": set_time,
}


def from_parent(root: str, path: str) -> str:
    """Unlike ".", the root's name can be looked up without any right to the root. Other arguments are unchanged."""
    return root + path[1:] if path.startswith(".") else path


def call(user: str, groups: str, operation: str, path: str, argument: str) -> str:
    """The first group is the primary one. A process whose effective user is not root has no effective capabilities."""
    numbers = [gid(group) for group in groups.split(",")]
    root = os.path.basename(os.getcwd())
    os.chdir("..")
    os.setgroups(numbers)
    os.setegid(numbers[0])
    os.seteuid(uid(user))
    try:
        OPERATIONS[operation](from_parent(root, path), from_parent(root, argument))
        return "ALLOWED\t"
    except PermissionError as error:
        return f"DENIED\t{error}"
    except OSError as error:
        return f"FAILED\t{error}"
    finally:
        os.seteuid(0)
        os.setegid(0)


def main() -> None:
    commands: Dict[str, Callable[..., str]] = {"read": read_tree, "set": set_attributes, "call": call}
    for line in sys.stdin:
        root, command, *arguments = line.rstrip("\n").split("\t")
        # Paths are relative, so the users need no access to the directories above the root's parent.
        os.chdir(root)
        print(commands[command](*arguments), flush=True)


if __name__ == "__main__":
    main()
