"""`gaia tasks dead` lists tasks that failed permanently; `gaia tasks requeue` tries them again.

A cause is the task type, and the error's type and first line without ids, numbers and URLs.
"""

import asyncio
from collections.abc import AsyncIterator, Sequence
from dataclasses import dataclass
from typing import Annotated

import typer
from gaia.task.v1 import task_pb2

from gaia_grpc.cli.ask import ask
from gaia_grpc.cli.connect import connect
from gaia_grpc.cli.options import DEFAULT_CLUSTER, ClusterOption, JsonOption, LimitOption, run_async
from gaia_grpc.cli.output import (
    LOG_TIME,
    counted,
    error_line,
    print_json,
    print_note,
    print_plain_json,
    print_table,
    time_text,
)
from gaia_grpc.cli.school_option import SCHOOL, note_shared
from gaia_grpc.cli.tasks import bulk
from gaia_grpc.cli.tasks.view import show_task
from gaia_grpc.client import Client
from gaia_grpc.common.failure_causes import ID_DIGITS, FailureGroup, cause_of, group_failures
from gaia_grpc.common.left_failed import MAX_READ, find_left_failed
from gaia_grpc.common.requeues import independent_groups
from gaia_grpc.errors import ConfigError, DomainError

CAUSES_BELOW_TASKS = 20
CAUSES_IN_HINT = 5
CauseOption = Annotated[
    str | None,
    typer.Option(
        "--cause", metavar="ID", help="Only dead letters with this cause; see `gaia tasks dead`."
    ),
]
RequeueCauseOption = Annotated[
    str | None,
    typer.Option(
        "--cause",
        metavar="ID",
        help="All dead letters with this cause, at once. `gaia tasks dead --cause` previews them.",
    ),
]
ByCauseOption = Annotated[
    bool, typer.Option("--by-cause", help="List only the causes, without the tasks.")
]


@dataclass(frozen=True, slots=True)
class _Selection:
    """The dead letters that a command covers. An empty field matches all."""

    task_type: str
    error_type: str
    cause: str

    async def tasks(self, client: Client) -> AsyncIterator[task_pb2.Task]:
        failed = client.tasks.list(state=task_pb2.TASK_STATE_FAILED, task_type=self.task_type)
        async for task in failed:
            has_cause = not self.cause or cause_of(task).has_id(self.cause)
            if _is_own(task) and has_cause and self.error_type in ("", task.last_error_type):
                yield task


def _is_own(task: task_pb2.Task) -> bool:
    return SCHOOL.get() in (None, task.school_id or task.account)


def _parse_cause(cause: str | None) -> str:
    """An empty value, as from an unset shell variable, must not select all causes."""
    if cause is not None and (len(cause) != ID_DIGITS or cause.strip("0123456789abcdef")):
        raise ConfigError(f"--cause: {cause!r} is not an id from the column CAUSE of `tasks dead`")
    return cause or ""


def list_dead(
    task_type: bulk.TypeOption = None,
    error_type: bulk.ErrorTypeOption = None,
    cause: CauseOption = None,
    by_cause: ByCauseOption = False,
    limit: LimitOption = 100,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """List dead letters, the tasks that failed permanently, and count them all by cause.

    `gaia tasks get ID` shows the history of one. `gaia tasks requeue --cause ID` tries those of one
    cause again, and `gaia tasks requeue --failed` all.
    """
    selection = _Selection(task_type or "", error_type or "", _parse_cause(cause))
    if by_cause:
        _show_causes(run_async(_find_causes(cluster, selection)), limit, json_output)
        return
    dead = run_async(_find_dead_letters(cluster, selection, limit + 1))
    if json_output:
        print_json(task_pb2.ListTasksResponse(tasks=dead[:limit]))
        return
    _show_tasks(dead[:limit])
    if len(dead) > limit:
        print_note(f"showing {limit:,}, more exist: --limit N or --type, --error-type, --cause")
    if len(dead) > 1:
        print()
        _show_causes(run_async(_find_causes(cluster, selection)), CAUSES_BELOW_TASKS, False)


def _show_causes(groups: Sequence[FailureGroup], limit: int, json_output: bool) -> None:
    shown, others = groups[:limit], groups[limit:]
    other_tasks = sum(each.count for each in others)
    if json_output:
        remainder = {"causes": len(others), "count": other_tasks}
        print_plain_json({"causes": [each.fields() for each in shown], "others": remainder})
        return
    print_table(("CAUSE", "TASKS", "TYPE", "ERROR"), map(_cause_row, shown), "no dead letters")
    if others:
        more = f"{counted(other_tasks, 'task')} with {counted(len(others), 'other cause')}"
        print(f"and {more}: --by-cause --limit N")


def _cause_row(group: FailureGroup) -> tuple[str | int, ...]:
    cause = group.cause
    example = "" if group.is_uniform else f" (for example: {cause.example})"
    return cause.cause_id, group.count, cause.task_type, (group.error or "-") + example


def _show_tasks(shown: Sequence[task_pb2.Task]) -> None:
    print_table(
        ("TASK", "TYPE", "ERROR TYPE", "FAILURES", f"SINCE ({LOG_TIME}, UTC)", "LAST ERROR"),
        (
            (
                task.task_id,
                task.task_type,
                task.last_error_type or "-",
                task.retry_count,
                time_text(task.update_time),
                error_line(task.last_error) or "-",
            )
            for task in shown
        ),
        "no dead letters",
    )


FailedOption = Annotated[
    bool,
    typer.Option(
        "--failed",
        help="All dead letters that match --type and --error-type. Does not ask first.",
    ),
]
DependentsOption = Annotated[
    bool,
    typer.Option(
        "--with-dependents",
        help="Also requeue the tasks that failed because they depend on these.",
    ),
]
FromStartOption = Annotated[
    bool,
    typer.Option(
        "--from-start", help="Discard checkpoints, steps, children, signals and earlier messages."
    ),
]
DiscardOption = Annotated[
    bool, typer.Option("--discard-messages", help="With --from-start and ids: unread ones too.")
]
CancelIdOption = Annotated[
    int | None,
    typer.Option(
        "--cancel-id",
        min=1,
        max=(1 << 63) - 1,
        metavar="ID",
        help="Undo the bulk cancel that printed this id.",
    ),
]
ExpectOption = Annotated[
    int,
    typer.Option(
        "--expect", min=0, show_default=False, help="Exit with 1 if a filter finds fewer tasks."
    ),
]
IdsArgument = Annotated[
    list[str] | None, typer.Argument(metavar="TASK_ID", help="The tasks to requeue.")
]


def requeue_tasks(
    task_ids: IdsArgument = None,
    failed: FailedOption = False,
    task_type: bulk.TypeOption = None,
    error_type: bulk.ErrorTypeOption = None,
    cause: RequeueCauseOption = None,
    with_dependents: DependentsOption = False,
    from_start: FromStartOption = False,
    discard_messages: DiscardOption = False,
    state: bulk.StateOption = None,
    older_than: bulk.OlderOption = None,
    newer_than: bulk.NewerOption = None,
    account: bulk.AccountOption = None,
    fair_key: bulk.FairKeyOption = None,
    cancel_id: CancelIdOption = None,
    expect: ExpectOption = 0,
    include_children: bulk.ChildrenOption = False,
    dry_run: bulk.DryRunOption = False,
    yes: bulk.YesOption = False,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Put failed or cancelled tasks back in the queue: by id, or all that match a filter.

    If a task can't be requeued, the command says why, continues with the others and exits with 1.
    """
    selection = _Selection(task_type or "", error_type or "", _parse_cause(cause))
    only_in_bulk = state or older_than or newer_than or account or fair_key or cancel_id or expect
    if cause and (task_ids or only_in_bulk or dry_run):
        raise ConfigError("--cause takes no ids, other filters or --dry-run: see `gaia tasks dead`")
    if discard_messages and not (from_start and task_ids):
        raise ConfigError("--discard-messages needs --from-start and ids of tasks")
    failed = failed or bool(cause)
    if failed and dry_run and not (task_ids or with_dependents):
        failed, state = False, state or "failed"
    tasks = bulk.make_filter(
        task_type, state, error_type, older_than, newer_than, account, fair_key, cancel_id=cancel_id
    )
    if not (task_ids or failed or with_dependents):
        done = bulk.run_bulk(
            cluster, "requeue", tasks, dry_run, yes, json_output,
            from_start=from_start, include_children=include_children,
        )  # fmt: skip
        _check_expected(done.count + done.skipped + done.skipped_children, expect)
        return
    _check_one_selection(task_ids, failed)
    if task_ids and (tasks.ListFields() or expect or dry_run):
        raise ConfigError("a filter and --dry-run do not go with ids of tasks")
    if only_in_bulk or dry_run:
        raise ConfigError("for these options, write --state failed instead of --failed")
    request = task_pb2.RequeueTaskRequest(include_dependents=with_dependents, from_start=from_start)
    request.discard_messages = discard_messages
    if named := task_ids or []:
        note_shared("the ids of tasks")
    if len(named) == 1:
        _requeue_one(cluster, named[0], request, json_output)
    elif run_async(_requeue(cluster, named, selection, request, json_output, include_children)):
        raise typer.Exit(1)


def _check_one_selection(task_ids: list[str] | None, failed: bool) -> None:
    if not (task_ids or failed):
        raise ConfigError(
            "--with-dependents goes with ids or --failed; --cancel-id covers dependents by itself"
        )
    if task_ids and failed:
        raise ConfigError("name the tasks, or all dead letters with --failed (not both)")


def _requeue_one(
    cluster: str, task_id: str, request: task_pb2.RequeueTaskRequest, json_output: bool
) -> None:
    request.task_id = task_id
    answer = ask(cluster, lambda peer: peer.tasks.RequeueTask, request)
    show_task(answer.task, json_output)
    if answer.requeued_dependents and not json_output:
        print(f"\nand {counted(answer.requeued_dependents, 'task')} that failed because it did")
    if answer.requeued_children and not json_output:
        print(f"\nand {counted(answer.requeued_children, 'child task')} that failed it")


def _check_expected(found: int, expected: int) -> None:
    if found < expected:
        print_note(
            f"found only {found:,} of {counted(expected, 'task')}: the others were requeued or "
            "deleted, have expired, or were evicted from a full queue (see `gaia doctor`)"
        )
        raise typer.Exit(1)


async def _find_dead_letters(cluster: str, selection: _Selection, most: int) -> list[task_pb2.Task]:
    found: list[task_pb2.Task] = []
    async with connect(cluster) as client:
        async for task in selection.tasks(client):
            found.append(task)
            if len(found) == most:
                break
    return found


async def _find_causes(cluster: str, selection: _Selection) -> list[FailureGroup]:
    async with connect(cluster) as client:
        return await group_failures(selection.tasks(client))


async def _requeue(
    cluster: str,
    named: Sequence[str],
    selection: _Selection,
    request: task_pb2.RequeueTaskRequest,
    json_output: bool,
    include_children: bool,
) -> int:
    """Requeues the named tasks, or all dead letters that fit; returns how many were refused.

    It sends one group after the other, so that Ctrl-C leaves the other tasks unchanged.
    """
    requeued: list[task_pb2.Task] = []
    refused: dict[str, str] = {}
    dependents = 0
    async with connect(cluster) as client:
        dead = [] if named else [each async for each in selection.tasks(client)]
        if selection.cause and not dead and not json_output:
            print_note("no dead letter has this cause; list causes: gaia tasks dead --by-cause")
            return 0
        # A flow that starts again discards its children, so they must not run.
        restarted = {each.task_id for each in dead if request.from_start}
        dead = [each for each in dead if each.parent_task_id not in restarted]
        chosen = [each for each in dead if include_children or not each.outcome_used]
        task_ids = named or [each.task_id for each in chosen]
        parents = {each.task_id: each.parent_task_id for each in dead if not each.outcome_used}
        with_children: set[str] = set()
        # Nothing is known about named tasks, so each may depend on the one before.
        for group in ([each] for each in named) if named else independent_groups(chosen):
            with_children.update([each for each in group if parents.get(each) in with_children])
            rest = [each for each in group if named or each not in with_children]
            for task_id, answer in zip(rest, await _send(client, rest, request), strict=True):
                if isinstance(answer, DomainError):
                    refused[task_id] = answer.message
                    continue
                requeued.append(answer.task)
                dependents += answer.requeued_dependents
                if answer.requeued_children:
                    with_children.add(task_id)
        newest = client.tasks.list(state=task_pb2.TASK_STATE_FAILED, newest_first=True)
        left = await find_left_failed(requeued, newest, _is_own)
    succeeded = with_children | {each.task_id for each in requeued}
    done = [each for each in dict.fromkeys(task_ids) if each in succeeded]
    if len(chosen) < len(dead):
        bulk.note_skipped_children(len(dead) - len(chosen), "requeue")
    if json_output:
        print_plain_json({"requeued": done, "dependents": dependents, "refused": refused})
    else:
        for message in refused.values():
            print_note(f"refused: {message}")
        with_them = f" and {counted(dependents, 'dependent')}" if dependents else ""
        print(f"requeued {len(done):,} of {counted(len(task_ids), 'task')}{with_them}")
    _note_left_failed(cluster, left)
    return len(refused)


async def _send(
    client: Client, task_ids: Sequence[str], options: task_pb2.RequeueTaskRequest
) -> list[task_pb2.RequeueTaskResponse | DomainError]:
    """Begins all writes in one turn of the loop, so that the client sends them in this order."""

    async def requeue(task_id: str) -> task_pb2.RequeueTaskResponse | DomainError:
        try:
            return await client.tasks.requeue(
                task_id,
                include_dependents=options.include_dependents,
                from_start=options.from_start,
                discard_messages=options.discard_messages,
            )
        except DomainError as error:
            return error

    return await asyncio.gather(*map(requeue, task_ids))


def _note_left_failed(cluster: str, groups: Sequence[FailureGroup]) -> None:
    if not groups:
        return
    count = sum(each.count for each in groups)
    print_note(
        f"flows or dependents of these tasks that are still failed, among about {MAX_READ:,} of "
        f"the newest dead letters: {count:,}; to requeue:"
    )
    for each in groups[:CAUSES_IN_HINT]:
        command = bulk.requeue_command(cluster, "--with-dependents", "--cause", each.cause.cause_id)
        print_note(f"  {command}  # {each.count:,} of the type {each.cause.task_type}")
    if others := groups[CAUSES_IN_HINT:]:
        print_note(f"  and {counted(len(others), 'other cause')}: see `gaia tasks dead --by-cause`")
