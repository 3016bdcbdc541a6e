"""Typed calls for schedules."""

import logging
import re
from collections.abc import AsyncIterator
from typing import Literal

from gaia.task.v1 import task_pb2

from gaia_grpc.client.calls._api import Api
from gaia_grpc.client.calls._arguments import Seconds, checked_api
from gaia_grpc.client.resources import LINEARIZABLE, Consistency
from gaia_grpc.client.task_specs import new_tasks, optional_duration
from gaia_grpc.errors import InvalidArgumentError

LOG = logging.getLogger("gaia_grpc.schedules")
_STEP_FIELDS = (
    ("minute", 60, "hour", 60),
    ("hour", 3_600, "day", 24),
)
"""The first fields of a cron expression: unit, its seconds, period, and units in that period."""


def step_warning(cron: str) -> str:
    """Returns a warning if a step such as `*/45` does not mean what it seems to."""
    for word, (unit, unit_s, period, length) in zip(cron.split(), _STEP_FIELDS, strict=False):
        found = re.fullmatch(r"(?:\*|[0-9]+|0-59|0-23)/0*([1-9][0-9]{0,8})", word)
        step = int(found[1]) if found else 1
        if length % step:
            return (
                f"`{word}` does not mean every {step} {unit}s, because cron restarts the count "
                f"each {period}; for that interval use `--every {step}{unit[0]}`, or "
                f"`every={step * unit_s}` in the SDK"
            )
    return _day_warning(cron)


def _day_warning(cron: str) -> str:
    """Either day field may match, unless one of them begins with a star, as in Debian's cron."""
    words = cron.split()
    if len(words) != 5 or {words[2], words[4]} & {"*", "*/1"}:
        return ""
    day, weekday = words[2], words[4]
    if not (day.startswith("*") or weekday.startswith("*")):
        return ""
    either = f"`{day.replace('*', '1-31')}` and `{weekday.replace('*', '0-6')}`"
    return (
        f"a day must match both `{day}` and `{weekday}`, because a day field begins with `*`; "
        f"if either may match, write {either}"
    )


def missed_runs_of(word: str) -> task_pb2.MissedRuns.ValueType:
    if word not in ("latest", "all", "none"):
        raise InvalidArgumentError(f"missed runs must be latest, all or none, not {word!r}")
    return task_pb2.MissedRuns.Value(f"MISSED_RUNS_{word.upper()}")


@checked_api
class SchedulesApi(Api):
    """Schedules: each creates a task at its due times."""

    async def put(
        self,
        name: str,
        task: task_pb2.NewTask | str,
        *,
        every: Seconds | None = None,
        cron: str = "",
        time_zone: str = "",
        allow_overlap: bool = False,
        missed_runs: Literal["latest", "all", "none"] = "latest",
        no_student_data: bool = False,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> task_pb2.PutScheduleResponse:
        """Creates or replaces a schedule. A program may do this at each start: no run is lost.

        Args:
            name: the name of the schedule.
            task: the template of its tasks, from `new_task`, or only their type.
            every: seconds between runs, at least 1. Set either this or `cron`.
            cron: minute, hour, day of month, month and day of week, like `30 2 * * MON-FRI`.
            time_zone: that of `cron`, like `Europe/Berlin`; by default UTC.
            allow_overlap: creates a task even if the last one is unfinished.
            missed_runs: which runs it catches up on after an outage.
            no_student_data: declares that its tasks hold no data of a student unless they name one.
            request_id: makes a repeated call of yours safe; by default a new one.
            timeout: seconds for the whole call.
        """
        schedule = task_pb2.Schedule(
            name=name,
            task=new_tasks([task])[0],
            interval=optional_duration(every),
            cron=cron,
            time_zone=time_zone,
            allow_overlap=allow_overlap,
            missed_runs=missed_runs_of(missed_runs),
            no_student_data=no_student_data,
        )
        request = task_pb2.PutScheduleRequest(schedule=schedule, request_id=request_id)
        response = await self._call(lambda peer: peer.tasks.PutSchedule, request, timeout)
        if warning := step_warning(cron):
            LOG.warning("schedule %r: %s", name, warning)
        return response

    async def pause(
        self, name: str, *, request_id: str = "", timeout: Seconds | None = None
    ) -> task_pb2.SetSchedulePausedResponse:
        """Pauses a schedule. It does not catch up on the runs of the pause."""
        request = task_pb2.SetSchedulePausedRequest(name=name, paused=True, request_id=request_id)
        return await self._call(lambda peer: peer.tasks.SetSchedulePaused, request, timeout)

    async def resume(
        self, name: str, *, request_id: str = "", timeout: Seconds | None = None
    ) -> task_pb2.SetSchedulePausedResponse:
        """Lets a paused schedule run again, from its next due time."""
        request = task_pb2.SetSchedulePausedRequest(name=name, request_id=request_id)
        return await self._call(lambda peer: peer.tasks.SetSchedulePaused, request, timeout)

    async def trigger(
        self, name: str, *, request_id: str = "", timeout: Seconds | None = None
    ) -> task_pb2.TriggerScheduleResponse:
        """Creates a task now, even if the schedule is paused or its last task is unfinished."""
        request = task_pb2.TriggerScheduleRequest(name=name, request_id=request_id)
        return await self._call(lambda peer: peer.tasks.TriggerSchedule, request, timeout)

    async def delete(
        self, name: str, *, request_id: str = "", timeout: Seconds | None = None
    ) -> task_pb2.DeleteScheduleResponse:
        """Deletes a schedule, but not its tasks; raises `NotFoundError` if there is none."""
        request = task_pb2.DeleteScheduleRequest(name=name, request_id=request_id)
        return await self._call(lambda peer: peer.tasks.DeleteSchedule, request, timeout)

    def list(
        self, *, page_size: int = 1_000, consistency: Consistency = LINEARIZABLE
    ) -> AsyncIterator[task_pb2.Schedule]:
        """Yields all schedules with their next times, in the order of their names."""
        request = task_pb2.ListSchedulesRequest(page_size=page_size, consistency=consistency)
        return self._pages(lambda peer: peer.tasks.ListSchedules, request, "schedules")
