"""Numbers for the calls whose request ids the SDK chooses, so that peers can forget outcomes.

Only the first attempt of a call has its number. If that attempt brings the caller an answer, the
next receipt ends the outcome. Otherwise the outcome is kept for 15 minutes like any other, for the
SDK's next attempt or the caller's.
"""

import secrets

from gaia.batch.v1 import batch_pb2

OWN_ID = "\0"
"""Stands for a request_id that the SDK chooses and that no caller sees, except in an error."""
MOST_KEPT = 5_000
"""After so many calls without an answer, a new series begins."""
RECEIPT_KEPT = 10_000
"""The most that a receipt may list."""


class Series:
    """The numbered calls of one client, with one token."""

    def __init__(self) -> None:
        self.name = secrets.token_hex(12)
        self._next = 1
        self._open: dict[int, None] = {}
        """Numbers of the attempts that are waited for, ascending."""
        self._kept: list[int] = []

    @property
    def is_full(self) -> bool:
        """Whether a receipt might be unable to list a further call."""
        return len(self._kept) >= MOST_KEPT or len(self._kept) + len(self._open) >= RECEIPT_KEPT

    def open(self) -> int:
        """Returns the number of a new call."""
        number = self._next
        self._next += 1
        self._open[number] = None
        return number

    def close(self, number: int, *, answered: bool) -> None:
        """Notes that the attempt is not waited for any more."""
        del self._open[number]
        if not answered:
            self._kept.append(number)

    def receipt(self) -> batch_pb2.Receipt:
        """Returns what the cluster may forget by now."""
        below = next(iter(self._open), self._next)
        return batch_pb2.Receipt(series=self.name, below=below, kept=self._kept)

    def received(self, below: int) -> None:
        """Notes that the cluster has stored a receipt, so it knows which calls below it to keep."""
        if self._kept:
            self._kept = [number for number in self._kept if number >= below]
