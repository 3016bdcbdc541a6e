"""Keeps what imports of release 0.13.0 have stored with a classroom. Nothing compares a digest."""

from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple

from gaia.classroom.v1 import classroom_pb2
from gaia.command.v1 import snapshot_pb2

FLAGS: Final = ("with_people", "with_terms", "has_ended")


class Enrollments(NamedTuple):
    """Member -> digests. Only members with a digest have an entry, and no entry is changed."""

    teachers: Mapping[str, bytes]
    students: Mapping[str, bytes]
    flags: tuple[str, ...]
    """Those of `FLAGS` that are set."""

    def among(self, teacher_ids: Sequence[str], student_ids: Sequence[str]) -> Enrollments:
        """Returns those of some members."""
        if not self.teachers and not self.students:
            return self
        teachers = {at: self.teachers[at] for at in teacher_ids if at in self.teachers}
        students = {at: self.students[at] for at in student_ids if at in self.students}
        return Enrollments(teachers, students, self.flags)

    def add_to(self, room: classroom_pb2.Classroom | snapshot_pb2.ClassroomRecord) -> None:
        """Sets the field `enrollments` for the members that a message has."""
        for name in self.flags:
            setattr(room.enrollments, name, True)
        if self.teachers:
            room.enrollments.teachers.extend(
                [self.teachers.get(at, b"") for at in room.teacher_ids]
            )
        if self.students:
            room.enrollments.students.extend(
                [self.students.get(at, b"") for at in room.student_ids]
            )


NO_ENROLLMENTS: Final = Enrollments({}, {}, ())


def enrollments_of(
    room: classroom_pb2.ClassroomImport | snapshot_pb2.ClassroomRecord,
) -> Enrollments:
    if not room.HasField("enrollments"):
        return NO_ENROLLMENTS
    given = room.enrollments
    return Enrollments(
        {at: each for at, each in zip(room.teacher_ids, given.teachers, strict=False) if each},
        {at: each for at, each in zip(room.student_ids, given.students, strict=False) if each},
        tuple(name for name in FLAGS if getattr(given, name)),
    )


def merged(pieces: Sequence[Enrollments]) -> Enrollments:
    """Returns those of a classroom from its pieces in a snapshot."""
    return Enrollments(
        {at: each for piece in pieces for at, each in piece.teachers.items()},
        {at: each for piece in pieces for at, each in piece.students.items()},
        pieces[0].flags,
    )
