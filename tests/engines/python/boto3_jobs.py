"""boto3, call by call. By default it does not retry, so that a retry cannot hide a failure."""

import io
from typing import Any

import boto3
import requests
from botocore.config import Config
from botocore.exceptions import ClientError

from s3_place import LARGE, NAMES, Results, S3Place

# These differ between two runs on the bare server. A continuation token is opaque.
VARYING = {"ResponseMetadata", "LastModified", "Location", "UploadId", "ContinuationToken", "NextContinuationToken", "NextMarker"}


class Bucket:
    """Makes calls on keys below the job's prefix."""

    def __init__(self, place: S3Place, secret: str = "", attempts: int = 1) -> None:
        self.place = place
        self.client = boto3.client("s3", endpoint_url=place.endpoint, aws_access_key_id=place.key,
                                   aws_secret_access_key=secret or place.secret,
                                   config=Config(signature_version="s3v4", retries={"total_max_attempts": attempts}))

    def at(self, name: str) -> dict[str, str]:
        return {"Bucket": self.place.bucket, "Key": self.place.prefix + name}

    def comparable(self, value: Any) -> object:
        if isinstance(value, dict):
            return {key: self.comparable(value[key]) for key in sorted(value.keys() - VARYING)}
        if isinstance(value, list):
            return [self.comparable(element) for element in value]
        if isinstance(value, str):
            return value.replace(self.place.name, "")
        return value.read() if hasattr(value, "read") else value

    def call(self, method: str, name: str, **arguments: object) -> object:
        return method, name, self.comparable(getattr(self.client, method)(**self.at(name), **arguments))

    def refused(self, method: str, name: str, **arguments: object) -> object:
        try:
            self.call(method, name, **arguments)
        except ClientError as error:
            return method, name, error.response["ResponseMetadata"]["HTTPStatusCode"], error.response["Error"]["Code"]
        raise AssertionError(f"{method} of {name} with {arguments} succeeded")

    def pages(self, method: str = "list_objects_v2", prefix: str = "", **arguments: object) -> object:
        pages = self.client.get_paginator(method).paginate(Bucket=self.place.bucket, Prefix=self.place.prefix + prefix, **arguments)
        return method, prefix, self.comparable([
            [[[entry[field] for field in ("Key", "Size", "ETag", "StorageClass")] for entry in page.get("Contents", [])],
             page.get("CommonPrefixes"), page.get("KeyCount")] for page in pages])


def objects(place: S3Place) -> Results:
    bucket = Bucket(place)
    yield bucket.call("put_object", "a b+ü", Body=b"0123456789", ContentType="text/csv", CacheControl="no-cache",
                      ContentEncoding="identity", Metadata={"note": "two  spaces"})
    yield bucket.call("head_object", "a b+ü", ChecksumMode="ENABLED")
    for span in "bytes=0-", "bytes=2-4", "bytes=-3":
        yield bucket.call("get_object", "a b+ü", Range=span, ResponseContentDisposition='attachment; filename="a b"')
    yield bucket.call("copy_object", "copy", CopySource=bucket.at("a b+ü"))
    yield bucket.call("get_object", "copy")
    for algorithm in "CRC32", "SHA1", "SHA256":
        yield bucket.call("put_object", "copy", Body=algorithm.encode(), ChecksumAlgorithm=algorithm)
        yield bucket.call("get_object", "copy")
        yield bucket.pages()
    requests.put(bucket.client.generate_presigned_url("put_object", bucket.at("pre signed")), b"text").raise_for_status()
    yield requests.get(bucket.client.generate_presigned_url("get_object", bucket.at("pre signed"))).text
    yield bucket.call("delete_object", "copy")
    yield bucket.call("delete_object", "copy")
    yield bucket.pages()


def errors(place: S3Place) -> Results:
    # After a PUT that MinIO has refused with 412, the next request on that connection fails.
    bucket = Bucket(place, attempts=3)
    etag = bucket.client.put_object(**bucket.at("d/f"), Body=b"first", IfNoneMatch="*")["ETag"]
    for name in "missing", "d", "d/", "d/f/below":
        yield bucket.refused("get_object", name)
        yield bucket.refused("head_object", name)
    yield bucket.refused("get_object", "d/f", Range="bytes=9-")
    yield bucket.refused("get_object", "d/f", IfNoneMatch=etag)
    yield bucket.refused("get_object", "d/f", IfMatch='"other"')
    yield bucket.refused("copy_object", "d/f", CopySource=bucket.at("missing"))
    yield bucket.refused("put_object", "d/f", Body=b"second", IfNoneMatch="*")
    yield bucket.refused("put_object", "d/f", Body=b"second", IfMatch='"other"')
    yield bucket.refused("put_object", "d/f", Body=b"second", ContentMD5="A" * 22 + "==")
    yield Bucket(place, secret="mistyped").refused("put_object", "d/f", Body=b"second")
    yield bucket.call("get_object", "d/f")
    yield bucket.call("put_object", "d/f", Body=b"the third", IfMatch=etag)
    yield bucket.pages()


def listings(place: S3Place) -> Results:
    bucket = Bucket(place)
    for name in NAMES:
        bucket.call("put_object", name, Body=name.encode())
    bucket.call("put_object", "marker/")
    for deleted in ["missing"], ["z/deep/f", "g&<h>'", "marker/"]:
        keys = [{"Key": place.prefix + name} for name in deleted]
        yield bucket.comparable(bucket.client.delete_objects(Bucket=place.bucket, Delete={"Objects": keys}))
        for method in "list_objects", "list_objects_v2":
            for prefix in "", "z", "z/", "day=1/", "marker/", "missing/":
                yield bucket.pages(method, prefix, MaxKeys=5)
                yield bucket.pages(method, prefix, MaxKeys=3, Delimiter="/")
        yield bucket.pages(StartAfter=place.prefix + "z.")
        yield bucket.pages(Delimiter="=")


def multipart(place: S3Place) -> Results:
    bucket = Bucket(place)
    bucket.client.upload_fileobj(io.BytesIO(LARGE), **bucket.at("large"))
    bucket.client.copy(bucket.at("large"), **bucket.at("copy"))
    downloaded = io.BytesIO()
    bucket.client.download_fileobj(**bucket.at("copy"), Fileobj=downloaded)
    assert downloaded.getvalue() == LARGE
    yield bucket.call("head_object", "large", PartNumber=2)
    upload = bucket.client.create_multipart_upload(**bucket.at("aborted"))["UploadId"]
    yield bucket.call("upload_part", "aborted", UploadId=upload, PartNumber=1, Body=b"part")
    yield bucket.call("list_parts", "aborted", UploadId=upload)
    yield bucket.refused("complete_multipart_upload", "aborted", UploadId=upload,
                         MultipartUpload={"Parts": [{"PartNumber": 1, "ETag": '"other"'}]})
    yield bucket.call("abort_multipart_upload", "aborted", UploadId=upload)
    yield bucket.refused("list_parts", "aborted", UploadId=upload)
    yield bucket.pages()


GATEWAY_JOBS = {
    "objects, checksums and presigned URLs": objects,
    "conditions and errors": errors,
    "listings": listings,
    "multipart uploads and copies": multipart,
}
