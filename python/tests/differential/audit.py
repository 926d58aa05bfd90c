"""The rules that every call must keep, whatever its result. They are judged by what the disk and the store contain."""

import posixpath
from typing import Iterator, Optional

from .mistakes import LOCAL, Attempt
from .world import Node, Snapshot, World


def follow(files: Snapshot, place: str) -> str:
    for _ in files:
        place = files.get(place, Node()).link or place
    return place


def _is_within(path: str, directory: str) -> bool:
    return (path + "/").startswith(directory + "/")


def has_files(files: Snapshot, place: str) -> bool:
    return any(_is_within(each, place) for each in files)


class Audit:
    """Is created before a call."""

    def __init__(self, world: World, attempt: Attempt, before: Snapshot) -> None:
        self._world, self._attempt, self._before = world, attempt, dict(before)
        self._moves = attempt.method == "mv"
        self._written: dict[str, bytes] = {}
        self._disturbed = False  # By another writer.
        self._superseded: set[bytes] = set()  # What that writer has replaced.
        self._planned: set[str] = set()  # The targets before its write.
        self._allowed = {target: world.rights(source if self._moves else target)
                         for source, target in self._pairs() + [("", target) for target in attempt.targets if not attempt.sources]
                         if not (self._moves and before[world.place(source)].link)}

    def _pairs(self) -> list[tuple[str, str]]:
        """The name of each file that the call copies or moves, with its new name."""
        pairs = [(source + rest, target + rest) for source, target in self._attempt.roots() for place in self._before
                 if _is_within(place, root := self._world.place(source)) for rest in [place.removeprefix(root)]]
        return list(dict(reversed(pairs)).items()) if self._moves else pairs  # A file moves with the first source that has it.

    def _replaced(self, target: str) -> str:
        """A download follows a link at its target. Other calls replace the link."""
        place = self._world.place(target)
        return follow(self._before, place) if target.startswith(LOCAL) else place

    def _data(self, files: Snapshot, name: str) -> Optional[bytes]:
        node = files.get(follow(files, self._world.place(name)))
        return node.data if node and not node.link else None

    def program_writes(self, name: str, data: bytes) -> None:
        self._written[name] = data

    def other_writes(self, name: str, data: bytes, now: Snapshot) -> None:
        """Call this before the write. The call may already have copied, moved or replaced the file."""
        place = self._world.place(name)
        self._superseded = {node.data for node in (self._before.get(place), now.get(place)) if node}
        self._planned = {self._replaced(target) for _, target in self._pairs()}
        self._before[place] = Node(data)
        self._disturbed = True

    def has_conflict(self) -> bool:
        """Whether the call may be refused: a source is missing or a link, or sources and targets overlap."""
        place, before = self._world.place, self._before
        roots = [(place(source), place(target)) for source, target in self._attempt.roots()]
        targets = [self._replaced(target) for _, target in self._pairs()]
        inodes = [{before.get(follow(before, place(name)), Node()).inode for name in side} - {0} for side in zip(*self._pairs())]
        return (any(not has_files(before, place(source)) for source in self._attempt.sources)
                or any(before[place(source)].link for source, _ in self._pairs())
                or any(_is_within(source, target) or _is_within(target, source) for source, _ in roots for _, target in roots)
                or len(set(targets)) < len(targets) or len({target for _, target in roots}) < len(roots)
                or any(_is_within(one, other) for one, _ in roots for other, _ in roots if one is not other)
                or bool(inodes and inodes[0] & inodes[1]))

    def during(self) -> Iterator[str]:
        """A temporary file must be as private as the file that it will become."""
        for place, node in self._world.local_files().items():
            if place.endswith(".tmp") and node.data and not self._disturbed:
                limits = [rights for target, rights in self._allowed.items()
                          if posixpath.dirname(self._replaced(target)) == posixpath.dirname(place)]
                if limits and None not in limits:
                    if gained := (self._world.rights(place) or set()).difference(*filter(None, limits)):
                        yield f"access to a temporary file: {sorted(gained)}"

    def after(self, after: Snapshot, succeeded: bool, fresh: bool) -> Iterator[str]:
        """`fresh` says that the cluster knew all files."""
        yield from self._conservation(after)
        if not self._disturbed:
            yield from self._access(after)
            if succeeded and fresh:
                yield from self._delivery(after)

    def _conservation(self, after: Snapshot) -> Iterator[str]:
        place, before = self._world.place, self._before
        targets = {self._replaced(target) for target in [*(target for _, target in self._pairs()), *self._written]}
        targets |= self._planned
        # A source that appears during the call can be a target that the call has planned to replace.
        sources = {follow(before, place(source)) for source, _ in self._pairs()} - self._planned
        removed = {each for each in before if self._attempt.method == "rm" and _is_within(each, place(self._attempt.sources[0]))}
        moved = {place(source) for source, _ in self._pairs() if self._moves}
        old, new = ({node.data for node in files.values() if not node.link} for files in (before, after))
        replaceable = targets - sources if self._attempt.method != "touch" else set()
        for each, node in before.items():
            if not node.link and node.data not in new | self._superseded and each not in replaceable | removed:
                yield f"lost contents: {each} had {node.data!r}"
            if each not in after and each not in removed | moved:
                yield f"lost name: {each}"
        for each, node in after.items():
            if each not in before and each not in targets:
                yield f"litter: {each}"
            elif not node.link and node.data not in old | self._superseded | set(self._written.values()):
                yield f"partial file: {each} has {node.data!r}"
            elif each in before and each not in targets and (node.data, node.link) != (before[each].data, before[each].link):
                yield f"changed bystander: {each}"

    def _access(self, after: Snapshot) -> Iterator[str]:
        for target, allowed in self._allowed.items():
            place = self._replaced(target)
            if allowed is not None and place in after and after[place] != self._before.get(place):
                if gained := (self._world.rights(target) or set()) - allowed:
                    yield f"gained access to {target}: {sorted(gained)}"

    def _delivery(self, after: Snapshot) -> Iterator[str]:
        expected = {target: self._data(self._before, source) for source, target in self._pairs()
                    if not self._before[self._world.place(source)].link}
        for target, data in {**expected, **self._written}.items():
            if self._data(after, target) != data and not (self._moves and self._attempt.sources == self._attempt.targets):
                yield f"not delivered: {target} lacks {data!r}"
        for source, _ in self._pairs() if self._moves and not self.has_conflict() else ():
            if self._world.place(source) in after:
                yield f"not moved: {source}"
