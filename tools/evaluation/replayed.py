"""T2 through a cluster: replays the logs as metrics at two speeds, and offline without peers.

All three runs must give the same alert events, to the bit. The comparison leaves out fields that
always differ: ids, sequences, log indexes, names of timelines and times of records.
"""

import time
from collections.abc import Sequence
from typing import NamedTuple

from gaia.alert.v1 import alert_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.classroom.recordings import Recording
from gaia_grpc.classroom.replay import Replayer, Slice, cut
from gaia_grpc.client import Client
from gaia_grpc.state.offline import OfflineState
from gaia_grpc.testing import Cluster

SPEEDS = (0.0, 20_000.0)
"""Seconds of the log in one second; 0 replays without waiting."""
EVENT_TIMEOUT_S = 30.0
SETTINGS = {"alert.retained_events": "1000000", "alert.push_budget": "1000"}
"""All students are in one classroom here, which is no reason to hold a push back."""


class Content(NamedTuple):
    """The fields of an event that must be equal in all runs."""

    change: int
    pushed: bool
    alert: bytes


class Run(NamedTuple):
    """The result of one replay."""

    name: str
    events: list[Content]
    alerts: list[alert_pb2.Alert]
    wall_s: float


def content_of(event: alert_pb2.AlertEvent) -> Content:
    """An event without the fields that always differ."""
    alert = alert_pb2.Alert()
    alert.CopyFrom(event.alert)
    alert.ClearField("alert_id")
    alert.ClearField("timeline_id")
    alert.ClearField("classroom_id")
    alert.ClearField("last_sequence")
    alert.ClearField("create_time")
    return Content(event.change, event.pushed, alert.SerializeToString(deterministic=True))


class OfflineClient:
    """Lets a replayer publish to a state machine in this process instead of a cluster."""

    def __init__(self) -> None:
        self.state = OfflineState(tuple(SETTINGS.items()))

    @property
    def metrics(self) -> OfflineClient:
        """The part of a client that publishes."""
        return self

    async def publish(
        self, batches: Sequence[metrics_pb2.MetricBatch]
    ) -> metrics_pb2.PublishMetricsResponse:
        """Publishes batches as one command."""
        return metrics_pb2.PublishMetricsResponse(results=self.state.publish(batches).results)


async def offline(slices: Sequence[Slice]) -> Run:
    """Replays without peers."""
    client = OfflineClient()
    began_s = time.monotonic()
    await _replayer(client, "offline", 0.0).run(slices)
    events = client.state.alert_events("offline")
    newest = {event.alert.alert_id: event.alert for event in events}
    return Run(
        "offline",
        [content_of(event) for event in events],
        list(newest.values()),
        time.monotonic() - began_s,
    )


def _replayer(sink: OfflineClient | Client, name: str, speed: float) -> Replayer:
    return Replayer(
        sink, timeline_id=name, classroom_id=name, source_id=name, source_epoch=1, speed=speed
    )


async def through_cluster(client: Client, slices: Sequence[Slice], speed: float, count: int) -> Run:
    """Replays through running peers; waits for `count` events."""
    name = f"speed-{speed:g}"
    began_s = time.monotonic()
    await _replayer(client, name, speed).run(slices)
    wall_s = time.monotonic() - began_s
    events: list[alert_pb2.AlertEvent] = []
    async with client.alerts.listen(timeline_id=name, after_sequence=0) as listener:
        while len(events) < count:
            event = await listener.next(timeout=EVENT_TIMEOUT_S)
            if event is None:
                break
            events.append(event)
    alerts = [each async for each in client.alerts.list(timeline_id=name)]
    return Run(name, [content_of(event) for event in events], alerts, wall_s)


async def compare(recording: Recording, *, with_cluster: bool = True) -> tuple[Run, list[Run]]:
    """Replays offline, and through three peers at each speed."""
    slices = list(cut(recording.metrics))
    reference = await offline(slices)
    runs: list[Run] = []
    if not with_cluster:
        return reference, runs
    async with Cluster(3, settings=SETTINGS) as cluster:
        for speed in SPEEDS:
            async with cluster.client(timeout=60.0) as client:
                runs.append(await through_cluster(client, slices, speed, len(reference.events)))
    return reference, runs
