"""Polars with its own S3 client."""

import polars

from s3_place import LARGE, Results, S3Place


def tables(place: S3Place) -> Results:
    options = {"aws_endpoint_url": place.endpoint, "aws_access_key_id": place.key, "aws_secret_access_key": place.secret,
               "aws_region": "us-east-1", "aws_allow_http": "true"}
    s3 = {"storage_options": options, "credential_provider": None}
    for count in 6, 300:
        rows = polars.DataFrame({"id": range(count), "city": ["New York", "Zürich", "a/b"] * (count // 3)})
        rows.write_parquet(place.url + "/t", partition_by="city", **s3)
        for pattern in "/t/", "/t/**/*.parquet":
            table = polars.scan_parquet(place.url + pattern, hive_partitioning=True, **s3)
            yield table.group_by("city").sum().sort("city").collect().rows()
        rows.write_csv(f"{place.url}/csv/{count}.csv", **s3)
        yield polars.scan_csv(place.url + "/csv/*.csv", **s3).select("id").sum().collect().rows()
    polars.LazyFrame({"bytes": [LARGE]}).sink_parquet(place.url + "/large", statistics=False, **s3)
    assert polars.read_parquet(place.url + "/large", **s3).item() == LARGE


GATEWAY_JOBS = {"partitioned Parquet, CSV and globs": tables}
