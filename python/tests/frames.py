"""Encodes listings for the tests' own servers."""

import json
import struct
import zlib


def blocks(lines: bytes) -> bytes:
    """These JSON lines as the body of a listing, with one frame for each. A line without its end becomes a part of a frame."""
    *whole, rest = lines.split(b"\n")
    body, checksum = b"", 0
    for line in whole:
        path = json.loads(line).get("path")
        payload = _entry(path, line) if path else line
        frame = struct.pack("<Ic", len(payload), b"E" if path else b"L") + payload
        checksum = zlib.crc32(frame, checksum)
        body += frame + struct.pack("<I", checksum)
    return body + (struct.pack("<Ic", len(rest) + 1, b"E") + rest if rest else b"")


def _entry(path: str, style: bytes) -> bytes:
    directory, _, name = path.encode().rpartition(b"/")
    columns = {1: directory + b"/", 2: name + b"/", 3: style + b"\n"}
    return struct.pack("<I", 1) + b"".join(struct.pack("<BI", tag, len(data)) + data for tag, data in columns.items())
