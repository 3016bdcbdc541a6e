"""The pending tasks of one place of the index, by account, so that a claim can pass an account.

A claim passes only accounts with running attempts. So it costs the same however many tasks wait.
"""

from __future__ import annotations

from bisect import bisect_left, insort
from collections.abc import Callable

from gaia_grpc.state.tasks.lazy_heap import LazyHeap


class AccountHeaps:
    """A heap of keys for each account, and the order of their tops."""

    __slots__ = ("_firsts", "_heaps", "_order")

    def __init__(self) -> None:
        self._heaps: dict[str, LazyHeap] = {}
        self._firsts: dict[str, int] = {}
        self._order: list[tuple[int, str]] = []
        """The same, sorted by key."""

    def __len__(self) -> int:
        """Returns the number of keys, stale ones included."""
        return sum(len(heap) for heap in self._heaps.values())

    def __bool__(self) -> bool:
        return bool(self._order)

    def add(self, account: str, key: int) -> None:
        if account not in self._heaps:
            self._heaps[account] = LazyHeap()
        self._heaps[account].add(key)
        if key <= self._firsts.get(account, key):
            self._set_first(account, key)

    def leave(self, account: str, key: int, is_live: Callable[[int], bool]) -> None:
        """Removes a member. `is_live` must already return False for its key."""
        heap = self._heaps[account]
        heap.leave(is_live, key)
        if not heap.live:
            del self._heaps[account]
        if key == self._firsts[account]:
            self._set_first(account, heap.first(is_live) if heap.live else None)

    def first(self, passes: Callable[[str], bool] | None) -> int | None:
        """Returns the smallest key, without the accounts that the caller passes."""
        for key, account in self._order:
            if passes is None or not passes(account):
                return key
        return None

    def first_of(self, account: str) -> int | None:
        return self._firsts.get(account)

    def _set_first(self, account: str, key: int | None) -> None:
        if account in self._firsts:
            del self._order[bisect_left(self._order, (self._firsts.pop(account), account))]
        if key is not None:
            self._firsts[account] = key
            insort(self._order, (key, account))
