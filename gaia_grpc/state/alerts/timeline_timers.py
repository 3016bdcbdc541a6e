"""Timers of alerts, on the clock of their timeline: log time, or the clock of a replay.

Live timers are timers of the state machine, which fire in the order (due, kind, key). A replayed
timeline has a heap in the same order, which runs up to a time before the clock moves there. Each
(timeline, kind, key) has at most one timer; setting it again replaces it. Timers depend only on
records and settings, so a restored peer sets the same ones.
"""

import heapq
from collections.abc import Callable

from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.timers import Timer
from gaia_grpc.state.windows.timelines import LIVE

TIMER_US = 20

type DueHandler = Callable[[str, int | str, int], None]
"""Called with the timeline, the key, and the time up to which its timers are due."""
type Place = tuple[str, int | str]
"""(kind, key)."""


class TimelineTimers:
    """The timers of all timelines."""

    __slots__ = ("_context", "_due", "_handlers", "_heaps", "_running", "_timers")

    def __init__(self, context: Context) -> None:
        self._context = context
        self._handlers: dict[str, DueHandler] = {}
        self._timers: dict[Place, Timer] = {}
        self._due: dict[str, dict[Place, int]] = {}
        self._heaps: dict[str, list[tuple[int, str, int | str]]] = {}
        self._running: tuple[str, int] | None = None

    def running_ms(self, timeline_id: str) -> int | None:
        """The time of the timer that runs on a replayed timeline, ahead of its clock."""
        if self._running is None or self._running[0] != timeline_id:
            return None
        return self._running[1]

    def register(self, kind: str, handler: DueHandler) -> None:
        """Sets the handler of a kind; all keys of a kind must have one type."""
        self._handlers[kind] = handler

        def fire(key: int | str) -> None:
            del self._timers[kind, key]
            handler(LIVE, key, self._context.now_ms)

        self._context.timers.register(kind, fire)

    def set(self, timeline_id: str, kind: str, key: int | str, due_ms: int | None) -> None:
        """Calls the kind's handler at `due_ms` instead of an earlier set time; None cancels it."""
        place = (kind, key)
        if timeline_id == LIVE:
            timer = self._timers.get(place)
            if timer is not None:
                if timer[0] == due_ms:
                    return
                self._context.timers.cancel(timer)
                del self._timers[place]
            if due_ms is not None:
                self._timers[place] = self._context.timers.schedule(due_ms, kind, key)
            return
        due = self._due.get(timeline_id)
        if due_ms is None:
            if due is not None:
                due.pop(place, None)
            return
        if due is None:
            due = self._due[timeline_id] = {}
        if due.get(place) != due_ms:
            due[place] = due_ms
            heapq.heappush(self._heaps.setdefault(timeline_id, []), (due_ms, kind, key))

    def run(self, timeline_id: str, through_ms: int) -> bool:
        """Fires the timers of a replayed timeline that are due up to a time, in order.

        Returns False if the entry has no room for all of them.
        """
        heap = self._heaps.get(timeline_id)
        if not heap:
            return True
        due = self._due[timeline_id]
        while heap and heap[0][0] <= through_ms:
            due_ms, kind, key = heap[0]
            is_set = due.get((kind, key)) == due_ms
            # Only now: a restored peer has no cancelled timers.
            if is_set and not self._context.work.has_room():
                break
            heapq.heappop(heap)
            if is_set:
                del due[kind, key]
                self._running = (timeline_id, due_ms)
                self._context.work.spent_us += TIMER_US
                self._handlers[kind](timeline_id, key, due_ms)
        self._running = None
        return not heap or heap[0][0] > through_ms

    def forget_timeline(self, timeline_id: str) -> None:
        """Drops all timers of a replayed timeline."""
        self._due.pop(timeline_id, None)
        self._heaps.pop(timeline_id, None)
