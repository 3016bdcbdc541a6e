"""Copy on write for large records: copied before they change, encoded in pieces at their turn.

`Frozen` (snapshot.py) encodes a record when it is about to change. For a window of thousands of
metrics this would delay the command by a millisecond; a copy is only a few slices of memory. A
removed record needs no copy: the snapshot still refers to it, and it does not change any more.
"""

from collections.abc import Callable, Iterable, Iterator
from typing import Protocol


class Stamped(Protocol):
    """A record that can be copied; hashed by identity."""

    snapshot: int
    """Number of the last snapshot that needs no copy of the record any more; 0 before the first."""


class Copies[Record: Stamped]:
    """The records of one table as they are when `freeze` is called."""

    __slots__ = ("_active", "_copy", "_encode", "_number", "_saved")

    def __init__(
        self, copy: Callable[[Record], Record], encode: Callable[[Record], Iterator[bytes]]
    ) -> None:
        self._copy = copy
        self._encode = encode
        self._active = False
        self._number = 0
        self._saved: dict[Record, Record] = {}

    def changing(self, record: Record) -> None:
        """Must be called before the record changes; a missing call makes the snapshot wrong."""
        if self._active and record.snapshot != self._number:
            record.snapshot = self._number
            self._saved[record] = self._copy(record)

    def added(self, record: Record) -> None:
        """Must be called for a new record, which the snapshot does not contain."""
        record.snapshot = self._number

    def freeze(self, records: Iterable[Record]) -> Iterator[bytes]:
        """Returns the pieces of these records as they are now, even if they change meanwhile."""
        self.thaw()
        self._number += 1
        self._active = True
        # Copied now and not in the generator's first step: the table may have changed by then.
        return self._walk(list(records))

    def thaw(self) -> None:
        """Drops all copies; an iterator from `freeze` must not be used any more."""
        self._active = False
        self._saved = {}

    def _walk(self, records: list[Record]) -> Iterator[bytes]:
        for record in records:
            frozen = self._saved.pop(record, None)
            if frozen is None:
                record.snapshot = self._number
                # The record may change between two of its own pieces.
                frozen = self._copy(record)
            yield from self._encode(frozen)
