"""Waits for futures without cancelling them."""

import asyncio
from operator import methodcaller
from typing import Any

_is_done = methodcaller("done")


async def any_ends(futures: set[asyncio.Future[Any]], timeout_s: float | None) -> bool:
    """Waits for the first of the futures; returns whether one ended in time."""
    # Every task and each message of a watch pass here, and `asyncio.wait` costs twice as much.
    loop = asyncio.get_running_loop()
    woken: asyncio.Future[None] = loop.create_future()

    def wake(_: object = None) -> None:
        if not woken.done():
            woken.set_result(None)

    timer = None if timeout_s is None else loop.call_later(timeout_s, wake)
    for future in futures:
        future.add_done_callback(wake)
    try:
        await woken
    finally:
        if timer is not None:
            timer.cancel()
        for future in futures:
            future.remove_done_callback(wake)
    return any(map(_is_done, futures))
