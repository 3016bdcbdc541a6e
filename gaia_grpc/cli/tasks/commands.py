"""`gaia tasks`: the task queue."""

import sys
from collections.abc import Sequence
from operator import attrgetter
from typing import Annotated

import typer
from gaia.task.v1 import task_pb2

from gaia_grpc.cli.ask import ask, ask_all
from gaia_grpc.cli.connect import connect
from gaia_grpc.cli.durations import parse_duration
from gaia_grpc.cli.follow import follow
from gaia_grpc.cli.options import (
    DEFAULT_CLUSTER,
    ClusterOption,
    CountOption,
    JsonOption,
    LimitOption,
    TimeoutOption,
    run_async,
)
from gaia_grpc.cli.output import (
    ListByDefault,
    bytes_text,
    enum_word,
    error_line,
    print_cut_off,
    print_json,
    print_note,
    print_table,
    printable,
)
from gaia_grpc.cli.school_option import note_shared
from gaia_grpc.cli.tasks import bulk, options, policies
from gaia_grpc.cli.tasks.dead_letters import list_dead, requeue_tasks
from gaia_grpc.cli.tasks.messages import ask_flow, send_signal
from gaia_grpc.cli.tasks.output import show_output
from gaia_grpc.cli.tasks.view import (
    STATES,
    parse_state,
    print_holds,
    print_steps,
    retries_text,
    show_task,
    state_text,
    usage_text,
)
from gaia_grpc.cli.workers.check import check_tasks
from gaia_grpc.client.task_results import result_of
from gaia_grpc.common.task_parts import MAX_CHILDREN, WAIT_TYPE
from gaia_grpc.errors import ConfigError

app = typer.Typer(
    help="Add, inspect and control tasks in the queue.", cls=ListByDefault, rich_markup_mode=None
)
app.add_typer(policies.app, name="policy")

TaskArgument = Annotated[str, typer.Argument(metavar="TASK_ID")]


@app.command("list")
def list_tasks(
    state: Annotated[str, typer.Option("--state", help=f"Only {STATES} ones.")] = "",
    task_type: Annotated[str, typer.Option("--type", help="Only with this type.")] = "",
    parent: Annotated[str, typer.Option(metavar="TASK_ID", help="Only this task's children.")] = "",
    key: Annotated[
        str | None, typer.Option("--key", help="Only with this idempotency key.")
    ] = None,
    student: bulk.StudentOption = None,
    error_type: bulk.ErrorTypeOption = None,
    older_than: bulk.OlderOption = None,
    newer_than: bulk.NewerOption = None,
    account: bulk.AccountOption = None,
    fair_key: bulk.FairKeyOption = None,
    waits: Annotated[
        bool, typer.Option("--waits", help="Also list the sleeps, signals and messages of flows.")
    ] = False,
    newest_first: Annotated[
        bool, typer.Option("--newest-first", help="Begin with the newest task.")
    ] = False,
    after: Annotated[
        str, typer.Option(metavar="TASK_ID", help="Begin after this task: the next page.")
    ] = "",
    limit: LimitOption = 100,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """List tasks by id.

    Sleeps, signals and messages are listed only with --waits, --key or --type "gaia wait".
    """
    if key == "":  # an unset shell variable would otherwise list all tasks
        raise ConfigError("--key is empty: fill it in, or leave it out")
    shared = bulk.make_filter(
        None, None, error_type, older_than, newer_than, account, fair_key, student
    )
    request = task_pb2.ListTasksRequest(
        **{field.name: value for field, value in shared.ListFields()},
        task_type=task_type,
        state=parse_state(state),
        parent_task_id=parent,
        idempotency_key=key or "",
        newest_first=newest_first,
        after_task_id=after,
    )
    has_hidden = False

    def hide_wait(task: task_pb2.Task) -> bool:
        nonlocal has_hidden
        has_hidden |= (is_wait := task.task_type == WAIT_TYPE)
        return is_wait

    hide = None if waits or task_type or key else hide_wait
    found = ask_all(cluster, lambda peer: peer.tasks.ListTasks, request, "tasks", limit, hide)
    if json_output:
        print_json(found)
    else:
        _print_tasks(found)
    if has_hidden:
        print_note("sleeps, signals and messages are left out: --waits")


def _print_tasks(found: task_pb2.ListTasksResponse) -> None:
    note_shared("this list")
    school = ("SCHOOL",) if any(task.school_id for task in found.tasks) else ()
    columns = ("TASK", "TYPE", "STATE", "PRIORITY", "AFFINITY", "RETRIES", "TOKEN", "CLAIMED BY")
    print_table(
        (*columns, *school),
        (
            (
                task.task_id,
                task.task_type,
                state_text(task),
                task.priority,
                task.affinity,
                retries_text(task, "/"),
                task.claim_token or "-",
                task.claimed_by or "-",
                *([task.school_id or "-"] if school else []),
            )
            for task in found.tasks
        ),
        "no tasks",
    )
    print_holds(found.tasks)
    if found.tasks:
        next_page = f"--after {found.tasks[-1].task_id}"
        print_cut_off(found, len(found.tasks), f", {next_page} or --state, --type")


@app.command("watch")
def watch_tasks(
    task_id: Annotated[str, typer.Option("--task", help="Only this task.")] = "",
    task_type: Annotated[str, typer.Option("--type", help="Only with this type.")] = "",
    affinity: Annotated[str, typer.Option("--affinity", help="Only with this affinity.")] = "",
    state: Annotated[str, typer.Option("--state", help="Only in this state.")] = "",
    count: CountOption = None,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Print all tasks, then each change, until Ctrl-C.

    If a peer fails, the command continues at another one.
    """
    chosen = parse_state(state)
    follow(
        cluster,
        lambda client: client.tasks.watch(
            task_id=task_id, task_type=task_type, affinity=affinity, state=chosen
        ),
        "task",
        (("TASK", 14), ("STATE", 9), ("TYPE", 12), ("RETRIES", 7), ("TOKEN", 6), ("CLAIMED BY", 14),
         ("LAST ERROR", 0)),
        _watched_cells,
        count,
        json_output,
    )  # fmt: skip


@app.command("explain")
def explain_assignment(
    task_id: TaskArgument,
    limit: LimitOption = 100,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Show why each session would or would not get a task.

    The session that fits best comes first.
    """
    request = task_pb2.ExplainAssignmentRequest(task_id=task_id, page_size=min(limit, 1_000))
    found = ask(cluster, lambda peer: peer.tasks.ExplainAssignment, request)
    if json_output:
        print_json(found)
        return
    print(printable(f"{found.task.task_id} is {found.explanation}"), end="\n\n")
    print_table(
        ("AFFINITY", "FREE", "ELIGIBLE", "SESSION", "NAME", "WHY"),
        (
            (
                f"{one.affinity_score:.1f}",
                one.free_capacity,
                "yes" if one.eligible else "no",
                one.session_id,
                one.session_name,
                one.explanation,
            )
            for one in found.explanations
        ),
        "no sessions",
    )
    if found.total_sessions > len(found.explanations):
        shown, total = len(found.explanations), found.total_sessions
        print(f"showing {shown:,} of {total:,} sessions: --limit N", file=sys.stderr)


@app.command("get")
def get_task(
    task_id: TaskArgument,
    steps: Annotated[
        bool,
        typer.Option("--steps", help="Print only each step's value or error, as a line of JSON."),
    ] = False,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Show one task with its waits, finished steps, traceback and history."""
    request = task_pb2.GetTaskRequest(task_id=task_id)
    task = ask(cluster, lambda peer: peer.tasks.GetTask, request).task
    if steps:
        print_steps(task)
        return
    children: Sequence[task_pb2.Task] = ()
    if task.open_child_count and not json_output:
        listing = task_pb2.ListTasksRequest(
            parent_task_id=task_id, state=task_pb2.TASK_STATE_SCHEDULED
        )
        children = ask_all(
            cluster, lambda peer: peer.tasks.ListTasks, listing, "tasks", MAX_CHILDREN
        ).tasks
    show_task(task, json_output, children)


@app.command("enqueue")
def enqueue_task(
    task_type: Annotated[str, typer.Argument(metavar="TYPE")],
    payload: options.Payload = "",
    affinity: options.Affinity = "",
    priority: options.Priority = 0,
    key: Annotated[
        str,
        typer.Option(
            "--key", help="Idempotency key: the same key again returns the existing task."
        ),
    ] = "",
    ensure: Annotated[
        bool,
        typer.Option(
            "--ensure",
            help="Return the key's task, whatever its payload, unless completed or cancelled.",
        ),
    ] = False,
    delay: Annotated[
        str | None, typer.Option("--delay", help="Delay before a worker can claim it, e.g. 10m.")
    ] = None,
    deadline: options.Deadline = None,
    after: Annotated[
        list[str] | None,
        typer.Option(
            "--after", metavar="TASK_ID", help="Run only after this task has completed; repeatable."
        ),
    ] = None,
    max_retries: options.Retries = None,
    fair_key: options.FairKey = "",
    account: options.Account = "",
    student: options.Student = None,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Add one task."""
    request = task_pb2.EnqueueTaskRequest(
        task_type=task_type,
        payload=payload.encode(),
        affinity=affinity,
        priority=priority,
        idempotency_key=key,
        ensure=ensure,
        delay=parse_duration("--delay", delay),
        deadline=parse_duration("--deadline", deadline),
        depends_on=after,
        max_retries=max_retries,
        fair_key=fair_key,
        account=account,
        student_id=options.student_id_of(student),
    )
    if ensure and not key:
        raise ConfigError("--ensure needs --key")
    answer = ask(cluster, lambda peer: peer.tasks.EnqueueTask, request)
    if json_output:
        print_json(answer)
    else:
        print(f"{answer.task.task_id} {'existed already' if answer.existing else 'enqueued'}")


@app.command("cancel")
def cancel_task(
    task_id: Annotated[str | None, typer.Argument(metavar="[TASK_ID]")] = None,
    reason: Annotated[str, typer.Option("--reason", help="The reason, as free text.")] = "",
    task_type: bulk.TypeOption = None,
    error_type: bulk.ErrorTypeOption = None,
    state: bulk.StateOption = None,
    older_than: bulk.OlderOption = None,
    newer_than: bulk.NewerOption = None,
    account: bulk.AccountOption = None,
    fair_key: bulk.FairKeyOption = None,
    student: bulk.StudentOption = None,
    include_children: bulk.ChildrenOption = False,
    dry_run: bulk.DryRunOption = False,
    yes: bulk.YesOption = False,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Cancel a task, or all unfinished tasks that match a filter."""
    tasks = bulk.make_filter(
        task_type, state, error_type, older_than, newer_than, account, fair_key, student
    )
    if task_id is None:
        bulk.run_bulk(
            cluster,
            "cancel",
            tasks,
            dry_run,
            yes,
            json_output,
            reason=reason,
            include_children=include_children,
        )
        return
    if tasks.ListFields() or dry_run:
        raise ConfigError("a filter and --dry-run do not go with a task's id")
    note_shared("the ids of tasks")
    request = task_pb2.CancelTaskRequest(task_id=task_id, reason=reason)
    show_task(ask(cluster, lambda peer: peer.tasks.CancelTask, request).task, json_output)


app.command("signal")(send_signal)
app.command("ask")(ask_flow)


@app.command("wait")
def wait_for_task(
    task_id: TaskArgument,
    timeout: TimeoutOption = 60.0,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Wait for a task and print its result. Exits with 1 if it failed or was cancelled.

    Ctrl-C and --timeout stop the waiting, not the task.
    """

    async def wait() -> task_pb2.Task:
        async with connect(cluster) as client:
            return await client.tasks.wait(task_id, timeout=timeout)

    task = run_async(wait())
    if json_output:
        print_json(task)
    result = result_of(task)
    if not json_output:
        print(bytes_text(result, len(result) * 2))


app.command("check")(check_tasks)
app.command("dead")(list_dead)
app.command("requeue")(requeue_tasks)
app.command("delete")(bulk.delete_tasks)
app.command("output")(show_output)
app.command("pause")(policies.pause_type)
app.command("resume")(policies.resume_type)


@app.command("stats")
def queue_stats(cluster: ClusterOption = DEFAULT_CLUSTER, json_output: JsonOption = False) -> None:
    """Count tasks by state and by type, and show the paused types."""
    request = task_pb2.GetQueueStatsRequest(by_type=True)
    stats = ask(cluster, lambda peer: peer.tasks.GetQueueStats, request)
    if json_output:
        print_json(stats)
        return
    note_shared("these counts")
    rows = {field.name: getattr(stats, field.name) for field in stats.DESCRIPTOR.fields}
    del rows["types"], rows["pauses"], rows["evictions"]
    rows |= {f"evicted_{each.kind}_total": each.total for each in stats.evictions if each.total}
    rows["usage_total"] = usage_text(stats.usage_total)
    print_table(("COUNT", "VALUE"), rows.items(), "")
    if stats.types:
        states = ("pending", "scheduled", "blocked", "claimed", "completed", "failed", "cancelled")
        by_type = map(attrgetter("task_type", *states), stats.types)
        print()
        print_table(("TYPE", *map(str.upper, states)), by_type, "")
    for each in stats.types:
        if each.held:
            which = f"{each.held:,} of {printable(each.task_type)}"
            print(f"held: {which}; see `gaia tasks explain {each.held_task_id}`")
    for pause in stats.pauses:
        policies.show_pause(pause)


def _watched_cells(task: task_pb2.Task) -> tuple[object, ...]:
    retained = task.state != task_pb2.TASK_STATE_UNSPECIFIED
    return (
        task.task_id,
        enum_word(task_pb2.TaskState.Name, task.state, "TASK_STATE") if retained else "purged",
        task.task_type,
        retries_text(task, "/"),
        task.claim_token or "-",
        task.claimed_by or "-",
        error_line(task.last_error),
    )
