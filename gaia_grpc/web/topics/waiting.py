"""Why no task of a type runs although some are pending.

Fields on the socket:

- `waiting`: has, for operators, `reasons` for up to 20 types with pending tasks and no running one:
  `no_worker`, `paused_limit`, or empty.
"""

from contextlib import suppress

from gaia.task.v1 import task_pb2

from gaia_grpc.client import LOCAL
from gaia_grpc.errors import NotFoundError
from gaia_grpc.web.feeds import PolledFeed, Shape

MOST_TYPES = 20
MOST_SESSIONS = 1_000
UNFIT = {
    task_pb2.ASSIGNMENT_OBSTACLE_UNHEALTHY,
    task_pb2.ASSIGNMENT_OBSTACLE_NO_AFFINITY,
    task_pb2.ASSIGNMENT_OBSTACLE_OTHER_TYPES,
}
"""A session with one of these is no worker for the task."""


class WaitingFeed(PolledFeed):
    """`reasons` has what `reason_of` says of the oldest task of the types that waited longest."""

    sections = frozendict(reasons=Shape.BY_KEY)
    interval_s = 5.0
    may_be_large = True

    async def _read(self) -> None:
        stats = await self._client.tasks.stats(by_type=True, consistency=LOCAL)
        stalled = [each for each in stats.types if each.pending and not each.claimed]
        stalled.sort(key=lambda each: each.next_available_time.ToMilliseconds())
        names = [each.task_type for each in stalled[:MOST_TYPES]]
        self.replace("reasons", {name: await self._find_reason(name) for name in names})
        self.complete()

    async def _find_reason(self, task_type: str) -> str:
        tasks = self._client.tasks
        pending = tasks.list(
            state=task_pb2.TASK_STATE_PENDING, task_type=task_type, page_size=1, consistency=LOCAL
        )
        with suppress(NotFoundError, StopAsyncIteration):  # it has gone meanwhile
            task = await anext(pending)
            return reason_of(await tasks.explain(task, page_size=MOST_SESSIONS, consistency=LOCAL))
        return ""


def reason_of(why: task_pb2.ExplainAssignmentResponse) -> str:
    """Returns `no_worker` or `paused_limit` if that holds for all sessions; else nothing."""
    if len(why.explanations) < why.total_sessions:
        return ""
    fitting = [each.obstacles for each in why.explanations if UNFIT.isdisjoint(each.obstacles)]
    if not fitting:
        return "no_worker"
    is_paused = all(task_pb2.ASSIGNMENT_OBSTACLE_PAUSED in each for each in fitting)
    return "paused_limit" if is_paused else ""
