"""Lines: pending tasks with the same school, fair key, type, affinity and priority.

Only the head of a line competes for a claim. It ages from when it became the head, and among equals
it comes after all that competed before it. So lines take turns, however long and old they are. A
turn given at the enqueue would not do: the age of a long line would outrank it.

Within a line, a child has the place of its root. That changes no turn of another line.

A task that is released or retried is placed directly behind the head.
"""

from collections import OrderedDict
from collections.abc import Callable

from gaia_grpc.state.base.sorted_keys import SortedKeys
from gaia_grpc.state.tasks.pending_index import PendingIndex
from gaia_grpc.state.tasks.record import Share, Task

type LineKey = tuple[str, str, str, str, int, bool]
type Line = OrderedDict[int, tuple[Task, Share]]
"""By task number, the head first."""


class _WaitingChildren:
    """The children behind the head of a line, in the order of their paths."""

    def __init__(self) -> None:
        self.by_path: dict[bytes, tuple[Task, Share]] = {}
        self._paths: SortedKeys[bytes] = SortedKeys()

    def add(self, task: Task, share: Share) -> None:
        self.by_path[path := task.path] = (task, share)
        self._paths.add(path)

    def remove(self, task: Task) -> None:
        del self.by_path[task.path]
        self._paths.remove(task.path)

    def first(self) -> tuple[Task, Share]:
        return self.by_path[self._paths.first() or b""]


class Lines:
    """Keeps the head of each line in the index. An empty line does not exist."""

    def __init__(self, index: PendingIndex, make_head: Callable[[Task, Share, int], None]) -> None:
        """`make_head` gives a task the age and the turn with which it enters the index."""
        self._index = index
        self._make_head = make_head
        self._lines: dict[LineKey, Line] = {}
        self._children: dict[LineKey, _WaitingChildren] = {}
        """They are in `_lines` too."""
        self._loading: list[tuple[Task, Share]] = []
        self.last_turn = 0

    def of(self, task: Task, share: Share) -> tuple[Task, int]:
        """Returns the head and the length of a pending task's line."""
        line = self._lines[_key(task, share)]
        return next(iter(line.values()))[0], len(line)

    def add(self, task: Task, share: Share, *, returns: bool) -> None:
        """Adds a task at the end of its line; one that `returns` goes right behind the head."""
        key = _key(task, share)
        if (line := self._lines.get(key)) is None:
            line = self._lines[key] = OrderedDict()
        line[task.number] = (task, share)
        if len(line) == 1:
            self._promote(task, share)
            return
        self.last_turn += 1
        share.turn = -self.last_turn if returns else self.last_turn
        self._index_child(task, share)
        if returns:
            head = next(iter(line))
            line.move_to_end(task.number, last=False)
            line.move_to_end(head, last=False)

    def remove(self, task: Task, share: Share) -> Share | None:
        """Removes a task that is no longer pending. Returns the share of a new head."""
        key = _key(task, share)
        line = self._lines[key]
        del line[task.number]
        following = None
        if share.after_number:
            self._index.remove(task)
            if line:
                head, following = self._next_head(key)
                line.move_to_end(head.number, last=False)
                self._unindex_child(key, head)
                self._promote(head, following)
            else:
                del self._lines[key]
        else:
            self._unindex_child(key, task)
        share.turn = share.after_number = 0
        return following

    def restore(self, task: Task, share: Share) -> None:
        """Notes a pending task of a snapshot; `restored` puts it into its line."""
        self._loading.append((task, share))

    def restored(self) -> None:
        self._loading.sort(key=lambda each: (not each[1].after_number, each[1].turn))
        for task, share in self._loading:
            line = self._lines.setdefault(_key(task, share), OrderedDict())
            if bool(line) == bool(share.after_number):
                raise ValueError(f"the line of {task.task_id} has no head, or two")
            line[task.number] = (task, share)
            if share.after_number:
                self._index.add(task)
            else:
                self._index_child(task, share)
        self._loading = []

    def _next_head(self, key: LineKey) -> tuple[Task, Share]:
        """Returns the first of the line, or a child of an older root."""
        first = next(iter(self._lines[key].values()))
        has_returned = first[1].turn < 0
        if has_returned or key not in self._children:
            return first
        return min(first, self._children[key].first(), key=lambda each: each[0].path)

    def _index_child(self, task: Task, share: Share) -> None:
        if task.ancestry:
            self._children.setdefault(_key(task, share), _WaitingChildren()).add(task, share)

    def _unindex_child(self, key: LineKey, task: Task) -> None:
        if task.ancestry:
            self._children[key].remove(task)
            if not self._children[key].by_path:
                del self._children[key]

    def _promote(self, task: Task, share: Share) -> None:
        self.last_turn += 1
        self._make_head(task, share, self.last_turn)
        self._index.add(task)


def _key(task: Task, share: Share) -> LineKey:
    by_name = share.by_name_only
    return (task.school_id, share.fair_key, task.task_type, task.affinity, task.priority, by_name)


def line_share(task: Task) -> Share | None:
    """Returns the share of a task that waits in a line while it is pending; otherwise None."""
    share = task.share
    return share if share is not None and share.fair_key and not task.is_suspect else None
