"""Measures one cell. The store's own client and Cadastre take turns, and their results are compared after each round."""
import posixpath
import time
from itertools import count
from statistics import median, median_low

from .cells import CHANGES, INTERFACES, Cell, Figures, Row
from .store import Store
from .tree import Tree
from .worker import Failure

FILE_BYTES = 1024
LONG_SECONDS = 30  # A first round that takes longer is not repeated.
UNIQUE = count()


class Trial:
    def __init__(self, cell: Cell, store: Store, tree: Tree, limit_seconds: float) -> None:
        self.cell, self.store, self.tree, self.limit_seconds = cell, store, tree, limit_seconds

    def measure(self, seconds: float) -> Row:
        """Runs rounds for so long. The first half of them is the warm-up."""
        row, start = Row(self.cell, self.tree.name), time.monotonic()
        rounds: list[tuple[Figures, Figures]] = []
        try:
            while not rounds or time.monotonic() - start < (seconds if len(rounds) > 1 else max(seconds, LONG_SECONDS)):
                sample = self.tree.samples[len(rounds) % len(self.tree.samples)]
                (own, expected), (cadastre, actual) = self._run(True, sample), self._run(False, sample)
                rounds.append((own, cadastre))
                row.results = max(len(expected), len(actual))
                if own.timed_out or cadastre.timed_out:
                    rounds = rounds[-1:]
                    break
                if actual != expected or not expected:
                    row.problem = (f"WRONG: only the store has {sorted(set(expected) - set(actual))[:3]} of {len(expected)}, "
                                   f"and only Cadastre {sorted(set(actual) - set(expected))[:3]} of {len(actual)}")
                    return row
        except Failure as failure:
            row.problem = f"FAILED: {failure}"
            return row
        row.own, row.cadastre = map(self._median, zip(*rounds[len(rounds) // 2:]))
        return row

    def _median(self, runs: tuple[Figures, ...]) -> Figures:
        counts = [run.requests for run in runs if run.requests is not None]
        return Figures(median(run.seconds for run in runs), median_low(counts) if counts else None, runs[-1].timed_out)

    def _run(self, is_own: bool, sample: str) -> tuple[Figures, list[str]]:
        operation, tree = self.cell.operation, self.tree
        root = self.store.uri if is_own or self.cell.interface == "gateway" else self.store.mount
        directory = posixpath.join(tree.name, tree.largest_directory).rstrip("/")
        if operation in CHANGES:
            return self._change(is_own, root, f"{directory}/new-{next(UNIQUE)}")
        path = {"status": f"{tree.name}/{sample}", "open": f"{tree.name}/{sample}", "list": directory,
                "absent": f"{directory}/absent-{next(UNIQUE)}"}.get(operation, tree.name)
        figures, results = self._call(is_own, f"{root}/{path}", tree.pattern if operation == "glob" else "")
        return figures, sorted(result.rpartition(f"{path}/")[2] for result in results)

    def _change(self, is_own: bool, root: str, file: str) -> tuple[Figures, list[str]]:
        """The results are the sizes that the store has afterwards at the file's two names."""
        operation, target = self.cell.operation, f"{file}-renamed"
        if operation != "create":
            self.store.call("write", file, str(FILE_BYTES))
            self.store.sync(file)
        try:
            figures, _ = self._call(is_own, f"{root}/{file}", f"{root}/{target}" if operation == "rename" else str(FILE_BYTES))
            return figures, self.store.call("size", file) + self.store.call("size", target)
        finally:
            for path in file, target:
                self.store.call("remove", path)
                self.store.sync(path)

    def _call(self, is_own: bool, path: str, argument: str) -> tuple[Figures, list[str]]:
        worker = self.store.worker(INTERFACES[self.cell.interface][0], is_own)
        client, before = self.cell.own_client() if is_own else self.cell.interface, self.store.requests()
        try:
            seconds, results = worker.call(client, self.cell.operation, path, argument, self.limit_seconds)
        except TimeoutError:
            return Figures(self.limit_seconds, timed_out=True), []
        return Figures(seconds, None if self.store.name == "disk" else self.store.requests() - before), results
