"""Ends a flow's round with `continue_as_new`, and finds the usual mistakes with that call."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from gaia_grpc.client._typed.replay._order import Call
from gaia_grpc.client.attempts import LOG
from gaia_grpc.client.jobs import Fail, _NextRound

IS_MISPLACED = "continue_as_new works only in the function of its own flow, and outside its steps"
RETURN_IT = "continue_as_new only gives a value: write `return flow.continue_as_new(argument)`"
HAD_PASSED_START = "the flow had already got beyond this continue_as_new"
"""A flow's own error begins with it, even if it was cut. That of a parent only quotes it."""
HAD_PASSED = (
    f"{HAD_PASSED_START}, and would repeat what followed. "
    'Guard the call with `await patched(f"continue-{turn}")`, and requeue the flow'
)
SIGNAL_STAYS = (
    "flow %s continues as new after it has received the signal %r, so each later round gets that "
    "value at once. For a value in each round, use a Mailbox"
)
MAP_IS_OPEN = "flow %s continues as new, which cancels the unfinished children of its map %r"
BRANCH_CONTINUED = (
    "flow %s ends although a branch has called continue_as_new. Unless that branch has lost a "
    "race, return the result of its task"
)


class RoundEnd:
    """Tracks one run's calls of `continue_as_new`, and reports mistakes when it returns."""

    def __init__(self) -> None:
        self.received_signal: str | None = None
        self._must_continue = False
        self._is_prepared = False
        self._open_map: str | None = None

    def prepare(self, payload: bytes, counts: Mapping[str, int], *, in_main: bool) -> _NextRound:
        """Returns the value for the function to return. Raises `Fail` if it has ignored one.

        Only the main branch must return it, since another one may still lose its race.
        """
        if in_main and self._must_continue:
            raise Fail(RETURN_IT)
        self._must_continue |= in_main
        self._is_prepared = True
        return _NextRound(payload, counts)

    def note_result(self, result: object, calls: Iterable[Call]) -> None:
        """Checks the function's result, and notes a map that the end of the round would cancel.

        `calls` are those that outlive the function. Raises `Fail` if the function has ignored the
        value of `continue_as_new`.
        """
        if self._must_continue and not isinstance(result, _NextRound):
            raise Fail(RETURN_IT)
        maps = (each for each in calls if each.is_wait and not each.is_timed)
        names = (each.name for each in maps if each.entry is None and not each.task.cancelling())
        self._open_map = next(names, None)

    def warn_if_ignored(self, task_id: str) -> None:
        """Warns if a branch has called `continue_as_new`, but the flow ends with a result."""
        if self._is_prepared:
            LOG.warning(BRANCH_CONTINUED, task_id)

    def warn(self, task_id: str) -> None:
        if self.received_signal is not None:
            LOG.warning(SIGNAL_STAYS, task_id, self.received_signal)
        if self._open_map is not None:
            LOG.warning(MAP_IS_OPEN, task_id, self._open_map)
