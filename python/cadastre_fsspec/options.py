"""Reads the options of a file system, and warns of those that are probably not what was meant."""

import difflib
import inspect
import re
import warnings
from typing import Any, Callable, Iterable, Optional, Union

from fsspec.dircache import DirCache

from .cluster.cache import ListingsCache

_LISTINGS_TTL_SECONDS = 5  # A program that polls a directory must see new files, even if it names no expiry.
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


def listings_cache(options: dict[str, Any], fs: Any) -> Optional[ListingsCache]:
    """Unlike in fsspec, the cache is off unless it is asked for."""
    ttl, paths = options.get("listings_expiry_time", _LISTINGS_TTL_SECONDS), options.get("max_paths")
    if not flag("use_listings_cache", options.get("use_listings_cache") or False):
        return None
    if paths is not None and not str(paths).strip().isdigit():
        raise ValueError(f"max_paths: expected a number of directories, got {paths!r}")
    fs.dircache = DirCache(True, None if ttl is None else seconds("listings_expiry_time", ttl))
    return ListingsCache(fs.dircache, int(paths or 0))


def seconds(option: str, value: Union[float, str]) -> float:
    try:
        return float(value)
    except (TypeError, ValueError):
        raise ValueError(f"{option}: expected a number of seconds, got {value!r}") from None


def flag(option: str, value: Union[bool, str]) -> bool:
    if (text := str(value).strip().lower()) not in ("true", "false", "1", "0"):
        raise ValueError(f"{option}: expected true or false, got {value!r}")
    return text in ("true", "1")
