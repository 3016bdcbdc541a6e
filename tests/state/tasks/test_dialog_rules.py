"""Single rules of Ask, ensure and the state of a flow. test_dialogs.py has the random histories."""

import pytest
from gaia.access.v1.access_pb2 import ROLE_CALLER

from gaia_grpc.state.base.commands import CHATS_LEVEL
from gaia_grpc.state.tasks import dependencies
from tests.state.access.school import OPERATOR, READER, School
from tests.state.base.test_frozen import check_unchanged_by
from tests.state.tasks.dialog_history import MAILBOX, WAITING, DialogLog
from tests.state.tasks.flows import bulk
from tests.state.tasks.small_queue import is_kept
from tests.state.tasks.test_signals import HOUR_MS

SPEC = {"task_type": "flow", "idempotency_key": "ana"}


@pytest.fixture
def log():
    return DialogLog()


def ensuring(**fields):
    return {"tasks": [SPEC | fields], "ensure": True}


def asked(log, *message_ids, **fields):
    """Returns the claimed flow of the key, and the task ids of these new messages."""
    log.do(enqueue_tasks=ensuring(**fields))
    flow = log.take("flow")
    assert not any(log.put_question(flow.task_id, each, b"ice") for each in message_ids)
    return flow, *[each.task_id for each in log.children(flow.task_id).tasks]


def answer(log, flow, message, key="reply"):
    """Returns the id of the child with this key."""
    link = {"message_task_id": message, "idempotency_key": key}
    spec = {"task_type": "answer", "idempotency_key": key}
    log.do(enqueue_child_tasks=log.held(flow, tasks=[spec], reply_to=[link]))
    return log.children(flow.task_id).tasks[log.keys(flow).index(key)].task_id


def reply_query(log, flow, message_id, **fields):
    body = {"task_id": flow.task_id, "mailbox": MAILBOX, "message_id": message_id, **fields}
    return log.query(reply=body)


# --- replies


def test_a_repeated_message_gets_its_reply_in_later_rounds_and_is_not_stored_again(log):
    flow, message = asked(log, "1")
    assert log.outcome(flow.task_id, "1") == WAITING
    reply = answer(log, flow, message)
    log.complete(log.take("answer"))
    flow = log.next_round(flow, chat=1)
    assert not log.put_question(flow.task_id, "2", b"wood")
    assert not log.put_question(flow.task_id, "1", b"ice")
    found = reply_query(log, flow, "1").reply
    assert (found.reply_task_id, found.reply_task_type) == (reply, "answer")
    assert len(log.keys(flow)) == 1


def test_a_peer_that_lacks_the_message_does_not_answer_for_it(log):
    flow, _ = asked(log, "1")
    found = reply_query(log, flow, "2", asked_index=log.machine.applied_index + 1)
    assert found.WhichOneof("body") is None


def test_a_declined_message_stays_declined(log):
    flow, message = asked(log, "1")
    log.do(enqueue_child_tasks=log.held(flow, reply_to=[{"message_task_id": message}]))
    answer(log, flow, message)
    assert "declined" in reply_query(log, flow, "1").refusal.message


def test_a_child_is_the_reply_to_one_message_only(log):
    flow, first, second = asked(log, "1", "2")
    reply = answer(log, flow, first)
    answer(log, flow, second)
    assert [log.outcome(flow.task_id, each) for each in "12"] == [reply, "NO_REPLY"]


@pytest.mark.parametrize(
    ("fails", "advice"), [(True, "once it is requeued"), (False, "a new flow")]
)
def test_a_finished_flow_takes_no_question_and_says_what_to_do(log, fails, advice):
    flow, _ = asked(log, "1")
    log.fail(flow, permanent=True) if fails else log.complete(flow)
    assert advice in reply_query(log, flow, "1").refusal.message
    assert log.put_question(flow.task_id, "2", b"wood") == "NO_REPLY"


def test_a_link_must_name_a_message_of_the_round_and_a_child_of_the_request(log):
    other, foreign = asked(log, "1", idempotency_key="ben")
    flow, message = asked(log, "1")
    log.wait_for(flow, 1)
    log.spawn(flow, 1, idempotency_key="chat/2//message")
    _, wait, child = [each.task_id for each in log.children(flow.task_id).tasks]
    links = [{"message_task_id": each} for each in ("t-000000000099", foreign, wait, child)]
    for link in (*links, {"message_task_id": message, "idempotency_key": "absent"}):
        refusal = log.refuse(enqueue_child_tasks=log.held(flow, reply_to=[link]))
        assert (refusal.reason, refusal.field) == ("INVALID_ARGUMENT", "reply_to")
    assert [log.outcome(each.task_id, "1") for each in (flow, other)] == [WAITING] * 2


def test_a_deletion_by_filter_spares_the_reply_of_an_ended_round(log):
    flow, message = asked(log, "1")
    reply = answer(log, flow, message)
    log.spawn(flow, 1, task_type="answer", idempotency_key="like/a//message")
    for _ in range(2):
        log.complete(log.take("answer"))
    log.end_round(flow, chat=1)
    assert bulk(log, "DELETE", task_type="answer")[0] == (1, 0)
    assert log.outcome(flow.task_id, "1") == reply


# --- late messages


@pytest.mark.parametrize(("is_asked", "reason"), [(True, ""), (False, "UNREAD_MESSAGES")])
def test_only_a_message_whose_sender_does_not_wait_keeps_a_flow_from_completing(
    log, is_asked, reason
):
    flow = log.begin()
    (log.put_question if is_asked else log.post)(flow.task_id, "1", b"ice")
    done = log.held(flow, refuse_unread=["unused", MAILBOX])
    body = {"session_id": done.pop("session_id"), "completions": [done]}
    assert log.do(complete_tasks=body).completions.outcomes[0].refusal.reason == reason


@pytest.mark.parametrize("end", ["timeout", "timeout while cancelled", "message"])
def test_a_wait_closes_its_mailbox_only_when_its_time_runs_out(log, end):
    flow = log.begin()
    log.do(add_wait=log.held(flow, mailbox=MAILBOX, duration_ms=HOUR_MS, close=True))
    log.suspend(flow)
    if end == "message":
        log.post(flow.task_id, "1")
    if end == "timeout while cancelled":
        log.cancel_and_requeue(flow.task_id, HOUR_MS)
    else:
        log.advance(HOUR_MS)
    outcomes = log.post(flow.task_id, "2"), log.put_question(flow.task_id, "3", b"ice")
    assert outcomes == (("stored", "") if end == "message" else ("SIGNAL_EXPIRED", "NO_REPLY"))


# --- the next flow of a key


@pytest.mark.parametrize("level", [CHATS_LEVEL - 1, CHATS_LEVEL])
@pytest.mark.parametrize(
    ("before", "after"), [("", ""), ("", "ana"), ("ana", ""), ("ana", "ana"), ("ana", "ben")]
)
def test_the_next_flow_has_the_replies_only_if_it_names_the_same_student(level, before, after):
    log = DialogLog(level=level)
    is_known = before == after or (level < CHATS_LEVEL and "" in (before, after))
    flow, message = asked(log, "1", student_id=before)
    reply = answer(log, flow, message)
    log.complete(flow)
    flow, *messages = asked(log, "1", student_id=after)
    expected = (reply, 0) if is_known else (WAITING, 1)
    assert (log.outcome(flow.task_id, "1"), len(messages)) == expected


def test_a_message_id_keeps_its_first_reply_if_a_signal_brings_it_to_the_next_flow(log):
    flow, message = asked(log, "1")
    reply = answer(log, flow, message)
    log.complete(flow)
    [flow] = asked(log)
    log.post(flow.task_id, "1", b"ice")
    answer(log, flow, log.children(flow.task_id).tasks[0].task_id)
    assert log.outcome(flow.task_id, "1") == reply


def test_a_filter_deletes_a_replaced_flow_but_does_not_requeue_it(log):
    log.do(cancel_task={"task_id": (first := log.ensure("ana"))})
    log.ensure("ana")
    counted, [step] = bulk(log, "REQUEUE", task_type="flow")
    assert (counted, step.skipped, log.state(first)) == ((0, 0), 1, "CANCELLED")
    assert (bulk(log, "DELETE", task_type="flow")[0], is_kept(log, first)) == ((1, 0), False)


def test_a_failed_flow_that_was_evicted_is_replaced():
    log, ids = DialogLog(("task.max_finished", "1")), []
    for key in ("ana", "ben"):
        ids.append(log.ensure(key))
        log.fail(log.take("flow"), permanent=True)
    assert not is_kept(log, ids[0])
    assert log.state(log.ensure("ana")) == "PENDING"


def test_a_snapshot_that_has_begun_has_neither_the_question_nor_the_replacement(log):
    [flow] = asked(log)
    log.wait_for(flow, 0)
    address = {"task_id": flow.task_id, "mailbox": MAILBOX, "message_id": "1"}
    log.post(flow.task_id, "1")
    check_unchanged_by(log, "ask", **address, value=b"yes")
    log.complete(flow)
    check_unchanged_by(log, "enqueue_tasks", **ensuring())


# --- the state


def state_of(log, school_id="", **fields):
    return log.ask(get_flow_state=SPEC | fields, school_id=school_id).get_flow_state.task


def test_the_state_is_that_of_a_flow_of_the_named_type_and_school(log):
    for school in ("oak", "elm"):
        log.do(put_school={"school_id": school})
        log.do(enqueue_tasks=ensuring(payload=school.encode()), school_id=school)
    assert [state_of(log, each).payload for each in ("oak", "elm", "")] == [b"oak", b"elm", b""]
    bare = state_of(log, "oak", without_payload=True)
    assert (bare.task_type, bare.payload) == ("flow", b"")
    assert not state_of(log, "oak", task_type="quiz").task_id


def test_the_state_is_also_that_of_another_principal_or_from_before_the_cluster_was_secure():
    log = School()
    old = log.enqueue("flow", idempotency_key="old")
    log.secure()
    log.add("kim", OPERATOR)
    other = log.enqueue("flow", idempotency_key="ana")
    with log.caller("kim"):
        found = [state_of(log, idempotency_key=each).task_id for each in ("ana", "old")]
    assert found == [other, old]


def test_a_new_caller_of_the_same_name_does_not_get_the_state_of_the_old_one():
    log = School().secure()
    for payload in (b"first", b"second"):
        log.add("app", ROLE_CALLER, task_types=["flow"])
        with log.caller("app"):
            assert not state_of(log).task_id
            log.do(enqueue_tasks=ensuring(payload=payload))
            assert state_of(log).payload == payload
        log.do(delete_principal={"principal_id": "app"})


def test_a_reader_gets_the_state_without_its_payload():
    log = School()
    task_id = log.enqueue("flow", idempotency_key="ana", payload=b"secret")
    log.secure().add("page", READER)
    with log.caller("page"):
        assert (state_of(log).task_id, state_of(log).payload) == (task_id, b"")


def test_level_32_has_no_state_of_a_flow():
    assert DialogLog(level=32).query(get_flow_state=SPEC).refusal.reason == "FEATURE_LEVEL"


def test_the_state_is_behind_from_the_end_of_a_reply_until_the_flow_waits_or_continues(log):
    flow, message = asked(log, "1")
    answer(log, flow, message)
    assert not log.flow_state("ana").behind
    log.suspend(flow)
    log.complete(log.take("answer"))
    log.wait_for(flow := log.take("flow"), 1)
    assert log.flow_state("ana").behind
    log.suspend(flow)
    assert not log.flow_state("ana").behind


def test_the_state_is_behind_while_the_flow_is_left_for_a_later_entry_to_wake(log, monkeypatch):
    flow, message = asked(log, "1")
    answer(log, flow, message)
    log.suspend(flow)
    log.suspend(log.take("flow"))  # the message has woken it once
    monkeypatch.setattr(dependencies, "DEPENDENTS_PER_ENTRY", 1)
    log.enqueue("report", depends_on=[log.enqueue("essay")])
    tasks = log.take("essay"), log.take("answer")
    done = [{"task_id": each.task_id, "claim_token": each.claim_token} for each in tasks]
    log.do(complete_tasks={"session_id": log.session_id, "completions": done})
    assert (log.state(flow.task_id), log.flow_state("ana").behind) == ("BLOCKED", True)
