"""Two open attempts of one waiting request, and a worker whose claim has not reached it."""

import asyncio
from unittest.mock import Mock

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.client import Client, Worker
from gaia_grpc.errors import DrainingError
from gaia_grpc.services import waits
from tests.services.test_locks import WAIT, acquire, get, release, take
from tests.services.test_lost_quorum import running_peer
from tests.services.test_tasks import claim, enqueue
from tests.support.served_peer import eventually, serve_peer
from tests.support.virtual_time import in_virtual_time


@pytest.fixture(params=["one peer", "two peers"])
async def other(request, peer):
    if request.param == "one peer":
        yield peer
    else:
        async with serve_peer(peer.node) as second:
            yield second


@pytest.fixture(params=["claim", "lock"])
async def calls(request, peer):
    """An attempt, which returns its tokens, and the call that causes the grant."""
    session, lock = await peer.register(), await take(peer)

    async def attempt(at, wait=WAIT):
        if request.param == "claim":
            response = await claim(at, session, request_id="r", wait=wait)
            return [task.claim_token for task in response.tasks]
        response = await acquire(at, "ben", request_id="r", wait=wait)
        return [response.lock.fencing_token] * response.acquired

    return attempt, lambda: enqueue(peer) if request.param == "claim" else release(peer, lock)


async def start(attempt, peer):
    before = peer.node.waiting
    task = asyncio.ensure_future(attempt(peer))
    await eventually(lambda: peer.node.waiting > before)
    return task


async def test_both_attempts_get_the_grant(peer, other, calls):
    attempt, grant = calls
    first, second = await start(attempt, peer), await start(attempt, other)
    await grant()
    assert await first == await second != []


@pytest.mark.slow
@pytest.mark.parametrize("leaving", [0, 1])
async def test_either_attempt_may_leave(peer, other, calls, leaving):
    attempt, grant = calls
    attempts = [await start(attempt, peer), await start(attempt, other)]
    attempts.pop(leaving).cancel()
    await eventually(lambda: peer.node.commands[-1].WhichOneof("body").startswith("cancel"))
    await grant()
    assert await attempts[0]


async def test_a_timeout_ends_both_attempts(peer, calls, monkeypatch):
    attempt, grant = calls
    first = await start(attempt, peer)
    monkeypatch.setattr(waits, "wait_timeout_s", lambda *_: 0)
    second = await attempt(peer)
    await grant()
    assert await first == second == []


async def test_a_lagging_peer_that_times_out_returns_the_accepted_grant(peer, calls, monkeypatch):
    async def miss_the_grant(*_):
        await grant()
        await first

    attempt, grant = calls
    first = await start(attempt, peer)
    monkeypatch.setattr(waits.Waits, "_ended", miss_the_grant)
    assert await attempt(peer) == await first != []


async def test_the_time_to_accept_follows_the_latest_write(peer, monkeypatch):
    with monkeypatch.context() as slow:
        slow.setattr(waits, "ACCEPT_WRITES", 10**9)
        peer.node.answers.clear()
        taking = asyncio.ensure_future(take(peer))
        await eventually(lambda: peer.node.commands and peer.node.commands[-1].acquire_lock.name)
        await get(peer)
        peer.node.answers.set()
        await taking
    monkeypatch.setattr(waits, "ACCEPT_WRITES", 0)
    for expected_ms in (waits.MAX_ACCEPT_S * 1000, 0):
        await acquire(peer)
        assert peer.node.commands[-1].acquire_lock.accept_ms == expected_ms


async def test_a_worker_releases_only_the_claim_that_it_does_not_know(peer):
    started, finish = asyncio.Event(), asyncio.Event()

    async def handler(task):
        started.set()
        await finish.wait()

    async with Client.connect(f"127.0.0.1:{peer.port.port}", discover_peers=False) as client:
        for task_type in ("known", "surplus"):
            await client.tasks.enqueue(task_type)
        options = {"concurrency": 2, "claim_wait": 0.01, "heartbeat_interval": 0.02, "grace": 0}
        async with Worker(
            client, name="w", handler=handler, task_types=["known"], **options
        ) as worker:
            await eventually(started.is_set)
            assert (await claim(peer, worker.session)).tasks
            await eventually(lambda: worker.counters.released)
            tasks = [(task.state, task.retry_count) async for task in client.tasks.list()]
            finish.set()
    assert tasks == [(task_pb2.TASK_STATE_CLAIMED, 0), (task_pb2.TASK_STATE_PENDING, 0)]
    assert worker.counters.claimed == 1


@pytest.mark.parametrize("turns", range(5))
async def test_a_wait_ends_however_soon_the_close_follows_the_stop(turns):
    log = Mock(wait_topic=lambda *_, **__: asyncio.Event().wait())
    calls = waits.Waits(Mock(log=log, **{"consensus.default_timeout_ms": 5_000}), Mock())
    waiting = asyncio.create_task(calls._topic_changed("topic", 0, 60))
    await asyncio.sleep(0)
    calls.stop()
    for _ in range(turns):
        await asyncio.sleep(0)
    await calls.close()
    with pytest.raises(DrainingError):
        await waiting


@pytest.mark.parametrize(
    ("request_id", "wait_s", "ends_s"), [("", 1, 2), ("r", 20, 16.95), ("r", 1, None)]
)
@in_virtual_time
async def test_only_a_repeatable_claim_waits_until_a_slow_log_has_ended_its_wait(
    monkeypatch, request_id, wait_s, ends_s
):
    """A wait that was cut short gives the log only half of the call's remaining 30 s."""
    monkeypatch.setattr(waits, "wait_timeout_s", lambda *_: 2)
    async with running_peer() as peer:
        fields = await peer.waiting_request("ClaimTasks")
        call = peer.call("ClaimTasks", **fields, request_id=request_id, wait={"seconds": wait_s})
        await peer.stay(1, writable=True)
        peer.node.answers.clear()
        await peer.stay((ends_s or 20) - 1.1, writable=True)
        assert not call.done()
        if ends_s is None:
            peer.node.answers.set()
        await peer.stay(0.2 if ends_s else 2, writable=True)
        assert not call.result().tasks


@in_virtual_time
async def test_a_stop_cancels_the_wait_of_a_caller_who_has_left_during_its_command():
    async with running_peer() as peer:
        fields, propose = await peer.waiting_request("ClaimTasks"), peer.node._propose

        async def slowly(*arguments):
            await peer.stay(1, writable=True)
            return await propose(*arguments)

        peer.node._propose, before = slowly, peer.node.machine.applied_index
        call = peer.call("ClaimTasks", **fields, request_id="r", wait={"seconds": 20})
        await peer.stay(0.5, writable=True)
        call.cancel()
        await peer.services.close(5)
        assert peer.node.commands[-1].HasField("cancel_claim_wait")
        assert peer.node.machine.applied_index == before + 2
