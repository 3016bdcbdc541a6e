"""A heap whose members may leave from the middle: they are dropped when they reach the top."""

from __future__ import annotations

import heapq
from collections.abc import Callable
from typing import Final, Generic, TypeVar

Key = TypeVar("Key", int, bytes)

COMPACT_AT_LEAST = 64
KEYS_PER_LEAVE: Final = 8
"""Keys examined in a step of a compaction: a million at once would take half a second."""
TOPS_PER_LEAVE: Final = 2
"""Stale keys dropped from the top each time, so that `first` seldom finds many."""


class LazyHeap(Generic[Key]):
    """Keys, smallest first. `live` counts the members; the heap may also hold stale keys.

    A key may leave and be added again while its stale copy is still in the heap. The copies are
    equal, so either may be taken.

    If more than half of the keys are stale, the live ones move to a second heap, a few each time
    that a member leaves. They are taken from the end of the first heap, which stays a heap that
    way.
    """

    __slots__ = ("_keys", "_moved", "_seen", "live")

    def __init__(self) -> None:
        self._keys: list[Key] = []
        self._moved: list[Key] = []
        self._seen: set[Key] | None = None
        """Keys that have moved; None if no compaction is under way."""
        self.live = 0

    def __len__(self) -> int:
        return len(self._keys) + len(self._moved)

    def add(self, key: Key) -> None:
        heapq.heappush(self._keys if self._seen is None else self._moved, key)
        self.live += 1

    def leave(self, is_live: Callable[[Key], bool], key: Key | None = None) -> None:
        """Removes a member. `is_live` must already return False for its key."""
        self.live -= 1
        keys = self._keys
        if self._seen is None and len(keys) == self.live + 1 and keys[0] == key:
            heapq.heappop(keys)  # the usual case: the first leaves, and no key is stale
            return
        for _ in range(TOPS_PER_LEAVE):
            if not keys or is_live(keys[0]):
                break
            heapq.heappop(keys)
        if self._seen is not None:
            self._move(self._seen, is_live)
        elif len(keys) > 2 * self.live + COMPACT_AT_LEAST:
            self._seen = set()

    def first(self, is_live: Callable[[Key], bool]) -> Key | None:
        """Returns the smallest member without removing it, or None."""
        if 0 < self.live == len(self._keys) and not self._moved:  # no key is stale
            return self._keys[0]
        top = _top(self._keys, is_live)
        if not self._moved:
            return top
        moved = _top(self._moved, is_live)
        if top is None or moved is None:
            return moved if top is None else top
        return min(top, moved)

    def _move(self, seen: set[Key], is_live: Callable[[Key], bool]) -> None:
        keys = self._keys
        for _ in range(min(KEYS_PER_LEAVE, len(keys))):
            key = keys.pop()
            # Only one of several copies moves: a task may have left and returned a thousand times.
            if key not in seen and is_live(key):
                seen.add(key)
                heapq.heappush(self._moved, key)
        if not keys:
            self._keys, self._moved, self._seen = self._moved, keys, None


def _top(keys: list[Key], is_live: Callable[[Key], bool]) -> Key | None:
    while keys:
        if is_live(keys[0]):
            return keys[0]
        heapq.heappop(keys)
    return None
