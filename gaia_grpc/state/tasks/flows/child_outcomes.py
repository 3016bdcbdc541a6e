"""Decides which failures of children a flow has used, and which have failed it.

A flow reads the outcomes of its children again in each run. So an outcome must stay once the flow
has built on it: by storing a step, starting another map, or completing. Other failed children run
again when the flow is requeued. So do those of a map from which the flow has raised an error, since
it would otherwise fail in the same way.
"""

from collections.abc import Container, Iterator

from gaia_grpc.common.task_parts import MESSAGE_SUFFIX, PARENT_ENDED
from gaia_grpc.state.base.commands import DIALOGS_LEVEL, WHOLE_FLOWS_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.tasks.record import (
    BLOCKED,
    CANCELLED,
    CLAIMED,
    COMPLETED,
    FAILED,
    OPEN_STATES,
    Task,
    task_numbers_in,
)
from gaia_grpc.state.tasks.store import TaskStore


def is_requeueing(parent: Task) -> bool:
    """Returns whether a requeued flow has children that are still to follow it."""
    return parent.state == BLOCKED and parent.rare.requeue_from != 0


class ChildOutcomes:
    """Caches what it reads from errors, so it must not outlive a command or query."""

    def __init__(self, context: Context, store: TaskStore) -> None:
        self._is_active = context.feature_level >= WHOLE_FLOWS_LEVEL
        self._keeps_message_ids = context.feature_level >= DIALOGS_LEVEL
        self._store = store
        self._raised_maps: dict[int, set[str]] = {}
        self._newest: dict[int, Task | None] = {}

    def is_needed(self, child: Task) -> bool:
        """Returns whether its flow will read it, now or after a requeue."""
        return self._is_active and self._store.children.is_needed(child)

    def holds_message_id(self, child: Task) -> bool:
        """Returns whether a living flow would take a repeated message as new without this child."""
        parent = self._store.numbered(child.parent)
        if not self._keeps_message_ids or parent is None or parent.state in (COMPLETED, CANCELLED):
            return False
        is_message = (
            child.is_wait and child.key is not None and child.key[1].endswith(MESSAGE_SUFFIX)
        )
        return is_message or bool(child.rare.reply_to)

    def is_awaited(self, child: Task) -> bool:
        parent = self._store.numbered(child.parent)
        return parent is not None and parent.state in OPEN_STATES and self.is_needed(child)

    def is_used(self, task: Task) -> bool:
        """Returns whether a flow has continued without the result of this failed descendant."""
        while self._is_active and task.parent and task.state in (FAILED, CANCELLED):
            parent = self._store.numbered(task.parent)
            if parent is None or self._has_used(parent, task):
                return True
            task = parent
        return False

    def is_used_since_cancel(self, task: Task) -> bool:
        """Like `is_used`, but False if the flow had ended before the task was cancelled."""
        for parent in self._store.children.ancestors(task):
            if parent.rare.cancel_id != task.rare.cancel_id:
                has_continued = parent.state in OPEN_STATES or parent.update_ms > task.update_ms
                return has_continued and self.is_used(task)
        return False

    def to_requeue(self, parent: Task, first: int = 0) -> Iterator[Task]:
        """Yields the children from this number on that a requeue of the parent covers."""
        numbers = self._store.children.current(parent, first - 1) if self._is_active else ()
        for child in filter(None, map(self._store.numbered, numbers)):
            if self._goes_with(parent, child):
                yield child

    def follows_requeue(self, task: Task, requeued: Container[int] = ()) -> bool:
        """Returns whether it goes with a flow whose requeue is under way, or in `requeued`."""
        for parent in self._store.children.ancestors(task) if self._is_active else ():
            if not self._goes_with(parent, task):
                break
            if is_requeueing(parent):
                return task.number >= parent.rare.requeue_from
            if parent.number in requeued:
                return True
            task = parent
        return False

    def _goes_with(self, parent: Task, child: Task) -> bool:
        if child.state not in (FAILED, CANCELLED):
            return False
        return not self._ended_with_parent(child) and not self._has_used(parent, child)

    def _ended_with_parent(self, child: Task) -> bool:
        """That is no outcome: the child continues when its flow asks for it again."""
        return self._store.extras.error_type(child.number) == PARENT_ENDED

    def _has_used(self, parent: Task, child: Task) -> bool:
        if parent.state == COMPLETED or child.number <= parent.rare.children_after:
            return True
        if self._ended_with_parent(child) or child.map_name in self._maps_in_error(parent):
            return False
        if parent.state == CLAIMED or child.number <= parent.rare.used_children:
            return True
        if self._store.children.is_map_open(parent, child):
            return False
        newest = self._newest_started_by(parent) or child
        return child.update_ms <= newest.create_ms and child.map_name != newest.map_name

    def _newest_started_by(self, parent: Task) -> Task | None:
        """A signal that came before its wait says nothing about the flow's progress."""
        if parent.number not in self._newest:
            numbers = reversed(self._store.children.by_parent[parent.number])
            children = filter(None, map(self._store.numbered, numbers))
            started = (each for each in children if not each.is_early_signal)
            self._newest[parent.number] = next(started, None)
        return self._newest[parent.number]

    def _maps_in_error(self, parent: Task) -> Container[str]:
        """Returns the maps of the children whose errors have led to the flow's final one."""
        if parent.state not in (FAILED, CANCELLED) and not is_requeueing(parent):
            return ()
        if parent.number not in self._raised_maps:
            rare = parent.rare
            ids = rare.raised_children if rare.states_raised else task_numbers_in(parent.last_error)
            named = filter(None, map(self._store.numbered, ids))
            maps = {each.map_name for each in named if each.parent == parent.number}
            self._raised_maps[parent.number] = maps
        return self._raised_maps[parent.number]
