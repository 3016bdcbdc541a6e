"""Each listing has its own time, and an ended alert shows its worst."""

import pytest
from gaia.alert.v1 import alert_pb2

from tests.state.alerts.answering import (
    HIGH,
    LOW,
    MEDIUM,
    NO_PATTERNS,
    NO_RISK,
    ONE_LISTING_LEVEL,
    answer,
    change_setting,
    events,
    known_app,
    no_need,
    severity,
    standing,
    wait,
)
from tests.state.metrics.lessons import ROOM
from tests.state.snapshot_checks import check_frozen, restored, whole

LOW_ALERT = "o" * 9 + "xoxoxo"
REASON = ("pattern", "severity", "confidence", "evidence", "explanation", "suggested_action")


def listed_ms(lesson, **place):
    return [each.listed_at_ms for each in standing(lesson, **place)]


def reason(alert):
    return [getattr(alert, name) for name in REASON]


def test_an_alert_has_the_time_at_which_it_last_listed_its_student():
    lesson = known_app(*NO_RISK)
    answer(lesson, LOW_ALERT)
    assert listed_ms(lesson) == [0]
    for _ in range(2):
        answer(lesson, "xxxxx")
        since_ms = lesson.now_ms
        assert (severity(lesson), listed_ms(lesson)) == (HIGH, [since_ms])
        answer(lesson, "o" * 20)
        assert (severity(lesson), listed_ms(lesson)) == (LOW, [since_ms])
    assert len(lesson.alerts()) == 1


def test_a_rise_within_a_listing_keeps_its_time():
    lesson = known_app(*NO_RISK)
    answer(lesson, "xxx")
    since_ms = lesson.now_ms
    answer(lesson, "xx")
    assert (severity(lesson), listed_ms(lesson)) == (HIGH, [since_ms])


@pytest.mark.parametrize(
    ("first", "place", "is_shared"),
    [
        ("xxx", {}, True),
        (LOW_ALERT, {}, False),
        ("?", {}, False),
        ("xxx", {"classroom_id": "6a"}, False),
    ],
)
def test_a_second_alert_takes_the_time_of_a_listing_in_its_classroom(first, place, is_shared):
    lesson = known_app(*NO_RISK, apps=("reading", "math"))
    answer(lesson, first, app="math", **place)
    since_ms = lesson.now_ms
    answer(lesson, "xxx")
    assert listed_ms(lesson) == [since_ms if is_shared else lesson.now_ms]


def test_a_second_alert_takes_the_time_at_which_the_first_rose_from_low():
    lesson = known_app(*NO_RISK, apps=("reading", "math"))
    answer(lesson, LOW_ALERT + "xxxxx", app="math")
    since_ms = lesson.now_ms
    answer(lesson, "xxx")
    assert listed_ms(lesson) == [since_ms]


def test_a_request_for_help_has_its_own_time():
    lesson = known_app(*NO_RISK)
    answer(lesson, "xxx?")
    assert listed_ms(lesson) == [lesson.now_ms, lesson.now_ms - 1_000]


def test_a_second_listing_is_escalated_after_the_whole_timeout():
    lesson = known_app(*NO_RISK, ("alert.acknowledge_timeout", "40s"))
    lesson.do(put_classroom={"classroom_id": ROOM, "teacher_ids": ["kim", "lee"]})
    answer(lesson, "xxxxx" + "o" * 45 + "xxxxx")
    since_ms = lesson.now_ms
    wait(lesson, 35)
    assert "ESCALATED" not in lesson.changes()
    wait(lesson, 5)
    assert [each.escalated_at_ms for each in lesson.alerts()] == [since_ms + 40_000]


def test_an_alert_from_before_the_upgrade_gives_its_time_to_the_next():
    lesson = known_app(*NO_RISK, level=ONE_LISTING_LEVEL)
    answer(lesson, "xxx", app="math")
    since_ms = lesson.now_ms
    lesson.do(raise_feature_level={"level": ONE_LISTING_LEVEL + 1})
    answer(lesson, "xxx")
    assert (listed_ms(lesson, app="math"), listed_ms(lesson)) == ([0], [since_ms])


def test_turning_the_rule_off_ends_an_alert_that_only_the_rule_held():
    lesson = known_app(*NO_RISK, *NO_PATTERNS)
    answer(lesson, "xhxh")
    assert severity(lesson) == MEDIUM
    change_setting(lesson, "alert.weigh_answers", "off")
    wait(lesson, 20)
    assert standing(lesson) == []


# --- ended alerts


@pytest.mark.parametrize("end", [no_need, lambda lesson: wait(lesson, 200)])
def test_an_ended_alert_is_found_and_shown_by_its_highest_severity(end):
    lesson = known_app(*NO_RISK)
    before = len(lesson.entries)
    answer(lesson, "xxxxx")
    (worst,) = standing(lesson)
    answer(lesson, "o" * 30)
    assert (severity(lesson), lesson.alerts(min_severity=HIGH)) == (LOW, [])
    check_frozen(lesson.entries, before, lambda: 0)
    lesson.machine = restored(whole(lesson.machine))
    end(lesson)
    (ended,) = lesson.alerts(min_severity=HIGH)
    assert (ended.state, reason(ended)) == (alert_pb2.ALERT_STATE_RESOLVED, reason(worst))


def test_within_a_severity_the_highest_risk_is_shown():
    lesson = known_app(*NO_RISK, *NO_PATTERNS)
    answer(lesson, "xhxh" + "h" * 10 + "o" * 12, every_s=3)
    wait(lesson, 330)
    *earlier, last = [each.alert for each in events(lesson)]
    listed = [each for each in earlier if each.severity == MEDIUM]
    worst = max(listed, key=lambda each: each.confidence)
    assert worst not in (listed[0], listed[-1])
    assert (bool(last.resolved_at_ms), reason(last)) == (True, reason(worst))


def test_an_alert_that_never_listed_ends_as_it_was():
    lesson = known_app(*NO_RISK)
    answer(lesson, LOW_ALERT)
    (low,) = standing(lesson)
    no_need(lesson)
    assert [reason(each) for each in lesson.alerts()] == [reason(low)]


def test_an_alert_that_fell_before_the_upgrade_takes_no_reason_of_a_lower_severity():
    lesson = known_app(*NO_RISK, level=ONE_LISTING_LEVEL)
    answer(lesson, "xxxxx" + "o" * 30)
    lesson.do(raise_feature_level={"level": ONE_LISTING_LEVEL + 1})
    while severity(lesson) < MEDIUM and len(lesson.entries) < 300:
        answer(lesson, "h")
    assert severity(lesson) == MEDIUM
    answer(lesson, "o" * 30)
    (last,) = standing(lesson)
    no_need(lesson)
    assert [each.explanation for each in lesson.alerts()] == [last.explanation]


def test_a_snapshot_that_has_begun_does_not_see_a_higher_risk():
    lesson = known_app(*NO_RISK, *NO_PATTERNS)
    answer(lesson, "xhxh" + "h" * 10, every_s=3)
    for begin_at in (1, 2, 3):  # each snapshot spans three entries
        check_frozen(lesson.entries, begin_at, lambda: 1_000)


def test_an_alert_that_fell_before_the_upgrade_ends_with_its_highest_severity():
    lesson = known_app(*NO_RISK, level=ONE_LISTING_LEVEL)
    answer(lesson, "xxxxx" + "o" * 30)
    lesson.do(raise_feature_level={"level": ONE_LISTING_LEVEL + 1})
    no_need(lesson)
    assert [each.severity for each in lesson.alerts()] == [HIGH]


def test_an_alert_that_moves_takes_neither_its_time_nor_its_worst_along():
    lesson = known_app(*NO_RISK, *NO_PATTERNS)
    answer(lesson, "xxxxxo")
    wait(lesson, 20)
    answer(lesson, "o", classroom_id="6a")
    assert listed_ms(lesson) == [lesson.now_ms]
    no_need(lesson)
    found = [(each.classroom_id, each.severity) for each in lesson.alerts()]
    assert found == [("6a", MEDIUM), (ROOM, HIGH)]
