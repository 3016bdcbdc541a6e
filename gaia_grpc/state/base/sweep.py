"""Drops items after a time, in the order in which they were added, a limited number at once."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable
from typing import Generic, TypeVar

from gaia_grpc.state.base.commands import CATCH_UP_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.timers import Timer

Item = TypeVar("Item")

STEP_MS = 1_000
"""Sweeps happen on whole seconds of log time: a timer for each item would add log entries."""

ITEMS_PER_SWEEP = 1_000

CATCH_UP_MS = 20


class Sweep(Generic[Item]):
    """A queue of items with an expiry time each, in work time.

    If a setting was shortened, a later item may expire earlier; it still waits for those before it,
    unless the table calls `shorten`.

    The time of the next sweep is state of its own and does not follow from the queue. Items may be
    dropped early, and a sweep that reached its limit continues a second later.
    """

    __slots__ = ("_context", "_drop", "_due_ms", "_items", "_kind", "_runs", "_timer")

    def __init__(self, context: Context, kind: str, drop: Callable[[Item], None]) -> None:
        self._context = context
        self._kind = kind
        self._drop = drop
        self._items: deque[Item] = deque()
        # (expire_ms, number of items): under load many expire together, and there are a million.
        self._runs: deque[tuple[int, int]] = deque()
        self._due_ms = 0
        self._timer: Timer | None = None
        context.timers.register(kind, self._drop_expired, work_time=True)

    def __len__(self) -> int:
        return len(self._items)

    def add(self, expire_ms: int, item: Item) -> None:
        """Drops `item` in the first sweep after `expire_ms`, within about a second."""
        self._append(expire_ms, item)
        if not self._due_ms:
            self._set_next()

    def _append(self, expire_ms: int, item: Item) -> None:
        runs = self._runs
        if runs and runs[-1][0] == expire_ms:
            runs[-1] = (expire_ms, runs[-1][1] + 1)
        else:
            runs.append((expire_ms, 1))
        self._items.append(item)

    @property
    def due_ms(self) -> int:
        """Work time of the next sweep; 0 if none is set."""
        return self._due_ms

    def items(self) -> list[tuple[int, Item]]:
        """Returns a copy of the queue: (expire_ms, item), the next to expire first."""
        times = (expire_ms for expire_ms, count in self._runs for _ in range(count))
        return list(zip(times, self._items, strict=True))

    def restore(self, items: Iterable[tuple[int, Item]]) -> None:
        """Adds items without setting the time of the next sweep; `set_due` does that."""
        for expire_ms, item in items:
            self._append(expire_ms, item)

    def set_due(self, due_ms: int) -> None:
        """Sets the time of the next sweep from a snapshot; 0 sets none."""
        self._due_ms = due_ms
        if due_ms:
            self._timer = self._context.timers.schedule(due_ms, self._kind, 0)

    def shorten(self, expire_ms: int) -> None:
        """Lets no item expire later than this."""
        if all(each_ms <= expire_ms for each_ms, _ in self._runs):
            return
        self._runs = deque((min(each_ms, expire_ms), count) for each_ms, count in self._runs)
        if self._timer is not None and self._due_ms > expire_ms:
            self._context.timers.cancel(self._timer)
            self._set_next()

    def first(self) -> tuple[int, Item] | None:
        """Returns (expire_ms, item) of the next item to expire, or None."""
        return (self._runs[0][0], self._items[0]) if self._items else None

    def keep(self, wanted: Callable[[Item], bool]) -> None:
        """Removes all other items without calling `drop`; the time of the next sweep stays."""
        kept = [entry for entry in self.items() if wanted(entry[1])]
        self._items.clear()
        self._runs.clear()
        self.restore(kept)

    def drop_oldest(self) -> None:
        expire_ms, count = self._runs[0]
        if count > 1:
            self._runs[0] = (expire_ms, count - 1)
        else:
            self._runs.popleft()
        self._drop(self._items.popleft())

    def _drop_expired(self, key: int | str) -> None:
        del key
        for _ in range(ITEMS_PER_SWEEP):
            if not self._runs or self._runs[0][0] > self._context.work_ms:
                break
            self.drop_oldest()
        self._set_next()

    def _set_next(self) -> None:
        self._due_ms = 0
        if not self._runs:
            return
        expire_ms = self._runs[0][0]
        now_ms, level = self._context.work_ms, self._context.feature_level
        if expire_ms <= now_ms and level >= CATCH_UP_LEVEL:
            self.set_due(now_ms + CATCH_UP_MS)
        else:
            # Later than now, so that a sweep that reached its limit continues in another apply.
            later_ms = max(expire_ms, now_ms + 1)
            self.set_due(-(-later_ms // STEP_MS) * STEP_MS)
