"""Stops a worker on Ctrl-C and SIGTERM, in the same way on all systems and event loops."""

import os
import signal
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

SIGNALS = tuple(
    getattr(signal, name)
    for name in ("SIGTERM", "SIGINT", "SIGBREAK")  # Windows ends a process group with SIGBREAK
    if hasattr(signal, name)
)
_replaced: list[dict[int, Any]] = []
"""The handlers from before each `on_stop_signals` that is in force."""
_forking = threading.local()


def _restore(handlers: dict[int, Any]) -> None:
    for number, handler in handlers.items():
        signal.signal(number, handler or signal.SIG_DFL)


def _block_during_fork() -> None:
    """Python discards the signals that reach a child before `_restore_in_child` runs."""
    if _replaced:
        _forking.mask = signal.pthread_sigmask(signal.SIG_BLOCK, SIGNALS)


def _unblock() -> None:
    if (mask := vars(_forking).pop("mask", None)) is not None:
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)


def _restore_in_child() -> None:
    """A forked child has no worker to stop, and would outlive the SIGTERM of its pool."""
    while _replaced:
        _restore(_replaced.pop())
    _unblock()


if hasattr(os, "register_at_fork"):  # Windows does not fork
    os.register_at_fork(
        before=_block_during_fork, after_in_parent=_unblock, after_in_child=_restore_in_child
    )


@contextmanager
def on_stop_signals(stop: Callable[[], object]) -> Iterator[None]:
    """Calls `stop` on each signal that asks the program to end. Works only in the main thread.

    `stop` runs between any two steps of the main thread, so it must be safe there. This does not
    use `loop.add_signal_handler`, which Windows lacks.
    """
    before = {number: signal.signal(number, lambda *_: stop()) for number in SIGNALS}
    _replaced.append(before)
    try:
        yield
    finally:
        if before in _replaced:
            _replaced.remove(before)
        _restore(before)
