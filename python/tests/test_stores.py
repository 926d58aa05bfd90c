"""Store URIs become the drivers' own paths and options."""

import re
from pathlib import Path
from typing import Any

import pytest
from fsspec.implementations.arrow import HadoopFileSystem

from cadastre_fsspec.drivers import stores


class Unconnected(HadoopFileSystem):
    """Parses URLs as fsspec's HDFS driver does, without a connection."""

    def __init__(self, **options: Any) -> None:
        self.options = options


@pytest.fixture(autouse=True)
def unconnected(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(stores, "get_filesystem_class", lambda scheme: Unconnected)


@pytest.mark.parametrize("path", ["/d/a?b", "/d?e/a", "/d/a#", "/d/a\tb"])
def test_a_name_in_hdfs_is_not_parsed_as_a_url(path: str) -> None:
    driver, located = stores.Drivers({}).locate("hdfs://namenode.example:8020" + path)
    assert (driver.options["host"], driver.options["port"], driver._strip_protocol(located)) == ("namenode.example", 8020, path)


def test_the_options_of_s3_apply_to_a_bucket_that_is_mounted_as_s3a() -> None:
    driver, _ = stores.Drivers({"s3": {"profile": "lake"}}).locate("s3a://bucket/a")
    assert driver.options["profile"] == "lake"


@pytest.mark.s3
def test_an_s3fs_below_the_declared_minimum_is_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    [minimum] = re.findall(r'"s3fs>=(.*)"', (Path(__file__).parents[1] / "pyproject.toml").read_text())
    monkeypatch.undo()
    monkeypatch.setattr("s3fs.__version__", minimum)
    stores.Drivers({}).locate("s3://bucket/key")
    for version in ("0.4.2", "2022.10.0"):
        monkeypatch.setattr("s3fs.__version__", version)
        with pytest.raises(ImportError, match=f"needs s3fs {minimum} or later for S3, but {version} is installed"):
            stores.Drivers({}).locate("s3://bucket/key")
