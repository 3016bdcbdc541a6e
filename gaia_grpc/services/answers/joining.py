"""JoinService: codes, the holds of devices on names, and the classes that teachers make."""

import secrets
from collections.abc import Iterator
from typing import Any, Final

from gaia.command.v1 import command_pb2, join_record_pb2, query_pb2
from gaia.join.v1 import join_pb2

from gaia_grpc.common.roster_limits import (
    CODE_CHARACTERS,
    CODE_LETTERS,
    LINK_CHARACTERS,
    MAX_JOINED,
    MAX_OWN_STUDENTS,
    MAX_TYPED_NAME_CHARACTERS,
)
from gaia_grpc.errors import FieldViolation
from gaia_grpc.services.access.rights import DOOR, TEACHER
from gaia_grpc.services.answers.waiting import WaitingReads
from gaia_grpc.services.ingress import Change, Ingress, Outcome
from gaia_grpc.services.methods import Service, change, hash_of, read, rpc, write
from gaia_grpc.services.port.deadlines import Context
from gaia_grpc.services.port.validation import (
    MAX_WAIT_MS,
    NAME,
    NOT_NEGATIVE,
    OPTIONAL_SCHOOL_ID,
    SCHOOL_ID,
    SHOWN_NAME,
    Items,
    Rules,
    SchoolIds,
    duration,
    each,
    enum,
    text,
)
from gaia_grpc.state.base.topics import CLASSROOMS, SETTINGS, joining

MIN_KEY_CHARACTERS: Final = 16
BY_ID: Rules = {"classroom_id": SCHOOL_ID}
HOLD: Rules = {**BY_ID, "student_id": SCHOOL_ID, "hold_key": text(128, least=MIN_KEY_CHARACTERS)}
CODE = text(CODE_CHARACTERS)
TYPED_NAME: Rules = {"student_id": SCHOOL_ID, "name": text(MAX_TYPED_NAME_CHARACTERS)}
CONFIRMED: Rules = {"student_id": SCHOOL_ID, "hold_start_ms": NOT_NEGATIVE}
SAME_KEY: Final = "Safe with the same `hold_key`."


def _check_names(request: join_pb2.PutOwnClassRequest) -> Iterator[FieldViolation]:
    """No name is blank."""
    if any(each.isspace() for each in (request.name, *request.add_names)):
        yield FieldViolation("name" if request.name.isspace() else "add_names", "is blank")
    if any(each.name.isspace() for each in request.names):
        yield FieldViolation("names", "has a blank name")


def _check_freed(request: join_pb2.FreeNamesRequest) -> Iterator[FieldViolation]:
    """Either `student_ids` or `everybody` is required."""
    if bool(request.student_ids) == request.everybody:
        yield FieldViolation("student_ids", "must be set unless everybody is, and not with it")


def _open(request: join_pb2.OpenJoinRequest) -> Change:
    code = "".join(secrets.choice(CODE_LETTERS) for _ in range(CODE_CHARACTERS))
    body = join_record_pb2.OpenJoin(classroom_id=request.classroom_id, stay=request.stay, code=code)
    return Change(command_pb2.Command(open_join=body), idempotent=True)


def _held(request: Any) -> join_record_pb2.HeldName:
    return join_record_pb2.HeldName(
        classroom_id=request.classroom_id,
        student_id=request.student_id,
        key_sha256=hash_of(request.hold_key),
    )


def _take(request: join_pb2.TakeNameRequest) -> Change:
    body = _held(request)
    body.code, body.has_unsent_text = request.code, request.has_unsent_text
    body.earlier_key_sha256 = hash_of(request.earlier_key)
    return Change(command_pb2.Command(take_name=body), idempotent=True)


def _place(outcome: Outcome) -> dict[str, Any]:
    return {"term": outcome.term, "applied_index": outcome.index}


class JoinService(Service):
    """See `protos/gaia/join/v1/join.proto`."""

    contract = join_pb2.DESCRIPTOR

    def __init__(self, ingress: Ingress, waiting: WaitingReads) -> None:
        super().__init__(ingress)
        self._waiting = waiting

    # --- teachers

    OpenJoin = change(
        TEACHER,
        audited=True,
        rules={**BY_ID, "stay": enum(join_pb2.Stay.values())},
        command=_open,
        answer=lambda done: join_pb2.OpenJoinResponse(code=done.result.join_code, **_place(done)),
        retry="Safe: the new code replaces the last one.",
    )
    CloseJoin = write(TEACHER, audited=True, rules=BY_ID, answer={})
    FreeNames = write(
        TEACHER,
        audited=True,
        rules={**BY_ID, "student_ids": SchoolIds(MAX_JOINED)},
        check=_check_freed,
        answer={"freed": lambda result: result.changed_count},
    )
    ConfirmNames = write(
        TEACHER,
        audited=True,
        rules={**BY_ID, "names": Items(CONFIRMED, MAX_JOINED)},
        answer={"confirmed": lambda result: result.changed_count},
    )
    IssueLinks = write(
        TEACHER,
        audited=True,
        rules={**BY_ID, "replace_student_ids": SchoolIds(MAX_JOINED), "address": text(300)},
        answer={"issued": lambda result: result.changed_count},
    )
    ListLinks = read(TEACHER, audited=True, rules=BY_ID)
    PutOwnClass = write(
        TEACHER,
        audited=True,
        rules={
            "classroom_id": OPTIONAL_SCHOOL_ID,
            "name": SHOWN_NAME,
            "teacher_id": OPTIONAL_SCHOOL_ID,
            "add_names": each(text(MAX_TYPED_NAME_CHARACTERS, least=1), MAX_OWN_STUDENTS),
            "names": Items(TYPED_NAME, MAX_JOINED, unique="student_id"),
            "remove_student_ids": SchoolIds(MAX_OWN_STUDENTS),
        },
        check=_check_names,
        answer={"classroom_id": lambda result: result.own_class_id},
    )
    DeleteOwnClass = write(TEACHER, audited=True, rules=BY_ID, answer={})

    @rpc(
        TEACHER,
        audited=True,
        polled=True,
        reads=True,
        rules={
            "classroom_id": OPTIONAL_SCHOOL_ID,
            "wait": duration(MAX_WAIT_MS),
            "known_version": NAME,
        },
    )
    async def GetJoin(self, request: join_pb2.GetJoinRequest, context: Context) -> Any:
        watched = joining(request.classroom_id), CLASSROOMS, SETTINGS
        return await self._waiting.read(context, query_pb2.Query(get_join=request), watched)

    # --- doors

    LookUpCode = read(DOOR, audited=True, rules={"code": CODE})
    LookUpLink = read(DOOR, audited=True, rules={"link_id": text(LINK_CHARACTERS)})
    TakeName = change(
        DOOR,
        audited=True,
        rules={**HOLD, "code": CODE, "earlier_key": NAME},
        command=_take,
        answer=lambda done: join_pb2.TakeNameResponse(hold=done.result.hold, **_place(done)),
        retry=SAME_KEY,
    )
    GetHold = read(DOOR, rules=HOLD)
    LeaveName = change(
        DOOR,
        audited=True,
        rules=HOLD,
        command=lambda request: Change(
            command_pb2.Command(leave_name=_held(request)), idempotent=True
        ),
        answer=lambda done: join_pb2.LeaveNameResponse(**_place(done)),
        retry=SAME_KEY,
    )
