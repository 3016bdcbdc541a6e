"""Proposes the runs of the schedules that are due, while this peer leads.

On JetStream every replica leads. Apply takes the first of their commands, and ignores the others.
"""

import asyncio

import structlog
from gaia.command.v1 import command_pb2, query_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.common import cycles
from gaia_grpc.errors import GaiaError
from gaia_grpc.node.api import ReadConsistency, ReplicatedLog
from gaia_grpc.services.due_times import plan_run
from gaia_grpc.services.ingress import propose, read
from gaia_grpc.state.base.topics import DUE_SCHEDULES

TIMEOUT_S = 5.0
RETRY_S = 0.25
ERROR_PAUSE_S = 1.0
IDLE_S = 3_600.0
DUE = query_pb2.Query(due_schedules=query_pb2.DueSchedulesQuery())

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("services")


class ScheduleRunner:
    def __init__(self, replicated: ReplicatedLog) -> None:
        self._log = replicated
        self._task: asyncio.Task[None] | None = None

    def start(self) -> None:
        self._task = asyncio.create_task(self._run(), name="schedules")

    async def close(self) -> None:
        if self._task is not None:
            self._task.cancel()
            await cycles.wait((self._task,))

    async def _run(self) -> None:
        while True:
            try:
                await self._step()
            except GaiaError:  # no state or no quorum; the schedules stay due
                await asyncio.sleep(RETRY_S)
            except Exception:  # such as a time zone that this machine lacks
                log.exception("a schedule could not be run")
                await asyncio.sleep(ERROR_PAUSE_S)

    async def _step(self) -> None:
        version = self._log.topic_version(DUE_SCHEDULES)
        due = (await read(self._log, DUE, ReadConsistency.LOCAL, TIMEOUT_S)).due_schedules
        if not due.schedules:
            await self._log.wait_topic(DUE_SCHEDULES, version, timeout_s=IDLE_S)
            return
        status = self._log.status()
        if status.leader_id != status.node_id or not status.writable or status.holds_timers:
            await asyncio.sleep(RETRY_S)
            return
        pairs = zip(due.schedules, due.revisions, strict=True)
        runs = [self._propose(schedule, revision, due.now_ms) for schedule, revision in pairs]
        for error in await asyncio.gather(*runs, return_exceptions=True):
            if error is not None:
                raise error

    async def _propose(self, schedule: task_pb2.Schedule, revision: int, now_ms: int) -> None:
        run = await plan_run(schedule, now_ms)
        run.revision = revision
        command = command_pb2.Command(run_schedule=run)
        await propose(self._log, command.SerializeToString(), TIMEOUT_S)
