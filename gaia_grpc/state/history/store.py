"""The packed past windows of one timeline, by student and app.

Records of one student in one app are sorted by their ends, in three columns: end, types, bytes. A
record shares its types with the one before if they are equal, so it costs little beyond its bytes.

`keys` is sorted by the last look at each student (`visited_ms`), the oldest first. So expired
records are dropped from the front, some at a time. The order is part of the state.

Memory is counted by the end of the windows (`bytes_by_end`). If it exceeds its limit, all windows
of the earliest end are dropped at once for every student: `floor_ms` rises to that end. From then
on no answer includes them. Their bytes are freed at the next look at their student.
"""

import heapq
from array import array
from bisect import bisect_left
from collections import OrderedDict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from gaia_grpc.state.base.calendar import Calendar
from gaia_grpc.state.history import codec as history_codec
from gaia_grpc.state.history.codec import PastWindow
from gaia_grpc.state.windows.spellings import Spellings
from gaia_grpc.state.windows.timelines import LIVE, Key

MAX_CHANGES: Final = 32
"""Changes of the window length that are remembered."""
AT_ALL_TIMES: Final = -(1 << 62)
RECORD_BYTES: Final = 96
TYPE_BYTES: Final = 8
"""Rough cost of a record, and of each of its types, beside their bytes."""
TYPES_A_COMMAND: Final = 10_000
"""Types of packed records that a command may write anew, some 40 ms; one batch may exceed it."""


class Grid:
    """Cuts time into past windows at multiples of `metrics.window`, without gaps.

    If the setting changes, the current window ends at the clock's time, and the next one ends at
    the next multiple of the new length. So every time belongs to exactly one window.

    `window_ms[n]` holds from `from_ms[n]` on; the first one holds for all earlier times too.
    """

    __slots__ = ("from_ms", "window_ms")

    def __init__(self, from_ms: Sequence[int] = (), window_ms: Sequence[int] = ()) -> None:
        self.from_ms = list(from_ms)
        self.window_ms = list(window_ms)

    def use(self, window_ms: int, clock_ms: int) -> int | None:
        """Sets the length of windows from the clock's time on.

        If too many changes are known, drops the oldest; returns the time up to which it mattered.
        """
        if not self.window_ms:
            self.from_ms, self.window_ms = [AT_ALL_TIMES], [window_ms]
        elif self.from_ms[-1] >= clock_ms:
            self.window_ms[-1] = window_ms
        else:
            self.from_ms.append(clock_ms)
            self.window_ms.append(window_ms)
            if len(self.from_ms) > MAX_CHANGES:
                del self.from_ms[0], self.window_ms[0]
                return self.from_ms[0]
        return None

    @property
    def newest_ms(self) -> int:
        """The current length; 0 before the first one is set."""
        return self.window_ms[-1] if self.window_ms else 0

    def bounds(self, time_ms: int) -> tuple[int, int]:
        """(start, end) of the window that holds a time: start < time <= end."""
        at = len(self.from_ms) - 1
        while at > 0 and self.from_ms[at] >= time_ms:
            at -= 1
        length_ms = self.window_ms[at]
        start_ms = (time_ms - 1) // length_ms * length_ms
        end_ms = start_ms + length_ms
        if at + 1 < len(self.from_ms):
            end_ms = min(end_ms, self.from_ms[at + 1])
        if self.from_ms[at] < time_ms:
            start_ms = max(start_ms, self.from_ms[at])
        return start_ms, end_ms


@dataclass(frozen=True, slots=True)
class Retention:
    """How long past windows keep each metric type, in milliseconds."""

    default_ms: int
    by_type: Mapping[str, int]
    spellings: Spellings
    calendar: Calendar = field(default_factory=Calendar)
    window_ms: int = 0

    def of(self, metric_type: str) -> int:
        """How long one type is kept after the end of a window."""
        return self.by_type.get(metric_type, self.default_ms)

    @property
    def shortest_ms(self) -> int:
        """The shortest time that any type is kept."""
        return min([self.default_ms, *self.by_type.values()])

    @property
    def longest_ms(self) -> int:
        """The longest time that any type is kept."""
        return max([self.default_ms, *self.by_type.values()])


class KeyHistory:
    """The past windows of one student in one app."""

    __slots__ = (
        "classroom_id", "ends_ms", "key", "packed", "since_ms", "snapshot", "timeline_id",
        "types", "visited_ms",
    )  # fmt: skip

    def __init__(self, timeline_id: str, key: Key) -> None:
        self.timeline_id = timeline_id
        self.key = key
        self.snapshot = 0
        self.classroom_id = ""
        self.since_ms = 0
        """Windows that end later were measured in this classroom."""
        self.visited_ms = 0
        """Log time of the last look for expired records."""
        self.ends_ms = array("q")
        self.types: list[tuple[str, ...]] = []
        self.packed: list[bytes] = []

    def copy(self) -> KeyHistory:
        copied = KeyHistory(self.timeline_id, self.key)
        copied.classroom_id = self.classroom_id
        copied.since_ms = self.since_ms
        copied.visited_ms = self.visited_ms
        copied.ends_ms = self.ends_ms[:]
        copied.types = self.types[:]
        copied.packed = self.packed[:]
        return copied

    def enter(self, classroom_id: str, since_ms: int, *, noted: bool) -> None:
        """Sets the student's classroom; `noted` keeps since when."""
        if noted:
            self.since_ms = self.since_in(classroom_id, since_ms)
        self.classroom_id = classroom_id

    def since_in(self, classroom_id: str, since_ms: int) -> int:
        """Returns the end of the last window that was not measured in this classroom."""
        moved = self.classroom_id != classroom_id and len(self.ends_ms) > 0
        return max(self.since_ms, since_ms, self.ends_ms[-1] if moved else 0)

    def find(self, end_ms: int) -> int | None:
        """Position of the record with this end."""
        at = bisect_left(self.ends_ms, end_ms)
        return at if at < len(self.ends_ms) and self.ends_ms[at] == end_ms else None

    def read(self, at: int) -> PastWindow:
        """Unpacks the record at a position."""
        return history_codec.decode(self.packed[at], self.types[at], self.ends_ms[at])

    def cost(self, at: int) -> int:
        """Bytes that a record counts for."""
        names = sum([len(name) + TYPE_BYTES for name in self.types[at]])
        return RECORD_BYTES + len(self.packed[at]) + names

    def share_types(self, at: int, types: tuple[str, ...]) -> tuple[str, ...]:
        """The types of a neighbouring record if they are equal, so that both share one object."""
        for neighbour in (at - 1, at):
            if 0 <= neighbour < len(self.types) and self.types[neighbour] == types:
                return self.types[neighbour]
        return types


class TimelineHistory:
    """The past windows of one timeline."""

    __slots__ = (
        "_ends", "_open_until_ms", "bytes", "bytes_by_end", "closed_ms", "floor_ms", "grid", "keys",
        "sweep_due_ms", "timeline_id",
    )  # fmt: skip

    def __init__(self, timeline_id: str) -> None:
        self.timeline_id = timeline_id
        self.grid = Grid()
        self.floor_ms = AT_ALL_TIMES
        self.sweep_due_ms = 0
        self.keys: OrderedDict[Key, KeyHistory] = OrderedDict()
        self.bytes = 0
        """Bytes of the windows that end after `floor_ms`."""
        self.bytes_by_end: dict[int, int] = {}
        self._ends: list[int] = []
        self.closed_ms = AT_ALL_TIMES
        """Windows that end here or before are closed, as of the last `advance`."""
        self._open_until_ms = AT_ALL_TIMES

    def advance(self, clock_ms: int, window_ms: int) -> None:
        """Moves the clock on, with the current window length, and updates `closed_ms`."""
        if window_ms != self.grid.newest_ms:
            floor_ms = self.grid.use(window_ms, clock_ms)
            if floor_ms is not None:
                self.raise_floor(floor_ms)
            self._open_until_ms = AT_ALL_TIMES
        late_ms = clock_ms - window_ms
        if late_ms >= self._open_until_ms or self._open_until_ms == AT_ALL_TIMES:
            self.closed_ms, self._open_until_ms = self.grid.bounds(late_ms + 1)

    # --- records

    def put(self, history: KeyHistory, window: PastWindow) -> None:
        """Stores a window under its end; replaces the record with that end."""
        types = window.types()
        at = bisect_left(history.ends_ms, window.end_ms)
        before = 0
        if at < len(history.ends_ms) and history.ends_ms[at] == window.end_ms:
            before = history.cost(at)
            history.types[at] = history.share_types(at, types)
            history.packed[at] = history_codec.encode(window)
        else:
            history.types.insert(at, history.share_types(at, types))
            history.ends_ms.insert(at, window.end_ms)
            history.packed.insert(at, history_codec.encode(window))
        self._count(window.end_ms, history.cost(at) - before)

    def remove(self, history: KeyHistory, at: int) -> None:
        """Drops the record at a position."""
        self._count(history.ends_ms[at], -history.cost(at))
        del history.ends_ms[at], history.types[at], history.packed[at]

    def forget(self, history: KeyHistory) -> int:
        """Drops a student's windows in one app; returns how many records there were."""
        count = len(history.ends_ms)
        for at in range(count):
            self._count(history.ends_ms[at], -history.cost(at))
        del self.keys[history.key]
        return count

    def load(self, history: KeyHistory) -> None:
        """Counts the memory of records from a snapshot."""
        for at in range(len(history.ends_ms)):
            self._count(history.ends_ms[at], history.cost(at))

    def _count(self, end_ms: int, change: int) -> None:
        if end_ms <= self.floor_ms:
            return
        known = self.bytes_by_end.get(end_ms)
        if known is None:
            heapq.heappush(self._ends, end_ms)
            known = 0
        self.bytes += change
        if known + change:
            self.bytes_by_end[end_ms] = known + change
            return
        self.bytes_by_end.pop(end_ms, None)
        while self._ends and self._ends[0] not in self.bytes_by_end:
            heapq.heappop(self._ends)

    def drop_oldest(self) -> bool:
        """Drops all windows of the earliest end; False if there are none."""
        if not self._ends:
            return False
        self.raise_floor(self._ends[0])
        return True

    def raise_floor(self, floor_ms: int) -> None:
        """Drops all windows that end at `floor_ms` or before."""
        self.floor_ms = max(self.floor_ms, floor_ms)
        while self._ends and self._ends[0] <= self.floor_ms:
            self.bytes -= self.bytes_by_end.pop(heapq.heappop(self._ends), 0)
        while self._ends and self._ends[0] not in self.bytes_by_end:
            heapq.heappop(self._ends)

    # --- expiry

    def expired(self, metric_type: str, end_ms: int, clock_ms: int, retention: Retention) -> bool:
        """Whether a type is no longer kept in the window with this end."""
        kept_ms = retention.of(metric_type) + self.spared_ms(end_ms, retention)
        return end_ms <= self.floor_ms or end_ms + kept_ms <= clock_ms

    def spared_ms(self, end_ms: int, retention: Retention) -> int:
        """How much longer the window with this end is kept, because of skips of log time."""
        if retention.calendar.gaps and self.timeline_id == LIVE:
            return retention.calendar.spared_ms(end_ms - retention.window_ms)
        return 0

    def trim(self, window: PastWindow, clock_ms: int, retention: Retention) -> None:
        """Removes expired types from a window."""
        end_ms = window.end_ms
        for metric_type in window.types():
            if self.expired(metric_type, end_ms, clock_ms, retention):
                window.drop(metric_type, retention.spellings.name_of(metric_type))

    def expire(self, history: KeyHistory, clock_ms: int, retention: Retention) -> int:
        """Drops expired types and records of one student in one app.

        The caller has called `Copies.changing`, so that a snapshot keeps its copy. Returns how many
        types it looked at.
        """
        through_ms = max(self.floor_ms, clock_ms - retention.shortest_ms)
        at = looked_at = 0
        while at < len(history.ends_ms) and history.ends_ms[at] <= through_ms:
            end_ms = history.ends_ms[at]
            looked_at += len(history.types[at])
            gone = [
                name
                for name in history.types[at]
                if self.expired(name, end_ms, clock_ms, retention)
            ]
            if len(gone) == len(history.types[at]):
                self.remove(history, at)
                continue
            if gone:
                window = history.read(at)
                self.trim(window, clock_ms, retention)
                self.put(history, window)
            at += 1
        return looked_at


class LateWork:
    """Limits how many packed records one command may write anew, below feature level 20.

    A late metric changes a packed record, which is read and packed again with all of its types. So
    it may cost a thousand times as much as one in time: for example, one metric in each of 96 past
    windows with 1,000 types each. An entry can't be interrupted while it is applied, so the command
    has a limit. A batch beyond it is refused, and its sender repeats it with a later command.
    """

    def __init__(self) -> None:
        self._left = TYPES_A_COMMAND

    def begin_command(self) -> None:
        """Resets the limit for the next command."""
        self._left = TYPES_A_COMMAND

    def takes(
        self,
        past: TimelineHistory | None,
        key: Key,
        base_ms: int,
        offsets_ms: Iterable[Iterable[int]],
    ) -> bool:
        """Whether there is room for a batch with metrics at these times; if so, reserves it."""
        types = _types(past, key, base_ms, offsets_ms) if past is not None else 0
        if types and types > self._left and self._left < TYPES_A_COMMAND:
            return False
        self._left -= types
        return True


def _types(
    past: TimelineHistory, key: Key, base_ms: int, offsets_ms: Iterable[Iterable[int]]
) -> int:
    """Types of the packed records that a batch would change."""
    history = past.keys.get(key)
    if history is None or not history.ends_ms:
        return 0
    newest_ms = history.ends_ms[-1] - base_ms
    ends_ms = {
        past.grid.bounds(base_ms + offset_ms)[1]
        for column in offsets_ms
        for offset_ms in column
        if offset_ms <= newest_ms
    }
    found = [history.find(end_ms) for end_ms in ends_ms]
    return sum([len(history.types[at]) for at in found if at is not None])
