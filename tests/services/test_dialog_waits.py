"""When Ask and GetFlowState wait, and when they respond at once. The clock is simulated."""

import asyncio

import pytest
from gaia.command.v1 import query_pb2
from gaia.task.v1 import task_pb2

from tests.services.test_lost_quorum import running_peer
from tests.state.snapshots import restored, whole_snapshot
from tests.support.virtual_time import in_virtual_time

WAIT = {"wait": {"seconds": 20}}


async def soon(peer, call):
    """Returns the response of a call that must not wait."""
    await peer.stay(0.1, writable=True)
    assert call.done()
    return call.result()


async def replied(peer):
    """Returns the key of a flow that is behind, and the question that it has replied to."""
    return await peer.waiting_request("GetFlowState"), await peer.waiting_request("Ask")


@in_virtual_time
async def test_ask_says_whether_it_has_stored_the_message_and_names_its_entry():
    async with running_peer() as peer:
        question = await peer.waiting_request("Ask")
        for existing in (False, True):
            found = await peer.call("Ask", **question)
            status = peer.node.status()
            assert (found.existing, found.term) == (existing, status.term)
            assert found.applied_index == status.applied_index != status.term


@in_virtual_time
async def test_a_repeated_ask_writes_nothing_and_another_message_does_not_wake_it():
    async with running_peer() as peer:
        await peer.call("Ask", **(question := await peer.waiting_request("Ask")))
        calls = [peer.call("Ask", **question, **WAIT) for _ in range(5)]
        await peer.stay(1, writable=True)
        assert sum(each.HasField("ask") for each in peer.node.commands) == 1
        peer.node.reads.clear()
        await peer.call("Ask", **{**question, "message_id": "2"})
        await peer.stay(1, writable=True)
        assert (len(peer.node.reads), any(each.done() for each in calls)) == (2, False)


@in_virtual_time
async def test_a_waiting_ask_reads_nothing_while_nothing_changes():
    async with running_peer() as peer:
        call = peer.call("Ask", **await peer.waiting_request("Ask"), **WAIT)
        await peer.stay(1, writable=True)
        peer.node.reads.clear()
        await peer.stay(2, writable=True)
        assert (call.done(), peer.node.reads) == (False, [])


@pytest.mark.parametrize(("wait_s", "ends_s"), [(20, 20), (60, 29.8)])
@in_virtual_time
async def test_a_wait_ends_after_its_time_or_just_before_the_deadline_of_30_s(wait_s, ends_s):
    async with running_peer() as peer:
        call = peer.call("Ask", **await peer.waiting_request("Ask"), wait={"seconds": wait_s})
        await peer.stay(ends_s - 0.05, writable=True)
        assert not call.done()
        assert not (await soon(peer, call)).reply_task_id


@pytest.mark.parametrize("is_new", [True, False])
@in_virtual_time
async def test_ask_waits_until_its_peer_has_applied_the_message(is_new):
    async with running_peer() as peer:
        await peer.waiting_request("Ask")
        old, read = restored(whole_snapshot(peer.node.machine)), peer.node._read
        _, question = await replied(peer)
        question["message_id"] = "2" if is_new else "1"

        async def lagging(query, *_):
            return old.query(query, peer.node.elapsed_ms)

        peer.node._read = lagging
        call = peer.call("Ask", **question, **WAIT)
        await peer.stay(1, writable=True)
        assert not call.done()
        peer.node._read = read
        if not is_new:  # a repetition changes nothing that would wake it
            assert (await soon(peer, call)).reply_task_type == "answer"


@in_virtual_time
async def test_calls_that_need_not_wait_are_served_while_no_more_may_wait():
    async with running_peer(max_concurrent_calls=3) as peer:
        key, question = await replied(peer)
        waiting = peer.call("GetFlowState", **key, **WAIT)
        await peer.stay(1, writable=True)
        assert (await peer.call("Ask", **question, **WAIT)).reply_task_id
        assert (await peer.call("GetFlowState", **key)).behind
        other = {**key, "idempotency_key": "ben"}
        assert not (await peer.call("GetFlowState", **other, **WAIT)).HasField("task")
        assert not (await peer.call("Ask", **{**question, "message_id": "2"})).reply_task_id
        assert not waiting.done()


@pytest.mark.parametrize("method", ["Ask", "GetFlowState"])
@in_virtual_time
async def test_no_call_begins_to_wait_at_a_peer_that_stops(method):
    async with running_peer() as peer:
        fields = await peer.waiting_request(method)
        peer.services.end_waits()
        await soon(peer, peer.call(method, **fields, **WAIT))


@in_virtual_time
async def test_the_wait_for_a_state_ends_when_the_flow_fails():
    async with running_peer() as peer:
        key, question = await replied(peer)
        call = peer.call("GetFlowState", **key, **WAIT)
        await peer.stay(1, writable=True)
        flow = (await peer.call("GetTask", task_id=question["task_id"])).task
        claim = {"claim_token": flow.claim_token, "session_id": flow.claimed_by}
        await peer.call("FailTask", task_id=flow.task_id, **claim, error="a bug", permanent=True)
        found = await soon(peer, call)
        assert (found.behind, found.task.state) == (True, task_pb2.TASK_STATE_FAILED)


@in_virtual_time
async def test_the_wait_for_a_state_ignores_replies_of_a_later_flow():
    async with running_peer() as peer:
        key, question = await replied(peer)
        call = peer.call("GetFlowState", **key, **WAIT)
        await peer.stay(1, writable=True)
        read, may_read = peer.node._read, asyncio.Event()

        async def slowly(query, *others):
            if query_pb2.Query.FromString(query).HasField("get_flow_state"):
                await may_read.wait()
            return await read(query, *others)

        peer.node._read = slowly
        await peer.call("CancelTask", task_id=question["task_id"])
        await peer.waiting_for_flow("GetFlowState", "2")
        may_read.set()
        assert not (await soon(peer, call)).behind
        assert (await peer.call("GetFlowState", **key)).behind
