"""Counts the work of one log entry, so that no entry keeps a peer busy for long (level 20).

Tables name the cost of their steps in microseconds of a slow core. These are estimates that follow
from the command and the state alone, never from a cache, so all peers stop at the same place. An
entry with many items stops when its work is done. The rest comes with a later entry: its proposer
sends batches and calls again, timers stay due, and a `Backlog` keeps the effects of a command.
"""

from collections import deque
from collections.abc import Callable, Collection, Iterable
from typing import Final

from gaia.command.v1 import snapshot_pb2

from gaia_grpc.state.base.commands import SHARES_LEVEL
from gaia_grpc.state.base.snapshot import Part, list_section
lazy from gaia_grpc.state.base.timers import Timers

ENTRY_US: Final = 25_000
FRESH_US: Final = 3_000
"""An entry that has done less takes a step of any cost, so that every step is taken at last."""
AT_ONCE_MS: Final = 1
"""A log time that is always over."""

Item = tuple[str, ...]


class Work:
    """The work of the current entry."""

    __slots__ = ("backlogs", "is_bounded", "spent_us")

    def __init__(self) -> None:
        self.is_bounded = False
        """Whether the cluster's feature level has the bounds."""
        self.spent_us = 0
        self.backlogs: dict[str, Backlog] = {}

    def finish_backlogs(self) -> None:
        """Carries out all effects that wait, however long that takes."""
        while waiting := [each for _, each in sorted(self.backlogs.items()) if each]:
            self.spent_us = 0
            waiting[0].add(())

    def begin(self, feature_level: int) -> None:
        """Starts an entry."""
        self.is_bounded = feature_level >= SHARES_LEVEL
        self.spent_us = 0

    def has_room(self, cost_us: int = 0) -> bool:
        """Returns whether the entry may take one more step."""
        spent_us = self.spent_us
        return spent_us + cost_us < ENTRY_US or spent_us < FRESH_US or not self.is_bounded

    def has_spare_room(self) -> bool:
        """Returns whether maintenance may go on, which should not delay those who wait."""
        return self.has_room(ENTRY_US * 3 // 4)


class Backlog:
    """Effects that are carried out at once, or by the next entries if there are too many."""

    def __init__(
        self, name: str, work: Work, timers: Timers, handle: Callable[..., None], step_us: int = 0
    ) -> None:
        """`name` is that of its section in a snapshot. `handle` gets the parts of an item, if the
        entry has room for `step_us`."""
        work.backlogs[name] = self
        self._name = name
        self._step_us = step_us
        self._work = work
        self._timers = timers
        self._handle = handle
        self._items: deque[Item] = deque()
        self._timer: tuple[int, str, int | str, int] | None = None
        timers.register(name, self._due)
        self.part: Part = list_section(name, lambda: list(self._items), _encode, self._load)

    def __len__(self) -> int:
        return len(self._items)

    @property
    def items(self) -> Collection[Item]:
        """Those that wait."""
        return self._items

    def add(self, items: Iterable[Item]) -> None:
        """Handles items in order, after those that wait."""
        self._items.extend(items)
        while self._items and self._work.has_room(self._step_us):
            self._handle(*self._items.popleft())
        self._set_timer()

    def put(self, item: Item) -> None:
        """Adds an item for later; only `handle` may call it."""
        self._items.append(item)

    def drop(self, selects: Callable[[Item], bool]) -> None:
        """Removes waiting items."""
        self._items = deque([item for item in self._items if not selects(item)])
        self._set_timer()

    def _set_timer(self) -> None:
        if self._items and self._timer is None:
            self._timer = self._timers.schedule(AT_ONCE_MS, self._name, 0)
        elif not self._items and self._timer is not None:
            self._timers.cancel(self._timer)
            self._timer = None

    def _due(self, key: int | str) -> None:
        del key
        self._timer = None
        self.add(())
        if self._items:
            self._work.spent_us += ENTRY_US  # or its timer would fire again in this entry

    def _load(self, data: bytes) -> None:
        stored = snapshot_pb2.BacklogRecord.FromString(data)
        self._items.extend([tuple(item.split("\n")) for item in stored.items])
        self._set_timer()


def _encode(items: list[Item]) -> bytes:
    record = snapshot_pb2.BacklogRecord(items=["\n".join(item) for item in items])
    return record.SerializeToString(deterministic=True)
