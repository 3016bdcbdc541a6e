"""Sums over the window that ends now, moved on with the clock at a constant cost a metric.

A sum is an exact integer and depends on the series alone, so it cannot drift and no snapshot needs
it. A metric that enters the window is added, one that leaves it is subtracted, and a late one is
added if the window holds it. The sum is computed anew if time went back, or if the last look was
longer ago than the window is long.
"""

from array import array
from collections.abc import Callable, Sequence

from gaia_grpc.state.windows.series import Series

type Weights = Callable[[array[int]], Sequence[int]]
"""Maps values to the whole numbers that are added up."""


class RollingSum:
    """The sum over `start < t <= end` of one series."""

    __slots__ = ("_end_ms", "_start_ms", "_total", "_weights")

    def __init__(self, weights: Weights) -> None:
        self._weights = weights
        self._start_ms = self._end_ms = 0
        self._total = 0

    def over(self, series: Series, start_ms: int, end_ms: int) -> int:
        """The sum of a window that ends no earlier than the last one asked for."""
        if start_ms >= self._end_ms or start_ms < self._start_ms or end_ms < self._end_ms:
            self._total = self._sum(series, start_ms, end_ms)
        else:
            if end_ms > self._end_ms:
                self._total += self._sum(series, self._end_ms, end_ms)
            if start_ms > self._start_ms:
                self._total -= self._sum(series, self._start_ms, start_ms)
        self._start_ms, self._end_ms = start_ms, end_ms
        return self._total

    def _sum(self, series: Series, start_ms: int, end_ms: int) -> int:
        first, last = series.range(start_ms, end_ms)
        return sum(self._weights(series.values[first:last])) if first < last else 0

    def add(self, times: Sequence[int], values: array[int]) -> None:
        """Takes in metrics that were added to the series."""
        start_ms, end_ms = self._start_ms, self._end_ms
        if not times or min(times) > end_ms:
            return
        inside = array(
            "q",
            [
                value
                for time_ms, value in zip(times, values, strict=True)
                if start_ms < time_ms <= end_ms
            ],
        )
        if inside:
            self._total += sum(self._weights(inside))
