"""Groups within a classroom, and the teachers who have only the students of some groups.

Only members of the roster have an entry. The entries of a classroom are replaced as a whole and
never changed, so a snapshot needs no copies of them.

A limited teacher can't end the lesson, move seats, type names or let students join by a code, nor
reword or delete a question that another group has answered.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Final, NamedTuple

from gaia.command.v1 import snapshot_pb2

from gaia_grpc.state.base.snapshot import Part, Section

type Entries = Mapping[str, tuple[str, ...]]
"""Member -> ids of groups, sorted."""


class Room(NamedTuple):
    students: dict[str, tuple[str, ...]]
    teachers: dict[str, tuple[str, ...]]
    """Those with a limit. One without a group has no student, unless no student has a group."""

    def limits(self, teacher_id: str) -> bool:
        return teacher_id in self.teachers and bool(self.teachers[teacher_id] or self.students)


_EMPTY: Final = Room({}, {})


class Groups:
    """A part of the table of classrooms."""

    def __init__(self) -> None:
        self._rooms: dict[str, Room] = {}
        self.parts: Sequence[Part] = (Section("groups", self._freeze, self._load),)

    def limited(self, classroom_id: str) -> Collection[str]:
        """Returns the teachers with a limit, in no fixed order."""
        room = self._rooms.get(classroom_id, _EMPTY)
        return [each for each in room.teachers if room.limits(each)]

    def limits(self, classroom_id: str, teacher_id: str) -> bool:
        return self._rooms.get(classroom_id, _EMPTY).limits(teacher_id)

    def of_student(self, classroom_id: str, student_id: str) -> tuple[str, ...]:
        return self._rooms.get(classroom_id, _EMPTY).students.get(student_id, ())

    def allows(self, classroom_id: str, teacher_id: str, student_id: str) -> bool:
        """Returns False if a limit keeps the teacher from the student; an empty id matches."""
        room = self._rooms.get(classroom_id)
        if room is None or not student_id or not room.limits(teacher_id):
            return True
        return not set(room.teachers[teacher_id]).isdisjoint(room.students.get(student_id, ()))

    def change(
        self, classroom_id: str, students: Entries, teachers: Entries, unlimited: Collection[str]
    ) -> bool:
        """Sets the groups of students and the limits of teachers; returns whether any differs."""
        before = self._rooms.get(classroom_id, _EMPTY)
        after = Room({**before.students, **students}, {**before.teachers, **teachers})
        for student_id, group_ids in students.items():
            if not group_ids:
                del after.students[student_id]
        for teacher_id in unlimited:
            after.teachers.pop(teacher_id, None)
        if after == _EMPTY:
            self._rooms.pop(classroom_id, None)
        else:
            self._rooms[classroom_id] = after
        return after != before

    def forget(self, classroom_id: str, role: str, member_ids: Collection[str]) -> None:
        """Drops the entries of those who leave a roster as a `teacher`, or a `student`."""
        if member_ids and classroom_id in self._rooms:
            if role == "teacher":
                self.change(classroom_id, {}, {}, member_ids)
            else:
                self.change(classroom_id, dict.fromkeys(member_ids, ()), {}, ())

    def _freeze(self) -> Iterator[bytes]:
        # Copied now and not in the generator's first step: the table may have changed by then.
        rooms = [(each, self._rooms[each]) for each in sorted(self._rooms)]
        return (
            snapshot_pb2.GroupsRecord(
                classroom_id=classroom_id,
                member_id=member_id,
                is_teacher=entries is room.teachers,
                group_ids=entries[member_id],
            ).SerializeToString(deterministic=True)
            for classroom_id, room in rooms
            for entries in room
            for member_id in sorted(entries)
        )

    def _load(self, data: bytes) -> None:
        stored = snapshot_pb2.GroupsRecord.FromString(data)
        room = self._rooms.setdefault(stored.classroom_id, Room({}, {}))
        entries = room.teachers if stored.is_teacher else room.students
        entries[stored.member_id] = tuple(stored.group_ids)
