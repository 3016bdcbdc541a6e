"""Packs the metric batches of many callers into few log entries.

Calls and streams submit their batches here. One task packs as many batches as a command
holds and proposes the command. Meanwhile more batches gather, so many small calls need few entries.
At most `max_metrics_in_log` metrics are proposed at once. So another command waits behind no more
than that many in the log, however many metrics wait here.

An entry whose work is done leaves its last batches (state/base/work.py). They return to the queue.
"""

from __future__ import annotations

import asyncio
import time
from collections import deque
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from gaia.command.v1 import command_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc import errors
from gaia_grpc.services.access.caller import CALLER, Origin, origin
from gaia_grpc.services.access.rights import OPERATOR
from gaia_grpc.services.ingress import Ingress, Outcome, propose
from gaia_grpc.services.metrics.gate import Hold, MetricGate
from gaia_grpc.services.metrics.sharing import Rest, Sharing
from gaia_grpc.services.settings_cache import SettingsCache
from gaia_grpc.state.base.commands import OMISSIONS_LEVEL
from gaia_grpc.state.windows.packing import Packing, pack_batch

MAX_METRICS_PER_COMMAND = 5_000
MAX_PARTS_PER_COMMAND = 600
"""Limits batches, their types and their marks of missing metrics. With both limits, an entry nearly
always has room for the whole command."""
MAX_WINDOW_BATCHES = 32
"""Limits the batches of one student in one app, so that others get their turn."""
MAX_COMMANDS_IN_LOG = 4
"""While so many are proposed, batches gather for the next one."""
PACK_SLICE_NS = 2_000_000
"""Packing pauses after this time, since peers wait for heartbeats."""

Order = dict[tuple[str, ...], object]
"""Timelines, sources and windows, each with the value that batches give it."""
ANY = object()
"""A value that differs from every other."""


@dataclass(slots=True)
class Published:
    """One result for each batch, and the place of the last log entry."""

    results: list[metrics_pb2.BatchResult]
    term: int
    index: int


Finish = Callable[[Published | Exception], object]


@dataclass(eq=False, slots=True)
class Submission:
    """The batches of one caller; `finish` gets their results, or an error."""

    batches: Sequence[metrics_pb2.MetricBatch]
    deadline_s: float
    finish: Finish
    origin: Origin
    max_sources: int = 0
    """The most sources that the caller's principal may have; 0 is no limit."""
    results: dict[int, metrics_pb2.BatchResult] = field(default_factory=dict)
    """By the batch's position, since a later command may be answered first."""
    term: int = 0
    index: int = 0
    next_batch: int = 0
    """Position of the first batch that is not packed."""
    packed: deque[Packed] = field(default_factory=deque)
    """Packed batches for which a command or an entry had no room."""
    proposed: bool = False
    is_queued: bool = False
    is_done: bool = False

    def settle(self, place: int, result: metrics_pb2.BatchResult, outcome: Outcome) -> None:
        """Stores the result of one batch; the last one ends the submission."""
        self.results[place] = result
        if outcome.index > self.index:
            self.term, self.index = outcome.term, outcome.index
        if len(self.results) == len(self.batches):
            ordered = [self.results[at] for at in range(len(self.batches))]
            self.end(Published(ordered, self.term, self.index))

    def expire(self) -> None:
        """Ends the submission with what is known: nothing was stored, or perhaps something."""
        unknown = errors.OutcomeUnknownError("not committed in time")
        text = "the metrics before these were not committed in time; nothing was applied"
        self.end(unknown if self.proposed else errors.UnavailableError(text))

    def end(self, outcome: Published | Exception) -> None:
        if not self.is_done:
            self.is_done = True
            self.finish(outcome)

    @property
    def unpacked(self) -> bool:
        """Whether batches are left for the next command."""
        waits = bool(self.packed) or self.next_batch < len(self.batches)
        return waits and not self.is_done


@dataclass(slots=True)
class Packed:
    """One batch, ready for the log."""

    place: int
    """Position of the batch in its submission."""
    sent: int
    """Metrics that the sender put into the batch."""
    packing: Packing
    metrics: int
    parts: int
    """Counts the batch itself, its types and its marks of missing metrics."""
    window: tuple[str, str, str]
    """Timeline, student and app."""

    @property
    def order(self) -> Order:
        """Returns what the batch sets. It must not pass a batch that sets one of these otherwise.

        A timeline's clock makes earlier batches late. A source's later epoch makes the first batch
        of an earlier one too old. A window stays in the classroom of its last batch.
        """
        batch = self.packing.batch
        if batch.timeline_id:
            return {("timeline", batch.timeline_id): ANY}
        order: Order = {self.window: batch.classroom_id}
        if batch.source_id:
            order["source", batch.source_id] = batch.source_epoch
        return order


@dataclass(slots=True)
class Gathered:
    """The batches of the next command, with their submissions; limits the work to apply them."""

    room: int
    ahead: Order
    """That of earlier batches that may yet be left or lost, or that did not fit."""
    order: Order = field(default_factory=dict)
    parts: list[tuple[Submission, Packed]] = field(default_factory=list)
    metrics: int = 0
    pieces: int = 0
    full: bool = False
    _windows: dict[tuple[str, str, str], int] = field(default_factory=dict)

    @property
    def submissions(self) -> list[Submission]:
        return list(dict.fromkeys(submission for submission, _ in self.parts))

    def take(self, submission: Submission, packed: Packed) -> bool:
        """Adds a batch, or returns False if it does not fit. An empty command has room for any."""
        order = packed.order
        if self.parts:
            pieces = self.pieces + packed.parts
            if self.metrics + packed.metrics > self.room or pieces > MAX_PARTS_PER_COMMAND:
                self.full = True
                return False
        before = self._windows.get(packed.window, 0)
        is_due = packed.window[0] or before < MAX_WINDOW_BATCHES
        if not is_due or _conflicts(self.ahead, order):
            self.ahead.update(dict.fromkeys(order, ANY))
            return False
        _join(self.order, order)
        self.parts.append((submission, packed))
        self.metrics += packed.metrics
        self.pieces += packed.parts
        self._windows[packed.window] = before + 1
        return True


def _conflicts(order: Order, other: Order) -> Sequence[tuple[str, ...]]:
    """Returns the keys that both set, but not to the same value."""
    if order.keys().isdisjoint(other.keys()):
        return ()
    return [
        key
        for key, value in other.items()
        if key in order and (value is ANY or order[key] != value)
    ]


def _join(order: Order, other: Order) -> None:
    conflicts = _conflicts(order, other)
    order.update(other)
    for key in conflicts:
        order[key] = ANY


class Publisher:
    """Packs and proposes checked batches of all callers of one peer."""

    def __init__(self, ingress: Ingress, settings: SettingsCache, gate: MetricGate) -> None:
        self.gate = gate
        self._ingress = ingress
        self._settings = settings
        self._max_in_log = ingress.limits.max_metrics_in_log
        self.sharing = Sharing(self._enqueue)
        self._queue: deque[Submission] = deque()
        self._left: list[tuple[Submission, Packed, bool]] = []
        """Batches that their entries have left, and whether that entry has served their caller."""
        self._gathering: asyncio.Task[None] | None = None
        self._commands: dict[asyncio.Task[None], Gathered] = {}
        self._in_log = 0
        self._woken = asyncio.Event()
        """Set when a command is done or a new submission is queued."""

    def submit(
        self,
        batches: Sequence[metrics_pb2.MetricBatch],
        hold: Hold,
        timeout_s: float,
        finish: Finish,
        rest: Rest | None = None,
    ) -> Callable[[], None]:
        """Queues batches; frees their room once they have results or an error.

        Returns a function for a caller who leaves: it drops the batches that are not proposed.
        """
        expiries = self._ingress.expiries

        def end(outcome: Published | Exception) -> None:
            expiries.remove(submission)
            self.sharing.discard(submission)
            submission.finish = bool  # or the two would be left to the garbage collector
            self.gate.release(hold)
            finish(outcome)

        submission = Submission(
            batches, time.monotonic() + timeout_s, end, origin(), is_queued=True
        )
        if (caller := CALLER.get()) is not None and caller.role != OPERATOR:
            submission.max_sources = self._ingress.limits.max_sources_per_principal
        expiries.add(submission, timeout_s, submission.expire)
        self.sharing.add(submission, rest)
        return lambda: submission.end(errors.OutcomeUnknownError("the caller has left"))

    def _enqueue(self, submissions: Sequence[Submission]) -> None:
        self._queue += submissions
        self._wake()

    def _wake(self) -> None:
        """Sends what is queued, as soon as the log has room."""
        self._woken.set()
        if self._gathering is None or self._gathering.done():
            self._gathering = asyncio.get_running_loop().create_task(self._serve())

    async def close(self) -> None:
        """Waits for all commands; each has a deadline."""
        self.sharing.wake()
        while busy := [
            each for each in (self._gathering, *self._commands) if each and not each.done()
        ]:
            await asyncio.wait(busy)

    async def _serve(self) -> None:
        """Makes commands until the queue is empty."""
        while self._queue or self._left:
            self._queue_again()
            room = min(MAX_METRICS_PER_COMMAND, self._max_in_log - self._in_log)
            if len(self._commands) >= MAX_COMMANDS_IN_LOG or (self._commands and room <= 0):
                self._woken.clear()
                await self._woken.wait()
                continue
            self._woken.clear()
            gathered = Gathered(room, {})
            for other in self._commands.values():
                _join(gathered.ahead, other.order)
            try:
                max_future_ms = await self._settings.number("metrics.max_future")
                one_in = await self._settings.number("metrics.sampling")
                await self._gather(gathered, max_future_ms, one_in)
            except Exception as error:  # for every caller; the interceptor maps it
                for submission in [*self._queue, *gathered.submissions]:
                    submission.end(error)
                self._queue.clear()
                return
            if gathered.parts:
                self._in_log += gathered.metrics
                task = asyncio.get_running_loop().create_task(self._send(gathered))
                self._commands[task] = gathered
                task.add_done_callback(self._sent)
            elif self._commands:
                await self._woken.wait()

    async def _gather(self, gathered: Gathered, max_future_ms: int, one_in: int) -> None:
        """Fills the next command with batches from the front of the queue.

        A caller whose batches fill a whole command goes to the end of the queue.
        """
        passed: list[Submission] = []
        try:
            await self._take_queued(gathered, passed, max_future_ms, one_in)
        finally:
            if len(passed) == 1 and gathered.submissions == passed:
                self._queue.append(passed[0])
            else:
                self._queue.extendleft(reversed(passed))

    async def _take_queued(
        self, gathered: Gathered, passed: list[Submission], max_future_ms: int, one_in: int
    ) -> None:
        """Fills the command; adds submissions with batches left to `passed`."""
        slice_end_ns = time.perf_counter_ns() + PACK_SLICE_NS
        while self._queue and not gathered.full:
            submission = self._queue.popleft()
            while submission.unpacked:
                if not submission.packed and not self._pack(submission, max_future_ms, one_in):
                    break
                if not gathered.take(submission, submission.packed[0]):
                    break
                submission.packed.popleft()
                if time.perf_counter_ns() >= slice_end_ns:
                    await asyncio.sleep(0)
                    slice_end_ns = time.perf_counter_ns() + PACK_SLICE_NS
            submission.is_queued = submission.unpacked
            if submission.is_queued:
                passed.append(submission)

    def _pack(self, submission: Submission, max_future_ms: int, one_in: int) -> bool:
        """Packs the next batch. If it is invalid, fails the submission and returns False."""
        batch = submission.batches[submission.next_batch]
        try:
            counted = not batch.omissions or self._ingress.has_level(OMISSIONS_LEVEL)
            packing = pack_batch(
                batch,
                max_future_ms=max_future_ms,
                with_omissions=counted,
                keep_one_in=one_in if one_in > 1 and self.gate.under_pressure else 1,
            )
        except errors.InvalidArgumentError as error:
            if submission.proposed:
                submission.end(errors.OutcomeUnknownError(error.message))
            else:
                submission.end(error)
            return False
        place, submission.next_batch = submission.next_batch, submission.next_batch + 1
        packed = packing.batch
        packed.credential, packed.school_id = submission.origin
        packed.max_sources = submission.max_sources
        window = (packed.timeline_id, packed.student_id, packed.app_name)
        # A value takes 8 bytes.
        sizes = [len(column.values_micro) for column in packed.columns[:]]
        metrics, parts = sum(sizes) // 8, 1 + len(sizes) + len(packed.omissions)
        submission.packed.append(Packed(place, len(batch.metrics), packing, metrics, parts, window))
        return True

    async def _send(self, gathered: Gathered) -> None:
        """Proposes a command and gives every caller its results."""
        parts = gathered.parts
        submissions = gathered.submissions
        for submission in submissions:
            submission.proposed = True
        deadline_s = max(submission.deadline_s for submission in submissions)
        body = command_pb2.PublishMetrics(batches=[packed.packing.batch for _, packed in parts])
        command = command_pb2.Command(publish_metrics=body).SerializeToString()
        try:
            timeout_s = max(deadline_s - time.monotonic(), 0.001)
            outcome = await propose(self._ingress.log, command, timeout_s)
            self._settle(gathered, outcome)
        except Exception as error:  # for every caller; the interceptor maps it
            for submission in submissions:
                submission.end(error)

    def _sent(self, task: asyncio.Task[None]) -> None:
        self._in_log -= self._commands.pop(task).metrics
        self._woken.set()

    def _settle(self, gathered: Gathered, outcome: Outcome) -> None:
        results = outcome.result.publish.results
        for (submission, packed), result in zip(gathered.parts, results, strict=False):
            self._complete(packed, result)
            submission.settle(packed.place, result, outcome)
        if left := gathered.parts[len(results) :]:
            served = gathered.parts[len(results) - 1][0] if results else None
            self._left += [(each, packed, each is served) for each, packed in left]
            self._wake()

    def _queue_again(self) -> None:
        """Returns batches to the front of the queue; a caller who was served in part goes last."""
        while self._left:
            submission, packed, was_served = self._left.pop()
            submission.packed.appendleft(packed)
            if not submission.is_queued:
                submission.is_queued = True
                if was_served:
                    self._queue.append(submission)
                else:
                    self._queue.appendleft(submission)

    def _complete(self, packed: Packed, result: metrics_pb2.BatchResult) -> None:
        """Adds rejected and sampled metrics to the result, and updates the counters."""
        rejected, stats = packed.packing.rejected, self.gate.stats
        if rejected:
            result.rejected.extend(rejected)
        if result.status == metrics_pb2.BATCH_STATUS_REFUSED:
            if result.reason == errors.ResourceExhaustedError.reason:
                stats.refused += packed.sent
            else:
                stats.rejected += packed.sent
            return
        valid = packed.sent - len(rejected)
        stored = result.accepted_count + result.late_count
        # Also right for a duplicate whose first attempt was sampled and this one not.
        # The duplicate of an event may have had other content.
        if not (result.event_id and result.status == metrics_pb2.BATCH_STATUS_DUPLICATE):
            result.sampled_count = max(valid - stored, 0)
        self.gate.rate.acknowledged(valid)
        if result.status == metrics_pb2.BATCH_STATUS_DUPLICATE:
            stats.duplicate += valid
            return
        stats.accepted += result.accepted_count
        stats.late += result.late_count
        stats.sampled += result.sampled_count - result.over_limit_count
        stats.over_limit += result.over_limit_count
        stats.rejected += len(rejected)
