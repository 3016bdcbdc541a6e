"""A task names its student: it is listed, cancelled, exported and deleted by that name."""

import random

import pytest

from gaia_grpc.common.task_parts import WAIT_TYPE
from gaia_grpc.state.base.commands import ORIGIN_LEVEL, STUDENT_TASKS_LEVEL
from gaia_grpc.state.base.work import ENTRY_US
from gaia_grpc.state.spanning import student_export
from gaia_grpc.state.tasks import bulk as bulk_actions
from gaia_grpc.state.tasks import forgetting
from gaia_grpc.state.tasks.memory import STUDENT_BYTES
from gaia_grpc.state.tasks.record import CANCELLED
from tests.state.access.school import with_class
from tests.state.answers.sets import OwnClass
from tests.state.snapshot_checks import check_equal, restored, whole
from tests.state.tasks.flows import FlowLog, bulk, sums
from tests.state.test_student_export import export
from tests.support.quick_run import few

ANA, BEN = "pupil-7f3a91", "pupil-2c58d4"
MINUTE = {"seconds": 60}


def forget(log, student_id=ANA, **command):
    return log.do(delete_student_data={"student_id": student_id}, **command).deleted


def listed(log, school_id="", **wanted):
    ids, token = [], None
    while token != "":
        body = {**wanted, "page_token": token, "page_size": 7}
        page = log.ask(list_tasks=body, school_id=school_id).list_tasks
        ids, token = [*ids, *(each.task_id for each in page.tasks)], page.next_page_token
    return ids


def deletion(log, student_id=ANA, **query):
    return log.ask(task_deletion={"student_id": student_id}, **query).task_deletion


def schedule(log, name, school_id="", **task):
    body = {"name": name, "task": {"task_type": "remind", **task}, "interval": MINUTE}
    log.do(put_schedule=body, school_id=school_id, request_id=f"put-{len(log.entries)}")


def chat(log, student_id):
    """Puts a text into each place of a flow, in its second round; returns the claimed flow."""
    text = f"secret of {student_id}"
    data, spec = text.encode(), {"task_type": "flow", "student_id": student_id}
    spec |= {"payload": data, "idempotency_key": text, "headers": [{"key": "h", "value": text}]}
    log.do(enqueue_tasks={"tasks": [spec]}, request_id=f"e-{len(log.entries)}")
    flow = log.take("flow")
    for message_id in "ab":
        message = {"mailbox": "inbox", "message_id": message_id, "value": data}
        log.do(send_signal={"task_id": flow.task_id, **message})
    log.do(write_output=log.held(flow, data=data))
    read = [{"mailbox": "inbox", "count": 1}]
    log.do(continue_as_new=log.held(flow, payload=data, read_counts=read))
    flow = log.take("flow")
    log.do(extend_claim=log.held(flow, checkpoint=data), request_id=f"x-{len(log.entries)}")
    log.do(add_wait=log.held(flow, sleep="pause", duration_ms=60_000))
    assert not log.spawn(flow, 2, payload=data)
    log.complete(log.take("part"), result=data)
    failure = log.held(log.take("part"), error=text, traceback=text, permanent=True)
    log.do(fail_task=failure, request_id=f"f-{len(log.entries)}")
    schedule(log, f"remind-{student_id}", payload=data, student_id=student_id)
    return flow


def test_children_waits_messages_and_rounds_have_the_student_of_their_flow():
    log = FlowLog()
    flow = chat(log, ANA)
    assert (flow.round, flow.student_id) == (1, ANA)
    assert [each.student_id for each in log.ask(list_tasks={}).list_tasks.tasks] == [ANA] * 6


@pytest.mark.parametrize("of_flow", ["", BEN])
def test_a_child_of_another_student_than_its_flow_is_refused(of_flow):
    log = FlowLog()
    flow = log.begin(student_id=of_flow)
    assert log.spawn(flow, 1, student_id=ANA) == "INVALID_ARGUMENT"
    assert not log.spawn(flow, 1, student_id=of_flow)


def test_a_deletion_leaves_neither_the_id_nor_a_text_and_spares_a_classmate():
    log = FlowLog()
    chat(log, ANA), chat(log, BEN)
    before = export(log, BEN)
    answer = forget(log)
    assert (answer.removed_tasks, answer.removed_schedules) == (6, 1)
    assert not deletion(log).HasField("uncertain_tasks")
    assert ANA.encode() not in whole(log.machine)
    assert export(log, BEN) == before
    log.check_snapshots()


def test_a_teacher_who_removes_a_student_deletes_the_tasks():
    own = OwnClass()
    with own.caller("pat"):
        _, kept = (own.enqueue(student_id=own.ids[each]) for each in ("Ana", "Ben"))
    own.do(put_own_class={**own.room, "remove_student_ids": [own.ids["Ana"]]})
    with own.caller("pat"):
        assert listed(own) == [kept]


@pytest.mark.slow
def test_a_flow_of_10_000_children_goes_within_the_work_of_each_entry():
    log = FlowLog()
    flow_id = log.map(log.begin(student_id=ANA), 10_000)
    for task in log.claim(log.session_id, 1_000):
        log.complete(task)
    other, work = log.enqueue("other"), log.machine._context.work
    log.wait(log.register("idle"), task_types=["flow"])
    assert forget(log).removed_tasks == 10_001
    assert (deletion(log).is_running, deletion(log, BEN).is_running) == (True, False)
    assert log.task(flow_id).state == CANCELLED
    check_equal(log.machine, twin := restored(whole(log.machine)))
    log.machine, spent_us = twin, [work.spent_us]
    while deletion(log).is_running:
        purged = log.stats().purged_total
        log.do(advance_time={})
        assert 0 < log.stats().purged_total - purged < 300
        spent_us.append(twin._context.work.spent_us - ENTRY_US * deletion(log).is_running)
    assert max(spent_us) < 1.1 * ENTRY_US  # a backlog books one more entry, to end this one
    assert (listed(log), log.stats().claims_total) == ([other], 1_001)
    assert log.machine.deletion_index == log.machine.applied_index


def test_each_of_two_deletions_runs_until_its_own_tasks_are_gone():
    log = FlowLog()
    for student_id in (ANA, BEN):
        log.do(enqueue_tasks={"tasks": [{"task_type": "part", "student_id": student_id}] * 1_000})
    forget(log, ANA)
    forget(log, BEN)
    assert listed(log, student_id=ANA)
    assert [deletion(log, each).is_running for each in (ANA, BEN, "cem")] == [True, True, False]


def test_her_own_dependents_become_no_dead_letters_and_those_of_others_fail():
    log = FlowLog()
    first = log.enqueue(student_id=ANA)
    log.enqueue(student_id=ANA, depends_on=[first])
    report = log.enqueue("report", depends_on=[first])
    forget(log)
    assert log.task(report).last_error == f"the dependency {first} is CANCELLED"
    assert (log.states(), log.stats().dead_letters_total) == ("FAILED", 1)


def test_a_completed_flow_stays_completed_while_its_children_are_deleted(monkeypatch):
    monkeypatch.setattr(forgetting, "DELETE_US", ENTRY_US)
    log = FlowLog()
    log.spawn(flow := log.begin(student_id=ANA), 1)
    log.complete(log.take("part")), log.complete(flow)
    forget(log)
    assert log.states() == "COMPLETED"


def test_the_disks_are_cleaned_also_if_a_full_queue_evicts_each_cancelled_task(monkeypatch):
    monkeypatch.setattr(forgetting, "DELETE_US", ENTRY_US)
    log = FlowLog(("task.max_finished", "2"))
    log.spawn(flow := log.begin(), 2)
    for each in log.children(flow.task_id).tasks:  # their flow still needs them
        log.do(cancel_task={"task_id": each.task_id})
    log.enqueue(student_id=ANA), log.enqueue(student_id=ANA)
    forget(log)
    log.do(advance_time={})
    assert {at.kind: at.total for at in log.stats().evictions if at.total} == {"cancelled": 2}
    assert log.machine.deletion_index == log.machine.applied_index


def test_text_for_another_task_causes_no_further_cleaning():
    log = FlowLog()
    _, other = log.begin(student_id=ANA), log.begin()
    forget(log)
    log.do(write_output=log.held(other, data=b"x"))
    assert log.machine.deletion_index < log.machine.applied_index


LATE_CALLS = {
    "write_output": {"data": b"x"},
    "extend_claim": {"checkpoint": b"x"},
    "fail_task": {"error": "x"},
    "release_task": {"hold_reason": "x"},
    "continue_as_new": {"payload": b"x"},
    "enqueue_child_tasks": {"tasks": [{"task_type": "part", "idempotency_key": "k"}]},
    "complete_tasks": {},
    "send_signal": {},
}


@pytest.mark.parametrize("name", LATE_CALLS)
def test_text_for_a_deleted_task_makes_the_peers_clean_their_disks_again(name):
    log = FlowLog()
    flow = log.begin(student_id=ANA)
    forget(log)
    body = {
        "complete_tasks": {
            "session_id": log.session_id,
            "completions": [{"task_id": flow.task_id}],
        },
        "send_signal": {"task_id": flow.task_id, "signal": "s", "value": b"x"},
    }.get(name) or log.held(flow, **LATE_CALLS[name])
    log.apply_fields(**{name: body})
    assert log.machine.deletion_index == log.machine.applied_index
    log.advance(86_400_000)
    log.apply_fields(**{name: body})
    assert log.machine.deletion_index < log.machine.applied_index


def test_types_without_a_student_are_listed_until_their_policy_declares_them():
    log = FlowLog()
    log.enqueue("essay", student_id=BEN)
    flow = log.begin()
    log.do(add_wait=log.held(flow, sleep="pause", duration_ms=60_000))
    log.enqueue("chat", student_id=BEN), log.enqueue("chat"), log.enqueue("gaia.grade")
    schedule(log, "nightly")
    for types in (["chat", "flow", "remind"], ["flow", "remind"], ["remind"]):
        assert export(log, ANA).uncertain_tasks.unnamed_task_types == types
        assert deletion(log).uncertain_tasks.unnamed_task_types == types
        log.do(put_task_policy={"task_type": types[0], "no_student_data": True})
    assert not deletion(log).HasField("uncertain_tasks")


def test_a_schedule_declares_only_its_own_tasks():
    log = FlowLog()

    def put(name="nightly", task_type="flow", declares=True, **task):
        body = {"name": name, "task": {"task_type": task_type, **task}, "interval": MINUTE}
        log.do(put_schedule={**body, "no_student_data": declares})

    def trigger():
        return log.do(trigger_schedule={"name": "nightly"}).tasks.tasks[0].task_id

    def remove(task_id):
        log.do(cancel_task={"task_id": task_id})
        assert bulk(log, "DELETE", state=CANCELLED)[0] == (1, 0)

    def types():
        check_equal(log.machine, twin := restored(whole(log.machine)))
        log.machine = twin
        return deletion(log).uncertain_tasks.unnamed_task_types

    put(student_id=BEN), trigger()
    put(declares=False), trigger()
    assert types() == ["flow"]
    put(), remove(trigger())
    other = log.enqueue("flow")
    assert types() == ["flow"]
    remove(other)
    assert types() == []
    put("weekly", declares=False)
    assert types() == ["flow"]
    put("weekly"), put(task_type="mail")
    assert types() == ["flow"]
    put(), log.take("flow"), log.spawn(log.take("flow"), 1)
    assert types() == ["part"]
    log.do(delete_schedule={"name": "nightly"})
    assert types() == ["flow", "part"]


def test_a_type_is_still_listed_after_its_other_tasks_were_deleted_with_their_student():
    log = FlowLog()
    log.enqueue("chat", student_id=ANA), log.enqueue("chat")
    forget(log)
    assert deletion(log).uncertain_tasks.unnamed_task_types == ["chat"]


def test_a_child_that_has_outlived_its_flow_is_listed_by_its_own_type_and_can_be_deleted():
    log = FlowLog()
    log.do(put_task_policy={"task_type": "flow", "retention": {"seconds": 1}})
    log.spawn(flow := log.begin(), 1)
    log.do(add_wait=log.held(flow, sleep="pause", duration_ms=60_000))
    log.complete(log.take("part"), result=b"a secret"), log.complete(flow)
    log.advance(MINUTE["seconds"] * 1_000)
    assert deletion(log).uncertain_tasks.unnamed_task_types == ["part"]
    assert bulk(log, "DELETE", task_type="part")[0] == (1, 0)


@pytest.mark.parametrize(("student_id", "types"), [("", [WAIT_TYPE]), (BEN, [])])
def test_a_message_that_has_outlived_its_flow_is_listed_unless_it_names_a_student(
    student_id, types
):
    log = FlowLog()
    log.do(put_task_policy={"task_type": "flow", "retention": {"seconds": 1}})
    slept, flow = log.begin(), log.begin(student_id=student_id)
    log.do(add_wait=log.held(slept, sleep="pause", duration_ms=60_000))
    message = {"mailbox": "inbox", "message_id": "a", "value": b"a secret"}
    log.do(send_signal={"task_id": flow.task_id, **message})
    log.complete(slept), log.complete(flow)
    log.advance(MINUTE["seconds"] * 1_000)
    assert listed(log, task_type="flow") == []
    forget(log)
    assert b"a secret" in whole(log.machine)
    assert deletion(log).uncertain_tasks.unnamed_task_types == types


def two_schools(*rosters):
    """Returns a log with a task and a schedule in each school, and the tasks by their schools."""
    log, tasks = FlowLog(), {}
    for school in ("oak", "elm"):
        log.do(put_school={"school_id": school})
    for school in rosters:
        room = {"classroom_id": f"{school}-5b", "student_ids": [ANA], "same_people": True}
        log.do(put_classroom=room, school_id=school)
    for name, school, account in (
        ("oak", "oak", ""), ("elm", "elm", ""), ("elm pays", "", "elm"), ("none", "", "tutors"),
    ):  # fmt: skip
        spec = {"task_type": "chat", "student_id": ANA, "account": account}
        done = log.do(enqueue_tasks={"tasks": [spec]}, school_id=school)
        tasks[name] = done.tasks.tasks[0].task_id
        schedule(log, name.replace(" ", "-"), school, **spec)
    return log, tasks


@pytest.mark.parametrize(
    ("rosters", "reached", "uncertain"),
    [(["oak"], ["oak", "none"], 0), (["oak", "elm"], ["oak"], 2)],
)
def test_a_school_reaches_its_own_tasks_and_those_of_no_school_unless_the_id_is_shared(
    rosters, reached, uncertain
):
    log, tasks = two_schools(*rosters)
    assert listed(log, student_id=ANA) == [*tasks.values()]
    assert listed(log, "oak", student_id=ANA) == [tasks["oak"], tasks["none"]]
    data = export(log, ANA, school_id="oak")
    assert [each.task_id for each in data.tasks] == [tasks[each] for each in reached]
    answer = forget(log, school_id="oak")
    assert len(data.schedules) == answer.removed_schedules == len(reached)
    left = deletion(log, school_id="oak").uncertain_tasks
    assert left.without_school == data.uncertain_tasks.without_school == uncertain
    assert listed(log) == [task for name, task in tasks.items() if name not in reached]


def test_tasks_of_two_schools_are_not_taken_for_those_of_one_student():
    log, _ = two_schools()
    assert log.refuse(delete_student_data={"student_id": ANA}).reason == "IDS_SHARED"
    done = log.do(delete_student_data={"student_id": ANA, "same_people": True}).deleted
    assert (done.removed_tasks, done.removed_schedules) == (4, 4)


def test_a_reader_neither_sees_nor_selects_a_student():
    school = with_class()
    task_id = school.enqueue(student_id="ana")
    schedule(school, "nightly", student_id="ana")
    queries = {"get_task": {"task_id": task_id}, "list_tasks": {}, "list_schedules": {}}
    queries |= {"watch_tasks": {"limit": 9}, "explain_assignment": {"task_id": task_id}}
    for token, sees in (("w1", True), ("page", False)):
        with school.caller(token):
            for name, body in queries.items():
                assert ('"ana"' in str(school.ask(**{name: body}))) == sees, name
            refusal = school.query(list_tasks={"student_id": "ana"}).refusal
            assert refusal.reason == ("" if sees else "ROLE")
            assert listed(school, newer_than=MINUTE) == [task_id]


def test_the_export_has_every_text_whatever_the_size_of_its_pages(monkeypatch):
    log = FlowLog()
    flow, text = chat(log, ANA), f"secret of {ANA}".encode()
    chat(log, BEN)
    log.do(write_output=log.held(flow, data=b" and more", offset=len(text)))
    log.enqueue("essay", student_id=ANA)
    log.do(write_output=log.held(essay := log.take("essay"), data=b"Ice floats"))
    data = export(log, ANA)
    assert BEN not in str(data)
    assert (data.tasks[0].payload, data.tasks[0].checkpoint) == (text, text)
    assert [each.result for each in data.tasks].count(text) == 3
    assert [each.task.payload for each in data.schedules] == [text]
    for name, size in (("PAGE_BYTES", 4), ("PAGE_OUTPUTS", 2)):
        monkeypatch.setattr(student_export, name, size)
    small = export(log, ANA)
    assert small.tasks == data.tasks
    for pieces in (data.task_outputs, small.task_outputs):
        outputs = {}
        for each in pieces:
            outputs[each.task_id] = outputs.get(each.task_id, b"") + each.data
        assert outputs == {flow.task_id: text + b" and more", essay.task_id: b"Ice floats"}


def test_the_export_does_not_quote_the_error_of_a_classmates_task():
    log = FlowLog()
    essay = log.enqueue("essay", student_id=BEN)
    log.enqueue("review", student_id=ANA, depends_on=[essay])
    log.fail(log.take("essay"), error=f"secret of {BEN}", permanent=True)
    [review] = export(log, ANA).tasks
    assert review.last_error == f"the dependency {essay} is FAILED"


def test_a_lookup_by_student_examines_no_other_task(monkeypatch):
    log = FlowLog()
    log.do(enqueue_tasks={"tasks": [{"task_type": "chat", "student_id": BEN}] * 300})
    own = log.enqueue("chat", student_id=ANA)
    log.do(enqueue_tasks={"tasks": [{"task_type": "chat"}] * 300})
    monkeypatch.setattr(bulk_actions, "MAX_EXAMINED", 2)
    monkeypatch.setattr("gaia_grpc.state.tasks.queries.EXAMINED_PER_PAGE", 2)
    page = log.ask(list_tasks={"student_id": ANA}).list_tasks
    assert ([each.task_id for each in page.tasks], page.next_page_token) == ([own], "")
    body = {"action": "BULK_ACTION_CANCEL", "filter": {"student_id": ANA}}
    count = log.ask(count_tasks=body).count_tasks
    step = log.do(bulk_update_tasks=body).bulk_update
    assert [(each.count, each.next_page_token) for each in (count, step)] == [(1, "")] * 2


@pytest.mark.parametrize("examined", [1, 2, 1_000])
def test_a_dry_run_counts_each_dependent_of_a_students_tasks_once(monkeypatch, examined):
    monkeypatch.setattr(bulk_actions, "MAX_EXAMINED", examined)
    log = FlowLog()
    first = log.enqueue(student_id=ANA)
    early = log.enqueue(depends_on=[first])
    second = log.enqueue(student_id=ANA)
    log.enqueue(depends_on=[log.enqueue(depends_on=[early, second])])
    counted, steps = bulk(log, "CANCEL", student_id=ANA)
    assert counted == sums(steps) == (2, 3)


def test_a_list_by_student_also_applies_the_other_filters():
    log = FlowLog()
    essay = log.enqueue("essay", student_id=ANA)
    log.enqueue("chat", student_id=ANA, idempotency_key="k")
    assert listed(log, student_id=ANA, task_type="essay") == [essay]
    assert listed(log, student_id=BEN, idempotency_key="k") == []


def counted_by_scan(log, student_id, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr(bulk_actions, "MAX_EXAMINED", 1_000)
        patch.setattr(bulk_actions.BulkActions, "_to_count", lambda at, *_: at._store.after(0))
        body = {"action": "BULK_ACTION_CANCEL", "filter": {"student_id": student_id}}
        return sums([log.ask(count_tasks=body).count_tasks])


@pytest.mark.slow
@pytest.mark.parametrize("seed", few(range(30), 1))
def test_the_index_agrees_with_a_scan_in_random_histories(seed, monkeypatch):
    monkeypatch.setattr("gaia_grpc.state.base.sorted_keys.BLOCK_KEYS", 4)
    monkeypatch.setattr(bulk_actions, "MAX_EXAMINED", 3)
    draw, log = random.Random(seed), FlowLog(("task.max_finished", "20"))
    for _ in range(120):
        tasks = [log.task(each) for each in listed(log)]
        student_id = draw.choice((ANA, BEN, "pupil"))
        own = [each.task_id for each in tasks if each.student_id == student_id]
        assert listed(log, student_id=student_id) == own
        assert listed(log, student_id=student_id, newest_first=True) == own[::-1]
        if (choice := draw.random()) < 0.6:
            after = [each.task_id for each in draw.sample(tasks, min(len(tasks), 1))]
            spec = {"task_type": "flow", "student_id": draw.choice(("", student_id, student_id))}
            spec |= {"account": draw.choice(("", "a", "b")), "depends_on": after * (choice < 0.2)}
            log.apply_fields(enqueue_tasks={"tasks": [spec]})
        elif choice < 0.85:
            for task in log.claim(log.session_id):
                log.spawn(task, draw.randrange(3))
                draw.choice((log.complete, log.suspend))(task)
        elif choice < 0.93:
            by_scan = counted_by_scan(log, student_id, monkeypatch)
            counted, steps = bulk(log, "CANCEL", student_id=student_id)
            assert (counted, counted[0]) == (by_scan, sums(steps)[0])
        else:
            assert forget(log, student_id).removed_tasks == len(own)
            assert not set(own) & set(listed(log))
    log.check_snapshots()


def test_a_list_has_the_filters_of_a_bulk_action():
    log = FlowLog()
    old = log.enqueue("a", account="oak")
    log.fail(log.take("a"), error_type="Boom")
    log.advance(120_000)
    new = log.enqueue("b", fair_key="5b")
    [step] = bulk(log, "CANCEL", fair_key="5b")[1]
    for wanted, found in (
        ({"account": "oak"}, old), ({"error_type": "Boom"}, old), ({"older_than": MINUTE}, old),
        ({"fair_key": "5b"}, new), ({"cancel_id": step.cancel_id}, new),
        ({"newer_than": MINUTE}, new),
    ):  # fmt: skip
        assert listed(log, **wanted) == [found]
        assert log.ask(list_tasks=wanted).list_tasks.filters_applied


def test_ages_that_no_task_can_have_are_refused():
    log, ages = FlowLog(), {"older_than": MINUTE, "newer_than": MINUTE}
    assert log.query(list_tasks=ages).refusal.field == "newer_than"
    body = {"action": "BULK_ACTION_CANCEL", "filter": ages}
    assert log.refuse(bulk_update_tasks=body).field == "filter.newer_than"


def test_the_student_counts_towards_the_memory_of_a_task_and_of_its_children():
    sizes = []
    for student_id in ("", ANA):
        log = FlowLog()
        log.spawn(log.begin(student_id=student_id), 1)
        sizes.append(log.tasks().size_bytes())
        log.machine = restored(whole(log.machine))
        assert log.tasks().size_bytes() == sizes[-1]
    assert sizes[1] - sizes[0] == 2 * (STUDENT_BYTES + len(ANA))


def test_below_its_level_a_deletion_keeps_schedules_and_a_task_has_no_student():
    log = FlowLog(level=STUDENT_TASKS_LEVEL - 1)
    task_id = log.enqueue(student_id=ANA)
    schedule(log, "nightly", student_id=ANA)  # a peer of that level copies the unknown field
    assert not log.spawn(log.begin(), 1, student_id=ANA)
    before = whole(log.machine).count(ANA.encode())
    assert [field.name for field, _ in forget(log).ListFields()] == ["compact_through_index"]
    assert (log.task(task_id).student_id, whole(log.machine).count(ANA.encode())) == ("", before)


def test_below_its_level_a_filter_with_only_a_student_is_empty_and_cancels_nothing():
    log = FlowLog(level=STUDENT_TASKS_LEVEL - 1)
    log.enqueue()
    body = {"action": "BULK_ACTION_CANCEL", "filter": {"student_id": ANA}}
    assert "the filter is empty" in log.refuse(bulk_update_tasks=body).message


@pytest.mark.parametrize("level", [ORIGIN_LEVEL - 1, ORIGIN_LEVEL])
def test_the_handler_of_a_deleted_student_enqueues_nothing_for_her(level):
    def enqueue(student_id, origin=""):
        tasks = [{"task_type": "essay", "affinity": "general", "student_id": student_id}]
        return {"enqueue_tasks": {"tasks": tasks, "origin_task_id": origin}}

    log = FlowLog(level=level)
    log.do(**enqueue(BEN, "t-expired"))
    ana, ben = (log.do(**enqueue(each)).tasks.tasks[0].task_id for each in (ANA, BEN))
    forget(log)
    log.do(**enqueue(BEN, ben))
    refusal = log.apply_fields(**enqueue(ANA, ana)).refusal
    is_refused = level >= ORIGIN_LEVEL
    assert (refusal.reason == "NOT_FOUND", not listed(log, student_id=ANA)) == (is_refused,) * 2
    # The refused text is in the log, which the peers must clean again.
    assert (log.machine.cleaning_index == log.machine.applied_index) is is_refused


@pytest.mark.parametrize("origin", ["local", "t-000000004711", "deleted"])
def test_the_deletion_of_one_student_refuses_nothing_for_another(origin):
    """The origin may be that of a test or of another cluster, or be gone for another reason."""
    log = FlowLog()
    flow = chat(log, BEN)
    log.do(cancel_task={"task_id": flow.task_id})
    log.do(bulk_update_tasks={"action": "BULK_ACTION_DELETE", "filter": {"student_id": BEN}})
    assert flow.task_id not in listed(log)
    forget(log)
    tasks = [{"task_type": "essay", "student_id": BEN}]
    origin = flow.task_id if origin == "deleted" else origin
    log.do(enqueue_tasks={"tasks": tasks, "origin_task_id": origin})


def test_the_last_handlers_of_deleted_students_stay_refused(monkeypatch):
    """The cancellation of the flow has ended its child before the deletion reaches it."""
    monkeypatch.setattr(forgetting, "MOST_STOPPED", 2)
    log = FlowLog()
    log.do(enqueue_tasks={"tasks": [{"task_type": "flow", "student_id": ANA}]})
    flow = log.take("flow")
    assert not log.spawn(flow, 2)
    child = log.take("part")
    forget(log)
    log.machine = restored(whole(log.machine))
    log.advance(2 * 86_400_000)
    tasks = [{"task_type": "essay", "student_id": ANA}]
    for origin in (flow.task_id, child.task_id):
        body = {"tasks": tasks, "origin_task_id": origin}
        assert log.refuse(enqueue_tasks=body).reason == "NOT_FOUND"
    assert len(log.tasks().forgetting.stopped) == 2
