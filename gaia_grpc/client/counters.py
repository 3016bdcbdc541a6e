"""Counters of metrics by outcome. They always add up."""

from collections.abc import Iterable
from dataclasses import dataclass, fields
from typing import Self

from gaia.metrics.v1 import metrics_pb2


@dataclass(slots=True)
class MetricsCounters:
    """Numbers of metrics by state and outcome. At every moment:

    recorded + recovered
        == pending + spooled + acknowledged + late + rejected + sampled + dropped
    """

    recorded: int = 0
    """Calls of `record`."""
    recovered: int = 0
    """Recorded by an earlier process that left them in the spool."""
    sent: int = 0
    """In batches that were sent at least once, whatever their outcome."""
    acknowledged: int = 0
    """Stored in a window of the cluster."""
    late: int = 0
    """Stored in the history only, because their window had ended."""
    rejected: int = 0
    """Rejected by the cluster, alone or with their batch; it counts them as missing."""
    sampled: int = 0
    """Left out by an overloaded peer, if the school allows that; the window counts them."""
    dropped: int = 0
    """Given up: the buffer was full (the cluster counts these as missing) or closed without a
    spool. An attempt that the close interrupted may have arrived."""
    spooled: int = 0
    """On disk only, without an outcome yet. After the close they wait there for the next start."""
    batches: int = 0
    """Number of sealed batches."""
    duplicates: int = 0
    """Number of batches that an earlier attempt had delivered already."""
    pending: int = 0
    """In memory, without an outcome yet."""
    gaps_told: int = 0
    """Missing metrics that the app reported in accepted batches."""

    @property
    def adds_up(self) -> bool:
        """Whether each metric is counted exactly once. This is always true."""
        outcomes = self.acknowledged + self.late + self.rejected + self.sampled + self.dropped
        return self.recorded + self.recovered == self.pending + self.spooled + outcomes

    def copy(self) -> Self:
        """Returns a copy."""
        return type(self)(*(getattr(self, part.name) for part in fields(self)))

    def add(self, other: MetricsCounters) -> None:
        """Adds the counts of `other`."""
        for part in fields(self):
            setattr(self, part.name, getattr(self, part.name) + getattr(other, part.name))

    @classmethod
    def total(cls, parts: Iterable[MetricsCounters]) -> Self:
        """Returns the sum of all `parts`."""
        total = cls()
        for part in parts:
            total.add(part)
        return total

    def settle(self, metrics: int, result: metrics_pb2.BatchResult) -> None:
        """Counts the outcome of a batch of `metrics` metrics, which are in no other count yet.

        Metrics that the answer counts neither as late nor as rejected nor as accepted were left out
        by sampling. The answer to a repeat has the counts of the first time, even from a peer that
        does no sampling.
        """
        if result.status == metrics_pb2.BATCH_STATUS_REFUSED:
            self.rejected += metrics
            return
        if result.status == metrics_pb2.BATCH_STATUS_DUPLICATE:
            self.duplicates += 1
        left = metrics
        rejected = min(len(result.rejected), left)
        left -= rejected
        late = min(result.late_count, left)
        left -= late
        accepted = min(result.accepted_count, left)
        self.rejected += rejected
        self.late += late
        self.acknowledged += accepted
        self.sampled += left - accepted
