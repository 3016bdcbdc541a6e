"""The due times of a schedule: its interval, or its cron expression in its time zone.

cronsim follows Debian's cron when the clocks change. A fixed time of day that is skipped in spring
runs at the end of the gap, and one that occurs twice in autumn runs the first time.

An expression whose minute or hour begins with `*`, such as `*/15 * * * *`, keeps its rhythm through
both changes, so it also runs in the repeated hour.

As in cron, a step restarts in each hour, day or month, so `*/45 * * * *` runs at :00 and :45. If
both day of month and day of week are given, either may match, unless one of them begins with `*`:
`0 0 */2 * MON` runs only on Mondays with an odd date. The command and the Python SDK warn of both.
"""

import asyncio
import re
from collections.abc import Iterator
from datetime import UTC, datetime, tzinfo
from itertools import count, islice
from zoneinfo import ZoneInfo

from gaia.command.v1 import command_pb2
from gaia.task.v1 import task_pb2
lazy from cronsim import CronSim, CronSimError

from gaia_grpc.common.cron_fields import FIELDS, step_error
from gaia_grpc.errors import FieldViolation
from gaia_grpc.services.cron_dialects import other_option, translate

ALIASES = {
    "@hourly": "0 * * * *",
    "@daily": "0 0 * * *",
    "@weekly": "0 0 * * 0",
    "@monthly": "0 0 1 * *",
    "@yearly": "0 0 1 1 *",
}
EXAMPLE = "for example, `30 2 * * MON-FRI` is 02:30 on weekdays"
MAX_MADE_UP = 1_000
MAX_STEP = 1_000
"""Missed times of a cron expression that one command counts. The next command goes on."""
LATE_MS = 60_000
TIMES_SHOWN = 3
TIMES_PER_TURN = 50


def check_times(schedule: task_pb2.Schedule) -> Iterator[FieldViolation]:
    if schedule.HasField("interval") == bool(schedule.cron):
        yield FieldViolation("schedule.cron", "or an interval is required, but not both")
    elif schedule.cron and (wrong := _cron_error(schedule.cron)):
        yield FieldViolation("schedule.cron", _advice(schedule.cron) or f"{wrong}; {EXAMPLE}")
    elif wrong := step_error(schedule.cron):
        yield FieldViolation("schedule.cron", wrong)
    if schedule.time_zone and not schedule.cron:
        yield FieldViolation("schedule.time_zone", "goes only with cron")
    try:
        _zone(schedule.time_zone)
    except KeyError, ValueError, OSError:
        yield FieldViolation(
            "schedule.time_zone", "is unknown; write it exactly as in Europe/Berlin"
        )


def _advice(expression: str) -> str:
    equivalent = translate(expression)
    if equivalent == expression or _cron_error(equivalent):
        return other_option(expression)
    return f"is not supported in this form: write `{equivalent}`"


def _cron_error(expression: str) -> str:
    expression = ALIASES.get(expression, expression)
    if expression.startswith("@"):
        return f"is none of {', '.join(ALIASES)}"
    words = list(re.finditer(r"\S+", expression))
    if len(words) != len(FIELDS):
        return f"has {len(words)} fields, but needs 5: {', '.join(FIELDS)}"
    try:
        first = next(CronSim(expression, datetime(2000, 1, 1, tzinfo=UTC)), None)
    except CronSimError as error:
        name = str(error).removeprefix("Bad ")
        word = words[FIELDS.index(name) if name in FIELDS else 0]
        return f"has an invalid {name} `{word[0]}` at character {word.start() + 1}"
    return "" if first else "matches no date"


def _zone(name: str) -> tzinfo:
    if name[:1].islower():  # such as `localtime`, which differs between machines
        raise ValueError(name)
    return ZoneInfo(name) if name else UTC


def times_after(schedule: task_pb2.Schedule, after_ms: int) -> Iterator[int]:
    """Yields the later due times, ascending."""
    if interval_ms := schedule.interval.ToMilliseconds():
        yield from count(after_ms - after_ms % interval_ms + interval_ms, interval_ms)
    start = datetime.fromtimestamp(after_ms // 1_000, _zone(schedule.time_zone))
    for due in CronSim(ALIASES.get(schedule.cron, schedule.cron), start):
        # Around a change of the clocks, cronsim may repeat a time or return one before the start.
        if (due_ms := int(due.timestamp()) * 1_000) > after_ms:
            yield (after_ms := due_ms)


def add_next_times(schedule: task_pb2.Schedule) -> task_pb2.Schedule:
    """Fills in `next_times`; returns the schedule."""
    status = schedule.status
    if not status.paused and not status.stop_reason:
        times = times_after(schedule, status.checked_time.ToMilliseconds())
        for due_ms in islice(times, TIMES_SHOWN):
            status.next_times.add().FromMilliseconds(due_ms)
    return schedule


async def plan_run(schedule: task_pb2.Schedule, now_ms: int) -> command_pb2.RunSchedule:
    """Decides which of the due times up to now get a task."""
    kept = MAX_MADE_UP if schedule.missed_runs == task_pb2.MISSED_RUNS_ALL else 1
    run = command_pb2.RunSchedule(name=schedule.name)
    after_ms = schedule.status.checked_time.ToMilliseconds()
    if interval_ms := schedule.interval.ToMilliseconds():
        run.missed = max(now_ms // interval_ms - after_ms // interval_ms - kept, 0)
        after_ms += run.missed * interval_ms
    due: list[int] = []
    for due_ms in times_after(schedule, after_ms):
        if due_ms > now_ms:
            run.next_ms = due_ms
            break
        due.append(due_ms)
        if len(due) == kept + MAX_STEP:
            run.missed, run.checked_ms, run.next_ms = MAX_STEP, due[MAX_STEP - 1], due[MAX_STEP]
            return run
        if not len(due) % TIMES_PER_TURN:
            await asyncio.sleep(0)
    earliest_ms = now_ms - LATE_MS if schedule.missed_runs == task_pb2.MISSED_RUNS_NONE else 0
    run.due_ms.extend(each for each in due[-kept:] if each >= earliest_ms)
    run.missed += len(due) - len(run.due_ms)
    run.checked_ms = now_ms
    return run
