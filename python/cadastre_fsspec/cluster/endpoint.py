"""HTTP requests to one master, over connections that stay open."""

import socket
import ssl
import time
from collections import deque
from contextlib import contextmanager, suppress
from functools import lru_cache
from http.client import HTTPConnection, HTTPResponse, HTTPSConnection
from pathlib import Path
from typing import Callable, Iterator, Optional
from urllib.parse import urlsplit

from ..runtime.process import this_process

SILENCE_SECONDS = 3.0
_CONNECT_SECONDS = 5.0  # Also for each step of the TLS handshake, if another master can take over.
_MAX_IDLE_SECONDS = 60
_MAX_IDLE_CONNECTIONS = 256
_USER_AGENT = {"User-Agent": "cadastre-fsspec"}  # Some firewalls refuse a request without one.
_REQUEST_TIMEOUT = 408  # What some proxies send before they close an idle connection.


class NotSent(OSError):
    """No connection could be opened, so the master has not received the request."""


class _Connection:
    def __init__(self, http: HTTPConnection) -> None:
        self.http = http
        self.idle_since = 0.0

    def __del__(self) -> None:
        self.http.close()


class Endpoint:
    """The HTTP port of one master. Masters are on the local network, so requests bypass any configured proxy. Thread-safe."""

    def __init__(self, url: str, tls_ca: str) -> None:
        self.url = url
        parts = urlsplit(url)
        self._authority, self._prefix = parts.netloc, parts.path
        self._tls = tls_context(tls_ca) if parts.scheme == "https" else None

    @contextmanager
    def request(self, target: str, body: Optional[bytes], headers: dict[str, str], timeout: float,
                works: Optional[Callable[[], bool]] = None) -> Iterator[HTTPResponse]:
        """Sends a GET, or a POST if there is a body. The connection is kept if the block reads the whole response without error.

        If the master has closed an idle connection, the request is sent again on a new one; a change has an operation id for that.
        `works` is asked after each SILENCE_SECONDS without a response, and ends the wait if it returns False.
        """

        def exchange(http: HTTPConnection) -> HTTPResponse:
            try:
                http.sock.settimeout(timeout)
                http.request("GET" if body is None else "POST", self._prefix + target, body, _USER_AGENT | headers)
                if works:
                    _await_response(http.sock, timeout, works)
                return http.getresponse()
            except BaseException:
                http.close()
                raise

        idle = this_process().idle_connections.setdefault((self._authority, self._tls), deque(maxlen=_MAX_IDLE_CONNECTIONS))
        response = None
        if kept := _take(idle):
            with suppress(ConnectionError, ssl.SSLError):
                response = exchange(kept.http)
        if kept and response and response.status != _REQUEST_TIMEOUT:
            connection = kept
        else:
            connection = self._connect(_CONNECT_SECONDS if works else timeout, sent=bool(kept))
            response = exchange(connection.http)
        reusable = False
        try:
            yield response
            reusable = response.isclosed() and bool(connection.http.sock)
        finally:
            if reusable:
                connection.idle_since = time.monotonic()
                idle.append(connection)
            else:
                response.close()
                connection.http.close()

    def _connect(self, seconds: float, sent: bool) -> _Connection:
        connection = _Connection(HTTPSConnection(self._authority, timeout=seconds, context=self._tls) if self._tls
                                 else HTTPConnection(self._authority, timeout=seconds))
        try:
            connection.http.connect()
        except OSError as error:
            raise (OSError if sent else NotSent)(str(error)) from error
        return connection


def _take(idle: "deque[_Connection]") -> Optional[_Connection]:
    """The most recently used connection, so that surplus ones expire. Each operation on a deque is atomic."""
    oldest = time.monotonic() - _MAX_IDLE_SECONDS
    with suppress(IndexError):
        while idle[0].idle_since < oldest:
            idle.popleft()
        while True:
            connection = idle.pop()
            if connection.http.sock:  # At exit, the collector may close idle connections before it finalizes open files.
                return connection
    return None


def _await_response(sock: socket.socket, timeout: float, works: Callable[[], bool]) -> None:
    end = time.monotonic() + timeout
    while not _has_data(sock, SILENCE_SECONDS):
        if time.monotonic() > end:
            raise socket.timeout("timed out")
        if not works() and not _has_data(sock, 0.001):  # The response may have arrived during the check.
            raise socket.timeout("the master is silent and fails a health check")
    sock.settimeout(timeout)


def _has_data(sock: socket.socket, seconds: float) -> bool:
    """Looks below TLS, and consumes nothing: http.client cannot continue after a timeout of its own.

    On a new TLS connection a session ticket counts as data, so its first request waits for the whole timeout.
    """
    sock.settimeout(seconds)
    try:
        socket.socket.recv(sock, 1, socket.MSG_PEEK)
    except socket.timeout:
        return False
    return True


def tls_context(tls_ca: str) -> ssl.SSLContext:
    """The same object for the same certificates, because only then can file systems share connections."""
    try:
        return _context(tls_ca, Path(tls_ca).read_bytes() if tls_ca else b"")
    except ssl.SSLError as error:
        convert = f"openssl x509 -inform DER -in {tls_ca} -out ca.pem"
        raise ValueError(f"tls_ca: expected a PEM file of certificates; `{convert}` converts DER") from error
    except OSError as error:
        raise OSError(error.errno, f"tls_ca: {error.strerror}", tls_ca) from None


@lru_cache(maxsize=None)
def _context(tls_ca: str, content: bytes) -> ssl.SSLContext:
    return ssl.create_default_context(cafile=tls_ca or None)
