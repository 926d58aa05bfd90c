"""The random sequence of writes, copies and moves in which users make mistakes, and other programs and failures interfere.

A name is VIEW/PATH. The views `first` and `second` are two mounts of the store, and `disk` is the mount of a local directory.
The others are local paths: `local` is that directory, `own` is the store's, and `linked` leads to `own` through a symbolic link.
If the store is not local, `own` is `local`. Files and directories have different names, so no name changes its kind.
"""

import posixpath
import random
from typing import NamedTuple, Optional, Union

MOUNTED = ("first", "first", "first", "second", "disk")
LOCAL = ("local", "own", "linked")
WRITES = ("pipe", "write_text", "mapper", "open", "open text", "open gzip", "fsspec.open", "fsspec.open gzip", "TextIOWrapper",
          "gzip.open", "transaction", "touch")
FAILURES = ("OSError", "KeyboardInterrupt", "SystemExit", "CancelledError", "GeneratorExit")
_DIRECTORIES = ("d", "d/d", "e")
_FILES = ("a", "b")
_ATTEMPTS = 12


class Existing(NamedTuple):
    """A file or directory before the first call. A store ignores a trait that it does not have."""

    name: str
    trait: str
    other: str = ""  # What a link leads to.


class Failure(NamedTuple):
    """Is raised before or after a step of the call: a request, a block of a transfer, or a write of the program."""

    step: int
    kind: str


class OtherWriter(NamedTuple):
    """Writes a file directly in the store, at a step of the call."""

    step: int
    name: str
    synced: bool  # Whether the cluster learns of it immediately, as from an event.


class Attempt(NamedTuple):
    method: str
    sources: tuple[str, ...]
    targets: tuple[str, ...]
    form: str  # `exact`: a target for each source. `into`: the target is a directory. `contents`: the source ends with a slash.
    event: Union[Failure, OtherWriter, None] = None
    sync_interval: str = ""
    privileged: bool = True  # Whether the caller may give a file to any group.

    def roots(self) -> list[tuple[str, str]]:
        """Each source with its new name."""
        if self.form == "into":
            return [(source, f"{self.targets[0]}/{posixpath.basename(source)}") for source in self.sources]
        return list(zip(self.sources, self.targets))


Step = Union[Existing, Attempt]


def generate(seed: int) -> list[Step]:
    generator = _Generator(seed)
    return [*generator.existing(), *(generator.attempt() for _ in range(_ATTEMPTS))]


class _Generator:
    def __init__(self, seed: int) -> None:
        self._random = random.Random(seed)

    def existing(self) -> list[Existing]:
        """The directories come last, so that the files do not inherit their traits."""
        choice = self._random.choice
        files = sorted({f"{view}/{self._file()}" for view in ("first", "disk") for _ in range(10)})
        traits = ("", "", "private", "group", "group", "closed to group", "acl", "link", "hard link")
        directories = [f"{view}/{path}" for view in ("first", "disk") for path in (".", *_DIRECTORIES)]
        return [*(Existing(name, choice(traits), choice(files)) for name in files),
                *(Existing(name, choice(("default acl", "setgid"))) for name in directories if self._random.random() < 0.4)]

    def _file(self) -> str:
        return posixpath.join(self._random.choice(("", *_DIRECTORIES)), self._random.choice(_FILES))

    def _directory(self) -> str:
        return self._random.choice(_DIRECTORIES)

    def attempt(self) -> Attempt:
        attempt = self._random.choices([self._transfer, self._write, self._other], [6, 3, 1])[0]()
        return attempt._replace(event=self._event(attempt), sync_interval=self._random.choice(("", "", "1h")),
                                privileged=self._random.random() < 0.7)

    def _write(self) -> Attempt:
        method, view = self._random.choice(WRITES), self._random.choice(MOUNTED)
        paths = {self._file() for _ in range(2 if method == "transaction" else 1)}
        return Attempt(method, (), tuple(f"{view}/{path}" for path in sorted(paths)), "exact")

    def _other(self) -> Attempt:
        path = self._random.choice((self._file, self._directory))()
        return Attempt(self._random.choice(("ls", "ls", "rm")), (f"{self._random.choice(MOUNTED)}/{path}",), (), "exact")

    def _transfer(self) -> Attempt:
        choice = self._random.choice
        method = choice(("mv", "mv", "mv", "copy", "get", "put"))
        source_view, target_view = choice(LOCAL if method == "put" else MOUNTED), choice(LOCAL if method == "get" else MOUNTED)
        form, count = choice((("exact", 1), ("exact", 1), ("exact", 2), ("into", 1), ("into", 2), ("contents", 1)))
        # fsspec flattens the directories of a list, and only `mv` has an exact form for them.
        may_be_directory = form == "into" and count == 1 or method == "mv" and count == 2
        kinds = [self._directory if form == "contents" or may_be_directory and self._random.random() < 0.5 else self._file
                 for _ in range(count)]
        sources = [kind() for kind in kinds]
        same_place = self._random.random() < 0.2
        if form == "into":
            targets = [posixpath.dirname(sources[0]) if same_place else choice(("", "d", "e"))]
        else:
            targets = [source if same_place else kind() for source, kind in zip(sources, kinds)]
        if form == "exact" and count == 1 and method != "mv" and self._random.random() < 0.3:
            method = {"copy": "cp_file"}.get(method, method + "_file")
        return Attempt(method, tuple(f"{source_view}/{path}" for path in sources),
                       tuple(f"{target_view}/{path}".rstrip("/") for path in targets), form)

    def _event(self, attempt: Attempt) -> Optional[Union[Failure, OtherWriter]]:
        step = self._random.randrange(self._random.choice((8, 24, 60) if attempt.sources else (8, 16)))
        name = self._random.choice(attempt.sources * 2 + attempt.targets)
        if posixpath.basename(name) not in _FILES:
            name += "/" + self._random.choice((*_FILES, "c"))
        return self._random.choice((None, None, Failure(step, self._random.choice(FAILURES)),
                                    OtherWriter(self._random.choice((0, step, step)), name, self._random.random() < 0.5)))
