"""Past windows that are not packed yet, computed from the rolling window."""

from bisect import bisect_right
from collections.abc import Iterator, Sequence

from gaia_grpc.state.history.codec import PastWindow
from gaia_grpc.state.history.store import TimelineHistory
from gaia_grpc.state.windows.series import Series
from gaia_grpc.state.windows.student_window import StudentWindow


def unpacked_windows(
    past: TimelineHistory, window: StudentWindow, through_ms: int
) -> Iterator[PastWindow]:
    """Windows of metrics up to `through_ms` that are not packed yet, oldest first.

    Late metrics are not among them. The figures are those that packing would give.
    """
    if window.packed_through_ms is None:
        return
    position_ms = max(window.packed_through_ms, past.floor_ms)
    while True:
        next_ms = next_unpacked_ms(window, position_ms)
        if next_ms is None or next_ms > through_ms:
            return
        start_ms, end_ms = past.grid.bounds(next_ms)
        found = PastWindow(start_ms, end_ms)
        for metric_type in sorted(window.series):
            series = window.series[metric_type]
            first, last = series.range(position_ms, min(end_ms, through_ms))
            if first < last:
                name = window.spellings.name_of(metric_type)
                found.add_series(metric_type, name, series, first, last, ranked=True)
        for metric_type, count in window.omissions.counts(position_ms, min(end_ms, through_ms)):
            found.get_figures(metric_type).omitted += count
        yield found
        position_ms = end_ms


def next_unpacked_ms(window: StudentWindow, position_ms: int) -> int | None:
    """The time of the first metric or missing metric after a position."""
    times = [ms for each in window.series.values() for ms in _after(each, position_ms)]
    gap_ms = window.omissions.next_after(position_ms)
    if gap_ms is not None:
        times.append(gap_ms)
    return min(times, default=None)


def _after(series: Series, position_ms: int) -> Sequence[int]:
    """The first time after a position, if there is one."""
    at = bisect_right(series.times, position_ms)
    return series.times[at : at + 1]
