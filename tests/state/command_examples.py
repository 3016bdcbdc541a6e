"""Short logs in which every kind of command succeeds."""

from zlib import crc32

from gaia_grpc.state.base.commands import FEATURE_LEVEL
from tests.sim.system.checks.rare_logs import RARE_LOGS
from tests.state.access.school import School, digest
from tests.state.answers.sets import OwnClass
from tests.state.harness import Log, command
from tests.state.tasks.flows import FlowLog, specs


def peers():
    log = Log()
    log.do(report_peer={"node_id": "n2", "lost": True})
    log.do(report_certificate={"node_id": "n1", "severity": "SEVERITY_MEDIUM"})
    log.do(bundle={"commands": [command(advance_time={}).SerializeToString()]})
    log.do(raise_feature_level={"level": FEATURE_LEVEL})
    log.do(renew_cluster={"number_floor": 1 << 30})
    return log


def waiting_claims():
    log = Log()
    session_id = log.register("w", capacity=2)
    log.beat(session_id)
    log.do(put_task_policy={"task_type": "grade", "max_retries": 1})
    log.do(cancel_claim_wait={"waiter_id": log.wait(session_id)})
    waiter_id = log.wait(session_id, ingress_id=7)
    log.enqueue()
    log.do(accept_claim_waits={"waiter_ids": [waiter_id]})
    log.do(delete_task_policy={"task_type": "grade"})
    return log


def locks():
    log, held = Log(), {"name": "a", "holder": "first"}
    held["fencing_token"] = log.do(acquire_lock=held).lock.lock.fencing_token
    wait = {"name": "a", "wait_ms": 9_000, "ingress_id": 7}
    gone, kept = (log.do(acquire_lock=wait | {"holder": each}).lock.waiter_id for each in "bc")
    log.do(cancel_lock_wait={"waiter_id": gone})
    log.do(renew_lock=held | {"lease_ms": 5_000})
    log.do(release_lock=held)
    log.do(accept_lock_waits={"waiter_ids": [kept]})
    return log


def signals():
    log = FlowLog()
    flow = log.begin()
    log.spawn(flow, 2)
    log.do(cancel_child_tasks=log.held(flow, idempotency_keys=["0"]))
    log.do(add_wait=log.held(flow, signal="verdict", duration_ms=9_000))
    log.do(send_signal={"task_id": flow.task_id, "signal": "verdict", "value": b"1"})
    log.do(add_wait=log.held(flow, mailbox="chat", read_count=1, wait_index=2, duration_ms=9_000))
    log.do(
        send_signal={"task_id": flow.task_id, "mailbox": "chat", "message_id": "m", "value": b"1"}
    )
    read_counts = [{"mailbox": "chat", "count": 1}]
    log.do(continue_as_new=log.held(flow, payload=b"next", read_counts=read_counts))
    return log


def dialogs():
    log, chat = FlowLog(), {"task_type": "flow", "idempotency_key": "ana", "content_digest": b"1"}
    log.do(enqueue_tasks={"tasks": [chat], "ensure": True})
    flow, message = log.take("flow"), {"mailbox": "tutor", "message_id": "m", "value": b"1"}
    log.do(send_signal={"task_id": flow.task_id, **message})
    [sent] = log.children(flow.task_id).tasks
    reply_to = [{"message_task_id": sent.task_id, "idempotency_key": "0"}]
    log.do(enqueue_child_tasks=log.held(flow, tasks=specs(1), reply_to=reply_to))
    log.do(add_wait=log.held(flow, mailbox="tutor", read_count=1, duration_ms=9_000, close=True))
    log.do(ask={"task_id": flow.task_id, **message})
    log.do(send_signal={"task_id": flow.task_id, **message, "message_id": "unread"})
    for mailboxes in (["tutor"], []):
        done = log.held(flow, refuse_unread=mailboxes)
        log.do(complete_tasks={"session_id": done.pop("session_id"), "completions": [done]})
    log.do(enqueue_tasks={"tasks": [chat], "ensure": True})
    return log


def wrong_input():
    log = FlowLog()
    flow, message = log.begin(), {"mailbox": "tuter", "message_id": "m", "value": b"1"}
    log.do(ask={"task_id": flow.task_id, **message, "headers": [{"key": "k", "value": "v"}]})
    [sent] = log.children(flow.task_id).tasks
    log.suspend(flow)
    flow = log.take("flow")
    log.do(add_wait=log.held(flow, mailbox="tuter", duration_ms=9_000, has_message=True))
    reply_to = [{"message_task_id": sent.task_id, "error": "no such dialog"}]
    log.do(enqueue_child_tasks=log.held(flow, reply_to=reply_to))
    log.do(add_wait=log.held(flow, signal="verdict", duration_ms=9_000, about=b"a draft"))
    log.do(release_task=log.held(flow, hold_reason="unfit", unfit_signal="verdict"))
    log.do(cancel_task={"task_id": flow.task_id})
    log.do(requeue_task={"task_id": flow.task_id, "from_start": True, "discard_messages": True})
    return log


def repeated_output():
    log = FlowLog()
    log.do(write_output=log.held(flow := log.begin(), data=b"one,two"))
    log.do(add_wait=log.held(flow, sleep="pause", duration_ms=1))
    log.suspend(flow)
    log.advance(1)
    log.do(write_output=log.held(log.take("flow"), offset=3, skipped_crc32=crc32(b"one")))
    return log


def teachers():
    log, room = School().secure(), {"classroom_id": "5b"}
    log.do(put_classroom=room | {"teacher_ids": ["kim"], "student_ids": ["ana"]})
    log.do(sign_in={"teacher_id": "kim", "token_sha256": digest("kim")})
    log.errors(*range(5), **room)
    log.do(acknowledge_alert={"alert_id": log.alerts()[0].alert_id, "teacher_id": "kim"})
    log.do(record_intervention={"student_id": "ana", "teacher_id": "kim", "kind": "help"})
    log.do(sign_out={"token_sha256": digest("kim")})
    return log


def people_of_two_schools():
    log, same = School().secure(), {"same_people": True}
    for school in ("oak", "elm"):
        log.do(put_school={"school_id": school})
        room = {"classroom_id": f"lms:{school}", **same}
        log.do(put_classroom=room | {"teacher_ids": ["kim"]}, school_id=school)
        log.do(change_classroom=room | {"add_student_ids": ["ana"]})
    log.do(delete_student_data={"student_id": "ana", **same})
    log.do(invite_lms={"lms_id": "lms", "secret_sha256": digest("lms"), "lifetime_ms": 1, **same})
    return log


def requests_for_help():
    log = School()
    log.publish([("help", 1, log.now_ms)])
    about = {"alert_id": log.alerts()[0].alert_id, "teacher_id": "kim"}
    log.do(snooze_alert=about | {"duration_ms": 60_000})
    log.do(record_intervention={"student_id": "ana", "teacher_id": "kim", "kind": "help"})
    log.publish([("help", 1, log.now_ms)], student="ben")
    log.do(resolve_alert={"alert_id": log.alerts()[0].alert_id, "teacher_id": "kim"})
    log.publish([("error", 1, log.now_ms)] * 5 + [("correct", 1, log.now_ms)] * 9, student="cem")
    return log


def led_set():
    log = OwnClass()
    log.join("tablet")
    log.confirm(log.member())
    log.report(log.place(key="tablet"))
    log.lead(paused=True)
    log.leave("tablet")
    log.do(close_join=log.room)
    with log.caller("pat"):
        log.do(import_results=log.set_ids)
    log.do(delete_question=log.room | {"question_id": log.set.question_ids[0]})
    log.do(delete_set=log.set_ids)
    return log


def tasks_of_a_student():
    log, task = FlowLog(), {"task_type": "chat", "student_id": "ana"}
    log.do(put_task_policy={"task_type": "mail", "no_student_data": True})
    log.do(put_schedule={"name": "n", "task": task, "interval": {"seconds": 60}})
    log.do(trigger_schedule={"name": "n"})
    log.spawn(log.begin(student_id="ana"), 1, student_id="ana")
    log.enqueue("chat")
    log.do(bulk_update_tasks={"action": "BULK_ACTION_CANCEL", "filter": task})
    log.do(delete_student_data={"student_id": "ana"})
    return log


EXAMPLES = (
    *(peers, waiting_claims, locks, signals, repeated_output, teachers, requests_for_help, led_set),
    people_of_two_schools,
    tasks_of_a_student,
    dialogs,
    wrong_input,
    *RARE_LOGS,
)
