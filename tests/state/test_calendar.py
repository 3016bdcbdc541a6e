"""Log time catches up: what people were promised ends by the calendar, and running work goes on."""

import random

import pytest
from gaia.alert.v1 import alert_pb2
from gaia.command.v1 import command_pb2
from gaia.metrics.v1 import metrics_pb2
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.raft.types import EntryKind
from gaia_grpc.state.base.catching_up import UNLOGGED_MS
from gaia_grpc.state.base.commands import CALENDAR_LEVEL, FEATURE_LEVEL, stamp
from tests.state.access.school import TEACHER, School, digest, with_class
from tests.state.harness import START_MS, Log
from tests.state.metrics.lessons import Lesson
from tests.state.snapshot_checks import busy_log, check_frozen, check_restored, whole
from tests.state.snapshots import mixed_log
from tests.support.quick_run import few

MINUTE, HOUR, DAY = 60_000, 3_600_000, 86_400_000
WEEKEND = 64 * HOUR
NAME = "student-7f3a91"


def off_for(log, length_ms, clocks=2, agreed=True):
    """The peers are off, and their next leader tells the real time."""
    log.do(catch_up={"to_ms": log.now_ms + length_ms, "clocks": clocks, "agreed": agreed})
    log.now_ms = max(log.now_ms, log.machine.elapsed_ms)
    log.advance(0)


def change(log, name, value):
    log.do(update_settings={"changes": [{"name": name, "value": value}]})


def works(school, token):
    with school.caller(token):
        return school.query(get_settings={}).refusal.reason or True


def is_read_as_expired(school, name):
    found = school.query(get_principal={"principal_id": name}).get_principal.principal
    return found.credentials[0].expired


def with_substitute(level=FEATURE_LEVEL, lifetime_ms=12 * HOUR):
    """Returns a school with a token that ends, and with history of ana."""
    school = with_class(level)
    school.do(put_principal={"principal_id": "sub", "role": TEACHER})
    school.issue("sub", "sub", lifetime_ms=lifetime_ms)
    school.publish([("keypress", 1, school.now_ms)])
    return school


def has_history(lesson):
    answer = lesson.query(get_history={"student_id": "ana", "app_name": "reading"})
    return len(answer.get_history.windows) > 0


def clock_alerts(lesson):
    alerts = lesson.alerts(kind=alert_pb2.ALERT_KIND_OPERATIONAL)
    return [each.subject for each in alerts if each.state != alert_pb2.ALERT_STATE_RESOLVED]


# --- running work ---------------------------------------------------------------------------------


def test_a_session_and_its_claim_keep_the_time_that_they_had_left():
    log = Log(("task.claim_timeout", "20s"))
    session_id, task_id = log.register("w"), log.enqueue()
    [before] = log.claim(session_id)
    log.advance(10_000)
    off_for(log, WEEKEND)
    assert log.machine.elapsed_ms == START_MS + 10_000 + WEEKEND
    task, session = log.task(task_id), log.session(session_id)
    assert task.claim_expire_time.ToMilliseconds() == START_MS + 20_000 + WEEKEND
    assert task.create_time == before.create_time
    assert session.last_heartbeat_time.ToMilliseconds() == START_MS
    log.advance(4_999)
    assert log.session(session_id).health == session_pb2.HEALTH_HEALTHY
    log.advance(1)
    assert log.session(session_id).health == session_pb2.HEALTH_DEGRADED
    log.beat(session_id)
    log.advance(4_999)
    assert log.task(task_id).state == task_pb2.TASK_STATE_CLAIMED
    log.advance(1)
    assert log.task(task_id).retry_count == 1
    assert log.session(session_id).health == session_pb2.HEALTH_HEALTHY


def test_a_claim_is_shown_with_its_true_length_after_a_skip():
    log = Log()
    log.enqueue(deadline_ms=HOUR)
    claim = {"claim_tasks": {"session_id": log.register("w"), "max_tasks": 1}, "request_id": "r"}
    log.do(**claim)
    off_for(log, WEEKEND)
    [task] = log.do(**claim).claim.tasks
    assert task.claim_expire_time.ToSeconds() - task.update_time.ToSeconds() == 600
    explained = str(log.ask(explain_assignment={"task_id": task.task_id}))
    assert "ends in 600.0 s" in explained
    assert "passes in 3600.0 s" in explained


def test_locks_and_waits_keep_the_time_that_they_had_left():
    log = Log()
    log.do(acquire_lock={"name": "l", "holder": "a", "lease_ms": 9_000})
    log.do(acquire_lock={"name": "l", "holder": "b", "lease_ms": 9_000, "wait_ms": 5_000})
    waiter_id = log.wait(log.register("w"), wait_ms=5_000)
    off_for(log, WEEKEND)
    log.advance(4_999)
    lock = log.ask(get_lock={"name": "l"}).get_lock.lock
    assert (lock.holder, lock.waiting, log.waited(waiter_id).waiting) == ("a", 1, True)
    assert lock.lease_expire_time.ToMilliseconds() == START_MS + WEEKEND + 9_000
    log.advance(1)
    assert not log.waited(waiter_id).waiting
    log.advance(4_000)
    assert log.ask(get_lock={"name": "l"}).get_lock.lock.holder == ""


def test_a_deadline_is_lengthened_until_its_task_ends_and_a_delay_is_not():
    log = Log()
    urgent, delayed = log.enqueue(deadline_ms=MINUTE), log.enqueue(delay_ms=DAY)
    off_for(log, WEEKEND)
    assert log.task(delayed).state == log.task(urgent).state == task_pb2.TASK_STATE_PENDING
    log.advance(MINUTE)
    off_for(log, WEEKEND)
    task = log.task(urgent)
    assert task.state == task_pb2.TASK_STATE_FAILED
    assert task.deadline_time.ToMilliseconds() == START_MS + WEEKEND + MINUTE


def test_tasks_do_not_age_while_the_peers_are_off():
    log = Log()
    log.enqueue(priority=1)
    off_for(log, WEEKEND)
    urgent = log.enqueue(priority=5)
    assert [task.task_id for task in log.claim(log.register("w"))] == [urgent]


def test_results_keys_requests_and_batches_are_remembered_over_the_summer():
    lesson = Lesson()
    keyed = {"task_type": "grade", "affinity": "general", "idempotency_key": "k"}
    task_id = lesson.enqueue(**keyed)
    lesson.complete(lesson.claim(lesson.register("w"))[0], result=b"A")
    request = {"enqueue_tasks": {"tasks": [{"task_type": "t"}]}, "request_id": "r"}
    first = lesson.do(**request)
    batch = lesson.batch([("keypress", 1, lesson.now_ms)])
    lesson.send(batch)
    off_for(lesson, 60 * DAY)
    lesson.advance(2 * MINUTE)
    lesson.publish([("keypress", 1, lesson.now_ms)], student="ben")
    assert lesson.task(task_id).result == b"A"
    assert lesson.enqueue(**keyed) == task_id
    assert lesson.do(**request).tasks == first.tasks
    assert lesson.send(batch)[0].status == metrics_pb2.BATCH_STATUS_DUPLICATE
    lesson.advance(DAY)
    assert lesson.query(get_task={"task_id": task_id}).refusal.reason == "NOT_FOUND"
    assert lesson.do(**request).tasks != first.tasks


# --- promises to people ---------------------------------------------------------------------------


def test_tokens_and_invitations_end_by_the_calendar():
    school = with_substitute()
    school.do(invite_peer={"secret_sha256": digest("join"), "lifetime_ms": 12 * HOUR})
    off_for(school, 11 * HOUR)
    assert works(school, "sub") is True
    assert school.find("join").invitation
    assert not is_read_as_expired(school, "sub")
    off_for(school, HOUR)
    assert is_read_as_expired(school, "sub")
    assert works(school, "sub") == "CREDENTIAL_EXPIRED"
    assert not school.find("join").invitation
    assert works(school, "kim") is True


def test_the_last_lesson_is_over_after_a_night():
    lesson = Lesson()
    lesson.errors(*range(9))
    lesson.publish([("help", 1, lesson.now_ms)], student="ben")
    seen = lesson.events().through_sequence
    off_for(lesson, 14 * HOUR)
    lesson.advance(MINUTE)
    assert {alert.state for alert in lesson.alerts()} == {alert_pb2.ALERT_STATE_RESOLVED}
    assert not any(event.pushed for event in lesson.events(after=seen).events)
    assert {alert.resolved_at_ms for alert in lesson.alerts()} == {START_MS}
    assert lesson.windows() == []
    assert not has_history(lesson)


def test_a_students_id_leaves_the_state_without_any_further_call():
    lesson = Lesson(("alert.retention", "30d"), ("lesson.retention", "30d"))
    lesson.errors(2, 1, 0, student=NAME, source_id="tablet")
    note = {"student_id": NAME, "teacher_id": "kim", "kind": "help", "alert_id": "alert-1"}
    lesson.do(record_intervention=note)
    off_for(lesson, 29 * DAY)
    lesson.advance(HOUR)
    assert (
        len(lesson.alerts())
        == len(lesson.ask(list_interventions={}).list_interventions.interventions)
        == 1
    )
    lesson.errors(2, 1, 0, student="ben")
    off_for(lesson, 31 * DAY)
    lesson.advance(72 * HOUR)
    lesson.do(advance_time={})
    assert NAME.encode() not in whole(lesson.machine)


def test_alerts_of_later_days_stay():
    lesson = Lesson(("alert.retention", "2d"))
    for student in ("ana", "ben", "cem"):
        lesson.errors(2, 1, 0, student=student)
        lesson.advance(HOUR)
        off_for(lesson, 23 * HOUR)
    lesson.do(advance_time={})
    assert [alert.student_id for alert in lesson.alerts()] == ["cem", "ben"]


# --- wrong clocks ---------------------------------------------------------------------------------


def test_a_repeated_skip_changes_nothing_and_a_clock_set_back_revives_nothing():
    school = with_substitute()
    body = {"to_ms": START_MS + DAY, "clocks": 2, "agreed": True}
    school.do(catch_up=body)
    school.do(catch_up=body)
    assert school.machine.calendar.paused_ms == school.outage_ms + DAY
    school.do(catch_up={**body, "to_ms": START_MS})
    assert school.machine.elapsed_ms == START_MS + DAY
    assert works(school, "sub") == "CREDENTIAL_EXPIRED"
    assert clock_alerts(school) == ["ahead"]
    school.do(catch_up=body)
    assert clock_alerts(school) == []


@pytest.mark.parametrize("stopped", [False, True])
def test_at_level_14_one_clock_alone_ends_tokens_at_once_and_erases_after_an_hour(stopped):
    school = with_substitute(CALENDAR_LEVEL)
    off_for(school, WEEKEND, clocks=1)
    school.advance(59 * MINUTE)
    assert works(school, "sub") == "CREDENTIAL_EXPIRED"
    assert has_history(school)
    if stopped:
        change(school, "clock.erase_after", "30d")
    school.advance(30 * MINUTE)
    assert has_history(school) is stopped


def test_at_level_14_no_outage_uses_up_the_hour_before_erasure_and_a_corrected_clock_stops_it():
    school = with_substitute(CALENDAR_LEVEL)
    off_for(school, 100 * DAY, clocks=1)
    off_for(school, 2 * HOUR, clocks=1)
    school.advance(2 * MINUTE)
    assert has_history(school)
    school.do(catch_up={"to_ms": START_MS + 3 * HOUR, "clocks": 1, "agreed": True})
    school.advance(2 * HOUR)
    assert has_history(school)


def test_a_very_long_skip_waits_for_an_operator_and_tokens_are_refused_meanwhile():
    school = with_substitute()
    off_for(school, 200 * DAY)
    assert school.machine.elapsed_ms == START_MS + UNLOGGED_MS
    assert (works(school, "sub"), clock_alerts(school)) == ("CREDENTIAL_EXPIRED", ["behind"])
    assert is_read_as_expired(school, "sub")
    ending = {"principal_id": "sub", "token_sha256": digest("new"), "lifetime_ms": HOUR}
    assert school.refuse(issue_credential=ending).reason == "FAILED_PRECONDITION"
    change(school, "clock.max_skip", "201d")
    off_for(school, 200 * DAY)
    assert school.machine.elapsed_ms == START_MS + UNLOGGED_MS + 200 * DAY
    assert (works(school, "sub"), clock_alerts(school)) == ("CREDENTIAL_EXPIRED", [])
    assert has_history(school)
    school.do(issue_credential=ending)


def test_a_wrong_clock_that_is_put_right_has_cost_nothing():
    school = with_substitute()
    school.advance(HOUR)
    off_for(school, 9_000 * DAY, clocks=1)
    off_for(school, 0, agreed=False)
    assert works(school, "sub") == "CREDENTIAL_EXPIRED"
    off_for(school, 0, clocks=1)
    assert (works(school, "sub"), clock_alerts(school), has_history(school)) == (True, [], True)


# --- upgrades and restores ------------------------------------------------------------------------


def test_a_cluster_that_was_behind_catches_up_once_and_loses_nothing():
    school = with_substitute(level=CALENDAR_LEVEL - 1)
    delayed = school.enqueue(delay_ms=DAY)
    school.publish([("keypress", 1, 5)], timeline_id="replay", sent_at_ms=5)
    assert school.refuse(catch_up={"to_ms": START_MS + DAY}).reason == "FEATURE_LEVEL"
    school.do(raise_feature_level={"level": CALENDAR_LEVEL})
    off_for(school, 0, agreed=False)  # one of two clocks is behind
    off_for(school, 100 * DAY)
    school.advance(50 * MINUTE)
    assert len(school.windows(timeline_id="replay")) == 1
    school.advance(370 * MINUTE)
    assert (works(school, "sub"), has_history(school)) == (True, True)
    assert school.task(delayed).state == task_pb2.TASK_STATE_SCHEDULED
    off_for(school, 17 * HOUR)
    assert (works(school, "sub"), has_history(school)) == ("CREDENTIAL_EXPIRED", False)
    assert school.task(delayed).state == task_pb2.TASK_STATE_PENDING


def test_a_cluster_that_was_not_behind_spares_no_token_at_its_first_outage():
    school = with_substitute(level=CALENDAR_LEVEL - 1)
    school.do(raise_feature_level={"level": CALENDAR_LEVEL})
    now = command_pb2.CatchUp(to_ms=school.now_ms, clocks=2, agreed=True)
    assert school.machine.needs(now, school.now_ms)
    school.do(catch_up=now)
    assert not school.machine.needs(now, school.now_ms)
    off_for(school, WEEKEND)
    assert works(school, "sub") == "CREDENTIAL_EXPIRED"


FLOOR = START_MS * 1000


def renew(log, **fields):
    ids = {"cluster_id": f"c{len(log.entries)}", "source_cluster_id": log.machine.cluster_id}
    log.do(restore_cluster={**ids, "renewal": {"number_floor": FLOOR, **fields}})
    if log.machine.feature_level < CALENDAR_LEVEL:  # as its peer does
        log.do(renew_cluster=log.machine.renewal)
    log.now_ms = max(log.now_ms, log.machine.elapsed_ms)


@pytest.mark.parametrize("level", [CALENDAR_LEVEL - 1, FEATURE_LEVEL])
@pytest.mark.parametrize(("age_ms", "token"), [(HOUR, True), (30 * DAY, "CREDENTIAL_EXPIRED")])
def test_a_backup_opens_whole_and_its_tokens_end_by_its_age(level, age_ms, token):
    school = with_substitute(level)
    renew(school, behind_ms=50 * DAY if level < CALENDAR_LEVEL else 0)
    off_for(school, age_ms)
    school.advance(7 * HOUR)
    assert (works(school, "sub"), has_history(school)) == (token, True)
    school.advance(2 * HOUR)
    assert not has_history(school)


def numbers_of(school, name):
    """Gives out one of each number that leaves the cluster."""
    school.advance(MINUTE)  # the session fails, so that it can register again
    again = school.do(register_session={"name": "old", "max_concurrent_tasks": 1}).session.session
    session_id, task_id = school.register(name), school.enqueue(name)
    [task] = school.claim(session_id, task_types=[name])
    lock = school.do(acquire_lock={"name": name, "holder": name}).lock.lock
    school.errors(2, 1, 0, student=name)
    note = {"student_id": name, "teacher_id": "kim", "kind": "help"}
    noted = school.do(record_intervention=note).intervention
    school.do(put_principal={"principal_id": name, "role": TEACHER})
    change(school, "task.max_retries", "2")
    ids = (
        task_id, session_id, school.alerts()[0].alert_id, noted.intervention_id,
        school.issue(name, name).credential_id,
    )  # fmt: skip
    version = school.ask(get_settings={}).get_settings.settings.version
    numbers = [int(each.rpartition("-")[2]) for each in ids]
    return [*numbers, task.claim_token, lock.fencing_token, again.incarnation, version]


def test_after_a_restore_all_numbers_are_in_a_new_range():
    school = School().secure()
    school.register("old")
    assert max(numbers_of(school, "ana")) < 100
    renew(school)
    assert min(numbers_of(school, "ben")) > FLOOR
    renew(school, number_floor=2 * FLOOR)
    assert min(numbers_of(school, "cem")) > 2 * FLOOR
    listed = school.ask(list_interventions={}).list_interventions
    assert [each.student_id for each in listed.interventions] == ["cem", "ben", "ana"]
    task_ids = [task.task_id for task in school.ask(list_tasks={}).list_tasks.tasks]
    assert len(task_ids) == 3
    assert task_ids == sorted(task_ids)
    lost = school.query(get_task={"task_id": "t-000000000002"}).refusal
    assert (lost.reason, "restored" in lost.message) == ("NOT_FOUND", True)


# --- snapshots ------------------------------------------------------------------------------------


def with_outages(entries, draw):
    """Returns the log with skips and restores between its entries."""
    changed, shift_ms, cluster_id = [], 0, "c-test"
    for kind, data in entries:
        if kind != EntryKind.COMMAND:
            changed.append((kind, data))
            continue
        now_ms = command_pb2.Command.FromString(data).elapsed_ms + shift_ms
        changed.append((kind, stamp(data, now_ms, now_ms)))
        if draw.random() < 0.01:
            source, cluster_id = cluster_id, f"c{len(changed)}"
            body = {"cluster_id": cluster_id, "source_cluster_id": source}
            body["renewal"] = {"number_floor": FLOOR}
            changed.append((kind, command_pb2.Command(restore_cluster=body).SerializeToString()))
        if draw.random() < 0.08:
            length_ms = draw.choice([1, 4_321, 14 * HOUR, WEEKEND, 110 * DAY])
            shift_ms += length_ms
            body = {"to_ms": now_ms + length_ms, "clocks": draw.randint(1, 2), "agreed": True}
            changed.append((kind, command_pb2.Command(catch_up=body).SerializeToString()))
    return changed


@pytest.mark.slow
@pytest.mark.uncounted
@pytest.mark.parametrize("make", [busy_log, mixed_log])
@pytest.mark.parametrize("seed", few(range(3), 1))
def test_snapshots_hold_all_that_skips_and_restores_change(make, seed):
    draw = random.Random(seed)
    entries = with_outages(make(seed, 200).entries, draw)
    assert check_frozen(entries, 20, lambda: draw.randint(0, 6)) > 0
    for begin_at in few(draw.sample(range(20, len(entries)), 3), 1):
        check_restored(entries, begin_at)
