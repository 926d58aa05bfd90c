# The Python engines, the S3 tools and the MinIO server of scripts/test --engines:
#   micromamba create -y -p tests/engines/target/python -f tests/engines/environment.yml
channels:
  - conda-forge
dependencies:
  - python=3.12
  - adlfs
  - awscli>=2
  - boto3
  - dask-core
  - duckdb-extension-httpfs
  - minio-client
  - minio-server
  - nodejs>=26
  - pandas
  - polars
  - pyarrow
  - python-duckdb
  - rclone
  - requests
  - s3fs>=2025
  - zarr>=3.1
