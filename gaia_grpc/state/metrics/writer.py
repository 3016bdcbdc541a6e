"""Puts the metrics of an admitted batch into their window, its past, the lesson and the detector.

A live metric is placed by its age: log time at apply minus (`sent_at_ms` - event time). So the
device's clock does not matter. On another timeline a metric is placed at its event time, and the
timeline's clock is the highest `sent_at_ms` accepted. Timers due by then fire before the batch.

A metric that is too late for its window (t <= window_end - window) is counted and reported in the
result. It goes into its past window (`history/`) if that is kept. A batch costs a constant for each
type of metric and a few list operations a metric, however many students there are.
"""

from array import array
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import compress
from typing import Final

from gaia_grpc.state.alerts.table import AlertsTable
from gaia_grpc.state.base import topics
from gaia_grpc.state.base.commands import (
    HISTORY_LEVEL,
    LATE_BATCH_LEVEL,
    LEADING_LEVEL,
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
from gaia_grpc.state.windows.room import Content, Room, fit
from gaia_grpc.state.windows.student_window import RETAINED_WINDOWS, StudentWindow
from gaia_grpc.state.windows.timelines import LIVE, Key, Timeline, Timelines

MAX_APPS: Final = 100
"""Windows of one student in one classroom. A teacher's visit looks at all of them."""
MAX_WINDOW_TYPES: Final = 1_000
"""Types of one student in one app. Each answer and each update of a watch holds all of them."""
SHORT_MEMORY_METRICS: Final = 100
SHORT_MEMORY_TYPES: Final = 10
"""The room of a window beyond metrics.max_window_mib. The detector's types have a reserve."""
BATCH_US: Final = 50
COLUMN_US: Final = 10
METRICS_A_US: Final = 2
EVICTION_US: Final = 50
NOTHING_LATE: Final = LatePlan(AT_ALL_TIMES, 0)


type Counts = tuple[int, int, int, int]
"""The metrics of a batch as `BatchResult` counts them: accepted, late, expired, over the limit."""


@dataclass(slots=True)
class Target:
    """The destination of a batch. It is looked up once, for all steps of that batch."""

    timeline_id: str
    key: Key
    classroom_id: str
    """As the batch names it."""
    base_ms: int
    """The time that the batch's offsets relate to."""
    timeline: Timeline | None
    window: StudentWindow | None
    """Both are None if they did not exist before the batch."""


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

    def find(self, timeline_id: str, key: Key, classroom_id: str, sent_at_ms: int) -> Target | None:
        """Returns where a batch goes; None if there is no room for its window or its timeline."""
        timeline = self._timelines.get(timeline_id)
        window = None if timeline is None else timeline.windows.get(key)
        if window is None and not self._timelines.has_room(timeline_id):
            return None
        base_ms = sent_at_ms if timeline_id else self._context.now_ms
        return Target(timeline_id, key, classroom_id, base_ms, timeline, window)

    def lack_of_room(self, target: Target, content: Content) -> str:
        """Returns why a batch must be refused; empty if it need not."""
        if not _has_room_for_types(target.window, content):
            return "too many metric types in one window"
        if not self._has_room_for_app(target):
            return "too many apps of one student"
        if not self._context.work.is_bounded and not self._has_room_for_late(target, content):
            return "too much of the past changes at once"
        return ""

    def write(self, target: Target, content: Content, *, only_whole: bool = False) -> Counts | None:
        """Stores a batch. Returns None, and has stored none of it, if the entry has no room.

        With `only_whole` it does the same if a metric is late or over a limit.
        """
        if not content.columns and not content.gaps:
            return 0, 0, 0, 0
        if self._is_from_an_earlier_class(target, content):
            cost_us = BATCH_US + len(content.columns) * COLUMN_US + content.count // METRICS_A_US
            if only_whole or not self._context.work.has_room(cost_us):
                return None
            self._context.work.spent_us += cost_us
            self._lessons.note_batch(target.classroom_id, target.key, content.columns, None)
            return 0, content.count, content.count, 0
        timeline = target.timeline
        if timeline is None:
            timeline = self._timelines.open(target.timeline_id, self._context.now_ms)
            if not self._catch_up(timeline, target):
                target.base_ms = 0  # the entry is full, and the clock has not begun
        elif not self._catch_up(timeline, target):
            return None
        content, plan, cost_us = self._plan(timeline, target, content)
        if only_whole and (plan is not NOTHING_LATE or content.dropped):
            return None
        if not self._context.work.has_room(cost_us) or (plan.leaves_some and self.late.backlog):
            return None
        self._context.work.spent_us += cost_us
        return self._store(timeline, target, content, plan)

    def _is_from_an_earlier_class(self, target: Target, content: Content) -> bool:
        """Whether a batch is too old for the window, and its student has worked elsewhere since.

        It must not move her: that would close her alerts in the present classroom.
        """
        window, named, context = target.window, target.classroom_id, self._context
        if window is None or named == window.classroom_id or not (named and window.classroom_id):
            return False
        if target.timeline_id or context.feature_level < LATE_BATCH_LEVEL:
            return False
        offsets_ms = [*(at.newest_ms for at in content.columns), *(at[1] for at in content.gaps)]
        newest_ms = target.base_ms + max(offsets_ms)
        return newest_ms <= context.now_ms - self._window_ms and any(
            each.times and each.times[-1] > newest_ms for each in window.series.values()
        )

    def record(
        self, classroom_id: str, events: Sequence[tuple[Key, str, int]], *, moves: bool = False
    ) -> None:
        """Adds live metrics with the value 1, each of (student, app), a type and a past time.

        A student who works in another classroom by now stays there, so such a metric only counts
        for its lesson. With `moves` it is the student's own work, which brings the student here.
        """
        self._history.begin_command()
        context, live = self._context, self._timelines.live
        for key, metric_type, time_ms in events:
            offsets_ms = array("q", [time_ms - context.now_ms])
            columns = [DecodedColumn(metric_type, offsets_ms, array("q", [MICRO]))]
            target, content = self.find(LIVE, key, classroom_id, 0), Content(columns, [], 1)
            if (
                target is not None
                and (moves or not target.window or target.window.classroom_id in ("", classroom_id))
                and (context.feature_level < RECORDS_LEVEL or self._has_room_for_app(target))
                and _has_room_for_types(target.window, content)
            ):
                self._catch_up(live, target)
                content, plan, cost_us = self._plan(live, target, content)
                context.work.spent_us += cost_us
                # A teacher who has ended the lesson marks the rest in an empty room.
                is_late = not moves and context.feature_level >= LEADING_LEVEL
                is_late = is_late and self._lessons.was_ended(classroom_id, time_ms)
                self._store(live, target, content, plan, observed=not is_late)
            else:
                self._lessons.note_batch(classroom_id, key, columns, None)
        self._lessons.store.tidy()

    def take_back(self, classroom_id: str, key: Key, metric_type: str, time_ms: int) -> None:
        """Removes a metric that `record` has added, wherever it is kept."""
        window, is_packed = self._timelines.live.windows.get(key), True
        if window is not None:
            self._timelines.changing(window)
            if window.remove_one(metric_type, time_ms):
                is_packed = time_ms <= (window.packed_through_ms or 0)
                window.version = self._context.index
                self._timelines.measure(window)
                self._context.touch(topics.classroom_metrics(LIVE, window.classroom_id))
        if is_packed:
            self._history.remove_one(key, metric_type, time_ms)
        self._lessons.take_back(classroom_id, key[0], metric_type, time_ms)

    def evict_idle(self) -> None:
        """Drops some windows and timelines that have had no batch for long."""
        now_ms = self._context.now_ms
        if not self._timelines.may_have_idle(now_ms):
            return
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

    def _catch_up(self, timeline: Timeline, target: Target) -> bool:
        """Moves the clock on, and does what has fallen due; returns False if the entry is full.

        Each of these steps stands by itself, so the batch need not follow.
        """
        if timeline.live:
            timeline.clock_ms = target.base_ms
        elif target.base_ms > timeline.clock_ms:
            if not self._alerts.advance_timeline(timeline, target.base_ms):
                return False
            timeline.clock_ms = target.base_ms
        window = target.window
        if window is None or not self._context.work.is_bounded:
            return True
        if target.classroom_id not in ("", window.classroom_id) and self._empties_windows:
            return not self.late.backlog and self._history.pack_through(window)
        return self._history.pack_due(timeline, window)

    def _plan(
        self, timeline: Timeline, target: Target, content: Content
    ) -> tuple[Content, LatePlan, int]:
        """Returns what the window takes of a batch, how far back it reaches, and its whole cost."""
        if not self._context.work.is_bounded:
            return content, NOTHING_LATE, 0
        base_ms, late_ms = target.base_ms, timeline.clock_ms - self._window_ms
        window = target.window or StudentWindow()
        cost_us = BATCH_US + (len(content.columns) + len(content.gaps)) * COLUMN_US
        cost_us += content.count // METRICS_A_US + len(window.series)
        room = self._room
        if self._timelines.lacks_memory():
            room = Room(SHORT_MEMORY_METRICS, min(room.types, SHORT_MEMORY_TYPES))
        content = fit(window, room, content, base_ms, late_ms)
        past_ms = max(late_ms, window.packed_through_ms or late_ms) - base_ms
        old = []
        for metric_type, offset_ms, _, _ in content.gaps:
            if offset_ms <= past_ms:
                old.append((metric_type, [base_ms + offset_ms]))
        for column in content.columns:
            if column.oldest_ms <= past_ms:
                times = [base_ms + each for each in column.offsets_ms if each <= past_ms]
                old.append((column.metric_type, sorted(times)))
        plan = self._history.plan_late(timeline, target.key, old) if old else NOTHING_LATE
        return content, plan, cost_us + plan.cost_us

    def _has_room_for_app(self, target: Target) -> bool:
        if target.timeline is None or target.window is not None:
            return True
        is_full = target.timeline.apps_of(target.classroom_id, target.key[0]) >= MAX_APPS
        return not (is_full and self._context.work.is_bounded)

    def _has_room_for_late(self, target: Target, content: Content) -> bool:
        """Whether the batch changes no more past windows than a command below level 20 may."""
        if self._context.feature_level < HISTORY_LEVEL:
            return True
        offsets_ms = [column.offsets_ms for column in content.columns]
        offsets_ms.append([gap[1] for gap in content.gaps])
        past = self._history.get(target.timeline_id)
        return self._history.late_work.takes(past, target.key, target.base_ms, offsets_ms)

    def _store(
        self,
        timeline: Timeline,
        target: Target,
        content: Content,
        plan: LatePlan,
        *,
        observed: bool = True,
    ) -> Counts:
        """Stores the metrics in the window and its past."""
        context, columns, base_ms = self._context, content.columns, target.base_ms
        count = content.count - content.dropped
        window, moved_from = self._place(timeline, target)
        late_ms = packed_ms = timeline.clock_ms - self._window_ms
        cut_ms = timeline.clock_ms - self._retained_ms
        past = None
        if context.feature_level >= HISTORY_LEVEL:
            past = self._history.begin_batch(timeline, window, count, len(columns))
            if window.packed_through_ms is not None:
                packed_ms = window.packed_through_ms
            # The detector's window has a length of its own.
            cut_ms = min(cut_ms, packed_ms, timeline.clock_ms - 2 * DETECTOR_WINDOW_MS)
        past_ms = max(late_ms, packed_ms)
        window.sweep(cut_ms, self._window_ms)
        late = expired = 0
        touched: list[tuple[str, int, int]] = []
        name_of = window.spellings.name_of
        for column in columns:
            times = [base_ms + offset_ms for offset_ms in column.offsets_ms]
            values, oldest_ms = column.values, base_ms + column.oldest_ms
            if past is not None and oldest_ms <= past_ms:
                pairs = zip(times, values, strict=True)
                old = [pair for pair in pairs if plan.after_ms < pair[0] <= past_ms]
                expired += self._history.collect(past, window, column.metric_type, old, late_ms)
                expired += _count_through(times, min(plan.kept_after_ms, late_ms))
            if oldest_ms <= late_ms:
                kept = [time_ms > late_ms for time_ms in times]
                late += kept.count(False)
                times, values = list(compress(times, kept)), array("q", compress(values, kept))
                if not times:
                    continue
                oldest_ms = min(times)
            window.add(column.metric_type, times, values, cut_ms)
            touched.append((name_of(column.metric_type), oldest_ms, base_ms + column.newest_ms))
        if past is not None:
            if content.gaps:
                self._add_missing(past, window, base_ms, late_ms, content.gaps, plan)
            self._history.end_batch(past, window)
            if plan is not NOTHING_LATE:
                self.late.keep_rest(window, content, base_ms, plan)
        window.late_total += late
        self._note_change(timeline, window, moved_from)
        if timeline.live:
            self._lessons.note_batch(
                window.classroom_id, target.key, columns, None if late else touched
            )
        if touched and observed:
            self._alerts.observe(timeline, target.key, window, touched, content.mixed_answers)
        return count - late, late, expired, content.dropped

    def _place(self, timeline: Timeline, target: Target) -> tuple[StudentWindow, str]:
        """Returns the window for a batch, and the classroom in which it was before.

        A window that moves is emptied: the next teachers must not see its metrics. They go into the
        history, which knows since when a student is in a classroom.
        """
        known, named = target.window, target.classroom_id
        moved_from = named if known is None else known.classroom_id
        if known is not None and named not in ("", moved_from) and self._empties_windows:
            self._keep_past(known)
            timeline.empty(known)
        window = self._timelines.place(timeline, target.key, named, self._context.now_ms)
        if not window.version and timeline.live:
            self._lessons.usual.give_back(window)
        return window, moved_from

    @property
    def _empties_windows(self) -> bool:
        return self._context.secure and self._context.feature_level >= RECORD_RIGHTS_LEVEL

    def _note_change(self, timeline: Timeline, window: StudentWindow, moved_from: str) -> None:
        window.version = self._context.index
        self._timelines.measure(window)
        self._follow_classroom(timeline, window, moved_from)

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


def _has_room_for_types(window: StudentWindow | None, content: Content) -> bool:
    """Whether the window would hold no more types than one answer can bring."""
    series, gaps = ((), ()) if window is None else (window.series, window.omissions.by_type)
    if len(series) + len(gaps) + len(content.columns) + len(content.gaps) <= MAX_WINDOW_TYPES:
        return True
    held = {*series, *gaps}
    types = {column.metric_type for column in content.columns} | {gap[0] for gap in content.gaps}
    return types <= held or len(held | types) <= MAX_WINDOW_TYPES


def _count_through(times: Sequence[int], through_ms: int) -> int:
    return sum([each <= through_ms for each in times]) if through_ms > AT_ALL_TIMES else 0
