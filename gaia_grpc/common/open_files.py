"""The file descriptors of a server's process: each client takes one.

If clients could take all of them, the peer could open no file and reach no other peer.
"""

import asyncio
import os
import resource
from contextlib import suppress
from typing import Final

import structlog

MOST: Final = 1 << 20
"""Used where the system has no limit."""
MOST_ON_MACOS: Final = 10_240
"""Its OPEN_MAX: setrlimit(2) rejects more there, although the hard limit is higher."""
RESERVED: Final = 128
"""For files, listening sockets, and both directions to each other peer."""
WATCH_INTERVAL_S = 5.0

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("gaia.open_files")


def raise_limit() -> None:
    """Raises this process's limit as far as the system allows."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    for most in (MOST, MOST_ON_MACOS):
        wanted = most if hard == resource.RLIM_INFINITY else min(hard, most)
        if soft == resource.RLIM_INFINITY or soft >= wanted:
            return
        with suppress(OSError, ValueError):
            resource.setrlimit(resource.RLIMIT_NOFILE, (wanted, hard))
            return


def limit() -> int:
    """Returns how many files this process may have open."""
    soft, _ = resource.getrlimit(resource.RLIMIT_NOFILE)
    return MOST if soft == resource.RLIM_INFINITY else min(soft, MOST)


def most_clients() -> int:
    """Returns how many clients may be connected at once."""
    return max(limit() - RESERVED, limit() // 2)


async def warn_in_time(wanted_clients: int) -> None:
    """Logs a warning if the limit is too low for `wanted_clients`, and when it is nearly reached.

    Runs until it is cancelled.
    """
    if most_clients() < wanted_clients:
        log.warning("few_open_files", limit=limit(), clients=most_clients(), wanted=wanted_clients)
    scarce = False
    while True:
        await asyncio.sleep(WATCH_INTERVAL_S)
        was_scarce, scarce = scarce, _lowest_free() >= limit() * 4 // 5
        if scarce and not was_scarce:
            log.warning("open_files_run_out", limit=limit())


def _lowest_free() -> int:
    """Returns the number that the next file gets: all lower ones are in use."""
    try:
        descriptor = os.open(os.devnull, os.O_RDONLY | os.O_CLOEXEC)
    except OSError:
        return limit()
    os.close(descriptor)
    return descriptor
