"""Sleeps and signals: children that no worker claims, and that the cluster completes."""

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.common.task_parts import MAX_SIGNAL_BYTES, WAIT_TYPE, wait_key
from gaia_grpc.state.tasks import dependencies, explain
from gaia_grpc.state.tasks.flows.signals import WOKEN
from gaia_grpc.state.tasks.memory import DROPS_PER_FINISH
from gaia_grpc.state.tasks.record import EARLY_SIGNAL, state_name
from tests.state.snapshot_checks import restored, whole
from tests.state.tasks.flows import FlowLog, bulk
from tests.state.tasks.small_queue import fill

HOUR_MS = 3_600_000
DAY_MS = 24 * HOUR_MS


class WaitLog(FlowLog):
    def add_wait(self, flow, length_ms=HOUR_MS, sleep="", signal="verdict"):
        """Returns the reason of a refusal, or else the empty string."""
        body = self.held(flow, sleep=sleep, signal=signal, duration_ms=length_ms)
        return self.apply_fields(add_wait=body).refusal.reason

    def waiting_flow(self, *arguments, **names):
        flow = self.begin()
        assert not self.add_wait(flow, *arguments, **names)
        assert self.suspend(flow) == "BLOCKED"
        return flow.task_id

    def send(self, task_id, value=b"yes", signal="verdict"):
        result = self.apply_fields(
            send_signal={"task_id": task_id, "signal": signal, "value": value}
        )
        return result.refusal.reason or ("existing" if result.tasks.existing[0] else "stored")

    def waits(self, task_id):
        """Returns the state and result of each wait, by key."""
        children = map(self.task, [each.task_id for each in self.children(task_id).tasks])
        return {
            each.idempotency_key: (state_name(each.state), each.result)
            for each in children
            if each.task_type == WAIT_TYPE
        }

    def state(self, task_id):
        return state_name(self.task(task_id).state)

    def cancel_and_requeue(self, task_id, pause_ms=0, **options):
        self.do(cancel_task={"task_id": task_id})
        self.advance(pause_ms)
        self.do(requeue_task={"task_id": task_id, **options})


@pytest.fixture
def log():
    return WaitLog()


def test_a_signal_wakes_its_flow(log):
    flow_id = log.waiting_flow()
    assert not log.claim(log.session_id, include_unmatched=True)
    assert log.send(flow_id) == "stored"
    assert log.waits(flow_id) == {"verdict//signal": ("COMPLETED", b"yes")}
    assert log.take("flow").task_id == flow_id


def test_a_signal_may_come_before_its_wait(log):
    flow_id = log.enqueue("flow")
    assert log.send(flow_id) == "stored"
    assert not log.add_wait(flow := log.take("flow"))
    assert log.waits(flow_id) == {"verdict//signal": ("COMPLETED", b"yes")}
    assert log.suspend(flow) == "PENDING"


def test_a_signal_may_come_between_the_wait_and_the_release(log):
    log.add_wait(flow := log.begin())
    assert log.send(flow.task_id) == "stored"
    assert log.suspend(flow) == "PENDING"


def test_an_early_signal_starts_no_task_before_its_dependencies(log):
    flow_id = log.enqueue("flow", depends_on=[log.enqueue()])
    assert log.send(flow_id) == "stored"
    assert log.state(flow_id) == "BLOCKED"


def test_the_first_value_stays(log):
    flow_id = log.waiting_flow()
    outcomes = [log.send(flow_id, value) for value in (b"yes", b"yes", b"no")]
    assert outcomes == ["stored", "existing", "SIGNAL_ALREADY_SENT"]
    assert log.waits(flow_id) == {"verdict//signal": ("COMPLETED", b"yes")}


@pytest.mark.parametrize(
    ("after_ms", "outcome", "result"),
    [(HOUR_MS - 1, "stored", b"null"), (HOUR_MS, "SIGNAL_EXPIRED", b"")],
)
def test_sender_and_flow_agree_on_a_timeout(log, after_ms, outcome, result):
    flow_id = log.waiting_flow()
    log.advance(after_ms)
    assert log.send(flow_id, b"null") == outcome
    log.advance(1)
    assert log.waits(flow_id) == {"verdict//signal": ("COMPLETED", result)}
    assert log.state(flow_id) == "PENDING"
    assert log.stats().dead_letters_total == 0


def test_a_value_is_not_empty_and_goes_to_no_wait(log):
    flow_id = log.waiting_flow()
    assert log.send(flow_id, b"") == "INVALID_ARGUMENT"
    assert log.send(log.children(flow_id).tasks[0].task_id) == "INVALID_ARGUMENT"
    assert log.send("t-000000000099") == "NOT_FOUND"


def test_a_finished_flow_accepts_only_a_repetition(log):
    log.send(flow_id := log.waiting_flow())
    log.complete(log.take("flow"))
    assert log.send(flow_id) == "existing"
    assert log.send(flow_id, signal="other") == "TASK_FINISHED"
    log.do(cancel_task={"task_id": (flow_id := log.waiting_flow())})
    assert log.send(flow_id) == "TASK_FINISHED"


def test_a_replay_does_not_restart_the_timer(log):
    log.add_wait(flow := log.begin(), 1_000)
    log.advance(600)
    log.add_wait(flow, 1_000)
    log.advance(400)
    assert log.waits(flow.task_id) == {"verdict//signal": ("COMPLETED", b"")}


def test_a_signal_ends_only_the_sleeps_that_name_it(log):
    flow = log.begin()
    for sleep, signal in (("first", "verdict"), ("other", "reply"), ("plain", "")):
        log.add_wait(flow, sleep=sleep, signal=signal)
    log.send(flow.task_id)
    log.add_wait(flow, sleep="later")
    assert log.waits(flow.task_id) == {
        "first//sleep": ("COMPLETED", b"1"),
        "other//sleep": ("SCHEDULED", b""),
        "plain//sleep": ("SCHEDULED", b""),
        "verdict//signal": ("COMPLETED", b"yes"),
        "later//sleep": ("COMPLETED", b"1"),
    }
    log.check_snapshots()


def test_a_signal_may_follow_the_end_of_a_sleep(log):
    flow_id = log.waiting_flow(sleep="first")
    log.advance(HOUR_MS)
    assert log.send(flow_id) == "stored"
    log.add_wait(log.take("flow"), sleep="first")
    assert log.waits(flow_id)["first//sleep"] == ("COMPLETED", b"")


def test_a_wait_keeps_its_end_through_cancel_and_requeue(log):
    log.cancel_and_requeue(flow_id := log.waiting_flow(), HOUR_MS - 500)
    log.add_wait(flow := log.take("flow"))
    log.suspend(flow)
    log.advance(499)
    assert log.state(flow_id) == "BLOCKED"
    log.advance(1)
    assert log.state(flow_id) == "PENDING"


@pytest.mark.parametrize(
    ("pause_ms", "outcome", "result"), [(10, "stored", b"yes"), (HOUR_MS, "SIGNAL_EXPIRED", b"")]
)
def test_a_signal_may_come_before_a_requeued_flow_waits_again(log, pause_ms, outcome, result):
    log.cancel_and_requeue(flow_id := log.waiting_flow(), pause_ms)
    assert log.send(flow_id) == outcome
    log.add_wait(log.take("flow"))
    assert log.send(flow_id) == outcome.replace("stored", "existing")
    log.advance(1)
    assert log.waits(flow_id) == {"verdict//signal": ("COMPLETED", result)}


@pytest.mark.parametrize(("pause_ms", "result"), [(10, b"1"), (HOUR_MS, b"")])
def test_a_cancelled_sleep_ends_by_what_came_first(log, pause_ms, result):
    log.cancel_and_requeue(flow_id := log.waiting_flow(sleep="first"), pause_ms)
    log.send(flow_id)
    log.add_wait(log.take("flow"), sleep="first")
    assert log.waits(flow_id)["first//sleep"] == ("COMPLETED", result)


def test_a_requeue_from_the_start_discards_signals(log):
    log.send(flow_id := log.waiting_flow())
    log.cancel_and_requeue(flow_id, from_start=True)
    log.add_wait(log.take("flow"))
    assert log.waits(flow_id) == {"verdict//signal": ("SCHEDULED", b"")}
    assert log.send(flow_id, b"no") == "stored"


def test_a_wait_that_an_operator_cancels_wakes_its_flow_and_is_requeued_with_it(log):
    flow_id = log.waiting_flow()
    log.do(cancel_task={"task_id": log.children(flow_id).tasks[0].task_id})
    assert log.send(flow_id) == "SIGNAL_EXPIRED"
    log.fail(log.take("flow"), permanent=True)
    log.do(requeue_task={"task_id": flow_id})
    assert log.states() == "BLOCKED SCHEDULED"
    assert log.send(flow_id) == "stored"


def test_a_completed_flow_leaves_no_wait_behind(log):
    log.add_wait(flow := log.begin())
    log.spawn(flow, 1)
    log.complete(flow)
    assert log.states() == "COMPLETED CANCELLED PENDING"


def test_a_flow_cancels_its_children_and_may_add_them_again(log):
    log.spawn(flow := log.begin(), 3)
    log.add_wait(flow)
    log.complete(log.take("part"))
    keys = ["0", "1", "unknown", "verdict//signal"]
    log.do(cancel_child_tasks=log.held(flow, idempotency_keys=keys))
    assert log.states() == "CLAIMED COMPLETED CANCELLED PENDING CANCELLED"
    log.spawn(flow, 3)
    log.add_wait(flow)
    assert log.states() == "CLAIMED COMPLETED PENDING PENDING SCHEDULED"
    log.suspend(flow)
    assert log.refuse(cancel_child_tasks=log.held(flow)).reason == "STALE_CLAIM"
    assert log.add_wait(flow) == "STALE_CLAIM"
    log.check_snapshots()


def test_a_child_with_the_key_of_a_wait_is_no_signal(log):
    flow = log.begin()
    child = {"task_type": "part", "idempotency_key": "verdict//signal"}
    log.do(enqueue_child_tasks=log.held(flow, tasks=[child]))
    assert log.send(flow.task_id) == log.add_wait(flow) == "IDEMPOTENCY_KEY_REUSED"


@pytest.mark.parametrize(("waits", "requeued"), [(False, 1), (True, 0)])
def test_only_the_flows_own_wait_shows_that_it_has_used_a_failure(log, waits, requeued):
    flow_id = log.map(log.begin(), 1)
    log.fail(log.take("part"), permanent=True)
    flow = log.take("flow")
    if waits:
        log.add_wait(flow)
    log.send(flow_id)
    log.send(flow_id, signal="other")
    log.fail(flow, permanent=True)
    assert log.do(requeue_task={"task_id": flow_id}).tasks.requeued_children == requeued


def test_bulk_actions_treat_a_wait_as_a_part_of_its_flow(log):
    flow_id = log.waiting_flow()
    _, [step] = bulk(log, "CANCEL", state="TASK_STATE_SCHEDULED")
    assert (step.count, step.skipped_children) == (0, 1)
    _, [step] = bulk(log, "CANCEL", task_type="flow")
    assert log.states() == "CANCELLED CANCELLED"
    bulk(log, "REQUEUE", cancel_id=step.cancel_id)
    assert log.states() == "PENDING SCHEDULED"
    log.send(flow_id)
    bulk(log, "DELETE", state="TASK_STATE_COMPLETED")
    assert log.waits(flow_id) == {"verdict//signal": ("COMPLETED", b"yes")}
    bulk(log, "CANCEL", task_type="flow")
    bulk(log, "DELETE", task_type="flow")
    assert log.states() == ""
    log.check_snapshots()


def test_a_wait_costs_nothing_and_needs_no_room_in_a_budget(log):
    log.do(put_budget={"account": "oak", "cap_micros": 100})
    log.add_wait(flow := log.begin(account="oak"))
    log.do(release_task=log.held(flow, wait_for_children=True, usage={"cost_micros": 100}))
    before = log.budget()
    log.advance(HOUR_MS)
    assert log.waits(flow.task_id) == {"verdict//signal": ("COMPLETED", b"")}
    assert log.budget() == before


def test_waits_take_no_place_in_a_full_queue():
    log = WaitLog(("task.max_pending", "8"))
    flow_ids = [log.waiting_flow() for _ in range(8)]
    assert log.refuse(enqueue_tasks={"tasks": [{"task_type": "flow"}]}).reason == "QUEUE_FULL"
    assert log.send(flow_ids[0]) == log.send(flow_ids[0], signal="early") == "stored"
    log.do(update_settings={"changes": [{"name": "task.max_pending", "value": "2"}]})
    assert not log.spawn(flow := log.take("flow"), 1), "no wait would make room"
    assert log.spawn(flow, 1, 1) == "QUEUE_FULL"
    assert not log.add_wait(flow, sleep="pause", signal="")
    log.check_snapshots()


def test_signals_are_bounded_by_the_memory_of_tasks():
    log = WaitLog(("task.max_mib", "16"))
    flow_id, value = log.waiting_flow(), b"x" * MAX_SIGNAL_BYTES
    outcomes = [log.send(flow_id, value, f"reply-{number}") for number in range(400)]
    assert len(log.waits(flow_id)) == 1 + outcomes.count("stored")
    assert outcomes[-1] == "QUEUE_FULL"
    assert log.send(flow_id, value) == "stored", "a flow that waits must be able to end"


@pytest.mark.parametrize("is_cancelled", [False, True])
def test_a_wait_keeps_its_length_when_a_skip_is_taken_back(is_cancelled):
    log = WaitLog()
    before = log.waiting_flow(300 * DAY_MS)
    if is_cancelled:
        log.do(cancel_task={"task_id": before})
    real_ms = log.now_ms
    log.off_for(100 * DAY_MS)
    during = log.waiting_flow(HOUR_MS)
    log.do(catch_up={"to_ms": real_ms, "clocks": 2, "agreed": True})
    log.do(take_back_skips={})
    assert log.machine.calendar.taken_back_ms == 100 * DAY_MS
    ends_ms = [
        log.children(each).tasks[0].available_time.ToMilliseconds() for each in (before, during)
    ]
    assert ends_ms == [real_ms + 300 * DAY_MS, real_ms + HOUR_MS]


def test_waits_and_signals_outlast_the_restore_of_a_backup(log):
    signalled, expiring = log.waiting_flow(), log.waiting_flow()
    log.send(signalled, signal="early")
    log.machine = restored(whole(log.machine))
    log.do(restore_cluster={"cluster_id": "c-2", "source_cluster_id": "c-test"})
    assert [log.send(signalled, signal=name) for name in ("early", "verdict")] == [
        "existing",
        "stored",
    ]
    log.advance(HOUR_MS)
    assert [log.state(each) for each in (signalled, expiring)] == ["PENDING", "PENDING"]
    assert log.send(expiring) == "SIGNAL_EXPIRED"
    log.check_snapshots()


def test_an_older_cluster_refuses_all_three_commands():
    log = WaitLog(level=28)
    flow = log.begin()
    assert log.add_wait(flow) == log.send(flow.task_id) == "FEATURE_LEVEL"
    assert log.refuse(cancel_child_tasks=log.held(flow)).reason == "FEATURE_LEVEL"


def test_a_signal_ends_all_its_sleeps_but_no_other_child_and_nothing_of_another_flow(log):
    other_id, flow = log.waiting_flow(sleep="first"), log.begin()
    log.spawn(flow, 1, payload=b"verdict")
    for sleep in ("first", "second"):
        log.add_wait(flow, sleep=sleep)
    log.send(flow.task_id)
    assert log.states() == "BLOCKED SCHEDULED CLAIMED PENDING COMPLETED COMPLETED COMPLETED"
    assert log.send(other_id, b"no") == "stored"


def test_a_wait_that_has_timed_out_is_no_signal_for_a_later_sleep(log):
    log.add_wait(flow := log.begin(), 1_000)
    log.advance(1_000)
    log.add_wait(flow, sleep="later")
    assert log.waits(flow.task_id)["later//sleep"] == ("SCHEDULED", b"")


def test_a_replay_does_not_end_a_woken_sleep_again(log):
    log.add_wait(flow := log.begin(), sleep="first")
    log.send(flow.task_id)
    before = log.children(flow.task_id), log.stats()
    log.advance(1_000)
    log.add_wait(flow, sleep="first")
    assert (log.children(flow.task_id), log.stats()) == before


def test_a_sleep_of_no_length_goes_to_no_worker(log):
    log.add_wait(flow := log.begin(), 0, sleep="first", signal="")
    assert not log.claim(log.session_id)
    log.advance(1)
    assert log.waits(flow.task_id) == {"first//sleep": ("COMPLETED", b"")}


def test_a_signal_is_too_late_once_its_wait_is_due_even_before_the_timer_has_fired(log):
    flow_id = log.waiting_flow()
    log.now_ms += HOUR_MS
    assert log.send(flow_id) == "SIGNAL_EXPIRED"
    assert log.waits(flow_id) == {"verdict//signal": ("SCHEDULED", b"")}


def test_the_refusal_of_a_late_signal_names_what_ended_first(log):
    timed_out, cancelled, given_up = (log.waiting_flow(ms) for ms in (1_000, HOUR_MS, DAY_MS))
    log.advance(1_000)
    log.do(cancel_task={"task_id": log.children(given_up).tasks[0].task_id})

    def refusal(task_id):
        found = log.refuse(send_signal={"task_id": task_id, "signal": "verdict", "value": b"yes"})
        details = {each.key: each.value for each in found.details}
        assert details == {"task_id": task_id, "state": log.state(task_id)}
        return found.reason, found.message.removeprefix(f"task {task_id} no longer accepts the ")

    assert refusal(given_up) == ("SIGNAL_EXPIRED", "signal: its wait for verdict was cancelled")
    for each in (timed_out, cancelled, given_up):
        log.do(cancel_task={"task_id": each})
    log.advance(HOUR_MS)
    assert refusal(timed_out) == ("SIGNAL_EXPIRED", "signal: its wait for verdict has timed out")
    assert refusal(cancelled) == refusal(given_up) == ("TASK_FINISHED", "signal: it is CANCELLED")


def test_a_signal_wakes_no_discarded_sleep_that_is_still_to_be_cancelled(log, monkeypatch):
    monkeypatch.setattr(dependencies, "CHILDREN_PER_ENTRY", 1)
    flow = log.begin()
    for number in range(6):
        log.add_wait(flow, sleep=f"sleep-{number}")
    log.cancel_and_requeue(flow.task_id, from_start=True)
    log.add_wait(log.take("flow"), sleep="sleep-0")
    assert log.send(flow.task_id) == "stored"
    log.advance(10)
    assert log.states() == f"CLAIMED {'CANCELLED ' * 6}COMPLETED COMPLETED"


def test_each_child_that_ends_with_its_parent_says_how_that_ended(log):
    log.add_wait(completed := log.begin())
    log.complete(completed)
    log.add_wait(failed := log.begin())
    log.fail(failed, permanent=True)
    errors = [log.children(each.task_id).tasks[0].last_error for each in (completed, failed)]
    assert errors == [
        f"its parent {completed.task_id} has completed",
        f"its parent {failed.task_id} has failed or was cancelled",
    ]


def test_a_parent_that_completes_at_once_does_not_save_its_discarded_children(log, monkeypatch):
    monkeypatch.setattr(dependencies, "CHILDREN_PER_ENTRY", 1)
    flow_id = log.map(log.begin(), 5)
    log.cancel_and_requeue(flow_id, from_start=True)
    log.spawn(flow := log.take("flow"), 1)
    log.complete(flow)
    log.advance(10)
    assert log.states() == f"COMPLETED {'CANCELLED ' * 5}PENDING"
    assert log.task("t-000000000002").last_error.endswith("has failed or was cancelled")


def test_a_worker_that_loses_a_cancelled_child_gets_no_other_one_of_the_same_call(log):
    log.spawn(flow := log.begin(), 3)
    log.spawn(log.begin(), 3)
    log.claim(worker := log.register("small"))
    waiter = log.wait(worker)
    log.do(cancel_child_tasks=log.held(flow, idempotency_keys=["0", "1", "2"]))
    assert [each.task_id for each in log.waited(waiter).tasks] == ["t-000000000006"]
    assert log.states() == "CLAIMED CANCELLED CANCELLED CANCELLED CLAIMED CLAIMED PENDING PENDING"


def test_a_flow_that_cancels_a_failed_child_keeps_its_failure(log):
    log.spawn(flow := log.begin(), 1)
    failed = log.fail(log.take("part"), permanent=True, error_type="Busy")
    log.do(cancel_child_tasks=log.held(flow, idempotency_keys=["0"]))
    assert (log.state(failed.task_id), log.task(failed.task_id).last_error_type) == (
        "FAILED",
        "Busy",
    )


def test_each_flow_of_a_list_has_used_a_failure_by_its_own_newest_child(log):
    flows = [log.begin() for _ in range(3)]
    for flow in flows:
        log.spawn(flow, 1)
        log.fail(log.take("part"), permanent=True)
    log.add_wait(flows[1])
    for flow in flows:
        log.send(flow.task_id, signal="early")
        log.do(release_task=log.held(flow))
    failed = log.ask(list_tasks={"state": "TASK_STATE_FAILED"}).list_tasks.tasks
    assert [each.outcome_used for each in failed] == [False, True, False]


def test_the_explanation_names_the_first_waits_and_counts_the_other_children(log, monkeypatch):
    monkeypatch.setattr(explain, "MOST_NAMED", 2)
    log.advance(700)
    log.spawn(flow := log.begin(), 3)
    log.add_wait(flow, DAY_MS)
    log.add_wait(flow, HOUR_MS, sleep="pause", signal="")
    log.add_wait(flow, 2 * HOUR_MS, signal="reply")
    log.suspend(flow)
    verdict = "waits for verdict until 2023-11-15T22:13:20Z"
    pause = "sleeps in pause until 2023-11-14T23:13:20Z"
    explained = [log.explain(each).explanation for each in (flow.task_id, "t-000000000006")]
    assert explained == [
        f"blocked; {verdict}; {pause}; waits for 4 of its children to finish",
        f"scheduled; its flow {pause}; no worker claims it",
    ]
    for _ in range(3):
        log.complete(log.take("part"))
    log.advance(2 * HOUR_MS)
    log.suspend(log.take("flow"))
    assert log.explain(flow.task_id).explanation == f"blocked; {verdict}"


def test_waits_that_have_ended_make_no_room_and_open_ones_take_none_of_the_reserve():
    log = WaitLog(("task.max_pending", "40"))
    flow = log.begin()
    for number in range(10):
        log.add_wait(flow, signal=f"signal-{number}")
    for number in range(3):
        log.send(flow.task_id, signal=f"signal-{number}")
    log.do(cancel_child_tasks=log.held(flow, idempotency_keys=["signal-3//signal"]))
    assert [fill(log, name, sizes=[0]) for name in "abcdef"] == [39, 1, 1, 1, 1, 0]


def test_open_waits_take_no_place_of_children():
    log = WaitLog(("task.max_pending", "4"))
    flow = log.begin()
    for number in range(5):
        log.add_wait(flow, signal=f"signal-{number}")
    assert [log.spawn(flow, 1, first) for first in range(5)] == [""] * 4 + ["QUEUE_FULL"]


@pytest.mark.parametrize("is_restored", [False, True])
def test_a_root_waits_for_room_only_while_children_can_make_some(is_restored):
    log = WaitLog()
    first, second = log.begin(), log.begin()
    log.spawn(second, 1)
    log.do(cancel_child_tasks=log.held(second, idempotency_keys=["0"]))
    log.spawn(first, 2)
    log.add_wait(first)
    log.do(update_settings={"changes": [{"name": "task.max_pending", "value": "1"}]})
    for _ in range(2):
        if is_restored:
            log.machine = restored(whole(log.machine))
        assert log.spawn(second, 1) == log.spawn(second, 1, 1) == "QUEUE_FULL"
        log.complete(log.take("part"))
    assert not log.spawn(second, 2)


def test_only_a_wait_that_began_during_a_wrong_skip_moves_back_with_it():
    log = WaitLog()
    before, real_ms = log.waiting_flow(300 * DAY_MS), log.now_ms
    delayed = log.enqueue(delay_ms=200 * DAY_MS)
    log.off_for(100 * DAY_MS)
    log.do(cancel_task={"task_id": before})
    log.do(catch_up={"to_ms": real_ms, "clocks": 2, "agreed": True})
    log.do(take_back_skips={})
    ends = log.children(before).tasks[0].available_time, log.task(delayed).available_time
    assert [each.ToMilliseconds() - real_ms for each in ends] == [300 * DAY_MS, 200 * DAY_MS]


def test_a_new_wait_stays_while_the_discarded_children_are_cancelled(log, monkeypatch):
    monkeypatch.setattr(dependencies, "CHILDREN_PER_ENTRY", 1)
    log.cancel_and_requeue(log.map(log.begin(), 4), from_start=True)
    log.add_wait(log.take("flow"))
    log.advance(10)
    assert log.states() == f"CLAIMED {'CANCELLED ' * 4}SCHEDULED"


def test_a_full_queue_lets_a_flow_repeat_its_children_and_add_a_wait(log):
    log.spawn(flow := log.begin(), 3)
    log.do(update_settings={"changes": [{"name": "task.max_pending", "value": "1"}]})
    assert [log.spawn(flow, 4), log.spawn(flow, 3), log.add_wait(flow)] == ["QUEUE_FULL", "", ""]


def test_a_flow_that_is_about_to_resume_has_an_explanation(log, monkeypatch):
    monkeypatch.setattr(dependencies, "DEPENDENTS_PER_ENTRY", 0)
    log.send(flow_id := log.waiting_flow())
    assert log.explain(flow_id).explanation == "blocked; waits for 0 of its children to finish"


def test_a_child_with_the_payload_of_an_early_signal_shows_the_flows_progress(log):
    log.spawn(flow := log.begin(), 1)
    failed = log.fail(log.take("part"), permanent=True)
    child = {"task_type": "part", "idempotency_key": "next/0/x", "payload": EARLY_SIGNAL}
    log.do(enqueue_child_tasks=log.held(flow, tasks=[child]))
    log.suspend(flow)
    assert log.task(failed.task_id).outcome_used


def test_a_sleep_without_a_signal_needs_no_key_but_its_own(log):
    flow = log.begin()
    child = {"task_type": "grade", "idempotency_key": wait_key("", "")}
    log.do(enqueue_child_tasks=log.held(flow, tasks=[child]))
    assert not log.add_wait(flow, sleep="pause", signal="")


def test_signals_for_open_waits_end_at_the_overdraft_of_memory():
    log = WaitLog(("task.max_mib", "16"))
    flow, value = log.begin(), b"x" * MAX_SIGNAL_BYTES
    for _ in range(28):
        log.enqueue(payload=bytes(1 << 19))
    names = [f"reply-{number}" for number in range((8 << 20) // MAX_SIGNAL_BYTES)]
    for name in names:
        assert not log.add_wait(flow, signal=name)
    outcomes = [log.send(flow.task_id, value, name) for name in names]
    assert outcomes.count("stored") * MAX_SIGNAL_BYTES > 5 << 20
    assert outcomes[-1] == "QUEUE_FULL"
    assert log.waits(flow.task_id)[wait_key("", names[-1])] == ("SCHEDULED", b"")


def test_a_signal_requeues_a_wait_that_was_cancelled_with_its_flow_before_it_completes_it(log):
    log.cancel_and_requeue(flow_id := log.waiting_flow())
    assert log.send(flow_id) == "stored"
    wait = log.task(log.children(flow_id).tasks[0].task_id)
    assert [each.kind for each in wait.history[-2:]] == [
        task_pb2.TASK_EVENT_KIND_REQUEUED,
        task_pb2.TASK_EVENT_KIND_COMPLETED,
    ]


def test_a_signal_for_an_open_wait_drops_as_many_surplus_tasks_as_any_other_finish(log):
    flow_id = log.waiting_flow()
    for _ in range(3 * DROPS_PER_FINISH):
        log.do(cancel_task={"task_id": log.enqueue()})
    log.do(update_settings={"changes": [{"name": "task.max_finished", "value": "1"}]})
    before = log.stats().cancelled
    assert log.send(flow_id) == "stored"
    assert log.stats().cancelled == before - DROPS_PER_FINISH


def test_a_sleep_ends_at_once_if_its_signal_has_ended_a_longer_wait(log):
    log.send(flow_id := log.waiting_flow(DAY_MS))
    log.add_wait(log.take("flow"), HOUR_MS, sleep="pause")
    assert log.waits(flow_id)[wait_key("pause", "verdict")] == ("COMPLETED", WOKEN)


def test_a_signal_after_the_end_of_a_cancelled_sleep_has_not_woken_it(log):
    log.add_wait(flow := log.begin(), DAY_MS)
    log.add_wait(flow, HOUR_MS, sleep="pause")
    log.cancel_and_requeue(flow.task_id, 2 * HOUR_MS)
    assert log.send(flow.task_id) == "stored"
    log.add_wait(log.take("flow"), HOUR_MS, sleep="pause")
    log.advance(0)
    assert log.waits(flow.task_id)[wait_key("pause", "verdict")] == ("COMPLETED", b"")


def test_a_full_queue_refuses_further_children_but_no_wait():
    log = WaitLog(("task.max_pending", "4"))
    assert not log.spawn(flow := log.begin(), 9)
    assert (log.spawn(flow, 1, first=9), log.add_wait(flow)) == ("QUEUE_FULL", "")
