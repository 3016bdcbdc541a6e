"""Moves log time on to the real time, and erases what has outlived its retention.

A skip is one command with its target, so a repetition changes nothing, and log time never goes
back. Its cost is that of the timers, however many tasks and outcomes are kept: these are in work
time (calendar.py).

    skip                                      tokens       students' data
    usual                                     end          ends
    over a day, by one clock alone            end          ends after clock.erase_after
    the first after a restore; confirmed      end          keeps the time that it had left
    the first after the upgrade to level 14   lengthened   keeps the time that it had left
    over clock.max_skip: not carried out      refused      stays
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final

from gaia.command.v1 import command_pb2

from gaia_grpc.state.base import topics
from gaia_grpc.state.base.calendar import NOTHING, UPGRADE, Gap
from gaia_grpc.state.base.context import AHEAD, BEHIND, CLOCK_WRONG, Context

MAX_LAG_MS: Final = 3_000
"""Log time may be this far behind without a skip."""
TOLERANCE_MS: Final = 300_000
"""Clocks that differ by less agree: machines without NTP drift by minutes."""
LESSON_OVER_MS: Final = 900_000
"""No alert of a student outlasts this much silence."""
DAY_MS: Final = 86_400_000


class CatchingUp:
    """Handles CatchUp."""

    def __init__(
        self,
        context: Context,
        postponers: Sequence[Callable[[int], None]],
        erasers: Sequence[Callable[[], None]],
        end_lesson: Callable[[], None],
    ) -> None:
        """`postponers` lengthen times that follow the calendar only since this feature level.

        `erasers` drop a bounded share of the students' data that has outlived its retention.
        """
        self._context = context
        self._calendar = context.calendar
        self._postponers = postponers
        self._erasers = erasers
        self._end_lesson = end_lesson

    def would_change(self, body: command_pb2.CatchUp, now_ms: int) -> bool:
        """Returns whether the command is worth an entry of the log at this log time."""
        calendar, lag_ms = self._calendar, body.to_ms - now_ms
        if lag_ms > self._max_skip_ms():
            return abs(lag_ms - calendar.doubted_ms) > TOLERANCE_MS or not calendar.doubted_ms
        if lag_ms > MAX_LAG_MS:
            return True
        is_ahead = lag_ms < -TOLERANCE_MS
        is_news = is_ahead != calendar.is_ahead or calendar.doubted_ms > 0
        return body.agreed and (is_news or (calendar.owed != NOTHING and not is_ahead))

    def catch_up(self, body: command_pb2.CatchUp) -> command_pb2.CommandResult:
        context, calendar = self._context, self._calendar
        lag_ms = body.to_ms - context.now_ms
        if lag_ms > self._max_skip_ms():
            if not calendar.doubted_ms:
                context.report(CLOCK_WRONG, BEHIND)
            calendar.doubted_ms = lag_ms
        else:
            if lag_ms > 0:
                self.skip(lag_ms, by_one_clock=body.clocks < 2)
            # Otherwise one clock that is behind could take back what the others have shown.
            if body.agreed:
                self._settle(is_ahead=lag_ms < -TOLERANCE_MS)
        context.touch(topics.ACCESS)
        return command_pb2.CommandResult(done=command_pb2.Done())

    def skip(self, length_ms: int, *, by_one_clock: bool = False) -> None:
        """Moves log time on, and lets work time stand still."""
        context, calendar = self._context, self._calendar
        if length_ms >= LESSON_OVER_MS:
            self._end_lesson()
        self.erase_expired()  # dates the newest alerts before the skip
        is_confirmed = 0 < calendar.doubted_ms <= length_ms + TOLERANCE_MS
        if is_confirmed:
            calendar.doubted_ms = 0
            context.report(CLOCK_WRONG, BEHIND, over=True)
        if calendar.owed != NOTHING or is_confirmed:
            calendar.add_gap(Gap(context.now_ms, length_ms, True, context.work_ms))
        elif by_one_clock and length_ms > DAY_MS:
            calendar.add_gap(Gap(context.now_ms, length_ms, False, context.work_ms))
        if calendar.owed == UPGRADE:
            for postpone in self._postponers:
                postpone(length_ms)
        context.timers.pause(length_ms)
        context.now_ms += length_ms

    def erase_expired(self) -> None:
        """Erases a bounded share of all that has outlived its retention.

        It needs no timer: with one, an idle cluster would write to its log every few seconds.
        """
        context, calendar = self._context, self._calendar
        if calendar.gaps:
            since_ms = context.work_ms - context.settings.milliseconds("clock.erase_after")
            calendar.gaps = [gap for gap in calendar.gaps if gap.lasting or gap.work_ms > since_ms]
        for erase in self._erasers:
            erase()

    def _settle(self, *, is_ahead: bool) -> None:
        context, calendar = self._context, self._calendar
        calendar.doubted_ms = 0
        context.report(CLOCK_WRONG, BEHIND, over=True)
        if is_ahead != calendar.is_ahead:
            calendar.is_ahead = is_ahead
            context.report(CLOCK_WRONG, AHEAD, over=not is_ahead)
        if is_ahead:  # so the skip that has not erased anything yet was wrong
            calendar.gaps = [gap._replace(lasting=True) for gap in calendar.gaps]
        else:
            calendar.owed = NOTHING

    def _max_skip_ms(self) -> int:
        return self._context.settings.milliseconds("clock.max_skip")
