"""The model's inputs: features of the window that ends now, of one student in one app.

Decisions are errors and successes; an accuracy is one decision that went wrong in part. Errors,
corrections and hints count by their values. Each feature grows with its evidence and shrinks only
with successes and key presses, so more evidence can never lower a confidence. Two features differ
from their usual forms for that reason. Output counts successes only, because an error is no output.
The trend is the error rate of the last minute: minus the rate of five minutes, it would fall with
an old error.

A channel without metrics counts as 0, which also fits an app that never sends such metrics. The
shrinkage (struggle_model.py) keeps a window without decisions at the base rate. Only the pace needs
data: without any it is None and adds nothing.
"""

from array import array
from bisect import bisect_right
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final, NamedTuple

from gaia_grpc.state.detector.answers import RANGE_US, VALUES_A_US
from gaia_grpc.state.detector.channels import (
    ACCURACY_TYPE,
    CORRECTION_TYPES,
    ERROR_TYPES,
    HINT_TYPES,
    IDLE_TYPES,
    LOG_STEPS,
    SUCCESS_TYPES,
    accuracy_micro,
    log2_steps,
)
from gaia_grpc.state.detector.error_patterns import streak_micro
from gaia_grpc.state.detector.prior_model import wrong_of_last
from gaia_grpc.state.windows.packing import MICRO
from gaia_grpc.state.windows.rolling import RollingSum, Weights
from gaia_grpc.state.windows.student_window import SUMMED, StudentWindow

WINDOW_MS: Final = 300_000
MINUTE_MS: Final = 60_000
ACTIVE_MS: Final = 60_000
"""A student is active for this long after any metric that is no pause."""
SPARSE: Final = 64
"""Up to this many metrics of a type, adding all is as fast as moving a rolling sum."""
STREAK_CAP: Final = 8
LN2: Final = 0.6931471805599453

FAILURE, HELP, PACE, DISENGAGED, TYPING, OTHER = (
    "failure", "help", "pace", "disengaged", "typing", "other",
)  # fmt: skip


class Feature(NamedTuple):
    """A feature and its group; the model counts how many groups show trouble."""

    name: str
    group: str


FEATURES: Final = (
    Feature("error_rate", FAILURE),
    Feature("wrong_of_last_10", FAILURE),
    Feature("error_streak", FAILURE),
    Feature("stuck", FAILURE),
    Feature("error_rate_1min", FAILURE),
    Feature("hints", HELP),
    Feature("low_output", PACE),
    Feature("pace_change", PACE),
    Feature("idle", DISENGAGED),
    Feature("corrections", TYPING),
    Feature("blur", OTHER),
    Feature("rapid_repeat", OTHER),
)
"""Snapshots store values in this order, so a new feature comes last."""

type Values = tuple[float | None, ...]
"""In the order of `FEATURES`."""


@dataclass(frozen=True, slots=True)
class Reading:
    """The features of one window, and the counts behind them."""

    values: Values
    coverage: int
    """One bit for each of `FEATURES`: whether its channel has data."""
    wrong: float
    """Errors."""
    decisions: float
    """Errors and successes."""
    hints: float
    streak: float
    """Errors since the last success, at most 8."""
    since_success_ms: int
    """Time since the last success; if the window has none, since its first decision."""
    active: bool
    activity_ms: int
    """Time since the first activity in the window; 0 without any."""


def _positive(values: array[int]) -> Sequence[int]:
    return values if min(values) > 0 else [max(value, 0) for value in values]


def _each(values: array[int]) -> Sequence[int]:
    return [MICRO if value > 0 else 0 for value in values]


def _wrong_part(values: array[int]) -> Sequence[int]:
    return [MICRO - accuracy_micro(value) for value in values]


def _right_part(values: array[int]) -> Sequence[int]:
    return [accuracy_micro(value) for value in values]


def _logs(values: array[int]) -> Sequence[int]:
    return [log2_steps(value) for value in values if value > 0]


def _present(values: array[int]) -> Sequence[int]:
    return [1 for value in values if value > 0]


WRONG, RIGHT, HINTS, CORRECTIONS, KEYS, IDLE, BLUR, RAPID, LOGS, TIMED = range(10)
_TOTALS: Final = 10
_ALL, _MINUTE = (WINDOW_MS,), (WINDOW_MS, MINUTE_MS)


def _sums() -> Mapping[str, tuple[tuple[int, Weights, tuple[int, ...]], ...]]:
    """Metric type -> (total that it adds to, weights of its values, lengths of its windows)."""
    found: dict[str, tuple[tuple[int, Weights, tuple[int, ...]], ...]] = {}
    for name in ERROR_TYPES:
        found[name] = ((WRONG, _positive, _MINUTE),)
    found["correct"] = ((RIGHT, _positive, _MINUTE),)
    found["completion"] = ((RIGHT, _each, _MINUTE),)
    found[ACCURACY_TYPE] = (
        (WRONG, _wrong_part, _MINUTE),
        (RIGHT, _right_part, _MINUTE),
    )
    for names, total in ((HINT_TYPES, HINTS), (CORRECTION_TYPES, CORRECTIONS), (IDLE_TYPES, IDLE)):
        for name in names:
            found[name] = ((total, _positive, _ALL),)
    found["keypress"] = ((KEYS, _positive, _ALL),)
    found["blur"] = ((BLUR, _positive, _ALL),)
    found["rapid_repeat"] = ((RAPID, _positive, _ALL),)
    found["response_time"] = ((LOGS, _logs, _MINUTE), (TIMED, _present, _MINUTE))
    return frozendict(found)


_SUMS: Final = _sums()
_PASSIVE: Final = frozenset({*IDLE_TYPES, "blur"})


def _add_up(
    window: StudentWindow, end_ms: int, five: list[int], one: list[int]
) -> tuple[int | None, int | None]:
    """Adds the totals of 5 minutes and of one; returns the first and last time of activity."""
    start_ms = end_ms - WINDOW_MS
    newest_ms = oldest_ms = None
    for metric_type, series in window.series.items():
        name = window.spellings.name_of(metric_type)
        sums = _SUMS.get(name)
        if sums is None:
            continue
        first, last = series.range(start_ms, end_ms)
        if first == last:
            continue
        window.work.spent_us += RANGE_US + (last - first) // VALUES_A_US
        if name not in _PASSIVE:
            if newest_ms is None or series.times[last - 1] > newest_ms:
                newest_ms = series.times[last - 1]
            if oldest_ms is None or series.times[first] < oldest_ms:
                oldest_ms = series.times[first]
        if last - first <= SPARSE:
            minute = bisect_right(series.times, end_ms - MINUTE_MS, first, last)
            for total, weights, lengths in sums:
                five[total] += sum(weights(series.values[first:last]))
                if lengths is _MINUTE and minute < last:
                    one[total] += sum(weights(series.values[minute:last]))
            continue
        for total, weights, lengths in sums:
            for length_ms in lengths:
                key = (metric_type, total, length_ms)
                rolling = window.rolling.get(key)
                if rolling is None:
                    rolling = window.rolling[key] = RollingSum(weights)
                amount = rolling.over(series, end_ms - length_ms, end_ms)
                (five if length_ms == WINDOW_MS else one)[total] += amount
    return oldest_ms, newest_ms


def read(window: StudentWindow, end_ms: int) -> Reading:
    """Reads the window of 5 minutes that ends at `end_ms`."""
    five, one = [0] * _TOTALS, [0] * _TOTALS
    oldest_ms, newest_ms = _add_up(window, end_ms, five, one)
    start_ms = end_ms - WINDOW_MS
    active = newest_ms is not None and end_ms - newest_ms <= ACTIVE_MS
    wrong, right, hints = five[WRONG] / MICRO, five[RIGHT] / MICRO, five[HINTS] / MICRO
    decisions = wrong + right
    streak = last_ten = 0.0
    since_ms = 0
    if decisions > 0:
        enough = STREAK_CAP * MICRO
        streak = min(streak_micro(window, end_ms, WINDOW_MS, enough), enough) / MICRO
        last_ten = wrong_of_last(window, start_ms, end_ms)
        since_ms = _since_success(window, start_ms, end_ms)
    pace = None
    if one[TIMED]:
        pace = abs(one[LOGS] / one[TIMED] - five[LOGS] / five[TIMED]) * LN2 / LOG_STEPS
    values: Values = (
        (wrong + 1.0) / (decisions + 4.0),
        last_ten,
        streak,
        min(1.0, since_ms / WINDOW_MS),
        (one[WRONG] / MICRO + 1.0) / ((one[WRONG] + one[RIGHT]) / MICRO + 4.0),
        log1p(hints),
        -log1p(right),
        pace,
        min(1.0, five[IDLE] / (WINDOW_MS * 1_000)),
        five[CORRECTIONS] / (five[KEYS] + 20 * MICRO),
        log1p(five[BLUR] / MICRO),
        log1p(five[RAPID] / MICRO),
    )
    return Reading(
        values=values,
        coverage=_coverage(five, one),
        wrong=wrong,
        decisions=decisions,
        hints=hints,
        streak=streak,
        since_success_ms=since_ms,
        active=active,
        activity_ms=end_ms - oldest_ms if oldest_ms is not None else 0,
    )


def _coverage(five: list[int], one: list[int]) -> int:
    """One bit for each feature: whether its channel has data."""
    decided = five[WRONG] > 0 or five[RIGHT] > 0
    there = (
        *(decided,) * 5,
        five[HINTS] > 0,
        decided,
        one[TIMED] > 0,
        five[IDLE] > 0,
        five[CORRECTIONS] > 0 or five[KEYS] > 0,
        five[BLUR] > 0,
        five[RAPID] > 0,
    )
    return sum([1 << at for at, present in enumerate(there) if present])


def log1p(value: float) -> float:
    """log(1 + value) for 0 or more, to 1/64 of a doubling, the same on every machine."""
    return log2_steps(MICRO + round(value * MICRO)) * LN2 / LOG_STEPS - _LOG_MICRO


_LOG_MICRO: Final = log2_steps(MICRO) * LN2 / LOG_STEPS


def _since_success(window: StudentWindow, start_ms: int, end_ms: int) -> int:
    """Milliseconds since the last success; if there is none, since the first decision."""
    newest_ms = oldest_ms = None
    for name in (*SUCCESS_TYPES, ACCURACY_TYPE):
        for series, first, last in window.ranges((name,), start_ms, end_ms):
            for at in range(last - 1, first - 1, -1):
                value = series.values[at]
                if name == ACCURACY_TYPE:
                    value = accuracy_micro(value) - MICRO // 2
                if value > 0:
                    if newest_ms is None or series.times[at] > newest_ms:
                        newest_ms = series.times[at]
                    break
    if newest_ms is not None:
        return end_ms - newest_ms
    for series, first, _ in window.ranges((*ERROR_TYPES, ACCURACY_TYPE), start_ms, end_ms, SUMMED):
        if oldest_ms is None or series.times[first] < oldest_ms:
            oldest_ms = series.times[first]
    return end_ms - oldest_ms if oldest_ms is not None else 0
