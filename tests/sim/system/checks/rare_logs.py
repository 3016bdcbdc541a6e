"""Short logs that fill the fields of snapshots which runs and seeded logs rarely or never fill."""

from gaia_grpc.raft.types import EntryKind
from tests.state.access.school import School
from tests.state.answers.quiz import CORRECT, MODEL, WRONG, Quiz
from tests.state.answers.sets import OwnClass
from tests.state.harness import Log, command
from tests.state.metrics.lessons import ROOM
from tests.state.snapshot_checks import merged_calls
from tests.state.tasks.schedules import lead

MINUTE, HOUR, DAY = 60_000, 3_600_000, 86_400_000
USAGE = {"input_tokens": 3, "output_tokens": 5, "cost_micros": 7}
CALLER = {"principal": "pat", "client_id": "c"}


def _skip(log, length_ms, **fields):
    log.do(catch_up={"to_ms": log.now_ms + length_ms, "clocks": 2, "agreed": True} | fields)
    log.now_ms = log.machine.stamp_ms


def _take(log, session, task_type):
    log.now_ms += 7  # equal times would hide swapped fields
    return log.claim(session, task_types=[task_type])[0]


def _worker(log, name, **fields):
    body = {"name": name, "specialty": "general", "max_concurrent_tasks": 9} | fields
    return log.do(register_session=body).session.session.session_id


def attempts():
    log = Log(("task.ageing_interval", "2s"), ("task.max_finished", "2"))
    _skip(log, MINUTE)
    policy = {"max_retries": 9, "retry_base": {"seconds": 1}, "retry_max_delay": {"seconds": 2}}
    log.do(put_task_policy={"task_type": "a", "final_error_types": ["Fatal"]} | policy)
    first = log.enqueue("a", payload=b"p", headers=[{"key": "k", "value": "v"}], fair_key="5b")
    second = log.enqueue("a", deadline_ms=HOUR, idempotency_key="k", content_digest=b"d")
    log.enqueue("b", depends_on=[first, second], delay_ms=5)
    for _ in range(2):  # both become suspects
        log.claim(_worker(log, "lost"), 2)
        log.advance(40_000)
    task = _take(log, session := _worker(log, "w"), "a")
    log.do(write_output=log.held(task, data=b"page 1, page 2"))
    log.do(extend_claim=log.held(task, checkpoint=b"c", kept_output_bytes=6, progress_micro=5))
    _skip(log, MINUTE)
    log.do(update_settings={"changes": [{"name": "task.ageing_interval", "value": "3s"}]})
    log.fail(task, error_type="Flaky", traceback="line 1", usage=USAGE)
    log.complete(_take(log, session, "a"), result=b"r")
    log.do(put_school={"school_id": "oak"})
    for school in ("", "oak"):
        pause = {"task_type": "a", "reason": "repair", "duration": {"seconds": 9}}
        log.do(pause_task_type=pause, school_id=school)
    log.do(enqueue_tasks={"tasks": [{"task_type": "a"}]}, school_id="oak")
    log.do(resume_task_type={"task_type": "a"})
    for action in ("CANCEL", "REQUEUE", "CANCEL", "DELETE"):
        log.do(bulk_update_tasks={"action": f"BULK_ACTION_{action}", "filter": {"task_type": "a"}})
    for key in "wxyz":  # the first ones are evicted
        log.do(cancel_task={"task_id": log.enqueue("b", idempotency_key=key)})
    log.advance(15 * DAY)
    return log


def evictions():
    log = Log(("task.max_finished", "3"), ("task.retention", "30s"))
    log.do(put_task_policy={"task_type": "a", "retention": {"seconds": 20}})
    for task_type in "ab" * 13:
        log.now_ms += 7
        log.do(cancel_task={"task_id": log.enqueue(task_type)})
    log.advance(MINUTE)
    return log


def conversations():
    log = Log()
    session, chat = _worker(log, "w"), log.enqueue("chat")
    for reason in ("one step", "another step"):
        log.do(release_task=log.held(_take(log, session, "chat"), hold_reason=reason))
        log.advance(2_000)
    log.fail(_take(log, session, "chat"))  # so that it waits in its second attempt
    log.advance(MINUTE // 10)
    for read_count, output in enumerate((b"one", b"one,two", b"one,2")):
        held = log.held(task := _take(log, session, "chat"))
        log.do(write_output=held | {"data": output})
        wait = {"mailbox": "inbox", "read_count": read_count, "duration_ms": 9_000}
        log.do(add_wait=held | wait)
        message = {"mailbox": "inbox", "message_id": str(read_count), "value": b"1"}
        log.do(send_signal={"task_id": chat} | message)
        if read_count < 2:
            log.do(release_task=held | {"wait_for_children": True})
    log.complete(task)
    log.advance(15 * DAY)
    return log


def rounds():
    log = Log(("task.max_output_kib", "1"))
    session, chat = _worker(log, "w"), log.enqueue("chat")
    for number in range(3):
        held = log.held(task := _take(log, session, "chat"))
        log.do(write_output=held | {"offset": task.kept_output_bytes, "data": bytes(300 + number)})
        for name in "ab":
            message = {"mailbox": "inbox", "message_id": f"{name}{number}", "value": b"1"}
            log.do(send_signal={"task_id": chat} | message)
        read_counts = [{"mailbox": "inbox", "count": number}]
        log.do(continue_as_new=held | {"payload": b"next", "read_counts": read_counts})
        log.advance(2_000)
    log.complete(_take(log, session, "chat"))
    log.advance(15 * DAY)
    return log


def dialogs():
    log, ensure = (
        Log(),
        {"tasks": [{"task_type": "chat", "idempotency_key": "ana"}], "ensure": True},
    )
    session, chat = _worker(log, "w"), log.do(enqueue_tasks=ensure).tasks.tasks[0].task_id
    log.do(ask={"task_id": chat, "mailbox": "tutor", "message_id": "1", "value": b"1"})
    [message] = log.ask(list_tasks={"parent_task_id": chat}).list_tasks.tasks
    held = log.held(task := _take(log, session, "chat"))
    link = {"message_task_id": message.task_id, "idempotency_key": "reply"}
    reply = {"task_type": "answer", "idempotency_key": "reply"}
    log.do(enqueue_child_tasks=held | {"tasks": [reply], "reply_to": [link]})
    log.complete(_take(log, session, "answer"))
    log.do(add_wait=held | {"mailbox": "tutor", "read_count": 1, "duration_ms": 9, "close": True})
    log.complete(task)
    log.do(enqueue_tasks=ensure)
    log.advance(15 * DAY)
    return log


def troubled_chat():
    log, chat = Log(), {"task_type": "chat", "idempotency_key": "ana"}
    session = _worker(log, "w")
    log.do(enqueue_tasks={"tasks": [chat], "ensure": True})
    held = log.held(_take(log, session, "chat"))
    log.do(release_task=held | {"hold_reason": "unfit", "unfit_signal": "verdict"})
    log.do(enqueue_tasks={"tasks": [chat | {"account": "lab"}], "ensure": True})
    log.advance(1_000)
    flow = _take(log, session, "chat")
    log.do(add_wait=log.held(flow, signal="verdict", duration_ms=9_000, about=b"a draft"))
    [wait] = log.query(list_tasks={"parent_task_id": flow.task_id}).list_tasks.tasks
    log.fail(flow, permanent=True, error_type="BudgetSpent", raised={"child_ids": [wait.task_id]})
    return log


def woken_behind_a_backlog():
    log = Log()
    session, flow = _worker(log, "w"), log.enqueue("flow")
    held = log.held(_take(log, session, "flow"))
    log.do(add_wait=held | {"signal": "go", "duration_ms": DAY})
    log.do(release_task=held | {"wait_for_children": True})
    for _ in range(2):
        log.enqueue("flow")
    log.do(send_signal={"task_id": flow, "signal": "go", "value": b"1"})
    for _ in range(3):
        log.complete(_take(log, session, "flow"))
    return log


def flows():
    log = Log()
    session, root = _worker(log, "w"), log.enqueue("root")
    for parent, child in (("root", "part"), ("part", "leaf")):
        held = log.held(_take(log, session, parent))
        tasks = [{"task_type": child, "idempotency_key": key} for key in "ab"]
        log.do(enqueue_child_tasks=held | {"tasks": tasks})
        log.do(release_task=held | {"wait_for_children": True})
    log.complete(_take(log, session, "leaf"), result=b"r")
    log.fail(_take(log, session, "leaf"), permanent=True)
    for task_type in ("part", "part", "root"):
        task = _take(log, session, task_type)
        if task_type == "part":
            log.do(extend_claim=log.held(task, checkpoint=b"c"))
        log.fail(task, permanent=True)
    for from_start in (False, True):
        log.do(requeue_task={"task_id": root, "from_start": from_start})
        log.do(cancel_task={"task_id": root})
        log.advance(1)
    first = log.enqueue("first")
    log.do(enqueue_tasks={"tasks": [{"task_type": "next", "depends_on": [first]}] * 7})
    log.complete(_take(log, session, "first"))
    log.advance(15 * DAY)
    return log


def limits():
    log = Log(("session.failed_after", "2h"), ("session.degraded_after", "1h"))
    rates = {"input_tokens_per_minute": 90, "output_tokens_per_minute": 80, "max_running": 2}
    log.do(put_limit={"name": "model", "requests_per_minute": 60} | rates)
    log.do(put_budget={"account": "oak", "cap_micros": 20, "period": {"seconds": 86_400}})
    session = _worker(log, "w", limit="model", estimate=USAGE, tier=1, provider="local")
    log.do(enqueue_tasks={"tasks": [{"task_type": "a", "account": "oak"}] * 3})
    for _ in range(2):
        pause = {"duration": {"seconds": 400}, "reason": "busy"}
        log.do(release_task=log.held(_take(log, session, "a"), pause=pause))
        log.advance(401_000)
    task = _take(log, session, "a")
    log.do(extend_claim=log.held(task, usage=USAGE))
    log.wait(session)
    log.fail(task, usage=USAGE | {"cost_micros": 30})
    log.advance(5_000)
    log.do(correct_budget={"account": "oak", "spent_micros": 1})
    log.do(enqueue_tasks={"tasks": [{"task_type": "b", "account": "oak"}]})
    log.fail(_take(log, _worker(log, "without-estimate"), "b"), usage=USAGE, permanent=True)
    log.do(deregister_session={"session_id": session})
    log.do(delete_limit={"name": "model"})
    log.do(delete_budget={"account": "oak"})
    return log


def calls():
    log = School().secure()
    _skip(log, MINUTE)
    wait = {"wait_ms": 9_000, "ingress_id": 7, "accept_ms": 3_000}
    lock = {"name": "a", "lease_ms": 2_000}
    log.do(acquire_lock=lock | {"holder": "first"})
    for name in "ab":
        claim = {"session_id": _worker(log, name), "max_tasks": 2, "task_types": ["a"]}
        for _ in range(1 + (name == "a")):
            log.do(claim_tasks=claim | wait, request_id=f"claim-{name}", **CALLER)
            log.do(acquire_lock=lock | wait | {"holder": name}, request_id=name, **CALLER)
    log.apply_raw(EntryKind.NOOP, b"")
    at_leader = {"task_types": ["b"], "leading_index": log.machine.applied_index}
    log.do(claim_tasks=claim | wait | at_leader, **CALLER)
    enqueue = {"enqueue_tasks": {"tasks": [{"task_type": "a", "payload": b"p"}]}}
    for number in (1, 2, 4):
        receipt = {"series": "s", "below": number, "kept": [1] * (number > 1)}
        log.do(merged_calls=merged_calls([(enqueue, number)], receipt), **CALLER)
    log.advance(2_500)
    data = command(**enqueue, credential=log.credential).SerializeToString()
    for number, position in ((1, 0), (2, 0), (1, 1), (2, 1), (1, 2)):
        piece = {"data": (data[:3], data[3:5], data[5:])[position], "last": position == 2}
        Log.apply(log, command(add_piece=piece | {"number": number, "position": position}))
    log.apply_raw(EntryKind.NOOP, b"")
    log.advance(HOUR)
    return log


def schedules():
    log, named = School().secure(), {"name": "report"}
    task = {"task_type": "a", "payload": b"p"}
    log.do(put_schedule=named | {"task": task, "interval": {"seconds": 60}, "missed_runs": 1})
    log.do(put_schedule={"name": "night", "task": task, "cron": "0 3 * * *", "time_zone": "UTC"})
    lead(log, 2 * MINUTE)
    log.do(trigger_schedule=named)
    _skip(log, 2 * DAY, while_running=True)
    lead(log)
    log.add("lee", "ROLE_OPERATOR")
    with log.caller("lee"):
        log.do(put_schedule=named | {"task": task, "interval": {"seconds": 90}})
    log.do(set_schedule_paused=named | {"paused": True})
    log.do(delete_schedule=named)
    return log


def clocks():
    log = Log()
    log.enqueue(delay_ms=9 * DAY, deadline_ms=10 * DAY)
    began_ms = log.now_ms
    _skip(log, 3 * DAY, while_running=True)
    log.do(acquire_lock={"name": "a", "holder": "a", "lease_ms": HOUR})
    _skip(log, 4_000 * DAY)
    _skip(log, -3 * DAY)
    log.do(take_back_skips={"since_ms": began_ms})
    renewal = {"number_floor": 1 << 30, "behind_ms": MINUTE}
    log.do(restore_cluster={"cluster_id": "new", "source_cluster_id": "c-test", "renewal": renewal})
    log.enqueue()
    return log


def rosters():
    log, room = School().secure(), {"classroom_id": "5b"}
    log.do(put_classroom=room | {"name": "5b", "teacher_ids": ["kim"], "student_ids": list("abc")})
    groups = {
        "student_groups": [{"member_id": "a", "group_ids": ["g"]}],
        "limit_teachers": [{"member_id": "kim", "group_ids": ["g"]}],
    }
    log.do(change_classroom=room | groups | {"members_url": "https://lms.test/5b"})
    log.do(put_seats=room | {"seats": [{"place": 2, "student_id": "a"}], "turned": True})
    log.add("app", "ROLE_APP", classroom_ids=["5b"], student_id="a")
    log.add("shop", "ROLE_CALLER", task_types=["essay"], follow_types=["review"])
    log.add("head", "ROLE_APP", all_classrooms=True)
    log.add("door", "ROLE_DOOR", id_prefixes=["lms:"], lms_only=True)
    issued = log.issue("app", "tablet", label="tablet", lifetime_ms=HOUR, retire_others_ms=MINUTE)
    log.do(revoke_credential={"principal_id": "app", "credential_id": issued.credential_id})
    log.do(delete_principal={"principal_id": "head"})
    lms = {"lms_id": "lms", "secret_sha256": bytes(32)}
    log.do(invite_lms=lms | {"lifetime_ms": HOUR})
    log.do(register_lms=lms | {"registration": {"issuer": "lms"}})
    log.do(put_classroom={"classroom_id": "lms:1"})
    log.do(put_classroom={"classroom_id": "lms:2", "teacher_ids": ["lms:7"]})
    signing_in = {"teacher_id": "lms:7", "token_sha256": b"7" * 32}
    log.do(sign_in=signing_in | {"closed_classroom_ids": ["lms:2"]})
    log.do(delete_lms={"lms_id": "lms"})
    log.do(put_school={"school_id": "oak"})
    known = {"students": [b"enrolled"], "with_people": True, "with_terms": True, "has_ended": True}
    rooms = [{"classroom_id": "oak-6a", "student_ids": ["oak-d"], "enrollments": known}]
    export = {"school_id": "oak", "source": "music", "classroom_ids": ["oak-6a"], "texts": ["x"]}
    export |= {"id_column": "email", "files": [{"name": "users", "columns": ["key", "id"]}]}
    export["rows"] = [{"person_id": "oak-d", "texts": ["d"], "cells": [0, 3, 1]}]
    imported = {"classrooms": rooms, "prefixed_ids": True, "exports": [export]}
    log.do(import_classrooms=imported, school_id="oak")
    log.do(close_school={"school_id": "oak", "to_cell_id": "north"})
    log.do(delete_student_data={"student_id": "a"})
    log.do(delete_classroom=room)
    log.advance(2 * HOUR)
    return log


def homework():
    log = OwnClass(("answer.retention", "1d"))
    name, other = list(log.ids)[:2]
    log.do(issue_links=log.room | {"address": "https://school.test"})
    log.do(assign_set=log.set_ids | {"due_ms": log.now_ms + HOUR, "shows_right_answers": True})
    log.join("tablet", name)
    log.hand_in("1", name=name)
    log.hand_in("2", name=other)
    log.do(free_names=log.room | {"student_ids": [log.ids[name]]})
    code = log.do(open_join=log.room | {"code": "CODE"}).join_code.code
    log.take(name, "phone", code, has_unsent_text=True)
    log.do(issue_links=log.room | {"replace_student_ids": [log.ids[other]]})
    log.advance(2 * HOUR)
    log.do(assign_set=log.set_ids | {"reopen_student_id": log.ids[other]})
    log.advance(3 * DAY)
    log.do(advance_time={})
    log.do(remove_answers=log.set_ids | log.student(other))
    log.do(delete_own_class=log.room)
    log.advance(DAY)
    return log


def own_device():
    log = OwnClass()
    log.join("phone", own=True)
    log.hand_in("1")
    log.wait(8 * DAY)
    log.join("again", earlier="phone")
    return log


def lessons():
    log = Quiz(("alert.push_budget", "1"))
    log.do(put_classroom={"classroom_id": ROOM, "teacher_ids": ["kim"], "student_ids": list("abc")})
    answers = [log.submit(student=student) for student in "abc"]
    log.report(log.take(), WRONG, *answers, sure=True, marker=MODEL, hint="density", grader="g")
    log.mark(CORRECT, *answers, teacher_id="kim", hint="good")
    log.submit("it is light", "a")
    log.take()
    log.put(references=["lighter"])
    for student in "abc":
        log.errors(*range(6), student=student)
        column = {"metric_type": "move", "time_offsets_ms": bytes(8), "values_micro": bytes(8)}
        batch = {"student_id": student, "app_name": "math", "event_id": student}
        batch |= {"account_id": f"lms:{student}", "classroom_id": "room-3"}
        log.do(publish_metrics={"batches": [batch | {"columns": [column]}]})
    about = {"alert_id": log.alerts()[0].alert_id, "teacher_id": "kim"}
    log.do(snooze_alert=about | {"duration_ms": MINUTE})
    log.do(end_lesson={"classroom_id": ROOM})
    log.advance(MINUTE)
    log.errors(0, student="b", classroom_id="room-2")
    log.do(delete_student_data={"student_id": "a"})
    log.apply_fields(mark_answers=log.marks(WRONG, answers[0], hint="late"))
    log.advance(MINUTE)
    _skip(log, HOUR)
    log.do(delete_classroom={"classroom_id": ROOM})
    return log


def listing():
    log = School()
    for student in "ab":
        log.publish([("correct", 1, log.now_ms - 9_000)], student=student)
        log.errors(*range(5), student=student)
    log.do(resolve_alert={"alert_id": log.alerts(student_id="a")[0].alert_id, "teacher_id": "kim"})
    log.publish([("correct", 20, log.now_ms + 1)], student="b")
    for _ in range(4):
        log.advance(5_000)
    late = {"alert_id": log.alerts(student_id="b")[0].alert_id, "answers_until_ms": log.now_ms}
    log.do(end_lesson={"classroom_id": ROOM})
    log.apply_fields(resolve_alert={**late, "teacher_id": "kim"})
    return log


def late_metrics():
    log = School()
    log.errors(0)
    log.advance(20 * MINUTE)
    log.errors(0, *range(400, 9_000, 400))
    log.advance(1)
    log.errors(0, classroom_id="room-2")
    column = {"metric_type": "move", "time_offsets_ms": bytes(8), "values_micro": bytes(8)}
    for sequence in (3, 5):  # the first one's source is forgotten
        batch = {"student_id": "a", "app_name": "math", "columns": [column], "spooled": True}
        batch |= {"source_id": f"laptop-{sequence}", "source_epoch": 2, "sequence": sequence}
        log.advance(2 * HOUR)
        log.do(publish_metrics={"batches": [batch | {"content_digest": bytes(16)}]})
    _skip(log, 3 * DAY, while_running=True)
    log.do(confirm_skips={})
    return log


def invitations():
    log = School().secure()
    for number in range(1, 5):
        log.do(invite_peer={"secret_sha256": bytes([number]) * 32, "lifetime_ms": number * HOUR})
    return log


def deleted_student():
    log = Log()
    log.do(enqueue_tasks={"tasks": [{"task_type": "a", "student_id": "ana"}] * 250})
    log.do(delete_student_data={"student_id": "ana"})  # more than one entry deletes
    log.advance(1)
    return log


RARE_LOGS = (
    *(attempts, evictions, flows, conversations, rounds, limits, calls, schedules),
    dialogs,
    troubled_chat,
    woken_behind_a_backlog,
    deleted_student,
    own_device,
    *(clocks, rosters, homework, lessons, listing, late_metrics, invitations),
)
