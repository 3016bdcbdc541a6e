"""grpcio may crash a child that is forked while an RPC is open, which would hang its pool.

So an idle client ends its streams and its requests for a status before a fork. A worker is never
idle, and its handler gets a warning.
The SDK can't turn grpcio's fork support off: that holds for all libraries in the process.
"""

import asyncio
import logging
import os
import threading
from concurrent import futures
from contextlib import suppress
from contextvars import ContextVar
from functools import cache
from typing import Protocol
from weakref import WeakKeyDictionary

from gaia_grpc.client.process.home import is_forked

CLOSE_TIMEOUT_S = 1.0
"""An event loop in another thread may itself be waiting for the thread that forks."""


class StreamOwner(Protocol):
    @property
    def loop(self) -> asyncio.AbstractEventLoop: ...

    def prepare_for_fork(self, forked: futures.Future[None]) -> None:
        """Ends the RPCs that no call needs. `forked` completes after the fork, in the parent."""


stream_owners: WeakKeyDictionary[StreamOwner, None] = WeakKeyDictionary()
"""The open clients on grpcio."""
in_handler_on_grpcio = ContextVar("in_handler_on_grpcio", default=False)
_forks_by_thread: dict[int, futures.Future[None]] = {}


@cache
def _warn_once() -> None:
    logging.getLogger("gaia_grpc.worker").warning(
        "a handler forks, and grpcio may crash the child: start the program with "
        "GRPC_ENABLE_FORK_SUPPORT=0, or use multiprocessing's start method 'spawn'"
    )


def _end_idle_rpcs() -> None:
    forked: futures.Future[None] = futures.Future()
    forked.set_running_or_notify_cancel()  # so that none of its waiters can cancel it
    _forks_by_thread[threading.get_ident()] = forked
    closing: list[futures.Future[None]] = []
    for reference in stream_owners.keyrefs():  # a copy, since other threads may connect
        if (owner := reference()) is None:
            continue
        loop = owner.loop
        with suppress(RuntimeError):  # the loop is closed
            if loop is asyncio._get_running_loop() or not loop.is_running():
                owner.prepare_for_fork(forked)
            else:
                closed: futures.Future[None] = futures.Future()
                loop.call_soon_threadsafe(owner.prepare_for_fork, forked)
                loop.call_soon_threadsafe(closed.set_result, None)
                closing.append(closed)
    futures.wait(closing, CLOSE_TIMEOUT_S)


def _before_fork() -> None:
    is_off = os.environ.get("GRPC_ENABLE_FORK_SUPPORT", "").lower() in ("0", "false", "no")
    if is_off or is_forked():
        return
    if in_handler_on_grpcio.get():
        _warn_once()
    _end_idle_rpcs()


def _after_fork() -> None:
    if (forked := _forks_by_thread.pop(threading.get_ident(), None)) is not None:
        forked.set_result(None)


if hasattr(os, "register_at_fork"):  # Windows does not fork
    os.register_at_fork(
        before=_before_fork, after_in_parent=_after_fork, after_in_child=_forks_by_thread.clear
    )
