"""An intended difference excuses only the calls that it describes. The differential test must still compare their neighbors."""

from typing import Any, Optional

import pytest

from differential.differences import intended_difference
from differential.sequence import Call

TREE = {"a": "file", "cold": "archived", "d": "directory", "d/a": "file", "d/b.csv": "file", "e": "directory", "e/x": "file"}
RECURSIVE = {"recursive": True}


@pytest.mark.parametrize(("method", "paths", "options", "reason"), [
    ("head", ("d",), {}, "directories in a bucket"),
    ("head", ("a",), {}, None),
    ("head", ("missing",), {}, None),
    ("cat_file", ("d",), {}, None),
    ("mv", ("*/a", "e/"), RECURSIVE, "patterns that match the destination"),
    ("mv", ("d/*", "e/"), RECURSIVE, None),
    ("mv", ("*/a", "e/below/"), RECURSIVE, None),
    ("copy", ("*/a", "e/"), RECURSIVE, None),
    ("copy", ("cold", "new/cold"), {}, "calls that fail midway"),
    ("copy", ("cold", "e/cold"), {}, None),
    ("mv", ("cold", "other"), {}, None),
    ("copy", ("a", "new/a"), {}, None),
])
def test_a_difference_from_s3fs_applies_only_to_its_own_case(
        method: str, paths: tuple[str, ...], options: dict[str, Any], reason: Optional[str]) -> None:
    call = Call(method, paths, options)
    assert intended_difference(call, TREE, bucket=True) == reason
    assert intended_difference(call, TREE, bucket=False) in (None, "lists and patterns")


@pytest.mark.parametrize(("sources", "recursive", "reason"), [
    (["a", "d"], True, "overlapping paths"), (["a", "e"], True, None), (["a", "d"], False, None)])
def test_a_flattened_copy_is_excused_only_if_two_of_its_files_collide(
        sources: list[str], recursive: bool, reason: Optional[str]) -> None:
    assert intended_difference(Call("copy", (sources, "new"), {"recursive": recursive}), TREE, bucket=False) == reason
