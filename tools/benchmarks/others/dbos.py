"""DBOS with one PostgreSQL server, which is not replicated."""

import os
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

from gaia_grpc.testing.process import peer_environment
from tools.benchmarks.others.install import add_library
from tools.benchmarks.others.postgres import start_postgres
from tools.benchmarks.others.steps import StepSystem, measured_by

LIBRARY = "dbos~=3.9"
"""This version has no admin server, and no telemetry unless it is configured."""
APP = "tools.benchmarks.others.dbos_app"
CHAT_APP = "tools.benchmarks.others.dbos_chat"
IGNORED_VARIABLES = ("DBOS", "OTEL", "PG")
"""They could turn on telemetry, or select another database."""


@asynccontextmanager
async def start_dbos(folder: Path, *, chats: bool = False) -> AsyncIterator[StepSystem]:
    """Starts PostgreSQL. DBOS gets its own process, because it replaces the loop's executor."""
    environment = {
        name: value
        for name, value in peer_environment().items()
        if not name.startswith(IGNORED_VARIABLES)
    }
    environment["PYTHONPATH"] += os.pathsep + str(add_library(LIBRARY))
    async with start_postgres(folder) as (url, pid):
        environment["BENCH_POSTGRES_URL"] = url
        yield measured_by("DBOS", [CHAT_APP if chats else APP, str(pid)], environment)
