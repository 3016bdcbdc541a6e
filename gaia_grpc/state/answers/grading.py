"""The tasks that ask workers for proposals.

`gaia.grade` is about one new answer. However it ends, the answer waits no longer. `gaia.regrade` is
about the open answers to a question, when there is something new to learn from or to catch up on.

A cluster in which no answer has a proposal has no grader: its teachers mark by hand. There a
`gaia.grade` is cancelled at its deadline, and no `gaia.regrade` is added to wait for ever.

A payload holds only an id, and the record that it names must name the task in turn. So nobody gets
a text by enqueueing a task with a guessed id.

In a cluster with a grader, a `gaia.grade` that no worker claims until its deadline becomes a dead
letter, which alerts the operators. One that produced no proposal adds a `gaia.regrade`. The
`fair_key` of both types stands for the classroom.
"""

from collections.abc import Sequence
from contextlib import suppress
from typing import Final

from gaia.command.v1 import command_pb2

from gaia_grpc.state.answers.record import (
    OPEN,
    Answer,
    Question,
    Verdict,
    answer_id_of,
    answer_number_of,
)
from gaia_grpc.state.answers.store import AnswerStore
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.base.refusal import Refused
from gaia_grpc.state.schools.classrooms import ClassroomTable
from gaia_grpc.state.tasks.record import CANCELLED, CLAIMED, Task
from gaia_grpc.state.tasks.table import TaskTable

GRADE: Final = "gaia.grade"
REGRADE: Final = "gaia.regrade"
DEFAULT_DEADLINE_MS: Final = 120_000
DEFAULT_ACCOUNT: Final = "default"
"""The account of classrooms that belong to no school."""
QUESTION_PREFIX: Final = b"q-"
REVISION_US: Final = 10


class Grading:
    """Adds and cancels these tasks, and follows their ends."""

    def __init__(
        self, context: Context, store: AnswerStore, tasks: TaskTable, classrooms: ClassroomTable
    ) -> None:
        self._context = context
        self._store = store
        self._tasks = tasks
        self._classrooms = classrooms
        tasks.on_finished(self._finished)
        tasks.expect_workers(self._has_grader)

    def _has_grader(self) -> bool:
        return self._store.proposals > 0

    # --- adding

    def grade(self, question: Question, number: int, deadline_ms: int) -> str:
        """Adds the task of an answer; returns its id. Raises `Refused` if the queue is full."""
        payload = answer_id_of(number).encode()
        return self._add(question, GRADE, payload, deadline_ms or DEFAULT_DEADLINE_MS)

    def regrade(self, question: Question) -> None:
        """Lets a grader, if there is one, look at the open answers again."""
        if self._has_grader():
            self._add_regrade(question)

    def revise(self, question: Question, doubted: Sequence[Verdict]) -> list[Answer]:
        """Takes back the proposals with these verdicts, and asks for new ones.

        Returns the answers that had one. A worker that is at it now may have read the old question.
        """
        answers = self._store.of_question(question)
        task_ids = [*question.regrade_ids, *[each.task_id for each in answers if each.waiting]]
        tokens = [task.claim_token for task in map(self._tasks.find, task_ids) if task is not None]
        self._store.set_stale_token(question, max([question.stale_token, *tokens]))
        revised = [each for each in answers if each.proposal and each.proposal.verdict in doubted]
        for answer in revised:
            with self._store.changing(answer):
                answer.proposal, answer.proposal_ms, answer.proposal_counts = None, 0, False
        self._context.work.spent_us += len(answers) * REVISION_US
        if revised:
            self._add_regrade(question)
        return revised

    def _add_regrade(self, question: Question) -> None:
        """Adds a task for the open answers, unless one waits.

        One that runs has read the teacher's marks already, so it does not count.
        """
        if not question.needs_grader:
            return
        if not question.counts[OPEN] or not all(map(self._is_claimed, question.regrade_ids)):
            return
        with suppress(Refused):  # the queue is full, and the teacher can do without
            task_id = self._add(question, REGRADE, b"%s%d" % (QUESTION_PREFIX, question.number), 0)
            self._store.set_regrades(question, (*question.regrade_ids, task_id))

    def _add(self, question: Question, task_type: str, payload: bytes, deadline_ms: int) -> str:
        spec = command_pb2.TaskSpec(
            task_type=task_type,
            payload=payload,
            deadline_ms=deadline_ms,
            fair_key=self._fair_key(question.classroom_id),
            account=self._classrooms.school_of(question.classroom_id) or DEFAULT_ACCOUNT,
        )
        return self._tasks.add_own(spec).task_id

    def _fair_key(self, classroom_id: str) -> str:
        """Workers and readers see a task's key, and in a secure cluster they know no classroom."""
        if not self._context.secure:
            return classroom_id
        oldest = next(iter(self._store.room(classroom_id).questions.values()))
        return f"class-{oldest.number}"

    # --- reading

    def answers_of(self, task: Task) -> list[Answer]:
        """Returns the answers for which a task may bring proposals now, oldest first."""
        if (answer := self._answer_of(task)) is not None:
            return [] if answer.verdict else [answer]
        question = self._question_of(task)
        answers = [] if question is None else self._store.of_question(question)
        return [each for each in answers if each.may_be_regraded]

    def _answer_of(self, task: Task) -> Answer | None:
        answer = self._store.answers.get(answer_number_of(task.payload[:32].decode("latin-1")))
        return answer if answer is not None and answer.task_id == task.task_id else None

    def _question_of(self, task: Task) -> Question | None:
        digits = task.payload[len(QUESTION_PREFIX) : 32]
        question = self._store.questions.get(int(digits)) if digits.isdigit() else None
        return question if question is not None and task.task_id in question.regrade_ids else None

    def _is_claimed(self, task_id: str) -> bool:
        task = self._tasks.find(task_id)
        return task is not None and task.state == CLAIMED

    # --- ending

    def follow_teacher(self, answers: Sequence[Answer]) -> None:
        """Follows a teacher's marks. A running task goes on, so that its usage is reported."""
        needless = [each.task_id for each in answers if each.waiting and each.teacher_mark]
        needless = [each for each in needless if not self._is_claimed(each)]
        self._cancel(needless, "the teacher has marked the answer")
        for question in dict.fromkeys([each.question for each in answers]):
            self.regrade(question)

    def cancel(self, removed: Sequence[Answer], emptied: Sequence[Question]) -> None:
        """Cancels the tasks of removed answers, and of the questions that they leave empty."""
        task_ids = [each.task_id for each in removed if each.waiting]
        task_ids += [task_id for question in emptied for task_id in question.regrade_ids]
        # Claimed ones come last, or their workers would get the others in between.
        self._cancel(sorted(task_ids, key=self._is_claimed), "the answer was deleted")

    def _cancel(self, task_ids: Sequence[str], reason: str) -> None:
        for task_id in task_ids:
            if (task := self._tasks.find(task_id)) is not None:
                self._tasks.cancel_own(task, reason)

    def _finished(self, task: Task) -> None:
        if (answer := self._answer_of(task)) is not None:
            with self._store.changing(answer):
                answer.waiting = False
            if answer.standing == OPEN and answer.proposal is None and task.state != CANCELLED:
                self._add_regrade(answer.question)
        elif (question := self._question_of(task)) is not None:
            others = tuple([each for each in question.regrade_ids if each != task.task_id])
            self._store.set_regrades(question, others)
            if 0 < task.claim_token <= question.stale_token and task.state != CANCELLED:
                self._add_regrade(question)
