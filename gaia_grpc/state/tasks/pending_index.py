"""Pending tasks in claim order: aged priority (higher first), then affinity score, then number.

Each pending task is in four heaps: by (affinity, type), by affinity, by type, and one for all. So a
claim compares at most three tops for each type that it names, however many tasks wait. A task
that only claims of its type may get is in two heaps, under `BY_NAME` and its type. Of a line only
the head is in the heaps (lines.py). Tasks with an account or a line have heaps of their own, by
account.

A pause moves no task. While a paused task is on top, a claim for any type compares the tops of all
other types instead.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence

from gaia_grpc.state.sessions.score import GENERAL
from gaia_grpc.state.tasks.account_heaps import AccountHeaps
from gaia_grpc.state.tasks.lazy_heap import LazyHeap
from gaia_grpc.state.tasks.record import PENDING, Task

MAX_PRIORITY = 1_000
NUMBER_BITS = 53
"""After a restore, numbers begin at the microseconds since 1970. That is enough until 2255."""
NUMBER_MASK = (1 << NUMBER_BITS) - 1
TURN_BITS = 48
TURN_MASK = (1 << TURN_BITS) - 1
RANK_SHIFT = NUMBER_BITS + TURN_BITS
SECOND_BITS = 10
"""1,024 ms count as a second where only the age matters."""
BY_NAME = "\n"
"""No type begins with it."""


def order_key(task: Task) -> int:
    """Returns rank, number and turn in one integer; the smallest is claimed first. See age.py.

    Only the head of a line has a turn. It comes right after the task that was the newest then.
    """
    rank, share = (MAX_PRIORITY - task.priority + task.epoch) << RANK_SHIFT, task.share
    if share is None or not share.after_number:
        return rank | task.number << TURN_BITS
    return rank | share.after_number << TURN_BITS | share.turn


class PendingIndex:
    """The heaps. `tasks` belongs to the store."""

    __slots__ = (
        "_by_account", "_by_name", "_heads", "_heaps", "_places_of", "_since", "_suspects",
        "_tasks",
    )  # fmt: skip

    def __init__(self, tasks: Mapping[int, Task], *, suspects: bool = False) -> None:
        """It is for either the `suspects` or all other tasks."""
        self._tasks = tasks
        self._suspects = suspects
        self._heaps: dict[tuple[str, str], LazyHeap] = {}
        """By (affinity, type); an empty string means any."""
        self._by_account: dict[tuple[str, str], AccountHeaps] = {}
        self._places_of: dict[str, set[tuple[str, str]]] = {}
        """Where each account has tasks."""
        self._heads: dict[int, Task] = {}
        """The heads of lines, by their turn."""
        self._by_name = 0
        """The number of tasks under `BY_NAME`."""
        self._since: dict[int, int] = {}
        """The number of tasks by the second since which they are pending."""

    def __len__(self) -> int:
        """Returns the number of keys in all heaps, stale ones included."""
        return sum(map(len, self._heaps.values())) + sum(map(len, self._by_account.values()))

    @property
    def is_empty(self) -> bool:
        return not self._heaps and not self._by_account

    def count(self, task: Task, change: int) -> None:
        """Counts a task that becomes pending (1) or stops being so (-1), also one within a line."""
        second = task.available_ms >> SECOND_BITS
        if count := self._since.pop(second, 0) + change:
            self._since[second] = count

    def add(self, task: Task) -> None:
        """Adds a task that is PENDING now."""
        key, share = order_key(task), task.share
        self._by_name += share is not None and share.by_name_only
        if share is not None and (share.account or share.fair_key):
            if share.turn:
                self._heads[share.turn] = task
            for place in _places(task):
                if place not in self._by_account:
                    self._by_account[place] = AccountHeaps()
                self._by_account[place].add(share.account, key)
            self._places_of.setdefault(share.account, set()).update(_places(task))
            return
        for place in _places(task):
            heap = self._heaps.get(place)
            if heap is None:
                heap = self._heaps[place] = LazyHeap()
            heap.add(key)

    def remove(self, task: Task) -> None:
        """Removes a task. Its state must have changed already."""
        key, share, is_live = order_key(task), task.share, self._is_live
        self._by_name -= share is not None and share.by_name_only
        if share is not None and (share.account or share.fair_key):
            if share.turn:
                del self._heads[share.turn]
            self._leave_account(task, share.account, key)
            return
        for place in _places(task):
            heap = self._heaps[place]
            heap.leave(is_live, key)
            if heap.live == 0:
                del self._heaps[place]

    def _leave_account(self, task: Task, account: str, key: int) -> None:
        places = self._places_of[account]
        for place in _places(task):
            heaps = self._by_account[place]
            heaps.leave(account, key, self._is_live)
            if heaps.first_of(account) is None:
                places.remove(place)
            if not heaps:
                del self._by_account[place]
        if not places:
            del self._places_of[account]

    def firsts_of(self, account: str) -> list[Task]:
        """Returns an account's first task of each kind, in no order.

        A claim that may get any task of the account may get one of these.
        """
        places = self._places_of.get(account, ())
        keys = {self._by_account[place].first_of(account) for place in places}
        return [task for key in keys if key is not None and (task := self._task_of(key))]

    def longest_ms(self, now_ms: int) -> int:
        """Returns how long the task that waits longest has been pending; 0 without any."""
        return max(now_ms - (min(self._since) << SECOND_BITS), 0) if self._since else 0

    def next_of_type(self, task_type: str) -> Task | None:
        """Returns the task of a type that is claimed next if its affinity does not matter."""
        keys = [self._first(("", name), None) for name in (task_type, BY_NAME + task_type)]
        key = min([each for each in keys if each is not None], default=None)
        return None if key is None else self._task_of(key)

    def best(
        self,
        specialty: str,
        task_types: Sequence[str],
        *,
        include_unmatched: bool,
        passes: Callable[[str], bool] | None = None,
        paused: Collection[str] = (),
    ) -> Task | None:
        """Returns the task that a session with this specialty gets next, or None.

        It gets none of an account that it `passes`, and none of a `paused` type.
        """
        affinities = [specialty, GENERAL]
        if specialty == GENERAL:
            affinities = [GENERAL, ""]
        elif include_unmatched:
            affinities = [specialty, GENERAL, ""]
        if task_types:
            names = [name for name in task_types if name not in paused] if paused else task_types
            if self._by_name:
                names = [*names, *[BY_NAME + name for name in names]]
            return self._best_of(names, affinities, passes)
        task = self._best_of(("",), affinities, passes)
        if task is None or task.task_type not in paused:
            return task
        names = [
            name
            for affinity, name in (*self._heaps, *self._by_account)
            if name and not affinity and name not in paused and not name.startswith(BY_NAME)
        ]
        return self._best_of(names, affinities, passes)

    def _best_of(
        self, names: Sequence[str], affinities: Sequence[str], passes: Callable[[str], bool] | None
    ) -> Task | None:
        """The order of `names` does not matter."""
        best: tuple[int, int, int] | None = None
        for task_type in names:
            # The top of a wider heap may belong to a narrower one and get too low a rank here. Then
            # it is also the top of the narrower heap, which was checked before with the right rank.
            for rank, affinity in enumerate(affinities):
                key = self._first((affinity, task_type), passes)
                if key is None:
                    continue
                found = (key >> RANK_SHIFT, rank, key)
                if best is None or found < best:
                    best = found
        return None if best is None else self._task_of(best[2])

    def _first(self, place: tuple[str, str], passes: Callable[[str], bool] | None) -> int | None:
        heap = self._heaps.get(place)
        key = heap.first(self._is_live) if heap is not None else None
        if not self._by_account or place not in self._by_account:
            return key
        other = self._by_account[place].first(passes)
        return other if key is None or (other is not None and other < key) else key

    def _task_of(self, key: int) -> Task | None:
        if turn := key & TURN_MASK:
            return self._heads.get(turn)
        return self._tasks.get(key >> TURN_BITS & NUMBER_MASK)

    def _is_live(self, key: int) -> bool:
        task = self._task_of(key)
        # A requeued task has another rank, and its old key may still be in a heap.
        if task is None or task.state != PENDING or order_key(task) != key:
            return False
        return task.is_suspect == self._suspects


def _places(task: Task) -> tuple[tuple[str, str], ...]:
    affinity, task_type = task.affinity, task.task_type
    if task.share is not None and task.share.by_name_only:
        return ((affinity, BY_NAME + task_type), ("", BY_NAME + task_type))
    return ((affinity, task_type), (affinity, ""), ("", task_type), ("", ""))
