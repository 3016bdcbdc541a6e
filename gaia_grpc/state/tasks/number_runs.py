"""Finds existing numbers in a sparse range, without sorting and without a walk over all."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Iterator

BLOCK_BITS = 10


class NumberRuns:
    """Counts the records in each run of 1,024 numbers. New numbers must be ascending."""

    __slots__ = ("_blocks", "_counts")

    def __init__(self) -> None:
        self._counts: dict[int, int] = {}
        self._blocks: list[int] = []

    def __len__(self) -> int:
        return len(self._blocks)

    def add(self, number: int) -> None:
        block = number >> BLOCK_BITS
        if block not in self._counts:
            if self._blocks and self._counts[self._blocks[-1]] == 0:
                del self._counts[self._blocks.pop()]
            self._counts[block] = 0
            self._blocks.append(block)
        self._counts[block] += 1

    def remove(self, number: int, last_number: int) -> None:
        """Removes a record; `last_number` is the highest number ever added."""
        block = number >> BLOCK_BITS
        self._counts[block] -= 1
        # The last block may still get records. If it stays empty, `add` drops it.
        if self._counts[block] == 0 and block != last_number >> BLOCK_BITS:
            del self._counts[block]
            del self._blocks[bisect_left(self._blocks, block)]

    def candidates_after(self, number: int) -> Iterator[int]:
        """Yields higher numbers, ascending: all that exist, and some that don't."""
        for place in range(
            bisect_left(self._blocks, (number + 1) >> BLOCK_BITS), len(self._blocks)
        ):
            start = self._blocks[place] << BLOCK_BITS
            yield from range(max(start, number + 1), start + (1 << BLOCK_BITS))

    def candidates_before(self, number: int) -> Iterator[int]:
        """Yields lower numbers, descending: all that exist, and some that don't."""
        for place in reversed(range(bisect_right(self._blocks, (number - 1) >> BLOCK_BITS))):
            start = self._blocks[place] << BLOCK_BITS
            yield from reversed(range(start, min(start + (1 << BLOCK_BITS), number)))
