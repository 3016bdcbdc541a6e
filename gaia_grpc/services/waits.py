"""Calls that wait for a task or a lock.

The log holds the waiter, this peer its caller. Either may outlive the other:

- The caller leaves, or its time is over: the wait is cancelled in the log, as soon as its id is
  known and there is a quorum. That also releases a task or lock that was granted in between, and
  counts no attempt.
- This peer stops, or has no quorum: the caller repeats its request elsewhere, and the wait passes
  to that call.
- This peer is gone, and perhaps the caller with it: what the wait is granted is accepted by nobody,
  so the log takes it back (`state/base/grants.py`). For that reason every grant is accepted in the
  log before the caller gets its answer.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Coroutine, Sequence
from dataclasses import dataclass
from typing import Any, Generic, TypeVar

import structlog
from gaia.command.v1 import command_pb2, query_pb2

from gaia_grpc.errors import DrainingError, GaiaError, UnavailableError
from gaia_grpc.node.api import ReadConsistency
from gaia_grpc.services.ingress import Ingress, Outcome, propose, read
from gaia_grpc.services.port.deadlines import Context, has_left, wait_timeout_s
from gaia_grpc.services.port.error_table import fail_future

CANCEL_PAUSE_S = 1.0

Granted = TypeVar("Granted")


@dataclass(frozen=True, slots=True)
class WaitKind(Generic[Granted]):
    """Commands, query and topic of one kind of wait."""

    name: str
    """For log messages."""
    waiter_id: Callable[[command_pb2.CommandResult], int]
    """Returns the id of the wait that a command began, or 0."""
    topic: Callable[[int], str]
    """Returns the topic that changes when the wait ends."""
    outcome: Callable[[query_pb2.QueryResult], Granted | None]
    """Returns what was granted; None during the wait."""
    must_accept: Callable[[query_pb2.QueryResult], bool]
    """Returns whether the log takes the grant back unless this peer accepts it."""
    acceptance: Callable[[Sequence[int]], command_pb2.Command]
    """Returns the command that accepts the grants of several waits."""
    cancellation: Callable[[int], command_pb2.Command]
    """Returns the command that ends a wait."""


class Waits(Generic[Granted]):
    """All waiting calls of one kind at this peer."""

    def __init__(self, ingress: Ingress, kind: WaitKind[Granted]) -> None:
        self._ingress = ingress
        self._kind = kind
        self._timeout_s = ingress.consensus.default_timeout_ms / 1000
        self._stopping = False
        self._waiting: set[asyncio.Timeout] = set()
        """One for each call that waits for a grant; `stop` lets it run out."""
        self._to_accept: dict[int, asyncio.Future[bool]] = {}
        self._acceptance: asyncio.Task[None] | None = None
        self._cancellations: set[asyncio.Task[None]] = set()
        self._submissions: set[asyncio.Task[Outcome]] = set()
        self._log: structlog.typing.FilteringBoundLogger = structlog.get_logger("services")

    async def submit(
        self, submission: Coroutine[Any, Any, Outcome], *, repeatable: bool
    ) -> Outcome:
        """Returns the outcome of a command. If its caller leaves first, cancels the wait later."""
        if not repeatable:
            return await submission  # undelivered.py takes back more than the wait
        task = asyncio.get_running_loop().create_task(submission)
        self._submissions.add(task)
        task.add_done_callback(self._submissions.discard)
        try:
            return await asyncio.shield(task)
        except asyncio.CancelledError:
            task.add_done_callback(self._caller_left)
            raise

    def _caller_left(self, task: asyncio.Task[Outcome]) -> None:
        if task.cancelled() or task.exception() is not None:
            return  # a repeated request gets the outcome; otherwise nobody accepts the grant
        waiter_id = self._kind.waiter_id(task.result().result)
        if waiter_id:
            self._cancel_later(waiter_id)

    async def wait(
        self,
        waiter_id: int,
        query: query_pb2.Query,
        context: Context,
        wait_ms: int,
        *,
        repeatable: bool,
    ) -> Granted | None:
        """Returns what was granted, as `query` finds it; None after the timeout.

        A `repeatable` call has a request_id, under which another peer can go on with the wait.
        Raises `UnavailableError` when this peer stops or has lost its quorum.
        """
        timeout_s = wait_timeout_s(context, self._ingress.consensus, wait_ms)
        try:
            granted = await self._granted(waiter_id, query, timeout_s)
            if not repeatable and has_left(context):
                granted = None
        except UnavailableError:
            if not repeatable:
                self._cancel_later(waiter_id)
            raise
        except BaseException:
            # The caller has left or the peer lags, so nobody would use the grant.
            self._cancel_later(waiter_id)
            raise
        if granted is None:
            self._cancel_later(waiter_id)
        return granted

    async def _granted(
        self, waiter_id: int, query: query_pb2.Query, timeout_s: float
    ) -> Granted | None:
        log = self._ingress.log
        topic = self._kind.topic(waiter_id)
        loop = asyncio.get_running_loop()
        until_s = loop.time() + timeout_s
        while True:
            version = log.topic_version(topic)
            # A local read is enough: a wait that this peer has not applied yet counts as waiting.
            found = await read(log, query, ReadConsistency.LOCAL, self._timeout_s)
            granted = self._kind.outcome(found)
            if granted is not None:
                if self._kind.must_accept(found) and not await self._accept(waiter_id):
                    return None
                return granted
            remaining_s = until_s - loop.time()
            if remaining_s <= 0:
                return None
            async with self._ingress.quorum.required():
                await self._topic_changed(topic, version, remaining_s)

    async def _topic_changed(self, topic: str, version: int, timeout_s: float) -> None:
        """Waits for a change; `stop` ends that with a `DrainingError`."""
        try:
            async with asyncio.timeout(0 if self._stopping else None) as until_stop:
                self._waiting.add(until_stop)
                try:
                    await self._ingress.log.wait_topic(topic, version, timeout_s=timeout_s)
                finally:
                    self._waiting.discard(until_stop)
        except TimeoutError:
            raise DrainingError("the peer is stopping; wait at another one") from None

    # --- grants

    async def _accept(self, waiter_id: int) -> bool:
        """Accepts what a wait was granted; returns False if it was taken back before.

        While one command is under way, the next grants are collected for another.
        """
        loop = asyncio.get_running_loop()
        accepted: asyncio.Future[bool] = loop.create_future()
        self._to_accept[waiter_id] = accepted
        if self._acceptance is None:
            self._acceptance = loop.create_task(self._accept_all())
        return await accepted

    async def _accept_all(self) -> None:
        while self._to_accept:
            callers, self._to_accept = self._to_accept, {}
            command = self._kind.acceptance(list(callers)).SerializeToString()
            try:
                outcome = await propose(self._ingress.log, command, self._timeout_s)
            except Exception as error:  # for every caller; the interceptor maps it
                for accepted in callers.values():
                    fail_future(accepted, error)
                continue
            stand = frozenset(outcome.result.accepted_waits.waiter_ids)
            for waiter_id, accepted in callers.items():
                if not accepted.done():
                    accepted.set_result(waiter_id in stand)
        self._acceptance = None

    # --- cancelled waits

    def _cancel_later(self, waiter_id: int) -> None:
        """Cancels in a new task, since the caller's may be cancelled or out of time."""
        task = asyncio.get_running_loop().create_task(self._cancel(waiter_id))
        self._cancellations.add(task)
        task.add_done_callback(self._cancellations.discard)

    async def _cancel(self, waiter_id: int) -> None:
        """Cancels the wait, if need be as soon as there is a quorum again."""
        command = self._kind.cancellation(waiter_id).SerializeToString()
        while True:
            try:
                await propose(self._ingress.log, command, self._timeout_s)
                return
            except GaiaError as error:
                if self._stopping:
                    self._log.warning(
                        "wait not cancelled",
                        kind=self._kind.name,
                        waiter_id=waiter_id,
                        reason=error.instance_reason,
                    )
                    return
            await asyncio.sleep(CANCEL_PAUSE_S)

    # --- the end

    def stop(self) -> None:
        """Ends all waiting calls with a `DrainingError`, so that they go on at another peer."""
        self._stopping = True
        for until_stop in self._waiting:
            until_stop.reschedule(0)

    async def close(self) -> None:
        """Waits for commands and cancellations under way."""
        self.stop()
        if self._submissions:
            await asyncio.wait(set(self._submissions))
            await asyncio.sleep(0)  # lets their callbacks begin the cancellations
        if self._cancellations:
            await asyncio.wait(set(self._cancellations))
