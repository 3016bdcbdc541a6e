"""Base rates: learnt from outcomes for each app, equal on every peer, bounded, and shown."""

import pytest

from gaia_grpc.state.alerts import app_rates
from gaia_grpc.state.base.commands import FEATURE_LEVEL
from tests.state.metrics.lessons import Lesson
from tests.state.snapshot_checks import check_restored

CLASS = [f"s{number}" for number in range(8)]


def work(lesson: Lesson, app: str, marks: str, minutes: int = 15, timeline_id: str = "") -> None:
    """A class that answers every 20 s: `x` wrong, `o` right, `h` a hint, again and again."""
    names = {"x": "error", "o": "correct", "h": "hint"}
    for turn in range(minutes * 3):
        kind = names[marks[turn % len(marks)]]
        lesson.send(
            *(
                lesson.batch(
                    [(kind, 1, lesson.now_ms)], student=each, app=app, timeline_id=timeline_id
                )
                for each in CLASS
            )
        )
        lesson.advance(20_000)


def rates(lesson: Lesson) -> dict[str, float]:
    found = lesson.ask(get_settings={}).get_settings.settings.base_rates
    return {each.app_name: each.base_rate for each in found}


def test_each_app_gets_the_rate_of_its_students() -> None:
    lesson = Lesson()
    work(lesson, "hard", "xxo")
    work(lesson, "easy", "oooox")
    found = rates(lesson)
    assert list(found) == ["easy", "hard"]
    assert found["easy"] < 0.07 < 0.1 < 0.3 < found["hard"]
    lesson.errors(0, 1, 2, 3, 4, student="ben", app="hard")
    alert = lesson.alerts(student_id="ben")[0]
    assert alert.base_rate == found["hard"]
    assert alert.model_version == "any-1"
    assert f"usual in this app: {found['hard']:.0%}".replace("%", " %") in alert.explanation


def test_hints_count_as_errors_do() -> None:
    lesson = Lesson()
    work(lesson, "a", "hhoo")
    work(lesson, "b", "hhoxoh")
    found = rates(lesson)
    assert found["a"] < 0.1 < found["b"]


@pytest.mark.slow
@pytest.mark.uncounted
def test_a_rate_is_bounded_and_needs_outcomes() -> None:
    lesson = Lesson()
    work(lesson, "only-right", "o", minutes=120)
    work(lesson, "few", "xooooooooooooooooooo", minutes=4)
    found = rates(lesson)
    assert found["only-right"] == 0.01
    assert found["few"] == 0.1


def test_a_restored_peer_learns_the_same() -> None:
    lesson = Lesson()
    work(lesson, "math", "xxo", minutes=8)
    begin_at = len(lesson.entries)
    work(lesson, "math", "xo", minutes=8)
    work(lesson, "reading", "xo", minutes=3)
    check_restored(lesson.entries, begin_at)


def test_a_replay_learns_for_itself() -> None:
    lesson = Lesson()
    work(lesson, "math", "xxo", timeline_id="t")
    assert rates(lesson) == {}
    lesson.errors(0, 1, 2, student="ben", app="math", timeline_id="t")
    lesson.errors(0, 1, 2, student="ben", app="math")
    assert lesson.alerts(student_id="ben", timeline_id="t")[0].base_rate > 0.2
    assert lesson.alerts(student_id="ben")[0].base_rate == 0.1


def test_of_too_many_apps_the_one_that_taught_nothing_for_longest_goes(monkeypatch) -> None:
    monkeypatch.setattr(app_rates, "MOST_APPS", 3)
    lesson = Lesson()
    for app, timeline_id in (("a", ""), ("b", ""), ("c", "t"), ("d", ""), ("e", "")):
        lesson.errors(0, app=app, timeline_id=timeline_id)
        lesson.advance(1_000)
    assert list(rates(lesson)) == ["b", "d", "e"]


def test_below_its_level_nothing_is_learnt() -> None:
    assert FEATURE_LEVEL >= 12
    lesson = Lesson(level=11)
    work(lesson, "math", "xxo")
    assert rates(lesson) == {}
    lesson.errors(0, 1, 2, app="math")
    assert {alert.model_version for alert in lesson.alerts()} == {"math-1"}
    lesson.do(raise_feature_level={"level": 12})
    work(lesson, "math", "xxo", minutes=8)
    assert rates(lesson)["math"] > 0.1
    lesson.errors(0, 1, 2, app="math", student="ben")
    assert lesson.alerts()[0].model_version == "any-1"
    check_restored(lesson.entries, len(lesson.entries) - 100)


def test_a_calm_student_is_pushed_once_an_hour() -> None:
    """Bursts of errors between many right answers: records each time, but one push."""
    lesson = Lesson()
    for _ in range(4):
        lesson.publish([("correct", 1, lesson.now_ms - 5_000 - at) for at in range(20)])
        lesson.errors(0, 1, 2, 3, 4)
        lesson.advance(840_000)
        lesson.publish([("correct", 1, lesson.now_ms)])
    alerts = lesson.alerts()
    assert [alert.pattern for alert in alerts] == ["excessive_errors"] * 4
    assert [alert.pushed for alert in alerts] == [False, False, False, True]
    lesson.errors(*range(9))  # critical
    assert lesson.alerts()[0].pushed
    check_restored(lesson.entries, len(lesson.entries) - 2)
