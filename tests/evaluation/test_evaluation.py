"""Judging and fitting: labels, weights, the school's own fit, and a replay like the offline run."""

import gzip
from pathlib import Path

import pytest

pytest.importorskip("sklearn", reason="run `make evaluation-tools`")
pytest.importorskip("matplotlib", reason="run `make evaluation-tools`")

import numpy as np

from gaia_grpc.classroom.recordings import RecordedMetric, Recording
from gaia_grpc.errors import ConfigError
from tests.evaluation.made_up import BEGIN_MS, lesson
from tools.evaluation import replayed
from tools.evaluation.fitting import RELEASED, fit_weights, model_of
from tools.evaluation.live_window import Judged, score_alarms, score_app
from tools.evaluation.logs import BEGIN_MS as TABLE_MS
from tools.evaluation.logs import Log, Step, read_steps
from tools.evaluation.points import Classroom, label_of
from tools.evaluation.school import fit_school
from tools.evaluation.scores import bootstrap
from tools.evaluation.wheel_spinning import outcome, undecided

pytestmark = pytest.mark.uncounted


def log_of(metrics: list[RecordedMetric]) -> Log:
    steps = [
        Step(
            metric.at_ms, int(metric.metric_type != "correct"), int(metric.metric_type == "correct")
        )
        for metric in metrics
    ]
    return Log(metrics, steps)


def test_a_label_says_how_the_next_5_minutes_go() -> None:
    good = [Step(1_000 * at, 0, 1) for at in range(1, 11)]
    bad = [Step(1_000 * at, 2, 1) for at in range(1, 11)]
    wrong = [Step(1_000 * at, 1, int(at <= 4)) for at in range(1, 11)]
    assert [label_of(each, 0, 10) for each in (good, bad, wrong)] == [0, 1, 1]
    assert label_of(good, 1_000, 10) is None
    assert label_of(good, 1_000, 9) == 0
    assert label_of([*good[:9], Step(300_001, 0, 1)], 0, 10) is None


def test_wheel_spinning_is_ten_answers_without_three_right_in_a_row() -> None:
    def answers(pattern: str) -> list[dict[str, str]]:
        return [{"correct": mark} for mark in pattern]

    assert outcome(answers("0111")) == 0
    assert outcome(answers("0110110110")) == 1
    assert outcome(answers("01101101101")) == 1
    assert outcome(answers("011011")) is None
    assert undecided(answers("01111"), 3)
    assert not undecided(answers("1110"), 3)


def test_weights_serve_several_apps_and_are_never_below_0() -> None:
    draw = np.random.default_rng(1)
    parts = []
    for start in (-3, 1):
        inputs = draw.normal(size=(2_000, 3))
        odds = start + inputs @ [1.5, -2, 0.5]
        parts.append((inputs, (draw.random(2_000) < 1 / (1 + np.exp(-odds))).astype(float)))
    weights = fit_weights(parts)
    assert weights == pytest.approx([1, 0, 0.3], abs=0.35)
    assert weights[1] == 0
    model = model_of(weights, parts)
    assert (model.weights[0].level, model.weights[1].now) == (weights[0], weights[1])


def test_a_table_of_steps_becomes_metrics(tmp_path: Path) -> None:
    path = tmp_path / "fractions.csv.gz"
    with gzip.open(path, "wt") as table:
        table.write("student,begin_s,answer_s,end_s,wrong,hints,right\n")
        table.write("ana,0.0,5.0,9.0,1,1,1\nana,20.0,3.0,23.0,0,0,1\n")
    log = read_steps(path)["ana"]
    found = [(each.at_ms - TABLE_MS, each.metric_type) for each in log.metrics]
    assert found == [
        (5_000, "error"),
        (5_000, "response_time"),
        (6_333, "hint"),
        (9_000, "correct"),
        (23_000, "correct"),
        (23_000, "response_time"),
    ]
    assert log.steps == [Step(TABLE_MS + 5_000, 2, 0), Step(TABLE_MS + 23_000, 0, 1)]


def school(students: int, minutes: int = 25) -> dict[str, Log]:
    """A third of the students struggle most of the time."""
    return {
        f"s{at}": log_of(lesson(f"s{at}", at, 0.75 if at % 3 == 0 else 0.15, minutes))
        for at in range(students)
    }


def test_an_app_is_scored_with_the_outcomes_that_the_service_sees() -> None:
    judged = Judged("math", Classroom("math").look_at(school(30)))
    found = score_app(judged)
    assert found.students == 30
    assert found.agreement > 0.9
    assert found.model.auc.value > 0.8
    assert found.known_brier < found.known_base
    alarms = score_alarms(judged)
    assert alarms.alerts > 0
    assert alarms.precision is not None
    assert alarms.precision.value > 2 * alarms.base_rate


@pytest.mark.long
def test_a_school_gets_its_own_weights_only_if_they_are_better() -> None:
    with pytest.raises(ConfigError, match="39 students"):
        fit_school({"math": school(39, minutes=2)})
    # Here hints are good for students, so the released weight misleads.
    apps = {"math": {name: with_useful_hints(log) for name, log in school(40).items()}}
    weights, gain = fit_school(apps)
    assert weights[2] < RELEASED[2]
    assert gain.low > 0
    without = {
        name: Log([each for each in log.metrics if each.metric_type != "hint"], log.steps)
        for name, log in school(40).items()
    }
    weights, gain = fit_school({"math": without})
    assert weights[2] == RELEASED[2]
    assert gain.value < 0.02


def with_useful_hints(log: Log) -> Log:
    """The same answers, with hints only at right ones."""
    found = []
    for metric in log.metrics:
        if metric.metric_type != "hint":
            found.append(metric)
        if metric.metric_type == "correct":
            found.append(metric._replace(metric_type="hint"))
    return Log(found, log.steps)


def test_a_bootstrap_draws_students() -> None:
    groups = np.array(["a"] * 10 + ["b"] * 90)
    values = np.array([0.0] * 10 + [1.0] * 90)
    found = bootstrap(groups, lambda rows: float(values[rows].mean()))
    assert (found.value, found.low, found.high) == (0.9, 0.0, 1.0)


@pytest.mark.e2e
async def test_t2_a_replay_at_two_speeds_equals_the_offline_run() -> None:
    """All runs are equal to the bit: patterns, the model's episodes, confidences, explanations."""
    metrics = [each for at in range(4) for each in lesson(f"s{at}", at, 0.15 + 0.25 * at, 40)]
    # Too slow for a pattern.
    metrics.append(RecordedMetric(BEGIN_MS, "slow", "reading", "correct", 1.0))
    for at_ms in range(BEGIN_MS, BEGIN_MS + 1_200_000, 35_000):
        metrics += [
            RecordedMetric(at_ms, "slow", "reading", kind, 1.0) for kind in ("error", "hint")
        ]
    recording = Recording(metrics=sorted(metrics, key=lambda metric: metric.at_ms))
    reference, runs = await replayed.compare(recording)
    assert {each.pattern for each in reference.alerts} >= {"struggle", "excessive_errors"}
    assert len(runs) == 2
    for run in runs:
        assert run.events == reference.events
