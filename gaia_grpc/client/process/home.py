"""Checks that a client is used in its own process, and on the event loop of its first call.

gRPC's threads do not survive a fork, and its channels belong to the loop that opened them. Used
elsewhere they hang, fail or crash the process. So the SDK asks here before it uses gRPC.
"""

import asyncio
import os

from gaia_grpc.errors import FailedPreconditionError, UnavailableError

Loop = asyncio.AbstractEventLoop

_process: int | None = None
"""The process that used gRPC first. A fork copies the number."""


def is_forked() -> bool:
    """Returns whether this process was forked after its parent had used gRPC."""
    return _process is not None and _process != os.getpid()


def require_process() -> None:
    """Notes that this process uses gRPC; raises `FailedPreconditionError` if it can't."""
    global _process
    if is_forked():
        raise FailedPreconditionError(
            "this process was forked after its parent had connected, and gRPC does not work here: "
            "connect after the fork, in each process, or start processes with 'spawn'"
        )
    _process = os.getpid()


def require_home(home: Loop) -> None:
    """Raises an error if the process is another one or the loop has ended. Any thread may ask."""
    if _process == os.getpid() and not home.is_closed():
        return  # `record` asks each time, so this must be fast
    require_process()
    if home.is_closed():
        raise UnavailableError(
            "the event loop of this client has ended: connect within each asyncio.run, or use "
            "connect_blocking, whose client works until the program ends"
        )


def require_loop(home: Loop | None) -> Loop | None:
    """Returns the loop of a client, which is `home`, or the running one at the first call.

    Raises an error if another loop runs here.
    """
    try:
        running = asyncio.get_running_loop()
    except RuntimeError:
        running = None
    if running is home is not None and _process == os.getpid():
        return home  # each call asks, so this must be fast
    if home is None:
        require_process()
        return running
    require_home(home)
    if running not in (home, None):
        raise FailedPreconditionError(
            "this client belongs to the event loop of its first call, which is another one: "
            "connect on each loop, or use connect_blocking, whose client works in all threads"
        )
    return home
