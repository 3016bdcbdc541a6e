"""Limits the calls that only read while they wait, and ends them at a stop or without a quorum."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from functools import partial
from typing import Final

from gaia_grpc.common.timeouts import expire_now
from gaia_grpc.errors import OverloadedError
from gaia_grpc.services.ingress import Ingress
from gaia_grpc.services.port.deadlines import Context, wait_timeout_s
from gaia_grpc.services.port.quorum import no_quorum

WAITING_SHARE: Final = 3
"""At most one in so many of a peer's calls may wait."""
RETRY_WAIT_MS: Final = 2_000


class LongPolls:
    """One peer's calls that wait for one `subject`, such as "a mark"."""

    def __init__(self, ingress: Ingress, subject: str) -> None:
        self._ingress, self._subject = ingress, subject
        self._waits: set[asyncio.Timeout] = set()
        self.is_stopped = False

    def share_of_calls(self, share: int) -> int:
        return max(self._ingress.limits.max_concurrent_calls // share, 1)

    @asynccontextmanager
    async def waiting(self, context: Context, wait_ms: int, most: int = 0) -> AsyncIterator[float]:
        """Yields the seconds after which it leaves the block without an error."""
        ingress = self._ingress
        if len(self._waits) >= (most or self.share_of_calls(WAITING_SHARE)):
            # Students must not take the room of teachers and workers.
            text = f"too many calls wait for {self._subject} at this peer"
            raise OverloadedError(text, retry_after_ms=RETRY_WAIT_MS)
        wait_s = min(wait_ms / 1000, wait_timeout_s(context, ingress.consensus, wait_ms))
        timeout = asyncio.timeout(wait_s)
        try:
            async with timeout:
                with ingress.quorum.on_loss(partial(expire_now, timeout)):
                    self._waits.add(timeout)
                    yield wait_s
        except TimeoutError:
            if ingress.quorum.is_lost:
                raise no_quorum() from None
        finally:
            self._waits.discard(timeout)

    def end_waits(self) -> None:
        """Answers the calls that wait, because the peer stops."""
        self.is_stopped = True
        for timeout in self._waits:
            expire_now(timeout)
