"""The mount table: where a path of the namespace is in its store."""

from typing import Any, Optional

from ..drivers.kinds import is_s3
from ..drivers.stores import outside_mounts
from ..paths import is_below


class Mounts:
    """The mounts that the cluster has reported in one response."""

    def __init__(self, mounts: list[dict[str, Any]]) -> None:
        self._innermost_first = sorted(mounts, key=lambda mount: -len(mount["path"]))

    def _resolve(self, path: str) -> tuple[dict[str, Any], str]:
        """The mount, which is empty if there is none, and the rest of the path."""
        for mount in self._innermost_first:
            if path == mount["path"] or is_below(path, mount["path"]):
                return mount, path.removeprefix(mount["path"].rstrip("/"))
        return {}, path

    def point(self, path: str) -> str:
        """The path of the mount that holds this path; empty outside mounts."""
        return str(self._resolve(path)[0].get("path", ""))

    def uri(self, path: str) -> str:
        mount, rest = self._resolve(path)
        if not mount:
            raise outside_mounts(path)
        return str(mount["storeUri"]).removesuffix("/") + rest

    def find_uri(self, path: str) -> Optional[str]:
        """The `storeUri` of the path's status; None outside mounts."""
        mount, rest = self._resolve(path)
        return str(mount["storeUri"]).removesuffix("/" if rest else "") + rest if mount else None

    def find_uris(self, paths: list[str]) -> list[Optional[str]]:
        """Like `find_uri` for each path, but fast if one mount holds them all."""
        if len(self._innermost_first) == 1:
            prefix = self._innermost_first[0]["path"].rstrip("/") + "/"
            uri, start = self.find_uri(prefix), len(prefix)
            return [f"{uri}{path[start:]}" if path.startswith(prefix) else self.find_uri(path) for path in paths]
        return [self.find_uri(path) for path in paths]

    def around(self, path: str) -> "Mounts":
        """Only the mounts at, above and below this path."""
        return Mounts([mount for mount in self._innermost_first
                       if path == mount["path"] or is_below(path, mount["path"]) or is_below(mount["path"], path)])

    def entries(self) -> list[dict[str, Any]]:
        return self._innermost_first

    def ids(self) -> set[int]:
        return {mount["mountId"] for mount in self._innermost_first}

    def is_in_bucket(self, path: str) -> bool:
        return is_s3(self._resolve(path)[0].get("storeUri", ""))

    def is_read_only(self, path: str) -> bool:
        return self._resolve(path)[0].get("writable") is False

    def has_mount_point(self, path: str) -> bool:
        """Whether one is at or below this path."""
        return any(path == mount["path"] or is_below(mount["path"], path) for mount in self._innermost_first)

    def options(self, path: str) -> dict[str, str]:
        return dict(self._resolve(path)[0].get("options", {}))

    def place(self, path: str) -> str:
        """A path-like name that is the same through every mount of a store, unless the store has an unknown second name."""
        mount, rest = self._resolve(path)
        if not mount:
            return path
        uri = mount["storeUri"]
        # This client reaches a bucket through one endpoint, whatever endpoints its mounts name.
        root = "s3:" + uri.partition("://")[2] if is_s3(uri) else mount.get("storePlace", uri)
        return "/".join(name for name in (root + rest).split("/") if name)
