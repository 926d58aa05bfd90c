"""Draws a tree, and the paths that the operations use, from a seed."""
import posixpath
from collections import Counter
from random import Random

SHAPES = ["flat", "deep", "skewed"]
MIN_ENTRIES = 10
MAX_DEPTH = 20
DESCENT_PROBABILITY = 0.8  # In a deep tree, that a directory is inside the previous one.
SKEW = 8  # The first of n directories gets the share n ** (-1 / SKEW) of the entries.
SAMPLES, MAX_SAMPLE_BYTES = 16, 4096


class Tree:
    """Has `entries` files and directories. Paths are relative, and the root is the empty path.

    Each directory has a file below it, so that a bucket needs no markers. Only the samples have contents.
    """

    def __init__(self, shape: str, entries: int, seed: int) -> None:
        self.shape, self.entries, self.name = shape, entries, f"{shape}-{entries}"
        self._random = random = Random(f"{self.name}-{seed}")
        self.directories = [""]
        for _ in range({"flat": 0, "deep": max(4, entries // 10), "skewed": max(2, entries // 100)}[shape]):
            self.directories.append(posixpath.join(self._parent(), self._name(len(self.directories))))
        random.shuffle(self.directories)
        parents = self.directories + [self._pick() for _ in range(entries + 1 - 2 * len(self.directories))]
        self.files = {posixpath.join(parent, self._name(number) + ".parquet"): 0 for number, parent in enumerate(parents)}
        self.largest_directory = Counter(parents).most_common(1)[0][0]
        self.samples = random.sample(list(self.files), min(SAMPLES, len(self.files)))
        self.files |= {path: random.randint(1, MAX_SAMPLE_BYTES) for path in self.samples}
        *above, name = self.samples[0].split("/")
        self.pattern = posixpath.join(*(random.choice([each, "*"]) for each in above), "*" + name[-len("0.parquet"):])

    def _name(self, number: int) -> str:
        return f"{self._random.getrandbits(24):06x}-{number:x}"

    def _pick(self) -> str:
        return self.directories[int(len(self.directories) * self._random.random() ** (SKEW if self.shape == "skewed" else 1))]

    def _parent(self) -> str:
        descends = self.shape == "deep" and self._random.random() < DESCENT_PROBABILITY
        parent = self.directories[-1] if descends else self._pick()
        while parent.count("/") + 1 >= MAX_DEPTH:
            parent = self._pick()
        return parent
