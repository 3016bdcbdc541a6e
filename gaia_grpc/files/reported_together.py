"""Gives answers that were reported together times of their own.

Moodle and Storyline report all answers of a quiz at its end. That time says nothing about any one
minute, but the detector would see a burst in it. Only a quiz that went badly should raise an alert.

Answers that are not correct are placed 35 s apart, going backwards from their timestamp. Correct
ones are spread among them, so that the board shows the share of the whole quiz. If more than five
answers and more than half of them are wrong, three wrong answers keep their timestamp.

The new times can move the recorded start of a lesson.
"""

import threading
from collections import OrderedDict
from collections.abc import Hashable, Sequence
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from gaia_grpc.files.xapi import Answer

GAP_MS: Final = 1_000
"""Nobody reads and answers another question in less."""
LONGEST_REPORT_MS: Final = 10_000
STEP_MS: Final = 35_000
"""So no minute has three answers, which the patterns of errors need by default."""
MOST_STEPS: Final = 90
FORGIVEN: Final = 5
"""After so many wrong answers, a few more keep their time if most are wrong, and raise an alert."""
TELLING: Final = 3
KEPT_QUESTIONS: Final = 200
KEPT_REPORTS: Final = 5_000


class Reported(NamedTuple):
    student: Hashable
    answer: Answer
    time_ms: int


@dataclass(slots=True, eq=False)
class _Report:
    first_ms: int
    last_ms: int
    steps: dict[int, int] = field(default_factory=dict)
    """By the hash of a question, so that no text stays."""
    taken: int = 0
    """Steps so far."""
    count: int = 0
    wrong: int = 0
    told: int = 0

    def add(self, answers: Sequence[Answer]) -> None:
        """Gives each new question its steps.

        Only an answer that is not right needs a step of its own, and each makes the lesson longer.
        The right ones are spread evenly among them, so that the detector sees the share of the
        whole quiz, not that of its hard end.
        """
        marks = {hash(each.question): each.metrics[0][0] for each in answers}
        new = [question for question in marks if question not in self.steps]
        right = [each for each in new if marks[each] == "correct"]
        others = [each for each in new if marks[each] != "correct"]
        wrong = [each for each in others if marks[each] == "error"]
        for kind in (others, right):
            for rank, question in enumerate(kind[: max(KEPT_QUESTIONS - len(self.steps), 0)]):
                self.steps[question] = min(self.taken + rank * len(others) // len(kind), MOST_STEPS)
        self.taken += len(others)
        self.count, self.wrong = self.count + len(new), self.wrong + len(wrong)
        if self.wrong > max(FORGIVEN, self.count / 2):
            for question in wrong[::-1][: TELLING - self.told]:
                self.steps[question], self.told = 0, self.told + 1


class Reports:
    """The newest report of each student. It may come in many requests, and on several threads."""

    def __init__(self) -> None:
        self._reports: OrderedDict[int, _Report] = OrderedDict()
        self._lock = threading.Lock()

    def earlier_ms(self, request: Sequence[Reported]) -> list[int]:
        """Returns how long before its timestamp each answer counts: a step for each later error.

        A question keeps its place. So quick tries at one question stay a burst, and a repeated
        request gives the same times.
        """
        found = [0] * len(request)
        quizzes: dict[_Report, list[int]] = {}
        with self._lock:
            for place, (student, answer, time_ms) in reversed(list(enumerate(request))):
                if answer.question:
                    quizzes.setdefault(self._report_of(hash(student), time_ms), []).append(place)
            for report, places in quizzes.items():
                report.add([request[place].answer for place in places])
                for place in places:
                    steps = report.steps.get(hash(request[place].answer.question), MOST_STEPS)
                    found[place] = STEP_MS * steps
        return found

    def _report_of(self, student: int, time_ms: int) -> _Report:
        report = self._reports.pop(student, None)
        if (
            report is None
            or abs(time_ms - report.last_ms) >= GAP_MS
            or abs(time_ms - report.first_ms) >= LONGEST_REPORT_MS
        ):
            report = _Report(time_ms, time_ms)
        report.last_ms = time_ms
        self._reports[student] = report
        if len(self._reports) > KEPT_REPORTS:
            self._reports.popitem(last=False)
        return report
