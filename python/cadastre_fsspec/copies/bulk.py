"""Runs the transfers of a call with many files: concurrently where their order cannot matter, and with progress.

Programs put a manifest last, so the last file is written only after all others have succeeded.
"""

import posixpath
import threading
from contextlib import ExitStack
from typing import Any, Callable, Iterable, Optional

from fsspec.callbacks import NoOpCallback

from ..cluster.namespace import Namespace
from ..paths import is_below, is_job_marker, parents
from ..runtime.calls import outside_call
from ..runtime.workers import await_turn, concurrently
from .batches import split, uploads
from .exclusions import ExcludedTargets
from .plans import LocalPath, Pairs

Transfer = Callable[[str, str, Any], None]  # Takes a source, its target, and the callback for that file.


def _ancestors(paths: Iterable[str]) -> set[str]:
    directories = {posixpath.dirname(path) for path in paths}
    return directories.union(*map(parents, directories))


def in_stages(pairs: Pairs) -> list[Pairs]:
    """A job's marker follows the other files. The last file stays last, unless it belongs to the job of a marker."""
    files, markers = ([pair for pair in pairs if is_job_marker(pair[1]) == wanted] for wanted in (False, True))
    if markers and not any(is_below(pairs[-1][1], posixpath.dirname(marker)) for _, marker in markers):
        markers.append(files.pop())
    return [files, markers]


class Progress:
    """Lets one thread at a time use the program's callback, which counts the files."""

    def __init__(self, callback: Any, total: int) -> None:
        self._callback = callback or NoOpCallback()
        self._lock = threading.Lock()
        self._callback.set_size(total)

    def run(self, transfer: Transfer, source: str, target: str) -> None:
        with ExitStack() as stack:
            with self._lock, outside_call():
                child = self._branch(source, target, stack)
            transfer(source, target, child)
        with self._lock, outside_call():
            self._callback.relative_update(1)

    def _branch(self, source: str, target: str, stack: ExitStack) -> Any:
        if hasattr(type(self._callback), "branched"):
            return stack.enter_context(self._callback.branched(source, target))
        options: dict[str, Any] = {}  # Old versions of fsspec add the child to the options.
        self._callback.branch(source, target, options)
        return options.get("callback")


class Transfers:
    """The pairs of one call, which `Plan` has checked. The end of the `with` block reports the excluded targets."""

    def __init__(self, namespace: Namespace, transfer: Transfer, progress: Progress, workers: int, batched: bool,
                 manifest: Optional[str] = None) -> None:
        """`manifest` is the last target, if the caller has chosen the order."""
        self._manifest = manifest
        self._namespace = namespace
        self._transfer = transfer
        self._progress = progress
        self._workers = workers
        self._batched = batched
        self._excluded = ExcludedTargets()

    def __enter__(self) -> "Transfers":
        return self

    def __exit__(self, kind: Optional[type[BaseException]], *details: object) -> None:
        if kind is None:
            self._excluded.report()

    def run_in_order(self, pairs: Pairs) -> None:
        self._each(pairs, self._transfer, 1)

    def run(self, pairs: Pairs, is_directory: Optional[Callable[[str], bool]] = None) -> None:
        """Directories come first."""
        directories = dict.fromkeys(pair for pair in pairs if is_directory and is_directory(pair[0]))
        files = [pair for pair in pairs if pair not in directories]
        above = _ancestors(target for _, target in pairs)
        if self._workers == 1 or any(target in above for _, target in files):  # The second of `a` and `a/b` must fail.
            self.run_in_order(pairs)
            return
        implied = self._implied(files) if directories else set()
        self._each([pair for pair in directories if pair[1] not in implied], self._transfer, 1)
        for stage in in_stages(files):
            self._files(stage)
        self._each([pair for pair in directories if pair[1] in implied], lambda *pair: None, 1)

    def _implied(self, files: Pairs) -> set[str]:
        """The directories that batches create."""
        in_bucket = self._namespace.mounts().is_in_bucket
        return _ancestors(target for _, target in files if self._batched and in_bucket(target))

    def _files(self, pairs: Pairs) -> None:
        if not self._batched or len(pairs) < 2:
            self._each(pairs, self._transfer, self._workers)
            return
        sources = {target: source for source, target in pairs}
        for targets in split(self._namespace, list(sources)):
            with uploads(self._namespace, targets):
                self._each([(sources[target], target) for target in targets], self._transfer, self._workers)

    def _each(self, pairs: Pairs, transfer: Transfer, workers: int) -> None:
        def run(pair: tuple[str, str]) -> None:
            if pair == pairs[-1] and not isinstance(pair[1], LocalPath):  # A download waits only before it is published.
                await_turn()
            if self._excluded.withholds(pair[0], pair[1] == self._manifest):
                return
            with self._excluded.collect(pair[0]):
                self._progress.run(transfer, *pair)

        concurrently(run, pairs, workers)
