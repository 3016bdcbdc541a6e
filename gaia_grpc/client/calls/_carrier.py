"""Chooses which calls travel on a stream, and keeps the streams and series of one client."""

from __future__ import annotations

import asyncio
import sys
from collections.abc import Mapping
from functools import partial

from gaia.metrics.v1 import metrics_pb2
from gaia.task.v1 import task_pb2
from google.protobuf.message import Message

from gaia_grpc.client.calls import groups
from gaia_grpc.client.calls._series import Series
from gaia_grpc.client.calls._stream import CallStream, Metadata
from gaia_grpc.client.channels import PeerSet
from gaia_grpc.client.peer import Peer
from gaia_grpc.client.silence import LARGE_BYTES, is_silent

MOST_STREAMS = 1_000
"""A gateway has one for each token that strangers bring. Beyond it, calls go alone."""
MOST_SERIES = 1_000
"""One for each token. A series that is forgotten only leaves its last outcomes to expire."""
TRACING = "opentelemetry.instrumentation.grpc"
"""This module gives each gRPC call a span, so a program that has it wants calls of their own."""

METHODS: Mapping[type[Message], tuple[str, type[Message]]] = {
    **groups.METHODS,
    metrics_pb2.PublishMetricsRequest: (
        "/gaia.metrics.v1.MetricsService/PublishMetrics", metrics_pb2.PublishMetricsResponse
    ),
}  # fmt: skip
"""Request -> full name of the method, and its response."""
WITH_REQUEST_ID = frozenset(
    kind for kind in METHODS if "request_id" in kind.DESCRIPTOR.fields_by_name
)


class Carrier:
    """The streams of a client to the peers of one cluster, for each of its tokens."""

    def __init__(self) -> None:
        self._streams: dict[tuple[Peer, Metadata], CallStream] = {}
        self._series: dict[Metadata, Series] = {}
        self._ending: set[asyncio.Task[None]] = set()

    def find(
        self, peers: PeerSet, peer: Peer, request: Message, metadata: Metadata
    ) -> CallStream | None:
        """Returns the stream for the request; None if it must go alone."""
        if type(request) not in METHODS or TRACING in sys.modules or _goes_alone(request):
            return None
        key = peer, peer.signed(metadata)
        stream = self._streams.get(key)
        if stream is None:
            if len(self._streams) >= MOST_STREAMS:
                return None
            stream = self._streams[key] = CallStream(
                *key, partial(is_silent, peers, peer), partial(self._close_stream, key)
            )
            if not may_wait(request):
                return None  # many programs make only one such call, but no device does
        return stream if peers.may_call(peer) and stream.want() else None

    def series_of(self, stream: CallStream) -> Series:
        """Returns the series in which the next call on this stream gets its number."""
        series = self._series.get(stream.metadata)
        if series is None or series.is_full:
            if len(self._series) >= MOST_SERIES:
                del self._series[next(iter(self._series))]
            series = self._series[stream.metadata] = Series()
        return series

    def hurry(self) -> None:
        """Ends the wait of all calls that may wait."""
        for stream in self._streams.values():
            stream.hurry()

    def _close_stream(self, key: tuple[Peer, Metadata]) -> None:
        for task in self._streams.pop(key).close():
            self._ending.add(task)
            task.add_done_callback(self._ending.discard)

    async def close(self) -> None:
        """Closes the streams, which cancels their calls."""
        for key in list(self._streams):
            self._close_stream(key)
        if self._ending:
            await asyncio.wait(self._ending)


def may_wait(request: Message) -> bool:
    """Returns whether the request brings metrics that nobody is waiting for."""
    return type(request) is metrics_pb2.PublishMetricsRequest and request.may_wait


def _goes_alone(request: Message) -> bool:
    """A claim that waits needs a call of its own, whose end tells the peer that its caller left.

    For a large request, the call itself is a small part of the cost.
    """
    waits = type(request) is task_pb2.ClaimTasksRequest and request.HasField("wait")
    return waits or request.ByteSize() > LARGE_BYTES
