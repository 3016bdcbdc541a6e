"""T1: predicts after 3 answers to a skill who will spin the wheels (ASSISTments 2009-10).

A student masters a skill with 3 right answers in a row, and spins the wheels with 10 answers
without mastery. Students still undecided after K answers are predicted from the features of the
window that ends with the K-th answer. The test is 10-fold, grouped by student.
"""

from array import array
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

import numpy as np
from sklearn.linear_model import LogisticRegression
from sklearn.model_selection import GroupKFold
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import StandardScaler

from gaia_grpc.state.detector.features import WINDOW_MS, read
from gaia_grpc.state.windows.packing import MICRO
from gaia_grpc.state.windows.student_window import StudentWindow
from tools.evaluation.data import ASSISTMENTS, count, rows
from tools.evaluation.scores import Score, score

MASTERY = 3
SPINNING = 10
FOLDS = 10
SHORTEST_MS, LONGEST_MS = 1_000, 60_000
"""The log has no times: answers are as far apart as the response took, within these bounds."""
RIDGE = 10
Answer = Mapping[str, str]


class Result(NamedTuple):
    """The result after K answers."""

    answers: int
    students: int
    base_rate: float
    model: Score
    rule: Score
    claimed: float
    """Mean confidence of the simple rule when it fires."""
    right: float
    """Share of these cases in which it is right."""
    labels: np.ndarray
    scores: np.ndarray


def sequences(folder: Path) -> dict[tuple[str, str], list[Answer]]:
    """The answers of each student to each skill, in order."""
    found: dict[tuple[str, str], list[Answer]] = {}
    for row in sorted(rows(folder / ASSISTMENTS), key=lambda row: count(row["order_id"])):
        found.setdefault((row["user_id"], row["skill_id"]), []).append(row)
    return found


def outcome(answers: Sequence[Answer]) -> int | None:
    """1 for wheel-spinning, 0 for mastery, None if the log ends before either."""
    in_a_row = 0
    for place, answer in enumerate(answers):
        if place == SPINNING:
            return 1
        in_a_row = in_a_row + 1 if count(answer["correct"]) else 0
        if in_a_row == MASTERY:
            return 0
    return 1 if len(answers) >= SPINNING else None


def undecided(answers: Sequence[Answer], after: int) -> bool:
    """Whether the outcome is still open after this many answers."""
    return len(answers) > after and outcome([*answers[:after]]) is None


def features(answers: Sequence[Answer]) -> list[float]:
    """The detector's features at the last answer, and four figures that only this log has."""
    window = StudentWindow()
    at_ms = WINDOW_MS
    slow = bottom = 0.0
    for answer in answers:
        taken_ms = min(max(count(answer["ms_first_response"]), SHORTEST_MS), LONGEST_MS)
        at_ms += taken_ms
        slow += np.log(taken_ms)
        bottom += count(answer["bottom_hint"])
        events = [("response_time", float(taken_ms))]
        if count(answer["correct"]):
            events.append(("correct", 1.0))
        else:
            hints = count(answer["hint_count"])
            events += [("error", 1.0)] * max(1 - hints, count(answer["attempt_count"]) - 1, 0)
            events += [("hint", 1.0)] * hints
        for kind, value in events:
            window.add(kind, [at_ms], array("q", [round(value * MICRO)]), 0)
    values = [0.0 if value is None else value for value in read(window, at_ms).values]
    right = sum(count(answer["correct"]) for answer in answers)
    return [
        *values,
        slow / len(answers),
        bottom,
        float(right),
        float(count(answers[-1]["correct"])),
    ]


def rule(answers: Sequence[Answer]) -> float:
    """Confidence of a simple rule with fixed thresholds on the errors so far."""
    wrong = sum(not count(answer["correct"]) for answer in answers)
    return 0.95 if wrong >= 5 else 0.85 if wrong >= 3 else 0.0


def evaluate(folder: Path, after: int) -> Result:
    """Judges the predictions after K answers."""
    inputs, labels, students, rules = [], [], [], []
    for (student, _), answers in sequences(folder).items():
        label = outcome(answers)
        if label is None or not undecided(answers, after):
            continue
        inputs.append(features(answers[:after]))
        labels.append(label)
        students.append(student)
        rules.append(rule(answers[:after]))
    x, y = np.array(inputs), np.array(labels, dtype=float)
    groups, claims = np.array(students), np.array(rules)
    scores = np.zeros(len(y))
    for train, test in GroupKFold(FOLDS).split(x, y, groups):
        model = make_pipeline(StandardScaler(), LogisticRegression(alpha=RIDGE, max_iter=1_000))
        scores[test] = model.fit(x[train], y[train]).predict_proba(x[test])[:, 1]
    fires = claims > 0
    return Result(
        after,
        len(y),
        float(y.mean()),
        score(groups, y, scores),
        score(groups, y, claims),
        float(claims[fires].mean()) if fires.any() else float("nan"),
        float(y[fires].mean()) if fires.any() else float("nan"),
        y,
        scores,
    )
