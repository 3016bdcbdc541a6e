"""The metrics of one type in the order of time."""

from array import array
from bisect import bisect_right
from typing import Final

from gaia_grpc.state.windows.packing import MICRO, ONES
lazy from gaia_grpc.state.windows.rolling import RollingSum, Weights

CUT_AT_LEAST: Final = 64
MERGE_FACTOR: Final = 8


class Series:
    """The metrics of one type: `times` ascending in milliseconds, `values` in micro-units.

    Metrics of equal time are in no meaningful order, so nothing may depend on it.

    A snapshot shares the columns, so each change other than an append must begin with `_own`.
    """

    __slots__ = ("_is_shared", "_ones", "frozen_count", "rolling", "times", "values")

    def __init__(self) -> None:
        self.times = array("q")
        self.values = array("q")
        self.rolling: dict[Weights, RollingSum] = {}
        """Sums that move on with the clock, for the detector; a copy has none."""
        self._ones = 0
        """At least so many of the newest values are 1."""
        self._is_shared = False
        self.frozen_count: int | None = None
        """In a copy, the number of its metrics. Those after them belong to the original alone."""

    def copy(self) -> Series:
        """Returns a copy that may only be encoded. It costs the same for any length."""
        copied = Series()
        copied.times, copied.values = self.times, self.values
        copied.frozen_count, self._is_shared = len(self.times), True
        return copied

    def _own(self) -> None:
        if self._is_shared:
            self.times, self.values, self._is_shared = self.times[:], self.values[:], False

    def extend(self, times: list[int], values: array[int]) -> None:
        """Adds metrics in any order."""
        ordered = sorted(times)
        if ordered != times:
            pairs = sorted(zip(times, values, strict=True))
            values = array("q", [value for _, value in pairs])
        if not self.times or ordered[0] >= self.times[-1]:
            self.times.fromlist(ordered)
            self.values.extend(values)
            if self._ones:  # only of series that `all_ones` is asked about
                self._ones = self._ones + len(values) if values == ONES[: len(values)] else 0
        else:
            self._insert(ordered, values)

    def _insert(self, times: list[int], values: array[int]) -> None:
        """Puts ascending metrics in their places.

        Batches overlap whenever their delays differ, so a peer that falls behind does this often.
        The columns never shrink meanwhile, or each would be moved in memory as a whole.
        """
        self._own()
        first = bisect_right(self.times, times[0])
        old_times, old_values = self.times[first:], self.values[first:]
        is_short = len(old_times) < len(times) * MERGE_FACTOR
        if is_short and old_values + values == ONES[: len(old_values) + len(values)]:
            self.times[first:] = array("q", sorted([*old_times, *times]))
            self.values.extend(values)
            self._ones += len(values)
            return
        new_times, new_values, at = array("q"), array("q"), 0
        if is_short:
            tail = sorted(zip([*old_times, *times], old_values + values, strict=True))
            new_times.fromlist([time_ms for time_ms, _ in tail])
            new_values.fromlist([value for _, value in tail])
        else:
            for time_ms, value in zip(times, values, strict=True):
                place = bisect_right(old_times, time_ms, at)
                if place > at:
                    new_times += old_times[at:place]
                    new_values += old_values[at:place]
                    at = place
                new_times.append(time_ms)
                new_values.append(value)
            new_times += old_times[at:]
            new_values += old_values[at:]
        self.times[first:], self.values[first:], self._ones = new_times, new_values, 0

    def remove_one(self, time_ms: int) -> bool:
        """Removes a metric of this time with the value 1; returns whether there was one."""
        first, last = self.range(time_ms - 1, time_ms)
        if MICRO not in self.values[first:last]:
            return False
        at = self.values.index(MICRO, first, last)
        self._own()
        del self.times[at], self.values[at]
        self.rolling.clear()
        self._ones = 0
        return True

    def cut(self, through_ms: int) -> None:
        """May drop metrics at or before `through_ms`; does so when that is worth the move."""
        times = self.times
        if not times or times[0] > through_ms:
            return
        count = len(times)
        worth = count >> 4 if count >> 4 > CUT_AT_LEAST else CUT_AT_LEAST
        if times[worth - 1 if worth < count else -1] <= through_ms:
            count = bisect_right(times, through_ms)
            self._own()
            del self.times[:count]
            del self.values[:count]

    def all_ones(self, first: int, last: int) -> bool:
        """Returns whether each value in a range is 1, as nearly all are.

        It may return False for a long range, so both answers must lead to the same result.
        """
        count = len(self.values)
        if first >= count - self._ones:
            return True
        if self.values[first:last] != ONES[: last - first]:
            return False
        if last == count:
            self._ones = count - first
        return True

    def is_cut(self, first: int, start_ms: int) -> bool:
        """Returns whether a range from this position lacks metrics after `start_ms`."""
        return first > 0 and self.times[first - 1] > start_ms

    def range(self, start_ms: int, end_ms: int) -> tuple[int, int]:
        """Positions (first, past the last) of `start_ms < t <= end_ms`."""
        times = self.times
        if not times or times[0] > end_ms or times[-1] <= start_ms:
            return 0, 0
        first = bisect_right(times, start_ms) if times[0] <= start_ms else 0
        last = bisect_right(times, end_ms, first) if times[-1] > end_ms else len(times)
        return first, last
