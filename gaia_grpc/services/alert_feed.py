"""Alert events for subscribers, each with a cursor instead of a queue.

Subscribers with the same filter and cursor, as the teachers of one classroom, share one read and
its messages.
"""

import asyncio
from collections import OrderedDict
from collections.abc import AsyncGenerator, Sequence
from dataclasses import dataclass

from gaia.alert.v1 import alert_pb2
from gaia.command.v1 import query_pb2

from gaia_grpc.errors import FailedPreconditionError, OutOfRangeError
from gaia_grpc.node.api import ReadConsistency
from gaia_grpc.services.access.caller import Origin, origin, signed
from gaia_grpc.services.ingress import Ingress, read
from gaia_grpc.services.progress import Progress
from gaia_grpc.state.base.topics import (
    ALERTS,
    CLASSROOMS,
    SCHOOLS,
    classroom_alerts,
    teacher_alerts,
)

EVENTS_PER_READ = 100
"""Blocks the loop for about 3 ms."""
KEPT_READS = 256
NOTHING_AFTER = 2**62
"""A cursor after every event. A read from it returns only the oldest and newest sequence."""


@dataclass(frozen=True, slots=True)
class EventPage:
    """Events after a cursor, as messages; `through_sequence` is the next cursor."""

    version: tuple[int, int, int]
    messages: Sequence[alert_pb2.SubscribeAlertsResponse]
    through_sequence: int
    oldest_sequence: int
    newest_sequence: int


class AlertFeed:
    """All subscriptions of one peer."""

    def __init__(self, ingress: Ingress) -> None:
        self._ingress = ingress
        self._log = ingress.log
        self._cluster_id = ""
        """Read when a subscription starts, since a whole status is too costly for each page."""
        self._pages: OrderedDict[tuple[bytes, int, Origin], EventPage] = OrderedDict()

    async def subscribe(
        self, request: alert_pb2.SubscribeAlertsRequest
    ) -> AsyncGenerator[alert_pb2.SubscribeAlertsResponse]:
        """Yields progress, then each matching event once, in order.

        Yields progress again after each interval without an event. Raises `OutOfRangeError` if
        events after the cursor are no longer retained.
        """
        alert_filter = request.filter
        cursor = await self._start(request)
        progress = Progress(self._log, _topic(alert_filter), request.progress_interval_ms)
        yield self._progress(cursor)
        while True:
            page = await self._read(alert_filter, cursor)
            for message in page.messages:
                yield message
            cursor = page.through_sequence
            if progress.is_due(has_news=bool(page.messages)):
                yield self._progress(cursor)
            await (asyncio.sleep(0) if cursor < page.newest_sequence else progress.wait())

    async def _start(self, request: alert_pb2.SubscribeAlertsRequest) -> int:
        """Returns the first cursor.

        `from_now` needs a linearizable read: this peer may lag, and would send an old alert as new.
        A given cursor may be ahead of this peer for the same reason.
        """
        cluster_id = self._cluster_id = self._log.status().cluster_id
        if request.cluster_id and request.cluster_id != cluster_id:
            raise FailedPreconditionError(
                f"the sequence is from another cluster; this one is {cluster_id}",
                reason="CLUSTER_MISMATCH",
                metadata={"cluster_id": cluster_id},
            )
        if request.WhichOneof("start") != "after_sequence":
            return (await self._bounds(ReadConsistency.LINEARIZABLE)).newest_sequence
        after = request.after_sequence
        bounds = await self._bounds(ReadConsistency.LOCAL)
        if after > bounds.newest_sequence:
            bounds = await self._bounds(ReadConsistency.LINEARIZABLE)
        if after > bounds.newest_sequence:
            raise _out_of_range(f"sequence {after} does not exist yet", bounds)
        if after == 0:
            return bounds.oldest_sequence - 1
        if after + 1 < bounds.oldest_sequence:
            # Before the first message, which would say that all events up to here were sent.
            raise _out_of_range(f"events after {after} are no longer retained", bounds)
        return after

    async def _bounds(self, consistency: ReadConsistency) -> query_pb2.AlertEventsResult:
        query = query_pb2.Query(
            alert_events=query_pb2.AlertEventsQuery(after_sequence=NOTHING_AFTER, limit=1)
        )
        timeout_s = self._ingress.consensus.default_timeout_ms / 1000
        return (await read(self._log, query, consistency, timeout_s)).alert_events

    async def _read(self, alert_filter: alert_pb2.AlertFilter, cursor: int) -> EventPage:
        # Two callers with the same filter may see different students.
        key = (alert_filter.SerializeToString(deterministic=True), cursor, origin())
        # The filter for a teacher depends on the rosters, and a school may move away.
        version = (
            self._log.topic_version(ALERTS),
            self._log.topic_version(CLASSROOMS),
            self._log.topic_version(SCHOOLS),
        )
        page = self._pages.get(key)
        if page is None or page.version != version:
            page = await self._fresh_page(alert_filter, cursor, version)
            self._pages[key] = page
            if len(self._pages) > KEPT_READS:
                self._pages.popitem(last=False)
        return page

    async def _fresh_page(
        self, alert_filter: alert_pb2.AlertFilter, cursor: int, version: tuple[int, int, int]
    ) -> EventPage:
        query = query_pb2.Query(
            alert_events=query_pb2.AlertEventsQuery(
                filter=alert_filter, after_sequence=cursor, limit=EVENTS_PER_READ
            )
        )
        timeout_s = self._ingress.consensus.default_timeout_ms / 1000
        found = (
            await read(self._log, signed(query), ReadConsistency.LOCAL, timeout_s)
        ).alert_events
        if cursor + 1 < found.oldest_sequence:
            raise _out_of_range(f"events after {cursor} are no longer retained", found)
        messages = [
            alert_pb2.SubscribeAlertsResponse(
                event=event, through_sequence=event.sequence, cluster_id=self._cluster_id
            )
            for event in found.events
        ]
        # A peer that lags must not move the cursor back.
        through = max(found.through_sequence, cursor)
        if messages:
            messages[-1].through_sequence = through
        return EventPage(version, messages, through, found.oldest_sequence, found.newest_sequence)

    def _progress(self, cursor: int) -> alert_pb2.SubscribeAlertsResponse:
        return alert_pb2.SubscribeAlertsResponse(
            through_sequence=cursor, cluster_id=self._cluster_id
        )


def _topic(wanted: alert_pb2.AlertFilter) -> str:
    """Returns the narrowest topic that changes with every matching event."""
    if wanted.classroom_id:
        return classroom_alerts(wanted.classroom_id)
    if wanted.teacher_id:
        return teacher_alerts(wanted.teacher_id)
    return ALERTS


def _out_of_range(message: str, bounds: query_pb2.AlertEventsResult) -> OutOfRangeError:
    return OutOfRangeError(
        message,
        metadata={
            "oldest_sequence": str(bounds.oldest_sequence),
            "newest_sequence": str(bounds.newest_sequence),
        },
    )
