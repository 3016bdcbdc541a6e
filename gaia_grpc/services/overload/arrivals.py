"""The calls that wait to begin, on either transport and on streams of calls.

In one queue for all, a flood makes every call wait until its deadline, and the peer then works only
for callers that have left. So:

* probes, heartbeats, `GetStatus`, new tasks, new metrics and all other calls each have a lane, and
  take turns;
* within a lane, connections take turns, and the calls of each keep their order;
* new work also waits while its backlog is full, which keeps the log quick for other writes. Metrics
  wait long in a queue of their own, so with one backlog their age would shut out all new tasks;
* the lane of all other calls has a backlog too, of the commands that they have begun;
* so have the other calls of streams that need a task each, which leaves time to read the streams:
  a call's timeout begins only when it is read;
* once calls expire in a lane, it refuses those with a similar deadline that have little time left.

So a burst or a stall refuses nothing, as long as all calls can begin in time.

For 5 s after a call has expired, a lane refuses those that came with up to three times as much
time, and have less than 70 % of it and 3.5 s left. In a lasting surge, it then refuses any with
under 1 s left. Neither concerns the only call of a connection while another one floods the peer.

In a lasting flood, a grpcio port gives each connection the status OVERLOADED about once a second.
Its other refused calls get a bare CANCELLED, which costs half as much.

Clients whose calls a proxy puts on one connection share one turn.
"""

import asyncio
import math
import time
from collections import OrderedDict, deque
from collections.abc import Callable
from typing import NamedTuple

import structlog

from gaia_grpc.errors import OverloadedError
from gaia_grpc.http2.types import Arrival
from gaia_grpc.services.overload.backlog import NEW_WORK, PUBLISH_METRICS, Backlog
from gaia_grpc.services.overload.thresholds import (
    BEHIND_S,
    CROWD,
    CROWDED_MARGIN_S,
    CROWDED_S,
    EXPIRING_S,
    LONG_QUEUE,
    MARGIN_SHARE,
    MAX_MARGIN_S,
    MAX_STARTING,
    MAX_WAITING,
    SIMILAR,
)
from gaia_grpc.services.port.error_table import error_trailers, row_of, to_wire

VITAL = (
    "/grpc.health.v1.Health/Check",
    "/gaia.session.v1.SessionService/Heartbeat",
    "/gaia.cluster.v1.ClusterService/GetStatus",
)
WATCH_HEALTH = "/grpc.health.v1.Health/Watch"
"""With the service config, a new channel sends no call until this one has answered."""
OWN_LANES = frozenset((*VITAL, WATCH_HEALTH, *NEW_WORK))
"""The methods that a transport must tell from the others."""
STREAMED = "streamed"
"""Stands for the methods of those other calls of streams."""

CALLS_A_TURN = 4
"""Calls of one connection that begin together can share a command."""
MAX_REFUSALS = 256
"""In one lane and one iteration of the loop."""
LOOK_S = 0.01
"""The interval between two looks at a full backlog."""
SWEEP_S = 0.1
LOG_INTERVAL_S = 10.0

_REFUSAL = to_wire(
    OverloadedError(
        "the peer is overloaded and can't serve this call in time; nothing was applied",
        retry_after_ms=1_000,
    ),
    row_of(OverloadedError),
)
_TRAILERS = tuple(error_trailers(_REFUSAL.details))


class _Waiting(NamedTuple):
    call: Arrival
    weight: int
    ends_s: float
    given_s: float
    """The time that it had left when it came."""
    is_spared: bool


class _Queue(deque[_Waiting]):
    """The calls of one connection in one lane."""

    weight = 0
    started = 0
    """In its present turn."""


class _Lane:
    def __init__(self, backlog: Backlog | None = None) -> None:
        self.backlog = backlog
        self.queues: OrderedDict[str, _Queue] = OrderedDict()
        """By connection; the first has its turn."""
        self.behind_until_s = self.swept_s = self.long_until_s = -math.inf
        self.missed_s = 0.0
        """The most time that was given to a call that has expired since the lane fell behind."""

    @property
    def is_stopped(self) -> bool:
        return self.backlog is not None and self.backlog.is_full

    def fall_behind(self, given_s: float, now_s: float) -> None:
        if now_s >= self.behind_until_s:
            self.missed_s = 0.0
        if SIMILAR * given_s >= self.missed_s:
            self.behind_until_s = now_s + BEHIND_S

    def count_start(self, connection: str, weight: int) -> None:
        if (queue := self.queues.get(connection)) is not None:
            queue.started += weight
            if queue.started >= CALLS_A_TURN:
                queue.started = 0
                self.queues.move_to_end(connection)


class Arrivals:
    """Starts each call now, later or never. `refused` counts the last kind."""

    def __init__(self, load: Callable[[], float]) -> None:
        self.backlog, self.streamed_backlog = Backlog(load), Backlog(load)
        self.metric_backlog, self.write_backlog = Backlog(load), Backlog(load)
        """The second has the commands of plain calls and batches that are no new work."""
        self.refused = 0
        self._tasks, self._metrics = _Lane(self.backlog), _Lane(self.metric_backlog)
        self._others = _Lane(self.write_backlog)
        self._lanes = {each: _Lane() for each in VITAL} | dict.fromkeys(NEW_WORK, self._tasks)
        self._lanes[WATCH_HEALTH] = self._lanes[VITAL[0]]
        self._lanes[PUBLISH_METRICS] = self._metrics
        self._lanes[STREAMED] = _Lane(self.streamed_backlog)
        self._all_lanes = (*dict.fromkeys(self._lanes.values()), self._others)
        self._weight = self._starting = self._arrived = 0
        self._crowded_since_s = self._crowded_until_s = -math.inf
        self._is_due = False
        self._look: asyncio.TimerHandle | None = None
        self._logged_s = -math.inf

    def holds(self, method: str) -> bool:
        """Returns whether a call of a stream or batch must wait in the lane of that method."""
        lane = self._lanes[method]
        return bool(lane.queues) or lane.is_stopped

    def backlog_of(self, method: str) -> Backlog:
        """Returns the backlog in which the new work of a method counts."""
        return self.metric_backlog if method == PUBLISH_METRICS else self.backlog

    @property
    def refuses_new_work(self) -> bool:
        now_s = time.monotonic()
        return now_s < self._tasks.behind_until_s or now_s < self._metrics.behind_until_s

    def admits(self, method: str) -> bool:
        """See `Intake`."""
        lane = self._lanes.get(method, self._others)
        if lane.queues or self._starting >= MAX_STARTING:
            return False
        if time.monotonic() < lane.behind_until_s:
            return False  # its deadline needs a look
        if lane.is_stopped:
            return False
        self._starting += 1
        return True

    def hold(self, method: str, call: Arrival, weight: int = 1) -> None:
        """See `Intake`. A `weight` makes it count as so many calls."""
        lane, now_s = self._lanes.get(method, self._others), time.monotonic()
        left_s = call.time_remaining()
        if (queue := lane.queues.get(connection := call.peer())) is None:
            queue = lane.queues[connection] = _Queue()
        elif queue.weight >= LONG_QUEUE:
            lane.long_until_s = now_s + CROWDED_S
        is_spared = not queue and now_s < lane.long_until_s
        left_s = math.inf if left_s is None else left_s
        queue.append(_Waiting(call, weight, now_s + left_s, left_s, is_spared))
        queue.weight += weight
        self._weight += weight
        self._arrived += 1
        if self._weight > MAX_WAITING:
            self._make_room()
        self._serve_soon()

    def begun(self) -> None:
        """See `Intake`."""
        self._starting -= 1
        if self._weight:
            self._serve_soon()

    def close(self) -> None:
        """Refuses all calls that wait."""
        for lane in self._all_lanes:
            while lane.queues:
                self._refuse(self._take(lane, next(iter(lane.queues))).call)

    def count_refusals(self, count: int) -> None:
        self.refused += count
        if (now_s := time.monotonic()) - self._logged_s >= LOG_INTERVAL_S:
            self._logged_s = now_s
            structlog.get_logger("services").warning("overloaded", refused_total=self.refused)

    def _serve_soon(self) -> None:
        if not self._is_due:
            self._is_due = True
            asyncio.get_running_loop().call_soon(self._serve)

    def _look_again(self) -> None:
        self._look = None
        self._serve_soon()

    def _serve(self) -> None:
        self._is_due = False
        now_s = time.monotonic()
        if self._arrived >= CROWD:
            if now_s >= self._crowded_until_s:
                self._crowded_since_s = now_s
            self._crowded_until_s = now_s + CROWDED_S
        self._arrived = 0
        lanes = deque(lane for lane in self._all_lanes if lane.queues)
        for lane in [each for each in lanes if each.is_stopped]:
            lanes.remove(lane)
            if now_s >= lane.swept_s + SWEEP_S:
                self._sweep(lane, now_s)
            self._look = self._look or asyncio.get_running_loop().call_later(
                LOOK_S, self._look_again
            )
        # Counted by lane, or one message of the first lane would end each iteration for all.
        started, refused = dict.fromkeys(lanes, 0), dict.fromkeys(lanes, 0)
        while lanes and self._starting < MAX_STARTING:
            lane = lanes[0]
            if started[lane] >= MAX_STARTING or refused[lane] >= MAX_REFUSALS:
                lanes.popleft()
                self._serve_soon()
                continue
            connection = next(iter(lane.queues))
            waiting = self._take(lane, connection)
            if waiting.call.has_ended:
                refused[lane] += 1
            elif self._is_late(lane, waiting, now_s):
                refused[lane] += 1
                self._refuse(waiting.call)
            else:
                started[lane] += waiting.weight
                self._starting += 1
                waiting.call.start()
                lanes.rotate(-1)
                lane.count_start(connection, waiting.weight)
            if not lane.queues:
                lanes.remove(lane)

    def _sweep(self, lane: _Lane, now_s: float) -> None:
        """Refuses the late calls of a lane that stands still, so that their callers know soon."""
        most = self.refused + MAX_REFUSALS
        for connection, queue in list(lane.queues.items()):
            while queue and (queue[0].call.has_ended or self._is_late(lane, queue[0], now_s)):
                self._refuse(self._take(lane, connection).call)
                if self.refused >= most:
                    return
        lane.swept_s = now_s

    def _is_late(self, lane: _Lane, waiting: _Waiting, now_s: float) -> bool:
        left_s, given_s = waiting.ends_s - now_s, waiting.given_s
        is_behind = now_s < lane.behind_until_s and not waiting.is_spared
        backlog = lane.backlog if lane is self._tasks or lane is self._metrics else None
        margin_s = needed_s = 0.0 if backlog is None else backlog.needed_s
        if is_behind and given_s <= SIMILAR * lane.missed_s:
            margin_s = max(margin_s, min(MARGIN_SHARE * given_s, MAX_MARGIN_S))
        if left_s <= max(margin_s, EXPIRING_S):
            lane.fall_behind(given_s, now_s)
        if left_s <= max(needed_s, EXPIRING_S):
            lane.missed_s = max(lane.missed_s, given_s)
        if is_behind and now_s < self._crowded_until_s:
            # This keeps no lane behind, or callers that repeat at once would be refused for ever.
            margin_s = max(margin_s, min(CROWDED_MARGIN_S, now_s - self._crowded_since_s))
        return left_s <= margin_s

    def _take(self, lane: _Lane, connection: str, *, newest: bool = False) -> _Waiting:
        queue = lane.queues[connection]
        waiting = queue.pop() if newest else queue.popleft()
        queue.weight -= waiting.weight
        self._weight -= waiting.weight
        if not queue:
            del lane.queues[connection]
        return waiting

    def _refuse(self, call: Arrival) -> None:
        if not call.has_ended:
            self.count_refusals(1)
            call.end_with(_REFUSAL.code, _REFUSAL.message, _TRAILERS)

    def _make_room(self) -> None:
        """Shortens the longest queues, by enough to make this search rare."""
        queues = [(lane, *each) for lane in self._all_lanes for each in lane.queues.items()]
        most, now_s = max(queue.weight for *_, queue in queues), time.monotonic()
        longest = deque(each for each in queues if 2 * each[2].weight > most)
        while longest and self._weight > MAX_WAITING - MAX_WAITING // 100:
            lane, connection, queue = entry = longest.popleft()
            is_first_awaited = queue[0].ends_s > now_s and not queue[0].call.has_ended
            self._refuse(self._take(lane, connection, newest=is_first_awaited).call)
            if queue:
                longest.append(entry)
