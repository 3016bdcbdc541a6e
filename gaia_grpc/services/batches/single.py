"""Performs a call of a batch or a stream as if it had come alone.

It passes `port/calls.py`, so that it has the same limits, deadline and errors.
"""

import time
from collections.abc import Mapping
from typing import Any

import grpc
from gaia.batch.v1 import batch_pb2

from gaia_grpc.services.open_call import SHED
from gaia_grpc.services.port.calls import UnaryCall
from gaia_grpc.services.port.deadlines import Context
from gaia_grpc.services.port.error_table import CallFailed, WireError, row_of, to_wire

type Result = bytes | batch_pb2.BatchedResult
"""A serialized response, or an error."""


class CallContext:
    """The context of one call, which may last longer than the call or stream that brought it."""

    __slots__ = ("_ends_s", "_is_closed", "_metadata", "_outer", "_peer", "is_streamed")

    def __init__(self, outer: Context, timeout_ms: int = 0, metadata: Any = None) -> None:
        self._metadata = metadata or outer.invocation_metadata()
        self._peer = outer.peer()
        self._outer = outer if isinstance(outer, CallContext) else None
        self._is_closed = False
        self.is_streamed: bool = self._outer is not None and self._outer.is_streamed
        left_s = outer.time_remaining()
        if timeout_ms > 0 and (left_s is None or timeout_ms / 1000 < left_s):
            left_s = timeout_ms / 1000
        self._ends_s = None if left_s is None else time.monotonic() + left_s

    def close(self) -> None:
        """Notes that no further response reaches the client."""
        self._is_closed = True

    @property
    def is_closed(self) -> bool:
        return self._is_closed or (self._outer is not None and self._outer.is_closed)

    def invocation_metadata(self) -> Any:
        return self._metadata

    def peer(self) -> str:
        return self._peer

    def time_remaining(self) -> float | None:
        return None if self._ends_s is None else max(self._ends_s - time.monotonic(), 0.0)


def failed(wire: WireError) -> batch_pb2.BatchedResult:
    return batch_pb2.BatchedResult(
        code=wire.code.value[0], message=wire.message, status_details=wire.details
    )


SHED_WIRE = to_wire(SHED, row_of(type(SHED)))
SHED_RESULT = failed(SHED_WIRE)


async def perform(
    handlers: Mapping[str, UnaryCall], method: str, request: bytes, context: Context
) -> Result:
    """Returns the result of a call."""
    handler = handlers.get(method)
    if handler is None:
        return batch_pb2.BatchedResult(
            code=grpc.StatusCode.UNIMPLEMENTED.value[0],
            message=f"{method[:200]} can't be in a batch",
        )
    try:
        response: bytes = (await handler(request, context)).SerializeToString()
    except CallFailed as failure:
        return failed(failure.wire)
    return response
