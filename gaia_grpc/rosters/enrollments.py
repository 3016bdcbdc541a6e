"""Tells who is in a class after an export, by the enrollments that the cluster remembers.

A person may have several enrollments in one class, and a delta names only those that change.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from hashlib import sha256

from gaia.classroom.v1.classroom_pb2 import Classroom, ClassroomImport

from gaia_grpc.common.roster_limits import ENROLLMENT_BYTES
from gaia_grpc.files.exports import STUDENT, TEACHER
lazy from gaia_grpc.rosters.reader import Export, Roster

type Member = tuple[str, str]
"""A role and an id."""
type Digests = Mapping[Member, set[bytes]]


def digest_of(sourced_id: str) -> bytes:
    """Returns what the cluster keeps of an enrollment's id, which may be long or hold a name."""
    return sha256(sourced_id.encode()).digest()[:ENROLLMENT_BYTES] if sourced_id else b""


def drop_ambiguous(rosters: Iterable[Roster]) -> None:
    """Forgets the ids that an export gives to several members: they identify nothing."""
    groups = [digests for roster in rosters for digests in roster.enrollments.values()]
    counts = Counter(each for digests in groups for each in digests)
    for digests in groups:
        digests.difference_update([each for each in digests if counts[each] > 1])


def remembered(room: Classroom | ClassroomImport) -> Iterator[tuple[Member, set[bytes]]]:
    """Yields each member, with the digests of the enrollments if they are known."""
    for role, ids, packed in (
        (TEACHER, room.teacher_ids, room.enrollments.teachers),
        (STUDENT, room.student_ids, room.enrollments.students),
    ):
        for person_id, data in zip(ids, packed or [b""] * len(ids), strict=True):
            starts = range(0, len(data), ENROLLMENT_BYTES)
            yield (role, person_id), {data[at : at + ENROLLMENT_BYTES] for at in starts}


def after_export(roster: Roster, known: Classroom, export: Export) -> Digests:
    """Returns the members of a running class."""
    members = {} if export.has_all_members else dict(_staying(roster, known, export))
    for role, ids in ((TEACHER, roster.teacher_ids), (STUDENT, roster.student_ids)):
        for member in [(role, each) for each in ids]:
            members.setdefault(member, set()).update(roster.enrollments.get(member, ()))
    return members


def _staying(
    roster: Roster, known: Classroom, export: Export
) -> Iterator[tuple[Member, set[bytes]]]:
    """Yields the members who have an enrollment that no row of a delta replaces."""
    for member, digests in remembered(known):
        if member in export.leaving or member in roster.leaving_wholly:
            continue
        # A row may give its enrollment another person, role or class. With another person and
        # another class, the id may be that of a second export.
        left = digests - export.restated.get(roster.classroom_id, set())
        left -= export.restated.get(member[1], set())
        if left or not (digests or member in roster.leaving):
            yield member, left


def unmatched(roster: Roster, known: Classroom, export: Export) -> list[str]:
    """Returns the members whom a delta would take out, if the id in its row were one of theirs."""
    named = roster.leaving - roster.leaving_wholly - export.leaving
    enrolled = roster.teacher_ids | roster.student_ids
    return [
        member[1]
        for member, digests in (remembered(known) if named else ())
        if member in named and member[1] not in enrolled
        if digests and digests.isdisjoint(export.restated.get(roster.classroom_id, ()))
    ]


def import_of(classroom_id: str, name: str, members: Digests) -> ClassroomImport:
    room = ClassroomImport(classroom_id=classroom_id, name=name)
    for role, ids, field in (
        (TEACHER, room.teacher_ids, "teachers"),
        (STUDENT, room.student_ids, "students"),
    ):
        own = sorted(each for each in members if each[0] == role)
        ids.extend(person_id for _, person_id in own)
        packed = [b"".join(sorted(members[each])) for each in own]
        if any(packed):
            getattr(room.enrollments, field).extend(packed)
    return room
