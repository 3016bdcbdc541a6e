"""Each app of a student and each timeline is weighed by itself."""

import pytest

from gaia_grpc.state.alerts import model
from tests.state.alerts.answering import (
    HIGH,
    LOW,
    MEDIUM,
    NO_RISK,
    answer,
    change_setting,
    events,
    known_app,
    no_need,
    patterns,
    send_at_once,
    severity,
    wait,
)
from tests.state.metrics.lessons import Lesson
from tests.state.snapshot_checks import check_restored

APPS = ("math", "reading")


def by_app(lesson):
    return [severity(lesson, app=app) for app in APPS]


@pytest.mark.parametrize("recovers", APPS)
def test_a_student_who_recovers_in_one_app_stays_listed_in_the_other(recovers):
    lesson = known_app(*NO_RISK, apps=APPS)
    for app in APPS:
        answer(lesson, "xxxxx", app=app)
    answer(lesson, "o" * 20, app=recovers)
    assert by_app(lesson) == [LOW if app == recovers else HIGH for app in APPS]
    wait(lesson, 200)
    assert by_app(lesson) == [0 if app == recovers else HIGH for app in APPS]
    check_restored(lesson.entries, 17)


def test_failing_in_one_app_does_not_list_a_student_in_one_where_she_is_fluent():
    lesson = known_app(*NO_RISK, apps=APPS)
    answer(lesson, "xxxxx", app="math")
    answer(lesson, "ooooooxoxox")
    assert by_app(lesson) == [HIGH, LOW]


def test_a_pattern_takes_over_no_alert_of_another_app():
    lesson = known_app(*NO_RISK, apps=APPS)
    answer(lesson, "hhhh", app="math")
    send_at_once(lesson, "xxxx")
    assert [patterns(lesson, app=app) for app in APPS] == [
        {"struggle": MEDIUM},
        {"repeated_errors": MEDIUM},
    ]


def test_no_need_in_one_app_leaves_the_other_as_it_is():
    lesson = known_app(*NO_RISK, apps=APPS)
    answer(lesson, "hhhh", app="math")
    answer(lesson, "hhhh")
    no_need(lesson, app="math")
    wait(lesson, 30)
    assert by_app(lesson) == [0, MEDIUM]


def test_no_need_in_one_app_does_not_discount_earlier_answers_in_the_other():
    lesson = known_app(*NO_RISK, apps=APPS)
    answer(lesson, "hhhh", app="math")
    answer(lesson, "hhh")
    no_need(lesson, app="math")
    for app in APPS:
        answer(lesson, "h", app=app)
    assert by_app(lesson) == [0, MEDIUM]


def test_an_app_is_not_weighed_by_the_right_answers_of_another():
    lesson = known_app(*NO_RISK)
    for app in APPS:
        answer(lesson, "hhhh", app=app)
    assert by_app(lesson) == [0, MEDIUM]


def test_an_app_with_an_older_model_is_not_weighed():
    lesson = known_app(*NO_RISK, apps=APPS)
    change_setting(lesson, "detector.model_math", "math-1")
    for app in APPS:
        answer(lesson, "ooooooox" * 5, app=app)
    assert by_app(lesson) == [HIGH, LOW]


@pytest.mark.parametrize(("known", "wanted"), [("", [MEDIUM, 0]), ("replay", [0, MEDIUM])])
def test_right_answers_make_an_app_known_only_on_their_timeline(known, wanted):
    lesson, timelines = Lesson(*NO_RISK), ("", "replay")
    answer(lesson, "o", student="ben", timeline_id=known)
    for each in timelines:
        answer(lesson, "hhhh", timeline_id=each)
    assert [severity(lesson, timeline_id=each) for each in timelines] == wanted


def test_right_answers_lower_an_alert_in_a_replay():
    lesson = Lesson(*NO_RISK)
    answer(lesson, "xxxooooo", timeline_id="replay")
    assert severity(lesson, timeline_id="replay") == LOW


@pytest.mark.parametrize("is_calibrated", [False, True])
def test_a_replay_lists_as_a_lesson_does_however_many_students_fail_live(
    is_calibrated, monkeypatch
):
    if is_calibrated:
        monkeypatch.setattr(model, "PRIOR_OUTCOMES", 0)

    def history(timeline_id):
        lesson, place = Lesson(), {"timeline_id": timeline_id}
        for marks in ("ohhhh", "x" * 8 + "p", "o" * 12, "xxxxx", "", "", "hxx", "xx", "o" * 9):
            answer(lesson, marks, every_s=5, **place)
            if not marks:
                no_need(lesson, **place)
            wait(lesson, 70)
            lesson.publish([("click", 1, lesson.now_ms)], **place)
        found = [(each.change, each.pushed, each.alert) for each in events(lesson, **place)]
        return [(*head, a.pattern, a.severity, a.resolved_at_ms) for *head, a in found]

    live = history("")
    assert {each[3] for each in live} >= {LOW, MEDIUM, HIGH}
    monkeypatch.setattr(model, "MAX_CHECKS_TOGETHER", 0)
    assert history("replay") == live
