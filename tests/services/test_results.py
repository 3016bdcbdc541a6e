"""GetTask with `wait`. The clock is simulated."""

import asyncio

import grpc
import pytest

from tests.services.test_dialog_waits import WAIT, soon
from tests.services.test_lost_quorum import running_peer
from tests.support.virtual_time import in_virtual_time

LOCAL = {"consistency": "CONSISTENCY_LOCAL"}


async def claimed(peer):
    """Returns the fields of a claim."""
    await peer.call("EnqueueTask", task_type="grade", payload=b"essay")
    session_id = (await peer.call("RegisterSession", name="w")).session.session_id
    [task] = (await peer.call("ClaimTasks", session_id=session_id)).tasks
    return {"task_id": task.task_id, "claim_token": task.claim_token, "session_id": session_id}


@pytest.mark.parametrize("options", [{}, LOCAL])
@pytest.mark.parametrize("end", ["CompleteTask", "FailTask", "CancelTask"])
@in_virtual_time
async def test_only_an_end_ends_the_wait_and_the_response_is_that_of_a_plain_read(end, options):
    async with running_peer() as peer:
        claim = await claimed(peer)
        task = {"task_id": claim["task_id"]}
        call = peer.call("GetTask", **task, **WAIT, **options)
        await peer.call("WriteOutput", **claim, data=b"so far")
        await peer.call("ReleaseTask", **claim)
        [again] = (await peer.call("ClaimTasks", session_id=claim["session_id"])).tasks
        claim["claim_token"] = again.claim_token
        await peer.stay(1, writable=True)
        assert not call.done()
        fields = {"CompleteTask": {"result": b"A"}, "FailTask": {"error": "no", "permanent": True}}
        await peer.call(end, **(claim | fields[end] if end in fields else task))
        expected = await peer.call("GetTask", **task)
        assert await soon(peer, call) == expected
        assert await soon(peer, peer.call("GetTask", **task, **WAIT, **options)) == expected


@in_virtual_time
async def test_a_caller_that_wants_only_the_result_gets_no_history():
    async with running_peer() as peer:
        await peer.call("CompleteTask", **(claim := await claimed(peer)), result=b"A")
        read = {"task_id": claim["task_id"], "without_payload": True}
        expected = (await peer.call("GetTask", **read)).task
        expected.ClearField("history")
        assert (await peer.call("GetTask", **read, **WAIT)).task == expected
        assert (expected.result, expected.payload) == (b"A", b"")


@pytest.mark.parametrize("stops", [False, True])
@in_virtual_time
async def test_a_wait_that_ends_first_returns_the_open_task(stops):
    async with running_peer() as peer:
        task = {"task_id": (await claimed(peer))["task_id"]}
        call = peer.call("GetTask", **task, **WAIT)
        await peer.stay(1, writable=True)
        peer.node.reads.clear()
        await peer.stay(1 if stops else 18.95, writable=True)
        assert (call.done(), peer.node.reads) == (False, [])
        if stops:
            peer.services.end_waits()
        assert await soon(peer, call) == await peer.call("GetTask", **task)


@in_virtual_time
async def test_10_000_callers_wait_while_others_are_served_and_all_get_the_result():
    async with running_peer() as peer:
        claim = await claimed(peer)
        read = {"task_id": claim["task_id"], "without_payload": True, **WAIT}
        calls = [peer.call("GetTask", **read) for _ in range(10_000)]
        await peer.stay(1, writable=True)
        assert not any(each.done() for each in calls)
        await peer.call("CompleteTask", **claim, result=b"A")
        assert {each.task.result for each in await asyncio.gather(*calls)} == {b"A"}
        assert (peer.services.calls.running, peer.services.calls.apart) == (0, 0)


@in_virtual_time
async def test_beyond_their_own_limit_only_callers_that_would_wait_are_refused():
    async with running_peer(max_concurrent_calls=2) as peer:
        await peer.call("CompleteTask", **(done := await claimed(peer)))
        task = await peer.waiting_request("GetTask")
        calls = [peer.call("GetTask", **task, **WAIT, **LOCAL) for _ in range(9)]
        await peer.stay(1, writable=True)
        [refused] = [each for each in calls if each.done()]
        assert refused.exception().wire.code == grpc.StatusCode.RESOURCE_EXHAUSTED
        assert (await peer.call("GetTask", task_id=done["task_id"], **WAIT)).task.task_id
