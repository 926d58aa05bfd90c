"""The tests that Zarr ships for its stores, on both drivers. `scripts/check python-libraries` runs them."""

from typing import Any

import fsspec
import pytest
from zarr.core.buffer import cpu
from zarr.storage import FsspecStore
from zarr.testing.store import StoreTests


class TestStore(StoreTests):
    store_cls = FsspecStore
    buffer_cls = cpu.Buffer
    test_store_repr = test_store_supports_writes = test_store_supports_listing = None  # Abstract, and independent of the driver.

    @pytest.fixture
    def store_kwargs(self, url: str) -> dict[str, Any]:
        self.direct = fsspec.get_mapper(url + "/store")
        self.direct.fs.clear_instance_cache()  # Each test has its own event loop.
        store = FsspecStore.from_url(url + "/store")
        return {"fs": store.fs, "path": store.path}

    async def set(self, store: Any, key: str, value: Any) -> None:
        self.direct[key] = value.to_bytes()

    async def get(self, store: Any, key: str) -> Any:
        return self.buffer_cls.from_bytes(self.direct[key])
