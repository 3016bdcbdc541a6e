"""A principal with its credentials. Records are replaced as a whole and never changed."""

import hashlib
import re
from dataclasses import dataclass
from typing import Final

from gaia.access.v1 import access_pb2
from gaia.command.v1 import access_record_pb2

from gaia_grpc.common.ids import SIGNED_IN
from gaia_grpc.common.shift import Shift
from gaia_grpc.state.base.timestamps import timestamp

OPERATOR: Final = access_pb2.ROLE_OPERATOR
TEACHER: Final = access_pb2.ROLE_TEACHER
WORKER: Final = access_pb2.ROLE_WORKER
APP: Final = access_pb2.ROLE_APP
READER: Final = access_pb2.ROLE_READER
DOOR: Final = access_pb2.ROLE_DOOR
CALLER: Final = access_pb2.ROLE_CALLER
ROLES: Final = (OPERATOR, TEACHER, WORKER, APP, READER, DOOR, CALLER)

type Role = access_pb2.Role.ValueType
ID_PREFIX: Final = "c-"


@dataclass(frozen=True, slots=True)
class Credential:
    """One token. `number` is the index of the log entry that issued it; higher after a restore."""

    number: int
    token_sha256: bytes
    create_ms: int
    expire_ms: int
    """0 if it has no end."""
    created_by: str
    label: str
    retire_ms: int = 0
    """When a new token gave it an earlier end."""
    closed_ids: tuple[str, ...] = ()
    """Classrooms of its teacher that it does not open, sorted."""

    @property
    def credential_id(self) -> str:
        return f"{ID_PREFIX}{self.number}"

    def alive(self, now_ms: int) -> bool:
        """Returns whether it has not expired."""
        return not self.expire_ms or now_ms < self.expire_ms

    def message(self) -> access_pb2.Credential:
        return access_pb2.Credential(
            credential_id=self.credential_id,
            create_time=timestamp(self.create_ms),
            expire_time=timestamp(self.expire_ms) if self.expire_ms else None,
            created_by=self.created_by,
            label=self.label,
        )


def moved_end_ms(credential: Credential | access_record_pb2.CredentialRecord, shift: Shift) -> int:
    """Returns the end of a token after a shift. It moves with the moment at which it was set."""
    set_ms = credential.retire_ms or credential.create_ms
    return credential.expire_ms and credential.expire_ms + shift.move(set_ms) - set_ms


@dataclass(frozen=True, slots=True)
class Principal:
    """One principal. `number` is the index of the log entry that created it.

    A later principal with the same name has another number, so it does not own the same things.
    """

    number: int
    principal_id: str
    role: Role
    teacher_id: str
    classroom_ids: tuple[str, ...]
    student_id: str
    create_ms: int
    created_by: str
    credentials: tuple[Credential, ...] = ()
    all_classrooms: bool = False
    id_prefixes: tuple[str, ...] = ()
    lms_only: bool = False
    task_types: tuple[str, ...] = ()
    follow_types: tuple[str, ...] = ()

    def acts_for(self, *ids: str) -> bool:
        """Returns False for a door of an LMS unless all ids are that LMS's."""
        return not self.lms_only or all(each.startswith(self.id_prefixes) for each in ids)

    def message(self, *, credentials: bool = True) -> access_pb2.Principal:
        """Returns the principal as callers see it."""
        return access_pb2.Principal(
            principal_id=self.principal_id,
            role=self.role,
            teacher_id=self.teacher_id,
            classroom_ids=self.classroom_ids,
            student_id=self.student_id,
            all_classrooms=self.all_classrooms,
            id_prefixes=self.id_prefixes,
            lms_only=self.lms_only,
            task_types=self.task_types,
            follow_types=self.follow_types,
            credentials=[each.message() for each in self.credentials] if credentials else (),
            create_time=timestamp(self.create_ms),
            created_by=self.created_by,
        )

    def encode(self) -> bytes:
        """Returns its record in a snapshot."""
        return access_record_pb2.PrincipalRecord(
            number=self.number,
            principal_id=self.principal_id,
            role=self.role,
            teacher_id=self.teacher_id,
            classroom_ids=self.classroom_ids,
            student_id=self.student_id,
            all_classrooms=self.all_classrooms,
            id_prefixes=self.id_prefixes,
            lms_only=self.lms_only,
            task_types=self.task_types,
            follow_types=self.follow_types,
            create_ms=self.create_ms,
            created_by=self.created_by,
            credentials=[
                access_record_pb2.CredentialRecord(
                    number=each.number,
                    token_sha256=each.token_sha256,
                    create_ms=each.create_ms,
                    expire_ms=each.expire_ms,
                    created_by=each.created_by,
                    label=each.label,
                    retire_ms=each.retire_ms,
                    closed_classroom_ids=each.closed_ids,
                )
                for each in self.credentials
            ],
        ).SerializeToString(deterministic=True)


def signed_in_id(teacher_id: str) -> str:
    """Returns the principal's id for a teacher who signs in: plain, and readable in an audit."""
    plain = re.sub("[^A-Za-z0-9._:-]", "_", teacher_id)[:100]
    if plain != teacher_id:
        plain += f".{hashlib.sha256(teacher_id.encode()).hexdigest()[:12]}"
    return SIGNED_IN + plain


def decode_principal(data: bytes) -> Principal:
    """Returns the principal of a record."""
    stored = access_record_pb2.PrincipalRecord.FromString(data)
    return Principal(
        number=stored.number,
        principal_id=stored.principal_id,
        role=stored.role,
        teacher_id=stored.teacher_id,
        classroom_ids=tuple(stored.classroom_ids),
        student_id=stored.student_id,
        all_classrooms=stored.all_classrooms,
        id_prefixes=tuple(stored.id_prefixes),
        lms_only=stored.lms_only,
        task_types=tuple(stored.task_types),
        follow_types=tuple(stored.follow_types),
        create_ms=stored.create_ms,
        created_by=stored.created_by,
        credentials=tuple(
            Credential(
                number=each.number,
                token_sha256=each.token_sha256,
                create_ms=each.create_ms,
                expire_ms=each.expire_ms,
                created_by=each.created_by,
                label=each.label,
                retire_ms=each.retire_ms,
                closed_ids=tuple(each.closed_classroom_ids),
            )
            for each in stored.credentials
        ),
    )
