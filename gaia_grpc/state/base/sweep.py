"""Drops items after a time, in the order in which they were added, a limited number at once."""

from array import array
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from itertools import chain, islice, starmap

from gaia_grpc.state.base.commands import CATCH_UP_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.timers import Timer

STEP_MS = 1_000
"""Sweeps happen on whole seconds of log time: a timer for each item would add log entries."""

ITEMS_PER_SWEEP = 1_000

CATCH_UP_MS = 20

BLOCK_ITEMS = 512


class _Queue[Item]:
    """Items with their expiry times, in blocks that only grow: a snapshot need not copy them."""

    __slots__ = ("_blocks", "_last", "_start", "length")

    def __init__(self) -> None:
        self._last: tuple[array[int], list[Item]] = (array("q"), [])
        self._blocks = deque([self._last])
        """All but the last are full, and the last never is."""
        self._start = 0
        """The place of the first item in the first block."""
        self.length = 0

    def append(self, expire_ms: int, item: Item) -> None:
        times, items = self._last
        times.append(expire_ms)
        items.append(item)
        self.length += 1
        if len(items) == BLOCK_ITEMS:
            self._last = (array("q"), [])
            self._blocks.append(self._last)

    def first(self) -> tuple[int, Item]:
        times, items = self._blocks[0]
        return times[self._start], items[self._start]

    def pop(self) -> tuple[int, Item]:
        """Removes the first item, and returns it with its time."""
        entry = self.first()
        self.length -= 1
        self._start += 1
        if self._start == BLOCK_ITEMS:
            self._blocks.popleft()
            self._start = 0
        elif self._start > self.length and len(self._blocks) == 1:
            # A quiet queue would keep its removed items for months, until the block is full.
            times, items = self._last
            self._last = self._blocks[0] = (times[self._start :], items[self._start :])
            self._start = 0
        return entry

    def frozen(self) -> Iterator[tuple[int, Item]]:
        """Returns (expire_ms, item) of the present items, even if the queue changes meanwhile."""
        entries = chain.from_iterable(starmap(zip, list(self._blocks)))
        return islice(entries, self._start, self._start + self.length)

    def shorten(self, expire_ms: int) -> None:
        """Replaces each block that has a later time."""
        self._blocks = deque(
            (array("q", [min(each_ms, expire_ms) for each_ms in times]), items)
            if max(times, default=0) > expire_ms
            else (times, items)
            for times, items in self._blocks
        )
        self._last = self._blocks[-1]

    def latest_ms(self) -> int:
        """Returns the latest expiry time; 0 if the queue is empty."""
        times = chain.from_iterable(times for times, _ in self._blocks)
        return max(islice(times, self._start, None), default=0)


class Sweep[Item]:
    """A queue of items with an expiry time each, in work time.

    If a setting was shortened, a later item may expire earlier; it still waits for those before it,
    unless the table calls `shorten`.

    The time of the next sweep is state of its own and does not follow from the queue. Items may be
    dropped early, and a sweep that reached its limit continues a second later.

    A check removes unwanted items in steps. It moves the others from `_back`, which also takes new
    items, to the end of `_front`. Without a check, both are the same queue.
    """

    __slots__ = (
        "_back",
        "_context",
        "_drop",
        "_due_ms",
        "_front",
        "_kind",
        "_timer",
        "is_checking",
    )

    def __init__(self, context: Context, kind: str, drop: Callable[[Item], None]) -> None:
        self._context = context
        self._kind = kind
        self._drop = drop
        self._front = self._back = _Queue[Item]()
        self.is_checking = False
        self._due_ms = 0
        self._timer: Timer | None = None
        context.timers.register(kind, self._drop_expired, work_time=True)

    def __len__(self) -> int:
        return self._back.length + (self._front.length if self.is_checking else 0)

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
        return (self._front, self._back) if self.is_checking else (self._back,)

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
        if all(queue.latest_ms() <= expire_ms for queue in self._queues()):
            return
        for queue in self._queues():
            queue.shorten(expire_ms)
        if self._timer is not None and self._due_ms > expire_ms:
            self._context.timers.cancel(self._timer)
            self._set_next()

    def first(self) -> tuple[int, Item] | None:
        """Returns (expire_ms, item) of the next item to expire, or None."""
        queue = self._front if self._front.length else self._back
        return queue.first() if queue.length else None

    def drop_oldest(self) -> None:
        _, item = self._front.pop() if self._front.length else self._take_unchecked()
        self._drop(item)

    # --- checks

    @property
    def unchecked(self) -> int:
        """The number of items that the running check has still to examine; 0 without a check."""
        return self._back.length if self.is_checking else 0

    def begin_check(self, checked: int = 0) -> None:
        """Begins a check of all items but the first `checked`. None may be running."""
        if checked < self._back.length:
            self._front, self.is_checking = _Queue(), True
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
        if not self._back.length:
            self._back, self.is_checking = self._front, False
        return entry

    # --- the timer

    def _drop_expired(self, key: int | str) -> None:
        del key
        now_ms = self._context.work_ms
        for _ in range(ITEMS_PER_SWEEP):
            if (first := self.first()) is None or first[0] > now_ms:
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
