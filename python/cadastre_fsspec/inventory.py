"""A subtree at one state, as a stream of Arrow batches."""

from itertools import chain
from typing import Any, Iterator

from .errors import NoAnswer
from .namespace import Entry, Namespace

_FIELDS = "path,type,size,modifiedMillis,owner,group,incomplete"
_BATCH_ROWS = 16_384


def read_inventory(namespace: Namespace, path: str, callback: Any, allow_skipped: bool) -> Any:
    try:
        import pyarrow
    except ImportError:
        raise ImportError("An inventory needs PyArrow: pip install pyarrow") from None
    text = pyarrow.string()
    schema = pyarrow.schema({"path": text, "storeUri": text, "type": text, "size": pyarrow.int64(),
                             "modified": pyarrow.timestamp("ms", "UTC"), "owner": text, "group": text,
                             "incomplete": pyarrow.bool_()})

    def batches(groups: Iterator[list[Entry]]) -> Iterator[Any]:
        for rows in groups:
            callback.relative_update(len(rows))
            yield pyarrow.RecordBatch.from_pylist(rows, schema)

    groups = _rows(namespace, path, allow_skipped)
    first = next(groups)  # A wrong path fails here, and not inside the program that reads the batches.
    return pyarrow.RecordBatchReader.from_batches(schema, batches(chain([first], groups)))


def _rows(namespace: Namespace, path: str, allow_skipped: bool) -> Iterator[list[Entry]]:
    """Yields at least one list."""
    mounts = namespace.mounts().around(path)
    rows: list[Entry] = []
    with namespace.subtree(path, _FIELDS, allow_skipped) as entries:
        if namespace.mounts().around(path).ids() != mounts.ids():
            raise NoAnswer("A mount changed while the inventory began; run it again")
        for entry in entries:
            entry["storeUri"] = mounts.find_uri(entry["path"])
            entry["modified"] = entry["modifiedMillis"]
            rows.append(entry)
            if len(rows) == _BATCH_ROWS:
                yield rows
                rows = []
    yield rows
