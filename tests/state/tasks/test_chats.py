"""A chat outlives failures, budgets and wrong input. Users rely on these properties:

1. A message has at most one reply, and the state has the messages in their order.
2. After its last retry, a flow gets at most one attempt for each new message id.
3. Once the cause is gone, one new message gets all stored ones answered, in order.
4. A sender wakes if and only if its message is decided.
5. Each attempt that is claimed after its school's cap is charged to it, and keeps within it.
6. The account of `ensure` applies from the next claim, and no reservation stays.
7. A spent budget stops no chat that reports no cost.
8. Snapshots keep all this.

tests/sim/system/dialog_users.py checks 1 to 3 with the SDK, under faults.
"""

from collections import Counter

import pytest
from gaia.access.v1.access_pb2 import ROLE_CALLER, ROLE_WORKER

from gaia_grpc.common.task_parts import MAX_HEADERS
from gaia_grpc.state.base.commands import CHATS_LEVEL, FEATURE_LEVEL
from gaia_grpc.state.tasks import forgetting
from gaia_grpc.state.tasks.accounts import Accounts
from gaia_grpc.state.tasks.attempts import TaskAttempts
from gaia_grpc.state.tasks.flows.replies import Replies
from gaia_grpc.state.tasks.metering import Metering
from tests.state.access.school import School
from tests.state.base.test_frozen import check_unchanged_by
from tests.state.tasks.chat_history import ChatHistory
from tests.state.tasks.checked_log import BrokenPromiseError
from tests.state.tasks.dialog_history import MAILBOX, WAITING, DialogLog
from tests.state.tasks.small_queue import BOUND_MIB, LARGE, is_kept, run
from tests.state.tasks.test_dialog_rules import answer, asked, ensuring, reply_query, state_of
from tests.state.tasks.test_signals import DAY_MS, HOUR_MS
from tests.support.quick_run import few

STEPS, SEEDS_A_TEST = 250, 5
EVENTS = {"resumed", "failed again", "refused replies", "backlog"} | {
    f"account of a {state} chat" for state in ("PENDING", "CLAIMED", "BLOCKED")
}
ACCIDENT = {"permanent": True, "error_type": "StepChanged"}


@pytest.fixture
def log():
    return DialogLog()


def run_histories(first):
    happened = Counter()
    for seed in range(first, first + SEEDS_A_TEST):
        (history := ChatHistory(seed)).run(STEPS)
        happened += history.happened
    return happened


@pytest.mark.slow
@pytest.mark.parametrize("part", few(range(20), 1))
def test_random_histories_keep_the_properties(part):
    happened = run_histories(part * SEEDS_A_TEST)
    assert part or happened.keys() >= EVENTS


def wake_everyone(self, flow, message, reply, real=Replies.answer):
    real(self, flow, message, reply)
    self.wake_senders(flow, [each for each in self._lookup.by_number.values() if each.is_wait])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("owner", "name", "bug", "promise"),
    [
        (TaskAttempts, "note_accident", lambda *_: None, "resume"),
        (Replies, "answer", wake_everyone, "wake"),
        (Replies, "wake_all", lambda *_: None, "wake"),
        (Metering, "payer", lambda _, school, account: account, "charged"),
        (Metering, "would_fail", lambda *_: False, "cap"),
        (Metering, "_expected_micros", lambda _, task, at: at.estimate.cost_micros, "free"),
        (Accounts, "apply_next", lambda *_: None, "account"),
    ],
)
def test_the_histories_find_a_planted_bug(monkeypatch, owner, name, bug, promise):
    monkeypatch.setattr(owner, name, bug)
    with pytest.raises(BrokenPromiseError, match=f"^{promise},"):
        run_histories(0)


# --- failures


@pytest.mark.parametrize(
    ("spec", "failure", "resumes"),
    [
        ({"max_retries": 1}, {"error_type": "KeyError"}, True),
        *(
            ({}, {"permanent": True, "error_type": each}, each != "Fail")
            for each in ("BudgetSpent", "StepChanged", "UndecodableError", "Fail")
        ),
        ({}, {"error_type": "Forbidden"}, False),
        ({"max_retries": 0}, ACCIDENT, False),
        ({"deadline_ms": HOUR_MS}, ACCIDENT, False),
    ],
)
def test_a_new_message_gives_one_attempt_only_after_an_accident(log, spec, failure, resumes):
    log.do(put_task_policy={"task_type": "flow", "final_error_types": ["Forbidden"]})
    flow, _ = asked(log, "1", **spec)
    log.wait_for(flow, 0)
    while log.fail(flow, **failure) and log.state(flow.task_id) != "FAILED":
        flow = log.take("flow")
    text = reply_query(log, flow, "1").refusal.message
    assert (failure["error_type"] in text, "a new message resumes" in text) == (True, resumes)
    assert (log.put_question(flow.task_id, "1", b"ice"), log.state(flow.task_id)) == ("", "FAILED")
    assert log.put_question(flow.task_id, "2", b"ice") == ("" if resumes else "NO_REPLY")
    if resumes:
        log.fail(log.take("flow"), **failure)
    assert log.state(flow.task_id) == "FAILED"


@pytest.mark.parametrize("kind", ["plain", "child", "expired", "old level"])
def test_no_message_resumes_a_task_that_is_no_chat_or_has_lost_its_worker(kind):
    log = DialogLog(level=CHATS_LEVEL - (kind == "old level"))
    if kind == "plain":
        task = log.begin(idempotency_key="ana")
    else:
        [task] = asked(log, max_retries=1)
    if kind == "child":
        log.spawn(task, 1)
        log.put_question((task := log.take("part")).task_id, "1", b"ice")
    if kind == "expired":
        log.fail(task)
        log.take("flow")
        log.advance(HOUR_MS)
    else:
        log.fail(task, **ACCIDENT)
    assert log.put_question(task.task_id, "2", b"ice") == "NO_REPLY"
    refusal = log.apply_fields(cancel_task={"task_id": task.task_id}).refusal
    assert refusal.reason == ("" if kind == "expired" else "ILLEGAL_TRANSITION")


@pytest.mark.parametrize("failure", [ACCIDENT, {"permanent": True}])
def test_a_failed_chat_can_be_cancelled_and_replaced_although_nobody_has_asked_it(log, failure):
    [flow] = asked(log)
    log.fail(flow, **failure)
    assert log.ensure("ana") == flow.task_id
    check_unchanged_by(log, "cancel_task", task_id=flow.task_id)
    assert log.put_question(flow.task_id, "1", b"ice") == "NO_REPLY"
    assert log.state(log.ensure("ana")) == "PENDING"
    log.check_indexes()


@pytest.mark.parametrize("first_level", [CHATS_LEVEL - 1, CHATS_LEVEL])
@pytest.mark.parametrize(("failure", "days"), [(ACCIDENT, 14 + 30), ({"permanent": True}, 14)])
def test_an_accident_does_not_end_a_chat_sooner_than_silence_would(first_level, failure, days):
    log = DialogLog(level=first_level)
    [flow] = asked(log)
    log.do(add_wait=log.held(flow, mailbox=MAILBOX, duration_ms=30 * DAY_MS))
    log.do(raise_feature_level={"level": FEATURE_LEVEL})
    log.put_question(flow.task_id, "1", b"ice")
    log.fail(log.next_round(flow, chat=1), **failure)  # before the round's own wait
    log.advance(days * DAY_MS - HOUR_MS)
    assert is_kept(log, flow.task_id)
    log.advance(2 * HOUR_MS)
    assert not is_kept(log, flow.task_id)


@pytest.mark.slow
def test_a_full_queue_does_not_evict_a_chat_for_its_own_message():
    log = DialogLog(("task.max_mib", str(BOUND_MIB)))
    flows = [asked(log, idempotency_key=str(key), payload=LARGE)[0] for key in range(9)]
    for each in flows:
        log.fail(each, **ACCIDENT)
    log.advance(60_000)
    while is_kept(log, flows[0].task_id) and log.tasks().size_bytes() < 14 << 20:
        log.enqueue("other", payload=bytes(100_000))
    running = log.take("other")
    for size in range(0, 1 << 20, 20_000):
        if log.tasks().size_bytes() < (BOUND_MIB << 20) - 60_000:
            log.do(extend_claim=log.held(running, checkpoint=bytes(3 * size)))
    assert not log.put_question(flows[0].task_id, "1", bytes(64 << 10))
    assert (log.state(flows[0].task_id), is_kept(log, flows[1].task_id)) == ("PENDING", False)


def test_a_resumed_chat_needs_room_among_the_unfinished_tasks():
    log = DialogLog(("task.max_pending", "1"))
    log.fail(flow := asked(log)[0], **ACCIDENT)
    log.enqueue("other")
    assert (log.put_question(flow.task_id, "1", b"ice"), log.keys(flow)) == ("QUEUE_FULL", [])


# --- wrong input


@pytest.mark.parametrize("stored", ["nothing", "a wait", "a step"])
def test_another_payload_replaces_a_flow_that_could_not_decode_its_first(log, stored):
    flow, _ = asked(log, "1")
    if stored == "a wait":
        log.wait_for(flow, 0)
    if stored == "a step":
        log.do(extend_claim=log.held(flow, checkpoint=b"1"))
    log.fail(flow, permanent=True, error_type="UndecodableError")
    is_wrong = stored == "nothing"
    assert ("payload does not fit" in reply_query(log, flow, "1").refusal.message) == is_wrong
    assert log.ensure("ana") == flow.task_id
    assert (log.ensure("ana", payload=b"[]") != flow.task_id) == is_wrong
    assert log.put_question(flow.task_id, "2", b"ice") == ("NO_REPLY" if is_wrong else "")


def decline(log, flow, message):
    link = {"message_task_id": message, "error": "no such dialog"}
    check_unchanged_by(log, "enqueue_child_tasks", **log.held(flow, reply_to=[link]))
    log.check_indexes()


def test_a_message_with_an_error_tells_its_sender_and_ends_with_its_round(log):
    flow, first, _ = asked(log, "1", "2")
    decline(log, flow, first)
    flow = log.next_round(flow)
    assert "no such dialog" in reply_query(log, flow, "1").refusal.message
    assert (log.keys(flow), log.outcome(flow.task_id, "2")) == (["chat/2//message"], WAITING)


def test_other_code_may_still_reply_to_a_message_with_an_error(log):
    flow, message = asked(log, "1")
    decline(log, flow, message)
    assert answer(log, flow, message) == log.outcome(flow.task_id, "1")


def test_a_message_behind_one_with_an_error_wakes_the_flow(log):
    flow, message = asked(log, "1")
    decline(log, flow, message)
    log.add_wait(flow)
    log.suspend(flow)
    assert log.suspend(log.take("flow")) == "BLOCKED"
    log.put_question(flow.task_id, "2", b"ice")
    assert log.state(flow.task_id) == "PENDING"


def test_a_signal_is_replaced_only_while_its_flow_is_held_for_it(log):
    def hold(signal):
        log.do(release_task=log.held(flow, hold_reason="unfit", unfit_signal=signal))

    log.send(task_id := (flow := log.begin()).task_id, b"7")
    hold("other")
    assert log.send(task_id) == "SIGNAL_ALREADY_SENT"
    log.advance(1_000)
    flow = log.take("flow")
    hold("verdict")
    log.advance(2_000)
    flow = log.take("flow")
    assert log.send(task_id) == "SIGNAL_IN_USE"
    hold("verdict")
    check_unchanged_by(log, "send_signal", task_id=task_id, signal="verdict", value=b"yes")
    log.check_indexes()
    assert (log.state(task_id), log.send(task_id, b"no")) == ("PENDING", "SIGNAL_ALREADY_SENT")
    assert log.waits(task_id) == {"verdict//signal": ("COMPLETED", b"yes")}


# --- budgets


def test_tasks_from_before_a_cap_wait_for_its_reservations_and_then_run(log):
    log.do(put_school={"school_id": "oak"})
    log.do(enqueue_tasks={"tasks": [{"task_type": "grade"}] * 2}, school_id="oak")
    log.do(put_budget={"account": "oak", "cap_micros": 15})
    [first] = log.claim(log.worker("", 2, cost_micros=10), 2)
    waiter = log.wait(log.worker("", 1, cost_micros=10))
    log.finish(first, cost_micros=1)
    assert [(at.account, at.over_budget) for at in log.waited(waiter).tasks] == [("oak", False)]


@pytest.mark.parametrize(("usage", "is_stopped"), [(None, False), ({"cost_micros": 10}, True)])
def test_only_a_reported_cost_makes_a_spent_budget_stop_a_chat(log, usage, is_stopped):
    log.session_id = log.worker("", 1, cost_micros=10)
    log.do(put_budget={"account": "oak", "cap_micros": 10})
    flow, _ = asked(log, "1", account="oak")
    log.do(release_task=log.held(flow, usage=usage))
    assert log.budget().spent_micros == 10 * is_stopped
    log.do(correct_budget={"account": "oak", "spent_micros": 10})
    assert log.take("flow").over_budget == is_stopped


@pytest.mark.parametrize(
    ("before", "after", "reason"),
    [
        ("", "oak", ""),
        ("lab", "oak", ""),
        ("oak", "lab", "OTHER_ACCOUNT"),
        ("oak", "elm", "OTHER_ACCOUNT"),
    ],
)
def test_a_new_account_reaches_the_next_child_unless_the_chat_would_leave_its_school(
    log, before, after, reason
):
    for school in ("oak", "elm"):
        log.do(put_school={"school_id": school})
    flow, message = asked(log, "1", account=before)
    assert log.apply_fields(enqueue_tasks=ensuring(account=after)).refusal.reason == reason
    log.ensure("ana")
    assert log.task(answer(log, flow, message)).account == (before if reason else after)


def test_a_new_account_saves_no_chat_from_the_deletion_of_its_student(log, monkeypatch):
    flow_id = log.ensure("ana", student_id="ana")
    log.fill(2, student_id="ana")
    monkeypatch.setattr(forgetting, "DELETE_US", 10_000_000)
    log.do(delete_student_data={"student_id": "ana"})
    assert log.ensure("ana", account="lab") == flow_id
    log.advance(1_000)
    assert not log.states()


# --- keys


@pytest.fixture
def apps():
    log = School().secure()
    for name in ("web-1", "web-2"):
        log.add(name, ROLE_CALLER, task_types=["flow"], follow_types=["flow"])
    for name in ("shop", "bank"):
        log.add(name, ROLE_CALLER, task_types=["flow"])
    log.add("tutor", ROLE_WORKER)
    return log


def ensure_as(log, name, **fields):
    """Returns the id of the flow, or the reason of a refusal."""
    with log.caller(name):
        result = log.apply_fields(enqueue_tasks=ensuring(**fields))
        if not result.refusal.reason:
            assert state_of(log).task_id == result.tasks.tasks[0].task_id
    return result.refusal.reason or result.tasks.tasks[0].task_id


def test_all_who_may_read_a_chat_share_it_and_nobody_else_gets_it(apps):
    first = ensure_as(apps, "web-1")
    assert [ensure_as(apps, each) for each in ("web-2", "tutor")] == [first] * 2
    assert len({first, ensure_as(apps, "shop"), ensure_as(apps, "bank")}) == 3
    assert [ensure_as(apps, each) for each in ("web-1", "web-2")] == [first, "ILLEGAL_TRANSITION"]


def test_a_follower_can_name_the_account_of_a_chat_but_not_change_it(apps):
    first = ensure_as(apps, "web-1", account="lab")
    found = [ensure_as(apps, "web-2", account=each) for each in ("lab", "art")]
    assert (found, apps.task(first).account) == ([first, "NOT_YOURS"], "lab")


def test_a_wrong_payload_of_one_principal_blocks_no_other(apps):
    wrong = ensure_as(apps, "web-1")
    apps.fail(*apps.claim(apps.register("w")), permanent=True, error_type="UndecodableError")
    assert wrong != ensure_as(apps, "web-2", payload=b"[]") == ensure_as(apps, "tutor")


# --- headers


def headers(pairs):
    return [{"key": key, "value": value} for key, value in pairs.items()]


FULL = {f"h{number}": "" for number in range(MAX_HEADERS)}


@pytest.mark.parametrize(
    ("of_flow", "of_message", "expected"),
    [
        ({"traceparent": "1", "tracestate": "1", "lang": "de"}, {}, {"lang": "de"}),
        ({"traceparent": "1", "lang": "de"}, *[{"traceparent": "2", "lang": "en"}] * 2),
        (dict([*FULL.items()][1:]), {"traceparent": "2", "h0": ""}, FULL),
        (FULL, {"lang": "en"}, None),
    ],
)
def test_a_reply_gets_the_headers_of_its_message_but_not_the_first_trace(
    log, of_flow, of_message, expected
):
    [flow] = asked(log, headers=headers(of_flow))
    reason = log.put_question(flow.task_id, "1", b"ice", headers=headers(of_message))
    assert reason == ("" if expected else "INVALID_ARGUMENT")
    if expected:
        log.put_question(flow.task_id, "1", b"ice", headers=headers({"traceparent": "3"}))
        [message] = log.children(flow.task_id).tasks
        spec = {"task_type": "answer", "idempotency_key": "r", "headers": flow.headers}
        link = {"message_task_id": message.task_id, "idempotency_key": "r"}
        log.do(enqueue_child_tasks=log.held(flow, tasks=[spec], reply_to=[link]))
        assert {each.key: each.value for each in log.take("answer").headers} == expected


@pytest.mark.slow
def test_a_full_queue_keeps_the_headers_of_an_unread_message():
    log = DialogLog(("task.max_mib", str(BOUND_MIB)))
    [flow] = asked(log)
    log.put_question(flow.task_id, "1", b"ice", headers=headers({"note": "x" * 500}))
    ids = [run(log, log.session_id) for _ in range(BOUND_MIB + 2)]
    assert log.task(ids[0]).payload_evicted
    assert log.task(log.children(flow.task_id).tasks[0].task_id).headers


# --- a backlog


def test_a_round_does_little_work_for_a_backlog_and_a_list_leaves_it_out(log):
    def turn(count):
        flow, *_ = asked(log, *map(str, range(count)), idempotency_key=str(count))
        flow = log.next_round(flow, chat=1)
        log.wait_for(flow, 1)
        page = log.children(flow.task_id, max_unread_messages=2)
        assert [each.idempotency_key.split("/")[1] for each in page.tasks] == [*"1231"]
        assert page.omitted_messages == count - 4
        log.end_round(flow, chat=1)
        spent_us = log.machine._context.work.spent_us
        log.check_indexes()
        log.do(cancel_task={"task_id": flow.task_id})
        return spent_us

    assert turn(105) - turn(5) == 10


@pytest.mark.parametrize("other", [False, True])
def test_a_message_that_the_worker_has_causes_no_further_run_but_hides_no_other_end(log, other):
    flow, message = asked(log, "1")
    log.suspend(flow)
    flow = log.take("flow")
    if other:
        log.send(flow.task_id)
    log.do(add_wait=log.held(flow, mailbox=MAILBOX, duration_ms=HOUR_MS, has_message=True))
    answer(log, flow, message)
    assert log.suspend(flow) == ("PENDING" if other else "BLOCKED")


def test_a_backlog_from_the_level_before_keeps_its_order_until_it_is_discarded():
    log = DialogLog(level=CHATS_LEVEL - 1)
    flow = log.next_round(asked(log, *"abcd")[0], chat=1)
    log.do(raise_feature_level={"level": FEATURE_LEVEL})
    log.send(flow.task_id)
    flow = log.next_round(flow, chat=1)
    assert [log.put_question(flow.task_id, each, b"ice") for each in "abcde"] == [""] * 5
    assert [each.partition("//")[0] for each in log.keys(flow)] == [
        *("chat/c", "chat/d", "verdict", "chat/e")
    ]
    log.check_indexes()
    log.cancel_and_requeue(flow.task_id, from_start=True)
    log.check_indexes()
    assert log.keys(flow) == [f"chat/{each}//message" for each in "cde"]
    log.cancel_and_requeue(flow.task_id, from_start=True, discard_messages=True)
    log.check_indexes()
    assert (log.keys(flow), log.post(flow.task_id, "c")) == ([], "stored")
