"""The event loop of the peers and the commands: uvloop if it is installed, with a fix for grpcio.

grpcio's thread writes one byte to a socket for each completed operation. The loop then handles all
completions, but reads only one byte. So it spins once for each of the others. Worse, after some
hundred bytes the socket is full, and the thread blocks until the loop has read most of them. On a
busy peer that can hold up all calls and streams for over a second.

grpcio has no option for this, so its reader is wrapped, but only in tested versions.
"""

import asyncio
import socket
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Any

from gaia_grpc.common import grpcio_versions

HANDLER = "PollerCompletionQueue._handle_events"
MAX_BYTES = 4_096


def new_event_loop() -> asyncio.AbstractEventLoop:
    try:
        import uvloop
    except ImportError:
        loop = asyncio.new_event_loop()
    else:
        loop = uvloop.new_event_loop()
    loop.set_exception_handler(report_error)
    return loop


def report_error(loop: asyncio.AbstractEventLoop, context: dict[str, Any]) -> None:
    """A command may run several loops in turn. Nobody waits for the calls of a closed one."""
    is_late = str(context.get("exception")) == "Event loop is closed"
    if not (is_late and HANDLER in context.get("message", "")):
        loop.default_exception_handler(context)


def new_busy_event_loop() -> asyncio.AbstractEventLoop:
    """Returns a loop that reads all of grpcio's wake-ups at once.

    All loops of a process share grpcio's socket, so no other thread may run `grpc.aio`: this loop
    could take a wake-up whose completion neither loop has handled.
    """
    loop = new_event_loop()
    if not grpcio_versions.is_tested():
        return loop
    add_reader = loop.add_reader

    def add(source: Any, callback: Callable[..., object], *arguments: object) -> None:
        name = getattr(getattr(callback, "func", None), "__qualname__", "")
        if name == HANDLER and isinstance(source, socket.socket):
            callback = partial(_handle, source, callback)
        add_reader(source, callback, *arguments)

    vars(loop)["add_reader"] = add
    return loop


def _handle(source: socket.socket, handle_completions: Callable[[], object]) -> None:
    """Each completion is queued before its byte is sent, and grpcio reads one of the bytes."""
    try:
        count = len(source.recv(MAX_BYTES, socket.MSG_PEEK | socket.MSG_DONTWAIT))
    except BlockingIOError:
        return
    # A completion for a closed loop makes grpcio raise. The later ones then still need their bytes.
    handle_completions()
    if count > 1:
        with suppress(BlockingIOError):
            source.recv(count - 1, socket.MSG_DONTWAIT)
