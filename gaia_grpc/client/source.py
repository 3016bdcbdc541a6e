"""A source: one installation of an app, which numbers its batches and queues them."""

from collections import deque
from copy import deepcopy
from dataclasses import dataclass, field
from typing import Protocol

from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.client.clock import Clock

Key = tuple[int, int]
"""(source_epoch, sequence). It grows from batch to batch of a source."""


class Owner(Protocol):
    """Counts the outcomes of a batch's metrics. All calls come on the loop."""

    def attempted(self, metrics: int) -> None:
        """The batch is sent for the first time."""

    def settled(self, message: metrics_pb2.MetricBatch, result: metrics_pb2.BatchResult) -> None:
        """The batch has its final outcome. Called once."""

    def parked(self, metrics: int) -> None:
        """The batch is on disk only."""

    def loaded(self, metrics: int) -> None:
        """The batch is in memory again."""

    def unsaved(self, metrics: int) -> None:
        """The batch is in memory only. With a negative number: it was, and now has its outcome."""

    def held(self, reason: str, detail: str) -> None:
        """The sender may not send the batch now; it is tried again later."""

    def lost(self, metrics: int) -> None:
        """The batch could not be written or read again, and is lost."""


@dataclass(slots=True)
class SealedBatch:
    """A batch that is complete. Only `sent_at_ms` may still change."""

    message: metrics_pb2.MetricBatch
    owner: Owner
    clock: Clock
    was_attempted: bool = False
    alone: bool = False
    """Whether it needs a call of its own, because a call with several batches was rejected."""
    attempts: int = 0
    """Number of attempts under its sequence."""
    may_wait: bool = False
    """Whether it was sealed only because its time had come, and nobody is waiting for it."""
    is_spooled: bool = False

    @property
    def key(self) -> Key:
        """Its place in the order of the source."""
        return self.message.source_epoch, self.message.sequence

    def stamp(self, outgoing: metrics_pb2.MetricBatch) -> None:
        """Sets `sent_at_ms` for an attempt.

        A batch of a timeline keeps its first value, which sets the timeline's clock. A later value
        would move that clock past metrics of other students that are still on their way.
        """
        self.attempts += 1
        if self.is_spooled:
            outgoing.spooled = True
        if not self.message.timeline_id:
            outgoing.sent_at_ms = self.clock()


class Spooling(Protocol):
    """The batches of a source on disk; see `spool.Spool`."""

    @property
    def full(self) -> bool:
        """Whether there is no room for more batches. Any thread may ask."""

    @property
    def backlog(self) -> int:
        """Batches that are on disk only."""

    def keep(self, batch: SealedBatch, *, in_memory: bool) -> None:
        """Writes the batch. If it is not `in_memory`, `load` returns it later."""

    def done(self, key: Key) -> None:
        """Notes that all batches up to `key` have their outcome."""

    async def load(self) -> list[SealedBatch]:
        """Returns the next batches of the backlog, in order; maybe none."""

    async def close(self) -> None:
        """Writes all that is left and unlocks the directory."""


@dataclass(slots=True)
class Source:
    """One installation of an app: its id, its numbering and its queue of batches."""

    source_id: str
    source_epoch: int
    spool: Spooling | None = None
    max_queued: int = 10_000
    """With more metrics than this in the queue, further batches stay in the spool."""
    next_sequence: int = 1
    queue: deque[SealedBatch] = field(default_factory=deque)
    queued: int = 0
    """Number of metrics in `queue`."""
    in_flight: int = 0
    """Number of batches, from the start of `queue`, that a call is sending."""
    not_before: float = 0.0
    """Loop time before which nothing is sent, after a failure."""
    loading: bool = False
    held: list[SealedBatch] = field(default_factory=list)
    """Batches that may not be sent now, by key. Later ones pass them."""
    held_until: float = 0.0
    """Loop time at which they are tried again."""

    def _number(self, batch: SealedBatch) -> None:
        message = batch.message
        message.source_id = self.source_id
        message.source_epoch = self.source_epoch
        message.sequence = self.next_sequence
        self.next_sequence += 1

    def add(self, batch: SealedBatch) -> None:
        """Numbers the batch and puts it at the end, in memory or on disk."""
        self._number(batch)
        if self.spool is None:
            self.push(batch)
            return
        # If there is a backlog, all new batches join it on disk, or they would overtake it.
        in_memory = not (self.spool.backlog or self.loading or self.queued >= self.max_queued)
        self.spool.keep(batch, in_memory=in_memory)
        if in_memory:
            self.push(batch)

    def push(self, batch: SealedBatch) -> None:
        """Puts a numbered batch at the end of the queue in memory."""
        batch.is_spooled = self.spool is not None
        self.queue.append(batch)
        self.queued += len(batch.message.metrics)

    def pop(self) -> SealedBatch:
        """Removes the first batch, which has its outcome, and returns it."""
        batch = self.queue.popleft()
        self.queued -= len(batch.message.metrics)
        self._note_done(batch.key)
        return batch

    def _note_done(self, key: Key) -> None:
        """Tells the spool up to which key no batch is needed any more."""
        if self.spool is None:
            return
        if self.held and self.held[0].key <= key:
            epoch, sequence = self.held[0].key
            key = epoch, sequence - 1
        self.spool.done(key)

    def hold(self) -> SealedBatch:
        """Takes the first batch out of the way of the others, until `take_back`.

        It gets a new sequence, since the cluster remembers only the latest ones. But if an earlier
        attempt may have arrived, it keeps its own, or it could count twice.
        """
        batch = self.queue.popleft()
        self.queued -= len(batch.message.metrics)
        key = batch.key
        if batch.attempts <= 1:
            batch.message = deepcopy(batch.message)  # the spool may not have written it yet
            self._number(batch)
            batch.attempts = 0
            if self.spool is not None:
                self.spool.keep(batch, in_memory=True)
        self.held.append(batch)
        self.held.sort(key=lambda each: each.key)
        self._note_done(key)
        return batch

    def take_back(self) -> None:
        """Returns the held batches to the queue; no call may be sending from it."""
        for batch in self.held:
            self.queued += len(batch.message.metrics)
        self.queue = deque(sorted((*self.held, *self.queue), key=lambda each: each.key))
        self.held = []

    def withdraw(self, owner: Owner) -> None:
        """Removes the batches of `owner` that no call is sending."""
        batches = list(self.queue)
        kept = [
            batch
            for place, batch in enumerate(batches)
            if place < self.in_flight or batch.owner is not owner
        ]
        self.queue = deque(kept)
        self.queued = sum(len(batch.message.metrics) for batch in kept)
        self.held = [batch for batch in self.held if batch.owner is not owner]

    @property
    def wants_load(self) -> bool:
        """Whether the queue has room for batches that are on disk."""
        return (
            self.spool is not None
            and self.spool.backlog > 0
            and not self.loading
            and self.queued <= self.max_queued // 2
        )
