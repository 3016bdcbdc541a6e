"""Lone work is kept apart, and becomes a lesson when enough students work together."""

import pytest

from gaia_grpc.state.base.commands import RECORDS_LEVEL
from tests.state.lessons.test_lessons import MINUTE, end, lessons, visit, work
from tests.state.metrics.lessons import ROOM, Lesson


def with_roster(size, **level):
    log = Lesson(**level)
    log.do(put_classroom={"classroom_id": ROOM, "student_ids": [f"s{at}" for at in range(size)]})
    return log


@pytest.mark.parametrize(("size", "needed"), [(0, 1), (1, 1), (2, 1), (3, 2), (5, 3), (25, 3)])
def test_three_students_make_a_lesson_or_half_of_a_small_class(size, needed):
    log, first_ms = with_roster(size), Lesson().now_ms
    for number in range(needed):
        assert not lessons(log)
        work(log, "correct", student=f"s{number}")
        log.advance(MINUTE)
    assert [(each.start_ms, each.totals.right) for each in lessons(log)] == [(first_ms, needed)]


def test_an_end_makes_no_lesson_of_lone_work_and_keeps_it_out_of_the_next():
    log = with_roster(25)
    work(log, "correct", student="s9")
    assert not end(log)
    log.advance(MINUTE)
    for number in range(3):
        work(log, "correct", student=f"s{number}")
    found = lessons(log, with_lone_work=True)
    assert [(at.lone_work, at.totals.students) for at in found] == [(False, 3), (True, 1)]


def test_homework_in_turns_is_no_lesson_and_a_visit_is_no_work():
    log = with_roster(25)
    for number in range(6):
        work(log, "correct", student=f"s{number}")
        visit(log, f"s{number + 10}")
        log.advance(6 * MINUTE)
    assert not lessons(log)
    assert [(at.lone_work, at.totals.right) for at in lessons(log, with_lone_work=True)] == [
        (True, 6)
    ]


def test_one_student_after_the_bell_raises_an_alert_and_leaves_the_summary():
    log = with_roster(25)
    for number in range(3):
        work(log, "correct", student=f"s{number}")
    end(log)
    summary = lessons(log)
    log.advance(3 * MINUTE)
    work(log, "help", student="s1")
    assert lessons(log) == summary
    assert [each.student_id for each in log.alerts()] == ["s1"]
    assert lessons(log, with_lone_work=True)[0].students[0].waiting


def test_a_lesson_from_before_the_upgrade_stays_one():
    log = with_roster(25, level=RECORDS_LEVEL - 1)
    work(log, "correct", student="s1")
    log.do(raise_feature_level={"level": RECORDS_LEVEL})
    work(log, "correct", student="s1")
    assert [each.totals.right for each in lessons(log)] == [2]
