"""Runs one SQL query in DuckDB, which can then read cadastre:// URLs. Usage: query.py SQL"""

import sys

import duckdb
import fsspec

if len(sys.argv) != 2:
    sys.exit(__doc__)
duckdb.register_filesystem(fsspec.filesystem("cadastre"))
duckdb.sql(sys.argv[1]).show()
