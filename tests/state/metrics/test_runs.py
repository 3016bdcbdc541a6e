"""Consecutive batches of one device are stored together, with the results that each has alone."""

import random

import pytest
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.state.base.commands import FEATURE_LEVEL, RUNS_LEVEL
from gaia_grpc.state.metrics import runs
from gaia_grpc.state.metrics.writer import WindowWriter
from tests.state.access.school import APP, with_class
from tests.state.metrics.lessons import ROOM, Lesson
from tests.state.snapshots import restored, whole_snapshot
from tests.support.quick_run import few

TYPES = ["keypress", "keypress", "click", "wpm", "scroll"]
"""The detector reads none of them. It sees a run once, so its records may differ."""
SETTINGS = [
    ("metrics.window", ["10s", "40s", "5m"]),
    ("metrics.dedup_sequences", ["4", "1024"]),
    ("metrics.max_per_window", ["100", "100000"]),
]


@pytest.fixture
def writes(monkeypatch):
    """The number of metrics in each write to a window."""
    counts, store = [], WindowWriter._store

    def counting(self, timeline, target, content, *rest, **named):
        counts.append(content.count)
        return store(self, timeline, target, content, *rest, **named)

    monkeypatch.setattr(WindowWriter, "_store", counting)
    return counts


def _call(school, draw, sequences):
    student = draw.choice(["ana", "ana", "ben", "cem"])
    fields = {"student": student, "classroom_id": draw.choice([ROOM, ROOM, "", "room-2"])}
    sequences[student] = sequences.get(student, 0) + draw.choice([0] * 8 + [-2, 3])
    batches = []
    for _ in range(draw.randint(1, 6)):
        sequences[student] = max(sequences[student] + 1, 1)
        oldest_ms = draw.choice([3_000] * 20 + [30_000, 400_000])
        ages_ms = [draw.randint(0, oldest_ms) for _ in range(draw.randint(1, 8))]
        # Metrics of one time are kept in no particular order, so they must have the same value.
        times_ms = [school.now_ms - age_ms for age_ms in ages_ms]
        samples = [(draw.choice(TYPES), 1 if at % 3 else 7.5, at) for at in times_ms]
        other = draw.choice([{}] * 30 + [{"app": "math", "source_id": f"{student}-reading"}])
        batches.append(school.batch(samples, sequence=sequences[student], **fields, **other))
        if draw.random() < 0.03:
            batches[-1].omissions.add(metric_type="click", count=3, event_time_ms=school.now_ms)
    return batches


def _disturb(school, draw, number):
    choice = draw.randrange(6)
    if choice == 0:
        name, values = draw.choice(SETTINGS)
        school.do(update_settings={"changes": [{"name": name, "value": draw.choice(values)}]})
    elif choice == 1:
        students = draw.sample(["ana", "ben", "cem"], 2)
        room = draw.choice([ROOM, "room-2"])
        school.do(put_classroom={"classroom_id": room, "student_ids": students})
    elif choice == 2:
        rooms = draw.choice([[ROOM], [ROOM, "room-2"]])
        school.do(put_principal={"principal_id": "tablets", "role": APP, "classroom_ids": rooms})
    elif choice == 3:
        lifetime_ms = draw.choice([0, 60_000])
        school.issue("tablets", f"token-{number}", lifetime_ms=lifetime_ms, retire_others_ms=1)
        school.credentials["tablets"] = school.credentials[f"token-{number}"]
    elif choice == 4:
        school.do(delete_student_data={"student_id": draw.choice(["ana", "ben"])})
    else:
        school.machine = restored(whole_snapshot(school.machine))


def _lesson(seed):
    """Returns each result, and a snapshot after every tenth step."""
    draw, school, sequences, seen, sent = random.Random(seed), with_class(), {}, [], []
    for number in range(150):
        school.advance(draw.choice([0, 1_000, 3_000, 3_000, 20_000]))
        if draw.random() < 0.15:
            _disturb(school, draw, number)
        if not sent or draw.random() < 0.9:
            sent = [*_call(school, draw, sequences), *_call(school, draw, sequences)]
        with school.caller("tablets"):
            seen += school.send(*sent)
        if number % 10 == 9:
            seen.append(whole_snapshot(school.machine))
    return seen


@pytest.mark.slow
@pytest.mark.parametrize("seed", few(range(8), 2))
def test_results_and_snapshots_equal_those_of_single_batches(seed, writes, monkeypatch):
    together, with_runs = _lesson(seed), len(writes)
    monkeypatch.setattr(runs, "MAX_RUN_BATCHES", 1)
    assert _lesson(seed) == together
    assert len(writes) - with_runs > with_runs + 10
    results = [each for each in together if isinstance(each, metrics_pb2.BatchResult)]
    assert len({each.status for each in results}) == 3


@pytest.mark.parametrize(("level", "expected"), [(FEATURE_LEVEL, [5]), (RUNS_LEVEL - 1, [1] * 5)])
def test_errors_in_a_run_raise_their_alert(level, expected, writes):
    lesson = Lesson(level=level)
    lesson.publish([("keypress", 1, lesson.now_ms)])
    writes.clear()
    results = lesson.send(*[lesson.batch([("error", 1, lesson.now_ms - at)]) for at in range(5)])
    assert writes == expected
    assert [(each.sequence, each.accepted_count) for each in results] == [
        (sequence, 1) for sequence in range(2, 7)
    ]
    alone = Lesson(level=level)
    alone.errors(*[at / 1000 for at in range(5)])
    assert [(each.pattern, each.severity) for each in lesson.alerts()] == [
        (each.pattern, each.severity) for each in alone.alerts()
    ]
    assert lesson.alerts()


def test_a_malformed_batch_in_a_run_is_refused_alone():
    lesson = Lesson()
    lesson.publish([("click", 1, lesson.now_ms)])
    head = {"source_id": "ana-reading", "source_epoch": 1, "student_id": "ana"}
    batches = [
        {
            **head, "app_name": "reading", "sequence": 2 + at,
            "columns": [{"metric_type": "click", "time_offsets_ms": data, "values_micro": data}],
        }
        for at, data in enumerate([bytes(4), bytes(4), bytes(8)])
    ]  # fmt: skip
    results = lesson.do(publish_metrics={"batches": batches}).publish.results
    assert [each.reason for each in results] == ["INVALID_ARGUMENT", "INVALID_ARGUMENT", ""]


def test_a_batch_in_a_run_is_refused_alone_for_an_impossible_time():
    lesson = Lesson()
    lesson.publish([("click", 1, lesson.now_ms)])
    head = {"source_id": "ana-reading", "source_epoch": 1, "student_id": "ana"}
    batches = [
        {
            **head, "app_name": "reading", "sequence": 2 + at,
            "columns": [{"metric_type": name, "time_offsets_ms": data, "values_micro": bytes(8)}],
        }
        for at, (name, data) in enumerate([("click", bytes(8)), ("scroll", b"\x7f" * 8)])
    ]  # fmt: skip
    results = lesson.do(publish_metrics={"batches": batches}).publish.results
    assert [each.reason for each in results] == ["", "INVALID_ARGUMENT"]
