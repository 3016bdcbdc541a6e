"""Compares log time with the wall clocks, and proposes the skip that lets it catch up.

The own wall clock only raises the suspicion: it has moved against log time, after an outage, a
suspension or a jump. Clients then wait until the other clocks have answered and the skip is
applied. A regular check finds the outages that the own clock has missed.

A cluster that was restored from a backup of a lower feature level is raised to this one first, so
that no client gets a number of the old range.

On JetStream, the NATS server and a majority of the running peers must both have reached the time.
"""

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from functools import partial

import structlog
from gaia.command.v1 import command_pb2

from gaia_grpc.errors import GaiaError
from gaia_grpc.node.api import Applied
from gaia_grpc.node.clock import Clock
from gaia_grpc.node.loop.applier import Applier
from gaia_grpc.state.base.calendar import TOLERANCE_MS
from gaia_grpc.state.base.catching_up import MAX_LAG_MS
from gaia_grpc.state.base.commands import CALENDAR_LEVEL, PROBATION_LEVEL

CHECK_EVERY_MS = 10_000
RETRY_MS = 1_000
"""Between checks while too few clocks answer or agree, or a skip waits for an operator."""
CHECK_TIMEOUT_S = 2.0
"""Clients wait no longer than this for a check."""

log = structlog.get_logger("gaia.node")


@dataclass(frozen=True, slots=True)
class Clocks:
    """The wall clocks that have answered, each as its lead over the own one."""

    leads_ms: Sequence[int]
    majority: int
    """A time counts once this many clocks have reached it."""
    is_one_machine: bool = False
    """The clocks may all be the same."""

    def catch_up(self, wall_ms: int) -> command_pb2.CatchUp | None:
        """Returns the latest time that a majority has reached; None if too few have answered.

        So a minority of wrong clocks can't move log time past the real time.
        """
        if len(self.leads_ms) < self.majority:
            return None
        lead_ms = sorted(self.leads_ms)[-self.majority]
        near = sum(abs(each - lead_ms) <= TOLERANCE_MS for each in self.leads_ms)
        return command_pb2.CatchUp(
            to_ms=wall_ms + lead_ms,
            clocks=1 if self.is_one_machine else self.majority,
            agreed=near >= self.majority,
        )


type ReadClocks = Callable[[], Awaitable[Clocks]]


class RealTime:
    """Runs at a leader, or at each replica. All methods are called on the loop."""

    def __init__(
        self,
        applier: Applier,
        clock: Clock,
        *,
        read_clocks: ReadClocks,
        propose_first: Callable[[bytes], Awaitable[Applied]],
        wake: Callable[[], None],
        read_timeout_s: float = 0.0,
    ) -> None:
        """`propose_first` passes all that wait.

        `read_timeout_s` is extra time for `read_clocks`, if that has a timeout of its own.
        """
        self._timeout_s = CHECK_TIMEOUT_S + read_timeout_s
        self._applier = applier
        self._clock = clock
        self._may_renew = True
        self._now_ms = 0
        """Log time when it was last told; that happens at each tick."""
        self._read_clocks = read_clocks
        self._propose_first = propose_first
        self._wake = wake
        self._check: asyncio.Task[None] | None = None
        self._holds = False
        self.is_skipping = False
        """Whether the log has the real time in an entry that is not applied yet."""
        self._agreed = True
        self._was_current = False
        """Whether a check has found the real time since this peer began to lead, or to run."""
        self._drift_ms: int | None = None
        """Own wall time minus work time at the last check. A skip changes neither."""
        self._next_ms = 0
        """Work time of the next regular check."""

    def reset(self) -> None:
        """Gives up a running check. The next use begins as that of a new leader."""
        if self._check is not None:
            self._check.cancel()
        self._check, self._holds, self._drift_ms, self._next_ms = None, False, None, 0
        self._was_current = self.is_skipping = False

    def is_current(self, now_ms: int) -> bool:
        """Returns whether clients may be served at this log time; begins a check if one is due."""
        machine, self._now_ms = self._applier.machine, now_ms
        if self._holds:
            return False
        if machine.feature_level < CALENDAR_LEVEL:
            if self._may_renew and machine.renewal and machine.renewal.number_floor:
                self._begin(partial(self._renew, machine.renewal), holds=True)
            return not self._holds
        paused_ms = machine.calendar.paused_ms
        work_ms = now_ms - machine.calendar.taken_back_ms - paused_ms
        drift_ms = self._clock.wall_ms() - work_ms
        expected_ms = paused_ms if self._drift_ms is None else self._drift_ms
        has_moved = abs(drift_ms - expected_ms) > MAX_LAG_MS
        if has_moved or (self._check is None and work_ms >= self._next_ms):
            self._begin(self._catch_up, holds=has_moved)
            self._drift_ms, self._next_ms = drift_ms, work_ms + RETRY_MS
        return not self._holds

    def _begin(self, check: Callable[[], Awaitable[None]], *, holds: bool) -> None:
        async def run() -> None:
            try:
                async with asyncio.timeout(self._timeout_s):
                    await check()
            except GaiaError, TimeoutError:
                pass  # the next check tries again
            except Exception:  # a bug here must not hold all clients for ever
                log.exception("clock_check_failed")
            self._check, self._holds, self.is_skipping = None, False, False
            self._wake()

        was_current = self._was_current
        self.reset()
        self._was_current = was_current
        self._check, self._holds = asyncio.get_running_loop().create_task(run()), holds

    async def _renew(self, renewal: command_pb2.Renewal) -> None:
        self._may_renew = False  # once: if it fails, clients must not wait for ever
        await self._propose_first(command_pb2.Command(renew_cluster=renewal).SerializeToString())

    async def _catch_up(self) -> None:
        """Proposes the real time if that changes anything."""
        body = (await self._read_clocks()).catch_up(self._clock.wall_ms())
        if body is None:
            return
        if self._agreed and not body.agreed:
            log.warning("clocks_disagree", effect="log time follows the earlier clock")
        self._agreed, now_ms = body.agreed, self._now_ms
        machine = self._applier.machine
        body.while_running = self._was_current and machine.feature_level >= PROBATION_LEVEL
        if machine.needs(body, now_ms):
            lag_s = (body.to_ms - now_ms + machine.calendar.taken_back_ms) // 1000
            self.is_skipping = True
            await self._propose_first(command_pb2.Command(catch_up=body).SerializeToString())
            if self._applier.machine.calendar.doubted_ms:
                log.error("log_time_too_far_behind", seconds=lag_s, setting="clock.max_skip")
            elif self._applier.machine.calendar.is_ahead:
                log.error("log_time_ahead", seconds=-lag_s)
            else:
                log.info("log_time_caught_up", seconds=max(lag_s, 0), clocks=body.clocks)
        if body.agreed and not self._applier.machine.calendar.doubted_ms:
            self._was_current = True
            self._next_ms += CHECK_EVERY_MS - RETRY_MS
