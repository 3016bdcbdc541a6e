"""Sends the last metrics of a program that ends without closing its client."""

import asyncio
import logging
from collections.abc import Awaitable, Callable

from gaia_grpc.client._failover._lifetime import end_late_lifetimes
from gaia_grpc.common.background import background_task
from gaia_grpc.errors import UnavailableError

LOG = logging.getLogger("gaia_grpc.metrics")
LAST_FLUSH_S = 5.0
"""Such a program waits this long for its last metrics."""


class LoopEnd:
    """Closes buffers at the end of the loop, unless `cancel` comes first.

    `asyncio.run` cancels all tasks at its end and waits for them. So a task that waits for nothing
    else notices the end, and the loop runs until its last call has an answer.
    """

    def __init__(
        self, close: Callable[[float], Awaitable[None]], count_dropped: Callable[[], int]
    ) -> None:
        """Needs a running loop. `close` sends what it can within its timeout in seconds."""
        self._close = close
        self._count_dropped = count_dropped
        self._cancelled = asyncio.Event()
        self._task = background_task(self._wait(), name="gaia: end of the loop")

    async def _wait(self) -> None:
        try:
            await self._cancelled.wait()
        except asyncio.CancelledError:
            await self._finish()
            await end_late_lifetimes()

    async def _finish(self) -> None:
        dropped = self._count_dropped()
        try:
            await self._close(LAST_FLUSH_S)
        except UnavailableError:
            lost = self._count_dropped() - dropped
            LOG.warning(
                "%s lost: the program ended without closing its client, and the "
                "cluster did not take them within %g s",
                "1 metric is" if lost == 1 else f"{lost} metrics are",
                LAST_FLUSH_S,
            )

    async def cancel(self) -> None:
        """Returns when the buffers are closed, if that has begun, or will not be."""
        self._cancelled.set()
        if not self._task.done():  # else its loop may be closed
            await asyncio.wait({self._task})
