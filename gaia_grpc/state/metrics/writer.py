"""Puts the metrics of an admitted batch into their window, its past, the lesson and the detector.

A live metric is placed by its age: log time at apply minus (`sent_at_ms` - event time). So the
device's clock does not matter. On another timeline a metric is placed at its event time, and the
timeline's clock is the highest `sent_at_ms` accepted. Timers due by then fire before the batch.

A metric that is too late for its window (t <= window_end - window) is counted and reported in the
result. It goes into its past window (`history/`) if that is kept. A batch costs a constant for each
type of metric and a few list operations a metric, however many students there are.
"""

from __future__ import annotations

from array import array
from collections.abc import Sequence
from typing import Final, NamedTuple

from gaia.command.v1 import command_pb2

from gaia_grpc.state.alerts.table import AlertsTable
from gaia_grpc.state.base import topics
from gaia_grpc.state.base.commands import (
    HISTORY_LEVEL,
    RECORD_RIGHTS_LEVEL,
    RECORDS_LEVEL,
)
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.detector.features import WINDOW_MS as DETECTOR_WINDOW_MS
from gaia_grpc.state.history.histories import Histories, LatePlan
from gaia_grpc.state.history.store import AT_ALL_TIMES, TimelineHistory
from gaia_grpc.state.lessons.table import LessonTable
from gaia_grpc.state.metrics.late import LateMetrics
from gaia_grpc.state.windows.omissions import Mark
from gaia_grpc.state.windows.packing import MICRO, DecodedColumn
from gaia_grpc.state.windows.room import Fitted, Room, fit
from gaia_grpc.state.windows.student_window import RETAINED_WINDOWS, StudentWindow
from gaia_grpc.state.windows.timelines import LIVE, Key, Timeline, Timelines

MAX_APPS: Final = 100
"""Windows of one student in one classroom. A teacher's visit looks at all of them."""
MAX_WINDOW_TYPES: Final = 1_000
"""Types of one student in one app. Each answer and each update of a watch holds all of them."""
BATCH_US: Final = 50
COLUMN_US: Final = 10
METRICS_A_US: Final = 2
EVICTION_US: Final = 50
NOTHING_LATE: Final = LatePlan(AT_ALL_TIMES, 0)


class Counts(NamedTuple):
    """The metrics of a batch, as `BatchResult` counts them."""

    accepted: int = 0
    late: int = 0
    expired: int = 0
    over_limit: int = 0


class WindowWriter:
    """Makes every change of a window's metrics, and drops idle windows."""

    def __init__(
        self,
        context: Context,
        timelines: Timelines,
        alerts: AlertsTable,
        history: Histories,
        lessons: LessonTable,
    ) -> None:
        self._context = context
        self._timelines = timelines
        self._alerts = alerts
        self._history = history
        self._lessons = lessons
        self.late = LateMetrics(context, timelines, history)
        self.read_settings()

    def read_settings(self) -> None:
        """Applies a new window length from now on; metrics that were dropped stay so."""
        settings = self._context.settings
        self._window_ms = settings.milliseconds("metrics.window")
        self._room = Room(
            settings.integer("metrics.max_per_window"), settings.integer("metrics.max_types")
        )
        # A pattern's window may begin before the oldest metric that can still be accepted.
        errors_ms = settings.milliseconds("alert.errors_window")
        self._retained_ms = max(RETAINED_WINDOWS * self._window_ms, self._window_ms + errors_ms)
        self._timelines.live.keep_for(self._retained_ms)

    def lack_of_room(self, batch: command_pb2.PackedBatch, content: Fitted) -> str:
        """Returns why a batch must be refused; empty if it need not."""
        key, (columns, gaps, _) = (batch.student_id, batch.app_name), content
        types = {column.metric_type for column in columns} | {gap[0] for gap in gaps}
        if not self._has_room_for_types(batch.timeline_id, key, types):
            return "too many metric types in one window"
        if not self._has_room_for_app(batch):
            return "too many apps of one student"
        if not self._has_room_for_late(batch, key, columns, gaps):
            return "too much of the past changes at once"
        return ""

    def write(self, batch: command_pb2.PackedBatch, content: Fitted) -> Counts | None:
        """Stores a batch. Returns None, and has stored none of it, if the entry has no room."""
        key, work = (batch.student_id, batch.app_name), self._context.work
        if not content.columns and not content.gaps:
            return Counts()
        if work.is_bounded and not self._catch_up(batch, key):
            return None
        content, plan = self._plan(batch, key, content)
        if not work.has_room(plan.cost_us) or (plan.leaves_some and self.late.backlog):
            return None
        return self._store(batch, key, content, plan)

    def record(
        self, classroom_id: str, events: Sequence[tuple[Key, str, int]], *, moves: bool = False
    ) -> None:
        """Adds live metrics with the value 1, each of (student, app), a type and a past time.

        A student who works in another classroom by now stays there, so such a metric only counts
        for its lesson. With `moves` it is the student's own work, which brings the student here.
        """
        self._history.begin_command()
        for key, metric_type, time_ms in events:
            offsets_ms = array("q", [time_ms - self._context.now_ms])
            columns = [DecodedColumn(metric_type, offsets_ms, array("q", [MICRO]))]
            window = self._timelines.live.windows.get(key)
            batch = command_pb2.PackedBatch(
                classroom_id=classroom_id, student_id=key[0], app_name=key[1]
            )
            if (
                (moves or window is None or window.classroom_id in ("", classroom_id))
                and (self._context.feature_level < RECORDS_LEVEL or self._has_room_for_app(batch))
                and self._timelines.has_room(LIVE, key)
                and self._has_room_for_types(LIVE, key, {metric_type})
            ):
                if self._context.work.is_bounded:
                    self._catch_up(batch, key)
                fitted, plan = self._plan(batch, key, Fitted(columns, [], 0))
                self._store(batch, key, fitted, plan)
            else:
                self._lessons.note_batch(classroom_id, key[0], columns, None)
        self._lessons.store.tidy()

    def take_back(self, classroom_id: str, key: Key, metric_type: str, time_ms: int) -> None:
        """Removes a metric that `record` has added, wherever it is kept."""
        window, is_packed = self._timelines.live.windows.get(key), True
        if window is not None:
            self._timelines.changing(window)
            if window.remove_one(metric_type, time_ms):
                is_packed = time_ms <= (window.packed_through_ms or 0)
                window.version = self._context.index
                self._context.touch(topics.classroom_metrics(LIVE, window.classroom_id))
        if is_packed:
            self._history.remove_one(key, metric_type, time_ms)
        self._lessons.take_back(classroom_id, key[0], metric_type, time_ms)

    def evict_idle(self) -> None:
        """Drops some windows and timelines that have had no batch for long."""
        now_ms = self._context.now_ms
        self._timelines.evict_idle_windows(now_ms, self._evict)
        for timeline in self._timelines.evict_idle_timelines(now_ms):
            self._alerts.end_timeline(timeline)
            self._history.drop_timeline(timeline.timeline_id)

    def _evict(self, window: StudentWindow) -> int | None:
        work = self._context.work
        if work.is_bounded and not (work.has_spare_room() and self._history.pack_through(window)):
            return None
        work.spent_us += EVICTION_US
        return self._keep_past(window)

    def _keep_past(self, window: StudentWindow) -> int:
        """Keeps what outlasts a window; returns how many metrics were packed."""
        if not window.timeline_id:
            self._lessons.usual.keep(window)
        return self._history.pack_all(window)

    def _catch_up(self, batch: command_pb2.PackedBatch, key: Key) -> bool:
        """Does what has fallen due before a batch; returns False if the entry had no room for it.

        Each of these steps stands by itself, so the batch need not follow.
        """
        timeline = self._timelines.get(batch.timeline_id)
        if timeline is None:
            return True
        if self._advance(timeline, batch.sent_at_ms) is None:
            return False
        window = timeline.windows.get(key)
        if window is None:
            return True
        if batch.classroom_id not in ("", window.classroom_id) and self._empties_windows:
            return not self.late.backlog and self._history.pack_through(window)
        return self._history.pack_due(timeline, window)

    def _plan(
        self, batch: command_pb2.PackedBatch, key: Key, content: Fitted
    ) -> tuple[Fitted, LatePlan]:
        """Returns what the window takes of a batch, how far back it reaches, and its whole cost."""
        if not self._context.work.is_bounded:
            return content, NOTHING_LATE
        timeline = self._timelines.open(batch.timeline_id, self._context.now_ms)
        base_ms = self._advance(timeline, batch.sent_at_ms) or 0
        late_ms = timeline.clock_ms - self._window_ms
        window = timeline.windows.get(key) or StudentWindow()
        cost_us = BATCH_US + (len(content.columns) + len(content.gaps)) * COLUMN_US
        cost_us += sum([len(column.values) for column in content.columns]) // METRICS_A_US
        cost_us += len(window.series)
        content = fit(window, self._room, content, base_ms, late_ms)
        past_ms = max(late_ms, window.packed_through_ms or late_ms) - base_ms
        old = [(gap[0], [base_ms + gap[1]]) for gap in content.gaps if gap[1] <= past_ms]
        old += [
            (name, sorted([base_ms + each for each in offsets_ms if each <= past_ms]))
            for name, offsets_ms, _ in content.columns
            if min(offsets_ms) <= past_ms
        ]
        if not old:
            return content, LatePlan(AT_ALL_TIMES, cost_us)
        plan = self._history.plan_late(timeline, key, old)
        return content, plan._replace(cost_us=cost_us + plan.cost_us)

    def _has_room_for_app(self, batch: command_pb2.PackedBatch) -> bool:
        timeline = self._timelines.get(batch.timeline_id)
        if timeline is None or (batch.student_id, batch.app_name) in timeline.windows:
            return True
        is_full = timeline.apps_of(batch.classroom_id, batch.student_id) >= MAX_APPS
        return not (is_full and self._context.work.is_bounded)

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
        if self._context.feature_level < HISTORY_LEVEL or self._context.work.is_bounded:
            return True
        base_ms = batch.sent_at_ms if batch.timeline_id else self._context.now_ms
        offsets_ms = [*(column.offsets_ms for column in columns), [gap[1] for gap in gaps]]
        past = self._history.get(batch.timeline_id)
        return self._history.late_work.takes(past, key, base_ms, offsets_ms)

    def _store(
        self, batch: command_pb2.PackedBatch, key: Key, content: Fitted, plan: LatePlan
    ) -> Counts:
        """Stores the metrics in the window and its past."""
        context, (columns, gaps, dropped) = self._context, content
        context.work.spent_us += plan.cost_us
        timeline = self._timelines.open(batch.timeline_id, context.now_ms)
        base_ms = self._advance(timeline, batch.sent_at_ms) or 0
        window, moved_from = self._place(timeline, key, batch.classroom_id)
        late_ms = packed_ms = timeline.clock_ms - self._window_ms
        cut_ms = timeline.clock_ms - self._retained_ms
        past = None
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
                pairs = zip(times, values, strict=True)
                old = [pair for pair in pairs if plan.after_ms < pair[0] <= past_ms]
                expired += self._history.collect(past, window, column.metric_type, old, late_ms)
                expired += _count_through(times, min(plan.kept_after_ms, late_ms))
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
            self._add_missing(past, window, base_ms, late_ms, gaps, plan)
            self._history.end_batch(past, window)
            self.late.keep_rest(window, content, base_ms, plan)
        window.late_total += late
        window.version = context.index
        self._follow_classroom(timeline, window, moved_from)
        if not batch.timeline_id:
            self._lessons.note_batch(
                window.classroom_id, key[0], columns, None if late else touched
            )
        if touched:
            self._alerts.observe(timeline, key, window, touched)
        return Counts(accepted, late, expired, dropped)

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

    def _follow_classroom(self, timeline: Timeline, window: StudentWindow, left: str) -> None:
        """Wakes the watchers, and follows a student to the classroom that the last batch named."""
        self._context.touch(topics.classroom_metrics(timeline.timeline_id, window.classroom_id))
        if left == window.classroom_id:
            return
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
        plan: LatePlan,
    ) -> None:
        """Puts missing metrics into the window and its past, by the rules of metrics."""
        for metric_type, offset_ms, count, reason in gaps:
            time_ms = base_ms + offset_ms
            late = time_ms <= late_ms
            window.omissions.note(count)
            if not late:
                window.omit(metric_type, time_ms, count, reason, late_ms)
            if time_ms > plan.after_ms:
                self._history.collect_missing(past, window, metric_type, time_ms, count, late)

    def _advance(self, timeline: Timeline, sent_at_ms: int) -> int | None:
        """Moves the timeline's clock on; returns the time that the batch's offsets relate to.

        Returns None instead if the entry has no room for all timers up to then.
        """
        if timeline.live:
            timeline.clock_ms = self._context.now_ms
            return timeline.clock_ms
        if sent_at_ms > timeline.clock_ms:
            if not self._alerts.advance_timeline(timeline, sent_at_ms):
                return None
            timeline.clock_ms = sent_at_ms
        return sent_at_ms


def _count_through(times: Sequence[int], through_ms: int) -> int:
    return sum([each <= through_ms for each in times]) if through_ms > AT_ALL_TIMES else 0
