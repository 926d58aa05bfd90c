"""Uploads and deletes many files of a bucket with one call to the cluster for each batch.

The cluster accepts a batch whole or not at all. After a refusal each file takes its own call, and so gets its own error.
"""

import posixpath
from contextlib import contextmanager, suppress
from typing import Iterator, Sequence

from ..cluster.namespace import Entry, Namespace, in_batches
from ..errors import NoAnswer, is_partly_done
from ..files.writing import BATCH, Draft
from ..runtime.workers import concurrently

_MIN_FILES = 2
_MAX_DIRECTORIES = 50  # The cluster syncs them one after another, if they are due.


def split(namespace: Namespace, paths: Sequence[str]) -> Iterator[list[str]]:
    """Cuts a list into runs that are each in one mount, and small enough for a batch."""
    mounts = namespace.mounts()
    for part in in_batches(paths):
        run: list[str] = []
        directories: set[str] = set()
        for path in part:
            directories.add(posixpath.dirname(path))
            if run and (len(directories) > _MAX_DIRECTORIES or mounts.point(path) != mounts.point(run[0])):
                yield run
                run, directories = [], {posixpath.dirname(path)}
            run.append(path)
        yield run


class _BatchedDraft(Draft):
    """An object whose upload began with its batch, and that the batch will record."""

    def __init__(self, namespace: Namespace, path: str, uri: str) -> None:
        super().__init__(namespace, path, {"id": 0, "storeUri": uri}, path, False, None)
        self.uploaded = False

    def publish(self) -> None:
        self.uploaded = True

    def publish_alone(self) -> None:
        super().publish()


@contextmanager
def uploads(namespace: Namespace, paths: list[str]) -> Iterator[None]:
    """The running call's writers get drafts for these paths of one mount. The objects are recorded when the block ends."""
    with namespace.calls.one() as call:
        call.values.pop("mounts", None)  # A long call must notice a remount, and new options.
        drafts = _begin(namespace, paths)
        unused = call.values[BATCH] = dict(drafts)
        try:
            yield
        finally:
            del call.values[BATCH]
            uploaded = [path for path, draft in drafts.items() if draft.uploaded]
            try:
                if uploaded and namespace.try_batch("complete", uploaded) is None:
                    concurrently(lambda path: drafts[path].publish_alone(), uploaded)
            finally:
                concurrently(Draft.abort, list(unused.values()))


def _begin(namespace: Namespace, paths: list[str]) -> dict[str, _BatchedDraft]:
    mounts = namespace.mounts()
    if len(paths) < _MIN_FILES or not mounts.is_in_bucket(paths[0]) or not (begun := namespace.try_batch("create", paths)):
        return {}
    drafts = {path: _BatchedDraft(namespace, path, mounts.uri(path)) for path in paths}
    if any(draft.uri == begun["storeUri"] for draft in drafts.values()):
        return drafts
    concurrently(Draft.abort, list(drafts.values()))  # The mount has changed.
    return {}


def delete_files(namespace: Namespace, paths: Sequence[str], workers: int) -> set[str]:
    """Deletes those of the paths that batches can, and returns them."""
    if len(paths) < _MIN_FILES or workers == 1:
        return set()
    with namespace.calls.one():
        # The delete syncs their directories, and compares each file with the store.
        known = namespace.statuses(list(filter(namespace.mounts().is_in_bucket, paths)), sync=False)
        files = {path: entry for path, entry in sorted(known.items())
                 if entry and entry["type"] == "file" and not entry["incomplete"]}
        return {path for run in split(namespace, list(files))
                if len(run) >= _MIN_FILES and _delete_batch(namespace, [files[path] for path in run], workers) for path in run}


def _delete_batch(namespace: Namespace, files: list[Entry], workers: int) -> bool:
    def delete_if_left(file: Entry) -> None:
        with suppress(FileNotFoundError):
            namespace.delete_version(file)

    try:
        return namespace.try_batch("delete", [file["name"] for file in files]) is not None
    except NoAnswer as error:
        if not is_partly_done(error):
            raise
    concurrently(delete_if_left, files, workers)  # A file that the store has kept gets its own error.
    return True
