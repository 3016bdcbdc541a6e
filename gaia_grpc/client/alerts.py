"""AlertService: typed calls, and a listener that misses no event and repeats none.

Every message of the stream carries `through_sequence`: the peer has sent all matching events up to
it. The listener keeps that number as its cursor and moves it only when the caller gets an event.
After a failure it continues from the cursor at any peer. The sequences come from the replicated
log, so they mean the same at each peer.
"""

import asyncio
from collections.abc import AsyncIterator
from typing import Self

from gaia.alert.v1 import alert_pb2

from gaia_grpc.client.calls._api import Api
from gaia_grpc.client.calls._arguments import Seconds, check_argument, checked_api, to_seconds
from gaia_grpc.client.calls._text import clean_text
from gaia_grpc.client.connection import Connection
from gaia_grpc.client.resources import LINEARIZABLE, Consistency, duration
from gaia_grpc.client.streams import ResumableStream, Subscription, silence_after


class AlertListener(Subscription[alert_pb2.AlertEvent]):
    """Alert events in the order of their sequence: an async iterator and context manager.

    async with client.alerts.listen(teacher_id="t1") as listener:
        async for event in listener:
            ...
    """

    def __init__(
        self,
        connection: Connection,
        alert_filter: alert_pb2.AlertFilter,
        *,
        after_sequence: int | None = None,
        cluster_id: str = "",
        progress_interval: Seconds = 5.0,
        address: str | None = None,
        timeout: Seconds | None = None,
    ) -> None:
        """Made by `client.alerts.listen(...)`.

        Args:
            connection: the peers.
            alert_filter: which alerts.
            after_sequence: the listener starts after this event; 0 starts with the oldest that is
                retained, None with the next new one.
            cluster_id: the cluster that `after_sequence` belongs to, if known.
            progress_interval: longest silence of a healthy peer, in seconds.
            address: the peer to ask first.
            timeout: seconds without an answer from any peer before an error. None gives up only if
                a proxy refuses the new stream for the client's timeout.
        """
        check_argument("cluster_id", "str", cluster_id)
        progress_interval = to_seconds(progress_interval)
        self._filter = alert_filter
        self._cursor = after_sequence
        self._cluster_id = cluster_id
        self._progress_ms = round(progress_interval * 1000)
        self._answered = False
        super().__init__(
            ResumableStream(
                connection,
                lambda peer: peer.alerts.SubscribeAlerts,
                self._request,
                silence=silence_after(progress_interval),
                timeout=timeout,
                address=address,
            )
        )

    @property
    def cursor(self) -> int | None:
        """The caller has all matching events up to this sequence; None before the first answer."""
        return self._cursor

    @property
    def cluster_id(self) -> str:
        """The cluster that the cursor belongs to; empty before the first answer."""
        return self._cluster_id

    def _request(self) -> alert_pb2.SubscribeAlertsRequest:
        request = alert_pb2.SubscribeAlertsRequest(
            filter=self._filter,
            cluster_id=self._cluster_id,
            progress_interval_ms=self._progress_ms,
        )
        if self._cursor is None:
            request.from_now = True
        else:
            request.after_sequence = self._cursor
        return request

    async def open(self) -> Self:
        """Waits for the first answer. The listener misses no event that comes later."""
        while not self._answered:
            await self._receive(None)
        return self

    async def next(self, timeout: Seconds | None = None) -> alert_pb2.AlertEvent | None:
        """Returns the next event, or None if none arrived within `timeout` seconds.

        Raises:
            OutOfRangeError: the events after the cursor are no longer retained. The metadata
                `oldest_sequence` is the first one that is.
            DomainError: the peer rejected the subscription.
        """
        loop_time = self._stream.time
        deadline = None if timeout is None else loop_time() + to_seconds(timeout)
        while True:
            left = None if deadline is None else deadline - loop_time()
            if left is not None and left < 0:
                return None
            event = await self._receive(left)
            if event is not None:
                return event

    async def _receive(self, timeout: float | None) -> alert_pb2.AlertEvent | None:
        """Reads one message; returns its event, if it has one and the caller has not seen it."""
        message: alert_pb2.SubscribeAlertsResponse | None = await self._stream.next(timeout)
        if message is None:
            return None
        self._answered = True
        self._cluster_id = message.cluster_id or self._cluster_id
        known = -1 if self._cursor is None else self._cursor
        event = message.event if message.HasField("event") else None
        sequence = 0 if event is None else event.sequence
        self._cursor = max(known, sequence, message.through_sequence)
        return event if sequence > known else None

    async def __aenter__(self) -> Self:
        try:
            return await self.open()
        except asyncio.CancelledError:
            await self.close()  # the pending read would reconnect for ever
            raise


@checked_api
class AlertsApi(Api):
    """Calls of AlertService: alerts, and what teachers do about them."""

    def listen(
        self,
        *,
        classroom_id: str = "",
        student_id: str = "",
        teacher_id: str = "",
        min_severity: alert_pb2.Severity.ValueType = alert_pb2.SEVERITY_UNSPECIFIED,
        timeline_id: str = "",
        kind: alert_pb2.AlertKind.ValueType = alert_pb2.ALERT_KIND_UNSPECIFIED,
        after_sequence: int | None = None,
        cluster_id: str = "",
        progress_interval: Seconds = 5.0,
        address: str | None = None,
        timeout: Seconds | None = None,
    ) -> AlertListener:
        """Returns a listener for matching alert events; see `AlertListener`."""
        return AlertListener(
            self._connection,
            alert_pb2.AlertFilter(
                classroom_id=classroom_id,
                student_id=student_id,
                teacher_id=teacher_id,
                min_severity=min_severity,
                timeline_id=timeline_id,
                kind=kind,
            ),
            after_sequence=after_sequence,
            cluster_id=cluster_id,
            progress_interval=progress_interval,
            address=address,
            timeout=timeout,
        )

    def list(
        self,
        *,
        classroom_id: str = "",
        student_id: str = "",
        teacher_id: str = "",
        min_severity: alert_pb2.Severity.ValueType = alert_pb2.SEVERITY_UNSPECIFIED,
        timeline_id: str = "",
        kind: alert_pb2.AlertKind.ValueType = alert_pb2.ALERT_KIND_UNSPECIFIED,
        state: alert_pb2.AlertState.ValueType = alert_pb2.ALERT_STATE_UNSPECIFIED,
        page_size: int = 1_000,
        consistency: Consistency = LINEARIZABLE,
    ) -> AsyncIterator[alert_pb2.Alert]:
        """Yields all matching alerts, newest first."""
        request = alert_pb2.ListAlertsRequest(
            filter=alert_pb2.AlertFilter(
                classroom_id=classroom_id,
                student_id=student_id,
                teacher_id=teacher_id,
                min_severity=min_severity,
                timeline_id=timeline_id,
                kind=kind,
            ),
            state=state,
            page_size=page_size,
            consistency=consistency,
        )
        return self._pages(lambda peer: peer.alerts.ListAlerts, request, "alerts")

    async def acknowledge(
        self,
        alert_id: str,
        *,
        teacher_id: str,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> alert_pb2.AcknowledgeAlertResponse:
        """Records that a teacher saw the alert, and mutes it for 5 minutes."""
        request = alert_pb2.AcknowledgeAlertRequest(
            alert_id=alert_id, teacher_id=teacher_id, request_id=request_id
        )
        return await self._call(lambda peer: peer.alerts.AcknowledgeAlert, request, timeout)

    async def snooze(
        self,
        alert_id: str,
        *,
        teacher_id: str,
        seconds: Seconds,
        answers_until_ms: int = 0,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> alert_pb2.SnoozeAlertResponse:
        """Mutes an alert for at most a day. If it is still open then, teachers get it again.

        It leaves a request for help after `answers_until_ms` as it is; 0 answers all.
        """
        request = alert_pb2.SnoozeAlertRequest(
            alert_id=alert_id,
            teacher_id=teacher_id,
            duration=duration(seconds),
            answers_until_ms=answers_until_ms,
            request_id=request_id,
        )
        return await self._call(lambda peer: peer.alerts.SnoozeAlert, request, timeout)

    async def resolve(
        self,
        alert_id: str,
        *,
        teacher_id: str,
        note: str = "",
        answers_until_ms: int = 0,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> alert_pb2.ResolveAlertResponse:
        """Closes an alert.

        It leaves a request for help after `answers_until_ms` as it is; 0 answers all.
        """
        request = alert_pb2.ResolveAlertRequest(
            alert_id=alert_id,
            teacher_id=teacher_id,
            note=clean_text(note),
            answers_until_ms=answers_until_ms,
            request_id=request_id,
        )
        return await self._call(lambda peer: peer.alerts.ResolveAlert, request, timeout)

    async def intervene(
        self,
        kind: str,
        *,
        student_id: str,
        teacher_id: str,
        alert_id: str = "",
        note: str = "",
        app_name: str = "",
        timeline_id: str = "",
        answers_until_ms: int = 0,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> alert_pb2.RecordInterventionResponse:
        """Records a teacher's intervention. If it names an alert, that is acknowledged and muted.

        Args:
            kind: help, encouragement, feedback, reassign, referral, guidance or technical_help.
            student_id: the student.
            teacher_id: the teacher.
            alert_id: the alert that led to it, if any.
            note: for people.
            app_name: the app that it was about, if no alert names one.
            timeline_id: its timeline, if no alert names one.
            answers_until_ms: a request for help after this time stays open; 0 answers all.
            request_id: makes a repeated call of yours safe; the SDK's own retries always are.
            timeout: seconds for the whole call.
        """
        request = alert_pb2.RecordInterventionRequest(
            alert_id=alert_id,
            student_id=student_id,
            teacher_id=teacher_id,
            kind=kind,
            note=clean_text(note),
            app_name=app_name,
            timeline_id=timeline_id,
            answers_until_ms=answers_until_ms,
            request_id=request_id,
        )
        return await self._call(lambda peer: peer.alerts.RecordIntervention, request, timeout)

    def interventions(
        self,
        *,
        student_id: str = "",
        alert_id: str = "",
        teacher_id: str = "",
        classroom_id: str = "",
        page_size: int = 1_000,
        consistency: Consistency = LINEARIZABLE,
    ) -> AsyncIterator[alert_pb2.Intervention]:
        """Yields all matching interventions, newest first."""
        request = alert_pb2.ListInterventionsRequest(
            student_id=student_id,
            alert_id=alert_id,
            teacher_id=teacher_id,
            classroom_id=classroom_id,
            page_size=page_size,
            consistency=consistency,
        )
        return self._pages(lambda peer: peer.alerts.ListInterventions, request, "interventions")
