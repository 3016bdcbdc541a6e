"""Notes of missing metrics: recorded, but never sent. They let a window say how complete it is.

There is one note for each metric type, reason and second, with the time of the last metric. Memory
is bounded: if there are too many notes, each covers twice the time, and in the end all types. The
counts stay exact; only time and type become less precise.
"""

from collections.abc import Iterable

from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.common.ids import is_plain_id

MAX_BATCH_MARKS = 100
"""The cluster allows no more in one batch."""
MAX_MARKS = 1_000
FIRST_WIDTH_MS = 1_000
UNTYPED_WIDTH_MS = 3_600_000
"""At this width the types are merged, before the width grows further."""
UNKNOWN_TYPE = ""

BUFFER_FULL = metrics_pb2.OMISSION_REASON_BUFFER_FULL
REFUSED = metrics_pb2.OMISSION_REASON_REFUSED

_Place = tuple[int, str, int]
"""(time divided by the width, metric type, reason)."""


class GapLedger:
    """Notes that are in no batch yet. Not safe for threads by itself."""

    def __init__(self, max_marks: int = MAX_MARKS) -> None:
        self._max_marks = max_marks
        self._width_ms = FIRST_WIDTH_MS
        self._typed = True
        self._marks: dict[_Place, tuple[int, int]] = {}
        """(count, time of the last metric) by place."""

    def __len__(self) -> int:
        return len(self._marks)

    def add(self, metric_type: str, at_ms: int, reason: int, count: int = 1) -> None:
        """Notes `count` metrics that will never be sent; the last one has the time `at_ms`."""
        # The cluster refuses a whole batch for one note with an invalid type.
        typed = self._typed and is_plain_id(metric_type)
        place = (at_ms // self._width_ms, metric_type if typed else UNKNOWN_TYPE, reason)
        before, last_ms = self._marks.get(place, (0, at_ms))
        self._marks[place] = (before + count, max(last_ms, at_ms))
        while len(self._marks) > self._max_marks:
            self._coarsen()

    def add_omissions(self, omissions: Iterable[metrics_pb2.Omission]) -> None:
        """Adds the notes of a batch again, because the cluster did not store it."""
        for mark in omissions:
            self.add(mark.metric_type, mark.event_time_ms, mark.reason, mark.count)

    def take(self, most: int = MAX_BATCH_MARKS) -> list[metrics_pb2.Omission]:
        """Removes and returns the oldest notes, at most `most`."""
        taken: list[metrics_pb2.Omission] = []
        for place in sorted(self._marks)[:most]:
            count, last_ms = self._marks.pop(place)
            _, metric_type, reason = place
            mark = metrics_pb2.Omission(metric_type=metric_type, count=count, event_time_ms=last_ms)
            mark.reason = reason  # type: ignore[assignment]  # the stubs want the enum's own type
            taken.append(mark)
        if not self._marks:
            self._width_ms, self._typed = FIRST_WIDTH_MS, True
        return taken

    def _coarsen(self) -> None:
        """Merges notes: of twice the time, or of all types."""
        if self._width_ms < UNTYPED_WIDTH_MS or not self._typed:
            self._width_ms *= 2
        else:
            self._typed = False
        marks, self._marks = self._marks, {}
        for (_, metric_type, reason), (count, last_ms) in marks.items():
            kept = metric_type if self._typed else UNKNOWN_TYPE
            place = (last_ms // self._width_ms, kept, reason)
            before, before_ms = self._marks.get(place, (0, last_ms))
            self._marks[place] = (before + count, max(before_ms, last_ms))
