"""`gaia metrics`: current and past metrics of students."""

from collections.abc import Iterable
from typing import Annotated

import typer
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.cli.ask import ask, ask_all
from gaia_grpc.cli.connect import connect
from gaia_grpc.cli.options import (
    DEFAULT_CLUSTER,
    ClusterOption,
    JsonOption,
    LimitOption,
    TimelineOption,
    run_async,
)
from gaia_grpc.cli.output import (
    ListByDefault,
    moment_text,
    print_cut_off,
    print_json,
    print_table,
)

app = typer.Typer(cls=ListByDefault)

ClassroomArgument = Annotated[str, typer.Argument(metavar="CLASSROOM_ID")]
FIGURES = ("METRIC", "COUNT", "SUM", "MEAN", "MIN", "MAX", "P50", "P95")
StudentArgument = Annotated[str, typer.Argument(metavar="STUDENT_ID")]
AppArgument = Annotated[str, typer.Argument(metavar="APP_NAME")]


@app.command("list")
def list_aggregates(
    classroom_id: ClassroomArgument,
    timeline: TimelineOption = "",
    limit: LimitOption = 1_000,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Show the last 5 minutes of a classroom."""
    request = metrics_pb2.ListAggregatesRequest(classroom_id=classroom_id, timeline_id=timeline)
    found = ask_all(cluster, lambda peer: peer.metrics.ListAggregates, request, "aggregates", limit)
    if json_output:
        print_json(found)
    else:
        _print_aggregates(
            found.aggregates, f"no metrics of classroom {classroom_id} in the last 5 minutes"
        )
        print_cut_off(found, len(found.aggregates), "")


@app.command("get")
def get_aggregate(
    student_id: StudentArgument,
    app_name: AppArgument,
    timeline: TimelineOption = "",
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Show the last 5 minutes of one student in one app."""
    request = metrics_pb2.GetAggregateRequest(
        student_id=student_id, app_name=app_name, timeline_id=timeline
    )
    found = ask(cluster, lambda peer: peer.metrics.GetAggregate, request)
    if json_output:
        print_json(found)
    else:
        _print_aggregates([found.aggregate], "no metrics in the last 5 minutes")


@app.command("history")
def get_history(
    student_id: StudentArgument,
    app_name: AppArgument,
    timeline: TimelineOption = "",
    limit: LimitOption = 1_000,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Show the past 5-minute windows of one student in one app, oldest first.

    A window is listed when it has ended. REVISION counts the batches that added late metrics.
    """
    request = metrics_pb2.GetHistoryRequest(
        student_id=student_id, app_name=app_name, timeline_id=timeline
    )
    found = ask_all(cluster, lambda peer: peer.metrics.GetHistory, request, "windows", limit)
    if json_output:
        print_json(found)
        return
    _print_figures(
        ("END (log time, UTC)", "REVISION"),
        (
            ((moment_text(window.aggregate.window_end_ms), window.revision), metric)
            for window in found.windows
            for metric in window.aggregate.metrics
        ),
        f"no past windows of {student_id} in {app_name}",
    )
    print_cut_off(found, len(found.windows), "")


@app.command("watch")
def watch_classroom(
    classroom_id: ClassroomArgument,
    timeline: TimelineOption = "",
    count: Annotated[
        int | None, typer.Option("--count", min=1, help="Stop after this many updates.")
    ] = None,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Show the metrics of a classroom whenever they change, until Ctrl-C."""

    async def follow() -> None:
        async with connect(cluster) as client:
            seen = 0
            async for update in client.metrics.watch_classroom(classroom_id, timeline_id=timeline):
                if json_output:
                    print_json(update)
                elif update.aggregates:
                    _print_aggregates(update.aggregates, "")
                seen += 1
                if seen == count:
                    return

    run_async(follow())


def _print_aggregates(aggregates: Iterable[metrics_pb2.Aggregate], empty: str) -> None:
    _print_figures(
        ("STUDENT", "APP"),
        (
            ((aggregate.student_id, aggregate.app_name), metric)
            for aggregate in aggregates
            for metric in aggregate.metrics
        ),
        empty,
    )


def _print_figures(
    columns: tuple[str, ...],
    rows: Iterable[tuple[tuple[object, ...], metrics_pb2.MetricAggregate]],
    empty: str,
) -> None:
    """Prints one line for each metric. The column MISSING is there only if metrics are missing."""
    found = list(rows)
    gaps = any(metric.omitted_count for _, metric in found)
    print_table(
        (*columns, *FIGURES, *(("MISSING",) if gaps else ())),
        (
            (*head, *_figures(metric), *((metric.omitted_count,) if gaps else ()))
            for head, metric in found
        ),
        empty,
    )


def _figures(metric: metrics_pb2.MetricAggregate) -> tuple[object, ...]:
    """Returns the values of `FIGURES`; `-` if all metrics of this type are missing."""
    values = (metric.sum, metric.mean, metric.min, metric.max, metric.p50, metric.p95)
    texts = (f"{value:.6g}" if metric.count else "-" for value in values)
    return (metric.metric_type, metric.count, *texts)
