"""A sorted collection from which any key can be removed at once.

A heap would have to keep removed keys until they reach its top. After a bulk cancel, one entry of
the log would then meet them all.
"""

from bisect import bisect_left, bisect_right, insort
from collections.abc import Iterator
from itertools import chain, islice
from typing import Any, Protocol

BLOCK_KEYS = 512
"""A block is split beyond this, so an insertion or a removal moves only a few KiB."""


class Ordered(Protocol):
    def __lt__(self, other: Any, /) -> bool: ...


class SortedKeys[Key: Ordered]:
    """Distinct keys in sorted blocks. The division into blocks is no state."""

    __slots__ = ("_blocks", "_bounds")

    def __init__(self) -> None:
        self._blocks: list[list[Key]] = [[]]
        """A block is empty only if it is the only one."""
        self._bounds: list[Key] = []
        """The lowest possible key of each block but the first."""

    def __len__(self) -> int:
        return sum(map(len, self._blocks))

    def __iter__(self) -> Iterator[Key]:
        return chain.from_iterable(self._blocks)

    def first(self) -> Key | None:
        """Returns the smallest key, or None."""
        block = self._blocks[0]
        return block[0] if block else None

    def after(self, key: Key) -> Iterator[Key]:
        """Yields the greater keys, ascending."""
        at = bisect_right(self._bounds, key)
        block = self._blocks[at]
        yield from block[bisect_right(block, key) :]
        yield from chain.from_iterable(islice(self._blocks, at + 1, None))

    def before(self, key: Key) -> Iterator[Key]:
        """Yields the smaller keys, descending."""
        at = bisect_right(self._bounds, key)
        block = self._blocks[at]
        yield from reversed(block[: bisect_left(block, key)])
        for earlier in reversed(range(at)):
            yield from reversed(self._blocks[earlier])

    def count_between(self, low: Key, high: Key) -> int:
        """Returns how many keys are above `low`, up to `high`."""
        first, last = bisect_right(self._bounds, low), bisect_right(self._bounds, high)
        before = sum(map(len, self._blocks[first:last])) - bisect_right(self._blocks[first], low)
        return before + bisect_right(self._blocks[last], high)

    def add(self, key: Key) -> None:
        block = self._blocks[-1]
        if block and block[-1] < key and len(block) < BLOCK_KEYS:  # most keys come in order
            block.append(key)
            return
        at = bisect_right(self._bounds, key)
        insort(block := self._blocks[at], key)
        if len(block) > BLOCK_KEYS:
            half = len(block) // 2
            self._blocks.insert(at + 1, block[half:])
            self._bounds.insert(at, block[half])
            del block[half:]

    def remove(self, key: Key) -> None:
        """Raises `KeyError` if the key is absent."""
        block = self._blocks[0]
        if len(block) > 1 and block[0] == key:  # most keys leave in order
            del block[0]
            return
        at = bisect_right(self._bounds, key)
        place = bisect_left(block := self._blocks[at], key)
        if place == len(block) or block[place] != key:
            raise KeyError(key)
        del block[place]
        if not block and self._bounds:
            del self._blocks[at], self._bounds[max(at - 1, 0)]
