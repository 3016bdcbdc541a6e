"""Tells whether an enrollment or a term has begun or ended."""

from __future__ import annotations

from collections.abc import Collection
from enum import Enum
from typing import Final

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.rows import CellError, Row
from gaia_grpc.files.tables import Table
from gaia_grpc.files.times import DAY_MS, Times

NO_DATE: Final = ("", "null", "\\n")
"""How databases export an empty date."""


class Stage(Enum):
    """Whether a class or an enrollment counts today; the value says why it does not."""

    RUNNING = ""
    NOT_BEGUN = "has not begun"
    ENDED = "has ended"
    DELETED = "is marked as deleted"


class Dates:
    """Reads the two columns of a table that say when its rows begin and end."""

    def __init__(self, table: Table, begin: str, end: str, now_ms: int) -> None:
        self._table = table
        self._times = Times(table, begin, end, days=True)
        self._begin = begin
        self._end = end
        self._now_ms = now_ms
        self._ambiguous: set[str] = set()
        self._noted: set[str] = set()

    def of_enrollment(self, row: Row) -> Stage:
        """Returns the stage of a row whose end is the first day without it, as in OneRoster.

        Raises `CellError` or `InvalidArgumentError` if the end can't be read.
        """
        has_end = row[self._end].casefold() not in NO_DATE
        if has_end and self._times.read_ms(row, self._end) <= self._now_ms:
            return Stage.ENDED
        return Stage.NOT_BEGUN if self._days_until(row, self._begin) > 0 else Stage.RUNNING

    def of_term(self, row: Row) -> Stage:
        """Returns the stage of a term. Many schools name its last day as the end, so it counts."""
        if self._days_until(row, self._end) < 0:
            return Stage.ENDED
        return Stage.NOT_BEGUN if self._days_until(row, self._begin) > 0 else Stage.RUNNING

    def _days_until(self, row: Row, column: str) -> int:
        """Returns the days from today to a date; 0 without one that can be read."""
        if row[column].casefold() in NO_DATE or column in self._ambiguous:
            return 0
        try:
            return self._times.read_ms(row, column) // DAY_MS - self._now_ms // DAY_MS
        except CellError as error:
            why = f"{error.reason} (line {row.line:,})"
        except InvalidArgumentError as error:
            # Each further try would search the whole file for a date that decides.
            self._ambiguous.add(column)
            why = error.message.removeprefix(f"{self._table.name}, ")
        if column not in self._noted:
            self._noted.add(column)
            self._table.notes.append(f"dates that can't be read are ignored: {why}")
        return 0


def joined(stages: Collection[Stage]) -> Stage:
    """Returns the stage of a class with several terms. It also runs in the breaks between them."""
    return next(iter(stages)) if len(set(stages)) == 1 else Stage.RUNNING
