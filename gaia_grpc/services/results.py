"""GetTask. With `wait`, it reads this peer's state again until the task has finished."""

from typing import Final

from gaia.command.v1 import query_pb2
from gaia.common.v1.common_pb2 import CONSISTENCY_LOCAL
from gaia.task.v1 import task_pb2

from gaia_grpc.services.ingress import Ingress
from gaia_grpc.services.long_polls import LongPolls
from gaia_grpc.services.port.calls import Calls
from gaia_grpc.services.port.deadlines import Context, milliseconds
from gaia_grpc.state.base.topics import task_output

WAITS_PER_CALL: Final = 4
"""So many may wait for each call that a peer admits. They don't count among those calls."""
_FINISHED: Final = (
    task_pb2.TASK_STATE_COMPLETED,
    task_pb2.TASK_STATE_FAILED,
    task_pb2.TASK_STATE_CANCELLED,
)


class ResultWaits(LongPolls):
    def __init__(self, ingress: Ingress, calls: Calls) -> None:
        super().__init__(ingress, "a result")
        self._calls = calls
        self._most = WAITS_PER_CALL * ingress.limits.max_concurrent_calls

    async def read(
        self, request: task_pb2.GetTaskRequest, context: Context
    ) -> task_pb2.GetTaskResponse:
        ingress, query = self._ingress, query_pb2.Query(get_task=request)
        if not request.HasField("wait"):
            return (await ingress.query(context, query, request.consistency)).get_task
        version = ingress.log.topic_version(topic := task_output(request.task_id))
        found = (await ingress.query(context, query, request.consistency)).get_task
        if found.task.state in _FINISHED:
            return found
        if not self.is_stopped:
            self._calls.apart += 1
            try:
                async with self.waiting(context, milliseconds(request.wait), self._most) as wait_s:
                    while True:
                        version = await ingress.log.wait_topic(topic, version, timeout_s=wait_s)
                        if (found := await self._read_here(query, context)).task.state in _FINISHED:
                            return found
            finally:
                self._calls.apart -= 1
        query.get_task.ClearField("wait")  # with it, an open task has only its state
        return await self._read_here(query, context)

    async def _read_here(
        self, query: query_pb2.Query, context: Context
    ) -> task_pb2.GetTaskResponse:
        return (await self._ingress.query(context, query, CONSISTENCY_LOCAL)).get_task
