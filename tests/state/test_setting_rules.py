"""What the change of a limit or a time means for the records that exist."""

import pytest
from gaia.alert.v1 import alert_pb2
from gaia.task.v1 import task_pb2

from tests.state.alerts.answering import act, change_setting
from tests.state.alerts.test_life import FIVE, lesson_of
from tests.state.alerts.test_operational import dead_letter, troubles
from tests.state.answers.quiz import PATIENT, Quiz
from tests.state.lessons.test_lessons import DAY, HOUR, MINUTE, lessons, work
from tests.state.locks.lock_log import Locks, held
from tests.state.metrics.lessons import Lesson

COMMANDS_BY_LIMIT = {
    "session.max_sessions": lambda log, name: {
        "register_session": {"name": name, "max_concurrent_tasks": 1}
    },
    "task.max_pending": lambda log, name: {"enqueue_tasks": {"tasks": [{"task_type": name}]}},
    "task.max_waiters": lambda log, name: {
        "claim_tasks": {
            "session_id": log.grader,
            "max_tasks": 1,
            "wait_ms": 9,
            "task_types": [name],
        }
    },
    "task.max_dependents": lambda log, name: {
        "enqueue_tasks": {"tasks": [{"task_type": name, "depends_on": [log.first_task]}]}
    },
    "request.max_entries": lambda log, name: {
        "request_id": name,
        "enqueue_tasks": {"tasks": [{"task_type": name}]},
    },
    "lock.max_locks": lambda log, name: {"acquire_lock": {"name": name, "holder": "ann"}},
    "lock.max_waiters": lambda log, name: {
        "acquire_lock": {"name": "held", "holder": name, "wait_ms": 9}
    },
    "classroom.max_classrooms": lambda log, name: {"put_classroom": {"classroom_id": name}},
    "classroom.max_members": lambda log, name: {
        "put_classroom": {"classroom_id": name, "student_ids": [name]}
    },
    "school.max_schools": lambda log, name: {"put_school": {"school_id": name}},
    "answer.max_attempts": lambda log, name: {"submit_answer": log.hand_in(key=name)},
}


@pytest.mark.parametrize("limit", COMMANDS_BY_LIMIT)
def test_a_limit_below_the_use_refuses_more_each_time_until_it_is_raised(limit):
    log, command = Quiz(), COMMANDS_BY_LIMIT[limit]
    log.first_task = log.enqueue("first")
    log.do(acquire_lock={"name": "held", "holder": "ann"})
    for name in ("a", "b", "c"):
        log.do(**command(log, name))
    for name in ("d", "e"):
        counts = log.ask(count_records={})
        change_setting(log, limit, "2")
        log.refuse(**command(log, name))
        assert log.ask(count_records={}) == counts
        change_setting(log, limit, "20")
        log.do(**command(log, name))


# --- alerts


@pytest.mark.parametrize(("timeout", "after_s"), [("45s", 45), ("3m", 180), ("0ms", None)])
def test_an_open_alert_is_escalated_by_the_new_timeout_and_an_acknowledged_one_is_not(
    timeout, after_s
):
    lesson = lesson_of("t1", "t2", settings=(("alert.exit_after", "1h"),))
    began_ms = lesson.now_ms
    for student in ("ana", "ben"):
        lesson.errors(*FIVE, student=student)
    act(lesson, "acknowledge_alert", lesson.alerts(student_id="ben")[0])
    change_setting(lesson, "alert.acknowledge_timeout", timeout)
    lesson.advance(4 * MINUTE)
    ben, ana = lesson.alerts()
    assert (ana.escalated_at_ms, ben.escalated_at_ms) == (
        began_ms + after_s * 1_000 if after_s else 0,
        0,
    )


@pytest.mark.parametrize(("quiet", "quiet_ms"), [("2m", 2 * MINUTE), ("1h", HOUR)])
def test_an_alert_of_dead_letters_ends_by_the_new_time_and_that_of_a_peer_stays(quiet, quiet_ms):
    lesson = Lesson()
    lesson.do(report_peer={"node_id": "n2", "lost": True})
    dead_letter(lesson, "grade", 1)
    end_ms = lesson.now_ms + quiet_ms
    lesson.advance(MINUTE)
    change_setting(lesson, "alert.operational_quiet", quiet)
    lesson.advance(2 * HOUR)
    assert [each.resolved_at_ms for each in troubles(lesson)] == [end_ms, 0]


@pytest.mark.parametrize(("cooldown", "count"), [("1m", 2), ("1h", 1)])
def test_the_quiet_time_after_an_alert_follows_the_new_cooldown(cooldown, count):
    lesson = lesson_of(settings=(("alert.weigh_answers", "off"), ("alert.cooldown", "10m")))
    lesson.errors(*FIVE)
    act(lesson, "resolve_alert", lesson.alerts()[0])
    change_setting(lesson, "alert.cooldown", cooldown)
    lesson.advance(5 * MINUTE if count == 2 else 20 * MINUTE)
    lesson.errors(*FIVE)
    assert len(lesson.alerts()) == count


def test_a_new_mute_is_for_later_acknowledgements_only():
    lesson = lesson_of("t1")
    for student, mute in (("ana", "1m"), ("ben", "1h")):
        lesson.errors(*FIVE, student=student)
        act(lesson, "acknowledge_alert", lesson.alerts()[0])
        change_setting(lesson, "alert.acknowledged_mute", mute)
    assert [each.muted_until_ms - lesson.now_ms for each in lesson.alerts()] == [MINUTE, 5 * MINUTE]


def test_a_lower_limit_drops_the_oldest_interventions_at_once_and_a_higher_one_keeps_more():
    def visit(*students):
        for student in students:
            lesson.do(
                record_intervention={"student_id": student, "teacher_id": "t", "kind": "help"}
            )
        found = lesson.ask(list_interventions={}).list_interventions.interventions
        return "".join(sorted(each.student_id for each in found))

    lesson = Lesson()
    assert visit(*"abc") == "abc"
    change_setting(lesson, "alert.max_interventions", "2")
    assert visit() == "bc"
    change_setting(lesson, "alert.max_interventions", "3")
    assert visit(*"de") == "cde"


def test_a_shorter_retention_drops_the_old_alerts_that_have_ended():
    lesson = Lesson()
    lesson.do(report_peer={"node_id": "open", "lost": True})
    for node_id, days in (("old", 4), ("recent", 1)):
        for lost in (True, False):
            lesson.do(report_peer={"node_id": node_id, "lost": lost})
        lesson.do(advance_time={})
        lesson.advance(days * DAY)
    change_setting(lesson, "alert.retention", "3d")
    lesson.do(advance_time={})
    assert [(each.subject, each.state) for each in troubles(lesson)] == [
        ("recent", alert_pb2.ALERT_STATE_RESOLVED),
        ("open", alert_pb2.ALERT_STATE_OPEN),
    ]


# --- sessions, tasks, requests and locks


@pytest.mark.parametrize(
    ("retention", "minutes", "names"), [("3m", 1, ["late"]), ("1h", 30, ["early", "late"])]
)
def test_failed_sessions_are_kept_for_the_new_time_since_their_failure(retention, minutes, names):
    log = Lesson(("session.retention", "10m"))
    for name, wait_ms in (("early", 4 * MINUTE), ("late", MINUTE)):
        log.register(name)
        log.advance(wait_ms)
    change_setting(log, "session.retention", retention)
    log.advance(minutes * MINUTE)
    assert [each.name for each in log.ask(list_sessions={}).list_sessions.sessions] == names


def test_a_task_keeps_its_own_retries_and_its_wait_but_the_next_wait_is_new():
    log = Lesson(*PATIENT)
    worker, task_id = log.register("w"), log.enqueue(max_retries=3)
    log.fail(*log.claim(worker))
    change_setting(log, "task.max_retries", "0")
    change_setting(log, "task.retry_base", "1m")
    log.advance(1_000)
    assert log.fail(*log.claim(worker)).state == task_pb2.TASK_STATE_SCHEDULED
    log.advance(2 * MINUTE - 1)
    assert log.claim(worker) == []
    log.advance(1)
    assert [each.task_id for each in log.claim(worker)] == [task_id]
    assert log.task(log.enqueue()).max_retries == 0


def test_a_shorter_retention_drops_no_outcome_that_was_promised_for_longer():
    def is_repeat(request_id):
        body = {"tasks": [{"task_type": "t"}]}
        return bool(log.do(request_id=request_id, enqueue_tasks=body).repeated_from_index)

    log = Lesson()
    assert not is_repeat("before")
    change_setting(log, "request.retention", "1s")
    assert not is_repeat("after")
    log.advance(14 * MINUTE)
    assert is_repeat("before")
    log.advance(2 * MINUTE)
    assert (is_repeat("before"), is_repeat("after")) == (False, False)


def test_a_lease_and_a_wait_keep_their_lengths_and_a_renewal_keeps_to_the_new_limit():
    log = Locks()
    lock = log.take(lease_ms=50_000)
    waiter_id = log.queue(wait_ms=60_000)
    for name in ("lock.max_lease", "lock.max_wait"):
        change_setting(log, name, "5s")
    log.advance(49_000)
    assert log.refuse(renew_lock={**held(lock), "lease_ms": 50_000}).field == "lease"
    log.renew(lock)
    log.advance(4_999)
    assert log.lock_waited(waiter_id).waiting
    log.advance(1)
    assert log.lock_waited(waiter_id).acquired


# --- lessons and answers


def test_a_lower_limit_drops_the_oldest_lessons_of_all_classrooms_at_once():
    log = Lesson()
    for room in ("room-1", "room-2", "room-1"):
        work(log, "correct", classroom_id=room, student=room)
        log.advance(HOUR)
    change_setting(log, "lesson.max_records", "12")
    kept = [lessons(log, classroom_id=room) for room in ("room-1", "room-2")]
    assert [[(log.now_ms - each.start_ms) // HOUR for each in own] for own in kept] == [[1], [2]]


@pytest.mark.parametrize(("silence", "minutes", "count"), [("1m", 2, 2), ("1h", 30, 1)])
def test_a_running_lesson_ends_by_the_new_silence(silence, minutes, count):
    log = Lesson()
    work(log, "correct")
    change_setting(log, "lesson.silence", silence)
    log.advance(minutes * MINUTE)
    work(log, "correct")
    assert len(lessons(log)) == count


def test_a_shorter_retention_drops_old_answers_at_once_with_the_task_that_waits():
    quiz = Quiz()
    quiz.submit(student="old", deadline_ms=HOUR)
    quiz.advance(5 * MINUTE)
    quiz.submit(student="new", deadline_ms=HOUR)
    change_setting(quiz, "answer.retention", "2m")
    assert [each.student_id for each in quiz.answers()] == ["new"]
    assert quiz.pending("gaia.grade") == 1
