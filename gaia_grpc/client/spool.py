"""A spool keeps batches on disk until they have an outcome, so that a restart loses no metrics.

It writes every sealed batch, and deletes it when the cluster has it. Up to 10,000 metrics are in
memory too. Further batches are on disk only and are loaded later, so a long outage needs no memory.
When the app starts again, even after `kill -9`, it first sends the old batches. They keep
source_id, epoch and sequence, so the cluster counts them once.

Its limits:

- **A killed process** loses metrics that were in no sealed batch: of each buffer at most 99
  metrics, or the last second. It also loses the last milliseconds, which were not written yet.
- **A power failure** loses data that the system had not written to the disk, unless `sync=True`.
- **A full spool** (`max_bytes`) keeps the oldest metrics. New ones are dropped and counted, and the
  cluster learns that they are missing. A disk with errors counts as full; batches in memory are
  still sent.
- **Wrong times**: the cluster places old metrics by their age. If the device's clock was set
  between two starts, they are off by the difference. Within one process this can't happen.

A batch whose response was lost counts once. After over an hour offline, the counters call it
rejected, though the cluster has it.
"""

import asyncio
import uuid
from collections import OrderedDict
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Self

from gaia_grpc.client.account import Account
from gaia_grpc.client.clock import Clock
from gaia_grpc.client.counters import MetricsCounters
from gaia_grpc.client.source import Key, Owner, SealedBatch, Source
from gaia_grpc.client.spool_files import NOTHING, SpoolFiles

SPOOL_BYTES = 64 * 1024 * 1024
MAX_UNWRITTEN_BYTES = 4 * 1024 * 1024
"""Limit for batches that a slow disk has not written yet. Beyond it the spool counts as full."""
LOAD_METRICS = 5_000
REFUSED_PAUSE_S = 0.5
"""Pause before the next try after an error of the disk."""


@dataclass(frozen=True, slots=True)
class Parked:
    """The part of a batch that stays in memory while the rest is on disk only."""

    owner: Owner
    metrics: int
    clock: Clock


class Spool:
    """One directory and its source. Use `client.metrics.open_spool(...)`."""

    def __init__(
        self,
        files: SpoolFiles,
        thread: ThreadPoolExecutor,
        *,
        max_bytes: int,
        sync: bool,
        clock: Clock,
    ) -> None:
        """Use `open`."""
        self._files = files
        self._thread = thread
        self._loop = asyncio.get_running_loop()
        self._max_bytes = max_bytes
        self._sync = sync
        self._used_bytes = files.used_bytes
        self._unwritten_bytes = 0
        self._refusing = False
        self._closed = False
        self._done: Key = NOTHING
        self._done_noted = True
        self._unsaved: OrderedDict[Key, Parked] = OrderedDict()
        self._left_over = Account(clock, spooled=True, gap_noted=lambda: None)
        self._waiting: OrderedDict[Key, Parked] = OrderedDict()
        for key, metrics in files.left_over:
            self._waiting[key] = Parked(self._left_over, metrics, clock)
            self._left_over.recovered(metrics)
        self.last_error = ""
        """Latest error of the disk; empty after a success."""
        self.source = Source(files.source_id, files.epoch, spool=self)

    @classmethod
    async def open(
        cls, directory: Path, *, source_id: str, max_bytes: int, sync: bool, clock: Clock
    ) -> Self:
        """Locks and reads the directory; see `MetricsApi.open_spool`."""
        thread = ThreadPoolExecutor(1, thread_name_prefix="gaia spool")
        try:
            files = await asyncio.get_running_loop().run_in_executor(
                thread,
                lambda: SpoolFiles(
                    directory,
                    source_id=source_id,
                    fresh_id=f"spool-{uuid.uuid4().hex}",
                    now_ms=clock(),
                    max_bytes=max_bytes,
                ),
            )
        except BaseException:
            thread.shutdown(wait=False)
            raise
        return cls(files, thread, max_bytes=max_bytes, sync=sync, clock=clock)

    @property
    def source_id(self) -> str:
        """Id of the installation of the app that owns the directory."""
        return self.source.source_id

    @property
    def counters(self) -> MetricsCounters:
        """Counts of the metrics that an earlier process left in the spool."""
        return self._left_over.snapshot()

    @property
    def damaged_bytes(self) -> int:
        """Bytes that could not be read at the start, such as a record that was cut off."""
        return self._files.damaged_bytes

    @property
    def used_bytes(self) -> int:
        """Size on disk in bytes."""
        return self._used_bytes

    @property
    def backlog(self) -> int:
        """Batches that are on disk only."""
        return len(self._waiting)

    @property
    def full(self) -> bool:
        """Whether `record` must drop new metrics. Any thread may ask."""
        return (
            self._refusing
            or self._used_bytes + self._unwritten_bytes >= self._max_bytes
            or self._unwritten_bytes >= MAX_UNWRITTEN_BYTES
        )

    def keep(self, batch: SealedBatch, *, in_memory: bool) -> None:
        """Writes the batch. If it is not `in_memory`, `load` returns it later."""
        parked = Parked(batch.owner, len(batch.message.metrics), batch.clock)
        size = batch.message.ByteSize()
        self._unwritten_bytes += size
        if not in_memory:
            self._waiting[batch.key] = parked
            parked.owner.parked(parked.metrics)
        writing = self._on_thread(
            partial(self._files.append, batch.message, read_back=not in_memory, sync=self._sync)
        )
        writing.add_done_callback(partial(self._written, batch.key, parked, size))

    def _on_thread[Answer](self, work: Callable[[], Answer]) -> asyncio.Future[Answer]:
        try:
            return self._loop.run_in_executor(self._thread, work)
        except RuntimeError:
            if self._closed:
                raise
        # The program ends. Python has ended the thread, after all its work, and allows no new one.
        done: asyncio.Future[Answer] = self._loop.create_future()
        try:
            done.set_result(work())
        except Exception as error:
            done.set_exception(error)
        return done

    def _written(self, key: Key, parked: Parked, size: int, writing: asyncio.Future[None]) -> None:
        self._unwritten_bytes -= size
        if not self._note(writing):
            return
        if self._waiting.pop(key, None) is not None:
            parked.owner.lost(parked.metrics)
        elif key > self._done:
            self._unsaved[key] = parked
            parked.owner.unsaved(parked.metrics)

    def _note(self, work: asyncio.Future[None]) -> bool:
        """Records the result of a disk operation; returns whether it failed."""
        error = None if work.cancelled() else work.exception()
        self._used_bytes = self._files.used_bytes
        if error is None:
            self._refusing, self.last_error = False, ""
            return False
        if not isinstance(error, OSError):
            self._loop.call_exception_handler(
                {"message": "a spool failed inside", "exception": error}
            )
        self.last_error = str(error)
        if not self._refusing:
            self._refusing = True
            self._loop.call_later(REFUSED_PAUSE_S, self._try_again)
        return True

    def _try_again(self) -> None:
        self._refusing = False

    def done(self, key: Key) -> None:
        """Notes that all batches up to `key` have their outcome."""
        self._done = key
        while self._unsaved and next(iter(self._unsaved)) <= key:
            _, parked = self._unsaved.popitem(last=False)
            parked.owner.unsaved(-parked.metrics)
        if self._done_noted:
            # One note on disk for all outcomes of an answer.
            self._done_noted = False
            self._loop.call_soon(self._note_done)

    def _note_done(self) -> None:
        if not self._done_noted and not self._closed:
            self._done_noted = True
            noting = self._on_thread(partial(self._files.settle, self._done))
            noting.add_done_callback(self._note)

    async def load(self) -> list[SealedBatch]:
        """Returns the next batches of the backlog, in order; maybe none."""
        try:
            read = await self._on_thread(partial(self._files.read, LOAD_METRICS))
        except OSError as error:
            self.last_error = str(error)
            await asyncio.sleep(REFUSED_PAUSE_S)
            return []
        found = {(batch.source_epoch, batch.sequence): batch for batch in read.batches}
        loaded: list[SealedBatch] = []
        while self._waiting and next(iter(self._waiting)) <= read.through:
            key, parked = self._waiting.popitem(last=False)
            message = found.get(key)
            if message is None:
                parked.owner.lost(parked.metrics)
            else:
                parked.owner.loaded(parked.metrics)
                loaded.append(SealedBatch(message, parked.owner, parked.clock))
        return loaded

    async def close(self) -> None:
        """Writes all that is left and unlocks the directory; idempotent."""
        if self._closed:
            return
        self._note_done()
        closing = self._on_thread(self._files.close)
        self._closed = True
        self._left_over.end()
        try:
            await closing
        finally:
            self._thread.shutdown(wait=False)
