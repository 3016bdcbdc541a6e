"""Lets batches that nobody waits for (`may_wait`) rest, and then go on together.

Devices that send one after the other would pay for a round of the log each. And code that runs once
after each sleep takes several times as long as in a row. So such calls rest until `SHARE_S` after
the last ones went. They were checked before, and count at the gate.

Any other call goes at once. It takes along only those of its students and sources, which it must
not pass. One portion is under way at a time. So when the peers fall behind, the backlog grows here
and not in the log, where a request for help would wait behind it.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from functools import partial
from itertools import count, islice
from typing import Generic, NamedTuple, Protocol, TypeVar

from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.common.expiries import Expiries

SHARE_S = 0.05
LEAST_TIME_S = 0.5
"""A call with less time does not rest."""
PORTION = 40
"""More calls at once would cost less, but urgent ones would wait longer while they are applied."""
PORTION_BATCHES = 80
"""A portion also ends here: devices that had to wait send many batches in a call."""
STRAGGLERS = 5
"""So many slow calls hold up no further portion."""
LOOK_S = 0.01
"""Between looks whether the last portion is done."""


class Batches(Hashable, Protocol):
    batches: Sequence[metrics_pb2.MetricBatch]
    is_done: bool


Call = TypeVar("Call", bound=Batches)


class Rest(NamedTuple):
    """The connection that may end a call's rest, and its longest time."""

    connection: str
    most_s: float


def rest_of(
    request: metrics_pb2.PublishMetricsRequest, connection: str, timeout_s: float
) -> Rest | None:
    """Returns None for a call that must go at once."""
    if not request.may_wait or timeout_s < LEAST_TIME_S:
        return None
    if request.sender_id:
        # A browser can't hurry its call when its student asks for help, so it joins no backlog.
        # All such rests end at the same moments, and still share a round.
        return Rest(connection, SHARE_S - asyncio.get_running_loop().time() % SHARE_S)
    return Rest(connection, timeout_s / 2)


def _subjects_of(call: Batches) -> set[str]:
    """Returns the ids within which order matters. Equal ones of two kinds only end a rest early."""
    found: set[str] = set()
    for batch in call.batches:
        found.update((batch.student_id, batch.source_id, batch.timeline_id))
    found.discard("")
    return found


def _first_portion(calls: Iterable[Call]) -> Iterator[Call]:
    batches = 0
    for call in islice(calls, PORTION):
        yield call
        batches += len(call.batches)
        if batches >= PORTION_BATCHES:
            return


class Sharing(Generic[Call]):
    """The resting calls of one peer."""

    def __init__(self, send: Callable[[Sequence[Call]], None]) -> None:
        self._send = send
        self._resting: dict[Call, tuple[int, str, set[str]]] = {}
        """The oldest first, each with its number, connection and subjects."""
        self._by_subject: dict[str, set[Call]] = {}
        self._numbers = count()
        self._portion: list[Call] = []
        self._expiries = Expiries()
        self._until_s = 0.0
        self._timer: asyncio.TimerHandle | None = None

    def __len__(self) -> int:
        return len(self._resting)

    def add(self, call: Call, rest: Rest | None) -> None:
        if rest is None:
            if self._resting:
                self._wake_about(_subjects_of(call))
            self._send((call,))
            return
        subjects = _subjects_of(call)
        self._resting[call] = next(self._numbers), rest.connection, subjects
        for subject in subjects:
            self._by_subject.setdefault(subject, set()).add(call)
        self._expiries.add(call, rest.most_s, partial(self._wake_about, subjects))
        if self._timer is None or len(self._resting) == PORTION:
            self._look()

    def discard(self, call: Call) -> None:
        """Forgets a call, if it rests."""
        if call in self._resting:
            self._expiries.remove(call)
            for subject in self._resting.pop(call)[2]:
                (others := self._by_subject[subject]).remove(call)
                if not others:
                    del self._by_subject[subject]

    def wake(self, connection: str | None = None) -> None:
        """Ends the rest of the calls of a connection, or of all."""
        own = [ids for _, at, ids in self._resting.values() if connection in (at, None)]
        self._wake_about(set[str]().union(*own))

    def _wake_about(self, subjects: Iterable[str]) -> None:
        """Sends the calls with these subjects, and those that they must not pass in turn."""
        left, found = list(subjects), []
        while left:
            for call in list(self._by_subject.get(left.pop(), ())):
                number, _, own = self._resting[call]
                found.append((number, call))
                left += own
                self.discard(call)
        if found:
            self._send([call for _, call in sorted(found)])

    def _look(self) -> None:
        """Lets the oldest calls go if their time has come, and plans the next look."""
        self._portion = [each for each in self._portion if not each.is_done]
        now_s = time.monotonic()
        is_due = len(self._resting) >= PORTION or now_s + LOOK_S / 2 >= self._until_s
        if self._resting and is_due and len(self._portion) <= STRAGGLERS:
            oldest = list(_first_portion(self._resting))
            for call in oldest:
                self.discard(call)
            self._portion += oldest
            self._until_s = now_s if self._resting else now_s + SHARE_S
            self._send(oldest)
        if (self._resting or self._portion) and self._timer is None:
            wait_s = max(self._until_s - now_s, LOOK_S)
            self._timer = asyncio.get_running_loop().call_later(wait_s, self._on_timer)

    def _on_timer(self) -> None:
        self._timer = None
        self._look()
