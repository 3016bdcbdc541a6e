"""All windows: one timeline for live metrics and one for each recording or simulation.

A timeline has a clock and the windows of its students. For every classroom it keeps a sorted list
of them, so a classroom's page costs the same however many other students there are. The live clock
is log time. Another timeline's clock is the highest `sent_at_ms` accepted, never extrapolated.

Bounds: windows, timelines, and the log time without a batch for both, oldest first. The heap of the
timelines holds lower bounds of their due times. One that is too low is put back when it comes to
the top. So the records alone decide what is dropped.
"""

import heapq
from bisect import bisect_left, bisect_right, insort
from collections.abc import Callable, Collection, Iterator
from itertools import chain, islice, takewhile
from typing import Final

from gaia.command.v1 import metrics_record_pb2

from gaia_grpc.state.base.calendar import Gap
from gaia_grpc.state.base.commands import MEMORY_LEVEL, PROBATION_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.idle_order import IdleOrder
from gaia_grpc.state.base.snapshot import Section
from gaia_grpc.state.base.snapshot_copies import Copies
from gaia_grpc.state.base.work import Work
from gaia_grpc.state.windows.codec import add_piece, decode_window, encode_window
from gaia_grpc.state.windows.spellings import Spellings
from gaia_grpc.state.windows.student_window import StudentWindow

LIVE: Final = ""
"""The id of the timeline of live metrics."""
MAX_WINDOWS: Final = 1_000_000
MAX_TIMELINES: Final = 1_000
OVERDRAFT: Final = 1.25
WINDOW_IDLE_MS: Final = 900_000
"""Log time without a batch after which a live window is dropped; it is long empty by then."""
TIMELINE_IDLE_MS: Final = 3_600_000
EVICTED_AT_ONCE: Final = 64
TIMELINES_EVICTED_AT_ONCE: Final = 4
METRICS_EVICTED_AT_ONCE: Final = 8_192
"""Metrics packed in one round of evictions; the window that reaches the limit is its last one."""

type Key = tuple[str, str]
"""(student_id, app_name)."""
type Evicting = Callable[[StudentWindow], int | None]
"""Called before a window is dropped; returns how many metrics were packed for it, or None if it
must stay for a later entry."""


class Timeline:
    """The windows of one timeline, by student and app."""

    __slots__ = (
        "_copies",
        "_idle",
        "_idle_ms",
        "_spellings",
        "_work",
        "classrooms",
        "clock_ms",
        "live",
        "timeline_id",
        "touched_ms",
        "windows",
    )  # fmt: skip

    def __init__(
        self, timeline_id: str, copies: Copies[StudentWindow], spellings: Spellings, work: Work
    ) -> None:
        self.timeline_id = timeline_id
        self.live = timeline_id == LIVE
        """Whether its clock is log time."""
        self._copies = copies
        self._spellings = spellings
        self._work = work
        self._idle_ms = WINDOW_IDLE_MS
        self.clock_ms = 0
        self.touched_ms = 0
        """Log time of the last batch."""
        self.windows: dict[Key, StudentWindow] = {}
        self.classrooms: dict[str, list[Key]] = {}
        self._idle: IdleOrder[Key] = IdleOrder()
        """Only of live windows."""

    def place(self, key: Key, classroom_id: str, now_ms: int) -> StudentWindow:
        """The window of a student in an app, in the classroom named; creates it if needed.

        A batch that names no classroom leaves the window where it is. The caller may change the
        window until the command is done: a snapshot in progress has its copy.
        """
        if self.live:
            self._idle.use(key, now_ms)
        window = self.windows.get(key)
        if window is None:
            window = self.windows[key] = self._new_window(key)
            self._copies.added(window)
            window.classroom_id = classroom_id
            insort(self.classrooms.setdefault(classroom_id, []), key)
            window.touched_ms = self.touched_ms = now_ms
            return window
        self._copies.changing(window)
        if classroom_id and classroom_id != window.classroom_id:
            self._leave_classroom(key, window)
            window.classroom_id = classroom_id
            insort(self.classrooms.setdefault(classroom_id, []), key)
        window.touched_ms = self.touched_ms = now_ms
        return window

    def _new_window(self, key: Key) -> StudentWindow:
        return StudentWindow(self.timeline_id, key, self._spellings, self._work)

    def empty(self, window: StudentWindow) -> None:
        """Replaces a window by one without metrics; a snapshot in progress keeps the old one."""
        fresh = self._new_window(window.key)
        fresh.classroom_id, fresh.size_bytes = window.classroom_id, window.size_bytes
        self._copies.added(fresh)
        self.windows[window.key] = fresh

    def keep_for(self, retained_ms: int) -> None:
        """Keeps windows for at least this long after their last batch: queries may need them."""
        self._idle_ms = max(retained_ms, WINDOW_IDLE_MS)

    def rebuild(self) -> None:
        """Builds the indexes once the windows are loaded."""
        for key in sorted(self.windows):
            self.classrooms.setdefault(self.windows[key].classroom_id, []).append(key)
        if self.live:
            self._idle = IdleOrder((each.touched_ms, key) for key, each in self.windows.items())

    def keys_after(self, classroom_id: str, after: Key) -> Iterator[Key]:
        """Yields the keys of a classroom after a key, in order."""
        keys = self.classrooms.get(classroom_id, [])
        for at in range(bisect_right(keys, after), len(keys)):
            yield keys[at]

    def apps_of(self, classroom_id: str, student_id: str) -> int:
        """Counts the windows of a student in a classroom."""
        return len(self._places_of(classroom_id, student_id))

    def windows_in(self, classroom_id: str, student_id: str) -> list[StudentWindow]:
        """Returns the windows of a student in a classroom, by app."""
        keys = self.classrooms.get(classroom_id, [])
        return [self.windows[keys[at]] for at in self._places_of(classroom_id, student_id)]

    def _places_of(self, classroom_id: str, student_id: str) -> range:
        keys = self.classrooms.get(classroom_id, [])
        first = bisect_left(keys, (student_id, ""))
        return range(first, bisect_left(keys, (f"{student_id}\0", ""), first))

    def has_idle(self, now_ms: int) -> bool:
        """Whether a live window has had no batch for too long."""
        return self._idle.has_idle(now_ms - self._idle_ms)

    def evict_idle(self, now_ms: int, evicting: Evicting) -> list[StudentWindow]:
        """Drops up to 64 live windows without a recent batch, the longest idle first."""
        evicted: list[StudentWindow] = []
        left = METRICS_EVICTED_AT_ONCE
        for key in islice(self._idle.idle(now_ms - self._idle_ms), EVICTED_AT_ONCE):
            if left <= 0 or (packed := evicting(self.windows[key])) is None:
                break
            left -= packed
            evicted.append(self._drop(key))
        return evicted

    def forget_student(
        self, student_id: str, sees: Callable[[str, str], bool]
    ) -> list[StudentWindow]:
        """Drops the windows of a student."""
        forgotten: list[StudentWindow] = []
        for classroom_id, keys in list(self.classrooms.items()):
            if not sees(classroom_id, student_id):
                continue
            # This sorts before each of the student's keys, and after all smaller ids.
            first = last = bisect_left(keys, (student_id, ""))
            while last < len(keys) and keys[last][0] == student_id:
                last += 1
            for key in keys[first:last]:
                forgotten.append(self._drop(key))
        return forgotten

    def forget_classroom(self, classroom_id: str) -> list[StudentWindow]:
        """Drops the windows of a classroom that has some."""
        return [self._drop(key) for key in self.classrooms[classroom_id][:]]

    def _drop(self, key: Key) -> StudentWindow:
        window = self.windows.pop(key)
        self._leave_classroom(key, window)
        self._idle.remove(key)
        return window

    def _leave_classroom(self, key: Key, window: StudentWindow) -> None:
        keys = self.classrooms[window.classroom_id]
        del keys[bisect_left(keys, key)]
        if not keys:
            del self.classrooms[window.classroom_id]


class Timelines:
    """All timelines; the live one is always there."""

    __slots__ = (
        "_context", "_copies", "_due", "_gaps", "_loading", "_timelines", "live", "size_bytes",
        "spellings", "window_count",
    )  # fmt: skip

    def __init__(self, context: Context) -> None:
        self._context = context
        self._gaps: list[Gap] = []
        """The gaps by which `_due` was put off."""
        self.spellings = Spellings(lambda: context.feature_level)
        self._copies: Copies[StudentWindow] = Copies(StudentWindow.copy, encode_window)
        self._loading: StudentWindow | None = None
        self.live = Timeline(LIVE, self._copies, self.spellings, context.work)
        self._timelines: dict[str, Timeline] = {LIVE: self.live}
        self._due: list[tuple[int, str]] = []
        self.window_count = 0
        self.size_bytes = 0

    def get(self, timeline_id: str) -> Timeline | None:
        """The timeline; None if it is unknown."""
        return self._timelines.get(timeline_id)

    def windows_of(self, student_id: str) -> list[StudentWindow]:
        """Returns the windows of a student on every timeline, sorted."""
        found = [
            timeline.windows[key]
            for timeline in self._timelines.values()
            for classroom_id in timeline.classrooms
            for key in takewhile(
                lambda key: key[0] == student_id,
                timeline.keys_after(classroom_id, (student_id, "")),
            )
        ]
        return sorted(found, key=lambda window: (window.timeline_id, window.key))

    def has_room(self, timeline_id: str) -> bool:
        """Whether one more window on this timeline would stay within the limits."""
        may_open = timeline_id in self._timelines or len(self._timelines) <= MAX_TIMELINES
        # Students who arrive while memory is short must still be able to ask for help.
        return may_open and self.window_count < MAX_WINDOWS and not self.lacks_memory(OVERDRAFT)

    def lacks_memory(self, factor: float = 1) -> bool:
        """Whether the windows use more than this multiple of their bound."""
        context = self._context
        bound = context.settings.integer("metrics.max_window_mib") << 20
        return self.size_bytes > factor * bound and context.feature_level >= MEMORY_LEVEL

    def measure(self, window: StudentWindow) -> None:
        """Must be called after a window has changed."""
        before, window.size_bytes = window.size_bytes, window.measure()
        self.size_bytes += window.size_bytes - before

    def _count_out(self, windows: Collection[StudentWindow]) -> None:
        self.window_count -= len(windows)
        self.size_bytes -= sum([window.size_bytes for window in windows])

    def open(self, timeline_id: str, now_ms: int) -> Timeline:
        """The timeline; creates it if needed."""
        timeline = self._timelines.get(timeline_id)
        if timeline is None:
            timeline = Timeline(timeline_id, self._copies, self.spellings, self._context.work)
            timeline.touched_ms = now_ms
            self._timelines[timeline_id] = timeline
            heapq.heappush(self._due, (now_ms + TIMELINE_IDLE_MS, timeline_id))
        return timeline

    def place(self, timeline: Timeline, key: Key, classroom_id: str, now_ms: int) -> StudentWindow:
        """Calls `Timeline.place` and counts a new window."""
        before = len(timeline.windows)
        window = timeline.place(key, classroom_id, now_ms)
        self.window_count += len(timeline.windows) - before
        return window

    def changing(self, window: StudentWindow) -> None:
        """Must be called before a window changes, unless `place` has returned it."""
        self._copies.changing(window)

    def may_have_idle(self, now_ms: int) -> bool:
        """Whether a window may be idle, or there is a timeline that could be, or a new gap."""
        has_new_gaps = self._gaps != self._context.calendar.gaps
        return bool(self._due) or has_new_gaps or self.live.has_idle(now_ms)

    def evict_idle_windows(self, now_ms: int, evicting: Evicting) -> list[Key]:
        """Drops idle live windows; returns their keys."""
        evicted = self.live.evict_idle(now_ms, evicting)
        self._count_out(evicted)
        return [window.key for window in evicted]

    def evict_idle_timelines(self, now_ms: int) -> list[Timeline]:
        """Drops up to 4 timelines that had no batch for an hour, the longest idle first."""
        evicted: list[Timeline] = []
        calendar, is_old = self._context.calendar, self._context.feature_level < PROBATION_LEVEL
        if not is_old and self._gaps != calendar.gaps:
            self._gaps = calendar.gaps[:]
            self._set_due()
        while len(evicted) < TIMELINES_EVICTED_AT_ONCE and self._due and self._due[0][0] <= now_ms:
            bound_ms, timeline_id = self._due[0]
            timeline = self._timelines[timeline_id]
            due_ms = timeline.touched_ms + TIMELINE_IDLE_MS
            due_ms += calendar.spared_ms(timeline.touched_ms, lasting=is_old)
            if not is_old:  # a later batch may be due sooner than this one, by joined gaps
                due_ms = min(due_ms, now_ms + TIMELINE_IDLE_MS)
            if due_ms > bound_ms:
                heapq.heapreplace(self._due, (due_ms, timeline_id))
                continue
            heapq.heappop(self._due)
            del self._timelines[timeline_id]
            self._count_out(timeline.windows.values())
            evicted.append(timeline)
        return evicted

    def forget_student(self, student_id: str) -> list[StudentWindow]:
        """Drops the windows of a student on every timeline; returns them in a fixed order.

        It takes one bisection for each classroom of each timeline, however many windows there are.
        """
        forgotten: list[StudentWindow] = []
        for timeline in self._timelines.values():
            forgotten += timeline.forget_student(student_id, self._context.sees)
        self._count_out(forgotten)
        # A restored peer has its classrooms in another order.
        return sorted(forgotten, key=lambda window: (window.timeline_id, window.key))

    def forget_classrooms(self, classroom_ids: Collection[str]) -> list[StudentWindow]:
        """Drops the windows of classrooms on every timeline; returns them in a fixed order."""
        forgotten: list[StudentWindow] = []
        for timeline in self._timelines.values():
            for classroom_id in sorted(timeline.classrooms.keys() & classroom_ids):
                forgotten += timeline.forget_classroom(classroom_id)
        self._count_out(forgotten)
        return forgotten

    # --- snapshots

    def sections(self, read_settings: Callable[[], None]) -> tuple[Section, Section]:
        """The timelines, then the windows of each, both in the order in which they were created.

        `read_settings` calls `keep_for`, which a restored table needs too.
        """
        return (
            Section("timeline", self._freeze_timelines, self._load_timeline, loaded=read_settings),
            Section(
                "window",
                self._freeze_windows,
                self._load_window,
                thaw=self._copies.thaw,
                loaded=self._loaded,
            ),
        )

    def _freeze_timelines(self) -> Iterator[bytes]:
        # Encoded at once: there are a thousand at most, and each batch moves a clock.
        stored = [
            metrics_record_pb2.TimelineRecord(
                timeline_id=timeline.timeline_id,
                clock_ms=timeline.clock_ms,
                touched_ms=timeline.touched_ms,
            )
            for timeline in self._timelines.values()
        ]
        return (record.SerializeToString(deterministic=True) for record in stored)

    def _freeze_windows(self) -> Iterator[bytes]:
        return self._copies.freeze(
            chain.from_iterable(timeline.windows.values() for timeline in self._timelines.values())
        )

    def _load_timeline(self, data: bytes) -> None:
        stored = metrics_record_pb2.TimelineRecord.FromString(data)
        timeline = self.live
        if stored.timeline_id != LIVE:
            if stored.timeline_id in self._timelines:
                raise ValueError(f"the timeline {stored.timeline_id} is there twice")
            timeline = Timeline(
                stored.timeline_id, self._copies, self.spellings, self._context.work
            )
            self._timelines[stored.timeline_id] = timeline
        timeline.clock_ms = stored.clock_ms
        timeline.touched_ms = stored.touched_ms

    def _load_window(self, data: bytes) -> None:
        stored = metrics_record_pb2.WindowRecord.FromString(data)
        if stored.further_piece:
            if self._loading is None:
                raise ValueError("a piece of no window")
            add_piece(self._loading, stored)
            return
        window = decode_window(stored)
        window.spellings, window.work = self.spellings, self._context.work
        timeline = self._timelines.get(window.timeline_id)
        if timeline is None or window.key in timeline.windows:
            raise ValueError(f"the window {window.key} is there twice, or has no timeline")
        self._loading = timeline.windows[window.key] = window
        self.window_count += 1

    def _loaded(self) -> None:
        self._loading = None
        for timeline in self._timelines.values():
            timeline.rebuild()
            for window in timeline.windows.values():
                self.measure(window)
        self._set_due()

    def _set_due(self) -> None:
        self._due = sorted(
            (timeline.touched_ms + TIMELINE_IDLE_MS, timeline.timeline_id)
            for timeline in self._timelines.values()
            if not timeline.live
        )
