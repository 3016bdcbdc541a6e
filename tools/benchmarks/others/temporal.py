"""Temporal's development server with one SQLite file, which is not replicated."""

import os
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

from gaia_grpc.testing.process import free_ports, peer_environment
from tools.benchmarks.others.install import add_library, find_conda_program
from tools.benchmarks.others.steps import StepSystem, measured_by
from tools.benchmarks.others.system import run_server

LIBRARY = "temporalio~=1.38"
"""It has no telemetry unless that is configured."""
APP = "tools.benchmarks.others.temporal_app"
IGNORED_VARIABLES = ("TEMPORAL", "OTEL")
"""They could turn on telemetry, or select another server."""
OPTIONS = (
    "--ip=127.0.0.1",  # for all its ports, including that of the metrics
    "--headless",
    "--disable-config-file",
    "--dynamic-config-value=frontend.enableServerVersionCheck=false",
)
TUNING = (
    "--dynamic-config-value=system.enableActivityEagerExecution=true",
    "--sqlite-pragma=journal_mode=WAL",
    "--sqlite-pragma=synchronous=FULL",
)
"""Faster than the defaults, and as durable."""


@asynccontextmanager
async def start_temporal(folder: Path, *, is_tuned: bool = False) -> AsyncIterator[StepSystem]:
    """Starts the server. Caller and worker get their own process, with their own libraries."""
    environment = {
        name: value
        for name, value in peer_environment().items()
        if not name.startswith(IGNORED_VARIABLES)
    }
    environment["TEMPORAL_VERSION_CHECK_DISABLED"] = "1"
    environment["PYTHONPATH"] += os.pathsep + str(add_library(LIBRARY))
    program, (port,) = find_conda_program("temporal", "temporalio-cli"), free_ports(1)
    command = [program, "server", "start-dev", f"--port={port}", *OPTIONS, *TUNING * is_tuned]
    command += [f"--db-filename={folder / 'temporal.db'}", f"--env-file={folder / 'none.yaml'}"]
    async with run_server(command, port, folder / "temporal.log", environment) as pid:
        yield measured_by("Temporal", [APP, str(port), str(pid), str(int(is_tuned))], environment)
