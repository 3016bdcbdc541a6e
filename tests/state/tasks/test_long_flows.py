"""What wakes a flow, and what its waits do to its retries, its age and its output."""

import pytest

from gaia_grpc.state.base import topics
from gaia_grpc.state.base.commands import (
    ADDED_SIGNAL_LEVEL,
    CONVERSATION_LEVEL,
    FEATURE_LEVEL,
    WHOLE_FLOWS_LEVEL,
)
from tests.state.snapshot_checks import rest_of, restored, whole
from tests.state.tasks.small_queue import LARGE
from tests.state.tasks.test_signals import DAY_MS, HOUR_MS, WaitLog

LEVELS = pytest.mark.parametrize("is_new", [False, True])


def log_at(is_new, *settings):
    level = FEATURE_LEVEL if is_new else CONVERSATION_LEVEL - 1
    return WaitLog(("task.retry_base", "0ms"), *settings, level=level)


@pytest.fixture
def log():
    return log_at(True)


def start_map(log, flow, name, count=1):
    tasks = [{"task_type": name, "idempotency_key": f"{name}/{at}/f"} for at in range(count)]
    log.do(enqueue_child_tasks=log.held(flow, tasks=tasks))


def write(log, flow, data, offset=0):
    return log.apply_fields(write_output=log.held(flow, offset=offset, data=data)).refusal.reason


def read(log, task_id, after=None):
    """Continues after an earlier piece."""
    place = after and {"claim_token": after.claim_token, "offset": after.offset + len(after.data)}
    return log.ask(watch_output={"task_id": task_id, **(place or {})}).watch_output


def sleep(log, flow, name, length_ms=1):
    """Returns the next claim."""
    log.add_wait(flow, length_ms, sleep=name, signal="")
    log.suspend(flow)
    log.advance(length_ms)
    return log.take("flow")


@LEVELS
@pytest.mark.parametrize("end", ["signal", "timeout", "map"])
def test_each_end_beside_an_open_wait_wakes_the_flow_once(is_new, end):
    log = log_at(is_new)
    log.add_wait(flow := log.begin(), HOUR_MS)
    log.add_wait(flow, DAY_MS, signal="withdrawn")
    start_map(log, flow, "short", 2)
    start_map(log, flow, "long")
    log.suspend(flow)
    log.complete(log.take("short"))
    assert log.state(flow.task_id) == "BLOCKED"
    if end == "signal":
        log.send(flow.task_id)
    elif end == "timeout":
        log.advance(HOUR_MS)
    else:
        log.complete(log.take("short"))
    assert log.state(flow.task_id) == ("PENDING" if is_new else "BLOCKED")
    if is_new:
        assert log.suspend(log.take("flow")) == "BLOCKED"


def test_a_flow_from_before_the_upgrade_wakes_at_the_next_end():
    log = log_at(False)
    flow = log.begin()
    for name in ("before", "after", "never"):
        log.add_wait(flow, signal=name)
    log.suspend(flow)
    log.send(flow.task_id, signal="before")
    log.do(raise_feature_level={"level": CONVERSATION_LEVEL})
    log.send(flow.task_id, signal="after")
    assert log.state(flow.task_id) == "PENDING"


def test_maps_wait_for_each_other_until_the_flow_adds_a_wait(log):
    start_map(log, flow := log.begin(), "short")
    start_map(log, flow, "long")
    log.complete(log.take("short"))
    assert log.suspend(flow) == "BLOCKED"
    start_map(log, flow := log.begin(), "other")
    log.complete(log.take("other"))
    log.add_wait(flow)
    log.machine = restored(whole(log.machine))
    assert log.suspend(flow) == "PENDING"


@LEVELS
def test_an_early_signal_wakes_a_flow_that_may_have_missed_it(is_new):
    log = WaitLog(level=FEATURE_LEVEL if is_new else ADDED_SIGNAL_LEVEL - 1)
    log.add_wait(flow := log.begin())
    log.send(flow.task_id, signal="during-the-run")
    assert log.suspend(flow) == "PENDING"
    assert log.suspend(log.take("flow")) == "BLOCKED"
    log.send(flow.task_id, signal="later")
    assert log.state(flow.task_id) == ("PENDING" if is_new else "BLOCKED")


@LEVELS
@pytest.mark.parametrize("has_map", [False, True])
def test_a_signal_that_new_code_may_await_wakes_a_flow_but_restores_no_retries(is_new, has_map):
    log = WaitLog(
        ("task.retry_base", "0ms"), level=FEATURE_LEVEL if is_new else ADDED_SIGNAL_LEVEL - 1
    )
    log.fail(log.begin())
    flow = log.take("flow")
    start_map(log, flow, "part") if has_map else log.add_wait(flow)
    assert log.suspend(flow) == "BLOCKED"
    log.send(flow.task_id, signal="added")
    assert log.state(flow.task_id) == ("PENDING" if is_new else "BLOCKED")
    assert log.explain(flow.task_id).task.retry_count == 1
    log.check_snapshots()


def test_a_backlog_of_messages_wakes_a_flow_once():
    log = WaitLog()

    def state_after(message_id):
        body = {"task_id": flow.task_id, "mailbox": "chat", "message_id": message_id}
        log.do(send_signal={**body, "value": b"1"})
        return log.state(flow.task_id)

    log.add_wait(flow := log.begin())
    log.suspend(flow)
    assert state_after("read") == "PENDING"
    log.do(add_wait=log.held(flow := log.take("flow"), mailbox="chat", duration_ms=DAY_MS))
    log.suspend(flow)
    assert log.suspend(log.take("flow")) == "BLOCKED"
    assert state_after("first") == "PENDING"
    log.suspend(log.take("flow"))
    assert [state_after("second"), state_after("third")] == ["BLOCKED"] * 2


def test_a_backlog_that_no_wait_has_read_wakes_a_flow_once_and_hides_no_signal():
    log = WaitLog()

    def state_after(**names):
        log.do(send_signal={"task_id": flow_id, "value": b"1", **names})
        return log.state(flow_id)

    flow_id = log.waiting_flow()
    assert state_after(mailbox="chat", message_id="first") == "PENDING"
    log.suspend(log.take("flow"))
    assert state_after(mailbox="chat", message_id="second") == "BLOCKED"
    assert state_after(signal="chat") == "PENDING"


@pytest.mark.parametrize("has_dependency", [False, True])
def test_a_signal_before_the_first_run_costs_no_further_run(has_dependency):
    log = WaitLog()
    first = log.enqueue("first")
    log.send(log.enqueue("flow", depends_on=[first] * has_dependency), signal="early")
    log.complete(log.take("first"))
    log.add_wait(flow := log.take("flow"))
    assert log.suspend(flow) == "BLOCKED"


def test_a_later_end_of_a_map_does_not_hide_that_of_a_wait(log):
    log.add_wait(flow := log.begin())
    start_map(log, flow, "short")
    start_map(log, flow, "long")
    log.send(flow.task_id)
    log.complete(log.take("short"))
    assert log.suspend(flow) == "PENDING"
    log.check_snapshots()


def test_a_wait_that_the_flow_gives_up_does_not_wake_it(log):
    log.add_wait(flow := log.begin())
    log.add_wait(flow, signal="withdrawn")
    log.do(cancel_child_tasks=log.held(flow, idempotency_keys=["verdict//signal"]))
    assert log.suspend(flow) == "BLOCKED"


def test_a_requeued_flow_waits_for_its_children_despite_older_news(log):
    start_map(log, flow := log.begin(), "part")
    log.send(flow.task_id)
    log.fail(child := log.take("part"), permanent=True)
    log.fail(flow, f"{child.task_id} has failed", permanent=True)
    log.do(requeue_task={"task_id": flow.task_id})
    assert log.state(flow.task_id) == "BLOCKED"


@LEVELS
def test_an_open_wait_does_not_hold_up_a_flow_that_waits_for_room(is_new):
    log = log_at(is_new)
    log.add_wait(flow := log.begin())
    assert log.suspend(flow, 10) == ("SCHEDULED" if is_new else "BLOCKED")
    start_map(log, flow := log.begin(), "part")
    log.add_wait(flow)
    assert log.suspend(flow, 10) == "BLOCKED"


@LEVELS
def test_a_step_beside_an_open_wait_uses_the_failure_of_a_map(is_new):
    log = log_at(is_new)
    log.add_wait(flow := log.begin())
    start_map(log, flow, "part")
    log.fail(child := log.take("part"), permanent=True)
    log.do(extend_claim=log.held(flow, checkpoint=b'{"step":"fallback","value":1}\n'))
    log.fail(flow, permanent=True)
    assert log.task(child.task_id).outcome_used == is_new


@LEVELS
@pytest.mark.parametrize("name", ["pause", "pause:after-3"])
def test_retries_count_anew_after_a_wait_unless_a_retry_has_repeated_it(is_new, name):
    log = log_at(is_new)
    log.fail(log.begin())
    assert sleep(log, log.take("flow"), name).retry_count == (not is_new or name != "pause")


def test_a_wait_that_ends_during_a_run_counts_only_if_that_run_does_not_fail(log):
    flow = log.begin()
    for count in (1, 2):
        log.add_wait(flow, 1, sleep=f"tick-{count}", signal="")
        log.advance(1)
        assert log.fail(flow).retry_count == count
        flow = log.take("flow")
    log.suspend(flow)
    log.add_wait(flow := log.take("flow"))
    assert flow.retry_count == 2
    log.send(flow.task_id)
    log.suspend(flow)
    assert log.take("flow").retry_count == 0


@LEVELS
def test_a_sleep_gains_no_priority_for_its_flow_or_the_flows_above(is_new):
    log = log_at(is_new)
    start_map(log, outer := log.begin(), "flow")
    log.suspend(outer)
    inner = sleep(log, log.take("flow"), "night", HOUR_MS)
    for flow in (inner, outer):
        start_map(log, flow := inner if flow is inner else log.take("flow"), "part")
        urgent = log.enqueue("part", priority=3)
        first, second = log.take("part"), log.take("part")
        assert (first.task_id == urgent) == is_new
        for each in (first, second, flow):
            log.complete(each)


def test_a_flow_above_that_is_already_in_the_queue_keeps_its_place(log):
    start_map(log, outer := log.begin(), "inner")
    log.do(release_task=log.held(outer))
    log.add_wait(inner := log.take("inner"))
    log.suspend(inner)
    log.advance(HOUR_MS)
    log.enqueue("flow", priority=3)
    assert log.take("flow").task_id == outer.task_id
    log.check_snapshots()


def test_a_map_keeps_the_age_of_its_flow(log):
    start_map(log, flow := log.begin(), "part")
    log.suspend(flow)
    log.advance(HOUR_MS)
    log.complete(log.take("part"))
    log.enqueue("flow", priority=3)
    assert log.take("flow").task_id == flow.task_id


@LEVELS
def test_the_output_of_a_waiting_flow_is_not_evicted(is_new):
    log = log_at(is_new, ("task.max_mib", "16"))
    write(log, flow := log.begin(), b"draft")
    start_map(log, flow, "part")
    log.suspend(flow)
    for _ in range(20):
        log.enqueue("large", payload=LARGE)
        log.complete(log.take("large"))
    assert read(log, flow.task_id).data == (b"draft" if is_new else b"")


@LEVELS
def test_a_reader_gets_what_each_run_writes_again_only_once(is_new):
    log = log_at(is_new)
    write(log, flow := log.begin(), b"one,")
    piece = read(log, flow.task_id)
    write(log, flow := sleep(log, flow, "first"), b"on")
    log.fail(flow)
    flow = log.take("flow")
    assert write(log, flow, b"two", 4) == "OUTPUT_OFFSET"
    for data, offset in ((b"o", 0), (b"on", 0), (b"e,two", 2)):
        assert not write(log, flow, data, offset)
    log.complete(flow)
    piece = read(log, flow.task_id, piece)
    assert (piece.restarted, piece.data) == ((False, b"two") if is_new else (True, b"one,two"))
    if is_new:
        log.check_snapshots()


@pytest.mark.parametrize("change", ["other bytes", "fewer and wait", "fewer and complete"])
def test_a_reader_begins_again_if_a_run_writes_something_else(log, change):
    write(log, flow := log.begin(), b"one,two")
    write(log, flow := sleep(log, flow, "first"), b"one,")
    piece = read(log, flow.task_id)
    assert piece.data == b"one,two"
    if change == "other bytes":
        write(log, flow, b"t2", 4)
    else:
        (log.suspend if change == "fewer and wait" else log.complete)(flow)
    piece = read(log, flow.task_id, piece)
    assert (piece.restarted, piece.data) == (
        True,
        b"one,t2" if change == "other bytes" else b"one,",
    )
    assert not read(log, flow.task_id, piece).restarted
    size_bytes = log.tasks().size_bytes()
    log.machine = restored(whole(log.machine))
    assert log.tasks().size_bytes() == size_bytes


def test_the_output_stays_from_the_first_wait_on_even_without_a_release(log):
    write(log, flow := log.begin(), b"one")
    piece = read(log, flow.task_id)
    for _ in range(2):
        log.add_wait(flow)
        log.fail(flow)
        flow = log.take("flow")
    assert not read(log, flow.task_id, piece).restarted
    assert read(log, flow.task_id).data == b"one"


def test_only_what_a_run_has_written_can_be_kept_and_it_is_not_written_again(log):
    write(log, flow := log.begin(), b"one,two")
    write(log, flow := sleep(log, flow, "first"), b"one,")
    for kept, reason in ((5, "INVALID_ARGUMENT"), (4, "")):
        body = log.held(flow, checkpoint=b"1", kept_output_bytes=kept)
        assert log.apply_fields(extend_claim=body).refusal.reason == reason
    log.fail(flow)
    assert not write(log, log.take("flow"), b"2", 4)
    assert read(log, flow.task_id).data == b"one,2"


@pytest.mark.parametrize("change", ["first wait", "same bytes", "other bytes", "message"])
def test_a_snapshot_that_has_begun_does_not_see_a_later_change(log, change):
    write(log, flow := log.begin(), b"one")
    if change != "first wait":
        flow = sleep(log, flow, "first")
    if change == "message":
        log.fail(flow)
        flow = log.take("flow")
        body = {"task_id": flow.task_id, "mailbox": "chat", "message_id": "a", "value": b"1"}
        log.do(send_signal=body)
    expected, encoder = whole(log.machine), log.machine.begin_snapshot()
    if change == "first wait":
        log.add_wait(flow)
    elif change == "message":
        log.do(add_wait=log.held(flow, mailbox="chat", duration_ms=1))
    else:
        write(log, flow, b"one" if change == "same bytes" else b"two")
    assert rest_of(encoder) == expected


def test_readers_are_woken_when_a_run_begins_and_when_it_discards_output(log):
    write(log, flow := log.begin(), b"one")
    topic = topics.task_output(flow.task_id)
    log.fail(flow)
    log.machine.take_touched()
    flow = log.take("flow")
    assert topic in log.machine.take_touched()
    write(log, flow, b"one")
    flow = sleep(log, flow, "first")
    log.machine.take_touched()
    log.suspend(flow)
    assert topic in log.machine.take_touched()


def test_a_requeue_from_the_start_discards_the_output(log):
    write(log, flow := log.begin(), b"one")
    sleep(log, flow, "first")
    log.cancel_and_requeue(flow.task_id, from_start=True)
    assert read(log, log.take("flow").task_id).data == b""


def test_output_that_is_written_again_has_the_same_limit():
    log = log_at(True, ("task.max_output_kib", "1"))
    write(log, flow := log.begin(), b"one")
    assert write(log, sleep(log, flow, "first"), bytes(1_025)) == "OUTPUT_TOO_LARGE"


def test_a_snapshot_that_has_begun_does_not_see_the_news_of_a_running_flow(log):
    log.add_wait(log.begin(), 1)
    expected, encoder = whole(log.machine), log.machine.begin_snapshot()
    log.advance(1)
    assert rest_of(encoder) == expected


def test_a_full_queue_refuses_new_output_but_not_what_is_written_again():
    log = log_at(True, ("task.max_mib", "16"), ("task.max_output_kib", "1024"))
    write(log, flow := log.begin(), LARGE)
    flow = sleep(log, flow, "first")
    others = [log.begin() for _ in range(20)]
    assert [write(log, each, LARGE) for each in others][-1] == "QUEUE_FULL"
    assert not write(log, flow, LARGE)


def test_a_step_beside_an_open_map_does_not_use_the_failure_of_another(log):
    start_map(log, flow := log.begin(), "part")
    start_map(log, flow, "long")
    log.advance(1)
    log.fail(child := log.take("part"), permanent=True)
    log.do(extend_claim=log.held(flow, checkpoint=b'{"step":"note","value":1}\n'))
    log.fail(flow, permanent=True)
    assert not log.task(child.task_id).outcome_used


@LEVELS
def test_a_sleep_whose_signal_has_come_does_not_make_the_retries_count_anew(is_new):
    log = log_at(is_new)
    log.send((flow := log.begin()).task_id)
    log.fail(flow)
    log.add_wait(flow := log.take("flow"), sleep="pause")
    assert log.fail(flow).retry_count == 2


def test_a_restored_peer_lets_a_run_continue_the_output(log):
    write(log, flow := log.begin(), b"one,two")
    piece = read(log, flow.task_id)
    write(log, flow := sleep(log, flow, "first"), b"one,")
    log.machine = restored(whole(log.machine))
    assert not read(log, flow.task_id, piece).restarted
    log.complete(flow)
    assert read(log, flow.task_id).data == b"one,"


@pytest.mark.parametrize("level", [WHOLE_FLOWS_LEVEL - 1, FEATURE_LEVEL])
def test_a_step_after_a_map_is_noted_from_its_level_on(level):
    log = WaitLog(level=level)
    start_map(log, flow := log.begin(), "part")
    log.fail(log.take("part"), permanent=True)
    log.do(extend_claim=log.held(flow, checkpoint=b'{"step":"fallback","value":1}\n'))
    assert bool(log.tasks().find(flow.task_id).rare.used_children) == (level >= WHOLE_FLOWS_LEVEL)


def test_children_whose_keys_have_no_slash_wake_their_flow_as_one_map(log):
    log.add_wait(flow := log.begin())
    log.spawn(flow, 2)
    log.suspend(flow)
    for state in ("BLOCKED", "PENDING"):
        log.complete(log.take("part"))
        assert log.state(flow.task_id) == state


def test_a_sleep_that_began_before_a_child_failed_does_not_use_that_failure(log):
    start_map(log, flow := log.begin(), "part")
    log.add_wait(flow, sleep="pause")
    log.advance(1)
    log.fail(child := log.take("part"), permanent=True)
    log.fail(flow, permanent=True)
    assert not log.task(child.task_id).outcome_used
