"""Keeps a client away from masters that a recovery has replaced."""

import json
import re
import threading
import time
from contextlib import suppress
from queue import Empty, SimpleQueue
from typing import Any, Callable, NamedTuple

from ..errors import OLDER_MASTER, NoAnswer, Refusal
from ..runtime.process import this_process
from ..version import FIELD, VERSION


class Epoch(NamedTuple):
    """One history of a cluster. The ids are empty if the master does not report them."""

    number: int = 0
    cluster: str = ""
    group: str = ""

    def same_cluster(self, other: "Epoch") -> bool:
        return not self.cluster or other.cluster in ("", self.cluster)


class Epochs:
    """The epochs that the masters have reported. A client never uses a lower epoch than it has seen."""

    HEADER = "Cadastre-Epoch"
    PROBE = f"/v1/status?{FIELD}={VERSION}&path=/&readLevel=local"
    GRACE_SECONDS = 0.5

    def __init__(self, masters: list[str], send_probe: Callable[[str], Any]) -> None:
        self._unsurveyed = masters if len(masters) > 1 else []
        self._send_probe = send_probe
        self._reported: dict[str, Epoch] = {}  # A master leaves this when a request to it fails: it may have restarted.
        self._highest = Epoch()
        self._older_master = ""

    def survey(self) -> None:
        """Asks all masters concurrently before the first request. After one has answered, waits briefly for the others."""
        if not (masters := self._unsurveyed):
            return
        self._older_master = ""
        troubles: "SimpleQueue[str]" = SimpleQueue()
        for master in masters:
            threading.Thread(target=lambda each=master: troubles.put(self._probe(each)), daemon=True).start()
        end = None
        with suppress(Empty):
            for _ in masters:
                if not troubles.get(timeout=end and max(0, end - time.monotonic())):
                    end = end or time.monotonic() + self.GRACE_SECONDS
        if self._older_master:  # The others may forward to that one.
            raise NoAnswer(self._older_master)
        with this_process().lock:
            top = {master: epoch.group for master, epoch in self._reported.items() if epoch[:2] == self._highest[:2]}
            if len(set(top.values())) > 1:
                self._reported, self._highest = {}, Epoch()
                raise NoAnswer(f"The cluster was recovered twice: {sorted(top)} belong to different Raft groups in the same epoch. "
                               "Stop the masters of one group")
        self._unsurveyed = []

    def _probe(self, master: str) -> str:
        """Returns why the master cannot be asked; empty if it has answered."""
        try:
            with self._send_probe(master) as answer:
                body = answer.read()
            if answer.status == 400 and (refusal := Refusal.read(answer.status, answer.reason, body)).code == OLDER_MASTER:
                self._older_master = f"{master}: {refusal.text}"
            if self.saw(master, answer.headers):
                return ""
            if answer.status == 200:
                self._note(master, Epoch(int(json.loads(body).get("epoch", 1))))
            elif answer.status >= 500:
                return Refusal.read(answer.status, answer.reason, body).text
        except Exception as failure:  # Whatever it is, `survey` waits for this result.
            return f"no complete response: {failure}"
        return ""

    def headers(self, master: str) -> dict[str, str]:
        """What makes a master of a lower epoch refuse a request. One of an earlier release ignores it, and is checked here."""
        if self._highest.number > 1 and master not in self._reported and (trouble := self._probe(master)):
            raise Skipped(trouble)
        highest = self._highest
        epoch = self._reported.get(master, highest)
        if epoch.number < highest.number and epoch.same_cluster(highest):
            self.lost(master)
            raise Skipped(f"serves epoch {epoch.number}, but this client has seen epoch {highest.number} of the cluster. "
                          "If the recovery was undone, restart the client")
        return {self.HEADER: " ".join(map(str, highest))} if highest.number > 1 and highest.cluster else {}

    def saw(self, master: str, headers: Any) -> bool:
        """Notes the epoch in the headers of a response, if they have one."""
        if found := re.fullmatch(r"(\d+) (\S+) (\S+)", headers.get(self.HEADER, "")):
            self._note(master, Epoch(int(found[1]), found[2], found[3]))
        return bool(found)

    def _note(self, master: str, epoch: Epoch) -> None:
        with this_process().lock:
            self._reported[master] = epoch
            highest = self._highest
            # A cluster that was set up anew has another id, and starts at epoch 1.
            if (epoch.number, bool(epoch.cluster)) > (highest.number, bool(highest.cluster)) or not epoch.same_cluster(highest):
                self._highest = epoch

    def lost(self, master: str) -> None:
        with this_process().lock:
            self._reported.pop(master, None)


class Skipped(Exception):
    """A request was not sent, and is to go to another master."""
