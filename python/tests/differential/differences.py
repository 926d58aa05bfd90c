"""The intended differences. Each has a row in the Python section of docs/clients/differences.md, under the same name."""

import posixpath
import re
from typing import Optional

from fsspec.utils import glob_translate

from .sequence import Call, is_pattern
from .stores import Tree, ancestors

SAME_FILE = "copy or move onto itself"


def intended_difference(call: Call, tree: Tree, bucket: bool) -> Optional[str]:
    """Why this call is not compared. Only the call and the bare store's tree decide that, never a result."""
    case = _Case(call, tree)
    rules = case.everywhere() | (case.in_bucket() if bucket else case.in_directories())
    return next((name for name, applies in rules.items() if applies), None)


class _Case:
    def __init__(self, call: Call, tree: Tree) -> None:
        self.call, self.tree, self.method = call, tree, call.method
        first = call.paths[0]
        self.is_list = isinstance(first, list)
        self.is_pattern = is_pattern(first)
        self.named = first if isinstance(first, list) else [first]
        self.sources = [path for path in tree if re.match(glob_translate(first), path)] if self.is_pattern else self.named
        self.subtree = [path for path in tree if any(_is_within(path, source) for source in self.sources)]
        self.kinds = {tree.get(source, "missing") for source in self.sources} or {"missing"}
        self.transfers = call.method in ("copy", "mv")
        self.recursive = call.options.get("recursive", False)
        self.destination = call.all_paths()[-1]
        self.targets = {source: self._target(source) for source in self.sources} if self.transfers else {}
        # The kind that the call gives to each path that it writes.
        self.written = {target + path.removeprefix(source): tree[path]
                        for source, target in self.targets.items() for path in tree if _is_within(path, source)}
        if call.method in ("pipe_file", "touch"):
            self.written = {self.destination: "file"}

    def _target(self, source: str) -> str:
        if self.is_pattern:
            common = posixpath.commonpath([posixpath.dirname(each) for each in self.sources])
            return posixpath.join(self.destination, source.removeprefix(common).lstrip("/"))
        if self.is_list or self.tree.get(self.destination) == "directory":
            return posixpath.join(self.destination, posixpath.basename(source))
        return self.destination

    def _is_below_file(self, path: str) -> bool:
        return any(self.tree.get(parent, "directory") != "directory" for parent in ancestors(path))

    def _flattens_onto_own_file(self) -> bool:
        """A recursive `copy` of a list puts all entries directly into the destination."""
        if not (self.method == "copy" and self.is_list and self.recursive):
            return False
        targets = [posixpath.join(self.destination, posixpath.basename(path)) for path in self.subtree]
        return any(self.tree[path] != "directory" and (targets.count(target) > 1 or target in self.subtree)
                   for path, target in zip(self.subtree, targets))

    def _has_brackets(self) -> bool:
        return not self.is_pattern and any("[" in path for path in self.named)

    def everywhere(self) -> dict[str, bool]:
        moves = self.method == "mv"
        return {
            SAME_FILE: bool(self.targets) and all(source == target for source, target in self.targets.items())
            or moves and self.call.paths[0] == self.destination,
            "overlapping paths": len(set(self.targets.values())) < len(self.targets) or self._flattens_onto_own_file()
            or any(_is_within(path, source) for path in self.written for source in self.targets)
            or self.is_list and self.method != "copy" and any(self.named[0] in ancestors(path) for path in self.named),
            "names with wildcards": self.method in ("cat", "copy") and self._has_brackets(),
        }

    def in_directories(self) -> dict[str, bool]:
        moves, removes = self.method == "mv", self.method in ("rm", "rm_file")
        has_link = any(self.tree[path] == "link" for path in self.subtree)
        return {
            "lists and patterns": (moves or removes) and self.is_pattern or moves and self.is_list,
            "missing paths": self.is_list and "missing" in self.kinds and not (self.method == "copy" and self.recursive),
            "directories without `recursive`": removes and not self.recursive and "directory" in self.kinds
            and (self.is_list or self.subtree == self.sources),
            "existing destinations": moves and any(path in self.tree for path in set(self.targets.values()) - {self.destination}),
            "symbolic links": not moves and any(self.tree.get(path) == "link" for path in self.written)
            or has_link and (self.call.options.get("total", False) or moves and self.call.second_mount),
        }

    def in_bucket(self) -> dict[str, bool]:
        moves, removes = self.method == "mv", self.method in ("rm", "rm_file")
        return {
            "names with wildcards": self.method in ("cat", "copy", "rm", "mv") and self._has_brackets(),
            "lists and patterns": "directory" in self.kinds and (
                self.transfers and self.is_list or moves and self.is_pattern and len(self.sources) == 1),
            "missing paths": "missing" in self.kinds and (
                self.transfers and self.is_list or removes and self.kinds == {"missing"} and self.is_list == self.recursive),
            "directories without `recursive`": (moves or removes) and not self.recursive and "directory" in self.kinds,
            "directories in a bucket": self.method in ("mkdir", "makedirs", "rmdir")
            or self.method == "head" and "directory" in self.kinds or any(
                self._is_below_file(path) or (self.tree.get(path, kind) == "directory") != (kind == "directory")
                for path, kind in self.written.items()),
            "patterns that match the destination": moves and self.is_pattern and any(
                re.match(glob_translate(self.named[0]), each) for path in self.written for each in (path, *ancestors(path))),
            "calls that fail midway": self.transfers and "archived" in map(self.tree.get, self.subtree) and (
                len(self.subtree) > 1 or any(parent not in self.tree for path in self.written for parent in ancestors(path))),
        }


def _is_within(path: str, directory: str) -> bool:
    return path == directory or path.startswith(directory + "/")
