"""A subtree at one state, as a stream of Arrow batches."""

from itertools import chain
from typing import Any, Iterator

from ..errors import NoAnswer
from .namespace import Namespace

# The members of an entry, by the name of their column.
_MEMBERS = {"path": "path", "type": "type", "size": "size", "modified": "modifiedMillis", "owner": "owner", "group": "group",
            "incomplete": "incomplete"}
_BATCH_ROWS = 16_384

Columns = dict[str, list[Any]]


def read_inventory(namespace: Namespace, path: str, callback: Any, allow_skipped: bool) -> Any:
    try:
        import pyarrow
    except ImportError:
        raise ImportError("An inventory needs PyArrow: pip install pyarrow") from None
    text = pyarrow.string()
    schema = pyarrow.schema({"path": text, "storeUri": text, "type": text, "size": pyarrow.int64(),
                             "modified": pyarrow.timestamp("ms", "UTC"), "owner": text, "group": text,
                             "incomplete": pyarrow.bool_()})

    def batches(groups: Iterator[Columns]) -> Iterator[Any]:
        for columns in groups:
            callback.relative_update(len(columns["path"]))
            yield pyarrow.RecordBatch.from_pydict(columns, schema)

    groups = _groups(namespace, path, allow_skipped)
    first = next(groups)  # A wrong path fails here, and not inside the program that reads the batches.
    return pyarrow.RecordBatchReader.from_batches(schema, batches(chain([first], groups)))


def _groups(namespace: Namespace, path: str, allow_skipped: bool) -> Iterator[Columns]:
    """Yields at least one group. The columns of the listing's blocks are joined, without an object for each entry."""
    mounts = namespace.mounts().around(path)
    columns: Columns = {name: [] for name in _MEMBERS}

    def take() -> Columns:
        group = {name: values[:_BATCH_ROWS] for name, values in columns.items()}
        for values in columns.values():
            del values[:_BATCH_ROWS]
        return group | {"storeUri": mounts.find_uris(group["path"])}

    with namespace.subtree(path, ",".join(_MEMBERS.values()), allow_skipped) as batches:
        if namespace.mounts().around(path).ids() != mounts.ids():
            raise NoAnswer("A mount changed while the inventory began; run it again")
        for batch in batches:
            for name, member in _MEMBERS.items():
                columns[name] += batch.column(member)
            while len(columns["path"]) >= _BATCH_ROWS:
                yield take()
    yield take()
