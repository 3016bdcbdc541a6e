"""`gaia tasks policy`, `pause` and `resume`: retries, retention and the pause of a task type."""

import sys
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
    printable,
)
from gaia_grpc.cli.school_option import note_shared
from gaia_grpc.cli.tasks.view import pause_text

app = typer.Typer(
    help="Manage the retry policies of task types.", cls=ListByDefault, rich_markup_mode=None
)

TypeArgument = Annotated[str, typer.Argument(metavar="TYPE")]
COLUMNS = (
    "TYPE", "RETRIES", "RETRY BASE", "LONGEST", "JITTER", "CLAIM TIMEOUT", "RETENTION",
    "FINAL ERRORS", "STUDENT DATA",
)  # fmt: skip


@app.command("list")
def list_policies(
    limit: LimitOption = 1_000,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """List the policies by task type. A `-` means that the cluster's task setting applies."""
    request = task_pb2.ListTaskPoliciesRequest()
    found = ask_all(cluster, lambda peer: peer.tasks.ListTaskPolicies, request, "policies", limit)
    if json_output:
        print_json(found)
        return
    print_table(COLUMNS, map(_cells, found.policies), "no policies: the task settings apply")
    for policy in found.policies:
        if policy.HasField("pause"):
            show_pause(policy.pause)
    print_cut_off(found, len(found.policies), "")


@app.command("put")
def put_policy(
    task_type: TypeArgument,
    max_retries: Annotated[
        int | None,
        typer.Option("--max-retries", help="Number of retries for tasks that don't specify one."),
    ] = None,
    retry_base: Annotated[
        str | None, typer.Option("--retry-base", help="Wait before the first retry, e.g. 2s.")
    ] = None,
    retry_max_delay: Annotated[
        str | None, typer.Option("--retry-max-delay", help="Longest wait before a retry.")
    ] = None,
    retry_jitter: Annotated[
        float | None,
        typer.Option(
            "--retry-jitter", help="Shorten each wait by a random fraction of up to this, e.g. 0.2."
        ),
    ] = None,
    claim_timeout: Annotated[
        str | None,
        typer.Option("--claim-timeout", help="A claim expires if it is not renewed for this long."),
    ] = None,
    retention: Annotated[
        str | None, typer.Option("--retention", help="How long finished tasks are kept.")
    ] = None,
    final_error: Annotated[
        list[str] | None,
        typer.Option(
            "--final-error", metavar="ERROR_TYPE", help="Do not retry this error; repeatable."
        ),
    ] = None,
    no_student_data: Annotated[
        bool,
        typer.Option(
            "--no-student-data",
            help="Declare that its tasks hold no data of a student unless they name one.",
        ),
    ] = False,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Create or replace the policy of a type.

    For options that are missing, the task settings apply (task.max_retries, task.retry_base, ...).
    Only --no-student-data without another option keeps the rest of the policy.
    """
    policy = task_pb2.TaskPolicy(
        task_type=task_type,
        max_retries=max_retries,
        retry_base=parse_duration("--retry-base", retry_base),
        retry_max_delay=parse_duration("--retry-max-delay", retry_max_delay),
        retry_jitter=retry_jitter,
        claim_timeout=parse_duration("--claim-timeout", claim_timeout),
        retention=parse_duration("--retention", retention),
        final_error_types=final_error,
        no_student_data=no_student_data,
    )
    if policy == task_pb2.TaskPolicy(task_type=task_type, no_student_data=True):
        policy.MergeFrom(_stored_policy(cluster, task_type))
    request = task_pb2.PutTaskPolicyRequest(policy=policy)
    put = ask(cluster, lambda peer: peer.tasks.PutTaskPolicy, request).policy
    if json_output:
        print_json(put)
    else:
        print_table(COLUMNS, [_cells(put)], "")


def _stored_policy(cluster: str, task_type: str) -> task_pb2.TaskPolicy:
    """Returns an empty policy if the type has none."""
    request = task_pb2.ListTaskPoliciesRequest()
    found = ask_all(
        cluster, lambda peer: peer.tasks.ListTaskPolicies, request, "policies", sys.maxsize
    )
    stored = (each for each in found.policies if each.task_type == task_type)
    policy = next(stored, task_pb2.TaskPolicy())
    policy.ClearField("pause")  # only responses have it
    return policy


@app.command("delete")
def delete_policy(
    task_type: TypeArgument,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Delete the policy of a type; the task settings apply again."""
    request = task_pb2.DeleteTaskPolicyRequest(task_type=task_type)
    deleted = ask(cluster, lambda peer: peer.tasks.DeleteTaskPolicy, request).policy
    if json_output:
        print_json(deleted)
    else:
        print(f"the task settings apply to {deleted.task_type} again")


def pause_type(
    task_type: TypeArgument,
    reason: Annotated[str, typer.Option("--reason", help="Why, for whoever finds the pause.")],
    length: Annotated[
        str | None, typer.Option("--for", help="Resume by itself after this time, e.g. 2h.")
    ] = None,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Pause a type of tasks. Running tasks finish, and all others wait."""
    request = task_pb2.PauseTaskTypeRequest(
        task_type=task_type, reason=reason, duration=parse_duration("--for", length)
    )
    pause = ask(cluster, lambda peer: peer.tasks.PauseTaskType, request).pause
    (print_json if json_output else show_pause)(pause)
    _warn_of_other_schools(pause)
    by_type = task_pb2.GetQueueStatsRequest(by_type=True)
    types = ask(cluster, lambda peer: peer.tasks.GetQueueStats, by_type).types
    if all(each.task_type != task_type for each in types):
        print_note("no task of this type was found: `gaia tasks stats` lists the types")


def resume_type(
    task_type: TypeArgument,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """End the pause of a type."""
    request = task_pb2.ResumeTaskTypeRequest(task_type=task_type)
    pause = ask(cluster, lambda peer: peer.tasks.ResumeTaskType, request).pause
    if json_output:
        print_json(pause)
    else:
        school = f" for {pause.school_id}" if pause.school_id else ""
        print(printable(f"{pause.task_type} is resumed{school}"))
    _warn_of_other_schools(pause)


def _warn_of_other_schools(pause: task_pb2.TaskTypePause) -> None:
    if not pause.school_id:
        note_shared("a pause without a school")


def show_pause(pause: task_pb2.TaskTypePause) -> None:
    print(printable(f"{pause.task_type} is {pause_text(pause)}"))


def _cells(policy: task_pb2.TaskPolicy) -> tuple[object, ...]:
    def shown(name: str) -> str:
        return duration_text(getattr(policy, name)) if policy.HasField(name) else "-"  # type: ignore[arg-type]  # the names of fields below

    return (
        policy.task_type,
        policy.max_retries if policy.HasField("max_retries") else "-",
        shown("retry_base"),
        shown("retry_max_delay"),
        f"{policy.retry_jitter:g}" if policy.HasField("retry_jitter") else "-",
        shown("claim_timeout"),
        shown("retention"),
        " ".join(policy.final_error_types) or "-",
        "none" if policy.no_student_data else "-",
    )
