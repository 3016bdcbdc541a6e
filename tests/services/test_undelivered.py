"""Nothing stays granted to a caller who has left, unless a retry can fetch it."""

import asyncio

import pytest
from gaia.batch.v1 import batch_pb2, batch_pb2_grpc
from gaia.lock.v1.lock_pb2 import AcquireLockRequest
from gaia.session.v1.session_pb2 import RegisterSessionRequest
from gaia.task.v1 import task_pb2

from gaia_grpc.client import Client
from gaia_grpc.errors import OutcomeUnknownError
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import eventually, failure_of, serve_peer

WAIT = {"wait": {"seconds": 30}}


@pytest.fixture
async def peer():
    async with serve_peer() as peer, Client.connect(peer.address, timeout=PATIENCE_S) as client:
        peer.client, peer.session_id = client, (await peer.register()).session_id
        await client.tasks.enqueue_batch(["grade"] * 3)
        yield peer


def claim(peer, **fields):
    return peer.tasks.ClaimTasks(task_pb2.ClaimTasksRequest(session_id=peer.session_id, **fields))


def acquire(peer, **fields):
    return peer.locks.AcquireLock(AcquireLockRequest(name="grades", holder="w", **fields))


def in_batch(peer):
    request = task_pb2.ClaimTasksRequest(session_id=peer.session_id).SerializeToString()
    call = {"method": "/gaia.task.v1.TaskService/ClaimTasks", "request": request}
    stub = batch_pb2_grpc.BatchServiceStub(peer.channel)
    return stub.RunBatch(batch_pb2.RunBatchRequest(calls=[call]))


CALLS = {
    "claim": claim,
    "long poll": lambda peer: claim(peer, **WAIT),
    "lock": acquire,
    "lock with a wait": lambda peer: acquire(peer, **WAIT),
    "name": lambda peer: peer.sessions.RegisterSession(RegisterSessionRequest(name="second")),
}
SDK_CALLS = {
    "long poll": lambda peer: peer.client.tasks.claim(peer.session_id, wait=30),
    "lock": lambda peer: peer.client.locks.acquire("grades", owner="w"),
    "name": lambda peer: peer.client.sessions.register("second"),
}


async def until_held(peer, count):
    client = peer.client
    async with asyncio.timeout(PATIENCE_S):
        while True:
            tasks = [each async for each in client.tasks.list()]
            assert not any(each.retry_count for each in tasks)
            held = [each for each in tasks if each.state != task_pb2.TASK_STATE_PENDING]
            held += [each async for each in client.locks.list()]
            held += [each async for each in client.sessions.list() if each.name == "second"]
            if len(held) == count:
                return


async def leave(peer, calls, *, still_running=0):
    """The calls take effect, and are cancelled before the peer knows that."""
    peer.node.answers.clear()
    await until_held(peer, len(calls))
    for call in calls:
        call.cancel()
    await eventually(lambda: peer.port.services.calls.running <= still_running)
    peer.node.answers.set()


@pytest.mark.slow
@pytest.mark.parametrize("kind", CALLS)
async def test_the_grant_of_a_cancelled_call_is_given_back(peer, kind):
    await leave(peer, [CALLS[kind](peer)])
    await until_held(peer, 0)


async def test_also_in_a_batch(peer):
    await leave(peer, [in_batch(peer)], still_running=1)
    await until_held(peer, 0)


async def test_of_merged_claims_only_those_that_left_lose_their_tasks(peer):
    peer.node.answers.clear()
    staying, *leaving = (claim(peer) for _ in range(3))
    await until_held(peer, 3)
    for call in leaving:
        call.cancel()
    await eventually(lambda: peer.port.services.calls.running == 1)
    peer.node.answers.set()
    await until_held(peer, 1)
    await peer.client.tasks.complete((await staying).tasks[0])


@pytest.mark.slow
@pytest.mark.parametrize("kind", CALLS)
async def test_so_is_that_of_a_call_whose_outcome_came_too_late(peer, kind, monkeypatch):
    propose = peer.node.propose

    async def too_late(command, *, timeout_s):
        monkeypatch.undo()
        await propose(command, timeout_s=timeout_s)
        raise OutcomeUnknownError("not committed in time")

    monkeypatch.setattr(peer.node, "propose", too_late)
    assert (await failure_of(CALLS[kind](peer))).reason == "OUTCOME_UNKNOWN"
    await until_held(peer, 0)


@pytest.mark.parametrize("kind", SDK_CALLS)
async def test_the_sdk_gives_back_what_it_got_under_an_id_of_its_own(peer, kind):
    await leave(peer, [asyncio.create_task(SDK_CALLS[kind](peer))], still_running=2)
    await until_held(peer, 0)


async def test_a_retry_can_fetch_a_grant_with_a_request_id(peer):
    await leave(peer, [claim(peer, request_id="a"), acquire(peer, request_id="b")])
    await until_held(peer, 2)
    assert len((await claim(peer, request_id="a")).tasks) == 1
    assert (await acquire(peer, request_id="b")).acquired


async def test_a_cancelled_call_that_grants_nothing_is_not_repeated(peer):
    before = len(peer.node.commands)
    await leave(peer, [peer.tasks.CancelTask(task_pb2.CancelTaskRequest(task_id="t-000000000001"))])
    await until_held(peer, 1)
    assert len(peer.node.commands) == before + 1


async def test_a_cancelled_call_does_not_take_the_name_from_the_next_one(peer):
    peer.node.answers.clear()
    first = asyncio.create_task(peer.client.sessions.register("second"))
    await until_held(peer, 1)
    first.cancel()
    await asyncio.wait([first])
    second = asyncio.create_task(peer.client.sessions.register("second"))
    await until_held(peer, 1)
    peer.node.answers.set()
    await peer.client.sessions.heartbeat((await second).session.session_id)
