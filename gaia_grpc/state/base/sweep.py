"""Drops items after a time, in the order in which they were added, a limited number at once."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable, Iterator
from itertools import chain, repeat, starmap
from typing import Generic, TypeVar

from gaia_grpc.state.base.commands import CATCH_UP_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.timers import Timer

Item = TypeVar("Item")

STEP_MS = 1_000
"""Sweeps happen on whole seconds of log time: a timer for each item would add log entries."""

ITEMS_PER_SWEEP = 1_000

CATCH_UP_MS = 20


class _Queue(Generic[Item]):
    """Items with their expiry times."""

    __slots__ = ("items", "runs")

    def __init__(self) -> None:
        self.items: deque[Item] = deque()
        # (expire_ms, number of items): under load many expire together, and there are a million.
        self.runs: deque[tuple[int, int]] = deque()

    def append(self, expire_ms: int, item: Item) -> None:
        runs = self.runs
        if runs and runs[-1][0] == expire_ms:
            runs[-1] = (expire_ms, runs[-1][1] + 1)
        else:
            runs.append((expire_ms, 1))
        self.items.append(item)

    def pop(self) -> tuple[int, Item]:
        """Removes the first item, and returns it with its time."""
        expire_ms, count = self.runs[0]
        if count > 1:
            self.runs[0] = (expire_ms, count - 1)
        else:
            self.runs.popleft()
        return expire_ms, self.items.popleft()

    def frozen(self) -> Iterator[tuple[int, Item]]:
        """Returns (expire_ms, item) of the present items, even if the queue changes meanwhile."""
        times = chain.from_iterable(starmap(repeat, list(self.runs)))
        return zip(times, list(self.items), strict=True)


class Sweep(Generic[Item]):
    """A queue of items with an expiry time each, in work time.

    If a setting was shortened, a later item may expire earlier; it still waits for those before it,
    unless the table calls `shorten`.

    The time of the next sweep is state of its own and does not follow from the queue. Items may be
    dropped early, and a sweep that reached its limit continues a second later.

    A check removes unwanted items in steps. It moves the others from `_back`, which also takes new
    items, to the end of `_front`. Without a check, both are the same queue.
    """

    __slots__ = ("_back", "_context", "_drop", "_due_ms", "_front", "_kind", "_timer")

    def __init__(self, context: Context, kind: str, drop: Callable[[Item], None]) -> None:
        self._context = context
        self._kind = kind
        self._drop = drop
        self._front = self._back = _Queue[Item]()
        self._due_ms = 0
        self._timer: Timer | None = None
        context.timers.register(kind, self._drop_expired, work_time=True)

    def __len__(self) -> int:
        return len(self._front.items) + self.unchecked

    def add(self, expire_ms: int, item: Item) -> None:
        """Drops `item` in the first sweep after `expire_ms`, within about a second."""
        self._back.append(expire_ms, item)
        if not self._due_ms:
            self._set_next()

    @property
    def due_ms(self) -> int:
        """Work time of the next sweep; 0 if none is set."""
        return self._due_ms

    def items(self) -> Iterator[tuple[int, Item]]:
        """Returns the queue as it is now: (expire_ms, item), the next to expire first."""
        return chain(*[queue.frozen() for queue in self._queues()])

    def _queues(self) -> tuple[_Queue[Item], ...]:
        return (self._front,) if self._front is self._back else (self._front, self._back)

    def restore(self, items: Iterable[tuple[int, Item]]) -> None:
        """Adds items without setting the time of the next sweep; `set_due` does that."""
        for expire_ms, item in items:
            self._back.append(expire_ms, item)

    def set_due(self, due_ms: int) -> None:
        """Sets the time of the next sweep from a snapshot; 0 sets none."""
        self._due_ms = due_ms
        if due_ms:
            self._timer = self._context.timers.schedule(due_ms, self._kind, 0)

    def shorten(self, expire_ms: int) -> None:
        """Lets no item expire later than this."""
        if all(each_ms <= expire_ms for queue in self._queues() for each_ms, _ in queue.runs):
            return
        for queue in self._queues():
            queue.runs = deque((min(each_ms, expire_ms), count) for each_ms, count in queue.runs)
        if self._timer is not None and self._due_ms > expire_ms:
            self._context.timers.cancel(self._timer)
            self._set_next()

    def first(self) -> tuple[int, Item] | None:
        """Returns (expire_ms, item) of the next item to expire, or None."""
        queue = self._front if self._front.items else self._back
        return (queue.runs[0][0], queue.items[0]) if queue.items else None

    def drop_oldest(self) -> None:
        _, item = self._front.pop() if self._front.items else self._take_unchecked()
        self._drop(item)

    # --- checks

    @property
    def unchecked(self) -> int:
        """The number of items that the running check has still to examine; 0 without a check."""
        return 0 if self._front is self._back else len(self._back.items)

    def begin_check(self, checked: int = 0) -> None:
        """Begins a check of all items but the first `checked`. None may be running."""
        if checked < len(self._back.items):
            self._front = _Queue()
            self.check(checked, lambda _: True)

    def check(self, count: int, wanted: Callable[[Item], bool]) -> None:
        """Examines the next items, and removes unwanted ones without calling `drop`.

        The time of the next sweep stays.
        """
        keep = self._front.append
        for _ in range(min(count, self.unchecked)):
            expire_ms, item = self._take_unchecked()
            if wanted(item):
                keep(expire_ms, item)

    def _take_unchecked(self) -> tuple[int, Item]:
        entry = self._back.pop()
        if not self._back.items:
            self._back = self._front
        return entry

    # --- the timer

    def _drop_expired(self, key: int | str) -> None:
        del key
        now_ms = self._context.work_ms
        for _ in range(ITEMS_PER_SWEEP):
            runs = self._front.runs or self._back.runs
            if not runs or runs[0][0] > now_ms:
                break
            self.drop_oldest()
        self._set_next()

    def _set_next(self) -> None:
        self._due_ms = 0
        if (first := self.first()) is None:
            return
        expire_ms = first[0]
        now_ms, level = self._context.work_ms, self._context.feature_level
        if expire_ms <= now_ms and level >= CATCH_UP_LEVEL:
            self.set_due(now_ms + CATCH_UP_MS)
        else:
            # Later than now, so that a sweep that reached its limit continues in another apply.
            later_ms = max(expire_ms, now_ms + 1)
            self.set_due(-(-later_ms // STEP_MS) * STEP_MS)
