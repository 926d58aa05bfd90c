"""Connections, routing and resumed listings, against HTTP servers that count what they receive."""

import json
import os
import socket
import ssl
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from types import SimpleNamespace
from typing import Any, Callable, Iterator
from urllib.parse import parse_qs, urlsplit

import pytest

from cadastre_fsspec import CadastreFileSystem, NoAnswer
from cadastre_fsspec.cluster import endpoint, listing, masters, routing
from cadastre_fsspec.cluster.epochs import Epochs
from cadastre_fsspec.runtime.process import this_process
from conftest import Place, fill
from frames import blocks

CERTIFICATES = Path(__file__).parents[2] / "server/src/test/resources/openssl"
HANG_UP = b"<hang up>"  # At the end of a response: the server closes the connection there.
URLS = ["http://127.0.0.1:1", "http://127.0.0.1:2", "http://localhost:3"]


class Server(ThreadingHTTPServer):
    """Responds with the exact bytes that a function returns for the request."""

    request_queue_size = 64

    def __init__(self, respond: Callable[[Any], bytes], tls: bool = False) -> None:
        self.requests: list[Any] = []
        self.connections: list[socket.socket] = []
        server = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def setup(self) -> None:
                server.connections.append(self.request)
                super().setup()

            def do_GET(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                request = SimpleNamespace(method=self.command, target=self.path, headers=self.headers, body=body)
                server.requests.append(request)
                answer = respond(request)
                self.wfile.write(answer.removesuffix(HANG_UP))
                self.close_connection = answer.endswith(HANG_UP)

            do_POST = do_GET

        super().__init__(("127.0.0.1", 0), Handler)
        if tls:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(CERTIFICATES / "P-256.crt", CERTIFICATES / "P-256.key")
            self.socket = context.wrap_socket(self.socket, server_side=True)
        self.address = f"127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=(0.005,), daemon=True).start()

    def changes(self) -> list[Any]:
        return [request for request in self.requests if request.method == "POST"]


Serve = Callable[..., Server]


@pytest.fixture
def serve(monkeypatch: pytest.MonkeyPatch) -> Iterator[Serve]:
    monkeypatch.setattr(Epochs, "GRACE_SECONDS", 60)
    servers: list[Server] = []

    def start(*arguments: Any, **options: Any) -> Server:
        servers.append(Server(*arguments, **options))
        return servers[-1]

    yield start
    for server in servers:
        server.shutdown()
        server.server_close()
    this_process().idle_connections.clear()
    CadastreFileSystem.clear_instance_cache()


def lines(*objects: Any) -> bytes:
    return b"".join(json.dumps(each).encode() + b"\n" for each in objects)


def files(*names: str) -> bytes:
    return lines(*({"path": name, "type": "file", "incomplete": False, "size": 2} for name in names))


def end(entries: int) -> bytes:
    return lines({"end": True, "entries": entries})


def error(code: str, retry: str = "never") -> bytes:
    return lines({"error": {"code": code, "message": "No", "retry": retry, "outcome": "failed" if retry == "never" else "unknown"}})


def response(body: bytes, status: int = 200, header: str = "") -> bytes:
    return f"HTTP/1.1 {status} \r\n{header}Content-Length: {len(body)}\r\n\r\n".encode() + body


def chunked(body: bytes, ending: bytes = b"0\r\n\r\n") -> bytes:
    return f"HTTP/1.1 200 \r\nTransfer-Encoding: chunked\r\n\r\n{len(body):x}\r\n".encode() + body + b"\r\n" + ending


def usual(request: Any) -> bytes:
    if "absent" in request.target:
        return response(error("NOT_FOUND"), 404)
    if "/count" in request.target:
        return response(b'{"files": 2, "directories": 1, "bytes": 2}')
    if "recursive" in request.target:
        return chunked(blocks(files("/t/a", "/t/b") + end(2)))
    return response(blocks(files("/t/a") + end(1)) if "/list" in request.target else files("/t"))


@pytest.mark.parametrize("tls", [False, True])
def test_each_call_of_many_threads_is_one_request_on_a_kept_connection(serve: Serve, tls: bool) -> None:
    threads = 8
    together = threading.Barrier(threads)

    def respond(request: Any) -> bytes:
        together.wait()
        return usual(request)

    server = serve(respond, tls)
    tls_ca = str(CERTIFICATES / "ca.crt") if tls else ""
    calls = [("info", "/t"), ("exists", "/absent"), ("ls", "/t"), ("find", "/t"), ("find", "/absent")]
    calls += [("du", "/t"), ("rm_file", "/t")]
    CadastreFileSystem(server.address, tls_ca=tls_ca)

    def call(method: str, path: str) -> None:
        # As with fsspec.open, each thread gets a file system of its own.
        getattr(CadastreFileSystem(server.address, tls_ca=tls_ca), method)(path)

    with ThreadPoolExecutor(threads) as pool:
        for method, path in calls:
            list(pool.map(call, [method] * threads, [path] * threads))
    assert (len(server.connections), len(server.requests)) == (threads, threads * len(calls))


def test_the_host_name_in_a_certificate_is_checked(serve: Serve) -> None:
    server = serve(usual, tls=True)
    with pytest.raises(NoAnswer, match="certificate verify failed"):
        CadastreFileSystem(f"localhost:{server.server_port}", tls_ca=str(CERTIFICATES / "ca.crt"), timeout=0).info("/t")


@pytest.mark.parametrize("tls", [False, True])
def test_a_connection_that_was_closed_while_idle_fails_no_call(serve: Serve, tls: bool) -> None:
    server = serve(lambda request: usual(request) + HANG_UP, tls)
    fs = CadastreFileSystem(server.address, tls_ca=str(CERTIFICATES / "ca.crt") if tls else "", timeout=0)
    assert fs.exists("/t")
    fs.rm_file("/t")
    assert fs.find("/t") == ["/t/a", "/t/b"]
    assert len(server.requests) == 3


def test_a_change_that_a_dying_master_read_on_a_kept_connection_has_an_unknown_outcome(serve: Serve) -> None:
    def die(request: Any) -> bytes:
        if request.method == "GET":
            return usual(request)
        server.shutdown()
        server.server_close()
        return HANG_UP

    server = serve(die)
    fs = CadastreFileSystem(server.address, timeout=0)
    assert fs.exists("/t")
    with pytest.raises(NoAnswer, match="refused.*not known whether"):
        fs.rm_file("/t")


@pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")
def test_a_forked_process_uses_neither_the_connection_nor_the_lock_of_its_parent(serve: Serve) -> None:
    server = serve(usual)
    fs = CadastreFileSystem(server.address)
    assert fs.exists("/t")
    with this_process().lock:
        if (child := os.fork()) == 0:
            with suppress(BaseException):
                os._exit(0 if fs.exists("/t") else 1)
            os._exit(1)
    assert os.waitpid(child, 0)[1] == 0
    assert fs.exists("/t")
    assert len(server.connections) == 2


def test_every_change_goes_to_the_leader_that_the_last_response_named(serve: Serve) -> None:
    leader: Server
    one, two = (serve(lambda request: response(files("/t"), header=f"Cadastre-Leader: {leader.address}\r\n")) for _ in range(2))
    fs = CadastreFileSystem([one.address, two.address])
    leader = two
    fs.rm_file("/t")
    assert (len(one.changes()), len(two.changes())) == (0, 1)
    leader = one
    assert fs.exists("/t")
    fs.rm_file("/t")
    assert (len(one.changes()), len(two.changes())) == (1, 1)


def test_a_silent_master_is_awaited_only_while_it_passes_the_health_check(serve: Serve, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(endpoint, "SILENCE_SECONDS", 0.01)
    checks = [response(error("BUSY", "later"), 429), response(error("UNAVAILABLE", "elsewhere"), 503)]

    def lag(request: Any) -> bytes:
        return checks.pop(0) if request.target == masters.HEALTH_CHECK else b"" if request.method == "POST" else usual(request)

    silent, other = serve(lag), serve(usual)
    CadastreFileSystem([silent.address, other.address], timeout=3600).rm_file("/t")
    assert checks == []
    assert len({change.headers["Operation-Id"] for change in [*silent.changes(), other.changes()[0]]}) == 1


def test_reads_of_many_processes_spread_evenly_over_the_masters_that_work(monkeypatch: pytest.MonkeyPatch) -> None:
    inherited = routing.Routing(URLS)
    firsts = []
    for seed in range(600):
        monkeypatch.setattr(this_process(), "routing_seed", b"%d" % seed)
        inherited.failed(URLS[0])
        firsts.append(inherited.order(change=False)[0])
    assert all(260 < firsts.count(url) < 340 for url in URLS[1:])


def test_a_master_that_has_failed_is_avoided_and_then_tried_by_one_request(monkeypatch: pytest.MonkeyPatch) -> None:
    now = time.monotonic()
    monkeypatch.setattr(routing, "time", SimpleNamespace(monotonic=lambda: now))
    route = routing.Routing(URLS)
    route.saw_leader("127.0.0.1:3")  # Under another name.
    route.saw_leader("127.0.0.2:2")  # Not one of the masters.
    leader = URLS[2]
    assert route.order(change=True)[0] == leader
    route.failed(leader)
    assert route.order(change=True)[-1] == leader
    now += routing.FIRST_AVOID_SECONDS
    assert [route.order(change=True)[0] == leader for _ in range(2)] == [True, False]
    route.failed(leader)
    now += routing.FIRST_AVOID_SECONDS
    assert route.order(change=True)[-1] == leader
    route.served(leader)
    assert route.order(change=True)[0] == leader


def redirect(location: str, status: int = 307) -> bytes:
    return response(b"moved", status, f"Location: {location}\r\n")


@pytest.mark.parametrize("status", [301, 302, 303, 307, 308])
def test_reads_and_changes_follow_a_redirect(serve: Serve, status: int) -> None:
    master = serve(usual)
    front = serve(lambda request: redirect(f"http://{master.address}{request.target}", status))
    fs = CadastreFileSystem(front.address, user="alice", timeout=0)
    assert fs.find("/t") == ["/t/a", "/t/b"] and not fs.exists("/absent")
    fs.rm_file("/t")
    sent, arrived = front.requests[-1], master.requests[-1]
    assert (arrived.method, arrived.body) == (("GET", b"") if status == 303 else ("POST", sent.body))
    assert (arrived.headers["Operation-Id"], arrived.headers["Cadastre-User"]) == (sent.headers["Operation-Id"], "alice")
    assert len(front.connections) == len(master.connections) == 1


def test_a_token_follows_a_redirect_only_within_its_origin(serve: Serve, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("TOKEN", "secret")
    other = serve(lambda request: redirect(f"http://{front.address}/back"))
    hops = [redirect("/relative"), redirect(f"http://{other.address}/"), response(error("UNAUTHENTICATED"), 401)]
    front: Server = serve(lambda request: hops.pop(0))
    with pytest.raises(NoAnswer, match="another origin.*option masters"):
        CadastreFileSystem(front.address, token="env:TOKEN").info("/t")
    assert [request.headers["Authorization"] for request in front.requests + other.requests] == ["Bearer secret"] * 2 + [None] * 2


@pytest.mark.parametrize("location, reason", [
    ("/loop", "more than 10 redirects"), ("file:///x", "not a valid HTTP URL"), ("http://127.0.0.1:x/", "not a valid HTTP URL")])
def test_a_redirect_that_leads_nowhere_is_not_retried(serve: Serve, location: str, reason: str) -> None:
    with pytest.raises(NoAnswer, match=reason):
        CadastreFileSystem(serve(lambda request: redirect(location)).address, timeout=3600).exists("/t")


def test_a_proxy_may_require_a_user_agent_and_respond_with_203(serve: Serve) -> None:
    proxy = serve(lambda request: response(files("/t"), 203 if request.headers["User-Agent"] else 403))
    assert CadastreFileSystem(proxy.address, timeout=0).exists("/t")


def test_a_listing_resumes_after_its_last_entry(serve: Serve) -> None:
    responses = [chunked(blocks(files("/t/a", "/t/b") + error("VIEW_EXPIRED"))),
                 chunked(blocks(files("/t/c", "/t/d"))[:-8], ending=HANG_UP),
                 chunked(blocks(files("/t/d")), ending=HANG_UP),
                 chunked(blocks(end(0)))]
    server = serve(lambda request: responses.pop(0))
    assert CadastreFileSystem(server.address, timeout=0).ls("/t", detail=False) == ["/t/a", "/t/b", "/t/c", "/t/d"]
    positions = [parse_qs(urlsplit(request.target).query).get("after") for request in server.requests]
    assert positions == [None, ["/t/b"], ["/t/c"], ["/t/d"]]


def test_a_listing_of_names_requests_only_their_fields(serve: Serve) -> None:
    server = serve(usual)
    fs = CadastreFileSystem(server.address)
    fs.ls("/t", detail=False)
    fs.ls("/t", detail=True)
    assert [request.headers["Cadastre-Fields"] for request in server.requests] == ["path,type,incomplete", None]


def test_a_real_listing_can_break_off_after_every_entry(
    fs: CadastreFileSystem, local: Place, monkeypatch: pytest.MonkeyPatch
) -> None:
    fill(fs, local, "a/x", "a/y/z", "a b", "a+%2F&ü/x", "a.b", "b")
    paths = [local.path, local.path + "/b"]
    whole = [[entry["name"] for entry in fs._namespace.children(path, recursive=True)] for path in paths]
    parts = listing._parts

    def first_entry(response: Any) -> Iterator[Any]:
        first = next(parts(response))
        yield first if isinstance(first, dict) else SimpleNamespace(entries=lambda: first.entries()[:1])
        raise ConnectionResetError

    monkeypatch.setattr(listing, "_parts", first_entry)
    assert [[entry["name"] for entry in fs._namespace.children(path, recursive=True)] for path in paths] == whole
    assert [len(names) for names in whole] == [9, 1]


def test_du_of_a_whole_subtree_lists_nothing(fs: CadastreFileSystem, local: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    fill(fs, local, "a/x", "bb")
    monkeypatch.delattr(listing, "_parts")
    assert [fs.du(local.path + name) for name in ("", "/a", "/absent", "/bb/below")] == [5, 3, 0, 0]


def test_du_adds_the_listed_sizes(fs: CadastreFileSystem, local: Place) -> None:
    fill(fs, local, "a/x", "bb")
    assert (fs.du(local.path), fs.du(local.path, maxdepth=1), fs.du(local.path + "/bb")) == (5, 2, 2)
    assert set(fs.du(local.path, total=False, withdirs=True)) == {local.path + name for name in ("", "/a", "/a/x", "/bb")}
