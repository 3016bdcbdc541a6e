"""`gaia demo`: a simulated class on real peers, and a check of every number at the end."""

import asyncio
from collections.abc import Callable, Sequence
from contextlib import AsyncExitStack, suppress
from dataclasses import asdict
from typing import Annotated

import typer

from gaia_grpc.classroom.school import ClassOptions, ClassReport, School
from gaia_grpc.cli.connect import require_cluster
from gaia_grpc.cli.demo_report import print_report
from gaia_grpc.cli.options import (
    JsonOption,
    OwnClusterOption,
    TransportOption,
    parse_cluster,
    run_async,
    use_transport,
)
from gaia_grpc.cli.output import counted, print_peers, print_plain_json
from gaia_grpc.cli.secure.credentials import use_none
from gaia_grpc.cli.web import MISSING_EXTRA, has_extra
from gaia_grpc.errors import ConfigError, StartupError
lazy from gaia_grpc.cli.demo_web import hold_class
lazy from gaia_grpc.cli.live import LiveView
lazy from gaia_grpc.cli.schools.demo import hold_classes
lazy from gaia_grpc.testing.cluster import Cluster

KILL_ADVICE = "Try `kill -9` on one of these pids during the lesson: the checks still pass."
WEB_ADVICE = "See a school in your browser: gaia demo --web, or make demo ARGS=--web"
CellsOption = Annotated[
    bool,
    typer.Option(
        "--cells", help="Simulate two schools on two clusters, one of which uses JetStream."
    ),
]
WebOption = Annotated[
    bool,
    typer.Option("--web", help="Serve the web pages of a simulated school instead, until Ctrl-C."),
]


def demo(
    context: typer.Context,
    students: Annotated[
        int, typer.Option("--students", min=1, help="Number of simulated students.")
    ] = 30,
    minutes: Annotated[
        int, typer.Option("--minutes", min=1, help="Length of the simulated lesson.")
    ] = 5,
    speed: Annotated[
        float, typer.Option("--speed", min=0.1, help="Speed, as a multiple of real time.")
    ] = 60.0,
    seed: Annotated[int, typer.Option("--seed", help="Random seed of the class.")] = 1,
    web: WebOption = False,
    secure: Annotated[
        bool, typer.Option("--secure", help="Use TLS, and a credential for each teacher and app.")
    ] = False,
    cells: CellsOption = False,
    cluster: OwnClusterOption = "",
    json_output: JsonOption = False,
    transport: TransportOption = None,
) -> int:
    """Simulate a class on three real peers, and verify the results.

    Exits with 1 if a result is wrong. The command starts a temporary cluster, unless you give
    --cluster or GAIA_CLUSTER.
    """
    for flag, is_given in (("--secure", secure), ("--cells", cells)):
        if is_given and (cluster or web):
            raise ConfigError(
                f"{flag} starts a cluster of its own, without web pages: leave out --web and "
                "--cluster, and unset GAIA_CLUSTER"
            )
    if cells and secure:
        raise ConfigError("--cells and --secure exclude each other")
    if web and not has_extra():
        raise StartupError(MISSING_EXTRA)
    use_transport(context, transport)
    if cluster:
        require_cluster(cluster, quiet=json_output)
    if web:
        with suppress(KeyboardInterrupt):  # the way to end it
            run_async(hold_class(cluster, seed))
        print("stopped", flush=True)
        return 0
    options = ClassOptions(students, minutes, speed, bursts=min(5, students), seed=seed)
    if cells:
        return _run_cells(options, json_output)
    report = run_async(_run_class(options, cluster, secure=secure, quiet=json_output))
    if json_output:
        print_plain_json(_as_json(report))
    else:
        print_report(report)
        print(WEB_ADVICE)
        if cluster:
            print(f"List the lesson's alerts: gaia alerts list --timeline {report.timeline_id}")
    return 0 if report.reconciled else 1


def _run_cells(options: ClassOptions, json_output: bool) -> int:
    use_none()
    if not json_output:
        print("Starting five peers and three NATS servers, then both classes ...", flush=True)
    reports = run_async(hold_classes(options))
    if json_output:
        print_plain_json({name: _as_json(report) for name, report in reports.items()})
    else:
        for name, report in reports.items():
            print(f"\nCell {name}")
            print_report(report)
        print(WEB_ADVICE)
    return 0 if all(report.reconciled for report in reports.values()) else 1


async def _run_class(
    options: ClassOptions, cluster: str, *, secure: bool, quiet: bool
) -> ClassReport:
    async with AsyncExitStack() as stack:
        started: Cluster | None = None
        if cluster:
            addresses: Sequence[str] = parse_cluster(cluster)
        else:
            if not quiet:
                print("Starting a cluster of three peers (server processes) ...", flush=True)
            use_none()
            started = await stack.enter_async_context(Cluster(3, secure=secure))
            addresses = started.addresses
            if not quiet:
                print_peers(started)
                print(KILL_ADVICE, flush=True)
        try:
            operator = started.credentials if started is not None and secure else None
            school = School(addresses, options, operator=operator)
        except ValueError as error:
            raise ConfigError(str(error)) from error
        if not quiet:
            print(
                f"\nSimulating a {options.minutes}-minute lesson of "
                f"{counted(options.students, 'student')}, at up to {options.speed:g} times real "
                "speed.\nTheir apps send metrics, workers grade their answers, and teachers get "
                "alerts.\n",
                flush=True,
            )
        view = None if quiet else asyncio.create_task(LiveView(school.progress).run())
        try:
            return await school.run(lambda: _restart_killed(started, school.progress.tell))
        finally:
            if view is not None:
                view.cancel()
                await asyncio.wait({view})


async def _restart_killed(cluster: Cluster | None, tell: Callable[[str], None]) -> None:
    """Starts killed peers again, because the check at the end reads all of them."""
    if cluster is None:
        return
    killed = [node_id for node_id in cluster.node_ids if not cluster.peer(node_id).running]
    for node_id in killed:
        tell(f"{node_id} was killed; started again for the check")
    if killed:
        await cluster.aio.heal()


def _as_json(report: ClassReport) -> dict[str, object]:
    return asdict(report) | {"reconciled": report.reconciled}
