"""AssignSet: homework, closed sets that are open for single students, and shown right answers.

A reopened set includes its revealed questions, and meanwhile no student can read its right answers.
"""

from collections.abc import Callable, Collection, Iterator
from typing import Final

from gaia.answer.v1.answer_pb2 import SET_STATE_CLOSED, SET_STATE_OPEN, QuestionSet
from gaia.command.v1.answer_record_pb2 import AssignSet, ReopenedRecord

from gaia_grpc.common.question_limits import MAX_HOMEWORK_DAYS, MAX_OPEN_SETS
from gaia_grpc.state.answers.leading import add_set_timer
from gaia_grpc.state.answers.store import AnswerStore
from gaia_grpc.state.base import refusal, topics
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.refusal import refused
from gaia_grpc.state.base.snapshot import Section
from gaia_grpc.state.schools.classrooms import ClassroomTable

MAX_DUE_MS: Final = (MAX_HOMEWORK_DAYS + 1) * 86_400_000 + 3_600_000
"""A page names the end of a day, and a change of daylight saving time may lie before it."""
TIMER: Final = "homework"


class Assigning:
    """The due time is in the set. Reopenings are kept here, since they name students."""

    def __init__(self, context: Context, store: AnswerStore, classrooms: ClassroomTable) -> None:
        self._context = context
        self._store = store
        self._classrooms = classrooms
        self._reopened: dict[str, dict[str, frozenset[str]]] = {}
        """By classroom and set."""
        self.on_homework: Callable[[str], None] = lambda _: None
        """Gets the classroom of each new due time."""
        self.part = Section("reopened", self._freeze, self._load)
        add_set_timer(context, store, TIMER, lambda record: record.due_ms, self._close)
        store.followers.append(self._follow_set)
        classrooms.followers.append(self._follow_roster)

    def students(self, record: QuestionSet) -> frozenset[str]:
        """Returns the students for whom a closed set is open."""
        return self._reopened.get(record.classroom_id, {}).get(record.set_id, frozenset())

    def is_reopened(self, record: QuestionSet, student_id: str) -> bool:
        return student_id in self.students(record)

    def reopened_for(self, classroom_id: str, student_id: str) -> list[str]:
        """Returns the ids of the closed sets that are open for a student."""
        sets = self._reopened.get(classroom_id, {})
        return sorted([set_id for set_id, students in sets.items() if student_id in students])

    def assign(self, known: QuestionSet, body: AssignSet) -> QuestionSet:
        """The caller has checked that the set may open."""
        context, store = self._context, self._store
        if body.due_ms and not context.now_ms < body.due_ms <= context.now_ms + MAX_DUE_MS:
            text = f"homework must be due in the future, within {MAX_HOMEWORK_DAYS} days"
            raise refused(refusal.INVALID_ARGUMENT, "BAD_DUE_TIME", text, field="due_ms")
        if body.reopen_student_id:
            self._check_reopening(known, body)
            self._put(known, self.students(known) | {body.reopen_student_id})
        if body.close_student_id and context.sees(known.classroom_id, body.close_student_id):
            self._put(known, self.students(known) - {body.close_student_id})
        if body.due_ms:
            self.on_homework(known.classroom_id)
            if known.state != SET_STATE_OPEN:
                store.revise_set(known, state=SET_STATE_OPEN, open_ms=context.now_ms)
                known = store.room(known.classroom_id).sets[known.set_id]
        named = [each for each in ("due_ms", "shows_right_answers") if body.HasField(each)]
        return store.annotate_set(known, **{each: getattr(body, each) for each in named})

    def _check_reopening(self, known: QuestionSet, body: AssignSet) -> None:
        room, student_id = known.classroom_id, body.reopen_student_id
        # No text names the student: a log outlives the student's deletion.
        if not self._classrooms.names(room, "", student_id) or not self._context.sees(
            room, student_id
        ):
            raise refused(refusal.NOT_FOUND, "NOT_FOUND", "the roster does not name the student")
        if known.state != SET_STATE_CLOSED or body.due_ms:
            text = "only a closed set can be opened for one student"
            raise refused(refusal.FAILED_PRECONDITION, "FAILED_PRECONDITION", text)
        if len({*self.reopened_for(room, student_id), known.set_id}) > MAX_OPEN_SETS:
            text = f"{MAX_OPEN_SETS} closed sets may be open for one student: close one for her"
            raise refused(refusal.RESOURCE_EXHAUSTED, "TOO_MANY_OPEN_SETS", text)

    def _close(self, record: QuestionSet) -> None:
        self._store.revise_set(record, state=SET_STATE_CLOSED)

    def _follow_set(self, record: QuestionSet, is_removed: bool) -> None:
        if is_removed or record.state != SET_STATE_CLOSED:
            self._put(record, frozenset())

    def _follow_roster(self, classroom_id: str, left: Collection[str], is_deleted: bool) -> None:
        del is_deleted  # then all have left
        for set_id, students in sorted(self._reopened.get(classroom_id, {}).items()):
            self._put(self._store.room(classroom_id).sets[set_id], students.difference(left))

    def _put(self, record: QuestionSet, students: frozenset[str]) -> None:
        changed = sorted(students ^ self.students(record))
        if not changed:
            return
        sets = self._reopened.setdefault(record.classroom_id, {})
        sets[record.set_id] = students
        if not students:
            del sets[record.set_id]
        if not sets:
            del self._reopened[record.classroom_id]
        # Classmates can read the right answers only while the set is open for nobody.
        self._context.touch(topics.classroom_sets(record.classroom_id))
        for student_id in changed:
            self._store.touch_result(record.classroom_id, record.set_id, student_id)

    def _freeze(self) -> Iterator[bytes]:
        # Encoded now and not in a generator's first step: the table may have changed by then.
        records = [
            ReopenedRecord(classroom_id=room, set_id=set_id, student_ids=sorted(students))
            for room, sets in sorted(self._reopened.items())
            for set_id, students in sorted(sets.items())
        ]
        return (each.SerializeToString(deterministic=True) for each in records)

    def _load(self, data: bytes) -> None:
        stored = ReopenedRecord.FromString(data)
        sets = self._reopened.setdefault(stored.classroom_id, {})
        sets[stored.set_id] = frozenset(stored.student_ids)
