"""Push budgets: a limited number of pushes to one teacher in any minute; the others wait.

A budget belongs to a teacher on a timeline, or to a classroom if no roster names a teacher. Waiting
alerts are sorted by severity, confidence and age. The first one is chosen only when a push is
possible. The push times of the last minute are part of the state; the waiting alerts follow from
the records.
"""

from bisect import bisect_left, insort
from collections.abc import Callable
from typing import Final

from gaia.command.v1 import metrics_record_pb2

from gaia_grpc.state.base.snapshot import Frozen, Section, records_section

MINUTE_MS: Final = 60_000

type Owner = tuple[str, str]
"""(timeline_id, `teacher/<id>` or `classroom/<id>`)."""
type Rank = tuple[int, float, int]
"""(-severity, -confidence, number of the alert); the lowest comes first."""


class PushBudgets:
    """The pushes of the last minute, and the alerts that wait."""

    __slots__ = ("_frozen", "_ranks", "_times", "_waiting", "most")

    def __init__(self, most: int) -> None:
        self.most = most
        """Pushes in a minute."""
        self._times: dict[Owner, tuple[int, ...]] = {}
        self._frozen = Frozen(self._times, _encode)
        self._waiting: dict[Owner, list[Rank]] = {}
        self._ranks: dict[int, tuple[Owner, Rank]] = {}

    def section(self, loaded: Callable[[], None]) -> Section:
        """The push times, in the order of the owners' first pushes."""
        return records_section("push_budget", self._frozen, self._load, loaded=loaded)

    def owners(self) -> list[Owner]:
        """Owners with a push in the last minute or a waiting alert, sorted."""
        return sorted({*self._times, *self._waiting})

    def take(self, owner: Owner, now_ms: int) -> bool:
        """Uses a push if the budget has one left and no alert waits for it."""
        self._expire(owner, now_ms)
        if owner in self._waiting or len(self._times.get(owner, ())) >= self.most:
            return False
        self._use(owner, now_ms)
        return True

    def take_next(self, owner: Owner, now_ms: int) -> int | None:
        """Uses a push for the first waiting alert; None if none waits or the budget is empty."""
        self._expire(owner, now_ms)
        waiting = self._waiting.get(owner)
        if not waiting or len(self._times.get(owner, ())) >= self.most:
            return None
        number = waiting[0][2]
        self.leave(number)
        self._use(owner, now_ms)
        return number

    def _use(self, owner: Owner, now_ms: int) -> None:
        self._frozen.changing(owner)
        self._times[owner] = (*self._times.get(owner, ()), now_ms)

    def wait(self, number: int, owner: Owner, rank: Rank) -> None:
        """Puts an alert among the waiting ones, or updates its rank."""
        if self._ranks.get(number) == (owner, rank):
            return
        self.leave(number)
        self._ranks[number] = (owner, rank)
        insort(self._waiting.setdefault(owner, []), rank)

    def leave(self, number: int) -> Owner | None:
        """Removes an alert from the waiting ones; returns the owner of its budget."""
        found = self._ranks.pop(number, None)
        if found is None:
            return None
        owner, rank = found
        waiting = self._waiting[owner]
        del waiting[bisect_left(waiting, rank)]
        if not waiting:
            del self._waiting[owner]
        return owner

    def due_ms(self, owner: Owner) -> int | None:
        """Time when the next push is possible or the oldest one expires; None without either."""
        times = self._times.get(owner, ())
        if owner in self._waiting and len(times) < self.most:
            return 0
        return times[0] + MINUTE_MS if times else None

    def forget_timeline(self, timeline_id: str) -> None:
        """Drops the pushes of a timeline; no alert waits there any more."""
        for owner in [owner for owner in self._times if owner[0] == timeline_id]:
            self._frozen.changing(owner)
            del self._times[owner]

    def _expire(self, owner: Owner, now_ms: int) -> None:
        times = self._times.get(owner)
        if not times or times[0] + MINUTE_MS > now_ms:
            return
        self._frozen.changing(owner)
        kept = tuple([each for each in times if each + MINUTE_MS > now_ms])
        if kept:
            self._times[owner] = kept
        else:
            del self._times[owner]

    def _load(self, data: bytes) -> None:
        stored = metrics_record_pb2.PushBudgetRecord.FromString(data)
        self._times[stored.timeline_id, stored.owner] = tuple(stored.push_ms)


def _encode(owner: Owner, times: tuple[int, ...]) -> bytes:
    return metrics_record_pb2.PushBudgetRecord(
        timeline_id=owner[0], owner=owner[1], push_ms=times
    ).SerializeToString(deterministic=True)
