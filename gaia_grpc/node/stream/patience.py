"""Repeats what may not work the first time: calls of servers that start, and cancellations."""

import asyncio
from collections.abc import Awaitable, Callable

import structlog

from gaia_grpc.common import cycles
from gaia_grpc.config import StreamConfig
from gaia_grpc.errors import NotFoundError, StartupError, UnavailableError
from gaia_grpc.node.stream.api import RefusedError

_AGAIN_S = 0.2

log = structlog.get_logger("gaia.node")


async def insist[Result](config: StreamConfig, call: Callable[[], Awaitable[Result]]) -> Result:
    """Repeats a call that raises `UnavailableError` or `NotFoundError`, for `stream.start_ms`.

    Servers list a new stream before they can find it. A refusal becomes `StartupError` at once.
    """
    loop = asyncio.get_running_loop()
    until_s = loop.time() + config.start_ms / 1000
    told = False
    while True:
        try:
            return await call()
        except RefusedError as error:
            raise StartupError(error.message) from error
        except (UnavailableError, NotFoundError) as error:
            if loop.time() >= until_s:
                raise
            if not told:
                log.warning("waiting_for_engine", reason=error.message)
            told = True
        await asyncio.sleep(_AGAIN_S)


async def end_task(task: asyncio.Task[None] | None) -> None:
    """Cancels a task until it has ended: nats-py swallows some cancellations."""
    while task is not None and task.cancel():
        await cycles.wait((task,), timeout=_AGAIN_S)
