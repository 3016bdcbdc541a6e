"""Measures how old metrics are when they are stored. Their responses may come much later."""

import time
from array import array
from bisect import bisect_left
from collections.abc import Iterable
from contextlib import aclosing

from tools.benchmarks.bed import Bed
from tools.benchmarks.figures import Figure
from tools.benchmarks.simulated import Device

FLUSH_S = 1.0
"""The first metric of a batch waits so long in the SDK's buffer."""
INTERVAL_S = 0.1


class MetricAges:
    """A batch counts as stored at its response, or at the first status of a peer that has it."""

    def __init__(self, first_index: int, devices: Iterable[Device]) -> None:
        """Only batches in later entries count."""
        self._first_index = first_index
        self.ages_s = array("f")
        self._indexes: list[int] = []
        self._seen_s: list[float] = []
        for device in devices:
            device.on_stored = self._note_stored

    async def watch(self, bed: Bed) -> None:
        """Notes when a peer has applied each part of the log, until it is cancelled."""
        async with aclosing(bed.client.cluster.watch_status(interval=INTERVAL_S)) as messages:
            async for message in messages:
                self._indexes.append(message.status.applied_index)
                self._seen_s.append(time.monotonic())

    def _note_stored(self, index: int, made_s: float) -> None:
        if index <= self._first_index:
            return
        place = bisect_left(self._indexes, index)
        stored_s = self._seen_s[place] if place < len(self._seen_s) else time.monotonic()
        self.ages_s.append(FLUSH_S + stored_s - made_s)

    def figure(self, named: str, how: str, goal_ms: float) -> Figure:
        return Figure.of_durations(
            f"age of a batch's oldest metric when it is stored, p99, {named}",
            self.ages_s,
            f"{how}; includes {FLUSH_S:g} s in the device's buffer",
            first=goal_ms,
        )
