"""Lets the peers take their snapshots in turn, so that a majority is never busy with one.

All peers apply the same log, so they would reach a limit at the same entry. Turns go by log time,
which they share: no message is needed, a restart changes nothing, and nobody waits for a peer that
is down. A turn only brings a snapshot forward, so the limits hold under any load.
"""

from collections.abc import Collection

ROUND_MS = 24_000
"""Each peer has one turn in this time. A third of it is enough for a snapshot of a school."""
MARGIN = 1.25
"""The log may grow so much faster in the next round than in the last."""


def place_of(node_id: str, voters: Collection[str]) -> float | None:
    """Returns the share of a round after which a peer's turn begins; None if it needs no turn."""
    if len(voters) == 1 or node_id not in voters:
        return None
    return sorted(voters).index(node_id) / len(voters)


class Rota:
    """The turns of one peer."""

    def __init__(self) -> None:
        self._round: int | None = None
        self._last: tuple[int, float, float] | None = None

    def is_due(
        self,
        now_ms: int,
        place: float,
        applied: tuple[float, float],
        unsaved: tuple[float, float],
    ) -> bool:
        """Returns whether this peer's turn begins, and is its last one before a limit.

        The turn begins after the share `place` of each round. `applied` has the entries and bytes
        since any fixed time, and `unsaved` those since the last snapshot, as shares of the limits.
        """
        number = (now_ms - round(place * ROUND_MS)) // ROUND_MS
        if number == self._round:
            return False
        last, self._round, self._last = self._last, number, (now_ms, *applied)
        if last is None:
            return False
        then_ms, *before = last
        # A moment of load says little about a whole round.
        rounds = max(now_ms - then_ms, ROUND_MS / 3) / ROUND_MS
        return any(
            share > 0 and share + MARGIN * (now - then) / rounds >= 1
            for share, now, then in zip(unsaved, applied, before, strict=True)
        )
