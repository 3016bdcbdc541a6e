"""What the process knows of the cluster at any moment: its id, its time, and whether it answers."""

import asyncio
import time
from contextlib import aclosing
from typing import Any

import structlog

from gaia_grpc.client import Client
from gaia_grpc.errors import GaiaError

INTERVAL_S = 1.0
LEAVE_AFTER_S = 2.0
"""Longer than an election takes."""
SILENCE_S = 3.5
"""Without news for so long, no peer answers. The SDK needs a second to find another one."""

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("gaia.web")


class LogClock:
    """The cluster's log time between its messages.

    The time of a state is that of its last command: it may be old, and never ahead.
    """

    def __init__(self) -> None:
        self._newest_ms = 0
        self._ahead_ms = 0.0

    def observe(self, log_ms: int) -> None:
        """Takes over a time that the cluster named."""
        if log_ms == self._newest_ms:
            return  # an idle cluster repeats the time of its last command
        self._newest_ms = log_ms
        local_ms = time.monotonic() * 1000
        seen = log_ms - local_ms
        # The command may be as old as the interval between two messages.
        self._ahead_ms = min(max(self._ahead_ms, seen), seen + INTERVAL_S * 1000)

    def now_ms(self) -> int:
        """Returns the log time, in milliseconds since 1970; 0 if it is not known yet."""
        return round(time.monotonic() * 1000 + self._ahead_ms) if self._newest_ms else 0


class Pulse:
    """Watches one peer's status, if possible that of a peer with a quorum."""

    def __init__(self, client: Client) -> None:
        self._client = client
        self._heard_at = float("-inf")
        self._writable = False
        self._moves = 0
        self._known = asyncio.Event()
        self.clock = LogClock()
        self.cluster_id = ""
        self.cell_id = ""
        self.max_delay_ms = 0
        """The watched peer's `limits.max_metric_delay_ms`."""

    async def run(self) -> None:
        """Follows the status until it is cancelled."""
        while True:
            try:
                await self._follow()
            except GaiaError as error:  # Somebody may replace a token that has ended.
                log.warning("no_status", reason=error.message)
                await asyncio.sleep(INTERVAL_S)

    async def _follow(self) -> None:
        """Returns when the peer has taken no writes for a while: another one may."""
        addresses = self._client.connection.addresses
        address = addresses[self._moves % len(addresses)] if self._moves else None
        watch = self._client.cluster.watch_status(interval=INTERVAL_S, address=address)
        leave_at = time.monotonic() + LEAVE_AFTER_S
        async with aclosing(watch) as updates:
            async for update in updates:
                status = update.status
                self._heard_at = time.monotonic()
                self._writable = status.writable
                self.cluster_id, self.cell_id = status.cluster_id, status.cell_id
                self.clock.observe(status.elapsed_ms)
                self.max_delay_ms = update.max_metric_delay_ms
                self._known.set()
                if status.writable:
                    leave_at = self._heard_at + LEAVE_AFTER_S
                elif self._heard_at >= leave_at:
                    self._moves += 1
                    return

    async def wait_known(self, timeout_s: float) -> None:
        """Waits for the first answer of a peer, but not longer than `timeout_s`."""
        try:
            async with asyncio.timeout(timeout_s):
                await self._known.wait()
        except TimeoutError:
            return

    def state(self) -> dict[str, Any]:
        """Returns the fields that all messages about the cluster's health have."""
        live = time.monotonic() - self._heard_at < SILENCE_S
        return {"now_ms": self.clock.now_ms(), "live": live, "writable": live and self._writable}
