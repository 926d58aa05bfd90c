"""The namespace of a Cadastre cluster for fsspec, and so for pandas, Dask, PyArrow and others.

Names and attributes come from the cluster, bytes from the store's own driver (s3fs for S3 and so on) with its own
credentials. No listing is cached: each is what the cluster shows at that moment.
Manual: docs/clients/python.md.
"""

from .cluster.namespace import Entry
from .cluster.watching import PositionExpired, Watch
from .drivers.stores import StoreFile
from .errors import NoAnswer
from .filesystem import CadastreFileSystem

__all__ = ["CadastreFileSystem", "Entry", "NoAnswer", "PositionExpired", "StoreFile", "Watch"]
