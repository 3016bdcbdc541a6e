"""The rules that shorten a turn: the leader's grants, children in a claim, and `awaited_key`."""

import random

import pytest
from gaia.command.v1.command_pb2 import CommandResult

from gaia_grpc.raft.types import EntryKind
from gaia_grpc.state.base.commands import QUICK_FLOWS_LEVEL
from gaia_grpc.state.tasks import encoding
from gaia_grpc.state.tasks.record import state_name
from tests.state.snapshot_checks import restored, whole
from tests.state.tasks.flows import FlowLog, offer_result
from tests.support.quick_run import few


@pytest.mark.parametrize("seed", few(range(40), 6))
def test_only_a_first_attempt_at_the_present_leader_needs_no_acceptance(seed):
    """Each claim states an index of some leader, or none, and may reach the log much later."""
    log, draw = FlowLog(), random.Random(seed)
    term, known, waits, outcomes = 0, [(-1, 0)], {}, set()
    for number in range(150):
        known.append((term, log.machine.applied_index))
        action = draw.choice(("claim", "claim", "grant", "grant", "retry", "election", "restore"))
        if action == "claim" or not waits:
            its_term, index = draw.choice((known[0], known[-1], known[-1], draw.choice(known)))
            claim = {"session_id": log.session_id, "max_tasks": 1, "task_types": [f"t{number}"]}
            claim |= {"wait_ms": 50_000, "ingress_id": 7, "leading_index": index}
            waiter_id = log.do(claim_tasks=claim, request_id=f"t{number}").claim.waiter_id
            waits[f"t{number}"] = waiter_id, claim, its_term
        elif action == "election":
            log.apply_raw(EntryKind.NOOP, b"")
            term += 1
        elif action == "restore":
            log.machine = restored(whole(log.machine))
        elif action == "retry":
            waiter_id, claim, _ = waits[name := draw.choice(list(waits))]
            log.do(claim_tasks=claim | {"ingress_id": 8}, request_id=name)
            waits[name] = waiter_id, claim, -1
        else:
            waiter_id, _, its_term = waits.pop(name := draw.choice(list(waits)))
            log.enqueue(name)
            assert log.waited(waiter_id).must_accept == (its_term != term)
            outcomes.add(its_term == term)
    assert outcomes == {False, True}


@pytest.mark.parametrize("is_cancelled", [False, True])
def test_a_grant_of_the_leader_stays_unless_its_caller_has_left(is_cancelled):
    log = FlowLog()
    waiter_id = log.wait(log.session_id, ingress_id=7, leading_index=log.machine.applied_index)
    task_id = log.enqueue()
    log.apply_raw(EntryKind.NOOP, b"")
    if is_cancelled:
        log.do(cancel_claim_wait={"waiter_id": waiter_id})
    log.advance(10_000)
    task = log.task(task_id)
    assert (state_name(task.state), task.retry_count) == (("CLAIMED", "PENDING")[is_cancelled], 0)


def complete(log, task, result):
    assert not offer_result(log, task, result)


def woken(log, results, *, last_fails=False):
    """Returns the id of a pending flow whose children have these results."""
    flow_id = log.map(log.begin(), len(results))
    for place, result in enumerate(results, 1):
        child = log.take("part")
        if last_fails and place == len(results):
            log.fail(child, permanent=True)
        else:
            complete(log, child, result)
    return flow_id


def claim_flows(log, how="at once"):
    fields = {"session_id": log.session_id, "max_tasks": 100, "task_types": ["flow"]}
    claim = log.do(claim_tasks=fields, request_id="r").claim
    return log.do(claim_tasks=fields, request_id="r").claim if how == "again" else claim


@pytest.mark.parametrize("how", ["at once", "again"])
@pytest.mark.parametrize(
    ("results", "last_fails", "is_listed"),
    [
        ([b"a", b"", b"c"], False, True),
        ([b"a"] * encoding.MAX_LISTED_CHILDREN, False, True),
        ([b"a"] * (encoding.MAX_LISTED_CHILDREN + 1), False, False),
        ([b"a" * 16_000] * 2, False, True),
        ([b"a" * 16_384] * 2, False, False),
        ([b"a", b"b"], True, False),
    ],
)
def test_a_claim_has_all_children_as_a_list_shows_them_or_none(results, last_fails, is_listed, how):
    log = FlowLog()
    flow_id = woken(log, results, last_fails=last_fails)
    listed = log.children(flow_id, with_results=True).tasks[:]
    assert claim_flows(log, how).children[:] == (listed if is_listed else [])


def test_a_granted_wait_has_the_children_too():
    log = FlowLog()
    flow_id = log.map(log.begin(), 1)
    child, waiter_id = log.take("part"), log.wait(log.session_id, task_types=["flow"])
    complete(log, child, b"a")
    assert log.waited(waiter_id).children[:] == log.children(flow_id, with_results=True).tasks[:]


def test_the_children_of_many_flows_fit_the_response_and_have_the_bytes_of_protobuf():
    log = FlowLog()
    flows = [log.begin() for _ in range(20)]
    for flow in flows:
        log.map(flow, 2)
    for child in log.claim(log.session_id, 40, task_types=["part"]):
        complete(log, child, b"a" * 10_000)
    claim, store = claim_flows(log), log.tasks()._store
    assert (len(claim.tasks), len(claim.children)) == (20, 24)
    assert sum(each.ByteSize() for each in claim.children) <= encoding.MAX_ALL_LISTED_BYTES
    encoded, _, _ = store.encoder.claim([store.existing(each.task_id) for each in claim.tasks])
    assert encoded == CommandResult(claim=claim).SerializeToString(deterministic=True)


@pytest.mark.parametrize(("key", "reason"), [("0", ""), ("1", "NOT_STARTED"), ("", "")])
def test_a_release_needs_the_child_that_it_names(key, reason):
    log = FlowLog()
    log.spawn(log.begin(), 1, first=1)  # the child of another flow does not count
    log.spawn(flow := log.begin(), 1)
    release = log.held(flow, wait_for_children=True, awaited_key=key)
    for _ in range(2):
        assert log.apply_fields(release_task=release).refusal.reason == reason
    assert state_name(log.task(flow.task_id).state) == ("CLAIMED" if reason else "BLOCKED")


def test_the_level_before_has_none_of_these_rules():
    log = FlowLog(level=QUICK_FLOWS_LEVEL - 1)
    woken(log, [b"a"])
    claim = claim_flows(log)
    assert not claim.children
    assert not claim.tasks[0].checks_awaited_key
    log.do(release_task=log.held(claim.tasks[0], wait_for_children=True, awaited_key="none"))
    leading = {"ingress_id": 7, "leading_index": log.machine.applied_index}
    waiter_id = log.wait(log.session_id, task_types=["grade"], **leading)
    log.enqueue()
    assert log.waited(waiter_id).must_accept
