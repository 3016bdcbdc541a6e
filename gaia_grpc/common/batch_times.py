"""The time at which a batch of metrics was sent. The ages of its metrics count from there."""

from typing import Final

from gaia.metrics.v1.metrics_pb2 import MetricBatch

MAX_TIME_MS: Final = 253_402_300_799_999
"""The end of the year 9999: the latest time that a sender may write."""


def sent_time_ms(batch: MetricBatch) -> int:
    """Returns `sent_at_ms`, or else the newest valid event time; 0 if the batch has neither."""
    if sent_at_ms := batch.sent_at_ms:
        return sent_at_ms
    times = [each.event_time_ms for each in batch.metrics[:]]
    times += [each.event_time_ms for each in batch.omissions[:]]
    return max([time_ms for time_ms in times if 0 < time_ms <= MAX_TIME_MS], default=0)


def add_wait(batch: MetricBatch, waited_ms: int) -> None:
    """Makes live metrics older by the time that they have waited on their way.

    Otherwise they could be placed after later ones. A timeline has its own clock, and an invalid
    time stays as it is, so that the peer refuses it.
    """
    if not batch.timeline_id and 0 < (sent_at_ms := sent_time_ms(batch)) <= MAX_TIME_MS:
        batch.sent_at_ms = min(sent_at_ms + waited_ms, MAX_TIME_MS)
