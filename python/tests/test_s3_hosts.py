"""The client takes the same hosts for Amazon S3 as the masters do. It only parses their names."""

from pathlib import Path

import pytest

from cadastre_fsspec.drivers.objects import _is_aws

LINES = (Path(__file__).parents[2] / "core/src/test/resources/s3-hosts.csv").read_text("utf-8").splitlines()


@pytest.mark.parametrize(("host", "is_s3"), [line.split(",") for line in LINES if not line.startswith("#")])
def test_only_the_hosts_of_s3_are_trusted(host: str, is_s3: str) -> None:
    assert _is_aws(f"https://{host}:443/lake/key") == (is_s3 == "true")
