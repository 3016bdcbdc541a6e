"""The results of students in sets: what deleted answers have left, plus the stored answers."""

from collections.abc import Iterator, Sequence
from typing import Final

from gaia.answer.v1 import answer_pb2
from gaia.answer.v1.answer_pb2 import QuestionSet, Result, Score
from gaia.command.v1 import answer_record_pb2, command_pb2, query_pb2

from gaia_grpc.state.answers.assigning import Assigning
from gaia_grpc.state.answers.queries import visible_room
from gaia_grpc.state.answers.record import FREE, Question, Tally
from gaia_grpc.state.answers.results import CELL_BYTES, NUMBER_BYTES, ROW_BYTES
from gaia_grpc.state.answers.table import AnswerTable
from gaia_grpc.state.base import page_tokens, refusal
from gaia_grpc.state.base.context import Context

CELL_US: Final = 4


def is_whole(record: QuestionSet) -> bool:
    """Returns whether no answer to a set was deleted without leaving a result."""
    return record.keeps_results or not record.answers_expired


class Scores:
    """Has no records of its own."""

    def __init__(self, context: Context, answers: AnswerTable, assigning: Assigning) -> None:
        self._context = context
        self._answers = answers
        self._store = answers.store
        self._results = answers.results
        self._assigning = assigning

    def has_tries(self, record: QuestionSet, student_id: str) -> bool:
        stored = self._store.in_sets(record.classroom_id, student_id).counts
        return record.set_id in stored or student_id in self._results.students(record.set_id)

    def result(self, record: QuestionSet, student_id: str, *, only_deleted: bool = False) -> Result:
        found = Result(
            classroom_id=record.classroom_id,
            set_id=record.set_id,
            student_id=student_id,
            reopened=self._assigning.is_reopened(record, student_id),
        )
        questions, outcomes, never_marked = self._store.of_set(record), [], 0
        for question in questions:
            stored = () if only_deleted else question.by_student.get(student_id, ())
            tries, outcome = self._results.tally(question, student_id).followed_by(stored)
            if tries:
                outcomes.append(outcome)
                if outcome == answer_pb2.OUTCOME_UNMARKED:
                    never_marked += all(each.outcome != outcome for each in stored)
                question_id = question.content.question_id
                found.questions.add(question_id=question_id, tries=tries, outcome=outcome)
        if outcomes and not only_deleted and is_whole(record):
            found.score.CopyFrom(_score_of(questions, outcomes))
            found.score.never_marked = never_marked
        return found

    def of_student(self, student_id: str, listed_in: Sequence[str]) -> Iterator[QuestionSet]:
        """Yields the sets in sight that have a result of a student. Her rosters are `listed_in`."""
        for classroom_id in sorted({*self._store.rooms_with(student_id), *listed_in}):
            if self._context.sees(classroom_id, student_id):
                sets = self._store.room(classroom_id).sets.values()
                yield from (each for each in sets if self._is_listed(each, student_id))

    def _is_listed(self, record: QuestionSet, student_id: str) -> bool:
        return self.has_tries(record, student_id) or self._assigning.is_reopened(record, student_id)

    # --- ListResults

    def list_page(self, body: answer_pb2.ListResultsRequest, now_ms: int) -> query_pb2.QueryResult:
        """Returns one page, by set and student."""
        del now_ms
        size = page_tokens.page_size(body.page_size)
        page = answer_pb2.ListResultsResponse()
        for record, student_id in self._selected(body):
            if len(page.results) == size:
                last = page.results[-1]
                page.next_page_token = page_tokens.encode(body, f"{last.set_id}\n{last.student_id}")
                break
            page.results.append(self.result(record, student_id, only_deleted=body.only_deleted))
            if body.only_scores:
                page.results[-1].ClearField("questions")
        return query_pb2.QueryResult(list_results=page)

    def _selected(self, body: answer_pb2.ListResultsRequest) -> Iterator[tuple[QuestionSet, str]]:
        sets = visible_room(self._context, self._store, body.classroom_id).sets
        if body.set_id and body.set_id not in sets:
            raise refusal.not_found("set", body.set_id)
        last_set, _, last_student = page_tokens.decode(body, body.page_token).partition("\n")
        for set_id in [body.set_id] if body.set_id else sorted(sets):
            if set_id < last_set:
                continue
            record = sets[set_id]
            students = {*self._results.students(set_id), *self._assigning.students(record)}
            if not body.only_deleted and set_id in self._store.room(body.classroom_id).by_set:
                students.update(*[each.by_student for each in self._store.of_set(record)])
            for student_id in sorted(students & {body.student_id} if body.student_id else students):
                is_new = set_id > last_set or student_id > last_student
                if is_new and self._context.sees(body.classroom_id, student_id):
                    yield record, student_id

    # --- ImportResults

    def take_over(
        self, record: QuestionSet, body: answer_record_pb2.ImportResults
    ) -> command_pb2.CommandResult:
        """Stores results as those of deleted answers; counts them."""
        context, store, source = self._context, self._store, body.source
        questions = {each.content.question_id: each for each in store.of_set(record)}
        if any(at.question_id not in questions for each in body.results for at in each.questions):
            raise refusal.invalid("results", "a result names a question that the set lacks")
        new = [
            each
            for each in body.results
            if each.questions and not self.has_tries(record, each.student_id)
        ]
        self._answers.check_room(
            len(new) * (ROW_BYTES + NUMBER_BYTES + CELL_BYTES * len(questions))
        )
        # They expire when they would have, but are kept no longer than this cluster's own.
        last_ms = context.now_ms
        if source.results_expire_ms:
            handed_in_ms = source.results_expire_ms - self._answers.expiry.result_retention_ms
            last_ms = max(min(last_ms, handed_in_ms), 1)
        for each in new:
            tallies = [
                (questions[at.question_id], Tally(at.tries, at.outcome)) for at in each.questions
            ]
            self._results.put(each.student_id, tallies, store.take_number(), last_ms)
            context.work.spent_us += len(tallies) * CELL_US
        has_deleted = bool(new) or source.answers_expired or record.answers_expired
        store.annotate_set(
            record,
            open_ms=record.open_ms or min(source.open_ms, context.now_ms),
            answers_expired=has_deleted,
            keeps_results=has_deleted and is_whole(source) and is_whole(record),
            results_expired=record.results_expired or source.results_expired,
        )
        self._answers.expiry.make_room()
        audited = context.audited(each.student_id for each in new)
        return command_pb2.CommandResult(changed_count=len(new), audited_student_ids=audited)


def _score_of(questions: Sequence[Question], outcomes: Sequence[int]) -> Score:
    return Score(
        right=outcomes.count(answer_pb2.OUTCOME_CORRECT),
        out_of=sum([each.form.kind != FREE for each in questions]),
        unmarked=outcomes.count(answer_pb2.OUTCOME_UNMARKED),
    )
