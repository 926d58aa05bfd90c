"""Keeps a client away from masters that a recovery has replaced."""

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
    """One history of a cluster."""

    number: int = 0
    cluster: str = ""
    group: str = ""


class Epochs:
    """The epochs that the masters have reported. Each request names the highest, so that a master of a lower one refuses it."""

    HEADER = "Cadastre-Epoch"
    PROBE = f"/v1/status?{FIELD}={VERSION}&path=/&readLevel=local"
    GRACE_SECONDS = 0.5

    def __init__(self, masters: list[str], send_probe: Callable[[str], Any]) -> None:
        self._unsurveyed = masters if len(masters) > 1 else []
        self._send_probe = send_probe
        self._reported: dict[str, Epoch] = {}
        self._highest = Epoch()
        self._older_master = ""

    def survey(self) -> None:
        """Asks all masters concurrently before the first request. After one has answered, waits briefly for the others."""
        if not (masters := self._unsurveyed):
            return
        self._older_master = ""
        answers: "SimpleQueue[bool]" = SimpleQueue()
        for master in masters:
            threading.Thread(target=lambda each=master: answers.put(self._probe(each)), daemon=True).start()
        end = None
        with suppress(Empty):
            for _ in masters:
                if answers.get(timeout=end and max(0, end - time.monotonic())):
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

    def _probe(self, master: str) -> bool:
        """Returns whether the master has answered."""
        try:
            with self._send_probe(master) as answer:
                body = answer.read()
            if answer.status == 400 and (refusal := Refusal.read(answer.status, answer.reason, body)).code == OLDER_MASTER:
                self._older_master = f"{master}: {refusal.text}"
            return self.saw(master, answer.headers) or bool(answer.status < 500)
        except Exception:  # Whatever it is, `survey` waits for this result.
            return False

    def headers(self) -> dict[str, str]:
        """What makes a master of a lower epoch refuse a request."""
        highest = self._highest
        return {self.HEADER: " ".join(map(str, highest))} if highest.number > 1 else {}

    def saw(self, master: str, headers: Any) -> bool:
        """Notes the epoch in the headers of a response, if they have one."""
        if found := re.fullmatch(r"(\d+) (\S+) (\S+)", headers.get(self.HEADER, "")):
            self._note(master, Epoch(int(found[1]), found[2], found[3]))
        return bool(found)

    def _note(self, master: str, epoch: Epoch) -> None:
        with this_process().lock:
            self._reported[master] = epoch
            # A cluster that was set up anew has another id, and starts at epoch 1.
            if epoch.number > self._highest.number or epoch.cluster != self._highest.cluster:
                self._highest = epoch
