"""Reads that wait for a change. Such a call costs nothing until one of its topics is touched."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Any, Final

from gaia.command.v1 import query_pb2
from gaia.common.v1.common_pb2 import CONSISTENCY_LINEARIZABLE, CONSISTENCY_LOCAL

from gaia_grpc.errors import DomainError, OverloadedError
from gaia_grpc.services.answers.recent_work import RecentWork
from gaia_grpc.services.ingress import Ingress
from gaia_grpc.services.port.deadlines import Context, milliseconds, wait_timeout_s

WAITING_SHARE: Final = 3
"""At most one in so many of a peer's calls may wait."""
RETRY_WAIT_MS: Final = 2_000


class WaitingReads:
    """The waiting reads of one peer."""

    def __init__(self, ingress: Ingress) -> None:
        self._ingress = ingress
        self._waits: set[asyncio.Timeout] = set()
        self._stopped = False
        self._recent = RecentWork(ingress.log)

    async def read(
        self,
        context: Context,
        query: query_pb2.Query,
        topics: Sequence[str],
        ends: Callable[[Any], bool] | None = None,
        share: int = WAITING_SHARE,
    ) -> Any:
        """Returns the first answer that `ends` the wait, or the last after the request's `wait`.

        By default that is an answer with another version than the request knows.
        """
        ingress, name = self._ingress, query.WhichOneof("body") or ""
        request = getattr(query, name)
        ends = ends or (lambda found: found.version != request.known_version)
        versions = [ingress.log.topic_version(each) for each in topics]
        wait_ms = milliseconds(request.wait)
        found: Any = self._recent.take(query, versions) if name == "get_work" else None
        if found is None:
            found = await self._read_first(context, query, name, waits=bool(wait_ms))
        if not wait_ms or ends(found) or self._stopped:
            return found
        if len(self._waits) >= max(ingress.limits.max_concurrent_calls // share, 1):
            # Students must not take the room of teachers and workers.
            text = "too many calls wait for a mark at this peer"
            raise OverloadedError(text, retry_after_ms=RETRY_WAIT_MS)
        wait_s = min(wait_ms / 1000, wait_timeout_s(context, ingress.consensus, wait_ms))
        timeout = asyncio.timeout(wait_s)
        with suppress(TimeoutError):
            async with timeout, ingress.quorum.required():
                self._waits.add(timeout)
                try:
                    while not ends(found):
                        await self._any_change(topics, versions, wait_s)
                        versions = [ingress.log.topic_version(each) for each in topics]
                        found = getattr(
                            await ingress.query(context, query, CONSISTENCY_LOCAL), name
                        )
                    if name == "get_work":
                        self._recent.keep(query, versions, found)
                finally:
                    self._waits.discard(timeout)
        return found

    async def _read_first(
        self, context: Context, query: query_pb2.Query, name: str, *, waits: bool
    ) -> Any:
        """A local wait that ends at once asks the leader: this peer may be behind the caller."""
        ingress, request = self._ingress, getattr(query, name)
        consistency = request.consistency
        if waits and request.known_version and consistency == CONSISTENCY_LOCAL:
            with suppress(DomainError):
                found = getattr(await ingress.query(context, query, consistency), name)
                if found.version == request.known_version:
                    return found
            consistency = CONSISTENCY_LINEARIZABLE
        return getattr(await ingress.query(context, query, consistency), name)

    async def _any_change(self, topics: Sequence[str], versions: list[int], wait_s: float) -> None:
        log = self._ingress.log
        if len(topics) == 1:
            await log.wait_topic(topics[0], versions[0], timeout_s=wait_s)
            return
        waits = [
            asyncio.ensure_future(log.wait_topic(topic, version, timeout_s=wait_s))
            for topic, version in zip(topics, versions, strict=True)
        ]
        try:
            await asyncio.wait(waits, return_when=asyncio.FIRST_COMPLETED)
        finally:
            for each in waits:
                each.cancel()

    def end_waits(self) -> None:
        """Answers the calls that wait, because the peer stops."""
        self._stopped = True
        for timeout in self._waits:
            if not timeout.expired():
                timeout.reschedule(0)
