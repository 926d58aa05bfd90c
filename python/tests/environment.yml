# For PythonTest. Debian 12 has no s3fs, and its fsspec has no abstract suite. The version of fsspec fixes that suite.
channels: [conda-forge]
dependencies: [python=3.12, fsspec=2026.9.0, s3fs=2026.9.0, pytest<10, pip, pyarrow-core, python-duckdb, requests, setuptools>=77]
