"""A source for Spark's structured streaming, with a row for each new file in a change feed. Needs PySpark 4."""

import base64
import json
import re
import zlib
from datetime import datetime, timedelta, timezone
from fnmatch import fnmatchcase
from typing import Any, Iterator, Mapping

from pyspark.sql.datasource import DataSource, SimpleDataSourceStreamReader

from .filesystem import CadastreFileSystem
from .listing import warn_once_if_stale
from .namespace import Entry
from .paths import normalize
from .watching import PositionExpired

Offset = dict[str, str]
Row = tuple[str, str, int, datetime, str]

_CLIENT_OPTIONS = ("masters", "token", "tls_ca", "user", "groups", "sync_interval", "timeout")
_SOURCE_OPTIONS = ("path", "includeExisting", "includeRenamed", "maxFilesPerTrigger", "pathGlobFilter")
_MAX_FILES = 10_000  # The largest page of a feed.
_WAIT_SECONDS = 1  # Spark polls an idle source without a pause, and cannot stop it during a wait.
_EPOCH = datetime.fromtimestamp(0, timezone.utc)


class CadastreFiles(DataSource):
    """Register it with `spark.dataSource.register`, and use the format "cadastre-files"."""

    @classmethod
    def name(cls) -> str:
        return "cadastre-files"

    def schema(self) -> str:
        return "path string, storeUri string, size long, modified timestamp, contentVersion string"

    def simpleStreamReader(self, schema: Any) -> "_Reader":
        return _Reader(self.options)


class _Reader(SimpleDataSourceStreamReader):
    """An offset holds its batch's rows, which Spark logs before it runs the batch.

    Reading the feed again could give other rows: existing files are listed in their newest state, and permissions change.
    """

    def __init__(self, given: Mapping[str, str]) -> None:
        options = {name.lower(): value.strip() if name.lower() != "path" else value for name, value in given.items()}
        unknown = options.keys() - {name.lower() for name in _CLIENT_OPTIONS + _SOURCE_OPTIONS}
        if unknown:
            raise ValueError(f"Unknown option {min(unknown)}; the options are {', '.join(_SOURCE_OPTIONS + _CLIENT_OPTIONS)}")
        if "path" not in options:
            raise ValueError('The directory is missing; pass it as in .load("/lake/events")')
        self._directory = normalize(options["path"])
        self._client: dict[str, Any] = {name: options[name] for name in _CLIENT_OPTIONS if name in options}
        self._pattern = options.get("pathglobfilter", "*")
        if "/" in self._pattern or "{" in self._pattern:
            raise ValueError(f"pathGlobFilter: expected a pattern for file names, with *, ? and [], got {self._pattern!r}")
        self._existing = _flag(options, "includeExisting")
        self._renamed = _flag(options, "includeRenamed")
        limit = options.get("maxfilespertrigger", "1000")
        if not limit.isdecimal() or not 1 <= int(limit) <= _MAX_FILES:
            raise ValueError(f"maxFilesPerTrigger: expected a number from 1 to {_MAX_FILES}, got {limit!r}")
        self._limit = int(limit)

    def initialOffset(self) -> Offset:
        """The first read replaces this with a position, which Spark then logs even if the batch is empty."""
        return {"position": "existing" if self._existing else "now"}

    def read(self, start: Offset) -> tuple[Iterator[Row], Offset]:
        try:
            page = CadastreFileSystem(**self._client).changes(self._directory, start["position"], self._limit, _WAIT_SECONDS)
        except PositionExpired as error:
            raise PositionExpired(f"The stream would miss files: {error}. Start it with a new checkpoint and includeExisting, and "
                                  "skip the content versions that you have. To survive a longer pause, raise the feed's "
                                  "retention with `cadastre fs feed create --max-age --max-size`") from None
        except FileNotFoundError as error:
            if re.search(r"[*?\[{]", self._directory):
                raise FileNotFoundError(f"{error}. The stream does not expand wildcards in its path. Pass a directory, and select "
                                        "files with pathGlobFilter or a filter on the column path") from None
            raise
        warn_once_if_stale(page.get("staleReason", ""))
        if page["position"] == start["position"]:
            return iter([]), start
        files = [[change["path"], change.get("storeUri"), change["size"], change["modifiedMillis"], change["contentVersion"]]
                 for change in page["changes"] if self._is_new(change)]
        packed = base64.b64encode(zlib.compress(json.dumps(files).encode())).decode()
        end = {"from": start["position"], "position": page["position"], "files": packed}
        return self.readBetweenOffsets(start, end), end

    def readBetweenOffsets(self, start: Offset, end: Offset) -> Iterator[Row]:
        if start == end:
            return iter([])
        if end["from"] != start["position"]:
            raise ValueError("The offsets of this batch are not consecutive, so the checkpoint is damaged")
        files = json.loads(zlib.decompress(base64.b64decode(end["files"])))
        return iter([(path, uri, size, _EPOCH + timedelta(milliseconds=millis), version)
                     for path, uri, size, millis, version in files])

    def _is_new(self, change: Entry) -> bool:
        if "newContents" not in change:
            raise OSError("The masters are older than 0.3.0, so their feeds do not say which files are new; upgrade them")
        renamed = "contentVersion" in change and "oldPath" in change
        arrived = renamed and (self._renamed or not self._is_wanted(change["oldPath"]))
        return (change["newContents"] or arrived) and self._is_wanted(change["path"])

    def _is_wanted(self, path: str) -> bool:
        names = path[len(self._directory):].strip("/").split("/")
        return fnmatchcase(names[-1], self._pattern) and not any(map(_is_hidden, names))


def _flag(options: Mapping[str, str], name: str) -> bool:
    value = options.get(name.lower(), "false").lower()
    if value not in ("true", "false"):
        raise ValueError(f"{name}: expected true or false, got {value!r}")
    return value == "true"


def _is_hidden(name: str) -> bool:
    """As in Spark's file sources, where _day=1 is a partition."""
    return name.startswith(".") or name.endswith("._COPYING_") or (name.startswith("_") and "=" not in name)
