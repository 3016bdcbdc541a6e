"""One call of a client, of any of the four kinds."""

import asyncio
from collections.abc import AsyncIterator, Callable, Generator, Sequence
from typing import Any, Final

import grpc
from grpc import StatusCode

from gaia_grpc.http2.connection import CANCEL, REFUSED_STREAM, Connection
from gaia_grpc.http2.headers import (
    Header,
    Metadata,
    format_timeout,
    is_grpc,
    parse_status,
    size_of,
    to_headers,
    to_metadata,
)
from gaia_grpc.http2.stream import Stream
lazy from gaia_grpc.http2.channel import Method

_OF_RESET: Final = {REFUSED_STREAM: StatusCode.UNAVAILABLE, CANCEL: StatusCode.CANCELLED}
_LATE: Final = (StatusCode.DEADLINE_EXCEEDED, "Deadline Exceeded")
_MAX_TIMEOUT_S: Final = 1e9


class ClientCall(Stream):
    """A call that is used like those of `grpc.aio`."""

    _code: StatusCode | None = None
    _details = ""
    _initial: Metadata | None = None
    _trailing: Metadata = ()
    _request: bytes | None = None
    """The only request, if the call has no stream of them."""
    _response: Any = None
    _ends_s: float | None = None
    _deadline: asyncio.TimerHandle | None = None
    _changed: asyncio.Event | None = None
    _feeding: asyncio.Task[None] | None = None
    _is_cancelled = _has_written_all = _was_refused = False

    def __init__(self, method: Method, *, waits_for_ready: bool) -> None:
        super().__init__()
        self.waits_for_ready = waits_for_ready
        self._method = method
        self._loop = asyncio.get_running_loop()
        self._headers = method.headers
        self._callbacks: list[Callable[[ClientCall], object]] = []

    def begin(self, request: Any, timeout_s: float | None, metadata: Any) -> None:
        """Hands the call to its channel, unless it fails before."""
        method, limits = self._method, self._method.channel.limits
        try:
            self._headers = method.headers + to_headers(metadata or ())
        except ValueError as error:
            self.fail(StatusCode.INTERNAL, str(error))
        # A server may end the whole connection for it, with the calls of others.
        if (size := size_of(self._headers)) > limits.max_metadata_bytes:
            text = f"the metadata has {size} bytes, at most {limits.max_metadata_bytes} are allowed"
            self.fail(StatusCode.RESOURCE_EXHAUSTED, text)
        if timeout_s is not None and timeout_s <= 0:
            self.fail(*_LATE)
        if not method.streams_requests:
            self._request = method.serialize(request)
            self.may_send(self._request, limits.max_sent_bytes)
        if self._code is not None:
            return
        if timeout_s is not None and timeout_s < _MAX_TIMEOUT_S:
            self._ends_s = self._loop.time() + timeout_s
            self._deadline = self._loop.call_later(timeout_s, self.fail, *_LATE)
        if method.streams_requests and request is not None:
            self._feeding = self._loop.create_task(self._feed(request))
        method.channel.start(self)

    def send_on(self, connection: Connection) -> None:
        headers = self._headers
        if self._ends_s is not None:
            left_s = self._ends_s - self._loop.time()
            headers = [*headers, (b"grpc-timeout", format_timeout(left_s))]
        self.attach(connection, connection.send_request(headers))
        if self._request is not None:
            self.send(self._request, ends=True)
        connection.flush_soon()
        self._note_change()

    async def _feed(self, requests: Any) -> None:
        try:
            if hasattr(requests, "__aiter__"):
                async for request in requests:
                    await self.write(request)
            else:
                for request in requests:
                    await self.write(request)
            await self.done_writing()
        except Exception:  # of the iterator, which grpcio treats alike; or the call has ended
            self.cancel()

    # --- from the server

    def on_headers(self, headers: Sequence[Header], ends: bool) -> None:
        fields = dict(headers)
        try:
            metadata = to_metadata(headers)
        except ValueError as error:
            self.fail(StatusCode.INTERNAL, f"a header can't be read: {error}")
            return
        if ends:
            self._trailing = metadata
            self._end(*parse_status(fields))
        elif fields[b":status"] == b"200" and is_grpc(fields.get(b"content-type", b"")):
            self._initial = metadata
            self.encoding = fields.get(b"grpc-encoding", b"")
            self._note_change()
        else:
            self.fail(*parse_status({b":status": fields[b":status"]}))

    def parse(self, data: bytes) -> Any:
        return self._method.parse(data)

    def on_end(self) -> None:
        super().on_end()
        self._end(StatusCode.INTERNAL, "the response has no status")

    def on_cut_off(self) -> None:
        if self._code is StatusCode.OK:  # any other status is the cause
            super().on_cut_off()

    def on_closed(self, error_code: int | None) -> None:
        if self._code is not None:
            return
        if error_code is None:
            self._end(StatusCode.UNAVAILABLE, self.connection.cause)
        elif error_code == REFUSED_STREAM and self._may_repeat():
            self._was_refused, self.number = True, 0
            self._loop.call_soon(self._repeat)
        elif error_code == CANCEL and self._ends_s and self._loop.time() >= self._ends_s:
            self._end(*_LATE)
        else:
            text = f"Received RST_STREAM with error code {error_code}"
            self._end(_OF_RESET.get(error_code, StatusCode.INTERNAL), text)

    def _may_repeat(self) -> bool:
        """Returns whether a call that the server has not begun is sent once more, as in gRPC."""
        return self._request is not None and self._initial is None and not self._was_refused

    def _repeat(self) -> None:
        if self._code is None:
            self._method.channel.start(self)

    # --- the end

    def fail(self, code: StatusCode, text: str) -> None:
        if self._code is StatusCode.OK:  # the status was read before the faulty message
            self._code, self._details = code, text
        self._end(code, text)
        self.drop_messages()
        self.wake_reader()

    def _end(self, code: StatusCode, text: str) -> None:
        """Sets the status. Messages that came before it can still be read."""
        if self._code is not None:
            return
        self._code, self._details, self._request = code, text, None
        super().on_end()
        self._note_change()
        for each in (self._deadline, self._feeding):
            if each is not None:
                each.cancel()
        self._method.channel.forget(self)
        if self._loop.is_closed():
            return  # a generator that is collected late cancels its call
        if self.number and not self.is_closed:
            # After the trailers it mostly closes by itself, with the next event.
            self._loop.call_soon(self.reset, CANCEL)
        for callback in self._callbacks:
            self._loop.call_soon(callback, self)
        self._callbacks.clear()

    def _note_change(self) -> None:
        changed, self._changed = self._changed, None
        if changed is not None:
            changed.set()

    async def _until(self, is_reached: Callable[[], object] = bool) -> None:
        """Waits for a condition, or for the end of the call."""
        while self._code is None and not is_reached():
            self._changed = self._changed or asyncio.Event()
            await self._changed.wait()

    def _raise_for_status(self) -> None:
        if self._is_cancelled:
            raise asyncio.CancelledError
        if self._code is not None and self._code is not StatusCode.OK:
            initial, trailing = self._initial or (), self._trailing
            raise grpc.aio.AioRpcError(
                self._code, grpc.aio.Metadata(*initial), grpc.aio.Metadata(*trailing), self._details
            )

    # --- for callers

    async def read(self) -> Any:
        try:
            data = await self.receive()
        except asyncio.CancelledError:
            self.cancel()
            raise
        if data is not None:
            try:
                return self.parse(data)
            except Exception:
                self.fail(StatusCode.INTERNAL, "the response can't be parsed")
        self._raise_for_status()
        return grpc.aio.EOF

    async def __aiter__(self) -> AsyncIterator[Any]:
        while (response := await self.read()) is not grpc.aio.EOF:
            yield response

    def __await__(self) -> Generator[Any, None, Any]:
        return self._only_response().__await__()

    async def _only_response(self) -> Any:
        while (response := await self.read()) is not grpc.aio.EOF:
            if self._response is not None:
                self.fail(StatusCode.INTERNAL, "the call has more than one response")
            self._response = response
        if self._response is None:
            self.fail(StatusCode.INTERNAL, "the call has no response")
            self._raise_for_status()
        return self._response

    async def write(self, request: Any) -> None:
        if self._code is not None or self._has_written_all:
            raise asyncio.InvalidStateError("RPC already finished.")
        data = self._method.serialize(request)
        try:
            if not self.number:
                await self._until(lambda: self.number)
            if not self.done() and self.may_send(data, self.connection.limits.max_sent_bytes):
                self.send(data)
                await self.drain()
            else:
                self._raise_for_status()
        except asyncio.CancelledError:
            self.cancel()
            raise

    def write_now(self, message: Any) -> bool:
        """See `DirectStream`."""
        if self._code is not None or self._has_written_all or not self.number:
            return False
        return self.send_now(self._method.serialize(message))

    async def done_writing(self) -> None:
        await self._until(lambda: self.number)
        if self._code is None and not self._has_written_all:
            self._has_written_all = True
            self.connection.send_data(self.number, b"", ends=True)
            self.connection.flush()

    async def wait_for_connection(self) -> None:
        await self._until(lambda: self.number)
        self._raise_for_status()

    async def initial_metadata(self) -> grpc.aio.Metadata:
        await self._until(lambda: self._initial is not None)
        return grpc.aio.Metadata(*self._initial or ())

    async def trailing_metadata(self) -> grpc.aio.Metadata:
        await self._until()
        return grpc.aio.Metadata(*self._trailing)

    async def code(self) -> StatusCode | None:
        await self._until()
        return self._code

    async def details(self) -> str:
        await self._until()
        return self._details

    def time_remaining(self) -> float | None:
        return None if self._ends_s is None else max(self._ends_s - self._loop.time(), 0.0)

    def done(self) -> bool:
        return self._code is not None

    def cancelled(self) -> bool:
        return self._is_cancelled

    def cancel(self) -> bool:
        if self._code is not None:
            return False
        self._is_cancelled = True
        self.fail(StatusCode.CANCELLED, "Locally cancelled by application!")
        return True

    def add_done_callback(self, callback: Callable[[ClientCall], object]) -> None:
        if self._code is None:
            self._callbacks.append(callback)
        else:
            callback(self)
