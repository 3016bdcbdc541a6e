"""Past windows: packed some time after they close, corrected by late metrics, kept for hours.

A window closes one window length after its end. From then on every metric for it is late. The
student's next batch packs its metrics out of the rolling window. Each student has a time of its own
for that, within a quarter of a window: so 100,000 windows that close at one instant stall no peer.
One command packs little more than it brings. No reader sees when a window was packed: a query
computes the missing ones from the same metrics.

Every metric is counted in exactly one place. Up to `packed_through_ms` of the student's window the
records hold all metrics. After that time the series holds those that were in time, and the records
hold late ones. Metrics older than all that is kept are only counted, by the caller.

Nothing here is called below feature level 3.
"""

from binascii import crc32
from bisect import bisect_left, bisect_right
from collections.abc import Callable, Collection, Iterator, Sequence
from itertools import chain
from typing import Final, NamedTuple

from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.snapshot import Section
from gaia_grpc.state.base.snapshot_copies import Copies
from gaia_grpc.state.detector.channels import PLACES_OF
from gaia_grpc.state.history import snapshot as history_snapshot
from gaia_grpc.state.history.codec import PastWindow
from gaia_grpc.state.history.detector_inputs import STEP_MS
from gaia_grpc.state.history.store import (
    AT_ALL_TIMES,
    KeyHistory,
    LateWork,
    Retention,
    TimelineHistory,
)
from gaia_grpc.state.history.unpacked import next_unpacked_ms, unpacked_windows
from gaia_grpc.state.windows.series import Series
from gaia_grpc.state.windows.spellings import name_of
from gaia_grpc.state.windows.student_window import StudentWindow
from gaia_grpc.state.windows.timelines import LIVE, Key, Timeline, Timelines

PACKED_A_COMMAND: Final = 8_192
"""Metrics that one command may pack, below feature level 20. Each batch adds twice its own metrics
and the cost of its types, so that in the end everything is packed."""
OVERDRAWN: Final = 32_768
"""More metrics for a student far behind. After an outage all are, and may share a command."""
TYPE_COST: Final = 200
"""Packing a type of a window costs as much as this many metrics, however few it has."""
MAX_LATE_TYPES: Final = 1_000
"""A past window with this many types takes late data of no other type."""
MOST_WINDOWS_BEHIND: Final = 4
SPREAD: Final = 4
"""Students are packed over a window's length divided by this, each at its own time."""
VISIT_EVERY_MS: Final = 600_000
VISITS_A_SWEEP: Final = 32
TYPES_A_SWEEP: Final = 20_000
"""Types that one sweep looks at; the student who reaches the limit is the last one."""
SWEEP_STEP_MS: Final = 10_000
SWEEP_AGAIN_MS: Final = 50
SWEEP: Final = "history_sweep"
MIB: Final = 1 << 20
FOREVER: Final = 1 << 62
RECORD_US: Final = 80
TYPE_US: Final = 30
STEP_US: Final = 3
"""Costs of writing a past window, each of its types, and each step of the detector's inputs."""
LATE_US: Final = 20_000
"""Work on past windows in one step of a batch: 30 of them with five types each."""


class LatePlan(NamedTuple):
    """The past windows that a batch will change."""

    after_ms: int
    """Metrics up to here go into none of them."""
    cost_us: int
    kept_after_ms: int = AT_ALL_TIMES
    """Those of them that are later than this are not expired, and wait for another entry."""

    @property
    def leaves_some(self) -> bool:
        return self.kept_after_ms < self.after_ms


class Histories:
    """The past windows of all timelines."""

    def __init__(self, context: Context, timelines: Timelines) -> None:
        self._context = context
        self._clocks = timelines
        self._copies = Copies[KeyHistory](KeyHistory.copy, history_snapshot.encode_history)
        self._timelines: dict[str, TimelineHistory] = {}
        self._replayed_bytes = 0
        self._budget = 0
        self.late_work = LateWork()
        self._changes: dict[int, PastWindow] = {}
        self._loading: KeyHistory | None = None
        self.retention = Retention(0, {}, timelines.spellings)
        self.window_ms = 0
        self.read_settings()
        context.timers.register(SWEEP, self._sweep)

    def read_settings(self) -> None:
        """Reads how long and how much is kept, and how long a window is."""
        settings = self._context.settings
        self.window_ms = settings.milliseconds("metrics.window")
        self.retention = Retention(
            settings.milliseconds("metrics.history_retention"),
            settings.retentions("metrics.type_retention"),
            self._clocks.spellings,
            self._context.calendar,
            self.window_ms,
        )
        self._max_bytes = settings.integer("metrics.max_history_mib") * MIB
        self._max_types = settings.integer("metrics.max_types")

    def size_bytes(self) -> int:
        """Returns the bytes of the live past or of the replayed ones, whichever are more."""
        live = self._timelines.get(LIVE)
        return max(0 if live is None else live.bytes, self._replayed_bytes)

    def get(self, timeline_id: str) -> TimelineHistory | None:
        """The past of a timeline; None if it has none."""
        return self._timelines.get(timeline_id)

    # --- batches

    def begin_command(self) -> None:
        """Starts a command that may bring metrics, with full budgets."""
        self._budget = PACKED_A_COMMAND
        self.late_work.begin_command()

    def begin_batch(
        self, timeline: Timeline, window: StudentWindow, metric_count: int, type_count: int
    ) -> TimelineHistory:
        """Starts a batch for this window; packs closed windows if it is this student's turn."""
        past = self._advanced(timeline)
        self._budget += 2 * metric_count + TYPE_COST * type_count
        if window.packed_through_ms is None:
            # The series is empty, or its metrics came before there was a history.
            window.packed_through_ms = past.closed_ms
        elif not self._context.work.is_bounded and self._has_turn(past, window, timeline.clock_ms):
            self._pack_closed(past, window)
        return past

    def _advanced(self, timeline: Timeline) -> TimelineHistory:
        past = self._timelines.get(timeline.timeline_id)
        if past is None:
            past = self._timelines[timeline.timeline_id] = TimelineHistory(timeline.timeline_id)
        past.advance(timeline.clock_ms, self.window_ms)
        return past

    def pack_due(self, timeline: Timeline, window: StudentWindow) -> bool:
        """Packs closed windows if it is the student's turn; returns False if the entry is full."""
        past = self._advanced(timeline)
        if not self._has_turn(past, window, timeline.clock_ms):
            return True
        if not self.pack_through(window, past.closed_ms):
            return False
        self._clocks.changing(window)
        self._end_packing(past, window)
        return True

    def pack_through(self, window: StudentWindow, through_ms: int = FOREVER) -> bool:
        """Packs one past window after the other; returns False if the entry has no room for all."""
        past, work = self._timelines.get(window.timeline_id), self._context.work
        while past is not None and window.packed_through_ms is not None:
            from_ms = max(window.packed_through_ms, past.floor_ms)
            next_ms = next_unpacked_ms(window, from_ms)
            if next_ms is None or next_ms > through_ms:
                break
            end_ms = min(past.grid.bounds(next_ms)[1], through_ms)
            ranges = [series.range(from_ms, end_ms) for series in window.series.values()]
            cost_us = sum([last - first for first, last in ranges]) // 2
            cost_us += self._record_us(past, window.key, end_ms, window.series)
            if not work.has_room(cost_us):
                return False
            work.spent_us += cost_us
            self._clocks.changing(window)
            self._pack(past, window, end_ms)
            window.packed_through_ms = end_ms
        return True

    def _record_us(
        self, past: TimelineHistory, key: Key, end_ms: int, new_types: Collection[str]
    ) -> int:
        """The cost of adding types to a past window, which is read and packed anew."""
        history = past.keys.get(key)
        at = history.find(end_ms) if history is not None else None
        known = history.types[at] if history is not None and at is not None else ()
        types = {*known, *new_types}  # for counting only
        inputs = sum([name_of(metric_type) in PLACES_OF for metric_type in types])
        steps = min(inputs, len(PLACES_OF)) * (self.window_ms // STEP_MS)
        return RECORD_US + (len(known) + len(new_types)) * TYPE_US + steps * STEP_US

    def plan_late(
        self, timeline: Timeline, key: Key, times_by_type: Sequence[tuple[str, Sequence[int]]]
    ) -> LatePlan:
        """Chooses the newest past windows that one step may change, from its ascending times."""
        past, cost_us = self._advanced(timeline), 0
        metrics_us = sum([len(times) for _, times in times_by_type])
        oldest_ms = timeline.clock_ms - self.retention.longest_ms
        through_ms = FOREVER
        while True:
            newest = [
                (times[at - 1], metric_type)
                for metric_type, times in times_by_type
                if (at := bisect_right(times, through_ms))
            ]
            if not newest:
                return LatePlan(AT_ALL_TIMES, cost_us + metrics_us)
            start_ms, end_ms = past.grid.bounds(max(newest)[0])
            types = [metric_type for time_ms, metric_type in newest if time_ms > start_ms]
            own_us = self._record_us(past, key, end_ms, types) + len(times_by_type)
            if end_ms + past.spared_ms(end_ms, self.retention) <= oldest_ms:
                return LatePlan(end_ms, cost_us + metrics_us, end_ms)
            if cost_us and cost_us + own_us > LATE_US:
                gone_ms = past.grid.bounds(oldest_ms + 1)[0]
                is_spared = past.spared_ms(gone_ms, self.retention) > 0
                return LatePlan(
                    end_ms, cost_us + metrics_us, AT_ALL_TIMES if is_spared else gone_ms
                )
            cost_us += own_us
            through_ms = start_ms

    def _has_turn(self, past: TimelineHistory, window: StudentWindow, clock_ms: int) -> bool:
        """Whether the student's own time has come, or one more whole window has passed."""
        packed_ms = window.packed_through_ms
        if packed_ms is None or packed_ms >= past.closed_ms:
            return False
        if packed_ms < past.closed_ms - self.window_ms:
            return True
        spread_ms = max(1, self.window_ms // SPREAD)
        own_ms = crc32("\n".join(window.key).encode()) % spread_ms
        return clock_ms - self.window_ms - past.closed_ms >= own_ms

    def _pack_closed(self, past: TimelineHistory, window: StudentWindow) -> None:
        packed_ms = window.packed_through_ms
        if packed_ms is None:
            return
        count = 0
        for series in window.series.values():
            first, last = series.range(packed_ms, past.closed_ms)
            if first < last:
                count += last - first + TYPE_COST
        # Metrics can't be cut off before they are packed, so a student far behind goes first.
        overdue = past.closed_ms - packed_ms > MOST_WINDOWS_BEHIND * self.window_ms
        left = self._budget + (OVERDRAWN if overdue else 0)
        if count > left and self._budget < PACKED_A_COMMAND:
            return
        self._budget -= count
        self._pack(past, window, past.closed_ms)
        self._end_packing(past, window)

    def _end_packing(self, past: TimelineHistory, window: StudentWindow) -> None:
        window.packed_through_ms = past.closed_ms
        history = past.keys.get(window.key)
        if history is not None:
            self._visit(past, history)
        self._keep_within_bounds(past)

    def _pack(self, past: TimelineHistory, window: StudentWindow, through_ms: int) -> int:
        """Packs the metrics up to a time into records; returns how many there were."""
        count = 0
        for found in unpacked_windows(past, window, through_ms):
            count += sum([figures.count for figures in found.figures.values()])
            past.trim(found, self._clock_ms(past), self.retention)
            if found.figures:
                self._store(past, window, found)
        return count

    def collect(
        self,
        past: TimelineHistory,
        window: StudentWindow,
        metric_type: str,
        metrics: Sequence[tuple[int, int]],
        late_ms: int,
    ) -> int:
        """Collects (time, value) pairs of this batch for past windows; `end_batch` stores them.

        Returns how many of those up to `late_ms` no past window keeps.
        """
        series = Series()
        for time_ms, value in sorted(metrics):
            series.times.append(time_ms)
            series.values.append(value)
        name = window.spellings.name_of(metric_type)
        at = expired = 0
        while at < len(series.times):
            time_ms = series.times[at]
            start_ms, end_ms = past.grid.bounds(time_ms)
            last = bisect_right(series.times, end_ms, at)
            if self._keeps(past, window, metric_type, time_ms, end_ms):
                change = self._change(start_ms, end_ms)
                change.add_series(metric_type, name, series, at, last, ranked=False)
            else:
                expired += bisect_right(series.times, late_ms, at, last) - at
            at = last
        return expired

    def collect_missing(
        self,
        past: TimelineHistory,
        window: StudentWindow,
        metric_type: str,
        time_ms: int,
        count: int,
        late: bool,
    ) -> None:
        """Collects missing metrics of this batch, if they are late or their time is packed.

        Otherwise the rolling window has them, and they are packed with it.
        """
        packed_ms = window.packed_through_ms
        if not late and packed_ms is not None and time_ms > packed_ms:
            return
        start_ms, end_ms = past.grid.bounds(time_ms)
        if self._keeps(past, window, metric_type, time_ms, end_ms):
            self._change(start_ms, end_ms).get_figures(metric_type).omitted += count

    def _keeps(
        self,
        past: TimelineHistory,
        window: StudentWindow,
        metric_type: str,
        time_ms: int,
        end_ms: int,
    ) -> bool:
        """Whether a past window takes late data: it is kept, and has room for the type."""
        clock_ms = self._clock_ms(past)
        if time_ms <= past.floor_ms or past.expired(metric_type, end_ms, clock_ms, self.retention):
            return False
        change = self._changes.get(end_ms)
        noted = change.figures if change is not None else {}
        history = past.keys.get(window.key)
        at = history.find(end_ms) if history is not None else None
        known = history.types[at] if history is not None and at is not None else ()
        most = self._max_types if self._context.work.is_bounded else MAX_LATE_TYPES
        return len(known) + len(noted) < most or metric_type in noted or metric_type in known

    def _change(self, start_ms: int, end_ms: int) -> PastWindow:
        change = self._changes.get(end_ms)
        if change is None:
            change = self._changes[end_ms] = PastWindow(start_ms, end_ms)
        return change

    def end_batch(self, past: TimelineHistory, window: StudentWindow) -> None:
        """Stores the collected changes; each changed window gets one more revision."""
        if not self._changes:
            return
        for end_ms in sorted(self._changes):
            change = self._changes[end_ms]
            change.revision = 1
            self._store(past, window, change)
        self._changes.clear()
        self._keep_within_bounds(past)

    def _store(self, past: TimelineHistory, window: StudentWindow, found: PastWindow) -> None:
        """Adds a window to the record with the same end."""
        history = past.keys.get(window.key)
        if history is None:
            history = past.keys[window.key] = KeyHistory(past.timeline_id, window.key)
            self._copies.added(history)
            history.visited_ms = self._context.now_ms
            if past.timeline_id == LIVE and not past.sweep_due_ms:
                self._set_sweep(past, self._context.now_ms + VISIT_EVERY_MS)
        else:
            self._copies.changing(history)
        history.enter(window.classroom_id, window.since_ms, noted=self._context.secure)
        at = history.find(found.end_ms)
        if at is not None:
            known = history.read(at)
            known.add(found)
            known.revision += found.revision
            found = known
        before = past.bytes
        past.put(history, found)
        self._count(past, before)

    def remove_one(self, key: Key, metric_type: str, time_ms: int) -> None:
        """Removes a live right or wrong answer from its packed window, if that has it."""
        past = self._timelines.get(LIVE)
        history = past.keys.get(key) if past is not None else None
        at = bisect_left(history.ends_ms, time_ms) if history is not None else 0
        if past is None or history is None or at == len(history.ends_ms):
            return
        self._context.work.spent_us += self._record_us(past, key, history.ends_ms[at], ())
        found = history.read(at)
        if found.remove_one(metric_type, time_ms):
            self._copies.changing(history)
            found.revision += 1
            past.put(history, found)

    # --- eviction and expiry

    def pack_all(self, window: StudentWindow) -> int:
        """Packs all metrics of a window that is about to be dropped; returns how many."""
        past = self._timelines.get(window.timeline_id)
        if past is None or window.packed_through_ms is None:
            return 0
        newest = [each.times[-1] for each in window.series.values()]
        gap_ms = window.omissions.newest_ms()
        if gap_ms is not None:
            newest.append(gap_ms)
        return self._pack(past, window, max(newest)) if newest else 0

    def drop_timeline(self, timeline_id: str) -> None:
        past = self._timelines.pop(timeline_id, None)
        if past is not None:
            self._replayed_bytes -= past.bytes

    def apps_of(self, student_id: str) -> list[tuple[str, str]]:
        """Returns timeline and app of each packed history of a student, in no order."""
        pasts = self._timelines.values()
        own = [each for at in pasts for each in at.keys.values() if self._is_of(each, student_id)]
        return [(each.timeline_id, each.key[1]) for each in own]

    def _is_of(self, history: KeyHistory, student_id: str) -> bool:
        """Whether it is the student's, and the call reaches it."""
        return history.key[0] == student_id and self._context.sees(history.classroom_id, student_id)

    def forget_student(self, student_id: str) -> int:
        """Drops a student's records on every timeline; returns how many there were."""
        return self._forget(lambda history: self._is_of(history, student_id))

    def forget_classrooms(self, classroom_ids: Collection[str]) -> int:
        """Drops the records of students who were last in these classrooms; returns how many."""
        return self._forget(lambda history: history.classroom_id in classroom_ids)

    def _forget(self, selects: Callable[[KeyHistory], bool]) -> int:
        count = 0
        for past in self._timelines.values():
            for history in list(filter(selects, past.keys.values())):
                before = past.bytes
                count += past.forget(history)
                self._count(past, before)
        return count

    def _count(self, past: TimelineHistory, before: int) -> None:
        if past.timeline_id != LIVE:
            self._replayed_bytes += past.bytes - before

    def _keep_within_bounds(self, past: TimelineHistory) -> None:
        """Drops the oldest windows of the timeline that grew, until memory is within its limit."""
        live = past.timeline_id == LIVE
        while (past.bytes if live else self._replayed_bytes) > self._max_bytes:
            before = past.bytes
            if not past.drop_oldest():
                break
            self._count(past, before)

    def _visit(self, past: TimelineHistory, history: KeyHistory) -> int:
        """Drops a student's expired windows and moves the student behind all others.

        Returns how many types it looked at.
        """
        self._copies.changing(history)
        before = past.bytes
        looked_at = past.expire(history, self._clock_ms(past), self.retention)
        self._context.work.spent_us += looked_at
        history.visited_ms = self._context.now_ms
        if history.ends_ms:
            past.keys.move_to_end(history.key)
        else:
            del past.keys[history.key]
        self._count(past, before)
        return looked_at

    def _clock_ms(self, past: TimelineHistory) -> int:
        """Log time, or the clock of a timeline that is not live."""
        timeline = self._clocks.get(past.timeline_id)
        return self._context.now_ms if timeline is None or timeline.live else timeline.clock_ms

    def _sweep(self, key: int | str) -> None:
        """Looks at live students without recent metrics, some at a time."""
        del key
        past = self._timelines[LIVE]
        now_ms = self._context.now_ms
        past.sweep_due_ms = 0
        left = TYPES_A_SWEEP
        for _ in range(VISITS_A_SWEEP):
            if not past.keys:
                return
            if left <= 0 or not self._context.work.has_room():
                break
            history = next(iter(past.keys.values()))
            if history.visited_ms + VISIT_EVERY_MS > now_ms:
                due_ms = history.visited_ms + VISIT_EVERY_MS
                self._set_sweep(past, -(-due_ms // SWEEP_STEP_MS) * SWEEP_STEP_MS)
                return
            left -= self._visit(past, history)
        if past.keys:
            self._set_sweep(past, now_ms + SWEEP_AGAIN_MS)

    def _set_sweep(self, past: TimelineHistory, due_ms: int) -> None:
        past.sweep_due_ms = due_ms
        self._context.timers.schedule(due_ms, SWEEP, 0)

    # --- snapshots

    def sections(self) -> tuple[Section, Section]:
        """The timelines, then their students, each in stored order."""
        return (
            Section("history_timeline", self._freeze_timelines, self._load_timeline),
            Section(
                "history",
                self._freeze_histories,
                self._load_history,
                thaw=self._copies.thaw,
                loaded=self._loaded,
            ),
        )

    def _freeze_timelines(self) -> Iterator[bytes]:
        return iter([history_snapshot.encode_timeline(past) for past in self._timelines.values()])

    def _freeze_histories(self) -> Iterator[bytes]:
        return self._copies.freeze(
            chain.from_iterable(past.keys.values() for past in self._timelines.values())
        )

    def _load_timeline(self, data: bytes) -> None:
        past = history_snapshot.decode_timeline(data)
        if past.timeline_id in self._timelines:
            raise ValueError(f"the past of the timeline {past.timeline_id} is there twice")
        self._timelines[past.timeline_id] = past

    def _load_history(self, data: bytes) -> None:
        history = history_snapshot.decode_history(data, self._loading)
        if history is self._loading:
            return
        past = self._timelines.get(history.timeline_id)
        if past is None or history.key in past.keys:
            raise ValueError(f"the past of {history.key} is there twice, or has no timeline")
        self._loading = past.keys[history.key] = history

    def _loaded(self) -> None:
        self._loading = None
        self.read_settings()
        for past in self._timelines.values():
            for history in past.keys.values():
                past.load(history)
            if past.timeline_id != LIVE:
                self._replayed_bytes += past.bytes
            elif past.sweep_due_ms:
                self._set_sweep(past, past.sweep_due_ms)
