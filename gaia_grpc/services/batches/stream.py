"""One StreamCalls: starts the calls of each message, and sends their answers as they come."""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import AsyncIterator, Callable, Mapping
from dataclasses import dataclass
from typing import Self

from gaia.batch.v1 import batch_pb2

from gaia_grpc.http2.duplex import Duplex
from gaia_grpc.services.batches.merging import MOST_CALLS, Group, Merger, SmallCall, without_news
from gaia_grpc.services.batches.single import CallContext, Result, perform
from gaia_grpc.services.port.answer_size import MAX_ANSWER_SIZE_BYTES
from gaia_grpc.services.port.budget import SMALL_BYTES
from gaia_grpc.services.port.calls import UnaryCall
from gaia_grpc.services.port.deadlines import Context

MAX_OWED = 1_000
"""Calls of a stream whose answers are not sent. Beyond it, flow control stops the client."""


@dataclass(frozen=True, slots=True)
class Parts:
    """All that the streams of a peer share."""

    check: Callable[[batch_pb2.StreamCallsRequest], None]
    handlers: Mapping[str, UnaryCall]
    merger: Merger
    hurry: Callable[[Context], None]
    """Ends the wait of the metrics that a connection has sent with `may_wait`."""
    leader_address: Callable[[], str]


class CallStream:
    """Yields the messages that `duplex` can't send directly, until `aclose`."""

    is_port = False

    def __init__(
        self, requests: AsyncIterator[batch_pb2.StreamCallsRequest], context: Context, parts: Parts
    ) -> None:
        self._context = CallContext(context)
        self._parts = parts
        self._owed = 0
        self._answers: deque[tuple[int, Result, Callable[[], None] | None]] = deque()
        """A large one counts in the peer's budget until its function is called."""
        self._received: batch_pb2.Receipt | None = None
        self._has_greeted = False
        self.duplex = Duplex(requests, self._take, self._give)
        self._reading = asyncio.get_running_loop().create_task(self.duplex.read())
        self._reading.add_done_callback(lambda _: self._finish_if_done())

    def owes_answers(self) -> bool:
        """Returns whether a call has been started whose answer is not on its way."""
        return self._owed > 0 or self.duplex.has_unsent

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> batch_pb2.StreamCallsResponse:
        try:
            return await anext(self.duplex)
        except StopAsyncIteration:
            self._reading.result()  # raises why the requests could not be read
            raise

    async def aclose(self) -> None:
        """Reads no more. Calls that have begun go on."""
        self._context.close()
        while self._answers:
            if (release := self._answers.pop()[2]) is not None:
                release()
        self._reading.cancel()
        await asyncio.gather(self._reading, return_exceptions=True)

    def _finish_if_done(self) -> None:
        if not self._owed and self._reading.done():
            self.duplex.finish()

    def _give(self) -> batch_pb2.StreamCallsResponse | None:
        if self._has_greeted and not self._answers:
            return None
        self._has_greeted = True
        was_full = self._owed >= MAX_OWED
        message = self._take_answers()
        if was_full and self._owed < MAX_OWED:
            self.duplex.resume_reading()
        self._finish_if_done()
        return message

    def _take_answers(self) -> batch_pb2.StreamCallsResponse:
        message = batch_pb2.StreamCallsResponse(leader_address=self._parts.leader_address())
        if self._received is not None:
            message.series, message.received_below = self._received.series, self._received.below
            self._received = None
        call_ids: list[int] = []
        responses: list[bytes] = []
        answers, size_bytes = self._answers, 0
        while answers:
            call_id, result, release = answers[0]
            own_bytes = len(result) if isinstance(result, bytes) else result.ByteSize()
            if size_bytes and size_bytes + own_bytes > MAX_ANSWER_SIZE_BYTES:
                break
            size_bytes += own_bytes
            answers.popleft()
            if release is not None:
                release()
            self._owed -= 1
            if isinstance(result, bytes):
                call_ids.append(call_id)
                responses.append(result)
            else:
                message.failed_call_ids.append(call_id)
                message.failures.append(result)
        message.call_ids.extend(call_ids)
        message.responses.extend(responses)
        return message

    def _take(self, message: batch_pb2.StreamCallsRequest) -> None:
        self._parts.check(message)
        self._start_calls(message)
        if message.hurry:
            # In turn after the calls before it, which have yet to reach their queue.
            asyncio.get_running_loop().call_soon(self._parts.hurry, self._context)
        if self._owed >= MAX_OWED:
            self.duplex.pause_reading()

    def _start_calls(self, message: batch_pb2.StreamCallsRequest) -> None:
        """Merges neighbours of one kind, and so keeps the order."""
        merger = self._parts.merger
        groups: list[list[SmallCall]] = []
        last_kind = None
        columns = message.call_ids[:], message.methods[:], message.requests[:]
        for call in map(SmallCall, *columns, message.timeouts_ms[:], message.numbers[:]):
            self._owed += 1
            kind = merger.kind_of(call)
            if kind is None:
                self.go_alone(call, CallContext(self._context, call.timeout_ms))
            elif kind == last_kind and len(groups[-1]) < MOST_CALLS:
                groups[-1].append(call)
            else:
                groups.append([call])
                last_kind = kind
        receipt = message.receipt if message.receipt.series else None
        for calls in groups:
            context = CallContext(self._context, calls[0].timeout_ms)
            merger.perform(group := Group(merger, calls, receipt, context, self))
            if receipt is not None and group.proposes:
                receipt = without_news(receipt)

    # --- merging.Answers

    def answer(self, call_id: int, result: Result) -> None:
        release = None
        if isinstance(result, bytes) and len(result) > SMALL_BYTES and not self._context.is_closed:
            release = self._parts.merger.calls.budget.hold(self._context.peer(), len(result))
        self._answers.append((call_id, result, release))
        if release is not None:
            self.duplex.wake_writer()  # only that task counts the message in the budget
        elif len(self._answers) == self._owed:
            self.duplex.flush()
        else:
            self.duplex.flush_soon()

    def go_alone(self, call: SmallCall, context: Context) -> None:
        self._parts.merger.start(self._perform_alone(call, context))

    def received(self, receipt: batch_pb2.Receipt) -> None:
        self._received = receipt

    async def _perform_alone(self, call: SmallCall, context: Context) -> None:
        result = await perform(self._parts.handlers, call.method, call.request, context)
        self.answer(call.call_id, result)
