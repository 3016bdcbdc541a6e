"""Classrooms: which teachers and students belong together. Ids are the school's pseudonyms.

A record is only replaced as a whole and never changed. So a snapshot needs no copies of records.
"""

from bisect import bisect_left, bisect_right, insort
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import islice
from typing import Final

from gaia.classroom.v1 import classroom_pb2
from gaia.command.v1 import command_pb2, query_pb2, snapshot_pb2

from gaia_grpc.common.ids import name_first
from gaia_grpc.common.roster_limits import MAX_STUDENTS, MAX_TEACHERS
from gaia_grpc.state.base import page_tokens, refusal, topics
from gaia_grpc.state.base.commands import (
    ENROLLMENTS_LEVEL,
    LEAVING_LEVEL,
    LMS_LEVEL,
    ONE_PERSON_LEVEL,
    ROSTERS_LEVEL,
    SHARES_LEVEL,
)
from gaia_grpc.state.base.context import CommandHandler, Context, QueryHandler
from gaia_grpc.state.base.snapshot import Part, Section
from gaia_grpc.state.schools.addresses import Addresses
from gaia_grpc.state.schools.enrollments import NO_ENROLLMENTS, Enrollments, enrollments_of, merged
from gaia_grpc.state.schools.exports import Exports
from gaia_grpc.state.schools.groups import Entries, Groups
from gaia_grpc.state.schools.roster import (
    Classroom,
    check_expected,
    checked_members,
    encode,
    record_of,
)
from gaia_grpc.state.schools.seats import Seats
from gaia_grpc.state.schools.table import SchoolTable

PAGE_MEMBERS: Final = 20_000
"""A page of classrooms ends after this many members, with a token for the next one: about 2 ms."""

type Index = dict[str, tuple[str] | list[str]]
"""Person -> ids of the person's classrooms, sorted. Its keys have no fixed order.

People with one classroom share a tuple, so that a large import makes no object for each."""


class ClassroomTable:
    """Handles PutClassroom and the queries about classrooms; also stores its outcomes (`Replay`).

    A command may hold 1.4 MB of ids, which would be kept for 15 minutes. So only the classroom's id
    is stored, and a repeated command returns the classroom as it is now. This also keeps students
    out who were deleted meanwhile.
    """

    def __init__(self, context: Context, schools: SchoolTable) -> None:
        self._context = context
        self._schools = schools
        self._records: dict[str, Classroom] = {}
        self._ids: list[str] = []
        """Ids of all classrooms, sorted."""
        self._by_teacher: Index = {}
        self._by_student: Index = {}
        self._indexes = {"teacher": self._by_teacher, "student": self._by_student}
        self._members = 0
        self._pieces: list[Classroom] = []
        self.followers: list[Callable[[str, Collection[str], bool], None]] = []
        """Each gets a classroom, the students who have left it, and whether it is deleted."""
        self.groups = Groups()
        self.addresses = Addresses()
        self.seats = Seats(context, self.names)
        self.exports = Exports(context)
        self.commands: Mapping[str, CommandHandler] = {
            "put_classroom": self.put,
            "change_classroom": self.change,
            **self.seats.commands,
        }
        self.queries: Mapping[str, QueryHandler] = {
            "get_classroom": self.get,
            "list_classrooms": self.list_page,
            **self.seats.queries,
            **self.exports.queries,
        }
        self.parts: Sequence[Part] = (
            Section("classroom", self._freeze, self._load, loaded=self._loaded),
            *self.seats.parts,
            *self.groups.parts,
            *self.exports.parts,
        )

    def settings_changed(self) -> None:
        """A lower limit rejects new members and removes none."""

    def visible(self, classroom_id: str) -> Classroom:
        """Returns a roster. Raises `Refused` unless it exists for the caller."""
        record = self._records.get(classroom_id)
        if record is None or not self._context.sees(classroom_id):
            raise refusal.not_found("classroom", classroom_id)
        return self._narrowed(record)

    def classrooms_of(self, teacher_id: str) -> Sequence[str]:
        """Returns the ids of a teacher's classrooms, sorted; the caller must not change them."""
        return self._by_teacher.get(teacher_id, ())

    def teachers_of(self, classroom_id: str) -> Sequence[str]:
        """Returns the ids of a classroom's teachers, sorted; none if it has no roster."""
        known = self._records.get(classroom_id)
        return () if known is None else known.teacher_ids

    def school_of(self, classroom_id: str) -> str:
        """Returns the id of a classroom's school; empty if it has none, or no roster."""
        known = self._records.get(classroom_id)
        return "" if known is None else known.school_id

    def has_prefix(self, prefix: str) -> bool:
        """Returns whether the id of any classroom begins with this text."""
        place = bisect_left(self._ids, prefix)
        return place < len(self._ids) and self._ids[place].startswith(prefix)

    def is_foreign(self, classroom_id: str, school_id: str) -> bool:
        """Returns whether a call that names a school must keep out of a classroom."""
        owner = self.school_of(classroom_id)
        is_other = bool(school_id) and owner not in ("", school_id)
        return is_other and self._context.feature_level >= SHARES_LEVEL

    def members_of(self, classroom_id: str) -> tuple[str, ...]:
        """Returns the ids of a classroom's teachers and students; none if it has no roster."""
        known = self._records.get(classroom_id)
        return () if known is None else known.teacher_ids + known.student_ids

    def size_of(self, classroom_id: str) -> int:
        """Returns the number of a classroom's students; 0 if it has no roster."""
        record = self._records.get(classroom_id)
        return 0 if record is None else len(record.student_ids)

    def classrooms_with(self, student_id: str) -> Sequence[str]:
        """Returns the ids of a student's classrooms, sorted; the caller must not change them."""
        return self._by_student.get(student_id, ())

    def schools_with(self, student_id: str) -> set[str]:
        """Returns the schools whose rosters name a student."""
        return {self._records[each].school_id for each in self.classrooms_with(student_id)} - {""}

    def shares(self, student_id: str, school_id: str) -> bool:
        """Returns whether another school names a student; without a school, whether two do."""
        return len(self.schools_with(student_id) - {school_id}) > (0 if school_id else 1)

    def names(self, classroom_id: str, teacher_id: str, student_id: str) -> bool:
        """Returns whether a roster gives the teacher the student; an empty id matches."""
        known = self._records.get(classroom_id)
        return (
            known is not None
            and _holds(known.teacher_ids, teacher_id)
            and _holds(known.student_ids, student_id)
            and (not teacher_id or self.groups.allows(classroom_id, teacher_id, student_id))
        )

    def is_limited(self, classroom_id: str) -> bool:
        """Returns whether the caller is a teacher who has only some groups of a classroom."""
        sight = self._context.sight
        return sight is not None and self.groups.limits(classroom_id, sight.teacher_id)

    def _narrowed(self, record: Classroom) -> Classroom:
        """Returns a roster with the students that the caller has."""
        if not self.is_limited(record.classroom_id):
            return record
        own = [at for at in record.student_ids if self._context.sees(record.classroom_id, at)]
        return replace(record, student_ids=tuple(own))

    def _message(self, record: Classroom) -> classroom_pb2.Classroom:
        message = record.message()
        message.limited_teacher_ids.extend(sorted(self.groups.limited(record.classroom_id)))
        return message

    # --- commands

    def put(self, body: command_pb2.PutClassroom) -> command_pb2.CommandResult:
        """Creates a classroom, or replaces it as a whole."""
        return self._put(record_of(body), body.same_people)

    def change(self, body: command_pb2.ChangeClassroom) -> command_pb2.CommandResult:
        """Adds and removes members; all others stay."""
        if not body.classroom_id:
            raise refusal.invalid("classroom_id", "classroom_id is empty")
        known = self._records.get(body.classroom_id)
        if known is None:
            if not body.add_teacher_ids and not body.add_student_ids:
                raise refusal.not_found("classroom", body.classroom_id)
            known = Classroom(body.classroom_id, "", (), (), 0)
        teachers = {*known.teacher_ids, *body.add_teacher_ids} - {*body.remove_teacher_ids}
        students = {*known.student_ids, *body.add_student_ids} - {*body.remove_student_ids}
        record = replace(
            known,
            teacher_ids=checked_members("add_teacher_ids", sorted(teachers), MAX_TEACHERS),
            student_ids=checked_members("add_student_ids", sorted(students), MAX_STUDENTS),
        )
        if self._context.feature_level >= LEAVING_LEVEL:
            record = replace(record, members_url=body.members_url)
        result = self._put(record, body.same_people)
        has_groups = body.student_groups or body.limit_teachers or body.unlimit_teacher_ids
        if has_groups and self._context.feature_level >= LMS_LEVEL:
            of_students = _entries(body.student_groups, students)
            limits = _entries(body.limit_teachers, teachers)
            if self.groups.change(body.classroom_id, of_students, limits, body.unlimit_teacher_ids):
                self._touch(body.classroom_id)
                return self._result(self._records[body.classroom_id])
        return result

    def _put(self, record: Classroom, same_people: bool) -> command_pb2.CommandResult:
        """Stores a classroom if it differs and there is room."""
        known = self._records.get(record.classroom_id)
        record = self._successor(known, record)
        if record is known:
            return self._result(record)
        if self._context.feature_level >= ONE_PERSON_LEVEL and not same_people:
            self._check_apart({record.classroom_id: record})
        settings = self._context.settings
        if known is None and len(self._ids) >= settings.integer("classroom.max_classrooms"):
            raise refusal.full(
                "TOO_MANY_CLASSROOMS", "too many classrooms (classroom.max_classrooms)"
            )
        grown = self._members + record.size - (0 if known is None else known.size)
        if grown > self._members and grown > settings.integer("classroom.max_members"):
            raise refusal.full(
                "TOO_MANY_MEMBERS",
                f"all classrooms together would have {grown} members (classroom.max_members)",
            )
        self._replace(known, record)
        self._touch(record.classroom_id)
        return self._result(record)

    def _result(self, record: Classroom) -> command_pb2.CommandResult:
        """Returns a stored classroom, and its members whom another school has too."""
        result = command_pb2.CommandResult(classroom=self._message(record))
        if record.school_id and self._context.feature_level >= SHARES_LEVEL:
            own = ("", record.school_id)
            for role, index in self._indexes.items():
                for person_id in record.ids_of(role):
                    if any(self._records[each].school_id not in own for each in index[person_id]):
                        getattr(result.shared, f"{role}_ids").append(person_id)
        return result

    def import_all(self, body: command_pb2.ImportClassrooms) -> dict[str, str]:
        """Creates, replaces and deletes rosters; returns the school of each deleted one.

        Raises `Refused` before it changes any.
        """
        context = self._context
        keeps_apart = context.feature_level >= SHARES_LEVEL
        changes: dict[str, Classroom | None] = {}
        for item in body.classrooms:
            record = record_of(item)
            if record.classroom_id in changes:
                raise refusal.invalid("classrooms", t"{record.classroom_id!r} is there twice")
            known = self._records.get(record.classroom_id)
            # The caller can't have read a classroom that is hidden from it.
            if context.sees(record.classroom_id) or item.expected_update_time.ByteSize():
                check_expected(item, known)
            record = self._successor(known, record)
            if context.feature_level >= ENROLLMENTS_LEVEL:
                record = self._with_enrollments(known, record, enrollments_of(item))
            changes[record.classroom_id] = None if item.delete else record
        self._check_room(changes)
        if keeps_apart and not body.same_people:
            self._check_apart(changes)
        self.exports.put(body.exports)
        if keeps_apart and context.school_id and body.HasField("prefixed_ids"):
            self._schools.set_prefixed(context.school_id, body.prefixed_ids)
        deleted = {}
        for classroom_id, changed in changes.items():
            known = self._records.get(classroom_id)
            if changed is known:
                continue
            if changed is None:
                deleted[classroom_id] = self.school_of(classroom_id) if keeps_apart else ""
                self._relist(self._records.pop(classroom_id), Classroom("", "", (), (), 0))
                del self._ids[bisect_left(self._ids, classroom_id)]
                self.seats.forget_classroom(classroom_id)
            else:
                self._replace(known, changed)
            self._touch(classroom_id)
        return deleted

    def _check_apart(self, changes: Mapping[str, Classroom | None]) -> None:
        """Raises `Refused` if a school would get a person whom another school has.

        From level 33 it also gets the members of a classroom that had no school so far.
        """
        with_adopted = self._context.feature_level >= ONE_PERSON_LEVEL
        joined = [
            f"{role} {person_id} ({other})"
            for role in self._indexes
            for person_id, other in self._newly_shared(role, changes, with_adopted)
        ]
        if joined:
            raise refusal.refused(
                refusal.FAILED_PRECONDITION,
                "IDS_SHARED",
                f"another school has these ids: {name_first(joined)}. Give the "
                "school's ids a prefix, or confirm that they are the same people",
                details={"count": str(len(joined))},
                transient=True,  # a kept outcome would name students after their deletion
            )

    def _newly_shared(
        self, role: str, changes: Mapping[str, Classroom | None], with_adopted: bool
    ) -> Iterator[tuple[str, str]]:
        """Yields each person whom a school would get, with another school that has the person."""
        gained: dict[str, set[str]] = {}
        for record in changes.values():
            if record is not None and record.school_id:
                known = self._records.get(record.classroom_id)
                if with_adopted and known is not None and not known.school_id:
                    known = None
                added = set(record.ids_of(role)).difference(known.ids_of(role) if known else ())
                gained.setdefault(record.school_id, set()).update(added)
        # An import may have 200,000 members. Nearly all are new to the cell, or known to their
        # school, and must cost next to nothing.
        index, records = self._indexes[role], self._records
        seen: set[str] = set()
        doubtful: set[str] = set()
        for school_id, added in gained.items():
            listed = index.keys() & added
            doubtful.update([at for at in listed if records[index[at][0]].school_id != school_id])
            doubtful |= seen & added
            seen |= added
        for person_id in sorted(doubtful):
            gaining = {school_id for school_id, added in gained.items() if person_id in added}
            had: set[str] = set()
            has = set(gaining)
            for classroom_id in index.get(person_id, ()):
                known = self._records[classroom_id]
                after = changes.get(classroom_id, known)
                # A classroom that a school takes over brings its members: that joins nobody anew.
                if known.school_id or not with_adopted:
                    had.add((after or known).school_id)
                if after is not None and _holds(after.ids_of(role), person_id):
                    has.add(after.school_id)
            new = gaining - had
            if new and (others := has - {"", min(new)}):
                yield person_id, min(others)

    def _check_room(self, changes: Mapping[str, Classroom | None]) -> None:
        """Raises `Refused` if the changes together exceed a limit. Deletions make room."""
        old = [self._records[each] for each in changes if each in self._records]
        new = [each for each in changes.values() if each is not None]
        members = sum([each.size for each in new]) - sum([each.size for each in old])
        for noun, before, growth in (
            ("classrooms", len(self._ids), len(new) - len(old)),
            ("members", self._members, members),
        ):
            most = self._context.settings.integer(f"classroom.max_{noun}")
            if growth > 0 and before + growth > most:
                # Without a time for a retry: no room comes by waiting.
                raise refusal.refused(
                    refusal.RESOURCE_EXHAUSTED,
                    f"TOO_MANY_{noun.upper()}",
                    f"there would be {before + growth} {noun}, at most {most} are allowed "
                    f"(classroom.max_{noun})",
                )

    def _successor(self, known: Classroom | None, record: Classroom) -> Classroom:
        """Returns the record with its school and time, or `known` if nothing differs."""
        url = record.members_url or (known.members_url if known else "")
        kept = known.enrollments if known else NO_ENROLLMENTS
        kept = kept.among(record.teacher_ids, record.student_ids)
        record = replace(
            record, school_id=self._school_of(known), members_url=url, enrollments=kept
        )
        if known is not None and replace(record, update_ms=known.update_ms) == known:
            return known
        return replace(record, update_ms=self._update_ms(known))

    def _with_enrollments(
        self, known: Classroom | None, record: Classroom, given: Enrollments
    ) -> Classroom:
        """Another import must notice a change of them. The first ones outdate nothing."""
        if given == record.enrollments:
            return record
        is_first = known is None or known.enrollments == NO_ENROLLMENTS
        update_ms = record.update_ms if is_first else self._update_ms(known)
        return replace(record, enrollments=given, update_ms=update_ms)

    def _update_ms(self, known: Classroom | None) -> int:
        """Returns the time of a change. It always grows, so that an import notices each change."""
        if known is None or self._context.feature_level < ROSTERS_LEVEL:
            return self._context.now_ms
        return max(self._context.now_ms, known.update_ms + 1)

    def _touch(self, classroom_id: str) -> None:
        self._context.touch(topics.CLASSROOMS)
        self._context.touch(topics.roster(classroom_id))
        if self._context.secure:
            # A teacher who left the roster must see nothing more.
            self._context.touch(topics.classroom_metrics("", classroom_id))

    def _school_of(self, known: Classroom | None) -> str:
        """Returns the school of a changed classroom. Raises `Refused` if it is another's."""
        named = self._context.school_id
        owner = "" if known is None else known.school_id
        if named and known is not None and owner != named and self._schools.is_open(owner):
            raise refusal.refused(
                refusal.ALREADY_EXISTS,
                "NAME_TAKEN",
                t"another school has a classroom {known.classroom_id!r}: the ids of all schools "
                t"in a cell must differ",
                field="classroom_id",
            )
        return named or owner

    def enrollment_digests(self, classroom_id: str, student_id: str) -> bytes:
        return self._records[classroom_id].enrollments.students.get(student_id, b"")

    def forget_student(self, student_id: str) -> int:
        """Removes a student from every classroom in reach; returns from how many."""
        self.seats.forget_student(student_id)
        self.exports.forget_student(student_id)
        ids = list(filter(self._context.sees, self.classrooms_with(student_id)))
        for classroom_id in ids:
            known = self._records[classroom_id]
            place = bisect_left(known.student_ids, student_id)
            students = known.student_ids[:place] + known.student_ids[place + 1 :]
            kept = known.enrollments.among(known.teacher_ids, students)
            record = replace(known, student_ids=students, enrollments=kept)
            self._replace(known, replace(record, update_ms=self._update_ms(known)))
            self._context.touch(topics.CLASSROOMS)
        return len(ids)

    def _replace(self, known: Classroom | None, record: Classroom) -> None:
        self._records[record.classroom_id] = record
        if known is None:
            insort(self._ids, record.classroom_id)
        self._relist(known or Classroom(record.classroom_id, "", (), (), 0), record)

    def _relist(self, before: Classroom, after: Classroom) -> None:
        """Follows a change of members in their count and their lists of classrooms."""
        self._members += after.size - before.size
        for role, index in self._indexes.items():
            old, new = set(before.ids_of(role)), set(after.ids_of(role))
            left = old - new
            _unlist(index, before.classroom_id, left)
            _list(index, before.classroom_id, new - old)
            if role == "teacher":
                self.addresses.remove([each for each in left if each not in index])
                self.addresses.add(new - old)
            if role == "student" and (left or not after.classroom_id):
                for follow in self.followers:
                    follow(before.classroom_id, left, not after.classroom_id)
            self.groups.forget(before.classroom_id, role, left)

    # --- Replay

    def to_stored(self, result: command_pb2.CommandResult) -> bytes:
        """Keeps the id alone."""
        slim = result
        if result.HasField("classroom"):
            named = classroom_pb2.Classroom(classroom_id=result.classroom.classroom_id)
            slim = command_pb2.CommandResult(classroom=named)
        return slim.SerializeToString(deterministic=True)

    def from_stored(
        self, outcome: bytes, command: command_pb2.Command
    ) -> command_pb2.CommandResult:
        """Returns the classroom as it is now; the id alone if it was deleted."""
        result = command_pb2.CommandResult.FromString(outcome)
        record = self._records.get(result.classroom.classroom_id)
        if record is None or self.is_foreign(record.classroom_id, command.school_id):
            return result
        return self._result(record)

    # --- queries

    def get(self, body: classroom_pb2.GetClassroomRequest, now_ms: int) -> query_pb2.QueryResult:
        del now_ms
        record = self.visible(body.classroom_id)
        answer = classroom_pb2.GetClassroomResponse(classroom=self._message(record))
        return query_pb2.QueryResult(get_classroom=answer)

    def list_page(
        self, body: classroom_pb2.ListClassroomsRequest, now_ms: int
    ) -> query_pb2.QueryResult:
        """Returns one page, sorted by id; a page of large classrooms may be short."""
        del now_ms
        size = page_tokens.page_size(body.page_size)
        after = page_tokens.decode(body, body.page_token)
        ids = self.classrooms_of(body.teacher_id) if body.teacher_id else self._ids
        answer = classroom_pb2.ListClassroomsResponse()
        room = PAGE_MEMBERS
        for classroom_id in filter(self._context.sees, islice(ids, bisect_right(ids, after), None)):
            if len(answer.classrooms) == size or room <= 0:
                last = answer.classrooms[-1].classroom_id
                answer.next_page_token = page_tokens.encode(body, last)
                break
            record = self._records[classroom_id]
            answer.classrooms.append(self._message(self._narrowed(record)))
            # The rule for a teacher's call fills in teacher_id.
            if body.with_enrollments and not body.teacher_id:
                record.enrollments.add_to(answer.classrooms[-1])
            room -= record.size
        return query_pb2.QueryResult(list_classrooms=answer)

    # --- snapshots

    def _freeze(self) -> Iterator[bytes]:
        # Copied now and not in the generator's first step: the table may have changed by then.
        return encode([self._records[classroom_id] for classroom_id in self._ids])

    def _load(self, data: bytes) -> None:
        stored = snapshot_pb2.ClassroomRecord.FromString(data)
        piece = Classroom(
            stored.classroom_id,
            stored.name,
            tuple(stored.teacher_ids),
            tuple(stored.student_ids),
            stored.update_ms,
            stored.school_id,
            stored.members_url,
            enrollments_of(stored),
        )
        if stored.further_piece:
            if not self._pieces:
                raise ValueError("a piece of no classroom")
            self._pieces.append(piece)
            return
        self._complete()
        self._pieces = [piece]

    def _complete(self) -> None:
        """Joins the pieces of a classroom and adds it to the table."""
        if not self._pieces:
            return
        record = replace(
            self._pieces[0],
            teacher_ids=tuple(each for piece in self._pieces for each in piece.teacher_ids),
            student_ids=tuple(each for piece in self._pieces for each in piece.student_ids),
            enrollments=merged([piece.enrollments for piece in self._pieces]),
        )
        self._pieces = []
        if self._ids and record.classroom_id <= self._ids[-1]:
            raise ValueError(f"the classroom {record.classroom_id} is out of order")
        for members in (record.teacher_ids, record.student_ids):
            if list(members) != sorted(set(members)):
                raise ValueError(f"members of {record.classroom_id} are out of order")
        self._replace(None, record)

    def _loaded(self) -> None:
        self._complete()


def _list(index: Index, classroom_id: str, person_ids: set[str]) -> None:
    listed = index.keys() & person_ids
    index.update(dict.fromkeys(person_ids - listed, (classroom_id,)))
    for person_id in listed:
        ids = index[person_id]
        if isinstance(ids, tuple):
            ids = index[person_id] = list(ids)
        insort(ids, classroom_id)


def _unlist(index: Index, classroom_id: str, person_ids: set[str]) -> None:
    for person_id in person_ids:
        ids = index[person_id]
        if isinstance(ids, tuple) or len(ids) == 1:
            del index[person_id]
        else:
            del ids[bisect_left(ids, classroom_id)]


def _holds(members: tuple[str, ...], member: str) -> bool:
    if not member:
        return True
    place = bisect_left(members, member)
    return place < len(members) and members[place] == member


def _entries(given: Sequence[classroom_pb2.MemberGroups], members: set[str]) -> Entries:
    return {
        each.member_id: tuple(sorted(set(each.group_ids)))
        for each in given
        if each.member_id in members
    }
