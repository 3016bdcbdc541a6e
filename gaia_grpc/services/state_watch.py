"""Watches of tasks, their output and sessions, each with a cursor into this peer's state.

No queue is kept: the next messages come from a query, so a slow reader delays only itself.
"""

import asyncio
from collections.abc import AsyncGenerator, Callable
from typing import Any

from gaia.command.v1 import query_pb2
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.common.usage_bounds import MAX_OUTPUT_PIECE_BYTES
from gaia_grpc.node.api import ReadConsistency
from gaia_grpc.services.access.caller import signed
from gaia_grpc.services.ingress import Ingress, read
from gaia_grpc.services.progress import Progress
from gaia_grpc.state.base.topics import SESSIONS, TASKS, task_output
from gaia_grpc.state.base.topics import task as task_topic

LEAST_PAUSE_S = 0.020
"""Pause after each read. It limits a watch of a busy queue to 50 reads a second."""
MOST_PAUSE_S = 0.320
"""Pause while reads find nothing for the watch. A watch of a rare type must not cost a read for
each change of a busy queue."""
SHARED_TOPICS = (TASKS, SESSIONS)
"""Other topics change only for their own watches, which so need no pause."""
TASKS_PER_READ = 100
SESSIONS_PER_READ = 50
"""At most so many are in one message of the full picture, which stays below 2 MiB."""

Next = Callable[[query_pb2.WatchPlace | None], "query_pb2.Query"]


def watch_tasks(
    ingress: Ingress, request: task_pb2.WatchTasksRequest
) -> AsyncGenerator[task_pb2.WatchTasksResponse]:
    """Yields the messages of a watch of tasks, without end."""

    def query(place: query_pb2.WatchPlace | None) -> query_pb2.Query:
        body = query_pb2.WatchTasksQuery(filter=request, place=place, limit=TASKS_PER_READ)
        return query_pb2.Query(watch_tasks=body)

    kind = task_pb2.WATCH_KIND_PROGRESS
    # Each caller that waits for a result, and each running handler, has a watch of one task.
    topic = task_topic(request.task_id) if request.task_id else TASKS
    watch = _Watch(ingress, request, "watch_tasks", topic, query)
    return watch.messages(lambda **fields: task_pb2.WatchTasksResponse(kind=kind, **fields))


def watch_sessions(
    ingress: Ingress, request: session_pb2.WatchSessionsRequest
) -> AsyncGenerator[session_pb2.WatchSessionsResponse]:
    """Yields the messages of a watch of sessions, without end."""

    def query(place: query_pb2.WatchPlace | None) -> query_pb2.Query:
        body = query_pb2.WatchSessionsQuery(filter=request, place=place, limit=SESSIONS_PER_READ)
        return query_pb2.Query(watch_sessions=body)

    kind = session_pb2.WATCH_KIND_PROGRESS
    watch = _Watch(ingress, request, "watch_sessions", SESSIONS, query)
    return watch.messages(lambda **fields: session_pb2.WatchSessionsResponse(kind=kind, **fields))


async def watch_output(
    ingress: Ingress, request: task_pb2.WatchOutputRequest
) -> AsyncGenerator[task_pb2.WatchOutputResponse]:
    """Yields a task's output, and ends after the finished task."""
    progress = Progress(ingress.log, task_output(request.task_id), request.interval_ms)
    timeout_s = ingress.consensus.default_timeout_ms / 1000
    # The reader may come from a peer that was ahead, and would take an older attempt for a new one.
    consistency, is_first = ReadConsistency.LINEARIZABLE, True
    while True:
        query = signed(query_pb2.Query(watch_output=request))
        piece = (await read(ingress.log, query, consistency, timeout_s)).watch_output
        size_bytes = len(piece.data)
        has_news = is_first or size_bytes > 0 or piece.restarted or piece.last
        request.claim_token, request.offset = piece.claim_token, piece.offset + size_bytes
        consistency, is_first = ReadConsistency.LOCAL, False
        if progress.is_due(has_news=has_news) or has_news:
            yield piece
        if piece.last:
            return
        if size_bytes < MAX_OUTPUT_PIECE_BYTES:
            await progress.wait()


class _Watch:
    def __init__(
        self,
        ingress: Ingress,
        request: task_pb2.WatchTasksRequest | session_pb2.WatchSessionsRequest,
        name: str,
        topic: str,
        query: Next,
    ) -> None:
        self._log = ingress.log
        self._timeout_s = ingress.consensus.default_timeout_ms / 1000
        self._request = request
        self._name = name
        self._topic = topic
        self._query = query

    async def messages[Response: (task_pb2.WatchTasksResponse, session_pb2.WatchSessionsResponse)](
        self, nothing_new: Callable[..., Response]
    ) -> AsyncGenerator[Response]:
        progress = Progress(self._log, self._topic, self._request.interval_ms)
        place = self._first_place()
        pause_s = LEAST_PAUSE_S
        while True:
            answer = await self._read(place)
            place = answer.place
            messages = answer.messages[:]
            for message in messages:
                yield message
            if answer.more:
                await asyncio.sleep(0)
                continue
            status = progress.status_if_due(has_news=bool(messages))
            # This peer may be behind the one that served the watch before.
            if status is not None and place.index <= status.applied_index:
                yield nothing_new(
                    applied_index=status.applied_index,
                    through_index=place.index,
                    cluster_id=status.cluster_id,
                )
            pause_s = LEAST_PAUSE_S if messages else min(pause_s * 2, MOST_PAUSE_S)
            await progress.wait(pause_s if self._topic in SHARED_TOPICS else 0.0)

    def _first_place(self) -> query_pb2.WatchPlace | None:
        """Returns the place to go on from; None begins with the full picture."""
        request = self._request
        if not request.after_index:
            return None
        own = self._log.status().cluster_id
        if request.cluster_id and own and request.cluster_id != own:
            # The index is another cluster's. A place before all changes starts the watch again.
            return query_pb2.WatchPlace(index=-1)
        return query_pb2.WatchPlace(index=request.after_index, complete=True)

    async def _read(self, place: query_pb2.WatchPlace | None) -> Any:
        query = signed(self._query(place))
        found = await read(self._log, query, ReadConsistency.LOCAL, self._timeout_s)
        return getattr(found, self._name)
