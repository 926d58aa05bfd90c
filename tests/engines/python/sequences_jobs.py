"""Seeded sequences of whole commands of five tools and an outside writer. Odd seeds use a versioned bucket.

A sequence yields each command's exit code, its reads and writes of objects in the store, and at the end all versions. Listings and
lookups differ by design, so their totals go to the log.
"""

import hashlib
import os
import random
import re
import shutil
import sys
import urllib.request
from collections import Counter
from collections.abc import Callable
from functools import partial
from operator import itemgetter
from pathlib import Path
from typing import Any

import boto3
from boto3.s3.transfer import TransferConfig
from botocore.config import Config
from botocore.exceptions import ClientError
from cadastre_fsspec import CadastreFileSystem
from s3_place import LARGE, NAMES, Results, S3Place

COMMANDS_PER_SEED = 6
# Above 2 KiB, the aws cli sets the tags of a multipart copy with a call of its own.
LONG_TAGS = [{"Key": f"source{number}", "Value": "a/b=c/" * 40} for number in range(8)]
STORE = os.environ.get("TEST_GATEWAY_STORE", "").split()
PREAMBLES: dict[str, list[str]] = {"aws": ["s3", "--only-show-errors"], "mc": ["--quiet"], "rclone": [],
                                   "node": [str(Path(__file__).with_name("sequences.js"))]}
# A is the source directory, and B the target.
LINES = [
    "aws sync --delete --size-only up A", "aws sync --size-only A B", "aws cp --recursive A B", "aws mv --recursive A B",
    "aws rm --recursive A", "aws cp A/large A/large --content-type text/csv", "aws sync A down",
    "rclone sync --size-only up A", "rclone copy --size-only A B", "rclone move --size-only A B", "rclone purge A",
    "rclone copyto up/z0 A/z0", "rclone touch --timestamp 2020-01-02T03:04:05 A/z0", "rclone copy A down",
    "mc mirror --preserve --overwrite up/z A/mirror", "mc cp --recursive A/ B/", "mc mv --recursive A/ B/",
    "mc rm --recursive --force A/", "mc rm --recursive --force --versions A/", "mc tag set A/z0 team=data",
    "mc undo A/z0", "mc cp --recursive A/ down/",
    "node upload BUCKET KEY/large up/large", "node presign BUCKET KEY/signed contents", "node clear BUCKET KEY/",
]
totals: Counter[tuple[str, str]] = Counter()


def client(endpoint: str, key: str, secret: str) -> Any:
    return boto3.client("s3", endpoint_url=endpoint, aws_access_key_id=key, aws_secret_access_key=secret,
                        config=Config(retries={"total_max_attempts": 1}))


def take_requests() -> Counter[str]:
    proxy = next(line.split()[1] for line in os.environ["TEST_PROXIES"].splitlines() if line.startswith("gateway "))
    with urllib.request.urlopen(proxy + "/requests", b"") as response:
        lines = response.read().decode().splitlines()
    kinds: Counter[str] = Counter()
    for line in lines:
        on_bucket = re.fullmatch(r"\w+ /[^/]*/?(\?.*)?", line) and not line.startswith("POST")
        kinds[("LIST" if "prefix=" in line else "bucket") if on_bucket else line.split()[0]] += 1
    return kinds


class Sequence:
    def __init__(self, seed: int, place: S3Place) -> None:
        self.place, self.random = place, random.Random(seed)
        self.mount = "versioned" if seed % 2 else "gateway"
        self.bucket = self.mount + "-bucket"
        self.s3, self.outside = client(place.endpoint, place.key, place.secret), client(*STORE)
        self.side = "bare" if place.endpoint == STORE[0] else "gateway"

    def run(self) -> Results:
        self.place.write_tree("up")
        for name in self.random.sample(NAMES, 4) + ["z0"]:
            self.outside.put_object(Bucket=self.bucket, Key=f"{self.place.name}/one/{name}", Body=b"first")
        if self.random.randrange(3) == 0:
            self.outside.put_object(Bucket=self.bucket, Key=f"{self.place.name}/one/large", Body=LARGE)
            self.tag_large(self.outside, f"{self.place.name}/one")
        self.report("")
        calls = [self.copy_with_tags, self.delete_newest_version, self.restore_oldest_version, self.finish_outside_upload,
                 self.replace_outside, self.replace_outside, self.delete_outside]
        for _ in range(COMMANDS_PER_SEED):
            source, target = self.random.choice([("one", "two"), ("one", "two"), ("two", "one"), ("one/z", "two")])
            command: Any = self.random.choice([*LINES, *calls])
            take_requests()
            code = self.tool(command, source, target) if isinstance(command, str) else self.call(command, source)
            requests = take_requests()
            totals.update({(self.side, kind): count for kind, count in requests.items()})
            objects = {kind: requests[kind] for kind in ("GET", "PUT", "POST", "DELETE")}
            yield getattr(command, "__name__", command), source, code, objects, self.take_download()
        yield from self.versions()
        listed = [[(entry["Key"], entry["ETag"]) for entry in self.objects(s3)] for s3 in (self.s3, self.outside)]
        assert listed[0] == listed[1], listed
        print("Store requests so far:", sorted(totals.items()), file=sys.stderr)

    def tool(self, line: str, source: str, target: str) -> int:
        program, *words = line.split()
        root = {"aws": "s3://", "rclone": ":s3:", "mc": "lake/", "node": ""}[program] + f"{self.bucket}/{self.place.name}"
        names = {"A": f"{root}/{source}", "B": f"{root}/{target}", "BUCKET": self.bucket, "KEY": f"{self.place.name}/{source}"}
        arguments = [re.sub(r"^[A-Z]+\b", lambda match: names[str(match[0])], word) for word in words]
        place = self.place
        variables = {"AWS_MAX_ATTEMPTS": "1", "RCLONE_S3_PROVIDER": "Minio", "RCLONE_S3_ENDPOINT": place.endpoint,
                     "RCLONE_S3_ENV_AUTH": "true", "RCLONE_RETRIES": "1", "RCLONE_LOW_LEVEL_RETRIES": "1", "MC_UPDATE": "off",
                     "MC_HOST_lake": place.endpoint.replace("//", f"//{place.key}:{place.secret}@")}
        preamble = PREAMBLES[program]
        path = os.environ["TEST_NEWEST_AWS"] if program == "aws" else program
        done = place.call(path, preamble[:1] + arguments + preamble[1:], variables)
        if done.returncode != 0:
            print(self.side, line, done.stderr[-500:], file=sys.stderr)
        return done.returncode

    def call(self, command: Callable[[str], None], source: str) -> object:
        try:
            command(f"{self.place.name}/{source}")
            return 0
        except ClientError as error:
            return error.response["Error"]["Code"]

    def tag_large(self, s3: Any, directory: str) -> None:
        s3.put_object_tagging(Bucket=self.bucket, Key=f"{directory}/large", Tagging={"TagSet": LONG_TAGS})

    def copy_with_tags(self, directory: str) -> None:
        self.tag_large(self.s3, directory)
        self.s3.copy({"Bucket": self.bucket, "Key": f"{directory}/large"}, self.bucket, f"{directory}/copy",
                     {"TaggingDirective": "COPY"}, Config=TransferConfig(use_threads=False))

    def history(self, s3: Any, prefix: str) -> list[dict[str, Any]]:
        page = s3.list_object_versions(Bucket=self.bucket, Prefix=prefix)
        assert not page["IsTruncated"]
        return [*page.get("Versions", []), *page.get("DeleteMarkers", [])]

    def delete_newest_version(self, directory: str) -> None:
        for version in self.history(self.s3, f"{directory}/z"):
            if version["IsLatest"]:
                self.s3.delete_object(Bucket=self.bucket, Key=version["Key"], VersionId=version["VersionId"])

    def restore_oldest_version(self, directory: str) -> None:
        for version in [version for version in self.history(self.s3, f"{directory}/z0") if "Size" in version][-1:]:
            source = {"Bucket": self.bucket, "Key": version["Key"], "VersionId": version["VersionId"]}
            self.s3.get_object(**source)["Body"].read()
            self.s3.copy_object(CopySource=source, Bucket=self.bucket, Key=version["Key"], MetadataDirective="REPLACE")

    def finish_outside_upload(self, directory: str) -> None:
        upload = {"Bucket": self.bucket, "Key": f"{directory}/a b+ü"}
        upload["UploadId"] = self.outside.create_multipart_upload(**upload)["UploadId"]
        part = {"PartNumber": 1, "ETag": self.s3.upload_part(**upload, PartNumber=1, Body=b"part")["ETag"]}
        self.s3.complete_multipart_upload(**upload, MultipartUpload={"Parts": [part]})

    def replace_outside(self, directory: str) -> None:
        self.outside.put_object(Bucket=self.bucket, Key=f"{directory}/z0", Body=self.random.randbytes(self.random.randrange(9, 99)))
        self.report(directory.removeprefix(self.place.name) + "/z0")

    def delete_outside(self, directory: str) -> None:
        self.outside.delete_object(Bucket=self.bucket, Key=f"{directory}/z0")
        self.report(directory.removeprefix(self.place.name) + "/z0")

    def report(self, path: str) -> None:
        """Stands for a store event, but has arrived when it returns."""
        if self.side == "gateway":
            CadastreFileSystem(masters=sys.argv[2]).invalidate(f"/{self.mount}/{self.place.name}{path}", recursive=not path)

    def take_download(self) -> dict[str, str]:
        files = self.place.read_tree("down")
        shutil.rmtree(self.place.local / "down", ignore_errors=True)
        return {str(name): hashlib.md5(content).hexdigest()[:8] for name, content in sorted(files.items())}

    def objects(self, s3: Any) -> list[dict[str, Any]]:
        page = s3.list_objects_v2(Bucket=self.bucket, Prefix=self.place.prefix)
        return sorted(page.get("Contents", []), key=itemgetter("Key"))

    def versions(self) -> Results:
        yield [(version["Key"].removeprefix(self.place.prefix), version.get("ETag"), version["IsLatest"])
               for version in self.history(self.outside, self.place.prefix)]
        for entry in self.objects(self.outside):
            name = {"Bucket": self.bucket, "Key": entry["Key"]}
            tags = sorted(tag["Key"] for tag in self.outside.get_object_tagging(**name)["TagSet"])
            yield self.outside.head_object(**name)["ContentType"], tags


def run(seed: int, place: S3Place) -> Results:
    return Sequence(seed, place).run()


GATEWAY_JOBS = {f"seed {seed}.": partial(run, seed) for seed in range(int(os.environ["TEST_SEEDS"]))}
