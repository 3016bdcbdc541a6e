"""Spreads bursts of a server's work over iterations of the loop.

The loop also sends a leader's heartbeats. A thousand TLS handshakes at once, or the end of a
connection with 20,000 calls, would stop it for longer than an election takes.
"""

import asyncio
import time
from collections import deque
from collections.abc import Callable
from typing import Final

MAX_STEPS: Final = 64
"""In one iteration; as many as the port of grpcio accepts."""
SLICE_S: Final = 0.002
"""Time in one iteration for steps that have waited."""
FOLLOW_UP_S: Final = 0.008
"""CPU time in one iteration for the tasks that such steps have started or cancelled."""

Step = Callable[[], object]


class Pacer:
    """Runs steps in their order, and only some in each iteration."""

    def __init__(self) -> None:
        self._waiting: deque[Step] = deque()
        self._count = 0
        self._is_due = False
        self._taken = 0
        """Steps that the last iteration took from the queue."""
        self._follow_up_began_s = 0.0

    def run(self, step: Step) -> None:
        """Runs a step now if it may, or else later."""
        if self._waiting or self._count >= MAX_STEPS:
            self.defer(step)
        else:
            self._count += 1
            self._schedule()
            step()

    def defer(self, step: Step) -> None:
        """Runs a step in a later iteration."""
        self._waiting.append(step)
        self._schedule()

    def _schedule(self) -> None:
        if not self._is_due:
            self._is_due = True
            asyncio.get_running_loop().call_soon(self._run_waiting)

    def _run_waiting(self) -> None:
        allowed = min(self._allowed(), len(self._waiting))
        self._count = self._taken = 0
        if not allowed:
            self._is_due = False
            return
        # The tasks of these steps run between the two callbacks.
        loop = asyncio.get_running_loop()
        loop.call_soon(self._note_follow_up)
        until_s = time.monotonic() + SLICE_S
        try:
            for _ in range(allowed):
                self._count = self._taken = self._taken + 1
                self._waiting.popleft()()
                if time.monotonic() >= until_s:
                    break
        finally:
            loop.call_soon(self._run_waiting)

    def _note_follow_up(self) -> None:
        self._follow_up_began_s = time.thread_time()

    def _allowed(self) -> int:
        """Returns how many steps fit into an iteration, if they cost what the last ones did."""
        if not self._taken:
            return MAX_STEPS
        each_s = (time.thread_time() - self._follow_up_began_s) / self._taken
        return max(int(FOLLOW_UP_S / max(each_s, FOLLOW_UP_S / MAX_STEPS)), 1)
