"""Records that share a key but differ, are spread over time, or arrive after newer ones."""

from itertools import permutations

import pytest

from tests.state.alerts.test_life import lesson_of
from tests.state.answers.quiz import CORRECT, WRONG, Quiz
from tests.state.answers.test_corrections import record
from tests.state.lessons.test_lessons import HOUR, MINUTE, lessons, work
from tests.state.metrics.lessons import ROOM, Lesson

VERDICTS = {"x": WRONG, "o": CORRECT}


def hand_in(quiz, marks, apart_ms=90_000, **fields):
    """Hands in an answer for each mark: `x` is wrong, `o` right, and `-` stays without one."""
    ids = []
    for mark in marks:
        quiz.advance(apart_ms)
        ids.append(quiz.submit(**fields))
        if mark in VERDICTS:
            quiz.mark(VERDICTS[mark], ids[-1])
    return ids


@pytest.fixture
def quiz():
    return Quiz(("answer.max_attempts", "100"), ("detector.min_decisions", "1000"))


# --- written answers


@pytest.mark.parametrize(("mark", "wrong"), [("x", True), ("o", False)])
@pytest.mark.parametrize("other", [{"app_name": "math"}, {"classroom_id": "6a"}])
def test_a_students_answers_elsewhere_neither_complete_nor_break_her_run(quiz, other, mark, wrong):
    quiz.put("other", **other)
    hand_in(quiz, "x" if wrong else "xx")
    answer_id = quiz.submit(question_id="other", **other)
    quiz.mark(VERDICTS[mark], answer_id, classroom_id=other.get("classroom_id", ROOM))
    hand_in(quiz, "x")
    assert ("wrong_answers" in quiz.standing()) is not wrong


@pytest.mark.parametrize(("apart_min", "open_min"), [(2, 11), (7, 1), (8, 0)])
def test_a_run_counts_until_its_first_answer_is_too_old(quiz, apart_min, open_min):
    hand_in(quiz, "xxx", apart_min * MINUTE)
    last_ms = quiz.now_ms
    quiz.advance(HOUR)
    lengths_min = [round((each.resolved_at_ms - last_ms) / MINUTE) for each in quiz.alerts()]
    assert lengths_min == [open_min] * bool(open_min)


@pytest.mark.parametrize(("earlier", "is_stuck"), [("xo", False), ("x-", False), ("ox", True)])
def test_wrong_answers_on_both_sides_of_another_are_no_ground_for_a_past_alert(
    quiz, earlier, is_stuck
):
    *_, last = hand_in(quiz, f"{earlier}xxx")
    quiz.do(end_lesson={"classroom_id": ROOM})
    quiz.advance(HOUR)
    assert record(quiz).stuck
    quiz.mark(CORRECT, last)
    assert record(quiz).stuck is is_stuck


@pytest.mark.parametrize("order", [1, -1])
def test_a_correction_of_several_answers_counts_from_the_earliest_in_any_order(quiz, order):
    """The last one came after the alert, so its correction alone would only end it."""
    ids = hand_in(quiz, "xxxx", 70_000)
    quiz.mark(CORRECT, *ids[2:][::order])
    assert [each.resolution_note for each in quiz.alerts()] == ["a mark was corrected"]


def test_a_correction_in_one_app_leaves_the_past_alert_of_another(quiz):
    quiz.put("other", app_name="math")
    [answer_id] = hand_in(quiz, "x", question_id="other", app_name="math")
    quiz.advance(10_000)
    quiz.errors(4, 3, 2, 1, 0)
    quiz.publish([("error", -1, quiz.now_ms)])
    quiz.do(end_lesson={"classroom_id": ROOM})
    change = {"name": "alert.repeated_errors", "value": "20"}
    quiz.do(
        update_settings={"changes": [change, {"name": "alert.excessive_errors", "value": "30"}]}
    )
    quiz.mark(CORRECT, answer_id)
    assert record(quiz).stuck


# --- metrics


def test_a_lesson_has_the_same_times_and_figures_in_any_order_of_its_batches():
    for order in permutations([("error", 7), ("correct", 4), ("hint", 0)]):
        log = Lesson()
        for kind, ago_min in order:
            work(log, kind, ago_ms=ago_min * MINUTE)
        log.advance(10 * MINUTE - 1)
        work(log, "correct", student="ben")
        [lesson] = lessons(log)
        ana = lesson.students[0]
        assert (ana.right, ana.wrong, ana.hints, ana.minutes) == (1, 1, 1, 3)
        assert (ana.start_ms, ana.end_ms) == (lesson.start_ms, lesson.start_ms + 7 * MINUTE)


def test_a_batch_that_was_overtaken_does_not_shorten_the_running_lesson():
    log = Lesson()
    work(log, "correct")
    log.advance(2 * MINUTE)
    for ago_ms in (0, MINUTE):
        work(log, "correct", ago_ms=ago_ms)
    assert [each.end_ms for each in lessons(log)] == [log.now_ms]


@pytest.mark.parametrize("batches", [[(0,), (3,)], [(3,), (0,)], [(3, 0)], [(0, 3)]])
def test_a_request_for_help_ends_15_minutes_after_the_newest_in_any_order(batches):
    log = lesson_of("t1")
    asked_ms = log.now_ms
    for ages_min in batches:
        log.publish([("help", 1, asked_ms - each * MINUTE) for each in ages_min])
    log.advance(HOUR)
    assert [round((each.resolved_at_ms - asked_ms) / MINUTE) for each in log.alerts()] == [15]
