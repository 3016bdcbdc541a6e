"""Limits the calls that only read while they wait, and ends them at a stop or without a quorum."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from typing import Final

from gaia_grpc.common.timeouts import expire_now
from gaia_grpc.errors import OverloadedError
from gaia_grpc.services.ingress import Ingress
from gaia_grpc.services.port.deadlines import Context, wait_timeout_s

WAITING_SHARE: Final = 3
"""At most one in so many of a peer's calls may wait."""
RETRY_WAIT_MS: Final = 2_000


class LongPolls:
    """One peer's calls that wait for one `subject`, such as "a mark"."""

    def __init__(self, ingress: Ingress, subject: str) -> None:
        self._ingress, self._subject = ingress, subject
        self._waits: set[asyncio.Timeout] = set()
        self.is_stopped = False

    @asynccontextmanager
    async def waiting(
        self, context: Context, wait_ms: int, share: int = WAITING_SHARE
    ) -> AsyncIterator[float]:
        """Yields the seconds after which it leaves the block without an error."""
        ingress = self._ingress
        if len(self._waits) >= max(ingress.limits.max_concurrent_calls // share, 1):
            # Students must not take the room of teachers and workers.
            text = f"too many calls wait for {self._subject} at this peer"
            raise OverloadedError(text, retry_after_ms=RETRY_WAIT_MS)
        wait_s = min(wait_ms / 1000, wait_timeout_s(context, ingress.consensus, wait_ms))
        timeout = asyncio.timeout(wait_s)
        with suppress(TimeoutError):
            async with timeout, ingress.quorum.required():
                self._waits.add(timeout)
                try:
                    yield wait_s
                finally:
                    self._waits.discard(timeout)

    def end_waits(self) -> None:
        """Answers the calls that wait, because the peer stops."""
        self.is_stopped = True
        for timeout in self._waits:
            expire_now(timeout)
