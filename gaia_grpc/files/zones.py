"""Finds a time zone by the name that a log or a browser gives it.

Both use old names, such as `Asia/Calcutta`. Newer systems lack those, and `tzdata` has them.
"""

import re
from datetime import timedelta, timezone, tzinfo
from functools import cache, lru_cache
from zoneinfo import ZoneInfo, available_timezones

_HOURS = {
    "utc": 0, "gmt": 0, "z": 0,
    "est": -5, "edt": -4, "cst": -6, "cdt": -5, "mst": -7, "mdt": -6, "pst": -8, "pdt": -7,
}  # fmt: skip
"""The abbreviations of RFC 5322. Others, such as IST, stand for several zones."""
_OFFSET = re.compile(r"(?:utc|gmt)? ?([+-])([01]?[0-9])(?::?([0-5][0-9]))?")


@lru_cache(maxsize=64)
def find_zone(name: str) -> tzinfo | None:
    """Returns the zone of `US/Eastern`, `Europe/Berlin`, `EDT` or `GMT-05:00`; None if unknown."""
    key = name.casefold()
    if key in _HOURS:
        return timezone(timedelta(hours=_HOURS[key]))
    if found := _OFFSET.fullmatch(key):
        offset = timedelta(hours=int(found[2]), minutes=int(found[3] or 0))
        return timezone(-offset if found[1] == "-" else offset)
    known = _names().get(key)
    return ZoneInfo(known) if known else None


@cache
def _names() -> dict[str, str]:
    # `localtime` would give each machine another result.
    return {name.casefold(): name for name in available_timezones() - {"localtime"}}
