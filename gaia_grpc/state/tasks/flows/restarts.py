"""A part of the store: resets a task for its next round, or for a requeue from the start."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from gaia_grpc.state.base.commands import (
    KEPT_MESSAGES_LEVEL,
)
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.tasks.flows.children import ROUND_ENDED
from gaia_grpc.state.tasks.lookup import TaskLookup
from gaia_grpc.state.tasks.record import (
    Task,
)

if TYPE_CHECKING:
    from gaia_grpc.state.tasks.store import TaskStore

RESCOPE_US = 8


class Restarts:
    def __init__(self, context: Context, store: TaskStore, lookup: TaskLookup) -> None:
        self._context, self._store, self._lookup = context, store, lookup

    def discard_progress(self, task: Task, *, keeps_unread: bool) -> None:
        """Makes the next attempt of a finished task begin without checkpoint and children."""
        keeps = keeps_unread and self._context.feature_level >= KEPT_MESSAGES_LEVEL
        unread = sorted(self._store.children.mailboxes.backlog(task, 0)) if keeps else []
        self._store.replies.wake_all(task, self._store.children.mailboxes)
        # Without a new task or round it keeps its scope, and would find what it has carried.
        has_same_scope = not task.rare.round and task.rare.children_after == self._store.last_number
        dropped = self._store.children.current_except(task, unread) if has_same_scope else []
        self._discard_steps_and_children(task, unread)
        self._set_scope(
            [*filter(None, map(self._store.numbered, dropped))], f"{task.child_scope} dropped"
        )
        self._store.children.set_carried(task, unread)
        task.kept_output_bytes = 0
        task.set_rare(output_token=0, unconfirmed_bytes=0, reply_scope="", backlog_scope="")
        if task.rare.round:  # without a new scope, it could find the values that it has carried
            task.set_rare(round=task.rare.round + 1, read_scope="")
            task.set_rare(earlier_output_bytes=0, dropped_output_bytes=0, round_ends=())
        self._set_scope(
            messages := [*filter(None, map(self._store.numbered, unread))], task.child_scope
        )
        self._store.replies.reopen(task, messages)

    def _discard_steps_and_children(self, task: Task, backlog: Sequence[int] = ()) -> None:
        self._store.frozen.changing(task.number)
        self._store.counts.resize(task, -len(task.checkpoint))
        self._store.release_children(task, backlog)
        self._store.children.set_carried(task, [])
        task.checkpoint = b""
        task.set_rare(children_after=self._store.last_number, waited_retries=0)

    def begin_round(
        self,
        task: Task,
        payload: bytes,
        kept: list[Task],
        read: list[Task],
        backlog: list[int],
        delay_ms: int,
    ) -> None:
        """Resets a claimed task, except for what is `kept` and its `backlog`; see rounds.py."""
        read_scope = task.rare.read_scope or f"{task.child_scope} read"
        backlog_scope = task.message_scope if backlog else ""
        numbers = [each.number for each in kept]
        self._store.removable.hold(numbers)
        self._store.replies.wake_senders(task, read)
        self._discard_steps_and_children(task, backlog)
        self._store.children.set_carried(task, sorted(numbers + backlog))
        if backlog_scope != task.rare.backlog_scope:
            task.set_rare(backlog_scope=backlog_scope)
        number, round_ms = task.rare.round + 1, self._context.now_ms + delay_ms
        task.set_rare(round=number, round_ms=round_ms, read_scope=read_scope, news=ROUND_ENDED)
        self._set_scope(read, read_scope)
        self._set_scope(kept, task.child_scope)
        self._store.counts.resize(task, len(payload) - len(task.payload))
        task.payload, task.retry_count, task.lost_sessions = payload, 0, 0
        self._store.attempts.reset_age(task)
        self._store.history.note_error(task, "")
        self._store.children.note_raised(task, None)
        self._store.extras.set_error_type(task.number, "")

    def _set_scope(self, values: list[Task], scope: str) -> None:
        self._context.work.spent_us += len(values) * RESCOPE_US
        for each in values:
            self._store.frozen.changing(each.number)
            self._store.children.mailboxes.remove(each)
            each.key = each.key and self._lookup.move_key(each.key, scope)
            self._store.children.mailboxes.add(each)
            # Like an early signal. Workers see from this that the new round has not waited for it.
            each.available_ms = each.create_ms + 1
