"""Decodes the vectors that all clients share, and compares blocks with the JSON lines of a real master."""

import json
import random
import struct
import zlib
from http.client import HTTPResponse
from pathlib import Path
from typing import Any

import pytest

from cadastre_fsspec import CadastreFileSystem
from cadastre_fsspec.cluster.blocks import Block, Damaged, read_frames
from cadastre_fsspec.cluster.listing import for_fsspec
from conftest import Place, fill

VECTORS = Path(__file__).parents[2] / "core/src/test/resources/blocks-v1"
RESPONSE = (VECTORS / "http-response.bin").read_bytes()
ENTRIES = [for_fsspec(json.loads(line)) for line in (VECTORS / "entries.ndjson").read_bytes().splitlines()]


def entries_of(parts: list[Any]) -> list[dict[str, Any]]:
    return [entry for part in parts if isinstance(part, Block) for entry in part.entries()]


@pytest.mark.parametrize("chunk_bytes", [1, 700, len(RESPONSE)])
def test_blocks_give_the_same_entries_as_lines(chunk_bytes: int) -> None:
    parts = list(read_frames(RESPONSE[at:at + chunk_bytes] for at in range(0, len(RESPONSE), chunk_bytes)))
    assert entries_of(parts) == ENTRIES
    assert parts[-1] == {"end": True, "entries": len(ENTRIES)}


@pytest.mark.parametrize("member", ["path", "type", "size", "modifiedMillis", "childCount", "owner", "incomplete"])
def test_a_column_has_the_values_of_the_entries(member: str) -> None:
    values = [value for part in read_frames([RESPONSE]) if isinstance(part, Block) for value in part.column(member)]
    assert values == [entry[member] for entry in ENTRIES]


def test_a_caller_may_change_its_entries() -> None:
    for entry in entries_of(list(read_frames([RESPONSE]))):
        for attribute in entry["xattrs"]:
            attribute.clear()
        entry["xattrs"].append("mine")
        entry.get("acl", []).clear()
    assert entries_of(list(read_frames([RESPONSE]))) == ENTRIES


def test_a_cut_or_damaged_response_never_ends_and_has_only_true_entries() -> None:
    for seed in range(150):
        dice = random.Random(seed)
        at = dice.randrange(len(RESPONSE))
        flipped = RESPONSE[:at] + bytes([RESPONSE[at] ^ dice.randrange(1, 256)]) + RESPONSE[at + 1:]
        for damaged in (RESPONSE[:at], flipped, RESPONSE[:at] + RESPONSE[dice.randrange(at, len(RESPONSE)) + 1:]):
            parts: list[Any] = []
            try:
                parts.extend(read_frames([damaged]))
            except Damaged:
                pass
            assert all(isinstance(part, Block) for part in parts), seed
            entries = entries_of(parts)
            assert entries == ENTRIES[:len(entries)], seed


def test_a_malformed_frame_with_the_right_checksum_is_an_error_or_has_all_its_entries() -> None:
    length, _, count = struct.unpack_from("<IcI", RESPONSE)
    for seed in range(2000):
        dice = random.Random(seed)
        frame = bytearray(RESPONSE[:5 + length])
        frame[5 + dice.randrange(length)] = dice.randrange(256)
        try:
            parts = list(read_frames([bytes(frame) + struct.pack("<I", zlib.crc32(frame))]))
        except Damaged:
            continue
        assert len(entries_of(parts)) == count, seed


@pytest.mark.parametrize("fields", ["", "path,type,incomplete", "modified,size", "childCount,fingerprint,mountPoint"])
def test_a_master_sends_the_same_entries_as_blocks_and_as_lines(fs: CadastreFileSystem, place: Place, fields: str) -> None:
    fill(fs, place, "a/x", "a/y/z", "a b", "a+%2F&ü/x", "a.b", "b")

    def comparable(entries: list[dict[str, Any]]) -> list[dict[str, Any]]:
        return [{key: value for key, value in entry.items() if not key.startswith("synced")} for entry in entries]

    for path, recursive, count in [(place.path, True, 9), (place.path + "/b", False, 1)]:
        query, headers = {"path": path, "recursive": str(recursive).lower()}, {"Cadastre-Fields": fields} if fields else {}
        lines = fs._namespace._masters.get("list", query, headers, HTTPResponse.read).splitlines()[:-1]
        blocks = fs._namespace.children(path, recursive, fields)
        assert comparable(blocks) == comparable([for_fsspec(json.loads(line)) for line in lines])
        assert len(blocks) == count
