"""The tests that PyArrow ships for every file system, on both drivers. `scripts/check python-libraries` runs them.

CADASTRE_PYARROW_TESTS names the directory that holds PyArrow's package `tests`, which conda-forge ships separately.
"""

import inspect
import os
import pickle
from importlib import import_module
from typing import Any, Callable

import fsspec
import pyarrow.fs
import pytest

pyarrow.__path__.append(os.environ["CADASTRE_PYARROW_TESTS"])
vars(pytest).setdefault("lazy_fixture", str)  # Only the suite's own list of file systems uses that plug-in.
globals().update({name: test for name, test in vars(import_module("pyarrow.tests.test_fs")).items()
                  if name.startswith("test_") and "fs" in inspect.signature(test).parameters})


@pytest.fixture
def fs(url: str) -> Any:
    return pyarrow.fs.PyFileSystem(pyarrow.fs.FSSpecHandler(fsspec.url_to_fs(url)[0]))


@pytest.fixture
def pathfn(url: str) -> Callable[[str], str]:
    return lambda name: f"{fsspec.url_to_fs(url)[1]}/{name}"


@pytest.fixture
def allow_move_dir() -> bool:
    return True


@pytest.fixture
def allow_append_to_file() -> bool:
    return True


@pytest.fixture
def pickle_module() -> Any:
    return pickle
