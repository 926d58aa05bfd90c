"""Reads a listing from one or more responses."""

import logging
from functools import lru_cache
from http.client import HTTPException, HTTPResponse
from typing import Any, Iterator, Union

from ..errors import CutOff, Interrupted, NoAnswer
from .blocks import Block, read_frames

_CHUNK_BYTES = 256 << 10
_LOG = logging.getLogger("cadastre_fsspec")


@lru_cache(maxsize=256)
def warn_once_if_stale(reason: str) -> None:
    """An engine lists the same directories again and again."""
    if reason:
        _LOG.warning("A result may be stale or incomplete: %s", reason)


def check_skipped(response: dict[str, Any], allow_skipped: bool) -> None:
    """Takes a count, a page of a feed, or the last line of a listing. fsspec's `walk` would omit a directory after an OSError."""
    if response.get("skippedEntries") and not allow_skipped:
        raise NoAnswer(_incomplete(response))
    warn_once_if_stale(response.get("staleReason", ""))


def _incomplete(response: dict[str, Any]) -> str:
    return (f"The result is incomplete: {response['staleReason']}. Correct the entries in the store and sync it, "
            "or pass allow_skipped=True")


def for_fsspec(status: dict[str, Any]) -> dict[str, Any]:
    """Adds the members that fsspec's callers expect."""
    status["name"] = status["path"]
    status["mtime"] = (status.get("modifiedMillis") or 0) / 1000
    return status


class Listing:
    """If a response breaks off or its view expires, the next one resumes after the last entry, possibly on a newer state."""

    def __init__(self, path: str) -> None:
        self._path = path
        self.entries: list[dict[str, Any]] = []
        self.complete = False
        self.last_line: dict[str, Any] = {}

    def resume_query(self) -> dict[str, str]:
        return {"after": self.entries[-1]["path"], "syncInterval": "-1"} if self.entries else {}  # It has synced when it began.

    def read(self, response: HTTPResponse) -> None:
        """Adds the entries of a response. Raises Interrupted if the connection broke after some, else the error itself."""
        lines: list[dict[str, Any]] = []
        last: dict[str, Any] = {}
        broken = False
        try:
            for part in _parts(response):
                if isinstance(part, dict):
                    last = part
                else:
                    lines += part.entries()
        except (HTTPException, OSError) as failure:
            if not lines and not last:
                raise OSError(str(failure)) from failure
            broken = True
        if "error" in last and not (lines and CutOff(last["error"]).is_resumable()):
            raise CutOff(last["error"])
        if last.get("entries") != len(lines) if last.get("end") else not lines:
            raise OSError("The listing was cut off before its last line")
        if self.entries and lines and lines[0]["path"] == self.entries[-1]["path"]:
            raise OSError(f"The server has repeated {lines[0]['path']} in a resumed listing")
        self.last_line = last
        self.entries += lines
        self.complete = bool(last.get("end")) or lines[-1]["path"] == self._path  # A file lists only itself.
        if broken:
            raise Interrupted()


def of_one_state(response: HTTPResponse, allow_skipped: bool) -> Iterator[Block]:
    """The entries of a response as they arrive. Raises NoAnswer where a Listing would resume."""
    count = 0
    last: dict[str, Any] = {}
    try:
        for part in _parts(response):
            if isinstance(part, dict):
                last = part
            else:
                count += len(part)
                yield part
        why = "the response ended early"
    except (HTTPException, OSError, ValueError) as failure:
        why = str(failure)
    if "error" in last:
        refusal = CutOff(last["error"]).refusal
        if refusal.code == "PERMISSION_DENIED":
            raise refusal.exception()
        why = refusal.text
    if not last.get("end") or last["entries"] != count:
        raise NoAnswer(f"The listing is incomplete after {count} entries, so run it again: {why}")
    if last.get("skippedEntries") and not allow_skipped:
        raise OSError(_incomplete(last))
    if "staleReason" in last:
        _LOG.warning("The inventory may be stale or incomplete: %s", last["staleReason"])


def _parts(response: HTTPResponse) -> Iterator[Union[Block, dict[str, Any]]]:
    """The entries of a response as they arrive, and then its last line."""
    return read_frames(_chunks(response))


def _chunks(response: HTTPResponse) -> Iterator[bytes]:
    while data := response.read1(_CHUNK_BYTES):
        yield data
    response.read()  # Marks a response with Content-Length as complete, which read1 does not in all versions of Python.
