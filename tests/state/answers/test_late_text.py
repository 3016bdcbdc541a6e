"""Text that reaches the log after its student was deleted makes the peers clean it again."""

import pytest

from gaia_grpc.state.base.commands import FEATURE_LEVEL, LEAVING_LEVEL, STUDENT_TASKS_LEVEL
from tests.state.access.school import APP, TEACHER
from tests.state.answers.quiz import ROOM, WRONG, Quiz
from tests.state.answers.test_privacy import DAY_MS, SECRET
from tests.state.snapshot_checks import restored, whole

KINDS = ("proposal", "mark", "hand-in", "end of alert", "visit", "visit without alert", "name")


def under_way(kind, **level):
    """Returns a class, and the caller and command of a text about ana."""
    quiz = Quiz(("classroom.own_classes", "on"), **level).secure()
    quiz.do(put_classroom={"classroom_id": ROOM, "teacher_ids": ["kim"], "student_ids": ["ana"]})
    quiz.add("kim", TEACHER)
    quiz.add("tablets", APP, classroom_ids=[ROOM])
    for _ in range(3):
        quiz.graded(WRONG)
    quiz.put("next")
    answer_id = quiz.submit(question_id="next")
    note = {"alert_id": quiz.alerts()[0].alert_id, "note": SECRET}
    visit = {"student_id": "ana", "kind": "help", "note": SECRET}
    names = [{"student_id": "ana", "name": SECRET}]
    calls = (
        ("pat", {"report_marks": quiz.proposals(quiz.take(), WRONG, answer_id, hint=SECRET)}),
        ("kim", {"mark_answers": quiz.marks(WRONG, answer_id, hint=SECRET)}),
        ("tablets", {"submit_answer": quiz.hand_in(SECRET, question_id="next")}),
        ("kim", {"resolve_alert": note}),
        ("kim", {"record_intervention": visit | note}),
        ("kim", {"record_intervention": visit}),
        ("kim", {"put_own_class": {"classroom_id": ROOM, "names": names}}),
    )
    return quiz, *calls[KINDS.index(kind)]


@pytest.mark.parametrize("kind", KINDS)
def test_late_text_is_refused_and_marks_the_log_for_erasure(kind):
    quiz, caller, command = under_way(kind)
    quiz.do(delete_student_data={"student_id": "ana"})
    quiz.machine = restored(whole(quiz.machine))
    with quiz.caller(caller):
        quiz.refuse(**command)
    machine = restored(whole(quiz.machine))
    assert machine.deletion_index == machine.applied_index
    assert SECRET.encode() not in whole(machine)


@pytest.mark.parametrize("kind", KINDS)
def test_text_about_a_classmate_costs_no_snapshot(kind):
    quiz, caller, command = under_way(kind)
    quiz.do(delete_student_data={"student_id": "ben"})
    deletion_index = quiz.machine.applied_index
    with quiz.caller(caller):
        quiz.do(**command)
    assert quiz.machine.deletion_index == deletion_index


@pytest.mark.parametrize(("level", "later_ms"), [(LEAVING_LEVEL - 1, 1), (FEATURE_LEVEL, DAY_MS)])
def test_nor_does_any_at_an_older_level_or_a_day_later(level, later_ms):
    quiz, _, command = under_way("proposal", level=level)
    quiz.do(delete_student_data={"student_id": "ana"})
    deletion_index = quiz.machine.applied_index
    quiz.advance(later_ms)
    quiz.refuse(**command)
    assert quiz.machine.deletion_index == deletion_index


@pytest.mark.parametrize("level", [STUDENT_TASKS_LEVEL - 1, FEATURE_LEVEL])
def test_text_for_a_task_that_is_gone_marks_the_log_from_its_level_on(level):
    quiz = Quiz(level=level)
    quiz.do(delete_student_data={"student_id": "ana"})
    claim = {"task_id": "t-000000000099", "claim_token": 1, "session_id": quiz.grader}
    quiz.refuse(fail_task=claim | {"error": SECRET})
    is_marked = quiz.machine.deletion_index == quiz.machine.applied_index
    assert is_marked == (level >= STUDENT_TASKS_LEVEL)


def about_both(kind, order):
    """Returns a class, and a command with one text about ana and one about ben."""
    quiz = Quiz(("classroom.own_classes", "on"))
    roster = {"classroom_id": ROOM, "teacher_ids": ["kim"], "student_ids": ["ana", "ben"]}
    quiz.do(put_classroom=roster)
    ids = [quiz.submit(student=each) for each in order]
    names = [{"student_id": each, "name": each.title()} for each in order]
    commands = {
        "proposal": {"report_marks": quiz.proposals(quiz.take(), WRONG, *ids, hint=SECRET)},
        "mark": {"mark_answers": quiz.marks(WRONG, *ids, hint=SECRET)},
        "name": {"put_own_class": {"classroom_id": ROOM, "names": names}},
    }
    return quiz, commands[kind]


@pytest.mark.parametrize("order", [("ana", "ben"), ("ben", "ana")])
@pytest.mark.parametrize("kind", ["proposal", "mark", "name"])
def test_late_text_beside_that_of_a_classmate_marks_the_log_too(kind, order):
    quiz, command = about_both(kind, order)
    quiz.do(delete_student_data={"student_id": "ana"})
    quiz.apply_fields(**command)
    assert quiz.machine.deletion_index == quiz.machine.applied_index
