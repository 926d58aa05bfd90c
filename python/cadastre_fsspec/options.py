"""Warnings about options that are probably not what was meant."""

import difflib
import inspect
import re
import warnings
from typing import Any, Callable, Iterable

# fsspec reads these itself, or passes them to every file system.
_OF_FSSPEC = {"asynchronous", "expiry_time", "listings_expiry_time", "loop", "max_paths",
              "skip_instance_cache", "use_listings_cache"}


def warn_of_unknown(names: Iterable[str], constructor: Callable[..., Any]) -> None:
    """Does not raise, because libraries pass the same `storage_options` to several file systems."""
    for name in sorted(set(names) - _OF_FSSPEC):
        known = [each for each in inspect.signature(constructor).parameters if each not in ("self", "kwargs")]
        nearest = difflib.get_close_matches(name.lower(), known, n=1)
        advice = f"Did you mean {nearest[0]!r}?" if nearest else f"The options are {', '.join(known)}."
        # The caller is above this function, the constructor and fsspec's instance cache.
        warnings.warn(f"cadastre: the unknown option {name!r} is ignored. {advice}", stacklevel=4)


def warn_of_bare_number(option: str, value: str) -> None:
    """The other durations of this package are seconds. Only whole seconds, such as 5000, are evidently milliseconds."""
    if re.fullmatch(r"0*[1-9][0-9]*(\.0)?", text := value.strip()) and float(text) % 1000:
        warnings.warn(f"cadastre: {option}={text} has no unit and is read as milliseconds. "
                      f"Add a unit, such as '{text}s' or '{text}ms'", stacklevel=4)
