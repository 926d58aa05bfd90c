"""What kind of store a URI names."""

from typing import Any, Callable


def is_s3(uri: str) -> bool:
    """Whether the store speaks the S3 protocol. It is the only object store to which this client uploads."""
    return uri.startswith(("s3://", "s3a://"))


def is_azure(uri: str) -> bool:
    return uri.startswith(("abfs://", "abfss://"))


class StoreKinds:
    """Decides whether a store is an object store, whose files have an ETag. The store's mount reports that. Thread-safe."""

    def __init__(self, mounts: Callable[[], list[dict[str, Any]]]) -> None:
        self._mounts = mounts
        self._by_store: dict[str, bool] = {}

    def is_object(self, uri: str) -> bool:
        """Reads the mount table once for each store, unless the scheme decides. False outside mounts."""
        if not uri or is_s3(uri) or uri.startswith(("file:", "hdfs:")):
            return is_s3(uri)
        if _store_of(uri) not in self._by_store:
            self._by_store |= {_store_of(mount["storeUri"]): mount.get("storeKind") == "object-store" for mount in self._mounts()}
        return self._by_store.get(_store_of(uri), False)


def _store_of(uri: str) -> str:
    """The scheme and the authority."""
    return "/".join(uri.split("/", 3)[:3])
