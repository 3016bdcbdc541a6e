"""GetWork: what one student sees. Nothing here may give a right answer away."""

from __future__ import annotations

from binascii import crc32
from collections.abc import Mapping, Sequence

from gaia.answer.v1 import answer_pb2
from gaia.command.v1 import query_pb2

from gaia_grpc.state.answers.queries import visible_room
from gaia_grpc.state.answers.record import Question
from gaia_grpc.state.answers.store import AnswerStore
from gaia_grpc.state.base.commands import SCIENCE_LEVEL
from gaia_grpc.state.base.context import CommandHandler, Context, QueryHandler
from gaia_grpc.state.base.snapshot import Part
from gaia_grpc.state.joining.holds import HoldTable
from gaia_grpc.state.schools.classrooms import ClassroomTable


class StudentWork:
    """Has no records of its own."""

    commands: Mapping[str, CommandHandler] = {}
    parts: Sequence[Part] = ()

    def __init__(
        self, context: Context, classrooms: ClassroomTable, store: AnswerStore, holds: HoldTable
    ) -> None:
        self._context = context
        self._classrooms = classrooms
        self._store = store
        self._holds = holds
        self.queries: Mapping[str, QueryHandler] = {"get_work": self.get}

    def settings_changed(self) -> None:
        """No state here depends on settings."""

    def get(self, body: answer_pb2.GetWorkRequest, now_ms: int) -> query_pb2.QueryResult:
        """Returns the picture of now; the service does the waiting."""
        classroom_id, student_id, first = body.classroom_id, body.student_id, 0
        if body.hold_key:
            first = self._holds.held(classroom_id, student_id, body.hold_key, now_ms).first_answer
        sets = visible_room(self._context, self._store, classroom_id).sets.values()
        opened = [each for each in sets if each.state == answer_pb2.SET_STATE_OPEN]
        work = answer_pb2.GetWorkResponse()
        if self._classrooms.names(classroom_id, "", ""):
            work.classroom_name = self._classrooms.visible(classroom_id).name
        for each in sorted(opened, key=lambda each: (each.open_ms, each.set_id), reverse=True):
            work.sets.add(
                set_id=each.set_id,
                title=each.title,
                decimal_comma=each.decimal_comma,
                questions=[self._shown(at, student_id, first) for at in self._store.of_set(each)],
            )
        work.version = f"{crc32(work.SerializeToString(deterministic=True)):08x}"
        return query_pb2.QueryResult(get_work=work)

    def _shown(self, question: Question, student_id: str, first: int) -> answer_pb2.WorkQuestion:
        """Answers below the number `first` may be those of a classmate who took this name."""
        answers, form = question.by_student.get(student_id, ()), question.form
        own = [each for each in answers if each.number >= first]
        most = self._context.settings.integer("answer.max_attempts")
        return answer_pb2.WorkQuestion(
            question_id=question.content.question_id,
            kind=form.kind,
            text=question.text,
            choices=form.choices,
            unit=form.number.unit,
            form=form.number.form,
            # Peers of two releases must give the same `version`.
            spelling_counts=question.content.spelling_counts
            and self._context.feature_level >= SCIENCE_LEVEL,
            answers=[
                answer_pb2.OwnAnswer(answer_key=each.answer_key, text=each.text, mark=each.mark())
                for each in own
            ],
            earlier_answers=len(answers) - len(own),
            # Their number would tell whether an earlier answer was right.
            attempts_left=question.attempts_left(student_id, most) * (len(own) == len(answers)),
        )
