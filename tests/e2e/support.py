"""Helpers for several end-to-end tests."""

import asyncio
import sys
from asyncio.subprocess import PIPE, Process
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping
from contextlib import asynccontextmanager
from pathlib import Path

from gaia.session.v1 import session_pb2

from gaia_grpc.client import Client
from tests.support.command_fork import Fork, start_fork_async
from tests.support.forked_commands import server_address
from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import PATIENT

HERE = Path(__file__).parent
QUICK = {**PATIENT, "session.heartbeat_interval": "150ms", "task.retry_base": "100ms"}
"""Settings for `short_cluster`: frequent heartbeats and short waits before retries."""
SESSIONS_FAIL = {"session.degraded_after": "1s", "session.failed_after": "2s"}
"""Settings with which sessions fail soon. On a slow machine, they also fail between heartbeats."""


def report(line: str) -> None:
    """Prints a figure that the test does not check; `pytest -rP` shows it."""
    sys.stdout.write(f"{line}\n")


async def eventually(condition: Callable[[], Awaitable[bool]], what: str) -> None:
    """Polls until `condition` is true."""
    try:
        async with asyncio.timeout(PATIENCE_S):
            while True:
                if await condition():
                    return
                await asyncio.sleep(0.05)
    except TimeoutError:
        raise AssertionError(f"not within {PATIENCE_S:g} s: {what}") from None


@asynccontextmanager
async def changed_settings(client: Client, changes: Mapping[str, str]) -> AsyncIterator[None]:
    """Changes settings, and restores them after the block.

    So a timer can be short while a test waits for its end, and long for all that follows.
    """
    found = (await client.cluster.settings()).settings.settings
    before = {setting.name: setting.value for setting in found if setting.name in changes}
    await client.cluster.update_settings(changes)
    try:
        yield
    finally:
        await client.cluster.update_settings(before)


@asynccontextmanager
async def live_session(
    client: Client, name: str, *, specialty: str = "", capacity: int = 1, every: float = 0.15
) -> AsyncIterator[session_pb2.Session]:
    """Keeps a session alive during the block."""
    session = (
        await client.sessions.register(name, specialty=specialty, max_concurrent_tasks=capacity)
    ).session

    async def beat() -> None:
        while True:
            await asyncio.sleep(every)
            await client.sessions.heartbeat(session.session_id)

    beating = asyncio.create_task(beat())
    try:
        yield session
    finally:
        beating.cancel()
        await asyncio.wait({beating})
        if not beating.cancelled() and (error := beating.exception()) is not None:
            raise error


@asynccontextmanager
async def program(
    name: str, *arguments: str, may_fork: bool = True
) -> AsyncIterator[Process | Fork]:
    """Runs a program of this folder; kills it if it still runs after the block.

    A fork frees no objects at its exit, so it does not warn of those that were left open.
    """
    if may_fork and (address := server_address()):
        path = str(HERE / name)
        code = f"import runpy, warnings; warnings.simplefilter('error'); runpy.run_path({path!r})"
        process = await start_fork_async(
            address, ["-c", code, *arguments], stdout=PIPE, stderr=PIPE
        )
    else:
        process = await asyncio.create_subprocess_exec(
            sys.executable, "-W", "error", str(HERE / name), *arguments, stdout=PIPE, stderr=PIPE
        )
    try:
        yield process
    finally:
        if process.returncode is None:
            process.kill()
            await process.wait()
