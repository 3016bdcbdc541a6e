"""The log writer: one thread that writes to disk all that has been queued meanwhile.

Group commit needs no timer. While one fsync is under way the next writes queue up, and then the
thread writes all of them in one transaction. The event loop does not wait, so a slow disk delays
acknowledgements but not heartbeats.
"""

import asyncio
import queue
import threading
import time
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial

from gaia_grpc.common.disk_thread import LOG_THREAD
from gaia_grpc.common.histogram import DISK_BOUNDS_S, Histogram
from gaia_grpc.errors import GaiaError, StorageFailedError, StorageFullError
from gaia_grpc.raft.types import EntryId, WriteBatch
from gaia_grpc.storage.api import LogStorage

FULL_RETRY_S = 0.5
TIMES_KEPT = 100


class _Clean:
    """Asks to clean the files."""


@dataclass(slots=True)
class WriterStats:
    """Counters since the start; written by the thread, read from the loop."""

    transactions: int = 0
    batches: int = 0
    latest_ns: deque[int] = field(default_factory=lambda: deque(maxlen=TIMES_KEPT))
    """Times of the last transactions."""
    times: Histogram = field(default_factory=lambda: Histogram(DISK_BOUNDS_S))
    """Times of all transactions."""

    def recent_ns(self) -> list[int]:
        """Returns a copy of these times, which the thread does not change."""
        return list(self.latest_ns)


class LogWriter:
    """Owns the storage from `start` to `stop`.

    `on_persisted(write_number)`, `on_full(bool)` and `on_failed(error)` are called on the loop.
    """

    def __init__(
        self,
        storage: LogStorage,
        *,
        on_persisted: Callable[[int], None],
        on_full: Callable[[bool], None],
        on_failed: Callable[[GaiaError], None],
    ) -> None:
        self.stats = WriterStats()
        self._storage = storage
        self._on_persisted = on_persisted
        self._on_full = on_full
        self._on_failed = on_failed
        # Its users bound this queue. A follower gets no more than the leader's window. A leader
        # takes at most `max_pending_proposals` proposals that are not on its own disk.
        self._queue: queue.SimpleQueue[WriteBatch | EntryId | _Clean | None] = queue.SimpleQueue()
        self._stopping = threading.Event()
        self._ended = asyncio.Event()
        self._full = False
        self._loop: asyncio.AbstractEventLoop | None = None
        self._thread = threading.Thread(target=self._run, name=LOG_THREAD, daemon=True)

    def start(self) -> None:
        """Starts the thread; must be called on the loop."""
        self._loop = asyncio.get_running_loop()
        self._thread.start()

    def submit(self, batch: WriteBatch) -> None:
        """Queues a write; never blocks."""
        self._queue.put(batch)

    def compact(self, base: EntryId) -> None:
        """Queues a compaction of the log. The entries are removed in small steps between writes."""
        self._queue.put(base)

    def clean(self) -> None:
        """Queues a cleaning: nothing that is compacted by then may be left in the files."""
        self._queue.put(_Clean())

    async def stop(self, timeout_s: float = 5.0) -> bool:
        """Writes all queued batches (unless the disk is full) and ends the thread.

        Returns False if the disk is too slow for that and the thread is left behind.
        """
        self._stopping.set()
        self._queue.put(None)
        if not self._thread.is_alive():
            return True
        try:
            async with asyncio.timeout(timeout_s):
                await self._ended.wait()
        except TimeoutError:
            # The loop may have been stalled, not the disk.
            return self._ended.is_set() or not self._thread.is_alive()
        return True

    @property
    def running(self) -> bool:
        return self._thread.is_alive()

    # --- on the thread ---

    def _run(self) -> None:
        try:
            self._serve()
        finally:
            self._call(_set, self._ended)

    def _serve(self) -> None:
        last = more = False
        while not last:
            batches, base, clean, last = self._gather(wait=not more)
            if batches and not self._write(batches):
                return
            if base is not None and not self._guarded(partial(self._storage.compact, base)):
                return
            if clean:
                self._storage.clean()
            if batches or base is not None or clean or more:
                if not self._guarded(self._storage.maintain):
                    return
                more = self._storage.needs_maintenance and not self._full

    def _gather(self, *, wait: bool) -> tuple[list[WriteBatch], EntryId | None, bool, bool]:
        """Takes the whole queue: writes, last compaction, whether to clean, whether to end."""
        batches: list[WriteBatch] = []
        base: EntryId | None = None
        clean = last = False
        try:
            item = self._queue.get() if wait else self._queue.get_nowait()
            while True:
                if item is None:
                    last = True
                elif isinstance(item, EntryId):
                    base = item
                elif isinstance(item, _Clean):
                    clean = True
                else:
                    batches.append(item)
                item = self._queue.get_nowait()
        except queue.Empty:
            return batches, base, clean, last

    def _write(self, batches: list[WriteBatch]) -> bool:
        """Returns False if the thread must end: the disk failed, or is full while stopping."""
        started_ns = time.perf_counter_ns()
        full = False
        while True:
            try:
                self._storage.write(batches)
                break
            except StorageFullError:
                if not full:
                    full = True
                    self._call(self._on_full, True)
                if self._stopping.wait(FULL_RETRY_S):
                    return False
            except GaiaError as error:
                self._call(self._on_failed, error)
                return False
            except Exception as error:  # nothing outside the thread would see this error
                self._call(self._on_failed, StorageFailedError(f"writing the log: {error!r}"))
                return False
        if full:
            self._call(self._on_full, False)
        stats = self.stats
        stats.transactions += 1
        stats.batches += len(batches)
        took_ns = time.perf_counter_ns() - started_ns
        stats.latest_ns.append(took_ns)
        stats.times.add(took_ns / 1e9)
        self._call(self._on_persisted, batches[-1].write_number)
        return True

    def _guarded(self, work: Callable[[], None]) -> bool:
        """Does housekeeping. If the disk is full, it is tried again after the next write."""
        self._full = False
        try:
            work()
        except StorageFullError:
            self._full = True
        except GaiaError as error:
            self._call(self._on_failed, error)
            return False
        except Exception as error:  # without the thread the peer would never acknowledge anything
            self._call(self._on_failed, StorageFailedError(f"tending the log: {error!r}"))
            return False
        return True

    def _call[T](self, callback: Callable[[T], None], argument: T) -> None:
        assert self._loop is not None  # noqa: S101 - set by start, before the thread runs
        try:
            self._loop.call_soon_threadsafe(callback, argument)
        except RuntimeError:
            self._stopping.set()  # the loop is closed: nobody waits any more


def _set(event: asyncio.Event) -> None:
    event.set()
