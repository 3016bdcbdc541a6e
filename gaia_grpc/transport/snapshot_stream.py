"""InstallSnapshot over gRPC: the sender's stream and the receiver's session.

The sender uses a connection of its own: in the log's stream, chunks would delay the next heartbeat.
That connection's flow control bounds the data on its way, as the receiver reads a chunk only when
the last one is stored.
"""

import asyncio
import weakref
import zlib
from collections.abc import Callable
from typing import Any

import grpc
from gaia.raft.v1 import raft_pb2 as pb
from gaia.raft.v1 import raft_pb2_grpc
from google.protobuf.message import DecodeError

from gaia_grpc.errors import UnavailableError
from gaia_grpc.raft.types import NodeId, Term
from gaia_grpc.transport.api import Hello, InboundHandler, OutgoingSnapshot
from gaia_grpc.transport.links import acceptance, accepted, unbroken
from gaia_grpc.transport.options import TransportOptions
from gaia_grpc.transport.snapshot_intake import IDLE, SIZE, SUPERSEDED, SnapshotIntake, refused
from gaia_grpc.transport.wire import hello_to_proto
from gaia_grpc.transport.wire_calls import offer_from_proto, offer_to_proto

type SnapshotCall = grpc.aio.StreamUnaryCall[pb.InstallSnapshotRequest, pb.InstallSnapshotResponse]

Context = grpc.aio.ServicerContext

STORED_KEY = "gaia-snapshot-bin"
MAX_OPEN_FACTOR = 16


class SnapshotStream:
    """Sends snapshots to one peer."""

    def __init__(
        self,
        peer: NodeId,
        open_channel: Callable[[], grpc.aio.Channel],
        inbound: InboundHandler,
        options: TransportOptions,
    ) -> None:
        self._peer = peer
        self._open_channel = open_channel
        self._inbound = inbound
        self._options = options
        self._open_factor = 1
        """Doubles with each timeout: to resume, the receiver first reads all that it has stored."""

    async def carry(self, term: Term, snapshot: OutgoingSnapshot) -> None:
        """Sends one snapshot; raises `grpc.aio.AioRpcError`, `TimeoutError` or a `GaiaError`."""
        async with self._open_channel() as channel:
            call: SnapshotCall = raft_pb2_grpc.RaftServiceStub(channel).InstallSnapshot()
            try:
                await self._send(call, term, snapshot)
            except asyncio.InvalidStateError:
                # The receiver has ended the call; its status has the reason.
                await call
                raise UnavailableError(f"{self._peer} ended the transfer early") from None
            finally:
                call.cancel()
                if call.cancelled():  # grpcio's call is in a cycle until its error is taken
                    await asyncio.gather(call, return_exceptions=True)

    async def _offer(self, call: SnapshotCall, term: Term, snapshot: OutgoingSnapshot) -> int:
        """Returns how many bytes the receiver already has."""
        timeout_ms = self._open_factor * self._options.snapshot_open_timeout_ms
        async with asyncio.timeout(timeout_ms / 1000):
            offer = offer_to_proto(term, snapshot.meta, snapshot.size_bytes, snapshot.sha256)
            offer.hello.CopyFrom(hello_to_proto(self._inbound.hello(self._peer)))
            await call.write(offer)
            if not await accepted(call, self._peer, self._inbound):
                await call  # raises the reason of the refusal
                raise UnavailableError(f"{self._peer} did not accept")
            return await _stored_size_bytes(call)

    async def _send(self, call: SnapshotCall, term: Term, snapshot: OutgoingSnapshot) -> None:
        options = self._options
        try:
            offset_bytes = await self._offer(call, term, snapshot)
        except TimeoutError:
            self._open_factor = min(2 * self._open_factor, MAX_OPEN_FACTOR)
            raise
        if offset_bytes > snapshot.size_bytes:
            raise refused(SIZE, f"{self._peer} claims to hold {offset_bytes} bytes")
        loop = asyncio.get_running_loop()
        due_s = loop.time()
        while offset_bytes < snapshot.size_bytes:
            async with asyncio.timeout(options.snapshot_chunk_timeout_ms / 1000):
                size_bytes = await self._send_chunk(call, snapshot, offset_bytes)
            offset_bytes += size_bytes
            due_s = max(due_s + size_bytes / options.snapshot_rate_size_bytes_per_s, loop.time())
            await asyncio.sleep(due_s - loop.time())
        async with asyncio.timeout(options.snapshot_finish_timeout_ms / 1000):
            await call.done_writing()
            response = await call
        if not response.installed:
            raise UnavailableError(f"{self._peer} holds {response.stored_size_bytes} bytes only")
        self._open_factor = 1

    async def _send_chunk(
        self, call: SnapshotCall, snapshot: OutgoingSnapshot, offset_bytes: int
    ) -> int:
        data = await unbroken(snapshot.read(offset_bytes, self._options.snapshot_chunk_size_bytes))
        if not data:
            raise UnavailableError(f"the snapshot ends at {offset_bytes}, before its size")
        await call.write(
            pb.InstallSnapshotRequest(offset_bytes=offset_bytes, data=data, crc32=zlib.crc32(data))
        )
        return len(data)


async def _stored_size_bytes(call: SnapshotCall) -> int:
    for key, value in tuple(await call.initial_metadata() or ()):
        if key == STORED_KEY and isinstance(value, bytes):
            try:
                return pb.InstallSnapshotResponse.FromString(value).stored_size_bytes
            except DecodeError as error:
                raise UnavailableError("the receiver does not say how much it holds") from error
    raise UnavailableError("the receiver does not say how much it holds")


class SnapshotSession:
    """The receiver's side of one stream: `run` until it ends, in a task of its own."""

    def __init__(
        self,
        inbound: InboundHandler,
        intake: SnapshotIntake,
        hello: Hello,
        options: TransportOptions,
    ) -> None:
        self._inbound = inbound
        self._intake = intake
        self._hello = hello
        self._options = options
        self.response = pb.InstallSnapshotResponse()

    async def run(self, first: pb.InstallSnapshotRequest, context: Context[Any, Any]) -> None:
        """Stores chunks until the stream ends; raises a `GaiaError` if that fails."""
        offer = offer_from_proto(first, self._hello.from_node)
        transfer = await self._intake.begin(self._inbound, offer, _canceller())
        response = self.response
        response.term = offer.term
        try:
            response.stored_size_bytes = transfer.stored_size_bytes
            stored = (STORED_KEY, response.SerializeToString())
            # If this is cancelled, grpcio can't send a status, and the sender waits for a timeout.
            metadata = acceptance(self._inbound, self._hello, stored)
            await unbroken(context.send_initial_metadata(metadata))
            while isinstance(chunk := await self._next(context), pb.InstallSnapshotRequest):
                await transfer.append(chunk.offset_bytes, chunk.data, chunk.crc32)
            await transfer.finish()
            response.stored_size_bytes = offer.size_bytes
            response.installed = True
        except asyncio.CancelledError:
            if not transfer.superseded:
                raise
            raise refused(SUPERSEDED, "a newer transfer has begun") from None
        finally:
            await unbroken(transfer.close())

    async def _next(self, context: Context[Any, Any]) -> object:
        try:
            async with asyncio.timeout(self._options.snapshot_chunk_timeout_ms / 1000):
                return await context.read()
        except TimeoutError:
            raise refused(IDLE, "no chunk arrived in time") from None


def _canceller() -> Callable[[], None]:
    """Returns a function that cancels the current task.

    Its reference is weak, because the task's error refers to all that holds the function.
    """
    reference = weakref.ref(asyncio.current_task())

    def cancel() -> None:
        if (task := reference()) is not None:
            task.cancel()

    return cancel
