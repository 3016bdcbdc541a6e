"""Keeps a window within `metrics.max_per_window` and `metrics.max_types` (feature level 20).

Metrics without room become missing metrics, so the window's figures say how complete they are. A
type may grow only while it has fewer metrics than the window has room left. So a flood of mouse
moves takes half of the window at most, and an error or a request for help always finds room.
"""

from array import array
from bisect import bisect_right
from dataclasses import dataclass
from itertools import compress
from typing import NamedTuple

from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.state.windows.omissions import Mark
from gaia_grpc.state.windows.packing import DecodedColumn
from gaia_grpc.state.windows.spellings import WORDS, name_of
from gaia_grpc.state.windows.student_window import StudentWindow

UNKNOWN_TYPE = ""
RESERVED = 50
"""Metrics that a type of the detector may have in any case."""


class Room(NamedTuple):
    """The limits of one window."""

    metrics: int
    types: int


@dataclass(slots=True)
class Content:
    """The metrics of a batch, and its missing ones."""

    columns: list[DecodedColumn]
    gaps: list[Mark]
    count: int
    """Metrics that the batch has brought."""
    dropped: int = 0
    """Those of them that have become part of `gaps`."""
    mixed_answers: bool = False
    """Whether a right answer follows an error of the same time."""


def fit(window: StudentWindow, room: Room, batch: Content, base_ms: int, late_ms: int) -> Content:
    """Returns what is left of a batch whose offsets relate to `base_ms`.

    Metrics up to `late_ms` do not enter the window, and do not count.
    """
    types = len(window.series) + len(window.omissions.by_type)
    if types + len(batch.columns) + len(batch.gaps) > room.types:
        batch = _fit_types(window, room.types, batch, base_ms, late_ms)
    count = batch.count
    for series in window.series.values():
        count += len(series.times)
    if 2 * count > room.metrics:
        batch = _fit_metrics(window, room.metrics, batch, base_ms, late_ms)
    return batch


def _fit_types(
    window: StudentWindow, most: int, batch: Content, base_ms: int, late_ms: int
) -> Content:
    held = [(name, series.times) for name, series in window.series.items()]
    held += [(name, gaps.times) for name, gaps in window.omissions.by_type.items()]
    types = {name for name, times in held if name and times and times[-1] > late_ms}
    names = {name_of(each) for each in types}

    def takes(metric_type: str, offset_ms: int) -> bool:
        if metric_type and metric_type not in types and base_ms + offset_ms > late_ms:
            name = name_of(metric_type)
            if len(types) >= most and (name not in WORDS or name in names):
                return False
            types.add(metric_type)
            names.add(name)
        return True

    columns: list[DecodedColumn] = []
    others: list[DecodedColumn] = []
    for column in batch.columns:
        (columns if takes(column.metric_type, column.newest_ms) else others).append(column)
    gaps = [gap if takes(*gap[:2]) else (UNKNOWN_TYPE, *gap[1:]) for gap in batch.gaps]
    dropped = sum([len(column.values) for column in others])
    if dropped:
        newest_ms = max([column.newest_ms for column in others])
        gaps.append((UNKNOWN_TYPE, newest_ms, dropped, metrics_pb2.OMISSION_REASON_REFUSED))
    return Content(columns, gaps, batch.count, batch.dropped + dropped, batch.mixed_answers)


def _fit_metrics(
    window: StudentWindow, most: int, batch: Content, base_ms: int, late_ms: int
) -> Content:
    counts = {
        metric_type: len(series.times) - bisect_right(series.times, late_ms)
        for metric_type, series in window.series.items()
    }
    free = most - sum(counts.values())
    columns, gaps, dropped = [], batch.gaps[:], batch.dropped
    for column in batch.columns:
        metric_type, offsets_ms = column.metric_type, column.offsets_ms
        count, reserved = counts.get(metric_type, 0), RESERVED * (name_of(metric_type) in WORDS)
        allowed = max(0, (free - count) // 2, reserved - count)
        in_time = [at for at, each in enumerate(offsets_ms) if base_ms + each > late_ms]
        free -= min(allowed, len(in_time))
        if not (beyond := in_time[allowed:]):
            columns.append(column)
            continue
        kept = bytearray([1]) * len(offsets_ms)
        for at in beyond:
            kept[at] = 0
        if len(beyond) < len(kept):
            rest = [array("q", compress(each, kept)) for each in (offsets_ms, column.values)]
            columns.append(DecodedColumn(metric_type, *rest))
        newest_ms = max([offsets_ms[at] for at in beyond])
        gaps.append((metric_type, newest_ms, len(beyond), metrics_pb2.OMISSION_REASON_REFUSED))
        dropped += len(beyond)
    return Content(columns, gaps, batch.count, dropped, batch.mixed_answers)
