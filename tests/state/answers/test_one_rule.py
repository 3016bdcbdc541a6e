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

    def __init__(self, *settings, risk=NO_RISK, **level):
        super().__init__(*risk, *settings, **level)
        self._used, self._ids = Counter(), {}
        for kind, question in {"choice": CHOICE, "number": HALF, "text": TEXT}.items():
            body = {"classroom_id": ROOM, "title": kind, "questions": [question] * 30}
            stored = self.do(put_set={**body, "state": answer_pb2.SET_STATE_OPEN}).question_set
            self._ids[kind] = stored.question_ids
        self.give("number", "o", student="ben")

    def give(self, kind, marks, every_s=1, student="ana"):
        """Returns the id of the last answer."""
        answer_id = ""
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


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["choice", "number", "text"])
@pytest.mark.parametrize(
    ("marks", "every_s"), [(GUESSER, 1), (FLUENT, 1), ("xxx", 1), ("xxxxxoxx", 25)]
)
def test_quick_answers_give_the_events_of_metrics(kind, marks, every_s):
    sets, metrics = Sets(), known_app(*NO_RISK, apps=())
    answer(metrics, "o", student="ben")
    sets.give(kind, marks, every_s)
    answer(metrics, marks, every_s)
    for lesson in (sets, metrics):
        wait(lesson, 20)
    assert story(sets) == story(metrics) != []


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


@pytest.mark.parametrize(
    ("kind", "right", "every_s", "is_raised"),
    [
        ("text", 0, 29, False),
        ("text", 15, 30, True),
        ("number", 4, 30, True),
        ("number", 5, 30, False),
        ("choice", 5, 30, False),
        ("number", 15, 120, True),
    ],
)
def test_a_slow_run_raises_its_alert_unless_right_answers_outweigh_numbers_or_choices(
    kind, right, every_s, is_raised
):
    sets = Sets()
    sets.give("number", "o" * right)
    sets.give(kind, "xxx", every_s)
    assert ("wrong_answers" in sets.standing()) == is_raised


def test_a_quick_run_that_is_marked_too_late_for_the_patterns_raises_its_alert():
    quiz = Quiz(*NO_RISK)
    answer(quiz, "o", student="ben", app=APP)
    ids = [quiz.submit() for _ in range(3)]
    quiz.advance(300_000)
    quiz.mark(WRONG, *ids)
    assert quiz.standing() == ["wrong_answers"]


def test_a_slow_student_who_stays_listed_has_one_entry_for_each_alert():
    sets = Sets(risk=())
    sets.give("number", "x" * 10, 90)
    assert sets.changes().count("SEVERITY_RAISED") > 3
    assert [(each.start_ms, each.end_ms) for each in sets.row().alerts] == [
        (sets.alerts()[-1].listed_at_ms, 0)
    ] * len(sets.alerts())


@pytest.mark.parametrize(
    "founding", [((), {"level": ONE_LISTING_LEVEL}), ((("alert.weigh_answers", "off"),), {})]
)
def test_at_level_29_or_without_the_rule_a_quick_run_raises_wrong_answers(founding):
    sets = Sets(*founding[0], **founding[1])
    sets.give("number", "o" * 9 + "xxx")
    assert "wrong_answers" in sets.standing()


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


def test_right_answers_outweigh_a_slow_run_that_is_only_partly_text():
    sets = Sets()
    sets.give("number", "o" * 15)
    sets.give("text", "xx", 30)
    sets.give("number", "x", 30)
    assert "wrong_answers" not in sets.standing()


@pytest.mark.parametrize("is_visited", [False, True])
def test_a_correction_removes_only_its_alert_from_the_record_unless_it_was_visited(is_visited):
    sets = Sets()
    answer(sets, "?")
    last = sets.give("text", "xxx", 40)
    (run,) = [each for each in sets.alerts() if each.pattern == "wrong_answers"]
    if is_visited:
        act(sets, "record_intervention", run, student_id="ana", kind="help")
    before = len(sets.row().alerts)
    sets.mark(CORRECT, last)
    assert len(sets.row().alerts) == before - (not is_visited) > 0


def test_an_answer_without_a_mark_breaks_a_run():
    quiz = Quiz(*NO_RISK, ("answer.max_attempts", "100"))
    ids = []
    for _ in range(3):
        quiz.advance(70_000)
        ids.append(quiz.submit())
    quiz.mark(WRONG, ids[0], ids[2])
    assert quiz.standing() == []
