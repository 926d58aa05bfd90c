"""Failover, retries and epochs, against HTTP servers that answer as failing masters do."""

import json
import os
import socket
import threading
from email.message import Message
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from types import SimpleNamespace
from typing import Any, Callable, Iterator, Optional

import pytest

from cadastre_fsspec import CadastreFileSystem, NoAnswer, version
from cadastre_fsspec.cluster import masters
from cadastre_fsspec.cluster.epochs import Epochs
from conftest import Place
from frames import blocks

OK = b"HTTP/1.0 200 OK\r\n\r\n"
ENTRY = b'{"path":"/t/a","type":"directory","incomplete":false}\n'
UNKNOWN = "not known whether the change took effect"


class Server:
    """Answers with these bytes, one response after the other. The last one is repeated."""

    def __init__(self, *responses: bytes) -> None:
        self.requests: list[Message] = []
        self.changes: list[Message] = []
        server = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                server.requests.append(self.headers)
                response = responses[min(len(server.requests), len(responses)) - 1]
                is_listing = self.path.startswith("/v1/list") and response.startswith(OK)
                self.wfile.write(OK + blocks(response.removeprefix(OK)) if is_listing else response)

            def do_POST(self) -> None:
                self.rfile.read(int(self.headers["Content-Length"]))
                server.changes.append(self.headers)
                self.do_GET()

        self._http = HTTPServer(("127.0.0.1", 0), Handler)
        self.address = f"127.0.0.1:{self._http.server_port}"
        threading.Thread(target=self._http.serve_forever, args=(0.005,), daemon=True).start()

    def stop(self) -> None:
        self._http.shutdown()
        self._http.server_close()


Serve = Callable[..., Server]


@pytest.fixture
def serve(monkeypatch: pytest.MonkeyPatch) -> Iterator[Serve]:
    monkeypatch.setattr(masters, "PAUSE_SECONDS", 0)
    servers: list[Server] = []

    def start(*responses: bytes) -> Server:
        servers.append(Server(*responses))
        return servers[-1]

    yield start
    for server in servers:
        server.stop()
    CadastreFileSystem.clear_instance_cache()


def error(status: int, code: str, **advice: Any) -> bytes:
    advice = {"retry": "never", "outcome": "failed"} | advice
    return b"HTTP/1.0 %d No\r\n\r\n" % status + json.dumps({"error": {"code": code, "message": "No", **advice}}).encode()


def of_epoch(epoch: int, group: str) -> bytes:
    return f"HTTP/1.0 200 OK\r\nCadastre-Epoch: {epoch} c {group}\r\n\r\n{{}}".encode()


@pytest.mark.parametrize("cut", [b"", ENTRY, ENTRY + b'{"end":true,"entries":2}\n', ENTRY + b'{"pa',
                                 ENTRY + b'{"error":{"code":"NOT_FOUND","message":"No","retry":"never","outcome":"failed"}}\n'])
def test_a_listing_that_is_cut_off_is_not_taken_for_a_whole_one(serve: Serve, cut: bytes) -> None:
    fs = CadastreFileSystem(serve(OK + cut).address, timeout=0)
    calls: list[Callable[[str], Any]] = [fs.ls, fs.find, lambda path: list(fs.walk(path)), lambda path: fs.glob(path + "/*")]
    for call in calls:
        with pytest.raises(NoAnswer, match="no complete response"):
            call("/t")


@pytest.mark.parametrize("response", [OK + b'{"pa', error(400, "INVALID_ARGUMENT", retry="never", outcome="failed"),
                                      error(401, "UNAUTHENTICATED"), b"HTTP/1.0 404 Not Found\r\n\r\n<html>"])
def test_a_failure_is_not_taken_for_an_absent_path(serve: Serve, response: bytes) -> None:
    fs = CadastreFileSystem(serve(response).address, timeout=0)
    for call in ("exists", "isfile", "isdir"):
        with pytest.raises(NoAnswer):
            getattr(fs, call)("/t")


def test_a_change_without_an_answer_has_an_unknown_outcome(serve: Serve) -> None:
    server = serve(OK)
    for _ in range(2):
        with pytest.raises(NoAnswer, match=UNKNOWN):
            CadastreFileSystem(server.address, timeout=0).rm_file("/t")
    assert server.changes[-1]["Operations-Answered-Below"] == server.changes[-1]["Operation-Id"].split("-")[2] != "1"


def running(progress_id: int) -> bytes:
    return error(504, "OUTCOME_UNKNOWN", retry="later", outcome="unknown", context={"progress id": str(progress_id)})


def test_a_change_outlasts_the_timeout_while_it_advances(serve: Serve) -> None:
    server = serve(*map(running, range(5)), OK + b"{}")
    CadastreFileSystem(server.address, timeout=0).rm_file("/t")
    assert len({change["Operation-Id"] for change in server.changes}) == 1
    assert server.changes[0]["Cadastre-Progress"] == "1000ms"


def test_a_master_that_reports_progress_gets_the_next_attempt_too(serve: Serve) -> None:
    servers = [serve(*map(running, range(4)), OK + b"{}") for _ in range(2)]
    CadastreFileSystem([server.address for server in servers], timeout=0).rm_file("/t")
    assert sorted(bool(server.changes) for server in servers) == [False, True]


def test_the_default_timeout_outlasts_the_lock_of_an_interrupted_change(serve: Serve, monkeypatch: pytest.MonkeyPatch) -> None:
    server = serve(*[error(503, "LOCK_TIMEOUT", retry="later", outcome="attempt_failed")] * 5, OK + b"{}")
    # Each attempt waits 10 s for the lock.
    monkeypatch.setattr(masters, "time", SimpleNamespace(monotonic=lambda: 10 * len(server.changes), sleep=lambda _: None))
    CadastreFileSystem(server.address).rm_file("/t")
    assert len(server.changes) > 4


def test_a_change_that_does_not_advance_has_an_unknown_outcome(serve: Serve) -> None:
    with pytest.raises(NoAnswer, match=UNKNOWN):
        CadastreFileSystem(serve(running(1)).address, timeout=0).rm_file("/t")


def test_a_change_that_was_never_sent_has_no_unknown_outcome() -> None:
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        with pytest.raises(NoAnswer, match="refused") as raised:
            CadastreFileSystem(f"127.0.0.1:{unused.getsockname()[1]}", timeout=0).rm_file("/t")
    assert UNKNOWN not in str(raised.value)


@pytest.mark.parametrize("response, attempts, raised", [
    (error(409, "NEW_CODE", retry="later", outcome="attempt_failed"), 6, None),
    (error(409, "NEW_CODE", retry="elsewhere", outcome="unknown"), 6, None),
    (error(502, "STORE_UNAVAILABLE", retry="limited", outcome="attempt_failed"), 3, NoAnswer),
    (error(502, "PARTIAL", retry="never", outcome="unknown"), 1, NoAnswer),
    (error(503, "NEW_CODE", retry="new advice", outcome="new outcome"), 1, NoAnswer),
    (error(500, "NEW_CODE", retry="never", outcome="failed"), 1, OSError),
    # A proxy.
    (b"HTTP/1.0 504 Gateway Timeout\r\n\r\n", 6, None),
    (b'HTTP/1.0 503 No\r\n\r\n{"error":{"code":503,"message":"No"}}', 6, None),
    (b"HTTP/1.0 403 Forbidden\r\n\r\n", 1, NoAnswer)])
def test_a_change_is_repeated_as_the_error_advises(serve: Serve, response: bytes, attempts: int, raised: Any) -> None:
    server = serve(*[response] * 5, OK + b"{}")
    fs = CadastreFileSystem(server.address, timeout=600)
    if raised:
        with pytest.raises(raised, match=UNKNOWN if raised is NoAnswer else "No"):
            fs.rm_file("/t")
    else:
        fs.rm_file("/t")
    assert len(server.changes) == attempts
    assert len({change["Operation-Id"] for change in server.changes}) == 1


def test_advice_for_a_stale_path_names_the_python_option(serve: Serve) -> None:
    server = serve(error(409, "OUT_OF_SYNC", context={"stale": "/t"}))
    with pytest.raises(OSError, match="pass sync_interval=0"):
        CadastreFileSystem(server.address).rm_file("/t")


def test_the_next_master_is_asked(serve: Serve, options: dict[str, Any]) -> None:
    assert CadastreFileSystem(f"{serve(OK).address},{options['masters']}").isdir("/local")


def test_the_grpc_port_is_recognized(serve: Serve) -> None:
    with pytest.raises(NoAnswer, match="not the HTTP port"):
        CadastreFileSystem(serve(b"\0\0\x12\x04").address, timeout=0).ls("/t")


def test_each_change_names_the_highest_epoch_so_that_a_replaced_master_refuses_it(
        serve: Serve, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Epochs, "GRACE_SECONDS", 60)
    old = serve(of_epoch(1, "c"), error(503, "UNAVAILABLE", retry="elsewhere", outcome="attempt_failed"))
    new = serve(of_epoch(2, "g"))
    fs = CadastreFileSystem(f"{old.address},{new.address}", timeout=0)
    fs.rm_file("/t")
    new.stop()
    with pytest.raises(NoAnswer):
        fs.rm_file("/t")
    assert [{change["Cadastre-Epoch"] for change in server.changes} for server in (old, new)] == [{"2 c g"}] * 2


def test_one_older_master_stops_every_call(serve: Serve, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Epochs, "GRACE_SECONDS", 60)
    new = serve(of_epoch(1, "c"))
    older = serve(error(400, "INVALID_ARGUMENT", retry="never", outcome="failed", context={"field": "clientVersion"}))
    with pytest.raises(NoAnswer, match=f"{older.address}: A master is older than this client"):
        CadastreFileSystem([new.address, older.address]).rm_file("/t")
    assert new.changes == []
    with pytest.raises(NoAnswer, match="A master is older than this client"):
        CadastreFileSystem(older.address).exists("/t")


def test_a_real_master_refuses_a_newer_client(fs: CadastreFileSystem, local: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    assert f'\nversion = "{version.VERSION}"' in (Path(__file__).parents[1] / "pyproject.toml").read_text()
    with monkeypatch.context() as newer:
        newer.setattr(masters, "VERSION", "10.0.0")
        with pytest.raises(NoAnswer, match="A master is older than this client"):
            fs.ls(local.path)
        with pytest.raises(NoAnswer, match="A master is older than this client"):
            fs._namespace.change("mkdir", path=local.path + "/new")
    assert not fs.exists(local.path + "/new")


def test_two_recoveries_of_one_epoch_are_refused(serve: Serve, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Epochs, "GRACE_SECONDS", 60)
    with pytest.raises(NoAnswer, match="recovered twice"):
        CadastreFileSystem(f"{serve(of_epoch(2, 'g')).address},{serve(of_epoch(2, 'h')).address}").rm_file("/t")


@pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")
def test_a_forked_process_does_not_repeat_operation_ids(fs: CadastreFileSystem, local: Place) -> None:
    child = os.fork()
    try:
        fs.mkdir(f"{local.path}/{child}")
    finally:
        if child == 0:
            os._exit(0)
    os.waitpid(child, 0)
    assert len(fs.ls(local.path)) == 2


def test_wrong_options_are_explained(options: dict[str, Any], monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(ValueError, match="FSSPEC_CADASTRE_MASTERS"):
        CadastreFileSystem()
    with pytest.raises(ValueError, match="only over HTTPS"):
        CadastreFileSystem("m1.example:1", token="env:TOKEN")
    with pytest.raises(ValueError, match="openssl x509"):
        CadastreFileSystem(tls_ca=__file__, **options)
    with pytest.raises(FileNotFoundError, match="tls_ca: .*/no/ca.pem"):
        CadastreFileSystem(tls_ca="/no/ca.pem", **options)
    with pytest.raises(ValueError, match="masters: expected host:port"):
        CadastreFileSystem("127.0.0.1:port")
    with pytest.raises(ValueError, match="timeout: expected a number of seconds"):
        CadastreFileSystem(timeout="10s", **options)
    with pytest.raises(ValueError, match="sync_tables: expected true or false"):
        CadastreFileSystem(sync_tables="off", **options)
    with pytest.raises(NoAnswer, match="cannot be read"):
        CadastreFileSystem(token="file:/no/token", **options).exists("/")
    monkeypatch.setenv("TOKEN", "Token of etl:\ncad_secret")
    with pytest.raises(ValueError) as raised:
        CadastreFileSystem(token="env:TOKEN", **options).ls("/")
    assert "cad_secret" not in str(raised.value)


def test_masters_may_be_a_list_and_the_interval_none(options: dict[str, Any]) -> None:
    assert CadastreFileSystem(options["masters"].split(","), user=options["user"], sync_interval=None).isdir("/local")


def test_options_may_be_strings_as_in_environment_variables(serve: Serve) -> None:
    server = serve(OK + b"{}")
    CadastreFileSystem(server.address, timeout="5", sync_tables="False").rm_file("/t")
    assert "Cadastre-Sync-Tables" not in server.changes[0]


def test_a_wait_outlasts_an_outage_and_an_incomplete_file(serve: Serve) -> None:
    server = serve(error(404, "NOT_FOUND"), b"", error(503, "UNAVAILABLE", retry="elsewhere", outcome="attempt_failed"),
                   OK + ENTRY.replace(b"false", b"true"), OK + ENTRY)
    assert not CadastreFileSystem(server.address, timeout=0).wait("/t/a")["incomplete"]


@pytest.mark.parametrize("responses, timeout", [([b""], None), ([error(404, "NOT_FOUND"), b""], 1),
                                                ([error(404, "NOT_FOUND"), error(401, "UNAUTHENTICATED")], None)])
def test_a_failed_wait_is_not_a_timeout(serve: Serve, responses: list[bytes], timeout: Optional[float]) -> None:
    with pytest.raises(NoAnswer):
        CadastreFileSystem(serve(*responses).address, timeout=0).wait("/t/a", timeout)


@pytest.mark.parametrize("end, mount, message", [
    (b"", b"", "incomplete after 1"),
    (b'{"error":{"code":"VIEW_EXPIRED","message":"No","retry":"never","outcome":"failed"}}\n', b"", "VIEW_EXPIRED"),
    (b'{"end":true,"entries":1}\n', b'{"path":"/t/a","mountId":1}', "A mount changed")])
def test_an_inventory_is_of_one_state_or_fails(serve: Serve, end: bytes, mount: bytes, message: str) -> None:
    entry = b'{"path":"/t/a","type":"file","size":0,"modifiedMillis":1,"owner":"","group":"","incomplete":false}\n'
    server = serve(OK + b'{"mounts":[]}', OK + entry + end, OK + b'{"mounts":[%b]}' % mount)
    with pytest.raises(NoAnswer, match=message):
        CadastreFileSystem(server.address, timeout=0).inventory("/t").read_all()
