"""What the jobs of S3 clients share. Such a job runs on the bare server and through the gateway, and yields what it observes."""

import os
import random
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

Results = Iterator[object]

# Large enough for a multipart upload in each client.
LARGE = random.Random(1).randbytes(11 << 20)

# Names that need escaping in URLs or XML, and names that sort around the directory "z/".
NAMES = ["a b", "c+d", "e%20f", "g&<h>'", "day=1/ü", "day=1/\U0001F600", "q?#", "z-1", "z.1", "z/deep/f", "z/f", "z0"]


class S3Place:
    """A prefix that has no keys when the job starts, and an empty local directory."""

    def __init__(self, url: str, endpoint: str, key: str, secret: str) -> None:
        self.endpoint, self.key, self.secret = endpoint, key, secret
        _, _, self.bucket, self.name = url.split("/", 3)
        self.prefix = self.name + "/"
        self.url = f"s3://{self.bucket}/{self.name}"
        self.local = Path(self.name).absolute()
        self.local.mkdir()

    def write_tree(self, directory: str) -> None:
        for name, content in {"large": LARGE, "empty": b"", **{name: name.encode() for name in NAMES}}.items():
            file = self.local / directory / name
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(content)
            # A sync compares this time with the upload's, which AWS and the gateway list in whole seconds.
            os.utime(file, (time.time() - 60,) * 2)

    def read_tree(self, directory: str) -> dict[Path, bytes]:
        root = self.local / directory
        return {file.relative_to(root): file.read_bytes() for file in root.rglob("*") if file.is_file()}

    def call(self, program: str, arguments: list[str], variables: dict[str, str]) -> subprocess.CompletedProcess[str]:
        """Runs a program of this Python's environment, or one with an absolute path."""
        access = {"AWS_ENDPOINT_URL": self.endpoint, "AWS_ACCESS_KEY_ID": self.key, "AWS_SECRET_ACCESS_KEY": self.secret}
        return subprocess.run([Path(sys.executable).parent / program, *arguments], cwd=self.local, stdin=subprocess.DEVNULL,
                              env={**os.environ, **access, **variables, "HOME": str(self.local)}, capture_output=True, text=True)

    def run(self, program: str, arguments: list[str], variables: dict[str, str], exit_code: int = 0) -> list[str]:
        """Returns the lines of a program's output, without times and the name of the prefix."""
        done = self.call(program, arguments, variables)
        assert done.returncode == exit_code, f"{program} {arguments} exited with {done.returncode}: {done.stderr}"
        return re.sub(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d", "", done.stdout.replace(self.name, "")).splitlines()
