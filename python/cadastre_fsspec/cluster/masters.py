"""HTTP requests to the masters: authentication, failover and retries."""

import itertools
import json
import re
import time
from contextlib import ExitStack, contextmanager
from http.client import BadStatusLine, HTTPException, HTTPResponse
from typing import Any, Callable, Iterator, Optional, TypeVar, cast
from urllib import parse

from ..errors import ERRORS, RETRIES, CutOff, Interrupted, NoAnswer, Refusal
from ..runtime.process import this_process
from ..version import FIELD, VERSION
from .endpoint import NotSent, tls_context
from .epochs import Epochs
from .identity import Identity
from .redirects import BadRedirect, RedirectedEndpoint
from .routing import Routing

T = TypeVar("T")
PAUSE_SECONDS = 0.2
# A linearizable read that needs no store. It fails at a master that is frozen, unreachable, or behind the leader.
HEALTH_CHECK = "/v1/status?path=/&syncInterval=-1&loadType=NEVER&timeout=3s"
_HEALTH_CHECK_SECONDS = 5
_SLACK_SECONDS = 5
_MAX_LIMITED_ATTEMPTS = 3
_REPORTS_PER_TIMEOUT = 4
_LEADER_HEADER = "Cadastre-Leader"
_ADDRESS = re.compile(r"(?i)https?://(\[[^]]+]|[^][:;/@?#\s]+)(:(?P<port>\d+))?(/[^?#\s]*)?")
_PRIVATE_URL = re.compile(r"(?i)https:|http://(localhost|127(\.\d+){1,3}|\[::1]):")
_MAX_PORT = 65535


class Masters:
    """The masters of one cluster. Thread-safe."""

    def __init__(self, masters: str, identity: Identity, tls_ca: str, timeout: float) -> None:
        scheme = "https" if tls_ca else "http"
        named = [master.strip(" /\r\n") for master in masters.split(",") if master.strip()]
        self._urls = [master if "://" in master else f"{scheme}://{master}" for master in named]
        if not named:
            raise ValueError("masters: expected the HTTP ports of the masters, as host:port,host:port. "
                             "Pass this option, or set the environment variable FSSPEC_CADASTRE_MASTERS")
        for url in self._urls:
            address = _ADDRESS.fullmatch(url)
            if not address or address["port"] and not 0 < int(address["port"]) <= _MAX_PORT:
                raise ValueError(f"masters: expected host:port of a master's HTTP port, got {url!r}")
        if identity.token and not all(_PRIVATE_URL.match(master) for master in self._urls):
            raise ValueError("token: a token is sent to another machine only over HTTPS. Set tls_ca")
        self._identity = identity
        self.extra_headers: Callable[[], dict[str, str]] = dict  # Called once for each request.
        self._timeout = timeout
        if tls_ca:
            tls_context(tls_ca)  # Reports a wrong file even if no master uses TLS.
        self._endpoints = {url: RedirectedEndpoint(url, tls_ca) for url in self._urls}
        self._routing = Routing(self._urls)
        self._epochs = Epochs(self._urls, self._probe)

    def max_wait_millis(self) -> int:
        """How long a master may hold a request back, so that the timeout leaves room to try another one."""
        return round(min(self._timeout / 3, 20) * 1000)

    def get(self, route: str, query: dict[str, str], headers: dict[str, str], read: Callable[[Any], T]) -> T:
        """Sends a GET. If `read` raises OSError or ValueError, the response was cut off and the request is repeated."""
        return self._ask(_target(route, query), None, headers, read)

    def query(self, route: str, body: dict[str, Any], headers: dict[str, str]) -> Any:
        """Sends a POST that changes nothing."""
        return self._ask(route, _json(body), headers | {"Content-Type": "application/json"}, json.load)

    @contextmanager
    def stream(self, route: str, query: dict[str, str], headers: dict[str, str]) -> Iterator[HTTPResponse]:
        """Sends a GET whose response stays open during the block. The request is repeated only until a response begins."""
        with ExitStack() as owner:
            yield self._ask(_target(route, query), None, headers, lambda response: cast(HTTPResponse, response), owner)

    def post(self, route: str, body: dict[str, Any], headers: dict[str, str]) -> Any:
        """Sends a change, which takes effect at most once."""
        with this_process().operation_ids.change() as operation:
            headers = headers | operation | {"Content-Type": "application/json"}
            return self._ask(route, _json(body), headers, json.load)

    def _ask(self, route: str, data: Optional[bytes], headers: dict[str, str], read: Callable[[Any], T],
             owner: Optional[ExitStack] = None) -> T:
        """Tries one master after the other, for as long as their errors advise it. A change has an operation id.

        The timeout restarts whenever a master reports that a change or a sync has advanced.
        """
        headers = headers | {"Cadastre-Progress": f"{max(1000, round(self._timeout * 1000 / _REPORTS_PER_TIMEOUT))}ms"}
        try:
            headers = headers | self._identity.headers() | self.extra_headers()
        except (OSError, UnicodeError) as error:
            raise NoAnswer(f"token: {self._identity.token} cannot be read: {error}") from None
        end = time.monotonic() + self._timeout
        self._epochs.survey()
        change = "Operation-Id" in headers
        sent = False
        limited = 0
        progress_id = ""
        turns = enumerate(itertools.cycle(self._routing.order(change)), 1)
        attempt, master = next(turns)
        while True:
            try:
                result = self._send(master, route, data, headers, read, owner)
                self._routing.served(master)
                return result
            except Interrupted:
                self._routing.failed(master)
                raise
            except _Refused as refused:
                sent = True
                refusal = refused.refusal
                if refusal.retry not in ("elsewhere", "later") or refusal.progress_id and not change:
                    self._routing.served(master)
                elif not change:  # A refused change says nothing about this master: any other would forward it to the leader.
                    self._routing.failed(master)
                # Only an error about the path may fail a read as OSError, because fsspec takes that for "absent".
                if refusal.outcome == "failed" if change else refusal.code in ERRORS:
                    raise refusal.exception() from None
            except BadRedirect as redirect:
                sent = True
                self._routing.failed(master)
                refusal = Refusal("", str(redirect), "elsewhere" if len(self._urls) > 1 else "never", "unknown")
            except CutOff as cut:
                refusal = cut.refusal._replace(text=f"no complete response: {cut.refusal.text}")
            except (HTTPException, OSError, ValueError) as failure:
                sent |= not isinstance(failure, NotSent)
                self._routing.failed(master)
                why = "not the HTTP port of a master" if type(failure) is BadStatusLine else f"no complete response: {failure}"
                refusal = Refusal("", why, "elsewhere", "unknown")
            if refusal.progress_id not in ("", progress_id):
                progress_id = refusal.progress_id
                headers = headers | {"Cadastre-Progress-Id": progress_id}
                end = time.monotonic() + self._timeout
                continue  # With the same master, because the next one may be frozen.
            limited += refusal.retry == "limited"
            if refusal.retry not in RETRIES or limited == _MAX_LIMITED_ATTEMPTS:
                break
            end_of_round = attempt % len(self._urls) == 0
            if end_of_round and time.monotonic() > end:
                break
            if end_of_round or refusal.retry != "elsewhere":
                time.sleep(PAUSE_SECONDS)
            attempt, master = next(turns)
        unknown = ". It is not known whether the change took effect" if change and sent else ""
        no_answer = NoAnswer(f"{master}/v1/{route}: {refusal.text}{unknown}")
        no_answer.temporary = refusal.retry in RETRIES
        no_answer.refusal = refusal
        raise no_answer

    def _send(self, master: str, route: str, data: Optional[bytes], headers: dict[str, str], read: Callable[[Any], T],
              owner: Optional[ExitStack]) -> T:
        """An `owner` takes over a successful response, which is otherwise closed after `read`."""
        headers = headers | self._epochs.headers()
        works = (lambda: self._works(master)) if len(self._urls) > 1 else None  # A single master has no substitute.
        request = self._endpoints[master].request(f"/v1/{route}", data, headers, self._timeout + _SLACK_SECONDS, works)
        if owner:
            with ExitStack() as stack:
                if self._succeeded(master, response := stack.enter_context(request), "Operation-Id" in headers):
                    owner.push(stack.pop_all())
                    return read(response)
                body = response.read()
        else:  # In Python 3.15, ExitStack imports a module, which fails for a file that is closed while the interpreter exits.
            with request as response:
                if self._succeeded(master, response, "Operation-Id" in headers):
                    return read(response)
                body = response.read()
        raise _Refused(Refusal.read(response.status, response.reason, body))

    def _succeeded(self, master: str, response: HTTPResponse, change: bool) -> bool:
        """Also notes the epoch and the leader that the response names."""
        self._epochs.saw(master, response.headers)
        succeeded = 200 <= response.status < 300  # A proxy may turn 200 into 203.
        # A master that has just made a change is the best guess while the leader is unknown.
        self._routing.saw_leader(response.headers[_LEADER_HEADER], master if change and succeeded else None)
        return succeeded

    def _works(self, master: str) -> bool:
        """Tells a slow call from a master that cannot serve it. One that refuses the check because it is busy works."""
        try:
            with self._endpoints[master].request(HEALTH_CHECK, None, self._identity.headers(), _HEALTH_CHECK_SECONDS) as response:
                response.read()
            return response.status < 500
        except (HTTPException, OSError):
            return False

    @contextmanager
    def _probe(self, master: str) -> Iterator[HTTPResponse]:
        try:
            headers = self._identity.headers()
            with self._endpoints[master].request(Epochs.PROBE, None, headers, self._timeout + _SLACK_SECONDS) as response:
                self._routing.saw_leader(response.headers[_LEADER_HEADER])
                yield response
        except (HTTPException, OSError):
            self._routing.failed(master)
            raise


def _target(route: str, query: dict[str, str]) -> str:
    return f"{route}?{parse.urlencode({FIELD: VERSION} | query)}"


def _json(body: dict[str, Any]) -> bytes:
    return json.dumps({FIELD: VERSION} | body).encode()


class _Refused(Exception):
    """A master or a proxy has responded with an error."""

    def __init__(self, refusal: Refusal) -> None:
        self.refusal = refusal
