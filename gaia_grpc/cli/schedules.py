"""`gaia schedules`: tasks that run at intervals or by a cron expression."""

from typing import Annotated

import typer
from gaia.task.v1 import task_pb2

from gaia_grpc.cli.ask import ask, ask_all
from gaia_grpc.cli.durations import duration_text, parse_duration
from gaia_grpc.cli.options import DEFAULT_CLUSTER, ClusterOption, JsonOption, LimitOption
from gaia_grpc.cli.output import (
    ListByDefault,
    print_cut_off,
    print_json,
    print_note,
    print_table,
    time_text,
)
from gaia_grpc.cli.tasks import options as task_options
from gaia_grpc.client._tasks._schedules import missed_runs_of, step_warning

app = typer.Typer(
    help="Create tasks at intervals or by a cron expression.",
    cls=ListByDefault,
    rich_markup_mode=None,
)

NameArgument = Annotated[str, typer.Argument(metavar="NAME")]
COLUMNS = ("NAME", "TYPE", "WHEN", "NEXT (UTC)", "RUNS", "SKIPPED", "LAST TASK", "NOTE")


@app.command("list")
def list_schedules(
    limit: LimitOption = 1_000,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """List the schedules with their next times."""
    request = task_pb2.ListSchedulesRequest()
    found = ask_all(cluster, lambda peer: peer.tasks.ListSchedules, request, "schedules", limit)
    if json_output:
        print_json(found)
        return
    print_table(COLUMNS, map(_cells, found.schedules), "no schedules")
    print_cut_off(found, len(found.schedules), "")


@app.command("put")
def put_schedule(
    name: NameArgument,
    task_type: Annotated[str, typer.Option("--type", help="Type of its tasks.")],
    every: Annotated[str | None, typer.Option("--every", help="Interval, 1s to 366d.")] = None,
    cron: Annotated[str, typer.Option("--cron", help="Times, e.g. '30 2 * * MON-FRI'.")] = "",
    time_zone: Annotated[
        str, typer.Option("--time-zone", help="Time zone of --cron, e.g. Europe/Berlin.")
    ] = "",
    allow_overlap: Annotated[
        bool, typer.Option("--allow-overlap", help="Run even if the last task is unfinished.")
    ] = False,
    missed_runs: Annotated[
        str, typer.Option("--missed-runs", help="Runs to catch up on: `latest`, `all` or `none`.")
    ] = "latest",
    payload: task_options.Payload = "",
    affinity: task_options.Affinity = "",
    priority: task_options.Priority = 0,
    deadline: task_options.Deadline = None,
    max_retries: task_options.Retries = None,
    fair_key: task_options.FairKey = "",
    account: task_options.Account = "",
    student: task_options.Student = None,
    no_student_data: Annotated[
        bool, typer.Option("--no-student-data", help="Declare that its tasks hold no student data.")
    ] = False,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Create or replace a schedule. In a secure cluster, it stops when your token expires."""
    task = task_pb2.NewTask(
        task_type=task_type,
        payload=payload.encode(),
        affinity=affinity,
        priority=priority,
        deadline=parse_duration("--deadline", deadline),
        max_retries=max_retries,
        fair_key=fair_key,
        account=account,
        student_id=task_options.student_id_of(student),
    )
    schedule = task_pb2.Schedule(
        name=name,
        task=task,
        interval=parse_duration("--every", every),
        cron=cron,
        time_zone=time_zone,
        allow_overlap=allow_overlap,
        missed_runs=missed_runs_of(missed_runs),
        no_student_data=no_student_data,
    )
    request = task_pb2.PutScheduleRequest(schedule=schedule)
    _show(ask(cluster, lambda peer: peer.tasks.PutSchedule, request).schedule, json_output)
    if warning := step_warning(cron):
        print_note(f"warning: {warning}")


@app.command("pause")
def pause_schedule(
    name: NameArgument, cluster: ClusterOption = DEFAULT_CLUSTER, json_output: JsonOption = False
) -> None:
    """Pause a schedule. It does not catch up on the runs of the pause."""
    request = task_pb2.SetSchedulePausedRequest(name=name, paused=True)
    _show(ask(cluster, lambda peer: peer.tasks.SetSchedulePaused, request).schedule, json_output)


@app.command("resume")
def resume_schedule(
    name: NameArgument, cluster: ClusterOption = DEFAULT_CLUSTER, json_output: JsonOption = False
) -> None:
    """Let a paused schedule run again, from its next due time."""
    request = task_pb2.SetSchedulePausedRequest(name=name)
    _show(ask(cluster, lambda peer: peer.tasks.SetSchedulePaused, request).schedule, json_output)


@app.command("trigger")
def trigger_schedule(
    name: NameArgument, cluster: ClusterOption = DEFAULT_CLUSTER, json_output: JsonOption = False
) -> None:
    """Create a task now, even if the schedule is paused or its last task is unfinished."""
    request = task_pb2.TriggerScheduleRequest(name=name)
    response = ask(cluster, lambda peer: peer.tasks.TriggerSchedule, request)
    if json_output:
        print_json(response)
    else:
        print(f"{response.task.task_id} enqueued")


@app.command("delete")
def delete_schedule(
    name: NameArgument, cluster: ClusterOption = DEFAULT_CLUSTER, json_output: JsonOption = False
) -> None:
    """Delete a schedule. Its tasks stay."""
    request = task_pb2.DeleteScheduleRequest(name=name)
    response = ask(cluster, lambda peer: peer.tasks.DeleteSchedule, request)
    if json_output:
        print_json(response)
    else:
        print(f"deleted {name}")


def _show(schedule: task_pb2.Schedule, json_output: bool) -> None:
    if json_output:
        print_json(schedule)
    else:
        print_table(COLUMNS, [_cells(schedule)], "")


def _cells(schedule: task_pb2.Schedule) -> tuple[object, ...]:
    status, when = schedule.status, f"every {duration_text(schedule.interval)}"
    if schedule.cron:
        when = f"{schedule.cron} ({schedule.time_zone or 'UTC'})"
    note = f"last skip: {status.last_skip_reason}" if status.last_skip_reason else "-"
    return (
        schedule.name,
        schedule.task.task_type,
        when,
        time_text(status.next_times[0]) if status.next_times else "-",
        status.runs_total,
        status.skipped_total,
        status.last_task_id or "-",
        f"stopped: {status.stop_reason}"
        if status.stop_reason
        else "paused"
        if status.paused
        else note,
    )
