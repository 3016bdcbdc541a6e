"""Reads that wait for a change. Such a call costs nothing until one of its topics is touched."""

import asyncio
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Any

from gaia.command.v1 import query_pb2
from gaia.common.v1.common_pb2 import CONSISTENCY_LINEARIZABLE, CONSISTENCY_LOCAL

from gaia_grpc.common import cycles
from gaia_grpc.errors import DomainError
from gaia_grpc.services.answers.recent_work import RecentWork
from gaia_grpc.services.ingress import Ingress
from gaia_grpc.services.long_polls import WAITING_SHARE, LongPolls
from gaia_grpc.services.port.deadlines import Context, milliseconds


class WaitingReads(LongPolls):
    """The waiting reads of one peer."""

    def __init__(self, ingress: Ingress) -> None:
        super().__init__(ingress, "a mark")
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
        if not wait_ms or ends(found) or self.is_stopped:
            return found
        async with self.waiting(context, wait_ms, self.share_of_calls(share)) as wait_s:
            while not ends(found):
                await self._any_change(topics, versions, wait_s)
                versions = [ingress.log.topic_version(each) for each in topics]
                found = getattr(await ingress.query(context, query, CONSISTENCY_LOCAL), name)
            if name == "get_work":
                self._recent.keep(query, versions, found)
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
            await cycles.wait(waits, return_when=asyncio.FIRST_COMPLETED)
        finally:
            for each in waits:
                each.cancel()
