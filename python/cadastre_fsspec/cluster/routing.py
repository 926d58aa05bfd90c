"""Chooses the order in which a request tries the masters."""

import random
import socket
import time
from typing import Optional
from urllib.parse import urlsplit

from ..runtime.process import this_process

FIRST_AVOID_SECONDS = 5
MAX_AVOID_SECONDS = 300


class Routing:
    """Changes go to the leader first. Reads follow an order that each process draws at random, so a process needs connections to
    few masters, and many processes use all. A master that has failed comes last for a while; then one request tries it again."""

    def __init__(self, masters: list[str]) -> None:
        self._masters = masters
        self._leader = masters[0]
        self._seed = b""
        self._preferred = masters
        self._avoided: dict[str, tuple[float, float]] = {}  # Since its last failure: the duration, and when it ends.
        self._by_address: dict[str, Optional[str]] = {}

    def order(self, change: bool) -> list[str]:
        """Every master, once."""
        process = this_process()
        with process.lock:
            if self._seed != process.routing_seed:
                self._seed = process.routing_seed
                self._preferred = random.Random(self._seed).sample(self._masters, len(self._masters))
            now = time.monotonic()
            avoided = {master for master, (_, end) in self._avoided.items() if now < end}
            order = sorted(self._preferred, key=lambda master: (master in avoided, change and master != self._leader))
            if order[0] in self._avoided and order[0] not in avoided:
                # This request is the trial. The others stay away until it has succeeded.
                self._avoid(order[0], min(MAX_AVOID_SECONDS, 2 * self._avoided[order[0]][0]))
            return order

    def _avoid(self, master: str, seconds: float) -> None:
        self._avoided[master] = (seconds, time.monotonic() + seconds)

    def failed(self, master: str) -> None:
        """The master has not responded, or cannot serve requests now."""
        with this_process().lock:
            self._avoid(master, self._avoided.get(master, (FIRST_AVOID_SECONDS, 0))[0])

    def served(self, master: str) -> None:
        """The master has served a request, with a result or with an error about the request itself."""
        if master in self._avoided:
            with this_process().lock:
                self._avoided.pop(master, None)

    def saw_leader(self, address: Optional[str], otherwise: Optional[str] = None) -> None:
        """Notes the header Cadastre-Leader. An address outside the configuration is ignored, so that it never receives a token."""
        if address and address not in self._by_address:
            self._by_address[address] = self._find(address)
        self._leader = self._by_address.get(address or "") or otherwise or self._leader

    def _find(self, address: str) -> Optional[str]:
        """The configuration may have another name for a host than the cluster does."""
        host, _, port = address.rpartition(":")
        candidates = {master: parts for master in self._masters if (parts := urlsplit(master)).netloc.endswith(":" + port)}
        for master, parts in candidates.items():
            if parts.netloc == address:
                return master
        addresses = _resolve(host.strip("[]")) if candidates else set()
        return next((master for master, parts in candidates.items() if _resolve(parts.hostname or "") & addresses), None)


def _resolve(host: str) -> set[object]:
    try:
        return {found[4][0] for found in socket.getaddrinfo(host, None)}
    except (OSError, UnicodeError):
        return set()
