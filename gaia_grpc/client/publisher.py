"""Sends the sealed batches of all buffers of a client, until each batch has an outcome.

A source (one installation of an app) numbers its batches; several buffers may share it. It sends
them in order, in one call at a time, and many sources share a call. If a batch was not delivered,
the source sends it again with the same sequence until it arrives. The cluster counts it only once.

A secure cluster may refuse a sender whose rights come later, like an app whose student is missing
in the roster. Nothing is lost then: such batches wait, and others pass them.
"""

import asyncio
from collections.abc import Coroutine
from typing import Any

from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.client.clock import Clock
from gaia_grpc.client.connection import Connection
from gaia_grpc.client.source import Owner, SealedBatch, Source
from gaia_grpc.errors import (
    DomainError,
    GaiaError,
    PermissionDeniedError,
    ResourceExhaustedError,
    UnauthenticatedError,
    WrongCellError,
)

MAX_CALL_BATCHES = 500
MAX_CALL_METRICS = 20_000
MAX_CALLS = 4
"""Calls at the same time. Batches that are sealed meanwhile share the next call."""
CALL_TIMEOUT_S = 30.0
RETRY_PAUSE_S = 0.5
DENIED_PAUSE_S = 30.0
"""Pause after a refusal that only a person can end."""
NO_CREDENTIAL = frozenset({"UNAUTHENTICATED", "CREDENTIAL_REVOKED", "CREDENTIAL_EXPIRED"})
NO_RIGHT = frozenset({"NOT_YOURS", "NOT_YOUR_CLASS"})
"""Reasons that concern one batch and not its sender."""

Taken = list[tuple[Source, list[SealedBatch]]]


class MetricsPublisher:
    """Sends batches; one for each client. Its tasks run only while there is something to send."""

    def __init__(self, connection: Connection, wall_clock: Clock) -> None:
        self._connection = connection
        self._wall_clock = wall_clock
        self._sources: dict[str, Source] = {}
        self._ready: dict[int, Source] = {}
        """Sources that wait to send, in the order in which they became ready."""
        self._calls: set[asyncio.Task[None]] = set()
        self._loads: set[asyncio.Task[None]] = set()
        self._wakeups: set[asyncio.TimerHandle] = set()
        self._changed: list[asyncio.Future[None]] = []
        self._closed = False
        self._waiting_calls = 0
        """Calls with `may_wait` that have no answer yet."""
        self.last_error: GaiaError | None = None
        """Error of the latest call; None if it succeeded."""
        self.calls_total = 0

    def source(self, source_id: str, epoch: int | None = None) -> Source:
        """Returns the source with this id. The default epoch is its start time in milliseconds."""
        source = self._sources.get(source_id)
        if source is None:
            source = self._sources[source_id] = self._new_source(source_id, epoch)
        return source

    def _new_source(self, source_id: str, epoch: int | None) -> Source:
        """Returns a source that lives only as long as its buffer and its batches."""
        return Source(source_id, self._wall_clock() if epoch is None else epoch)

    def adopt(self, source: Source) -> None:
        """Adds a source with a spool, and sends the batches that are left in it."""
        self._sources[source.source_id] = source
        self._continue(source)

    def submit(self, source: Source, batch: SealedBatch) -> None:
        """Numbers the batch and queues it. Never waits."""
        if not batch.may_wait:
            self.hurry(source)
        source.add(batch)
        self._continue(source)

    def hurry(self, source: Source) -> None:
        """Lets no batch of the source wait for those of other devices, nor a call before it."""
        for batch in reversed(source.queue):
            if not batch.may_wait:
                break  # those before it were hurried with it
            batch.may_wait = False
        if self._waiting_calls:
            self._connection.hurry()

    def withdraw(self, source: Source, owner: Owner) -> None:
        """Drops the batches of `owner`. Those in a running call may still arrive."""
        source.withdraw(owner)

    def _continue(self, source: Source) -> None:
        if source.wants_load and not self._closed:
            source.loading = True
            self._start_task(self._loads, self._load(source))
        self._mark_ready(source)
        self._start_calls()

    async def _load(self, source: Source) -> None:
        try:
            if source.spool is not None:
                for batch in await source.spool.load():
                    source.push(batch)
        finally:
            source.loading = False
        self._continue(source)

    def _mark_ready(self, source: Source) -> None:
        if self._closed or source.in_flight or id(source) in self._ready:
            return
        loop = asyncio.get_running_loop()
        if source.held and source.held_until <= loop.time():
            source.take_back()
        if not source.queue:
            return
        if source.not_before > loop.time():
            self._continue_at(source.not_before, source)
            return
        self._ready[id(source)] = source

    def _continue_at(self, at_s: float, source: Source) -> None:
        loop = asyncio.get_running_loop()
        self._wakeups = {timer for timer in self._wakeups if timer.when() > loop.time()}
        self._wakeups.add(loop.call_at(at_s, self._continue, source))

    def _start_calls(self) -> None:
        while self._ready and len(self._calls) < MAX_CALLS and not self._closed:
            self._start_task(self._calls, self._send(self._take_batches()))

    def _start_task(
        self, tasks: set[asyncio.Task[None]], coroutine: Coroutine[Any, Any, None]
    ) -> None:
        task = asyncio.create_task(coroutine)
        tasks.add(task)

        def ended(task: asyncio.Task[None]) -> None:
            tasks.discard(task)
            self._task_ended(task)

        task.add_done_callback(ended)

    def _take_batches(self) -> Taken:
        """Takes the batches for one call, in the order in which their sources became ready."""
        taken: Taken = []
        batches = metrics = 0
        for source in list(self._ready.values()):
            mine: list[SealedBatch] = []
            for batch in source.queue:
                # One epoch in each call. The cluster remembers few epochs of a source, so the
                # answer for one must be here before a later epoch replaces it.
                if mine and batch.message.source_epoch != mine[0].message.source_epoch:
                    break
                size = len(batch.message.metrics)
                full = batches >= MAX_CALL_BATCHES or metrics + size > MAX_CALL_METRICS
                if (full or batch.alone) and batches:
                    break
                mine.append(batch)
                batches, metrics = batches + 1, metrics + size
                if batch.alone:
                    break
            if not mine:
                if source.queue:
                    break
                del self._ready[id(source)]  # its owner has withdrawn the batches
                continue
            del self._ready[id(source)]
            source.in_flight = len(mine)
            taken.append((source, mine))
            if mine[-1].alone:
                break
        return taken

    async def _send(self, taken: Taken) -> None:
        batches = [batch for _, mine in taken for batch in mine]
        if not batches:
            return
        for batch in batches:
            if not batch.was_attempted:
                batch.was_attempted = True
                batch.owner.attempted(len(batch.message.metrics))
        try:
            await self._deliver(taken, batches)
        finally:
            for source, _ in taken:
                source.in_flight = 0
                self._continue(source)

    async def _deliver(self, taken: Taken, batches: list[SealedBatch]) -> None:
        def stamp(outgoing: metrics_pb2.PublishMetricsRequest) -> None:
            for item, message in zip(batches, outgoing.batches, strict=True):
                item.stamp(message)
                outgoing.may_wait &= item.may_wait  # it may have been hurried between attempts

        self.calls_total += 1
        may_wait = all(item.may_wait for item in batches)
        self._waiting_calls += may_wait
        try:
            response = await self._connection.call(
                lambda peer: peer.metrics.PublishMetrics,
                metrics_pb2.PublishMetricsRequest(
                    batches=[item.message for item in batches], may_wait=may_wait
                ),
                timeout=CALL_TIMEOUT_S,
                before_attempt=stamp,
            )
        except GaiaError as error:
            self._call_failed(taken, batches, error)
            return
        finally:
            self._waiting_calls -= may_wait
        if len(response.results) != len(batches):
            self._retry_later(taken, GaiaError("the response has the wrong number of results"))
            return
        self.last_error = None
        results = iter(response.results)
        for source, mine in taken:
            self._settle(source, [(batch, next(results)) for batch in mine])

    def _settle(
        self, source: Source, outcomes: list[tuple[SealedBatch, metrics_pb2.BatchResult]]
    ) -> None:
        for _, result in outcomes:
            refused = result.status == metrics_pb2.BATCH_STATUS_REFUSED
            if refused and result.reason in (ResourceExhaustedError.reason, *NO_CREDENTIAL):
                # The peer is full, or the credential has ended: send this batch and the later ones
                # again.
                full = result.reason == ResourceExhaustedError.reason
                kind = ResourceExhaustedError if full else UnauthenticatedError
                self._retry_later([(source, [])], kind(result.message, reason=result.reason))
                return
            if refused and result.reason in NO_RIGHT:
                self._hold(source, PermissionDeniedError(result.message, reason=result.reason))
                continue
            batch = source.pop()
            batch.owner.settled(batch.message, result)

    def _call_failed(self, taken: Taken, batches: list[SealedBatch], error: GaiaError) -> None:
        passing = isinstance(error, ResourceExhaustedError | WrongCellError)
        refused = isinstance(error, DomainError) and not passing
        denied = isinstance(error, PermissionDeniedError)
        if denied and error.instance_reason in NO_RIGHT and len(batches) == 1:
            self._hold(taken[0][0], error)
        elif denied or not refused:
            self._retry_later(taken, error)
        elif len(batches) == 1:
            self.last_error = error
            batch = taken[0][0].pop()
            batch.owner.settled(
                batch.message,
                metrics_pb2.BatchResult(
                    status=metrics_pb2.BATCH_STATUS_REFUSED,
                    reason=error.instance_reason,
                    message=error.message,
                ),
            )
        else:
            # One bad batch must not fail the others: send each in a call of its own.
            for batch in batches:
                batch.alone = True

    def _hold(self, source: Source, error: GaiaError) -> None:
        """Lets later batches of the source pass its first one."""
        self.last_error = error
        if not source.held:
            source.held_until = asyncio.get_running_loop().time() + DENIED_PAUSE_S
            self._continue_at(source.held_until, source)
        source.hold().owner.held(error.instance_reason, error.message)

    def _retry_later(self, taken: Taken, error: GaiaError) -> None:
        self.last_error = error
        denied = isinstance(error, PermissionDeniedError | UnauthenticatedError)
        pause_s = max(
            DENIED_PAUSE_S if denied else RETRY_PAUSE_S, (error.retry_after_ms or 0) / 1000
        )
        again_at = asyncio.get_running_loop().time() + pause_s
        for source, _ in taken:
            source.not_before = again_at

    def _task_ended(self, task: asyncio.Task[None]) -> None:
        if not task.cancelled() and task.exception() is not None:
            asyncio.get_running_loop().call_exception_handler(
                {"message": "publishing metrics failed inside", "exception": task.exception()}
            )
        waiting, self._changed = self._changed, []
        for waiter in waiting:
            if not waiter.done():
                waiter.set_result(None)
        self._start_calls()

    async def wait_call(self) -> None:
        """Waits until the next call has ended, with or without success."""
        waiter: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._changed.append(waiter)
        await waiter

    async def close(self) -> None:
        """Stops sending. Undelivered batches stay in their spool, or are lost without one."""
        self._closed = True
        for handle in self._wakeups:
            handle.cancel()
        tasks = [*self._calls, *self._loads]
        for task in tasks:
            task.cancel()
        if tasks:
            await asyncio.wait(tasks)
        for source in self._sources.values():
            if source.spool is not None:
                await source.spool.close()
