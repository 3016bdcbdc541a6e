"""Both directions of a stream as function calls, on either transport.

The owner of a stream has two functions: `take` gets each message that arrives, and `give` returns
the next message to send. With nghttp2 they are called directly, from the socket's callback and from
`flush`. Tasks are used only for a message that has to wait: it is compressed, reading is paused, or
the other end does not read. With grpcio, which works in threads, every message has to wait.
"""

import asyncio
from collections.abc import AsyncIterable, Callable
from contextvars import copy_context
from typing import Any, Protocol, Self, runtime_checkable


@runtime_checkable
class DirectStream(Protocol):
    """A call of a transport that runs on the event loop."""

    on_message: Callable[[Any], object] | None
    """Gets a message instead of the task that waits for it. That task gets its exceptions."""

    def write_now(self, message: Any) -> bool:
        """Sends a message without waiting; returns False, and sends nothing, if it can't."""


def direct_writer(call: object) -> Callable[[Any], bool] | None:
    """Returns the function that sends without a task, if the call's transport has one."""
    return call.write_now if isinstance(call, DirectStream) else None


def _nothing(*_: object) -> None:
    """Replaces the functions of a closed stream."""


class Duplex[In, Out]:
    """One task awaits `read`. Another iterates over this object, and writes what that yields."""

    def __init__(
        self,
        incoming: AsyncIterable[In],
        take: Callable[[In], object],
        give: Callable[[], Out | None],
        write_now: Callable[[Out], bool] | None = None,
    ) -> None:
        """`give` returns None if there is nothing to send. It is not called before iteration."""
        self.write_now = write_now
        self._incoming = incoming
        self._take = take
        self._give = give
        self._loop = asyncio.get_running_loop()
        self._direct = incoming if isinstance(incoming, DirectStream) else None
        self._take_directly: Callable[[In], object] | None = None
        self._may_read = asyncio.Event()
        self._may_read.set()
        self._unsent: Out | None = None
        self._idle: asyncio.Future[None] | None = None
        """The writing task waits for this while it has nothing to write."""
        self._is_flush_due = self._is_finished = False

    # --- reading

    async def read(self) -> None:
        """Returns after the last message. Raises the error of the stream, or that of `take`."""
        # The socket's callback lacks the context variables of this task.
        context = copy_context()
        self._take_directly = lambda message: context.run(self._take, message)
        if self._may_read.is_set():
            self.resume_reading()
        try:
            async for message in self._incoming:
                await self._may_read.wait()  # it may have been paused meanwhile
                self._take(message)
                await self._may_read.wait()
        finally:
            self._take_directly = None
            self.pause_reading()

    def pause_reading(self) -> None:
        """Leaves further messages to flow control."""
        self._may_read.clear()
        if self._direct is not None:
            self._direct.on_message = None

    def resume_reading(self) -> None:
        self._may_read.set()
        if self._direct is not None:
            self._direct.on_message = self._take_directly

    # --- writing

    @property
    def has_unsent(self) -> bool:
        """Whether a message has left `give`, and the writing task has not received it yet."""
        return self._unsent is not None

    @property
    def is_writing(self) -> bool:
        """Whether the writing task will ask `give` without being woken."""
        return self._idle is None or self._idle.done()

    def flush(self) -> None:
        """Sends all that `give` returns: now if possible, and otherwise through the task."""
        self._is_flush_due = False
        if self.is_writing:
            return
        while self.write_now is not None and self._unsent is None:
            if (message := self._give()) is None:
                return
            if not self.write_now(message):
                self._unsent = message
        self.wake_writer()

    def flush_soon(self) -> None:
        """Lets all that is added in this iteration of the loop share a message."""
        if self.write_now is None:
            self.wake_writer()
        elif not self._is_flush_due:
            self._is_flush_due = True
            self._loop.call_soon(self.flush)

    def wake_writer(self) -> None:
        """Leaves the next message to the writing task."""
        if self._idle is not None and not self._idle.done():
            self._idle.set_result(None)

    def finish(self) -> None:
        """Ends the iteration as soon as `give` has nothing left."""
        self._is_finished = True
        self.wake_writer()

    def close(self) -> None:
        """Ends the cycle with its owner, which a peer may have frozen (`node/collecting.py`)."""
        self._take = self._give = _nothing
        self.write_now = None

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> Out:
        while True:
            message, self._unsent = self._unsent, None
            if message is not None or (message := self._give()) is not None:
                return message
            if self._is_finished:
                raise StopAsyncIteration
            self._idle = self._loop.create_future()
            await self._idle
