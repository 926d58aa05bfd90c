"""Writes days of sample trips directly into the bucket `lake`, and creates it if needed. It keeps the files that exist."""

import argparse
import tempfile

import duckdb
import s3fs

TRIPS_PER_DAY = 100

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("endpoint", help="such as http://127.0.0.1:9000")
parser.add_argument("first_day", type=int)
parser.add_argument("last_day", type=int)
arguments = parser.parse_args()

# The retries wait for a server that is still starting.
store = s3fs.S3FileSystem(endpoint_url=arguments.endpoint, config_kwargs={"retries": {"max_attempts": 8}})
if not store.exists("lake"):
    store.mkdir("lake")
with tempfile.NamedTemporaryFile() as file:
    for day in range(arguments.first_day, arguments.last_day + 1):
        key = f"lake/trips/day={day}/part-0.parquet"
        if store.exists(key):
            print(f"Keeping s3://{key}, which already exists")
            continue
        duckdb.sql(f"SELECT range AS id, range * {day} % 40 AS km FROM range({TRIPS_PER_DAY})").write_parquet(file.name)
        store.put_file(file.name, key)
