"""Grants to waiting callers: each must be accepted, or it is taken back.

A wait is in the log, but its caller is at a peer, which may be gone by the time of the grant. So
the peer accepts a grant before it answers the caller. If it does not, it has probably stopped, and
its other waits end too. Otherwise each of them could hold a task or a lock for as long.

A claim that waits at the leader needs no acceptance, since the leader appends the entry that grants
it. This ends with a retry of the claim, or with the next leader's first entry. JetStream has no
leader. So these properties hold for claims:

- A task is never granted for good after its caller's peer has died. A leader that dies between the
  grant and its response is like a follower that dies just after its acceptance: a retry gets the
  task, and otherwise the claim ends with its session or its timeout.
- If a living peer ends the call without the task, it returns uncounted, unless a retry has it.
- All attempts of a request get the same tasks.

The attempts of one request share its wait. They may reach the log in any order, so nobody knows
which of them the caller still listens to. Each sees the same grant, and only the last one to leave
cancels the wait.
"""

from typing import Final

from gaia.command.v1 import command_pb2

from gaia_grpc.state.base.commands import ACCEPT_LEVEL, SHARED_WAITS_LEVEL
from gaia_grpc.state.base.context import Context

ACCEPT_MS: Final = 2_000
"""Log time in which a peer must accept, unless it asks for more. A busy one needs some 100 ms."""
MAX_ATTEMPTS: Final = 16
"""Attempts that a wait tells apart. All further ones share a number, and never count as gone."""
LEFT: Final = -1

type Request = command_pb2.ClaimTasks | command_pb2.AcquireLock
type Cancellation = command_pb2.CancelClaimWait | command_pb2.CancelLockWait


class Wait:
    """The callers of a wait for a task or a lock."""

    __slots__ = ("accept_by_ms", "accept_ms", "attempts", "ingress_id")

    def __init__(self, ingress_id: int) -> None:
        self.ingress_id = ingress_id
        """The ingress of the first attempt; 0 if nobody must accept the grant."""
        self.attempts: tuple[int, ...] = ()
        """The ingress of each attempt, or LEFT; empty until the request is retried."""
        self.accept_ms = 0
        """The longest time to accept that an attempt has asked for."""
        self.accept_by_ms = 0
        """When a grant that is not accepted is taken back; 0 if there is none."""

    def ingresses(self) -> set[int]:
        """Returns the ingresses of the open attempts."""
        return set(self.attempts or (self.ingress_id,)) - {LEFT}

    def expect_acceptance(self, work_ms: int) -> None:
        self.accept_by_ms = work_ms + max(self.accept_ms, ACCEPT_MS)

    def join(self, request: Request, work_ms: int) -> int:
        """Adds an attempt, which gets the full time to accept; returns its number."""
        earlier = (self.attempts or (self.ingress_id,))[:MAX_ATTEMPTS]
        self.attempts = (*earlier, request.ingress_id)
        self.accept_ms = max(self.accept_ms, request.accept_ms)
        if self.accept_by_ms:
            self.expect_acceptance(work_ms)
        return len(earlier)

    def leave(self, attempt: int) -> bool:
        """Removes an attempt; returns whether another one is open. Idempotent."""
        if 0 <= attempt < min(len(self.attempts), MAX_ATTEMPTS):
            self.attempts = (*self.attempts[:attempt], LEFT, *self.attempts[attempt + 1 :])
        return any(each != LEFT for each in self.attempts)


def ingress_of(context: Context, ingress_id: int) -> int:
    """Returns the id that a new wait keeps; 0 if its grants need not be accepted."""
    return ingress_id if context.feature_level >= ACCEPT_LEVEL else 0


def shares_waits(context: Context) -> bool:
    return context.feature_level >= SHARED_WAITS_LEVEL


def decline_cancellation(
    context: Context, wait: Wait, body: Cancellation, *, is_granted: bool
) -> command_pb2.CommandResult | None:
    """Notes a cancellation. Returns its result if the wait must stay, and None if it must end."""
    if body.timed_out and shares_waits(context):
        if is_granted and not wait.accept_by_ms:
            accepted = command_pb2.AcceptedWaits(waiter_ids=[body.waiter_id])
            return command_pb2.CommandResult(accepted_waits=accepted)
    elif wait.leave(body.attempt):
        return command_pb2.CommandResult(done=command_pb2.Done())
    return None
