"""Reads the options of a file system, and warns of those that are probably not what was meant."""

import difflib
import inspect
import math
import re
import warnings
from typing import Any, Callable, Iterable, Union

_LISTINGS_TTL_SECONDS = 5  # A long scan lists its table again this often.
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


def listings_limits(options: dict[str, Any]) -> tuple[float, float]:
    """From fsspec's options: for how many seconds a listing vouches for its files, and how many directories are remembered."""
    ttl, paths = options.get("listings_expiry_time", _LISTINGS_TTL_SECONDS), options.get("max_paths")
    if paths is not None and not str(paths).strip().isdigit():
        raise ValueError(f"max_paths: expected a number of directories, got {paths!r}")
    is_used = options.get("use_listings_cache") is None or flag("use_listings_cache", options["use_listings_cache"])
    ttl_seconds = math.inf if ttl is None else seconds("listings_expiry_time", ttl)
    return ttl_seconds, (int(paths or 0) or math.inf) if is_used and ttl_seconds > 0 else 0


def seconds(option: str, value: Union[float, str]) -> float:
    try:
        return float(value)
    except (TypeError, ValueError):
        raise ValueError(f"{option}: expected a number of seconds, got {value!r}") from None


def flag(option: str, value: Union[bool, str]) -> bool:
    if (text := str(value).strip().lower()) not in ("true", "false", "1", "0"):
        raise ValueError(f"{option}: expected true or false, got {value!r}")
    return text in ("true", "1")
