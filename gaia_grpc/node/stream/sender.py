"""Appends entries to the stream, again and again until they come back.

A copy that is still on its way is not repeated: on a slow line each repetition would delay the next
entry further. So after half of an entry's pause the sender waits until the servers have all that it
has sent. The other half begins then.
"""

import asyncio
import math
import uuid
from collections import deque
from dataclasses import dataclass

from gaia_grpc.common import cycles
from gaia_grpc.common.histogram import DISK_BOUNDS_S, Histogram
from gaia_grpc.config import StreamConfig
from gaia_grpc.errors import GaiaError, InvalidArgumentError, OutcomeUnknownError, UnavailableError
from gaia_grpc.node.loop.bundles import MOST_BYTES
from gaia_grpc.node.loop.pending import RETRY_AFTER_MS, Waiting
from gaia_grpc.node.stream.api import LogStream, RefusedError
from gaia_grpc.node.stream.patience import end_task
from gaia_grpc.node.stream.repetitions import WINDOW

_LOOK_EVERY_S = 0.05
_MAX_BACK_OFF = 8
"""The pause of a large entry doubles up to this factor. That of a small one stays: it costs little,
and ends a failover soonest."""


@dataclass(slots=True)
class _Entry:
    data: bytes
    waiting: Waiting
    first_s: float
    """Time of the first attempt."""
    pause_s: float
    sent_s: float = math.inf
    """Time of the last one; infinite while the next one waits for its turn."""
    flushed_s: float = math.inf
    """Time at which the last one was known to be on its way no more."""
    left: bool = False
    """Whether an attempt may have reached the servers. Then only the stream decides."""


class Sender:
    """The entries of one replica that the stream has not delivered yet."""

    def __init__(self, stream: LogStream, config: StreamConfig) -> None:
        self.waiting_size_bytes = 0
        self.stalled = False
        """Whether entries were under way and none came back for too long; until one does."""
        self.times = Histogram(DISK_BOUNDS_S)
        """Times until entries came back."""
        self._stream = stream
        self._resend_s = config.resend_ms / 1000
        self._stalled_s = config.stalled_ms / 1000
        self._loop = asyncio.get_running_loop()
        self._origin = uuid.uuid4().hex
        self._last_number = 0
        self._under_way: dict[int, _Entry] = {}
        """By number, in the order of the numbers."""
        self._for_later: deque[_Entry] = deque()
        self._to_send: asyncio.Queue[int] = asyncio.Queue()
        self._answered_s = self._looked_s = self._loop.time()
        self._task = asyncio.create_task(self._run(), name="append-to-stream")
        self._flushing: asyncio.Task[None] | None = None

    def __len__(self) -> int:
        return len(self._under_way) + len(self._for_later)

    def send(self, data: bytes, waiting: Waiting) -> None:
        """Appends an entry. `waiting` gets an error if it can't be sent, otherwise its outcome."""
        now_s = self._loop.time()
        self.waiting_size_bytes += len(data)
        self._for_later.append(_Entry(data, waiting, now_s, self._resend_s))
        self._begin_some()

    def returned(self, identity: str) -> Waiting | None:
        """Notes that the stream has delivered an entry; returns who waits for it."""
        origin, _, number = identity.partition(".")
        entry = self._under_way.pop(int(number), None) if origin == self._origin else None
        if entry is None:
            return None
        self.waiting_size_bytes -= len(entry.data)
        self._answered_s = self._loop.time()
        self.times.add(self._answered_s - entry.first_s)
        self.stalled = False
        self._begin_some()
        return entry.waiting

    def _silent_s(self, now_s: float) -> float:
        oldest = next(iter(self._under_way.values()), None)
        return 0.0 if oldest is None else now_s - max(oldest.first_s, self._answered_s)

    def on_tick(self) -> None:
        """Sends again what did not come back; gives up what can't be sent at all."""
        now_s = self._loop.time()
        if now_s - self._looked_s < _LOOK_EVERY_S:
            return
        self._looked_s = now_s
        self.stalled = self.stalled or self._silent_s(now_s) >= self._stalled_s
        for number, entry in list(self._under_way.items()):
            if not entry.left and now_s - entry.first_s >= self._stalled_s:
                self._give_up(self._under_way.pop(number))
            elif now_s - entry.flushed_s >= entry.pause_s / 2:
                entry.sent_s = entry.flushed_s = math.inf
                if entry.left and len(entry.data) > MOST_BYTES:
                    entry.pause_s = min(2 * entry.pause_s, _MAX_BACK_OFF * self._resend_s)
                self._to_send.put_nowait(number)
                if self._silent_s(now_s) >= 2 * self._resend_s:
                    break  # nothing comes back: one entry is enough to notice when it does
        while self._for_later and now_s - self._for_later[0].first_s >= self._stalled_s:
            self._give_up(self._for_later.popleft())
        self._begin_some()
        if self._flushing is None or self._flushing.done():
            late = [
                entry
                for entry in self._under_way.values()
                if entry.flushed_s == math.inf and now_s - entry.sent_s >= entry.pause_s / 2
            ]
            if late:
                self._flushing = asyncio.create_task(self._flush(late), name="flush-stream")

    async def _flush(self, entries: list[_Entry]) -> None:
        await self._stream.flush()
        for entry in entries:
            entry.flushed_s = self._loop.time()

    def _give_up(self, entry: _Entry, error: GaiaError | None = None) -> None:
        self.waiting_size_bytes -= len(entry.data)
        if not entry.waiting.done():
            entry.waiting.set_exception(
                error
                or UnavailableError(
                    "the servers of the log can't be reached; nothing was applied",
                    retry_after_ms=RETRY_AFTER_MS,
                )
            )

    def _begin_some(self) -> None:
        """Numbers and sends entries while their numbers fit into the window of the replicas."""
        while self._for_later:
            oldest = next(iter(self._under_way), self._last_number + 1)
            if self._last_number + 1 - oldest >= WINDOW:
                return
            self._last_number += 1
            self._under_way[self._last_number] = self._for_later.popleft()
            self._to_send.put_nowait(self._last_number)

    async def _run(self) -> None:
        while True:
            number = await self._to_send.get()
            entry = self._under_way.get(number)
            if entry is None:
                continue  # it has come back meanwhile
            had_left, entry.left = entry.left, True
            try:
                await self._stream.append(entry.data, f"{self._origin}.{number}")
            except RefusedError as error:
                if self._under_way.pop(number, None) is not None:
                    refused = InvalidArgumentError(error.message, reason="COMMAND_TOO_LARGE")
                    self._give_up(
                        entry, OutcomeUnknownError(error.message) if had_left else refused
                    )
            except UnavailableError:
                entry.left = had_left
            entry.sent_s = self._loop.time()

    async def stop(self, why: str) -> None:
        """Sends nothing more."""
        self._task.cancel()
        await cycles.wait((self._task,))
        await end_task(self._flushing)
        self.abandon(why)

    def abandon(self, why: str) -> None:
        """Ends all waits, and sends none of their entries again."""
        self.waiting_size_bytes, self.stalled = 0, False
        for entry in (*self._under_way.values(), *self._for_later):
            if not entry.waiting.done():
                error = OutcomeUnknownError if entry.left else UnavailableError
                entry.waiting.set_exception(error(why))
        self._under_way.clear()
        self._for_later.clear()
