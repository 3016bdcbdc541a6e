"""Invitations: secrets with which machines may join a secure cluster until their end."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Final

from gaia.command.v1 import access_record_pb2, command_pb2

from gaia_grpc.common.shift import Shift
from gaia_grpc.state.base import refusal, topics
from gaia_grpc.state.base.commands import MEMORY_LEVEL
from gaia_grpc.state.base.context import CommandHandler, Context
from gaia_grpc.state.base.snapshot import Part, Section

MAX_INVITATIONS: Final = 16
DIGEST_BYTES: Final = 32


class Invitations:
    """Handles InvitePeer. `check_secure` refuses commands of an open cluster."""

    def __init__(self, context: Context, check_secure: Callable[[], None]) -> None:
        self._context = context
        self._check_secure = check_secure
        self._ends_ms: dict[bytes, int] = {}
        """SHA-256 of a secret -> its end in log time."""
        self.commands: Mapping[str, CommandHandler] = {"invite_peer": self.invite}
        self.parts: Sequence[Part] = (Section("invitation", self._freeze, self._load),)

    def holds(self, secret_sha256: bytes, now_ms: int) -> bool:
        """Returns whether a machine may join with this secret."""
        return self._ends_ms.get(secret_sha256, 0) > now_ms + self._context.calendar.token_lag_ms

    def postpone_ends(self, length_ms: int) -> None:
        """Lengthens all invitations; those that have ended stay so, as log time moves as far."""
        self._ends_ms = {secret: end_ms + length_ms for secret, end_ms in self._ends_ms.items()}

    def move_ends(self, shift: Shift) -> None:
        """Moves the ends back. They keep no start, so one from before the shift may end early."""
        self._ends_ms = {secret: shift.move(end_ms) for secret, end_ms in self._ends_ms.items()}

    def invite(self, body: command_pb2.InvitePeer) -> command_pb2.CommandResult:
        """Accepts a secret until its end; `end_all` ends all earlier ones."""
        self._check_secure()
        if body.secret_sha256:
            check_digest("secret_sha256", body.secret_sha256)
            if body.lifetime_ms <= 0:
                raise refusal.invalid("lifetime", "an invitation needs an end")
            check_time_known(self._context)
        elif not body.end_all:
            raise refusal.invalid("secret_sha256", "secret_sha256 is empty")
        now_ms = self._context.now_ms
        kept = {
            secret: end_ms
            for secret, end_ms in self._ends_ms.items()
            if end_ms > now_ms and not body.end_all
        }
        if body.secret_sha256:
            if len(kept) >= MAX_INVITATIONS and body.secret_sha256 not in kept:
                raise refusal.full(
                    "RESOURCE_EXHAUSTED",
                    f"there are {MAX_INVITATIONS} invitations already",
                    retry=self._context.feature_level < MEMORY_LEVEL,
                )
            kept[body.secret_sha256] = now_ms + body.lifetime_ms
        self._ends_ms = kept
        self._context.touch(topics.ACCESS)
        return command_pb2.CommandResult(done=command_pb2.Done())

    # --- snapshots

    def _freeze(self) -> Iterator[bytes]:
        kept = sorted(self._ends_ms.items())
        return (
            access_record_pb2.InvitationRecord(
                secret_sha256=secret, expire_ms=end_ms
            ).SerializeToString(deterministic=True)
            for secret, end_ms in kept
        )

    def _load(self, data: bytes) -> None:
        stored = access_record_pb2.InvitationRecord.FromString(data)
        self._ends_ms[stored.secret_sha256] = stored.expire_ms


def check_time_known(context: Context) -> None:
    """Raises `Refused` while a token with an end would be refused at once, or last far too long."""
    if context.calendar.token_lag_ms:
        raise refusal.refused(
            refusal.FAILED_PRECONDITION,
            "FAILED_PRECONDITION",
            "the cluster doubts its clocks, so a token can't get an end; see `gaia doctor`",
            transient=True,
        )


def check_digest(field: str, digest: bytes) -> None:
    """Raises `Refused` if this is no SHA-256."""
    if len(digest) != DIGEST_BYTES:
        raise refusal.invalid(field, f"{field} has {len(digest)} bytes, not {DIGEST_BYTES}")
