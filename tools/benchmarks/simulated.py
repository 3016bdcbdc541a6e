"""A student's device that costs little, since real devices are other machines than the peers.

It sends what the SDK does: its batches on one StreamCalls of its own connection, with `may_wait`
unless they have errors. It has one call open at a time, which errors hurry. Its metrics are
encoded beforehand. It repeats a call that fails, after the time that the peer names.
"""

import asyncio
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import cache
from typing import Any

import grpc
from gaia.batch.v1 import batch_pb2, batch_pb2_grpc
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.client.peer import CHANNEL_OPTIONS
from gaia_grpc.client.publisher import RETRY_PAUSE_S
from gaia_grpc.client.rpc_errors import DETAILS_KEY, to_gaia_error
from gaia_grpc.common.credentials import HEADER, Credentials
from gaia_grpc.errors import ConfigError, UnavailableError
from gaia_grpc.http2.choice import GRPCIO, NGHTTP2, choose_transport, open_channel
from gaia_grpc.http2.tls import ClientTls

PUBLISH = ("/gaia.metrics.v1.MetricsService/PublishMetrics",)
CLOCK_MS = 1_700_000_000_000
"""A live metric is placed by its age, so each batch may be made at this time."""
VALUES = {"response_time": 850.0, "accuracy": 93.0, "wpm": 41.0}
"""Usual values of the types that measure something; all others count events."""
TIMEOUT_MS = 30_000
OPTIONS = tuple((dict(CHANNEL_OPTIONS) | {"grpc.min_reconnect_backoff_ms": 60_000}).items())
"""Their handshakes wait for one loop. In the SDK's 5 s all would give up, and begin anew."""


@cache
def cheapest_transport() -> str:
    try:
        return choose_transport(NGHTTP2)
    except ConfigError:
        return GRPCIO


@cache
def encode_metrics(metric_types: tuple[str, ...], span_ms: int = 900) -> bytes:
    """Returns a batch with only these metrics, spread over the time before `CLOCK_MS`."""
    metrics = [
        metrics_pb2.Metric(
            metric_type=name,
            value=VALUES[name] + age % 7 / 4 if name in VALUES else 1,
            event_time_ms=CLOCK_MS - age * span_ms // len(metric_types),
        )
        for age, name in reversed(list(enumerate(metric_types)))
    ]
    return metrics_pb2.MetricBatch(metrics=metrics).SerializeToString()


class Device:
    """Sends to one peer, between `connect` and `close`; it may connect again."""

    def __init__(
        self,
        address: str,
        student_id: str,
        classroom_id: str,
        credentials: Credentials | None,
        app_name: str = "math",
    ) -> None:
        self.student_id = student_id
        self.is_calling = False
        self.sent = 0
        self.acknowledged = 0
        """Metrics that the cluster has stored."""
        self.on_stored: Callable[[int, float], object] | None = None
        """Gets the log index of each stored batch, and the time at which the batch was made."""
        self._address = address
        self._credentials = credentials
        self._head = metrics_pb2.MetricBatch(
            source_id=student_id,
            source_epoch=1,
            sent_at_ms=CLOCK_MS,
            student_id=student_id,
            classroom_id=classroom_id,
            app_name=app_name,
        ).SerializeToString()
        self._sequence = 0
        self._next = metrics_pb2.PublishMetricsRequest(may_wait=True)
        self._open = metrics_pb2.PublishMetricsRequest()
        self._made_s: list[float] = []
        """The times of the batches in `_open` and `_next`."""
        self._writing = asyncio.Lock()

    async def connect(self) -> None:
        """Returns once the peer has greeted on the new stream."""
        self._open_channel()
        stub: Any = batch_pb2_grpc.BatchServiceStub(self._channel)
        self._stream = stub.StreamCalls(metadata=self._metadata, wait_for_ready=True)
        self._reading = asyncio.create_task(self._read(greeted := asyncio.Event()))
        await greeted.wait()
        self._check()

    def _open_channel(self) -> None:
        tls, metadata = None, [("gaia-client", self.student_id)]
        if (credentials := self._credentials) is not None:
            tls = ClientTls(credentials.ca, credentials.server_name)
            metadata.append((HEADER, f"Bearer {credentials.token}"))
        self._channel = open_channel(cheapest_transport(), self._address, OPTIONS, tls)
        self._metadata = tuple(metadata)

    async def close(self) -> None:
        self._reading.cancel()
        self.is_calling = False
        await self._channel.close()

    async def send(self, metric_types: Sequence[str]) -> None:
        """Sends a batch, and does not wait for its answer."""
        self._check()
        self.add_batch(self._next, encode_metrics(tuple(metric_types)))
        self._made_s.append(time.monotonic())
        self.sent += len(metric_types)
        if is_urgent := "error" in metric_types:
            self._next.may_wait = False
        if not self.is_calling:
            await self._call()
        elif is_urgent:
            await self._write(batch_pb2.StreamCallsRequest(hurry=True))

    async def _call(self) -> None:
        self._open, self._next = self._next, metrics_pb2.PublishMetricsRequest(may_wait=True)
        self.is_calling, now_s = True, time.monotonic()
        del self._made_s[: -len(self._open.batches)]
        for batch, made_s in zip(self._open.batches[:], self._made_s, strict=True):
            batch.sent_at_ms = CLOCK_MS + int((now_s - made_s) * 1000)
        message = batch_pb2.StreamCallsRequest(
            call_ids=(self._sequence,),
            methods=PUBLISH,
            requests=(self._open.SerializeToString(),),
            timeouts_ms=(TIMEOUT_MS,),
            numbers=(0,),
        )
        await self._write(message)

    async def _take_back(self, failure: batch_pb2.BatchedResult) -> None:
        """Pauses, and puts the batches of a failed call before those of the next one."""
        trailers = grpc.aio.Metadata((DETAILS_KEY, failure.status_details))
        error = grpc.aio.AioRpcError(grpc.StatusCode.UNAVAILABLE, grpc.aio.Metadata(), trailers)
        await asyncio.sleep(max(RETRY_PAUSE_S, (to_gaia_error(error).retry_after_ms or 0) / 1000))
        self._open.batches.extend(self._next.batches)
        self._open.may_wait &= self._next.may_wait
        self._next = self._open

    async def _write(self, message: batch_pb2.StreamCallsRequest) -> None:
        async with self._writing:
            await self._stream.write(message)

    def add_batch(self, request: metrics_pb2.PublishMetricsRequest, metrics: bytes) -> None:
        """Adds the device's next batch, with the result of `encode_metrics`."""
        self._sequence += 1
        request.batches.add(sequence=self._sequence).MergeFromString(self._head + metrics)

    def _note_stored(self, response: metrics_pb2.PublishMetricsResponse) -> None:
        for result, made_s in zip(response.results[:], self._made_s, strict=False):
            self.acknowledged += result.accepted_count
            if self.on_stored is not None and result.accepted_count:
                self.on_stored(response.applied_index, made_s)

    def _check(self) -> None:
        if self._reading.done():
            raise UnavailableError(f"the stream of a device to {self._address} has ended")

    async def _read(self, greeted: asyncio.Event) -> None:
        try:
            with suppress(grpc.aio.AioRpcError):
                while (message := await self._stream.read()) is not grpc.aio.EOF:
                    greeted.set()
                    for data in message.responses[:]:
                        self._note_stored(metrics_pb2.PublishMetricsResponse.FromString(data))
                    if message.failures:
                        await self._take_back(message.failures[0])
                    self.is_calling = False
                    if self._next.batches:
                        await self._call()
        finally:
            greeted.set()
