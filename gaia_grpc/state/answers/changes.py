"""The answers of a classroom that changed last, so that a watch need not read the others.

This is a peer's own note. No snapshot has it, and no command depends on it.
"""

from dataclasses import dataclass, field
from itertools import takewhile
from typing import Final

KEPT: Final = 200


@dataclass(slots=True)
class RecentChanges:
    """Each change has a position, which is higher than all before it."""

    newest: int = 0
    _floor: int = 0
    """All changes after this position are known."""
    _positions: dict[int, int] = field(default_factory=dict)
    """By the answer's number, oldest change first."""

    def note_answer(self, position: int, number: int) -> None:
        """Notes a new or changed answer."""
        self._positions.pop(number, None)
        self._positions[number] = self.newest = position
        if len(self._positions) > KEPT:
            self._floor = self._positions.pop(next(iter(self._positions)))

    def note_other(self, position: int) -> None:
        """Notes one of the rare changes after which a watch reads all."""
        self._positions.clear()
        self._floor = self.newest = position

    def after(self, position: int) -> list[tuple[int, int]] | None:
        """Returns numbers with their positions, oldest first; None if more may have changed."""
        if not self._floor <= position <= self.newest:
            return None
        return [*takewhile(lambda at: at[1] > position, reversed(self._positions.items()))][::-1]
