"""Selects the cells, measures them, and prints the table. bench/measurements/matrix starts the master, and has the options."""
import argparse
import shlex
import signal
import sys
from itertools import product
from pathlib import Path
from typing import Callable, Iterator

from .cells import HEADER, INTERFACES, OPERATIONS, STORES, Cell, Row
from .store import Store
from .tree import MIN_ENTRIES, SHAPES, Tree
from .trial import Trial

WARM_UP_ENTRIES = 100
WORST_CELLS = 10


def some_of(known: list[str]) -> Callable[[str], list[str]]:
    def names(text: str) -> list[str]:
        if not set(text.split(",")) <= set(known):
            raise argparse.ArgumentTypeError(f"choose from {','.join(known)}")
        return [name for name in known if name in text.split(",")]
    return names


def sizes(text: str) -> list[int]:
    numbers = [int(word) for word in text.split(",")]
    if min(numbers) < MIN_ENTRIES:
        raise argparse.ArgumentTypeError(f"a tree has at least {MIN_ENTRIES} entries")
    return numbers


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="matrix", usage="see scripts/bench matrix --help")
    for name, known in {"store": STORES, "interface": list(INTERFACES), "operation": OPERATIONS, "shape": SHAPES}.items():
        parser.add_argument(f"--{name}", type=some_of(known), default=known)
    parser.add_argument("--size", type=sizes, default=[10, 10_000, 1_000_000])
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--seconds", type=float, default=3)
    parser.add_argument("--warm-up", type=float, default=120)
    parser.add_argument("--limit", type=float, default=300)
    parser.add_argument("--java", type=shlex.split, required=True)
    parser.add_argument("--scratch", type=Path, required=True)
    return parser.parse_args()


def warm_up(store: Store, cells: list[Cell], options: argparse.Namespace) -> None:
    """Runs without the bucket's latency, and on a tree of another seed, so that the JVMs compile their code."""
    cells, tree = [cell for cell in cells if cell.interface != "command"], Tree("skewed", WARM_UP_ENTRIES, options.seed + 1)
    with store.holding(tree):
        for cell in cells:
            Trial(cell, store, tree, options.limit).measure(options.warm_up / len(cells))


def measure(cells: list[Cell], options: argparse.Namespace) -> Iterator[Row]:
    """All cells are of one store."""
    with Store(cells[0].store, options.java, options.scratch) as store:
        store.start(with_gateway=any(cell.interface == "gateway" for cell in cells))
        if options.warm_up:
            warm_up(store, cells, options)
        store.call("latency", argument="on")
        for size, shape in product(options.size, options.shape):
            tree = Tree(shape, size, options.seed)
            with store.holding(tree):
                yield from (Trial(cell, store, tree, options.limit).measure(options.seconds) for cell in cells)


def main() -> None:
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    options, rows = parse_options(), []
    cells = [cell for cell in map(Cell._make, product(options.store, options.interface, options.operation)) if cell.exists()]
    if not cells:
        sys.exit("The options select no cell. The gateway needs a bucket, and a command that opens or creates needs a disk.")
    print(f"The seed is {options.seed}. Speed is the own client's time divided by Cadastre's.\n\n{HEADER}", flush=True)
    for store in dict.fromkeys(cell.store for cell in cells):
        for row in measure([cell for cell in cells if cell.store == store], options):
            print(row, flush=True)
            rows.append(row)
    for title, of_commands in ("The worst commands, which include the start of a JVM:", True), ("The worst cells:", False):
        ranked = sorted((row for row in rows if (row.cell.interface == "command") == of_commands),
                        key=lambda row: (not row.problem, row.speed()))
        if ranked:
            print("", title, "", HEADER, *ranked[:WORST_CELLS], sep="\n")
    sys.exit(any(row.problem for row in rows))


if __name__ == "__main__":
    main()
