"""Timers in log time: one heap for all tables.

Timers fire only when AdvanceTime is applied, ordered by (due, kind, key). That order follows from
the records alone, so a restored peer can set its timers again from its records.

A kind of timer may be set in work time (calendar.py), which stands still when log time skips.
"""

from __future__ import annotations

import heapq
from collections.abc import Callable
from typing import Final, TypeAlias

from gaia_grpc.state.base.calendar import Calendar

Timer: TypeAlias = tuple[int, str, int | str, int]
"""A handle: (due_ms, kind, key, serial). The serial tells a new timer from a cancelled one."""

TimerHandler: TypeAlias = Callable[[int | str], None]
"""Gets the key. It must check its record again: the record decides whether something is due."""

COMPACT_AT_LEAST = 256
TIMERS_PER_CANCEL: Final = 8
"""Timers examined in a step of a compaction: a million at once would take 250 ms."""


class Timers:
    """A heap with lazy deletion. Each (kind, key) should have at most one live timer.

    If more than half of the timers are cancelled, the live ones move to a second heap, a few with
    each further cancellation. They are taken from the end of the first heap, which stays a heap
    that way.
    """

    __slots__ = (
        "_calendar", "_cancelled", "_handlers", "_heap", "_in_work_time", "_moved", "_moving",
        "_serial", "_spent",
    )  # fmt: skip

    def __init__(self, calendar: Calendar | None = None) -> None:
        self._calendar = calendar or Calendar()
        self._in_work_time: set[str] = set()  # for lookups only
        self._heap: list[Timer] = []
        self._moved: list[Timer] = []
        self._moving = False
        self._cancelled: set[int] = set()  # for lookups only: a set has no order
        self._handlers: dict[str, TimerHandler] = {}
        self._serial = 0
        self._spent = 0

    def __len__(self) -> int:
        return len(self._heap) + len(self._moved) - len(self._cancelled)

    def register(self, kind: str, handler: TimerHandler, *, work_time: bool = False) -> None:
        """Sets the handler of a kind of timer; once for each kind, when the tables are built."""
        if kind in self._handlers:
            raise ValueError(f"two handlers for timers of the kind {kind}")
        self._handlers[kind] = handler
        if work_time:
            self._in_work_time.add(kind)

    def schedule(self, due_ms: int, kind: str, key: int | str) -> Timer:
        """Fires `kind`'s handler with `key` in the first AdvanceTime at or after `due_ms`.

        All keys of a kind have one type.
        """
        if kind in self._in_work_time:
            due_ms += self._calendar.paused_ms
        self._serial += 1
        timer = (due_ms, kind, key, self._serial)
        heapq.heappush(self._moved if self._moving else self._heap, timer)
        return timer

    def cancel(self, timer: Timer) -> None:
        """Cancels a timer that has not fired."""
        self._cancelled.add(timer[3])
        # Claims end long before their timers are due. Without compaction the heap would hold the
        # timers of ten minutes.
        if self._moving:
            self._move()
        elif len(self._cancelled) > COMPACT_AT_LEAST:
            self._moving = len(self._cancelled) * 2 > len(self._heap)

    def pause(self, length_ms: int) -> None:
        """Lets work time stand still for this long. Handles stay valid, but keep their old time."""
        self._calendar.paused_ms += length_ms
        pausing = self._in_work_time
        self._heap = [
            (due_ms + length_ms if kind in pausing else due_ms, kind, key, serial)
            for due_ms, kind, key, serial in (*self._heap, *self._moved)
            if serial not in self._cancelled
        ]
        heapq.heapify(self._heap)
        self._moved, self._moving = [], False
        self._cancelled.clear()

    def live(self) -> list[tuple[int, str, int | str]]:
        """Returns (due_ms, kind, key) of all timers, in the order in which they fire."""
        entries = (*self._heap, *self._moved)
        return sorted(entry[:3] for entry in entries if entry[3] not in self._cancelled)

    def next_due_ms(self) -> int | None:
        """Returns the earliest due time, or None if no timer is set."""
        heap = self._first_heap()
        return heap[0][0] if heap else None

    def spend(self, timers: int) -> None:
        """Lets the current timer count for `timers` more, since its handler has more to do."""
        self._spent += timers

    def fire_due(self, now_ms: int, limit: int, has_room: Callable[[], bool] = lambda: True) -> int:
        """Fires up to `limit` due timers while there is room; returns how many. The rest stay due.

        Timers that a handler adds with `spend` count towards the limit.
        """
        fired = 0
        self._spent = 0
        while fired + self._spent < limit and has_room():
            heap = self._first_heap()
            if not heap or heap[0][0] > now_ms:
                break
            timer = heapq.heappop(heap)
            self._handlers[timer[1]](timer[2])
            fired += 1
        return fired

    def _move(self) -> None:
        heap = self._heap
        for _ in range(min(TIMERS_PER_CANCEL, len(heap))):
            timer = heap.pop()
            if timer[3] in self._cancelled:
                self._cancelled.discard(timer[3])
            else:
                heapq.heappush(self._moved, timer)
        if not heap:
            self._heap, self._moved, self._moving = self._moved, heap, False

    def _first_heap(self) -> list[Timer]:
        """Returns the heap with the earliest timer on top, or an empty one."""
        heap, moved = self._heap, self._moved
        self._drop_cancelled(heap)
        if not moved:
            return heap
        self._drop_cancelled(moved)
        return moved if moved and (not heap or moved[0] < heap[0]) else heap

    def _drop_cancelled(self, heap: list[Timer]) -> None:
        while heap and heap[0][3] in self._cancelled:
            self._cancelled.discard(heapq.heappop(heap)[3])
