"""Passes the mode, group and owner of an entry on to the entry that takes its place."""

from contextlib import suppress

from .namespace import Entry, Namespace

_INHERITED_BITS = 0o1777  # Not setuid and setgid, because the owner and the group may change.


def mode_of(entry: Entry) -> int:
    return int(entry["mode"], 8) & _INHERITED_BITS


def inherit_attributes(namespace: Namespace, path: str, original: Entry) -> None:
    """Like mv(1), sets what the caller may set. Raises if that leaves `path` open to more users than the original."""
    entry = namespace.status(path)
    if mode_of(entry) != mode_of(original):
        try:
            namespace.change("attributes", path=path, mode=f"{mode_of(original):04o}")
        except OSError as error:
            if mode_of(entry) & ~mode_of(original) & 0o066:
                raise PermissionError(f"Cannot keep the mode {original['mode']} of {original['name']}: {error}") from error
    for field in ("group", "owner"):
        if entry[field] != original[field]:
            with suppress(OSError):
                namespace.change("attributes", path=path, **{field: original[field]})
