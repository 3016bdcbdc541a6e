"""Ask, ensure and the state of a flow. Users rely on these properties:

1. Each Ask gets a reply or a refusal. None waits for a finished flow, or past its message's round.
2. A message id has at most one reply across the flows of a key, while both are retained.
3. A reader's text after its last `restarted` is the output of the reply's last attempt.
4. In the manual's recipe, the state has each completed reply, once and in order.
5. No flow completes after a timeout with an unread message of SendSignal.
6. A key has at most one unfinished or failed task.
7. A reply is a child of the flow that got its message, and that link never changes.
8. Snapshots keep all outcomes, and level 32 ignores the new fields.

tests/sim/system/dialog_users.py checks 1 to 4 with the SDK, under faults.
"""

from collections import Counter

import pytest

from gaia_grpc.state.tasks.flows.dialogs import TaskDialogs
from gaia_grpc.state.tasks.flows.flow_state import FlowStates
from gaia_grpc.state.tasks.flows.replies import Replies
from gaia_grpc.state.tasks.flows.signals import TaskSignals
from gaia_grpc.state.tasks.record import Task
from tests.state.tasks.checked_log import BrokenPromiseError
from tests.state.tasks.dialog_history import MAILBOX, REPLY_KEY, DialogHistory, DialogLog
from tests.state.tasks.test_signals import DAY_MS, HOUR_MS
from tests.support.quick_run import few

STEPS, SEEDS_A_TEST = 300, 6
EVENTS = {
    *("replies", "NO_REPLY", "UNREAD_MESSAGES", "completed", "failed", "requeued", "replaced"),
    *("behind", "repeated in the next flow"),
}


def run_histories(first):
    happened = Counter()
    for seed in range(first, first + SEEDS_A_TEST):
        (history := DialogHistory(seed)).run(STEPS)
        happened += history.happened
    return happened


@pytest.mark.slow
@pytest.mark.parametrize("part", few(range(50), 1))
def test_random_histories_keep_the_properties(part):
    happened = run_histories(part * SEEDS_A_TEST)
    assert part or happened.keys() >= EVENTS


def forget_replies(self, finished, successor, real=Replies.hand_over):
    real(self, finished, successor)
    successor.set_rare(reply_scope="")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("owner", "name", "bug", "promise"),
    [
        (Replies, "wake_senders", lambda *_: None, "wake"),
        (Replies, "hand_over", forget_replies, "one reply"),
        (FlowStates, "_is_behind", lambda *_: False, "state"),
        (TaskDialogs, "check_all_read", lambda *_: None, "unread"),
        (TaskSignals, "is_closed", lambda *_: False, "close"),
        (Task, "is_replaced", False, "one flow"),
    ],
)
def test_the_histories_find_a_planted_bug(monkeypatch, owner, name, bug, promise):
    monkeypatch.setattr(owner, name, bug)
    with pytest.raises(BrokenPromiseError, match=f"^{promise},"):
        run_histories(0)


@pytest.mark.parametrize(("fails", "days"), [(False, 1), (True, 14)])
def test_an_id_is_known_for_the_retention_of_its_reply(fails, days):
    log = DialogLog()
    log.put_question(flow_id := log.ensure("ana"), "1", b"ice")
    flow, [message] = log.take("flow"), log.children(flow_id).tasks
    link = {"message_task_id": message.task_id, "idempotency_key": REPLY_KEY}
    spec = {"task_type": "answer", "idempotency_key": REPLY_KEY}
    log.do(enqueue_child_tasks=log.held(flow, tasks=[spec], reply_to=[link]))
    reply = log.take("answer")
    log.fail(reply, permanent=True) if fails else log.complete(reply)
    log.end_round(flow, chat=1)
    log.advance(days * DAY_MS - HOUR_MS)
    assert log.put_question(flow_id, "1", b"wood") == "SIGNAL_ALREADY_SENT"
    assert log.outcome(flow_id, "1") == reply.task_id
    log.advance(2 * HOUR_MS)
    assert log.put_question(flow_id, "1", b"wood") == ""


def test_level_32_refuses_ask_and_stores_nothing_of_the_new_fields():
    def stored(has_new_fields):
        def new(**fields):
            return fields if has_new_fields else {}

        log, spec = DialogLog(level=32), {"task_type": "flow", "idempotency_key": "ana"}
        enqueue = {"tasks": [spec], **new(ensure=True)}
        log.do(enqueue_tasks=enqueue)
        flow = log.take("flow")
        assert log.put_question(flow.task_id, "1", b"ice") == "FEATURE_LEVEL"
        log.do(add_wait=log.held(flow, mailbox=MAILBOX, duration_ms=1, **new(close=True)))
        log.advance(2)
        assert log.post(flow.task_id, "2") == "stored"
        links = [{"message_task_id": log.children(flow.task_id).tasks[-1].task_id}]
        log.do(enqueue_child_tasks=log.held(flow, tasks=[spec], **new(reply_to=links)))
        done = log.held(flow, **new(refuse_unread=[MAILBOX]))
        log.do(complete_tasks={"session_id": done.pop("session_id"), "completions": [done]})
        assert log.do(enqueue_tasks=enqueue).tasks.existing == [True]
        return [list(part.freeze()) for part in log.machine.parts]

    assert stored(True) == stored(False)
