"""fsspec's mapping of keys to files, for `get_mapper`."""

import errno
from contextlib import suppress
from typing import Any

from fsspec.mapping import FSMap


class Mapper(FSMap):
    """The cluster can refuse a delete that the store would accept, and FSMap would report that as a success."""

    def clear(self) -> None:
        """Also deletes the keys that the cluster has not seen yet. Names that the mount excludes are not keys, and stay."""
        keys = self.fs.find(self.root, refresh=True)
        try:
            with suppress(FileNotFoundError):
                self.fs._delete(self.root, recursive=True)
        except OSError as error:
            if not getattr(error, "excluded", ""):
                raise
            for key in keys:
                self.fs.rm_file(key)
        self.fs.makedirs(self.root, exist_ok=True)

    def __delitem__(self, key: str) -> None:
        try:
            self.fs.rm(self._key_to_str(key))
        except OSError as error:
            if isinstance(error, self.missing_exceptions) or error.errno == errno.ENOTEMPTY:  # A directory is not a key.
                raise KeyError(key) from error
            raise

    def __reduce__(self) -> Any:
        return Mapper, super().__reduce__()[1]
