"""Scenarios F1 to F8: the running service finds every trouble, and nothing in normal work.

The order in which metrics arrive does not matter. `GAIA_LONG=1` uses 1,000 traces of each kind.
"""

import os
import random
import time
from collections import defaultdict
from collections.abc import AsyncIterator, Iterable, Mapping, Sequence

import pytest
from gaia.alert.v1 import alert_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.client import Client
from gaia_grpc.testing import Cluster
from gaia_grpc.testing.traces import (
    HESITATIONS,
    TROUBLES,
    Sample,
    mixed_struggle,
    normal,
    shuffled,
)
from tests.e2e.support import report
from tests.state.detector.test_app_model import GOLDEN
from tests.state.detector.test_struggle_model import END_MS, answers
from tests.support.ordinary_work import answering, typing
from tests.support.patience import PATIENCE_S

LONG = bool(os.environ.get("GAIA_LONG"))
INJECTED = 1_000 if LONG else 40
NORMAL = 1_000 if LONG else 200
NOISY = 1_000 if LONG else 100
BATCHES_PER_CALL = 500
LOW, MEDIUM, HIGH, CRITICAL = (
    alert_pb2.SEVERITY_LOW,
    alert_pb2.SEVERITY_MEDIUM,
    alert_pb2.SEVERITY_HIGH,
    alert_pb2.SEVERITY_CRITICAL,
)
SEVERITIES = {
    "excessive_errors": HIGH,
    "repeated_errors": MEDIUM,
    "excessive_corrections": LOW,
    "repeated_corrections": LOW,
    "prolonged_hesitation": LOW,
    "performance_degradation": MEDIUM,
    "mixed_struggle": CRITICAL,
}


def now_ms() -> int:
    return time.time_ns() // 1_000_000


def batch(
    student: str,
    samples: Iterable[Sample],
    *,
    classroom: str,
    app: str = "reading",
    timeline: str = "",
    sent_at_ms: int = 0,
    sequence: int = 1,
) -> metrics_pb2.MetricBatch:
    """Returns a batch with the samples of one student in this order; the default time is now.

    All tests share the cluster, so each needs students of its own.
    """
    sent_at_ms = sent_at_ms or now_ms()
    return metrics_pb2.MetricBatch(
        source_id=f"{classroom}.{student}.{timeline}",
        source_epoch=1,
        sequence=sequence,
        sent_at_ms=sent_at_ms,
        timeline_id=timeline,
        classroom_id=classroom,
        student_id=student,
        app_name=app,
        metrics=[
            metrics_pb2.Metric(metric_type=kind, value=value, event_time_ms=sent_at_ms - age_ms)
            for kind, value, age_ms in samples
        ],
    )


async def publish(client: Client, batches: Sequence[metrics_pb2.MetricBatch]) -> None:
    """Publishes all batches. The cluster must accept every metric."""
    for place in range(0, len(batches), BATCHES_PER_CALL):
        some = batches[place : place + BATCHES_PER_CALL]
        answer = await client.metrics.publish(some, timeout=PATIENCE_S)
        for sent, result in zip(some, answer.results, strict=True):
            assert result.accepted_count == len(sent.metrics), result


async def records(
    client: Client, classroom: str, timeline: str = ""
) -> dict[str, list[alert_pb2.Alert]]:
    """Returns all records of a classroom by student, oldest first."""
    found: dict[str, list[alert_pb2.Alert]] = defaultdict(list)
    async for alert in client.alerts.list(classroom_id=classroom, timeline_id=timeline):
        found[alert.student_id].insert(0, alert)
    return found


def worst(alerts: Iterable[alert_pb2.Alert]) -> alert_pb2.Alert:
    """Returns the most severe record, and the oldest of these."""
    return max(alerts, key=lambda alert: alert.severity)


@pytest.fixture
async def client(any_cluster: Cluster) -> AsyncIterator[Client]:
    async with any_cluster.client() as client:
        yield client


@pytest.fixture
async def unweighed(client: Client) -> AsyncIterator[Client]:
    """The patterns alone set the severities. Right answers that arrive late would lower them."""
    await client.cluster.update_settings({"alert.weigh_answers": "off"})
    yield client
    await client.cluster.update_settings({"alert.weigh_answers": "on"})


@pytest.mark.parametrize("pattern", TROUBLES)
async def test_detection_finds_the_pattern_in_every_trace(client: Client, pattern: str) -> None:
    """F1 to F6: trouble within normal work, anywhere in the window, in any order of arrival."""
    draw = random.Random(f"{pattern} 1")
    traces = {
        f"{pattern}-{number}": shuffled(draw, normal(draw), TROUBLES[pattern](draw))
        for number in range(INJECTED)
    }
    room = f"inject-{pattern}"
    await publish(client, [batch(name, trace, classroom=room) for name, trace in traces.items()])
    found = await records(client, room)
    assert found.keys() == traces.keys()
    for alerts in found.values():
        alert = worst(alerts)
        assert (alert.pattern, alert.severity) == (pattern, SEVERITIES[pattern]), alerts
        assert 0 < alert.confidence < 1
        assert alert.explanation
        assert alert.evidence
        if pattern != "mixed_struggle":
            assert len(alerts) == 1
    report(f"{pattern}: {len(found)} of {INJECTED} found (100 %)")


@pytest.mark.parametrize("pattern", TROUBLES)
async def test_detection_is_not_hidden_by_other_work(unweighed: Client, pattern: str) -> None:
    """With five minutes of other work, the record is at least as severe, and none is missing."""
    client = unweighed
    draw = random.Random(f"{pattern} 2")
    traces = {
        f"noisy-{pattern}-{number}": shuffled(
            draw, answering(draw, wrong=0.2), typing(draw), TROUBLES[pattern](draw)
        )
        for number in range(INJECTED // 4)
    }
    room = f"noisy-{pattern}"
    await publish(client, [batch(name, trace, classroom=room) for name, trace in traces.items()])
    found = await records(client, room)
    assert found.keys() == traces.keys()
    assert all(worst(alerts).severity >= SEVERITIES[pattern] for alerts in found.values())


async def test_detection_names_trouble_among_right_answers_but_rates_it_low(
    client: Client,
) -> None:
    draw = random.Random(2)
    traces = {
        f"fluent-{pattern}": shuffled(draw, answering(draw, wrong=0), TROUBLES[pattern](draw))
        for pattern in ("repeated_errors", "excessive_corrections", "performance_degradation")
    }
    await publish(client, [batch(name, each, classroom="fluent") for name, each in traces.items()])
    found = await records(client, "fluent")
    assert found.keys() == traces.keys()
    assert {worst(alerts).severity for alerts in found.values()} == {LOW}


async def test_detection_false_positives_of_normal_work(client: Client) -> None:
    """F8: normal work causes no record at all."""
    draw = random.Random(8)
    batches = [batch(f"n{number}", normal(draw), classroom="normal") for number in range(NORMAL)]
    await publish(client, batches)
    found = await records(client, "normal")
    report(f"{NORMAL} normal traces: {len(found)} with a record ({100 * len(found) / NORMAL:g} %)")
    assert len(found) < 0.02 * NORMAL
    assert found == {}


def errors_in_a_minute(trace: Iterable[Sample]) -> int:
    """Returns the largest number of errors in any 60 s, by a plain count."""
    ages = sorted(age_ms for kind, _, age_ms in trace if kind == "error")
    return max(
        (sum(age_ms <= other < age_ms + 60_000 for other in ages) for age_ms in ages), default=0
    )


async def test_detection_false_positives_of_noisy_work(client: Client) -> None:
    """F8 with noise: students with one wrong answer in ten, and others who type like adults.

    Less than 2 % cause a push to a teacher. A plain count finds exactly the same records of named
    patterns as the board shows.
    """
    draw = random.Random(9)
    traces = {f"a{number}": answering(draw) for number in range(NOISY)}
    room = "noisy"
    await publish(client, [batch(name, trace, classroom=room) for name, trace in traces.items()])
    typed = {f"t{number}": typing(draw) for number in range(NOISY)}
    await publish(client, [batch(name, trace, classroom="typed") for name, trace in typed.items()])
    found = await records(client, room)
    by_pattern = {
        name for name, alerts in found.items() if any("errors" in one.pattern for one in alerts)
    }
    assert by_pattern == {name for name, trace in traces.items() if errors_in_a_minute(trace) >= 3}
    board = await records(client, "typed")
    for what, alerts_of in (("answering", found), ("typing", board)):
        pushed = [name for name, alerts in alerts_of.items() if any(one.pushed for one in alerts)]
        report(
            f"{NOISY} students {what}: {len(alerts_of)} with a record on the board, "
            f"{len(pushed)} pushed ({100 * len(pushed) / NOISY:g} %)"
        )
        assert len(pushed) < 0.02 * NOISY
    assert all(worst(alerts).severity == LOW for alerts in board.values())


def verdict(alerts: Iterable[alert_pb2.Alert]) -> tuple[str, int]:
    """Returns pattern and severity of a student's worst record."""
    alert = worst(alerts)
    return alert.pattern, alert.severity


async def test_detection_says_the_same_in_any_order_of_arrival(unweighed: Client) -> None:
    """Sends the same samples on timelines, in other batches and in another order."""
    client = unweighed
    draw = random.Random(3)
    sent_at_ms = 1_000_000_000
    traces = {
        f"order-{pattern}-{number}": shuffled(draw, answering(draw, wrong=0.2), make(draw))
        for pattern, make in TROUBLES.items()
        for number in range(3)
    }
    told: list[Mapping[str, tuple[str, int]]] = []
    for attempt in range(4):
        timeline = f"order-{attempt}"
        batches = []
        for student, trace in traces.items():
            samples = sorted(trace, key=lambda sample: -sample[2])
            if attempt:
                draw.shuffle(samples)
            pieces = attempt * 3 + 1
            batches += [
                batch(
                    student,
                    samples[place::pieces],
                    classroom="order",
                    timeline=timeline,
                    sent_at_ms=sent_at_ms,
                    sequence=place + 1,
                )
                for place in range(pieces)
            ]
        draw.shuffle(batches)
        await publish(client, batches)
        found = await records(client, "order", timeline)
        told.append({student: verdict(alerts) for student, alerts in found.items()})
    assert told[0].keys() == traces.keys()
    assert told[1:] == told[:1] * 3


async def test_detection_knows_one_vocabulary(client: Client) -> None:
    """F5: all metric types for the same event count the same; other types do not count."""
    names = {
        "excessive_errors": ("error", "errors", "mistake"),
        "excessive_corrections": ("backspace", "correction"),
        "prolonged_hesitation": HESITATIONS,
    }
    draw = random.Random(5)
    batches, expected = [], {}
    for pattern, synonyms in names.items():
        trace = TROUBLES[pattern](draw)
        for name in synonyms:
            renamed = [(name, value, age_ms) for _, value, age_ms in trace]
            batches.append(batch(name, renamed, classroom="words"))
            expected[name] = [pattern]
    for name in ("err", "backspaces", "pauze", "frustration"):
        batches.append(
            batch(name, [(name, 40.0, 1_000 * at) for at in range(30)], classroom="words")
        )
    await publish(client, batches)
    found = await records(client, "words")
    assert {name: [alert.pattern for alert in alerts] for name, alerts in found.items()} == expected


DECISIVE = {
    "excessive_errors": (5, "error"),
    "repeated_errors": (3, "error"),
    "excessive_corrections": (20, "backspace"),
    "repeated_corrections": (10, "backspace"),
    "prolonged_hesitation": (1, "hesitation"),
}


@pytest.mark.parametrize("pattern", DECISIVE)
async def test_detection_is_told_by_the_metric_that_makes_it_true(
    client: Client, pattern: str
) -> None:
    """Sends one metric at a time. The record comes neither earlier nor later."""
    count, kind = DECISIVE[pattern]
    value = 30.1 if kind == "hesitation" else 1.0
    before: list[str] = []
    async with client.alerts.listen(classroom_id=f"step-{pattern}") as listener:
        for number in range(1, count + 1):
            samples = [(kind, value, 0)]
            [one] = batches = [
                batch(f"step-{pattern}", samples, classroom=f"step-{pattern}", sequence=number)
            ]
            assert len(one.metrics) == 1
            if number == count:
                before = [
                    alert.pattern
                    for alerts in (await records(client, f"step-{pattern}")).values()
                    for alert in alerts
                ]
            await publish(client, batches)
        while (event := await listener.next(PATIENCE_S)) is not None:
            if event.alert.pattern == pattern:
                break
        assert event is not None
        assert event.alert.severity == SEVERITIES[pattern]
    assert pattern not in before


async def test_detection_of_two_troubles_at_once_is_one_severity_higher(client: Client) -> None:
    """F6: errors alone are HIGH, corrections alone MEDIUM, both together CRITICAL, in any order."""
    draw = random.Random(6)
    trace = mixed_struggle(draw)
    errors = [sample for sample in trace if sample[0] == "error"]
    corrections = [sample for sample in trace if sample[0] != "error"]
    sent_at_ms = now_ms()
    for student, order in (
        ("mixed-first", (errors, corrections)),
        ("mixed-second", (corrections, errors)),
    ):
        await publish(
            client,
            [
                batch(student, part, classroom="mixed", sequence=place + 1, sent_at_ms=sent_at_ms)
                for place, part in enumerate(order)
            ],
        )
    found = await records(client, "mixed")
    for student in ("mixed-first", "mixed-second"):
        alert = worst(found[student])
        assert (alert.pattern, alert.severity) == ("mixed_struggle", CRITICAL)
        others = [one for one in found[student] if one.alert_id != alert.alert_id]
        assert [one.severity for one in others] == [MEDIUM]


@pytest.mark.parametrize(("pattern", "expected"), [row for row in GOLDEN if row[0].count("x") >= 3])
async def test_detection_confidence_is_that_of_the_golden_table(
    client: Client, pattern: str, expected: float
) -> None:
    """F7: the confidence equals that of the documented model to the last digit, for any pattern."""
    samples = [
        (kind, value / 1_000_000, END_MS - time_ms) for kind, time_ms, value in answers(pattern)
    ]
    timeline = f"golden-{pattern}"
    # Another student shows what the app sends.
    known = [(kind, 1.0, 0) for kind in ("correct", "error", "hint")]
    for student, sent in (("other", known), ("golden", samples)):
        await publish(
            client,
            [batch(student, sent, classroom="g", timeline=timeline, sent_at_ms=END_MS)],
        )
    found = await records(client, "g", timeline)
    alert = next(one for one in found["golden"] if "errors" in one.pattern)
    assert alert.confidence == expected
    assert alert.model_version
