"""The arguments of s3fs that give a new object its encryption and ACL, and the properties of the object that it copies."""

import errno
import re
import time
from typing import Any
from urllib.parse import quote, urlencode

Arguments = dict[str, Any]
_ALGORITHMS = {"aes256": "AES256", "sse-s3": "AES256", "sse-kms": "aws:kms", "dsse-kms": "aws:kms:dsse"}
_ACLS = ("bucket-owner-full-control", "bucket-owner-read", "private", "authenticated-read", "aws-exec-read", "public-read",
         "public-read-write")
_ENCRYPTION = ("ServerSideEncryption", "SSEKMSKeyId", "BucketKeyEnabled")
_RESET_BY_COPY_OBJECT = ("StorageClass", "WebsiteRedirectLocation", "ObjectLockLegalHoldStatus")
_RETENTION = ("ObjectLockMode", "ObjectLockRetainUntilDate")
_KEPT_BY_COPY_OBJECT = ("CacheControl", "ContentDisposition", "ContentEncoding", "ContentLanguage", "ContentType", "Expires",
                        "Metadata")


def mount_encryption(options: dict[str, str]) -> Arguments:
    """Reads the options as the masters do, which have validated them."""
    key = options.get("s3.encryption.key", "").strip()
    algorithm = options.get("s3.encryption", "aws:kms" if key else "").strip().lower()
    arguments = {"ServerSideEncryption": _ALGORITHMS.get(algorithm, algorithm), "SSEKMSKeyId": key}
    return {name: value for name, value in arguments.items() if value}


def with_encryption(driver: Any, arguments: Arguments, encryption: Arguments) -> Arguments:
    """Adds `encryption`, unless the caller has chosen one for this call or for the driver."""
    chosen = getattr(driver, "s3_additional_kwargs", {}) | arguments
    return arguments if "ServerSideEncryption" in chosen or "SSECustomerAlgorithm" in chosen else encryption | arguments


def with_acl(driver: Any, arguments: Arguments, options: dict[str, str]) -> Arguments:
    """Adds the mount's canned ACL, unless the caller has chosen an ACL or grants for this call or for the driver."""
    chosen = getattr(driver, "s3_additional_kwargs", {}) | arguments
    if any(name.lower() == "acl" or name.startswith("Grant") for name in chosen):
        return arguments
    typed = re.sub(r"[-_\s]", "", options.get("s3.acl", "")).lower()
    return arguments | {"ACL": acl for acl in _ACLS if acl.replace("-", "") == typed}


class Original:
    """The source of a copy, as the bucket describes it now."""

    def __init__(self, driver: Any, path: str) -> None:
        self._driver = driver
        bucket, _, key = path.partition("/")
        self._address = {"Bucket": bucket, "Key": key, **driver.req_kw}
        self._head = driver.call_s3("head_object", **self._address)

    def encryption(self, destination_uri: str, of_mount: Arguments, moving: bool) -> Arguments:
        """Within its bucket, a move keeps a KMS key, as a rename does. A copy keeps it unless the mount names a key.

        Another bucket does not get the key, which works only in its own region.
        """
        own = self._fields(_ENCRYPTION) if destination_uri.split("/")[2] == self._address["Bucket"] else {}
        if "SSEKMSKeyId" in own and (moving or "SSEKMSKeyId" not in of_mount):
            return own
        return of_mount or own

    def properties(self, uploaded: bool) -> Arguments:
        """What a move must name to keep it. Only CopyObject, which s3fs uses for small objects, keeps headers and tags itself."""
        from s3fs.core import MANAGED_COPY_THRESHOLD

        kept = self._fields(_RESET_BY_COPY_OBJECT)
        if (until := self._head.get("ObjectLockRetainUntilDate")) and until.timestamp() > time.time():  # S3 refuses a past date.
            kept |= self._fields(_RETENTION)
        if uploaded or self._head["ContentLength"] > MANAGED_COPY_THRESHOLD:
            kept |= self._fields(_KEPT_BY_COPY_OBJECT) | self._tags()
        return kept

    def _tags(self) -> Arguments:
        try:
            tags = self._driver.call_s3("get_object_tagging", **self._address)["TagSet"]
        except OSError as error:
            if error.errno == errno.ENOSYS:  # The store has no tags.
                return {}
            raise OSError(f"Cannot move {self._address['Key']} with its tags, because GetObjectTagging failed: {error}") from error
        return {"Tagging": urlencode({tag["Key"]: tag["Value"] for tag in tags}, quote_via=quote)} if tags else {}

    def _fields(self, names: tuple[str, ...]) -> Arguments:
        return {name: self._head[name] for name in names if self._head.get(name)}
