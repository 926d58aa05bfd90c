"""Both sides of the protocol between the driver and a worker, which is a process with clients or a store.

A request is a line of four fields that are separated by tabs: client, operation, path and argument. The response has a line
`result TEXT` for each result, and then `done NANOSECONDS` or `failed MESSAGE`.
"""
import os
import signal
import subprocess
import sys
import time
import traceback
from contextlib import suppress
from pathlib import Path
from threading import Timer
from typing import Callable, Iterable, Optional


class Failure(Exception):
    """A worker has reported an error, or has exited."""


class Worker:
    """Starts its process on demand, and kills it when a request exceeds its time limit."""

    def __init__(self, command: list[str], log: Path) -> None:
        self._command, self._log = command, log
        self._process: Optional[subprocess.Popen[str]] = None

    def start(self) -> "subprocess.Popen[str]":
        if not self._process:
            with self._log.open("a") as log:
                self._process = subprocess.Popen(self._command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log,
                                                 text=True, start_new_session=True)
        return self._process

    def call(self, client: str, operation: str, path: str, argument: str, limit_seconds: float) -> tuple[float, list[str]]:
        """Returns the seconds that the worker has measured, and the results. Raises TimeoutError or Failure."""
        process, results, start = self.start(), [], time.monotonic()
        timer = Timer(limit_seconds, self.close)
        timer.start()
        try:
            with suppress(BrokenPipeError):
                print(client, operation, path, argument, sep="\t", file=process.stdin, flush=True)
            for line in process.stdout or []:
                kind, _, text = line.rstrip("\n").partition(" ")
                if kind == "result":
                    results.append(text)
                elif kind == "done":
                    return int(text) / 1e9, results
                elif kind == "failed":
                    raise Failure(f"{client}: {text}")
        finally:
            timer.cancel()
        self.close()
        if time.monotonic() - start >= limit_seconds:
            raise TimeoutError
        raise Failure(f"the worker of {client} has exited; see {self._log}")

    def close(self) -> None:
        process, self._process = self._process, None
        if process:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()


def serve(handle: Callable[[str, str, str, str], Iterable[object]]) -> None:
    """The reported time ends when `handle` returns, so it does not include a generator that formats the results."""
    for line in sys.stdin:
        try:
            start = time.perf_counter_ns()
            results = handle(*line.rstrip("\n").split("\t"))
            nanos = time.perf_counter_ns() - start
            sys.stdout.writelines(f"result {result}\n" for result in results)
            print("done", nanos, flush=True)
        except Exception as error:
            traceback.print_exc()
            print("failed", repr(error), flush=True)
