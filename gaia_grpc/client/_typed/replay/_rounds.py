"""Ends a flow's round with `continue_as_new`, and finds the usual mistakes with that call."""

from collections.abc import Iterable, Mapping

from gaia_grpc.client._typed.replay._order import Call
from gaia_grpc.client._typed.stand_ins._local import STEP_CHANGED
from gaia_grpc.client._worker._hold import Hold
from gaia_grpc.client.attempts import LOG
from gaia_grpc.client.jobs import Fail, _NextRound

IS_MISPLACED = "continue_as_new works only in the function of its own flow, and outside its steps"
RETURN_IT = "continue_as_new only gives a value: write `return flow.continue_as_new(argument)`"
SIGNAL_STAYS = (
    "the function continues as new after it has received the signal %r, which each later round "
    "would get at once. Declare the Signal with lasting=True; for a value in each round, also "
    "switch to a Mailbox with `patched`"
)
MAP_IS_OPEN = (
    "continue_as_new would cancel the unfinished children of the map %r. Await that map first, or "
    "cancel its task"
)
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

    def prepare(self, payload: bytes, counts: Mapping[str, int], *, in_main: bool) -> _NextRound:
        """Returns the value for the function to return. Raises `Fail` if it has ignored one.

        Only the main branch must return it, since another one may still lose its race.
        """
        if in_main and self._must_continue:
            raise Fail(RETURN_IT)
        self._must_continue |= in_main
        self._is_prepared = True
        return _NextRound(payload, counts)

    def mistake(self, result: object, calls: Iterable[Call]) -> Fail | Hold | None:
        """Refuses an ignored `continue_as_new`, and one that cancels a map or repeats a signal.

        `calls` are those that outlive the function.
        """
        if not isinstance(result, _NextRound):
            return Fail(RETURN_IT) if self._must_continue else None
        if self.received_signal is not None:
            return Hold(STEP_CHANGED + SIGNAL_STAYS % self.received_signal)
        maps = (each for each in calls if each.is_wait and not each.is_timed)
        open_maps = (each for each in maps if each.entry is None and not each.task.cancelling())
        return next((Fail(MAP_IS_OPEN % each.name) for each in open_maps), None)

    def warn_if_ignored(self, task_id: str) -> None:
        """Warns if a branch has called `continue_as_new`, but the flow ends with a result."""
        if self._is_prepared:
            LOG.warning(BRANCH_CONTINUED, task_id)
