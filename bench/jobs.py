"""Times whole jobs on the bare bucket and through Cadastre in turns, and counts their requests, calls and balance.

A worker is a process that reads lines of `JOB WAY`, runs each, and prints its result. The ways to the bare bucket are `s3fs`,
`s3a`, `magic` (s3a with its magic committer) and `native` (the engine's own S3 client). The fastest of them is a job's baseline.
The ways through Cadastre are `cadastre`, `committer` (with Cadastre's), `cached` (with fsspec's listings cache) and `gateway`.
Fails if results differ, or if a count exceeds its limit.
"""
import argparse
import json
import re
import shlex
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path
from statistics import median
from typing import Iterator, NamedTuple, Optional
from urllib.request import ProxyHandler, build_opener

LATENCY_MILLIS = 20
CONSTANT = 5  # The requests that any job may add.
BARE_WAYS = ("s3fs", "s3a", "magic", "native")
BACKGROUND_SYNC_SECONDS = 2.5  # The leader has begun to sync an invalidated directory by then.
CALLS = re.compile(r'^cadastre_(?:calls_micros_count\{op="(?!list"|list_keys)|mount_reads_total.*listing).* (\d+)$', re.MULTILINE)
ROOT_CHECK = re.compile(r"(?!.*prefix=lake%2F\w).*max-keys=1\b")


class Job(NamedTuple):
    """`kind` selects the limit of requests: `read`, `write`, `pipe`, or `table` for formats whose metadata is always synced.

    The limit is relative to the first way, which has the same client as `cadastre`. For the gateway, it is relative to `native`.
    """

    name: str
    title: str
    worker: str
    kind: str
    ways: tuple[str, ...]
    warm_up_rounds: int = 0  # Of its last way, so that the JVMs of the master and the gateway have compiled their code.


FSSPEC, HADOOP = ("s3fs", "cadastre"), ("s3a", "cadastre")
FSSPEC_AND_NATIVE = ("s3fs", "native", "gateway", "cadastre")
JOBS = [
    Job("polars_scan", "Polars reads 400 files", "python", "read", ("native", "gateway"), 25),
    Job("duckdb_scan", "DuckDB reads 400 files", "python", "read", ("s3fs", "native", "gateway", "cached", "cadastre"), 4),
    Job("pyarrow_scan", "PyArrow reads 400 files", "python", "read", FSSPEC_AND_NATIVE),
    Job("dask_scan", "Dask reads 400 files", "python", "read", ("s3fs", "native", "cadastre")),
    Job("opens", "Python opens 1,000 files", "python", "read", FSSPEC),
    Job("loader", "4 forked workers open 400 files", "python", "read", ("s3fs", "native", "cadastre")),
    Job("zarr_scan", "Zarr reads 256 chunks", "python", "table", FSSPEC),
    Job("cat", "cat of 300 files", "python", "read", FSSPEC),
    Job("pipe", "pipe of 100 files", "python", "pipe", FSSPEC),
    Job("duckdb_wide", "DuckDB queries the wide table", "python", "read", FSSPEC_AND_NATIVE),
    Job("pyarrow_wide", "PyArrow queries the wide table", "python", "read", FSSPEC_AND_NATIVE),
    Job("spark_scan", "Spark reads 400 files", "java", "read", HADOOP),
    Job("spark_wide", "Spark queries the wide table", "java", "read", HADOOP),
    Job("spark_discovery", "Spark discovers 50 partitions", "java", "read", HADOOP),
    Job("spark_write", "Spark writes 20 partitions", "java", "write", ("s3a", "magic", "cadastre", "committer")),
    Job("spark_overwrite", "Spark overwrites 20 partitions", "java", "write", ("s3a", "cadastre", "committer")),
    Job("spark_tasks_write", "16 Spark tasks write 32 partitions", "java", "write", ("s3a", "magic", "committer")),
    Job("delta_write", "Delta writes 20 partitions", "java", "table", HADOOP),
    Job("delta_scan", "Delta reads 20 partitions", "java", "table", HADOOP),
    Job("iceberg_write", "Iceberg writes 20 partitions", "java", "table", HADOOP),
    Job("iceberg_scan", "Iceberg reads 20 partitions", "java", "table", HADOOP),
    Job("trino_scan", "Trino reads 400 files", "trino", "read", ("native", "cadastre", "gateway")),
]
# The jobs that use the table of another one.
NEEDS = {"spark_overwrite": "spark_write", "delta_scan": "delta_write", "iceberg_scan": "iceberg_write"}


@dataclass
class Run:
    seconds: float
    requests: list[str]
    calls: int
    balance: int

    def data_requests(self) -> int:
        return sum(bool(re.match(r"GET /[^/?]+/[^?]", request)) for request in self.requests)


def fetch(url: str, body: Optional[str] = None) -> str:
    with build_opener(ProxyHandler({})).open(url, None if body is None else body.encode()) as response:
        return str(response.read().decode())


class Benchmark:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.commands = dict(options.worker)
        self.worker: Optional[tuple[str, "subprocess.Popen[str]"]] = None
        self.runs: dict[tuple[Job, str], list[Run]] = {}
        self.failed = False

    def ask(self, job: Job, way: str) -> str:
        """One worker runs at a time, because an idle engine also uses the processors."""
        if not self.worker or self.worker[0] != job.worker:
            self.end_worker()
            self.worker = job.worker, subprocess.Popen(shlex.split(self.commands[job.worker]), stdin=subprocess.PIPE,
                                                       stdout=subprocess.PIPE, text=True)
        process = self.worker[1]
        assert process.stdout
        print(job.name, way, file=process.stdin, flush=True)
        return str(process.stdout.readline() or sys.exit(f"{job.title} has failed on the way '{way}'"))

    def end_worker(self) -> None:
        if self.worker:
            self.worker[1].communicate()

    def take_requests(self) -> list[str]:
        return [line for line in fetch(self.options.proxy + "/requests", "").splitlines() if not ROOT_CHECK.match(line)]

    def calls(self) -> int:
        return sum(map(int, CALLS.findall(fetch(f"http://{self.options.master}/metrics"))))

    def balance(self) -> int:
        counts = json.loads(fetch(f"http://{self.options.master}/v1/mounts?state=true"))["mounts"][0]["state"]["balance"]
        return int(counts["saved"] - counts["cost"])

    def measure(self, job: Job, way: str, results: set[str]) -> Run:
        self.take_requests()
        balance, calls, start = self.balance(), self.calls(), time.monotonic()
        results.add(self.ask(job, way))
        seconds, calls = time.monotonic() - start, self.calls() - calls
        if way in ("cadastre", "committer") and job.name.endswith(("write", "pipe")):
            time.sleep(BACKGROUND_SYNC_SECONDS)
        return Run(seconds, self.take_requests(), calls, self.balance() - balance)

    def run(self, job: Job) -> None:
        results: set[str] = set()
        fetch(self.options.proxy + "/latency", "0")
        for way in job.ways + job.ways[-1:] * (0 if self.options.cold else job.warm_up_rounds):
            self.measure(job, way, results)
        fetch(self.options.proxy + "/latency", str(LATENCY_MILLIS))
        for way in job.ways * self.options.runs:
            self.runs.setdefault((job, way), []).append(self.measure(job, way, results))
        self.claim(len(results) == 1, f"{job.title}: one result, of {sorted(results)}")
        for way in job.ways:
            (self.options.output / f"{job.name}-{way}.requests").write_text("\n".join(self.runs[job, way][-1].requests))
            print(self.row(job, way), file=sys.stderr, flush=True)
            if way not in BARE_WAYS:
                self.judge(job, way)

    def claim(self, holds: bool, what: str) -> None:
        if not holds:
            self.failed = True
            print("  WRONG", what, flush=True)

    def seconds(self, job: Job, way: str) -> float:
        return median(run.seconds for run in self.runs[job, way])

    def requests(self, job: Job, way: str) -> int:
        return round(median(len(run.requests) for run in self.runs[job, way]))

    def baseline(self, job: Job) -> str:
        return min((way for way in job.ways if way in BARE_WAYS), key=lambda way: self.seconds(job, way))

    def ratio(self, job: Job, way: str) -> float:
        return self.seconds(job, way) / self.seconds(job, self.baseline(job))

    def judge(self, job: Job, way: str) -> None:
        sent, bare = self.requests(job, way), self.requests(job, "native" if way == "gateway" else job.ways[0])
        reading = min(bare, self.runs[job, way][-1].data_requests()) if way != "gateway" else bare
        limit = {"read": reading + CONSTANT, "write": bare - 1, "pipe": 120}.get(job.kind, sent)
        self.claim(sent <= limit, f"{job.title}, {way}: {sent} requests, at most {limit}")

    def row(self, job: Job, way: str) -> str:
        runs, own = self.runs[job, way], way not in BARE_WAYS
        seconds = [run.seconds for run in runs]
        cells = [job.title if way == job.ways[0] else "", way, f"{median(seconds):.1f} ({min(seconds):.1f}–{max(seconds):.1f})",
                 "baseline" if way == self.baseline(job) else f"{self.ratio(job, way):.2f}", f"{self.requests(job, way):,}",
                 f"{median(run.calls for run in runs):,.0f}" if own else "",
                 f"{median(run.balance for run in runs):+,.0f}" if own else ""]
        return "| " + " | ".join(cells) + " |"

    def table(self) -> Iterator[str]:
        yield "| Job | Way | Seconds (range) | Ratio | Requests | Calls | Balance |"
        yield "|---|---|---:|---:|---:|---:|---:|"
        yield from (self.row(*case) for case in self.runs)

    def chart(self) -> Iterator[str]:
        """An SVG bar chart of each job's time, as a multiple of its baseline."""
        cases = [(job, way) for job, way in self.runs if way not in BARE_WAYS]
        ratios = {case: self.ratio(*case) for case in cases}
        left, row, unit = 310, 22, round(240 / max(1, *ratios.values()))
        bottom = 52 + row * len(cases)
        yield f'<svg xmlns="http://www.w3.org/2000/svg" width="900" height="{bottom + 8}" font-family="sans-serif" font-size="13">'
        yield '<rect width="100%" height="100%" fill="white"/>'
        yield '<text x="10" y="20" font-weight="bold">Time of jobs through Cadastre, relative to the fastest bare client</text>'
        yield f'<text x="{left + unit}" y="42" text-anchor="middle" fill="#57606a">bare bucket</text>'
        for index, (job, way) in enumerate(sorted(cases, key=ratios.__getitem__)):
            y, ratio = 52 + index * row, ratios[job, way]
            color = "#0969da" if ratio <= 1 else "#bc4c00"
            yield f'<text x="{left - 8}" y="{y + 13}" text-anchor="end">{job.title}{f" ({way})" * (way != "cadastre")}</text>'
            yield f'<rect x="{left}" y="{y}" width="{round(unit * ratio)}" height="16" fill="{color}"/>'
            yield (f'<text x="{left + 250}" y="{y + 13}">{ratio:.2f}; {self.requests(job, way):,} requests instead of '
                   f'{self.requests(job, self.baseline(job)):,} ({self.baseline(job)})</text>')
        yield f'<line x1="{left + unit}" y1="47" x2="{left + unit}" y2="{bottom}" stroke="#57606a"/>'
        yield "</svg>"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--proxy", required=True, help="the control URL of the bucket's proxy")
    parser.add_argument("--master", required=True, help="host:port of the HTTP API")
    parser.add_argument("--worker", nargs=2, action="append", required=True, metavar=("NAME", "COMMAND"))
    parser.add_argument("--output", type=Path, required=True, help="the directory for the chart, and for each job's requests")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--cold", action="store_true", help="only one run of each way before those that count")
    parser.add_argument("--only", default="", help="a regular expression for the titles")
    benchmark = Benchmark(parser.parse_args())
    jobs = [job for job in JOBS if job.worker in benchmark.commands and re.search(benchmark.options.only, job.title)]
    if not jobs:
        sys.exit("No job matches. The titles are:\n" + "\n".join(job.title for job in JOBS))
    try:
        for job in JOBS:
            if job in jobs or any(NEEDS.get(later.name) == job.name for later in jobs):
                benchmark.run(job)
    finally:
        benchmark.end_worker()
    print(*benchmark.table(), sep="\n")
    (benchmark.options.output / "jobs.svg").write_text("\n".join(benchmark.chart()) + "\n")
    sys.exit(benchmark.failed)


if __name__ == "__main__":
    main()
