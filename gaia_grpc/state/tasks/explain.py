"""Explains why each session would or would not get a task, and what the task needs.

The queue's index tells which task a session would get next. So an explanation costs as much as a
claim, however many tasks wait. Only the sessions of the page are explained.
"""

import heapq
from collections.abc import Mapping

from gaia.command.v1 import query_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.common.task_parts import describe_wait
from gaia_grpc.state.base import page_tokens
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.text import lower
from gaia_grpc.state.base.timestamps import timestamp
from gaia_grpc.state.sessions.record import HEALTHY, Session
from gaia_grpc.state.sessions.score import NONE, affinity_score
from gaia_grpc.state.sessions.table import SessionTable, explain
from gaia_grpc.state.tasks.flows.child_outcomes import ChildOutcomes, is_requeueing
from gaia_grpc.state.tasks.flows.holds import hold_reason_of
from gaia_grpc.state.tasks.lines import line_share
from gaia_grpc.state.tasks.record import (
    BLOCKED,
    CLAIMED,
    COMPLETED,
    OPEN_STATES,
    PENDING,
    SCHEDULED,
    Task,
    state_name,
    task_id_of,
)
from gaia_grpc.state.tasks.store import TaskStore
from gaia_grpc.state.tasks.waiting_results import has_waiting_result
from gaia_grpc.state.tasks.waits import WaitList

NOT_PENDING = task_pb2.ASSIGNMENT_OBSTACLE_TASK_NOT_PENDING
UNHEALTHY = task_pb2.ASSIGNMENT_OBSTACLE_UNHEALTHY
NO_CAPACITY = task_pb2.ASSIGNMENT_OBSTACLE_NO_CAPACITY
NO_AFFINITY = task_pb2.ASSIGNMENT_OBSTACLE_NO_AFFINITY
BEHIND = task_pb2.ASSIGNMENT_OBSTACLE_BEHIND_ANOTHER
LIMIT = task_pb2.ASSIGNMENT_OBSTACLE_LIMIT
PAUSED = task_pb2.ASSIGNMENT_OBSTACLE_PAUSED
IN_LINE = task_pb2.ASSIGNMENT_OBSTACLE_IN_LINE
RESERVED = task_pb2.ASSIGNMENT_OBSTACLE_MONEY_RESERVED
HOLDS_SUSPECT = task_pb2.ASSIGNMENT_OBSTACLE_HOLDS_SUSPECT
OTHER_TYPES = task_pb2.ASSIGNMENT_OBSTACLE_OTHER_TYPES
TYPE_PAUSED = task_pb2.ASSIGNMENT_OBSTACLE_TYPE_PAUSED

NEEDS: Mapping[int, str] = {
    UNHEALTHY: "a heartbeat in time",
    NO_CAPACITY: "to end one of its tasks",
    NO_AFFINITY: "include_unmatched in its claim",
    LIMIT: "room in its limit",
    PAUSED: "the provider to answer again",
    TYPE_PAUSED: "the type to be resumed",
    RESERVED: "money that running tasks of the account have reserved",
    HOLDS_SUSPECT: "to end its other task whose worker was lost twice; it runs one at a time",
}

type Kind = tuple[str, int, bool]
MOST_NAMED = 8
"""Dependencies, or types of tasks, that an explanation names."""


class TaskExplainer:
    """Answers `ExplainAssignmentRequest`."""

    def __init__(
        self, context: Context, sessions: SessionTable, store: TaskStore, waits: WaitList
    ) -> None:
        self._context = context
        self._waits = waits
        self._sessions = sessions
        self._store = store

    def explain(
        self, body: task_pb2.ExplainAssignmentRequest, now_ms: int
    ) -> query_pb2.QueryResult:
        """Returns the sessions that are closest to getting the task, each with its reasons."""
        task = self._store.existing(body.task_id)
        size = page_tokens.page_size(body.page_size)
        epoch = self._store.age.epoch_at(now_ms)
        ranked = []
        total = would = 0
        ahead: dict[Kind, Task | None] = {}
        for session in self._sessions:
            total += 1
            obstacles = self._find_obstacles(session, task, ahead, now_ms)
            would += not obstacles
            score = affinity_score(session.specialty, task.affinity)
            order = (len(obstacles), -score, -session.free_capacity, session.number)
            ranked.append((order, session, obstacles))
        best = heapq.nsmallest(size, ranked, key=lambda entry: entry[0])
        answer = task_pb2.ExplainAssignmentResponse(
            task=self._store.message(task),
            explanations=[
                self._explain_session(session, task, obstacles, ahead, now_ms)
                for _, session, obstacles in best
            ],
            explanation=self._describe(task, now_ms, (would, total), epoch),
            total_sessions=total,
            eligible_sessions=would,
        )
        return query_pb2.QueryResult(explain_assignment=answer)

    def _find_obstacles(
        self, session: Session, task: Task, ahead: dict[Kind, Task | None], now_ms: int
    ) -> tuple[task_pb2.AssignmentObstacle.ValueType, ...]:
        """Returns the obstacles; `ahead` caches the next task of each specialty and cost."""
        metering, kind = self._store.metering, _kind_of(session)
        found: list[task_pb2.AssignmentObstacle.ValueType] = []
        if task.state != PENDING:
            found.append(NOT_PENDING)
        if session.health != HEALTHY:
            found.append(UNHEALTHY)
        if not session.free_capacity:
            found.append(NO_CAPACITY)
        if (limit := session.limit) is not None and not limit.is_open:
            found.append(LIMIT if limit.outage is None else PAUSED)
        if task.state == PENDING and self._store.pauses.of(task):
            found.append(TYPE_PAUSED)
        elif self._waits_for_others(session, task):
            found.append(OTHER_TYPES)
        elif affinity_score(session.specialty, task.affinity) == NONE:
            found.append(NO_AFFINITY)
        elif task.state == PENDING and task.is_suspect and session.suspect:
            found.append(HOLDS_SUSPECT)
        elif self._line_of(task) is not None:
            found.append(IN_LINE)
        elif task.state == PENDING and metering.must_wait(
            task, session.estimate.cost_micros, now_ms
        ):
            found.append(RESERVED)
        elif task.state == PENDING:
            if kind not in ahead:
                task_types = (task.task_type,) if task.by_name_only else ()
                ahead[kind] = self._store.best_for(
                    session, task_types, now_ms, include_unmatched=False
                )
            if ahead[kind] is not task:
                found.append(BEHIND)
        return tuple(found)

    def _waits_for_others(self, session: Session, task: Task) -> bool:
        """Returns whether the session has waiting claims, and none takes the task's type."""
        asked = [waiter.task_types for waiter in self._waits.of_session(session)]
        return bool(asked) and not any(
            task.task_type in types if types else not task.by_name_only for types in asked
        )

    def _types_taken(self, session: Session) -> str:
        asked = [waiter.task_types for waiter in self._waits.of_session(session)]
        if not all(asked):
            return "it does not ask for it by name"
        names = sorted({name for types in asked for name in types})
        more = f" and {len(names) - MOST_NAMED} more" if names[MOST_NAMED:] else ""
        return f"it takes only {', '.join(names[:MOST_NAMED])}{more}"

    def _line_of(self, task: Task) -> tuple[str, Task, int] | None:
        """Returns key, head and length of the line in which the task waits behind others."""
        share = line_share(task)
        if task.state != PENDING or share is None or share.after_number:
            return None
        return (share.fair_key, *self._store.lines.of(task, share))

    def _explain_session(
        self,
        session: Session,
        task: Task,
        obstacles: tuple[task_pb2.AssignmentObstacle.ValueType, ...],
        ahead: Mapping[Kind, Task | None],
        now_ms: int,
    ) -> task_pb2.AssignmentExplanation:
        score = affinity_score(session.specialty, task.affinity)
        first = ahead.get(_kind_of(session)) if BEHIND in obstacles else None
        parts = [explain(session, task.affinity, score, now_ms)]
        if task.state == CLAIMED and task.session_id == session.session_id:
            parts.append("holds the task")
        elif NOT_PENDING in obstacles:
            parts.append(f"the task is {lower(state_name(task.state))}")
        elif first is not None:
            why = _why_first(session, first, task, self._store.age.epoch_at(now_ms))
            parts.append(f"{first.task_id} goes first: {why}")
        elif IN_LINE in obstacles and (line := self._line_of(task)) is not None:
            fair_key, first, _ = line
            parts.append(f"{first.task_id} goes first: it is the head of the line of {fair_key}")
        if task.state == PENDING and self._store.metering.would_fail(task, session, now_ms):
            parts.append("would fail it, since the budget has no room for its estimate")
        needs = [NEEDS[obstacle] for obstacle in obstacles if obstacle in NEEDS]
        if OTHER_TYPES in obstacles:
            needs.append(f"to claim this type: {self._types_taken(session)}")
        if not obstacles:
            parts.append("would get it now")
        elif needs:
            parts.append(f"needs {', '.join(needs)}")
        return task_pb2.AssignmentExplanation(
            session_id=session.session_id,
            session_name=session.name,
            affinity_score=score,
            eligible=not obstacles,
            explanation="; ".join(parts),
            obstacles=obstacles,
            ahead_task_id="" if first is None else first.task_id,
            free_capacity=session.free_capacity,
        )

    def _describe(self, task: Task, now_ms: int, sessions: tuple[int, int], epoch: int) -> str:
        """Describes the task's state and needs; `sessions` is (would get it now, total)."""
        text = self._describe_state(task, now_ms, sessions, epoch)
        if reason := hold_reason_of(task):
            text = f"held ({reason}); {text}"
        pause = self._store.pauses.of(task)
        if pause is not None and task.state in OPEN_STATES:
            end = f" until {pause.end_time.ToJsonString()}" if pause.HasField("end_time") else ""
            text = f"{text}; its type is paused{end} ({pause.reason})"
        deadline_ms = self._store.extras.deadline_of(task.number)
        if deadline_ms is not None and task.state in OPEN_STATES:
            left_s = self._store.seconds_until(deadline_ms, now_ms)
            text = f"{text}; its deadline passes in {left_s:.1f} s"
        return text

    def _describe_state(
        self, task: Task, now_ms: int, sessions: tuple[int, int], epoch: int
    ) -> str:
        if (line := self._line_of(task)) is not None:
            fair_key, head, length = line
            return f"pending in the line of {fair_key}: {length} tasks, {head.task_id} first"
        if task.state == PENDING:
            would, total = sessions
            named = f", if they claim {task.task_type} by name" if task.by_name_only else ""
            aged = f", priority {_aged_priority(task, epoch)}" if epoch > task.epoch else ""
            return f"pending{aged}; {would or 'none'} of {total} sessions would get it now{named}"
        if task.state == SCHEDULED:
            return _describe_scheduled(task, now_ms)
        if task.state == BLOCKED:
            return self._describe_blocked(task)
        if task.state == CLAIMED:
            left_s = self._store.seconds_until(task.claim_expire_ms, now_ms)
            return (
                f"claimed by {task.session_id} under the claim {task.claim_token}; "
                f"the claim ends in {left_s:.1f} s unless it is extended"
            )
        if task.state == COMPLETED:
            return "completed; nobody will get it"
        reason = f" ({task.last_error})" if task.last_error else ""
        is_used = ChildOutcomes(self._context, self._store).is_used(task)
        advice = "its flow has continued without it" if is_used else "needs RequeueTask"
        return f"{lower(state_name(task.state))}{reason}; {advice}"

    def _describe_blocked(self, task: Task) -> str:
        """Names the open dependencies and their states."""
        if is_requeueing(task):
            return "blocked; its failed children are being requeued"
        if task.claim_token:
            return f"blocked; {self._describe_children(task)}"
        extra = self._store.extras.get(task.number)
        waiting_for = extra.waiting_for if extra is not None else ()
        named = []
        for number in waiting_for[:MOST_NAMED]:
            other = self._store.numbered(number)
            standing = lower(state_name(other.state)) if other is not None else "not retained"
            named.append(f"{task_id_of(number)} ({standing})")
        more = len(waiting_for) - len(named)
        if more:
            named.append(f"{more} more")
        return f"blocked; waits for {', '.join(named)} to be completed"

    def _describe_children(self, parent: Task) -> str:
        """Names the first open waits, and counts the other open children."""
        numbers = sorted(self._store.children.open_of(parent.number))
        children = list(filter(None, map(self._store.numbered, numbers)))
        waits = [each for each in children if each.is_wait]
        parts = list(map(_describe_wait, waits[:MOST_NAMED]))
        if (count := len(numbers) - len(parts)) or not parts:
            parts.append(f"waits for {count} of its children to finish")
        if (held := next(filter(hold_reason_of, children), None)) is not None:
            parts.append(f"its child {held.task_id} is held ({hold_reason_of(held)})")
        return "; ".join(parts)


def _describe_wait(wait: Task) -> str:
    end = timestamp(wait.available_ms // 1000 * 1000).ToJsonString()
    return f"{describe_wait(wait.key[1] if wait.key else '')} until {end}"


def _kind_of(session: Session) -> Kind:
    """Returns what decides which task a session gets next."""
    return session.specialty, session.estimate.cost_micros, bool(session.suspect)


def _why_first(session: Session, first: Task, task: Task, epoch: int) -> str:
    """Returns the first difference in priority, affinity or age."""
    if first.priority - first.epoch != task.priority - task.epoch:
        return f"priority {_aged_priority(first, epoch)} over {_aged_priority(task, epoch)}"
    scores = [affinity_score(session.specialty, each.affinity) for each in (first, task)]
    if scores[0] != scores[1]:
        return f"affinity score {scores[0]} over {scores[1]}"
    if task.share and task.share.fair_key:
        return "its turn comes first"
    return "its flow is older" if first.ancestry and first.number > task.number else "older"


def _aged_priority(task: Task, epoch: int) -> str:
    """Returns the priority, with the levels that the task gained by age."""
    levels = epoch - task.epoch
    if levels <= 0:
        return str(task.priority)
    return f"{task.priority + levels} ({task.priority} and {levels} for its age)"


def _describe_scheduled(task: Task, now_ms: int) -> str:
    left_s = max(task.available_ms - now_ms, 0) / 1000
    if task.is_wait:
        return f"scheduled; its flow {_describe_wait(task)}; no worker claims it"
    if has_waiting_result(task):
        return "scheduled; its worker keeps the result until the queue has room (task.max_mib)"
    if task.rare.hold_reason:
        return f"a worker tries it again in {left_s:.1f} s"
    why = f"retry {task.retry_count} of {task.max_retries}" if task.retry_count else "delayed"
    return f"scheduled; {why}; may be claimed in {left_s:.1f} s"
