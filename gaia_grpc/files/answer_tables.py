"""The answers to a set as rows of a table: by student, or by try."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from gaia.answer.v1 import answer_pb2

from gaia_grpc.files.lesson_tables import Cells
from gaia_grpc.files.spreadsheets import Verbatim

STUDENT_COLUMNS: Final = ("name", "student_id", "class", "score", "out_of", "to_mark")
TRY_COLUMNS: Final = ("name", "student_id", "number", "question", "try", "answer", "mark")
HEADING_CHARACTERS: Final = 60
_VERDICTS: Final = {answer_pb2.VERDICT_CORRECT: "correct", answer_pb2.VERDICT_WRONG: "wrong"}
_OUTCOMES: Final = {
    answer_pb2.OUTCOME_CORRECT: "correct",
    answer_pb2.OUTCOME_WRONG: "wrong",
    answer_pb2.OUTCOME_UNMARKED: "never_marked",
    answer_pb2.OUTCOME_RECEIVED: "received",
}
_POINTS: Final = {"correct": 1, "wrong": 0}
_DECIMAL: Final = re.compile(r"(-?(?:0|[1-9][0-9]{0,5}))(?:[.,]([0-9]{1,5}))?")
"""A spreadsheet shows these without rounding."""


def outcome_of(answer: answer_pb2.Answer) -> str:
    """Returns correct, wrong, received or open."""
    if answer.mark.state == answer_pb2.ANSWER_STATE_RECEIVED:
        return "received"
    return _VERDICTS.get(answer.mark.verdict, "open")


def counted_try(tries: Sequence[answer_pb2.Answer]) -> answer_pb2.Answer:
    """Returns the right try, or else the last without a mark, or else the last."""
    right = [each for each in tries if outcome_of(each) == "correct"]
    unmarked = [each for each in tries if outcome_of(each) == "open"]
    return right[0] if right else (unmarked or tries)[-1]


def outcome_with_deleted(
    deleted: answer_pb2.QuestionResult | None, tries: Sequence[answer_pb2.Answer]
) -> str:
    """Returns the outcome of a student's deleted and later tries; nothing if she has none."""
    earlier = "" if deleted is None else _OUTCOMES[deleted.outcome]
    later = outcome_of(counted_try(tries)) if tries else earlier
    is_kept = earlier == "correct" or (earlier, later) == ("never_marked", "wrong")
    return earlier if is_kept else later


@dataclass(frozen=True, slots=True)
class AnswerTables:
    """Each table is its headings, and rows that are made as they are read."""

    found: answer_pb2.GetSetResponse
    students: Mapping[str, str | None]
    """Their names by id, in the order of the rows."""
    tries: Mapping[tuple[str, str], Sequence[answer_pb2.Answer]]
    """By student and question, oldest first."""
    words: Mapping[str, str]
    """The reader's words for headings and outcomes."""
    deleted: Mapping[tuple[str, str], answer_pb2.QuestionResult] = field(default_factory=dict)
    """By student and question, the earlier tries whose texts were deleted."""

    def by_student(self, class_title: str) -> tuple[list[str], Iterator[Cells]]:
        """A row for each student, and a last one with each question's share of right answers."""
        headings = list(map(self._word, STUDENT_COLUMNS))
        for number, question in enumerate(self.found.questions, 1):
            text = " ".join(question.text.split())
            more = "…" * (len(text) > HEADING_CHARACTERS)
            headings.append(f"{number}) {text[:HEADING_CHARACTERS]}{more}")
        return headings, self._student_rows(class_title)

    def by_try(self, decimal_sign: str) -> tuple[list[str], Iterator[Cells]]:
        """A row for each try, and for each question without one.

        With a `decimal_sign`, plain numbers are numbers to the spreadsheet, and no texts.
        """
        return list(map(self._word, TRY_COLUMNS)), self._try_rows(decimal_sign)

    def _word(self, key: str) -> str:
        return self.words.get(key, key)

    @property
    def _has_lost_answers(self) -> bool:
        return self.found.set.answers_expired and not self.found.set.keeps_results

    def _missing(self, student_id: str) -> str | None:
        """Returns the cell of a question without a try. It is empty if the student had none."""
        keys = [(student_id, each) for each in self.found.set.question_ids]
        has_begun = any(key in self.tries or key in self.deleted for key in keys)
        is_unknown = self._has_lost_answers or (self.found.set.results_expired and not has_begun)
        return self._word("deleted") if is_unknown else None

    def _student_rows(self, class_title: str) -> Iterator[Cells]:
        questions = self.found.questions
        most = sum(each.kind != answer_pb2.QUESTION_KIND_FREE for each in questions)
        # Without the deleted answers, a score would be too low.
        has_totals = most > 0 and not self._has_lost_answers
        counts: Counter[tuple[int, str]] = Counter()
        for student_id, name in self.students.items():
            keys = [(student_id, each.question_id) for each in questions]
            outcomes = [
                outcome_with_deleted(self.deleted.get(at), self.tries.get(at, ())) for at in keys
            ]
            counts.update(enumerate(outcomes))
            totals: Cells = None, None, None
            if has_totals and any(outcomes):
                totals = outcomes.count("correct"), most, outcomes.count("open")
            missing = self._missing(student_id)
            marks = [_POINTS.get(at, self._word(at)) if at else missing for at in outcomes]
            yield name, student_id, class_title, *totals, *marks
        if has_totals:
            places = range(len(questions))
            shares = [_percent(counts[at, "correct"], counts[at, "wrong"]) for at in places]
            yield self._word("percent_right"), *[None] * len(STUDENT_COLUMNS[1:]), *shares

    def _try_rows(self, decimal_sign: str) -> Iterator[Cells]:
        for student_id, name in self.students.items():
            missing = self._missing(student_id)
            for number, question in enumerate(self.found.questions, 1):
                start = name, student_id, number, question.text
                key = student_id, question.question_id
                tries, earlier = self.tries.get(key, ()), self.deleted.get(key)
                if earlier is not None:
                    outcome = self._word(_OUTCOMES[earlier.outcome])
                    yield *start, earlier.tries, self._word("text_deleted"), outcome
                for place, each in enumerate(tries, 1 + (earlier.tries if earlier else 0)):
                    text = _answer_cell(question, each.text, decimal_sign)
                    yield *start, place, text, self._word(outcome_of(each))
                if not tries and earlier is None:
                    yield *start, None, None, missing


def _percent(right: int, wrong: int) -> int | None:
    """Rounds a half up, as the page does."""
    marked = right + wrong
    return (200 * right + marked) // (2 * marked) if marked else None


def _answer_cell(question: answer_pb2.Question, text: str, decimal_sign: str) -> str:
    """A single sign in a number is its decimal sign, or the hand-in was refused as unclear."""
    is_number = question.kind == answer_pb2.QUESTION_KIND_NUMBER
    if decimal_sign and is_number and (parts := _DECIMAL.fullmatch(text.strip())):
        return Verbatim(decimal_sign.join(filter(None, parts.groups())))
    return text
