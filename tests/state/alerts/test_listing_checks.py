"""What counts as failing, and the checks by which a failing student leaves the list."""

from itertools import pairwise

import pytest
from gaia.alert.v1 import alert_pb2

from gaia_grpc.state.alerts import model
from tests.state.alerts.answering import (
    ANY_RISK,
    CRITICAL,
    HIGH,
    LOW,
    MEDIUM,
    NO_PATTERNS,
    NO_RISK,
    answer,
    change_setting,
    events,
    known_app,
    no_need,
    patterns,
    send_at_once,
    severity,
    standing,
    wait,
)
from tests.state.snapshot_checks import check_frozen, check_restored

CLASS = [f"student-{number}" for number in range(6)]


def send(lesson, *samples):
    """Sends one batch of (type, value), 2 s apart, and the last of them now."""
    lesson.advance(2_000 * len(samples))
    timed = enumerate(samples, start=1 - len(samples))
    lesson.publish([(*sample, lesson.now_ms + at * 2_000) for at, sample in timed])


def fluent():
    lesson = known_app(*NO_RISK, *NO_PATTERNS)
    send_at_once(lesson, "o" * 30)
    return lesson


# --- what counts

ERROR = ("error", 1)


@pytest.mark.parametrize(
    ("third", "wanted"),
    [
        ([("mistake", 1)], HIGH),
        ([("accuracy", 0.5)], HIGH),
        ([("accuracy", 0.51)], 0),
        ([("error", 0)], 0),
        ([("hint", 1)], 0),
        ([ERROR, ("hint", 1), ("correct", 0), ("completion", 0)], HIGH),
        ([ERROR, ("completion", 1)], 0),
    ],
    ids=str,
)
def test_a_run_has_wrong_answers_of_any_type_and_only_a_right_one_ends_it(third, wanted):
    lesson = fluent()
    send(lesson, ERROR, ERROR, *third, ERROR, ERROR)
    assert severity(lesson) == wanted


def test_five_answers_that_are_half_right_are_a_run():
    lesson = fluent()
    for _ in range(5):
        send(lesson, ("accuracy", 0.5))
    assert severity(lesson) == HIGH


@pytest.mark.parametrize(
    ("values", "wanted"),
    [([1], 0), ([0.51, 51], 0), ([1, 100], 0), ([1, 50], MEDIUM), ([90, 0.5], MEDIUM)],
    ids=str,
)
def test_only_a_wrong_accuracy_is_new_trouble(values, wanted):
    lesson = known_app(*NO_RISK, *NO_PATTERNS, ("alert.failing_errors", "100"))
    send(lesson, ("accuracy", 0), ("hint", 9))
    change_setting(lesson, "alert.failing_errors", "4")
    send(lesson, *[("accuracy", each) for each in values])
    assert severity(lesson) == wanted


def test_requests_for_help_are_no_hints():
    lesson = known_app(*NO_RISK)
    answer(lesson, "???hhh")
    assert patterns(lesson) == {"asked_for_help": HIGH}


def test_a_run_that_a_batch_ends_counts_whichever_type_of_trouble_follows():
    for later in ("hint", "mistake"):
        lesson = fluent()
        send(lesson, *[ERROR] * 5, ("correct", 1), (later, 1))
        assert severity(lesson) == HIGH


def test_a_run_of_an_earlier_spell_does_not_count_for_a_new_error():
    lesson = fluent()
    send(lesson, *[ERROR] * 5)
    send(lesson, ("correct", 1))
    wait(lesson, 20)
    send(lesson, ("hint", 1))
    send(lesson, ERROR)
    assert severity(lesson) < MEDIUM


def test_errors_that_are_a_little_ahead_of_the_clock_list_at_once():
    lesson = fluent()
    lesson.publish([("error", 1, lesson.now_ms + at * 2_000) for at in range(5)])
    assert severity(lesson) == HIGH


@pytest.mark.parametrize(("app", "wanted"), [("reading", MEDIUM), ("math", 0)])
def test_only_a_student_whom_the_rule_lists_is_evaluated_ahead_of_time(app, wanted):
    eager = ("detector.low_enter", "0.002"), ("detector.low_exit", "0.001")
    waits = ("detector.evaluate_every", "1m"), ("detector.min_activity", "0ms")
    lesson = known_app(*eager, *waits)
    answer(lesson, "hhhh", app=app)
    assert severity(lesson, app=app) == wanted
    wait(lesson, 10)
    assert severity(lesson, app=app) == wanted


@pytest.mark.parametrize(("age_ms", "wanted"), [(299_999, MEDIUM), (300_000, 0)])
def test_answers_count_for_5_minutes(age_ms, wanted):
    lesson = known_app(*NO_RISK)
    answer(lesson, "h")
    lesson.advance(age_ms - 3_000)
    answer(lesson, "hhh")
    assert severity(lesson) == wanted


def test_answers_from_before_the_time_0_of_a_replay_count():
    lesson = known_app(*NO_RISK)
    samples = [("correct", 1, 1_000), ("hint", 4, -1_000)]
    lesson.publish(samples, sent_at_ms=1_000, timeline_id="replay")
    assert severity(lesson, timeline_id="replay") == MEDIUM


@pytest.mark.parametrize(("right", "wanted"), [(4, MEDIUM), (5, 0)])
def test_six_hints_list_a_student_with_up_to_four_right_answers(right, wanted):
    lesson = known_app(*NO_RISK)
    answer(lesson, "o" * right + "h" * 6)
    assert severity(lesson) == wanted


@pytest.mark.parametrize(("right", "wanted"), [(9, MEDIUM), (10, LOW)])
def test_a_fall_of_the_accuracy_is_low_from_ten_right_answers_on(right, wanted):
    lesson = known_app(*NO_RISK)
    send(lesson, *[("accuracy", 1)] * right, ("accuracy", 0))
    assert patterns(lesson) == {"performance_degradation": wanted}


def test_right_answers_outweigh_no_pattern_while_most_answers_are_wrong():
    lesson = known_app(*NO_RISK, ("alert.failing_errors", "100"))
    answer(lesson, "ooooo" + "h" * 7 + "xp")
    assert patterns(lesson) == {"prolonged_hesitation": MEDIUM}


# --- a pattern and the alert of the rule


def test_a_mild_pattern_does_not_lower_the_alert_that_it_takes_over():
    lesson = known_app(*NO_RISK)
    answer(lesson, "xxxxx", every_s=35)
    answer(lesson, "p")
    assert patterns(lesson) == {"prolonged_hesitation": HIGH}
    assert "SEVERITY_LOWERED" not in lesson.changes()


def test_an_alert_that_a_pattern_has_taken_over_lasts_as_long_as_that_pattern():
    lesson = known_app(*NO_RISK)
    answer(lesson, "hhhh")
    wait(lesson, 100)
    answer(lesson, "pooo")
    wait(lesson, 110)
    assert patterns(lesson) == {"prolonged_hesitation": LOW}
    wait(lesson, 15)
    assert standing(lesson) == []


def test_a_pattern_takes_over_no_low_alert_of_the_risk():
    lesson = known_app(("detector.low_enter", "0.002"), ("detector.low_exit", "0.001"))
    answer(lesson, "ooox", every_s=70)
    assert patterns(lesson) == {"struggle": LOW}
    send_at_once(lesson, "xxxx")
    answer(lesson, "x")
    assert [each.pattern for each in standing(lesson)] == ["excessive_errors", "struggle"]


def test_a_pattern_takes_over_no_closed_alert():
    lesson = known_app(*NO_RISK)
    answer(lesson, "hhhh")
    no_need(lesson)
    lesson.advance(10_000)
    send_at_once(lesson, "xxxx")
    assert [(each.pattern, bool(each.resolved_at_ms)) for each in lesson.alerts()] == [
        ("repeated_errors", False),
        ("struggle", True),
    ]


def test_without_the_rule_a_pattern_takes_over_no_alert():
    lesson = known_app(*NO_PATTERNS, ("alert.weigh_answers", "off"))
    answer(lesson, "xh" * 8, every_s=8)
    answer(lesson, "p")
    assert patterns(lesson) == {"struggle": MEDIUM, "prolonged_hesitation": LOW}


def test_a_failing_student_gets_the_alert_of_her_pattern_during_its_cooldown():
    lesson = known_app(*NO_RISK)
    answer(lesson, "xxxo")
    wait(lesson, 130)
    send_at_once(lesson, "xxx")
    assert (len(lesson.alerts()), patterns(lesson)) == (2, {"repeated_errors": MEDIUM})


# --- the way off the list


@pytest.mark.parametrize("failing_s", [20, 25])
def test_a_student_leaves_the_list_10_s_after_the_last_check_at_which_she_failed(failing_s):
    lesson = known_app(*NO_RISK)
    answer(lesson, "hhhh", every_s=5)
    wait(lesson, failing_s)
    answer(lesson, "ooo")
    lesson.advance(6_999)
    assert severity(lesson) == MEDIUM
    lesson.advance(1)
    assert standing(lesson) == []
    check_restored(lesson.entries, len(lesson.entries) - 2)


def test_an_error_after_a_right_answer_does_not_lower_a_high_alert_at_once():
    lesson = known_app(*NO_RISK, *NO_PATTERNS)
    answer(lesson, "xxxxx", every_s=5)
    answer(lesson, "ox")
    assert severity(lesson) == HIGH
    wait(lesson, 10)
    assert severity(lesson) == MEDIUM


def test_a_pattern_of_errors_has_its_severity_while_the_student_is_still_listed():
    lesson = known_app(*NO_RISK)
    answer(lesson, "hhhh" + "o" * 6)
    assert patterns(lesson) == {"struggle": MEDIUM}
    lesson.publish([("correct", 9, lesson.now_ms), ("error", 5, lesson.now_ms)])
    assert patterns(lesson) == {"excessive_errors": HIGH}


def test_all_patterns_of_a_student_fall_when_she_recovers():
    lesson = known_app(*NO_RISK)
    answer(lesson, "xxxxxpb" + "o" * 5)
    assert [each.severity for each in standing(lesson)] == [MEDIUM, MEDIUM, CRITICAL]
    before = len(lesson.entries)
    wait(lesson, 15)
    assert [each.severity for each in standing(lesson)] == [LOW] * 3
    assert lesson.changes().count("SEVERITY_LOWERED") == 3
    check_frozen(lesson.entries, before, lambda: 0)


def test_a_mixed_alert_that_has_fallen_stays_low():
    lesson = known_app()
    answer(lesson, "xxxp" + "o" * 5)
    answer(lesson, "ooox", every_s=5)
    assert severity(lesson) == LOW


def test_a_fallen_alert_rises_again_with_its_pattern():
    lesson = known_app(*NO_RISK)
    answer(lesson, "x" * 8 + "o" * 20)
    assert severity(lesson) == LOW
    answer(lesson, "x" * 8)
    assert severity(lesson) == CRITICAL


def test_an_alert_that_outlasts_its_window_ends_at_its_time():
    lesson = known_app(("alert.exit_after", "20m"))
    answer(lesson, "xh" * 10, every_s=4)
    lesson.advance(16 * 60_000)
    answer(lesson, "o", student="ben")
    wait(lesson, 10)
    assert [each.student_id for each in lesson.windows()] == ["ben"]
    assert standing(lesson)
    lesson.advance(6 * 60_000)
    assert standing(lesson) == []


def test_only_a_check_takes_a_student_off_the_list():
    lesson = known_app(*NO_RISK)
    answer(lesson, "hhhh")
    lesson.publish([("correct", 20, lesson.now_ms)])
    lesson.advance(10_500)
    lesson.errors(0, 0, 0)
    assert patterns(lesson) == {"repeated_errors": MEDIUM}
    lesson.advance(500)
    assert patterns(lesson) == {"repeated_errors": LOW}


def test_in_an_app_without_right_answers_the_risk_of_a_failing_student_rises_with_time():
    lesson = known_app(
        *ANY_RISK,
        ("detector.medium_enter", "0.003"),
        ("detector.medium_exit", "0.002"),
        ("detector.medium_after", "1m"),
    )
    answer(lesson, "h" * 9, every_s=4, app="math")
    assert severity(lesson, app="math") == LOW
    wait(lesson, 60)
    assert severity(lesson, app="math") >= MEDIUM


def test_an_alert_that_the_risk_has_raised_falls_to_its_pattern_when_its_window_is_dropped():
    lesson = known_app(*NO_PATTERNS, ("alert.exit_after", "20m"), ("alert.weigh_answers", "off"))
    answer(lesson, "p" + "xh" * 12, every_s=8)
    lesson.advance(14 * 60_000)
    assert patterns(lesson) == {"prolonged_hesitation": HIGH}
    lesson.advance(2 * 60_000)
    assert patterns(lesson) == {"prolonged_hesitation": LOW}


def test_a_pattern_that_goes_on_keeps_the_severity_of_a_listed_alert():
    lesson = known_app(*NO_RISK)
    answer(lesson, "x" * 8)
    answer(lesson, "xxo" * 5, every_s=10)
    assert severity(lesson) == CRITICAL
    assert "SEVERITY_LOWERED" not in lesson.changes()


def test_without_the_rule_an_alert_that_the_risk_holds_keeps_the_severity_of_its_pattern():
    never_high = ("detector.high_after", "1h"), ("detector.critical_after", "1h")
    lesson = known_app(*never_high, ("alert.weigh_answers", "off"))
    answer(lesson, "xh" * 10, every_s=4)
    wait(lesson, 200)
    assert severity(lesson) == CRITICAL


def test_the_risk_of_a_listed_alert_falls_too():
    lesson = known_app(*NO_RISK)
    answer(lesson, "h" * 9 + "x" * 5)
    wait(lesson, 5)
    (before,) = standing(lesson)
    answer(lesson, "o" * 9)
    wait(lesson, 5)
    (after,) = standing(lesson)
    assert after.severity >= MEDIUM
    assert after.confidence < before.confidence / 1.15


@pytest.mark.parametrize("right", [0, 60])
def test_a_change_of_the_risk_by_less_than_15_percent_or_one_point_is_no_event(right):
    lesson = known_app(*NO_RISK, *NO_PATTERNS, ("alert.excessive_errors", "99"))
    send_at_once(lesson, "o" * right)
    lesson.publish([("error", 4 + 2 * right, lesson.now_ms - 99_000)])
    answer(lesson, "xxxoxxxoooooooo", every_s=5)
    listed = [each for each in events(lesson) if each.alert.severity >= MEDIUM]
    steps = [
        sorted((first.alert.confidence, second.alert.confidence))
        for first, second in pairwise(listed)
        if second.change == alert_pb2.ALERT_CHANGE_UPDATED
    ]
    assert steps
    assert all(high >= 1.15 * low and high >= low + 0.01 for low, high in steps)


@pytest.mark.parametrize(
    ("rule", "wanted"), [("off", [MEDIUM, HIGH, HIGH]), ("on", [HIGH, CRITICAL, LOW])]
)
def test_a_severity_by_risk_counts_one_higher_while_the_student_fails_and_then_as_low(rule, wanted):
    lesson, found = known_app(*NO_PATTERNS, ("alert.weigh_answers", rule)), []
    for marks, every_s in (("xh" * 8, 8), ("xh" * 4, 8), ("o" * 30, 0.5)):
        answer(lesson, marks, every_s)
        wait(lesson, 15 * marks.startswith("o"))
        found.append(severity(lesson))
    assert found == wanted


def test_critical_falls_to_high_with_the_risk_once_the_app_is_known(monkeypatch):
    monkeypatch.setattr(model, "PRIOR_OUTCOMES", 0)
    lesson = known_app(("alert.errors_window", "5m"))
    answer(lesson, "xh" * 10, every_s=5)
    assert severity(lesson) == CRITICAL
    for name in ("usual_errors", "recent_errors", "hints"):
        change_setting(lesson, f"detector.weight_{name}", "0.01")
    wait(lesson, 70)
    assert severity(lesson) == HIGH


@pytest.mark.parametrize("marks", ["x" * 8, "xxxxxp"])
def test_without_the_risk_only_an_app_that_is_not_weighed_has_critical_alerts(marks, monkeypatch):
    monkeypatch.setattr(model, "PRIOR_OUTCOMES", 0)
    lesson = known_app(*NO_RISK)
    for app, wanted in (("reading", HIGH), ("math", CRITICAL)):
        send_at_once(lesson, marks, app=app)
        found = [each.alert for each in events(lesson) if each.alert.app_name == app]
        assert max(each.severity for each in found) == wanted


# --- many failing students


@pytest.fixture
def crowd(monkeypatch):
    """More students fail than are checked together."""
    monkeypatch.setattr(model, "MAX_CHECKS_TOGETHER", len(CLASS) - 1)
    lesson = known_app(*NO_RISK, apps=("math", "reading"))
    for student in CLASS:
        send_at_once(lesson, "hhhh", student=student)
    return lesson


def ends(lesson):
    return [each.resolved_at_ms for each in lesson.alerts()]


def test_students_who_are_checked_in_turn_leave_the_list_in_time_while_they_work(crowd):
    start_ms = crowd.now_ms
    for _ in range(15):
        for student in CLASS:
            crowd.publish([("correct", 3, crowd.now_ms)], student=student)
        crowd.advance(1_000)
    assert all(10_000 <= each - start_ms <= 15_000 for each in ends(crowd))
    check_restored(crowd.entries, 21)


def test_students_who_are_checked_in_turn_stay_listed_until_their_answers_are_old(crowd):
    crowd.advance(295_000)
    assert ends(crowd) == [0] * len(CLASS)
    crowd.advance(15_000)
    assert all(ends(crowd))


@pytest.mark.parametrize(("failing", "in_turn"), [(len(CLASS), True), (len(CLASS) - 1, False)])
def test_checks_come_together_again_when_fewer_students_fail(crowd, failing, in_turn):
    wait(crowd, 10)
    for student in CLASS[failing:]:
        crowd.publish([("correct", 9, crowd.now_ms)], student=student)
    wait(crowd, 30)
    before = len(crowd.entries)
    wait(crowd, 5)
    assert (len(crowd.entries) - before > 1) == in_turn
