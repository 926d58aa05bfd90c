"""The options, offsets and batches of the source for Spark. Only `spark` imports PySpark.

A file passes three steps: `arrivals` finds it in the feed, `sinklog` or `unfinished` holds it until its writer is done, and then it
gets a row. An offset has the feed's position, the held files, and the rows of its batch, which Spark logs before it runs the batch.
Reading the feed again could give other rows: existing files are listed in their newest state, and permissions change.
"""

import base64
import json
import re
import time
import zlib
from datetime import datetime, timedelta, timezone
from typing import Any, Mapping, Sequence

from ..cluster.namespace import Entry
from ..cluster.watching import PositionExpired
from ..filesystem import CadastreFileSystem
from ..paths import normalize
from .arrivals import Arrival, Arrivals
from .selection import Notices, Selection
from .sinklog import SinkLog
from .unfinished import Writers

Offset = dict[str, str]
Row = tuple[str, str, int, datetime, str]

_CLIENT_OPTIONS = ("masters", "token", "tls_ca", "user", "groups", "sync_interval", "timeout", "allow_skipped")
_SOURCE_OPTIONS = ("path", "ignoreLinks", "ignoreSinkLog", "includeEmpty", "includeExisting", "includeRenamed",
                   "maxFilesPerTrigger", "pathGlobFilter", "quietPeriod", "recursiveFileLookup")
_MAX_FILES = 10_000  # The largest page of a feed.
_MAX_WAITING = 100_000  # Each offset stores them.
_WAIT_SECONDS = 1  # Spark polls an idle source without a pause, and cannot stop it during a wait.
_EPOCH = datetime.fromtimestamp(0, timezone.utc)


class FileStream:
    """Creating it sends no request, because Spark creates it in several processes, and reads in only one of them."""

    def __init__(self, given: Mapping[str, str]) -> None:
        options = {name.lower(): value.strip() if name.lower() != "path" else value for name, value in given.items()}
        unknown = options.keys() - {name.lower() for name in _CLIENT_OPTIONS + _SOURCE_OPTIONS}
        if unknown:
            raise ValueError(f"Unknown option {min(unknown)}; the options are {', '.join(_SOURCE_OPTIONS + _CLIENT_OPTIONS)}")
        if "path" not in options:
            raise ValueError('The directory is missing; pass it as in .load("/lake/events")')
        self._directory = normalize(options["path"])
        self._client: dict[str, Any] = {name: options[name] for name in _CLIENT_OPTIONS if name in options}
        self._existing = _flag(options, "includeExisting")
        self._renamed = _flag(options, "includeRenamed")
        limit = options.get("maxfilespertrigger", "1000")
        if not limit.isdecimal() or not 1 <= int(limit) <= _MAX_FILES:
            raise ValueError(f"maxFilesPerTrigger: expected a number from 1 to {_MAX_FILES}, got {limit!r}")
        self._limit = int(limit)
        quiet = options.get("quietperiod", "5")
        if not re.fullmatch(r"[0-9]+(\.[0-9]+)? ?s?", quiet):
            raise ValueError(f"quietPeriod: expected a number of seconds, got {quiet!r}")
        notices = Notices()
        self._selection = Selection(self._directory, options.get("pathglobfilter", "*"), notices,
                                    _flag(options, "recursiveFileLookup") if "recursivefilelookup" in options else None,
                                    _flag(options, "includeEmpty") if "includeempty" in options else None,
                                    _flag(options, "ignoreLinks"))
        self._writers = Writers(float(quiet.removesuffix("s")), notices)
        self._sink = None if _flag(options, "ignoreSinkLog") else SinkLog(self._directory, notices)

    def first_offset(self) -> Offset:
        """The first read replaces this with a position, which Spark then logs even if the batch is empty."""
        return {"position": "existing" if self._existing else "now"}

    def next_offset(self, start: Offset) -> Offset:
        """The end of the next batch; `start` if nothing has happened."""
        before = [Arrival(*fields) for fields in _unpack(start["held"])] if "held" in start else []
        now = time.time()
        if sum(file.due > now for file in before) >= _MAX_WAITING:
            time.sleep(_WAIT_SECONDS)
            page: Entry = {"changes": [], "position": start["position"], "more": True}
        else:
            page = self._page(start["position"])
        arrivals = Arrivals(before, self._selection, self._renamed, self._writers.due)
        for change in page["changes"]:
            arrivals.apply(change)

        current = CadastreFileSystem(**dict(self._client, sync_interval=0, use_listings_cache=False))
        files = arrivals.files()
        uncommitted: list[Arrival] = []
        if self._sink:
            files, uncommitted = self._sink.split(current, files, page["changes"])
        finished, unfinished = self._writers.split(current, files, is_caught_up=not page["more"])
        rows = [file for file in finished if self._selection.takes_finished(file.path, file.size)]
        held = rows[self._limit:] + unfinished + uncommitted
        if page["position"] == start["position"] and not rows and held == before:
            return start
        batch = [(file.path, file.uri, file.size, file.modified_millis, file.version) for file in rows[:self._limit]]
        end = {"from": start["position"], "position": page["position"], "files": _pack(batch)}
        return end | {"held": _pack(held)} if held else end

    def _page(self, position: str) -> Entry:
        try:
            page = CadastreFileSystem(**self._client).changes(self._directory, position, self._limit, _WAIT_SECONDS)
        except PositionExpired as error:
            raise PositionExpired(f"The stream would miss files: {error}. Start it with a new checkpoint and includeExisting, and "
                                  "skip the content versions that you have. To survive a longer pause, raise the feed's "
                                  "retention with `cadastre fs feed create --max-age --max-size`") from None
        except FileNotFoundError as error:
            if advice := self._selection.advice_on_wildcards():
                raise FileNotFoundError(f"{error}. {advice}") from None
            raise
        self._selection.warn_of_options()
        return page


def rows_between(start: Offset, end: Offset) -> list[Row]:
    if start == end:
        return []
    if end["from"] != start["position"]:
        raise ValueError("The offsets of this batch are not consecutive, so the checkpoint is damaged")
    return [(path, uri, size, _EPOCH + timedelta(milliseconds=millis), version)
            for path, uri, size, millis, version in _unpack(end["files"])]


def _pack(files: Sequence[Sequence[Any]]) -> str:
    return base64.b64encode(zlib.compress(json.dumps(files).encode())).decode()


def _unpack(packed: str) -> Any:
    return json.loads(zlib.decompress(base64.b64decode(packed)))


def _flag(options: Mapping[str, str], name: str) -> bool:
    value = options.get(name.lower(), "false").lower()
    if value not in ("true", "false"):
        raise ValueError(f"{name}: expected true or false, got {value!r}")
    return value == "true"
