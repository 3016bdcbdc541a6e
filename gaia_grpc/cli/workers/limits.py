"""`gaia limits`: the rates and pauses that AI workers share."""

from typing import Annotated, Any

import typer
from gaia.task.v1 import task_pb2

from gaia_grpc.cli.ask import ask, ask_all
from gaia_grpc.cli.options import DEFAULT_CLUSTER, ClusterOption, JsonOption, LimitOption
from gaia_grpc.cli.output import (
    ListByDefault,
    money_text,
    print_page,
    print_result,
    print_row,
    printable,
)
from gaia_grpc.common.usage_bounds import MOST_LIMITS, MOST_PER_MINUTE, MOST_RUNNING

app = typer.Typer(cls=ListByDefault)

NameArgument = Annotated[str, typer.Argument(metavar="NAME")]
COLUMNS = (
    "LIMIT", "REQUESTS/MIN", "IN/MIN", "OUT/MIN", "RUNNING", "SESSIONS", "TOKENS", "COST", "STATE",
)  # fmt: skip


def _rate(flag: str, text: str) -> Any:
    return typer.Option(flag, min=0, max=MOST_PER_MINUTE, help=text)


@app.command("list")
def list_limits(
    limit: LimitOption = MOST_LIMITS,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """List the limits by name, with their current use. A `-` means unlimited."""
    found = _read(cluster, limit)
    print_page(found, json_output, COLUMNS, map(_cells, found.limits), "no limits")


@app.command("set")
def set_limit(
    name: NameArgument,
    requests: Annotated[int | None, _rate("--requests", "Requests a minute.")] = None,
    input_tokens: Annotated[int | None, _rate("--input-tokens", "Input tokens a minute.")] = None,
    output_tokens: Annotated[
        int | None, _rate("--output-tokens", "Output tokens a minute.")
    ] = None,
    max_running: Annotated[
        int | None,
        typer.Option(
            "--max-running", min=0, max=MOST_RUNNING, help="Maximum number of concurrent tasks."
        ),
    ] = None,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Create or change a limit, and end its pause.

    A value that you omit stays unchanged, and 0 means unlimited.
    """
    known = (each for each in _read(cluster, MOST_LIMITS).limits if each.name == name)
    wanted = next(known, task_pb2.Limit(name=name))
    for field, value in (
        ("requests_per_minute", requests),
        ("input_tokens_per_minute", input_tokens),
        ("output_tokens_per_minute", output_tokens),
        ("max_running", max_running),
    ):
        if value is not None:
            setattr(wanted, field, value)
    request = task_pb2.PutLimitRequest(limit=wanted)
    put = ask(cluster, lambda peer: peer.tasks.PutLimit, request).limit
    print_row(put, json_output, COLUMNS, _cells(put))


@app.command("remove")
def remove_limit(
    name: NameArgument, cluster: ClusterOption = DEFAULT_CLUSTER, json_output: JsonOption = False
) -> None:
    """Remove a limit that no running worker uses."""
    request = task_pb2.DeleteLimitRequest(name=name)
    removed = ask(cluster, lambda peer: peer.tasks.DeleteLimit, request).limit
    print_result(removed, json_output, printable(f"removed the limit {removed.name}"))


def _read(cluster: str, most: int) -> task_pb2.ListLimitsResponse:
    request = task_pb2.ListLimitsRequest()
    return ask_all(cluster, lambda peer: peer.tasks.ListLimits, request, "limits", most)


def _cells(limit: task_pb2.Limit) -> tuple[object, ...]:
    status, used = limit.status, limit.status.usage_total
    return (
        limit.name,
        limit.requests_per_minute or "-",
        limit.input_tokens_per_minute or "-",
        limit.output_tokens_per_minute or "-",
        f"{status.running}/{limit.max_running}" if limit.max_running else status.running,
        status.sessions,
        used.input_tokens + used.output_tokens,
        money_text(used.cost_micros),
        status.explanation,
    )
