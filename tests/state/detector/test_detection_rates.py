"""Alerts of the patterns on normal and on injected traces, through the state machine."""

import random

import pytest
from gaia.alert.v1 import alert_pb2

from tests.state.metrics.lessons import Lesson, Sample
from tests.support.quick_run import few

pytestmark = pytest.mark.uncounted

TRACES = 1_000
HIGH = alert_pb2.SEVERITY_HIGH


def normal(draw: random.Random, end_ms: int) -> list[Sample]:
    """Normal work without any errors."""
    return [
        *(("keypress", 1.0, end_ms - 1_000 * at) for at in range(20)),
        *(("backspace", float(draw.randint(0, 2)), end_ms - 5_000 * at) for at in range(2)),
        ("accuracy", float(draw.randint(85, 99)), end_ms),
        ("response_time", float(draw.randint(800, 1_199)), end_ms),
    ]


def noisy(draw: random.Random, end_ms: int) -> list[Sample]:
    """Five minutes of a student who answers every 8 to 20 s and is wrong one time in ten."""
    samples = normal(draw, end_ms)
    time_ms = end_ms - 300_000
    while (time_ms := time_ms + draw.randint(8_000, 20_000)) <= end_ms:
        samples.append(("error" if draw.random() < 0.1 else "correct", 1.0, time_ms))
    return samples


def alerts_of(traces: list[list[Sample]], lesson: Lesson) -> list[alert_pb2.Alert]:
    for number, samples in enumerate(traces):
        lesson.publish(samples, student=f"s{number}")
    found: list[alert_pb2.Alert] = []
    token = ""
    while True:
        ask = {"page_size": 1_000, "page_token": token}
        page = lesson.ask(list_alerts=ask).list_alerts
        found += page.alerts
        token = page.next_page_token
        if not token:
            return found


@pytest.mark.slow
def test_f8_normal_traces_raise_nothing() -> None:
    draw = random.Random(8)
    lesson = Lesson()
    assert alerts_of([normal(draw, lesson.now_ms) for _ in range(TRACES)], lesson) == []


@pytest.mark.slow
def test_f8_false_positives_on_noisy_traces() -> None:
    draw = random.Random(9)
    lesson = Lesson()
    found = alerts_of([noisy(draw, lesson.now_ms) for _ in range(TRACES)], lesson)
    pushed = [alert for alert in found if alert.pushed]
    # Three errors in a minute match a pattern, so they may open an alert. Only a push to a teacher
    # counts as a false alarm here.
    assert len(pushed) < 0.02 * TRACES
    assert (len(found), len(pushed)) == (66, 0)


@pytest.mark.slow
@pytest.mark.parametrize("weighed", ["on", "off"])
def test_every_injected_burst_is_found(weighed: str) -> None:
    """At least 5 errors within a minute, in any order, amid normal work."""
    draw = random.Random(10)
    lesson = Lesson(("alert.push_budget", "1000"), ("alert.weigh_answers", weighed))
    traces = []
    for _ in few(range(TRACES), 400):
        samples = noisy(draw, lesson.now_ms)
        begin = lesson.now_ms - draw.randint(60_000, 290_000)
        samples += [("error", 1.0, begin + draw.randint(0, 59_999)) for _ in range(5)]
        draw.shuffle(samples)
        traces.append(samples)
    found = alerts_of(traces, lesson)
    assert len(found) == len(traces)
    assert {alert.pattern for alert in found} == {"excessive_errors"}
    urgent = {alert.student_id for alert in found if alert.severity >= HIGH and alert.pushed}
    assert urgent == {
        f"s{number}"
        for number, samples in enumerate(traces)
        if weighed == "off" or "xxxxx" in marks(samples)
    }
    assert len(urgent) > 10


def marks(samples: list[Sample]) -> str:
    """The answers in the order of time: `x` is wrong, and `o` right."""
    names = {"error": "x", "correct": "o", "accuracy": "o"}
    ordered = sorted((time_ms, names.get(kind, "")) for kind, _, time_ms in samples)
    return "".join(mark for _, mark in ordered)
