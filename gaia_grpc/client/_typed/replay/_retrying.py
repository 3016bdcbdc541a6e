"""`retrying`: a step that tries again by itself, before its task's function sees the error.

A crash or a stop of the worker may begin the count of tries anew. If a failed try has written
output, the task is replayed without that, and readers get `restarted`.
"""

import asyncio
import inspect
import random
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

from gaia_grpc.client.jobs import Fail, Release, Retry
from gaia_grpc.common.retry_after import retry_after_s

FIRST_DELAY_S = 0.5
LONGEST_DELAY_S = 60.0
"""A step keeps its slot meanwhile. If a provider asks for more, the function gets the error."""

ErrorClasses = type[Exception] | tuple[type[Exception], ...]
Pause = Callable[[Exception, int, float], Awaitable[bool]]
"""Gets the error, the number of failed tries and the delay. Returns whether to try again."""


@dataclass(frozen=True)
class Retrying:
    function: Callable[..., Any]
    attempts: int
    on: ErrorClasses

    def delay_s(self, error: Exception, tries: int) -> float | None:
        """Returns the wait after so many failed tries; None if there is no further one."""
        if tries >= self.attempts or _is_final(error) or not isinstance(error, self.on):
            return None
        if (asked_s := _asked_delay_s(error)) is not None:
            return asked_s if asked_s <= LONGEST_DELAY_S else None
        delay_s = min(FIRST_DELAY_S * 2.0 ** min(tries - 1, 10), LONGEST_DELAY_S)
        return delay_s * random.uniform(0.75, 1)

    async def repeat(
        self, call: Callable[[], Awaitable[Any]], pause: Pause | None = None, tries: int = 0
    ) -> Any:
        """Makes the tries that remain. `pause` replaces the wait between them."""
        while True:
            try:
                return await call()
            except Exception as error:
                if (delay_s := self.delay_s(error, tries := tries + 1)) is None:
                    raise
                if pause is None:
                    await asyncio.sleep(delay_s)
                elif not await pause(error, tries, delay_s):
                    raise

    async def __call__(self, *args: Any, **kwargs: Any) -> Any:
        async def call() -> Any:
            if inspect.iscoroutinefunction(self.function):
                return await self.function(*args, **kwargs)
            value = await asyncio.to_thread(self.function, *args, **kwargs)
            return await value if inspect.isawaitable(value) else value

        return await self.repeat(call)


async def sleep_unless(is_over: Callable[[], bool], delay_s: float) -> None:
    """It polls, since a worker's stop is an event for threads."""
    while delay_s > 0 and not is_over():
        await asyncio.sleep(min(delay_s, 1))
        delay_s -= 1


def _is_final(error: Exception) -> bool:
    if isinstance(error, ExceptionGroup):
        return any(map(_is_final, error.exceptions))
    return isinstance(error, Fail | Release) or (isinstance(error, Retry) and error.from_start)


def _asked_delay_s(error: Exception) -> float | None:
    """httpx and the SDKs of models have the headers in `response`, aiohttp in the error."""
    if isinstance(error, Retry):
        return error.after
    headers: Mapping[str, str] = getattr(getattr(error, "response", error), "headers", {})
    if not hasattr(headers, "items"):
        return None
    lower = {str(name).lower(): str(value) for name, value in headers.items()}
    return retry_after_s(lower, datetime.now(UTC))
