# The Python engines and the MinIO server of scripts/test --engines:
#   micromamba create -y -p tests-engines/target/python -f tests-engines/environment.yml
channels:
  - conda-forge
dependencies:
  - python=3.12
  - minio-server
  - pandas
  - pyarrow
  - python-duckdb
  - requests
  - s3fs>=2025
