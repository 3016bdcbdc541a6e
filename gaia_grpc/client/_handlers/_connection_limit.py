"""Lets many async handlers take turns with a few database connections.

Each handler keeps its own thread and connection, so that none sees another's state. A thread that
wants to connect waits until fewer than `MAX_CONNECTIONS` others are connected, and makes idle
threads close their connections.
"""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Hashable
from dataclasses import dataclass

MAX_CONNECTIONS = 4
"""As in Django's default pool."""
TURN_S = 0.02
"""A connection stays open at least this long, so that calls in quick succession need only one."""
STUCK_S = 0.25
"""A connection that has been in use for this time, multiplied by the number of connections, no
longer counts. So hanging queries stop nobody, and a slow database gets new connections slowly."""


@dataclass(slots=True)
class _Connection:
    opened_s: float
    used_since_s: float
    close: Callable[[], object] | None = None
    """Makes its thread close it, without waiting. None while it is in use."""


class ConnectionLimit:
    """The connections of some threads. Each thread calls the methods for itself."""

    def __init__(self) -> None:
        self._connections: dict[Hashable, _Connection] = {}
        self._changed = threading.Condition()
        self._first_in_line = threading.Lock()
        """Only its holder watches the connections, so that a change wakes one thread."""

    def wait_for_turn(self, thread: Hashable) -> None:
        """Returns when the thread may connect. Its connection is then in use."""
        if thread not in self._connections:
            with self._first_in_line, self._changed:
                while not self._make_room():
                    self._changed.wait(TURN_S / 2)
                self.note_in_use(thread)

    def note_in_use(self, thread: Hashable) -> None:
        with self._changed:
            now_s = time.monotonic()
            connection = self._connections.setdefault(thread, _Connection(now_s, now_s))
            if connection.close is not None:
                connection.used_since_s, connection.close = now_s, None

    def note_idle(self, thread: Hashable, close: Callable[[], object]) -> None:
        with self._changed:
            self.note_in_use(thread)
            self._connections[thread].close = close
            self._changed.notify()

    def note_closed(self, thread: Hashable) -> None:
        with self._changed:
            if self._connections.pop(thread, None) is not None:
                self._changed.notify()

    def _make_room(self) -> bool:
        now_s = time.monotonic()
        stuck_before_s = now_s - STUCK_S * len(self._connections)
        counted = [
            (thread, each)
            for thread, each in self._connections.items()
            if each.close is not None or each.used_since_s > stuck_before_s
        ]
        surplus = len(counted) + 1 - MAX_CONNECTIONS
        for thread, each in counted:  # the oldest is first
            if surplus > 0 and each.close is not None and now_s - each.opened_s >= TURN_S:
                del self._connections[thread]
                each.close()
                surplus -= 1
        return surplus <= 0
