"""Paths and URLs of the namespace."""

import os
import posixpath
import re
from typing import Any, Callable, Iterable, Iterator, Union

from fsspec import AbstractFileSystem
from fsspec.utils import stringify_path

PathLike = Union[str, "os.PathLike[str]"]
Paths = Union[PathLike, list[PathLike]]
AnyPaths = Union[PathLike, Iterable[PathLike]]

_OWN_SCHEME = re.compile(r"(?i)^cadastre:")
_STORE_URL = re.compile(r"(?i)[a-z][a-z0-9+.-]*://|(file|hdfs|s3[an]?):/")


def normalize(path: PathLike) -> str:
    """The absolute path that is named by a path, by `cadastre:///path`, or by `cadastre:/path` as Hadoop prints it."""
    text: str = os.fspath(stringify_path(path))
    if not text.startswith("/"):
        text = _OWN_SCHEME.sub("", text)
        if _STORE_URL.match(text):
            raise ValueError(f"{text} is not a path in Cadastre. For a file in a store, give its path below "
                             "the store's mount point, such as /lake/file or cadastre:///lake/file")
    return posixpath.normpath("/" + text.lstrip("/"))


def as_paths(paths: Any) -> Any:
    """One path as a string, or a list for any other iterable, such as a set, a generator or a Series. Open files stay."""
    paths = _as_text(paths)
    return paths if isinstance(paths, (str, bytes)) or hasattr(paths, "write") else [_as_text(each) for each in paths]


def _as_text(path: Any) -> Any:
    # A UPath of a remote file is not an os.PathLike.
    return stringify_path(path) if isinstance(path, os.PathLike) or hasattr(path, "joinpath") else path


def as_list(paths: AnyPaths) -> list[str]:
    """Normalizes one path or many."""
    named = as_paths(paths)
    return [normalize(each) for each in (named if isinstance(named, list) else [named])]


def is_below(path: str, directory: str) -> bool:
    return path != directory and path.startswith(directory.rstrip("/") + "/")


def is_job_marker(path: str) -> bool:
    """Readers take this file for the end of a job's other files."""
    return posixpath.basename(path) == "_SUCCESS"


def parents(path: str) -> Iterator[str]:
    """From the nearest to the topmost."""
    while (parent := posixpath.dirname(path)) not in ("", path):
        yield (path := parent)


def topmost(paths: list[str]) -> list[str]:
    """The paths that are not below another one of them, sorted."""
    tops: list[str] = []
    for path in sorted(paths, key=lambda each: each.split("/")):
        if not (tops and is_below(path, tops[-1])):
            tops.append(path)
    return tops


def exact_destination(fs: AbstractFileSystem, source: PathLike, destination: PathLike, is_directory: Callable[[str], bool]) -> str:
    """The new path of one file or directory, by the rules of fsspec's `copy`."""
    target = os.fspath(destination)
    only_contents = os.fspath(source).endswith("/") and fs.isdir(source)
    if not only_contents and (target.endswith("/") or is_directory(target)):
        return posixpath.join(target, posixpath.basename(normalize(source)))
    return target
