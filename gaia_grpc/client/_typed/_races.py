"""Finds the races that a flow can't decide as plain Python would.

The cluster wakes a flow once all its waits have ended, and `Order` then returns them by the time of
their ends. So a call that follows the earlier of two waits begins late, and may wrongly lose
against the other one.
"""

from __future__ import annotations

import asyncio
from collections.abc import Collection

from gaia_grpc.client._typed._order import Call, let_branches_run
from gaia_grpc.client.attempts import LOG
from gaia_grpc.client.jobs import Fail

LATE_CALL = (
    "%r has lost a race against %r, but it began late, since concurrent waits wait for each other. "
    "Use sleep(..., unless=signal), or make each branch a child flow"
)


class Races:
    def __init__(self) -> None:
        self._earlier_calls: dict[Call, tuple[Call, set[Call]]] = {}
        """For each wait, the first wait beside it that returned, and the calls begun by then."""
        self._late_branches: dict[int, Call] = {}
        """Those that are behind because of a sleep or signal, with the wait that overtook them."""
        self._late_calls: dict[Call, Call] = {}
        """Those that another call has just overtaken, with that call."""
        self._expiries: set[asyncio.Task[None]] = set()

    def note_return(self, call: Call, calls: Collection[Call]) -> None:
        """`calls` are all that have not returned yet."""
        if not call.is_wait and not self._late_branches:
            return
        others = {each for each in calls if each is not call and not each.is_cancelled}
        for each in others:
            if call.is_wait and each.is_wait:
                self._earlier_calls.setdefault(each, (call, others))
        first, earlier = self._earlier_calls.pop(call, (call, others))
        late = others - earlier
        for each in late:
            if first.is_timed or call.is_timed or each.is_timed:
                self._late_branches.setdefault(each.branch, call)
        # A branch never catches up, but those that are equally late may race.
        own = self._late_branches.get(call.branch)
        late.update(each for each in others if self._late_branches.get(each.branch, own) is not own)
        if own is not None:
            for each in others - late:
                self._late_calls.pop(each, None)
        if late:
            self._late_calls.update(dict.fromkeys(late, call))
            self._expiries.add(expiry := asyncio.create_task(self._expire(late)))
            expiry.add_done_callback(self._expiries.discard)

    async def _expire(self, late: set[Call]) -> None:
        """A later cancellation has another cause, such as a timeout."""
        await let_branches_run()
        for each in late:
            self._late_calls.pop(each, None)

    def refusal(self, abandoned: Collection[Call]) -> Fail | None:
        """Returns the error if one of these calls has lost unfairly. Between maps it only warns."""
        for call in abandoned:
            if (winner := self._late_calls.pop(call, None)) is not None:
                if winner.is_timed or call.branch in self._late_branches:
                    return Fail(LATE_CALL % (call.name, winner.name))
                LOG.warning(LATE_CALL, call.name, winner.name)
        return None
