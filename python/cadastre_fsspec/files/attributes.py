"""Gives a new file the permissions of the file that it replaces or moves, and grants nobody more than that file did."""

import errno
import os
import stat
import struct
from contextlib import suppress
from typing import NamedTuple, Optional, Union

from ..cluster.namespace import Entry, Namespace
from ..drivers.stores import local_path

PRIVATE = 0o600  # The mode of such a file until it is complete.
_INHERITED_BITS = 0o1777  # Not setuid and setgid, because the owner and the group may change.
_ACL_XATTR = "system.posix_acl_access"
_ACL_HEADER_BYTES = 4
_ACL_ENTRY = struct.Struct("<HHI")  # The tag, the rights, and the id.
_MASKED_TAGS = {0x02: "user:{}", 0x04: "group:", 0x08: "group:{}"}
_MASK_AND_OTHER_TAGS = (0x10, 0x20)
_OWNING_GROUP = "group:"
_NFS4_XATTR = "system.nfs4_acl"  # RFC 7530, section 6.2.1.
_NFS4_ENTRY = struct.Struct(">4I")  # The type, the flags, the rights, and the length of the name.
_NFS4_ALLOW, _NFS4_DENY, _NFS4_INHERIT_ONLY = 0, 1, 0x08
_NFS4_RIGHTS = {4: 0x01, 2: 0x06, 1: 0x20}


class Permissions(NamedTuple):
    """Who may use a file. The cluster names users and groups, and a local file numbers them."""

    mode: int
    group: Union[str, int]
    masked: dict[str, int]  # The rights of the ACL entries that the mode does not hold, by "user:NAME" and so on.
    acl: bytes = b""  # As Linux stores it.
    nfs4_acl: bytes = b""

    @staticmethod
    def of_entry(entry: Entry) -> "Permissions":
        mode = int(entry["mode"], 8) & _INHERITED_BITS
        acl = [text.rpartition(":")[::2] for text in entry.get("acl", [])]
        masked = {who: sum(bit for bit, letter in zip((4, 2, 1), letters) if letter != "-")
                  for who, letters in acl if who.startswith(("user:", "group:")) and who != "user:"}
        has_mask = any(who == "mask:" for who, _ in acl)
        return Permissions(mode & ~0o077 if "aclUnreadable" in entry else mode, entry["group"], masked if has_mask else {})

    @staticmethod
    def of_file(file: Union[str, int]) -> "Permissions":
        status, acl = os.stat(file), _read_xattr(file, _ACL_XATTR)
        masked = {_MASKED_TAGS[tag].format(who): rights
                  for tag, rights, who in _ACL_ENTRY.iter_unpack(acl[_ACL_HEADER_BYTES:]) if tag in _MASKED_TAGS}
        mode, nfs4_acl = status.st_mode & _INHERITED_BITS, _read_xattr(file, _NFS4_XATTR)
        return Permissions(mode, status.st_gid, masked or _nfs4_masked(nfs4_acl, mode), acl, nfs4_acl)

    def mode_for(self, new: "Permissions") -> int:
        """The mode with which a file that has the group and the ACL of `new` grants nobody more than these permissions."""
        same_acl = new.masked == self.masked and (not self.masked or new.nfs4_acl == self.nfs4_acl)
        if same_acl and new.group == self.group:
            return self.mode
        mask = group = self.mode >> 3 & 7
        other = self.mode & 7
        for who, rights in self.masked.items():
            if who == _OWNING_GROUP or who.startswith("user:"):  # A named user may be in the owning group.
                group &= rights
            if who != _OWNING_GROUP:
                other &= rights & mask
        everybody = group & other
        if new.group != self.group:
            group = other = everybody
        new_mask = new.mode >> 3 & 7
        if new.masked and not any(rights & ~new_mask for rights in new.masked.values()):
            mask &= new_mask | everybody  # NFSv4 reports entries after the mask, so a wider mask can reveal more rights.
        for who, rights in new.masked.items():
            if who == _OWNING_GROUP or not same_acl:
                mask &= (group if who == _OWNING_GROUP else everybody) | ~rights
        return self.mode & ~0o077 | (mask if new.masked else group) << 3 | other


def _nfs4_masked(acl: bytes, mode: int) -> dict[str, int]:
    """The worst case of an NFSv4 ACL as POSIX entries: a named user or group gets all rights, or none if it is denied any."""
    masked: dict[str, int] = {}
    allowed = denied = 0
    offset = 4
    while offset < len(acl):
        kind, flags, rights, length = _NFS4_ENTRY.unpack_from(acl, offset)
        offset += _NFS4_ENTRY.size
        who = acl[offset:offset + length]
        offset += length + -length % 4
        if kind not in (_NFS4_ALLOW, _NFS4_DENY) or flags & _NFS4_INHERIT_ONLY or who == b"OWNER@":
            continue
        if who not in (b"GROUP@", b"EVERYONE@"):
            masked.update({"user:denied": 0} if kind == _NFS4_DENY else {"user:allowed": 7})
        elif kind == _NFS4_ALLOW:
            allowed |= rights & ~denied
        else:
            denied |= rights
    group = sum(bit for bit, rights in _NFS4_RIGHTS.items() if allowed & rights == rights)
    only_mode = len(acl) <= 4 or not (masked or mode >> 3 & 7 & ~group)
    return {} if only_mode else {**masked, _OWNING_GROUP: group}


def _read_xattr(file: Union[str, int], name: str) -> bytes:
    """Empty if the file or its file system has no such attribute."""
    try:
        return os.getxattr(file, name) if hasattr(os, "getxattr") else b""
    except OSError as error:
        if error.errno not in (errno.ENODATA, errno.EOPNOTSUPP):
            raise
        return b""


def create_local(path: str, private: bool) -> int:
    """Creates a file exclusively. A private file is closed from the start, because a reader could keep it open."""
    return os.open(path, os.O_RDWR | os.O_CREAT | os.O_EXCL | getattr(os, "O_BINARY", 0), PRIVATE if private else 0o666)


def local_permissions(original: Entry) -> Optional[Permissions]:
    """What a local successor of this entry inherits. The successor of a link inherits from the file that the link leads to."""
    path = local_path(original.get("storeUri", ""))
    if os.path.isfile(path):
        return Permissions.of_file(path)
    if original["type"] != "file":
        return None
    permissions = Permissions.of_entry(original)
    with suppress(ImportError, KeyError):
        import grp

        return permissions._replace(group=grp.getgrnam(original["group"]).gr_gid)
    return permissions


def inherit_locally(file: int, old: Permissions) -> None:
    """Sets what this process may set on a private file. No step opens the file to more users than `old` does."""
    if not hasattr(os, "fchown"):
        return
    if isinstance(old.group, int):
        with suppress(OSError):
            os.fchown(file, -1, old.group)
    with suppress(OSError, AttributeError):  # Only Linux has these functions.
        if old.nfs4_acl and os.stat(file).st_gid == old.group:
            os.setxattr(file, _NFS4_XATTR, old.nfs4_acl)  # This also sets the mode. A chmod could discard the ACL again.
            return
    with suppress(OSError, AttributeError):
        if old.acl:
            closed = (_ACL_ENTRY.pack(tag, 0 if tag in _MASK_AND_OTHER_TAGS else rights, who)
                      for tag, rights, who in _ACL_ENTRY.iter_unpack(old.acl[_ACL_HEADER_BYTES:]))
            os.setxattr(file, _ACL_XATTR, old.acl[:_ACL_HEADER_BYTES] + b"".join(closed))
        else:
            os.removexattr(file, _ACL_XATTR)  # It comes from the directory's default ACL.
    mode = old.mode_for(Permissions.of_file(file))
    with suppress(OSError):  # Not every file system has modes.
        os.fchmod(file, mode)


def inherit_in_cluster(namespace: Namespace, path: str, original: Entry, filling: bool = False) -> None:
    """Like mv(1), sets what the caller may set. Raises if that leaves `path` open to more users than the original.

    A directory that the caller is still `filling` stays the caller's, and writable.
    """
    entry = namespace.status(path)
    if entry["group"] != original["group"]:
        with suppress(OSError):
            namespace.change("attributes", path=path, group=original["group"])
            entry["group"] = original["group"]
    mode = Permissions.of_entry(original).mode_for(Permissions.of_entry(entry)) | (stat.S_IRWXU if filling else 0)
    if (actual := int(entry["mode"], 8) & _INHERITED_BITS) != mode:
        _set_mode(namespace, path, mode, original, required=bool(actual & ~mode & 0o066))
    if entry["owner"] != original["owner"] and not filling:
        with suppress(OSError):
            namespace.change("attributes", path=path, owner=original["owner"])


def is_public(entry: Entry) -> bool:
    """Whether every user may read it."""
    return bool(Permissions.of_entry(entry).mode_for(Permissions(0, -1, {})) & stat.S_IROTH)


def make_private(namespace: Namespace, path: str, original: Entry) -> None:
    """For a store whose driver cannot create a file with a mode."""
    _set_mode(namespace, path, PRIVATE, original, required=not is_public(original))


def _set_mode(namespace: Namespace, path: str, mode: int, original: Entry, required: bool) -> None:
    try:
        namespace.change("attributes", path=path, mode=f"{mode:04o}")
    except OSError as error:
        if required:
            raise PermissionError(f"Cannot keep the mode {original['mode']} of {original['name']}: {error}") from error
