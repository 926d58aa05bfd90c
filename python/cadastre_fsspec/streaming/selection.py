"""Which names the source for Spark takes. It follows Spark's file source, and warns once of each kind of difference."""

import logging
import re
from typing import Optional

from .hadoop_glob import HadoopGlob

_LOG = logging.getLogger("cadastre_fsspec")
_SUMMARIES = ("_metadata", "_common_metadata")  # Spark looks for Parquet's summary files, and so also enters such directories.


class Notices:
    """Logs the first warning of each kind."""

    def __init__(self) -> None:
        self._kinds: set[str] = set()

    def warn(self, kind: str, text: str) -> None:
        if kind not in self._kinds:
            self._kinds.add(kind)
            _LOG.warning("cadastre-files: %s", text)


class Selection:
    """`recursive` and `empty` are None if the user has not set their options. Such files are then taken, unlike in Spark."""

    def __init__(self, directory: str, pattern: str, notices: Notices, recursive: Optional[bool], empty: Optional[bool],
                 ignores_links: bool) -> None:
        self._directory = directory
        try:
            self._glob = HadoopGlob(pattern)
        except ValueError as error:
            raise ValueError(f"pathGlobFilter: {pattern!r} {error}") from None
        self._notices = notices
        self._recursive = recursive
        self._empty = empty
        self._ignores_links = ignores_links

    def takes(self, path: str) -> bool:
        *directories, name = self._names(path)
        if _is_hidden(name) or not self._glob.matches(name):
            return False
        if any(_is_hidden(each) and (self._recursive is None or not each.startswith(_SUMMARIES)) for each in directories):
            return False
        return self._recursive is not False or not _needs_recursion(directories)

    def takes_finished(self, path: str, size: int) -> bool:
        """The last decision about a file whose name is taken."""
        if size == 0 and self._empty is False:
            return False
        if size == 0 and self._empty is None:
            self._notices.warn("empty", f"{path} is empty, and gets a row. Spark's file source skips empty files. "
                                        "Set includeEmpty to false for the same result, or to true to keep such rows")
        if self._recursive is None and _needs_recursion(self._names(path)[:-1]):
            self._notices.warn("recursive", f"{path} gets a row. By default, Spark's file source enters only partitions such as "
                                            "day=1. Set recursiveFileLookup to false for the same result, or to true to keep "
                                            "such rows")
        return True

    def _names(self, path: str) -> list[str]:
        return path[len(self._directory):].strip("/").split("/")

    def advice_on_wildcards(self) -> str:
        """Empty unless Spark would take the directory for a pattern."""
        if not re.search(r"[*?\[{\\]", self._directory):
            return ""
        return ("The stream does not expand wildcards in its path. Pass a directory, and select files with pathGlobFilter or a "
                "filter on the column path")

    def warn_of_options(self) -> None:
        if advice := self.advice_on_wildcards():
            self._notices.warn("path", f"{self._directory} is read as the name of one directory. {advice}")
        if self._glob.difference:
            self._notices.warn("pattern", f"pathGlobFilter {self._glob.difference}")

    def check_link(self, path: str) -> None:
        """Spark's file source follows a link, but a feed does not report the changes of its target."""
        if not self._ignores_links and not any(map(_is_hidden, self._names(path))):
            raise OSError(f"{path} is a symbolic link, whose files the stream would miss. Set ignoreLinks to true, and stream "
                          "the directory of its target or use a hard link")


def _is_hidden(name: str) -> bool:
    """_day=1 is a partition."""
    return name.startswith(".") or name.endswith("._COPYING_") or (name.startswith("_") and "=" not in name)


def _needs_recursion(directories: list[str]) -> bool:
    """Without recursiveFileLookup, Spark reads the directory's own files, or those that have a partition anywhere in their path."""
    return bool(directories) and not any("=" in name for name in directories)
