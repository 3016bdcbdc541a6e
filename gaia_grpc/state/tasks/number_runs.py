"""Finds the numbers of tasks by state and type, without sorting and without a walk over all.

Each block of 256 numbers is a byte array with two bytes for each number: the task's state, and a
checksum of its type. So a change of state costs one assignment, and a search runs in C.
This index follows from the tasks, so it is in no snapshot.
"""

import zlib
from bisect import bisect_left, bisect_right
from collections.abc import Iterator
from functools import lru_cache
from itertools import compress
from typing import Final

BLOCK_BITS: Final = 8
BLOCK_SIZE: Final = 1 << BLOCK_BITS
FIRST_TYPE_MARK: Final = 16
"""States are below it, so that a search never takes a type for a state."""
_EMPTY: Final = bytes(2 * BLOCK_SIZE)


@lru_cache(maxsize=256)
def _type_mark(task_type: str) -> int:
    return FIRST_TYPE_MARK + zlib.crc32(task_type.encode()) % (256 - FIRST_TYPE_MARK)


class NumberRuns:
    """New numbers must be ascending."""

    __slots__ = ("_blocks", "_marks")

    def __init__(self) -> None:
        self._marks: dict[int, bytearray] = {}
        self._blocks: list[int] = []

    def __len__(self) -> int:
        return len(self._blocks)

    def add(self, number: int, state: int, task_type: str) -> None:
        block, place = number >> BLOCK_BITS, number % BLOCK_SIZE * 2
        if (marks := self._marks.get(block)) is None:
            marks = self._marks[block] = bytearray(_EMPTY)
            self._blocks.append(block)
        marks[place], marks[place + 1] = state, _type_mark(task_type)

    def set_state(self, number: int, state: int) -> None:
        self._marks[number >> BLOCK_BITS][number % BLOCK_SIZE * 2] = state

    def remove(self, number: int) -> None:
        block, place = number >> BLOCK_BITS, number % BLOCK_SIZE * 2
        marks = self._marks[block]
        marks[place] = marks[place + 1] = 0
        if marks == _EMPTY:
            del self._marks[block]
            del self._blocks[bisect_left(self._blocks, block)]

    def candidates_after(self, number: int, state: int = 0, task_type: str = "") -> Iterator[int]:
        """Yields higher numbers, ascending: those of all matching tasks, and a few others.

        A block without a match yields its last number, so that the caller can bound its work.
        """
        pattern = _pattern(state, task_type)
        first = bisect_left(self._blocks, (number + 1) >> BLOCK_BITS)
        for block in map(self._blocks.__getitem__, range(first, len(self._blocks))):
            found = self._find(block, pattern) or [(block + 1) * BLOCK_SIZE - 1]
            yield from found[bisect_right(found, number) :]

    def candidates_before(self, number: int, state: int = 0, task_type: str = "") -> Iterator[int]:
        """Yields lower numbers, descending. A block without a match yields its first number."""
        pattern = _pattern(state, task_type)
        end = bisect_right(self._blocks, (number - 1) >> BLOCK_BITS)
        for block in map(self._blocks.__getitem__, reversed(range(end))):
            found = self._find(block, pattern) or [block * BLOCK_SIZE]
            yield from reversed(found[: bisect_left(found, number)])

    def _find(self, block: int, pattern: bytes) -> list[int]:
        marks, start = self._marks[block], block * BLOCK_SIZE
        if not pattern:
            return list(compress(range(start, start + BLOCK_SIZE), marks[::2]))
        found, place = [], -1
        while (place := marks.find(pattern, place + 1)) >= 0:
            found.append(start + place // 2)
        return found


def _pattern(state: int, task_type: str) -> bytes:
    """A state that does not exist gets the highest mark of a state, which no task has."""
    marks = [state if 0 < state < FIRST_TYPE_MARK else FIRST_TYPE_MARK - 1] if state else []
    return bytes([*marks, _type_mark(task_type)] if task_type else marks)
