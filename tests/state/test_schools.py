"""Schools through the machine: who is served, who is refused, and snapshots of them."""

from typing import Any

import pytest
from gaia.command.v1 import command_pb2
from gaia.metrics.v1 import metrics_pb2
from gaia.school.v1 import school_pb2

from gaia_grpc.state.base.commands import SCHOOLS_LEVEL
from gaia_grpc.state.windows.packing import pack_batch
from tests.state.harness import Log
from tests.state.snapshot_checks import check_frozen, check_restored

PRECONDITION = command_pb2.REFUSAL_KIND_FAILED_PRECONDITION
TASK = {"tasks": [{"task_type": "grade", "affinity": "general"}]}


def cell(*schools: str, **fields: Any) -> Log:
    log = Log(**fields)
    for school_id in schools:
        log.do(put_school={"school_id": school_id})
    return log


def move(log: Log, school_id: str, to: str = "south") -> school_pb2.School:
    return log.do(close_school={"school_id": school_id, "to_cell_id": to}).school


def publish(log: Log, sequence: int, school_id: str) -> metrics_pb2.BatchResult:
    batch = metrics_pb2.MetricBatch(
        source_id="tablet",
        source_epoch=1,
        sequence=sequence,
        student_id="ana",
        app_name="math",
        metrics=[metrics_pb2.Metric(metric_type="clicks", value=1)],
    )
    packed = pack_batch(batch, max_future_ms=0).batch
    packed.school_id = school_id
    return log.do(publish_metrics={"batches": [packed]}).publish.results[0]


def test_a_call_is_served_where_its_school_lives() -> None:
    log = cell("north-high")
    log.do(enqueue_tasks=TASK, school_id="north-high")
    log.do(enqueue_tasks=TASK)
    refusal = log.refuse(enqueue_tasks=TASK, school_id="east-high")
    assert (refusal.kind, refusal.reason) == (PRECONDITION, "WRONG_CELL")
    assert [(each.key, each.value) for each in refusal.details] == [("school_id", "east-high")]
    assert log.query(list_tasks={}, school_id="east-high").refusal == refusal
    assert len(log.ask(list_tasks={}, school_id="north-high").list_tasks.tasks) == 2


def test_a_school_that_moved_is_refused_with_its_new_cell() -> None:
    log = cell("north-high")
    log.now_ms += 5_000
    moved = move(log, "north-high")
    assert (moved.open, moved.moved_to_cell_id) == (False, "south")
    assert moved.update_time.ToMilliseconds() == log.now_ms
    details = log.refuse(enqueue_tasks=TASK, school_id="north-high").details
    assert [(each.key, each.value) for each in details] == [
        ("cell_id", "south"),
        ("school_id", "north-high"),
    ]
    assert move(log, "north-high", to="west").moved_to_cell_id == "west"
    log.do(put_school={"school_id": "north-high"})
    log.do(enqueue_tasks=TASK, school_id="north-high")
    assert log.refuse(close_school={"school_id": "east-high"}).reason == "NOT_FOUND"
    assert log.refuse(put_school={}).field == "school_id"


def test_a_repeated_call_from_before_the_move_gets_its_outcome() -> None:
    """Its caller would otherwise send the same task to the new cell as well."""
    log = cell("north-high")
    call = {"enqueue_tasks": TASK, "school_id": "north-high", "client_id": "app"}
    first = log.do(**call, request_id="r1").tasks
    move(log, "north-high")
    assert log.do(**call, request_id="r1").tasks == first
    assert log.refuse(**call, request_id="r2").reason == "WRONG_CELL"
    log.do(put_school={"school_id": "north-high"})
    assert log.do(**call, request_id="r2").repeated_from_index == 0


def test_a_repeated_batch_from_before_the_move_is_a_duplicate() -> None:
    log = cell("north-high")
    assert publish(log, 1, "north-high").accepted_count == 1
    move(log, "north-high")
    assert publish(log, 1, "north-high").status == metrics_pb2.BATCH_STATUS_DUPLICATE
    refused = publish(log, 2, "north-high")
    assert (refused.status, refused.reason) == (metrics_pb2.BATCH_STATUS_REFUSED, "WRONG_CELL")
    assert publish(log, 2, "").accepted_count == 1


def test_work_that_the_school_began_may_end_after_it_moved() -> None:
    log = cell("north-high")
    session_id = log.register("worker", capacity=2)
    log.enqueue()
    log.enqueue()
    done, left = log.claim(session_id, 2)
    move(log, "north-high")
    beat = {"session_id": session_id, "school_id": "north-high"}
    stray = {"session_id": session_id, "school_id": "east-high"}
    outcomes = log.do(record_heartbeats={"heartbeats": [beat, stray]}).heartbeats.outcomes
    assert [outcome.refusal.reason for outcome in outcomes] == ["", "WRONG_CELL"]
    claim = {"task_id": done.task_id, "claim_token": done.claim_token}
    complete = {"session_id": session_id, "completions": [claim]}
    assert log.refuse(complete_tasks=complete, school_id="east-high").reason == "WRONG_CELL"
    log.do(complete_tasks=complete, school_id="north-high")
    release = {"task_id": left.task_id, "claim_token": left.claim_token, "session_id": session_id}
    log.do(release_task=release, school_id="north-high")
    again = {"session_id": session_id, "max_tasks": 1}
    assert log.refuse(claim_tasks=again, school_id="north-high").reason == "WRONG_CELL"


def test_schools_are_listed_in_pages_and_by_their_last_change() -> None:
    log = cell("c", "a", "b")
    page = log.ask(list_schools={"page_size": 2}).list_schools
    assert ([school.school_id for school in page.schools], page.cluster_id) == (
        ["a", "b"],
        "c-test",
    )
    rest = {"page_size": 2, "page_token": page.next_page_token}
    last = log.ask(list_schools=rest).list_schools
    assert ([school.school_id for school in last.schools], last.next_page_token) == (["c"], "")
    newest = page.through_index
    assert newest == log.machine.applied_index
    move(log, "b")
    changed = log.ask(list_schools={"after_index": newest}).list_schools.schools
    assert [(school.school_id, school.open) for school in changed] == [("b", False)]
    newest = log.machine.applied_index
    log.do(put_school={"school_id": "a"})  # changes nothing
    assert not log.ask(list_schools={"after_index": newest}).list_schools.schools


def test_the_number_of_schools_is_limited() -> None:
    log = Log(("school.max_schools", "1"))
    log.do(put_school={"school_id": "a"})
    assert log.refuse(put_school={"school_id": "b"}).reason == "TOO_MANY_SCHOOLS"
    move(log, "a")
    log.do(put_school={"school_id": "a"})


def test_a_classroom_belongs_to_the_school_that_put_it() -> None:
    log = cell("north-high", "east-high")
    room = {"classroom_id": "5b", "student_ids": ["ana"]}
    own = log.do(put_classroom=room, school_id="north-high").classroom
    assert own.school_id == "north-high"
    change = {"classroom_id": "5b", "add_student_ids": ["ben"]}
    assert log.do(change_classroom=change).classroom.school_id == "north-high"
    for command in ({"put_classroom": room}, {"change_classroom": change}):
        refusal = log.refuse(**command, school_id="east-high")
        assert (refusal.reason, refusal.field) == ("NAME_TAKEN", "classroom_id")
    move(log, "north-high")
    taken = log.do(put_classroom=room, school_id="east-high").classroom
    assert (taken.school_id, list(taken.student_ids)) == ("east-high", ["ana"])
    check_restored(log.entries, 4)


@pytest.mark.parametrize("level", [SCHOOLS_LEVEL - 1])
def test_below_its_level_no_school_is_checked(level: int) -> None:
    """Older versions don't know the field, and all must get the same result."""
    log = Log(level=level)
    assert log.refuse(put_school={"school_id": "north-high"}).reason == "FEATURE_LEVEL"
    room = {"put_classroom": {"classroom_id": "5b"}}
    assert log.do(**room, school_id="north-high").classroom.school_id == ""
    assert publish(log, 1, "north-high").accepted_count == 1


def test_snapshots_hold_the_schools() -> None:
    log = cell("c", "a", "b")
    move(log, "b")
    log.do(put_school={"school_id": "d"})
    move(log, "a", to="")
    check_restored(log.entries, 4)
    assert check_frozen(log.entries, 4, lambda: 1)
