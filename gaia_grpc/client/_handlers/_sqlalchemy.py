"""Ends the transactions of SQLAlchemy sessions that nobody can reach. It never imports SQLAlchemy.

Such a session, as that of `scoped_session` in an ended thread, is part of a reference cycle. It
keeps its connection and its locks until a full garbage collection. An idle worker makes none.
"""

from __future__ import annotations

import asyncio
import gc
import sys
import threading
import time

SESSION_MODULE = "sqlalchemy.orm.session"
POLL_S = 0.005
PAUSE_FACTOR = 4
"""After a collection, the next one waits so many times its duration, since it stops all threads."""


def _has_open_transaction() -> bool:
    sessions = getattr(sys.modules.get(SESSION_MODULE), "_sessions", None)
    references = () if sessions is None else sessions.valuerefs()  # other threads add sessions
    return any((session := each()) is not None and session.in_transaction() for each in references)


class SessionCollector:
    """Collects garbage soon after a failure, if any session is in a transaction then."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self._loop = loop
        self._ending: list[threading.Thread] = []
        self._timer: asyncio.TimerHandle | None = None
        self._earliest_s = 0.0

    def request(self, after: threading.Thread | None = None) -> None:
        """Asks for a collection, once that thread has ended."""
        if SESSION_MODULE not in sys.modules:
            return
        if after is not None:
            self._ending.append(after)
        if self._timer is None:
            delay_s = max(POLL_S, self._earliest_s - time.monotonic())
            self._timer = self._loop.call_later(delay_s, self._collect)

    def _collect(self) -> None:
        self._timer = None
        self._ending = [each for each in self._ending if each.is_alive()]
        if _has_open_transaction():
            began_s = time.thread_time()
            gc.collect()
            self._earliest_s = time.monotonic() + PAUSE_FACTOR * (time.thread_time() - began_s)
        if self._ending:
            self.request()
