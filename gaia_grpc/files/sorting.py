"""Sorts any number of items with little memory: most of them wait on disk, sorted in parts."""

import heapq
import pickle
import tempfile
import weakref
from collections.abc import Callable, Collection, Iterator
from typing import IO, Any

ITEMS_IN_MEMORY = 200_000
ITEMS_PER_READ = 1_000


class Sorted[Item](Collection[Item]):
    """Items in the order of a key; those with the same key stay in the order of adding."""

    def __init__(self, key: Callable[[Item], Any], in_memory: int = ITEMS_IN_MEMORY) -> None:
        self._key = key
        self._in_memory = in_memory
        self._newest: list[Item] = []
        self._parts: list[IO[bytes]] = []
        self._count = 0

    def add(self, item: Item) -> None:
        self._newest.append(item)
        self._count += 1
        if len(self._newest) == self._in_memory:
            self._parts.append(self._write())
            self._newest = []

    def __len__(self) -> int:
        return self._count

    def __contains__(self, item: object) -> bool:
        return any(each == item for each in self)

    def __iter__(self) -> Iterator[Item]:
        self._newest.sort(key=self._key)
        # As a generator it keeps this object, and with it the files, until the loop ends.
        yield from heapq.merge(*map(_read, self._parts), self._newest, key=self._key)

    def _write(self) -> IO[bytes]:
        self._newest.sort(key=self._key)
        part = tempfile.TemporaryFile()  # noqa: SIM115
        weakref.finalize(self, part.close)
        for begin in range(0, len(self._newest), ITEMS_PER_READ):
            pickle.dump(self._newest[begin : begin + ITEMS_PER_READ], part)
        return part


def _read(part: IO[bytes]) -> Iterator[Any]:
    """Yields the items of a part. Several loops may read it at the same time."""
    place = 0
    while True:
        part.seek(place)
        try:
            items = pickle.load(part)
        except EOFError:
            return
        place = part.tell()
        yield from items
