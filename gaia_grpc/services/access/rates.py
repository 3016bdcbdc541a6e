"""Limits for each caller, so that a program in a loop costs itself and not the class.

Ten seconds' worth may come at once. What a limit refuses is not counted, and clients send it again.
Operators and open clusters have no such limits. The settings `access.*` change them.
"""

import time
from collections.abc import Callable, Hashable, Sequence
from typing import Final

from gaia.access.v1 import access_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.common.rate import Rate
from gaia_grpc.errors import OverloadedError
from gaia_grpc.services.access.caller import CALLER
from gaia_grpc.services.settings_cache import SettingsCache

RATE_LIMITED: Final = "RATE_LIMITED"
LIMITED_BY_SOURCE: Final = ("/gaia.metrics.v1.MetricsService/PublishMetrics",)
"""These calls don't count for their principal, which all students of an app share."""


class Cost:
    """The amounts of one call in several rates. All are counted, or none."""

    __slots__ = ("amounts",)

    def __init__(self) -> None:
        self.amounts: list[tuple[Rate, Hashable, int, int]] = []
        """Rate, caller, limit a second and amount; once for each rate and caller."""

    def take(self) -> float:
        """Returns how long the call must wait; 0 if it need not, and then counts it."""
        wait_s = 0.0
        for rate, who, most, amount in self.amounts:
            if (missing_s := rate.missing_s(who, most, amount)) > wait_s:
                wait_s = missing_s
        if not wait_s:
            for rate, who, most, amount in self.amounts:
                rate.count(who, most, amount)
        return wait_s

    def give_back(self) -> None:
        """Undoes `take`, for a call that was refused afterwards."""
        for rate, who, most, amount in self.amounts:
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
    ) -> None:
        self._settings = settings
        self._batches = Rate(now_s)
        self._metrics = Rate(now_s)
        self._new_sources = Rate(now_s)

    async def cost_of(self, batches: Sequence[metrics_pb2.MetricBatch]) -> Cost:
        """Returns the cost of these batches for the caller."""
        if CALLER.get() is not None:
            await self._settings.refresh()
        return self.last_cost_of(batches, "")

    def last_cost_of(self, batches: Sequence[metrics_pb2.MetricBatch], sender_id: str) -> Cost:
        """The same by the limits read at the call's admission; with `sender_id`, as one source."""
        cost, caller = Cost(), CALLER.get()
        if caller is None or caller.role == access_pb2.ROLE_OPERATOR:
            return cost
        most_batches = self._settings.last_number("access.source_calls")
        most_metrics = self._settings.last_number("access.source_metrics")
        sizes: dict[tuple[str, str], list[int]] = {}
        for batch in batches:
            sender = caller.principal_id, f"sender {sender_id}" if sender_id else sender_of(batch)
            sizes.setdefault(sender, []).append(len(batch.metrics))
        counted, new = self._batches if most_batches else self._metrics, 0
        for sender, own in sizes.items():
            cost.amounts.append((self._batches, sender, most_batches, len(own)))
            cost.amounts.append((self._metrics, sender, most_metrics, sum(own)))
            new += not counted.knows(sender)
        if new and (most_batches or most_metrics):
            most_calls = self._settings.last_number("access.principal_calls")
            cost.amounts.append((self._new_sources, caller.principal_id, most_calls, new))
        return cost


def sender_of(batch: metrics_pb2.MetricBatch) -> str:
    """Returns whose limits a batch counts against: its source's, or for an event its student's."""
    return batch.source_id or f"student {batch.student_id}"


def limited(message: str, wait_s: float) -> OverloadedError:
    """RESOURCE_EXHAUSTED with the time after which the call may be repeated."""
    return OverloadedError(message, retry_after_ms=round(wait_s * 1_000) + 1, reason=RATE_LIMITED)
