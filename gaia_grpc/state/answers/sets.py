"""The commands and queries of sets. A set names its questions; table.py changes those."""

from collections.abc import Callable, Mapping, Sequence
from typing import Final

from gaia.answer.v1 import answer_pb2
from gaia.command.v1 import answer_record_pb2, command_pb2, query_pb2
from gaia.command.v1.answer_record_pb2 import PutQuestion, QuestionForm

from gaia_grpc.common.question_limits import MAX_OPEN_SETS
from gaia_grpc.state.answers import kinds
from gaia_grpc.state.answers.leading import Leading
from gaia_grpc.state.answers.queries import visible_room, with_counts
from gaia_grpc.state.answers.record import RECORD_BYTES, Answer, Question
from gaia_grpc.state.answers.scores import Scores
from gaia_grpc.state.answers.table import AnswerTable, full
from gaia_grpc.state.base import page_tokens, refusal
from gaia_grpc.state.base.commands import NEW_START_LEVEL
from gaia_grpc.state.base.context import CommandHandler, Context, QueryHandler
from gaia_grpc.state.base.refusal import Refused, refused
from gaia_grpc.state.base.snapshot import Part

MAX_SETS: Final = 200
MAX_SET_QUESTIONS: Final = 2_000
"""Questions in all sets of one classroom."""
QUESTION_US: Final = 60
OPEN: Final = answer_pb2.SET_STATE_OPEN


class SetTable:
    """Its records are in the store of the answers."""

    parts: Sequence[Part] = ()

    def __init__(self, context: Context, answers: AnswerTable) -> None:
        self._context = context
        self._answers = answers
        self._store = answers.store
        self.leading = Leading(context, answers.store)
        self.on_classwork: Callable[[str], None] = lambda _: None
        """Gets the classroom of each set that opens without a due time."""
        self.scores = Scores(context, answers, answers.assigning)
        self.commands: Mapping[str, CommandHandler] = {
            "put_set": self.put,
            "lead_set": self.lead,
            "assign_set": self.assign,
            "import_results": self.import_results,
            "delete_set": self.delete,
            "remove_answers": self.remove_answers,
        }
        self.queries: Mapping[str, QueryHandler] = {
            "get_set": self.get,
            "list_sets": self.list_page,
            "list_results": self.scores.list_page,
        }

    def settings_changed(self) -> None:
        """No state here depends on settings."""

    def _sets(self, classroom_id: str) -> Mapping[str, answer_pb2.QuestionSet]:
        return visible_room(self._context, self._store, classroom_id).sets

    def _existing(self, classroom_id: str, set_id: str) -> answer_pb2.QuestionSet:
        found = self._sets(classroom_id).get(set_id)
        if found is None:
            raise refusal.not_found("set", set_id)
        return found

    # --- commands

    def put(self, body: answer_record_pb2.PutSet) -> command_pb2.CommandResult:
        """Creates or replaces a set with its questions."""
        store, now_ms = self._store, self._context.now_ms
        known = answer_pb2.QuestionSet(classroom_id=body.classroom_id)
        if body.set_id:
            known = self._existing(body.classroom_id, body.set_id)
            if known.version != body.version:
                text = "the set has changed since it was read"
                raise refused(refusal.FAILED_PRECONDITION, "SET_CHANGED", text, field="version")
        self._check_limits(body, known)
        set_id = body.set_id or store.next_set_id
        left = {each.content.question_id: each for each in store.of_set(known)}
        planned = [
            (left.pop(given.question_id, None), *kinds.parts_of(given, body.classroom_id, set_id))
            for given in body.questions
        ]
        self._answers.check_removal(body.classroom_id, list(left.values()))
        growth = -sum([each.size_bytes for each in store.of_set(known)])
        for place, (question, content, form) in enumerate(planned, 1):
            self._check_question(place, question, content, form, body.decimal_comma)
            content.question_id = question.content.question_id if question else ""
            growth += RECORD_BYTES + content.ByteSize() + form.ByteSize()
        if growth > 0 or not body.set_id:
            self._answers.check_room(growth + (0 if body.set_id else RECORD_BYTES))

        record = answer_pb2.QuestionSet(
            classroom_id=body.classroom_id,
            set_id=set_id,
            title=body.title,
            state=body.state or answer_pb2.SET_STATE_DRAFT,
            version=self._context.calendar.next_number(known.version),
            decimal_comma=body.decimal_comma,
            update_ms=now_ms,
            open_ms=now_ms if body.state == OPEN and known.state != OPEN else known.open_ms,
            answers_expired=known.answers_expired,
            paused=known.paused,
            paced_question_id=known.paced_question_id,
            revealed_question_ids=known.revealed_question_ids,
            lead_end_ms=known.lead_end_ms,
            keeps_results=known.keeps_results,
            results_expired=known.results_expired,
            due_ms=known.due_ms,
            shows_right_answers=known.shows_right_answers,
        )
        concerned = self._answers.remove_questions(body.classroom_id, list(left.values()))
        for question, content, form in planned:
            content.question_id = content.question_id or store.new_question_id(body.classroom_id)
            record.question_ids.append(content.question_id)
            is_same = question and (question.content, question.form) == (content, form)
            if not is_same or known.decimal_comma != body.decimal_comma:
                concerned += self._answers.replace_question(content, form, body.decimal_comma)
        store.put_set(record)
        if body.state == OPEN and known.state != OPEN:
            self.on_classwork(body.classroom_id)
        self._answers.expiry.make_room()
        self._context.work.spent_us += len(planned) * QUESTION_US
        result = self._result(concerned)
        result.question_set.CopyFrom(record)
        return result

    def _check_limits(self, body: answer_record_pb2.PutSet, known: answer_pb2.QuestionSet) -> None:
        others = [each for each in self._sets(body.classroom_id).values() if each is not known]
        if len(others) >= MAX_SETS:
            raise full(f"a classroom may have {MAX_SETS} sets: delete some", "TOO_MANY_SETS")
        if (
            sum([len(each.question_ids) for each in others]) + len(body.questions)
            > MAX_SET_QUESTIONS
        ):
            text = f"the sets of a classroom may have {MAX_SET_QUESTIONS:,} questions: delete some"
            raise full(text, "TOO_MANY_QUESTIONS")
        if body.state == OPEN:
            self._check_opening(known, len(body.questions))

    def _check_opening(self, known: answer_pb2.QuestionSet, size: int) -> None:
        others = [each for each in self._sets(known.classroom_id).values() if each is not known]
        if sum([each.state == OPEN for each in others]) >= MAX_OPEN_SETS:
            text = f"a classroom may have {MAX_OPEN_SETS} open sets: close one"
            raise full(text, "TOO_MANY_OPEN_SETS")
        if not size:
            text = "an open set needs a question"
            raise refused(refusal.INVALID_ARGUMENT, "SET_EMPTY", text, field="questions")

    def _check_question(
        self,
        place: int,
        known: Question | None,
        content: PutQuestion,
        form: QuestionForm,
        decimal_comma: bool,
    ) -> None:
        """Raises `Refused` with the question's place, so that a page can point at it."""
        try:
            kinds.judge_of(content, form, decimal_comma, self._context.feature_level)
            if known and known.asks_other(content, form) and self._answers.has_answers(known):
                text = "it has answers, so its text, kind and choices can't change"
                raise refused(refusal.FAILED_PRECONDITION, "QUESTION_HAS_ANSWERS", text)
        except Refused as error:
            cause = self._context.refusal_of(error)
            raise refused(
                cause.kind,
                cause.reason,
                f"question {place}: {cause.message}",
                field=f"questions[{place - 1}].{cause.field}".removesuffix("."),
                details={"question": str(place), "part": cause.field},
            ) from None

    def lead(self, body: answer_record_pb2.LeadSet) -> command_pb2.CommandResult:
        known = self._existing(body.classroom_id, body.set_id)
        return command_pb2.CommandResult(question_set=self.leading.lead(known, body))

    def assign(self, body: answer_record_pb2.AssignSet) -> command_pb2.CommandResult:
        known = self._existing(body.classroom_id, body.set_id)
        if body.due_ms:
            self._check_opening(known, len(known.question_ids))
        named = filter(None, [body.reopen_student_id, body.close_student_id])
        return command_pb2.CommandResult(
            question_set=self._answers.assigning.assign(known, body),
            audited_student_ids=self._context.audited(named),
        )

    def import_results(self, body: answer_record_pb2.ImportResults) -> command_pb2.CommandResult:
        return self.scores.take_over(self._existing(body.classroom_id, body.set_id), body)

    def delete(self, body: answer_record_pb2.DeleteSet) -> command_pb2.CommandResult:
        """Removes a set; counts its answers. Their metrics stay."""
        record = self._existing(body.classroom_id, body.set_id)
        questions = self._store.of_set(record)
        self._answers.check_removal(body.classroom_id, questions)
        answers = self._answers.remove_questions(body.classroom_id, questions)
        self._store.remove_set(record)
        result = self._result(answers)
        sees = self._context.sees
        result.changed_count = sum([sees(body.classroom_id, each.student_id) for each in answers])
        return result

    def remove_answers(self, body: answer_record_pb2.RemoveAnswers) -> command_pb2.CommandResult:
        """Lets a student start again; counts the answers."""
        record = self._existing(body.classroom_id, body.set_id)
        questions = self._store.of_set(record)
        answers = [answer for at in questions for answer in at.by_student.get(body.student_id, ())]
        if self._context.sees(body.classroom_id, body.student_id):
            had_result = self._answers.results.remove(body.set_id, body.student_id)
            if had_result or answers:
                self._context.note_deletion()
            if had_result and self._context.feature_level >= NEW_START_LEVEL:
                # A watch of the whole class has no results, and no count of a question changes.
                self._store.annotate_set(record, update_ms=self._context.now_ms)
        else:
            answers = []
        self._answers.take_back(body.classroom_id, answers)
        return command_pb2.CommandResult(changed_count=len(answers))

    def _result(self, concerned: Sequence[Answer]) -> command_pb2.CommandResult:
        student_ids = self._context.audited(each.student_id for each in concerned)
        return command_pb2.CommandResult(audited_student_ids=student_ids)

    # --- queries

    def _as_read(self, record: answer_pb2.QuestionSet) -> answer_pb2.QuestionSet:
        """Adds the fields that are not stored."""
        found, students = (
            self._answers.expiry.dates(record),
            self._answers.assigning.students(record),
        )
        found.reopened_count = sum([self._context.sees(record.classroom_id, at) for at in students])
        found.MergeFrom(record)
        return found

    def get(self, body: answer_pb2.GetSetRequest, now_ms: int) -> query_pb2.QueryResult:
        del now_ms
        record = self._existing(body.classroom_id, body.set_id)
        questions = [with_counts(self._context, each) for each in self._store.of_set(record)]
        found = answer_pb2.GetSetResponse(set=self._as_read(record), questions=questions)
        return query_pb2.QueryResult(get_set=found)

    def list_page(self, body: answer_pb2.ListSetsRequest, now_ms: int) -> query_pb2.QueryResult:
        """Returns one page, oldest first."""
        del now_ms
        size = page_tokens.page_size(body.page_size)
        after = page_tokens.decode(body, body.page_token)
        left = [each for each in self._sets(body.classroom_id).values() if each.set_id > after]
        page = answer_pb2.ListSetsResponse(sets=map(self._as_read, left[:size]))
        if len(left) > size:
            page.next_page_token = page_tokens.encode(body, left[size - 1].set_id)
        return query_pb2.QueryResult(list_sets=page)
