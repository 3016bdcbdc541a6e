"""Rolling windows, exact: `window_end - window < t <= window_end`, whatever the order of arrival.

A `Series` holds the metrics of one type in two parallel columns, sorted by time: 16 bytes a metric.
Metrics in order are appended in bulk; late ones are inserted in their place. Metrics too old for
any query are cut off from the front once that is worth the move. So both cost a constant a metric.
A query finds its range by two bisections and works on whole slices. So its figures cannot drift,
and a query about a later end changes nothing.

Values are whole micro-units, so sums are exact integers. A figure that is no integer is one
division of integers or one `isqrt`: correctly rounded, so equal on every machine.

Times come as arguments. `RETAINED_WINDOWS` windows are kept, because `at_ms` may ask for the window
that ended one window length ago.
"""

from array import array
from bisect import bisect_right
from collections.abc import Sequence
from dataclasses import dataclass, replace
from math import isqrt
from operator import mul
from typing import Final

from gaia_grpc.state.base.work import Work
from gaia_grpc.state.windows.falls import FallSearch
from gaia_grpc.state.windows.level import Level
from gaia_grpc.state.windows.omissions import Omissions
from gaia_grpc.state.windows.packing import MICRO
from gaia_grpc.state.windows.rolling import RollingSum
from gaia_grpc.state.windows.series import Series
from gaia_grpc.state.windows.spellings import Spellings, name_of

RETAINED_WINDOWS: Final = 2
ROOT_BITS: Final = 384
"""Bits of the number under the root. The root has half of them: so many more than a double that
cutting it off does not change how the result is rounded."""

WINDOW_BYTES: Final = 1_500
TYPE_BYTES: Final = 400
METRIC_BYTES: Final = 17
"""Time and value, and the spare room of their arrays."""

ONE_SPELLING: Final = Spellings()
SEARCHED: Final = 100
"""Metrics of one kind that the detector walks through in one search: the newest of its range."""
SUMMED: Final = 2_000
"""The same for a sum."""
READ_SPELLINGS: Final = 8
"""Types of one kind that the detector reads."""

type Range = tuple[Series, int, int]
"""A series with positions in it: the first, and past the last."""


@dataclass(frozen=True, slots=True)
class Summary:
    """One metric type in one window; values as in `gaia.metrics.v1.MetricAggregate`."""

    metric_type: str
    count: int
    sum: float
    mean: float
    min: float
    max: float
    stddev: float
    p50: float
    p95: float
    p99: float
    first_time_ms: int
    last_time_ms: int
    omitted_count: int = 0


def nearest_rank(ascending: Sequence[int], percent: int) -> int:
    """The smallest value that at least `percent` of the values do not exceed."""
    return ascending[-(-percent * len(ascending) // 100) - 1]


def standard_deviation(count: int, total: int, squares: int) -> float:
    """Population standard deviation in units, from micro-unit sums.

    sqrt(n * sum(x^2) - sum(x)^2) / n, with the number under the root scaled by an even power of
    two. So the integer root has more bits than a double: no cancellation, no libm.
    """
    radicand = count * squares - total * total
    shift = max(0, (ROOT_BITS - radicand.bit_length()) // 2)
    return isqrt(radicand << (2 * shift)) / ((count * MICRO) << shift)


def summarize(metric_type: str, series: Series, start_ms: int, end_ms: int) -> Summary | None:
    """The figures of `start_ms < t <= end_ms`; None if no metric is in it."""
    first, last = series.range(start_ms, end_ms)
    if first == last:
        return None
    ascending = sorted(series.values[first:last])
    count = last - first
    total = sum(ascending)
    return Summary(
        metric_type=metric_type,
        count=count,
        sum=total / MICRO,
        mean=total / (count * MICRO),
        min=ascending[0] / MICRO,
        max=ascending[-1] / MICRO,
        stddev=standard_deviation(count, total, sum(map(mul, ascending, ascending, strict=False))),
        p50=nearest_rank(ascending, 50) / MICRO,
        p95=nearest_rank(ascending, 95) / MICRO,
        p99=nearest_rank(ascending, 99) / MICRO,
        first_time_ms=series.times[first],
        last_time_ms=series.times[last - 1],
    )


def only_omitted(metric_type: str, count: int) -> Summary:
    """The figures of a type whose metrics are all missing."""
    return Summary(
        metric_type=metric_type,
        count=0,
        sum=0.0,
        mean=0.0,
        min=0.0,
        max=0.0,
        stddev=0.0,
        p50=0.0,
        p95=0.0,
        p99=0.0,
        first_time_ms=0,
        last_time_ms=0,
        omitted_count=count,
    )


class StudentWindow:
    """The metrics and counters of one student in one app on one timeline."""

    __slots__ = (
        "_cached",
        "_cached_from_ms",
        "_cached_span_ms",
        "_cached_until_ms",
        "_named",
        "accepted_total",
        "classroom_id",
        "encoded",
        "falls",
        "key",
        "late_total",
        "level",
        "omissions",
        "packed_through_ms",
        "rolling",
        "series",
        "since_ms",
        "size_bytes",
        "snapshot",
        "spellings",
        "swept_ms",
        "timeline_id",
        "touched_ms",
        "version",
        "work",
    )

    def __init__(
        self,
        timeline_id: str = "",
        key: tuple[str, str] = ("", ""),
        spellings: Spellings = ONE_SPELLING,
        work: Work | None = None,
    ) -> None:
        self.timeline_id = timeline_id
        self.key = key
        """(student_id, app_name)."""
        self.snapshot = 0
        self.size_bytes = 0
        """The result of the last `measure`, as `Timelines` has counted it."""
        self.classroom_id = ""
        self.since_ms = 0
        """Past windows that end later were measured in this classroom."""
        self.series: dict[str, Series] = {}
        """By type, as it was sent."""
        self.spellings = spellings
        self.work = work or Work()
        self._named: dict[tuple[str, ...], list[Series]] = {}
        """Answers of `series_of`, kept until a type comes or goes."""
        self.accepted_total = 0
        self.late_total = 0
        self.omissions = Omissions()
        self.version = 0
        """Index of the last log entry that changed the window: grows with every change."""
        self.touched_ms = 0
        """Log time of the last batch."""
        self.swept_ms = 0
        self.packed_through_ms: int | None = None
        """Metrics up to here are in the packed history; None before packing has begun."""
        self.encoded: tuple[tuple[Summary, ...], bytes] | None = None
        """The summaries that were encoded last, and their encoding."""
        self.rolling: dict[tuple[str, int, int], RollingSum] = {}
        """Sums that move on with the clock, by (metric type, total, length); see features.py."""
        self.falls: FallSearch | None = None
        """The search for falls of the accuracy; None before the first one or after a late one."""
        self.level: Level | None = None
        """The student's long-run level in this app; None before the detector's first look."""
        self._cached: tuple[Summary, ...] | None = None
        self._cached_from_ms = 0
        self._cached_until_ms = 0
        self._cached_span_ms = 0

    def measure(self) -> int:
        """Returns its estimated bytes."""
        columns = [each.times for each in self.series.values()]
        columns += [each.times for each in self.omissions.by_type.values()]
        return WINDOW_BYTES + len(columns) * TYPE_BYTES + sum(map(len, columns)) * METRIC_BYTES

    def copy(self) -> StudentWindow:
        """A copy for a snapshot, without caches."""
        copied = StudentWindow(self.timeline_id, self.key)
        copied.classroom_id = self.classroom_id
        copied.since_ms = self.since_ms
        copied.series = {name: series.copy() for name, series in self.series.items()}
        copied.accepted_total = self.accepted_total
        copied.late_total = self.late_total
        copied.omissions = self.omissions.copy()
        copied.version = self.version
        copied.touched_ms = self.touched_ms
        copied.swept_ms = self.swept_ms
        copied.packed_through_ms = self.packed_through_ms
        copied.level = self.level.copy() if self.level is not None else None
        return copied

    def add(self, metric_type: str, times: list[int], values: array[int], cut_ms: int) -> None:
        """Adds one column; may drop metrics at or before `cut_ms`."""
        self._cached = None
        series = self.series.get(metric_type)
        if series is None:
            series = self.series[metric_type] = Series()
            self._named.clear()
        series.cut(cut_ms)
        series.extend(times, values)
        if self.rolling or series.rolling:
            for (name, _, _), rolling in self.rolling.items():
                if name == metric_type:
                    rolling.add(times, values)
            for rolling in series.rolling.values():
                rolling.add(times, values)
        if self.falls is not None and self.falls.series is series:
            self.falls.add(times, values)
        self.accepted_total += len(times)

    def remove_one(self, metric_type: str, time_ms: int) -> bool:
        """Removes a metric with the value 1; returns whether the window had it."""
        series = self.series.get(metric_type)
        if series is None or not series.remove_one(time_ms):
            return False
        self._cached = None
        self._drop_sums(metric_type)
        if not series.times:
            del self.series[metric_type]
            self._named.clear()
        return True

    def _drop_sums(self, metric_type: str) -> None:
        for key in [key for key in self.rolling if key[0] == metric_type]:
            del self.rolling[key]

    def omit(self, metric_type: str, time_ms: int, count: int, reason: int, late_ms: int) -> None:
        """Adds missing metrics of one time; up to `late_ms` they would be late."""
        self._cached = None
        packed_ms = self.packed_through_ms
        # A full window joins marks. One that is packed already must not take a later one.
        if packed_ms is None or packed_ms <= late_ms:
            self.omissions.add(metric_type, time_ms, count, reason, late_ms)
        elif time_ms > packed_ms:
            self.omissions.add(metric_type, time_ms, count, reason, packed_ms)
        else:
            self.omissions.add(metric_type, time_ms, count, reason, late_ms, packed_ms)

    def sweep(self, cut_ms: int, every_ms: int) -> None:
        """Drops types without any metric left, at most once in `every_ms` of `cut_ms`."""
        if cut_ms - self.swept_ms < every_ms:
            return
        self.swept_ms = cut_ms
        self._cached = None
        for metric_type in list(self.series):
            series = self.series[metric_type]
            series.cut(cut_ms)
            if not series.times:
                del self.series[metric_type]
                self._named.clear()
                self._drop_sums(metric_type)
        self.omissions.cut(cut_ms)

    def series_of(self, names: tuple[str, ...]) -> Sequence[Series]:
        """The metrics of types that the detector knows by one of these names."""
        found = self._named.get(names)
        if found is None:
            if not self.spellings.known:
                return [self.series[name] for name in names if name in self.series]
            known = [(name_of(metric_type), metric_type) for metric_type in sorted(self.series)]
            found = self._named[names] = [
                self.series[metric_type]
                for name in names
                for each, metric_type in known
                if each == name
            ]
        return found

    def ranges(
        self, names: tuple[str, ...], start_ms: int, end_ms: int, most: int = SEARCHED
    ) -> list[Range]:
        """The metrics of one kind in `start_ms < t <= end_ms`, without empty ranges.

        The detector reads metrics only through this. From feature level 20 on it gets at most the
        newest `most`, so that a full window costs no more than that of a fast student.
        """
        found = []
        count = 0
        known, is_bounded = self.series_of(names), self.work.is_bounded
        for series in known[:READ_SPELLINGS] if is_bounded else known:
            first, last = series.range(start_ms, end_ms)
            if first < last:
                found.append((series, first, last))
                count += last - first
        if count > most and is_bounded:
            share = most // len(found)
            return [(series, max(first, last - share), last) for series, first, last in found]
        return found

    def summaries(self, window_end_ms: int, window_ms: int) -> tuple[Summary, ...]:
        """The figures of every type in the window, sorted by type. A type with only missing metrics
        has a count of 0, and so has the empty type.

        The answer holds until the next metric enters or leaves the window. It is kept until then,
        so a quiet window costs nothing however often it is read.
        """
        if (
            self._cached is not None
            and self._cached_from_ms <= window_end_ms < self._cached_until_ms
            and self._cached_span_ms == window_ms
        ):
            return self._cached
        start_ms = window_end_ms - window_ms
        found: list[Summary] = []
        changes_ms: list[int] = []
        for metric_type in sorted(self.series):
            series = self.series[metric_type]
            summary = summarize(metric_type, series, start_ms, window_end_ms)
            if summary is not None:
                found.append(summary)
                changes_ms.append(summary.first_time_ms + window_ms)
            after = bisect_right(series.times, window_end_ms)
            if after < len(series.times):
                changes_ms.append(series.times[after])
        if self.omissions.by_type:
            found = self._with_omissions(found, start_ms, window_end_ms)
            for end_ms in (start_ms, window_end_ms):
                next_ms = self.omissions.next_after(end_ms)
                if next_ms is not None:
                    changes_ms.append(next_ms + (window_ms if next_ms <= window_end_ms else 0))
        self._cached = tuple(found)
        self._cached_from_ms = window_end_ms
        self._cached_until_ms = min(changes_ms, default=1 << 63)
        self._cached_span_ms = window_ms
        return self._cached

    def _with_omissions(
        self, summaries: list[Summary], start_ms: int, end_ms: int
    ) -> list[Summary]:
        by_type = {summary.metric_type: summary for summary in summaries}
        for metric_type, count in self.omissions.counts(start_ms, end_ms):
            known = by_type.get(metric_type)
            by_type[metric_type] = (
                only_omitted(metric_type, count)
                if known is None
                else replace(known, omitted_count=count)
            )
        return [by_type[metric_type] for metric_type in sorted(by_type)]
