"""Measures how long clients take to list a partitioned table of `scripts/lib/lake`, and what that costs.

A client is a process that prints `ready`. Then it reads lines of `CALL TABLE FRESHNESS CALLERS`, and prints the number of files
that it found for each. The calls are `table` (one recursive listing), `partitions` (a listing of each partition) and
`partition-files` (a recursive listing of each partition). The freshness is a sync interval in milliseconds, or `scope`.
"""
import argparse
import re
import shlex
import subprocess
import sys
import time
from collections import defaultdict
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from statistics import median
from typing import Iterator, Optional
from urllib.request import ProxyHandler, build_opener

CALLS = ["table", "partitions", "partition-files"]
NOT_LOADED, EXACT, SCOPE, FRESH = "not loaded", "exact", "scope", "fresh"
FRESHNESS = {NOT_LOADED: "86400000", EXACT: "0", SCOPE: "scope", FRESH: "86400000"}

IDLE_WINDOW_SECONDS, IDLE_SHARE, SETTLE_LIMIT_SECONDS = 0.1, 0.1, 20


def cpu_seconds(pid: int) -> tuple[float, float]:
    """The CPU time of a process, and the part of it that JIT compilers used. Needs Linux."""
    compilers = 0
    for thread in Path(f"/proc/{pid}/task").iterdir():
        with suppress(OSError):  # The thread has ended.
            if "CompilerThre" in (thread / "comm").read_text():
                compilers += int((thread / "schedstat").read_text().split()[0])
    return time.clock_gettime(~pid << 3 | 2), compilers / 1e9  # The clock of clock_getcpuclockid(3).


@dataclass
class Master:
    pid: int
    unloaded: list[str]
    loaded: str = ""

    def table(self, state: str) -> str:
        if state == NOT_LOADED:
            self.loaded = self.unloaded.pop()
        return self.loaded


@dataclass
class Run:
    seconds: float
    requests: int
    master_cpu: float
    client_cpu: float


class Client:
    def __init__(self, family: str, name: str, master: Optional[Master], command: str) -> None:
        self.family, self.name, self.master = family, name, master
        self.process = subprocess.Popen(shlex.split(command), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        while not (ready := self.read()).startswith("ready"):
            pass
        if master and not master.pid:
            master.pid = int(ready.split()[1])
        self.pids = [self.process.pid] + ([master.pid] if master else [])

    def read(self) -> str:
        assert self.process.stdout
        return str(self.process.stdout.readline() or sys.exit(f"The client {self.family}, {self.name} has ended")).strip()

    def plan(self, call: str, table: str, state: str, callers: int) -> int:
        print(call, table, FRESHNESS[state], callers, file=self.process.stdin, flush=True)
        return int(self.read())

    def work(self) -> list[float]:
        """The CPU time so far of the client and then of its master, without the JIT compilers."""
        return [total - compilers for total, compilers in map(cpu_seconds, self.pids)]

    def settle(self) -> None:
        """Waits until the work that a plan has left behind is done, such as compaction."""
        end = time.monotonic() + SETTLE_LIMIT_SECONDS
        while time.monotonic() < end:
            before = sum(cpu_seconds(pid)[0] for pid in self.pids)
            time.sleep(IDLE_WINDOW_SECONDS)
            if sum(cpu_seconds(pid)[0] for pid in self.pids) - before < IDLE_SHARE * IDLE_WINDOW_SECONDS:
                return


class Benchmark:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        # They are taken from the end, because a read-ahead can continue into the next table.
        tables = [f"table{number:04d}" for number in range(options.tables)]
        masters = {pid: Master(int(pid) if pid.isdigit() else 0, list(tables)) for _, _, pid, _ in options.client if pid != "-"}
        self.clients = [Client(family, name, masters.get(pid), command) for family, name, pid, command in options.client
                        if re.search(options.only_clients, f"{family} {name}")]
        self.first: dict[tuple[str, str, Client], Run] = {}
        self.runs: dict[tuple[str, str, Client], list[Run]] = defaultdict(list)

    def requests(self) -> int:
        with build_opener(ProxyHandler({})).open(f"http://{self.options.bucket}/metrics") as page:
            return int(page.read().split()[1])

    def plan(self, call: str, state: str, client: Client) -> float:
        table = client.master.table(state) if client.master else "table0000"
        start = time.monotonic()
        files = client.plan(call, table, state, self.options.callers)
        if files != self.options.files:
            sys.exit(f"{client.family}, {client.name} found {files} files of {self.options.files} in {table}")
        return time.monotonic() - start

    def measure(self, call: str, state: str, client: Client) -> Run:
        requests, before = self.requests(), client.work()
        seconds = self.plan(call, state, client)
        client.settle()
        used = [(after - earlier) * 1e6 / self.options.files for after, earlier in zip(client.work(), before)]
        return Run(seconds, self.requests() - requests, sum(used[1:]), used[0])

    def warm_up(self, call: str, state: str, client: Client) -> None:
        """Python has no JIT compiler, and the supply of tables that are not loaded is limited."""
        if state != NOT_LOADED and (client.master or client.family != "Python"):
            end = time.monotonic() + self.options.warm_up - self.first[call, state, client].seconds
            while time.monotonic() < end:
                self.plan(call, state, client)
            client.settle()

    def case(self, call: str, state: str) -> None:
        """The first client of each master loads and syncs. The other clients, and those of the bucket, run in the fresh case."""
        print(f"{call}, {state}", file=sys.stderr, flush=True)
        syncing = {client.master.pid: client for client in reversed(self.clients) if client.master}.values()
        clients = [client for client in self.clients if state == FRESH or client in syncing]
        clients = [client for client in clients if state != SCOPE or client.name == "Cadastre"]
        for client in clients:
            if client.master and not client.master.loaded and state != NOT_LOADED:
                self.measure(call, NOT_LOADED, client)
            self.first[call, state, client] = self.measure(call, state, client)
            self.warm_up(call, state, client)
        for _ in range(self.options.runs):
            for client in clients:
                self.runs[call, state, client].append(self.measure(call, state, client))
        for client in clients:
            # A master's periodic probe of the bucket can fall into one of the plans.
            fewest = min(run.requests for run in (self.first[call, state, client], *self.runs[call, state, client]))
            if client.master and state == FRESH and fewest:
                sys.exit(f"Each fresh plan of {client.family}, {client.name} sent at least {fewest} requests to the bucket")

    def seconds(self, call: str, state: str, client: Client) -> float:
        return median(run.seconds for run in self.runs[call, state, client])

    def table(self) -> Iterator[str]:
        yield ("| Call | Client | Metadata | Time, ms | Range, ms | Speed | Requests | Master, µs | Client, µs "
               "| First plan: ms, master µs, client µs |")
        yield "|---|---|---|---:|---:|---:|---:|---:|---:|---:|"
        for case in sorted(self.runs, key=lambda case: (CALLS.index(case[0]), case[2].family)):
            (call, state, client), runs, first = case, self.runs[case], self.first[case]
            millis = [run.seconds * 1000 for run in runs]
            bare = [self.seconds(*other) for other in self.runs
                    if other[0] == call and other[2].family == client.family and not other[2].master]
            cells = [call, f"{client.family}, {client.name}", state if client.master else "", f"{median(millis):,.0f}",
                     f"{min(millis):,.0f}–{max(millis):,.0f}", f"{bare[0] / self.seconds(*case):.1f}" if bare else "",
                     f"{median(run.requests for run in runs):,.0f}",
                     f"{median(run.master_cpu for run in runs):.2f}" if client.master else "",
                     f"{median(run.client_cpu for run in runs):.2f}",
                     f"{first.seconds * 1000:,.0f}, {first.master_cpu:.1f}, {first.client_cpu:.1f}"]
            yield "| " + " | ".join(cells) + " |"

    def chart(self) -> Iterator[str]:
        """An SVG bar chart of the first client, and of the bare bucket's client in its family."""
        own, left, longest_bar, row = self.clients[0], 250, 280, 24
        cases = [case for case in self.runs if case[0] != "partition-files" and case[2].family == own.family
                 and (case[2] is own or not case[2].master)]
        cases.sort(key=lambda case: (CALLS.index(case[0]), case[2] is own))
        yield (f'<svg xmlns="http://www.w3.org/2000/svg" width="720" height="{48 + row * len(cases)}" '
               'font-family="sans-serif" font-size="13">')
        yield '<rect width="100%" height="100%" fill="white"/>'
        yield (f'<text x="10" y="22" font-weight="bold">Time to list a table of {self.options.files:,} files, '
               'and requests to the bucket</text>')
        for index, case in enumerate(cases):
            (call, state, client), y = case, 40 + index * row
            bar = 1 + round(longest_bar * self.seconds(*case) / max(self.seconds(*other) for other in cases))
            label = f"{'one call' if call == 'table' else 'by partition'}: {client.name}{', ' + state if client.master else ''}"
            requests = median(run.requests for run in self.runs[case])
            yield f'<text x="{left - 8}" y="{y + 14}" text-anchor="end">{label}</text>'
            yield f'<rect x="{left}" y="{y}" width="{bar}" height="18" fill="{"#0969da" if client.master else "#8c959f"}"/>'
            yield f'<text x="{left + bar + 6}" y="{y + 14}">{self.seconds(*case):.2f} s, {requests:,.0f} requests</text>'
        yield "</svg>"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bucket", required=True, help="host:port")
    parser.add_argument("--tables", type=int, required=True)
    parser.add_argument("--files", type=int, required=True, help="in each table")
    parser.add_argument("--client", nargs=4, action="append", required=True, metavar=("FAMILY", "NAME", "MASTER_PID", "COMMAND"),
                        help="the pid is - for a client of the bucket, or `child` if it starts a master and prints `ready PID`")
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--callers", type=int, default=64, help="the threads that list partitions")
    parser.add_argument("--warm-up", type=float, default=12, help="seconds for each client and case")
    parser.add_argument("--only", default="", help="a regular expression for 'CALL, STATE'")
    parser.add_argument("--only-clients", default="", help="a regular expression for 'FAMILY NAME'")
    parser.add_argument("--chart", type=Path, help="the SVG file to write")
    options = parser.parse_args()
    states = NOT_LOADED, EXACT, SCOPE, FRESH
    cases = [(call, state) for call in CALLS for state in states if re.search(options.only, f"{call}, {state}")]
    benchmark = Benchmark(options)
    if not cases or not benchmark.clients:
        sys.exit("No case or no client matches. A case is such as 'table, fresh', and a client such as 'Hadoop s3a'.")
    for case in cases:
        benchmark.case(*case)
    print(*benchmark.table(), sep="\n")
    if options.chart:
        options.chart.write_text("\n".join(benchmark.chart()) + "\n")


if __name__ == "__main__":
    main()
