"""Each public method and parameter of fsspec and s3fs is compared with s3fs, or the manual lists it as a difference."""

import inspect
import os
import re
from pathlib import Path
from typing import Any, Callable

import pytest
from fsspec import AbstractFileSystem
from fsspec.callbacks import Callback
from s3fs import S3FileSystem

from cadastre_fsspec import CadastreFileSystem
from conftest import Place, needs_s3fs, new_place
from s3fs_calls import CHANGES, FORMS, LARGE, LOCAL, READS, REMOTE, SESSIONS, Call

pytestmark = [pytest.mark.s3, needs_s3fs("2026.9")]
DIFFERENCES = Path(__file__).parents[2] / "docs/clients/differences.md"
STORED_HEADERS = ("ETag", "ContentLength", "ContentType", "ContentEncoding", "CacheControl", "Metadata", "StorageClass")
Members = set[tuple[str, str]]  # A method with each of its parameters, and with "" for itself.


def interface() -> Members:
    """s3fs declares the parameters of most methods only in their asynchronous forms."""
    members = set()
    for name, method in inspect.getmembers(S3FileSystem, inspect.isroutine):
        for form in filter(callable, (method, getattr(S3FileSystem, "_" + name, None), getattr(AbstractFileSystem, name, None))):
            parameters = [] if name.startswith("_") else ["", *map(str, inspect.signature(form).parameters.values())]
            members |= {(name, re.split("[:=]", each)[0]) for each in parameters if each != "self" and not each.startswith("*")}
    return members


def parse(text: str) -> Members:
    return {(name, each) for name, listed in re.findall(r"(\w+)\((.*?)\)", text) for each in listed.split(", ")}


def test_each_method_and_parameter_is_compared_or_listed() -> None:
    compared = {(call.method, name) for call in READS + CHANGES for name in call.arguments} | parse(" ".join(SESSIONS))
    compared |= {(method, "") for method, _ in compared}
    cells = " ".join(re.findall(r"(?m)^\|(.*?)\|", DIFFERENCES.read_text().partition("### Methods of s3fs")[2]))
    whole = set(re.findall(r"`(\w+)`", cells))
    offered = interface()
    listed = parse(cells) | {member for member in offered if member[0] in whole}
    assert sorted(offered - compared - listed) == []
    assert listed | {(method, "") for method in whole} <= offered
    for label, members in (("compared", offered & compared), ("only listed", listed - compared)):
        print(f"{label}: {sum(not name for _, name in members)} methods, {sum(bool(name) for _, name in members)} parameters")


class Side:
    """One file system, with its own copies of the remote and the local files."""

    def __init__(self, fs: Any, bucket: Place, scratch: Path) -> None:
        self.fs = fs
        self._store = bucket.store
        self._key = f"{bucket.store_path}/{scratch.name}"
        self._local = scratch
        self.top = self._key if isinstance(fs, S3FileSystem) else f"{bucket.path}/{scratch.name}"
        for name, data in REMOTE.items():
            self._store.pipe_file(f"{self._key}/{name}", data, ContentType="text/x-old", Metadata={"old": "value"})
        for name, data in LOCAL.items():
            (scratch / name).parent.mkdir(parents=True, exist_ok=True)
            (scratch / name).write_bytes(data)

    def run(self, call: Call) -> Any:
        if "L/large.pdf" in call.arguments.values():
            (self._local / "large.pdf").write_bytes(LARGE)
        arguments = {name: Callback() if value is Callback else value for name, value in call.arguments.items()}
        arguments |= {name: call.form(placed) for name, value in arguments.items() if (placed := self._placed(value)) != value}
        try:
            result = call.view(getattr(self.fs, call.method)(**arguments))
        except (OSError, NotImplementedError) as error:
            result = error
        progress = arguments.get("callback")
        return self._neutral(result), progress and (progress.size, progress.value)

    def _placed(self, value: Any) -> Any:
        if isinstance(value, list):
            return list(map(self._placed, value))
        if isinstance(value, dict):
            return {self._placed(name): each for name, each in value.items()}
        if isinstance(value, str) and value[:2] in ("R/", "L/"):
            return (self.top if value[0] == "R" else str(self._local)) + value[1:]
        return value

    def _neutral(self, value: Any) -> Any:
        if isinstance(value, dict):
            names = ("name", "type", "size") if "type" in value else value
            return {self._neutral(name): self._neutral(value[name]) for name in names}
        if isinstance(value, (list, tuple)):
            return list(map(self._neutral, value))
        return type(value) if isinstance(value, Exception) else value.replace(self.top, "R") if isinstance(value, str) else value

    def state(self, renamed: bool = False) -> Any:
        """The objects with their headers, and the local files."""
        bucket = self._key.partition("/")[0]
        heads = {path.removeprefix(self._key): self._store.call_s3("head_object", Bucket=bucket, Key=path.partition("/")[2])
                 for path in self._store.find(self._key) if not path.endswith("/")}
        for head in heads.values() if renamed else ():  # The masters may copy in parts, and stamp their requests.
            del head["ETag"]
            head["Metadata"].pop("cadastre-request", None)
        assert any(head["ContentType"] == "text/x-old" for head in heads.values())
        assert self.fs.find(self.top) == [self.top + name for name in heads]
        return ({name: [head.get(header) for header in STORED_HEADERS] for name, head in heads.items()},
                {file.relative_to(self._local): hash(file.read_bytes()) for file in self._local.rglob("*") if file.is_file()})


@pytest.fixture
def sides(options: dict[str, Any], tmp_path: Path) -> tuple[Side, Side]:
    """On the bucket in memory, because s3proxy does not store all headers."""
    driver = {"endpoint_url": os.environ["MEMORY_S3_ENDPOINT"]}
    ours = CadastreFileSystem(**options, store_options={"s3": driver}, skip_instance_cache=True)
    bucket = new_place(ours, "/memory")
    return Side(ours, bucket, tmp_path / "ours"), Side(bucket.store, bucket, tmp_path / "bare")


def label(call: Call) -> str:
    return f"{call.method}({', '.join(call.arguments)}) {call.name}".strip()


def test_reads_have_the_results_of_s3fs(sides: tuple[Side, Side]) -> None:
    results = [(label(call), *(side.run(call) for side in sides)) for call in READS]
    assert [result for result in results if result[1] != result[2]] == []


@pytest.mark.parametrize("call", CHANGES + FORMS, ids=label)
def test_a_call_stores_what_s3fs_stores(sides: tuple[Side, Side], call: Call) -> None:
    """s3fs gets lists and strings, because it misreads some other forms."""
    ours, bare = sides
    assert ours.run(call) == bare.run(Call(call.method, call.arguments, call.view))
    renamed = call.method in ("mv", "move", "rename")
    assert ours.state(renamed) == bare.state(renamed)


@pytest.mark.parametrize("session", SESSIONS.values(), ids=SESSIONS)
def test_a_file_system_is_managed_like_s3fs(sides: tuple[Side, Side], session: Callable[[Any, str], Any]) -> None:
    ours, bare = sides
    assert (session(ours.fs, ours.top), ours.state()) == (session(bare.fs, bare.top), bare.state())
