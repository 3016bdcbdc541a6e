"""Patterns of errors over rolling windows. They raise an alert at once, without the model.

`repeated_errors` is 3 or more errors in 60 s, `excessive_errors` 5 or more. The second is critical
after 8 or more errors in a row without a correct answer between. The figures are settings. A window
ends at each error and is half open, so no boundary can hide a burst. The value of an error metric
is its number of errors; 0 or less is none.

For each new error all windows that include it are checked, with every metric known by then. The
windows of one set of errors are the same in any order of arrival, and each is complete when its
last error comes. So the worst one does not depend on the order. At one instant, correct answers
come before errors. Of very many errors only the newest are read (`StudentWindow.ranges`).
"""

from bisect import bisect_left, bisect_right
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from itertools import accumulate
from typing import Final

from gaia.alert.v1 import alert_pb2

from gaia_grpc.state.detector.channels import ERROR_TYPES, SUCCESS_TYPES
from gaia_grpc.state.windows.packing import MICRO
from gaia_grpc.state.windows.student_window import SEARCHED, Range, StudentWindow

REPEATED_ERRORS: Final = "repeated_errors"
EXCESSIVE_ERRORS: Final = "excessive_errors"
ERRORS_GROUP: Final = "errors"
RANGE_US: Final = 10


@dataclass(frozen=True, slots=True)
class ErrorLimits:
    """The thresholds, in whole errors, and the window in milliseconds."""

    window_ms: int
    repeated: int
    excessive: int
    streak: int
    lookback_ms: int
    """How far back errors in a row are counted."""


@dataclass(frozen=True, slots=True)
class Finding:
    """One pattern, with its worst window among those checked."""

    pattern: str
    severity: int
    """`gaia.alert.v1.Severity`."""
    at_ms: int
    """Time of the first error at which it was this severe."""
    errors_micro: int
    """Most errors in any of the windows, in millionths."""
    hold_until_ms: int
    """The pattern holds until here, as far as is known. For errors: from here on the window has
    fewer than `repeated` ones."""
    group: str = ERRORS_GROUP
    """The group of the pattern (patterns.py); each group has one episode at a time."""
    amount_micro: int = 0
    """The amount in other groups, in millionths: corrections, seconds, or the fall of a share."""


def running_errors(
    window: StudentWindow, start_ms: int, end_ms: int, needed: int = 0
) -> tuple[Sequence[int], Sequence[int]]:
    """Times of the errors in `start_ms < t <= end_ms`, ascending, and running sums in millionths:
    the errors before each, and at the end all of them."""
    return run_sums(searched(window, ERROR_TYPES, start_ms, end_ms, needed), int)


def searched(
    window: StudentWindow, types: tuple[str, ...], start_ms: int, end_ms: int, needed: int = 0
) -> list[Range]:
    """Returns the metrics that a search for a threshold of `needed` walks through, and counts that
    work."""
    found = window.ranges(types, start_ms, end_ms, max(SEARCHED, 2 * needed))
    for _, first, last in found:
        window.work.spent_us += RANGE_US + last - first
    return found


def run_sums(
    ranges: Sequence[Range], weight: Callable[[int], int]
) -> tuple[Sequence[int], Sequence[int]]:
    """Joins ranges of series by time; returns the times and the running sums of their weights."""
    if len(ranges) == 1 and weight(MICRO) == MICRO:
        series, first, last = ranges[0]
        if series.all_ones(first, last):
            return series.times[first:last], range(0, (last - first + 1) * MICRO, MICRO)
    events: list[tuple[int, int]] = []
    for series, first, last in ranges:
        events += zip(series.times[first:last], map(weight, series.values[first:last]), strict=True)
    events = sorted([event for event in events if event[1] > 0])
    return [each[0] for each in events], [0, *accumulate([each[1] for each in events])]


def find_errors(
    window: StudentWindow, from_ms: int, to_ms: int, limits: ErrorLimits
) -> Finding | None:
    """The worst window that includes an error of `from_ms <= t <= to_ms`; None if none is bad.

    An error is in the windows that end less than their length after it, and in the streaks that end
    less than the lookback after it. So errors at 0, 0, 0, 1, 1, 1, 1, 60 are critical at 60, even
    if one of those at 0, which that window does not include, arrives last.
    """
    reach_ms = max(limits.window_ms, limits.lookback_ms)
    start_ms, end_ms = from_ms - limits.window_ms, to_ms + reach_ms - 1
    times, sums = running_errors(window, start_ms, end_ms, limits.excessive)
    repeated = limits.repeated * MICRO
    if sums[-1] < repeated:
        return None
    severity = at_ms = most_errors = hold_until_ms = 0
    # A streak grows at most by each error, so most errors need no count of it.
    longest_streak = enough = limits.streak * MICRO
    counted = 0
    for position in range(bisect_left(times, from_ms), len(times)):
        time_ms, end = times[position], position + 1
        if end < len(times) and times[end] == time_ms:
            continue
        errors = sums[end] - sums[bisect_right(times, time_ms - limits.window_ms)]
        if errors < repeated:
            continue
        most_errors = max(most_errors, errors)
        # The last position from which it still suffices.
        tight = bisect_right(sums, sums[end] - repeated) - 1
        hold_until_ms = max(hold_until_ms, times[tight] + limits.window_ms)
        found: int = alert_pb2.SEVERITY_MEDIUM
        if errors >= limits.excessive * MICRO:
            found = alert_pb2.SEVERITY_HIGH
            grown = longest_streak + sums[end] - counted
            if grown >= enough and severity < alert_pb2.SEVERITY_CRITICAL:
                longest_streak = streak_micro(window, time_ms, limits.lookback_ms, enough)
                counted = sums[end]
                if longest_streak >= enough:
                    found = alert_pb2.SEVERITY_CRITICAL
        if found > severity:
            severity, at_ms = found, time_ms
    if not severity:
        return None
    pattern = REPEATED_ERRORS if severity == alert_pb2.SEVERITY_MEDIUM else EXCESSIVE_ERRORS
    return Finding(pattern, severity, at_ms, most_errors, hold_until_ms)


def streak_micro(window: StudentWindow, at_ms: int, lookback_ms: int, enough_micro: int) -> int:
    """Errors in a row up to `at_ms` without a success between, in millionths.

    Goes back no further than `lookback_ms`, and in each type only until it has enough. A sum needs
    no common order of the types, so a few steps in each will do.
    """
    start_ms = at_ms - lookback_ms
    for series, first, last in window.ranges(SUCCESS_TYPES, start_ms, at_ms):
        for at in range(last - 1, first - 1, -1):
            if series.values[at] > 0:
                # Errors of the same instant come after the success.
                start_ms = max(start_ms, series.times[at] - 1)
                break
    most = max(SEARCHED, 2 * enough_micro // MICRO)
    errors = window.ranges(ERROR_TYPES, start_ms, at_ms, most)
    return sum([_count_back(each, enough_micro) for each in errors])


def _count_back(errors: Range, enough_micro: int) -> int:
    """Adds errors from the newest back, until the sum is enough."""
    series, first, last = errors
    total = 0
    for at in range(last - 1, first - 1, -1):
        if total >= enough_micro:
            break
        total += max(series.values[at], 0)
    return total
