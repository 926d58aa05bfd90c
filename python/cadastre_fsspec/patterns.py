"""Decides whether a path with `*`, `?` or `[` is a name or a pattern, and translates patterns for the cluster."""

import os
import re
from glob import escape, has_magic
from typing import Any, Callable, Collection, Optional

from fsspec import AbstractFileSystem

from .paths import Paths, as_list, exact_destination, normalize

_ONE_CHARACTER = re.compile(r"\[[^*?[\]!]]")  # Such as [1]. It does not match [*], which is how glob.escape writes a star.
_TOKEN = re.compile(r"\[!?[^]]+]|.", re.DOTALL)
_PLAIN_SET = re.compile(r"\[!?(\w-\w|\w)+]")  # Versions of fsspec disagree about other sets, such as [^a].
MAX_SPELLED_DEPTH = 200  # A pattern for a greater depth selects whole subtrees, which keeps it short.


class _OnlyB(AbstractFileSystem):
    """Has the one file b, to show how the installed fsspec reads a pattern."""

    def find(self, *args: Any, **kwargs: Any) -> dict[str, dict[str, str]]:
        return {"/b": {"type": "file"}}


def checked_pattern(pattern: str) -> str:
    """Old versions of fsspec read [!a] as "! or a", and so would match exactly what the pattern excludes."""
    if re.search(r"\[![^/]+]", pattern) and not _OnlyB().glob("/[!a]"):
        raise ValueError(f"{pattern}: this version of fsspec does not support [!...] in patterns. Upgrade fsspec")
    return pattern


def listing_pattern(relative: str, maxdepth: Optional[int]) -> str:
    """Translates one of fsspec's patterns into one of the cluster that selects at least the same paths, down to `maxdepth`."""
    names = []
    for name in relative.split("/"):
        is_open_ended = "**" in name or name.count("[") > name.count("]")  # In old versions of fsspec, a set can hold a slash.
        if name != "**":
            names.append(_listing_name(name.partition("**")[0] + "*" if "**" in name else name))
        if is_open_ended:
            below = ["**"] if maxdepth is None or maxdepth > MAX_SPELLED_DEPTH else ["*"] * maxdepth
            return "/".join((names + below)[:maxdepth])
    return "/".join(names[:maxdepth])


def _listing_name(name: str) -> str:
    parts = []
    for token in _TOKEN.findall(name):
        if token in ("*", "?") or _PLAIN_SET.fullmatch(token) and all(low <= high for low, high in re.findall("(.)-(.)", token)):
            parts.append(token)
        elif token.startswith("[") and token not in ("[*]", "[?]", "[[]"):
            return "".join(parts if parts[-1:] == ["*"] else [*parts, "*"])
        else:
            parts.append(re.sub(r"[*?[\\{},]", r"\\\g<0>", token[1] if token.startswith("[") else token))
    return "".join(parts) or "*"


def prefix_pattern(prefix: str) -> str:
    """One of fsspec's patterns that matches at least the relative paths that begin with this text."""
    return escape(prefix.partition("/")[0]) + "**"


def is_pattern(fs: AbstractFileSystem, path: str) -> bool:
    """A name that exists is taken literally."""
    return has_magic(path) and not fs.exists(path)


def is_name_with_wildcards(fs: AbstractFileSystem, path: str) -> bool:
    return has_magic(path) and not is_pattern(fs, path)


def is_pattern_to_remove(fs: AbstractFileSystem, path: str, also_removed: Collection[str] = ()) -> bool:
    """For `rm` and `mv`. They make the name vanish, and a repeated call must not then match other files."""
    if not has_magic(_ONE_CHARACTER.sub("", path)):
        return False
    if is_pattern(fs, path):
        return True
    try:
        others = [match for match in fs.glob(path) if match != path and match not in also_removed]
    except (ValueError, re.error):  # It is not a valid pattern.
        return False
    if others:
        raise ValueError(f"{path} is both a name and a pattern that matches {others[0]}. Nothing was changed. "
                         "For the name, use rm_file(path), rm(glob.escape(path)) or mv([path], [destination])")
    return False


def expand_to_remove(fs: AbstractFileSystem, paths: Paths) -> list[str]:
    """Replaces each pattern with its matches. A pattern without matches stays, as a name that does not exist."""
    named = dict.fromkeys(as_list(paths))
    return [match for path in named for match in (is_pattern_to_remove(fs, path, named) and fs.glob(path) or [path])]


def pair_literally(fs: AbstractFileSystem, source: Paths, destination: Paths, is_directory: Callable[[str], bool],
                   recursive: bool, maxdepth: Optional[int]) -> tuple[Paths, Paths]:
    """The arguments for fsspec's `copy` and `get`, which would choose the destinations of such a name as for a pattern."""
    if not isinstance(source, (str, os.PathLike)) or not isinstance(destination, (str, os.PathLike)):
        return source, destination
    if not is_name_with_wildcards(fs, top := normalize(source)):
        return source, destination
    target = exact_destination(fs, source, destination, is_directory)
    sources = [path for path in fs.expand_path(top, recursive, maxdepth) if recursive and maxdepth is None or not fs.isdir(path)]
    return sources, [target + path.removeprefix(top) for path in sources]
