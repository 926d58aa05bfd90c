"""Times as the HTTP API writes them."""

from datetime import date
from functools import lru_cache

_EPOCH = date(1970, 1, 1).toordinal()
_DAYS_IN_400_YEARS = 146_097  # The calendar repeats after them, and `date` ends in the year 9999.
_SECONDS = [f"{second:02}." for second in range(60)]
_MILLIS = [f"{millis:03}Z" for millis in range(1000)]


def utc(millis: int) -> str:
    """Such as 2026-11-21T13:03:07.250Z. Several times faster than `datetime`, for the times of a whole listing."""
    return _minute(millis // 60_000) + _SECONDS[millis // 1000 % 60] + _MILLIS[millis % 1000]


@lru_cache(maxsize=1024)
def _minute(minutes: int) -> str:
    cycles, days = divmod(minutes // 1440, _DAYS_IN_400_YEARS)
    day = date.fromordinal(_EPOCH + days)
    year = day.year + 400 * cycles
    sign = "-" if year < 0 else "+" if year > 9999 else ""
    return f"{sign}{abs(year):04}-{day.month:02}-{day.day:02}T{minutes // 60 % 24:02}:{minutes % 60:02}:"
