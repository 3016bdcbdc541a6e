"""Keeps those who have left from returning through an export that does not list all people.

A disabled teacher often keeps her enrollments. Only her row in `users.csv` keeps her out.

If `users.csv` is a delta, or is left out as unchanged or `absent`, a person without a row is added
only if they are in another class already. This does not apply to the students in a delta of
`enrollments.csv`, or to a school whose exports never have a `users.csv`.
"""

from collections.abc import Mapping
from dataclasses import replace

from gaia.classroom.v1.classroom_pb2 import Classroom, Enrollments

from gaia_grpc.common.roster_limits import OWN_PREFIX
from gaia_grpc.files.exports import STUDENT, TEACHER
from gaia_grpc.rosters.enrollments import Member
from gaia_grpc.rosters.reader import Export


def last_imports(export: Export, rooms: Mapping[str, Classroom]) -> list[Enrollments]:
    """Returns what the school's last import of these classes has remembered."""
    # At the start of a year all classes are new, and only the old ones can tell.
    asked = [rooms[each] for each in export.rosters if each in rooms] or rooms.values()
    return [room.enrollments for room in asked]


def unproven(export: Export, rooms: Mapping[str, Classroom]) -> set[Member]:
    """Returns the enrolled people whom neither the files nor the school's rosters vouch for."""
    if export.has_all_members:
        # Those who have left are still in the classrooms that no import changes.
        asked = [rooms[each] for each in export.rosters if each in rooms]
        doubted = export.unlisted
    else:
        asked = [room for name, room in rooms.items() if not name.startswith(OWN_PREFIX)]
        # An enrollment that has just changed vouches for a student, who needs no enabled account.
        doubted = {each for each in export.unlisted if each[0] == TEACHER}
    teachers = {(TEACHER, each) for room in asked for each in room.teacher_ids}
    students = {(STUDENT, each) for room in asked for each in room.student_ids}
    return doubted - teachers - students


def without(export: Export, people: set[Member]) -> Export:
    """Returns a copy that does not enroll these people."""
    teachers = {name for role, name in people if role == TEACHER}
    students = {name for role, name in people if role == STUDENT}
    rosters = {
        name: replace(
            at, teacher_ids=at.teacher_ids - teachers, student_ids=at.student_ids - students
        )
        for name, at in export.rosters.items()
    }
    return replace(export, rosters=rosters)
