"""Ends a block of `asyncio.timeout` from outside."""

import asyncio


def expire_now(timeout: asyncio.Timeout) -> None:
    """Lets a timeout run out whose block has not ended; may be repeated at any time.

    Between its expiry and its task's next step, `reschedule` would raise `RuntimeError`.
    """
    if not timeout.expired():
        timeout.reschedule(0)
