"""The principals of teachers' sign-ins, in the order in which their last tokens expire.

Each sign-in removes up to 50 whose last token has expired.
"""

from collections.abc import Iterator
from typing import Final

from gaia_grpc.common.ids import SIGNED_IN
from gaia_grpc.state.access.record import TEACHER, Principal
from gaia_grpc.state.base.sorted_keys import SortedKeys

REMOVED_AT_ONCE: Final = 50


def signs_in(known: Principal) -> bool:
    return known.role == TEACHER and known.principal_id.startswith(SIGNED_IN)


class SignIns:
    """An index that follows from the principals. It ignores those of other kinds."""

    def __init__(self) -> None:
        self._ends: SortedKeys[tuple[int, str]] = SortedKeys()

    def add(self, known: Principal) -> None:
        if key := _key(known):
            self._ends.add(key)

    def remove(self, known: Principal) -> None:
        if key := _key(known):
            self._ends.remove(key)

    def ended(self, now_ms: int) -> Iterator[str]:
        """Yields the ids of those that have no valid token left, the earliest first."""
        for end_ms, principal_id in self._ends:
            if end_ms > now_ms:
                return
            yield principal_id


def _key(known: Principal) -> tuple[int, str] | None:
    """Returns None for a principal of another kind, or with a token that never expires."""
    ends_ms = [each.expire_ms for each in known.credentials]
    if not signs_in(known) or 0 in ends_ms:
        return None
    return max(ends_ms, default=0), known.principal_id
