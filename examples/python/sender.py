"""Sends each line `STUDENT TYPE VALUE` of its input as a metric, which counts once."""

import sys
import time
from uuid import uuid4

from cluster import call
from gaia.metrics.v1.metrics_pb2 import BatchStatus, MetricBatch, PublishMetricsRequest

ORIGIN_S = time.time() - time.monotonic()


def now_ms() -> int:
    return round((ORIGIN_S + time.monotonic()) * 1000)  # never jumps


def request() -> PublishMetricsRequest:
    """A retry has the same sequence, and a new time of sending."""
    batch.sent_at_ms = now_ms()
    return PublishMetricsRequest(batches=[batch])


batch = MetricBatch(source_id=str(uuid4()), source_epoch=1, classroom_id="5b", app_name="math")
for line in sys.stdin:
    batch.student_id, metric_type, value = line.split()
    batch.sequence += 1
    del batch.metrics[:]
    batch.metrics.add(metric_type=metric_type, value=float(value), event_time_ms=now_ms())
    [result] = call("PublishMetrics", request).results
    print(batch.sequence, BatchStatus.Name(result.status), *result.rejected, flush=True)
