"""The open turns of a chat, and the open waits for a signal. See also chat_history.py."""

import random

import pytest

from gaia_grpc.state.tasks.lookup import TaskLookup
from tests.state.snapshot_checks import check_equal, restored, whole
from tests.state.tasks.dialog_history import MAILBOX, DialogLog


def waits(log, signal="verdict", **fields):
    return log.query(list_tasks={"task_type": "flow", "signal": signal, **fields}).list_tasks


def view(log, **fields):
    body = {"task_type": "flow", "idempotency_key": "ana", "dialog": MAILBOX, **fields}
    return log.query(get_flow_state=body).get_flow_state


@pytest.mark.parametrize("seed", range(20))
def test_the_list_has_exactly_the_open_waits_with_their_first_about(seed):
    draw, log, expected = random.Random(seed), DialogLog(), {}
    for number in range(60):
        flow_id = draw.choice(sorted(expected)) if expected else ""
        action = draw.choice(["wait", "wait", "wait", "send", "cancel", "time", "restore"])
        if action == "wait" or not flow_id:
            flow, about, signal = log.begin(), b"%d" % number, draw.choice(["verdict", "other"])
            if is_early := draw.random() < 0.2:
                log.do(send_signal={"task_id": flow.task_id, "signal": signal, "value": b"1"})
            wait = {"signal": signal, "sleep": draw.choice(["", "day"]), "duration_ms": 2_500}
            for each in (about, b"a later run"):
                log.do(add_wait=log.held(flow, about=each, **wait))
            log.do(add_wait=log.held(flow, mailbox="verdict", duration_ms=9_000))
            log.do(release_task=log.held(flow, hold_reason="it stays out of the queue"))
            if signal == "verdict" and not is_early:
                expected[flow.task_id] = [about, 3]
        elif action == "restore":
            check_equal(log.machine, twin := restored(whole(log.machine)))
            log.machine = twin
        elif action == "time":
            log.advance(1_000)
            expected = {at: [about, left - 1] for at, (about, left) in expected.items() if left > 1}
        else:
            signal = {"task_id": flow_id, "signal": "verdict", "value": b"1"}
            log.do(
                **{"send_signal": signal}
                if action == "send"
                else {"cancel_task": {"task_id": flow_id}}
            )
            del expected[flow_id]
        for each in log.claim(log.session_id, 100):
            log.do(release_task=log.held(each, hold_reason="it stays out of the queue"))
        listed, token = [], None
        while token != "":
            page = waits(log, page_size=2, page_token=token or "")
            listed += [(each.parent_task_id, each.checkpoint) for each in page.tasks]
            token = page.next_page_token
        assert listed == [(at, about) for at, (about, _) in sorted(expected.items())]


def test_neither_reads_the_other_tasks_of_the_queue(monkeypatch):
    def count_reads():
        reads.clear()
        assert (len(waits(log, page_size=1).tasks), len(view(log).turns)) == (1, 1)
        return len(reads)

    def add_flows(count, *, are_sent):
        for _ in range(count):
            log.do(add_wait=log.held(flow := log.begin(), signal="verdict", duration_ms=9_000))
            log.suspend(flow)
            if are_sent:
                log.do(cancel_task={"task_id": flow.task_id})

    reads, real = [], TaskLookup.numbered
    monkeypatch.setattr(TaskLookup, "numbered", lambda *call: reads.append(1) or real(*call))
    log = DialogLog()
    add_flows(50, are_sent=True)
    add_flows(2, are_sent=False)
    log.put_question(log.ensure("ana", delay_ms=9_000), "1", b"ice")
    before = count_reads()
    add_flows(50, are_sent=False)
    assert 0 < count_reads() == before < 20


def test_later_pages_of_a_view_keep_the_turns_that_end_meanwhile():
    log, names = DialogLog(), [f"m{each}" for each in range(40)]
    flow_id = log.ensure("ana")
    for name in names:
        log.put_question(flow_id, name, b"x" * 60_000)
    turns = [*(page := view(log)).turns]
    log.next_round(log.take("flow"), chat=30)
    while page.next_turn:
        assert page.ByteSize() < 1_200_000
        turns += (page := view(log, next_turn=page.next_turn)).turns
    assert [each.message_id for each in turns] == names
    assert [each.message_id for each in view(log).turns] == names[30:]
