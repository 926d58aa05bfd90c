"""The headers that say who calls."""

import getpass
import os
import re
from contextlib import suppress
from functools import cached_property
from typing import Sequence, Union

from ..text import read_text

_MAX_GROUPS = 1000  # Masters refuse more.


class Identity:
    """A token, a user, or an engine's token together with its end user. Thread-safe."""

    def __init__(self, token: str, user: str, groups: Union[str, Sequence[str], None]) -> None:
        self.token = token
        self._user = str(user or "")
        # HTTP drops the spaces around a header's value, so the call would run as another user.
        if self._user.isspace() or self._user != self._user.strip(" "):
            raise ValueError(f"user: expected a name without spaces around it, got {user!r}")
        names = groups.split(",") if isinstance(groups, str) else groups
        self._groups = None if names is None else [name.strip() for name in names if name.strip()]
        if any("," in name for name in self._groups or []):
            raise ValueError(f"groups: a name cannot contain a comma, got {groups!r}")

    def headers(self) -> dict[str, str]:
        """Reads the token again, because its file may change."""
        return self._names | ({"Authorization": "Bearer " + self._read_token()} if self.token else {})

    @cached_property
    def _names(self) -> dict[str, str]:
        if self.token and not self._user:
            return {}
        user = header_value("user", self._user or _process_user())
        groups = _host_groups(self._user) if self._groups is None else self._groups
        return {"Cadastre-User": user} | ({"Cadastre-Groups": header_value("groups", ",".join(groups))} if groups else {})

    def _read_token(self) -> str:
        kind, _, place = self.token.partition(":")
        if kind not in ("file", "env"):
            raise ValueError("token: expected file:PATH or env:NAME, and not the token itself")
        words = (read_text(place) if kind == "file" else os.environ.get(place, "")).split()
        if len(words) != 1 or not (words[0].isascii() and words[0].isprintable()):
            raise ValueError(f"token: expected a token and nothing else in {self.token}")
        return words[0]


def _process_user() -> str:
    """The name, or else the numeric id, as in a container whose user id is not in /etc/passwd."""
    try:
        return getpass.getuser()
    except (ImportError, KeyError, OSError):  # Python 3.13 raises OSError.
        if not hasattr(os, "getuid"):
            raise ValueError("user: this process has no user name. Pass this option, or set FSSPEC_CADASTRE_USER") from None
        return str(os.getuid())


def _host_groups(user: str) -> list[str]:
    """The groups of a user on this host, or those of the process if the name is empty."""
    try:
        import grp
        import pwd
        ids = os.getgrouplist(user, pwd.getpwnam(user).pw_gid) if user else [os.getegid(), *os.getgroups()]
    except (ImportError, KeyError):  # Windows, or a user whom the host does not know.
        return []
    names = []
    for group_id in dict.fromkeys(ids):
        name = str(group_id)
        with suppress(KeyError):
            name = grp.getgrgid(group_id).gr_name
        if name.isprintable() and "," not in name:
            names.append(name)
    return names[:_MAX_GROUPS]


def header_value(option: str, text: str) -> str:
    """Masters read headers as UTF-8, and http.client writes them as Latin-1."""
    if re.search(r"[\x00-\x1f\x7f\ud800-\udfff]", text):
        raise ValueError(f"{option}: expected text without control characters, got {text!r}")
    return text.encode().decode("latin-1")
