"""Small calls that are made at the same time travel together, each with its own result.

A call that comes while no other is on its way goes at once and alone. Others go with those of the
same moment, as one RunBatch. If two groups are on their way, further calls gather until one ends,
at most for a few milliseconds. To the rest of the SDK each is an attempt like any other:
it has its own deadline, `request_id` and error, and is repeated alone. A peer that does not know
RunBatch gets single calls.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Generator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

import grpc
from gaia.batch.v1 import batch_pb2
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2
from google.protobuf.message import Message

if TYPE_CHECKING:
    from gaia.batch.v1.batch_pb2_grpc import BatchServiceAsyncStub

STATUS_DETAILS_KEY = "grpc-status-details-bin"
ON_THEIR_WAY = 2
"""Calls and groups at one peer, beyond which further calls gather."""
GATHER_S = 0.005
"""Longest wait for one of them."""
MOST_CALLS = 500
MOST_BYTES = 256 << 10
LARGE_BYTES = 64 << 10
"""Larger requests go alone: the call itself is a small part of their cost."""

_TASKS = "/gaia.task.v1.TaskService/"
METHODS: dict[type[Message], tuple[str, type[Message]]] = {
    task_pb2.EnqueueTaskRequest: (f"{_TASKS}EnqueueTask", task_pb2.EnqueueTaskResponse),
    task_pb2.ClaimTasksRequest: (f"{_TASKS}ClaimTasks", task_pb2.ClaimTasksResponse),
    task_pb2.CompleteTaskRequest: (f"{_TASKS}CompleteTask", task_pb2.CompleteTaskResponse),
    task_pb2.ExtendClaimRequest: (f"{_TASKS}ExtendClaim", task_pb2.ExtendClaimResponse),
    task_pb2.FailTaskRequest: (f"{_TASKS}FailTask", task_pb2.FailTaskResponse),
    session_pb2.HeartbeatRequest: (
        "/gaia.session.v1.SessionService/Heartbeat", session_pb2.HeartbeatResponse
    ),
}  # fmt: skip
"""Request -> full name of the method, and its response."""

Metadata = Sequence[tuple[str, str]]
Send = Callable[..., Any]
UNIMPLEMENTED = grpc.StatusCode.UNIMPLEMENTED.value[0]
_STATUS_CODES = {code.value[0]: code for code in grpc.StatusCode}


@dataclass(slots=True, eq=False)
class GroupedCall:
    """One call, with the part of gRPC's interface that the SDK uses."""

    request: Message
    send: Send
    """Sends it alone."""
    timeout_s: float
    answer: asyncio.Future[Any]
    trailers: Any = ()

    def __await__(self) -> Generator[Any, None, Any]:
        return self.answer.__await__()

    def add_done_callback(self, callback: Callable[[Any], None]) -> None:
        """Calls back once the call has ended in any way."""
        self.answer.add_done_callback(callback)

    def cancel(self) -> bool:
        """Ends the wait. A call that is on its way is performed all the same."""
        return self.answer.cancel()

    async def trailing_metadata(self) -> Any:
        """Returns the trailers of the call or of its group."""
        return self.trailers


class CallGroups:
    """The calls to one peer."""

    def __init__(self, stub: BatchServiceAsyncStub) -> None:
        self._stub = stub
        self._gathered: list[GroupedCall] = []
        self._gathered_bytes = 0
        self._on_their_way = 0
        self._timer: asyncio.TimerHandle | None = None
        self._tasks: set[asyncio.Task[None]] = set()
        self._metadata: Metadata = ()
        self._is_known = True
        """Whether the peer knows RunBatch, as far as is known."""
        self._alone: set[type[Message]] = set()
        """Requests that the peer does not take in a batch."""

    def start(self, send: Send, request: Message, timeout: float, metadata: Metadata) -> Any:
        """Starts a call; returns it."""
        if not self._is_known or type(request) in self._alone or _waits(request):
            return send(request, timeout=timeout, metadata=metadata)
        size_bytes = request.ByteSize()
        if size_bytes > LARGE_BYTES or not (self._on_their_way or self._gathered):
            self._on_their_way += 1
            call = send(request, timeout=timeout, metadata=metadata)
            call.add_done_callback(self._one_ended)
            return call
        loop = asyncio.get_running_loop()
        grouped = GroupedCall(request, send, timeout, loop.create_future())
        # Others in its group may have more time.
        end = loop.call_later(timeout, _end, grouped, _DeadlineError())
        grouped.answer.add_done_callback(lambda _: end.cancel())
        if self._gathered and metadata != self._metadata:
            self._send_gathered()  # a group has one token, and this caller has another one
        self._metadata = metadata
        self._gathered.append(grouped)
        self._gathered_bytes += size_bytes
        if len(self._gathered) >= MOST_CALLS or self._gathered_bytes >= MOST_BYTES:
            self._send_gathered()
        elif self._timer is None:
            # While there is a free way, only the calls of this very moment go together.
            wait_s = 0.0 if self._on_their_way < ON_THEIR_WAY else GATHER_S
            self._timer = loop.call_later(wait_s, self._send_gathered)
        return grouped

    def _one_ended(self, _: object) -> None:
        self._on_their_way -= 1
        if self._gathered:
            self._send_gathered()

    def _send_gathered(self) -> None:
        if self._timer is not None:
            self._timer.cancel()
            self._timer = None
        calls = [call for call in self._gathered if not call.answer.done()]
        self._gathered, self._gathered_bytes = [], 0
        if calls:
            self._on_their_way += 1
            task = asyncio.create_task(self._run(calls, self._metadata))
            self._tasks.add(task)
            task.add_done_callback(self._tasks.discard)
            task.add_done_callback(self._one_ended)

    async def _run(self, calls: Sequence[GroupedCall], metadata: Metadata) -> None:
        try:
            await self._run_batch(calls, metadata)
        finally:
            # If the client was closed meanwhile, gRPC cancels the calls.
            for call in calls:
                call.answer.cancel()

    async def _run_batch(self, calls: Sequence[GroupedCall], metadata: Metadata) -> None:
        batch = batch_pb2.RunBatchRequest(
            calls=[
                batch_pb2.BatchedCall(
                    method=METHODS[type(call.request)][0],
                    request=call.request.SerializeToString(),
                    timeout_ms=max(round(call.timeout_s * 1000), 1),
                )
                for call in calls
            ]
        )
        rpc = self._stub.RunBatch(
            batch, timeout=max(call.timeout_s for call in calls), metadata=metadata
        )
        try:
            answer = await rpc
            trailers = await rpc.trailing_metadata()
        except grpc.aio.AioRpcError as error:
            if error.code() is grpc.StatusCode.UNIMPLEMENTED:
                self._is_known = False
                await asyncio.gather(*(self._send_alone(call, metadata) for call in calls))
                return
            for call in calls:
                # Each caller gets an error of its own: a shared one collects all tracebacks.
                _end(call, _copy(error))
            return
        alone = []
        for call, result in zip(calls, answer.results, strict=True):
            call.trailers = trailers
            if result.code == UNIMPLEMENTED:
                self._alone.add(type(call.request))
                alone.append(self._send_alone(call, metadata))
            else:
                _end(call, _read(call, result, trailers))
        await asyncio.gather(*alone)

    async def _send_alone(self, call: GroupedCall, metadata: Metadata) -> None:
        rpc = call.send(call.request, timeout=call.timeout_s, metadata=metadata)
        try:
            answer = await rpc
            call.trailers = await rpc.trailing_metadata()
            _end(call, answer)
        except grpc.aio.AioRpcError as error:
            _end(call, error)


def _waits(request: Message) -> bool:
    """Returns whether the call may wait on purpose; others would wait with it."""
    return isinstance(request, task_pb2.ClaimTasksRequest) and request.HasField("wait")


class _DeadlineError(grpc.aio.AioRpcError):
    """The error that gRPC raises for a call whose time is over."""

    def __init__(self) -> None:
        super().__init__(
            grpc.StatusCode.DEADLINE_EXCEEDED,
            grpc.aio.Metadata(),
            grpc.aio.Metadata(),
            "Deadline Exceeded",
        )


def _end(call: GroupedCall, outcome: Any) -> None:
    if call.answer.done():
        return
    if isinstance(outcome, grpc.aio.AioRpcError):
        call.answer.set_exception(outcome)
        call.answer.exception()  # nobody may be waiting any more, which is no mistake
    else:
        call.answer.set_result(outcome)


def _read(call: GroupedCall, result: batch_pb2.BatchedResult, trailers: Any) -> Any:
    if not result.code:
        return METHODS[type(call.request)][1].FromString(result.response)
    own = [item for item in trailers or () if item[0] != STATUS_DETAILS_KEY]
    return grpc.aio.AioRpcError(
        _STATUS_CODES.get(result.code, grpc.StatusCode.UNKNOWN),
        grpc.aio.Metadata(),
        grpc.aio.Metadata(*own, (STATUS_DETAILS_KEY, result.status_details)),
        result.message,
    )


def _copy(error: grpc.aio.AioRpcError) -> grpc.aio.AioRpcError:
    return grpc.aio.AioRpcError(
        error.code(), error.initial_metadata(), error.trailing_metadata(), error.details()
    )
