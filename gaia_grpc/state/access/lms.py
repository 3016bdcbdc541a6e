"""Each LMS that registers itself: its one-time address, and then what it has said of itself.

The web processes store nothing, so they find it here. A record is only replaced as a whole.

A name stays with its issuer while classrooms have its prefix, also after a removal. Another system
has other people under the same ids, and they would get these classes.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from gaia.access.v1 import access_pb2
from gaia.command.v1 import access_record_pb2, command_pb2, query_pb2

from gaia_grpc.state.access.invitations import check_digest, check_time_known
from gaia_grpc.state.base import page_tokens, refusal
from gaia_grpc.state.base.commands import MEMORY_LEVEL, ONE_PERSON_LEVEL
from gaia_grpc.state.base.context import CommandHandler, Context, QueryHandler
from gaia_grpc.state.base.snapshot import Part, Section
from gaia_grpc.state.base.timestamps import timestamp

MAX_LMS: Final = 64
"""So one page of the usual size has all."""


@dataclass(frozen=True, slots=True)
class Lms:
    registration: access_pb2.LmsRegistration | None = None
    register_ms: int = 0
    secret_sha256: bytes = b""
    """Of its address; empty after the use."""
    expire_ms: int = 0


class LmsTable:
    """`check_secure` refuses the calls of an open cluster; `has_prefix` looks at classrooms."""

    def __init__(
        self, context: Context, check_secure: Callable[[], None], has_prefix: Callable[[str], bool]
    ) -> None:
        self._context = context
        self._check_secure = check_secure
        self._has_prefix = has_prefix
        self._records: dict[str, Lms] = {}
        self._removed: dict[str, str] = {}
        """The issuers of removed registrations, by name."""
        self.commands: Mapping[str, CommandHandler] = {
            "invite_lms": self.invite,
            "register_lms": self.register,
            "delete_lms": self.delete,
        }
        self.queries: Mapping[str, QueryHandler] = {"list_lms": self.list_page}
        self.parts: Sequence[Part] = (Section("lms", self._freeze, self._load),)

    def set_ends(self, moved: Callable[[int], int]) -> None:
        """Moves the ends of all unused addresses."""
        for lms_id, known in self._records.items():
            if known.expire_ms:
                self._records[lms_id] = replace(known, expire_ms=moved(known.expire_ms))

    def invite(self, body: command_pb2.InviteLms) -> command_pb2.CommandResult:
        """Gives an LMS a new address. Its registration stays until that is used."""
        self._check_secure()
        check_digest("secret_sha256", body.secret_sha256)
        if body.lifetime_ms <= 0:
            raise refusal.invalid("lifetime", "an address needs an end")
        check_time_known(self._context)
        if body.lms_id not in self._records and len(self._records) >= MAX_LMS:
            raise refusal.full(
                "RESOURCE_EXHAUSTED",
                f"there are {MAX_LMS} LMSs already; remove one first",
                retry=self._context.feature_level < MEMORY_LEVEL,
            )
        known = self._records.get(body.lms_id, Lms())
        if self._context.feature_level >= ONE_PERSON_LEVEL and known.registration is None:
            if body.same_people:
                self._removed.pop(body.lms_id, None)
            elif self._has_courses(body.lms_id) and body.lms_id not in self._removed:
                raise refusal.refused(
                    refusal.ALREADY_EXISTS,
                    "NAME_TAKEN",
                    f"there are classrooms whose ids begin with {body.lms_id}:, and the LMS would "
                    "get them. Choose another name, or confirm that its ids mean the same people",
                )
        self._records[body.lms_id] = replace(
            known,
            secret_sha256=body.secret_sha256,
            expire_ms=self._context.now_ms + body.lifetime_ms,
        )
        return command_pb2.CommandResult(done=command_pb2.Done())

    def register(self, body: command_pb2.RegisterLms) -> command_pb2.CommandResult:
        """Uses up an address."""
        self._check_secure()
        known, now_ms = self._records.get(body.lms_id, Lms()), self._context.now_ms
        if not self._is_open(known, now_ms) or known.secret_sha256 != body.secret_sha256:
            raise refusal.not_found("address", body.lms_id)
        given = access_pb2.LmsRegistration()
        given.CopyFrom(body.registration)
        given.DiscardUnknownFields()  # no rule has bounded them
        owner = known.registration.issuer if known.registration is not None else None
        if owner is None:
            owner = self._removed_issuer(body.lms_id) or given.issuer
        if owner != given.issuer:
            raise refusal.refused(
                refusal.ALREADY_EXISTS,
                "NAME_TAKEN",
                f"{body.lms_id} is the name of the LMS {owner}",
            )
        # A launch names only these two.
        for lms_id, other in sorted(self._records.items()):
            found = other.registration
            if (
                found is not None
                and lms_id != body.lms_id
                and (found.issuer, found.client_id) == (given.issuer, given.client_id)
            ):
                raise refusal.refused(
                    refusal.ALREADY_EXISTS,
                    "NAME_TAKEN",
                    f"{lms_id} has this issuer and client_id already",
                )
        self._records[body.lms_id] = Lms(given, now_ms)
        self._removed.pop(body.lms_id, None)
        return command_pb2.CommandResult(done=command_pb2.Done())

    def delete(self, body: command_pb2.DeleteLms) -> command_pb2.CommandResult:
        self._check_secure()
        known = self._records.pop(body.lms_id, None)
        if known is None:
            raise refusal.not_found("lms", body.lms_id)
        if self._context.feature_level >= ONE_PERSON_LEVEL and known.registration is not None:
            removed = self._removed | {body.lms_id: known.registration.issuer}
            self._removed = {name: removed[name] for name in removed if self._has_courses(name)}
        return command_pb2.CommandResult(done=command_pb2.Done())

    def list_page(self, body: access_pb2.ListLmsRequest, now_ms: int) -> query_pb2.QueryResult:
        self._check_secure()
        size = page_tokens.page_size(body.page_size)
        after = page_tokens.decode(body, body.page_token)
        answer = access_pb2.ListLmsResponse()
        for lms_id, known in sorted(self._records.items()):
            is_open = self._is_open(known, now_ms)
            if body.secret_sha256 and not (is_open and known.secret_sha256 == body.secret_sha256):
                continue
            if lms_id > after and (not body.id_prefixes or f"{lms_id}:" in body.id_prefixes):
                if len(answer.systems) == size:
                    answer.next_page_token = page_tokens.encode(body, answer.systems[-1].lms_id)
                    break
                answer.systems.add(
                    lms_id=lms_id,
                    registration=known.registration,
                    register_time=timestamp(known.register_ms) if known.register_ms else None,
                    address_expire_time=timestamp(known.expire_ms) if is_open else None,
                    removed_issuer=self._removed_issuer(lms_id),
                )
        return query_pb2.QueryResult(list_lms=answer)

    def _has_courses(self, lms_id: str) -> bool:
        return self._has_prefix(f"{lms_id}:")

    def _removed_issuer(self, lms_id: str) -> str:
        return self._removed.get(lms_id, "") if self._has_courses(lms_id) else ""

    def _is_open(self, known: Lms, now_ms: int) -> bool:
        return known.expire_ms > now_ms + self._context.calendar.token_lag_ms

    # --- snapshots

    def _freeze(self) -> Iterator[bytes]:
        removed = dict(self._removed)
        kept = sorted((dict.fromkeys(removed, Lms()) | self._records).items())
        return (
            access_record_pb2.LmsRecord(
                lms_id=lms_id,
                registration=each.registration,
                register_ms=each.register_ms,
                secret_sha256=each.secret_sha256,
                expire_ms=each.expire_ms,
                removed_issuer=removed.get(lms_id, ""),
            ).SerializeToString(deterministic=True)
            for lms_id, each in kept
        )

    def _load(self, data: bytes) -> None:
        stored = access_record_pb2.LmsRecord.FromString(data)
        if stored.removed_issuer:
            self._removed[stored.lms_id] = stored.removed_issuer
            if not stored.secret_sha256:
                return
        self._records[stored.lms_id] = Lms(
            stored.registration if stored.HasField("registration") else None,
            stored.register_ms,
            stored.secret_sha256,
            stored.expire_ms,
        )
