"""The scenario of `scripts/check spark-stream`, on its running cluster of three masters."""
import argparse
import json
import os
import signal
import statistics
import subprocess
import sys
import time
import urllib.request
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any, Callable, Iterator

import botocore.session

SECRET = "0123456789abcdef"
DIRECTORIES = 100
TIMED_FILES = 200
TIMED_PAUSE_SECONDS = 0.15
STRIDE = 7_919  # A prime, which scatters the timed files over the directories.


def wait_for(what: str, condition: Callable[[], Any]) -> None:
    end = time.monotonic() + 600
    while not condition():
        if time.monotonic() > end:
            sys.exit(f"Timed out while waiting for {what}")
        time.sleep(0.05)


@contextmanager
def running(command: list[str], log: Path, **variables: str) -> Iterator[None]:
    """Kills the process and its children at the end."""
    with log.open("a") as output:
        process = subprocess.Popen(command, env=os.environ | variables, stdout=output, stderr=output, start_new_session=True)
        try:
            yield
        finally:
            os.killpg(process.pid, signal.SIGKILL)
            process.wait()


class Sink:
    """Follows the log of Spark's file sink, which names the committed files."""

    def __init__(self, output: Path) -> None:
        self._log = output / "rows/_spark_metadata"
        self._parts: set[str] = set()
        self.counts: Counter[str] = Counter()
        self.times: dict[str, float] = {}

    def poll(self) -> int:
        for entry in sorted(self._log.glob("[0-9]*"), key=lambda file: int(file.stem)):
            parts = {json.loads(line)["path"] for line in entry.read_text().splitlines()[1:]} - self._parts
            self._parts |= parts
            for part in parts:
                for path in Path(part.removeprefix("file://")).read_text().splitlines():
                    key = path.split("/lake/", 1)[1]
                    self.counts[key] += 1
                    self.times[key] = entry.stat().st_mtime
        return len(self.counts)


class Scenario:
    def __init__(self, options: argparse.Namespace) -> None:
        self._options = options
        self._endpoint = f"http://127.0.0.1:{options.port + 50}"
        self._s3 = botocore.session.get_session().create_client("s3", "us-east-1", endpoint_url=self._endpoint)
        self._written: dict[str, float] = {}

    def _cadastre(self, *words: str) -> None:
        subprocess.run([self._options.cadastre, *words], check=True, capture_output=True)

    def _requests(self) -> int:
        """MinIO's count of the requests other than writes; -1 while it is starting."""
        with suppress(OSError), urllib.request.urlopen(f"{self._endpoint}/minio/metrics/v3/api/requests") as response:
            return sum(int(float(line.split()[-1])) for line in response.read().decode().splitlines()
                       if line.startswith("minio_api_requests_total") and "putobject" not in line.lower())
        return -1

    def _write(self, key: str) -> None:
        self._s3.put_object(Bucket="lake", Key=key, Body=b"1")
        self._written[key] = time.time()

    def _job(self, source: str) -> Any:
        masters = ",".join(f"127.0.0.1:{self._options.port + 2 + 3 * number}" for number in range(3))
        return running([sys.executable, "-B", str(Path(__file__).with_name("spark_stream_job.py")), source, "in", masters,
                        self._endpoint, self._options.s3a, str(self._options.work / source)], self._options.work / f"{source}.log")

    def run(self) -> None:
        work = self._options.work
        with running([self._options.minio, "server", "--quiet", "--address", self._endpoint[len("http://"):], str(work / "minio")],
                     work / "minio.log", MINIO_ROOT_USER=os.environ["AWS_ACCESS_KEY_ID"], MINIO_BROWSER="off", MINIO_UPDATE="off",
                     MINIO_ROOT_PASSWORD=os.environ["AWS_SECRET_ACCESS_KEY"], MINIO_PROMETHEUS_AUTH_TYPE="public",
                     MINIO_NOTIFY_WEBHOOK_ENABLE_LAKE="on", MINIO_NOTIFY_WEBHOOK_AUTH_TOKEN_LAKE=SECRET,
                     MINIO_NOTIFY_WEBHOOK_ENDPOINT_LAKE=f"http://127.0.0.1:{self._options.port + 2}/events/lake",
                     MINIO_NOTIFY_WEBHOOK_QUEUE_DIR_LAKE=str(work / "events")):
            wait_for("MinIO", lambda: self._requests() >= 0)
            self._s3.create_bucket(Bucket="lake")
            sink = Sink(work / "cadastre")
            if self._options.directories:
                # These files precede the notifications, so that MinIO's queue is empty when the measurement starts.
                with ThreadPoolExecutor(4) as writers:
                    list(writers.map(self._write, self._keys(self._options.directories)))
                self._mount()
                self._measure("cadastre", sink)
            else:
                self._write("in/first")
                self._mount()
                self._ingest_with_kills(sink)
            if sink.counts != Counter(self._written.keys()):
                sys.exit(f"{sum(sink.counts.values())} rows for {len(sink.counts)} of {len(self._written)} files")
            if self._options.directories:
                self._measure("spark", Sink(work / "spark"))

    def _keys(self, directories: int) -> list[str]:
        return [f"in/day={number % directories}/part-{number}" for number in range(self._options.files)]

    def _mount(self) -> None:
        (self._options.work / "secret").write_text(SECRET)
        options = {"endpoint": self._endpoint, "region": "us-east-1", "events.secret": f"file:{self._options.work}/secret"}
        self._cadastre("fs", "mount", "/lake", "s3://lake/", *(f"--option=s3.{name}={value}" for name, value in options.items()))
        self._s3.put_bucket_notification_configuration(Bucket="lake", NotificationConfiguration={"QueueConfigurations": [
            {"QueueArn": "arn:minio:sqs::LAKE:webhook", "Events": ["s3:ObjectCreated:*", "s3:ObjectRemoved:*"]}]})
        self._cadastre("fs", "feed", "create", "/lake")

    def _ingest_with_kills(self, sink: Sink) -> None:
        """Each driver lives for a third of the files, loses the leader, and is killed with files still to come."""
        keys = self._keys(DIRECTORIES)
        cluster = str(self._options.work / "cluster")
        with ThreadPoolExecutor(2) as writers:
            for third in range(3):
                with self._job("cadastre"):
                    before = sink.poll()
                    writes = writers.map(self._write, keys[third::3])
                    wait_for("a batch", lambda: sink.poll() > before)
                    self._cadastre("local", "kill", "--leader", "--dir", cluster)
                    self._cadastre("local", "start", "--dir", cluster)
                    wait_for("more batches", lambda: sink.poll() > (third + 0.6) * len(keys) / 3)
                list(writes)
        with self._job("cadastre"):
            wait_for("the last files", lambda: sink.poll() == len(self._written))
        print("The driver and the leader were each killed three times.", flush=True)

    def _measure(self, source: str, sink: Sink) -> None:
        """Writes files one by one, after the stream has caught up. The first one is not timed."""
        with self._job(source):
            wait_for(f"{source} to catch up", lambda: sink.poll() == len(self._written))
            self._write(f"in/day=0/{source}-first")
            wait_for("the first file", lambda: sink.poll() == len(self._written))
            self._cadastre("fs", "count", "/lake")
            existing, requests, start = len(self._written), self._requests(), time.monotonic()
            directories = self._options.directories
            keys = [f"in/day={number * STRIDE % directories}/{source}-{number}" for number in range(TIMED_FILES)]
            for key in keys:
                self._write(key)
                time.sleep(TIMED_PAUSE_SECONDS)
            wait_for("the timed files", lambda: sink.poll() == len(self._written))
            delays = sorted(sink.times[key] - self._written[key] for key in keys)
            print(f"{source}: {len(keys)} new files beside {existing} in {directories} directories took "
                  f"{time.monotonic() - start:.0f} s and {self._requests() - requests} requests; "
                  f"delay median {statistics.median(delays):.1f} s, longest {delays[-1]:.1f} s", flush=True)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    for name, kind in {"cadastre": str, "minio": str, "s3a": str, "work": Path, "port": int, "files": int}.items():
        parser.add_argument(f"--{name}", type=kind, required=True)
    parser.add_argument("--directories", type=int, default=0, help="measure the delay in so many directories, without kills")
    Scenario(parser.parse_args()).run()
