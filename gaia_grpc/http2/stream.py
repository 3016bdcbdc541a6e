"""The messages of one call, in both directions; the part that servers and clients share."""

import asyncio
from abc import ABC, abstractmethod
from collections.abc import Callable, Sequence
from typing import Any, Final

from grpc import StatusCode

from gaia_grpc.http2.connection import Connection
from gaia_grpc.http2.headers import Header
from gaia_grpc.http2.messages import PREFIX, BadMessageError, first_size, frame, inflate

MAX_BURST: Final = 32
"""After so many messages a reader or writer lets other work pass, even if it need not wait."""


class Stream(ABC):
    """One stream of a connection.

    The sender gets new room only while no whole message waits. So a stream that nobody reads holds
    at most one message and one window.
    """

    connection: Connection
    number = 0
    """0 until the stream is on a connection."""
    encoding = b""
    is_complete = False
    """Whether no more messages come."""
    is_closed = False
    on_message: Callable[[Any], object] | None = None
    """See `DirectStream`."""
    _overhead_bytes = 0
    _owed_bytes = 0
    """Received bytes for which the sender has got no new room."""
    _burst = 0
    _reader: asyncio.Future[None] | None = None

    def __init__(self) -> None:
        self._buffer = bytearray()

    @abstractmethod
    def fail(self, code: StatusCode, text: str) -> None:
        """Ends the call with an error of this end, and drops its messages."""

    @abstractmethod
    def parse(self, data: bytes) -> Any:
        """Returns the message for a reader."""

    @abstractmethod
    def on_headers(self, headers: Sequence[Header], ends: bool) -> None:
        """Takes the headers of a response, or trailers."""

    @abstractmethod
    def on_closed(self, error_code: int | None) -> None:
        """Notes the end of the stream; the code is None if its connection was lost."""

    def attach(self, connection: Connection, number: int, overhead_bytes: int = 0) -> None:
        """Puts the stream on a connection, where it counts so much without any message."""
        self.connection, self.number, self.is_closed = connection, number, False
        self._overhead_bytes = overhead_bytes
        connection.streams[number] = self
        connection.held_bytes += overhead_bytes

    @property
    def held_bytes(self) -> int:
        return self._overhead_bytes + len(self._buffer)

    def close(self, error_code: int | None) -> None:
        """Takes the stream off its connection. Its messages can still be read."""
        connection = self.connection
        del connection.streams[self.number]
        connection.held_bytes -= self.held_bytes
        connection.wake_writers(self.number)
        self._acknowledge()
        self.is_closed = True
        self.on_closed(error_code)

    def reset(self, error_code: int) -> None:
        """Closes the stream at both ends."""
        if self.number and not self.is_closed:
            self.connection.reset(self.number, error_code)
            self.close(error_code)

    # --- receiving

    def on_data(self, data: bytes) -> None:
        self._buffer += data
        self._owed_bytes += len(data)
        self.connection.held_bytes += len(data)
        try:
            while (size := self._first_size()) and self._hand_over(size):
                pass
        except BadMessageError as error:
            self.fail(error.code, error.text)
            return
        if size:
            self.wake_reader()
        else:
            self._acknowledge()

    def _hand_over(self, size: int) -> bool:
        """Gives the first message to `on_message`; returns False if the reader must take it."""
        take, reader, is_compressed = self.on_message, self._reader, self._buffer[0]
        if take is None or reader is None or reader.done() or is_compressed:
            return False
        if self._burst >= MAX_BURST:
            return False
        self._burst += 1
        try:
            message = self.parse(bytes(memoryview(self._buffer)[PREFIX.size : size]))
        except Exception:
            return False  # the reader reports it
        self._consume(size)
        try:
            take(message)
        except Exception as error:
            self.on_message = self._reader = None
            if not reader.done():
                reader.set_exception(error)
            del reader  # the error refers to this frame and this stream
        return True

    def on_end(self) -> None:
        """Notes that no more messages come."""
        self.is_complete = True
        self.wake_reader()

    def drop_messages(self) -> None:
        """Forgets what has come, and ignores what comes."""
        if self._buffer:
            self._consume(len(self._buffer))
        self.is_complete = True

    async def receive(self) -> bytes | None:
        """Returns the next message; None after the last, or if the call has failed."""
        await self._share_loop()
        try:
            while not (size := self._first_size()):
                if self.is_complete:
                    if self._buffer:
                        self.on_cut_off()
                    return None
                self._acknowledge()
                self._burst = 0
                self._reader = asyncio.get_running_loop().create_future()
                await self._reader
            is_compressed = self._buffer[0]
            message = bytes(memoryview(self._buffer)[PREFIX.size : size])
            if is_compressed:
                connection = self.connection
                max_bytes = connection.limits.max_received_bytes
                message = await inflate(message, self.encoding, max_bytes, connection.inflating)
                if not self._buffer:
                    return None  # dropped meanwhile
        except BadMessageError as error:
            self.fail(error.code, error.text)
            return None
        self._consume(size)
        return message

    def whole_message(self, max_bytes: int) -> bytes | None:
        """Returns the only message if it is complete, small and not compressed, and keeps it."""
        buffer = self._buffer
        if not self.is_complete or not PREFIX.size <= len(buffer) <= max_bytes:
            return None
        if PREFIX.unpack_from(buffer) != (0, len(buffer) - PREFIX.size):
            return None
        return bytes(buffer[PREFIX.size :])

    def on_cut_off(self) -> None:
        """Notes that the stream has ended within a message."""
        self.fail(StatusCode.INTERNAL, "the stream ends within a message")

    def _first_size(self) -> int:
        if not self._buffer:
            return 0
        return first_size(self._buffer, self.connection.limits.max_received_bytes)

    def _consume(self, size: int) -> None:
        del self._buffer[:size]
        if not self.is_closed:
            self.connection.held_bytes -= size
            if not self._buffer:
                self._acknowledge()

    def _acknowledge(self) -> None:
        if self._owed_bytes:
            self.connection.acknowledge(self.number, self._owed_bytes)
            self._owed_bytes = 0

    def wake_reader(self) -> None:
        if self._reader is not None and not self._reader.done():
            self._reader.set_result(None)

    async def _share_loop(self) -> None:
        self._burst += 1
        if self._burst > MAX_BURST:
            self._burst = 0
            await asyncio.sleep(0)

    # --- sending

    def may_send(self, message: bytes, max_bytes: int) -> bool:
        """Returns whether the message is small enough; fails the call if not."""
        if len(message) > max_bytes:
            text = f"Sent message larger than max ({len(message)} vs. {max_bytes})"
            self.fail(StatusCode.RESOURCE_EXHAUSTED, text)
        return len(message) <= max_bytes

    def send(self, message: bytes, *, ends: bool = False) -> None:
        self.connection.send_data(self.number, frame(message), ends=ends)

    def send_now(self, message: bytes) -> bool:
        """Writes a message, unless its writer would have to wait or to fail."""
        connection = self.connection
        if self.is_closed or not connection.has_room(self.number):
            return False
        if len(message) > connection.limits.max_sent_bytes:
            return False
        self.send(message)
        connection.flush()
        return True

    async def drain(self) -> None:
        """Writes now, and waits while the other end does not read."""
        await self.connection.drain(self.number)
        await self._share_loop()
