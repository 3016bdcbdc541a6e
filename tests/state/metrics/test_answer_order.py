"""Right and wrong answers of one time keep their order, whichever way a batch takes."""

import pytest

from tests.state.alerts.answering import (
    HIGH,
    KINDS,
    LOW,
    answer,
    known_app,
    severity,
)

WAYS = ("alone", "first of a run", "last of a run", "too many types", "too many metrics")


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize(("marks", "wanted"), [("xooo" * 5, LOW), ("o" * 15 + "x" * 5, HIGH)])
def test_errors_of_one_time_are_a_run_only_if_no_right_answer_follows_one(marks, wanted, way):
    limits = {
        "too many types": [("metrics.max_types", "2")],
        "too many metrics": [("metrics.max_per_window", "100")],
    }
    lesson = known_app(*limits.get(way, []))
    click = ("click", 1, lesson.now_ms)
    lesson.publish([click] * 40)
    samples = [(KINDS[mark], 1, lesson.now_ms) for mark in marks]
    contents = {"first of a run": [samples, [click]], "last of a run": [[click], samples]}
    lesson.send(*map(lesson.batch, contents.get(way, [samples])))
    assert severity(lesson) == wanted


def test_errors_of_an_earlier_batch_do_not_get_the_order_of_a_later_one():
    lesson = known_app()
    lesson.publish([(KINDS[mark], 1, lesson.now_ms) for mark in "xooo" * 5])
    answer(lesson, "x")
    assert severity(lesson) == LOW
