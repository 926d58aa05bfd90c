"""Copies, downloads, uploads and moves that would overwrite their own files, and the local targets of downloads."""

import io
import os
import shutil
import tempfile
from pathlib import Path
from typing import Any

import pytest
from fsspec.callbacks import Callback

from cadastre_fsspec import CadastreFileSystem
from conftest import Place, files_in, fill


class Interrupt(Callback):
    def relative_update(self, inc: int = 1) -> None:
        raise KeyboardInterrupt


@pytest.mark.parametrize("name", ["own", "link", "hard link", "linked directory"])
def test_a_file_is_not_transferred_onto_itself(fs: CadastreFileSystem, local: Place, tmp_path: Path, name: str) -> None:
    fill(fs, local, "d/a", "d/b")
    (tmp_path / "link").symlink_to(local.store_path + "/d/b")
    (tmp_path / "directory").symlink_to(local.store_path + "/d")
    os.link(local.store_path + "/d/b", tmp_path / "hard link")
    path = {"own": local.store_path + "/d/b", "linked directory": f"{tmp_path}/directory/b"}.get(name, f"{tmp_path}/{name}")
    calls: list[tuple[Any, Any, Any]] = [
        (fs.get_file, local.path + "/d/b", path), (fs.put_file, path, local.path + "/d/b"),
        (fs.get, [local.path + "/d/a", local.path + "/d/b"], [local.store_path + "/new", path])]
    for method, source, target in calls:
        with pytest.raises(shutil.SameFileError):
            method(source, target)
    assert files_in(fs, local) == {"d/a": "d/a", "d/b": "d/b"}


@pytest.mark.parametrize("method", ["copy", "get", "put"])
@pytest.mark.parametrize("sources, targets", [
    (["d/x", "e/x"], ["t", "t"]), (["d/x", "e/x"], ["e/x", "t"]), (["d/x", "e/x"], ["t"])])
def test_a_copy_overwrites_none_of_its_own_files(
        fs: CadastreFileSystem, local: Place, method: str, sources: list[str], targets: list[str]) -> None:
    fill(fs, local, "d/x", "e/x")
    old, new = (local.store_path if method == each else local.path for each in ("put", "get"))
    with pytest.raises((ValueError, AssertionError)):  # Old versions of fsspec assert that two lists have one length.
        getattr(fs, method)([f"{old}/{name}" for name in sources], [f"{new}/{name}" for name in targets])
    assert files_in(fs, local) == {"d/x": "d/x", "e/x": "e/x"}


def test_two_lists_are_paired_in_their_order(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "a", "b")
    fs.copy([local.path + "/b", local.path + "/a"], [local.path + "/from-b", local.path + "/from-a"])
    assert files_in(fs, local) == {"a": "a", "b": "b", "from-a": "a", "from-b": "b"}


@pytest.mark.parametrize("sources, targets", [(["d", "f"], ["t", "t/x"]), (["f", "d"], ["t/x", "t"]), (["f", "d"], ["d/x", "t"])])
def test_a_move_overwrites_no_file_inside_another_source(
        fs: CadastreFileSystem, local: Place, sources: list[str], targets: list[str]) -> None:
    fill(fs, local, "d/x", "f")
    with pytest.raises(ValueError, match="Nothing was moved"):
        fs.mv([f"{local.path}/{name}" for name in sources], [f"{local.path}/{name}" for name in targets], recursive=True)
    assert files_in(fs, local) == {"d/x": "d/x", "f": "f"}


def test_a_link_is_not_moved_onto_its_target(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "d/other", "e/a")
    Path(local.store_path, "d/a").symlink_to(local.store_path + "/e/a")
    fill(fs, local)
    for source, target in (("/d/a", "/e/a"), ("/d/", "/e")):
        with pytest.raises(shutil.SameFileError):
            fs.mv(local.path + source, local.path + target, recursive=True)
    assert files_in(fs, local) == {"d/a": "e/a", "d/other": "d/other", "e/a": "e/a"}


@pytest.mark.parametrize("old", [{}, {"a": ""}, {"a": "old"}])
def test_a_download_that_fails_changes_nothing(fs: CadastreFileSystem, local: Place, tmp_path: Path, old: dict[str, str]) -> None:
    fill(fs, local, "source")
    for name, text in old.items():
        (tmp_path / name).write_text(text)
    with pytest.raises(KeyboardInterrupt):
        fs.get_file(local.path + "/source", str(tmp_path / "a"), Interrupt())
    with pytest.raises(FileNotFoundError):
        fs.get_file(local.path + "/missing", str(tmp_path / "a"))
    assert {file.name: file.read_text() for file in tmp_path.iterdir()} == old


def test_a_download_reaches_a_temporary_file_that_is_open(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "first", "second")
    with tempfile.NamedTemporaryFile(buffering=0) as file:
        for name in ("first", "second"):
            fs.get(f"{local.path}/{name}", file.name)
            file.seek(0)
            assert file.read() == name.encode()


def test_a_download_writes_through_a_link_and_into_a_pipe(fs: CadastreFileSystem, local: Place, tmp_path: Path) -> None:
    fill(fs, local, "source")
    (tmp_path / "file").write_text("old")
    (tmp_path / "link").symlink_to("file")
    fs.get(local.path + "/source", str(tmp_path / "link"))
    assert (tmp_path / "link").is_symlink() and (tmp_path / "file").read_text() == "source"
    reader, writer = os.pipe()
    with open(reader, "rb") as pipe:
        with open(writer, "wb"):
            fs.get_file(local.path + "/source", f"/dev/fd/{writer}")
        assert pipe.read() == b"source"


def test_a_download_takes_path_objects_and_open_files(fs: CadastreFileSystem, local: Place, tmp_path: Path) -> None:
    fill(fs, local, "a")
    fs.get(local.path + "/a", tmp_path / "a")
    files: list[Any] = [io.BytesIO()]
    fs.get([local.path + "/a"], files)
    assert (tmp_path / "a").read_bytes() == files[0].getvalue() == b"a"
    with pytest.raises(OSError):
        fs.get_file(local.path + "/a", f"{tmp_path}/directory/")


def test_touch_without_truncate_keeps_a_file_that_is_not_loaded(fs: CadastreFileSystem, place: Place) -> None:
    fill(fs, place, "loaded")
    assert not fs.exists(place.path + "/a")
    place.store.pipe_file(place.store_path + "/a", b"theirs")
    with pytest.raises(NotImplementedError):
        fs.touch(place.path + "/a", truncate=False)
    fs.touch(place.path + "/new", truncate=False)
    assert files_in(fs, place) == {"loaded": "loaded", "a": "theirs", "new": ""}


def test_a_file_is_written_below_a_directory_that_has_vanished(fs: CadastreFileSystem, place: Place) -> None:
    fill(fs, place, "d/a", "keep")
    place.store.rm(place.store_path + "/d", recursive=True)
    fs.pipe_file(place.path + "/d/e/b", b"b")
    assert files_in(fs, place) == {"d/e/b": "b", "keep": "keep"}
