"""Hadoop's patterns for one name, which Spark uses for pathGlobFilter: *, ?, [a-z], [!a] or [^a], {a,b} and \\ as an escape."""

import re
from itertools import groupby
from typing import Collection, NamedTuple, Union

# A `]` directly after the opening bracket or its negation is a member.
_TOKEN = re.compile(r"\\.|\[(?:[!^]|(?![!^]))(?:]|(?!]))(?:\\.|[^\]\\])*]|.", re.DOTALL)
_MEMBER = re.compile(r"(\\.|.)(?:-(\\.|.))?", re.DOTALL)
_OPERATORS = ("*", "{", ",", "}")


class _Run(NamedTuple):
    """Consecutive tokens that each match one character."""

    starts: "re.Pattern[str]"
    length: int


class HadoopGlob:
    """Raises ValueError with a text that continues a sentence about the pattern.

    Hadoop rewrites a pattern into a regular expression character by character, even inside brackets, where some characters then
    fail or change their meaning. Here they stand for themselves, and `difference` says so.
    """

    def __init__(self, pattern: str) -> None:
        if not pattern or "/" in pattern:
            raise ValueError("matches no file; expected a pattern for names without their directories, such as *.csv")
        self.difference = ""
        self._depth = 0
        self._steps: list[Union[str, _Run]] = []
        for is_operator, group in groupby(map(self._translate, _TOKEN.findall(pattern)), _OPERATORS.__contains__):
            parts = list(group)
            if is_operator:
                self._steps += parts
            else:
                self._steps.append(_Run(re.compile(f"(?={''.join(parts)})", re.DOTALL), len(parts)))
        if self._depth:
            raise ValueError(r"has a { without a }. For the character itself, write \{")

    def matches(self, name: str) -> bool:
        """Follows all positions in the name together. One regular expression would multiply its time with each star or brace."""
        positions: Collection[int] = {0}
        braces: list[tuple[Collection[int], set[int]]] = []  # The positions before each open brace, and after its alternatives.
        for step in self._steps:
            if isinstance(step, _Run):
                positions = {found.start() + step.length for found in step.starts.finditer(name) if found.start() in positions}
            elif step == "*":
                positions = range(min(positions, default=len(name) + 1), len(name) + 1)
            elif step == "{":
                braces.append((positions, set()))
            else:
                braces[-1][1].update(positions)
                positions = braces[-1][0] if step == "," else braces.pop()[1]
        return len(name) in positions

    def _translate(self, token: str) -> str:
        """Returns an operator, or the regular expression for one character."""
        if token in ("*", "{") or token in _OPERATORS and self._depth:
            self._depth += {"{": 1, "}": -1}.get(token, 0)
            return token
        if token == "[":
            self._differs("a [ without a ]", "[")
        elif token.startswith("["):
            return self._translate_set(token[1:-1])
        return "." if token == "?" else f"[{re.escape(_literal(token))}]"

    def _translate_set(self, text: str) -> str:
        negated = text[0] in "!^"
        members = text[negated:]
        if special := re.search(r"[*?\[{},]" if self._depth else r"[*?\[{]", re.sub(r"(?s)\\.", "", members)):
            self._differs(f"{special[0]} in brackets", special[0])
        elif r"\[!" in members:
            self._differs("! after [ in brackets", "!")
        ranges = [(_literal(first), _literal(last or first)) for first, last in _MEMBER.findall(members)]
        for first, last in ranges:
            if first > last:
                raise ValueError(f"has the range {first}-{last}, which is empty. Write {last}-{first}")
        return "[" + "^" * negated + "".join(f"{re.escape(first)}-{re.escape(last)}" for first, last in ranges) + "]"

    def _differs(self, what: str, character: str) -> None:
        self.difference = (f"has {what}. It matches that character here, but Spark's file source refuses or misreads it. "
                           f"Write \\{character} for the same result in both")


def _literal(token: str) -> str:
    if token == "\\":
        raise ValueError("ends with a backslash. For the character itself, write two")
    if len(token) == 2 and token[1].isalnum():
        raise ValueError(f"has {token}, but a backslash can only escape punctuation. Use a set such as [0-9], or two backslashes")
    return token[-1]
