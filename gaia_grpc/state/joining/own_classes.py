"""Makes, changes and deletes a teacher's own class.

The cluster draws all ids, so a teacher can't give herself another class's student. Those who leave
are deleted as by DeleteStudentData. That looks through all tables, so each takes a whole entry.

Students with one name are numbered in the order of their ids. So the ids of each later addition
begin with its number, and sort after those that the class has. Within one addition they tell no
order, which would be that of the teacher's list.
"""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from hashlib import sha256
from typing import Final

from gaia.command.v1 import command_pb2, join_record_pb2

from gaia_grpc.common.roster_limits import MAX_JOINED, MAX_OWN_STUDENTS, OWN_PREFIX
from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.commands import LATER_IDS_LEVEL
from gaia_grpc.state.base.context import CommandHandler, Context, QueryHandler
from gaia_grpc.state.base.refusal import Refused, refused
from gaia_grpc.state.base.snapshot import Part, Section
from gaia_grpc.state.base.work import ENTRY_US, Backlog
from gaia_grpc.state.joining.holds import switched_off
from gaia_grpc.state.joining.names import Names
from gaia_grpc.state.schools.classrooms import ClassroomTable
from gaia_grpc.state.schools.roster import Classroom

MAX_CLASSES: Final = 20
"""Own classes of one teacher."""
ID_DIGITS: Final = 16
_ADDED: Final = re.compile(f"{OWN_PREFIX}n([0-9]{{6}})-")
"""The `n` sorts after the hexadecimal digits with which the first ids begin."""


class OwnClassTable:
    """Its rosters are in the table of classrooms, like all others."""

    queries: Mapping[str, QueryHandler] = {}

    def __init__(
        self,
        context: Context,
        classrooms: ClassroomTable,
        names: Names,
        delete_classroom: Callable[[command_pb2.DeleteClassroom], object],
        delete_student: Callable[[command_pb2.DeleteStudentData], object],
    ) -> None:
        self._context = context
        self._classrooms = classrooms
        self._names = names
        self._delete_classroom = delete_classroom
        self._delete_student = delete_student
        self._last = 0
        self._left = Backlog("left_students", context.work, context.timers, self._forget, ENTRY_US)
        self.commands: Mapping[str, CommandHandler] = {
            "put_own_class": self.put,
            "delete_own_class": self.delete,
        }
        self.parts: Sequence[Part] = (Section("own_ids", self._freeze, self._load), self._left.part)

    def settings_changed(self) -> None:
        """Without the setting the classes stay, and their teachers can still delete them."""

    def put(self, body: join_record_pb2.PutOwnClass) -> command_pb2.CommandResult:
        context = self._context
        adds = not body.classroom_id or body.add_names or any(each.name for each in body.names)
        if adds and not context.settings.is_on("classroom.own_classes"):
            raise switched_off("OWN_CLASSES_OFF", "typing names", "classroom.own_classes")
        known = self._classrooms.visible(body.classroom_id) if body.classroom_id else None
        roster = known or self._new_class(body)
        named = {each.student_id: each.name for each in body.names}
        if not all(self._classrooms.names(roster.classroom_id, "", each) for each in named):
            raise refused(
                refusal.NOT_FOUND, "NOT_FOUND", "names has a student whom the roster lacks"
            )
        if len({*self._names.of(roster.classroom_id), *named}) > MAX_JOINED:
            raise _too_many("TOO_MANY_STUDENTS", f"a classroom may have {MAX_JOINED:,} names")
        left = sorted({*body.remove_student_ids} & {*roster.student_ids})
        if body.name or body.add_names or body.remove_student_ids:
            _check_own(roster)
            # The first number is that of a new class.
            numbers = range(self._next() + 1, self._next() + 1 + len(body.add_names))
            prefix = self._prefix_after(roster)
            ids = [self._id_of(each, prefix) for each in numbers]
            added = dict(zip(ids, body.add_names, strict=True))
            self._put_roster(roster, body.name, sorted({*roster.student_ids, *added} - {*left}))
            self._last = numbers.stop - 1
            named = {at: name for at, name in {**named, **added}.items() if at not in left}
        self._names.put(roster.classroom_id, named)
        self._left.add([(each,) for each in left])
        audited = context.audited([*named, *left])
        return command_pb2.CommandResult(
            own_class_id=roster.classroom_id, audited_student_ids=audited
        )

    def _new_class(self, body: join_record_pb2.PutOwnClass) -> Classroom:
        """Returns an empty class. It belongs to the school of the teacher's other classes."""
        if not body.name or not body.teacher_id:
            raise refusal.invalid("teacher_id" if body.name else "name", "a new class needs it")
        others = self._classrooms.classrooms_of(body.teacher_id)
        if sum([each.startswith(OWN_PREFIX) for each in others]) >= MAX_CLASSES:
            text = f"a teacher may have {MAX_CLASSES} classes of her own: delete one"
            raise _too_many("TOO_MANY_OWN_CLASSES", text)
        school_id = next(filter(None, map(self._classrooms.school_of, others)), "")
        return Classroom(self._id_of(self._next()), "", (body.teacher_id,), (), 0, school_id)

    def _put_roster(self, roster: Classroom, name: str, student_ids: Sequence[str]) -> None:
        if len(student_ids) > max(MAX_OWN_STUDENTS, len(roster.student_ids)):
            raise _too_many("TOO_MANY_STUDENTS", f"a class may have {MAX_OWN_STUDENTS} students")
        self._context.school_id = self._context.school_id or roster.school_id
        self._classrooms.put(
            command_pb2.PutClassroom(
                classroom_id=roster.classroom_id,
                name=name or roster.name,
                teacher_ids=roster.teacher_ids,
                student_ids=student_ids,
            )
        )

    def _next(self) -> int:
        return self._context.calendar.next_number(self._last)

    def _prefix_after(self, roster: Classroom) -> str:
        if not roster.student_ids or self._context.feature_level < LATER_IDS_LEVEL:
            return OWN_PREFIX
        additions = [int(found[1]) for at in roster.student_ids if (found := _ADDED.match(at))]
        return f"{OWN_PREFIX}n{max(additions, default=0) + 1:06d}-"

    def _id_of(self, number: int, prefix: str = OWN_PREFIX) -> str:
        """Differs between clusters, so that a school can take its classes to another cell."""
        digest = sha256(f"{self._context.cluster_id}/{number}".encode()).hexdigest()
        return prefix + digest[:ID_DIGITS]

    def delete(self, body: join_record_pb2.DeleteOwnClass) -> command_pb2.CommandResult:
        roster = self._classrooms.visible(body.classroom_id)
        _check_own(roster)
        self._context.sight = None  # her sight ends with the roster, before its records are gone
        self._delete_classroom(command_pb2.DeleteClassroom(classroom_id=body.classroom_id))
        self._left.add([(each,) for each in roster.student_ids])
        audited = self._context.audited(roster.student_ids)
        return command_pb2.CommandResult(done=command_pb2.Done(), audited_student_ids=audited)

    def _forget(self, student_id: str) -> None:
        # An operator may have added a student of the school, or given this one another class.
        if student_id.startswith(OWN_PREFIX) and not self._classrooms.classrooms_with(student_id):
            context = self._context
            context.sight, context.school_id = None, ""
            self._delete_student(command_pb2.DeleteStudentData(student_id=student_id))
            context.work.spent_us += ENTRY_US

    def _freeze(self) -> Iterator[bytes]:
        # No record before the first class: an older version could not read it.
        encoded = join_record_pb2.OwnIdsRecord(last=self._last).SerializeToString()
        return iter((encoded,) if encoded else ())

    def _load(self, data: bytes) -> None:
        self._last = join_record_pb2.OwnIdsRecord.FromString(data).last


def _check_own(roster: Classroom) -> None:
    if not roster.classroom_id.startswith(OWN_PREFIX):
        text = "an operator or an LMS keeps this class: a teacher can only set names in it"
        raise refused(refusal.FAILED_PRECONDITION, "NOT_OWN_CLASS", text)


def _too_many(reason: str, message: str) -> Refused:
    return refused(refusal.RESOURCE_EXHAUSTED, reason, message)
