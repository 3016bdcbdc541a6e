"""Runs the turns of an event loop: soon after something has come in, and at each tick."""

import asyncio
from abc import ABC, abstractmethod

import structlog

from gaia_grpc.errors import GaiaError, InvariantError

LONGEST_NAP_MS = 150

log = structlog.get_logger("gaia.node")


class Turns(ABC):
    """Handles in one turn all that came in since the last one; an error in a turn stops the peer.

    Ticks that a stall has missed are dropped. Waking up is most of what an idle peer costs. So it
    naps through ticks in which nothing can fall due, and counts them when the nap ends.
    """

    def __init__(self, tick_ms: int) -> None:
        self.stopped = False
        self._loop = asyncio.get_running_loop()
        self._tick_ms = tick_ms
        self._tick_s = tick_ms / 1000
        self._ticked_at_s = 0.0
        self._nap_ticks = 0
        self._ticks_in_turn = 1
        """Ticks that the next turn with a tick stands for: its own, and those of a nap."""
        self._tick_due = False
        self._turn_scheduled = False
        self._tick_handle: asyncio.TimerHandle | None = None

    @abstractmethod
    def _turn(self) -> None:
        """Does the waiting work."""

    @abstractmethod
    def _end_waits(self, why: str) -> None:
        """Gives an error to all who wait: there are no more turns."""

    @abstractmethod
    def _report_failure(self, error: GaiaError) -> None:
        """Tells the owner that the peer can't go on."""

    def _idle_ticks(self) -> int:
        """Returns how many of the next ticks may be counted late, because they cause nothing."""
        return 0

    def _count_idle_ticks(self, count: int) -> None:  # noqa: B027  # only for those who nap
        """Counts ticks that a nap has left out."""

    def wake(self) -> None:
        """Makes sure that there is a turn soon.

        Call it before an input that starts a timer: the ticks of a nap would count for that timer.
        """
        if not self._turn_scheduled and not self.stopped:
            if self._nap_ticks:
                passed = self._end_nap()
                self._schedule_tick(passed + 1)
            self._turn_scheduled = True
            self._loop.call_soon(self._scheduled_turn)

    def fail(self, error: GaiaError) -> None:
        """Stops the peer after an error that it can't recover from, and reports that once."""
        if not self.stopped:
            log.error("peer_failed", reason=error.instance_reason, message=error.message)
            self._halt("the peer failed")
            self._report_failure(error)

    def _fail_with(self, error: Exception) -> None:
        """Handles any error of a callback on the loop: a bug stops the peer, visibly."""
        if isinstance(error, GaiaError):
            self.fail(error)
        else:
            log.error("peer_bug", exc_info=error)
            self.fail(InvariantError(f"internal error in the peer's loop: {error!r}"))

    def _halt(self, why: str) -> None:
        self.stopped = True
        if self._tick_handle is not None:
            self._tick_handle.cancel()
        self._end_waits(why)

    def _start_ticks(self) -> None:
        """Counts the time of the next ticks from now."""
        self._ticked_at_s = self._loop.time()
        self._schedule_tick(1)

    def _schedule_tick(self, ticks: int) -> None:
        if self._tick_handle is not None:
            self._tick_handle.cancel()
        if not self.stopped:
            due_s = self._ticked_at_s + ticks * self._tick_s
            self._tick_handle = self._loop.call_at(due_s, self._on_tick)

    def _on_tick(self) -> None:
        if self._nap_ticks:
            self._end_nap()
        self._tick_due = True
        self.wake()
        self._start_ticks()

    def _begin_nap(self) -> None:
        self._nap_ticks = min(self._idle_ticks(), LONGEST_NAP_MS // self._tick_ms)
        if self._nap_ticks:
            self._schedule_tick(self._nap_ticks + 1)

    def _end_nap(self) -> int:
        """Counts the ticks that have passed, and returns their number."""
        passed = min(int((self._loop.time() - self._ticked_at_s) / self._tick_s), self._nap_ticks)
        self._nap_ticks = 0
        self._ticks_in_turn += passed
        try:
            self._count_idle_ticks(passed)
        except Exception as error:
            self._fail_with(error)
        return passed

    def _scheduled_turn(self) -> None:
        self._turn_scheduled = False
        if self.stopped:
            return
        try:
            has_tick = self._tick_due
            self._turn()
            if has_tick:
                self._ticks_in_turn = 1
                if not self._turn_scheduled and not self.stopped:
                    self._begin_nap()
        except Exception as error:
            self._fail_with(error)
