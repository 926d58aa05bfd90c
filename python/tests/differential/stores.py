"""The bare stores: how to fill one, call its own driver, and read what it contains."""

import os
import posixpath
import uuid
from pathlib import Path, PurePosixPath
from typing import Any

import fsspec

from .sequence import File, is_pattern

Tree = dict[str, str]  # The kind of each entry by its relative path: directory, file, link or archived.


def ancestors(path: str) -> list[str]:
    return [str(parent) for parent in PurePosixPath(path).parents][:-1]


class Store:
    def __init__(self, uri: str, **options: Any) -> None:
        self.driver, self.root = fsspec.core.url_to_fs(uri, **options)

    def add(self, root: str, file: File) -> None:
        self.driver.pipe_file(f"{root}/{file.path}", file.data)

    def tree(self, root: str) -> Tree:
        return {posixpath.relpath(name, root): "link" if entry.get("islink") else entry["type"]
                for name, entry in self.driver.find(root, withdirs=True, detail=True).items() if name != root}

    def content(self, path: str) -> Any:
        return self.driver.cat_file(path)

    def call(self, method: str, *paths: Any, **options: Any) -> Any:
        if "start" in options and self.driver.isfile(*paths) and not self.driver.size(*paths):
            options = {}  # The drivers refuse some ranges of an empty file.
        return getattr(self.driver, method)(*paths, **options)


class Disk(Store):
    def __init__(self, uri: str) -> None:
        super().__init__(uri, auto_mkdir=True)

    def add(self, root: str, file: File) -> None:
        super().add(root, file)
        path = Path(root, file.path)
        if file.trait == "private":
            path.chmod(0o600)
        elif file.trait == "link":
            path.symlink_to(path.rename(f"{root}-{uuid.uuid4().hex}"))

    def content(self, path: str) -> Any:
        return super().content(path), oct(os.stat(path).st_mode)

    def call(self, method: str, *paths: Any, **options: Any) -> Any:
        if method in ("mv", "copy") and isinstance(paths[0], str) and not is_pattern(paths[0]):
            os.lstat(paths[0])  # With auto_mkdir, the driver would create the destination's parents before it fails.
        return super().call(method, *paths, **options)


class Bucket(Store):
    """Its policy requires the encryption header. Through cadastre://, only the mount's options supply that."""

    def __init__(self, uri: str) -> None:
        super().__init__(uri, use_listings_cache=False, s3_additional_kwargs={"ServerSideEncryption": "aws:kms"})

    def add(self, root: str, file: File) -> None:
        self.driver.pipe_file(f"{root}/{file.path}", file.data, StorageClass="GLACIER" if file.trait == "archived" else "STANDARD")

    def tree(self, root: str) -> Tree:
        bucket, _, prefix = f"{root}/".partition("/")
        objects = self.driver.call_s3("list_objects_v2", Bucket=bucket, Prefix=prefix).get("Contents", [])
        keys = {each["Key"].removeprefix(prefix): "archived" if each.get("StorageClass") == "GLACIER" else "file"
                for each in objects}
        directories = {parent: "directory" for key in keys for parent in ancestors(key + "x")}  # A marker's key ends with a slash.
        return directories | {key: kind for key, kind in keys.items() if posixpath.basename(key)}

    def call(self, method: str, *paths: Any, **options: Any) -> Any:
        if method == "pipe_file":
            options["data"] = options.pop("value")
        if method == "mv" and options["recursive"]:  # s3fs's own `mv` fails to copy the directory itself, which is no object.
            self.driver.copy(*paths, **options)
            return self.driver.rm(paths[0], **options)
        return super().call(method, *paths, **options)


class Hdfs(Store):
    def __init__(self, uri: str) -> None:
        fsspec.register_implementation("hdfs", "differential.webhdfs.HdfsOverHttp", clobber=True)
        super().__init__(uri)

    def add(self, root: str, file: File) -> None:
        super().add(root, file)
        if file.trait == "private":
            self.driver.chmod(f"{root}/{file.path}", "600")

    def content(self, path: str) -> Any:
        return super().content(path), self.driver.info(path)["permission"]


def open_store(uri: str) -> Store:
    return Disk(uri) if uri.startswith("file:") else Bucket(uri) if uri.startswith("s3:") else Hdfs(uri)
