"""One running system that the comparison measures."""

import asyncio
import socket
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass
from pathlib import Path

from gaia_grpc.testing.guard import GUARD
from tools.benchmarks.others.install import MissingError

START_TIMEOUT_S = 30.0
STOP_TIMEOUT_S = 10.0
RUN_TIMEOUT_S = 300.0
PAYLOAD = b"x" * 100

Call = Callable[[], Awaitable[object]]


@dataclass(frozen=True, slots=True)
class System:
    """The calls of a user, and the processes that answer them."""

    write: Call
    """Stores PAYLOAD; returns when it is on the disks of a majority, or of the only server."""
    cycle: Call | None = None
    """Adds a task, takes one and completes it."""
    pids: Sequence[int] = ()
    """The servers' processes."""
    timed_claim: Callable[[], Awaitable[float]] | None = None
    """Runs a cycle, and returns the seconds of its claim."""


@asynccontextmanager
async def run_server(
    command: Sequence[str], port: int, log: Path, environment: dict[str, str] | None = None
) -> AsyncIterator[int]:
    """Runs a program until the block ends; yields its process id once it listens on `port`.

    Port 0 waits for nothing. The program gets a process session of its own, as GAIA's peers do:
    Linux shares the cores by sessions, so a server in the client's session would be at a loss.
    """
    with log.open("wb") as output:
        process = await asyncio.create_subprocess_exec(
            *command,
            stdout=output,
            stderr=output,
            stdin=asyncio.subprocess.DEVNULL,
            env=environment,
            start_new_session=True,
        )
    GUARD.watch(process.pid)
    try:
        until_s = time.monotonic() + START_TIMEOUT_S
        while port and not _listens(port):
            if process.returncode is not None or time.monotonic() > until_s:
                cause = _last_lines(await asyncio.to_thread(log.read_bytes))
                raise MissingError(f"{command[0]} does not start: {cause}")
            await asyncio.sleep(0.05)
        yield process.pid
    finally:
        if process.returncode is None:
            process.terminate()
        try:
            async with asyncio.timeout(STOP_TIMEOUT_S):
                await process.wait()
        except TimeoutError:
            process.kill()
            await process.wait()
        GUARD.forget(process.pid)


async def run_program(
    name: str, command: Sequence[str], environment: dict[str, str] | None = None
) -> bytes:
    """Runs a program to its end, and returns its output."""
    process = await asyncio.create_subprocess_exec(
        *command,
        stdout=asyncio.subprocess.PIPE,
        stderr=asyncio.subprocess.PIPE,
        stdin=asyncio.subprocess.DEVNULL,
        env=environment,
    )
    GUARD.watch(process.pid)
    try:
        output, errors = await asyncio.wait_for(process.communicate(), RUN_TIMEOUT_S)
    except TimeoutError:
        raise MissingError(f"{name} did not end within {RUN_TIMEOUT_S:g} s") from None
    finally:
        if process.returncode is None:
            process.kill()
            await process.communicate()
        GUARD.forget(process.pid)
    if process.returncode:
        raise MissingError(f"{name} failed: {_last_lines(errors)}")
    return output


def _last_lines(output: bytes) -> str:
    return " | ".join(output.decode(errors="replace").splitlines()[-3:])


def _listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


async def wait_until_it_works[Answer](call: Callable[[], Awaitable[Answer]]) -> Answer:
    """Repeats a call until it succeeds, as a new cluster has no leader yet."""
    until_s = time.monotonic() + START_TIMEOUT_S
    while True:
        try:
            async with asyncio.timeout(STOP_TIMEOUT_S):
                return await call()
        except Exception as error:
            if time.monotonic() > until_s:
                raise MissingError(f"the system does not answer: {error!r}") from error
            await asyncio.sleep(0.1)
