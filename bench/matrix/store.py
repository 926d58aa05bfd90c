"""Starts a store and the workers of its clients, and mounts it. The paths of its methods are relative to the mount."""
import getpass
import json
import os
import sys
import time
from contextlib import ExitStack, closing, contextmanager, suppress
from pathlib import Path
from typing import Iterator, Optional
from urllib.error import HTTPError
from urllib.request import ProxyHandler, Request, build_opener

from .cells import kind_of
from .tree import Tree
from .worker import Worker

SET_UP_LIMIT_SECONDS = 3600
START_LIMIT_SECONDS, POLL_SECONDS = 300, 0.2


def request(url: str, body: Optional[dict[str, object]] = None) -> None:
    headers = {"Cadastre-User": getpass.getuser(), "Content-Type": "application/json"}
    data = json.dumps(body).encode() if body else None
    build_opener(ProxyHandler({})).open(Request(url, data, headers), timeout=SET_UP_LIMIT_SECONDS).close()


def request_until_ready(url: str, body: Optional[dict[str, object]] = None, limit_seconds: int = START_LIMIT_SECONDS) -> None:
    """Retries while a server is starting, or responds that it is busy or has timed out."""
    end = time.monotonic() + limit_seconds
    while True:
        try:
            return request(url, body)
        except OSError as error:
            if time.monotonic() > end or isinstance(error, HTTPError) and error.code < 500:
                sys.exit(f"{url} has failed: {error.read().decode() if isinstance(error, HTTPError) else error}")
        time.sleep(POLL_SECONDS)


class Store(ExitStack):
    def __init__(self, name: str, java: list[str], scratch: Path) -> None:
        super().__init__()
        self.name, self.mount, self._java, self._scratch = name, f"/{name}", java, scratch
        self._master = f"http://{os.environ['MATRIX_MASTER']}/v1"
        self._workers: dict[tuple[str, bool], Worker] = {}
        self._server = self._own([*java, "io.cadastre.stores.matrix.StoreWorker", kind_of(name), str(scratch / name)])

    def _own(self, command: list[str]) -> Worker:
        return self.enter_context(closing(Worker(command, self._scratch / "workers.log")))

    def start(self, with_gateway: bool) -> None:
        described = json.loads(self.call("describe")[0])
        self.uri: str = described["uri"]
        endpoint = f"http://127.0.0.1:{described['port']}"
        os.environ.update(AWS_ENDPOINT_URL=endpoint, WEBHDFS_PORT=str(described["port"]))
        self.call("write", "start", "0")
        options = described["options"] | ({"hdfs.events": "true"} if self.name == "hdfs-events" else {})
        request_until_ready(f"{self._master}/mounts",
                            {"path": self.mount, "storeUri": self.uri, "writable": True, "options": options})
        if with_gateway:
            gateway = os.environ["MATRIX_GATEWAY"]
            settings = {"port": gateway.rpartition(":")[2], "keys.file": self._scratch / "keys", "s3.endpoint": endpoint}
            self._own(["sh", "-c", 'exec "$MATRIX_CADASTRE" gateway start "$@" >&2', "sh",
                       *(f"-Dcadastre.gateway.{key}={value}" for key, value in settings.items())]).start()
            request_until_ready(f"{gateway}/_health/ready")

    def worker(self, kind: str, is_own: bool) -> Worker:
        """Each side has its own process, so that neither collects the other's garbage."""
        if (kind, is_own) not in self._workers:
            self._workers[kind, is_own] = self._own({
                "java": [*self._java, "io.cadastre.stores.matrix.ClientWorker", kind_of(self.name)],
                "fsspec": [sys.executable, "-m", "matrix.fsspec_worker"],
                "command": [sys.executable, "-m", "matrix.command_worker", *self._java, "org.apache.hadoop.fs.FsShell",
                            "-fs", self.uri]}[kind])
        return self._workers[kind, is_own]

    def call(self, command: str, path: str = "", argument: str = "") -> list[str]:
        """Runs a command of StoreWorker."""
        return self._server.call(self.name, command, path, argument, SET_UP_LIMIT_SECONDS)[1]

    def requests(self) -> int:
        return int(self.call("requests")[0])

    def sync(self, path: str) -> None:
        """Lets the master see a change of the set-up, so that the next measured call does not have to record it."""
        with suppress(HTTPError):
            request(f"{self._master}/status?path={self.mount}/{path}")

    @contextmanager
    def holding(self, tree: Tree) -> Iterator[None]:
        """Creates a tree and loads it into the namespace. Removes it from both afterwards."""
        manifest = self._scratch / "manifest"
        manifest.write_text("".join(f"{path} {size}\n" for path, size in tree.files.items()))
        self.call("fill", tree.name, str(manifest))
        self._sync_mount()
        yield
        self.call("remove", tree.name)
        self._sync_mount()

    def _sync_mount(self) -> None:
        url = f"{self._master}/count?path={self.mount}&timeout={SET_UP_LIMIT_SECONDS}s"
        request_until_ready(url, limit_seconds=SET_UP_LIMIT_SECONDS)
