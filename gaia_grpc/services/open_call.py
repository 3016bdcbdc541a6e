"""A call that waits for its answer without a task."""

import asyncio
from collections.abc import Callable
from typing import Any

from gaia_grpc.errors import GaiaError, OverloadedError
from gaia_grpc.services.port.error_table import copy_error

SHED = OverloadedError(
    "the peer is overloaded and can't store this in time; nothing was applied", retry_after_ms=1_000
)
"""An outcome that is always the same, so that the flat path encodes it only once."""


class OpenCall:
    """Ends once: by `end`, or because its caller leaves."""

    __slots__ = ("_on_end", "can_hurry", "has_ended", "on_leave", "request")

    def __init__(self, request: Any, on_end: Callable[[Any, Any], object]) -> None:
        """`on_end` gets this call, and its response or its exception."""
        self.request = request
        self.has_ended = False
        self.can_hurry = False
        """Whether it came on a stream, on which its sender can say `hurry`."""
        self.on_leave: Callable[[], object] | None = None
        """Set by a handler that can drop work which nobody waits for."""
        self._on_end = on_end

    def end(self, outcome: Any) -> None:
        """Takes the response, or an exception, which other calls may share."""
        if not self.has_ended:
            self.has_ended, self.on_leave = True, None
            # An exception that is raised in many tasks would collect the tracebacks of all.
            is_copied = isinstance(outcome, GaiaError) and outcome is not SHED
            self._on_end(self, copy_error(outcome) if is_copied else outcome)

    def leave(self) -> None:
        self.has_ended = True
        on_leave, self.on_leave = self.on_leave, None
        if on_leave is not None:
            on_leave()


class AwaitedCall(OpenCall):
    """For a caller that has a task."""

    __slots__ = ("_future",)

    def __init__(self, request: Any) -> None:
        super().__init__(request, AwaitedCall._settle)
        self._future: asyncio.Future[Any] = asyncio.get_running_loop().create_future()

    def _settle(self, outcome: Any) -> None:
        if not self._future.done():
            self._future.set_result(outcome)

    async def wait(self) -> Any:
        """Returns the response, or raises the exception."""
        try:
            outcome = await self._future
        finally:
            self.leave()
        if isinstance(outcome, Exception):
            raise copy_error(SHED) if outcome is SHED else outcome
        return outcome
