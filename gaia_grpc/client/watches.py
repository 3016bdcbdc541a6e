"""Watches of tasks and sessions, which continue at any peer after a failure.

Every message carries `through_index`: the peer has sent all changes up to that log entry. The watch
keeps it as its cursor, so after a reconnect it gets only later changes. If a peer no longer has
them, it sends RESYNC and then the full state again.
"""

import copy
from collections.abc import Callable

from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.client.calls._arguments import Seconds, to_seconds
from gaia_grpc.client.connection import Connection
from gaia_grpc.client.streams import ResumableStream, StreamMethod, Subscription, silence_after

DEFAULT_INTERVAL_S = 5.0
# The kinds of both contracts have the same numbers.
CHANGES = (int(task_pb2.WATCH_KIND_CHANGED), int(task_pb2.WATCH_KIND_REMOVED))
RESYNC = int(task_pb2.WATCH_KIND_RESYNC)
PROGRESS = int(task_pb2.WATCH_KIND_PROGRESS)


class StateWatch[
    Request: "task_pb2.WatchTasksRequest | session_pb2.WatchSessionsRequest",
    Response: "task_pb2.WatchTasksResponse | session_pb2.WatchSessionsResponse",
](Subscription[Response]):
    """The messages of a watch: an async iterator and context manager.

    async with client.tasks.watch(task_type="grade") as watch:
        async for message in watch:
            ...

    First come EXISTING messages with the present records, several in each, then COMPLETE. After
    that each change comes once, as CHANGED or REMOVED. After RESYNC, forget all records: the full
    state follows again.
    """

    def __init__(
        self,
        connection: Connection,
        method: StreamMethod[Request, Response],
        request: Request,
        identify: Callable[[Response], str],
        resync: Callable[[], Response],
        *,
        interval: Seconds,
        address: str | None,
        timeout: Seconds | None,
    ) -> None:
        """Use `client.tasks.watch(...)` or `client.sessions.watch(...)`.

        Args:
            connection: the peers.
            method: chooses the stub's method.
            request: the filter; the watch sets the cursor in it.
            identify: returns the id of the record in a message.
            resync: returns a RESYNC message.
            interval: longest silence of a healthy peer, in seconds.
            address: the peer to ask first.
            timeout: seconds without an answer from any peer before an error. None gives up only if
                a proxy refuses the new stream for the client's timeout.
        """
        self._base_request = request
        interval = to_seconds(interval)
        self._base_request.interval_ms = round(interval * 1000)
        self._identify = identify
        self._resync = resync
        self._through_index = 0
        self._cluster_id = ""
        self._delivered: set[tuple[str, int]] = set()
        """(id, index) of the changes after the cursor that the caller has, all of one log entry."""
        self._started = False
        self._needs_resync = False
        self._held_back: Response | None = None
        super().__init__(
            ResumableStream(
                connection,
                method,
                self._request,
                silence=silence_after(interval),
                timeout=timeout,
                address=address,
                may_spread=bool(getattr(request, "task_id", "")),
            )
        )

    @property
    def through_index(self) -> int:
        """The caller has all changes up to this log entry; 0 before COMPLETE."""
        return self._through_index

    async def next(self, timeout: Seconds | None = None) -> Response | None:
        """Returns the next message, or None if none arrived within `timeout` seconds.

        Raises:
            DomainError: the peer rejected the watch.
            UnavailableError: the watch is closed, or no peer answered within its own timeout.
        """
        deadline = None if timeout is None else self._stream.time() + to_seconds(timeout)
        while True:
            if self._held_back is not None:
                held, self._held_back = self._held_back, None
                return self._take(held)
            left = None if deadline is None else max(deadline - self._stream.time(), 0.0)
            message: Response | None = await self._stream.next(left)
            if message is None:
                return None
            if self._needs_resync and int(message.kind) != RESYNC:
                # The first state was incomplete, and the next peer does not know which part
                # arrived.
                self._needs_resync = False
                self._held_back = message
                return self._resync()
            taken = self._take(message)
            if taken is not None:
                return taken

    def _request(self) -> Request:
        self._needs_resync = self._started and not self._through_index
        request = copy.deepcopy(self._base_request)
        request.after_index = self._through_index
        request.cluster_id = self._cluster_id
        return request

    def _take(self, message: Response) -> Response | None:
        """Moves the cursor; returns the message, or None if the caller does not need it."""
        self._cluster_id = message.cluster_id or self._cluster_id
        self._started = True
        kind = int(message.kind)
        fresh = kind != PROGRESS
        if kind == RESYNC:
            self._needs_resync = False
            self._through_index = 0
            self._delivered.clear()
        elif kind in CHANGES:
            change = (self._identify(message), message.applied_index)
            fresh = change[1] > self._through_index and change not in self._delivered
            self._delivered.add(change)
        if message.through_index > self._through_index:
            self._through_index = message.through_index
            self._delivered = {told for told in self._delivered if told[1] > self._through_index}
        return message if fresh else None

    async def aclose(self) -> None:
        """The same as `close`, for `contextlib.aclosing`."""
        await self.close()


TaskWatch = StateWatch[task_pb2.WatchTasksRequest, task_pb2.WatchTasksResponse]
SessionWatch = StateWatch[session_pb2.WatchSessionsRequest, session_pb2.WatchSessionsResponse]


def watch_tasks(
    connection: Connection,
    request: task_pb2.WatchTasksRequest,
    *,
    interval: Seconds,
    address: str | None,
    timeout: Seconds | None,
) -> TaskWatch:
    """See `TasksApi.watch`."""
    return TaskWatch(
        connection,
        lambda peer: peer.tasks.WatchTasks,
        request,
        lambda message: message.task.task_id,
        lambda: task_pb2.WatchTasksResponse(kind=task_pb2.WATCH_KIND_RESYNC, resync=True),
        interval=interval,
        address=address,
        timeout=timeout,
    )


def watch_sessions(
    connection: Connection,
    request: session_pb2.WatchSessionsRequest,
    *,
    interval: Seconds,
    address: str | None,
    timeout: Seconds | None,
) -> SessionWatch:
    """See `SessionsApi.watch`."""
    return SessionWatch(
        connection,
        lambda peer: peer.sessions.WatchSessions,
        request,
        lambda message: message.session.session_id,
        lambda: session_pb2.WatchSessionsResponse(kind=session_pb2.WATCH_KIND_RESYNC),
        interval=interval,
        address=address,
        timeout=timeout,
    )
