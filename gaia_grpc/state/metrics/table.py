"""Admits batches of metrics, each once; writer.py stores them, and queries.py reads their windows.

From feature level 20 on a command stops when its entry has done enough work (base/work.py). It then
has fewer results than batches, and its proposer sends the rest again.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Final

from gaia.command.v1 import command_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.state.alerts.table import AlertsTable
from gaia_grpc.state.base import topics
from gaia_grpc.state.base.commands import (
    DOORS_LEVEL,
    OMISSIONS_LEVEL,
    SHARES_LEVEL,
)
from gaia_grpc.state.base.context import CommandHandler, Context, Judge, QueryHandler
from gaia_grpc.state.base.declarations import COMMANDS
from gaia_grpc.state.base.refusal import Refused
from gaia_grpc.state.base.snapshot import Part
from gaia_grpc.state.history.histories import Histories
from gaia_grpc.state.lessons.table import LessonTable
from gaia_grpc.state.metrics.events import Events, event_key
from gaia_grpc.state.metrics.queries import WindowQueries
from gaia_grpc.state.metrics.sources import NEW, Admission, Sources, Verdict
from gaia_grpc.state.metrics.writer import WindowWriter
from gaia_grpc.state.schools.classrooms import ClassroomTable
from gaia_grpc.state.schools.sight import Sight
from gaia_grpc.state.schools.table import SchoolTable
from gaia_grpc.state.windows.omissions import Mark, decode_marks
from gaia_grpc.state.windows.packing import MAX_TIME_MS, DecodedColumn, decode_column
from gaia_grpc.state.windows.room import Fitted
from gaia_grpc.state.windows.student_window import StudentWindow
from gaia_grpc.state.windows.timelines import Timelines

MAX_BATCH_METRICS: Final = 60_000
"""More than ingress lets through. The counts kept for duplicates can hold it."""
_REASONS: Final = {
    Admission.OTHER_CONTENT: ("ALREADY_EXISTS", "the sequence came before with other content"),
    Admission.TOO_OLD: ("OUT_OF_RANGE", "the sequence is older than those that are remembered"),
    Admission.TABLE_FULL: ("RESOURCE_EXHAUSTED", "too many sources"),
    Admission.SHARE_FULL: ("RESOURCE_EXHAUSTED", "this principal has too many sources"),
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
        self._history = history
        self.sources = Sources()
        self.events = Events()
        self._writer = WindowWriter(context, timelines, alerts, history, lessons)
        self.record, self.take_back = self._writer.record, self._writer.take_back
        self.commands: Mapping[str, CommandHandler] = {"publish_metrics": self.publish}
        self.queries: Mapping[str, QueryHandler] = WindowQueries(context, timelines).handlers
        self.parts: Sequence[Part] = (
            self.sources.section(),
            self.events.section(),
            *timelines.sections(self.settings_changed),
            self._writer.late.backlog.part,
        )

    def settings_changed(self) -> None:
        """Applies new lengths and limits of windows."""
        self._writer.read_settings()

    # --- commands

    def publish(self, body: command_pb2.PublishMetrics) -> command_pb2.CommandResult:
        """Applies each batch with a result of its own; a refused one changes nothing."""
        answer = command_pb2.PublishResult()
        self._history.begin_command()
        judge = self._context.judge if self._context.secure else None
        knows_events = self._context.feature_level >= DOORS_LEVEL
        if self._context.work.is_bounded:
            self._writer.evict_idle()  # after the batches a busy peer would never have room for it
        for batch in body.batches:
            if not knows_events:
                batch.ClearField("event_id")  # as older versions, which do not know the field
            denied = None if judge is None else _judged(judge, batch)
            result = denied or self._publish_batch(batch)
            if result is None:
                break
            answer.results.append(result)
        self.evict_idle()
        self._lessons.store.tidy()
        return command_pb2.CommandResult(publish=answer)

    def evict_idle(self) -> None:
        """Drops some old events, and sources, windows and timelines without a batch for long."""
        self.sources.evict_idle(self._context.work_ms)
        self.events.evict_old(self._context.work_ms)
        self._writer.evict_idle()

    def _publish_batch(self, batch: command_pb2.PackedBatch) -> metrics_pb2.BatchResult | None:
        """Returns None, and has stored nothing of the batch, if the entry has no room for it."""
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
            self._schools.check(batch.school_id, COMMANDS["publish_metrics"].scope)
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
        return self._take(batch, event, Fitted(columns, gaps, 0), result)

    def _take(
        self,
        batch: command_pb2.PackedBatch,
        event: bytes | None,
        content: Fitted,
        result: metrics_pb2.BatchResult,
    ) -> metrics_pb2.BatchResult | None:
        if why := self._writer.lack_of_room(batch, content):
            return _refuse(result, "RESOURCE_EXHAUSTED", why)
        if (counts := self._writer.write(batch, content)) is None:
            return None
        result.status = metrics_pb2.BATCH_STATUS_ACCEPTED
        result.accepted_count, result.late_count = counts.accepted, counts.late
        result.expired_count, result.over_limit_count = counts.expired, counts.over_limit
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
        verdict = self.sources.admit(
            batch.source_id, batch.source_epoch, batch.sequence, batch.content_digest
        )
        most = batch.max_sources if self._context.work.is_bounded else 0
        if verdict is NEW and most:
            return self.sources.admit_owner(batch.source_id, self._context.owner, most)
        return verdict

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
            kept=self._context.settings.integer("metrics.dedup_sequences"),
            owner=self._context.owner,
        )

    def forget_student(self, student_id: str) -> int:
        """Removes a student's events, and its windows on every timeline; returns how many windows.

        Sources and events still know its batches, so a sender's retry brings none of them back.
        """
        self._writer.late.backlog.drop(
            lambda at: at[1] == student_id and self._context.sees(*at[:2])
        )
        self.events.forget_student(student_id, keep_keys=self._context.work.is_bounded)
        forgotten = self._timelines.forget_student(student_id)
        self._touch_classrooms(forgotten)
        return len(forgotten)

    def forget_classrooms(self, classroom_ids: Collection[str]) -> list[StudentWindow]:
        """Removes the windows of classrooms on every timeline; returns them."""
        self._writer.late.backlog.drop(lambda item: item[0] in classroom_ids)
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
