"""Repeats a call that gets no response, while its earlier attempts continue.

A load balancer without health checks also sends calls to a frozen peer. An attempt that is silent
may also just be slow, so it is not cancelled. The call must be safe to repeat.
"""

import asyncio
import math
from collections.abc import Awaitable, Callable
from typing import Any

from gaia_grpc.client.calls._cleanup import shielded

HEDGE_DELAY_S = 1.0


async def hedged[T](
    attempt: Callable[[float], Awaitable[T | None]],
    timeout_s: float,
    delay_s: float = HEDGE_DELAY_S,
    max_attempts: float = math.inf,
    at_once: int = 1,
) -> T | None:
    """Returns the first result that is not None, or raises the first error.

    Each attempt gets the remaining time. The next one starts when one ends, or after `delay_s`.
    """
    now_s = asyncio.get_running_loop().time
    until_s, started = now_s() + timeout_s, at_once
    running = [asyncio.ensure_future(attempt(timeout_s)) for _ in range(at_once)]
    try:
        while running:
            done, _ = await asyncio.wait(
                running, timeout=delay_s, return_when=asyncio.FIRST_COMPLETED
            )
            for each in [each for each in running if each in done]:
                running.remove(each)
                if (result := each.result()) is not None:
                    return result
            for _ in range(len(done) or 1):
                if started < max_attempts and (left_s := until_s - now_s()) > 0:
                    started += 1
                    running.append(asyncio.ensure_future(attempt(left_s)))
        return None
    finally:
        for each in running:
            each.cancel()
        with shielded():
            await asyncio.gather(*running, return_exceptions=True)


async def first_to_respond(rpc: Any, repeat: Callable[[], Any], delay_s: float, count: int) -> Any:
    """Returns `rpc`, or one of `count` further streams that start after `delay_s` of silence.

    They start together, so that round robin gives each to another peer, whatever else it serves.
    The headers decide, and the others are cancelled before a large message arrives several times.
    """
    rpcs = {asyncio.ensure_future(rpc.initial_metadata()): rpc}
    try:
        if not (await asyncio.wait(rpcs, timeout=delay_s))[0]:
            for _ in range(count):
                other = repeat()
                rpcs[asyncio.ensure_future(other.initial_metadata())] = other
            await asyncio.wait(rpcs, return_when=asyncio.FIRST_COMPLETED)
        return rpcs.pop(next(headers for headers in rpcs if headers.done()))
    finally:
        for headers, other in rpcs.items():
            headers.cancel()
            other.cancel()
