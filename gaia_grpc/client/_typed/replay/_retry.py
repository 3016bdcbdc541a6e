"""Decides what the next attempt repeats, once the function has raised an error."""

from gaia_grpc.client._typed.replay._followers import Followers
from gaia_grpc.client._typed.replay._journal import Journal
from gaia_grpc.client._typed.replay._raised import RaisedErrors
from gaia_grpc.client._worker._error_texts import Advice, error_text, error_type_of
from gaia_grpc.client.jobs import Fail

IS_FOLLOWED = (
    "%.2000s; there is no retry, since %r has followed the failure of %r. To repeat the failed "
    "step, write `raise Retry from error`, with from_start=True if other steps were undone"
)
STAYS = (
    "No retry repeats the failed step %r, since %r has followed it. To repeat it, raise Retry from "
    "its error"
)


def prepare_retry(
    error: BaseException,
    journal: Journal,
    raised: RaisedErrors,
    followers: Followers,
    child_count: int,
) -> Fail | None:
    """Removes the failures to repeat from the journal. Returns an error if they must stay."""
    causes, followed = raised.causes_of(error), followers.names
    forgotten, is_request = journal.failures_behind(causes), raised.is_request(error)
    if not (is_request and causes):
        cleaned = (each for each in followed if each in forgotten and each in raised.in_cleanup)
        ends = [*raised.last_causes_of(error), *cleaned]
        if causes and (cause := next((each for each in ends if each in followed), None)):
            if isinstance(error, Fail):  # a requeue ends here too
                return None
            text = IS_FOLLOWED % (error_text(error), followed[cause], cause.name)
            refusal = Fail(text, error_type=error_type_of(error))
            refusal.__cause__ = error
            return refusal
        forgotten -= followed.keys() - {*causes}
    if followed and not causes:
        last = next(reversed(followed))
        error.add_note(Advice(STAYS % (last.name, followed[last])))
    if None in causes and (of_child := next(raised.children_of(error), None)):
        # A requeue gives its children other outcomes, or the map gets a new name.
        later = journal.entries_from(of_child[0])
        if is_request or not any(each.has_effect for each in later[1:]):
            journal.stop_expecting(later)
    journal.forget_failures(forgotten, child_count)
    return None
