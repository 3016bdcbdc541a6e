"""A state machine with a question and a grader, for tests of written answers."""

from itertools import count

from gaia.answer.v1 import answer_pb2

from tests.state.access.school import School
from tests.state.metrics.lessons import ROOM

CORRECT, WRONG = answer_pb2.VERDICT_CORRECT, answer_pb2.VERDICT_WRONG
WAITING, OPEN = answer_pb2.ANSWER_STATE_WAITING, answer_pb2.ANSWER_STATE_OPEN
MARKED = answer_pb2.ANSWER_STATE_MARKED
EMBEDDED, MODEL = answer_pb2.MARKER_EMBEDDED, answer_pb2.MARKER_MODEL
GRADE, REGRADE = "gaia.grade", "gaia.regrade"
APP = "reading"
PATIENT = (("session.degraded_after", "23h"), ("session.failed_after", "2d"))


class Quiz(School):
    """It is open until `secure` is called."""

    def __init__(self, *settings, **level):
        super().__init__(*PATIENT, *settings, **level)
        self._keys = count()
        self.put()
        self.grader = self.register("grader", capacity=100)

    def question(self, question_id="q", **fields):
        body = {"text": "Why does ice float?", "references": ["less dense"], "hint": "density"}
        return {"classroom_id": ROOM, "question_id": question_id, **body, **fields}

    def put(self, question_id="q", **fields):
        return self.do(put_question=self.question(question_id, **fields)).changed_count

    def ids(self, student="ana", key="k0", **fields):
        ids = {"classroom_id": ROOM, "student_id": student, "app_name": APP, "answer_key": key}
        return ids | fields

    def hand_in(self, text="it is cold", student="ana", key=None, **fields):
        key = key or f"k{next(self._keys)}"
        return self.ids(student, key, **{"question_id": "q", "text": text, **fields})

    def submit(self, *args, **fields):
        return self.do(submit_answer=self.hand_in(*args, **fields)).hand_in.answer_id

    def marks(self, verdict, *ids, **fields):
        body = {"classroom_id": ROOM, "answer_ids": ids, "verdict": verdict, "undo": not verdict}
        return body | fields

    def mark(self, verdict, *ids, **fields):
        """Without a verdict it takes the marks back."""
        return self.do(mark_answers=self.marks(verdict, *ids, **fields)).changed_count

    def take(self, task_type=GRADE):
        [task] = self.claim(self.grader, task_types=[task_type])
        return task

    def work(self, task):
        return self.ask(get_grading_work=self.held(task)).get_grading_work

    def proposals(self, task, verdict, *ids, usage=None, **fields):
        proposal = {"verdict": verdict, "marker": EMBEDDED, **fields}
        marks = [{"answer_id": each, "proposal": proposal} for each in ids]
        return self.held(task, marks=marks, usage=usage)

    def report(self, *args, **fields):
        return self.do(report_marks=self.proposals(*args, **fields)).changed_count

    def graded(self, verdict, *args, sure=True, marker=EMBEDDED, **fields):
        """Hands in an answer, and lets the grader propose a mark."""
        answer_id = self.submit(*args, **fields)
        assert self.report(self.take(), verdict, answer_id, sure=sure, marker=marker) == 1
        return answer_id

    def answers(self, **fields):
        asked = {"classroom_id": ROOM, "page_size": 1_000, **fields}
        return list(self.ask(list_answers=asked).list_answers.answers)

    def answer(self, answer_id):
        [found] = [each for each in self.answers() if each.answer_id == answer_id]
        return found

    def seen(self, *args, **fields):
        """Returns the mark that a student sees."""
        return self.ask(get_mark=self.ids(*args, **fields)).get_mark.mark

    def counts(self):
        found = self.ask(list_questions={"classroom_id": ROOM}).list_questions.questions[0]
        return {field.name: value for field, value in found.counts.ListFields()}

    def pending(self, task_type):
        return len(self.ask(list_tasks={"task_type": task_type, "state": 1}).list_tasks.tasks)

    def standing(self):
        """Returns the patterns of the open alerts."""
        return [each.pattern for each in self.alerts() if not each.resolved_at_ms]
