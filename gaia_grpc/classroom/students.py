"""Students of a simulated class, each with three apps that publish metrics."""

import time
from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass, field

from gaia_grpc.classroom.lessons import APPS, ClassPlan, Measurement
from gaia_grpc.classroom.pace import ClassClock
from gaia_grpc.client import Client, MetricsBuffer, MetricsCounters

URGENT = "error"
FLUSH_TIMEOUT_S = 60.0


@dataclass(slots=True)
class Desk:
    """Buffers and measurements of all students of one class."""

    clients: Mapping[str, Client]
    """The client of each student's apps."""
    plan: ClassPlan
    clock: ClassClock
    run_id: str
    classroom_id: str
    timeline_id: str
    """Empty if the metrics are live. They then have the time of the clock on the wall."""
    begin_ms: int
    """Begin of class in event time, in milliseconds since 1970."""
    buffers: dict[tuple[str, str], MetricsBuffer] = field(default_factory=dict)
    publish_seconds: list[float] = field(default_factory=list)
    """Time from the record of each urgent metric to its acknowledgement."""
    error_times: dict[tuple[str, str], list[float]] = field(
        default_factory=lambda: defaultdict(list)
    )
    """Times at which errors of bursts were recorded, by student and app."""

    def event_ms(self) -> int:
        """Returns class time as milliseconds since 1970, the clock of all buffers of a timeline."""
        return self.begin_ms + self.clock.now_ms()

    def buffer(self, student_id: str, app_name: str) -> MetricsBuffer:
        """Returns the buffer of one student in one app; creates it on first use."""
        key = (student_id, app_name)
        if key not in self.buffers:
            self.buffers[key] = self.clients[student_id].metrics.buffer(
                student_id=student_id,
                app_name=app_name,
                classroom_id=self.classroom_id,
                source_id=f"{self.run_id}.{student_id}",
                timeline_id=self.timeline_id,
                clock=self.event_ms if self.timeline_id else None,
            )
        return self.buffers[key]

    def totals(self) -> MetricsCounters:
        """Adds up the counters of all buffers."""
        total = MetricsCounters()
        for buffer in self.buffers.values():
            for name in MetricsCounters.__slots__:
                setattr(total, name, getattr(total, name) + getattr(buffer.counters, name))
        return total


async def attend(desk: Desk, student_id: str) -> None:
    """Runs one student from the first measurement to the last acknowledgement."""
    for measurement in desk.plan.of_student(student_id):
        async with desk.clock.hold(measurement.at_ms):
            await desk.clock.until(measurement.at_ms)
            await _measure(desk, measurement)
    await desk.clock.until(desk.plan.length_ms)
    for app_name in APPS:
        await desk.buffer(student_id, app_name).close(FLUSH_TIMEOUT_S)


async def _measure(desk: Desk, measurement: Measurement) -> None:
    buffer = desk.buffer(measurement.student_id, measurement.app_name)
    at_ms = desk.begin_ms + measurement.at_ms if desk.timeline_id else None
    if measurement.metric_type != URGENT:
        buffer.record(measurement.metric_type, measurement.value, at_ms)
        return
    if measurement.injected:
        # In a fast class, the last right answer could get the same millisecond as this error, or a
        # later one. The burst would then be no run of wrong answers.
        await buffer.flush(FLUSH_TIMEOUT_S)
    recorded_s = time.perf_counter()
    if measurement.injected:
        desk.error_times[measurement.student_id, measurement.app_name].append(recorded_s)
    buffer.record(measurement.metric_type, measurement.value, at_ms)
    await buffer.flush(FLUSH_TIMEOUT_S)
    desk.publish_seconds.append(time.perf_counter() - recorded_s)
