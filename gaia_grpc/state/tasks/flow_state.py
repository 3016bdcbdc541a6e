"""GetFlowState: reads the task that an enqueue with `ensure` would return, without a write."""

from gaia.command.v1 import query_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.commands import DIALOGS_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.tasks.accounts import due_account
from gaia_grpc.state.tasks.ensuring import Ensuring
from gaia_grpc.state.tasks.record import BLOCKED, COMPLETED, Task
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
        return result

    def _is_behind(self, flow: Task) -> bool:
        children = self._store.children
        if not flow.rare.reply_scope or (flow.state == BLOCKED and children.must_wait(flow)):
            return False
        numbers = children.current(flow, after=flow.rare.children_after)  # without the backlog
        current = filter(None, map(self._store.numbered, reversed(numbers)))
        return any(each.rare.reply_to and each.state == COMPLETED for each in current)
