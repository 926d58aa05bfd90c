"""Runs a sequence in two new directories of one store: with the store's driver in one, and through cadastre:// in the other."""

import posixpath
import uuid
from collections import Counter
from contextlib import suppress
from typing import Any, Callable, Optional

from cadastre_fsspec import CadastreFileSystem

from .differences import SAME_FILE, intended_difference
from .sequence import Argument, Call, File, OutsideChange, Step
from .stores import Bucket, Store, Tree, ancestors

_CHANGES = ("pipe_file", "touch", "mkdir", "makedirs", "rm", "rm_file", "rmdir", "copy", "mv")
_ALWAYS_CURRENT = ("cat_file", "ls", "find", "glob", "du")  # The others may use the status of an object from a recent listing.


class Comparison:
    def __init__(self, store: Store, fs: CadastreFileSystem, mounts: list[str], counts: "Counter[str]") -> None:
        name = uuid.uuid4().hex
        self._store, self._fs, self._counts = store, fs, counts
        self._bare, self._mounted = f"{store.root}/{name}/bare", f"{store.root}/{name}/mounted"
        self._first, self._second = (f"{mount}/{name}/mounted" for mount in mounts[:2])
        self._tree: Tree = {}
        self._outdated: list[str] = []

    def run(self, steps: list[Step]) -> Optional[str]:
        """Describes the first difference."""
        files = [step for step in steps if isinstance(step, File)]
        for root in (self._bare, self._mounted):
            for file in files:
                self._store.add(root, file)
        self._tree = self._store.tree(self._bare)
        for step in steps:
            if isinstance(step, OutsideChange):
                self._change_outside(step)
            if isinstance(step, Call) and self._tree and (difference := self._compare_call(step)):
                return difference
        return self._compare_contents()

    def _change_outside(self, change: OutsideChange) -> None:
        """Leaves out a change that would need another kind of entry to go first, or that would empty a directory."""
        kind, directory = self._tree.get(change.path), posixpath.dirname(change.path)
        has_sibling = any(posixpath.dirname(path) == directory for path in self._tree.keys() - {change.path})
        if (kind not in (None, "file") or any(self._tree.get(each, "directory") != "directory" for each in ancestors(change.path))
                or change.data is None and not (kind and has_sibling)):
            return
        for root in (self._bare, self._mounted):
            if change.data is None:
                self._store.driver.rm_file(f"{root}/{change.path}")
            else:
                self._store.add(root, File(change.path, change.data, ""))
        self._counts["outside changes"] += 1
        self._tree = self._store.tree(self._bare)
        self._outdated += [change.path] if kind and isinstance(self._store, Bucket) else []

    def _compare_call(self, call: Call) -> Optional[str]:
        while self._outdated and call.method not in _ALWAYS_CURRENT:  # As a user of s3fs must.
            self._fs.invalidate_cache(f"{self._first}/{self._outdated.pop()}")
        paths = [_within(self._first, path) for path in call.paths]
        if call.second_mount:
            paths[-1] = _within(self._second, call.paths[-1])
        if reason := intended_difference(call, self._tree, isinstance(self._store, Bucket)):
            self._counts[f"not compared: {reason}"] += 1
            if reason == SAME_FILE:  # It must change nothing, which the final contents show.
                _outcome(self._call_cadastre, call, paths, self._first)
            return None
        expected = _outcome(self._store.call, call, [_within(self._bare, path) for path in call.paths], self._bare)
        actual = _outcome(self._call_cadastre, call, paths, self._first)
        self._counts["equal errors" if isinstance(expected, Exception) else "equal results"] += 1
        if not _agree(expected, actual):
            return f"{call}: the store gives {expected!r}, Cadastre gives {actual!r}"
        if call.method in _CHANGES:
            before, self._tree = self._tree, self._store.tree(self._bare)
            if isinstance(self._store, Bucket):
                self._remove_emptied_directories(before)
        return None

    def _call_cadastre(self, method: str, *paths: Argument, **options: Any) -> Any:
        return getattr(self._fs, method)(*paths, **options)

    def _remove_emptied_directories(self, before: Tree) -> None:
        """In a bare bucket, a directory vanishes with its last file."""
        for path in sorted(before.keys() - self._tree.keys(), reverse=True):
            if before[path] == "directory":
                with suppress(OSError):  # The final contents show a directory that has stayed.
                    self._fs.rmdir(f"{self._first}/{path}")

    def _compare_contents(self) -> Optional[str]:
        expected, actual = self._contents(self._bare, self._tree), self._contents(self._mounted, self._store.tree(self._mounted))
        if expected != actual:
            return f"only the bare store has {sorted(expected - actual)}, only the mounted one has {sorted(actual - expected)}"
        listed = {posixpath.relpath(name, self._first) for name in self._fs.find(self._first, withdirs=True)} - {"."}
        if listed != set(self._tree):
            return f"the namespace lacks {sorted(set(self._tree) - listed)}, and has the surplus {sorted(listed - set(self._tree))}"
        return None

    def _contents(self, root: str, tree: Tree) -> set[tuple[str, str, Any]]:
        return {(path, kind, self._store.content(f"{root}/{path}") if kind in ("file", "link") else None)
                for path, kind in tree.items()}


def _within(root: str, path: Argument) -> Argument:
    return [f"{root}/{each}" for each in path] if isinstance(path, list) else f"{root}/{path}"


def _outcome(run: Callable[..., Any], call: Call, paths: list[Argument], root: str) -> Any:
    try:
        result = run(call.method, *paths, **call.options)
    except Exception as error:
        return error
    return None if call.method in _CHANGES else _portable(result, root)


def _portable(result: Any, root: str) -> Any:
    """What fsspec specifies of a result: names, types and the sizes of files, in no order."""
    if isinstance(result, str):
        return posixpath.relpath(result, root)
    if isinstance(result, list):
        return sorted(_portable(each, root) for each in result)
    if isinstance(result, dict) and "type" in result:
        kind = result["type"].replace("other", "file")  # The local driver lists a link as `other`, but its `info` says `file`.
        return _portable(result["name"], root), kind, 0 if kind == "directory" else result["size"]
    if isinstance(result, dict):
        return {_portable(name, root): _portable(value, root) for name, value in result.items()}
    return result


def _agree(expected: Any, actual: Any) -> bool:
    """The drivers disagree about most classes of errors, but programs rely on those for a missing and an existing file."""
    for relied_on in (FileNotFoundError, FileExistsError):
        if isinstance(expected, relied_on):
            return isinstance(actual, (relied_on, NotADirectoryError, IsADirectoryError))
    return isinstance(actual, (OSError, ValueError)) if isinstance(expected, Exception) else bool(expected == actual)
