"""Ends the transactions of SQLAlchemy sessions that nobody can reach. It never imports SQLAlchemy.

Such a session, as that of `scoped_session` in an ended thread, is part of a reference cycle. It
keeps its connection and its locks until a full garbage collection. An idle worker makes none.

These collections take at most a fifth of the worker's time.
"""

import asyncio
import gc
import sys
import threading
import time
from dataclasses import dataclass
from typing import Any
from weakref import WeakKeyDictionary, WeakSet

SESSION_MODULE = "sqlalchemy.orm.session"
WAIT_S = 0.05
"""Most transactions of running tasks end within this time, and so cause no collection."""
PAUSE_FACTOR = 4
"""After a collection, the next one waits so many times its duration, since it stops all threads."""


def _transaction_of(session: Any) -> object:
    """SQLAlchemy 1.3 has only the attribute, and 2.0 only the method."""
    return session.get_transaction() if hasattr(session, "get_transaction") else session.transaction


def _open_transactions() -> list[object]:
    sessions = getattr(sys.modules.get(SESSION_MODULE), "_sessions", None)
    references = () if sessions is None else sessions.valuerefs()  # other threads add sessions
    found = (_transaction_of(session) for each in references if (session := each()) is not None)
    return [each for each in found if each is not None]


@dataclass(slots=True, eq=False)
class _Failure:
    transactions: WeakSet[object]
    """Those that it may have left."""
    thread: threading.Thread | None
    at_s: float

    @property
    def has_settled(self) -> bool:
        is_ending = self.thread is not None and self.thread.is_alive()
        return not is_ending and time.monotonic() >= self.at_s + WAIT_S

    @property
    def has_open_transaction(self) -> bool:
        return any(each in self.transactions for each in _open_transactions())


class SessionCollector:
    """Collects garbage soon after a failure, if a transaction stays open that it may have begun."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self._loop = loop
        self._first_seen_s: WeakKeyDictionary[object, float] = WeakKeyDictionary()
        self._failures: list[_Failure] = []
        self._timer: asyncio.TimerHandle | None = None
        self._earliest_s = 0.0

    def request(self, began_s: float, after: threading.Thread | None = None) -> None:
        """Notes the failure of a thread or attempt. Older transactions are not its own."""
        now_s, seen_s = time.monotonic(), self._first_seen_s
        newer = [each for each in _open_transactions() if seen_s.setdefault(each, now_s) >= began_s]
        if newer:
            self._failures.append(_Failure(WeakSet(newer), after, now_s))
            self._schedule()

    def _schedule(self) -> None:
        if self._timer is None and self._failures:
            delay_s = max(WAIT_S, self._earliest_s - time.monotonic())
            self._timer = self._loop.call_later(delay_s, self._collect)

    def _collect(self) -> None:
        self._timer = None
        settled = {each for each in self._failures if each.has_settled}
        self._failures = [each for each in self._failures if each not in settled]
        if any(each.has_open_transaction for each in settled):
            began_s = time.monotonic()
            gc.collect()
            ended_s = time.monotonic()
            self._earliest_s = ended_s + PAUSE_FACTOR * (ended_s - began_s)
        self._schedule()
