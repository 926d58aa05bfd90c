"""Times whole jobs on the bare bucket and through Cadastre in turns, and counts their requests, calls and balance.

A worker is a process that reads lines of `JOB WAY`, runs each, and prints its result. The ways to the bare bucket are `s3fs`,
`s3a`, `magic` (s3a with its magic committer) and `native` (the engine's own S3 client). The fastest of them is a job's baseline.
The ways through Cadastre are `cadastre`, `committer` (with Cadastre's) and `gateway`. Each of them runs with two settings of the
mount: `exact`, which is the default, and `cached`, which is the sync interval -1.
Fails if results differ, or if a count exceeds its limit. With the arguments `workers REGEX`, it prints the workers of those jobs.
"""
import argparse
import getpass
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
from urllib.request import ProxyHandler, Request, build_opener

LATENCY_MILLIS = 20
FACTOR, CONSTANT = 1.1, 5  # On an exact mount, a reading job may send this multiple of the bare requests, and this many more.
MOUNT, INTERVAL_KEY = "/lake", "cadastre.user.file.metadata.sync.interval"
EXACT, CACHED = "exact", "cached"
LONG_SECONDS = 60
SHORT_SECONDS = 2  # A longer run is repeated only if it is the baseline or on the exact mount.
BARE_WAYS = ("s3fs", "s3a", "magic", "native")
BACKGROUND_SYNC_SECONDS = 2.5  # The leader has begun to sync an invalidated directory by then.
CALLS = re.compile(r'^cadastre_(?:calls_micros_count\{op="(?!list"|list_keys)|mount_reads_total.*listing).* (\d+)$', re.MULTILINE)
ROOT_CHECK = re.compile(r"(?!.*prefix=lake%2F\w).*max-keys=1\b")


class Job(NamedTuple):
    """`kind` is `read`, `write`, or `long` for a read that outlasts Python's listings, and runs once on the exact mount.

    A read's limit is relative to the first way, which has the same client as `cadastre`, or for the gateway to `native`.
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
    Job("duckdb_scan", "DuckDB reads 400 files", "python", "read", FSSPEC_AND_NATIVE, 4),
    Job("duckdb_long", "DuckDB reads them for a minute", "python", "long", FSSPEC),
    Job("pyarrow_scan", "PyArrow reads 400 files", "python", "read", FSSPEC_AND_NATIVE),
    Job("dask_scan", "Dask reads 400 files", "python", "read", ("s3fs", "native", "cadastre")),
    Job("opens", "Python opens 1,000 files", "python", "read", FSSPEC),
    Job("loader", "4 forked workers open 400 files", "python", "read", ("s3fs", "native", "cadastre")),
    Job("zarr_scan", "Zarr reads 256 chunks", "python", "read", FSSPEC),
    Job("cat", "cat of 300 files", "python", "read", FSSPEC),
    Job("pipe", "pipe of 100 files", "python", "write", FSSPEC),
    Job("duckdb_wide", "DuckDB queries the wide table", "python", "read", FSSPEC_AND_NATIVE),
    Job("pyarrow_wide", "PyArrow queries the wide table", "python", "read", FSSPEC_AND_NATIVE),
    Job("spark_scan", "Spark reads 400 files", "java", "read", HADOOP),
    Job("spark_wide", "Spark queries the wide table", "java", "read", HADOOP),
    Job("spark_discovery", "Spark discovers 50 partitions", "java", "read", HADOOP),
    Job("spark_write", "Spark writes 20 partitions", "java", "write", ("s3a", "magic", "cadastre", "committer")),
    Job("spark_overwrite", "Spark overwrites 20 partitions", "java", "write", ("s3a", "cadastre", "committer")),
    Job("spark_tasks_write", "16 Spark tasks write 32 partitions", "java", "write", ("s3a", "magic", "committer")),
    Job("delta_write", "Delta writes 20 partitions", "java", "write", HADOOP),
    Job("delta_scan", "Delta reads 20 partitions", "java", "read", HADOOP),
    Job("iceberg_write", "Iceberg writes 20 partitions", "java", "write", HADOOP),
    Job("iceberg_scan", "Iceberg reads 20 partitions", "java", "read", HADOOP),
    Job("trino_scan", "Trino reads 400 files", "trino", "read", ("native", "cadastre", "gateway")),
]
# The jobs that use the table of another one.
NEEDS = {"spark_overwrite": "spark_write", "delta_scan": "delta_write", "iceberg_scan": "iceberg_write"}

# The most requests on the mount that caches. Those of a write depend on the timing of background syncs, and have some room.
CACHED_LIMITS = {
    "cadastre": {"duckdb_scan": 400, "pyarrow_scan": 401, "dask_scan": 802, "opens": 1000, "loader": 400, "zarr_scan": 259,
                 "cat": 300, "duckdb_wide": 3, "pyarrow_wide": 3, "spark_scan": 1203, "spark_wide": 9, "spark_discovery": 2,
                 "delta_scan": 63, "iceberg_scan": 74, "trino_scan": 400,
                 "pipe": 113, "spark_write": 335, "spark_overwrite": 627, "delta_write": 144, "iceberg_write": 145},
    "gateway": {"polars_scan": 831, "duckdb_scan": 400, "pyarrow_scan": 803, "duckdb_wide": 2, "pyarrow_wide": 7,
                "trino_scan": 400},
    "committer": {"spark_write": 77, "spark_overwrite": 390, "spark_tasks_write": 117}}


class Case(NamedTuple):
    """A row of the table. A way to the bare bucket has no setting."""

    job: Job
    way: str
    setting: str = ""


def cases_of(job: Job) -> list[Case]:
    settings = [EXACT] if job.kind == "long" else [EXACT, CACHED]
    return [Case(job, way, setting) for way in job.ways for setting in ([""] if way in BARE_WAYS else settings)]


@dataclass
class Run:
    seconds: float
    requests: list[str]
    calls: int
    balance: int


def fetch(url: str, body: Optional[str] = None) -> str:
    headers = {"Content-Type": "application/json", "Cadastre-User": getpass.getuser()}
    with build_opener(ProxyHandler({})).open(Request(url, None if body is None else body.encode(), headers)) as response:
        return str(response.read().decode())


class Benchmark:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.commands = dict(options.worker)
        self.worker: Optional[tuple[str, "subprocess.Popen[str]"]] = None
        self.runs: dict[Case, list[Run]] = {}
        self.setting = EXACT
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

    def choose(self, setting: str) -> None:
        """Both settings use one mount, so that no engine needs a second configuration."""
        if setting not in ("", self.setting):
            route, body = ("policies", {"properties": {INTERVAL_KEY: "-1"}}) if setting == CACHED else ("policies/remove", {})
            fetch(f"http://{self.options.master}/v1/{route}", json.dumps({"path": MOUNT, **body}))
            if setting == CACHED:  # The new interval has made the whole mount due.
                fetch(f"http://{self.options.master}/v1/count?path={MOUNT}")
                time.sleep(BACKGROUND_SYNC_SECONDS)
            self.setting = setting

    def measure(self, case: Case, results: set[str]) -> Run:
        self.choose(case.setting)
        self.take_requests()
        balance, calls, start = self.balance(), self.calls(), time.monotonic()
        results.add(self.ask(case.job, case.way))
        seconds, calls = time.monotonic() - start, self.calls() - calls
        if case.setting and case.job.kind == "write":
            time.sleep(BACKGROUND_SYNC_SECONDS)
        return Run(seconds, self.take_requests(), calls, self.balance() - balance)

    def run(self, job: Job) -> None:
        results: set[str] = set()
        cases, is_long = cases_of(job), job.kind == "long"
        fetch(self.options.proxy + "/latency", "0")
        for case in [] if is_long else cases + cases[-1:] * (0 if self.options.cold else job.warm_up_rounds):
            self.measure(case, results)
        fetch(self.options.proxy + "/latency", str(LATENCY_MILLIS))
        self.runs |= {case: [self.measure(case, results)] for case in cases}
        repeated = [case for case in cases
                    if case.setting == EXACT or case == self.baseline(job) or self.seconds(case) < SHORT_SECONDS]
        for case in [] if is_long else repeated * (self.options.runs - 1):
            self.runs[case].append(self.measure(case, results))
        self.claim(len(results) == 1, f"{job.title}: one result, of {sorted(results)}")
        for case in cases:
            name = "-".join(filter(None, (job.name, case.way, case.setting)))
            (self.options.output / f"{name}.requests").write_text("\n".join(self.runs[case][-1].requests))
            print(self.row(case), file=sys.stderr, flush=True)
            if case.setting:
                self.judge(case)

    def claim(self, holds: bool, what: str) -> None:
        if not holds:
            self.failed = True
            print("  WRONG", what, flush=True)

    def seconds(self, case: Case) -> float:
        return median(run.seconds for run in self.runs[case])

    def requests(self, case: Case) -> int:
        return round(median(len(run.requests) for run in self.runs[case]))

    def baseline(self, job: Job) -> Case:
        return min((case for case in cases_of(job) if not case.setting), key=self.seconds)

    def ratio(self, case: Case) -> float:
        return self.seconds(case) / self.seconds(self.baseline(case.job))

    def judge(self, case: Case) -> None:
        job, sent = case.job, self.requests(case)
        if case.setting == CACHED:
            limit = CACHED_LIMITS[case.way][job.name]
        elif job.kind == "write":
            return
        else:
            limit = int(FACTOR * self.requests(Case(job, "native" if case.way == "gateway" else job.ways[0])) + CONSTANT)
        self.claim(sent <= limit, f"{job.title}, {case.way}, {case.setting}: {sent} requests, at most {limit}")
        self.claim(job.kind != "long" or self.seconds(case) >= LONG_SECONDS, f"{job.title}: it has ended too early")

    def row(self, case: Case) -> str:
        runs, job = self.runs[case], case.job
        seconds = [run.seconds for run in runs]
        spread = f" ({min(seconds):.1f}–{max(seconds):.1f})" if len(runs) > 1 else ""
        cells = [job.title if case.way == job.ways[0] else "", case.way, case.setting, f"{median(seconds):.1f}{spread}",
                 "baseline" if case == self.baseline(job) else f"{self.ratio(case):.2f}", f"{self.requests(case):,}",
                 f"{median(run.calls for run in runs):,.0f}" if case.setting else "",
                 f"{median(run.balance for run in runs):+,.0f}" if case.setting else ""]
        return "| " + " | ".join(cells) + " |"

    def table(self) -> Iterator[str]:
        yield "| Job | Way | Mount | Seconds (range) | Ratio | Requests | Calls | Balance |"
        yield "|---|---|---|---:|---:|---:|---:|---:|"
        yield from map(self.row, self.runs)

    def chart(self) -> Iterator[str]:
        """An SVG bar chart of each job's time, as a multiple of its baseline."""
        cases = [case for case in self.runs if case.setting]
        ratios = {case: self.ratio(case) for case in cases}
        left, row, unit = 370, 22, round(240 / max(1, *ratios.values()))
        bottom = 52 + row * len(cases)
        yield f'<svg xmlns="http://www.w3.org/2000/svg" width="960" height="{bottom + 8}" font-family="sans-serif" font-size="13">'
        yield '<rect width="100%" height="100%" fill="white"/>'
        yield '<text x="10" y="20" font-weight="bold">Time of jobs through Cadastre, relative to the fastest bare client</text>'
        yield f'<text x="{left + unit}" y="42" text-anchor="middle" fill="#57606a">bare bucket</text>'
        for index, case in enumerate(sorted(cases, key=lambda case: (case.setting == CACHED, ratios[case]))):
            y, ratio, baseline = 52 + index * row, ratios[case], self.baseline(case.job)
            how = case.setting if case.way == "cadastre" else f"{case.way}, {case.setting}"
            color = "#0969da" if ratio <= 1 else "#bc4c00"
            yield f'<text x="{left - 8}" y="{y + 13}" text-anchor="end">{case.job.title} ({how})</text>'
            yield f'<rect x="{left}" y="{y}" width="{round(unit * ratio)}" height="16" fill="{color}"/>'
            yield (f'<text x="{left + 250}" y="{y + 13}">{ratio:.2f}; {self.requests(case):,} requests instead of '
                   f'{self.requests(baseline):,} ({baseline.way})</text>')
        yield f'<line x1="{left + unit}" y1="47" x2="{left + unit}" y2="{bottom}" stroke="#57606a"/>'
        yield "</svg>"


def main() -> None:
    if sys.argv[1:2] == ["workers"]:
        print(*{job.worker for job in JOBS if re.search(sys.argv[2], job.title)})
        return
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
