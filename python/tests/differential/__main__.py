"""Runs a range of seeds, and prints a shortened sequence for each seed that shows a difference."""

import argparse
import os
import sys
import time
from collections import Counter
from typing import Any, Callable, Optional, Union

import fsspec
import kernel
from cadastre_fsspec import CadastreFileSystem

from . import mistakes, sequence
from .comparison import Comparison
from .stores import open_store
from .trial import Trial


def shorten(steps: list[Any], difference: str, run: Callable[[list[Any]], Optional[str]]) -> tuple[list[Any], str]:
    """Drops each step without which a difference remains."""
    for index in reversed(range(len(steps))):
        if remaining := run(shorter := steps[:index] + steps[index + 1:]):
            steps, difference = shorter, remaining
    return steps, difference


def main() -> int:
    parser = argparse.ArgumentParser("differential", description=__doc__)
    parser.add_argument("mounts", nargs=3, help="two writable mounts of one store, and one of a local directory")
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    parser.add_argument("--seeds", type=int, default=1, help="the number of seeds")
    parser.add_argument("--max-failures", type=int, default=3)
    arguments = parser.parse_args()
    if not kernel.AVAILABLE:
        print("SKIPPED: the checks of access to local files, which need root on Linux")
    fsspec.register_implementation("cadastre", CadastreFileSystem, clobber=True)
    fs = CadastreFileSystem(masters=os.environ["CADASTRE_HTTP_MASTERS"], user="admin")
    store = open_store(fs.info(arguments.mounts[0])["storeUri"])
    kinds: list[tuple[Callable[[int], list[Any]], Callable[..., Union[Comparison, Trial]]]] = [
        (sequence.generate, Comparison), (mistakes.generate, Trial)]
    counts: "Counter[str]" = Counter()
    start = time.monotonic()
    for seed in range(arguments.seed, arguments.seed + arguments.seeds):
        counts["seeds"] += 1
        for generate, runner in kinds:
            steps = generate(seed)
            if difference := runner(store, fs, arguments.mounts, counts).run(steps):
                counts["failed sequences"] += 1
                steps, difference = shorten(steps, difference,
                                            lambda some: runner(store, fs, arguments.mounts, Counter()).run(some))
                print(f"FAILED seed {seed}: {difference}", *steps, sep="\n    ", flush=True)
        if counts["failed sequences"] >= arguments.max_failures:
            break
    print(f"FIGURE {type(store).__name__}: {time.monotonic() - start:.0f} s", *(f"{n} {name}" for name, n in counts.most_common()),
          sep=", ")
    return 1 if counts["failed sequences"] else 0


sys.exit(main())
