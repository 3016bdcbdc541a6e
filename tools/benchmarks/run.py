"""Lists all cases, runs them and writes the report."""

import asyncio
import json
import os
import platform
import tempfile
import time
from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import asdict
from datetime import UTC, datetime
from importlib.metadata import version
from pathlib import Path

from gaia_grpc.common.open_files import raise_limit
from gaia_grpc.common.syncing import sync_file
from gaia_grpc.errors import ConfigError, GaiaError
from gaia_grpc.http2.choice import choose_peer_transport, choose_transport, describe_transports
from gaia_grpc.testing.cluster import Cluster
from tools.benchmarks import (
    alerts,
    apply,
    cells,
    controls,
    coordination,
    depth,
    devices,
    dialog,
    failover,
    floods,
    ingest,
    interpreter,
    mixed,
    monitoring,
    outage,
    overload,
    queue,
    scenarios,
    snapshots,
    steady,
    stream,
    windows,
    workers,
)
from tools.benchmarks.bed import FLOOD_S, Bed, make_bed
from tools.benchmarks.echo import measure_echo
from tools.benchmarks.figures import Figure, Report
from tools.benchmarks.machine_speed import with_machine_speed
from tools.benchmarks.others.compare import (
    CHAT_SYSTEMS,
    DBOS,
    ETCD,
    JETSTREAM,
    SYSTEMS,
    TYPED,
    compare,
)
from tools.benchmarks.others.lines import lines
from tools.benchmarks.profile import HOW, profile_leader
from tools.benchmarks.web import browsers, capacity, grid, imports, pages, passes

Case = Callable[[Bed], Awaitable[list[Figure]]]

CASES: Mapping[str, Case] = {
    "register": coordination.register,
    "replicate": coordination.replicate,
    "queue": queue.idle,
    "cycles": queue.single,
    "in-flight": queue.in_flight,
    "batched": queue.batched,
    "workers": workers.workers,
    "worker": workers.real_worker,
    "lines": lines,
    "grading": workers.grading,
    "output": controls.output,
    "locks": workers.locks,
    "metrics": stream.publish,
    "shapes": ingest.shapes,
    "students": ingest.students,
    "reading": ingest.reading,
    "watch": stream.watch,
    "lesson": ingest.lesson,
    "alerts": alerts.alert,
    "stalled": alerts.stalled,
    "deliveries": alerts.deliver,
    "detect": alerts.detect,
    "recover": alerts.recover,
    "pages": pages.pages,
    "mixed": mixed.mixed,
    "apply": apply.apply,
}
FRESH_CASES: Mapping[str, Case] = {
    "failover": failover.kill,
    "handover": failover.terminate,
    "pause": failover.pause,
    "outage": outage.recover,
    "snapshot": snapshots.snapshot,
    "pending": depth.pending,
    "million": depth.million,
    "bulk": controls.bulk,
    "dialog": dialog.long_chat,
    "keys": windows.keys,
    "school": windows.school,
    "term": windows.term,
    "devices": devices.devices,
    "short-lesson": devices.short_lesson,
    "one-core-lesson": devices.one_core_lesson,
    "small-lesson": devices.small_lesson,
    "long-lesson": devices.long_lesson,
    "reconnect": devices.reconnect,
    "overload": overload.streams,
    "stub-overload": overload.stubs,
    "task-flood": floods.tasks,
    "open-task-flood": floods.tasks,
    "metric-flood": floods.metrics,
    "browsers": browsers.browsers,
    "capacity": capacity.capacity,
    "passes": passes.passes,
    "grid": grid.grid,
    "large-grid": grid.large_grid,
    "imports": imports.imports,
    "load": scenarios.load,
    "cells": cells.cells,
    "monitoring": monitoring.monitoring,
    "steady": steady.steady,
}
"""Cases that get a new cluster each, because they stop peers or fill them with data."""
FLOODS = ("task-flood", "open-task-flood", "metric-flood")
"""These also run if `--only` names `overload`."""
SECURE_CASES = (
    "task-flood",
    "metric-flood",
    "overload",
    "stub-overload",
    "browsers",
    "capacity",
    "grid",
    "large-grid",
    "imports",
    "long-lesson",
    "passes",
    "reconnect",
    "short-lesson",
    "one-core-lesson",
    "small-lesson",
)
ENVIRONMENTS = dict.fromkeys(("short-lesson", "one-core-lesson"), devices.SHORT_PEERS)
ECHO = "echo"
OTHERS = "peers"
ONE_OTHER = {"jetstream": [JETSTREAM], "etcd": [ETCD], "dbos": [TYPED, DBOS]}
ONLY_WHEN_NAMED = (
    "apply",
    "outage",
    "overload",
    "stub-overload",
    *FLOODS,
    "million",
    "dialog",
    "term",
    "devices",
    "short-lesson",
    "one-core-lesson",
    "small-lesson",
    "long-lesson",
    "reconnect",
    "browsers",
    "capacity",
    "passes",
    "grid",
    "large-grid",
    "imports",
    "load",
    "cells",
    "monitoring",
    "steady",
    OTHERS,
    *ONE_OTHER,
)
"""Cases that take minutes and run only if `--only` names them."""
PROFILE = "profile"


async def run_benchmarks(
    only: Sequence[str], *, quick: bool, tell: Callable[[str], None], flood_s: float = FLOOD_S
) -> Report:
    """Runs the cases in `only`, or all; `tell` gets the name of each before it starts.

    Raises `ConfigError` for an unknown name.
    """
    known = [*CASES, *FRESH_CASES, PROFILE, ECHO, OTHERS, *ONE_OTHER]
    unknown = [name for name in only if name not in known]
    if unknown:
        raise ConfigError(f"--only: no case {unknown[0]}; there are {', '.join(known)}")
    if "overload" in only:
        only = (*only, *FLOODS)
    raise_limit()
    report = Report(_describe_machine(), datetime.now(UTC).strftime("%Y-%m-%d %H:%M:%S UTC"))
    begin_s = time.perf_counter()
    chosen = [name for name in known if (name in only if only else name not in ONLY_WHEN_NAMED)]
    shared = [name for name in chosen if name in CASES or name == PROFILE]
    if shared:
        async with make_bed(quick=quick) as bed:
            await _warm_up(bed)
            await bed.widen_windows()
            for name in shared:
                tell(name)
                if name == PROFILE:
                    report.profile = await profile_leader(bed)
                else:
                    await _run_case(report, name, CASES[name], bed)
    for name in chosen:
        if name in FRESH_CASES:
            tell(name)
            cluster = Cluster(3, secure=name in SECURE_CASES, environment=ENVIRONMENTS.get(name))
            async with make_bed(cluster, quick=quick) as bed:
                bed.flood_s = flood_s
                await _warm_up(bed)
                await _run_case(report, name, FRESH_CASES[name], bed)
    if ECHO in chosen:
        tell(ECHO)
        report.figures += await with_machine_speed(_measure_ceilings(quick))
    others = {system: SYSTEMS[system] for name in chosen for system in ONE_OTHER.get(name, ())}
    systems = dict(SYSTEMS if OTHERS in chosen else others)
    if "dialog" in chosen:
        systems.update(CHAT_SYSTEMS)
    if systems:

        async def compared() -> list[Figure]:
            figures, report.left_out = await compare(systems, quick=quick, tell=tell)
            return figures

        report.figures += await with_machine_speed(compared())
    report.seconds = time.perf_counter() - begin_s
    return report


async def _run_case(report: Report, name: str, case: Case, bed: Bed) -> None:
    """Adds the figures of a case. If it fails, the others still count."""
    try:
        report.figures += await with_machine_speed(case(bed))
    except (GaiaError, TimeoutError, ExceptionGroup) as error:
        report.failed.append(f"{name}: {error}")


async def _warm_up(bed: Bed) -> None:
    for _ in range(bed.scaled(200)):
        await bed.client.tasks.enqueue("bench.warm-up")


async def _measure_ceilings(quick: bool) -> list[Figure]:
    """Measures bare gRPC and the disk: no peer on this machine can be faster."""
    seconds = 0.2 if quick else 2.0
    alone = await measure_echo(seconds, 1)
    together = await measure_echo(seconds, 64)
    syncs = await asyncio.to_thread(measure_sync, 20 if quick else 200)
    how = "1 process, 1 client, 100 bytes, no log and no disk"
    return [
        Figure(
            "ceiling: bare grpc.aio echo, one call at a time, p99",
            alone.milliseconds(99),
            "ms",
            how,
            samples=len(alone.durations),
            p50=alone.milliseconds(50),
        ),
        Figure(
            "ceiling: bare grpc.aio echo, 64 in flight",
            together.rate,
            "/s",
            how,
            higher_is_better=True,
            samples=len(together.durations),
        ),
        Figure.of_durations(
            "ceiling: append of 200 bytes and fdatasync, p99",
            syncs,
            "a plain file where the peers keep their data, nothing else running",
        ),
    ]


def measure_sync(rounds: int) -> list[float]:
    """Appends to a temporary file; returns the seconds of each append with its sync."""
    durations: list[float] = []
    with tempfile.TemporaryFile(buffering=0) as file:
        for _ in range(rounds):
            begin_s = time.perf_counter()
            file.write(b"x" * 200)
            sync_file(file.fileno(), only_data=True)
            durations.append(time.perf_counter() - begin_s)
    return durations


def _describe_machine() -> str:
    return (
        f"{os.cpu_count()} cores ({platform.machine()}), {platform.system()} "
        f"{platform.release()}, {interpreter.describe()}, grpcio {version('grpcio')}, "
        f"transport {describe_transports(choose_transport(), choose_peer_transport())}; "
        f"load average before the run {os.getloadavg()[0]:.1f}"
    )


# --- the report -----------------------------------------------------------------------------------


def number(value: float | None, unit: str = "") -> str:
    """Formats a value with three digits; the others differ from run to run."""
    if value is None:
        return "-"
    text = f"{value:,.0f}" if abs(value) >= 100 else f"{value:.3g}"
    return f"{text} {unit}".strip()


def verdict(figure: Figure) -> str:
    """Names the targets that the figure meets and misses."""
    words = []
    for name, target in (("target", figure.guide), ("goal", figure.first)):
        met = figure.meets(target)
        if met is not None:
            words.append(f"{name} {'met' if met else 'missed'}")
    return ", ".join(words) or "-"


def markdown(report: Report) -> str:
    """Returns the report as a Markdown page."""
    lines = [
        "# Benchmark report",
        "",
        f"{report.started}; {report.machine}; took {report.seconds:.0f} s. Peers and client share "
        "the machine. Made by `make bench`.",
        "",
        "The target is required. The goal is that of this version. The machine's speed is the "
        "number of steps that a Python loop made in a microsecond during the measurement.",
        "",
        "| figure | measured | p50 | target | goal | | machine's speed | setup |",
        "| --- | --- | --- | --- | --- | --- | --- | --- |",
    ]
    for each in report.figures:
        lines.append(
            f"| {each.name} | {number(each.value, each.unit)} | {number(each.p50)} | "
            f"{number(each.guide, each.unit)} | {number(each.first, each.unit)} | "
            f"{verdict(each)} | {number(each.machine_speed)} | {each.how}; n = {each.samples:,} |"
        )
    with_costs = [each for each in report.figures if each.operations]
    if with_costs:
        lines += [
            "",
            "## Cost of one operation",
            "",
            "| figure | CPU of servers | CPU of the client | log bytes | peak memory of a peer |",
            "| --- | --- | --- | --- | --- |",
        ]
        for each in with_costs:
            lines.append(
                f"| {each.name} | {number(each.peer_cpu_us, 'µs')} | "
                f"{number(each.client_cpu_us, 'µs')} | {number(each.log_bytes, 'B')} | "
                f"{number(each.peak_peer_mb, 'MB')} |"
            )
    if report.profile:
        lines += ["", "## CPU time of the leader", "", f"py-spy: {HOW}.", ""]
        lines += ["| part | share |", "| --- | --- |"]
        lines += [f"| {part} | {share:.0%} |" for part, share in report.profile]
    if report.failed:
        lines += ["", "## Failed", "", *(f"- {line}" for line in report.failed)]
    if report.left_out:
        lines += ["", "## Left out", "", *(f"- {line}" for line in report.left_out)]
    lines.append("")
    return "\n".join(lines)


def write_report(report: Report, directory: Path) -> tuple[Path, Path]:
    """Writes bench.md and bench.json; returns their paths."""
    directory.mkdir(parents=True, exist_ok=True)
    page, data = directory / "bench.md", directory / "bench.json"
    page.write_text(markdown(report), encoding="utf-8")
    data.write_text(json.dumps(asdict(report), indent=2) + "\n", encoding="utf-8")
    return page, data
