"""Turns research logs into the metrics that an app would send, and into steps for the labels."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from gaia_grpc.classroom.recordings import RecordedMetric, RecordingFormat, read_recording
from tools.evaluation.data import COGNITIVE_TUTOR, STEP_TABLES, count, rows, time_ms

TUTOR = "tutor"
BEGIN_MS = 1_000_000_000
"""The tables count from each student's first step."""


class Step(NamedTuple):
    """One step of a problem."""

    begin_ms: int
    trouble: int
    """Errors and hints."""
    first_try: int


@dataclass(frozen=True, slots=True)
class Log:
    """The log of one student."""

    metrics: Sequence[RecordedMetric]
    steps: Sequence[Step]


App = Mapping[str, Log]
"""The students of one app, by name."""


def read_apps(folder: Path) -> dict[str, App]:
    """The logs that show the next 5 minutes, by app."""
    found = {TUTOR: read_tutor(folder)}
    for name in STEP_TABLES:
        found[name.partition(".")[0]] = read_steps(folder / name)
    return found


def read_tutor(folder: Path) -> App:
    """The students of the Cognitive Tutor."""
    path = folder / COGNITIVE_TUTOR
    recording = read_recording(path, RecordingFormat.COGNITIVE_TUTOR)
    steps: dict[str, list[Step]] = {name: [] for name in recording.students}
    for row in rows(path):
        begin_ms = time_ms(row["First Transaction Time"])
        if begin_ms is not None and row["Anon Student Id"] in steps:
            trouble = count(row["Incorrects"]) + count(row["Hints"])
            first_try = count(row["Correct First Attempt"])
            steps[row["Anon Student Id"]].append(Step(begin_ms, trouble, first_try))
    metrics: dict[str, list[RecordedMetric]] = {name: [] for name in recording.students}
    for metric in recording.metrics:
        metrics[metric.student_id].append(metric._replace(app_name=TUTOR))
    return {name: Log(metrics[name], sorted(steps[name])) for name in recording.students}


def read_steps(path: Path) -> App:
    """The students of a table with one row for each step, and times in seconds.

    Errors and hints are spread evenly from the first answer to the end of the step.
    """
    app = path.name.partition(".")[0]
    metrics: dict[str, list[RecordedMetric]] = {}
    steps: dict[str, list[Step]] = {}
    for row in rows(path):
        name = row["student"]
        own = metrics.setdefault(name, [])
        answer_ms = round(float(row["answer_s"]) * 1_000)
        first_ms = BEGIN_MS + round(float(row["begin_s"]) * 1_000) + answer_ms
        end_ms = max(first_ms, BEGIN_MS + round(float(row["end_s"]) * 1_000))
        wrong, hints = count(row["wrong"]), count(row["hints"])
        for place in range(wrong + hints):
            kind = "error" if place < wrong else "hint"
            at_ms = first_ms + (end_ms - first_ms) * place // (wrong + hints + 1)
            own.append(RecordedMetric(at_ms, name, app, kind, 1.0))
        if count(row["right"]):
            own.append(RecordedMetric(end_ms, name, app, "correct", 1.0))
        own.append(RecordedMetric(first_ms, name, app, "response_time", float(answer_ms)))
        for kind, column in (("keypress", "keys"), ("backspace", "backspaces")):
            if count(row.get(column, "")):
                own.append(RecordedMetric(first_ms, name, app, kind, float(row[column])))
        trouble = wrong + hints
        steps.setdefault(name, []).append(Step(first_ms, trouble, int(not trouble)))
    return {
        name: Log(sorted(own, key=lambda metric: metric.at_ms), sorted(steps[name]))
        for name, own in metrics.items()
    }
