"""Alerts of a teacher or a class: first all that are not resolved, then each event once."""

import asyncio
from collections.abc import Awaitable, Callable, Mapping
from typing import Any

from gaia.alert.v1 import alert_pb2

from gaia_grpc.client import AlertListener, Client
from gaia_grpc.errors import (
    FailedPreconditionError,
    InvalidArgumentError,
    OutcomeUnknownError,
    OutOfRangeError,
    OverloadedError,
    UnavailableError,
)
from gaia_grpc.web.json_form import plain
from gaia_grpc.web.messages import Request, plain_all
from gaia_grpc.web.pulse import Pulse

Send = Callable[[Mapping[str, Any]], Awaitable[None]]

MISMATCH = "CLUSTER_MISMATCH"
"""Reason of the cluster if a cursor belongs to another one."""
RETRY_S = 1.0
UNRESOLVED = (
    alert_pb2.ALERT_STATE_OPEN,
    alert_pb2.ALERT_STATE_ESCALATED,
    alert_pb2.ALERT_STATE_ACKNOWLEDGED,
)


class AlertSubscription:
    """One subscription of one socket. Its place among the events is a cursor, `CLUSTER:SEQUENCE`.

    While the socket is not ready to take more, nothing is read from the cluster either.
    """

    def __init__(
        self, client: Client, pulse: Pulse, request: Request, send: Send, silence_s: float
    ) -> None:
        """Reads the request; raises `InvalidArgumentError` if it is malformed."""
        self._client = client
        self._pulse = pulse
        self._send = send
        self._silence_s = silence_s
        fields = ("classroom_id", "student_id", "teacher_id", "timeline_id")
        self._filter: dict[str, Any] = {name: request.text(name) for name in fields}
        if request.text("kind") == "operational":
            self._filter["kind"] = alert_pb2.ALERT_KIND_OPERATIONAL
        elif any(self._filter.values()):
            # Without the kind, a reader would get an empty list instead of a refusal.
            self._filter["kind"] = alert_pb2.ALERT_KIND_STUDENT
        self._after = parse_cursor(request.text("after"))

    async def run(self) -> None:
        """Sends messages until it is cancelled."""
        while True:
            try:
                async with self._listen() as events:
                    if self._after is None:
                        await self._send_snapshot(events)
                    await self._follow(events)
            except (OutOfRangeError, FailedPreconditionError) as error:
                if isinstance(error, FailedPreconditionError) and error.instance_reason != MISMATCH:
                    raise
                self._after = None  # the events are no longer kept, or the cluster is another one
            except UnavailableError, OutcomeUnknownError, OverloadedError:
                await asyncio.sleep(RETRY_S)

    def _listen(self) -> AlertListener:
        cluster_id, sequence = self._after or ("", None)
        return self._client.alerts.listen(
            **self._filter,
            cluster_id=cluster_id,
            after_sequence=sequence,
            progress_interval=self._silence_s,
        )

    async def _send_snapshot(self, events: AlertListener) -> None:
        """Sends the alerts as they are at the listener's cursor.

        The listener was opened before the list is read, so that no event falls between them. The
        list may be newer than the cursor: then the events up to the list's newest are part of it.
        """
        alerts: dict[str, alert_pb2.Alert] = {}
        # An alert that changes its state meanwhile is in two lists, or in none but in the events.
        for state in UNRESOLVED:
            async for alert in self._client.alerts.list(**self._filter, state=state):
                _take_newer(alerts, alert)
        newest = max((alert.last_sequence for alert in alerts.values()), default=0)
        while (events.cursor or 0) < newest:
            event = await events.next(self._silence_s)
            if event is not None:
                _take_newer(alerts, event.alert, event.sequence)
        open_alerts = [each for each in alerts.values() if each.state in UNRESOLVED]
        await self._tell(events, {"type": "snapshot", "alerts": plain_all(open_alerts)})

    async def _follow(self, events: AlertListener) -> None:
        while True:
            event = await events.next(self._silence_s)
            if event is None:
                await self._tell(events, {"type": "progress", **self._pulse.state()})
            else:
                await self._tell(events, {"type": "alert", "event": plain(event)})

    async def _tell(self, events: AlertListener, message: Mapping[str, Any]) -> None:
        """Sends a message with the cursor, and goes on from there after a failure."""
        place = (events.cluster_id, events.cursor or 0)
        await self._send({**message, "cursor": f"{place[0]}:{place[1]}"})
        self._after = place


def _take_newer(
    alerts: dict[str, alert_pb2.Alert], alert: alert_pb2.Alert, sequence: int = 0
) -> None:
    known = alerts.get(alert.alert_id)
    if known is None or known.last_sequence < (sequence or alert.last_sequence):
        alerts[alert.alert_id] = alert


def parse_cursor(text: str) -> tuple[str, int] | None:
    """Returns cluster and sequence; None for an empty text."""
    if not text:
        return None
    cluster_id, _, sequence = text.rpartition(":")
    if not (cluster_id and sequence.isascii() and sequence.isdigit() and len(sequence) < 19):
        raise InvalidArgumentError("after must be a cursor that this server sent")
    return cluster_id, int(sequence)
