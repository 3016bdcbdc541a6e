"""The children of each task. This index follows from the tasks, so it is in no snapshot.

A parent needs its children until it is completed, dropped or requeued from the start. If it
continues as new, it needs only those that it carries into the next round. A child has no
dependencies, so tasks never need each other in a cycle.
"""

import re
from bisect import bisect_left, bisect_right
from collections.abc import Callable, Iterator, Mapping, Sequence
from itertools import filterfalse
from typing import Final

from gaia_grpc.common.task_parts import is_repeated_sleep
from gaia_grpc.state.base.commands import (
    ADDED_SIGNAL_LEVEL,
    CONVERSATION_LEVEL,
    LONG_FLOWS_LEVEL,
    STATED_CHILDREN_LEVEL,
    WHOLE_FLOWS_LEVEL,
)
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.limits.usage import MOST_IN_A_SUM
from gaia_grpc.state.tasks.flows.mailboxes import Mailboxes
from gaia_grpc.state.tasks.flows.signal_waits import SignalWaits
from gaia_grpc.state.tasks.record import BLOCKED, CLAIMED, COMPLETED, OPEN_STATES, Task
from gaia_grpc.state.tasks.removable import Removable

MAX_DEPTH: Final = 16
"""Ends a flow that starts itself without end."""
MAX_SUMMED: Final = 20_000
"""Descendants whose cost one read adds up, or that a flow examines when it resumes."""
EPOCHS_PER_US: Final = 10
DESCENDANTS_PER_US: Final = 3
MAP_ENDED: Final = 1
REPEATED_SLEEP_ENDED: Final = 2
"""This is no progress: a flow that sleeps, fails and starts over must run out of retries.

A signal that the flow may not wait for counts as this too.
"""
WAIT_ENDED: Final = 3
ROUND_ENDED: Final = 4
"""It has continued as new, and queues like a flow that has woken."""
_WAITS: Final = None
"""Stands for sleeps and signals among the names of maps."""
_EVENT: Final = re.compile(rb'^\{"step":"(?:[^"\\]|\\.)*+","value":null,"event":"', re.MULTILINE)


def _count_steps(checkpoint: bytes, level: int) -> int:
    """Reads the journal of a worker up to 0.13.0. It leaves out the lines that record events."""
    if level >= STATED_CHILDREN_LEVEL:
        return checkpoint.count(b"\n") - len(_EVENT.findall(checkpoint))
    return checkpoint.count(b"\n") - checkpoint.count(b',"value":null,"event":"')


class Children:
    def __init__(
        self,
        context: Context,
        tasks: Mapping[int, Task],
        removable: Removable,
        changing: Callable[[int], None],
    ) -> None:
        """`changing` is called before a task's record in a snapshot changes."""
        self._context = context
        self._changing = changing
        self._tasks = tasks
        self._removable = removable
        self.by_parent: dict[int, list[int]] = {}
        """Ascending, and never empty. It includes those that a requeue or a round has discarded."""
        self._carried: dict[int, list[int]] = {}
        """The signals and messages that it has from earlier rounds; ascending, and never empty."""
        self.open: dict[int, set[int]] = {}
        self.open_work = 0
        """The number of open children that are no waits."""
        self._open_counts: dict[int, dict[str | None, int]] = {}
        """By parent, then by the name of the map; never 0."""
        self.mailboxes = Mailboxes()
        self.signal_waits = SignalWaits()

    def current(self, parent: Task, after: int = 0) -> list[int]:
        """Returns the numbers of the children that were not discarded, ascending."""
        numbers = self.by_parent.get(parent.number, [])
        numbers = numbers[bisect_right(numbers, max(after, parent.rare.children_after)) :]
        if carried := self._carried.get(parent.number):
            return carried[bisect_right(carried, after) :] + numbers
        return numbers

    def few_of(self, parent: Task, most: int) -> list[Task]:
        """Returns its current children, or none if there are more."""
        numbers = self.current(parent)
        return [*map(self._tasks.__getitem__, numbers)] if len(numbers) <= most else []

    def current_except(self, parent: Task, backlog: Sequence[int]) -> list[int]:
        """Like `current`, without these messages. It runs no Python code for any of them."""
        numbers = self.current(parent)
        return list(filterfalse(set(backlog).__contains__, numbers)) if backlog else numbers

    def open_of(self, number: int) -> set[int]:
        return self.open.get(number, set())

    def must_wait(self, parent: Task) -> bool:
        """The end of any wait wakes a flow, and so does that of a map beside a wait.

        Maps alone wait for each other, or a flow with thousands of them would run as often.
        """
        if (counts := self._open_counts.get(parent.number)) is None:
            return False
        return parent.rare.news < (MAP_ENDED if _WAITS in counts else REPEATED_SLEEP_ENDED)

    def has_only_waits(self, parent: Task) -> bool:
        """Returns whether all its open children are sleeps and signals."""
        return self._open_counts.get(parent.number, {}).keys() <= {_WAITS}

    def is_map_open(self, parent: Task, child: Task) -> bool:
        """Returns whether this child's map has unfinished children, and so has not returned."""
        if child.is_wait or self._context.feature_level < LONG_FLOWS_LEVEL:
            return False
        return child.map_name in self._open_counts.get(parent.number, ())

    def note_end(self, parent: Task, child: Task) -> None:
        """A claimed flow may be about to wait for a signal that it has not seen, so that counts."""
        if parent.state not in (BLOCKED, CLAIMED):
            return
        if parent.state == BLOCKED and child.is_early_signal:
            news = REPEATED_SLEEP_ENDED if self._may_be_awaited(parent, child) else 0
        elif not child.is_wait:
            news = 0 if child.map_name in self._open_counts.get(parent.number, ()) else MAP_ENDED
        elif is_repeated_sleep(child.key[1] if child.key else ""):
            news = REPEATED_SLEEP_ENDED
        else:
            news = WAIT_ENDED
        if news > parent.rare.news and self._context.feature_level >= CONVERSATION_LEVEL:
            self.set_news(parent, news)

    def set_news(self, parent: Task, news: int) -> None:
        self._changing(parent.number)
        parent.set_rare(news=news)

    def _may_be_awaited(self, parent: Task, signal: Task) -> bool:
        """New code may have added this signal to an open wait, which only a worker can tell.

        A message behind an unread one would end no wait, so a backlog costs one run. But
        the sender of a message behind a declined one needs a worker's decision too.
        """
        if self._context.feature_level < ADDED_SIGNAL_LEVEL or parent.number not in self.open:
            return False
        before = self._tasks.get(self.mailboxes.unread_before(parent, signal))
        return before is None or bool(before.last_error)

    def ancestors(self, task: Task) -> Iterator[Task]:
        while (parent := self._tasks.get(task.parent)) is not None:
            yield (task := parent)

    def orphans(self) -> Iterator[Task]:
        """Yields the children that have outlived their parent, in no order."""
        for parent in filterfalse(self._tasks.__contains__, self.by_parent):
            yield from map(self._tasks.__getitem__, self.by_parent[parent])

    def total_cost_micros(self, task: Task) -> int:
        """Returns the cost of a task and its descendants; 0 if they are too many."""
        numbers, total = [task.number], 0
        for number in numbers:
            numbers.extend(self.by_parent.get(number, ()))
            if len(numbers) - 1 > MAX_SUMMED:
                return 0
            if (share := self._tasks[number].share) is not None:
                total += share.usage.cost_micros + share.reported.cost_micros
        return min(total, MOST_IN_A_SUM)

    def inherit(self, child: Task, parent: Task) -> None:
        """Fills in a child that is not stored yet."""
        child.parent, child.owner, child.school_id = parent.number, parent.owner, parent.school_id
        if self._context.feature_level >= WHOLE_FLOWS_LEVEL:
            child.ancestry = parent.path

    def first_epoch(self, task: Task, current_epoch: int) -> int:
        """Returns the epoch of a task that becomes claimable. A child is as old as its flow."""
        parent = self._tasks.get(task.parent) if task.ancestry else None
        if parent is None or parent.state not in OPEN_STATES or parent.epoch < 0:
            return current_epoch
        return parent.epoch

    def oldest_epoch(self, parent: Task) -> int:
        """Returns the lowest epoch of a flow and of its open children that have one."""
        numbers = self.open_of(parent.number)
        self._context.work.spent_us += len(numbers) // EPOCHS_PER_US
        epochs = (self._tasks[number].epoch for number in numbers)
        return min([parent.epoch, *(each for each in epochs if each >= 0)])

    def work_of(self, flow: Task) -> list[Task]:
        """Returns its descendants that are queued, running or about to retry, in no order.

        If they are too many to examine, the blocked ones stand in for those below them.
        """
        found, numbers = list[Task](), list(self.open_of(flow.number))
        while numbers:
            self._context.work.spent_us += len(numbers) // DESCENDANTS_PER_US
            found += [self._tasks[number] for number in numbers]
            below = [self.open[number] for number in numbers if number in self.open]
            if len(found) + sum(map(len, below)) > MAX_SUMMED:
                return [each for each in found if each.epoch >= 0]
            numbers = [number for each in below for number in each]
        return [each for each in found if each.epoch >= 0 and each.state != BLOCKED]

    def note_checkpoint(self, parent: Task, checkpoint: bytes, last_used: int | None) -> None:
        """A step that is stored after all maps have finished may rest on their outcomes.

        `last_used` is the number of the newest such child, or 0, if the worker has stated it.
        """
        level = self._context.feature_level
        if parent.number not in self.by_parent or level < WHOLE_FLOWS_LEVEL:
            return
        if parent.number in self.open and not (
            level >= CONVERSATION_LEVEL and self.has_only_waits(parent)
        ):
            return
        if last_used is not None:
            self._changing(parent.number)
            parent.set_rare(used_children=max(parent.rare.used_children, last_used))
            return
        has_steps = checkpoint.startswith(b'{"step":')
        old = parent.checkpoint
        if has_steps and old.endswith(b"\n") and checkpoint.startswith(old):
            checkpoint, old = checkpoint[len(old) :], b""  # counting is slower than comparing
        if not has_steps or _count_steps(checkpoint, level) > _count_steps(old, level):
            self._changing(parent.number)
            parent.set_rare(used_children=self.by_parent[parent.number][-1])

    def note_raised(self, parent: Task, numbers: Sequence[int] | None) -> None:
        """The task has a new last error. None means that the worker has not stated them."""
        if parent.number in self.by_parent and self._context.feature_level >= STATED_CHILDREN_LEVEL:
            self._changing(parent.number)
            parent.set_rare(states_raised=numbers is not None, raised_children=tuple(numbers or ()))

    def set_requeue_from(self, parent: Task, number: int) -> None:
        self._changing(parent.number)
        parent.set_rare(requeue_from=number)

    def set_carried(self, parent: Task, numbers: list[int]) -> None:
        if numbers:
            self._carried[parent.number] = numbers
        else:
            self._carried.pop(parent.number, None)

    def add(self, child: Task) -> None:
        """Adds the newest task."""
        self.by_parent.setdefault(child.parent, []).append(child.number)
        self.update(child)
        if self._is_carried(child):
            self._carried.setdefault(child.parent, []).append(child.number)
        if child.is_wait:
            self.mailboxes.add(child)
        if self.is_needed(child):
            self._removable.hold((child.number,))

    def update(self, child: Task) -> None:
        is_open = child.state in OPEN_STATES
        if not (change := is_open - (child.number in self.open.get(child.parent, ()))):
            return
        counts = self._open_counts.setdefault(child.parent, {})
        name: str | None = _WAITS
        if not child.is_wait:
            self.open_work += change
            name = child.map_name
        elif is_open:
            self.signal_waits.add(child, self.ancestors(child))
        else:
            self.signal_waits.discard(child.number)
        counts[name] = counts.get(name, 0) + change
        if is_open:
            self.open.setdefault(child.parent, set()).add(child.number)
            return
        self.open[child.parent].remove(child.number)
        if not counts[name]:
            del counts[name]
        if not counts:
            del self.open[child.parent], self._open_counts[child.parent]

    def remove(self, child: Task) -> None:
        numbers = self.by_parent[child.parent]
        del numbers[bisect_left(numbers, child.number)]
        if not numbers:
            del self.by_parent[child.parent]
        if self._is_carried(child):
            self._carried[child.parent].remove(child.number)
            if not self._carried[child.parent]:
                del self._carried[child.parent]
        if child.is_wait:
            self.mailboxes.remove(child)
        if self.is_needed(child):
            self._removable.release((child.number,))

    def is_needed(self, child: Task) -> bool:
        parent = self._tasks.get(child.parent)
        if parent is None or parent.state == COMPLETED:
            return False
        return child.number > parent.rare.children_after or self._is_carried(child)

    def _is_carried(self, child: Task) -> bool:
        parent = self._tasks.get(child.parent)
        if parent is None or child.number > parent.rare.children_after or child.key is None:
            return False
        return child.is_wait and child.key[0] == parent.scope_of_wait(child.key[1])
