"""Patterns and depths, with the store's own driver as the oracle, while another program changes the store."""

import os
import random
from contextlib import suppress
from pathlib import Path
from typing import Any, Callable

import pytest
from conftest import Place, fill

from cadastre_fsspec import CadastreFileSystem

NAMES = ["a", "a-b", "a.b", "ab", "b", "b1", ".h", "c,d", "{e}", "f[1]", "g\\h", "é"]
WILDCARDS = ["*", "*", "*", "**", "a*", "?", "*b", "b?", "[a-b]*", "[!a]*", "[^a]", "a?b", "a-*",
             "*,*", "{*}", "f[[]1]", "*\\*", "[b-a]", "f[*"]


def change(dice: random.Random, place: Place, files: set[str]) -> None:
    """Creates or removes a file, and removes whatever is in its way."""
    path = "/".join(dice.choices(NAMES, k=dice.choice([1, 2, 2, 3, 3, 4])))
    in_the_way = {other for other in files if f"{other}/".startswith(f"{path}/") or path.startswith(f"{other}/")}
    for other in in_the_way:
        place.store.rm_file(f"{place.store_path}/{other}")
        if "file" in place.store.protocol:
            with suppress(OSError):
                os.removedirs(os.path.dirname(f"{place.store_path}/{other}"))
    files -= in_the_way
    if dice.random() < 0.9:
        if "file" in place.store.protocol:
            os.makedirs(os.path.dirname(f"{place.store_path}/{path}"), exist_ok=True)
        place.store.pipe_file(f"{place.store_path}/{path}", b"x")
        files.add(path)


def relative(top: str, call: Callable[[str], Any]) -> list[str]:
    """s3fs also lists the marker of the top directory."""
    return sorted({name.removeprefix(top).strip("/") for name in call(top)})


@pytest.mark.parametrize("seed", [1, 2])
def test_patterns_and_depths_select_what_the_driver_selects(fs: CadastreFileSystem, place: Place, seed: int) -> None:
    dice = random.Random(seed)
    files: set[str] = set()
    place.store.pipe_file(place.store_path + "/zz", b"x")
    matched = 0
    for step in range(80):
        for _ in range(2 if step else 80):
            change(dice, place, files)
        pattern = "/".join([dice.choice(WILDCARDS), *dice.choices(WILDCARDS + NAMES[:8], k=dice.randrange(3))])
        depth = dice.choice([None, None, 1, 2, 300])
        expected = relative(place.store_path, lambda top: place.store.glob(f"{top}/{pattern}", maxdepth=depth))
        assert relative(place.path, lambda top: fs.glob(f"{top}/{pattern}", maxdepth=depth)) == expected, (step, pattern, depth)
        matched += bool(expected)
        if step % 8 == 0:
            assert (relative(place.path, lambda top: fs.find(top, depth, withdirs=True))
                    == relative(place.store_path, lambda top: place.store.find(top, depth, withdirs=True))), (step, depth)
    assert matched > 25


@pytest.mark.parametrize("call, count", [
    (lambda fs, top: fs.glob(top + "/*/*/*.csv"), 6), (lambda fs, top: fs.glob(top + "/day=[01]/x/*", detail=True), 2),
    (lambda fs, top: fs.glob(top + "/day=*/**/a.csv"), 6), (lambda fs, top: fs.glob(top + "/**"), 19),
    (lambda fs, top: fs.find(top, maxdepth=2, withdirs=True), 13), (lambda fs, top: fs.find(top, prefix="day=1"), 1),
    (lambda fs, top: fs.du(top, total=False, maxdepth=3), 6)])
def test_one_call(fs: CadastreFileSystem, local: Place, master_calls: list[str], call: Any, count: int) -> None:
    fill(fs, local, *(f"day={day}/x/a.csv" for day in range(6)))
    master_calls.clear()
    assert len(call(fs, local.path)) == count and master_calls == ["list"]


def test_the_subtrees_of_matches_take_one_listing(fs: CadastreFileSystem, local: Place, master_calls: list[str]) -> None:
    fill(fs, local, "a1/x/f", "a2/x/g", "a2/y/h", "a3", "b/x/i")
    master_calls.clear()
    found = fs.expand_path(local.path + "/a*/x", recursive=True)
    assert found == [f"{local.path}/{name}" for name in ("a1/x", "a1/x/f", "a2/x", "a2/x/g")] and master_calls.count("list") == 1


def test_a_closed_directory_fails_only_a_subtree(options: dict[str, Any], fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "open/a", "open/closed/b", "shut/a")
    for closed in ("open/closed", "shut"):
        Path(local.store_path, closed).chmod(0o700)
    bob = CadastreFileSystem(options["masters"], user="bob")
    assert bob.glob(local.path + "/*/a") == bob.expand_path(local.path + "/*/a*", recursive=True) == [local.path + "/open/a"]
    with pytest.raises(PermissionError):
        bob.glob(local.path + "/o*/**")
    with pytest.raises(PermissionError):
        bob.expand_path(local.path + "/o*", recursive=True)
