"""Sessions, tasks and students for tests. The same seed gives the same ones."""

import asyncio
import random
import time
from collections.abc import AsyncIterator, Iterable
from contextlib import asynccontextmanager, suppress

from gaia.metrics.v1 import metrics_pb2
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.client import Client
from gaia_grpc.errors import GaiaError
from gaia_grpc.testing.traces import TROUBLES, Sample, normal, shuffled

APPS = ("typing", "math", "reading")
PRIORITIES = (1, 1, 1, 5, 5, 10)
"""Priorities of tasks, in turn."""
SLOTS = {session_pb2.TIER_MANAGER: 5, session_pb2.TIER_WORKER: 1}
"""Tasks that a session of each tier may hold."""


class Simulator:
    """What a school does, in small: `Simulator(client, seed=7)`."""

    def __init__(self, client: Client, *, seed: int = 1, classroom_id: str = "class") -> None:
        """Does no I/O. All students belong to the classroom."""
        self._client = client
        self._random = random.Random(f"gaia-simulator:{seed}")
        self._epoch = time.time_ns() // 1_000_000
        self._batches = 0
        self.classroom_id = classroom_id

    # --- sessions and tasks

    @asynccontextmanager
    async def sessions(
        self,
        count: int,
        *,
        tier: session_pb2.Tier.ValueType = session_pb2.TIER_WORKER,
        specialty: str = "",
    ) -> AsyncIterator[list[session_pb2.Session]]:
        """Registers sessions, and sends their heartbeats during the block."""
        kind = session_pb2.Tier.Name(tier).removeprefix("TIER_").lower()
        answers = [
            await self._client.sessions.register(
                f"{kind}-{self._random.getrandbits(32):08x}",
                tier=tier,
                specialty=specialty,
                max_concurrent_tasks=SLOTS.get(tier, 1),
            )
            for _ in range(count)
        ]
        async with asyncio.TaskGroup() as group:
            beating = [
                group.create_task(self._beat(each.session, each.heartbeat_interval_ms / 1_000))
                for each in answers
            ]
            try:
                yield [each.session for each in answers]
            finally:
                for task in beating:
                    task.cancel()

    async def _beat(self, session: session_pb2.Session, interval_s: float) -> None:
        while True:
            await asyncio.sleep(interval_s)
            with suppress(GaiaError):  # a test may have stopped all peers; the next one may arrive
                await self._client.sessions.heartbeat(
                    session.session_id, incarnation=session.incarnation
                )

    async def enqueue_tasks(self, count: int, task_type: str = "grade") -> list[task_pb2.Task]:
        """Adds tasks of several priorities, each for one of the three apps."""
        tasks = [
            task_pb2.NewTask(
                task_type=task_type,
                payload=f"paper {number}".encode(),
                affinity=self._random.choice(APPS),
                priority=PRIORITIES[number % len(PRIORITIES)],
            )
            for number in range(count)
        ]
        return list((await self._client.tasks.enqueue_batch(tasks)).tasks)

    # --- students

    async def work(self, *students: str, app_name: str = "math") -> None:
        """Sends a minute of ordinary work of each student. It raises no alert."""
        await self._send({student: normal(self._random) for student in students}, app_name)

    async def struggle(
        self, *students: str, trouble: str = "excessive_errors", app_name: str = "math"
    ) -> None:
        """Sends work with a trouble that raises an alert: one of `TROUBLES`."""
        traces = {
            student: shuffled(self._random, normal(self._random), TROUBLES[trouble](self._random))
            for student in students
        }
        await self._send(traces, app_name)

    async def _send(self, traces: dict[str, list[Sample]], app_name: str) -> None:
        now_ms = time.time_ns() // 1_000_000
        batches = []
        for student, trace in traces.items():
            self._batches += 1
            batches.append(
                metrics_pb2.MetricBatch(
                    source_id=f"simulator.{student}",
                    source_epoch=self._epoch,
                    sequence=self._batches,
                    sent_at_ms=now_ms,
                    classroom_id=self.classroom_id,
                    student_id=student,
                    app_name=app_name,
                    metrics=[
                        metrics_pb2.Metric(
                            metric_type=kind, value=value, event_time_ms=now_ms - age_ms
                        )
                        for kind, value, age_ms in trace
                    ],
                )
            )
        await self._client.metrics.publish(batches)

    async def lesson(self, students: Iterable[str], *, seconds: float, rate: float = 20.0) -> int:
        """Lets students work at the same time, each with three apps that use the SDK.

        Each records `rate` metrics a second. Returns how many the cluster has acknowledged.
        """
        return sum(await asyncio.gather(*(self._attend(each, seconds, rate) for each in students)))

    async def _attend(self, student: str, seconds: float, rate: float) -> int:
        buffers = [
            self._client.metrics.buffer(
                student_id=student, app_name=app, classroom_id=self.classroom_id
            )
            for app in APPS
        ]
        loop = asyncio.get_running_loop()
        begin_s = loop.time()
        for number in range(round(seconds * rate)):
            await asyncio.sleep(max(0.0, begin_s + number / rate - loop.time()))
            buffers[number % len(buffers)].record("correct")
        for buffer in buffers:
            await buffer.close()
        return sum(buffer.counters.acknowledged for buffer in buffers)
