"""A bucket's endpoint, region and addressing style come from its mount only with consent, and the caller's settings win."""

from pathlib import Path
from typing import Any

import pytest
from fsspec.config import conf

from cadastre_fsspec import CadastreFileSystem
from cadastre_fsspec.drivers.buckets import BucketSettings
from conftest import Place

pytestmark = pytest.mark.s3


def mount(host: str, **options: str) -> dict[str, Any]:
    named = {"s3." + name.replace("_", "."): value for name, value in options.items()}
    return {"storeUri": "s3://lake/a", "rootIdentity": f"s3:{host}:lake/a/", "options": named}


MINIO = mount("minio:9000", endpoint="http://minio:9000/", region="home")


@pytest.fixture
def unconfigured(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setitem(conf, "s3", {})
    monkeypatch.setenv("AWS_CONFIG_FILE", str(tmp_path / "config"))
    for name in ("AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3"):
        monkeypatch.delenv(name, raising=False)


def completed(options: dict[str, Any], *mounts: dict[str, Any]) -> dict[str, Any]:
    return BucketSettings(lambda: list(mounts), agreed=True).complete("lake", options)


def test_without_consent_nothing_is_taken_and_no_request_goes_to_aws(unconfigured: None) -> None:
    settings = BucketSettings(lambda: [MINIO], agreed=False)
    for _ in range(2):
        with pytest.raises(ValueError, match="minio:9000.*s3_from_mount"):
            settings.complete("lake", {})
    assert settings.complete("lake", {"endpoint_url": "https://proxy"}) == {"endpoint_url": "https://proxy"}
    assert BucketSettings(lambda: [mount("aws")], agreed=False).complete("lake", {}) == {}


def test_each_setting_of_the_caller_wins(unconfigured: None, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    assert completed({}, MINIO) == {"client_kwargs": {"endpoint_url": "http://minio:9000", "region_name": "home"},
                                    "config_kwargs": {"s3": {"addressing_style": "path"}}}
    own = {"client_kwargs": {"endpoint_url": "https://proxy", "region_name": "own"},
           "config_kwargs": {"s3": {"addressing_style": "virtual"}}}
    assert completed(own, MINIO) == own

    (tmp_path / "config").write_text("[profile own]\nendpoint_url = https://proxy\n")
    assert "endpoint_url" not in completed({"profile": "own"}, MINIO)["client_kwargs"]
    monkeypatch.setitem(conf, "s3", {"endpoint_url": "https://proxy"})
    assert "endpoint_url" not in completed({}, MINIO)["client_kwargs"]
    monkeypatch.setitem(conf, "s3", {})
    monkeypatch.setenv("AWS_ENDPOINT_URL", "https://proxy")
    assert "endpoint_url" not in completed({}, MINIO)["client_kwargs"]


def test_an_endpoint_is_never_guessed(unconfigured: None) -> None:
    with pytest.raises(ValueError, match="mounted from aws and minio:9000"):
        completed({}, MINIO, mount("aws"))
    with pytest.raises(ValueError, match="does not name that endpoint"):
        completed({}, mount("minio:9000"))


def test_a_file_is_copied_and_moved_between_two_endpoints(bucket: Place, unconfigured: None, options: dict[str, Any]) -> None:
    fs = CadastreFileSystem(**options, s3_from_mount="true", skip_instance_cache=True)
    other = "/memory/" + bucket.path.rpartition("/")[2]
    fs.pipe_file(f"{bucket.path}/a", b"contents")

    fs.copy(f"{bucket.path}/a", f"{other}/b")
    fs.mv(f"{other}/b", f"{bucket.path}/c")

    assert bucket.store.cat_file(f"{bucket.store_path}/c") == b"contents"
    assert not fs.exists(f"{other}/b")
