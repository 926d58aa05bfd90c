"""Kills a leader while it changes a bucket, and times how soon the path is usable. See measurements/interrupted-changes."""
import argparse
import contextlib
import getpass
import json
import os
import signal
import socket
import statistics
import subprocess
import threading
import time
import urllib.error
import urllib.parse
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Optional

HANG_SECONDS = 120
POLL_SECONDS = 0.02


class Proxy:
    """Forwards connections to the bucket. Once armed, it swallows the next request that changes the bucket."""

    def __init__(self, endpoint: str) -> None:
        self.store = ("127.0.0.1", urllib.parse.urlsplit(endpoint).port or 80)
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.swallowed = threading.Event()
        self.swallowed.set()
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        while True:
            client, store = self.listener.accept()[0], socket.create_connection(self.store)
            for source, target in (client, store), (store, client):
                source.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                threading.Thread(target=self.forward, args=(source, target), daemon=True).start()

    def forward(self, source: socket.socket, target: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                if data.startswith((b"PUT ", b"DELETE ", b"POST ")) and not self.swallowed.is_set():
                    self.swallowed.set()
                    return
                target.sendall(data)
            target.shutdown(socket.SHUT_WR)


def call(port: int, route: str, body: Optional[dict[str, Any]] = None) -> bytes:
    """Sends a call until it succeeds, always with the same operation id."""
    headers = {"Cadastre-User": getpass.getuser(), "Content-Type": "application/json",
               "Operation-Id": f"{int(time.time() * 1000)}-{os.getpid()}-{time.monotonic_ns()}"}
    request = urllib.request.Request(f"http://127.0.0.1:{port}{route}", json.dumps(body).encode() if body else None, headers)
    end = time.monotonic() + HANG_SECONDS
    while True:
        try:
            with urllib.request.urlopen(request, timeout=HANG_SECONDS) as response:
                return bytes(response.read())
        except urllib.error.HTTPError as error:
            if error.code < 500 and error.code != 429 or time.monotonic() > end:
                raise RuntimeError(f"{route}: {error.read().decode()}") from error
            time.sleep(POLL_SECONDS)


def leads(port: int) -> bool:
    try:
        urllib.request.urlopen(f"http://127.0.0.1:{port}/health/leader").close()
        return True
    except urllib.error.HTTPError:
        return False


def interrupt(kind: str, name: str, proxy: Proxy, arguments: argparse.Namespace) -> tuple[float, float]:
    """Returns the seconds from the kill until the change is done and listed, and until a new directory exists below it."""
    ports = {f"m{i + 1}": arguments.base_port + 2 + 3 * i for i in range(3)}
    call(ports["m1"], "/v1/mkdir", {"path": f"{name}-source/inside", "parents": True})
    leader = next(member for member, port in ports.items() if leads(port))
    port = next(port for member, port in ports.items() if member != leader)
    changes: dict[str, tuple[str, dict[str, Any]]] = {
        "mkdir": ("/v1/mkdir", {"path": name}),
        "upload": ("/v1/create", {"path": f"{name}/file", "parents": True, "overwrite": True}),
        "rename": ("/v1/rename", {"source": f"{name}-source", "destination": name}),
    }
    proxy.swallowed.clear()
    with ThreadPoolExecutor(1) as pool:
        change = pool.submit(call, port, *changes[kind])
        # An upload needs no request that changes the bucket; it is interrupted while its write lease is open.
        while not proxy.swallowed.wait(POLL_SECONDS) and not change.done():
            pass
        proxy.swallowed.set()
        start = time.monotonic()
        os.kill(int(Path(arguments.dir, leader, "master.pid").read_text()), signal.SIGKILL)
        change.result()
    listing = call(port, f"/v1/list?path={name}")
    listed = time.monotonic() - start
    call(port, "/v1/mkdir", {"path": f"{name}/next"})
    assert kind != "rename" or f"{name}/inside".encode() in listing, listing
    return listed, time.monotonic() - start


def main() -> None:
    parser = argparse.ArgumentParser()
    for option in "--program", "--dir", "--endpoint":
        parser.add_argument(option, required=True)
    for option in "--base-port", "--rounds":
        parser.add_argument(option, type=int, required=True)
    parser.add_argument("mount", nargs="+", help="the bucket's URI, and the options of `fs mount`")
    arguments = parser.parse_args()

    def run(*words: str) -> None:
        subprocess.run([arguments.program, *words], check=True, capture_output=True)

    start = "local", "start", "--masters", "3", "--dir", arguments.dir, "--base-port", str(arguments.base_port)
    proxy = Proxy(arguments.endpoint)
    os.environ["CADASTRE_MASTERS"] = ",".join(f"127.0.0.1:{arguments.base_port + 1 + 3 * i}" for i in range(3))
    run(*start)
    run("fs", "mount", "--writable", "/bucket", *arguments.mount,
        f"--option=s3.endpoint=http://127.0.0.1:{proxy.listener.getsockname()[1]}")
    for kind in "mkdir", "upload", "rename":
        times = []
        for number in range(arguments.rounds):
            times.append(interrupt(kind, f"/bucket/{kind}-{number}", proxy, arguments))
            run(*start)
        listed, changed = map(statistics.median, zip(*times))
        print(f"  {kind}: listed after {listed:.1f} s, and changed again after {changed:.1f} s (medians)", flush=True)


if __name__ == "__main__":
    main()
