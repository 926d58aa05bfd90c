"""fsspec's transaction, with the same behavior in all its versions."""

from contextlib import contextmanager
from typing import Iterator

from fsspec.transaction import Transaction

from .bulk import in_stages
from .plans import Pairs


class FileTransaction(Transaction):
    """Publishes no file unless all are complete. After a failure, discards the rest and ends the transaction."""

    @contextmanager
    def in_order(self, pairs: Pairs) -> Iterator[None]:
        """The block opens these targets concurrently. They are published in the caller's order."""
        earlier = len(self.files)
        yield
        ranks = {target: rank for rank, (_, target) in enumerate(pair for stage in in_stages(pairs) for pair in stage)}
        added = list(self.files)[earlier:]
        for index, file in enumerate(sorted(added, key=lambda file: ranks.get(file.path, 0)), earlier):
            self.files[index] = file

    def complete(self, commit: bool = True) -> None:
        files = list(self.files)
        self.files.clear()
        self.fs._intrans, self.fs._transaction = False, None
        try:
            for file in files if commit else ():
                file.finish()
            for file in files if commit else ():
                file.commit()
        finally:
            for file in files:
                file.discard()
