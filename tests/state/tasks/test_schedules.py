"""Schedules: the state machine together with the times that a leader computes."""

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.services.due_times import add_next_times
from gaia_grpc.state.spanning import schedules
from tests.state.access.school import with_class
from tests.state.harness import Log
from tests.state.snapshot_checks import check_equal, restored, whole
from tests.state.tasks.schedules import at, due_times, lead, planned

MINUTE_MS, HOUR_MS, DAY_MS = 60_000, 3_600_000, 86_400_000
HOURLY = {"interval": {"seconds": 3_600}}
NIGHTLY = {"cron": "30 2 * * *", "time_zone": "Europe/Berlin"}


def log_at(time="2027-01-04T00:10Z", *settings):
    log = Log(*settings)
    log.now_ms = at(time)
    return log


def schedule(timing=HOURLY, **fields):
    task = {"task_type": "report", "payload": b"all"}
    return {"name": "job", "task": task, "allow_overlap": True, **timing, **fields}


def put(log, timing=HOURLY, **fields):
    log.do(put_schedule=schedule(timing, **fields))
    lead(log)


def listed(log, **query):
    return log.ask(list_schedules={}, **query).list_schedules.schedules


def status(log):
    return listed(log)[0].status


def outage(log, milliseconds):
    log.do(catch_up={"to_ms": log.now_ms + milliseconds, "clocks": 2, "agreed": True})
    log.now_ms += milliseconds
    lead(log)


def test_each_due_time_creates_one_task_from_the_template():
    log = log_at()
    task = {"task_type": "report", "payload": b"all", "priority": 3, "deadline": {"seconds": 9_000}}
    put(log, task={**task, "max_retries": 0, "fair_key": "5b", "account": "oak"})
    lead(log, 2 * HOUR_MS)
    assert due_times(log) == ["2027-01-04T01:00:00Z", "2027-01-04T02:00:00Z"]
    made = log.task(status(log).last_task_id)
    assert (made.payload, made.priority, made.max_retries) == (b"all", 3, 0)
    assert (made.fair_key, made.account, made.idempotency_key[:4]) == ("5b", "oak", "job@")
    assert made.deadline_time.ToMilliseconds() == at("2027-01-04T04:30Z")
    assert add_next_times(listed(log)[0]).status.next_times[0].seconds * 1_000 == at(
        "2027-01-04T03:00Z"
    )
    check_equal(log.machine, restored(whole(log.machine)))


def test_a_run_that_is_proposed_again_or_after_a_change_does_nothing():
    log = log_at()
    put(log, allow_overlap=False)
    log.advance(50 * MINUTE_MS)
    [run] = planned(log)
    check_equal(log.machine, restored(whole(log.machine)))
    for _ in range(2):
        log.do(run_schedule=run)
    assert (status(log).runs_total, status(log).skipped_total) == (1, 0)
    log.advance(HOUR_MS)
    [late] = planned(log)
    log.do(delete_schedule={"name": "job"})
    log.do(run_schedule=late)
    put(log)
    log.do(run_schedule=late)
    assert len(due_times(log)) == 1


def test_a_run_that_was_computed_before_an_outage_gives_way_to_the_latest():
    log = log_at()
    put(log, allow_overlap=False)
    log.advance(50 * MINUTE_MS)
    [run] = planned(log)
    log.now_ms += 2 * HOUR_MS
    log.do(run_schedule=run)
    lead(log)
    assert due_times(log) == ["2027-01-04T03:00:00Z"]


def test_a_run_is_skipped_while_the_last_task_is_unfinished():
    log = log_at()
    put(log, allow_overlap=False)
    lead(log, 3 * HOUR_MS)
    assert (status(log).runs_total, status(log).skipped_total) == (1, 2)
    assert "unfinished" in status(log).last_skip_reason
    log.do(cancel_task={"task_id": status(log).last_task_id})
    lead(log, HOUR_MS)
    assert due_times(log) == ["2027-01-04T01:00:00Z", "2027-01-04T04:00:00Z"]


@pytest.mark.parametrize("timing", [HOURLY, {"cron": "@hourly"}])
@pytest.mark.parametrize(
    ("missed", "hours"), [("UNSPECIFIED", [3]), ("ALL", [1, 2, 3]), ("NONE", [])]
)
def test_an_outage_is_made_up_as_the_schedule_says(timing, missed, hours):
    log = log_at()
    put(log, timing, missed_runs=f"MISSED_RUNS_{missed}")
    outage(log, 3 * HOUR_MS)
    assert due_times(log) == [f"2027-01-04T0{hour}:00:00Z" for hour in hours]
    assert status(log).skipped_total == 3 - len(hours)


@pytest.mark.parametrize("timing", [{"interval": {"seconds": 60}}, {"cron": "* * * * *"}])
@pytest.mark.parametrize(("missed", "made"), [("LATEST", 1), ("ALL", 1_000)])
def test_a_long_outage_makes_up_a_bounded_number_and_counts_the_rest(timing, missed, made):
    log = log_at()
    put(log, timing, missed_runs=f"MISSED_RUNS_{missed}")
    outage(log, 2 * DAY_MS)
    assert (status(log).runs_total, status(log).skipped_total) == (made, 2 * 1_440 - made)
    assert due_times(log)[-1] == "2027-01-06T00:10:00Z"


@pytest.mark.parametrize(
    ("start", "cron", "hours", "expected"),
    [
        ("2027-03-27T00:00Z", "30 2 * * *", 72, "27T01:30 28T01:00 29T00:30"),
        ("2027-03-28T00:00Z", "0,30 2,3 * * *", 3, "28T01:00 28T01:30"),
        ("2027-10-30T00:00Z", "30 2 * * *", 72, "30T00:30 31T00:30 01T01:30"),
        ("2027-10-31T01:10Z", "30 2 * * *", 25, "01T01:30"),
        ("2027-10-30T23:50Z", "30 * * * *", 3, "31T00:30 31T01:30 31T02:30"),
    ],
    ids=["skipped", "skipped-onto-another", "repeated", "within-the-repetition", "hourly"],
)
def test_a_time_of_day_runs_once_when_the_clocks_change(start, cron, hours, expected):
    log = log_at(start)
    put(log, {**NIGHTLY, "cron": cron})
    lead(log, hours * HOUR_MS)
    assert [each[8:16] for each in due_times(log)] == expected.split()
    assert status(log).skipped_total == 0


def take_back(log, real_ms):
    log.do(catch_up={"to_ms": real_ms, "clocks": 2, "agreed": True, "while_running": True})
    log.do(take_back_skips={})


def test_a_wrong_clock_costs_one_early_run_and_the_schedule_returns_with_the_clock():
    log = log_at()
    put(log, NIGHTLY)
    real_ms = log.now_ms
    outage(log, 100 * DAY_MS)
    log.advance(DAY_MS // 2)
    [late] = planned(log)
    take_back(log, real_ms + DAY_MS // 2)
    log.do(run_schedule=late)
    assert due_times(log) == ["2027-04-13T00:30:00Z"]
    lead(log, DAY_MS)
    assert due_times(log)[-1] == "2027-01-05T01:30:00Z"


def test_a_next_time_that_a_wrong_clock_put_far_ahead_is_computed_again():
    log = log_at()
    put(log, NIGHTLY)
    real_ms = log.now_ms
    outage(log, 100 * DAY_MS)
    take_back(log, real_ms)
    lead(log, DAY_MS)
    assert due_times(log) == ["2027-04-13T00:30:00Z", "2027-01-04T01:30:00Z"]


def test_a_due_time_that_a_wrong_clock_reached_early_gets_no_second_task():
    log = log_at()
    put(log, NIGHTLY)
    real_ms = log.now_ms
    outage(log, 3 * HOUR_MS)
    take_back(log, real_ms)
    lead(log, 2 * DAY_MS)
    assert due_times(log) == ["2027-01-04T01:30:00Z", "2027-01-05T01:30:00Z"]


def test_a_pause_that_was_set_under_a_wrong_clock_keeps_its_length():
    log = log_at()
    log.do(advance_time={})
    real_ms = log.now_ms
    outage(log, 100 * DAY_MS)
    log.do(pause_task_type={"task_type": "a", "duration": {"seconds": 60}})
    take_back(log, real_ms)
    assert log.stats().pauses[0].end_time.ToMilliseconds() == real_ms + MINUTE_MS
    log.advance(MINUTE_MS)
    assert not log.stats().pauses


def test_a_restored_backup_makes_up_only_the_latest_run():
    log = log_at()
    put(log, NIGHTLY)
    log.machine = restored(whole(log.machine))
    renewal = {"number_floor": 10**15}
    log.do(restore_cluster={"cluster_id": "new", "source_cluster_id": "c-test", "renewal": renewal})
    outage(log, 30 * DAY_MS)
    assert (due_times(log), status(log).skipped_total) == (["2027-02-02T01:30:00Z"], 29)


def test_the_same_put_loses_no_run_and_other_times_begin_now():
    log = log_at()
    put(log)
    log.advance(HOUR_MS)
    put(log, task={"task_type": "newer"})
    assert log.task(status(log).last_task_id).task_type == "newer"
    log.advance(HOUR_MS)
    put(log, {"cron": "0 * * * *"})
    assert (status(log).runs_total, status(log).skipped_total) == (1, 0)


def test_a_paused_schedule_runs_only_when_triggered_and_makes_nothing_up():
    log = log_at()
    put(log)
    log.do(set_schedule_paused={"name": "job", "paused": True})
    put(log)
    lead(log, 2 * HOUR_MS)
    [task] = log.do(trigger_schedule={"name": "job"}).tasks.tasks
    assert status(log).last_task_id == task.task_id
    log.do(set_schedule_paused={"name": "job"})
    lead(log, HOUR_MS)
    assert (due_times(log), status(log).runs_total) == (["2027-01-04T03:00:00Z"], 2)


def test_a_run_waits_for_room_in_a_full_queue():
    log = log_at("2027-01-04T00:10Z", ("task.max_pending", "1"))
    other = log.enqueue()
    put(log)
    lead(log, 55 * MINUTE_MS)
    assert (due_times(log), "task.max_pending" in status(log).last_skip_reason) == ([], True)
    log.do(cancel_task={"task_id": other})
    lead(log, schedules.RETRY_MS)
    assert (due_times(log), status(log).skipped_total) == (["2027-01-04T01:00:00Z"], 0)


def test_a_schedule_and_its_tasks_belong_to_its_creator():
    school = with_class()
    with school.caller("w1"):
        put(school)
    lead(school, HOUR_MS)
    task = {"task_id": status(school).last_task_id}
    with school.caller("w2"):
        for body in ({"put_schedule": schedule(NIGHTLY)}, {"cancel_task": task}):
            assert school.refuse(**body).reason == "NOT_YOURS"
        for name in ("set_schedule_paused", "trigger_schedule", "delete_schedule"):
            assert school.refuse(**{name: {"name": "job"}}).reason == "NOT_YOURS"
        assert listed(school)[0].task.payload == b"all"
    with school.caller("page"):
        assert listed(school)[0].task.payload == b""
    with school.caller("w1"):
        school.do(cancel_task=task)
    assert status(school).created_by == "w1"
    school.do(delete_schedule={"name": "job"})


@pytest.mark.parametrize("lifetimes_ms", [(HOUR_MS, 0), (0, HOUR_MS)])
def test_a_schedule_goes_on_while_one_token_of_its_creator_is_valid(lifetimes_ms):
    school = with_class()
    school.do(put_principal={"principal_id": "w3", "role": "ROLE_WORKER"})
    for token, lifetime_ms in zip(("w3", "second"), lifetimes_ms, strict=True):
        school.issue("w3", token, lifetime_ms=lifetime_ms)
    with school.caller("w3"):
        put(school)
    lead(school, 2 * HOUR_MS)
    assert status(school).stop_reason == ""


def test_a_schedule_stops_with_the_rights_of_its_creator():
    school = with_class()
    school.do(put_principal={"principal_id": "w3", "role": "ROLE_WORKER"})
    school.issue("w3", "w3", lifetime_ms=HOUR_MS)
    with school.caller("w3"):
        put(school)
    lead(school, 2 * HOUR_MS)
    assert (status(school).runs_total, status(school).skipped_total) == (1, 1)
    assert "w3 has no valid token" in status(school).stop_reason
    assert school.refuse(trigger_schedule={"name": "job"}).reason == "SCHEDULE_STOPPED"
    school.issue("w3", "renewed")
    lead(school, HOUR_MS)
    school.do(delete_principal={"principal_id": "w3"})
    school.add("w3", "ROLE_WORKER")
    lead(school, HOUR_MS)
    assert (status(school).runs_total, status(school).skipped_total) == (2, 2)
    with school.caller("w2"):
        put(school)
    lead(school, HOUR_MS)
    assert (status(school).runs_total, status(school).stop_reason) == (3, "")


def test_a_school_has_its_own_schedules_which_it_pays_and_which_stop_when_it_leaves():
    log = log_at()
    for name in ("oak", "elm"):
        log.do(put_school={"school_id": name})
        log.do(put_schedule=schedule(), school_id=name)
    log.do(put_budget={"account": "oak", "cap_micros": 1})
    foreign = schedule(task={"task_type": "a", "account": "elm"})
    assert log.refuse(put_schedule=foreign, school_id="oak").reason == "OTHER_ACCOUNT"
    assert log.refuse(delete_schedule={"name": "elm/job"}, school_id="oak").reason == "NOT_FOUND"
    log.do(close_school={"school_id": "elm"})
    lead(log, HOUR_MS)
    [own] = listed(log, school_id="oak")
    assert (own.name, log.task(own.status.last_task_id).account) == ("oak/job", "oak")
    assert (status(log).runs_total, status(log).stop_reason) == (0, "its school has left")
    log.do(delete_schedule={"name": "elm/job"})
    log.do(delete_schedule={"name": "job"}, school_id="oak")
    assert not listed(log)


def test_the_number_of_schedules_is_bounded(monkeypatch):
    monkeypatch.setattr(schedules, "MAX_SCHEDULES", 1)
    log = log_at()
    put(log)
    put(log, missed_runs=task_pb2.MISSED_RUNS_ALL)
    assert log.refuse(put_schedule=schedule(name="second")).reason == "TOO_MANY_SCHEDULES"


def finish_in_turn(log):
    worker = log.register("w", capacity=100)
    while tasks := log.claim(worker, 100):
        [task] = tasks
        log.machine = restored(whole(log.machine))
        log.complete(task)
        lead(log)


@pytest.mark.parametrize("timing", [HOURLY, {"cron": "@hourly"}])
@pytest.mark.parametrize("has_unfinished", [True, False])
@pytest.mark.parametrize(
    ("missed", "hours"), [("LATEST", [1, 4]), ("ALL", [1, 2, 3, 4]), ("NONE", [1])]
)
def test_missed_runs_stay_due_and_start_in_turn(timing, has_unfinished, missed, hours):
    log = log_at()
    put(log, timing, missed_runs=f"MISSED_RUNS_{missed}", allow_overlap=False)
    lead(log, HOUR_MS)
    if not has_unfinished:
        log.do(cancel_task={"task_id": status(log).last_task_id})
    outage(log, 3 * HOUR_MS)
    put(log, timing, missed_runs=f"MISSED_RUNS_{missed}", allow_overlap=False)
    finish_in_turn(log)
    assert due_times(log) == [f"2027-01-04T0{hour}:00:00Z" for hour in hours]
    assert status(log).skipped_total == 4 - len(hours)


@pytest.mark.parametrize("is_requeued", [True, False])
def test_any_unfinished_task_of_the_schedule_prevents_a_run(is_requeued):
    log = log_at()
    put(log, allow_overlap=False)
    lead(log, HOUR_MS)
    older = {"task_id": status(log).last_task_id}
    if is_requeued:
        log.do(cancel_task=older)
    [triggered] = log.do(trigger_schedule={"name": "job"}).tasks.tasks
    log.do(cancel_task={"task_id": triggered.task_id})
    if is_requeued:
        log.do(requeue_task=older)
    lead(log, HOUR_MS)
    assert (len(due_times(log)), status(log).last_skip_reason.split()[0]) == (1, older["task_id"])


def test_runs_that_a_full_queue_has_cost_name_that_cause():
    log = log_at("2027-01-04T00:10Z", ("task.max_pending", "1"))
    other = log.enqueue()
    put(log, {"interval": {"seconds": 60}})
    lead(log, 3 * MINUTE_MS)
    log.do(cancel_task={"task_id": other})
    lead(log, schedules.RETRY_MS)
    assert (status(log).runs_total, status(log).skipped_total) == (1, 2)
    assert "task.max_pending" in status(log).last_skip_reason


def test_each_replica_can_put_the_schedule_and_an_operator_keeps_its_owner():
    school = with_class()
    for replica in ("w1", "w2"):
        with school.caller(replica):
            put(school)
    put(school, NIGHTLY)
    for replica, cron in (("w2", NIGHTLY["cron"]), ("w1", "")):
        assert status(school).created_by == "w1"
        with school.caller(replica):
            put(school)
        assert listed(school)[0].cron == cron
