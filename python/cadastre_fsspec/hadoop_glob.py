"""Hadoop's patterns for one name, which Spark uses for pathGlobFilter: *, ?, [a-z], [!a] or [^a], {a,b} and \\ as an escape."""

import re

# A `]` directly after the opening bracket or its negation is a member.
_TOKEN = re.compile(r"\\.|\[(?:[!^]|(?![!^]))(?:]|(?!]))(?:\\.|[^\]\\])*]|.", re.DOTALL)
_MEMBER = re.compile(r"(\\.|.)(?:-(\\.|.))?", re.DOTALL)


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
        expression = "".join(map(self._translate, _TOKEN.findall(pattern)))
        if self._depth:
            raise ValueError(r"has a { without a }. For the character itself, write \{")
        self._expression = re.compile(expression, re.DOTALL)

    def matches(self, name: str) -> bool:
        return bool(self._expression.fullmatch(name))

    def _translate(self, token: str) -> str:
        if token == "{":
            self._depth += 1
            return "(?:"
        if token == "}" and self._depth:
            self._depth -= 1
            return ")"
        if token == "," and self._depth:
            return "|"
        if token == "[":
            self._differs("a [ without a ]", "[")
        elif token.startswith("["):
            return self._translate_set(token[1:-1])
        return {"*": ".*", "?": "."}.get(token) or re.escape(_literal(token))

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
