"""hdfs:// over WebHDFS. fsspec's default driver needs libhdfs, which only a Hadoop installation has."""

import getpass
import io
import os
import posixpath
from typing import Any, Callable

from fsspec.implementations.webhdfs import WebHDFS


class HdfsOverHttp(WebHDFS):
    """Reports failed renames and deletes, which WebHDFS ignores, and transfers each file in one request."""

    protocol = "hdfs"

    def __init__(self, host: str, **ignored: Any) -> None:
        super().__init__(host, port=int(os.environ["WEBHDFS_PORT"]), user=getpass.getuser())
        self.session.trust_env = False

    def _open(self, path: str, mode: str = "rb", **ignored: Any) -> Any:
        if mode == "rb":
            return _Download(self._call("OPEN", path=path).content)
        try:
            permission = self.info(path)["permission"]  # HDFS itself resets it, which is an intended difference.
        except (FileNotFoundError, PermissionError):
            permission = "644"
        return _Upload(lambda data: self._call("CREATE", "put", path, data, overwrite=mode == "wb", permission=permission))

    def ls(self, path: str, detail: bool = False, **ignored: Any) -> list[Any]:
        entries = [entry | {"name": entry["name"].rstrip("/")} for entry in super().ls(path, detail=True)]
        return entries if detail else [entry["name"] for entry in entries]

    def mkdir(self, path: str, **ignored: Any) -> None:
        self.makedirs(path)

    def makedirs(self, path: str, exist_ok: bool = False) -> None:
        if not exist_ok and self.exists(path):
            raise FileExistsError(path)
        super().mkdir(path)

    def rmdir(self, path: str) -> None:
        if self.isfile(path):
            raise NotADirectoryError(path)
        self.rm(path)

    def rm(self, path: Any, recursive: bool = False, **ignored: Any) -> None:
        for each in path if isinstance(path, list) else [path]:
            if not self._call("DELETE", "delete", each, recursive=recursive).json()["boolean"]:
                raise FileNotFoundError(each)

    def cp_file(self, source: str, destination: str, **ignored: Any) -> None:
        if self.isdir(source):
            self.makedirs(destination, exist_ok=True)
        else:
            self.pipe_file(destination, self.cat_file(source))

    def mv(self, source: str, destination: str, **ignored: Any) -> None:
        self.info(source)
        if self.isdir(destination):
            destination = posixpath.join(destination, posixpath.basename(source))
        self.makedirs(posixpath.dirname(destination), exist_ok=True)
        self._call("RENAME", "put", source, destination=destination, renameoptions="OVERWRITE")


class _Download(io.BytesIO):
    @property
    def size(self) -> int:
        return len(self.getvalue())


class _Upload(io.BytesIO):
    def __init__(self, send: Callable[[bytes], Any]) -> None:
        self._send = send

    def close(self) -> None:
        if not self.closed:
            data = self.getvalue()
            super().close()
            self._send(data)
