"""Finds the ids that the rosters of several schools name. Each is one person to the cluster.

`--same-people` applies to one run.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import Final, NamedTuple

from gaia.classroom.v1.classroom_pb2 import Classroom, ClassroomImport

from gaia_grpc.common.ids import name_first

CONSEQUENCE: Final = "each counts as one person, and such a teacher sees the classes of both"


class Person(NamedTuple):
    """A teacher and a student with the same id are two people."""

    role: str
    person_id: str


type Schools = Mapping[Person, set[str]]
"""The schools that name each person; "" stands for classrooms of no school."""


def people_of(room: Classroom | ClassroomImport) -> Iterator[Person]:
    yield from (Person("teacher", each) for each in room.teacher_ids)
    yield from (Person("student", each) for each in room.student_ids)


def schools_of(rooms: Iterable[tuple[str, Classroom | ClassroomImport]]) -> Schools:
    """Takes each roster with its school."""
    found: dict[Person, set[str]] = {}
    for school_id, room in rooms:
        for person in people_of(room):
            found.setdefault(person, set()).add(school_id)
    return found


def find_shared(rooms: Iterable[Classroom]) -> Schools:
    """Returns the people whom several schools name."""
    schools = schools_of((room.school_id, room) for room in rooms)
    return {person: own for person, own in schools.items() if len(own) > 1}


def in_order(shared: Schools) -> list[Person]:
    """Returns teachers first: they get rights by their id."""
    return sorted(shared, key=lambda each: (each.role != "teacher", each.person_id))


def describe(shared: Schools) -> str:
    """Returns the first people with their schools, like `teacher 7 (elm, oak)`."""
    named = []
    for person in in_order(shared):
        schools = ", ".join(each or "no school" for each in sorted(shared[person]))
        named.append(f"{person.role} {person.person_id} ({schools})")
    return name_first(named)
