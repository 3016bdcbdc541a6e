"""Who is listed: right and wrong answers decide it together."""

import random
from collections import Counter

import pytest
from gaia.alert.v1 import alert_pb2

from gaia_grpc.state.alerts import model
from gaia_grpc.state.base.commands import FEATURE_LEVEL
from gaia_grpc.testing import traces
from tests.state.alerts.answering import (
    CRITICAL,
    HIGH,
    KINDS,
    LOW,
    MEDIUM,
    UNWEIGHED_LEVEL,
    answer,
    events,
    known_app,
    no_need,
    pushes,
    send_at_once,
    severity,
    standing,
    wait,
)
from tests.state.metrics.lessons import Lesson
from tests.state.snapshot_checks import check_restored
from tests.support.quick_run import few


def test_many_failing_students_are_checked_in_turn_and_each_every_5_s(monkeypatch):
    lesson, checks = known_app(), []
    students = [f"student-{number}" for number in range(6 * model.MAX_CHECKS_TOGETHER)]
    for student in students:
        lesson.publish([("error", 1, lesson.now_ms - at) for at in range(5)], student=student)
    wait(lesson, 5)
    judge = model.FailingRule.judge

    def noted(rule, window, now_ms, **options):
        checks.append((id(window), now_ms))
        return judge(rule, window, now_ms, **options)

    with monkeypatch.context() as patch:
        patch.setattr(model.FailingRule, "judge", noted)
        for _ in range(10_000 // model.CHECK_SLOT_MS):
            lesson.advance(model.CHECK_SLOT_MS)
    assert list(Counter(window for window, _ in checks).values()) == [2] * len(students)
    assert max(Counter(now_ms for _, now_ms in checks).values()) <= model.MAX_CHECKS_TOGETHER


# --- patterns among right answers


def test_a_fluent_student_gets_low_alerts_that_name_the_pattern():
    lesson = known_app()
    answer(lesson, "ooooooox" * 5)
    assert [(each.pattern, each.severity) for each in standing(lesson)] == [
        ("excessive_errors", LOW)
    ]
    assert {each.alert.severity for each in events(lesson)} == {LOW}
    assert pushes(lesson) == []


def test_two_patterns_together_list_no_fluent_typist():
    lesson = known_app()
    answer(lesson, "o" * 20)
    now_ms = lesson.now_ms
    lesson.publish([("backspace", 14, now_ms), ("error", 1, now_ms), ("pause", 40, now_ms)])
    found = {each.pattern: each.severity for each in standing(lesson)}
    assert found == {"repeated_corrections": LOW, "prolonged_hesitation": LOW}


def test_a_fall_of_the_accuracy_among_many_right_answers_is_low():
    lesson = known_app()
    for value in [1] * 12 + [0]:
        lesson.advance(1_000)
        lesson.publish([("accuracy", value, lesson.now_ms)])
    assert [(each.pattern, each.severity) for each in standing(lesson)] == [
        ("performance_degradation", LOW)
    ]


def test_a_sum_of_errors_is_no_run():
    lesson = known_app()
    lesson.publish([("correct", 36, lesson.now_ms), ("error", 5, lesson.now_ms)])
    assert severity(lesson) == LOW


@pytest.mark.parametrize(("marks", "wanted"), [("xooo" * 10, LOW), ("o" * 30 + "x" * 5, HIGH)])
def test_answers_of_one_time_keep_the_order_of_their_batch(marks, wanted):
    lesson = known_app()
    lesson.publish([(KINDS[mark], 1, lesson.now_ms) for mark in marks])
    assert severity(lesson) == wanted
    wait(lesson, 20)
    answer(lesson, "x")
    assert severity(lesson) == LOW


def test_the_corrections_of_a_run_do_not_make_a_typist_critical():
    lesson = known_app()
    answer(lesson, "o" * 40)
    for _ in range(6):
        lesson.advance(1_000)
        lesson.publish([("error", 1, lesson.now_ms), ("backspace", 2, lesson.now_ms)])
    found = {each.pattern: each.severity for each in standing(lesson)}
    assert found == {"excessive_errors": HIGH, "repeated_corrections": LOW}


def test_a_pattern_joins_the_alert_that_a_teacher_has_answered():
    lesson = known_app()
    answer(lesson, "xoxoxx", every_s=31)
    (first,) = standing(lesson)
    lesson.do(acknowledge_alert={"alert_id": first.alert_id, "teacher_id": "t"})
    answer(lesson, "x")
    (alert,) = lesson.alerts()
    assert (first.pattern, alert.pattern) == ("struggle", "repeated_errors")
    assert alert.muted_until_ms > lesson.now_ms
    wait(lesson, 400)
    assert standing(lesson) == []
    for begin_at in range(6, 14):
        check_restored(lesson.entries, begin_at)


def test_three_errors_list_a_student_until_five_answers_are_right():
    lesson = known_app()
    answer(lesson, "xxxoooo")
    assert severity(lesson) == MEDIUM
    answer(lesson, "o")
    assert severity(lesson) == LOW


# --- failing students


@pytest.mark.parametrize(
    ("marks", "wanted"),
    [("xxx", 0), ("xxxx", MEDIUM), ("hhhh", MEDIUM), ("ooxhxh", MEDIUM), ("oooxhxh", 0)],
)
def test_a_slow_student_is_listed_without_a_pattern(marks, wanted):
    lesson = known_app()
    answer(lesson, marks, every_s=35)
    listed = [each for each in standing(lesson) if each.severity >= MEDIUM]
    assert [(each.pattern, each.severity) for each in listed] == [("struggle", wanted)] * bool(
        wanted
    )


@pytest.mark.parametrize("every_s", [0.001, 1, 40])
def test_five_errors_in_a_row_are_high_at_once_after_any_number_of_right_answers(every_s):
    lesson = known_app()
    answer(lesson, "o" * 60)
    answer(lesson, "xxxx", every_s)
    assert severity(lesson) < MEDIUM
    answer(lesson, "x", every_s)
    assert severity(lesson) == HIGH
    assert pushes(lesson) == [HIGH]


def test_a_run_counts_in_any_size_of_batch_and_any_order():
    for sends in (["ooooooooxxxxxoo"], ["oooooooo", "xxxxxoo"]):
        lesson = known_app()
        for marks in sends:
            lesson.advance(20_000)
            send_at_once(lesson, marks)
        assert severity(lesson) == HIGH
    lesson = known_app()
    answer(lesson, "ooooooooxxxxoo")
    lesson.publish([("error", 1, lesson.now_ms - 3_500)])
    assert severity(lesson) == HIGH


@pytest.mark.parametrize("right_comes_first", [True, False])
def test_a_student_who_gives_up_stays_listed_until_her_errors_leave_the_window(right_comes_first):
    lesson = known_app() if right_comes_first else Lesson()
    answer(lesson, "xxxxx")
    lesson.publish([("correct", 1, lesson.now_ms)], student="ben")
    wait(lesson, 290)
    assert severity(lesson) == HIGH
    wait(lesson, 30)
    (alert,) = lesson.alerts()
    assert alert.state == alert_pb2.ALERT_STATE_RESOLVED
    assert alert.resolved_at_ms - alert.detected_at_ms >= 295_000
    check_restored(lesson.entries, 9)


@pytest.mark.parametrize(
    "values", [[0, 0.4, 0, 0.5, 0], [10, 40, 20, 50, 30], [0, 0, 0, 0, 40, 0.9]]
)
def test_five_low_accuracies_are_a_run(values):
    lesson = known_app()
    answer(lesson, "o" * 30)
    lesson.advance(100_000)
    lesson.publish([("accuracy", each, lesson.now_ms - 9 + at) for at, each in enumerate(values)])
    assert severity(lesson) == HIGH


def test_time_alone_lists_nobody():
    lesson = known_app()
    answer(lesson, "o" * 20)
    answer(lesson, "xxoxx", every_s=35)
    wait(lesson, 400)
    assert all(each.alert.severity == LOW for each in events(lesson))


def test_a_student_who_recovers_leaves_the_list_and_is_not_escalated():
    lesson = known_app()
    answer(lesson, "xxxxx" + "o" * 5)
    assert severity(lesson) == HIGH, "one right answer must not make the list flicker"
    wait(lesson, 15)
    assert severity(lesson) == LOW
    answer(lesson, "ooox" * 40)
    assert severity(lesson) == LOW
    assert "ESCALATED" not in lesson.changes()
    check_restored(lesson.entries, 13)


def test_a_push_that_waits_is_dropped_when_the_student_recovers():
    lesson = known_app(("alert.push_budget", "1"))
    lesson.errors(0, 1, 2, 3, 4, student="cem")
    answer(lesson, "xxxxx" + "o" * 10)
    wait(lesson, 90)
    assert [each.alert.student_id for each in events(lesson) if each.pushed] == ["cem"]


def test_a_pattern_that_is_over_no_longer_raises_a_listed_alert():
    lesson = known_app(("detector.high_enter", "0.99"), ("detector.critical_enter", "1"))
    answer(lesson, "x" * 8 + "o")
    assert severity(lesson) == CRITICAL
    wait(lesson, 135)
    assert severity(lesson) == MEDIUM


def test_a_subscriber_to_listed_alerts_learns_that_one_has_fallen_and_ended():
    lesson = known_app()
    answer(lesson, "xxxxx" + "o" * 20)
    wait(lesson, 400)
    assert lesson.changes(min_severity=MEDIUM)[-2:] == ["SEVERITY_LOWERED", "RESOLVED"]
    assert lesson.changes(min_severity=CRITICAL) == []
    check_restored(lesson.entries, len(lesson.entries) - 1)


def test_a_listed_alert_has_the_current_risk():
    lesson = known_app(("detector.high_enter", "0.99"), ("detector.critical_enter", "1"))
    answer(lesson, "hhhh")
    first = standing(lesson)[0].confidence
    answer(lesson, "h" * 12)
    wait(lesson, 5)
    (alert,) = standing(lesson)
    assert alert.confidence > 1.2 * first
    assert int(alert.explanation.partition(" hints")[0]) > 12
    updates = [each for each in events(lesson) if each.change == alert_pb2.ALERT_CHANGE_UPDATED]
    assert 1 <= len(updates) <= 4
    assert not any(each.pushed for each in updates)


# --- the cooldown


def test_new_trouble_reopens_an_alert_during_the_cooldown():
    lesson = known_app()
    answer(lesson, "xxxxx" + "o" * 20)
    wait(lesson, 120)
    assert standing(lesson) == []
    answer(lesson, "xxxx")
    assert severity(lesson) < MEDIUM
    answer(lesson, "x")
    assert severity(lesson) == HIGH


@pytest.mark.parametrize(
    ("first", "new", "wanted"), [("x" * 8, "xxxx", MEDIUM), ("hhhhhh", "hoxhh", MEDIUM)]
)
def test_after_no_need_only_new_answers_count(first, new, wanted):
    lesson = known_app()
    answer(lesson, first)
    no_need(lesson)
    wait(lesson, 20)
    answer(lesson, new[:-1])
    assert severity(lesson) < MEDIUM
    answer(lesson, new[-1])
    assert severity(lesson) >= wanted
    wait(lesson, 200)
    assert severity(lesson) >= wanted
    check_restored(lesson.entries, len(first) + 4)


def test_a_worse_pattern_reopens_an_alert_after_no_need():
    lesson = known_app()
    answer(lesson, "xxx")
    no_need(lesson)
    answer(lesson, "xx")
    assert severity(lesson) == HIGH


# --- pushes


def test_within_an_hour_only_a_higher_severity_is_pushed_again():
    lesson = known_app()
    for marks in ("xxxxx", "xxxxx", "x" * 8):
        answer(lesson, marks + "o" * 20)
        wait(lesson, 400)
    assert len(lesson.alerts()) == 3
    assert pushes(lesson) == [HIGH, CRITICAL]


def test_a_severity_that_rises_right_after_a_push_is_not_pushed():
    lesson = known_app()
    answer(lesson, "x" * 8)
    assert (severity(lesson), pushes(lesson)) == (CRITICAL, [HIGH])


def test_critical_needs_a_high_risk_once_the_app_is_known(monkeypatch):
    monkeypatch.setattr(model, "PRIOR_OUTCOMES", 0)
    lesson = known_app()
    answer(lesson, "o" * 10 + "x" * 8)
    assert severity(lesson) == HIGH
    answer(lesson, "xh" * 20, every_s=5)
    assert standing(lesson)[0].confidence > 0.3
    assert severity(lesson) == CRITICAL


def test_a_run_with_a_low_risk_is_only_listed_once_the_app_is_known(monkeypatch):
    for outcomes, wanted in ((10**6, [HIGH]), (1, [])):
        monkeypatch.setattr(model, "PRIOR_OUTCOMES", outcomes)
        lesson = known_app()
        answer(lesson, "o" * 150, every_s=10)
        answer(lesson, "xxxxx")
        assert standing(lesson)[0].confidence < 0.2
        assert (severity(lesson), pushes(lesson)) == (HIGH, wanted)


# --- what stays as released


def _random_lesson(lesson, seed, kinds):
    draw = random.Random(seed)
    for _ in range(150):
        lesson.advance(draw.choice([100, 2_000, 5_000, 5_000, 30_000]))
        lesson.publish([(draw.choice(kinds), 1, lesson.now_ms)], student=draw.choice("ab"))
        if draw.random() < 0.03 and (alerts := lesson.alerts()) and not alerts[0].resolved_at_ms:
            lesson.do(resolve_alert={"alert_id": alerts[0].alert_id, "teacher_id": "t"})
    wait(lesson, 400)
    found = [(each.change, each.pushed, each.alert) for each in events(lesson)]
    assert len(found) > 5
    return [(*head, a.student_id, a.pattern, a.severity, a.resolved_at_ms) for *head, a in found]


@pytest.mark.parametrize("seed", range(3))
def test_an_app_without_right_answers_gets_the_alerts_of_the_last_release(seed):
    kinds = ["error", "error", "hint", "backspace"]
    released = _random_lesson(Lesson(level=UNWEIGHED_LEVEL), seed, kinds)
    assert _random_lesson(Lesson(), seed, kinds) == released


@pytest.mark.parametrize("seed", few(range(3), 1))
def test_one_setting_restores_the_alerts_of_the_last_release(seed):
    kinds = ["error", "error", "correct", "correct", "hint", "backspace"]
    released = _random_lesson(Lesson(level=UNWEIGHED_LEVEL), seed, kinds)
    assert _random_lesson(Lesson(("alert.weigh_answers", "off")), seed, kinds) == released
    assert _random_lesson(Lesson(), seed, kinds) != released


def test_an_upgrade_turns_the_rule_on():
    lesson = known_app(level=UNWEIGHED_LEVEL)
    answer(lesson, "ooooooox" * 5)
    assert severity(lesson) == HIGH
    lesson.do(raise_feature_level={"level": FEATURE_LEVEL})
    answer(lesson, "o")
    assert severity(lesson) == LOW
    check_restored(lesson.entries, len(lesson.entries) - 3)


@pytest.mark.parametrize("trouble", traces.TROUBLES)
def test_the_simulators_troubles_keep_their_severities(trouble):
    def alerts(level, seed):
        draw, lesson = random.Random(seed), known_app(level=level)
        # `Simulator.work`, and then `struggle`.
        work = [traces.normal(draw) for _ in range(2)]
        samples = traces.shuffled(draw, *work, traces.TROUBLES[trouble](draw))
        lesson.publish([(kind, value, lesson.now_ms - age_ms) for kind, value, age_ms in samples])
        return [(each.pattern, each.severity, each.pushed) for each in standing(lesson)]

    for seed in range(5):
        assert alerts(FEATURE_LEVEL, seed) == alerts(UNWEIGHED_LEVEL, seed) != []


# --- the text


def test_the_usual_errors_of_a_new_student_are_her_own():
    lesson = known_app()
    answer(lesson, ("o" * 28 + "x") * 4, every_s=2)
    answer(lesson, "xxxx")
    assert "8 of 120 answers wrong in 5 min (usual for this student: 4 of 120)" in (
        standing(lesson)[0].explanation
    )
