"""Lets many async handlers take turns with a few connections to one database.

Between its calls, a handler leaves its connection here, and gets it back unless another has needed
it. Connections that stay in use make room for further ones, so that nobody waits for long.
"""

from __future__ import annotations

import math
import threading
import time
from collections.abc import Callable, Hashable
from dataclasses import dataclass
from typing import Any

LONG_S = 1.0
QUIET_S = 0.25
"""A connection is stalled if its user has kept it for `LONG_S`, or for `QUIET_S` without a query,
as during a blocking call to a model."""
REFUSED_S = 1.0
"""After the database has refused a connection, no further one is opened for this time."""
POLL_S = 0.02


@dataclass(slots=True, eq=False)
class IdleConnection:
    connection: Any
    """That of the driver."""
    last_user: Hashable
    close_at_s: float | None
    is_expected_back: bool
    """Whether its last user's attempt still runs."""
    answered_s: float = 0.0
    """When it last worked."""


@dataclass(slots=True)
class _Use:
    since_s: float
    quiet_since_s: float = math.inf

    @property
    def stalls_at_s(self) -> float:
        return min(self.since_s + LONG_S, self.quiet_since_s + QUIET_S)


class ConnectionPool:
    """Each thread calls the methods for itself. The pool neither opens nor closes a connection."""

    def __init__(self, size: int) -> None:
        """`size` connections may be open.

        Each stalled one allows two more. Once a user has waited for `LONG_S`, each such period of
        its wait allows `size` more.
        """
        self._size = size
        self._idle: list[IdleConnection] = []
        self._uses: dict[Hashable, _Use] = {}
        """By the users that have a connection, or are opening one."""
        self._waits_since_s: dict[Hashable, float] = {}
        self._refused_until_s, self._accepted = 0.0, 0
        self._changed = threading.Condition()
        self._first_in_line = threading.Lock()
        """Only its holder watches the connections, so that a change wakes one thread."""

    def take(self, user: Hashable, has_left: Callable[[], bool]) -> IdleConnection | None:
        """Waits for an idle connection. None allows the user to open one.

        Raises:
            ConnectionAbortedError: the user's caller has left during the wait.
        """
        with self._changed:
            own = self.take_own(user)
            if user in self._uses:  # it has its own again, or reconnects within a call
                return own
            self._waits_since_s[user] = time.monotonic()
        with self._first_in_line, self._changed:
            try:
                while not self._idle and self._count >= self._limit():
                    if has_left():
                        raise ConnectionAbortedError("cancelled while waiting for a connection")
                    self._changed.wait(POLL_S)
            finally:
                del self._waits_since_s[user]
            self.note_query(user)
            if (free := self.take_free()) is not None:
                return free
            # Without a need to share, each attempt keeps its connection from call to call.
            must_share = self._count > self._size or self._is_refused
            return self._idle.pop(0) if self._idle and must_share else None

    def take_own(self, user: Hashable) -> IdleConnection | None:
        """Returns the connection that the user has left in this attempt, if it is still here."""
        with self._changed:
            own = self._remove(lambda each: each.is_expected_back and each.last_user == user)
            if own is not None:
                self.note_query(user)
            return own

    def take_free(self) -> IdleConnection | None:
        """Returns a connection whose attempt has ended. It no longer counts."""
        with self._changed:
            return self._remove(lambda each: not each.is_expected_back)

    def take_surplus(self) -> IdleConnection | None:
        """The same as `take_free`, if there are too many."""
        with self._changed:
            return self.take_free() if self._count > self._limit() else None

    def give_back(self, idle: IdleConnection) -> bool:
        """Returns False if there are enough, so that the user must close it."""
        with self._changed:
            self.note_closed(idle.last_user)
            if has_room := self._count < self._limit():
                self._idle.append(idle)
            return has_room

    def note_query(self, user: Hashable) -> None:
        with self._changed:
            self._uses.setdefault(user, _Use(time.monotonic())).quiet_since_s = math.inf

    def note_response(self, user: Hashable) -> None:
        with self._changed:
            if (use := self._uses.get(user)) is not None:
                use.quiet_since_s = time.monotonic()

    def note_closed(self, user: Hashable) -> None:
        with self._changed:
            if self._uses.pop(user, None) is not None:
                self._changed.notify()

    def note_refused(self, user: Hashable) -> bool:
        """The database is full. Returns whether other users have connections to wait for."""
        with self._changed:
            self.note_closed(user)
            self._accepted = self._count
            self._refused_until_s = time.monotonic() + REFUSED_S if self._accepted else 0.0
            return self._accepted > 0

    @property
    def _count(self) -> int:
        return len(self._idle) + len(self._uses)

    @property
    def _is_refused(self) -> bool:
        return time.monotonic() < self._refused_until_s

    def _limit(self) -> int:
        now_s = time.monotonic()
        stalled = sum(each.stalls_at_s <= now_s for each in self._uses.values())
        waited_s = now_s - min(self._waits_since_s.values(), default=now_s)
        limit = self._size * (1 + int(waited_s / LONG_S)) + 2 * stalled
        return min(limit, self._accepted) if self._is_refused else limit

    def _remove(self, matches: Callable[[IdleConnection], bool]) -> IdleConnection | None:
        found = next(filter(matches, reversed(self._idle)), None)
        if found is not None:
            self._idle.remove(found)
        return found
