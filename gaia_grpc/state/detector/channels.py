"""The detector's channels: which metric types are evidence, and for what.

Metrics of any other type are stored and summed up, but are no evidence. windows/spellings.py says
which other words mean a type. A metric adds a whole number to its channel, so the sum is the same
in any order of arrival.

A new type changes results, so it needs a new feature level: see TESTING.md.
"""

from array import array
from collections.abc import Mapping
from typing import Final

from gaia_grpc.state.windows import spellings
from gaia_grpc.state.windows.packing import MICRO

ERROR_TYPES: Final = spellings.ERROR_TYPES
SUCCESS_TYPES: Final = spellings.SUCCESS_TYPES
ACCURACY_TYPE: Final = "accuracy"
CORRECTION_TYPES: Final = ("backspace", "correction")
HINT_TYPES: Final = ("help", "hint")
IDLE_TYPES: Final = ("hesitation", "idle", "pause")

ERROR: Final = "error"
CORRECT: Final = "correct"
RESPONSE_TIME: Final = "response_time"

CHANNELS: Final = (
    ERROR, CORRECT, RESPONSE_TIME, "backspace", "keypress", "hint", "idle", "attempts", "blur",
    "rapid_repeat",
)  # fmt: skip
"""Snapshots store positions in this list, so a new channel comes last."""

_TYPES_OF: Final = (
    (ERROR, (*ERROR_TYPES, ACCURACY_TYPE)),
    (CORRECT, (*SUCCESS_TYPES, ACCURACY_TYPE)),
    (RESPONSE_TIME, ("response_time",)),
    ("backspace", CORRECTION_TYPES),
    ("keypress", ("keypress",)),
    ("hint", HINT_TYPES),
    ("idle", IDLE_TYPES),
    ("attempts", ("attempts",)),
    ("blur", ("blur",)),
    ("rapid_repeat", ("rapid_repeat",)),
)


def _places() -> Mapping[str, tuple[int, ...]]:
    found: dict[str, tuple[int, ...]] = {}
    for channel, types in _TYPES_OF:
        for metric_type in types:
            found[metric_type] = (*found.get(metric_type, ()), CHANNELS.index(channel))
    return frozendict(found)


PLACES_OF: Final = _places()
"""The detector's name of a metric type -> positions of its channels in `CHANNELS`."""

LOG_STEPS: Final = 64
"""Steps of a logarithm in one doubling."""
_LOG_BITS: Final = 8


def _log_table() -> bytes:
    """Steps of log2((256 + place) / 256), rounded down, for each place."""
    table = bytearray()
    for place in range(1 << _LOG_BITS):
        power = (place + (1 << _LOG_BITS)) ** LOG_STEPS
        table.append(power.bit_length() - 1 - _LOG_BITS * LOG_STEPS)
    return bytes(table)


_LOGS: Final = _log_table()


def log2_steps(value: int) -> int:
    """64 * log2(value) of a positive integer, rounded down to 1/64 of a doubling, in integers."""
    bits = value.bit_length() - 1
    shift = bits - _LOG_BITS
    mantissa = value >> shift if shift >= 0 else value << -shift
    return bits * LOG_STEPS + _LOGS[mantissa - (1 << _LOG_BITS)]


def accuracy_micro(value: int) -> int:
    """The share of right answers in millionths; apps write an accuracy as 0..1 or as 0..100."""
    right = value if value <= MICRO else value // 100
    return min(max(right, 0), MICRO)


def evidence(metric_type: str, place: int, values: array[int]) -> list[int] | array[int]:
    """The amount that each metric adds to the channel at `place`; 0 if it is no evidence."""
    if metric_type == ACCURACY_TYPE:
        if CHANNELS[place] == CORRECT:
            return [accuracy_micro(value) for value in values]
        return [MICRO - accuracy_micro(value) for value in values]
    if metric_type == "completion":
        return [MICRO if value > 0 else 0 for value in values]
    if CHANNELS[place] == RESPONSE_TIME:
        return [log2_steps(value) if value > 0 else 0 for value in values]
    if values and min(values) > 0:
        return values
    return [max(value, 0) for value in values]
