"""Simulated devices that never slow down: they wait for no response, and never retry."""

import asyncio
import time
from collections.abc import Sequence
from contextlib import suppress
from typing import Any

import grpc
from gaia.batch.v1 import batch_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.http2.duplex import DirectStream
from tools.benchmarks.simulated import PUBLISH, Device, encode_metrics

TIMEOUT_S = 5


class FixedRateDevice(Device):
    """Makes a call for each batch. `sent` and `acknowledged` count batches."""

    open_calls = 0

    def _encode(self, metric_types: Sequence[str], *, may_wait: bool) -> bytes:
        request = metrics_pb2.PublishMetricsRequest(may_wait=may_wait)
        self.add_batch(request, encode_metrics(tuple(metric_types)))
        self.sent += 1
        self.open_calls += 1
        return request.SerializeToString()


class StreamDevice(FixedRateDevice):
    """Sends on a StreamCalls, with `may_wait` unless a batch has errors."""

    async def connect(self) -> None:
        self._deadlines_s: dict[int, float] = {}
        await super().connect()

    async def send(self, metric_types: Sequence[str]) -> None:
        request = self._encode(metric_types, may_wait="error" not in metric_types)
        self._deadlines_s[self._sequence] = time.monotonic() + TIMEOUT_S
        message = batch_pb2.StreamCallsRequest(
            call_ids=(self._sequence,),
            methods=PUBLISH,
            requests=(request,),
            timeouts_ms=(TIMEOUT_S * 1000,),
            numbers=(0,),
        )
        if self._reading.done():
            return  # the peer has ended the stream, so the batch is lost
        if self._direct is None or not self._direct.write_now(message):
            with suppress(grpc.aio.AioRpcError, asyncio.InvalidStateError):
                await self._write(message)

    async def _read(self, greeted: asyncio.Event) -> None:
        self._direct = self._stream if isinstance(self._stream, DirectStream) else None
        try:
            with suppress(grpc.aio.AioRpcError):
                while (message := await self._stream.read()) is not grpc.aio.EOF:
                    greeted.set()
                    self._count(message)
                    if self._direct is not None:
                        self._direct.on_message = self._count
        finally:
            greeted.set()

    def _count(self, message: batch_pb2.StreamCallsResponse) -> None:
        for call_id in message.call_ids[:]:
            self.acknowledged += time.monotonic() <= self._deadlines_s.pop(call_id)
        for call_id in message.failed_call_ids[:]:
            del self._deadlines_s[call_id]
        self.open_calls = len(self._deadlines_s)


class StubDevice(FixedRateDevice):
    """Sends as a plain stub on a timer does: unary calls, without `may_wait`."""

    async def connect(self) -> None:
        self._open_channel()
        self._publish: Any = self._channel.unary_unary(PUBLISH[0])
        self._calls: set[asyncio.Task[None]] = set()
        await self._channel.channel_ready()

    async def close(self) -> None:
        await self._channel.close()
        await asyncio.gather(*self._calls)

    async def send(self, metric_types: Sequence[str]) -> None:
        request = self._encode(metric_types, may_wait=False)
        call = self._publish(request, timeout=TIMEOUT_S, metadata=self._metadata)
        self._calls.add(task := asyncio.create_task(self._count(call)))
        task.add_done_callback(self._calls.discard)

    async def _count(self, call: Any) -> None:
        if await call.code() is grpc.StatusCode.OK:
            self.acknowledged += 1
        self.open_calls -= 1
