"""Ends reference cycles of asyncio, which a peer may have frozen (`node/collecting.py`)."""

import asyncio
from collections.abc import Iterable
from typing import Any

_OWN_METHODS = ("_read_ready_cb", "_write_ready")


def free_transport(transport: asyncio.BaseTransport) -> None:
    """Drops a closed transport's references to its own methods. One of uvloop has none.

    Python 3.15.1 also drops them, once the protocol's `connection_lost` has returned.
    """
    if transport.is_closing():
        for name in _OWN_METHODS:
            if hasattr(transport, name):
                setattr(transport, name, None)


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
