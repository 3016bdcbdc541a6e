"""Made-up students, and small files in the formats of the research logs."""

import csv
import gzip
import random
from datetime import UTC, datetime

from gaia_grpc.classroom.recordings import RecordedMetric
from tools.evaluation import data

BEGIN_MS = 1_700_000_000_000
STUDENTS = 6
"""In each app of the logs."""


def lesson(student, seed, wrong, minutes=30):
    """A student who answers every 10 s or so."""
    draw = random.Random(seed)
    at_ms = BEGIN_MS + seed * 137
    found = []
    while at_ms < BEGIN_MS + minutes * 60_000:
        at_ms += draw.randint(3_000, 17_000)
        kind = "error" if draw.random() < wrong else "correct"
        found.append(RecordedMetric(at_ms, student, "math", kind, 1.0))
        if draw.random() < wrong / 2:
            found.append(RecordedMetric(at_ms, student, "math", "hint", 1.0))
    return found


def write_table(path, rows):
    rows = list(rows)
    with gzip.open(path, "wt", newline="") as file:
        table = csv.DictWriter(file, rows[0], delimiter="\t" if ".tsv" in path.name else ",")
        table.writeheader()
        table.writerows(rows)


def write_logs(folder, struggling=("tutor", "algebra")):
    """Writes all logs. In the named apps half of the students struggle; no others do."""
    draw = random.Random(1)
    steps = _steps(draw, "tutor", "tutor" in struggling)
    write_table(folder / data.COGNITIVE_TUTOR, map(_tutor_row, steps))
    for name in data.STEP_TABLES:
        app = name.partition(".")[0]
        write_table(folder / name, _steps(draw, app, app in struggling))
    write_table(folder / data.ASSISTMENTS, _skills(draw))
    write_table(folder / data.SWELL, _minutes(draw))
    write_table(folder / data.FREIHAUT, _trials(draw))


def _steps(draw, app, has_struggle):
    for student in range(STUDENTS):
        is_weak = has_struggle and student % 2
        for begin_s in range(0, 1_200 if has_struggle else 300, 30):
            wrong = draw.choice([1, 2, 3]) if is_weak else int(draw.random() < 0.05)
            yield {
                "student": f"{app}-{student}",
                "begin_s": begin_s,
                "answer_s": 5,
                "end_s": begin_s + 25,
                "wrong": wrong,
                "hints": int(wrong > 1),
                "right": 1,
            }


def _tutor_row(step):
    def time(seconds):
        return datetime.fromtimestamp(BEGIN_MS / 1_000 + seconds, UTC).strftime(data.TIME_FORMAT)

    return {
        "Anon Student Id": step["student"],
        "Step Start Time": time(step["begin_s"]),
        "First Transaction Time": time(step["begin_s"] + step["answer_s"]),
        "Step End Time": time(step["end_s"]),
        "Correct First Attempt": int(not step["wrong"]),
        "Incorrects": step["wrong"],
        "Hints": step["hints"],
        "Corrects": step["right"],
    }


def _skills(draw):
    """A third of 30 students never masters the skill, and takes hints from the start."""
    for student in range(30):
        spins = student % 3 == 0
        for place, mark in enumerate("0001001001" if spins else "0101011111"):
            yield {
                "order_id": student * 10 + place,
                "user_id": student,
                "skill_id": 1,
                "correct": mark,
                "ms_first_response": draw.randint(2_000, 30_000),
                "attempt_count": 2,
                "hint_count": 2 * spins,
                "bottom_hint": 0,
            }


def _minutes(draw):
    """What people feel has nothing to do with their typing."""
    for person in range(6):
        for minute in range(10):
            yield {
                "PP": person,
                "SnKeyStrokes": draw.randint(50, 150),
                "SnErrorKeys": draw.randint(0, 30),
                "Frustration": ("", 2, 8, 3, 1)[minute % 5],
            }


def _trials(draw):
    """The last person has too few trials to count."""
    for person, trials in enumerate([20] * 5 + [19]):
        for _ in range(trials):
            yield {
                "ID": person,
                "valence": draw.randint(0, 100),
                "arousal": draw.randint(0, 100),
                "tot_ev": draw.randint(20, 40),
                "corrected_key_events": draw.randint(0, 5),
            }
