"""The random sequence of one seed. Its paths are relative, so it can run in any directory, and without any of its steps."""

import posixpath
import random
from typing import Any, NamedTuple, Optional, Union

Argument = Union[str, list[str]]
_DIRECTORIES = ["", "", "d/", "d/", "d/d/", "d/e/", "e/", "k=a b/"]
_FILES = ["a", "b.csv", "r1.csv", "r[1].csv", "ü%41+"]
_PATTERNS = ["*", "*.csv", "?", "[a-d]*", "*/a", "**/*.csv"]
_CALLS = 14


class File(NamedTuple):
    """Is in the store before the first call. A store ignores a trait that it does not have."""

    path: str
    data: bytes
    trait: str


class Call(NamedTuple):
    method: str
    paths: tuple[Argument, ...]
    options: dict[str, Any]
    second_mount: bool = False  # Whether the last path goes through another mount of the same store.

    def __str__(self) -> str:
        arguments = [*map(repr, self.paths), *(f"{name}={value!r}" for name, value in self.options.items())]
        return f"{self.method}({', '.join(arguments)})" + ("  # to the second mount" if self.second_mount else "")

    def all_paths(self) -> list[str]:
        return [path for argument in self.paths for path in (argument if isinstance(argument, list) else [argument])]


class OutsideChange(NamedTuple):
    """Another program writes a file between two calls, or deletes it if there is no data."""

    path: str
    data: Optional[bytes]


Step = Union[File, Call, OutsideChange]


def is_pattern(argument: Argument) -> bool:
    return isinstance(argument, str) and ("*" in argument or "?" in argument)


def generate(seed: int) -> list[Step]:
    """Files, and then calls and outside changes. The cluster has loaded only what earlier calls of the sequence have touched."""
    generator = _Generator(seed)
    steps: list[Step] = [*generator.files()]
    for _ in range(_CALLS):
        steps += [*generator.outside_changes(), generator.call()]
    return steps


class _Generator:
    def __init__(self, seed: int) -> None:
        self._random = random.Random(seed)
        self._used: list[str] = []

    def files(self) -> list[File]:
        paths = {self._new_file() for _ in range(8)}
        return [File(path, self._data(), self._random.choice(["private", "link", "archived", *[""] * 7])) for path in sorted(paths)]

    def outside_changes(self) -> list[OutsideChange]:
        paths = [self._random.choice([self._file, self._file, self._new_file])() for _ in range(self._random.choice([0, 0, 1, 2]))]
        return [OutsideChange(path, self._data() if self._random.random() < 0.7 else None) for path in paths]

    def _data(self) -> bytes:
        """Has few sizes, so that a size does not identify a file."""
        return self._random.randbytes(self._random.choice([0, 3, 3, 3, 5, 5])).hex().encode()

    def _new_file(self) -> str:
        self._used.append(self._random.choice(_DIRECTORIES) + self._random.choice(_FILES))
        return self._used[-1]

    def _file(self) -> str:
        return self._random.choice(self._used)

    def _directory(self) -> str:
        return posixpath.dirname(self._file()) or self._random.choice(["d", "e", "new", "d/new"])

    def _below_file(self) -> str:
        return self._file() + "/a"

    def _pattern(self) -> str:
        return self._random.choice(["", "d/", "e/"]) + self._random.choice(_PATTERNS)

    def _path(self) -> str:
        """Mostly a file."""
        return self._random.choices([self._file, self._new_file, self._directory, self._below_file], [12, 4, 3, 1])[0]()

    def _flag(self) -> bool:
        return self._random.random() < 0.5

    def call(self) -> Call:
        return self._random.choices([self._read, self._list, self._write, self._remove, self._transfer], [3, 3, 3, 2, 4])[0]()

    def _read(self) -> Call:
        method = self._random.choice(["info", "exists", "isfile", "isdir", "cat_file", "cat_file", "cat", "head"])
        if method == "cat_file" and self._flag():
            start, end = self._random.choice([0, 1, -4]), self._random.choice([None, -1, 99])
            return Call(method, (self._path(),), {"start": start, "end": end})
        return Call(method, (self._pattern() if method == "cat" and self._flag() else self._path(),), {})

    def _list(self) -> Call:
        method = self._random.choice(["ls", "find", "glob", "du"])
        options: dict[str, Any] = {"total" if method == "du" else "detail": self._flag()}
        if method == "find":
            options |= {"withdirs": self._flag(), "maxdepth": self._random.choice([None, None, 1, 2])}
        path = self._pattern if method == "glob" else self._random.choice([self._directory, self._directory, self._path])
        return Call(method, (path(),), options)

    def _write(self) -> Call:
        method = self._random.choice(["pipe_file", "pipe_file", "pipe_file", "touch", "mkdir", "makedirs"])
        if method == "pipe_file":
            mode = self._random.choice(["overwrite", "overwrite", "create"])
            return Call(method, (self._path(),), {"value": self._data(), "mode": mode})
        path = self._path() if method == "touch" or self._flag() else self._directory()
        return Call(method, (path,), {"exist_ok": self._flag()} if method == "makedirs" else {})

    def _sources(self) -> Argument:
        if self._random.random() < 0.2:
            return sorted({self._file(), self._path()})
        return self._random.choices([self._path, self._directory, self._pattern], [5, 3, 1])[0]()

    def _remove(self) -> Call:
        method = self._random.choice(["rm", "rm", "rm", "rm", "rm_file", "rmdir"])
        if method == "rm":
            return Call(method, (self._sources(),), {"recursive": self._flag()})
        return Call(method, (self._directory() if method == "rmdir" else self._path(),), {})

    def _transfer(self) -> Call:
        source = self._sources()
        is_file = source in self._used
        destination = self._path() if is_file else self._random.choice([self._directory(), "e", "new", "new/deep"])
        if isinstance(source, str):  # Later calls must also reach what this call creates.
            self._used += [destination + path.removeprefix(source) for path in self._used if path.startswith(source + "/")]
        return Call(self._random.choice(["mv", "mv", "copy"]), (source, destination),
                    {"recursive": self._random.random() < (0.2 if is_file else 0.9)}, self._random.random() < 0.25)
