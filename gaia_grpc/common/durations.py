"""Durations as people write them: `200ms`, `1.5s`, `10m`, `2h`, `1d`.

Settings, the command line and error messages share this one form. Pure, since the state machine
reads its settings with it: the texts of its errors are part of replicated results.
"""

import re
from collections.abc import Mapping
from contextlib import suppress

_UNITS_MS: Mapping[str, int] = frozendict(
    {"ms": 1, "s": 1_000, "m": 60_000, "h": 3_600_000, "d": 86_400_000}
)
_DURATION = re.compile(r"(\d{1,12})(?:\.(\d{1,9}))?(ms|s|m|h|d)", re.ASCII)


def parse_duration_ms(text: str) -> int:
    """Returns the milliseconds of a duration. Raises ValueError if the text is none."""
    match = _DURATION.fullmatch(text)
    if match is None:
        raise ValueError(f"{text!r} is no duration; write it like 200ms, 1.5s or 10m")
    whole, fraction, unit = match.group(1), match.group(2) or "", match.group(3)
    scaled = int(whole + fraction) * _UNITS_MS[unit]
    scale: int = 10 ** len(fraction)
    milliseconds, rest = divmod(scaled, scale)
    if rest:
        raise ValueError(f"{text!r} is no whole number of milliseconds")
    return milliseconds


def format_duration(milliseconds: int) -> str:
    """Returns the shortest text of a duration: 1500 is `1.5s`, 600000 is `10m`."""
    for unit in ("d", "h", "m"):
        if milliseconds and milliseconds % _UNITS_MS[unit] == 0:
            return f"{milliseconds // _UNITS_MS[unit]}{unit}"
    if milliseconds < _UNITS_MS["s"]:
        return f"{milliseconds}ms"
    whole, rest = divmod(milliseconds, _UNITS_MS["s"])
    return f"{whole}.{rest:03d}".rstrip("0").rstrip(".") + "s"


def is_same_value(one: str, other: str) -> bool:
    """Returns whether two texts of a setting mean the same, as `60s` and `1m`, or `0` and `0.0`."""
    return _value_of(one) == _value_of(other)


def _value_of(text: str) -> float | str:
    with suppress(ValueError):
        return parse_duration_ms(text)
    return float(text) if re.fullmatch(r"\d+(?:\.\d+)?", text, re.ASCII) else text
