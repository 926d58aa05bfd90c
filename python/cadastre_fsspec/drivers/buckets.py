"""A bucket's endpoint, region and addressing style, from the options of its mount."""

import os
import time
from typing import Any, Callable, NamedTuple

from fsspec.config import conf

from .kinds import is_s3

Options = dict[str, Any]
_TTL_SECONDS = 60


class _Access(NamedTuple):
    """How the masters reach a bucket. `host` is "aws", or the host and port of an endpoint that no option needs to name."""

    host: str
    endpoint: str
    region: str
    path_style: str


class BucketSettings:
    """Completes the options of s3fs. The caller's credentials go to the endpoint, so this needs the caller's consent."""

    def __init__(self, mounts: Callable[[], list[dict[str, Any]]], agreed: bool) -> None:
        self._mounts = mounts
        self._agreed = agreed
        self._known: dict[str, tuple[float, list[_Access]]] = {}
        self._checked: set[str] = set()
        self._profiles: dict[Any, bool] = {}

    def complete(self, bucket: str, options: Options) -> Options:
        """Adds what neither these options nor fsspec's configuration set."""
        given = conf.get("s3", {}) | conf.get("s3a", {}) | options
        if not self._agreed:
            self._check_is_on_aws(bucket, given)
            return options
        accesses = self._accesses(bucket)
        if not accesses:
            return options
        client, config = dict(given.get("client_kwargs") or {}), dict(given.get("config_kwargs") or {})
        access = accesses[0]
        if not self._has_endpoint(given):
            _check_usable(bucket, accesses)
            client |= {"endpoint_url": access.endpoint} if access.endpoint else {}
        if access.region and not client.get("region_name") and not config.get("region_name"):
            client["region_name"] = access.region
        if access.path_style:
            config["s3"] = {"addressing_style": "path" if access.path_style == "true" else "virtual"} | config.get("s3", {})
        return options | {"client_kwargs": client, "config_kwargs": config}

    def share_endpoint(self, bucket: str, other: str) -> bool:
        return not self._agreed or {each.host for each in self._accesses(bucket)} == {each.host for each in self._accesses(other)}

    def _accesses(self, bucket: str) -> list[_Access]:
        """One for each mount of the bucket; first those whose options say the most."""
        expiry, accesses = self._known.get(bucket, (0.0, []))
        if not accesses or time.monotonic() > expiry:
            accesses = [_access(mount) for mount in self._mounts()
                        if is_s3(mount["storeUri"]) and mount["storeUri"].split("/")[2] == bucket]
            accesses.sort(key=lambda access: (not access.endpoint, not access.region))
            self._known[bucket] = (time.monotonic() + _TTL_SECONDS, accesses)
        return accesses

    def _has_endpoint(self, given: Options) -> bool:
        if given.get("endpoint_url") or (given.get("client_kwargs") or {}).get("endpoint_url"):
            return True
        if os.environ.get("AWS_ENDPOINT_URL_S3") or os.environ.get("AWS_ENDPOINT_URL"):
            return True
        key = given.get("session") or given.get("profile")
        if key not in self._profiles:
            from botocore.session import Session

            session = given.get("session") or Session(profile=given.get("profile"))
            profile = session.get_scoped_config()
            services = session.full_config.get("services", {}).get(profile.get("services"), {})
            self._profiles[key] = "endpoint_url" in profile or "endpoint_url" in services.get("s3", {})
        return self._profiles[key]

    def _check_is_on_aws(self, bucket: str, given: Options) -> None:
        """A bucket of the same name on AWS can be anybody's."""
        if bucket in self._checked or self._has_endpoint(given):
            return
        accesses = self._accesses(bucket)
        if accesses and all(access.host != "aws" for access in accesses):
            raise ValueError(f"The bucket {bucket} is mounted from {accesses[0].host}, but s3fs has no endpoint and would use "
                             "AWS. Pass s3_from_mount=True, or an endpoint_url in store_options")
        self._checked.add(bucket)


def _access(mount: dict[str, Any]) -> _Access:
    options = {name: value.strip() for name, value in mount.get("options", {}).items()}
    endpoint = options.get("s3.endpoint", "").rstrip("/")
    # The identity is s3:HOST:BUCKET/PREFIX, unless it is very long.
    identity = mount.get("rootIdentity", "").partition("/")[0]
    host = identity[3:].rpartition(":")[0] if identity.startswith("s3:") else endpoint.partition("://")[2] or "aws"
    path_style = options.get("s3.path.style", "true" if endpoint and host != "aws" else "").lower()
    return _Access(host, endpoint, options.get("s3.region", ""), path_style)


def _check_usable(bucket: str, accesses: list[_Access]) -> None:
    """Not an OSError, which fsspec would take for a missing file."""
    hosts = sorted({access.host for access in accesses})
    if len(hosts) > 1:
        raise ValueError(f"The bucket {bucket} is mounted from {' and '.join(hosts)}. Choose one with an endpoint_url in "
                         "store_options")
    if hosts != ["aws"] and not accesses[0].endpoint:
        raise ValueError(f"The masters reach the bucket {bucket} at {hosts[0]}, but its mount does not name that endpoint. "
                         "Add the option s3.endpoint with `cadastre fs update-mount`, or pass an endpoint_url in store_options")
