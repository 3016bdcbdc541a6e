"""The record of one classroom: from a command, as a message, and in a snapshot."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Final

from gaia.classroom.v1 import classroom_pb2
from gaia.command.v1 import command_pb2, snapshot_pb2

from gaia_grpc.common.roster_limits import MAX_STUDENTS, MAX_TEACHERS
from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.timestamps import timestamp
from gaia_grpc.state.schools.enrollments import NO_ENROLLMENTS, Enrollments

PIECE_MEMBERS: Final = 500
"""Members in one record of a snapshot: about 50 us."""


@dataclass(frozen=True, slots=True)
class Classroom:
    """One classroom; its members are sorted, without duplicates."""

    classroom_id: str
    name: str
    teacher_ids: tuple[str, ...]
    student_ids: tuple[str, ...]
    update_ms: int
    school_id: str = ""
    members_url: str = ""
    enrollments: Enrollments = NO_ENROLLMENTS

    @property
    def size(self) -> int:
        """Number of teachers and students."""
        return len(self.teacher_ids) + len(self.student_ids)

    def ids_of(self, role: str) -> tuple[str, ...]:
        """Returns the members who are a `teacher`, or a `student`."""
        return self.teacher_ids if role == "teacher" else self.student_ids

    def message(self) -> classroom_pb2.Classroom:
        return classroom_pb2.Classroom(
            classroom_id=self.classroom_id,
            name=self.name,
            teacher_ids=self.teacher_ids,
            student_ids=self.student_ids,
            update_time=timestamp(self.update_ms),
            school_id=self.school_id,
            members_url=self.members_url,
        )


def record_of(body: command_pb2.PutClassroom | classroom_pb2.ClassroomImport) -> Classroom:
    if not body.classroom_id:
        raise refusal.invalid("classroom_id", "classroom_id is empty")
    teachers = checked_members("teacher_ids", body.teacher_ids, MAX_TEACHERS)
    students = checked_members("student_ids", body.student_ids, MAX_STUDENTS)
    return Classroom(body.classroom_id, body.name, teachers, students, 0)


def check_expected(item: classroom_pb2.ClassroomImport, known: Classroom | None) -> None:
    """Raises `Refused` if the classroom is not as the caller has read it."""
    found = timestamp(0 if known is None else known.update_ms)
    if item.HasField("expected_update_time") and item.expected_update_time != found:
        raise refusal.refused(
            refusal.FAILED_PRECONDITION,
            "CLASSROOM_CHANGED",
            t"the classroom {item.classroom_id!r} has changed since it was read",
            details={"classroom": item.classroom_id},
        )
    if item.delete and known is None:
        raise refusal.not_found("classroom", item.classroom_id)


def checked_members(field: str, ids: Sequence[str], most: int) -> tuple[str, ...]:
    if len(ids) > most:
        raise refusal.invalid(field, f"{field} has {len(ids)} items, at most {most} are allowed")
    members = tuple(sorted(set(ids)))
    if members[:1] == ("",):
        raise refusal.invalid(field, f"{field} has an empty item")
    return members


def encode(records: Sequence[Classroom]) -> Iterator[bytes]:
    """Yields the `ClassroomRecord` messages: one for each classroom, more if it is large."""
    for record in records:
        stored = snapshot_pb2.ClassroomRecord(
            classroom_id=record.classroom_id,
            name=record.name,
            update_ms=record.update_ms,
            school_id=record.school_id,
            members_url=record.members_url,
        )
        room = PIECE_MEMBERS
        for field, members in (
            ("teacher_ids", record.teacher_ids),
            ("student_ids", record.student_ids),
        ):
            first = 0
            while first < len(members):
                if not room:
                    record.enrollments.add_to(stored)
                    yield stored.SerializeToString(deterministic=True)
                    stored = snapshot_pb2.ClassroomRecord(further_piece=True)
                    room = PIECE_MEMBERS
                taken = members[first : first + room]
                getattr(stored, field).extend(taken)
                first += len(taken)
                room -= len(taken)
        record.enrollments.add_to(stored)
        yield stored.SerializeToString(deterministic=True)
