"""Paused types of tasks."""

import pytest
from gaia.command.v1 import command_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.state.tasks import pauses
from tests.state.harness import Log
from tests.state.snapshot_checks import check_equal, restored, whole


def pause(log, task_type="bad", **fields):
    return log.do(pause_task_type={"task_type": task_type, "reason": "a bug", **fields}).type_pause


def ids(tasks):
    return [task.task_id for task in tasks]


@pytest.mark.parametrize("types", [(), ("bad", "good", "other")])
@pytest.mark.parametrize("share", [{}, {"account": "oak"}, {"fair_key": "5b"}])
def test_running_tasks_finish_and_other_types_pass_those_that_wait(types, share):
    log = Log()
    worker = log.register("w", capacity=10)
    log.enqueue("bad")
    [running] = log.claim(worker)
    held = [log.enqueue("bad", priority=5, **share) for _ in range(2)]
    others = [log.enqueue("other", **share), log.enqueue("good", priority=1)]
    pause(log)
    assert not log.complete(running).HasField("refusal")
    assert ids(log.claim(worker, 10, task_types=types)) == others[::-1]
    log.do(resume_task_type={"task_type": "bad"})
    assert ids(log.claim(worker, 10, task_types=types)) == held


def test_a_pause_lets_no_claim_take_a_task_that_must_be_claimed_by_name():
    log = Log()
    worker = log.register("w", capacity=10)
    log.enqueue("bad")
    own = log.tasks().add_own(command_pb2.TaskSpec(task_type="mark", priority=9))
    plain = log.enqueue("mark")
    pause(log)
    assert ids(log.claim(worker, 10)) == [plain]
    pause(log, "mark")
    assert log.claim(worker, task_types=["mark"]) == []
    log.do(resume_task_type={"task_type": "mark"})
    assert ids(log.claim(worker, task_types=["mark"])) == [own.task_id]


def test_waiting_claims_get_nothing_until_the_pause_ends_and_then_in_their_order():
    log = Log()
    first, second, third = (log.wait(log.register(name)) for name in "abc")
    pause(log, duration={"seconds": 5})
    tasks = [log.enqueue("bad"), log.enqueue("bad")]
    log.advance(4_999)
    assert log.waited(first).waiting
    check_equal(log.machine, restored(whole(log.machine)))
    log.advance(1)
    assert [ids(log.waited(each).tasks) for each in (first, second)] == [tasks[:1], tasks[1:]]
    assert log.waited(third).waiting
    assert not log.stats().pauses


def test_a_second_pause_replaces_the_end_of_the_first():
    log = Log()
    pause(log, duration={"seconds": 5})
    pause(log)
    log.advance(400 * 86_400_000)
    assert [each.task_type for each in log.stats().pauses] == ["bad"]


def test_a_policy_shows_the_pause_and_neither_its_put_nor_its_deletion_ends_it():
    log = Log()
    made = pause(log)
    assert log.do(put_task_policy={"task_type": "bad", "max_retries": 1}).task_policy.pause == made
    log.do(delete_task_policy={"task_type": "bad"})
    [policy] = log.ask(list_task_policies={}).list_task_policies.policies
    assert policy == task_pb2.TaskPolicy(task_type="bad", pause=made)
    log.do(resume_task_type={"task_type": "bad"})
    assert not log.ask(list_task_policies={}).list_task_policies.policies
    assert log.refuse(resume_task_type={"task_type": "bad"}).reason == "NOT_FOUND"


def test_the_explanation_names_the_pause():
    log = Log()
    log.register("w")
    task_id = log.enqueue("bad")
    pause(log, duration={"seconds": 40})
    found = log.ask(explain_assignment={"task_id": task_id}).explain_assignment
    assert "its type is paused until 2023-11-14T22:14:00Z (a bug)" in found.explanation
    assert found.explanations[0].obstacles == [task_pb2.ASSIGNMENT_OBSTACLE_TYPE_PAUSED]


def test_pauses_are_bounded_and_need_their_feature_level(monkeypatch):
    monkeypatch.setattr(pauses, "MAX_PAUSES", 1)
    log = Log()
    pause(log)
    pause(log)
    assert log.refuse(pause_task_type={"task_type": "other"}).reason == "TOO_MANY_PAUSES"
    assert Log(level=25).refuse(pause_task_type={"task_type": "a"}).reason == "FEATURE_LEVEL"
