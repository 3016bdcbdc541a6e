"""Who reaches an answer, and how it ends."""

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.state.answers.table import AnswerTable
from tests.state.access.school import APP, TEACHER, WORKER
from tests.state.answers.quiz import CORRECT, GRADE, OPEN, REGRADE, ROOM, WAITING, WRONG, Quiz
from tests.state.snapshot_checks import whole

DAY_MS = 86_400_000
SECRET = "my name is Annabel"


@pytest.fixture
def quiz():
    quiz = Quiz().secure()
    for room, teacher, students in ((ROOM, "kim", ["ana", "ben"]), ("6a", "lee", ["ana", "cem"])):
        roster = {"classroom_id": room, "teacher_ids": [teacher], "student_ids": students}
        quiz.do(put_classroom=roster)
        quiz.add(teacher, TEACHER)
    quiz.add("tablets", APP, classroom_ids=[ROOM])
    quiz.add("bens", APP, classroom_ids=[ROOM], student_id="ben")
    quiz.add("others", APP, classroom_ids=["6a"])
    for name in ("w1", "w2"):
        quiz.add(name, WORKER)
    return quiz


def skip(quiz, length_ms, clocks=3):
    quiz.do(catch_up={"to_ms": quiz.now_ms + length_ms, "clocks": clocks, "agreed": True})
    quiz.now_ms += length_ms
    quiz.do(advance_time={})


def test_a_teacher_of_another_class_can_neither_read_nor_mark(quiz):
    answer_id, room = quiz.submit(), {"classroom_id": ROOM}
    with quiz.caller("lee"):
        refusals = [
            *(quiz.query(**{name: room}).refusal for name in ("list_answers", "list_questions")),
            quiz.query(list_question_texts=room).refusal,
            quiz.refuse(mark_answers=quiz.marks(WRONG, answer_id)),
            quiz.refuse(mark_answers=quiz.marks(WRONG, answer_id, classroom_id="6a")),
            quiz.refuse(put_question=quiz.question("new")),
            quiz.refuse(delete_question={**room, "question_id": "q"}),
        ]
    assert {each.reason for each in refusals} == {"NOT_FOUND"}
    with quiz.caller("kim"):
        forged = quiz.marks(WRONG, answer_id, teacher_id="lee")
        assert quiz.refuse(mark_answers=forged).reason == "OTHER_TEACHER"
        quiz.mark(CORRECT, answer_id)
        assert quiz.answer(answer_id).teacher_id == "kim"


def test_a_student_who_left_the_roster_is_hidden_from_its_teacher(quiz):
    gone, stays = quiz.submit(), quiz.submit(student="ben")
    quiz.do(change_classroom={"classroom_id": ROOM, "remove_student_ids": ["ana"]})
    with quiz.caller("kim"):
        assert [each.answer_id for each in quiz.answers()] == [stays]
        assert quiz.counts() == {"waiting": 1}
        assert quiz.refuse(mark_answers=quiz.marks(WRONG, gone)).reason == "NOT_FOUND"
    assert quiz.counts() == {"waiting": 2}


def test_an_app_serves_only_its_classrooms_and_their_rosters(quiz):
    with quiz.caller("tablets"):
        quiz.submit()
        assert quiz.seen().state == WAITING
        assert quiz.ask(list_question_texts={"classroom_id": ROOM}).list_question_texts.questions
    for caller, student in (("tablets", "cem"), ("bens", "ana"), ("others", "ana")):
        with quiz.caller(caller):
            refusal = quiz.refuse(submit_answer=quiz.hand_in(student=student))
            assert refusal.reason == "NOT_YOUR_CLASS"
            assert quiz.query(get_mark=quiz.ids(student)).refusal.reason == "NOT_YOUR_CLASS"
    with quiz.caller("others"):
        refusal = quiz.query(list_question_texts={"classroom_id": ROOM}).refusal
        assert refusal.reason == "NOT_YOUR_CLASS"


def test_a_worker_reaches_only_the_work_of_its_own_claims(quiz):
    answer_id = quiz.submit()
    with quiz.caller("w1"):
        task = quiz.take()
    assert task.fair_key == "class-1"
    with quiz.caller("w2"):
        assert quiz.query(get_grading_work=quiz.held(task)).refusal.reason == "NOT_YOURS"
        stolen = quiz.proposals(task, WRONG, answer_id)
        assert quiz.refuse(report_marks=stolen).reason == "NOT_YOURS"


def test_a_forgotten_student_leaves_no_text_and_no_work(quiz):
    marked = quiz.submit(SECRET)
    quiz.report(quiz.take(), WRONG, marked, hint="hint for Annabel")
    quiz.do(mark_answers=quiz.marks(WRONG, marked, hint="dear Annabel"), request_id="r")
    running = quiz.submit(SECRET)
    task = quiz.take()
    quiz.submit(SECRET)
    other = quiz.submit("ben writes", "ben")
    assert b"Annabel" in whole(quiz.machine)
    assert quiz.do(delete_student_data={"student_id": "ana"}).deleted.removed_answers == 3
    assert b"Annabel" not in whole(quiz.machine)
    assert quiz.refuse(report_marks=quiz.proposals(task, WRONG, running)).reason == "STALE_CLAIM"
    assert quiz.query(get_mark=quiz.ids()).refusal.reason == "NOT_FOUND"
    work = quiz.work(quiz.take())
    assert ([each.answer_id for each in work.answers], list(work.examples)) == ([other], [])
    assert quiz.pending(GRADE) == 0


def test_a_deleted_classroom_takes_its_questions_answers_and_tasks_along(quiz):
    quiz.submit(SECRET)
    quiz.report(quiz.take(), WRONG)
    quiz.submit(SECRET)
    assert (quiz.pending(GRADE), quiz.pending(REGRADE)) == (1, 1)
    assert quiz.do(delete_classroom={"classroom_id": ROOM}).classroom_data.answers == 2
    assert (quiz.pending(GRADE), quiz.pending(REGRADE)) == (0, 0)
    assert not [text for text in (b"Annabel", b"ice float") if text in whole(quiz.machine)]


def test_a_classroom_goes_as_a_whole_and_leaves_the_others_as_they_were(quiz, monkeypatch):
    [store] = [each.store for each in quiz.machine._tables if isinstance(each, AnswerTable)]
    quiz.do(delete_question={"classroom_id": ROOM, "question_id": "q"})
    quiz.put(classroom_id="6a")
    kept = quiz.graded(WRONG, classroom_id="6a")
    before = store.size_bytes, store.proposals, store.by_standing()
    quiz.put()
    quiz.mark(CORRECT, quiz.graded(WRONG), quiz.graded(WRONG, student="ben"), hint="look")
    monkeypatch.delattr(type(store), "remove")  # one by one, a full table would cost an election
    quiz.do(delete_classroom={"classroom_id": ROOM})
    assert (store.size_bytes, store.proposals, store.by_standing()) == before
    assert [each.answer_id for each in (*store.of_student("ana"), *store.of_student("ben"))] == [
        kept
    ]


def test_answers_end_by_the_calendar_but_an_outage_costs_no_task(quiz):
    quiz.submit(SECRET)
    skip(quiz, 34 * DAY_MS)
    assert quiz.seen().state == WAITING
    quiz.advance(120_000)
    assert quiz.seen().state == OPEN
    newer = quiz.submit()
    skip(quiz, DAY_MS)
    quiz.do(confirm_skips={})
    assert [each.answer_id for each in quiz.answers()] == [newer]
    assert b"Annabel" not in whole(quiz.machine)


def test_one_wrong_clock_erases_no_answer_at_once(quiz):
    quiz.submit()
    skip(quiz, 30 * DAY_MS, clocks=1)
    assert len(quiz.answers()) == 1


def test_after_a_restore_answers_stay_and_get_new_numbers(quiz):
    before = quiz.graded(WRONG)
    renewal = {"number_floor": 5_000_000}
    quiz.do(
        restore_cluster={"cluster_id": "c-2", "source_cluster_id": "c-test", "renewal": renewal}
    )
    skip(quiz, 30 * DAY_MS)
    after = quiz.submit()
    assert [each.answer_id for each in quiz.answers()] == [before, "w-000005000001"]
    assert quiz.task(quiz.answer(after).task_id).state == task_pb2.TASK_STATE_PENDING


def test_a_school_that_has_moved_hands_in_nothing_but_ends_its_tasks(quiz):
    quiz.do(put_school={"school_id": "oak"})
    answer_id = quiz.submit()
    task = quiz.take()
    quiz.do(close_school={"school_id": "oak", "to_cell_id": "south"})
    assert quiz.refuse(submit_answer=quiz.hand_in(), school_id="oak").reason == "WRONG_CELL"
    assert quiz.do(report_marks=quiz.proposals(task, WRONG, answer_id), school_id="oak")
