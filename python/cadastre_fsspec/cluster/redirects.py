"""Follows the redirects of a proxy or load balancer. Masters send none."""

import string
from contextlib import contextmanager
from http import HTTPStatus
from http.client import HTTPResponse
from typing import Callable, Iterator, Optional
from urllib.parse import quote, urljoin, urlsplit, urlunsplit

from .endpoint import Endpoint, NotSent

_REDIRECTS = (301, 302, 303, 307, 308)
_MAX_REDIRECTS = 10
_DEFAULT_PORTS = {"http": 80, "https": 443}


class BadRedirect(OSError):
    """A redirect does not lead to a master that can serve the request."""


class RedirectedEndpoint:
    """A configured address, and the addresses that it redirects to. The token goes only to the origin of the first."""

    def __init__(self, url: str, tls_ca: str) -> None:
        self._first = Endpoint(url, tls_ca)
        self._tls_ca = tls_ca

    @contextmanager
    def request(self, target: str, body: Optional[bytes], headers: dict[str, str], timeout: float,
                works: Optional[Callable[[], bool]] = None) -> Iterator[HTTPResponse]:
        """Like Endpoint.request. A change keeps its body and operation id, except after 303, which points to its result."""
        endpoint = self._first
        token_withheld = False
        for _ in range(_MAX_REDIRECTS + 1):
            try:
                with endpoint.request(target, body, headers, timeout, works) as response:
                    if token_withheld and response.status == HTTPStatus.UNAUTHORIZED:
                        raise BadRedirect(f"redirected to {endpoint.url}, but a token is never forwarded to another origin. "
                                          "If you trust that address, put it in the option masters")
                    if response.status not in _REDIRECTS or not (location := response.headers["Location"]):
                        yield response
                        return
                    response.read()
            except NotSent as error:
                if endpoint is self._first:
                    raise
                raise OSError(f"redirected to {endpoint.url}: {error}") from error  # The first server has received the request.
            endpoint, target = self._resolve(endpoint.url + target, location)
            if response.status == HTTPStatus.SEE_OTHER:
                body = None
            if "Authorization" in headers and _origin(endpoint.url) != _origin(self._first.url):
                headers = {name: value for name, value in headers.items() if name != "Authorization"}
                token_withheld = True
        raise BadRedirect(f"more than {_MAX_REDIRECTS} redirects, the last one to {endpoint.url}")

    def _resolve(self, base: str, location: str) -> tuple[Endpoint, str]:
        try:
            # http.client decodes headers as Latin-1.
            url = urljoin(base, quote(location.strip(), safe=string.punctuation, encoding="latin-1"))
            _origin(url)
        except ValueError:
            raise BadRedirect(f"redirected to {location!r}, which is not a valid HTTP URL") from None
        parts = urlsplit(url)
        return Endpoint(f"{parts.scheme}://{parts.netloc}", self._tls_ca), urlunsplit(("", "", parts.path or "/", parts.query, ""))


def _origin(url: str) -> tuple[str, str, int]:
    parts = urlsplit(url)
    if parts.scheme not in _DEFAULT_PORTS or not parts.hostname or "@" in parts.netloc:
        raise ValueError(url)
    return parts.scheme, parts.hostname, parts.port or _DEFAULT_PORTS[parts.scheme]
