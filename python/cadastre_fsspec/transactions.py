"""fsspec's transaction, with the same behavior in all its versions."""

from fsspec.transaction import Transaction


class FileTransaction(Transaction):
    """Publishes no file unless all are complete. After a failure, discards the rest and ends the transaction."""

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
