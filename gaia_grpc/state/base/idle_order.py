"""Finds the records that have been idle longest, without a look at the others."""

from collections import OrderedDict
from collections.abc import Iterable, Iterator
from itertools import groupby
from operator import itemgetter

from gaia_grpc.state.base.sorted_keys import Ordered


class IdleOrder[Key: Ordered]:
    """Keys in the order of their last use."""

    __slots__ = ("_latest_ms", "_used_ms")

    def __init__(self, uses: Iterable[tuple[int, Key]] = ()) -> None:
        """`uses` has (time, key) of restored records, in any order."""
        self._sort(uses)

    def _sort(self, uses: Iterable[tuple[int, Key]]) -> None:
        self._used_ms = OrderedDict([(key, time_ms) for time_ms, key in sorted(uses)])
        self._latest_ms = next(reversed(self._used_ms.values()), 0)

    def use(self, key: Key, now_ms: int) -> None:
        """Notes a use. Log time does not go back; if `now_ms` does, all keys are sorted anew."""
        self._used_ms[key] = now_ms
        if now_ms < self._latest_ms:
            self._sort([(time_ms, each) for each, time_ms in self._used_ms.items()])
        else:
            self._used_ms.move_to_end(key)
            self._latest_ms = now_ms

    def remove(self, key: Key) -> None:
        """Does nothing if the key is absent."""
        self._used_ms.pop(key, None)

    def has_idle(self, through_ms: int) -> bool:
        """Returns whether a key was last used at this time or before."""
        return next(iter(self._used_ms.values()), through_ms + 1) <= through_ms

    def idle(self, through_ms: int) -> Iterator[Key]:
        """Yields such keys, the longest idle first. The caller removes each one, or stops.

        Keys of one millisecond are sorted, because a snapshot does not have their order.
        """
        while self.has_idle(through_ms):
            _, oldest = next(groupby(self._used_ms.items(), itemgetter(1)))
            yield from sorted(map(itemgetter(0), oldest))
