"""Spreads the work of many calls over several rounds of the event loop.

The loop runs every ready callback before it checks timers and the network again. If a thousand
streams are ready at once, one round takes a third of a second. A heartbeat that needs three or four
rounds would then exceed the time that a leader has. So each of these calls waits here before its
next step. Each round runs as many as fit into a time slice, in the order in which they came.
"""

import asyncio
import time
from collections import deque
from collections.abc import Callable

SLICE_NS = 2_000_000
STEPS_IN_A_ROUND = 8
"""Waiting calls that run in one round; their cost is not known in advance."""


class TimeSlices:
    """One queue of calls; not thread-safe."""

    def __init__(self) -> None:
        self._waiting: deque[asyncio.Future[None]] = deque()
        self._slice_end_ns: int | None = None
        """None until the first call of this round."""

    async def wait(self) -> None:
        """Returns when the caller may go on: at once while this round has time left."""
        if (turn := self._take_turn()) is not None:
            await turn

    def run(self, step: Callable[[], object], *, is_small: bool) -> None:
        """The same for a caller without a task. A small step waits only to keep the order."""
        is_free = not self._waiting and self._slice_end_ns != 0
        if (is_small and is_free) or (turn := self._take_turn()) is None:
            step()
        else:
            turn.add_done_callback(lambda _: step())

    def _take_turn(self) -> asyncio.Future[None] | None:
        now_ns = time.perf_counter_ns()
        if self._slice_end_ns is None:
            self._slice_end_ns = now_ns + SLICE_NS
            asyncio.get_running_loop().call_soon(self._next_round)
        if not self._waiting and now_ns < self._slice_end_ns:
            return None
        turn: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._waiting.append(turn)
        return turn

    def _next_round(self) -> None:
        going = 0
        while self._waiting and going < STEPS_IN_A_ROUND:
            turn = self._waiting.popleft()
            if not turn.done():
                turn.set_result(None)
                going += 1
        if going:
            self._slice_end_ns = 0
            asyncio.get_running_loop().call_soon(self._next_round)
        else:
            self._slice_end_ns = None
