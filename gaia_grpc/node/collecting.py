"""Keeps full garbage collections short, however large the state is.

In each full collection Python visits all objects that it knows. With 400,000 tasks the process
stands still for 0.4 s, longer than an election timeout. All peers apply the same log, so they stand
still together. Records have no reference cycles, so they are freed without a collection. After a
long collection, all objects that remain are therefore left out of later ones (`gc.freeze`).

Frozen objects with reference cycles are never freed. Those are at most the calls and streams that
were open at the time. It only happens if some 50,000 objects of the state are new since the last
time; with a small state, nothing is frozen.

By default Python collects after 700 new objects, fewer than a few calls in flight hold. It would
visit the objects of each call several times, and find no garbage.

Python subtracts each freed object from its count of new ones. Once a table drops as many records as
it adds, collections become rare, and each visits most of the table. So `run` counts the young
objects themselves.
"""

from __future__ import annotations

import asyncio
import gc
import time
from collections.abc import Callable, Mapping

LONG_NS = 15_000_000
THRESHOLDS = (5_000, 1, 2)
"""A full collection comes after about 50,000 new objects, which take about `LONG_NS`."""
MAX_YOUNG = 40_000
"""More than the open calls of a thousand devices hold, which are freed without a collection."""
COUNT_EVERY_S = 0.2
_FULL = 2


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
        """Calls `limit_young` until it is cancelled; seldom while the process is idle."""
        due_s = 0.0
        while True:
            await asyncio.sleep(COUNT_EVERY_S)
            if (used_s := time.thread_time()) >= due_s:
                due_s = used_s + COUNT_EVERY_S / 2
                self.limit_young()

    def limit_young(self) -> None:
        """Collects if there are many young objects, however many old ones were freed."""
        if sum(len(gc.get_objects(generation)) for generation in range(_FULL)) > MAX_YOUNG:
            gc.collect()

    def _on_collection(self, phase: str, info: Mapping[str, int]) -> None:
        if info["generation"] != _FULL:
            return
        if phase == "start":
            self._started_ns = self._now_ns()
        elif self._now_ns() - self._started_ns >= LONG_NS:
            gc.freeze()
            self.frozen += 1
