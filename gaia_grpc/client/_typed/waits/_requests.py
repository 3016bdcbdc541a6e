"""Sends a flow's requests about its children in order, and merges those of concurrent calls."""

import asyncio
from collections.abc import Awaitable, Callable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from gaia.task.v1.task_pb2 import NewTask

from gaia_grpc.client.attempts import discard_outcome
from gaia_grpc.errors import GaiaError

MAX_BATCH_TASKS = 200
MAX_BATCH_BYTES = 256 << 10
MAX_LAST_START_BYTES = 15 << 10
"""A peer performs a larger request by itself, so the release would get a log entry of its own."""
type _Start[T] = Callable[[Sequence[T]], Awaitable[object]]


def batches(specs: Sequence[NewTask]) -> Iterator[Sequence[NewTask]]:
    start = size_bytes = 0
    for end, spec in enumerate(specs, 1):
        size_bytes += spec.ByteSize()
        if end in (start + MAX_BATCH_TASKS, len(specs)) or size_bytes >= MAX_BATCH_BYTES:
            yield specs[start:end]
            start, size_bytes = end, 0


def fits_with_release(specs: Sequence[NewTask]) -> bool:
    is_one_batch = len(specs) <= MAX_BATCH_TASKS
    return is_one_batch and sum(each.ByteSize() for each in specs) <= MAX_LAST_START_BYTES


@dataclass
class _Batch:
    request: asyncio.Task[None] = field(init=False)
    parts: list[Sequence[Any]] = field(default_factory=list)
    """The items of each call."""
    count: int = 0
    size_bytes: int = 0
    errors: dict[int, GaiaError] = field(default_factory=dict)
    """By the index of the part."""

    def has_room(self, count: int, size_bytes: int) -> bool:
        is_small = self.size_bytes + size_bytes <= MAX_BATCH_BYTES
        return is_small and self.count + count <= MAX_BATCH_TASKS


class Requests:
    def __init__(self) -> None:
        self.open: list[asyncio.Task[None]] = []
        self._unsent: dict[_Start[Any], _Batch] = {}
        """The batches that a call may still join."""

    def add(self, send: Callable[[], Awaitable[object]]) -> asyncio.Task[None]:
        """Nothing passes this request, so that no child starts after its cancellation."""
        self._unsent.clear()
        return self._append(send)

    async def share[T](self, start: _Start[T], items: Sequence[T], size_bytes: int = 0) -> None:
        """Calls `start`, also with the items of concurrent calls. It must be safe to repeat."""
        batch = self._unsent.get(start)
        if batch is None or not batch.has_room(len(items), size_bytes):
            batch = self._unsent[start] = _Batch()
            batch.request = self._append(partial(self._send, start, batch))
        index = len(batch.parts)
        batch.parts.append(items)
        batch.count += len(items)
        batch.size_bytes += size_bytes
        await asyncio.shield(batch.request)
        if index in batch.errors:
            raise batch.errors.pop(index)

    async def _send(self, start: _Start[Any], batch: _Batch) -> None:
        await asyncio.sleep(0)  # an eager task begins inside its first caller
        if self._unsent.get(start) is batch:
            del self._unsent[start]
        try:
            await start([item for part in batch.parts for item in part])
            return
        except GaiaError:
            if len(batch.parts) == 1:
                raise
        for index, part in enumerate(batch.parts):  # each call gets only its own refusal
            try:
                await start(part)
            except GaiaError as error:
                batch.errors[index] = error

    def _append(self, send: Callable[[], Awaitable[object]]) -> asyncio.Task[None]:
        previous = self.open[-1:]

        async def in_order() -> None:
            if previous:
                await asyncio.wait(previous)
            await send()

        self.open.append(request := asyncio.create_task(in_order()))
        request.add_done_callback(discard_outcome)
        request.add_done_callback(self.open.remove)
        return request
