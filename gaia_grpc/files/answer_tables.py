"""The answers to a set as rows of a table: by student, or by try."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from gaia.answer.v1 import answer_pb2

from gaia_grpc.files.lesson_tables import Cells
from gaia_grpc.files.spreadsheets import Verbatim

STUDENT_COLUMNS: Final = ("name", "student_id", "class", "score", "out_of", "to_mark")
TRY_COLUMNS: Final = ("name", "student_id", "number", "question", "try", "answer", "mark")
HEADING_CHARACTERS: Final = 60
_VERDICTS: Final = {answer_pb2.VERDICT_CORRECT: "correct", answer_pb2.VERDICT_WRONG: "wrong"}
_POINTS: Final = {"correct": 1, "wrong": 0}
_DECIMAL: Final = re.compile(r"(-?(?:0|[1-9][0-9]{0,5}))(?:[.,]([0-9]{1,5}))?")
"""A spreadsheet shows these without rounding."""


def outcome_of(answer: answer_pb2.Answer) -> str:
    """Returns correct, wrong, received or open."""
    if answer.mark.state == answer_pb2.ANSWER_STATE_RECEIVED:
        return "received"
    return _VERDICTS.get(answer.mark.verdict, "open")


def counted_try(tries: Sequence[answer_pb2.Answer]) -> answer_pb2.Answer:
    """Returns the right try, or else the last."""
    return next((each for each in tries if outcome_of(each) == "correct"), tries[-1])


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
    def _missing(self) -> str | None:
        return self._word("deleted") if self.found.set.answers_expired else None

    def _student_rows(self, class_title: str) -> Iterator[Cells]:
        questions = self.found.questions
        most = sum(each.kind != answer_pb2.QUESTION_KIND_FREE for each in questions)
        # Without the deleted answers, a score would be too low.
        has_totals = most > 0 and not self.found.set.answers_expired
        counts: Counter[tuple[int, str]] = Counter()
        for student_id, name in self.students.items():
            own = [self.tries.get((student_id, each.question_id)) for each in questions]
            outcomes = [outcome_of(counted_try(each)) if each else "" for each in own]
            counts.update(enumerate(outcomes))
            totals: Cells = None, None, None
            if has_totals and any(own):
                totals = outcomes.count("correct"), most, outcomes.count("open")
            marks = [_POINTS.get(at, self._word(at)) if at else self._missing for at in outcomes]
            yield name, student_id, class_title, *totals, *marks
        if has_totals:
            places = range(len(questions))
            shares = [_percent(counts[at, "correct"], counts[at, "wrong"]) for at in places]
            yield self._word("percent_right"), *[None] * len(STUDENT_COLUMNS[1:]), *shares

    def _try_rows(self, decimal_sign: str) -> Iterator[Cells]:
        for student_id, name in self.students.items():
            for number, question in enumerate(self.found.questions, 1):
                start = name, student_id, number, question.text
                tries = self.tries.get((student_id, question.question_id), ())
                for place, each in enumerate(tries, 1):
                    text = _answer_cell(question, each.text, decimal_sign)
                    yield *start, place, text, self._word(outcome_of(each))
                if not tries:
                    yield *start, None, None, self._missing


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
