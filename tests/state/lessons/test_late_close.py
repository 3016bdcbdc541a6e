"""A teacher closes an alert that ended while she was with the student."""

import pytest

from gaia_grpc.state.alerts.notification import ON_THE_WAY_MS
from gaia_grpc.state.base.commands import LATE_CLOSE_LEVEL
from tests.state.alerts.answering import NO_RISK, answer, events, known_app, no_need, standing
from tests.state.answers.quiz import APP, CORRECT, WRONG, Quiz
from tests.state.lessons.test_listed import row
from tests.state.metrics.lessons import ROOM
from tests.state.snapshot_checks import check_frozen, check_restored


def recovered(marks="xxxxx", **level):
    """Returns a lesson, and Ana's alert, which has just ended by itself."""
    lesson = known_app(*NO_RISK, **level)
    lesson.do(put_classroom={"classroom_id": ROOM, "student_ids": ["ana", "ben"]})
    answer(lesson, marks)
    while standing(lesson):
        answer(lesson, "o", every_s=10)
    (alert,) = lesson.alerts()
    return lesson, alert


def close(lesson, alert, **fields):
    """Returns the result for a teacher who set off as soon as the alert was raised."""
    until = {"answers_until_ms": alert.create_time.ToMilliseconds()}
    body = {"alert_id": alert.alert_id, "teacher_id": "kim", **until, **fields}
    return lesson.apply_fields(resolve_alert=body)


@pytest.mark.parametrize("marks", ["xxxxx", "?"])
def test_it_changes_the_lessons_record_and_no_alert(marks):
    lesson, alert = recovered(marks)
    before, (entry,) = events(lesson), row(lesson).alerts
    assert entry.unanswered
    for _ in range(2):
        assert close(lesson, alert).alert == alert
    entry.closed_by_teacher, entry.unanswered = True, False
    assert (list(row(lesson).alerts), row(lesson).waited_in_vain) == ([entry], False)
    assert (events(lesson), list(lesson.alerts())) == (before, [alert])
    check_restored(lesson.entries, len(lesson.entries) - 2)
    check_frozen(lesson.entries, len(lesson.entries) - 2, lambda: 0)


def test_it_neither_hides_nor_answers_a_later_listing():
    lesson, alert = recovered()
    answer(lesson, "xxxxx", app="math")
    listing = standing(lesson, app="math")
    close(lesson, alert)
    assert standing(lesson, app="math") == listing != []
    assert [each.unanswered for each in row(lesson).alerts] == [False, True]


@pytest.mark.parametrize(("late_ms", "reason"), [(0, ""), (1, "ALERT_RESOLVED")])
def test_it_counts_for_five_minutes(late_ms, reason):
    lesson, alert = recovered()
    lesson.advance(alert.resolved_at_ms + ON_THE_WAY_MS + late_ms - lesson.now_ms)
    assert close(lesson, alert).refusal.reason == reason
    assert row(lesson).waited_in_vain == bool(reason)


def test_the_alert_must_have_been_open_when_the_teacher_set_off():
    lesson, alert = recovered()
    for until_ms in (0, alert.create_time.ToMilliseconds() - 1, alert.resolved_at_ms + 1):
        assert close(lesson, alert, answers_until_ms=until_ms).refusal.reason == "ALERT_RESOLVED"
    assert close(lesson, alert, teacher_id="").refusal.reason == "INVALID_ARGUMENT"
    assert row(lesson).waited_in_vain
    assert close(lesson, alert, answers_until_ms=alert.resolved_at_ms).alert == alert


def test_it_is_refused_below_its_level():
    lesson, alert = recovered(level=LATE_CLOSE_LEVEL - 1)
    assert close(lesson, alert).refusal.reason == "ALERT_RESOLVED"
    assert row(lesson).waited_in_vain


def test_it_is_refused_for_an_alert_that_a_teacher_has_closed():
    lesson = known_app(*NO_RISK)
    answer(lesson, "xxxxx")
    no_need(lesson)
    assert close(lesson, *lesson.alerts()).refusal.reason == "ALERT_RESOLVED"


def test_it_is_refused_for_an_alert_that_rested_on_a_corrected_mark():
    quiz = Quiz(*NO_RISK)
    answer(quiz, "o", student="ben", app=APP)
    answer_id = quiz.graded(WRONG)
    answer(quiz, "hhh", app=APP)
    quiz.mark(CORRECT, answer_id)
    assert close(quiz, *quiz.alerts()).refusal.reason == "ALERT_RESOLVED"


def test_it_is_refused_for_the_alert_of_a_replay():
    lesson = known_app(*NO_RISK)
    lesson.errors(*range(5), timeline_id="t", sent_at_ms=lesson.now_ms)
    later_ms = lesson.now_ms + 600_000
    lesson.publish([("correct", 1, later_ms)], timeline_id="t", sent_at_ms=later_ms)
    (alert,) = lesson.alerts(timeline_id="t")
    assert close(lesson, alert).refusal.reason == "ALERT_RESOLVED"


def test_it_is_refused_for_an_operators_alert():
    lesson = known_app()
    for lost in (True, False):
        lesson.do(report_peer={"node_id": "n2", "lost": lost})
    (alert,) = lesson.alerts(kind="ALERT_KIND_OPERATIONAL")
    assert close(lesson, alert).refusal.reason == "ALERT_RESOLVED"
