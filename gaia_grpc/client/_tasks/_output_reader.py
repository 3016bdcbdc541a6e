"""Reads the output of a task as it is written, over all reconnects."""

import codecs
from dataclasses import dataclass
from typing import Any

from gaia.task.v1 import task_pb2

from gaia_grpc.client.calls._arguments import Seconds, to_seconds
from gaia_grpc.client.codecs import BYTES, Codec
from gaia_grpc.client.connection import Connection
from gaia_grpc.client.streams import ResumableStream, Subscription, silence_after
from gaia_grpc.client.task_results import FINISHED, result_of, state_word
from gaia_grpc.client.watches import DEFAULT_INTERVAL_S
from gaia_grpc.errors import FailedPreconditionError


@dataclass(frozen=True, slots=True)
class OutputChunk:
    """A piece of a task's output. It may join or split the handler's writes."""

    data: bytes
    """The bytes."""
    text: str
    """The same as UTF-8 text. A character that is split belongs to the chunk with its last byte."""
    restarted: bool
    """A new attempt has begun, or a flow has dropped unread rounds: discard all earlier chunks.

    This one may be empty.
    """
    offset: int
    """Position of `data` in the output of its attempt."""
    claim_token: int
    """The attempt that wrote it."""


class OutputStream(Subscription[OutputChunk]):
    """The output of a task: an async iterator and context manager, which ends with the task.

    async with client.tasks.output(task) as output:
        async for chunk in output:
            print(chunk.text, end="")
        result = await output.result()
    """

    def __init__(
        self, connection: Connection, request: task_pb2.WatchOutputRequest, timeout: Seconds | None
    ) -> None:
        """Use `client.tasks.output(...)`."""
        self._request = request
        self._decoder = codecs.getincrementaldecoder("utf-8")("replace")
        self.task: task_pb2.Task | None = None
        """The task with its result; None until the last chunk has been read."""
        stream = ResumableStream(
            connection,
            lambda peer: peer.tasks.WatchOutput,
            lambda: request,
            silence=silence_after(DEFAULT_INTERVAL_S),
            timeout=timeout,
            may_spread=True,
        )
        super().__init__(stream)

    async def next(self, timeout: Seconds | None = None) -> OutputChunk | None:
        """Returns the next chunk; None at the end, or if none arrived within `timeout` seconds.

        Raises:
            NotFoundError: the task never existed, or the cluster no longer keeps it.
            UnavailableError: the stream is closed, or no peer answered within its own timeout.
        """
        deadline = None if timeout is None else self._stream.time() + to_seconds(timeout)
        while self.task is None:
            left = None if deadline is None else max(deadline - self._stream.time(), 0.0)
            piece: task_pb2.WatchOutputResponse | None = await self._stream.next(left)
            if piece is None:
                break
            data = piece.data
            self._request.claim_token = piece.claim_token
            self._request.offset = piece.offset + len(data)
            if piece.restarted:
                self._decoder.reset()
            if piece.last:
                self.task = piece.task
                await self.close()
            text = self._decoder.decode(data, piece.last)
            if data or text or piece.restarted:
                return OutputChunk(data, text, piece.restarted, piece.offset, piece.claim_token)
        return None

    async def result(self, *, codec: Codec[Any] = BYTES) -> Any:
        """Skips the remaining chunks, and returns the result; see `TasksApi.result` for errors."""
        while self.task is None:
            await self.next()
        if self.task.state not in FINISHED:
            state = state_word(self.task)
            raise FailedPreconditionError(f"the task is {state}: use follow=True to wait for it")
        return codec.decode(result_of(self.task))
