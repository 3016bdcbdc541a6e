"""Principals and their credentials.

The state knows each token by its SHA-256 only. So no log, snapshot or backup holds a secret.
"""

from bisect import bisect_left, bisect_right, insort
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import islice
from typing import Final

from gaia.access.v1 import access_pb2
from gaia.command.v1 import command_pb2, query_pb2

from gaia_grpc.common.shift import Shift
from gaia_grpc.state.access.invitations import Invitations, check_digest, check_time_known
from gaia_grpc.state.access.lms import LmsTable
from gaia_grpc.state.access.record import (
    APP,
    CALLER,
    DOOR,
    OPERATOR,
    ROLES,
    TEACHER,
    Credential,
    Principal,
    decode_principal,
    moved_end_ms,
    signed_in_id,
)
from gaia_grpc.state.access.sign_ins import (
    REMOVED_AT_ONCE,
    SignIns,
    signs_in,
)
from gaia_grpc.state.base import page_tokens, refusal, topics
from gaia_grpc.state.base.commands import (
    CALLER_LEVEL,
    CLOSED_COURSES_LEVEL,
    DOORS_LEVEL,
    FOLLOW_LEVEL,
    LEAVING_LEVEL,
    PROBATION_LEVEL,
    SHARES_LEVEL,
    STEPWISE_SIGN_OUT_LEVEL,
)
from gaia_grpc.state.base.context import CommandHandler, Context, QueryHandler
from gaia_grpc.state.base.refusal import refused
from gaia_grpc.state.base.snapshot import Part, Section
from gaia_grpc.state.schools.classrooms import ClassroomTable
from gaia_grpc.state.sessions.table import SessionTable

MAX_CREDENTIALS: Final = 4
MAX_CLASSROOMS: Final = 100
"""Classrooms of one app."""
SIGN_IN_MS: Final = 12 * 3_600_000
"""Lifetime of the token of a teacher who signs in."""


class AccessTable:
    """Handles the commands and queries about principals; rules.py asks it who calls."""

    def __init__(
        self, context: Context, sessions: SessionTable, classrooms: ClassroomTable
    ) -> None:
        self._context = context
        self._sessions = sessions
        self._classrooms = classrooms
        self._principals: dict[str, Principal] = {}
        self._ids: list[str] = []
        """Ids of all principals, sorted."""
        self._by_number: dict[int, Principal] = {}
        self._credentials: dict[int, tuple[Principal, Credential]] = {}
        self._tokens: dict[bytes, int] = {}
        """SHA-256 of a token -> number of its credential."""
        self._sign_ins = SignIns()
        self._invitations = Invitations(context, self._check_secure)
        self._lms = LmsTable(context, self._check_secure, classrooms.has_prefix)
        self.commands: Mapping[str, CommandHandler] = {
            "put_principal": self.put,
            "delete_principal": self.delete,
            "issue_credential": self.issue,
            "revoke_credential": self.revoke,
            "appoint_operator": self.appoint,
            "sign_in": self.sign_in,
            "sign_out": self.sign_out,
            **self._invitations.commands,
            **self._lms.commands,
        }
        self.queries: Mapping[str, QueryHandler] = {
            "get_principal": self.get,
            "list_principals": self.list_page,
            "find_credential": self.find_credential,
            **self._lms.queries,
        }
        self.parts: Sequence[Part] = (
            Section("principal", self._freeze, self._load),
            *self._invitations.parts,
            *self._lms.parts,
        )

    def settings_changed(self) -> None:
        """No state here depends on settings."""

    def credential(self, number: int) -> tuple[Principal, Credential] | None:
        """Returns a credential with its principal, also if it has expired."""
        return self._credentials.get(number)

    def numbered(self, number: int) -> Principal | None:
        """Returns the principal with this number, or None."""
        return self._by_number.get(number)

    # --- commands

    def put(self, body: command_pb2.PutPrincipal) -> command_pb2.CommandResult:
        """Creates a principal, or changes its classrooms, its student, prefixes and task types."""
        self._check_secure()
        classrooms = tuple(sorted(set(body.classroom_ids)))
        teacher_id = body.teacher_id
        if body.role == TEACHER:
            teacher_id = teacher_id or body.principal_id
        has_doors = self._context.feature_level >= DOORS_LEVEL
        if not has_doors:
            body.ClearField("all_classrooms")
            body.ClearField("id_prefixes")
        known = self._principals.get(body.principal_id)
        if self._context.feature_level < SHARES_LEVEL or not body.HasField("lms_only"):
            # A program that does not know the field must not widen a door.
            body.lms_only = known is not None and known.lms_only and body.role == DOOR
        has_callers = self._context.feature_level >= CALLER_LEVEL
        if not has_callers:
            body.ClearField("task_types")
        if self._context.feature_level < FOLLOW_LEVEL:
            body.ClearField("follow_types")
        _check_fields(body, classrooms, has_doors, has_callers)
        if known is None:
            self._check_room()
            known = self._new(body.principal_id, body.role, teacher_id)
        elif (known.role, known.teacher_id) != (body.role, teacher_id):
            raise _role_fixed(known)
        record = replace(
            known,
            classroom_ids=classrooms,
            student_id=body.student_id,
            all_classrooms=body.all_classrooms,
            id_prefixes=tuple(sorted(set(body.id_prefixes))),
            lms_only=body.lms_only,
            task_types=tuple(sorted(set(body.task_types))),
            follow_types=tuple(sorted(set(body.follow_types))),
        )
        self._store(record)
        return command_pb2.CommandResult(principal=record.message())

    def delete(self, body: command_pb2.DeletePrincipal) -> command_pb2.CommandResult:
        """Removes a principal with its credentials and its sessions."""
        self._check_secure()
        known = self._existing(body.principal_id)
        self._check_operator_left(replace(known, credentials=()))
        self._remove(known)
        return command_pb2.CommandResult(principal=known.message())

    def issue(self, body: command_pb2.IssueCredential) -> command_pb2.CommandResult:
        """Adds a token to a principal. The same token again changes nothing."""
        self._check_secure()
        known = self._existing(body.principal_id)
        check_digest("token_sha256", body.token_sha256)
        if body.lifetime_ms < 0 or body.retire_others_ms < 0:
            raise refusal.invalid("lifetime", "a time is negative")
        repeated = self._tokens.get(body.token_sha256)
        if repeated is not None:
            owner, credential = self._credentials[repeated]
            if owner.number != known.number:
                raise refused(
                    refusal.ALREADY_EXISTS,
                    "ALREADY_EXISTS",
                    "another principal has this token",
                    field="token_sha256",
                )
            return command_pb2.CommandResult(credential=credential.message())
        if body.lifetime_ms or body.retire_others_ms:
            check_time_known(self._context)
        retire_ms = body.retire_others_ms if body.HasField("retire_others_ms") else None
        others = self._others(known, retire_ms)
        expire_ms = self._context.now_ms + body.lifetime_ms if body.lifetime_ms else 0
        credential = self._credential(body.token_sha256, body.label, expire_ms)
        self._store(replace(known, credentials=(*others, credential)))
        return command_pb2.CommandResult(credential=credential.message())

    def revoke(self, body: command_pb2.RevokeCredential) -> command_pb2.CommandResult:
        """Ends a token."""
        self._check_secure()
        known = self._existing(body.principal_id)
        left = tuple(each for each in known.credentials if each.credential_id != body.credential_id)
        if len(left) == len(known.credentials):
            raise refusal.not_found("credential", body.credential_id)
        record = replace(known, credentials=left)
        self._check_operator_left(record)
        self._store(record)
        return command_pb2.CommandResult(principal=record.message())

    def appoint(self, body: command_pb2.AppointOperator) -> command_pb2.CommandResult:
        """Gives an operator a token for which a peer vouches; makes an open state secure."""
        if not body.principal_id:
            raise refusal.invalid("principal_id", "principal_id is empty")
        check_digest("token_sha256", body.token_sha256)
        known = self._principals.get(body.principal_id)
        if known is None:
            known = self._new(body.principal_id, OPERATOR, "")
        elif known.role != OPERATOR:
            raise _role_fixed(known)
        if body.token_sha256 not in self._tokens:
            others = self._make_room(self._alive(known))
            credential = self._credential(body.token_sha256, body.label, 0)
            known = replace(known, credentials=(*others, credential))
            self._store(known)
        return command_pb2.CommandResult(principal=known.message())

    def sign_in(self, body: command_pb2.SignIn) -> command_pb2.CommandResult:
        """Gives a teacher a token. Its principal is not that of a link, whose tokens so stay."""
        self._check_secure()
        check_digest("token_sha256", body.token_sha256)
        if not self._classrooms.classrooms_of(body.teacher_id):
            body.teacher_id = self._in_other_case(body.teacher_id)
        if body.token_sha256 in self._tokens:
            raise refused(
                refusal.ALREADY_EXISTS,
                "ALREADY_EXISTS",
                "the token is in use",
                field="token_sha256",
            )
        check_time_known(self._context)
        principal_id = signed_in_id(body.teacher_id)
        ended = self._signed_out(but=principal_id)
        known = self._principals.get(principal_id)
        if known is None:
            self._check_room(leaving=len(ended))
            known = self._new(principal_id, TEACHER, body.teacher_id)
        elif (known.role, known.teacher_id) != (TEACHER, body.teacher_id):
            raise _role_fixed(known)
        for each in ended:
            self._remove(each)
        others = self._make_room(self._alive(known))
        end_ms = self._context.now_ms + SIGN_IN_MS
        credential = self._credential(body.token_sha256, "sign-in", end_ms)
        if self._context.feature_level >= CLOSED_COURSES_LEVEL:
            closed = self._classrooms.exports.not_imported(body.closed_classroom_ids)
            credential = replace(credential, closed_ids=closed)
        self._store(replace(known, credentials=(*others, credential)))
        return command_pb2.CommandResult(credential=credential.message())

    def _in_other_case(self, address: str) -> str:
        """Returns the one id that differs from an address only in case. Raises `Refused`."""
        found = self._classrooms.addresses.spellings(address)
        if not found or self._context.feature_level < LEAVING_LEVEL:
            raise refusal.not_found("teacher", address)
        if len(found) > 1:
            text = t"several teachers' ids differ from {address!r} only in letter case"
            details = {"teacher": address, "spellings": str(len(found))}
            raise refused(refusal.NOT_FOUND, "NOT_FOUND", text, details=details)
        return found[0]

    def sign_out(self, body: command_pb2.SignOut) -> command_pb2.CommandResult:
        """Ends the token of a sign-in. That of a link stays: only an operator could replace it."""
        self._check_secure()
        found = self._credentials.get(self._tokens.get(body.token_sha256, 0))
        if found is not None and signs_in(known := found[0]):
            left = tuple([each for each in known.credentials if each is not found[1]])
            self._store(replace(known, credentials=left))
        return command_pb2.CommandResult()

    def _signed_out(self, but: str) -> list[Principal]:
        """Returns the next principals to remove: those of sign-ins without a valid token."""
        context, most = self._context, None
        if context.feature_level >= STEPWISE_SIGN_OUT_LEVEL:
            # After the limit was lowered, it takes more to make room for one.
            excess = len(self._ids) - context.settings.integer("access.max_principals")
            most = max(REMOVED_AT_ONCE, excess + 1)
        ended = (each for each in self._sign_ins.ended(context.now_ms) if each != but)
        return [self._principals[each] for each in sorted(islice(ended, most))]

    def postpone_ends(self, length_ms: int) -> None:
        """Lengthens all tokens and invitations that have an end and have not reached it."""
        self._invitations.postpone_ends(length_ms)
        self._lms.set_ends(lambda end_ms: end_ms + length_ms)
        now_ms = self._context.now_ms
        self._set_ends(lambda each: each.expire_ms + (length_ms if each.expire_ms > now_ms else 0))

    def move_ends(self, shift: Shift) -> None:
        """Moves the ends that tokens and invitations got after a time."""
        self._invitations.move_ends(shift)
        self._lms.set_ends(shift.move)
        self._set_ends(lambda each: moved_end_ms(each, shift))

    def _set_ends(self, end_of: Callable[[Credential], int]) -> None:
        for principal_id in self._ids:
            known = self._principals[principal_id]
            credentials = tuple(replace(each, expire_ms=end_of(each)) for each in known.credentials)
            if credentials != known.credentials:
                self._store(replace(known, credentials=credentials))

    def bound_to(self, student_id: str) -> list[str]:
        """Returns the ids of the apps that send only this student's metrics, sorted."""
        return [each for each in self._ids if self._is_bound(self._principals[each], student_id)]

    def _is_bound(self, known: Principal, student_id: str) -> bool:
        return known.student_id == student_id and all(
            self._context.sees(each, student_id) for each in known.classroom_ids or ("",)
        )

    def forget_student(self, student_id: str) -> None:
        """Removes the apps that send only this student's metrics."""
        bound = [each for each in self._principals.values() if self._is_bound(each, student_id)]
        for known in bound:
            self._remove(known)

    def forget_classrooms(self, classroom_ids: Collection[str]) -> int:
        """Takes classrooms away from their apps, which keep their tokens; returns from how many."""
        count = 0
        for principal_id in self._ids:
            known = self._principals[principal_id]
            left = tuple([each for each in known.classroom_ids if each not in classroom_ids])
            if left != known.classroom_ids:
                self._store(replace(known, classroom_ids=left))
                count += 1
        return count

    # --- queries

    def get(self, body: access_pb2.GetPrincipalRequest, now_ms: int) -> query_pb2.QueryResult:
        self._check_secure()
        known = self._existing(body.principal_id)
        answer = access_pb2.GetPrincipalResponse(principal=self._as_read(known, now_ms))
        return query_pb2.QueryResult(get_principal=answer)

    def list_page(
        self, body: access_pb2.ListPrincipalsRequest, now_ms: int
    ) -> query_pb2.QueryResult:
        """Returns one page, sorted by id."""
        self._check_secure()
        size = page_tokens.page_size(body.page_size)
        start = bisect_right(self._ids, page_tokens.decode(body, body.page_token))
        answer = access_pb2.ListPrincipalsResponse()
        for principal_id in self._ids[start:]:
            known = self._principals[principal_id]
            if body.role not in (access_pb2.ROLE_UNSPECIFIED, known.role):
                continue
            if len(answer.principals) == size:
                last = answer.principals[-1].principal_id
                answer.next_page_token = page_tokens.encode(body, last)
                break
            answer.principals.append(self._as_read(known, now_ms))
        return query_pb2.QueryResult(list_principals=answer)

    def _as_read(self, known: Principal, now_ms: int) -> access_pb2.Principal:
        """Returns a principal with the fields that only reads set."""
        message = known.message()
        for shown, credential in zip(message.credentials, known.credentials, strict=True):
            shown.expired = not credential.alive(now_ms + self._context.calendar.token_lag_ms)
        return message

    def find_credential(
        self, body: query_pb2.FindCredentialQuery, now_ms: int
    ) -> query_pb2.QueryResult:
        """Returns the owner of a token, without other tokens; an empty answer if it is unknown."""
        answer = query_pb2.FindCredentialResult()
        number = self._tokens.get(body.token_sha256)
        if number is not None:
            # Also if it has expired: the rules then say so.
            answer.credential = number
            principal, credential = self._credentials[number]
            answer.principal.CopyFrom(principal.message(credentials=False))
            answer.principal.credentials.append(credential.message())
        answer.invitation = self._invitations.holds(body.token_sha256, now_ms)
        return query_pb2.QueryResult(find_credential=answer)

    # --- records

    def _new(
        self, principal_id: str, role: access_pb2.Role.ValueType, teacher_id: str
    ) -> Principal:
        context = self._context
        return Principal(
            number=context.calendar.number_floor + context.index,
            principal_id=principal_id,
            role=role,
            teacher_id=teacher_id,
            classroom_ids=(),
            student_id="",
            create_ms=context.now_ms,
            created_by=context.principal,
        )

    def _credential(self, token_sha256: bytes, label: str, expire_ms: int) -> Credential:
        context = self._context
        return Credential(
            number=context.calendar.number_floor + context.index,
            token_sha256=token_sha256,
            create_ms=context.now_ms,
            expire_ms=expire_ms,
            created_by=context.principal,
            label=label,
        )

    def _store(self, record: Principal) -> None:
        """Adds or replaces a principal."""
        self._insert(record)
        self._context.touch(topics.ACCESS)

    def _insert(self, record: Principal) -> None:
        known = self._principals.get(record.principal_id)
        if known is None:
            insort(self._ids, record.principal_id)
        else:
            self._forget_credentials(known)
        self._principals[record.principal_id] = self._by_number[record.number] = record
        for each in record.credentials:
            self._credentials[each.number] = (record, each)
            self._tokens[each.token_sha256] = each.number
        self._sign_ins.add(record)
        self._context.secure = True

    def _remove(self, known: Principal) -> None:
        self._forget_credentials(known)
        del self._principals[known.principal_id]
        del self._by_number[known.number]
        del self._ids[bisect_left(self._ids, known.principal_id)]
        self._context.touch(topics.ACCESS)
        # Its tasks return to the queue at once and count no attempt.
        for session in [each for each in self._sessions if each.owner == known.number]:
            self._sessions.deregister(command_pb2.DeregisterSession(session_id=session.session_id))

    def _forget_credentials(self, known: Principal) -> None:
        self._sign_ins.remove(known)
        for each in known.credentials:
            del self._credentials[each.number]
            del self._tokens[each.token_sha256]

    def _alive(self, known: Principal) -> tuple[Credential, ...]:
        return tuple(each for each in known.credentials if each.alive(self._context.now_ms))

    def _others(self, known: Principal, retire_ms: int | None) -> tuple[Credential, ...]:
        """Returns the credentials that stay beside a new one; `retire_ms` ends them in time."""
        alive = self._alive(known)
        if retire_ms is None:
            if len(alive) >= MAX_CREDENTIALS:
                raise refusal.full(
                    "TOO_MANY_CREDENTIALS",
                    f"{known.principal_id} has {MAX_CREDENTIALS} credentials; revoke one first",
                )
            return alive
        if not retire_ms:
            return ()
        end_ms = self._context.now_ms + retire_ms
        at_ms = self._context.now_ms if self._context.feature_level >= PROBATION_LEVEL else 0
        return self._make_room(
            tuple(
                replace(each, expire_ms=end_ms, retire_ms=at_ms) if each.alive(end_ms) else each
                for each in alive
            )
        )

    def _make_room(self, alive: tuple[Credential, ...]) -> tuple[Credential, ...]:
        """Leaves out the credential that ends first if there is no room for one more."""
        if len(alive) < MAX_CREDENTIALS:
            return alive
        first = min(alive, key=lambda each: (not each.expire_ms, each.expire_ms, each.number))
        return tuple(each for each in alive if each is not first)

    # --- checks

    def _check_secure(self) -> None:
        if not self._context.secure:
            raise refused(
                refusal.FAILED_PRECONDITION,
                "CLUSTER_OPEN",
                "this cluster is open: whoever reaches it may do everything",
                transient=True,
            )

    def _check_room(self, leaving: int = 0) -> None:
        most = self._context.settings.integer("access.max_principals")
        if len(self._ids) - leaving >= most:
            raise refusal.full("TOO_MANY_PRINCIPALS", f"there are {most} principals already")

    def _existing(self, principal_id: str) -> Principal:
        known = self._principals.get(principal_id)
        if known is None:
            raise refusal.not_found("principal", principal_id)
        return known

    def _check_operator_left(self, changed: Principal) -> None:
        """Raises `Refused` if no operator could call any more once `changed` is stored."""
        if changed.role != OPERATOR:
            return
        for known in self._principals.values():
            record = changed if known.principal_id == changed.principal_id else known
            if record.role == OPERATOR and self._alive(record):
                return
        raise refused(
            refusal.FAILED_PRECONDITION,
            "LAST_OPERATOR",
            "no operator would be left with a valid credential; add another one first",
            transient=True,
        )

    # --- snapshots

    def _freeze(self) -> Iterator[bytes]:
        # A list of records is a copy, since they never change.
        records = [self._principals[principal_id] for principal_id in self._ids]
        return (record.encode() for record in records)

    def _load(self, data: bytes) -> None:
        record = decode_principal(data)
        if self._ids and record.principal_id <= self._ids[-1]:
            raise ValueError(f"the principal {record.principal_id} is out of order")
        self._insert(record)


def _check_fields(
    body: command_pb2.PutPrincipal, classrooms: tuple[str, ...], has_doors: bool, has_callers: bool
) -> None:
    """Raises `Refused` for a field that the role does not have, or lacks."""
    if not body.principal_id:
        raise refusal.invalid("principal_id", "principal_id is empty")
    is_too_new = (body.role == DOOR and not has_doors) or (body.role == CALLER and not has_callers)
    if body.role not in ROLES or is_too_new:
        raise refusal.invalid("role", "role is not set")
    if body.follow_types and body.role != CALLER:
        raise refusal.invalid("follow_types", "only a caller has follow_types")
    if (body.role == CALLER) != bool(body.task_types or body.follow_types):
        raise refusal.invalid("task_types", "a caller needs task types, and no other role has any")
    if body.teacher_id and body.role != TEACHER:
        raise refusal.invalid("teacher_id", "only a teacher has a teacher_id")
    if body.id_prefixes and body.role != DOOR:
        raise refusal.invalid("id_prefixes", "only a door has id_prefixes")
    if body.lms_only and not body.id_prefixes:
        raise refusal.invalid("lms_only", "lms_only is for a door that has a prefix")
    # Without the colon, a prefix such as "5" would cover the school's own classrooms.
    if not all(each.endswith(":") for each in body.id_prefixes):
        raise refusal.invalid("id_prefixes", "a prefix must end with a colon, like 'moodle:'")
    if body.all_classrooms:
        if body.role != APP or classrooms:
            raise refusal.invalid("all_classrooms", "all_classrooms is for an app that names none")
    elif body.role == APP:
        if not 0 < len(classrooms) <= MAX_CLASSROOMS or not classrooms[0]:
            raise refusal.invalid("classroom_ids", f"an app needs 1 to {MAX_CLASSROOMS} classrooms")
    elif classrooms or body.student_id:
        field = "classroom_ids" if classrooms else "student_id"
        raise refusal.invalid(field, f"only an app has {field}")


def _role_fixed(known: Principal) -> refusal.Refused:
    return refused(
        refusal.FAILED_PRECONDITION,
        "ROLE_FIXED",
        f"{known.principal_id} has another role or teacher_id for life; add another principal",
        details={"principal": known.principal_id},
    )
