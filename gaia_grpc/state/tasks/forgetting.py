"""Cancels and deletes the tasks of a deleted student, as many in each entry as its work allows.

The newest goes first. So a task is cancelled before its dependencies, and becomes no dead letter.
A flow goes after its children, or one entry would have to release them all. But it is cancelled
before them, or it would run a deleted child again.

A teacher who removes a student from her own class deletes that student too. Any other task that
depends on one of the student's unfinished tasks fails. A worker stops a running handler within
seconds.
"""

from collections.abc import Iterable
from typing import Final

from gaia_grpc.state.base.commands import ORIGIN_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.work import Backlog
from gaia_grpc.state.tasks.endings import TaskEndings
from gaia_grpc.state.tasks.record import COMPLETED, OPEN_STATES, Task
from gaia_grpc.state.tasks.store import TaskStore
from gaia_grpc.state.tasks.students import Group

REASON: Final = "its student was deleted"
DELETE_US: Final = 100
"""One task, with its text in the stored outcomes."""
MOST_STOPPED: Final = 10_000


class Forgetting:
    def __init__(self, context: Context, store: TaskStore, endings: TaskEndings) -> None:
        self._context = context
        self._store = store
        self._endings = endings
        self._left = Backlog("deleted_students", context.work, context.timers, self._delete_some)
        self.part = self._left.part
        self.stopped = store.stopped
        store.accounts.is_forgetting = self.is_running

    def begin(self, groups: Iterable[Group]) -> None:
        """Also deletes the tasks that join these groups before they are empty."""
        self._left.add([each for each in groups if each not in self._left.items])

    def is_running(self, student_id: str) -> bool:
        return any(each[0] == student_id for each in self._left.items)

    def _delete_some(self, *parts: str) -> None:
        store, group = self._store, Group(*parts)
        # Even if its tasks have expired meanwhile, a snapshot may hold the group.
        store.deletion_index = self._context.index
        while (task := store.numbered(store.students.newest(group))) is not None:
            if not self._context.work.has_room():
                self._left.put(group)
                return
            self._context.work.spent_us += DELETE_US
            self._delete(task)

    def _delete(self, task: Task) -> None:
        for each in reversed([task, *self._store.children.ancestors(task)]):
            if each.state in OPEN_STATES:
                self._endings.cancel(each, REASON)
            if each.state != COMPLETED and self._context.feature_level >= ORIGIN_LEVEL:
                self.stopped[each.number] = None
                if len(self.stopped) > MOST_STOPPED:
                    self.stopped.popitem(last=False)
        if self._store.numbered(task.number) is task:  # a full queue may have evicted it
            self._store.delete(task)
