"""Writes the older past windows of a batch that reaches into more than one entry may change.

The batch is acknowledged, and counts for its window and its lessons at once. Only one batch waits
here at a time, so an app that sends such batches faster than they are written is slowed down.
"""

from base64 import b64decode, b64encode
from itertools import compress

from gaia.command.v1 import command_pb2

from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.work import ENTRY_US, Backlog, Item
from gaia_grpc.state.history.histories import Histories, LatePlan
from gaia_grpc.state.history.store import AT_ALL_TIMES
from gaia_grpc.state.windows.omissions import Mark
from gaia_grpc.state.windows.packing import DecodedColumn, decode_column, encode_column
from gaia_grpc.state.windows.room import Content
from gaia_grpc.state.windows.student_window import StudentWindow
from gaia_grpc.state.windows.timelines import Timelines


class LateMetrics:
    """The metrics that wait, as a batch whose offsets are their times."""

    def __init__(self, context: Context, timelines: Timelines, history: Histories) -> None:
        self._context = context
        self._timelines = timelines
        self._history = history
        self.backlog = Backlog("late_metrics", context.work, context.timers, self._write, ENTRY_US)

    def keep_rest(
        self, window: StudentWindow, content: Content, base_ms: int, plan: LatePlan
    ) -> None:
        """Keeps what the plan has left of a batch for the next entries."""
        if plan.leaves_some:
            self.backlog.add([_rest(window, content.columns, content.gaps, base_ms, plan)])

    def _write(self, classroom_id: str, student_id: str, encoded: str) -> None:
        del classroom_id
        batch = command_pb2.PackedBatch.FromString(b64decode(encoded))
        key, history = (student_id, batch.app_name), self._history
        timeline, past = self._timelines.get(batch.timeline_id), history.get(batch.timeline_id)
        if timeline is None or past is None or (window := timeline.windows.get(key)) is None:
            return
        columns = [
            DecodedColumn(
                each.metric_type,
                decode_column(each.time_offsets_ms),
                decode_column(each.values_micro),
            )
            for each in batch.columns
        ]
        gaps = [(each.metric_type, each.time_offset_ms, each.count, 0) for each in batch.omissions]
        times = [(each.metric_type, sorted(each.offsets_ms)) for each in columns]
        plan = history.plan_late(timeline, key, [*times, *[(gap[0], [gap[1]]) for gap in gaps]])
        self._context.work.spent_us += plan.cost_us
        for column in columns:
            metrics = zip(column.offsets_ms, column.values, strict=True)
            pairs = [pair for pair in metrics if pair[0] > plan.after_ms]
            history.collect(past, window, column.metric_type, pairs, AT_ALL_TIMES)
        for name, time_ms, count, _ in gaps:
            if time_ms > plan.after_ms:
                history.collect_missing(past, window, name, time_ms, count, late=True)
        history.end_batch(past, window)
        if plan.leaves_some:
            self.backlog.put(_rest(window, columns, gaps, 0, plan))


def _rest(
    window: StudentWindow,
    columns: list[DecodedColumn],
    gaps: list[Mark],
    base_ms: int,
    plan: LatePlan,
) -> Item:
    batch = command_pb2.PackedBatch(timeline_id=window.timeline_id, app_name=window.key[1])
    for column in columns:
        times_ms = [base_ms + each for each in column.offsets_ms]
        waits = [plan.kept_after_ms < each <= plan.after_ms for each in times_ms]
        if any(waits):
            batch.columns.add(
                metric_type=column.metric_type,
                time_offsets_ms=encode_column(list(compress(times_ms, waits))),
                values_micro=encode_column(list(compress(column.values, waits))),
            )
    for name, offset_ms, count, _ in gaps:
        if plan.kept_after_ms < base_ms + offset_ms <= plan.after_ms:
            batch.omissions.add(metric_type=name, time_offset_ms=base_ms + offset_ms, count=count)
    encoded = b64encode(batch.SerializeToString(deterministic=True)).decode()
    return window.classroom_id, window.key[0], encoded
