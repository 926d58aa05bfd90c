"""Decodes the frames of a listing, as docs/reference/blocks.md defines them."""

import json
import struct
import zlib
from copy import deepcopy
from functools import lru_cache
from typing import Any, Iterable, Iterator, Union

from .times import utc

MEDIA_TYPE = "application/vnd.cadastre.blocks.v1"

_FRAME_HEAD = struct.Struct("<Ic")  # The length of the payload, and the kind.
_COLUMN_HEAD = struct.Struct("<BI")  # The tag, and the length.
_CHECKSUM_BYTES = 4
_MAX_FRAME_BYTES = 16 << 20
_MAX_CACHED_STYLE_BYTES = 4 << 10
_DIRECTORY, _NAMES, _STYLES, _STYLE_NUMBERS, _FINGERPRINTS = 1, 2, 3, 5, 14
# By tag: the member with the number, and the one with its text if it is a time.
_NUMBERS = {6: ("id", ""), 7: ("size", ""), 8: ("childCount", ""), 9: ("modifiedMillis", "modified"),
            10: ("changedMillis", "changed"), 11: ("createdMillis", "created"), 12: ("syncedMillis", "synced"),
            13: ("changeIndex", "")}
_TAGS = {member: tag for tag, (member, _) in _NUMBERS.items()}
_FORMATS = {1: "B", 2: "H", 4: "I", 8: "Q"}


class Damaged(OSError):
    def __init__(self, reason: str) -> None:
        super().__init__(f"The listing is damaged: {reason}")


class Block:
    """The entries of one frame, which are all in one directory."""

    def __init__(self, payload: bytes) -> None:
        columns: dict[int, bytes] = {}
        at = 4
        while at < len(payload):
            tag, length = _COLUMN_HEAD.unpack_from(payload, at)
            at += _COLUMN_HEAD.size + length
            columns[tag] = payload[at - length:at]
        self.directory = columns[_DIRECTORY].decode()
        *self.names, rest = columns[_NAMES].decode().split("/")
        if at != len(payload) or rest or not self.names or len(self.names) != int.from_bytes(payload[:4], "little"):
            raise ValueError("wrong number of names")
        lines = columns[_STYLES]
        self._styles = _cached_styles(lines) if len(lines) <= _MAX_CACHED_STYLE_BYTES else _styles(lines)
        self._numbers = {tag: self._decode_numbers(data) for tag, data in columns.items() if tag in _NUMBERS}
        self._style_numbers = self._each(self._decode_numbers(columns[_STYLE_NUMBERS]) if _STYLE_NUMBERS in columns else 0)
        if min(self._style_numbers) < 0 or max(self._style_numbers) >= len(self._styles):
            raise ValueError("an entry has no style")
        self._fingerprints = list(map(bytes.decode, columns[_FINGERPRINTS].split(b"\xff")[:-1])) if _FINGERPRINTS in columns else []
        if _FINGERPRINTS in columns and len(self._fingerprints) != len(self.names):
            raise ValueError("wrong number of fingerprints")

    def __len__(self) -> int:
        return len(self.names)

    def _decode_numbers(self, data: bytes) -> Union[int, list[int]]:
        """One number if all entries have the same."""
        base: int = struct.unpack_from("<q", data)[0]
        if len(data) == 8:
            return base
        code = _FORMATS[(len(data) - 8) // len(self.names)]
        return [base + difference for difference in struct.unpack(f"<{len(self.names)}{code}", data[8:])]

    def _each(self, numbers: Union[int, list[int]]) -> list[int]:
        return [numbers] * len(self.names) if isinstance(numbers, int) else numbers

    def column(self, member: str) -> list[Any]:
        """The path, a number or a member of the styles, for each entry."""
        if member == "path":
            directory = self.directory
            return [directory + name for name in self.names]
        values = [style[member] for style in self._styles]
        shared = values * len(self.names) if len(values) == 1 else [values[number] for number in self._style_numbers]
        numbers = self._numbers.get(_TAGS.get(member, 0))
        return shared if numbers is None else [number or value for number, value in zip(self._each(numbers), shared)]

    def entries(self) -> list[dict[str, Any]]:
        """The entries as their JSON lines have them, with the members `name` and `mtime` that fsspec's callers expect."""
        templates = [style.copy() for style in self._styles]
        varying = []
        for tag, numbers in self._numbers.items():
            if isinstance(numbers, int):
                _set_numbers(templates, tag, [numbers] * len(templates))
            else:
                varying.append((tag, numbers))
        entries = [templates[number].copy() for number in self._style_numbers]
        directory = self.directory
        for entry, name in zip(entries, self.names):
            entry["path"] = entry["name"] = directory + name
        for tag, numbers in varying:
            _set_numbers(entries, tag, numbers)
        for entry, fingerprint in zip(entries, self._fingerprints):
            if fingerprint:
                entry["fingerprint"] = fingerprint
        for member in ("xattrs", "acl"):  # Lists, which entries must not share.
            if any(member in template for template in templates):
                for entry in entries:
                    if member in entry:
                        entry[member] = deepcopy(entry[member]) if entry[member] else []
        return entries


def _set_numbers(entries: list[dict[str, Any]], tag: int, numbers: list[int]) -> None:
    """A zero leaves the value of the style, which may be null."""
    member, text = _NUMBERS[tag]
    pairs = list(zip(entries, numbers)) if all(numbers) else [pair for pair in zip(entries, numbers) if pair[1]]
    if member in entries[0]:
        for entry, number in pairs:
            entry[member] = number
        if member == "modifiedMillis":
            for entry, number in pairs:
                entry["mtime"] = number / 1000
    if text in entries[0]:
        for entry, number in pairs:
            entry[text] = utc(number)


def _styles(lines: bytes) -> list[dict[str, Any]]:
    return [{**json.loads(line), "name": "", "mtime": 0.0} for line in lines.split(b"\n")[:-1]]


_cached_styles = lru_cache(maxsize=256)(_styles)


def read_frames(chunks: Iterable[bytes]) -> Iterator[Union[Block, dict[str, Any]]]:
    """The blocks of a response as they arrive, and then its last line. A frame that is cut off is left out."""
    checksum = 0
    data = b""
    for chunk in chunks:
        data += chunk
        at = 0
        while at + _FRAME_HEAD.size <= len(data):
            length, kind = _FRAME_HEAD.unpack_from(data, at)
            end = at + _FRAME_HEAD.size + length
            if length > _MAX_FRAME_BYTES:
                raise Damaged("a frame is too long")
            if end + _CHECKSUM_BYTES > len(data):
                break
            frame, at = data[at:end], end + _CHECKSUM_BYTES
            checksum = zlib.crc32(frame, checksum)
            if checksum != int.from_bytes(data[end:at], "little"):
                raise Damaged("a checksum is wrong")
            if kind in (b"E", b"L"):
                yield _decode(kind, frame[_FRAME_HEAD.size:])
        data = data[at:]


def _decode(kind: bytes, payload: bytes) -> Union[Block, dict[str, Any]]:
    try:
        return Block(payload) if kind == b"E" else {**json.loads(payload)}
    except (KeyError, TypeError, ValueError, struct.error) as error:
        raise Damaged(f"a frame is malformed: {error!r}") from error
