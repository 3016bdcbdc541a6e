"""GetFlowState: reads the task that an enqueue with `ensure` would return, without a write."""

from gaia.command.v1 import query_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.commands import DIALOGS_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.tasks.enqueue import rank_of_key
from gaia_grpc.state.tasks.record import BLOCKED, CANCELLED, COMPLETED, Task
from gaia_grpc.state.tasks.store import TaskStore

LAST_OWN_RANK = 3
"""See `rank_of_key`."""


class FlowStates:
    def __init__(self, context: Context, store: TaskStore) -> None:
        self._context = context
        self._store = store

    def get(self, body: task_pb2.GetFlowStateRequest, now_ms: int) -> query_pb2.QueryResult:
        del now_ms
        if self._context.feature_level < DIALOGS_LEVEL:
            raise refusal.feature_level_too_low("the state of a flow", DIALOGS_LEVEL)
        result = query_pb2.QueryResult(get_flow_state=task_pb2.GetFlowStateResponse())
        flow = self._with_own_key(body.idempotency_key)
        if flow and flow.task_type == body.task_type and flow.state not in (COMPLETED, CANCELLED):
            found = result.get_flow_state
            found.task.CopyFrom(self._store.message(flow))
            found.behind = self._is_behind(flow)
            if not (body.without_payload or self._context.slim):
                found.task.payload = flow.payload
        return result

    def _with_own_key(self, key: str) -> Task | None:
        """Begins with the newest, and so seldom passes the tasks that were replaced."""
        store, sight = self._store, self._context.task_sight
        school_id = self._context.sight.school_id if self._context.sight else ""
        roots, _ = store.numbers_with_key(key, store.last_number + 1, descending=True)
        best, best_rank = None, LAST_OWN_RANK + 1
        for task in filter(None, map(store.numbered, roots)):
            if task.is_replaced or (sight is not None and sight.hides_task(task)):
                continue
            rank = rank_of_key(task, self._context.asked_by, school_id)
            if rank == 0:
                return task
            if rank is not None and rank < best_rank:
                best, best_rank = task, rank
        return best

    def _is_behind(self, flow: Task) -> bool:
        children = self._store.children
        if not flow.rare.reply_scope or (flow.state == BLOCKED and children.must_wait(flow)):
            return False
        current = filter(None, map(self._store.numbered, reversed(children.current(flow))))
        return any(each.rare.reply_to and each.state == COMPLETED for each in current)
