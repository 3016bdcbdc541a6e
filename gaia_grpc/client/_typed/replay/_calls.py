"""The life of a call of a step, map or wait: its start, its turn, and its end."""

import asyncio
from collections.abc import AsyncIterator, Container
from contextlib import asynccontextmanager
from contextvars import ContextVar
from functools import cached_property
from typing import NoReturn

from gaia_grpc.client._tasks._step_effects import StepEffects
from gaia_grpc.client._typed.replay._check_stops import CheckStops
from gaia_grpc.client._typed.replay._ending import Ending, cancel_again
from gaia_grpc.client._typed.replay._fit import Fit
from gaia_grpc.client._typed.replay._followers import Followers
from gaia_grpc.client._typed.replay._journal import FAILURES, Entry, Journal, Kind
from gaia_grpc.client._typed.replay._open_waits import OpenWaits
from gaia_grpc.client._typed.replay._order import Call, Order
from gaia_grpc.client._typed.replay._patches import OpenPatches
from gaia_grpc.client._typed.replay._path import Path
from gaia_grpc.client._typed.replay._races import Races
from gaia_grpc.client._typed.replay._raised import RaisedErrors
from gaia_grpc.client._typed.replay._step_call import content_of, repeat_effects
from gaia_grpc.client._typed.waits._children import Children
from gaia_grpc.client._worker._hold import Hold
from gaia_grpc.client.calls._cleanup import shielded
from gaia_grpc.client.held_claim import HeldClaim
from gaia_grpc.client.jobs import Fail, Release
from gaia_grpc.errors import GaiaError, InvalidArgumentError

FROM_START = "run `gaia tasks requeue --from-start`, which repeats all steps"
WAIT_AGAIN = (
    "; a signal has one wait. To look for it more often, use sleep(name, duration, unless=signal) "
    "before that wait, and for repeated values a Mailbox"
)
OTHER_LOOP = "a step needs the event loop of its task; make the function that calls it async"


class Scope:
    """The task's function, or the function of a running step."""

    def __init__(self, journal: Journal, steps: tuple[Call, ...], start_s: float) -> None:
        self.steps = steps
        """That step and those around it."""
        self.names: list[str] = []
        """The names of the steps that have finished inside it, at any depth."""
        self._journal, self._start_s = journal, start_s

    @cached_property
    def order(self) -> Order:
        """Most steps call no others. `Run` sets that of the task's function."""
        step = self.steps[-1]
        return Order(self._journal, step.name, step.task, self._start_s)


current_scope: ContextVar[Scope] = ContextVar("gaia_scope")


class Calls:
    """The part of `Run` that its steps and waits share. `Run` sets the fields."""

    children: Children | None
    _claim: HeldClaim
    _journal: Journal
    _order: Order
    _ending: Ending
    _raised: RaisedErrors
    _races: Races
    _followers: Followers
    _path: Path | None = None
    _open_waits: OpenWaits | None
    _check: CheckStops | None = None
    _names: set[str]
    _open_patches: OpenPatches | None = None

    @cached_property
    def _fit(self) -> Fit:
        """Most tasks that are no flows never need it."""
        return Fit(self._journal, self._order, self.children)

    def fail(self, error: Fail) -> None:
        """Fails the task whatever its function does next. The steps around here are not stored."""
        self._ending.decide(error)
        self._ending.discard(current_scope.get().steps)

    async def _end_run(self, reason: Exception, *calls: Call) -> NoReturn:
        """Leaves these calls and the steps around them unfinished. Other steps may finish."""
        self._ending.discard((*current_scope.get().steps, *calls))
        await self._ending.cancel_function(reason)

    async def _hold(self, hold: Hold, call: Call) -> NoReturn:
        self._ending.decide(hold)
        self._order.close()  # or it would store another order
        await self._end_run(hold, call)

    def _is_leaving(self) -> bool:
        return self._claim.stopping.is_set() or self._claim.lost.is_set()

    @asynccontextmanager
    async def _calling(
        self,
        name: str,
        kinds: Container[str],
        handled: BaseException | None,
        group: str | None = None,
    ) -> AsyncIterator[tuple[Call, StepEffects]]:
        """Surrounds the call of a step or map. After an error, its name may be used again."""
        if asyncio.get_running_loop() is not self._claim.loop:
            refusal = Fail(f"{name!r}: {OTHER_LOOP}")
            self._ending.decide(refusal)  # the function may return before its loop runs `fail`
            self._claim.loop.call_soon_threadsafe(self.fail, refusal)
            raise refusal
        scope, effects = current_scope.get(), StepEffects()
        await self._admit(name, scope)
        call, seen = scope.order.begin(name, kinds), self._followers.seen()
        call.is_wait = group is not None
        if self._open_patches:
            call.patches = self._open_patches.known_here(scope.order)
        if handled is not None:
            seen = *seen, *self._raised.handled_entries(handled)
            call.note_handled(handled)
        self._names.add(name)
        self._ending.add(call)
        try:
            try:
                if self._path and call.is_own and (hold := self._path.at_own_call(call)):
                    await self._hold(hold, call)
                yield call, effects
            except asyncio.CancelledError:
                is_raised = self._has_raised_cancellation(call, scope)
                is_new = is_raised or (
                    not call.is_cancelled and self._is_cancelled_by_function(call)
                )
                if is_new or call.is_cancelled:
                    self._abandon(call, group)
                if is_new and not isinstance(self._ending.reason, Fail):  # a lost race is refused
                    await self._store_cancellation(call, scope, effects, is_raised=is_raised)
                raise
            scope.names.append(name)
            if self._open_patches and not call.is_replayed:
                self._open_patches.close(call)
        except BaseException as error:
            self._names.discard(name)
            if call.entry is not None:
                self._note_failure(call, call.entry, error)
            raise
        finally:
            scope.order.end(call)
            self._ending.discard([call])
            entry = seen and (call.entry or self._journal.values.get(name))
            if entry and entry.has_effect:
                self._followers.add_follower(name, seen)

    async def _store_cancellation(
        self, call: Call, scope: Scope, effects: StepEffects, *, is_raised: bool
    ) -> None:
        call.is_cancelled = True
        content = content_of(effects) | ({"raised": 1} if is_raised else {})
        content |= call.arguments.describe_changes() if call.arguments else {}
        scope.order.record(call, Kind.CANCELLED, content)
        self._ending.add(call)
        with shielded():
            await self._take_turn(call)

    def _abandon(self, call: Call, group: str | None) -> None:
        """The function has cancelled this call."""
        if (refusal := self._races.refusal([call])) is not None:
            self._ending.decide(refusal)
        if group is not None and self.children is not None:
            self.children.cancel(group)

    def _note_failure(self, call: Call, entry: Entry, error: BaseException) -> None:
        self._raised.add(error, entry)
        if entry.kind in FAILURES:
            is_in_branch = entry.parent is None and call.task is not self._ending.main
            self._followers.add_failure(entry, call.task if is_in_branch else None)

    async def _admit(self, name: str, scope: Scope) -> None:
        if str(name).endswith("//signal"):  # a loop may cancel its wait, and begin it again
            await scope.order.wait_for_loser(name)
        ending = self._ending
        is_in_running_step = bool(scope.steps) and ending.waits_for(scope.steps[-1])
        if (ending.reason is not None or ending.is_over) and not is_in_running_step:
            await self._end_run(ending.reason or Release())
        if not isinstance(name, str):
            await self._end_run(
                Fail(f"the first argument must be a name, not {type(name).__name__}")
            )
        if name in self._names:
            text = f"the step name {name!r} is used twice"
            text += WAIT_AGAIN if name.endswith("//signal") else ""
            await self._end_run(Fail(text, error_type="DuplicateStep"))

    def _has_raised_cancellation(self, call: Call, scope: Scope) -> bool:
        """Returns whether a step has raised `CancelledError` although nobody has cancelled it.

        It does so if it awaits a cancelled task. The function may continue, so that is an outcome.
        Inside a step it is none: the end of that step may be the cause, and its next try must not
        get it again.
        """
        if scope.steps or call.is_wait or call.is_cancelled or call.entry:
            return False
        is_requested = call.task.cancelling() > call.handled_cancellations
        return not (is_requested or scope.order.is_closed) and self._keeps_cancellation()

    def _is_cancelled_by_function(self, call: Call) -> bool:
        return bool(call.task.cancelling()) and self._keeps_cancellation()

    def _keeps_cancellation(self) -> bool:
        """Returns whether later runs must see a cancellation that happens now.

        One during a stop may be the worker's. Then the run ends, and the call counts as in flight.
        """
        if self._ending.is_over:
            return False
        if self._is_leaving():
            self._ending.decide(Release())
        return self._ending.reason is None

    async def _take_turn(self, call: Call) -> None:
        """Waits until the function may see the call's outcome. Raises a stored cancellation.

        In a replay, timeouts begin earlier than they did, and may expire while a finished step
        waits here. So the step still returns, and the cancellation applies to what follows it.
        A sleep or signal that has only now ended does not: its loop may begin it again.
        """
        order, requests = current_scope.get().order, call.task.cancelling()
        message = None  # anyio recognizes its own cancellations by it
        while True:
            try:
                await order.wait_for_turn(call)
                break
            except asyncio.CancelledError as cancellation:
                message = cancellation.args[0] if cancellation.args else None
                if order.is_closed or not self._is_cancelled_by_function(call):
                    raise
                if call.expects_cancellation:
                    call.is_cancelled = True
                elif not call.is_replayed and (call.is_timed or not order.is_replaying):
                    raise
        if call.is_cancelled:
            if call.is_replayed and call.entry is not None:
                repeat_effects(self._claim, call, call.entry)
            raise asyncio.CancelledError(message) if message else asyncio.CancelledError
        if call.task.cancelling() > requests:
            self._claim.loop.call_soon(cancel_again, call.task, requests, message)

    async def _save(self, call: Call) -> None:
        try:
            await self._journal.save()
        except GaiaError as error:
            reason: Exception = error
            if isinstance(error, InvalidArgumentError):
                reason = Fail(f"step {call.name!r}: {error.message}", error_type="StepsTooLarge")
            current_scope.get().order.withdraw(call)
            await self._end_run(reason, call)
