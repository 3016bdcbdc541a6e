"""The waits of calls with `may_wait`: which call has them, and what ends them early."""

import time
from collections.abc import Callable, Hashable
from dataclasses import dataclass
from functools import partial

from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.common.expiries import Expiries
from gaia_grpc.services.ingress import CLIENT_KEY
from gaia_grpc.services.overload.gate import MetricGate
from gaia_grpc.services.port.deadlines import Context
from gaia_grpc.services.port.metadata import find_text

MIN_TIMEOUT_S = 0.5
"""A call with less time does not wait."""
BROWSER_S = 0.05
RELEASE_EVERY_S = 0.125
"""Delayed responses leave together, since a thread that is woken for each one costs more."""
MAX_DELAYED_BATCHES = 8
"""A call with more already saves enough calls, and a delay would fill its sender's buffers."""


@dataclass(slots=True)
class Wait:
    connection: str
    max_s: float
    """After this time the call is urgent, or gets its delayed response."""
    may_delay: bool
    since_s: float
    is_browser: bool = False
    respond: Callable[[], object] | None = None
    """Set while the response is delayed."""


def connection_of(context: Context) -> str:
    """Names a client's connection. A proxy may carry the calls of many clients on one."""
    return f"{context.peer()} {find_text(context.invocation_metadata(), CLIENT_KEY)}"


def wait_of(
    request: metrics_pb2.PublishMetricsRequest,
    connection: str,
    timeout_s: float,
    *,
    can_hurry: bool,
    must_wait: bool,
) -> Wait | None:
    """Returns None for an urgent call. `can_hurry` says whether its sender can end a wait."""
    if not must_wait and (not request.may_wait or timeout_s < MIN_TIMEOUT_S):
        return None
    now_s = time.monotonic()
    if request.sender_id:
        # A browser can't hurry its call when its student asks for help, so it joins no backlog.
        # All such waits end at the same moments, and still share a round.
        return Wait(connection, BROWSER_S - now_s % BROWSER_S, False, now_s, is_browser=True)
    may_delay = can_hurry and len(request.batches) <= MAX_DELAYED_BATCHES
    return Wait(connection, timeout_s / 2, may_delay, now_s)


class Waits[Call: Hashable]:
    """The calls of one peer that may wait, from their arrival to their response."""

    def __init__(
        self, gate: MetricGate, max_delayed: int, make_urgent: Callable[[Call], object]
    ) -> None:
        self._pace = gate.pace
        self._overload = gate.overload
        self._max_delayed = max_delayed
        self._make_urgent = make_urgent
        self._waits: dict[Call, Wait] = {}
        self._by_connection: dict[str, dict[Call, None]] = {}
        self._expiries = Expiries()

    def __len__(self) -> int:
        return len(self._waits)

    def add(self, call: Call, wait: Wait) -> None:
        self._waits[call] = wait
        self._by_connection.setdefault(wait.connection, {})[call] = None
        if self._may_become_urgent(wait):
            self._expiries.add(call, wait.max_s, partial(self._expire, call))
        if wait.may_delay:
            self._pace.count_call()

    def respond(self, call: Call, respond: Callable[[], object], *, is_stored: bool) -> None:
        """Calls `respond` now, or after the delay that the peer's load asks for."""
        wait, pace = self._waits.get(call), self._pace
        if wait is not None and wait.may_delay and is_stored and pace.delayed < self._max_delayed:
            due_s = min(pace.plan_response(wait.since_s), wait.since_s + wait.max_s)
            if (left_s := due_s - due_s % RELEASE_EVERY_S - time.monotonic()) > 0:
                wait.respond = respond
                pace.delayed += 1
                pace.delayed_total += 1
                self._expiries.add(call, left_s, partial(self._end, call))
                return
        if wait is not None:
            self._remove(call)
        respond()

    def hurry(self, connection: str | None = None) -> None:
        """Ends the waits of a connection, or all."""
        calls = self._waits if connection is None else self._by_connection.get(connection, {})
        for call in list(calls):
            self._end(call)

    def skip_delay(self, call: Call) -> None:
        if (wait := self._waits.get(call)) is not None:
            wait.may_delay = False

    def _may_become_urgent(self, wait: Wait) -> bool:
        """Under overload every call would, and a request for help would wait behind them all."""
        return wait.is_browser or not self._overload.is_active

    def _expire(self, call: Call) -> None:
        if self._may_become_urgent(self._waits[call]):
            self._end(call)

    def _end(self, call: Call) -> None:
        if (respond := self._remove(call).respond) is None:
            self._make_urgent(call)
        else:
            self._pace.delayed -= 1
            respond()

    def _remove(self, call: Call) -> Wait:
        wait = self._waits.pop(call)
        self._expiries.remove(call)
        del (others := self._by_connection[wait.connection])[call]
        if not others:
            del self._by_connection[wait.connection]
        return wait
