"""A mount may exclude names. A call with many files continues after such a name, and reports it."""

import logging
import posixpath
from contextlib import contextmanager
from typing import Iterator

from ..cluster.namespace import Namespace
from ..errors import Refusal, code_of
from ..paths import is_job_marker

_LOG = logging.getLogger("cadastre_fsspec")
_MAX_NAMED = 5


def _exclusions(error: OSError) -> str:
    return str(getattr(error, "excluded", ""))


def stays_for_excluded(namespace: Namespace, directory: str, error: OSError) -> bool:
    """Warns if a move cannot delete a directory that shows no file."""
    if not _exclusions(error) or any(child["type"] != "directory" for child in namespace.children(directory, True, fresh=True)):
        return False
    _LOG.warning("%s stays, because it holds names that its mount excludes (%s). They were not moved",
                 directory, _exclusions(error))
    return True


class ExcludedTargets:
    """Collects the sources of one call whose targets have excluded names. Thread-safe."""

    def __init__(self) -> None:
        self._refused: dict[str, OSError] = {}
        self._withheld: list[str] = []

    @contextmanager
    def collect(self, source: str) -> Iterator[None]:
        try:
            yield
        except OSError as error:
            if code_of(error) != "PERMISSION_DENIED" or not _exclusions(error):
                raise
            self._refused[source] = error

    def has_any_below(self, directory: str) -> bool:
        return any(source.startswith(directory + "/") for source in list(self._refused))

    def withholds(self, source: str, is_last: bool) -> bool:
        """Whether a file must stay behind, because readers would take it for the end of a complete job."""
        withheld = is_last and bool(self._refused) or is_job_marker(source) and self.has_any_below(posixpath.dirname(source))
        if withheld:
            self._withheld.append(source)
        return withheld

    def report(self) -> None:
        """Raises PermissionError if there were any."""
        if sources := sorted(self._refused):
            first = self._refused[sources[0]]
            more = len(sources) - _MAX_NAMED
            named = ", ".join(sources[:_MAX_NAMED]) + (f" and {more} more" if more > 0 else "")
            text = (f"The target's mount option 'exclude' ({_exclusions(first)}) refuses the names of {named}. They were not "
                    "written" + "".join(f", nor was {source}" for source in self._withheld[:_MAX_NAMED]))
            raise Refusal("PERMISSION_DENIED", text, "never", "failed", excluded=_exclusions(first)).exception() from first
