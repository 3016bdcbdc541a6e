"""Limits for each caller, so that a program in a loop costs itself and not the class.

Ten seconds' worth may come at once. What a limit refuses is not counted, and clients send it again.
Operators and open clusters have no such limits. The settings `access.*` change them.
"""

from __future__ import annotations

import time
from collections import Counter, OrderedDict
from collections.abc import Callable, Collection, Hashable, Sequence
from typing import Final

from gaia.access.v1 import access_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.common.rate import Rate
from gaia_grpc.config.limits import LimitsConfig
from gaia_grpc.errors import OverloadedError
from gaia_grpc.services.access.caller import CALLER
from gaia_grpc.services.settings_cache import SettingsCache

RATE_LIMITED: Final = "RATE_LIMITED"
LIMITED_BY_SOURCE: Final = ("/gaia.metrics.v1.MetricsService/PublishMetrics",)
"""These calls don't count for their principal, which all students of an app share."""
SOURCE_HELD_S: Final = 3_600.0
"""As long as the cluster remembers a silent source."""
KEPT_SOURCES: Final = 400_000
SOURCE_WAIT_S: Final = 5.0


class HeldSources:
    """The sources that each principal has used lately. All principals share the cluster's table."""

    def __init__(self, most: int, now_s: Callable[[], float]) -> None:
        self._most = most
        self._now_s = now_s
        self._used: OrderedDict[int, tuple[str, float]] = OrderedDict()
        """Hash of principal and source -> the principal and the last use; the oldest first."""
        self._counts: Counter[str] = Counter()

    def take(self, sources: Collection[tuple[str, str]]) -> bool:
        """Notes the sources of one principal; returns False instead if they would be too many."""
        now_s, used = self._now_s(), self._used
        # A few at each call, so that no call pays for a whole night.
        for _ in range(min(len(used), 2 * len(sources) + 100)):
            owner, at_s = next(iter(used.values()))
            if now_s - at_s < SOURCE_HELD_S and len(used) < KEPT_SOURCES:
                break
            used.popitem(last=False)
            self._counts[owner] -= 1
            if not self._counts[owner]:
                del self._counts[owner]
        new = [source for source in sources if hash(source) not in used]
        if new:
            principal_id = new[0][0]
            if self._counts[principal_id] + len(new) > self._most:
                return False
            self._counts[principal_id] += len(new)
        for source in sources:
            used[hash(source)] = (source[0], now_s)
            used.move_to_end(hash(source))
        return True


class Cost:
    """The amounts of one call in several rates. All are counted, or none."""

    def __init__(self) -> None:
        self.amounts: Counter[tuple[Rate, Hashable, int]] = Counter()
        """(rate, caller, limit a second) -> amount."""
        self.hold: Callable[[], bool] = lambda: True
        """Takes the room for the call's sources; returns whether there is any."""

    def take(self) -> float:
        """Returns how long the call must wait; 0 if it need not, and then counts it."""
        items = self.amounts.items()
        waits_s = [rate.missing_s(who, most, amount) for (rate, who, most), amount in items]
        wait_s = max(waits_s, default=0.0)
        if not wait_s and not self.hold():
            return SOURCE_WAIT_S
        if not wait_s:
            for (rate, who, most), amount in items:
                rate.count(who, most, amount)
        return wait_s

    def give_back(self) -> None:
        """Undoes `take`, for a call that was refused afterwards."""
        for (rate, who, most), amount in self.amounts.items():
            rate.count(who, most, -amount)


class SourceRates:
    """The limits of each source of metrics.

    A caller chooses the id of a source. So each principal's sources are counted apart, and it may
    bring only as many new ones as it may make calls.
    """

    def __init__(
        self,
        settings: SettingsCache,
        now_s: Callable[[], float] = time.monotonic,
        limits: LimitsConfig | None = None,
    ) -> None:
        self._held = HeldSources((limits or LimitsConfig()).max_sources_per_principal, now_s)
        self._settings = settings
        self._batches = Rate(now_s)
        self._metrics = Rate(now_s)
        self._new_sources = Rate(now_s)

    async def cost_of(
        self, batches: Sequence[metrics_pb2.MetricBatch], sender_id: str = ""
    ) -> Cost:
        """Returns the cost of these batches for the caller; with `sender_id`, as of one source."""
        cost, caller = Cost(), CALLER.get()
        if caller is None or caller.role == access_pb2.ROLE_OPERATOR:
            return cost
        most_calls = await self._settings.number("access.principal_calls")
        most_batches = await self._settings.number("access.source_calls")
        most_metrics = await self._settings.number("access.source_metrics")
        sources = set()
        for batch in batches:
            source = (caller.principal_id, sender_of(batch))
            sources.add(source)
            sender = (caller.principal_id, f"sender {sender_id}") if sender_id else source
            cost.amounts[self._batches, sender, most_batches] += 1
            cost.amounts[self._metrics, sender, most_metrics] += len(batch.metrics)
        cost.hold = lambda: self._held.take(sources)
        counted = self._batches if most_batches else self._metrics
        new = sum(rate is counted and not rate.knows(who) for rate, who, _ in cost.amounts)
        if new and (most_batches or most_metrics):
            cost.amounts[self._new_sources, caller.principal_id, most_calls] = new
        return cost


def sender_of(batch: metrics_pb2.MetricBatch) -> str:
    """Returns whose limits a batch counts against: its source's, or for an event its student's."""
    return batch.source_id or f"student {batch.student_id}"


def limited(message: str, wait_s: float) -> OverloadedError:
    """RESOURCE_EXHAUSTED with the time after which the call may be repeated."""
    return OverloadedError(message, retry_after_ms=round(wait_s * 1_000) + 1, reason=RATE_LIMITED)
