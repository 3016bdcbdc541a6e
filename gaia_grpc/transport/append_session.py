"""The follower's side of AppendEntries: one stream from a leader."""

import contextlib
from collections.abc import AsyncIterable
from typing import Any

import grpc
from gaia.raft.v1 import raft_pb2 as pb

from gaia_grpc.http2.duplex import Duplex, direct_writer
from gaia_grpc.raft.messages import AppendResponse
from gaia_grpc.raft.types import NodeId, Term
from gaia_grpc.transport.api import InboundHandler
from gaia_grpc.transport.links import Counters, FrameQueue
from gaia_grpc.transport.options import TransportOptions
from gaia_grpc.transport.wire import append_request_from_proto, append_response_to_proto


class _ClosedError(Exception):
    """Ends the reading at the leader's CLOSING frame."""


class AppendSession:
    """One inbound stream. `read` and `write` each need a task; `close` follows them."""

    def __init__(
        self,
        inbound: InboundHandler,
        node_id: NodeId,
        peer: NodeId,
        counters: Counters,
        options: TransportOptions,
        requests: AsyncIterable[pb.AppendEntriesRequest],
        routes: dict[NodeId, AppendSession],
    ) -> None:
        """`routes` has the stream that gets the responses for each peer."""
        self._routes = routes
        self.term = Term(0)
        self.closed_by_leader = False
        self._inbound = inbound
        self._node_id = node_id
        self._peer = peer
        self._counters = counters
        self._responses: FrameQueue[AppendResponse] = FrameQueue(options.max_queue_frames, 0)
        self._frames = Duplex(requests, self._take, self._give, direct_writer(requests))

    def respond(self, term: Term, payload: AppendResponse) -> bool:
        """Sends or queues a response; returns False if it was dropped."""
        is_queued = self._responses.put(term, payload)
        self._frames.flush()
        return is_queued

    async def read(self, first: pb.AppendEntriesRequest) -> None:
        """Delivers frames until the stream ends; raises `InvalidArgumentError`."""
        with contextlib.suppress(_ClosedError):
            self._take(first)
            await self._frames.read()

    async def write(self, context: grpc.aio.ServicerContext[Any, Any]) -> None:
        """Writes the responses that had to wait, until it is cancelled."""
        # gRPC's own errors mean that the stream is gone, which ends the reading side too.
        with contextlib.suppress(grpc.aio.BaseError):
            async for frame in self._frames:
                await context.write(frame)

    def close(self) -> None:
        """Takes and sends no more frames."""
        self._frames.close()

    def _take(self, message: pb.AppendEntriesRequest) -> None:
        if message.closing:
            self.closed_by_leader = True
            raise _ClosedError
        envelope = append_request_from_proto(message, self._peer, self._node_id)
        self.term = max(self.term, envelope.term)
        self._counters.received += 1
        # On every request: after a partition, an abandoned stream can arrive after the live one.
        self._routes[self._peer] = self
        self._inbound.on_message(envelope)

    def _give(self) -> pb.AppendEntriesResponse | None:
        return append_response_to_proto(*self._responses.pop()) if self._responses else None
