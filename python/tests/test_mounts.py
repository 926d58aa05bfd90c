"""Moves and copies between mounts, which may show the same files."""

import grp
import os
import shutil
import uuid
from datetime import datetime, timezone
from pathlib import Path
from typing import Any, Callable, Iterator

import fsspec
import pytest

from cadastre_fsspec import CadastreFileSystem
from cadastre_fsspec.cluster.masters import Masters
from conftest import Place, S3Calls, files_in, fill, new_place

Mount = Callable[..., str]


@pytest.fixture
def mount(fs: CadastreFileSystem) -> Iterator[Mount]:
    """Mounts a local directory, and returns the mount point."""
    points: list[str] = []

    def add(directory: Any, **options: str) -> str:
        point = "/" + uuid.uuid4().hex
        fs._namespace.change("mounts", path=point, storeUri=f"file://{directory}", writable=True, shared=True, options=options)
        points.append(point)
        return point

    yield add
    for point in points:
        fs._namespace.change("mounts/remove", path=point)


@pytest.fixture
def memory_fs(options: dict[str, Any]) -> CadastreFileSystem:
    endpoint: dict[str, Any] = {"endpoint_url": os.environ["MEMORY_S3_ENDPOINT"]}
    s3 = endpoint if "endpoint_url" in fsspec.config.conf.get("s3", {}) else {"client_kwargs": endpoint, "s3_additional_kwargs": {}}
    return CadastreFileSystem(**options, store_options={"s3": s3})


@pytest.fixture
def memory(memory_fs: CadastreFileSystem) -> Place:
    return new_place(memory_fs, "/memory")


def describe(place: Place, name: str, operation: str = "head_object") -> Any:
    bucket, _, key = f"{place.store_path}/{name}".partition("/")
    return place.store.call_s3(operation, Bucket=bucket, Key=key)


@pytest.mark.parametrize("disguise", ["none", "link", "store name"])
def test_a_file_is_not_moved_onto_itself(fs: CadastreFileSystem, local: Place, mount: Mount, tmp_path: Path, disguise: str) -> None:
    fill(fs, local, "d/a")
    (tmp_path / "link").symlink_to(local.store_path)
    options = {"store.name": "other"} if disguise == "store name" else {}
    again = mount(tmp_path / "link" if disguise == "link" else local.store_path, **options)
    for source, destination in (("/d/a", "/d/a"), ("/d/a", "/d"), ("/d", ""), ("/d/*", "/d")):
        with pytest.raises(shutil.SameFileError):
            fs.mv(local.path + source, again + destination, recursive=True)
    assert files_in(fs, local) == {"d/a": "d/a"}


@pytest.mark.s3
@pytest.mark.parametrize("again", ["/memory-again", "/memory-alias"])
def test_an_object_is_not_moved_onto_itself(memory_fs: CadastreFileSystem, memory: Place, again: str) -> None:
    fill(memory_fs, memory, "a")
    with pytest.raises(shutil.SameFileError):
        memory_fs.mv(memory.path + "/a", memory.path.replace("/memory", again) + "/a")
    assert files_in(memory_fs, memory) == {"a": "a"}


@pytest.mark.parametrize("replaces", [False, True])
def test_a_move_to_another_mount_keeps_times_and_extended_attributes(
        fs: CadastreFileSystem, place: Place, mount: Mount, tmp_path: Path, replaces: bool) -> None:
    def kept(path: str) -> list[Any]:
        entry = CadastreFileSystem(**fs.storage_options, sync_interval=0).info(path)
        return [entry["mtime"], {xattr["name"]: xattr["text"] for xattr in entry["xattrs"]}]

    other = mount(tmp_path)
    fs.pipe({other + "/d/a": b"a", **({place.path + "/a": b"old"} if replaces else {})})
    for name in ("/d/a", "/d"):
        fs._namespace.change("attributes", path=other + name, modifiedMillis=10**12, xattrs={"user.retain": name})
    fs.mv(other + "/d", place.path + "/d", recursive=True)
    assert kept(place.path + "/d")[1] == {"user.retain": "/d"}
    assert fs.info(place.path + "/d")["mtime"] == 10**9
    fs.mv(place.path + "/d/a", other + "/a")
    fs.mv(other + "/a", place.path + "/a")
    assert kept(place.path + "/a") == [10**9, {"user.retain": "/d/a"}]
    fs.copy(place.path + "/a", other + "/copy")
    assert kept(other + "/copy")[0] > 10**9


def test_a_move_between_disks_keeps_their_extended_attributes(
        fs: CadastreFileSystem, local: Place, mount: Mount, tmp_path: Path) -> None:
    fill(fs, local, "a")
    try:
        os.setxattr(local.store_path + "/a", "user.checksum", b"\xff")
    except (AttributeError, OSError):
        pytest.skip("The file system has no extended attributes")
    os.chmod(local.store_path + "/a", 0o444)
    fs.mv(local.path + "/a", mount(tmp_path) + "/a")
    assert os.getxattr(tmp_path / "a", "user.checksum") == b"\xff"


def test_a_move_keeps_an_attribute_that_is_not_text(fs: CadastreFileSystem, local: Place, mount: Mount, tmp_path: Path) -> None:
    fill(fs, local, "a")
    fs._namespace.change("attributes", path=local.path + "/a", binaryXattrs={"user.key": "/w=="})
    fs.mv(local.path + "/a", target := mount(tmp_path) + "/a")
    assert fs.info(target)["xattrs"] == [{"name": "user.key", "base64": "/w=="}]


@pytest.mark.s3
def test_a_move_that_cannot_check_for_annotations_warns(
        memory_fs: CadastreFileSystem, memory: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    memory_fs.pipe(memory.path + "/a", b"a")
    driver, _ = memory_fs._copier._drivers.locate(memory_fs.info(memory.path)["storeUri"])
    monkeypatch.delattr(type(driver.s3), "list_object_annotations", raising=False)
    with pytest.warns(UserWarning, match="cannot list annotations"):
        memory_fs.mv(memory.path + "/a", memory.path.replace("/memory", "/memory-again") + "/b", overwrite=False)


@pytest.mark.s3
def test_an_object_replaces_an_equal_one(memory_fs: CadastreFileSystem, memory: Place) -> None:
    memory_fs.pipe({memory.path + "/a": b"same", memory.path + "/d/a": b"same"})
    memory_fs.mv(memory.path + "/a", memory.path.replace("/memory", "/memory-alias") + "/d/a")
    assert files_in(memory_fs, memory) == {"d/a": "same"}


def test_overlaps_are_refused_through_a_second_mount(fs: CadastreFileSystem, local: Place, mount: Mount) -> None:
    names = ["a", "b", "d/d/x", "d/x"]
    fill(fs, local, *names)
    first, second = local.path, mount(local.store_path)
    moves: list[Any] = [([first + "/a", first + "/b"], [second + "/b", second + "/a"]), (first + "/d/", second),
                        ([first + "/a", first + "/b"], [first + "/c", second + "/c"]), (first + "/d", second + "/d/d/new")]
    for source, destination in moves:
        with pytest.raises((ValueError, OSError), match="Nothing was moved"):
            fs.mv(source, destination, recursive=True)
    with pytest.raises(shutil.SameFileError):
        fs.copy(first + "/a", second + "/a")
    assert files_in(fs, local) == {name: name for name in names}


def before_delete(monkeypatch: pytest.MonkeyPatch, action: Callable[[dict[str, Any]], object]) -> None:
    post = Masters.post

    def send(masters: Masters, route: str, body: dict[str, Any], headers: dict[str, str]) -> Any:
        if route == "delete":
            action(body)
        return post(masters, route, body, headers)

    monkeypatch.setattr(Masters, "post", send)


@pytest.mark.parametrize("synced", [True, False])
def test_a_source_that_changes_just_before_its_delete_stays(
        fs: CadastreFileSystem, place: Place, mount: Mount, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, synced: bool) -> None:
    def change(body: dict[str, Any]) -> None:
        place.store.pipe_file(place.store_path + "/a", b"newer")
        if synced:
            fill(fs, place)

    fill(fs, place, "a")
    before_delete(monkeypatch, change)
    with pytest.raises(OSError, match="was not deleted"):
        fs.mv(place.path + "/a", mount(tmp_path))
    assert files_in(fs, place) == {"a": "newer"}


def test_a_directory_moves_with_its_unloaded_files_and_keeps_later_ones(
        fs: CadastreFileSystem, place: Place, mount: Mount, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    fill(fs, place, "d/a")
    place.store.pipe_file(place.store_path + "/d/unloaded", b"unloaded")
    before_delete(monkeypatch, lambda body: place.store.pipe_file(place.store_path + "/d/late", b"late"))
    with pytest.raises(OSError, match="was not deleted"):
        fs.mv(place.path + "/d", mount(tmp_path), recursive=True)
    assert sorted(os.listdir(tmp_path / "d")) == ["a", "unloaded"]
    assert place.store.cat_file(place.store_path + "/d/late") == b"late"


@pytest.mark.parametrize("overwrite", [True, False])
def test_modes_survive_a_move_and_the_move_back(
        fs: CadastreFileSystem, place: Place, mount: Mount, tmp_path: Path, overwrite: bool) -> None:
    modes = {"": "0750", "/a": "0600", "/e": "0700", "/e/b": "0440"}
    fill(fs, place, "d/a", "d/e/b")
    for name, mode in modes.items():
        fs._namespace.change("attributes", path=f"{place.path}/d{name}", mode=mode, group=grp.getgrgid(os.getegid()).gr_name)
    other = mount(tmp_path)
    for source, destination in ((place.path, other), (other, place.path)):
        fs.mv(source + "/d", destination, recursive=True, overwrite=overwrite)
        assert {name: fs.info(f"{destination}/d{name}")["mode"] for name in modes} == modes


def test_a_directory_merges_into_a_mount_point(fs: CadastreFileSystem, mount: Mount, tmp_path: Path) -> None:
    point = mount(tmp_path)
    fs.pipe_file(point + "/d/a", b"a")
    fs.mv(point + "/d/", point, recursive=True)
    assert os.listdir(tmp_path) == ["a"]


@pytest.mark.s3
@pytest.mark.parametrize("method", ["CopyObject", "multipart copy", "upload"])
def test_a_moved_object_keeps_its_properties(
        memory_fs: CadastreFileSystem, memory: Place, method: str, monkeypatch: pytest.MonkeyPatch) -> None:
    properties: dict[str, Any] = {
        "ContentType": "text/x-mine", "Metadata": {"k": "v"}, "StorageClass": "STANDARD_IA",
        "ServerSideEncryption": "aws:kms", "SSEKMSKeyId": "mine", "ObjectLockLegalHoldStatus": "ON",
        "ObjectLockMode": "GOVERNANCE", "ObjectLockRetainUntilDate": datetime(2200, 1, 1, tzinfo=timezone.utc)}
    memory_fs.pipe(memory.path + "/a", b"a", Tagging="team=a%20b", **properties)
    memory_fs._namespace.change("attributes", path=memory.path + "/a", mode="0640", owner="alice", group="staff")
    if method == "multipart copy":
        monkeypatch.setattr("s3fs.core.MANAGED_COPY_THRESHOLD", 0)
    moved = memory.path.replace("/memory", "/memory-again") + "/b"
    memory_fs.mv(memory.path + "/a", moved, overwrite=method != "upload")
    head = describe(memory, "b")
    assert {name: head.get(name) for name in properties} == properties
    assert describe(memory, "b", "get_object_tagging")["TagSet"] == [{"Key": "team", "Value": "a b"}]
    assert [memory_fs.info(moved)[field] for field in ("mode", "owner", "group")] == ["0640", "alice", "staff"]


@pytest.mark.s3
def test_a_move_keeps_annotations_or_is_refused(
        memory_fs: CadastreFileSystem, memory: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    memory_fs.pipe(memory.path + "/a", b"a")
    if not hasattr(memory.store.s3, "put_object_annotation"):
        pytest.skip("Missing tool: a botocore that knows annotations")
    bucket, _, key = f"{memory.store_path}/a".partition("/")
    memory.store.call_s3("put_object_annotation", Bucket=bucket, Key=key, AnnotationName="lineage", AnnotationPayload=b"job 7")
    monkeypatch.setattr("s3fs.core.MANAGED_COPY_THRESHOLD", 0)
    moved = memory.path.replace("/memory", "/memory-again") + "/b"
    with pytest.raises(OSError, match="with its annotations. A move with overwrite=True"):
        memory_fs.mv(memory.path + "/a", moved, overwrite=False)
    with monkeypatch.context() as huge, pytest.raises(OSError, match="with its annotations$"):
        huge.setattr("cadastre_fsspec.drivers.objects._MAX_COPY_OBJECT_BYTES", 0)
        memory_fs.mv(memory.path + "/a", moved)
    memory_fs.mv(memory.path + "/a", moved)
    assert describe(memory, "b", "list_object_annotations")["Annotations"] == [{"AnnotationName": "lineage"}]


@pytest.mark.s3
def test_a_move_uses_no_parts_where_swift_would_change_the_metadata(
        memory_fs: CadastreFileSystem, memory: Place, s3_calls: S3Calls, monkeypatch: pytest.MonkeyPatch) -> None:
    from aiobotocore.client import AioBaseClient

    call = AioBaseClient._make_api_call

    async def as_swift(self: Any, operation: str, arguments: dict[str, Any]) -> Any:
        response = await call(self, operation, arguments)
        response["ResponseMetadata"]["HTTPHeaders"]["x-trans-id"] = "tx1"
        return response

    memory_fs.pipe_file(memory.path + "/a", b"a", Metadata={"job_id": "7"})
    monkeypatch.setattr(AioBaseClient, "_make_api_call", as_swift)
    monkeypatch.setattr("s3fs.core.MANAGED_COPY_THRESHOLD", 0)
    memory_fs.mv(memory.path + "/a", memory.path.replace("/memory", "/memory-again") + "/b")
    assert {"CopyObject", "UploadPartCopy"} & {name for name, _, _ in s3_calls} == {"CopyObject"}


@pytest.mark.s3
def test_a_name_with_a_percent_sign_is_not_copied_in_parts(
        memory_fs: CadastreFileSystem, memory: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    memory_fs.pipe({memory.path + "/x%41": b"percent", memory.path + "/xA": b"decoded"})
    monkeypatch.setattr("s3fs.core.MANAGED_COPY_THRESHOLD", 0)
    memory_fs.copy(memory.path + "/x%41", memory.path + "/whole")
    memory_fs.copy(memory.path + "/xA", memory.path + "/parts")
    assert ["-" in describe(memory, name)["ETag"] for name in ("whole", "parts")] == [False, True]
    monkeypatch.setattr("cadastre_fsspec.drivers.objects._MAX_COPY_OBJECT_BYTES", 0)
    with pytest.raises(OSError, match="the store may read .*/xA instead"):
        memory_fs.copy(memory.path + "/x%41", memory.path + "/huge")


@pytest.mark.s3
def test_a_copy_stays_within_the_limit_of_parts(
        memory_fs: CadastreFileSystem, memory: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    memory_fs.pipe(memory.path + "/a", bytes(11 << 20))
    monkeypatch.setattr("s3fs.core.MANAGED_COPY_THRESHOLD", 0)
    monkeypatch.setattr("cadastre_fsspec.drivers.objects._PART_BYTES", 5 << 20)
    monkeypatch.setattr("cadastre_fsspec.drivers.objects._MAX_PARTS", 2)
    memory_fs.copy(memory.path + "/a", memory.path + "/b")
    assert describe(memory, "b")["ETag"].endswith('-2"')


@pytest.mark.s3
def test_a_copy_in_one_bucket_keeps_the_encryption_key(memory_fs: CadastreFileSystem, memory: Place) -> None:
    memory_fs.pipe_file(memory.path + "/a", b"a", ServerSideEncryption="aws:kms", SSEKMSKeyId="mine")
    memory_fs.copy(memory.path + "/a", memory.path + "/b")
    assert describe(memory, "b").get("SSEKMSKeyId") == "mine"


@pytest.mark.s3
@pytest.mark.parametrize("algorithm", [{}, {"s3.encryption": "SSE-KMS"}])
def test_new_objects_get_the_encryption_of_their_mount(memory_fs: CadastreFileSystem, memory: Place, algorithm: Any) -> None:
    memory_fs.pipe_file(memory.path + "/a", b"a", ServerSideEncryption="aws:kms", SSEKMSKeyId="own")
    encryption = algorithm | {"s3.encryption.key": "of-mount"}
    memory_fs._namespace.change("mounts/update", path="/memory", options=encryption)
    try:
        memory_fs.touch(memory.path + "/empty")
        memory_fs.copy(memory.path + "/a", memory.path + "/copy")
        memory_fs.copy(memory.path + "/a", memory.path + "/b", ServerSideEncryption="aws:kms", SSEKMSKeyId="own")
        memory_fs.mv(memory.path.replace("/memory", "/memory-again") + "/a", memory.path + "/moved")
        memory_fs.mv(memory.path.replace("/memory", "/memory-alias") + "/b", memory.path + "/from-other-bucket")
        with memory_fs.transaction:
            memory_fs.pipe_file(memory.path + "/multipart", b"a")
        memory_fs.pipe_file(memory.path + "/chosen", b"a", ServerSideEncryption="AES256")
    finally:
        memory_fs._namespace.change("mounts/update", path="/memory", removeOptions=list(encryption))
    names = ("empty", "copy", "multipart", "from-other-bucket", "chosen", "moved")
    assert [describe(memory, name).get("SSEKMSKeyId") for name in names] == ["of-mount"] * 4 + [None, "own"]


@pytest.mark.s3
def test_new_objects_get_the_acl_of_their_mount(
        memory_fs: CadastreFileSystem, memory: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    memory_fs._namespace.change("mounts/update", path="/memory", options={"s3.acl": "BucketOwnerFullControl"})
    try:
        memory_fs.pipe_file(memory.path + "/a", b"a")
        memory_fs.touch(memory.path + "/empty")
        memory_fs.copy(memory.path + "/a", memory.path + "/copy")
        with memory_fs.transaction:
            memory_fs.pipe_file(memory.path + "/multipart", b"a")
        monkeypatch.setattr("s3fs.core.MANAGED_COPY_THRESHOLD", 0)
        memory_fs.copy(memory.path + "/a", memory.path + "/parts")
        memory_fs.pipe_file(memory.path + "/chosen", b"", acl="private")
    finally:
        memory_fs._namespace.change("mounts/update", path="/memory", removeOptions=["s3.acl"])
    heads = [describe(memory, name) for name in ("a", "empty", "copy", "multipart", "parts", "chosen")]
    acls = [head["ResponseMetadata"]["HTTPHeaders"].get("x-amz-acl") for head in heads]
    assert acls == ["bucket-owner-full-control"] * 5 + ["private"]


@pytest.mark.s3
def test_a_key_does_not_move_to_another_bucket(memory_fs: CadastreFileSystem, memory: Place) -> None:
    memory_fs.pipe_file(memory.path + "/a", b"a", ServerSideEncryption="aws:kms", SSEKMSKeyId="of-another-region")
    memory_fs.mv(memory.path + "/a", memory.path.replace("/memory", "/memory-alias") + "/b")
    assert describe(memory, "b").get("SSEKMSKeyId") is None


@pytest.mark.s3
def test_a_range_of_an_empty_archived_object_is_refused(memory_fs: CadastreFileSystem, memory: Place) -> None:
    memory_fs.pipe(memory.path + "/cold", b"", StorageClass="GLACIER")
    memory_fs.pipe(memory.path + "/warm", b"")
    with pytest.raises(PermissionError):
        memory_fs.cat_file(memory.path + "/cold", start=0)
    assert memory_fs.cat_file(memory.path + "/warm", start=0) == b""


def write_tree(root: Path, *names: str) -> Path:
    for name in names:
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(name)
    return root


def names_below(root: Path) -> list[str]:
    return sorted(str(file.relative_to(root)) for file in root.rglob("*") if file.is_file())


def test_a_move_leaves_only_excluded_names(fs: CadastreFileSystem, mount: Mount, tmp_path: Path, caplog: Any) -> None:
    hot = write_tree(tmp_path / "hot", "t/d1/a", "t/d1/.DS_Store", "t/d2/b")
    cold = write_tree(tmp_path / "cold", "kept")
    source = mount(hot, exclude=".DS_Store")

    fs.mv(f"{source}/t", f"{mount(cold)}/t", recursive=True)

    assert (names_below(hot), names_below(cold)) == (["t/d1/.DS_Store"], ["kept", "t/d1/a", "t/d2/b"])
    assert f"{source}/t/d1 stays" in caplog.text


def test_a_copy_with_an_excluded_target_writes_no_marker(fs: CadastreFileSystem, mount: Mount, tmp_path: Path) -> None:
    hot = write_tree(tmp_path / "hot", "t/_SUCCESS", "t/a.csv", "t/b.tmp")
    cold = write_tree(tmp_path / "cold", "kept")

    with pytest.raises(PermissionError, match="b.tmp"):
        fs.cp(f"{mount(hot)}/t", f"{mount(cold, exclude='*.tmp')}/t", recursive=True)

    assert names_below(cold) == ["kept", "t/a.csv"]


@pytest.mark.parametrize("call", ["mv", "cp", "put", "pipe"])
def test_an_excluded_target_stops_no_other_data_file(fs: CadastreFileSystem, mount: Mount, tmp_path: Path, call: str) -> None:
    names = ["t/a/.DS_Store", "t/a/f", "t/b/g"]
    hot = write_tree(tmp_path / "hot", *names)
    cold = write_tree(tmp_path / "cold", "kept")
    source, target = mount(hot), mount(cold, exclude=".DS_Store")

    with pytest.raises(PermissionError, match="'exclude'.*t/a/.DS_Store"):
        if call == "pipe":
            fs.pipe({f"{target}/{name}": b"x" for name in names})
        else:
            getattr(fs, call)(f"{hot if call == 'put' else source}/t", f"{target}/t", recursive=True)

    assert names_below(cold) == ["kept", "t/a/f"] + ["t/b/g"] * (call != "pipe")  # The last of a list may be a manifest.
    assert names_below(hot) == (names[:1] if call == "mv" else names)


@pytest.mark.s3
def test_an_unloaded_object_is_not_read_if_the_namespace_would_hide_it(memory_fs: CadastreFileSystem, memory: Place) -> None:
    memory.store.pipe({f"{memory.store_path}/{name}": b"x" for name in ("a.hidden", "a")})
    memory_fs._namespace.change("mounts/update", path="/memory", options={"exclude": "*.hidden"})
    try:
        with pytest.raises(FileNotFoundError):
            memory_fs.cat_file(memory.path + "/a.hidden")
    finally:
        memory_fs._namespace.change("mounts/update", path="/memory", removeOptions=["exclude"])
    memory_fs._namespace.change("attributes", path=memory.path, mode="0700")
    with pytest.raises(PermissionError):
        CadastreFileSystem(**memory_fs.storage_options | {"user": "stranger"}).cat_file(memory.path + "/a")
