"""Ends open streams when the peer stops, and rejects new calls.

`begin` cancels the streams that wait for something to send. `Calls` turns the cancellation
into UNAVAILABLE (DRAINING) with the stream's cursor; `started` tells it from a cancellation by the
client. A stream that is writing ends after its message instead. If a write is cancelled, grpc may
have sent headers without recording it, and such a stream can never be closed. Running calls with
one answer finish normally.
"""

import asyncio
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from gaia_grpc.errors import GaiaError
from gaia_grpc.services.access.caller import Caller


@dataclass(eq=False, slots=True)
class OpenStream:
    """A running stream; `writing` is true while its protocol takes a message."""

    task: asyncio.Task[object] | None
    writing: bool = False
    caller: Caller | None = None
    """None in an open cluster."""
    error: GaiaError | None = None
    """The reason why it ends before its client wants it to."""
    last_sent: object = None
    owes_answers: Callable[[], bool] = bool
    """Whether calls on it have begun and have no answer. It ends only after those."""

    def end(self, error: GaiaError) -> None:
        """Ends the stream with an error; one that is writing ends after its message."""
        self.error = error
        self.cancel()

    def cancel(self) -> None:
        """Cancels the stream unless it is writing or owes answers."""
        if not self.writing and not self.owes_answers() and self.task is not None:
            self.task.cancel()


class Drain:
    def __init__(self) -> None:
        self.started = False
        self._streams: dict[OpenStream, None] = {}

    @contextmanager
    def holding(self, stream: OpenStream) -> Iterator[None]:
        """Registers a stream while it runs."""
        self._streams[stream] = None
        try:
            yield
        finally:
            del self._streams[stream]

    def streams(self) -> list[OpenStream]:
        """Returns the open streams."""
        return list(self._streams)

    def begin(self) -> int:
        """Rejects new calls and ends all streams; returns how many there were."""
        if self.started:
            return 0
        self.started = True
        for stream in self._streams:
            stream.cancel()
        return len(self._streams)
