"""One StreamCalls RPC: packs calls into messages, and hands each response to its call.

The calls of one moment share a message. While two messages wait for responses, further calls
gather, for a few milliseconds at most. Deadlines and silence are the job of `_link.py`.
"""

import asyncio
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

import grpc
from gaia.batch.v1.batch_pb2 import StreamCallsRequest, StreamCallsResponse

from gaia_grpc.client._failover._pulls import MAX_DIRECT_PULL_BYTES, MAX_PULL_BYTES, MIN_PULL_BYTES
from gaia_grpc.client._failover._series import Series
from gaia_grpc.client.rpc_errors import DETAILS_KEY, LEADER_KEY, UNREACHABLE, to_gaia_error
from gaia_grpc.common.background import background_task
from gaia_grpc.errors import (
    DrainingError,
    OutcomeUnknownError,
    UnauthenticatedError,
    UnavailableError,
)
from gaia_grpc.http2.duplex import Duplex, direct_writer

ON_THEIR_WAY = 2
GATHER_S = 0.005
SHARE_S = 0.020
"""Longest wait of a call that may wait, while any other is on its way."""
MOST_CALLS = 64
"""Calls in a message: as many as a peer merges into one command."""
MOST_BYTES = 256 << 10
MAX_UNREAD = 100
"""Messages of a watch. Beyond them it fails, and later resumes from its cursor."""

_STATUS_CODES = {code.value[0]: code for code in grpc.StatusCode}


class Inbox:
    """The unread messages of a watch, and its error."""

    def __init__(self) -> None:
        self.items: deque[bytes | Exception] = deque()
        self.waiter: asyncio.Future[Any] | None = None

    def put(self, item: bytes | Exception) -> None:
        self.items.append(item)
        if self.waiter is not None and not self.waiter.done():
            self.waiter.set_result(None)


@dataclass(slots=True, eq=False)
class Attempt:
    """A wait for a response, for a message of a watch, or for the stream to open."""

    result: asyncio.Future[Any]
    began_s: float
    patience_s: float
    ends_s: float
    deadline_s: float
    """That of the whole call. It replaces `ends_s` while a large response arrives."""
    size_bytes: int = 0
    is_sent: bool = False
    is_large: bool = False
    """Whether it may block the connection without any chunk that shows progress."""
    waits: bool = False
    """Whether the peer holds it on purpose: a long poll or a watch."""
    moved_to: str = ""

    # Only on a stream:
    method: str = ""
    request: bytes = b""
    may_wait: bool = False
    series: Series | None = None
    number: int = 0
    unread: Inbox | None = None
    call_id: int = 0
    message: list[int] | None = None
    """Shared by the calls of a message: how many of them, that somebody waits for, are open."""

    def fail(self, error: Exception) -> None:
        if self.unread is not None:
            self.unread.put(error)
        elif not self.result.done():
            self.result.set_exception(error)
            self.result.exception()  # nobody may be waiting any more, which is no mistake

    def abandon(self, cause: str) -> None:
        unsent = UnavailableError(f"the call was not sent: {cause}", reason=UNREACHABLE)
        self.fail(OutcomeUnknownError(cause) if self.is_sent else unsent)


class CallStream:
    def __init__(
        self,
        rpc: Any,
        on_message: Callable[[StreamCallsResponse], None],
        on_end: Callable[[grpc.aio.AioRpcError], None],
    ) -> None:
        self.leader_address = ""
        self._rpc, self._on_message, self._on_end = rpc, on_message, on_end
        self._loop = asyncio.get_running_loop()
        self._series: Series | None = None
        """The series whose receipts the messages carry."""
        self.gathered: list[Attempt] = []
        self.sent: dict[int, Attempt] = {}
        self._cancelled: list[int] = []
        self._chunks: dict[int, list[bytes]] = {}
        self._last_id = self._on_their_way = 0
        self._is_pressing = False
        """Whether a gathered call may not wait."""
        self._is_due = self._must_hurry = self._must_ping = False
        self._pull_bytes = MIN_PULL_BYTES
        """For the next message. In the first one, it only says that this client pulls."""
        self._gather_timer: asyncio.Handle | None = None
        self._messages = Duplex(rpc, self._receive, self._give, direct_writer(rpc))
        self.max_pull_bytes = MAX_DIRECT_PULL_BYTES if self._messages.write_now else MAX_PULL_BYTES
        self.tasks = [background_task(self._read()), background_task(self._write())]
        self.tasks[0].add_done_callback(self._end)

    async def _read(self) -> None:
        # Both tasks end normally after `close`, since a program may await all tasks of its loop.
        with suppress(asyncio.CancelledError):
            await self._messages.read()

    async def _write(self) -> None:
        # These errors mean that the stream has ended, and reading tells why.
        with suppress(grpc.aio.AioRpcError, asyncio.InvalidStateError, asyncio.CancelledError):
            async for message in self._messages:
                await self._rpc.write(message)

    def close(self) -> None:
        self._rpc.cancel()
        self._stop_gathering()
        for task in self.tasks:
            task.cancel()

    def _end(self, reading: asyncio.Task[None]) -> None:
        """Fails all calls. Each gets an error of its own: a shared one collects all tracebacks."""
        self.close()
        error = None if reading.cancelled() else reading.exception()
        if not isinstance(error, grpc.aio.AioRpcError):
            error = rpc_error(grpc.StatusCode.UNAVAILABLE, str(error or "the stream has ended"))
        cause = to_gaia_error(error)
        for call in (*self.gathered, *self.sent.values()):
            if call.is_sent and isinstance(cause, DrainingError | UnauthenticatedError):
                call.fail(rpc_error(error.code(), cause.message, *error.trailing_metadata() or ()))
            else:
                call.abandon(cause.message)
        self.gathered, self.sent = [], {}
        self._on_end(error)

    # --- requests

    def start(self, call: Attempt) -> None:
        """Sends a call with the others of this moment."""
        self.gathered.append(call)
        if not call.may_wait and not self._is_pressing:
            self._is_pressing = True
            self._send_within(GATHER_S if self._on_their_way >= ON_THEIR_WAY else 0.0)
        elif len(self.gathered) >= MOST_CALLS:
            self._send_soon()
        elif len(self.gathered) == 1:
            self._send_within(SHARE_S if self.sent else 0.0)

    def cancel(self, call: Attempt) -> None:
        """Forgets a call, and tells the peer that its caller has left."""
        call.result.cancel()
        if call.call_id in self.sent:
            self._take(call.call_id)
            self._cancelled.append(call.call_id)
            self._send_soon()
        elif not call.is_sent and call in self.gathered:
            self.gathered.remove(call)

    def ping(self) -> None:
        self._must_ping = True
        self._send_soon()

    def prepare_pull(self) -> None:
        """Wakes the writer now, so that a pull early in the next iteration is sent in that one."""
        self._messages.flush_soon()

    def pull(self, size_bytes: int) -> None:
        """Asks for one message of the responses that the peer holds."""
        self._pull_bytes = size_bytes
        self._send_soon()

    def hurry(self) -> None:
        """Ends the wait of calls that may wait, here and at the peer."""
        self._must_hurry = True
        self._send_soon()

    def _stop_gathering(self) -> None:
        if self._gather_timer is not None:
            self._gather_timer.cancel()
            self._gather_timer = None

    def _send_within(self, wait_s: float) -> None:
        self._stop_gathering()
        if wait_s:
            self._gather_timer = self._loop.call_later(wait_s, self._send_soon)
        elif self._messages.is_writing:
            # Its write may end in this iteration, and a worker's claim follows its result by one.
            self._gather_timer = self._loop.call_soon(self._send_soon)
        else:
            self._send_soon()

    def _send_soon(self) -> None:
        self._is_due = True
        self._messages.flush_soon()

    def _give(self) -> StreamCallsRequest | None:
        if not self._is_due:
            return None
        self._stop_gathering()
        calls = self._take_gathered()
        cancelled, self._cancelled = self._cancelled[:MOST_CALLS], self._cancelled[MOST_CALLS:]
        ping, hurry = self._must_ping, self._must_hurry and not self.gathered
        self._must_ping, self._must_hurry = False, self._must_hurry and not hurry
        self._is_due = bool(self.gathered or self._cancelled)
        if not (calls or cancelled or ping or hurry or self._pull_bytes):
            return None
        message = StreamCallsRequest(
            call_ids=[call.call_id for call in calls],
            methods=[call.method for call in calls],
            requests=[call.request for call in calls],
            timeouts_ms=list(map(_timeout_ms, calls)),
            numbers=[call.number for call in calls],
            receipt=self._series.receipt() if self._series and calls else None,
            hurry=hurry,
            ping=ping,
            cancelled_call_ids=cancelled or None,
        )
        if self._pull_bytes:
            message.accepts_chunks, message.pull_bytes = True, self._pull_bytes
            self._pull_bytes = 0
        return message

    def _take_gathered(self) -> list[Attempt]:
        calls: list[Attempt] = []
        taken = size_bytes = 0
        now_s, pressing = self._loop.time(), [0]
        for call in self.gathered:
            if len(calls) == MOST_CALLS or size_bytes >= MOST_BYTES:
                break
            if call.series is not None and call.series is not self._series:
                if calls:
                    break
                self._series = call.series
            taken += 1
            if call.ends_s > now_s and not call.result.done():
                calls.append(call)
                size_bytes += len(call.request)
                call.call_id = self._last_id = self._last_id + 1
                self.sent[call.call_id], call.is_sent = call, True
                if not (call.may_wait or call.waits):
                    call.message = pressing
                    pressing[0] += 1
        del self.gathered[:taken]
        self._is_pressing &= bool(self.gathered)
        self._on_their_way += bool(pressing[0])
        return calls

    # --- responses

    def _receive(self, message: StreamCallsResponse) -> None:
        self.leader_address, sent, chunks = message.leader_address, self.sent, self._chunks
        self._on_message(message)
        if message.received_below and self._series and self._series.name == message.series:
            self._series.received(message.received_below)
        if message.chunk_call_id in sent:
            chunks.setdefault(message.chunk_call_id, []).append(message.chunk)
        for call_id, data in zip(message.call_ids[:], message.responses[:], strict=True):
            if (call := sent.get(call_id)) is None:
                continue
            if call.unread is None:
                whole = b"".join((*chunks[call_id], data)) if call_id in chunks else data
                if not self._take(call_id).result.done():
                    call.result.set_result(whole)
            elif len(call.unread.items) < MAX_UNREAD:
                call.unread.put(data)
            else:
                call.fail(OutcomeUnknownError("the watch was not read", retry_after_ms=1))
                self.cancel(call)
        for call_id, result in zip(message.failed_call_ids[:], message.failures[:], strict=True):
            if call_id in sent:
                code = _STATUS_CODES.get(result.code, grpc.StatusCode.UNKNOWN)
                trailers = (DETAILS_KEY, result.status_details), (LEADER_KEY, self.leader_address)
                self._take(call_id).fail(rpc_error(code, result.message, *trailers))

    def _take(self, call_id: int) -> Attempt:
        call = self.sent.pop(call_id)
        if self._chunks:
            self._chunks.pop(call_id, None)
        if call.message is not None:
            call.message[0] -= 1
            if not call.message[0]:
                self._on_their_way -= 1
                if self._is_pressing:
                    self._send_soon()
        return call


def rpc_error(code: grpc.StatusCode, text: str, *trailers: Any) -> grpc.aio.AioRpcError:
    return grpc.aio.AioRpcError(code, grpc.aio.Metadata(), grpc.aio.Metadata(*trailers), text)


def _timeout_ms(call: Attempt) -> int:
    """Rounds a long timeout down, since a peer merges only calls with equal timeouts."""
    timeout_ms = 0 if call.unread else int((call.ends_s - call.began_s) * 1000) + 1
    return timeout_ms - timeout_ms % 100 if timeout_ms > 1000 else timeout_ms
