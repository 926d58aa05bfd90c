"""The arguments of s3fs that give a new object its encryption and ACL, and the properties of the object that it copies."""

import errno
import re
import time
import uuid
import warnings
from typing import Any
from urllib.parse import parse_qsl, quote, unquote, urlencode, urlsplit

from fsspec.asyn import sync

Arguments = dict[str, Any]
_ALGORITHMS = {"aes256": "AES256", "sse-s3": "AES256", "sse-kms": "aws:kms", "dsse-kms": "aws:kms:dsse"}
_ACLS = ("bucket-owner-full-control", "bucket-owner-read", "private", "authenticated-read", "aws-exec-read", "public-read",
         "public-read-write")
_ENCRYPTION = ("ServerSideEncryption", "SSEKMSKeyId", "BucketKeyEnabled")
_RESET_BY_COPY_OBJECT = ("StorageClass", "WebsiteRedirectLocation", "ObjectLockLegalHoldStatus")
_RETENTION = ("ObjectLockMode", "ObjectLockRetainUntilDate")
_KEPT_BY_COPY_OBJECT = ("CacheControl", "ContentDisposition", "ContentEncoding", "ContentLanguage", "ContentType", "Expires",
                        "Metadata")
_MAX_COPY_OBJECT_BYTES = 5 << 30
_STAMP = "cadastre-write"
_MAX_PARTS = 10_000
_PART_BYTES = 50 << 20


def error_code(error: BaseException) -> str:
    """The store's code for an error of s3fs or of Azure's SDK; empty for other errors."""
    response = getattr(error.__cause__, "response", None)
    if isinstance(response, dict):
        return str(response.get("Error", {}).get("Code", ""))
    code = getattr(error.__cause__, "error_code", None) or ""
    return str(getattr(code, "value", code))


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


def with_mount_options(driver: Any, arguments: Arguments, options: dict[str, str]) -> Arguments:
    return with_acl(driver, with_encryption(driver, arguments, mount_encryption(options)), options)


def with_stamp(driver: Any, arguments: Arguments) -> Arguments:
    """Marks a conditional upload. If its response is lost, the library sends it again, and it then fails on its own object."""
    metadata = (getattr(driver, "s3_additional_kwargs", {}) | arguments).get("Metadata") or {}
    return arguments | {"Metadata": metadata | {_STAMP: uuid.uuid4().hex}}


def has_own_stamp(file: Any) -> bool:
    """Whether the store has the object of this file of s3fs. A writer that may not read it cannot tell."""
    sent = file.s3_additional_kwargs
    keys = {name: value for name, value in sent.items() if name.startswith("SSECustomer")}
    try:
        stored = file.fs.call_s3("head_object", Bucket=file.bucket, Key=file.key, **keys, **file.fs.req_kw).get("Metadata", {})
    except Exception:  # The caller reports the failure of the upload, and s3fs converts only some errors to OSError.
        return False
    return sent["Metadata"][_STAMP] in stored.values()


def part_bytes(size: int, wanted: int = 0) -> int:
    """The size of the parts of a multipart upload or copy, within S3's limit on their number."""
    return max(wanted or _PART_BYTES, -(-size // _MAX_PARTS))


def copy_object(driver: Any, path: str, size: int, uri: str, arguments: Arguments, whole: bool) -> None:
    """Copies within the store. Unless `whole` asks for one CopyObject, s3fs copies a large object in parts."""
    if whole or _parts_may_misread(driver, path, size):
        (bucket, key, _), (to_bucket, to_key, _) = driver.split_path(path), driver.split_path(uri)
        driver.call_s3("copy_object", arguments, Bucket=to_bucket, Key=to_key, CopySource={"Bucket": bucket, "Key": key})
    else:
        driver.cp_file(path, uri, **{"block": part_bytes(size)} | arguments)


def _parts_may_misread(driver: Any, path: str, size: int) -> bool:
    """Ceph's UploadPartCopy decodes its source twice, so it reads `xA` for `x%41`."""
    from s3fs.core import MANAGED_COPY_THRESHOLD

    if "%" not in path or size <= MANAGED_COPY_THRESHOLD:
        return False
    if _is_aws(sync(driver.loop, driver.get_s3, driver.split_path(path)[0]).meta.endpoint_url):
        return False
    if size > _MAX_COPY_OBJECT_BYTES and unquote(path) != path and driver.isfile(unquote(path)):
        raise OSError(f"Cannot copy {path} in parts, because the store may read {unquote(path)} instead. Rename that object first")
    return size <= _MAX_COPY_OBJECT_BYTES


def _is_aws(url: str) -> bool:
    """Only the hosts of S3 itself, as on the masters. Other hosts of Amazon, such as load balancers, lead to any server."""
    region = r"[a-z]{2,4}(-[a-z]+)+-[0-9]+"
    forms = (rf"s3(-accesspoint)?(-fips)?(\.dualstack)?\.{region}", rf"s3(-fips)?\.{region}\.vpce", rf"s3(-external-1|-{region})?",
             r"s3-accelerate(\.dualstack)?", r"accesspoint\.s3-global")
    return bool(re.fullmatch(rf"(.+\.)?({'|'.join(forms)})\.amazonaws\.(com(\.cn)?|eu)", urlsplit(url).hostname or ""))


def restore_tags(driver: Any, path: str, tagging: str) -> None:
    """Ceph drops the tags of a multipart upload."""
    bucket, _, key = path.partition("/")
    if not driver.call_s3("get_object_tagging", Bucket=bucket, Key=key).get("TagSet"):
        tags = [{"Key": name, "Value": value} for name, value in parse_qsl(tagging, keep_blank_values=True)]
        driver.call_s3("put_object_tagging", Bucket=bucket, Key=key, Tagging={"TagSet": tags})


def _limit_download(request: Any, **_: Any) -> None:
    """MinIO and others take ListObjectAnnotations for GetObject, and would return the whole object."""
    if not _is_aws(request.url) and "Range" not in request.headers:
        request.headers["Range"] = "bytes=0-16383"


def _discard_download(response_dict: dict[str, Any], **_: Any) -> None:
    if response_dict["status_code"] == 206 and "etag" in response_dict["headers"]:
        response_dict["body"] = b"<NoAnnotations/>"


class _WouldLose(OSError):
    """Only CopyObject can keep all attributes of the object."""


class Original:
    """The source of a copy, as the bucket describes it now."""

    def __init__(self, driver: Any, path: str) -> None:
        self._driver = driver
        bucket, _, key = path.partition("/")
        self._address = {"Bucket": bucket, "Key": key, **driver.req_kw}
        self._head = driver.call_s3("head_object", **self._address)
        self.size: int = self._head["ContentLength"]

    def is_small(self) -> bool:
        """Whether s3fs would use one CopyObject, after a HEAD of its own."""
        from s3fs.core import MANAGED_COPY_THRESHOLD

        return bool(self.size <= MANAGED_COPY_THRESHOLD)

    def encryption(self, destination_uri: str, of_mount: Arguments, moving: bool) -> Arguments:
        """Within its bucket, a move keeps a KMS key, as a rename does. A copy keeps it unless the mount names a key.

        Another bucket does not get the key, which works only in its own region.
        """
        own = self._fields(_ENCRYPTION) if destination_uri.split("/")[2] == self._address["Bucket"] else {}
        if "SSEKMSKeyId" in own and (moving or "SSEKMSKeyId" not in of_mount):
            return own
        return of_mount or own

    def properties(self, uploaded: bool) -> tuple[Arguments, bool]:
        """What a move must name to keep it, and whether the move must use CopyObject.

        Only CopyObject, which s3fs uses for small objects, keeps headers, tags and annotations itself.
        """
        kept = self._fields(_RESET_BY_COPY_OBJECT)
        if (until := self._head.get("ObjectLockRetainUntilDate")) and until.timestamp() > time.time():  # S3 refuses a past date.
            kept |= self._fields(_RETENTION)
        if not uploaded and self.is_small():
            return kept, False
        try:
            self._check_metadata_names()
            self._check_no_annotations()
            return kept | self._fields(_KEPT_BY_COPY_OBJECT) | self._tags(), False
        except _WouldLose as loss:
            if self.size > _MAX_COPY_OBJECT_BYTES:
                raise
            if uploaded:
                raise _WouldLose(f"{loss}. A move with overwrite=True keeps them") from loss.__cause__
            return kept, True

    def _check_metadata_names(self) -> None:
        """When Swift completes an upload, it turns each underscore in these names into a hyphen."""
        is_swift = "x-trans-id" in self._head.get("ResponseMetadata", {}).get("HTTPHeaders", {})
        if is_swift and any("_" in name for name in self._head.get("Metadata", {})):
            raise _WouldLose(f"Cannot move {self._address['Key']} with the underscores in the names of its metadata")

    def _check_no_annotations(self) -> None:
        client = sync(self._driver.loop, self._driver.get_s3, self._address["Bucket"])
        if not hasattr(client, "list_object_annotations"):  # This botocore is older than annotations.
            warnings.warn("cadastre: this botocore cannot list annotations, so an object that is moved in parts or with "
                          "overwrite=False loses any that it has. Upgrade botocore")
            return
        for event, handler in (("before-sign", _limit_download), ("before-parse", _discard_download)):
            client.meta.events.register_first(f"{event}.s3.ListObjectAnnotations", handler, unique_id=f"cadastre-{event}")
        refusal = f"Cannot move {self._address['Key']} with its annotations"
        try:
            found = self._driver.call_s3("list_object_annotations", MaxAnnotationResults=1, **self._address).get("Annotations")
        except OSError as error:
            status = getattr(error.__cause__, "response", {}).get("ResponseMetadata", {}).get("HTTPStatusCode")
            if status in (400, 404, 405, 416, 501):  # The store does not know the request.
                return
            if status == 403:
                raise _WouldLose(f"{refusal}, because s3:ListObjectAnnotations is denied: {error}") from error
            raise
        if found:
            raise _WouldLose(refusal)

    def _tags(self) -> Arguments:
        try:
            tags = self._driver.call_s3("get_object_tagging", **self._address).get("TagSet")
        except OSError as error:
            if error.errno == errno.ENOSYS:  # The store has no tags.
                return {}
            kind = _WouldLose if isinstance(error, PermissionError) else OSError
            raise kind(f"Cannot move {self._address['Key']} with its tags, because GetObjectTagging failed: {error}") from error
        return {"Tagging": urlencode({tag["Key"]: tag["Value"] for tag in tags}, quote_via=quote)} if tags else {}

    def _fields(self, names: tuple[str, ...]) -> Arguments:
        return {name: self._head[name] for name in names if self._head.get(name)}
