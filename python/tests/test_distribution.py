"""The wheel and the git URL, each used by a new process outside the checkout."""

import base64
import csv
import hashlib
import os
import re
import shutil
import subprocess
import sys
import venv
import zipfile
from email import message_from_bytes
from pathlib import Path
from typing import Any

import pytest

from cadastre_fsspec import CadastreFileSystem
from conftest import Place

CHECKOUT = Path(__file__).parents[2]
PIP = [sys.executable, "-m", "pip", "--quiet", "--disable-pip-version-check", "--no-cache-dir"]
OFFLINE = ["--no-index", "--no-deps", "--no-build-isolation"]
TOOL_FIELDS = ("Generator", "Metadata-Version", "Dynamic")


def run(*command: Any, cwd: Path, **variables: str) -> str:
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(("GIT_", "PYTHONPATH"))}
    done = subprocess.run(command, cwd=cwd, env=inherited | variables, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


@pytest.fixture(scope="module")
def clients(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """What the Maven build puts into the installation's directory `clients`."""
    output: Path = tmp_path_factory.mktemp("clients")
    version = re.findall("<version>(.*?)</version>", (CHECKOUT / "pom.xml").read_text())[0]
    run(os.environ.get("JAVA", "java"), "-XX:TieredStopAtLevel=1", "dist/src/build/PythonPackage.java", ".", version, output,
        cwd=CHECKOUT)
    return output


@pytest.fixture(scope="module")
def git_url(tmp_path_factory: pytest.TempPathFactory) -> str:
    repository = tmp_path_factory.mktemp("repository")
    shutil.copytree(CHECKOUT / "python", repository / "python", ignore=shutil.ignore_patterns("build", "*.egg-info"))
    for command in (["init"], ["add", "."], ["commit", "--no-verify", "--no-gpg-sign", "-m", "Test"]):
        run("git", "-c", "user.name=Test", "-c", "user.email=test@example.com", *command, cwd=repository)
    return f"git+{repository.as_uri()}#subdirectory=python"


def wheel_in(directory: Path) -> Path:
    [wheel] = directory.glob("*.whl")
    return wheel


def contents(wheel: Path) -> dict[str, bytes]:
    with zipfile.ZipFile(wheel) as archive:
        return {re.sub(r".*\.dist-info/", "", name): archive.read(name) for name in archive.namelist()}


def install(requirement: Any, directory: Path) -> Path:
    """Returns the interpreter of a new environment, which also sees the libraries of this one."""
    venv.create(directory / "venv", system_site_packages=True, symlinks=True)
    python = directory / "venv/bin/python"
    run(python, *PIP[1:], "install", "--no-compile", *OFFLINE, requirement, cwd=directory)
    return python


def test_the_wheel_equals_the_one_that_pip_builds_from_git(clients: Path, git_url: str, tmp_path: Path) -> None:
    run(*PIP, "wheel", *OFFLINE, git_url, cwd=tmp_path)
    assert wheel_in(clients).name == wheel_in(tmp_path).name
    ours, theirs = contents(wheel_in(clients)), contents(wheel_in(tmp_path))
    for files in (ours, theirs):
        for name in ("METADATA", "WHEEL"):
            fields = message_from_bytes(files[name]).items()
            files[name] = repr(sorted(field for field in fields if field[0] not in TOOL_FIELDS)).encode()
        del files["RECORD"]
    del theirs["top_level.txt"]
    assert ours == theirs
    assert ours["licenses/LICENSE"] == (CHECKOUT / "LICENSE").read_bytes()


def test_the_record_of_the_wheel_has_every_digest(clients: Path) -> None:
    with zipfile.ZipFile(wheel_in(clients)) as archive:
        *names, record = archive.namelist()
        expected = [[record, "", ""]]
        for name in names:
            digest = base64.urlsafe_b64encode(hashlib.sha256(archive.read(name)).digest()).rstrip(b"=").decode()
            expected.append([name, "sha256=" + digest, str(len(archive.read(name)))])
        assert sorted(csv.reader(archive.read(record).decode().splitlines())) == sorted(expected)


def test_fsspec_finds_the_installed_wheel_without_an_import(
        clients: Path, fs: CadastreFileSystem, local: Place, options: dict[str, Any], tmp_path: Path) -> None:
    fs.pipe(local.path + "/a", b"bytes")
    program = f"import fsspec; print(fsspec.open('cadastre://{local.path}/a', 'r').open().read())"
    python = install(wheel_in(clients), tmp_path)
    assert run(python, "-c", program, cwd=tmp_path, FSSPEC_CADASTRE_MASTERS=options["masters"]) == "bytes\n"


@pytest.mark.engines
@pytest.mark.parametrize("source", ["wheel", "git"])
def test_pandas_reads_parquet_without_an_import(
        source: str, clients: Path, git_url: str, place: Place, options: dict[str, Any], tmp_path: Path) -> None:
    url = f"cadastre://{place.path}/t.parquet"
    program = f"import pandas; pandas.DataFrame({{'id': [3, 4]}}).to_parquet('{url}'); print(pandas.read_parquet('{url}').id.sum())"
    python = install(wheel_in(clients) if source == "wheel" else git_url, tmp_path)
    variables = {f"FSSPEC_CADASTRE_{name.upper()}": value for name, value in options.items()}
    assert run(python, "-c", program, cwd=tmp_path, **variables) == "7\n"


def test_the_wheel_works_on_the_path_without_pip(clients: Path, local: Place, options: dict[str, Any], tmp_path: Path) -> None:
    program = f"""
import fsspec
fsspec.register_implementation("cadastre", "cadastre_fsspec.CadastreFileSystem")
fs = fsspec.filesystem("cadastre", **{options})
fs.pipe("{local.path}/a", b"bytes")
print(fs.cat("{local.path}/a"))"""
    assert run(sys.executable, "-c", program, cwd=tmp_path, PYTHONPATH=str(wheel_in(clients))) == "b'bytes'\n"
