"""One open StreamCalls to a peer, on which small calls travel, each with its own result.

The calls of one moment go in one message. While two messages wait for answers, further calls
gather, for a few milliseconds at most. To the rest of the SDK each is an attempt like any other.
A call costs one future here; one timer watches the deadlines of all, and their peer's silence.

No call waits for a stream: until the peer has greeted, calls go alone. So they do with an older
peer, which never greets.
"""

from __future__ import annotations

import asyncio
import math
from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

import grpc
from gaia.batch.v1 import batch_pb2

from gaia_grpc.client.calls._series import Series
from gaia_grpc.client.peer import Peer
from gaia_grpc.client.rpc_errors import DETAILS_KEY, LEADER_KEY, UNREACHABLE, to_gaia_error
from gaia_grpc.client.silence import FIRST_LOOK_S, LONGEST_PAUSE_S, SLOW_LINE_BYTES_PER_S
from gaia_grpc.errors import (
    DrainingError,
    OutcomeUnknownError,
    UnauthenticatedError,
    UnavailableError,
)
from gaia_grpc.http2.duplex import Duplex, direct_writer

Metadata = tuple[tuple[str, str], ...]
Messages = Duplex[batch_pb2.StreamCallsResponse, batch_pb2.StreamCallsRequest]

ON_THEIR_WAY = 2
GATHER_S = 0.005
SHARE_S = 0.020
"""Longest wait of a call that may wait, while any other is on its way."""
PATIENT_LOOK_S = 3.0
"""Such a call looks for silence later. A look costs the peers as much as several batches, so the
looks of a thousand devices would turn a short delay into a lasting overload."""
MOST_CALLS = 64
"""Calls in a message: as many as a peer merges into one command."""
MOST_BYTES = 256 << 10
WATCH_PAUSE_S = 0.025
"""Least time between two looks at all calls, of which thousands may fall due in a row."""
IDLE_S = 30.0
"""A stream without calls is closed after this time, or twice that. Heartbeats come more often."""
REOPEN_S = 1.0
GREETING_S = 30.0
OLDER_PEER_S = 60.0
"""Time until a peer that has no streams of calls is asked again."""

_STATUS_CODES = {code.value[0]: code for code in grpc.StatusCode}


@dataclass(slots=True, eq=False)
class StreamedCall:
    """One attempt. Its future gets the serialized response, or the error that gRPC would raise."""

    method: str
    request: bytes
    timeout_ms: int
    answer: asyncio.Future[bytes]
    series: Series | None
    number: int
    may_wait: bool
    ends_s: float
    """Loop time of its deadline."""
    look_s: float
    """Loop time from which its peer may be silent."""
    message: list[int] | None = None
    """Shared by the calls of a message: how many of them, that somebody waits for, are open."""


class CallStream:
    """The calls to one peer with one token. It opens when it is wanted a second time."""

    def __init__(
        self,
        peer: Peer,
        metadata: Metadata,
        is_silent: Callable[[float], Awaitable[bool]],
        on_idle: Callable[[], None],
    ) -> None:
        """`is_silent` asks the peers, given the time of the last response.

        `on_idle` must call `close`.
        """
        self.is_open = False
        self.leader_address = ""
        self.series: Series | None = None
        """The series whose receipts the messages carry."""
        self._peer = peer
        self.metadata = metadata
        self._is_silent = is_silent
        self._on_idle = on_idle
        self._loop = asyncio.get_running_loop()
        self._gathered: list[StreamedCall] = []
        self._is_pressing = False
        """Whether a gathered call may not wait."""
        self._must_hurry = False
        self._sent: dict[int, StreamedCall] = {}
        self._last_id = 0
        self._on_their_way = 0
        self._is_due = False
        """Whether the gathered calls are to be sent."""
        self._messages: Messages | None = None
        self._gather_timer: asyncio.TimerHandle | None = None
        self._watch_timer: asyncio.TimerHandle | None = None
        self._watch_s = math.inf
        self._look_pause_s = FIRST_LOOK_S
        self._running: asyncio.Task[None] | None = None
        self._looking: asyncio.Task[None] | None = None
        self._open_from_s = self._heard_s = 0.0
        self._was_wanted = False
        self._idle_timer = self._loop.call_later(IDLE_S, self._close_if_idle)

    # --- life

    def want(self) -> bool:
        """Returns whether calls can travel on it now; if not, begins to open it."""
        self._was_wanted = True
        if self.is_open:
            # gRPC knows of a lost connection before this loop does. A call that was never sent must
            # not end with an unknown outcome.
            ready = grpc.ChannelConnectivity.READY
            return bool(self._gathered) or self._peer.channel.get_state() is ready
        if self._running is None and self._loop.time() >= self._open_from_s:
            self._running = self._loop.create_task(self._run())
        return False

    def close(self) -> list[asyncio.Task[None]]:
        """Cancels the stream and its calls; returns the tasks that have yet to end."""
        self.is_open = False
        for timer in (self._idle_timer, self._gather_timer, self._watch_timer):
            if timer is not None:
                timer.cancel()
        for call in (*self._gathered, *self._sent.values()):
            call.answer.cancel()
        tasks = [task for task in (self._running, self._looking) if task is not None]
        for task in tasks:
            task.cancel()
        return tasks

    def restart(self) -> None:
        """Ends the stream and its calls. Behind a proxy, the next one may reach another peer."""
        if self.is_open and self._running is not None:
            self.is_open = False
            self._running.cancel()

    def _close_if_idle(self) -> None:
        if self._was_wanted or self._sent:
            self._was_wanted = False
            self._idle_timer = self._loop.call_later(IDLE_S, self._close_if_idle)
        else:
            self._on_idle()

    async def _run(self) -> None:
        rpc = self._peer.batches.StreamCalls(metadata=self.metadata)
        self._messages = Messages(rpc, self._take_answers, self._give, direct_writer(rpc))
        writing = self._loop.create_task(_write(rpc, self._messages))
        error = _rpc_error(grpc.StatusCode.UNAVAILABLE, "the stream of calls has ended")
        # A frozen peer never greets, and a proxy would keep the stream there.
        greeting = self._loop.call_later(GREETING_S, lambda: self.is_open or rpc.cancel())
        try:
            await self._messages.read()
        except grpc.aio.AioRpcError as ended:
            error = ended
        finally:
            self.is_open, self._messages = False, None
            greeting.cancel()
            rpc.cancel()
            writing.cancel()
            self._end_calls(error)
            await asyncio.wait((writing,))
            is_older = error.code() is grpc.StatusCode.UNIMPLEMENTED
            self._open_from_s = self._loop.time() + (OLDER_PEER_S if is_older else REOPEN_S)
            self._running = None

    def _end_calls(self, error: grpc.aio.AioRpcError) -> None:
        """Fails all calls. Each gets an error of its own: a shared one collects all tracebacks."""
        self._give_up_gathered(math.inf, "has ended")
        cause = to_gaia_error(error)
        for call_id in list(self._sent):
            if isinstance(cause, DrainingError | UnauthenticatedError):
                details = error.initial_metadata(), error.trailing_metadata(), error.details()
                _fail(self._take(call_id), grpc.aio.AioRpcError(error.code(), *details))
            else:
                text = f"the connection was lost: {cause.message}"
                _fail(self._take(call_id), OutcomeUnknownError(text))

    def _give_up_gathered(self, until_s: float, why: str) -> None:
        """Fails the unsent calls whose deadline is up to this time. They were not applied."""
        for call in self._gathered:
            if call.ends_s <= until_s:
                text = f"the call was not sent: the stream to {self._peer.address} {why}"
                _fail(call, UnavailableError(text, reason=UNREACHABLE))
        self._gathered = [call for call in self._gathered if not call.answer.done()]

    # --- requests

    def start(
        self,
        method: str,
        request: bytes,
        timeout_s: float,
        series: Series | None,
        number: int,
        may_wait: bool,
    ) -> asyncio.Future[bytes]:
        """Sends a call with the others of this moment; returns the future of its answer."""
        now_s, answer = self._loop.time(), self._loop.create_future()
        ends_s = now_s + timeout_s
        patience_s = PATIENT_LOOK_S if may_wait else FIRST_LOOK_S
        look_s = now_s + patience_s + len(request) / SLOW_LINE_BYTES_PER_S
        if ends_s < self._watch_s or look_s < self._watch_s:
            self._watch_at(min(ends_s, look_s))
        timeout_ms = round(timeout_s * 1000) if timeout_s > 0.001 else 1
        call = StreamedCall(
            method, request, timeout_ms, answer, series, number, may_wait, ends_s, look_s
        )
        self._gathered.append(call)
        if not may_wait and not self._is_pressing:
            self._is_pressing = True
            self._send_within(GATHER_S if self._on_their_way >= ON_THEIR_WAY else 0.0)
        elif len(self._gathered) >= MOST_CALLS:
            self._send_soon()
        elif len(self._gathered) == 1:
            self._send_within(SHARE_S if self._sent else 0.0)
        return answer

    def hurry(self) -> None:
        """Ends the wait of calls that may wait, here and at the peer."""
        if calls := [call for call in (*self._gathered, *self._sent.values()) if call.may_wait]:
            look_s = self._loop.time() + FIRST_LOOK_S
            for call in calls:
                call.look_s = min(call.look_s, look_s)
            self._watch_at(min(self._watch_s, look_s))
            self._must_hurry = True
            self._send_soon()

    def _send_within(self, wait_s: float) -> None:
        if self._gather_timer is not None:
            self._gather_timer.cancel()
            self._gather_timer = None
        if wait_s:
            self._gather_timer = self._loop.call_later(wait_s, self._send_soon)
        else:
            self._send_soon()

    def _send_soon(self) -> None:
        self._is_due = True
        if self._messages is not None:
            self._messages.flush_soon()

    def _give(self) -> batch_pb2.StreamCallsRequest | None:
        message = None
        while self._is_due and message is None:
            if self._gather_timer is not None:
                self._gather_timer.cancel()
                self._gather_timer = None
            message = self._take_message()
            self._is_due = bool(self._gathered)
        return message

    def _take_message(self) -> batch_pb2.StreamCallsRequest | None:
        calls: list[StreamedCall] = []
        taken = size_bytes = 0
        series = self.series
        for call in self._gathered:
            if len(calls) == MOST_CALLS or size_bytes >= MOST_BYTES:
                break
            if call.series is not None and call.series is not series:
                if calls:
                    break
                series = self.series = call.series
            taken += 1
            if not call.answer.done():
                calls.append(call)
                size_bytes += len(call.request)
        del self._gathered[:taken]
        self._is_pressing &= bool(self._gathered)
        hurry = self._must_hurry and not self._gathered
        self._must_hurry &= not hurry
        if not calls and not hurry:
            return None
        call_ids = range(self._last_id + 1, self._last_id + 1 + len(calls))
        self._last_id += len(calls)
        self._sent.update(zip(call_ids, calls, strict=True))
        pressing = [call for call in calls if not call.may_wait]
        shared = [len(pressing)]
        for call in pressing:
            call.message = shared
        self._on_their_way += bool(pressing)
        return batch_pb2.StreamCallsRequest(
            call_ids=call_ids,
            methods=[call.method for call in calls],
            requests=[call.request for call in calls],
            timeouts_ms=[call.timeout_ms for call in calls],
            numbers=[call.number for call in calls],
            receipt=None if series is None else series.receipt(),
            hurry=hurry,
        )

    # --- answers

    def _take_answers(self, message: batch_pb2.StreamCallsResponse) -> None:
        self.is_open, self.leader_address = True, message.leader_address
        self._look_pause_s, self._heard_s = FIRST_LOOK_S, self._loop.time()
        if message.received_below and self.series and self.series.name == message.series:
            self.series.received(message.received_below)
        sent = self._sent
        for call_id, response in zip(message.call_ids[:], message.responses[:], strict=True):
            if call_id in sent:
                call = self._take(call_id)
                if not call.answer.done():
                    call.answer.set_result(response)
        for call_id, result in zip(message.failed_call_ids[:], message.failures[:], strict=True):
            if call_id in sent:
                code = _STATUS_CODES.get(result.code, grpc.StatusCode.UNKNOWN)
                trailers = (DETAILS_KEY, result.status_details), (LEADER_KEY, self.leader_address)
                _fail(self._take(call_id), _rpc_error(code, result.message, *trailers))

    def _take(self, call_id: int) -> StreamedCall:
        call = self._sent.pop(call_id)
        if call.message is not None:
            call.message[0] -= 1
            if not call.message[0]:
                self._on_their_way -= 1
                if self._is_pressing:
                    self._send_soon()
        return call

    # --- deadlines and silence

    def _watch_at(self, at_s: float) -> None:
        if self._watch_timer is not None:
            self._watch_timer.cancel()
        self._watch_s = at_s
        self._watch_timer = None if at_s == math.inf else self._loop.call_at(at_s, self._watch)

    def _watch(self) -> None:
        now_s = self._loop.time()
        late = [self._take(key) for key, call in list(self._sent.items()) if call.ends_s <= now_s]
        for call in late:
            _fail(call, _rpc_error(grpc.StatusCode.DEADLINE_EXCEEDED, "Deadline Exceeded"))
        self._give_up_gathered(now_s, "is busy")
        calls = (*self._gathered, *self._sent.values())
        if slow := [call for call in calls if call.look_s <= now_s]:
            self._look_pause_s = min(2 * self._look_pause_s, LONGEST_PAUSE_S)
            for call in slow:
                call.look_s = now_s + self._look_pause_s
            if self._looking is None:
                self._looking = self._loop.create_task(self._look())
        due_s = min((min(call.ends_s, call.look_s) for call in calls), default=math.inf)
        self._watch_at(max(due_s, now_s + WATCH_PAUSE_S))

    async def _look(self) -> None:
        """Gives up all calls if the peer is silent. They are repeated at another one."""
        try:
            if await self._is_silent(self._heard_s):
                self._give_up_gathered(math.inf, "gets no answers")
                for call in map(self._take, list(self._sent)):
                    text = f"{self._peer.address} has stopped responding"
                    _fail(call, OutcomeUnknownError(text))
        finally:
            self._looking = None


async def _write(rpc: Any, messages: Messages) -> None:
    # These errors mean that the stream has ended, and reading tells why.
    with suppress(grpc.aio.AioRpcError, asyncio.InvalidStateError):
        async for message in messages:
            await rpc.write(message)


def _rpc_error(code: grpc.StatusCode, text: str, *trailers: Any) -> grpc.aio.AioRpcError:
    return grpc.aio.AioRpcError(code, grpc.aio.Metadata(), grpc.aio.Metadata(*trailers), text)


def _fail(call: StreamedCall, error: Exception) -> None:
    if not call.answer.done():
        call.answer.set_exception(error)
        call.answer.exception()  # nobody may be waiting any more, which is no mistake
