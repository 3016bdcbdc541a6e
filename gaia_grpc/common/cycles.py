"""Ends a reference cycle of asyncio, which a peer may have frozen (`node/collecting.py`)."""

import asyncio
from collections.abc import Iterable
from typing import Any


async def wait[Future: "asyncio.Future[Any]"](
    futures: Iterable[Future],
    *,
    timeout: float | None = None,  # as in asyncio
    return_when: str = asyncio.ALL_COMPLETED,
) -> tuple[set[Future], set[Future]]:
    """`asyncio.wait`, for the tasks of a peer.

    Its frame refers to the calling task, which keeps its cancellation.
    """
    try:
        return await asyncio.wait(futures, timeout=timeout, return_when=return_when)
    except asyncio.CancelledError as error:
        error.__traceback__ = None
        raise
