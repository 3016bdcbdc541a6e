"""Keeps full garbage collections short, however large the state is.

In each full collection Python visits all objects that it knows. With 400,000 tasks the process
stands still for 0.4 s, longer than an election timeout. All peers apply the same log, so they stand
still together. Records have no reference cycles, so they are freed without a collection. After a
long collection, all objects that remain are therefore left out of later ones (`gc.freeze`).

Frozen objects with reference cycles are never freed. Those are at most the calls and streams that
were open at the time. It only happens if the state has grown by some 100,000 objects since the last
time; with a small state, nothing is frozen.

By default Python collects after 700 new objects, fewer than a few calls in flight hold. It would
visit the objects of each call several times, and find no garbage.
"""

from __future__ import annotations

import gc
import time
from collections.abc import Callable, Mapping

LONG_NS = 15_000_000
THRESHOLDS = (5_000, 2, 4)
"""A full collection comes after about as many new objects as with Python's (700, 10, 10)."""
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

    def _on_collection(self, phase: str, info: Mapping[str, int]) -> None:
        if info["generation"] != _FULL:
            return
        if phase == "start":
            self._started_ns = self._now_ns()
        elif self._now_ns() - self._started_ns >= LONG_NS:
            gc.freeze()
            self.frozen += 1
