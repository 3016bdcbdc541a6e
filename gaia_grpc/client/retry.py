"""Rules for retries: what follows a failed attempt. They do no I/O.

All calls are safe to repeat. Mutations have a request_id, which stays the same over all attempts;
the others are idempotent by token, key or sequence.
"""

from collections.abc import Callable
from dataclasses import dataclass, field
from enum import Enum, auto

from gaia_grpc.client.calls._text import counted
from gaia_grpc.client.rpc_errors import UNREACHABLE
from gaia_grpc.errors import (
    DomainError,
    DrainingError,
    GaiaError,
    NotLeaderError,
    OutcomeUnknownError,
    OverloadedError,
    ResourceExhaustedError,
    UnavailableError,
)

MAX_TIMEOUT_S = 300.0
"""The cluster keeps outcomes for 15 minutes, so every repeat comes early enough."""
DEFAULT_TIMEOUT_S = 30.0
DEFAULT_ATTEMPT_TIMEOUT_S = 5.0

BACKOFF_FIRST_S = 0.05
BACKOFF_MAX_S = 1.0
MAX_SERVER_FAULTS = 3
"""A peer with an internal error most likely fails again: so few attempts, then an error."""
MAX_REDIRECTS = 4
"""Redirects in a row without a pause. After that, two peers may be naming each other."""


class Next(Enum):
    """The step after a failed attempt."""

    RAISE = auto()
    SAME_PEER = auto()
    OTHER_PEER = auto()
    SILENT_PEER = auto()
    """Ask another peer, and do not ask this one for a while."""
    REDIRECT = auto()


@dataclass(slots=True)
class Attempts:
    """The attempts of one call so far."""

    draw: Callable[[], float]
    """Returns a random number in [0, 1), to spread callers that failed at the same time."""
    failed: int = 0
    redirects: int = 0
    server_faults: int = 0
    outcome_unknown: bool = False
    """Whether an attempt may have been applied."""
    last: GaiaError | None = field(default=None)

    def after(self, failure: GaiaError) -> Next:
        """Records a failed attempt; returns the next step."""
        self.failed += 1
        self.last = failure
        match failure:
            case NotLeaderError():
                self.redirects += 1
                return Next.REDIRECT
            case ResourceExhaustedError():
                return Next.RAISE if failure.retry_after_ms is None else Next.SAME_PEER
            case OverloadedError():
                return Next.SAME_PEER
            case DomainError():
                return Next.RAISE
            case DrainingError():
                return Next.SILENT_PEER
            case UnavailableError():
                lost = failure.instance_reason == UNREACHABLE
                return Next.SILENT_PEER if lost else Next.OTHER_PEER
            case OutcomeUnknownError():
                return self._after_unknown(failure)
            case _:
                return Next.RAISE

    def _after_unknown(self, failure: OutcomeUnknownError) -> Next:
        self.outcome_unknown = True
        match failure.instance_reason:
            case "INTERNAL" | "UNKNOWN" | "DATA_LOSS":
                self.server_faults += 1
                return Next.RAISE if self.server_faults >= MAX_SERVER_FAULTS else Next.SAME_PEER
            case OutcomeUnknownError.reason if failure.metadata or failure.retry_after_ms:
                return Next.SAME_PEER
            case _:
                return Next.SILENT_PEER

    def pause_s(self, step: Next, *, fresh_peer: bool) -> float:
        """Returns the seconds to wait before the next attempt.

        There is no pause before a new peer: if the leader was killed, a call should lose one
        attempt and no time.
        """
        retry_after_ms = self.last.retry_after_ms if self.last is not None else None
        if step is Next.REDIRECT and self.redirects <= MAX_REDIRECTS:
            return 0.0
        if step is Next.SILENT_PEER and fresh_peer:
            return 0.0
        pause: float = min(BACKOFF_FIRST_S * 2.0 ** min(self.failed - 1, 10), BACKOFF_MAX_S)
        pause *= 0.5 + self.draw()
        return max(pause, (retry_after_ms or 0) / 1000 * (1 + 0.25 * self.draw()))

    def final_error(
        self, *, read: bool, timeout_s: float, request_id: str, advice: str = ""
    ) -> GaiaError:
        """Returns the error of a call that ran out of time."""
        last = self.last or UnavailableError("no attempt was made")
        attempts = counted(self.failed, "attempt")
        text = f"gave up after {attempts} within a timeout of {timeout_s:g} s; last: {last.message}"
        if self.outcome_unknown and not read:
            metadata = {"request_id": request_id} if request_id else {}
            if not isinstance(last, OutcomeUnknownError):
                text += "; but an earlier attempt may have been applied"
            return OutcomeUnknownError(text, metadata=metadata)
        if isinstance(last, OverloadedError | ResourceExhaustedError):
            kind: type[GaiaError] = type(last)
        else:
            kind, text = UnavailableError, text + advice
        return kind(
            text,
            metadata=last.metadata,
            retry_after_ms=last.retry_after_ms,
            reason=last.instance_reason,
        )
