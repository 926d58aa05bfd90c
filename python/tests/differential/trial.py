"""Runs a sequence of mistakes through cadastre://, with its failures and other writers, and audits each call."""

import errno
import gc
import gzip
import io
import itertools
import posixpath
import threading
from asyncio import CancelledError
from collections import Counter
from contextlib import ExitStack
from typing import Any, Callable, Iterator, Optional
from unittest.mock import patch

import fsspec
import kernel
from cadastre_fsspec import CadastreFileSystem, NoAnswer
from cadastre_fsspec.runtime import workers
from cadastre_fsspec.cluster.masters import Masters
from fsspec.callbacks import Callback

from .audit import Audit, has_files
from .mistakes import WRITES, Attempt, Existing, Failure, OtherWriter, Step
from .stores import Bucket, Store
from .world import Snapshot, World

_FAILURES: dict[str, Callable[[], BaseException]] = {
    "OSError": lambda: OSError(errno.ENOSPC, "No space left on device"), "KeyboardInterrupt": KeyboardInterrupt,
    "SystemExit": lambda: SystemExit(143), "CancelledError": CancelledError, "GeneratorExit": GeneratorExit}
_BLOCK_BYTES = 6  # So that each transfer has several blocks.


class Trial:
    def __init__(self, store: Store, fs: CadastreFileSystem, mounts: list[str], counts: "Counter[str]") -> None:
        self._store, self._fs, self._counts = store, fs, counts
        self._world = World(store, fs, mounts)
        self._files: Snapshot = {}
        self._stale = False  # Whether a file was written without the cluster.
        self._abandoned = False  # Whether the cluster has created an entry whose id never reached its writer.

    def run(self, steps: list[Step]) -> Optional[str]:
        """Describes the first violation."""
        for step in steps:
            if isinstance(step, Existing):
                self._world.add(step)
        self._files = self._snapshot()
        for number, step in enumerate(steps):
            if isinstance(step, Attempt) and (violation := next(self._violations(step, f"{number:02}"), None)):
                return f"{violation}, in {step}"
        return None

    def _snapshot(self) -> Snapshot:
        return {place: node._replace(data=_unpacked(node.data)) for place, node in self._world.snapshot().items()}

    def _violations(self, attempt: Attempt, tag: str) -> Iterator[str]:
        if attempt.form == "contents" and not has_files(self._files, self._world.place(attempt.sources[0])):
            attempt = attempt._replace(event=None)  # The meaning of the trailing slash depends on when the directory appears.
        before, audit = self._files, Audit(self._world, attempt, self._files)
        fresh = (attempt.sync_interval != "1h" or not self._stale) and not self._abandoned
        must_succeed = fresh and not audit.has_conflict() and attempt.method != "touch"
        call = _Call(self._world, self._fs, attempt, audit, tag, self._snapshot)
        error = call.run(isinstance(self._store, Bucket))
        self._files = self._snapshot()
        self._stale |= attempt.method.startswith("get") or call.happened and isinstance(attempt.event, OtherWriter)
        self._abandoned |= call.abandoned
        self._counts["audited " + ("calls with an event" if call.happened else "refusals" if error else "successes")] += 1
        yield from call.violations
        yield from audit.after(self._files, not error, fresh)
        if error and not call.happened:
            if must_succeed or not issubclass(error[0], (OSError, ValueError, NotImplementedError)):
                yield f"needless failure: {error[1]}"
            if "same file" in error[1] or issubclass(error[0], ValueError):
                if fresh and self._files != before:
                    yield f"changed files before the refusal: {error[1]}"
        if not error and call.happened and isinstance(attempt.event, Failure) and attempt.event.kind != "OSError":
            yield "swallowed the interruption"


def _unpacked(data: bytes) -> bytes:
    try:
        return gzip.decompress(data)
    except (OSError, EOFError):
        return data


class _Call:
    """One attempt. Counts its steps, and makes its event happen at one of them."""

    def __init__(self, world: World, admin: CadastreFileSystem, attempt: Attempt, audit: Audit, tag: str,
                 snapshot: Callable[[], Snapshot]) -> None:
        self._world, self._attempt, self._audit, self._tag, self._snapshot = world, attempt, audit, tag, snapshot
        # Only on a disk does the user of this process own all files.
        self._restricted = not attempt.privileged and kernel.AVAILABLE and world.is_local
        self._options = admin.storage_options | {"sync_interval": attempt.sync_interval, "skip_instance_cache": True}
        self._options |= {"user": "root"} if self._restricted else {}
        self._fs = CadastreFileSystem(**self._options)
        self._fs.blocksize = _BLOCK_BYTES
        self._steps = itertools.count()
        self._thread = threading.local()
        self.happened = self.abandoned = False
        self.violations: list[str] = []

    def run(self, in_bucket: bool) -> Optional[tuple[type[BaseException], str]]:
        """The class and the text of the call's error. The error itself would keep the call's files from being collected."""
        error = None
        with ExitStack() as hooks:
            for method in ("get", "post"):
                hooks.enter_context(patch.object(Masters, method, self._in_steps(getattr(Masters, method))))
            if in_bucket:
                driver = fsspec.get_filesystem_class("s3")
                hooks.enter_context(patch.object(driver, "call_s3", self._in_steps(driver.call_s3)))
            if isinstance(self._attempt.event, OtherWriter):  # The audit must know exactly what that writer replaces.
                hooks.enter_context(patch.object(workers, "Thread", side_effect=RuntimeError("can't start new thread")))
            if self._restricted:
                hooks.enter_context(kernel.without_chown())
            try:
                self._write() if self._attempt.method in WRITES else self._transfer()
            except BaseException as raised:
                error = type(raised), repr(raised)
        gc.collect(1)
        return error

    def _in_steps(self, request: Callable[..., Any]) -> Callable[..., Any]:
        def send(sender: Any, name: str, *arguments: Any, **options: Any) -> Any:
            self._step(isinstance(sender, Masters))
            response = request(sender, name, *arguments, **options)
            try:
                self._step(isinstance(sender, Masters))
            except BaseException:
                self.abandoned |= name == "create"
                raise
            return response

        return send

    def _step(self, is_request: bool = False) -> None:
        if getattr(self._thread, "paused", False):
            return
        self._thread.paused = True
        try:
            self.violations += self._audit.during()
            if (event := self._attempt.event) and event.step == next(self._steps):
                self.happened = True
                if isinstance(event, Failure):
                    raise NoAnswer("no response") if is_request and event.kind == "OSError" else _FAILURES[event.kind]()
                data = f"other {self._tag}".encode()
                self._audit.other_writes(event.name, data, self._snapshot())
                self._world.write(event.name, data)
                if event.synced:
                    self._world.sync(event.name)
        finally:
            self._thread.paused = False

    def _transfer(self) -> None:
        attempt, step = self._attempt, self._step
        sources, targets = ([self._world.path(name) for name in names] for names in (attempt.sources, attempt.targets))
        method = getattr(self._fs, attempt.method)
        if not targets:
            method(sources[0], True)
            return

        class Blocks(Callback):
            def relative_update(self, inc: int = 1) -> None:
                step()

            def branched(self, *paths: Any, **options: Any) -> Any:
                return self

        options: dict[str, Any] = {"callback": Blocks()} if attempt.method[:3] in ("get", "put") else {}
        if not attempt.method.endswith("_file"):
            options["recursive"] = True
        source = sources if len(sources) > 1 else sources[0] + "/" * (attempt.form == "contents")
        method(source, targets if len(targets) > 1 else targets[0] + "/" * (attempt.form == "into"), **options)

    def _write(self) -> None:
        fs, method = self._fs, self._attempt.method
        with ExitStack() as block:
            if method == "transaction":
                block.enter_context(fs.transaction)
            for name in self._attempt.targets:
                path, text = self._world.path(name), "" if method == "touch" else f"new {self._tag} {name}"
                self._audit.program_writes(name, text.encode())
                if method == "touch":
                    fs.touch(path, truncate=False)
                elif method == "pipe":
                    fs.pipe(path, text.encode())
                elif method == "write_text":
                    fs.write_text(path, text)
                elif method == "mapper":
                    fs.get_mapper(posixpath.dirname(path))[posixpath.basename(path)] = text.encode()
                else:
                    self._write_in_block(path, text)

    def _write_in_block(self, path: str, text: str) -> None:
        fs, method = self._fs, self._attempt.method
        compression = "gzip" if method.endswith(" gzip") else None
        openers: dict[str, Callable[[], Any]] = {
            "fsspec.open": lambda: fsspec.open("cadastre://" + path, "wt", compression, **self._options),
            "TextIOWrapper": lambda: io.TextIOWrapper(fs.open(path, "wb")),
            "gzip.open": lambda: gzip.open(fs.open(path, "wb"), "wt")}
        binary = method in ("open", "transaction")
        with openers.get(method.split()[0], lambda: fs.open(path, "wb" if binary else "w", compression=compression))() as file:
            for start in range(0, len(text), _BLOCK_BYTES):
                block = text[start:start + _BLOCK_BYTES]
                self._step()
                file.write(block.encode() if binary else block)
                file.flush()
            # GzipFile leaves its file to a finalizer, which cannot raise an exception.
            self._thread.paused = method == "gzip.open"
