"""Decides whether a path with `*`, `?` or `[` is a name or a pattern, and where a pattern can match."""

import os
import re
from fnmatch import fnmatchcase
from glob import has_magic
from typing import Any, Callable, Collection, Optional, Sequence

from fsspec import AbstractFileSystem

from .paths import Paths, as_list, exact_destination, normalize

_ONE_CHARACTER = re.compile(r"\[[^*?[\]!]]")  # Such as [1]. It does not match [*], which is how glob.escape writes a star.
_PLAIN_SET = re.compile(r"\[\w[\w-]*]")  # Versions of fsspec disagree about other sets, such as [!a] and [^a].


class _OnlyB(AbstractFileSystem):
    """Has the one file b, to show how the installed fsspec reads a pattern."""

    def find(self, *args: Any, **kwargs: Any) -> dict[str, dict[str, str]]:
        return {"/b": {"type": "file"}}


def checked_pattern(pattern: str) -> str:
    """Old versions of fsspec read [!a] as "! or a", and so would match exactly what the pattern excludes."""
    if re.search(r"\[![^/]+]", pattern) and not _OnlyB().glob("/[!a]"):
        raise ValueError(f"{pattern}: this version of fsspec does not support [!...] in patterns. Upgrade fsspec")
    return pattern


def directory_steps(pattern: str, root: str) -> list[str]:
    """The patterns for the directories on the way from `root` to each match, as far as they are certain."""
    steps = []
    for name in pattern.removeprefix(root.rstrip("/") + "/").split("/")[:-1]:
        if "**" in name or name.count("[") != name.count("]"):
            break
        steps.append("*" if "[" in _PLAIN_SET.sub("", name) else name)
    # One recursive listing is cheaper than one for each directory.
    while "**" in pattern and steps and steps[-1] == "*":
        steps.pop()
    return steps


def name_prefix(pattern: str, root: str) -> str:
    """The text with which the entries of `root` must begin that lead to a match."""
    top = root.rstrip("/") + "/"
    return re.split(r"[*?[/]", pattern[len(top):])[0] if pattern.startswith(top) else ""


def prefix_pattern(root: str, prefix: str) -> str:
    """A pattern that matches at least the paths below `root` that begin with this text."""
    top = root.rstrip("/") + "/"
    return top + name_prefix(top + prefix, root) + "**"


def may_enter(directory: str, steps: Sequence[str]) -> bool:
    return not steps or fnmatchcase(directory.rpartition("/")[2], steps[0])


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
