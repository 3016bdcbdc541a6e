"""Decides from this process's load when browsers send metrics, and when answers go to the peers.

Most of a call's cost belongs to its request and to its write to the log. So calls that arrive
together cost less, and fewer calls cost much less.

Under load, a call without an `error`, `hesitation` or `help` waits for up to 70 ms. `SubmitAnswer`
waits for up to 100 ms, unless it sets a timeout of 10 s or less. If delays are turned off,
responses have no `Gaia-Turn`.
"""

import asyncio
import time
from binascii import crc32
from bisect import bisect_left, bisect_right
from collections import Counter
from collections.abc import Callable
from typing import Final

from gaia_grpc.common.cpu_time import wanted_cpu_s

TURN_HEADER: Final = "gaia-turn"
SLOT_MS: Final = 100
MAX_GROUP_SIZE: Final = 40
"""A larger class gets several slots, since alerts wait behind the calls of one."""
MAX_PERIOD_S: Final = 3
CALM_LOAD: Final = 0.18
BUSY_LOAD: Final = 0.4
"""Over twice `CALM_LOAD`, so that the effect of one step does not cause the step back."""
MIN_CALLS_A_SECOND: Final = 150
"""A longer period never aims at fewer calls. It would save little, and make boards late."""
GATHER_MS: Final = 100
GATHERING_LOAD: Final = 0.2
MIN_ANSWERS_A_SECOND: Final = 40
"""Fewer would rarely share an entry. Gathering ends below half of this, or half of its load."""


class Pacing:
    """Measures the event loop's thread, so only that thread may use it."""

    def __init__(
        self,
        max_delay_ms: Callable[[], int],
        now_s: Callable[[], float] = time.monotonic,
        cpu_s: Callable[[], float] = wanted_cpu_s,
    ) -> None:
        """`max_delay_ms` returns the peers' `limits.max_metric_delay_ms`."""
        self._max_delay_ms, self._now_s, self._cpu_s = max_delay_ms, now_s, cpu_s
        self._sampled_s, self._sampled_cpu_s = now_s(), cpu_s()
        self._students: set[tuple[str, str]] = set()
        """Classroom and id of all who have sent metrics in this sample."""
        self._groups: list[str] = []
        """The classrooms of the last sample, sorted; a large one repeats."""
        self._answers = 0
        self._period_s = 1
        self._gathers = False
        self._release: asyncio.Event | None = None

    def next_turn(self, classroom_id: str, student_id: str) -> str:
        """Counts a call with metrics; returns `IN_MS/EVERY_MS`, or nothing if delays are off."""
        self._students.add((classroom_id, student_id))
        self._sample()
        if not self._max_delay_ms():
            return ""
        # By rank, since a hash would give some slots several times their share of the classes.
        groups, every_ms = self._groups, self._period_s * 1000
        rank, end = bisect_left(groups, classroom_id), bisect_right(groups, classroom_id)
        if rank == end:  # a new class
            slot = crc32(classroom_id.encode())
        else:
            rank += crc32(student_id.encode()) % (end - rank)
            slot = rank * (every_ms // SLOT_MS) // len(groups)
        # By the wall clock, so that web processes with the same classes agree.
        in_ms = slot * SLOT_MS - time.time_ns() // 1_000_000
        return f"{in_ms % every_ms}/{every_ms}"

    async def gather_answer(self) -> None:
        """Under load, waits for further answers. Those that leave together share a log entry."""
        self._answers += 1
        self._sample()
        if self._release is None or self._release.is_set():
            wait_ms = min(GATHER_MS, self._max_delay_ms())
            if not (self._gathers and wait_ms):
                return
            self._release = asyncio.Event()
            asyncio.get_running_loop().call_later(wait_ms / 1000, self._release.set)
        await self._release.wait()

    def _sample(self) -> None:
        """A sample covers a whole period, in which each browser has had its turn."""
        now_s = self._now_s()
        if (passed_s := now_s - self._sampled_s) < self._period_s:
            return
        cpu_s = self._cpu_s()
        load = (cpu_s - self._sampled_cpu_s) / passed_s
        useful_s = int(len(self._students) / passed_s * self._period_s / MIN_CALLS_A_SECOND)
        allowed_s = min(1 + self._max_delay_ms() // 1000, MAX_PERIOD_S)
        wanted_s = self._period_s + (load > BUSY_LOAD) - (load < CALM_LOAD)
        self._period_s = max(min(wanted_s, useful_s, allowed_s), 1)
        pressure = min(load / GATHERING_LOAD, self._answers / passed_s / MIN_ANSWERS_A_SECOND)
        self._gathers = pressure >= (0.5 if self._gathers else 1)
        self._sampled_s, self._sampled_cpu_s = now_s, cpu_s
        sizes = Counter(classroom_id for classroom_id, _ in self._students)
        self._groups = [at for at in sorted(sizes) for _ in range(0, sizes[at], MAX_GROUP_SIZE)]
        self._students, self._answers = set(), 0
