"""What teachers, apps and workers read of questions and answers."""

from binascii import crc32
from bisect import bisect_right
from collections.abc import Mapping
from typing import Final

from gaia.answer.v1 import answer_pb2
from gaia.command.v1 import query_pb2

from gaia_grpc.state.answers.grading import Grading
from gaia_grpc.state.answers.record import STATES, Question, answer_id_of, answer_number_of
from gaia_grpc.state.answers.store import AnswerStore, Room
from gaia_grpc.state.base import page_tokens, refusal
from gaia_grpc.state.base.commands import LMS_LEVEL
from gaia_grpc.state.base.context import Context, QueryHandler
from gaia_grpc.state.tasks.table import TaskTable

MOST_SEARCHED: Final = 5_000
"""Answers that one read looks at: about 5 ms."""
MOST_CHANGED_QUESTIONS: Final = 10
MOST_CHANGED_ANSWERS: Final = 100
"""In one message of a watch. A question may have 180 KB, and an answer 10 KB."""
MOST_REGRADED: Final = 200
MOST_EXAMPLES: Final = 60


def visible_room(context: Context, store: AnswerStore, classroom_id: str) -> Room:
    """Returns the records of a classroom. For another teacher or school it does not exist."""
    if not context.sees(classroom_id):
        raise refusal.not_found("classroom", classroom_id)
    return store.room(classroom_id)


def no_question(context: Context, classroom_id: str, question_id: str) -> refusal.Refused:
    """Names the classroom too, since it may be the wrong one of the two ids."""
    text = t"no question {question_id!r}"
    if context.feature_level >= LMS_LEVEL:
        text += t" in the classroom {classroom_id!r}"
    return refusal.refused(refusal.NOT_FOUND, "NOT_FOUND", text, details={"question": question_id})


def with_counts(context: Context, question: Question) -> answer_pb2.Question:
    """Counts only the answers that the caller can read, and so can mark."""
    counts, sight = question.counts.copy(), context.sight
    for student_id, answers in question.by_student.items() if sight is not None else ():
        if sight is not None and not sight.sees(question.classroom_id, student_id):
            counts.subtract([name for answer in answers for name in answer.counted_as])
    return question.message(counts)


def _is_watched(
    watch: answer_pb2.WatchAnswersRequest, found: answer_pb2.QuestionSet | None
) -> bool:
    """Returns whether a watch of sets has the questions and answers of this one."""
    if found is None:
        return False
    is_open = found.state == answer_pb2.SET_STATE_OPEN
    return found.set_id == watch.set_id or (watch.open_sets and is_open)


class AnswerQueries:
    """Answers the queries."""

    def __init__(
        self, context: Context, store: AnswerStore, tasks: TaskTable, grading: Grading
    ) -> None:
        self._context = context
        self._store = store
        self._tasks = tasks
        self._grading = grading
        self.handlers: Mapping[str, QueryHandler] = {
            "list_questions": self.list_questions,
            "list_question_texts": self.list_texts,
            "list_answers": self.list_answers,
            "answer_changes": self.changes,
            "get_mark": self.get_mark,
            "get_grading_work": self.get_work,
        }

    def _room(self, classroom_id: str) -> Room:
        return visible_room(self._context, self._store, classroom_id)

    # --- for teachers

    def list_questions(
        self, body: answer_pb2.ListQuestionsRequest, now_ms: int
    ) -> query_pb2.QueryResult:
        """Returns one page, sorted by id."""
        del now_ms
        room = self._room(body.classroom_id)
        if body.set_id and body.set_id not in room.sets:
            raise refusal.not_found("set", body.set_id)
        questions = room.questions
        ids = room.sets[body.set_id].question_ids if body.set_id else questions
        size = page_tokens.page_size(body.page_size)
        after = page_tokens.decode(body, body.page_token)
        left = sorted([each for each in ids if each > after])
        page = answer_pb2.ListQuestionsResponse(
            questions=[with_counts(self._context, questions[each]) for each in left[:size]],
            next_page_token=page_tokens.encode(body, left[size - 1]) if len(left) > size else "",
        )
        return query_pb2.QueryResult(list_questions=page)

    def list_answers(
        self, body: answer_pb2.ListAnswersRequest, now_ms: int
    ) -> query_pb2.QueryResult:
        """Returns one page, oldest first. It may be short although more follow."""
        del now_ms
        room, sight = self._room(body.classroom_id), self._context.sight
        numbers = room.numbers
        if body.question_id:
            if body.question_id not in room.questions:
                raise no_question(self._context, body.classroom_id, body.question_id)
            numbers = room.questions[body.question_id].numbers
        size = page_tokens.page_size(body.page_size)
        first = bisect_right(numbers, answer_number_of(page_tokens.decode(body, body.page_token)))
        page = answer_pb2.ListAnswersResponse()
        for place in range(first, len(numbers)):
            if place - first == MOST_SEARCHED:
                page.next_page_token = page_tokens.encode(body, answer_id_of(numbers[place - 1]))
                break
            answer = self._store.answers[numbers[place]]
            if (
                body.student_id in ("", answer.student_id)
                and body.state in (0, STATES[answer.standing])
                and (sight is None or sight.sees(body.classroom_id, answer.student_id))
            ):
                # Only now, so that a token neither names a hidden answer nor tells of one.
                if len(page.answers) == size:
                    page.next_page_token = page_tokens.encode(body, page.answers[-1].answer_id)
                    break
                page.answers.append(answer.message())
        return query_pb2.QueryResult(list_answers=page)

    def changes(self, body: query_pb2.AnswerChangesQuery, now_ms: int) -> query_pb2.QueryResult:
        """Returns what a watch has not seen, if that is only new and changed answers."""
        del now_ms
        watch, room = body.watch, self._room(body.watch.classroom_id)
        result = query_pb2.QueryResult()
        found = result.answer_changes
        found.position = room.changes.newest
        changed = room.changes.after(body.after)
        if changed is None or not (room.questions or room.sets):  # an emptied room has no notes
            found.set_ids[:] = [key for key, each in room.sets.items() if _is_watched(watch, each)]
            return result
        found.changes.SetInParent()
        of_sets, answers = watch.set_id or watch.open_sets, found.changes.answers
        counted: list[Question] = []
        for number, position in changed:
            answer = self._store.answers[number]
            question = answer.question
            if of_sets and not _is_watched(watch, self._store.set_of(question)):
                continue
            if not self._context.sees(watch.classroom_id, answer.student_id):
                continue
            if len(counted) == MOST_CHANGED_QUESTIONS or len(answers) == MOST_CHANGED_ANSWERS:
                found.position, found.changes.more = position - 1, True
                break
            if question not in counted:
                counted.append(question)
                found.changes.questions.append(with_counts(self._context, question))
            if of_sets or question.content.question_id == watch.question_id:
                answers.append(answer.message())
        return result

    # --- for apps

    def list_texts(
        self, body: answer_pb2.ListQuestionTextsRequest, now_ms: int
    ) -> query_pb2.QueryResult:
        """Returns one page of questions, newest first, without what gives their answers away."""
        del now_ms
        questions = self._room(body.classroom_id).questions.values()
        size = page_tokens.page_size(body.page_size)
        before = page_tokens.decode(body, body.page_token)
        left = [
            each
            for each in reversed(questions)
            if (not before or f"{each.number:020d}" < before)
            and not each.form.set_id
            and (not body.app_name or each.takes(body.app_name))
        ]
        texts = answer_pb2.ListQuestionTextsResponse()
        for each in left[:size]:
            texts.questions.add(question_id=each.content.question_id, text=each.text)
        if len(left) > size:
            texts.next_page_token = page_tokens.encode(body, f"{left[size - 1].number:020d}")
        return query_pb2.QueryResult(list_question_texts=texts)

    def get_mark(self, body: answer_pb2.GetMarkRequest, now_ms: int) -> query_pb2.QueryResult:
        """Returns the marks as they are now; the service does the waiting."""
        del now_ms
        by_key = self._room(body.classroom_id).by_key
        keys = (body.answer_key, *body.more_keys)
        answer, *others = [by_key.get((body.student_id, body.app_name, key)) for key in keys]
        if answer is None:
            raise refusal.not_found("answer", body.answer_key)
        more = [answer_pb2.Mark() if each is None else each.mark() for each in others]
        found = answer_pb2.GetMarkResponse(mark=answer.mark(), more_marks=more)
        found.version = f"{crc32(found.SerializeToString(deterministic=True)):08x}"
        return query_pb2.QueryResult(get_mark=found, audited_student_ids=[body.student_id])

    # --- for workers

    def get_work(
        self, body: answer_pb2.GetGradingWorkRequest, now_ms: int
    ) -> query_pb2.QueryResult:
        """Returns what a claimed task asks for; nothing if its answers need no proposal now."""
        del now_ms
        task = self._tasks.claimed(body.task_id, body.claim_token, body.session_id)
        answers = self._grading.answers_of(task)[-MOST_REGRADED:]
        if not answers:
            return query_pb2.QueryResult(get_grading_work=answer_pb2.GetGradingWorkResponse())
        question = answers[0].question
        marked = [
            (each.teacher_mark, each.text, each.student_id)
            for each in self._store.of_question(question)
            if each.teacher_mark is not None
        ]
        work = answer_pb2.GetGradingWorkResponse(
            question=question.text,
            references=question.content.references,
            rubric=question.content.rubric,
            hint=question.content.hint,
            spelling_counts=question.content.spelling_counts,
            has_budget=self._tasks.has_budget(task),
        )
        for answer in answers:
            work.answers.add(answer_id=answer.answer_id, text=answer.text)
        writers = {each.student_id for each in answers}
        for mark, text, student_id in sorted(marked)[-MOST_EXAMPLES:]:
            work.examples.add(text=text, verdict=mark.verdict)
            writers.add(student_id)
        return query_pb2.QueryResult(get_grading_work=work, audited_student_ids=sorted(writers))
