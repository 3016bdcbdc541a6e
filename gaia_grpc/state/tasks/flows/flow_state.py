"""GetFlowState: reads the task that an enqueue with `ensure` would return, without a write."""

from bisect import bisect_left

from gaia.command.v1 import query_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.common.task_parts import MESSAGE_SUFFIX
from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.commands import DIALOGS_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.tasks.accounts import due_account
from gaia_grpc.state.tasks.ensuring import Ensuring
from gaia_grpc.state.tasks.queries import MAX_RESULT_BYTES
from gaia_grpc.state.tasks.record import BLOCKED, COMPLETED, Task, task_number_of
from gaia_grpc.state.tasks.store import TaskStore


class FlowStates:
    def __init__(self, context: Context, store: TaskStore, ensuring: Ensuring) -> None:
        self._context = context
        self._store = store
        self._ensuring = ensuring

    def get(self, body: task_pb2.GetFlowStateRequest, now_ms: int) -> query_pb2.QueryResult:
        del now_ms
        if self._context.feature_level < DIALOGS_LEVEL:
            raise refusal.feature_level_too_low("the state of a flow", DIALOGS_LEVEL)
        result = query_pb2.QueryResult(get_flow_state=task_pb2.GetFlowStateResponse())
        who = self._context.asked_by, self._context.sight.school_id if self._context.sight else ""
        if flow := self._ensuring.flow_of(body.task_type, body.idempotency_key, *who):
            found = result.get_flow_state
            found.task.CopyFrom(self._store.message(flow))
            found.task.account = due_account(flow)  # by which `ensure` decides whether to write
            found.behind = self._is_behind(flow)
            if not (body.without_payload or self._context.slim):
                found.task.payload = flow.payload
            if body.dialog and not self._context.slim:
                self._add_turns(found, flow, body)
        return result

    def _add_turns(
        self, found: task_pb2.GetFlowStateResponse, flow: Task, body: task_pb2.GetFlowStateRequest
    ) -> None:
        children, size_bytes = self._store.children, 0
        numbers = children.mailboxes.messages(flow, body.dialog)
        if body.next_turn:  # the round of the first page may have ended
            numbers = children.by_parent.get(flow.number, [])
            numbers = numbers[bisect_left(numbers, task_number_of(body.next_turn)) :]
        for child in filter(None, map(self._store.numbered, numbers)):
            key = child.key[1] if child.key and child.is_wait else ""
            mailbox, _, message_id = key.removesuffix(MESSAGE_SUFFIX).partition("/")
            if mailbox != body.dialog or not key.endswith(MESSAGE_SUFFIX):
                continue
            reply = self._store.replies.find(flow, key)
            if reply is None and (child.last_error or child.rare.is_answered):
                continue  # the flow has declined it
            if size_bytes > MAX_RESULT_BYTES:
                found.next_turn = child.task_id
                return
            size_bytes += len(child.result)
            turn = found.turns.add(message_id=message_id, value=child.result)
            if reply is not None:
                turn.reply_task_id, turn.reply_task_type = reply.task_id, reply.task_type

    def _is_behind(self, flow: Task) -> bool:
        children = self._store.children
        if not flow.rare.reply_scope or (flow.state == BLOCKED and children.must_wait(flow)):
            return False
        numbers = children.current(flow, after=flow.rare.children_after)  # without the backlog
        current = filter(None, map(self._store.numbered, reversed(numbers)))
        return any(each.rare.reply_to and each.state == COMPLETED for each in current)
