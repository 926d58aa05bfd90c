"""Tells a directory that a program wants from one that a library creates before it writes files.

In a bucket, only the first kind keeps its marker. s3fs lists a marker as a file, so PyArrow and pandas fail on a partition that has
one. Both kinds come from the same calls, so only the stack distinguishes them.
"""

import sys
from types import FrameType
from typing import Optional

_WRITERS = ("pyarrow.", "dask.", "zarr.", "fsspec.core", "fsspec.generic", "fsspec.mapping")
_WRAPPERS = ("fsspec.", "cadastre_fsspec.")


def is_for_files() -> bool:
    """Whether such a library is the caller."""
    frame: Optional[FrameType] = sys._getframe(1)
    while frame:
        module = str(frame.f_globals.get("__name__"))
        if module.startswith(_WRITERS):
            return True
        frame = frame.f_back if module.startswith(_WRAPPERS) else None
    return False
