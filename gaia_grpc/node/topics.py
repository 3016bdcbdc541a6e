"""Wakes callers that wait for a change of the state, and only those whose topic has changed."""

from __future__ import annotations

import asyncio
from collections import OrderedDict
from collections.abc import Iterable

from gaia_grpc.state.base.topics import ACCESS, DUE_SCHEDULES

MAX_TOPICS = 50_000
STATUS_TOPIC = "node/status"
"""Topic of the peer itself: its role, leader, members, and whether it accepts writes."""
BACKGROUND_TOPICS = frozenset({STATUS_TOPIC, ACCESS, DUE_SCHEDULES})
"""A peer itself waits for these all the time."""


class TopicBoard:
    """Versions of topics, and the callers that wait for them.

    A topic without a stored version has the version `_floor`. That holds for untouched topics, and
    for those forgotten to bound the memory. `_floor` is at least the version of every forgotten
    topic: so a caller may wake for nothing, but never misses a change.
    """

    def __init__(self, max_topics: int = MAX_TOPICS) -> None:
        self._max_topics = max_topics
        self._versions: OrderedDict[str, int] = OrderedDict()
        self._waiters: dict[str, set[asyncio.Future[None]]] = {}
        self._touches = 0
        self._floor = 0

    def version(self, topic: str) -> int:
        return self._versions.get(topic, self._floor)

    def touch(self, topics: Iterable[str]) -> None:
        """Gives each topic a new version and wakes its callers."""
        for topic in topics:
            self._touches += 1
            self._versions[topic] = self._touches
            self._versions.move_to_end(topic)
            for waiter in self._waiters.pop(topic, ()):
                if not waiter.done():
                    waiter.set_result(None)
        while len(self._versions) > self._max_topics:
            _, version = self._versions.popitem(last=False)
            self._floor = max(self._floor, version)

    def touch_all(self) -> None:
        """Wakes all callers, as every topic may have changed: a snapshot replaced the state."""
        self._touches += 1
        self._floor = self._touches
        self._versions.clear()
        waiters, self._waiters = self._waiters, {}
        for waiting in waiters.values():
            for waiter in waiting:
                if not waiter.done():
                    waiter.set_result(None)

    async def wait(self, topic: str, version: int, timeout_s: float) -> int:
        """Returns the version once it differs from `version`, or after the timeout."""
        if self.version(topic) != version or timeout_s <= 0:
            return self.version(topic)
        waiter: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        waiters = self._waiters.setdefault(topic, set())
        waiters.add(waiter)
        try:
            await asyncio.wait((waiter,), timeout=timeout_s)
        finally:
            waiters.discard(waiter)
            if not waiters and self._waiters.get(topic) is waiters:
                del self._waiters[topic]
        return self.version(topic)

    @property
    def has_watchers(self) -> bool:
        """Whether a client waits for any change."""
        return not self._waiters.keys() <= BACKGROUND_TOPICS

    @property
    def waiting(self) -> int:
        return sum(len(waiters) for waiters in self._waiters.values())
