"""Calls of one stream or batch, while they wait for their turn in `Arrivals`."""

import asyncio
import math
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import closing
from contextvars import copy_context

from gaia.batch.v1 import batch_pb2
from gaia.metrics.v1 import metrics_pb2
from google.protobuf.message import DecodeError

from gaia_grpc.services.batches.merging import SmallCall
from gaia_grpc.services.batches.single import CallContext
from gaia_grpc.services.overload.arrivals import Arrivals
from gaia_grpc.services.overload.backlog import ENQUEUE_TASK, NEW_WORK, PUBLISH_METRICS
from gaia_grpc.services.overload.thresholds import REFUSING_S

CALL_BYTES = 4 << 10
"""A larger request counts as several waiting calls."""
BATCH_WEIGHT = 10
"""A batch that waits counts as a running call. This keeps them below half of the limit on those."""
CLAIM_TASKS = "/gaia.task.v1.TaskService/ClaimTasks"

Start = Callable[[list[SmallCall]], object]


def is_new_work(call: SmallCall | batch_pb2.BatchedCall) -> bool:
    """Metrics that may wait have their own queue, in which urgent ones overtake them."""
    if call.method != PUBLISH_METRICS:
        return call.method in NEW_WORK
    try:
        return not metrics_pb2.PublishMetricsRequest.FromString(call.request).may_wait
    except DecodeError:
        return False  # its handler reports that


def lane_of(call: SmallCall | batch_pb2.BatchedCall) -> str:
    """Returns the lane of a call that must wait; a claim waits behind the new tasks."""
    return PUBLISH_METRICS if call.method == PUBLISH_METRICS else ENQUEUE_TASK


def must_wait(calls: Iterable[SmallCall | batch_pb2.BatchedCall], claims: bool) -> Iterator[bool]:
    """Says it of each call of a message. With `claims`, no claim passes a task that it may want."""
    has_enqueued = False
    for call in calls:
        has_enqueued |= claims and call.method == ENQUEUE_TASK
        yield is_new_work(call) or (has_enqueued and call.method == CLAIM_TASKS)


class HeldWork:
    """Refuses all its calls if one is late, so that their retries can keep their order."""

    def __init__(self, arrivals: Arrivals, stream: CallContext, lane: str) -> None:
        self.arrivals, self.stream, self._lane = arrivals, stream, lane
        self.runs: dict[_Run, None] = {}
        self._refuses_until_s = -math.inf

    @property
    def is_needed(self) -> bool:
        return self.arrivals.holds(self._lane) or time.monotonic() < self._refuses_until_s

    @property
    def is_idle(self) -> bool:
        return not self.runs and time.monotonic() >= self._refuses_until_s

    def add(self, calls: list[SmallCall], start: Start, refuse: Start, weight: int = 0) -> None:
        """Takes calls with one timeout. `start` gets them with the time that they have left.

        They count as `weight` more calls than they are.
        """
        if time.monotonic() < self._refuses_until_s:
            self.arrivals.count_refusals(len(calls))
            refuse(calls)
            return
        run = _Run(self, calls, start, refuse)
        self.runs[run] = None
        weight += sum(1 + len(call.request) // CALL_BYTES for call in calls)
        self.arrivals.hold(self._lane, run, weight)

    def cancel(self, call_ids: set[int]) -> list[int]:
        """Removes the calls with these ids that wait, and returns their ids."""
        found = []
        for run in list(self.runs):
            found += [each.call_id for each in run.calls if each.call_id in call_ids]
            run.calls = [each for each in run.calls if each.call_id not in call_ids]
            if not run.calls:
                del self.runs[run]
        return found

    def refuse_all(self) -> None:
        if self._lane in NEW_WORK:
            self._refuses_until_s = time.monotonic() + REFUSING_S
        runs, self.runs = self.runs, {}
        # `Arrivals` has counted the first.
        self.arrivals.count_refusals(sum(len(run.calls) for run in runs) - 1)
        for run in runs:
            run.refuse(run.calls)
            run.calls = []

    def close(self) -> None:
        for run in self.runs:
            run.calls = []
        self.runs.clear()


async def has_turn(arrivals: Arrivals, batch: CallContext, calls: list[SmallCall]) -> bool:
    """Waits for the turn of a batch's new work. Returns False if that is refused."""
    turn: asyncio.Queue[bool] = asyncio.Queue()
    lane = ENQUEUE_TASK if ENQUEUE_TASK in map(lane_of, calls) else PUBLISH_METRICS
    with closing(HeldWork(arrivals, batch, lane)) as held:
        start, refuse = (lambda _: turn.put_nowait(True)), (lambda _: turn.put_nowait(False))
        held.add(calls, start, refuse, BATCH_WEIGHT)
        return await turn.get()


class _Run:
    """An `Arrival`: neighbours in one message."""

    __slots__ = ("_context", "_held", "_origin", "_start", "calls", "refuse")

    def __init__(self, held: HeldWork, calls: list[SmallCall], start: Start, refuse: Start) -> None:
        self._held, self.calls, self._start, self.refuse = held, calls, start, refuse
        self._context = CallContext(held.stream, calls[0].timeout_ms)
        self._origin = copy_context()  # `start` runs in the context of some other caller

    @property
    def has_ended(self) -> bool:
        return not self.calls

    def peer(self) -> str:
        return self._context.peer()

    def time_remaining(self) -> float | None:
        return self._context.time_remaining()

    def start(self) -> None:
        del self._held.runs[self]
        asyncio.get_running_loop().call_soon(self._held.arrivals.begun)
        left_s = self.time_remaining()
        timeout_ms = 0 if left_s is None else int(left_s * 1000) + 1
        calls = [call._replace(timeout_ms=timeout_ms) for call in self.calls]
        self._origin.run(self._start, calls)

    def end_with(self, *_: object) -> None:
        self._held.refuse_all()
