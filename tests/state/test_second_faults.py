"""A fault that returns after the recovery and all its timers goes as it did the first time."""

import pytest
from gaia.alert.v1 import alert_pb2
from gaia.task.v1 import task_pb2

from tests.state.alerts.answering import NO_RISK, act, change_setting, standing
from tests.state.answers.quiz import PATIENT
from tests.state.metrics.lessons import ROOM, Lesson

MINUTE_MS, HOUR_MS = 60_000, 3_600_000


def events_of(log):
    kinds = ({}, {"kind": alert_pb2.ALERT_KIND_OPERATIONAL})
    found = [event for kind in kinds for event in log.events(limit=1_000, **kind).events]
    return sorted(found, key=lambda event: event.sequence)


def play_twice(log, story):
    """Returns the changes of alerts in a round of the story, and what it returns."""
    rounds = []
    for _ in range(2):
        known, began_ms = len(events_of(log)), log.now_ms
        result = story(log)
        log.advance(began_ms + 2 * HOUR_MS - log.now_ms)
        changes, details = [], []
        for event in events_of(log)[known:]:
            alert = event.alert
            changes.append(alert_pb2.AlertChange.Name(event.change).removeprefix("ALERT_CHANGE_"))
            times_ms = [alert.detected_at_ms, alert.escalated_at_ms, alert.resolved_at_ms]
            details.append(
                (
                    (alert.pattern, alert.severity, alert.occurrences, event.pushed),
                    (alert.teacher_id, alert.escalated_to, alert.acknowledged_by),
                    [time_ms and time_ms - began_ms for time_ms in times_ms],
                )
            )
        rounds.append((" ".join(changes), result, details))
    assert rounds[1] == rounds[0]
    return rounds[0][:2]


def staffed(*settings):
    log = Lesson(*NO_RISK, *settings)
    log.do(put_classroom={"classroom_id": ROOM, "teacher_ids": ["t1", "t2"]})
    return log


# --- for operators


def lost_peer(log):
    for lost in (True, True, False):
        log.do(report_peer={"node_id": "n2", "lost": lost})
        log.advance(MINUTE_MS)


def failed_session(log):
    log.register("w")
    log.advance(MINUTE_MS)
    log.do(deregister_session={"session_id": log.register("w")})


def ending_certificate(log):
    for severity in (alert_pb2.SEVERITY_MEDIUM, alert_pb2.SEVERITY_HIGH, 0):
        log.do(report_certificate={"node_id": "n1", "severity": severity})


def dead_letters(log):
    for deadline_ms in (1_000, 2_000, 9 * MINUTE_MS):
        log.enqueue(deadline_ms=deadline_ms)


def dead_letter_that_an_operator_resolves(log):
    log.enqueue(deadline_ms=1_000)
    log.advance(2_000)
    act(log, "resolve_alert", events_of(log)[-1].alert)


def nearly_full_memory(log):
    tasks = [log.enqueue(payload=bytes(1 << 20)) for _ in range(13)]
    change_setting(log, "task.max_mib", "16")
    change_setting(log, "task.max_mib", "64")
    for task_id in tasks:
        log.do(cancel_task={"task_id": task_id})


@pytest.mark.parametrize(
    ("story", "changes"),
    [
        (lost_peer, "OPENED RESOLVED"),
        (failed_session, "OPENED RESOLVED"),
        (ending_certificate, "OPENED SEVERITY_RAISED RESOLVED"),
        (dead_letters, "OPENED RECURRED RECURRED RESOLVED"),
        (dead_letter_that_an_operator_resolves, "OPENED RESOLVED"),
        (nearly_full_memory, "OPENED RESOLVED"),
    ],
)
def test_an_operator_is_told_again(story, changes, monkeypatch):
    # An alert that was not given back would leave the second one no place of its own.
    monkeypatch.setattr("gaia_grpc.state.alerts.operational.MOST_OPEN", 1)
    log = Lesson(("task.retention", "1m"))
    assert play_twice(log, story) == (changes, None)
    assert len({event.alert.subject for event in events_of(log)}) == 1


def test_the_second_outage_of_a_provider_begins_with_the_shortest_pause():
    def outage(log):
        log.enqueue()
        pauses_s = []
        for _ in range(7):
            [task] = log.claim(worker)
            log.do(release_task=log.held(task, pause={}))
            [limit] = log.ask(list_limits={}).list_limits.limits
            pause_ms = limit.status.pause_end_time.ToMilliseconds() - log.now_ms
            log.advance(pause_ms)
            pauses_s.append(pause_ms // 1_000)
        log.complete(*log.claim(worker))
        return pauses_s

    log = Lesson(*PATIENT)
    body = {"name": "w", "max_concurrent_tasks": 1, "limit": "provider"}
    worker = log.do(register_session=body).session.session.session_id
    assert play_twice(log, outage) == ("OPENED RECURRED RESOLVED", [1, 2, 4, 8, 16, 30, 30])


def test_a_requeued_dead_letter_has_all_its_retries_and_their_first_waits():
    def fail_for_good(log):
        waits_s = []
        for _ in range(4):
            log.fail(*log.claim(worker))
            waits_s.append(0)
            while log.task(task_id).state == task_pb2.TASK_STATE_SCHEDULED:
                log.advance(1_000)
                waits_s[-1] += 1
        log.do(requeue_task={"task_id": task_id})
        return waits_s

    log = Lesson(*PATIENT)
    worker, task_id = log.register("w"), log.enqueue()
    assert play_twice(log, fail_for_good) == ("OPENED RESOLVED", [1, 2, 4, 0])


# --- for teachers


def fail(log, minutes=0, student="ana"):
    log.errors(40, 30, 20, 10, 0, student=student)
    for _ in range(3 * minutes):
        log.advance(20_000)
        log.errors(2, 1, 0, student=student)


def unanswered(log):
    fail(log, 3)


def answered_by(command, **fields):
    def story(log):
        fail(log)
        act(log, command, standing(log)[0], **fields)
        fail(log, 1)

    return story


def more_than_the_push_budget(log):
    for student in range(9):
        fail(log, student=f"s{student}")
    return sum(each.pushed for each in log.alerts() if not each.resolved_at_ms)


def request_for_help(log):
    log.publish([("help", 1, log.now_ms)])
    log.advance(3 * MINUTE_MS)
    log.do(record_intervention={"student_id": "ana", "teacher_id": "t1", "kind": "help"})


@pytest.mark.parametrize(
    ("story", "change", "result"),
    [
        (unanswered, "ESCALATED", None),
        (answered_by("acknowledge_alert"), "ACKNOWLEDGED", None),
        (answered_by("snooze_alert", duration_ms=30_000), "PUSHED", None),
        (answered_by("resolve_alert"), "RESOLVED OPENED", None),
        (more_than_the_push_budget, "PUSHED", 8),
        (request_for_help, "ESCALATED", None),
    ],
)
def test_the_next_lesson_alerts_its_teachers_like_the_first(story, change, result):
    changes, found = play_twice(staffed(), story)
    assert (change in changes, changes.endswith("RESOLVED"), found) == (True, True, result)
