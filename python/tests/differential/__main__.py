"""Runs a range of seeds, and prints a shortened sequence for each seed that shows a difference."""

import argparse
import os
import sys
import time
from collections import Counter
from typing import Callable, Optional

from cadastre_fsspec import CadastreFileSystem

from .comparison import Comparison
from .sequence import Step, generate
from .stores import open_store


def shorten(steps: list[Step], difference: str, run: Callable[[list[Step]], Optional[str]]) -> tuple[list[Step], str]:
    """Drops each step without which a difference remains."""
    for index in reversed(range(len(steps))):
        if remaining := run(shorter := steps[:index] + steps[index + 1:]):
            steps, difference = shorter, remaining
    return steps, difference


def main() -> int:
    parser = argparse.ArgumentParser("differential", description=__doc__)
    parser.add_argument("mounts", nargs=2, help="two writable mounts of one store")
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    parser.add_argument("--seeds", type=int, default=1, help="the number of seeds")
    parser.add_argument("--max-failures", type=int, default=3)
    arguments = parser.parse_args()
    fs = CadastreFileSystem(os.environ["CADASTRE_HTTP_MASTERS"], user="admin")
    store = open_store(fs.info(arguments.mounts[0])["storeUri"])
    counts: "Counter[str]" = Counter()
    start = time.monotonic()
    for seed in range(arguments.seed, arguments.seed + arguments.seeds):
        steps = generate(seed)
        counts["seeds"] += 1
        if difference := Comparison(store, fs, arguments.mounts, counts).run(steps):
            counts["failed seeds"] += 1
            steps, difference = shorten(steps, difference,
                                        lambda some: Comparison(store, fs, arguments.mounts, Counter()).run(some))
            print(f"FAILED seed {seed}: {difference}", *steps, sep="\n    ", flush=True)
            if counts["failed seeds"] == arguments.max_failures:
                break
    print(f"FIGURE {type(store).__name__}: {time.monotonic() - start:.0f} s", *(f"{n} {name}" for name, n in counts.most_common()),
          sep=", ")
    return 1 if counts["failed seeds"] else 0


sys.exit(main())
