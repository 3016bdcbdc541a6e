"""One question and one answer in memory, and their messages."""

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from gaia.answer.v1 import answer_pb2
from gaia.command.v1 import answer_record_pb2

from gaia_grpc.state.base.text import is_digits

type Verdict = answer_pb2.Verdict.ValueType
NO_VERDICT: Final = answer_pb2.VERDICT_UNSPECIFIED
CORRECT: Final = answer_pb2.VERDICT_CORRECT
WRONG: Final = answer_pb2.VERDICT_WRONG
type Outcome = answer_pb2.Outcome.ValueType
OUTCOMES: Final = {CORRECT: answer_pb2.OUTCOME_CORRECT, WRONG: answer_pb2.OUTCOME_WRONG}

CHOICE: Final = answer_pb2.QUESTION_KIND_CHOICE
NUMBER: Final = answer_pb2.QUESTION_KIND_NUMBER
FREE: Final = answer_pb2.QUESTION_KIND_FREE
NO_FORM: Final = answer_record_pb2.QuestionForm()
"""That of a question outside of a set."""

WAITING: Final = "waiting"
OPEN: Final = "open"
AUTOMATIC: Final = "automatic"
BY_TEACHER: Final = "by_teacher"
RECEIVED: Final = "received"
STANDINGS: Final = (WAITING, OPEN, AUTOMATIC, BY_TEACHER, RECEIVED)
"""Each answer has one. They are fields of `AnswerCounts`."""
STATES: Final = {
    WAITING: answer_pb2.ANSWER_STATE_WAITING,
    OPEN: answer_pb2.ANSWER_STATE_OPEN,
    AUTOMATIC: answer_pb2.ANSWER_STATE_MARKED,
    BY_TEACHER: answer_pb2.ANSWER_STATE_MARKED,
    RECEIVED: answer_pb2.ANSWER_STATE_RECEIVED,
}

RECORD_BYTES: Final = 1_250
"""About what a record and its indexes take in memory, beside its texts."""
ID_PREFIX: Final = "w-"
ID_DIGITS: Final = 12


def answer_id_of(number: int) -> str:
    return f"{ID_PREFIX}{number:0{ID_DIGITS}d}"


def answer_number_of(answer_id: str) -> int:
    """Returns the number in the id of an answer, or 0 if it is no such id."""
    digits = answer_id[len(ID_PREFIX) :]
    if not (is_digits(digits) and len(digits) <= 20):
        return 0
    return int(digits) if answer_id_of(int(digits)) == answer_id else 0


class Proposal(NamedTuple):
    """A worker's mark; the fields are those of the message."""

    verdict: Verdict
    sure: bool
    hint: str
    chance_micro: int | None
    points: tuple[bool, ...]
    marker: answer_pb2.Marker.ValueType
    grader: str

    @classmethod
    def of(cls, sent: answer_pb2.Proposal) -> Proposal:
        chance = sent.chance_micro if sent.HasField("chance_micro") else None
        points = tuple(sent.points)
        return cls(sent.verdict, sent.sure, sent.hint, chance, points, sent.marker, sent.grader)

    @property
    def is_guess(self) -> bool:
        """Whether the embedded grader had too little ground for it, so that nobody is shown it."""
        has_grounds = self.sure or self.chance_micro is not None
        return self.marker == answer_pb2.MARKER_EMBEDDED and not has_grounds

    def message(self) -> answer_pb2.Proposal:
        return answer_pb2.Proposal(**self._asdict())


class TeacherMark(NamedTuple):
    """See `TeacherMarkRecord`."""

    number: int
    verdict: Verdict
    hint: str
    teacher_id: str
    mark_ms: int


class Tally(NamedTuple):
    """Some of a student's tries at one question; see `QuestionResult`."""

    tries: int = 0
    outcome: Outcome = answer_pb2.OUTCOME_UNSPECIFIED

    def followed_by(self, answers: Iterable[Answer], *, keeps_unmarked: bool = True) -> Tally:
        """Adds later tries. A right try counts, else one without a mark, else the last one."""
        tries, outcome = self
        for answer in answers:
            tries += 1
            if keeps_unmarked and outcome == answer_pb2.OUTCOME_UNMARKED:
                if answer.outcome == answer_pb2.OUTCOME_CORRECT:
                    outcome = answer.outcome
            elif outcome != answer_pb2.OUTCOME_CORRECT:
                outcome = answer.outcome
        return Tally(tries, outcome)


NO_TRIES: Final = Tally()


@dataclass(slots=True, eq=False)
class Question:
    """A question. The last three fields follow from its answers."""

    number: int
    content: answer_record_pb2.PutQuestion
    """It is replaced, never changed."""
    update_ms: int
    regrade_ids: tuple[str, ...] = ()
    stale_token: int = 0
    form: answer_record_pb2.QuestionForm = field(default_factory=lambda: NO_FORM)
    """It is replaced, never changed."""
    numbers: list[int] = field(default_factory=list)
    """Numbers of its answers, ascending."""
    by_student: dict[str, list[Answer]] = field(default_factory=dict)
    counts: Counter[str] = field(default_factory=Counter)

    @property
    def classroom_id(self) -> str:
        return self.content.classroom_id

    @property
    def text(self) -> str:
        return self.content.text

    @property
    def size_bytes(self) -> int:
        return RECORD_BYTES + self.content.ByteSize() + self.form.ByteSize()

    @property
    def needs_grader(self) -> bool:
        return self.form.kind not in (CHOICE, NUMBER, FREE)

    def asks_other(
        self, content: answer_record_pb2.PutQuestion, form: answer_record_pb2.QuestionForm
    ) -> bool:
        """Returns whether its answers would not be answers to the revised question."""
        old = self.text, self.form.kind, sorted(self.form.choices)
        return old != (content.text, form.kind, sorted(form.choices))

    def attempts_left(self, student_id: str, most: int, deleted: Tally) -> int:
        """In a set a right answer leaves none. `deleted` has the tries that are stored no more."""
        tries, outcome = deleted.followed_by(self.by_student.get(student_id, ()))
        if self.form.set_id and outcome == answer_pb2.OUTCOME_CORRECT:
            return 0
        return max((1 if self.form.kind in (CHOICE, FREE) else most) - tries, 0)

    def takes(self, app_name: str) -> bool:
        """Returns whether an app may hand in answers."""
        return self.content.app_name in ("", app_name)

    def puts_in_doubt(self, revised: answer_record_pb2.PutQuestion) -> tuple[Verdict, ...]:
        """Returns the verdicts of workers that a new content would put in doubt."""
        old, new = self.content, revised
        is_lost = [each not in new.references for each in old.references]
        if any(is_lost) or old.rubric != new.rubric or old.spelling_counts != new.spelling_counts:
            return (CORRECT, WRONG)
        return (WRONG,) if any(each not in old.references for each in new.references) else ()

    def message(self, counts: Counter[str]) -> answer_pb2.Question:
        fields = (*self.content.ListFields(), *self.form.ListFields())
        content = {each.name: value for each, value in fields}
        return answer_pb2.Question(
            **content, update_ms=self.update_ms, counts=answer_pb2.AnswerCounts(**counts)
        )

    def encode(self) -> bytes:
        return answer_record_pb2.QuestionRecord(
            number=self.number,
            content=self.content.SerializeToString(deterministic=True),
            update_ms=self.update_ms,
            regrade_ids=self.regrade_ids,
            stale_token=self.stale_token,
            form=self.form if self.form.set_id else None,
        ).SerializeToString(deterministic=True)


@dataclass(slots=True, eq=False)
class Answer:
    """An answer; see `AnswerRecord`. Change it only within `AnswerStore.changing`."""

    number: int
    question: Question
    student_id: str
    app_name: str
    answer_key: str
    text: str
    submit_ms: int
    task_id: str
    waiting: bool = True
    recorded: bool = False
    proposal: Proposal | None = None
    proposal_ms: int = 0
    proposal_counts: bool = False
    teacher_mark: TeacherMark | None = None
    metric: Verdict = NO_VERDICT
    evictable_bytes: int = 0
    """Its size while it is in `Room.evictable`. It is in no snapshot."""

    @property
    def answer_id(self) -> str:
        return answer_id_of(self.number)

    @property
    def standing(self) -> str:
        if self.teacher_mark is not None:
            return BY_TEACHER
        if self.proposal_counts:
            return AUTOMATIC
        if self.waiting:
            return WAITING
        return RECEIVED if self.question.form.kind == FREE else OPEN

    @property
    def verdict(self) -> Verdict:
        """The verdict that counts, if any."""
        mark = self.teacher_mark or (self.proposal if self.proposal_counts else None)
        return NO_VERDICT if mark is None else mark.verdict

    @property
    def outcome(self) -> Outcome:
        if self.question.form.kind == FREE:
            return answer_pb2.OUTCOME_RECEIVED
        return OUTCOMES.get(self.verdict, answer_pb2.OUTCOME_UNMARKED)

    @property
    def is_graded(self) -> bool:
        """Whether it has the proposal of a worker."""
        return self.proposal is not None and self.proposal.marker != answer_pb2.MARKER_EXACT

    @property
    def may_be_regraded(self) -> bool:
        """Whether it is open, and has no proposal of a language model."""
        by_model = self.proposal is not None and self.proposal.marker == answer_pb2.MARKER_MODEL
        return self.standing == OPEN and not by_model

    @property
    def counted_as(self) -> tuple[str, ...]:
        """The fields of `AnswerCounts` that count it."""
        names = (self.standing, "right") if self.verdict == CORRECT else (self.standing,)
        if self.teacher_mark is None or self.proposal is None or self.proposal.is_guess:
            return names
        if not self.is_graded:
            return names
        agreed = self.teacher_mark.verdict == self.proposal.verdict
        return (*names, "compared", "agreed") if agreed else (*names, "compared")

    @property
    def size_bytes(self) -> int:
        hints = [mark.hint for mark in (self.proposal, self.teacher_mark) if mark is not None]
        return RECORD_BYTES + len("".join([self.text, *hints]).encode())

    def mark(self) -> answer_pb2.Mark:
        """Returns what the student may see: nothing of a proposal that does not count."""
        verdict, proposal, teachers = self.verdict, self.proposal, self.teacher_mark
        mark = answer_pb2.Mark(state=STATES[self.standing], verdict=verdict)
        if teachers is not None:
            mark.marker, mark.mark_ms = answer_pb2.MARKER_TEACHER, teachers.mark_ms
            mark.hint = teachers.hint
        elif proposal is not None and self.proposal_counts:
            mark.marker, mark.mark_ms = proposal.marker, self.proposal_ms
        if verdict == WRONG and not mark.hint:
            proposed = proposal.hint if proposal is not None and proposal.verdict == WRONG else ""
            mark.hint = proposed or self.question.content.hint
        return mark

    def message(self) -> answer_pb2.Answer:
        return answer_pb2.Answer(
            answer_id=self.answer_id,
            classroom_id=self.question.classroom_id,
            question_id=self.question.content.question_id,
            student_id=self.student_id,
            app_name=self.app_name,
            text=self.text,
            submit_ms=self.submit_ms,
            mark=self.mark(),
            proposal=self.proposal.message() if self.proposal else None,
            proposal_ms=self.proposal_ms,
            teacher_id=self.teacher_mark.teacher_id if self.teacher_mark else "",
            task_id=self.task_id,
        )

    def encode(self) -> bytes:
        teachers = self.teacher_mark
        return answer_record_pb2.AnswerRecord(
            number=self.number,
            question=self.question.number,
            student_id=self.student_id,
            app_name=self.app_name,
            answer_key=self.answer_key,
            text=self.text,
            submit_ms=self.submit_ms,
            task_id=self.task_id,
            waiting=self.waiting,
            recorded=self.recorded,
            proposal=self.proposal.message() if self.proposal else None,
            proposal_ms=self.proposal_ms,
            proposal_counts=self.proposal_counts,
            teacher_mark=teachers and answer_record_pb2.TeacherMarkRecord(**teachers._asdict()),
            metric=self.metric,
        ).SerializeToString(deterministic=True)

    @classmethod
    def of(cls, stored: answer_record_pb2.AnswerRecord, question: Question) -> Answer:
        teachers = TeacherMark(*[getattr(stored.teacher_mark, at) for at in TeacherMark._fields])
        return cls(
            stored.number,
            question,
            stored.student_id,
            stored.app_name,
            stored.answer_key,
            stored.text,
            stored.submit_ms,
            stored.task_id,
            stored.waiting,
            stored.recorded,
            Proposal.of(stored.proposal) if stored.HasField("proposal") else None,
            stored.proposal_ms,
            stored.proposal_counts,
            teachers if stored.HasField("teacher_mark") else None,
            stored.metric,
        )
