"""Answers to sets and written answers list a student by the same rule as metrics."""

from collections import Counter

import pytest
from gaia.answer.v1 import answer_pb2

from tests.state.alerts.answering import (
    HIGH,
    MEDIUM,
    NO_RISK,
    ONE_LISTING_LEVEL,
    act,
    answer,
    events,
    known_app,
    pushes,
    standing,
    wait,
)
from tests.state.answers.quiz import APP, CORRECT, ROOM, WRONG, Quiz
from tests.state.answers.sets import CHOICE, NUMBER, TEXT

GUESSER, FLUENT = "xxxo" * 5, "o" * 15 + "xxxo" + "oooo"
TEXTS = {"x": ("1/3", WRONG), "o": ("1/2", CORRECT)}
HALF = {**NUMBER, "references": ["1/2"]}


class Sets(Quiz):
    """Has an open set of each kind. Each answer goes to a new question."""

    def __init__(self, *settings, **level):
        super().__init__(*NO_RISK, *settings, **level)
        self._used, self._ids = Counter(), {}
        for kind, question in {"choice": CHOICE, "number": HALF, "text": TEXT}.items():
            body = {"classroom_id": ROOM, "title": kind, "questions": [question] * 30}
            stored = self.do(put_set={**body, "state": answer_pb2.SET_STATE_OPEN}).question_set
            self._ids[kind] = stored.question_ids
        self.give("number", "o", student="ben")

    def give(self, kind, marks, every_s=1, student="ana"):
        """Returns the id of the last answer."""
        for mark in marks:
            self.advance(every_s * 1_000)
            text, verdict = TEXTS[mark]
            question_id = self._ids[kind][self._used[kind, student]]
            self._used[kind, student] += 1
            answer_id = self.submit(text, student, question_id=question_id, app_name="gaia")
            if kind == "text":
                self.mark(verdict, answer_id)
        return answer_id

    def row(self):
        (record,) = self.ask(list_lessons={"classroom_id": ROOM}).list_lessons.lessons
        return next(each for each in record.students if each.student_id == "ana")


def story(lesson):
    found = events(lesson)
    return [(each.change, each.alert.pattern, each.alert.severity, each.pushed) for each in found]


@pytest.mark.parametrize("kind", ["choice", "number"])
@pytest.mark.parametrize(
    ("marks", "every_s"), [(GUESSER, 1), (FLUENT, 1), ("xxx", 1), ("xxxxxoxx", 40), ("xxx", 90)]
)
def test_choices_and_numbers_give_the_events_of_metrics(kind, marks, every_s):
    sets, metrics = Sets(), known_app(*NO_RISK, apps=())
    answer(metrics, "o", student="ben")
    sets.give(kind, marks, every_s)
    answer(metrics, marks, every_s)
    for lesson in (sets, metrics):
        wait(lesson, 20)
    assert story(sets) == story(metrics)
    assert bool(story(sets)) == (every_s < 90)


@pytest.mark.parametrize("kind", ["number", "text"])
def test_a_guesser_who_stays_on_the_list_is_pushed_once(kind):
    sets = Sets(("alert.push_budget", "100"))
    sets.give(kind, GUESSER)
    assert len(pushes(sets)) == 1
    assert len({each.start_ms for each in sets.row().alerts}) == 1


@pytest.mark.parametrize("kind", ["number", "text"])
def test_one_hard_question_does_not_make_a_fluent_student_stuck(kind):
    sets = Sets()
    sets.give(kind, FLUENT)
    assert (sets.row().right, sets.row().stuck) == (20, False)


@pytest.mark.parametrize("kind", ["number", "text"])
def test_a_student_is_not_listed_again_right_after_a_visit(kind):
    sets = Sets()
    sets.give(kind, "xxxoxxx")
    act(sets, "record_intervention", sets.alerts()[0], student_id="ana", kind="help")
    until_ms = sets.now_ms + 300_000
    sets.give(kind, "oxxx")
    assert {each.muted_until_ms for each in standing(sets, app="gaia")} == {until_ms}


@pytest.mark.parametrize(("every_s", "is_raised"), [(29, False), (30, True)])
def test_slow_written_answers_raise_their_alert_also_after_many_right_ones(every_s, is_raised):
    sets = Sets()
    sets.give("number", "o" * 15)
    sets.give("text", "xxx", every_s)
    assert ("wrong_answers" in sets.standing()) == is_raised


@pytest.mark.parametrize(("between", "wanted"), [("x", ["wrong_answers"]), ("o", [])])
def test_a_wrong_choice_is_no_part_of_a_written_run_and_a_right_one_ends_it(between, wanted):
    sets = Sets()
    sets.give("text", "xx", 120)
    sets.give("choice", between, 120)
    assert sets.standing() == []
    sets.give("text", "x", 120)
    assert sets.standing() == wanted


@pytest.mark.parametrize(
    "founding", [((), {"level": ONE_LISTING_LEVEL}), ((("alert.weigh_answers", "off"),), {})]
)
def test_at_level_29_or_without_the_rule_slow_numbers_raise_wrong_answers(founding):
    sets = Sets(*founding[0], **founding[1])
    sets.give("number", "xxx", 90)
    assert sets.standing() == ["wrong_answers"]


def test_after_closing_wrong_answers_only_later_answers_list_the_student():
    sets = Sets()
    sets.give("text", "xxx", 40)
    act(sets, "resolve_alert", *sets.alerts())
    sets.give("text", "xxx", 35)
    assert sets.standing() == []
    sets.give("text", "xx", 35)
    assert [each.severity for each in standing(sets, app="gaia")] == [HIGH]


def test_after_closing_another_alert_a_written_run_needs_later_answers():
    quiz = Quiz(*NO_RISK, ("answer.max_attempts", "100"))
    answer(quiz, "o", student="ben", app=APP)
    quiz.graded(WRONG)
    quiz.graded(WRONG)
    answer(quiz, "hh", app=APP)
    assert [each.severity for each in standing(quiz, app=APP)] == [MEDIUM]
    act(quiz, "resolve_alert", *quiz.alerts())
    for wanted in ([], [], ["wrong_answers"]):
        quiz.advance(70_000)
        quiz.graded(WRONG)
        assert quiz.standing() == wanted


def test_a_correction_takes_back_the_listing_that_it_caused_and_no_earlier_one():
    sets = Sets()
    sets.give("number", "xxxxx" + "o" * 20 + "xxxx")
    (earlier,) = sets.row().alerts
    last = sets.give("number", "x")
    assert len(sets.row().alerts) == 2
    sets.mark(CORRECT, last)
    wait(sets, 20)
    assert [each for each in sets.row().alerts if each.stuck] == [earlier]
