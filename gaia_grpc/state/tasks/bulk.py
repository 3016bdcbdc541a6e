"""Cancels, requeues and deletes tasks by a filter, a bounded number in each log entry.

The state keeps nothing about a bulk action. Its page token holds the range of task numbers that is
left, and the log time at which it began. So it can continue at any peer, and a repeated step does
not requeue a task that has failed again since.

A dry run selects and skips tasks by the same functions. Its token also holds the tasks that it
would have changed and that later tasks depend on.

Without `include_children`, a cancel skips the children of an unfinished flow. A requeue skips those
whose flow has continued or completed without them. A deletion skips those of a flow that is not
completed, which would run them again.
"""

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from heapq import heappop, heappush
from itertools import islice, takewhile
from typing import Final

from gaia.command.v1 import command_pb2, query_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.state.base import page_tokens, refusal
from gaia_grpc.state.base.commands import (
    CONVERSATION_LEVEL,
    MAX_EXAMPLES,
    STUDENT_TASKS_LEVEL,
    TASK_ERASURE_LEVEL,
    UNDO_LEVEL,
)
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.tasks.dependencies import TaskDependencies
from gaia_grpc.state.tasks.endings import TaskEndings
from gaia_grpc.state.tasks.filters import check_ages, filter_test
from gaia_grpc.state.tasks.flows.child_outcomes import ChildOutcomes
from gaia_grpc.state.tasks.record import (
    BLOCKED,
    CANCELLED,
    FAILED,
    FINISHED_STATES,
    OPEN_STATES,
    State,
    Task,
    state_name,
    task_id_of,
    task_number_of,
)
from gaia_grpc.state.tasks.store import TaskStore

MAX_CHANGED: Final = 50
"""Few enough that a write which arrives meanwhile hardly waits; `make bench ONLY=bulk`."""
MAX_EXAMINED: Final = 1_000
CANCEL: Final = task_pb2.BULK_ACTION_CANCEL
REQUEUE: Final = task_pb2.BULK_ACTION_REQUEUE
STATES: Final[Mapping[int, tuple[State, ...]]] = {
    CANCEL: OPEN_STATES,
    REQUEUE: (FAILED, CANCELLED),
    task_pb2.BULK_ACTION_DELETE: FINISHED_STATES,
}
_RANGE: Final = re.compile("([0-9]{1,20}) ([0-9]{1,20}) ([0-9]{1,20})(?: ([0-9]{1,18}))?")
_CHANGED: Final = re.compile("([0-9]{1,20}):([0-9]{1,20})")


@dataclass(slots=True)
class _Range:
    """The task numbers that are left, both ends included."""

    first: int
    last: int
    began_ms: int
    cancel_id: int = 0
    """The log index of the first step."""


class BulkActions:
    def __init__(
        self,
        context: Context,
        store: TaskStore,
        endings: TaskEndings,
        dependencies: TaskDependencies,
        check_room: Callable[[int], None],
    ) -> None:
        self._context = context
        self._store = store
        self._endings = endings
        self._dependencies = dependencies
        self._check_room = check_room

    @property
    def _has_undo(self) -> bool:
        return self._context.feature_level >= UNDO_LEVEL

    def _student_of(self, body: task_pb2.BulkUpdateTasksRequest) -> str:
        return body.filter.student_id if self._context.feature_level >= STUDENT_TASKS_LEVEL else ""

    def update(self, body: task_pb2.BulkUpdateTasksRequest) -> command_pb2.CommandResult:
        """Performs one step. A full queue ends it early, and refuses the next one."""
        left = self._range(body, body.page_token, self._context.now_ms)
        if body.action == CANCEL and self._has_undo:
            left.cancel_id = left.cancel_id or self._context.index
        dead_letters = self._store.totals.dead_letters
        step = task_pb2.BulkUpdateTasksResponse()
        outcomes = ChildOutcomes(self._context, self._store)
        for task in self._matching(body, left):
            if step.count + step.skipped == MAX_CHANGED or not self._context.work.has_room():
                break
            if body.action == REQUEUE and outcomes.follows_requeue(task):
                continue
            if self._keeps_wait(task, body) or _is_protected(task, body, outcomes):
                step.skipped_children += 1
                continue
            if body.action == CANCEL:
                self._store.attempts.note_cancel(task, left.cancel_id)
                step.dependents += len(self._store.children.open_of(task.number))
                self._endings.cancel(task, body.reason)
            elif body.action == REQUEUE:
                try:
                    self._check_room(1)
                except refusal.Refused:
                    if step.count:
                        break
                    raise
                if task.is_replaced or self._dependencies.failed_dependency(task):
                    step.skipped += 1
                    continue
                is_undo = self._has_undo and body.filter.cancel_id != 0
                step.dependents += self._dependencies.requeue(
                    task, is_undo=is_undo, from_start=body.from_start
                )
            elif not self._delete(task, step):
                break
            step.count += 1
        if left.cancel_id:
            step.cancel_id = left.cancel_id
            step.dependents += self._store.totals.dead_letters - dead_letters
        step.next_page_token = _token(body, left)
        ends_deletion = body.action == task_pb2.BULK_ACTION_DELETE and not step.next_page_token
        if ends_deletion and self._context.feature_level >= TASK_ERASURE_LEVEL:
            # Even without a match, since the log may hold tasks that have expired.
            self._store.deletion_index = self._context.index
        return command_pb2.CommandResult(bulk_update=step)

    def _keeps_wait(self, task: Task, body: task_pb2.BulkUpdateTasksRequest) -> bool:
        """Without it, a replay would give the flow other values than its stored steps have used.

        Raises `Refused` if the request names this wait alone.
        """
        if body.action != task_pb2.BULK_ACTION_DELETE or not task.is_wait:
            return False
        is_kept = self._context.feature_level >= CONVERSATION_LEVEL
        is_kept = is_kept and self._store.children.is_needed(task)
        if is_kept and body.filter.task_id:
            text = (
                f"{task.task_id} is a sleep, signal or message that its flow may read again: "
                f"delete the flow {task_id_of(task.parent)}, after you have cancelled it if need be"
            )
            raise refusal.refused(refusal.FAILED_PRECONDITION, "ILLEGAL_TRANSITION", text)
        return is_kept

    def _delete(self, task: Task, step: task_pb2.BulkUpdateTasksResponse) -> bool:
        """Deletes its finished children first, since they have parts of its payload.

        Returns False if that takes another step.
        """
        numbers = self._store.children.by_parent.get(task.number, [])[:]
        for child in filter(None, map(self._store.numbered, numbers)):
            if child.state in FINISHED_STATES:
                if step.dependents >= MAX_CHANGED or not self._delete(child, step):
                    return False
                step.dependents += 1
        self._store.delete(task)
        return True

    def count(self, body: task_pb2.BulkUpdateTasksRequest, now_ms: int) -> query_pb2.QueryResult:
        """Performs one step of a dry run. Each task comes after its dependencies."""
        store, (token, _, earlier) = self._store, body.page_token.partition(" ")
        left = self._range(body, token, now_ms)
        found = query_pb2.TaskCount(page_token=_token(body, left, always=True))
        changed = {int(number): int(last) for number, last in _CHANGED.findall(earlier)}
        matches, end = self._test(body, left.began_ms), max([left.last, *changed.values()])
        outcomes = ChildOutcomes(self._context, store)
        with_children = () if body.from_start or body.filter.cancel_id else changed
        for examined, task in enumerate(self._to_count(body, left.first - 1, changed)):
            if task.number > end:
                break
            if examined == MAX_EXAMINED:
                left.first = task.number
                needed = [f"{each}:{last}" for each, last in changed.items() if last >= left.first]
                found.next_page_token = " ".join((_token(body, left, always=True), *needed))
                break
            if body.action == REQUEUE and outcomes.follows_requeue(task, with_children):
                if task.parent not in changed:  # an earlier requeue covers it
                    continue
                found.dependents += 1
            elif task.number > left.last or not matches(task):
                if not self._follows(task, body.action, changed):
                    continue
                found.dependents += 1
            elif self._keeps_wait(task, body) or _is_protected(task, body, outcomes):
                found.skipped_children += 1
                continue
            elif body.action == REQUEUE and (
                task.is_replaced or self._dependencies.failed_dependency(task, changed)
            ):
                found.skipped += 1
                continue
            else:
                found.count += 1
                if found.count <= MAX_EXAMPLES:
                    found.examples.add().MergeFromString(store.encoder.task(task))
            last_child = store.children.by_parent.get(task.number, [0])[-1]
            if last := max([last_child, *store.extras.dependents_of(task.number)]):
                changed[task.number], end = last, max(end, last)
        return query_pb2.QueryResult(count_tasks=found)

    def _to_count(
        self, body: task_pb2.BulkUpdateTasksRequest, after: int, changed: Mapping[int, int]
    ) -> Iterator[Task]:
        """Yields the tasks that may match or follow. `changed` grows meanwhile."""
        store, student_id = self._store, self._student_of(body)
        if not student_id:
            yield from store.after(after)
            return
        own = store.students.numbers(store.students.groups_of(student_id), after)
        number, followers = next(own, 0), list[int]()

        def add_dependents(of: int) -> None:
            for each in store.extras.dependents_of(of) if of in changed else ():
                heappush(followers, each)

        for each in list(changed):
            add_dependents(each)
        while number or followers:
            if followers and (not number or followers[0] < number):
                following = heappop(followers)
            else:
                following, number = number, next(own, 0)
            if following > after and (task := store.numbered(following)) is not None:
                yield task
                add_dependents(after := following)

    def _follows(self, task: Task, action: int, numbers: Mapping[int, int]) -> bool:
        """Returns whether the action on these tasks also ends or deletes this one."""
        if action == REQUEUE or task.state not in STATES[action]:
            return False
        if task.parent in numbers:
            return True
        extra = self._store.extras.get(task.number) if task.state == BLOCKED else None
        return extra is not None and any(each in numbers for each in extra.waiting_for)

    def _range(self, body: task_pb2.BulkUpdateTasksRequest, token: str, now_ms: int) -> _Range:
        """Checks the request, and returns what is left of its tasks."""
        states = STATES.get(body.action)
        if states is None:
            raise refusal.invalid("action", "action is required")
        # Older versions don't know these two fields, so below their levels they have no effect.
        names_set = {field.name for field, _ in body.filter.ListFields()}
        if not self._student_of(body):
            names_set.discard("student_id")
        if not names_set or (names_set == {"cancel_id"} and not self._has_undo):
            raise refusal.invalid("filter", "the filter is empty, and would match every task")
        if body.filter.state and body.filter.state not in states:
            names = ", ".join(map(state_name, states))
            raise refusal.invalid("filter.state", f"this action applies only to the states {names}")
        check_ages(body.filter, "filter.")
        if token:
            numbers = _RANGE.fullmatch(page_tokens.decode(_selection(body), token))
            if numbers is None or (numbers[4] and not self._has_undo):
                raise refusal.invalid("page_token", "the page_token is not one of this action")
            return _Range(*map(int, numbers.groups("0")))
        if body.filter.task_id:
            number = task_number_of(body.filter.task_id)
            return _Range(number, min(number, self._store.last_number), now_ms)
        return _Range(1, self._store.last_number, now_ms)

    def _matching(self, body: task_pb2.BulkUpdateTasksRequest, left: _Range) -> Iterator[Task]:
        """Yields the tasks of one step. Each leaves the range when the next one is asked for.

        A cancellation begins with the newest. Otherwise a task would fail with its dependency
        before its own turn, and become a dead letter.
        """
        store, newest_first = self._store, body.action == CANCEL
        start = left.last + 1 if newest_first else left.first - 1
        tasks = store.before(start) if newest_first else store.after(start)
        if student_id := self._student_of(body):
            groups = store.students.groups_of(student_id)
            numbers = store.students.numbers(groups, start, descending=newest_first)
            tasks = filter(None, map(store.numbered, numbers))
        # A list, since the action may drop tasks. That is also why each is looked up again.
        in_range = takewhile(lambda task: left.first <= task.number <= left.last, tasks)
        examined = list(islice(in_range, MAX_EXAMINED))
        matches = self._test(body, left.began_ms)
        for task in examined:
            if matches(task) and store.numbered(task.number) is task:
                yield task
            if newest_first:
                left.last = task.number - 1
            else:
                left.first = task.number + 1
        if len(examined) < MAX_EXAMINED:
            left.first = left.last + 1

    def _test(self, body: task_pb2.BulkUpdateTasksRequest, began_ms: int) -> Callable[[Task], bool]:
        wanted, sight = body.filter, self._context.sight
        states = (wanted.state,) if wanted.state else STATES[body.action]
        task_type, school_id = wanted.task_type, sight.school_id if sight else ""
        student_id = self._student_of(body)
        cancel_id = wanted.cancel_id if self._has_undo else 0
        is_undo = cancel_id != 0 and body.action == REQUEUE
        passes = filter_test(wanted, self._store.extras, began_ms)

        def matches(task: Task) -> bool:
            if task.state not in states or task_type not in ("", task.task_type):
                return False
            return (
                passes(task)
                and (task.state in OPEN_STATES or task.update_ms <= began_ms)
                and student_id in ("", task.rare.student_id)
                # An undo also covers the dependents in other schools that failed with the cancel.
                and (school_id in ("", task.school) or (is_undo and task.state == FAILED))
                and cancel_id in (0, task.rare.cancel_id)
            )

        def matches_by_itself(task: Task) -> bool:
            """A child goes with its parent, which would otherwise resume with the child's error."""
            if not (is_match := matches(task)) or not task.parent:
                return is_match
            ancestors = self._store.children.ancestors(task)
            if body.action == REQUEUE:  # unless it was discarded, or is about to be
                return not any(
                    task.number <= each.rare.children_after or (body.from_start and matches(each))
                    for each in ancestors
                )
            linked = takewhile(lambda each: each.state in STATES[body.action], ancestors)
            return not any(map(matches, linked))

        return matches if wanted.task_id else matches_by_itself


def _is_protected(
    task: Task, body: task_pb2.BulkUpdateTasksRequest, outcomes: ChildOutcomes
) -> bool:
    """Returns whether the action would change an outcome that a flow needs or has used."""
    if not task.parent or body.include_children or body.filter.task_id:
        return False
    if body.action == REQUEUE and body.filter.cancel_id:
        return outcomes.is_used_since_cancel(task)
    if body.action == REQUEUE:
        return outcomes.is_used(task)
    if body.action == CANCEL:
        return outcomes.is_awaited(task)
    return outcomes.is_needed(task) or outcomes.holds_message_id(task)


def _selection(body: task_pb2.BulkUpdateTasksRequest) -> task_pb2.BulkUpdateTasksRequest:
    return task_pb2.BulkUpdateTasksRequest(action=body.action, filter=body.filter)


def _token(body: task_pb2.BulkUpdateTasksRequest, left: _Range, *, always: bool = False) -> str:
    if left.first > left.last and not always:
        return ""
    text = f"{left.first} {left.last} {left.began_ms} {left.cancel_id or ''}"
    return page_tokens.encode(_selection(body), text.rstrip(" "))
