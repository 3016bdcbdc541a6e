"""At a released feature level alerts never change, to the byte: results are in the chain hash."""

import random
from hashlib import sha256

import pytest

from tests.state.alerts.answering import (
    NO_PATTERNS,
    NO_RISK,
    act,
    answer,
    change_setting,
    events,
    known_app,
    send_at_once,
    standing,
    wait,
)
from tests.state.answers.quiz import APP, WRONG, Quiz
from tests.state.metrics.lessons import ROOM, Lesson
from tests.state.metrics.scenario import run
from tests.state.snapshot_checks import whole

pytestmark = pytest.mark.usefixtures("no_outage")

PINNED = {
    0: "736bd6948e01433419b18147b588ccfa2c6a803ae4dade1fc3ec9ae9fd5e7e2b",
    1: "8cdcfd8faa9c5348997c8842292b189465fd1139e221983329961ba02a41c6cc",
    2: "734eae7185fb73840062612c3f8d7040bd70169f6f8646c07027b7028f7bf81f",
}
"""Made by the first version, which had only patterns of errors. Never change these."""


@pytest.mark.slow
@pytest.mark.parametrize("seed", sorted(PINNED))
def test_a_log_of_the_first_level_hashes_as_it_did(seed: int) -> None:
    lesson = run(seed, 400, level=0)
    found = lesson.machine.state_hash()
    assert found is not None
    assert found[1].hex() == PINNED[seed]
    assert len(lesson.changes()) > 50
    assert not any(event.pushed for event in lesson.events(limit=1_000).events)


class MeasuredLesson(Lesson):
    """Adds up the work estimates, which decide where every peer ends a full entry."""

    work_us = 0

    def apply_raw(self, kind, data):
        result = super().apply_raw(kind, data)
        self.work_us += self.machine._context.work.spent_us
        return result


SPELLS = ("xxxxxo", "xxhho", "ooooox", "ooooo", "xxxhpbo?")
ACTIONS = (
    ("resolve_alert", {}),
    ("resolve_alert", {}),
    ("acknowledge_alert", {}),
    ("snooze_alert", {"duration_ms": 20_000}),
)


def lesson_with_spells(seed, level):
    """Two students have good and bad spells in two apps, and a teacher reacts to some alerts."""
    draw, lesson = random.Random(seed), MeasuredLesson(level=level)
    lesson.do(put_classroom={"classroom_id": ROOM, "teacher_ids": ["t", "u"]})
    for _ in range(30):
        place = {"student": draw.choice(["ana", "ana", "ben"]), "app": draw.choice("aaab")}
        marks = draw.choices(draw.choice(SPELLS), k=draw.randint(3, 12))
        if every_s := draw.choice([0, 0.1, 1, 4, 9]):
            answer(lesson, marks, every_s, **place)
        else:
            send_at_once(lesson, marks, **place)
        if (alerts := standing(lesson, **place)) and draw.random() < 0.4:
            command, fields = draw.choice(ACTIONS)
            act(lesson, command, draw.choice(alerts), **fields)
        lesson.advance(draw.choice([0, 0, 0, 12_000, 130_000]))
    lesson.advance(400_000)
    return lesson


PINNED_SPELLS = {
    (28, 0): ("5ca0b556990c62a7", 58_792),
    (29, 0): ("3d7cd25cbaabd41b", 159_451),
    (29, 1): ("1f48bed76e671be4", 200_257),
    (29, 2): ("8b1e7d6872646a0e", 107_228),
}
"""By level and seed: a digest of the events, and the work. Made by 0.9.0. Never change these."""


@pytest.mark.slow
@pytest.mark.parametrize(("level", "seed"), PINNED_SPELLS)
def test_a_released_level_gives_the_events_and_work_estimates_of_its_release(level, seed):
    lesson = lesson_with_spells(seed, level)
    found = [each.SerializeToString(deterministic=True) for each in events(lesson)]
    assert len(found) > 30
    assert (sha256(b"".join(found)).hexdigest()[:16], lesson.work_us) == PINNED_SPELLS[level, seed]


def digest_after_visits_and_a_move(seed):
    lesson = lesson_with_spells(seed, 29)
    for app, classroom_id in (("a", ROOM), ("b", ROOM), ("a", "6a")):
        answer(lesson, "xxxxx" + "o" * 12, app=app, classroom_id=classroom_id)
        act(lesson, "record_intervention", lesson.alerts()[0], student_id="ana", kind="help")
    lesson.do(end_lesson={"classroom_id": ROOM})
    return sha256(whole(lesson.machine)).hexdigest()[:16]


PINNED_STATES = {3: "d793cc46b125bf4d", 4: "3943e8ee8c8eab0c"}
"""By seed, at level 29. Made by 0.9.0. Never change these."""


@pytest.mark.slow
@pytest.mark.parametrize("seed", PINNED_STATES)
def test_a_released_level_stores_the_records_and_limits_of_its_release(seed):
    assert digest_after_visits_and_a_move(seed) == PINNED_STATES[seed]


def move_after_a_fall():
    lesson = known_app(*NO_RISK, *NO_PATTERNS, level=29)
    answer(lesson, "xxxxxo")
    wait(lesson, 20)
    answer(lesson, "o", classroom_id="6a")
    return lesson


def turn_the_rule_off():
    lesson = known_app(*NO_RISK, *NO_PATTERNS, level=29)
    answer(lesson, "xhxh")
    change_setting(lesson, "alert.weigh_answers", "off")
    wait(lesson, 20)
    return lesson


def close_a_run_of_written_answers():
    quiz = Quiz(*NO_RISK, ("answer.max_attempts", "100"), level=29)
    answer(quiz, "o", student="ben", app=APP)
    for _ in range(3):
        quiz.advance(70_000)
        quiz.graded(WRONG)
    act(quiz, "resolve_alert", *quiz.alerts())
    return quiz


def push_before_there_was_a_limit():
    return lesson_with_spells(0, 11)


PINNED_STORIES = {
    push_before_there_was_a_limit: "f5706a49fa865fff",
    move_after_a_fall: "8b53c5fcb6bb695f",
    turn_the_rule_off: "718a07857ac463fa",
    close_a_run_of_written_answers: "f2f33a24c599fc13",
}
"""Digests of the state. Made by 0.9.0. Never change these."""


@pytest.mark.parametrize("story", PINNED_STORIES)
def test_what_a_later_level_corrects_stays_as_released_below_it(story):
    assert sha256(whole(story().machine)).hexdigest()[:16] == PINNED_STORIES[story]
