"""The rule of all streams that follow this peer's state: when to read, and when to send progress.

`Calls` (port/calls.py) ends them.
"""

import asyncio

from gaia_grpc.node.api import NodeStatus, ReplicatedLog

DEFAULT_INTERVAL_MS = 5_000
RECHECK_S = 0.5


class Progress:
    """A stream makes one before its first read. After each read it calls `is_due`, then `wait`."""

    def __init__(self, log: ReplicatedLog, topic: str, interval_ms: int = 0) -> None:
        self._log = log
        self._topic = topic
        self._version = log.topic_version(topic)
        self._interval_s = (interval_ms or DEFAULT_INTERVAL_MS) / 1000
        self._now_s = asyncio.get_running_loop().time
        self._due_s = self._now_s() + self._interval_s

    def is_due(self, *, has_news: bool) -> bool:
        """Returns whether the stream must say that nothing has happened for an interval.

        A peer without a quorum can't know that.
        """
        return self.status_if_due(has_news=has_news) is not None

    def status_if_due(self, *, has_news: bool) -> NodeStatus | None:
        """Like `is_due`, for a stream that reports the status, which is expensive to build."""
        status = None
        if not has_news:
            if self._now_s() < self._due_s:
                return None
            status = self._log.status()
            if not status.writable:
                return None
        self._due_s = self._now_s() + self._interval_s
        return status

    async def wait(self, pause_s: float = 0.0) -> None:
        """Waits for a change since the last read began, or until progress is due."""
        now_s = self._now_s()
        # Progress that an election held back must come before the client gives up on this peer.
        until_s = self._due_s if self._due_s > now_s else now_s + RECHECK_S
        if pause_s:
            await asyncio.sleep(min(pause_s, self._interval_s))
            now_s = min(self._now_s(), until_s)
        self._version = await self._log.wait_topic(
            self._topic, self._version, timeout_s=until_s - now_s
        )
