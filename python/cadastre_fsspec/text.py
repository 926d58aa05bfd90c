"""The one place where the bytes of a user's file become text."""

from codecs import BOM_UTF16_BE, BOM_UTF16_LE
from pathlib import Path


def read_text(path: str) -> str:
    """Reads UTF-8, or UTF-16 with a byte order mark. For anything else, raises a UnicodeError that does not quote the file."""
    data = Path(path).read_bytes()
    text = data.decode("utf-16" if data.startswith((BOM_UTF16_LE, BOM_UTF16_BE)) else "utf-8-sig", errors="replace")
    for number, line in enumerate(text.split("\n"), 1):
        if "\N{REPLACEMENT CHARACTER}" in line or "\0" in line:  # UTF-16 without a byte order mark has zeros.
            raise UnicodeError(f"{path}, line {number}: expected UTF-8, or UTF-16 with a byte order mark; save the file as UTF-8")
    return text
