"""The advice that the leader and `gaia peers remove` both give if failed voters stop a removal."""

from collections.abc import Sequence


def advice_for_failed(remedy: str, are_storing: Sequence[bool]) -> str:
    """Offers to remove a failed voter only if that would succeed.

    `remedy` is a verb. `are_storing` has a value for each voter, also for the one that should go.
    """
    if 2 * sum(are_storing) > len(are_storing) - 1:
        return f"{remedy} or remove that first"
    return f"{remedy} that first; if you can't, see docs/operators/recovery.md"
