"""Handles batches of metrics; queries.py reads the rolling windows that they fill.

A live metric is placed by its age: log time at apply minus (`sent_at_ms` - event time). So the
device's clock does not matter. On another timeline a metric is placed at its event time, and the
timeline's clock is the highest `sent_at_ms` accepted. Timers due by then fire before the batch.

A metric that is too late for its window (t <= window_end - window) is counted and reported in the
result. It goes into its past window (`history/`) if that is kept. A batch costs a constant for each
type of metric and a few list operations a metric, however many students there are.
"""

from __future__ import annotations

from array import array
from collections.abc import Collection, Mapping, Sequence
from typing import Final

from gaia.command.v1 import command_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.state.alerts.table import AlertsTable
from gaia_grpc.state.base import topics
from gaia_grpc.state.base.commands import (
    DOORS_LEVEL,
    HISTORY_LEVEL,
    OMISSIONS_LEVEL,
    RECORD_RIGHTS_LEVEL,
    SHARES_LEVEL,
)
from gaia_grpc.state.base.context import CommandHandler, Context, Judge, QueryHandler
from gaia_grpc.state.base.refusal import Refused
from gaia_grpc.state.base.snapshot import Part
from gaia_grpc.state.detector.features import WINDOW_MS as DETECTOR_WINDOW_MS
from gaia_grpc.state.history.histories import Histories
from gaia_grpc.state.history.store import TimelineHistory
from gaia_grpc.state.lessons.table import LessonTable
from gaia_grpc.state.metrics.events import Events, event_key
from gaia_grpc.state.metrics.queries import WindowQueries
from gaia_grpc.state.metrics.sources import Admission, Sources, Verdict
from gaia_grpc.state.schools.classrooms import ClassroomTable
from gaia_grpc.state.schools.sight import Sight
from gaia_grpc.state.schools.table import SchoolTable
from gaia_grpc.state.windows.omissions import Mark, decode_marks
from gaia_grpc.state.windows.packing import MAX_TIME_MS, MICRO, DecodedColumn, decode_column
from gaia_grpc.state.windows.student_window import RETAINED_WINDOWS, StudentWindow
from gaia_grpc.state.windows.timelines import LIVE, Key, Timeline, Timelines

MAX_BATCH_METRICS: Final = 60_000
"""More than ingress lets through. The counts kept for duplicates can hold it."""
MAX_WINDOW_TYPES: Final = 1_000
"""Types of one student in one app. Each answer and each update of a watch holds all of them."""

_REASONS: Final = {
    Admission.OTHER_CONTENT: ("ALREADY_EXISTS", "the sequence came before with other content"),
    Admission.TOO_OLD: ("OUT_OF_RANGE", "the sequence is older than those that are remembered"),
    Admission.TABLE_FULL: ("RESOURCE_EXHAUSTED", "too many sources"),
}


class MetricsTable:
    """Handles PublishMetrics."""

    def __init__(
        self,
        context: Context,
        timelines: Timelines,
        alerts: AlertsTable,
        history: Histories,
        schools: SchoolTable,
        classrooms: ClassroomTable,
        lessons: LessonTable,
    ) -> None:
        self._context = context
        self._schools = schools
        self._classrooms = classrooms
        self._lessons = lessons
        self._timelines = timelines
        self._alerts = alerts
        self._history = history
        self.sources = Sources()
        self.events = Events()
        self._read_settings()
        self.commands: Mapping[str, CommandHandler] = {"publish_metrics": self.publish}
        self.queries: Mapping[str, QueryHandler] = WindowQueries(context, timelines).handlers
        self.parts: Sequence[Part] = (
            self.sources.section(),
            self.events.section(),
            *timelines.sections(self._read_settings),
        )

    def settings_changed(self) -> None:
        """Applies a new window length from now on; metrics that were dropped stay so."""
        self._read_settings()

    def _read_settings(self) -> None:
        settings = self._context.settings
        self._window_ms = settings.milliseconds("metrics.window")
        self._kept_sequences = settings.integer("metrics.dedup_sequences")
        # A pattern's window may begin before the oldest metric that can still be accepted.
        errors_ms = settings.milliseconds("alert.errors_window")
        self._retained_ms = max(RETAINED_WINDOWS * self._window_ms, self._window_ms + errors_ms)
        self._timelines.live.keep_for(self._retained_ms)

    # --- commands

    def publish(self, body: command_pb2.PublishMetrics) -> command_pb2.CommandResult:
        """Applies each batch with a result of its own; a refused one changes nothing."""
        answer = command_pb2.PublishResult()
        self._history.begin_command()
        judge = self._context.judge if self._context.secure else None
        knows_events = self._context.feature_level >= DOORS_LEVEL
        for batch in body.batches:
            if not knows_events:
                batch.ClearField("event_id")  # as older versions, which do not know the field
            denied = None if judge is None else _judged(judge, batch)
            answer.results.append(denied or self._publish_batch(batch))
        self.evict_idle()
        self._lessons.store.tidy()
        return command_pb2.CommandResult(publish=answer)

    def record(self, classroom_id: str, events: Sequence[tuple[Key, str, int]]) -> None:
        """Adds live metrics with the value 1, each of (student, app), a type and a past time.

        A student who works in another classroom by now stays there, so such a metric only counts
        for its lesson.
        """
        self._history.begin_command()
        for key, metric_type, time_ms in events:
            offsets_ms = array("q", [time_ms - self._context.now_ms])
            columns = [DecodedColumn(metric_type, offsets_ms, array("q", [MICRO]))]
            window = self._timelines.live.windows.get(key)
            if (
                (window is None or window.classroom_id in ("", classroom_id))
                and self._timelines.has_room(LIVE, key)
                and self._has_room_for_types(LIVE, key, {metric_type})
            ):
                self._store(command_pb2.PackedBatch(classroom_id=classroom_id), key, columns, [])
            else:
                self._lessons.note_batch(classroom_id, key[0], columns, None)
        self._lessons.store.tidy()

    def evict_idle(self) -> None:
        """Drops some old events, and sources, windows and timelines without a batch for long."""
        now_ms = self._context.now_ms
        self.sources.evict_idle(self._context.work_ms)
        self.events.evict_old(self._context.work_ms)
        self._timelines.evict_idle_windows(now_ms, self._keep_past)
        for timeline in self._timelines.evict_idle_timelines(now_ms):
            self._alerts.end_timeline(timeline)
            self._history.drop_timeline(timeline.timeline_id)

    def _keep_past(self, window: StudentWindow) -> int:
        """Keeps what outlasts a window; returns how many metrics were packed."""
        if not window.timeline_id:
            self._lessons.usual.keep(window)
        return self._history.pack_all(window)

    def _publish_batch(self, batch: command_pb2.PackedBatch) -> metrics_pb2.BatchResult:
        result = _result_of(batch)
        if not 0 <= batch.sent_at_ms <= MAX_TIME_MS:
            return _refuse(result, "INVALID_ARGUMENT", "sent_at_ms is no time")
        event = event_key(self._context.owner, batch) if batch.event_id else None
        verdict = self._admit(batch, event)
        if verdict.admission in _REASONS:
            return _refuse(result, *_REASONS[verdict.admission])
        live = not batch.timeline_id
        if live and batch.sent_at_ms:
            result.time_shift_ms = self._context.now_ms - batch.sent_at_ms
        if verdict.admission is Admission.DUPLICATE:
            result.status = metrics_pb2.BATCH_STATUS_DUPLICATE
            result.accepted_count = verdict.accepted_count
            result.late_count = verdict.late_count
            return result
        # After the duplicates: a batch that was stored before the school moved is not sent again.
        try:
            self._schools.check(batch.school_id)
        except Refused as error:
            return _refuse(result, error.refusal.reason, error.refusal.message)
        if batch.school_id and self._is_for_another_school(batch):
            return _refuse(result, "NOT_YOUR_CLASS", "name a classroom of the call's own school")
        columns = _decode(batch)
        if columns is None:
            return _refuse(result, "INVALID_ARGUMENT", "the batch's columns are malformed")
        key = (batch.student_id, batch.app_name)
        if not self._timelines.has_room(batch.timeline_id, key):
            return _refuse(result, "RESOURCE_EXHAUSTED", "too many students or timelines")
        gaps: list[Mark] = []
        if batch.omissions and self._context.feature_level >= OMISSIONS_LEVEL:
            known = decode_marks(batch)
            if known is None:
                return _refuse(result, "INVALID_ARGUMENT", "the batch's omissions are malformed")
            gaps = known
        types = {column.metric_type for column in columns} | {gap[0] for gap in gaps}
        if not self._has_room_for_types(batch.timeline_id, key, types):
            return _refuse(result, "RESOURCE_EXHAUSTED", "too many metric types in one window")
        if not self._has_room_for_late(batch, key, columns, gaps):
            return _refuse(result, "RESOURCE_EXHAUSTED", "too much of the past changes at once")
        result.status = metrics_pb2.BATCH_STATUS_ACCEPTED
        if columns or gaps:
            accepted, late, expired = self._store(batch, key, columns, gaps)
            result.accepted_count = accepted
            result.late_count = late
            result.expired_count = expired
        self._remember(batch, event, result)
        return result

    def _is_for_another_school(self, batch: command_pb2.PackedBatch) -> bool:
        """A batch that names no classroom stays in that of its window."""
        timeline = self._timelines.get(batch.timeline_id)
        window = timeline and timeline.windows.get((batch.student_id, batch.app_name))
        classroom_id = batch.classroom_id or (window.classroom_id if window else "")
        school = Sight(self._classrooms, school_id=batch.school_id)
        is_foreign = not school.sees(classroom_id, batch.student_id)
        return is_foreign and self._context.feature_level >= SHARES_LEVEL

    def _admit(self, batch: command_pb2.PackedBatch, event: bytes | None) -> Verdict:
        if event is not None:
            return self.events.admit(event)
        return self.sources.admit(
            batch.source_id, batch.source_epoch, batch.sequence, batch.content_digest
        )

    def _remember(
        self, batch: command_pb2.PackedBatch, event: bytes | None, result: metrics_pb2.BatchResult
    ) -> None:
        """Keeps an applied batch, so that a repeat gets its counts."""
        if event is not None:
            self.events.record(
                event,
                batch.student_id,
                accepted_count=result.accepted_count,
                late_count=result.late_count,
                now_ms=self._context.work_ms,
            )
            return
        self.sources.record(
            batch.source_id,
            batch.source_epoch,
            batch.sequence,
            batch.content_digest,
            accepted_count=result.accepted_count,
            late_count=result.late_count,
            now_ms=self._context.work_ms,
            kept=self._kept_sequences,
            owner=self._context.owner,
        )

    def _has_room_for_types(self, timeline_id: str, key: Key, types: set[str]) -> bool:
        """Whether the window would hold no more types than one answer can bring."""
        timeline = self._timelines.get(timeline_id)
        window = timeline.windows.get(key) if timeline is not None else None
        if window is None:
            return len(types) <= MAX_WINDOW_TYPES
        series, gaps = window.series, window.omissions.by_type
        if len(series) + len(gaps) + len(types) <= MAX_WINDOW_TYPES:
            return True
        new = sum([name not in series and name not in gaps for name in types])
        return not new or len({*series, *gaps}) + new <= MAX_WINDOW_TYPES

    def _has_room_for_late(
        self,
        batch: command_pb2.PackedBatch,
        key: Key,
        columns: list[DecodedColumn],
        gaps: list[Mark],
    ) -> bool:
        """Whether the batch changes no more past windows than one command may."""
        if self._context.feature_level < HISTORY_LEVEL:
            return True
        base_ms = batch.sent_at_ms if batch.timeline_id else self._context.now_ms
        offsets_ms = [*(column.offsets_ms for column in columns), [gap[1] for gap in gaps]]
        past = self._history.get(batch.timeline_id)
        return self._history.late_work.takes(past, key, base_ms, offsets_ms)

    def _store(
        self,
        batch: command_pb2.PackedBatch,
        key: Key,
        columns: list[DecodedColumn],
        gaps: list[Mark],
    ) -> tuple[int, int, int]:
        """Stores the metrics. Returns how many are in the window, late, and in no window at all."""
        context = self._context
        timeline = self._timelines.open(batch.timeline_id, context.now_ms)
        base_ms = self._advance(timeline, batch.sent_at_ms)
        window, moved_from = self._place(timeline, key, batch.classroom_id)
        late_ms = timeline.clock_ms - self._window_ms
        cut_ms = timeline.clock_ms - self._retained_ms
        past = None
        packed_ms = late_ms
        if context.feature_level >= HISTORY_LEVEL:
            count = sum([len(column.values) for column in columns])
            past = self._history.begin_batch(timeline, window, count, len(columns))
            if window.packed_through_ms is not None:
                packed_ms = window.packed_through_ms
            # The detector's window has a length of its own.
            cut_ms = min(cut_ms, packed_ms, timeline.clock_ms - 2 * DETECTOR_WINDOW_MS)
        past_ms = max(late_ms, packed_ms)
        window.sweep(cut_ms, self._window_ms)
        accepted = late = expired = 0
        touched: list[tuple[str, int, int]] = []
        for column in columns:
            times = [base_ms + offset_ms for offset_ms in column.offsets_ms]
            values = column.values
            oldest_ms = min(times)
            if past is not None and oldest_ms <= past_ms:
                old = [pair for pair in zip(times, values, strict=True) if pair[0] <= past_ms]
                expired += self._history.collect(past, window, column.metric_type, old, late_ms)
            if oldest_ms <= late_ms:
                kept = [at for at, time_ms in enumerate(times) if time_ms > late_ms]
                late += len(times) - len(kept)
                times = [times[at] for at in kept]
                values = array("q", [values[at] for at in kept])
                if not times:
                    continue
                oldest_ms = min(times)
            accepted += len(times)
            window.add(column.metric_type, times, values, cut_ms)
            touched.append((window.spellings.name_of(column.metric_type), oldest_ms, max(times)))
        if past is not None:
            self._add_missing(past, window, base_ms, late_ms, gaps)
            self._history.end_batch(past, window)
        window.late_total += late
        window.version = context.index
        context.touch(topics.classroom_metrics(timeline.timeline_id, window.classroom_id))
        if moved_from != window.classroom_id:
            self._change_classroom(timeline, window, moved_from)
        if not batch.timeline_id:
            self._lessons.note_batch(
                window.classroom_id, key[0], columns, None if late else touched
            )
        if touched:
            self._alerts.observe(timeline, key, window, touched)
        return accepted, late, expired

    def _place(self, timeline: Timeline, key: Key, named: str) -> tuple[StudentWindow, str]:
        """Returns the window for a batch, and the classroom in which it was before."""
        moved_from = self._leave_classroom(timeline, key, named)
        window = self._timelines.place(timeline, key, named, self._context.now_ms)
        if not window.version and timeline.live:
            self._lessons.usual.give_back(window)
        return window, moved_from

    def _leave_classroom(self, timeline: Timeline, key: Key, named: str) -> str:
        """Returns a window's classroom before a batch, and empties a window that is about to move.

        The next teachers must not see its metrics. They go into the history, which knows since
        when a student is in a classroom.
        """
        known = timeline.windows.get(key)
        if known is None:
            return named
        if named not in ("", known.classroom_id) and self._empties_windows:
            self._keep_past(known)
            timeline.empty(known)
        return known.classroom_id

    @property
    def _empties_windows(self) -> bool:
        return self._context.secure and self._context.feature_level >= RECORD_RIGHTS_LEVEL

    def _change_classroom(self, timeline: Timeline, window: StudentWindow, left: str) -> None:
        """Follows a student to the classroom that the last batch named."""
        self._context.touch(topics.classroom_metrics(timeline.timeline_id, left))
        if self._context.secure and not self._empties_windows:
            window.since_ms = timeline.clock_ms + self._window_ms - 1
        self._alerts.change_classroom(timeline, window.key, window)

    def _add_missing(
        self,
        past: TimelineHistory,
        window: StudentWindow,
        base_ms: int,
        late_ms: int,
        gaps: list[Mark],
    ) -> None:
        """Puts missing metrics into the window and its past, by the rules of metrics."""
        for metric_type, offset_ms, count, reason in gaps:
            time_ms = base_ms + offset_ms
            late = time_ms <= late_ms
            window.omissions.note(count)
            if not late:
                window.omit(metric_type, time_ms, count, reason, late_ms)
            self._history.collect_missing(past, window, metric_type, time_ms, count, late)

    def _advance(self, timeline: Timeline, sent_at_ms: int) -> int:
        """Moves the timeline's clock on; returns the time that the batch's offsets relate to."""
        if timeline.live:
            timeline.clock_ms = self._context.now_ms
            return timeline.clock_ms
        if sent_at_ms > timeline.clock_ms:
            self._alerts.advance_timeline(timeline, sent_at_ms)
            timeline.clock_ms = sent_at_ms
        return sent_at_ms

    def forget_student(self, student_id: str) -> int:
        """Removes a student's events, and its windows on every timeline; returns how many windows.

        The sources still remember its batches, so none of them is counted again.
        """
        self.events.forget_student(student_id)
        forgotten = self._timelines.forget_student(student_id)
        self._touch_classrooms(forgotten)
        return len(forgotten)

    def forget_classrooms(self, classroom_ids: Collection[str]) -> list[StudentWindow]:
        """Removes the windows of classrooms on every timeline; returns them."""
        forgotten = self._timelines.forget_classrooms(classroom_ids)
        self._touch_classrooms(forgotten)
        return forgotten

    def _touch_classrooms(self, windows: Sequence[StudentWindow]) -> None:
        for window in windows:
            self._context.touch(topics.classroom_metrics(window.timeline_id, window.classroom_id))


def _result_of(batch: command_pb2.PackedBatch) -> metrics_pb2.BatchResult:
    return metrics_pb2.BatchResult(
        source_id=batch.source_id,
        source_epoch=batch.source_epoch,
        sequence=batch.sequence,
        event_id=batch.event_id,
    )


def _judged(judge: Judge, batch: command_pb2.PackedBatch) -> metrics_pb2.BatchResult | None:
    """Returns the refusal of a batch that its sender may not send, else None."""
    try:
        judge.batch(batch)
    except Refused as error:
        result = _result_of(batch)
        result.cause = {each.key: each.value for each in error.refusal.details}.get("cause", "")
        return _refuse(result, error.refusal.reason, error.refusal.message)
    return None


def _refuse(result: metrics_pb2.BatchResult, reason: str, message: str) -> metrics_pb2.BatchResult:
    result.status = metrics_pb2.BATCH_STATUS_REFUSED
    result.reason = reason
    result.message = message
    return result


def _decode(batch: command_pb2.PackedBatch) -> list[DecodedColumn] | None:
    """The batch's columns; None if they are malformed.

    Ingress never packs such a batch. Apply checks all the same, because an exception here would
    stop every peer at this entry.
    """
    columns: list[DecodedColumn] = []
    total = 0
    for packed in batch.columns:
        if not packed.time_offsets_ms or len(packed.time_offsets_ms) % 8:
            return None
        if len(packed.time_offsets_ms) != len(packed.values_micro):
            return None
        offsets_ms = decode_column(packed.time_offsets_ms)
        if min(offsets_ms) < -MAX_TIME_MS or max(offsets_ms) > MAX_TIME_MS:
            return None
        total += len(offsets_ms)
        values = decode_column(packed.values_micro)
        columns.append(DecodedColumn(packed.metric_type, offsets_ms, values))
    return columns if total <= MAX_BATCH_METRICS else None
