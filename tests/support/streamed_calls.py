"""Calls on a stream to a served peer: through the SDK, and message by message."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

from gaia.batch.v1 import batch_pb2, batch_pb2_grpc
from gaia.command.v1 import command_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.client import Client
from gaia_grpc.client._failover._methods import streamed_method
from gaia_grpc.client._failover._stream import CallStream
from gaia_grpc.client.connection import Connection
from gaia_grpc.client.peer import Peer
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import ServedPeer, eventually

ENQUEUE = "/gaia.task.v1.TaskService/EnqueueTask"
STREAM = "/gaia.batch.v1.BatchService/StreamCalls"


def stream_of(connection: Connection, peer: Peer | None = None) -> CallStream | None:
    """Returns the open stream to a peer, by default the preferred one; else begins to open it."""
    link = connection._supervised().choose(connection.metadata, peer and peer.address)
    link.open()
    return link.stream if link.is_open else None


async def open_stream(connection: Connection, peer: Peer | None = None) -> None:
    """Waits until the next call travels on a stream."""
    await eventually(lambda: stream_of(connection, peer) is not None)


def client_over(connection: Connection) -> Client:
    return Client(connection, connect_timeout=0, clock=None)


def hide_others(peer: ServedPeer) -> None:
    """The members that a simulated log names do not exist, so no client may hear of them."""
    peer.node.set_status(leader="", members=())


@asynccontextmanager
async def streaming(peer: ServedPeer, token: str = "", **options: Any) -> AsyncIterator[Client]:
    """Returns a client whose stream is open."""
    hide_others(peer)
    options = {"timeout": PATIENCE_S, "attempt_timeout": PATIENCE_S / 2, **options}
    async with Client.connect(peer.address, connect_timeout=0, **options) as first:
        client = client_over(first.connection.with_token(token)) if token else first
        await open_stream(client.connection)
        yield client


def merged_of(peer: ServedPeer) -> list[command_pb2.MergedCalls]:
    """Returns the merged calls that the peer has proposed."""
    return [each.merged_calls for each in peer.node.commands if each.HasField("merged_calls")]


def names_in(merged: command_pb2.MergedCalls) -> list[str | None]:
    return [command_pb2.Command.FromString(body).WhichOneof("body") for body in merged.bodies]


def enqueue(request_id: str = "", task_type: str = "grade") -> task_pb2.EnqueueTaskRequest:
    return task_pb2.EnqueueTaskRequest(task_type=task_type, request_id=request_id)


def message_of(*requests: Any, **fields: Any) -> batch_pb2.StreamCallsRequest:
    """Returns a message whose calls have the ids 0, 1 and so on."""
    lists: dict[str, Any] = {
        "call_ids": range(len(requests)),
        "methods": [streamed_method(type(each)).path for each in requests],
        "requests": [each.SerializeToString() for each in requests],
        "timeouts_ms": [0] * len(requests),
        "numbers": [0] * len(requests),
    }
    return batch_pb2.StreamCallsRequest(**{**lists, **fields})


async def raw_stream(peer: ServedPeer, token: str = "") -> Any:
    """Returns a StreamCalls of the generated stub, after the peer's greeting."""
    metadata = (("authorization", f"Bearer {token}"),) if token else ()
    stub: Any = batch_pb2_grpc.BatchServiceStub(peer.channel)
    stream = stub.StreamCalls(metadata=metadata, timeout=PATIENCE_S)
    assert not (await stream.read()).call_ids
    return stream


async def answers_of(stream: Any, count: int) -> list[batch_pb2.BatchedResult]:
    """Reads so many answers; returns them by their ids."""
    found: dict[int, batch_pb2.BatchedResult] = {}
    while len(found) < count:
        message = await stream.read()
        found.update(zip(message.failed_call_ids, message.failures, strict=True))
        for call_id, response in zip(message.call_ids, message.responses, strict=True):
            found[call_id] = batch_pb2.BatchedResult(response=response)
    return [found[call_id] for call_id in sorted(found)]


async def exchange(stream: Any, *requests: Any, **fields: Any) -> list[batch_pb2.BatchedResult]:
    """Sends one message; returns the answers of its calls."""
    message = message_of(*requests, **fields)
    await stream.write(message)
    return await answers_of(stream, len(message.call_ids))


async def cancel(task: asyncio.Future[Any]) -> None:
    """Cancels a task, and waits for its end."""
    task.cancel()
    await asyncio.wait([task])
    assert task.cancelled()
