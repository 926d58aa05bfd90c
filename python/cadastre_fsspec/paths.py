"""Paths and URLs of the namespace."""

import os
import posixpath
from typing import Callable, Union

from fsspec import AbstractFileSystem

PathLike = Union[str, "os.PathLike[str]"]
Paths = Union[PathLike, list[PathLike]]


def normalize(path: PathLike) -> str:
    """The absolute path that is named by a path, by `cadastre:///path`, or by `cadastre:/path` as Hadoop prints it."""
    return posixpath.normpath("/" + os.fspath(path).removeprefix("cadastre:").lstrip("/"))


def is_below(path: str, directory: str) -> bool:
    return path != directory and path.startswith(directory.rstrip("/") + "/")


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
