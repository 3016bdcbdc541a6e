"""Cancels, requeues and deletes tasks by a filter: counts them, asks, and shows the progress.

A step changes 50 tasks, so that other writes stay fast. The undoing of a cancel requeues its tasks
and the dependents that failed with them, in any school. Its id is valid only in its cell: after a
school has moved, it needs the old cell's `--cluster` and no school.

A deletion also erases from the disks the tasks that have already expired, even if nothing matches
its filter.
"""

import asyncio
import os
import shlex
import sys
from typing import Annotated

import typer
from gaia.task.v1 import task_pb2
lazy from rich.console import Console
lazy from rich.progress import MofNCompleteColumn, Progress

from gaia_grpc.cli.ask import ask
from gaia_grpc.cli.compaction import erase_expired_tasks, erase_tasks
from gaia_grpc.cli.connect import connect
from gaia_grpc.cli.durations import parse_duration
from gaia_grpc.cli.options import DEFAULT_CLUSTER, ClusterOption, JsonOption, run_async
from gaia_grpc.cli.output import counted, print_json, print_note, printable
from gaia_grpc.cli.school_option import SCHOOL
from gaia_grpc.cli.tasks.view import parse_state, state_text
from gaia_grpc.client._tasks._bulk import update_all
from gaia_grpc.common.credentials import VARIABLE
from gaia_grpc.errors import ConfigError, GaiaError

COUNT_TIMEOUT_S = 60.0
DONE = {"cancel": "cancelled", "requeue": "requeued", "delete": "deleted"}

TypeOption = Annotated[str | None, typer.Option("--type", help="Only tasks of this type.")]
StateOption = Annotated[str | None, typer.Option("--state", help="Only tasks in this state.")]
ErrorTypeOption = Annotated[
    str | None, typer.Option("--error-type", help="Only tasks whose last error has this type.")
]
OlderOption = Annotated[
    str | None, typer.Option("--older-than", help="Only tasks created longer ago, e.g. 2h.")
]
NewerOption = Annotated[
    str | None, typer.Option("--newer-than", help="Only tasks created within this time.")
]
AccountOption = Annotated[str | None, typer.Option("--account", help="Only tasks of this account.")]
FairKeyOption = Annotated[str | None, typer.Option("--fair-key", help="Only this fair key.")]
StudentOption = Annotated[
    str | None, typer.Option("--student", help="Only tasks that name this student.")
]
DryRunOption = Annotated[bool, typer.Option("--dry-run", help="Only show what would happen.")]
ChildrenOption = Annotated[
    bool,
    typer.Option(
        "--include-children", help="Also children whose outcome a flow needs or has used."
    ),
]
YesOption = Annotated[bool, typer.Option("--yes", help="Do not ask before acting on a filter.")]


def make_filter(
    task_type: str | None,
    state: str | None,
    error_type: str | None,
    older_than: str | None,
    newer_than: str | None,
    account: str | None,
    fair_key: str | None,
    student: str | None = None,
    task_id: str | None = None,
    cancel_id: int | None = None,
) -> task_pb2.TaskFilter:
    # An unset shell variable would otherwise widen the filter.
    if "" in (task_type, state, error_type, account, fair_key, student, task_id):
        raise ConfigError("a value of the filter is empty: fill it in, or leave its option out")
    return task_pb2.TaskFilter(
        task_type=task_type or "",
        state=parse_state(state or ""),
        error_type=error_type or "",
        older_than=parse_duration("--older-than", older_than),
        newer_than=parse_duration("--newer-than", newer_than),
        account=account or "",
        fair_key=fair_key or "",
        student_id=student or "",
        task_id=task_id or "",
        cancel_id=cancel_id or 0,
    )


def run_bulk(
    cluster: str,
    verb: str,
    tasks: task_pb2.TaskFilter,
    dry_run: bool,
    yes: bool,
    json_output: bool,
    *,
    reason: str = "",
    from_start: bool = False,
    include_children: bool = False,
) -> task_pb2.BulkUpdateTasksResponse:
    """Acts only on the tasks that existed when they were counted. Returns the sums."""
    if not tasks.ListFields():
        raise ConfigError("name a task, or give a filter such as --type or --older-than")
    action = task_pb2.BulkAction.Value(f"BULK_ACTION_{verb.upper()}")
    request = task_pb2.BulkUpdateTasksRequest(
        action=action,
        filter=tasks,
        reason=reason,
        from_start=from_start,
        include_children=include_children,
        dry_run=True,
    )
    done = ask(cluster, lambda peer: peer.tasks.BulkUpdateTasks, request, COUNT_TIMEOUT_S)
    if verb == "delete" and not (dry_run or done.count):
        erase_expired_tasks(cluster)
    if tasks.task_id and not done.count:
        raise ConfigError(f"{tasks.task_id} is unfinished or unknown, or the options exclude it")
    matching = _effect(done, verb, "end")
    if not dry_run and done.count:
        if not yes and not sys.stdin.isatty():
            raise ConfigError(f"this would {verb} {matching}: add --yes")
        if not yes and not typer.confirm(f"{verb.capitalize()} {matching}?", err=True):
            raise typer.Exit(1)
        request.dry_run, request.page_token = False, done.next_page_token
        done = run_async(_update(cluster, request, verb, done.count))
    if json_output:
        print_json(done)
    elif dry_run:
        print(f"would {verb} {matching}")
        _show_examples(done)
    else:
        print(f"{DONE[verb]} {_effect(done, verb, 'ended')}")
        if done.cancel_id:
            print(_undo_advice(cluster, done.cancel_id, done.count + done.dependents))
    if done.skipped_children:
        note_skipped_children(done.skipped_children, verb, dry_run=dry_run)
    elif not done.count and verb == "delete":
        print_note("only finished tasks can be deleted: cancel unfinished ones first")
    if done.skipped:
        skipped = f"{'would skip' if dry_run else 'skipped'} {counted(done.skipped, 'task')}"
        print_note(f"{skipped}: requeue their dependencies first")
        if not dry_run:
            raise typer.Exit(1)
    return done


def note_skipped_children(count: int, verb: str, *, dry_run: bool = False) -> None:
    skipped = f"{'would skip' if dry_run else 'skipped'} {counted(count, 'child task')}"
    if verb == "requeue":
        print_note(f"{skipped} whose flow has continued; --include-children overrides this")
    else:
        advice = f"{verb} the flow, or add --include-children"
        advice += " (which spares sleeps, signals and messages)" if verb == "delete" else ""
        print_note(f"{skipped} that a flow needs: {advice}")


def _effect(done: task_pb2.BulkUpdateTasksResponse, verb: str, end: str) -> str:
    others = counted(done.dependents, "child task")
    if verb == "cancel":
        others = f"{end} {counted(done.dependents, 'dependent or child task')}"
    return counted(done.count, "task") + (f" and {others}" if done.dependents else "")


def _show_examples(done: task_pb2.BulkUpdateTasksResponse) -> None:
    for task in done.examples:
        words = (task.task_id, task.task_type, state_text(task), task.school_id)
        print(printable("  " + "  ".join(filter(None, words))))
    if 0 < len(done.examples) < done.count:
        print(f"  and {done.count - len(done.examples):,} more")


def _undo_advice(cluster: str, cancel_id: int, count: int) -> str:
    options = "--cancel-id", str(cancel_id), "--expect", str(count)
    return f"to undo: {requeue_command(cluster, *options)}"


def requeue_command(cluster: str, *options: str) -> str:
    """Returns a command that reaches the same cell and school as the running one."""
    words = ["gaia", "tasks", "requeue", *options]
    if cluster != os.environ.get("GAIA_CLUSTER", DEFAULT_CLUSTER):
        words += ["--cluster", cluster]
    if credentials := os.environ.get(VARIABLE):
        words += ["--credentials", credentials]
    if school := SCHOOL.get():
        words += ["--school", school]
    return shlex.join(words)


async def _update(
    cluster: str, request: task_pb2.BulkUpdateTasksRequest, verb: str, total: int
) -> task_pb2.BulkUpdateTasksResponse:
    columns = (*Progress.get_default_columns(), MofNCompleteColumn())
    hidden = not sys.stderr.isatty()
    with Progress(*columns, console=Console(stderr=True), transient=True, disable=hidden) as bar:
        line = bar.add_task(verb, total=total)
        cancel_id = 0

        def advance(step: task_pb2.BulkUpdateTasksResponse) -> None:
            nonlocal cancel_id
            cancel_id = step.cancel_id
            bar.advance(line, step.count)

        try:
            async with connect(cluster) as client:
                return await update_all(client.connection, request, advance)
        except GaiaError, asyncio.CancelledError:
            print_note(f"stopped after {bar.tasks[0].completed:,.0f} of {total:,}; run it again")
            if cancel_id:
                print_note(_undo_advice(cluster, cancel_id, int(bar.tasks[0].completed)))
            raise


def delete_tasks(
    task_id: Annotated[str | None, typer.Argument(metavar="[TASK_ID]")] = None,
    task_type: TypeOption = None,
    state: StateOption = None,
    error_type: ErrorTypeOption = None,
    older_than: OlderOption = None,
    newer_than: NewerOption = None,
    account: AccountOption = None,
    fair_key: FairKeyOption = None,
    student: StudentOption = None,
    include_children: ChildrenOption = False,
    dry_run: DryRunOption = False,
    yes: YesOption = False,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Delete finished tasks, and erase their payloads, results and output from the disks."""
    tasks = make_filter(
        task_type, state, error_type, older_than, newer_than, account, fair_key, student, task_id
    )
    done = run_bulk(
        cluster, "delete", tasks, dry_run, yes, json_output, include_children=include_children
    )
    if done.applied_index:
        erase_tasks(cluster, done.applied_index)
