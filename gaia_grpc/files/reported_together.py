"""Gives answers that were reported together times of their own.

Moodle and Storyline report all answers of a quiz at its end. That time says nothing about any one
minute, but the detector would see a burst in it. Only a quiz that went badly should raise an alert.
"""

from __future__ import annotations

import threading
from collections import OrderedDict
from collections.abc import Hashable
from dataclasses import dataclass, field
from typing import Final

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
KEPT_REPORTS: Final = 5_000


@dataclass(slots=True)
class _Report:
    first_ms: int
    last_ms: int
    steps: dict[int, int] = field(default_factory=dict)
    """By the hash of a question, so that no text stays."""
    wrong: int = 0
    told: int = 0

    def steps_of(self, question: int, is_wrong: bool) -> int:
        place = len(self.steps)
        if question not in self.steps and place < MOST_STEPS:
            self.wrong += is_wrong
            went_badly = self.wrong > max(FORGIVEN, (place + 1) / 2)
            tells = is_wrong and went_badly and self.told < TELLING
            self.told += tells
            self.steps[question] = 0 if tells else place
        return self.steps.get(question, MOST_STEPS)


class Reports:
    """The newest report of each student. It may come in many requests, and on several threads."""

    def __init__(self) -> None:
        self._reports: OrderedDict[int, _Report] = OrderedDict()
        self._lock = threading.Lock()

    def earlier_ms(self, student: Hashable, answer: Answer, time_ms: int) -> int:
        """Returns how long before its timestamp an answer counts: a step for each other question.

        A question keeps its place. So quick tries at one question stay a burst, and a repeated
        request gives the same times.
        """
        if not answer.question:
            return 0
        key, is_wrong = hash(student), answer.metrics[0][0] == "error"
        with self._lock:
            report = self._reports.pop(key, None)
            if (
                report is None
                or abs(time_ms - report.last_ms) >= GAP_MS
                or abs(time_ms - report.first_ms) >= LONGEST_REPORT_MS
            ):
                report = _Report(time_ms, time_ms)
            report.last_ms = time_ms
            self._reports[key] = report
            if len(self._reports) > KEPT_REPORTS:
                self._reports.popitem(last=False)
            return STEP_MS * report.steps_of(hash(answer.question), is_wrong)
