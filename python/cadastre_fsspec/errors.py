"""Errors of the HTTP API as Python exceptions."""

import errno
import json
import logging
from contextlib import contextmanager
from typing import Any, Iterator, NamedTuple

from .version import FIELD, VERSION

ERRORS: dict[str, type[OSError]] = {
    "NOT_FOUND": FileNotFoundError, "ALREADY_EXISTS": FileExistsError, "NOT_A_DIRECTORY": NotADirectoryError,
    "NOT_A_FILE": IsADirectoryError, "PERMISSION_DENIED": PermissionError, "INVALID_PATH": OSError}
_ERRNOS = {
    "NOT_FOUND": errno.ENOENT, "ALREADY_EXISTS": errno.EEXIST, "NOT_A_DIRECTORY": errno.ENOTDIR, "NOT_A_FILE": errno.EISDIR,
    "PERMISSION_DENIED": errno.EACCES, "NOT_EMPTY": errno.ENOTEMPTY, "CROSS_MOUNT": errno.EXDEV, "READ_ONLY": errno.EROFS}
OLDER_MASTER = "OLDER_MASTER"  # The code for a master that has refused this client's version.
RETRIES = ("elsewhere", "later", "limited")


class NoAnswer(Exception):
    """The cluster has not said what is there, or whether a change took effect. fsspec would take an OSError for 'absent'."""

    temporary = False  # Whether the same request may succeed later.
    refusal: "Refusal | None" = None  # The last response, if a request was sent.


class Unreachable(OSError):
    """The masters find a file in its store, and this host does not. Callers would skip a FileNotFoundError."""


class Refusal(NamedTuple):
    """An error response, with the master's advice (docs/clients/http.md, "Retries"). The code is empty if no master has sent it."""

    code: str
    text: str
    retry: str
    outcome: str
    progress_id: str = ""  # Set while a change or a sync is still running. It differs whenever that has advanced.
    excluded: str = ""  # The mount's exclusions, if they have caused the error or may have.
    unloaded: str = ""  # The store URI of a path that the namespace lacks, if the store was not asked.

    @staticmethod
    def read(status: int, reason: str, body: bytes) -> "Refusal":
        try:
            return Refusal.of(json.loads(body)["error"])
        except (ValueError, KeyError, TypeError):
            # The response of a proxy has no advice.
            return Refusal("", f"HTTP Error {status}: {reason}", "later" if status in (429, 502, 503, 504) else "never", "unknown")

    @staticmethod
    def of(error: dict[str, Any]) -> "Refusal":
        code = error["code"]
        text = f"{error['message']} ({code})"
        context = error.get("context") or {}
        if context.get("field") == FIELD:  # Not final, because this master has not checked whether another one has made the change.
            return Refusal(OLDER_MASTER, f"A master is older than this client, which needs release {VERSION} or later. "
                           "Upgrade all masters first, or use the package of their release", "never", "attempt_failed")
        if "stale" in context:
            text += ". If this path is cached, pass sync_interval=0 to compare it with the store first"
        return Refusal(code, text, error["retry"], error["outcome"], context.get("progress id", ""),
                       context.get("excluded", ""), context.get("unloaded", ""))

    def exception(self) -> OSError:
        error = ERRORS.get(self.code, OSError)(self.text)
        if self.code in _ERRNOS:
            error.errno = _ERRNOS[self.code]
        setattr(error, "code", self.code)
        setattr(error, "excluded", self.excluded)
        setattr(error, "unloaded", self.unloaded)
        return error


def is_partly_done(error: NoAnswer) -> bool:
    """Whether a change has ended, and the store may have made a part of it."""
    return bool(error.refusal and error.refusal.code == "OUTCOME_UNKNOWN" and not error.temporary)


class CutOff(Exception):
    """A listing has ended with an error in place of its last line."""

    def __init__(self, error: dict[str, Any]) -> None:
        self.refusal = Refusal.of(error)

    def is_resumable(self) -> bool:
        """The next request gets a new view, and reads the token again, which may have been renewed during the listing."""
        return self.refusal.retry in RETRIES or self.refusal.code in ("VIEW_EXPIRED", "UNAUTHENTICATED")


class Interrupted(Exception):
    """A connection broke in the middle of a listing. The entries that had arrived were kept."""


def code_of(error: OSError) -> str:
    """The cluster's error code; empty if the error has another source."""
    return str(getattr(error, "code", ""))


@contextmanager
def logging_refusals(action: str) -> Iterator[None]:
    """Logs the errors that the bare store would not have, for the calls whose errors fsspec's mappers and `rsync` discard."""
    try:
        yield
    except (OSError, NoAnswer) as error:
        if isinstance(error, (NoAnswer, Unreachable)) or code_of(error) not in ("", "NOT_FOUND", "ALREADY_EXISTS"):
            logging.getLogger("cadastre_fsspec").warning("%s has failed: %s", action, error)
        raise
