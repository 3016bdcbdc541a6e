"""Keeps full garbage collections short, however large the state is.

In each full collection Python visits all objects that it knows. With 400,000 tasks the process
stands still for 0.4 s, longer than an election timeout. All peers apply the same log, so they stand
still together. Records have no reference cycles, so they are freed without a collection. After a
long collection, all objects that remain are therefore left out of later ones (`gc.freeze`).

Frozen objects with reference cycles are never freed. So whatever lasts and then ends, such as a
stream, a connection or a state, must end its own cycles. `tests/support/freezing.py` checks that.

By default Python collects after 2,000 new objects, fewer than the calls in flight hold. It would
visit the objects of each call several times, and find no garbage.

Python subtracts each freed object from its count of new ones. Once a table drops as many records as
it adds, collections become rare, and each visits most of the table. So `run` counts the young
objects themselves.
"""

import asyncio
import gc
import time
from collections.abc import Callable, Mapping

LONG_NS = 15_000_000
THRESHOLDS = (5_000, 1, 2)
"""A full collection comes after about 50,000 new objects, which take about `LONG_NS`."""
MAX_YOUNG = 40_000
"""More than the open calls of a thousand devices hold, which are freed without a collection."""
WAKE_EVERY_S = 0.1
COUNT_AFTER_S = (0.1, 1.0)
"""The minimum and maximum CPU time between two counts."""
_FULL = 2


def count_young() -> int:
    """Returns the number of objects that have not survived two collections."""
    # No bytecode may run while a list exists. Another thread could then run too, and the list would
    # keep that thread's objects alive and finalize them here: a cursor of SQLite, for example.
    return sum(map(len, map(gc.get_objects, range(_FULL))))


def time_to_next_count_s(young: int, growth: int, passed_s: float) -> float:
    """Returns the CPU time after which the young objects should be over `MAX_YOUNG`.

    Their number has risen by `growth` in `passed_s`. A count visits each of them, so frequent
    counts would cost more than the collections.
    """
    min_s, max_s = COUNT_AFTER_S
    expected_s = passed_s * (MAX_YOUNG - young) / growth if growth > 0 else max_s
    return min(max(expected_s, min_s), max_s)


class ShortCollections:
    """A callback of the garbage collector, active from `install` to `remove`."""

    def __init__(self, now_ns: Callable[[], int] = time.perf_counter_ns) -> None:
        self.frozen = 0
        """Counts the freezes."""
        self._now_ns = now_ns
        self._started_ns = 0
        self._usual = gc.get_threshold()

    def install(self) -> None:
        """Freezing concerns the whole process, so nothing else may run in it."""
        gc.set_threshold(*THRESHOLDS)
        gc.callbacks.append(self._on_collection)

    def remove(self) -> None:
        """Stops the watch on collections. Frozen objects stay frozen."""
        gc.callbacks.remove(self._on_collection)
        gc.set_threshold(*self._usual)

    async def run(self) -> None:
        """Collects whenever there are `MAX_YOUNG` young objects, until it is cancelled.

        It rests while the collector is paused for the load of a snapshot.
        """
        counted_s = due_s = time.thread_time()
        before = 0
        while True:
            await asyncio.sleep(WAKE_EVERY_S)
            if (now_s := time.thread_time()) < due_s or not gc.isenabled():
                continue
            young = count_young()
            growth, passed_s = young - before, now_s - counted_s
            if young > MAX_YOUNG:
                await asyncio.sleep(WAKE_EVERY_S / 4)  # so that no call waits for both visits
                gc.collect()
                young = 0
            before, counted_s = young, time.thread_time()
            due_s = counted_s + time_to_next_count_s(young, growth, passed_s)

    def _on_collection(self, phase: str, info: Mapping[str, int]) -> None:
        if info["generation"] != _FULL:
            return
        if phase == "start":
            self._started_ns = self._now_ns()
        elif self._now_ns() - self._started_ns >= LONG_NS:
            gc.freeze()
            self.frozen += 1
