"""Refuses an ordinary call of metrics on a stream before it takes the usual path.

At several times its capacity, a peer refuses most calls. It can store metrics only in the time that
the refusals leave, so they must be cheap.
"""

import time
from collections.abc import Callable
from dataclasses import dataclass

from gaia.metrics.v1 import metrics_pb2
from google.protobuf.message import DecodeError

from gaia_grpc.services.batches.merging import LARGE_BYTES, SmallCall
from gaia_grpc.services.batches.single import SHED_WIRE
from gaia_grpc.services.overload.backlog import PUBLISH_METRICS
from gaia_grpc.services.overload.metrics import Overload
from gaia_grpc.services.port.calls import Calls
from gaia_grpc.services.port.deadlines import Context


@dataclass(frozen=True, slots=True)
class Shedding:
    """The first check of each call of a stream."""

    calls: Calls
    overload: Overload
    sheds: Callable[[metrics_pb2.PublishMetricsRequest, Context], bool]
    """The service's own rule, which also counts the refused metrics."""

    def concerns(self, call: SmallCall) -> bool:
        """Returns whether `refuses` is worth its cost."""
        is_small = call.method == PUBLISH_METRICS and len(call.request) <= LARGE_BYTES
        return is_small and self.overload.is_active

    def refuses(self, call: SmallCall, context: Context) -> bool:
        """Returns whether the call is shed. Any other refusal is left to the usual path."""
        if not self.calls.is_allowed(call.method, context):
            return False
        try:
            request = metrics_pb2.PublishMetricsRequest.FromString(call.request)
        except DecodeError:
            return False
        if not self.sheds(request, context):
            return False
        self.calls.ended[call.method].ended(SHED_WIRE.code.name, time.monotonic())
        return True
