"""What the hooks of a fork do in the parent. tests/compat/hosts/test_processes.py really forks."""

import asyncio
from contextlib import contextmanager
from unittest.mock import patch

import pytest
from gaia.lock.v1 import lock_pb2

from gaia_grpc.client.channels import CHECK_TIMEOUT_S
from gaia_grpc.client.process import _forks
from tests.client.fake_peer import never
from tests.client.test_locks import Lock
from tests.support.patience import PATIENCE_S


async def round_trips(client):
    """What the client was about to send reaches the peer first. The stubs start no discovery."""
    stub = client.connection._supervisor.peers.preferred.locks
    for _ in range(3):
        await stub.GetLock(lock_pb2.GetLockRequest(name="door"))


@contextmanager
def fork():
    _forks._before_fork()
    try:
        yield
    finally:
        _forks._after_fork()


@pytest.fixture
async def discovering(peers, connect, monkeypatch):
    """A client of the first peer, and the handler of its open request for the members."""
    monkeypatch.delenv("GRPC_ENABLE_FORK_SUPPORT", raising=False)
    Lock(peers)
    handlers = asyncio.Queue()

    async def hold(request, context):
        del peers[0].answers["GetStatus"]
        handlers.put_nowait(asyncio.current_task())
        await never(request, context)

    peers[0].answers["GetStatus"] = hold
    client = await connect(peers[0], transport="grpcio", connect_timeout=0)
    await client.locks.get("door")
    return client, await asyncio.wait_for(handlers.get(), PATIENCE_S)


async def test_the_request_for_the_members_ends_before_a_fork_and_is_repeated_after_it(
    peers, discovering
):
    client, handler = discovering
    known = client.connection._supervisor.peers
    ((_, discovery),) = known._requests.values()
    with fork():
        await asyncio.wait([handler], timeout=PATIENCE_S)
        await round_trips(client)
        assert len(peers[0].of("GetStatus")) == 1
    await asyncio.wait_for(discovery, PATIENCE_S)
    assert peers[1].address in known.addresses


async def test_it_is_not_repeated_during_the_next_fork_of_a_pool(peers, discovering):
    client, _ = discovering
    ((_, discovery),) = client.connection._supervisor.peers._requests.values()
    for _ in range(2):
        with fork():
            await round_trips(client)
            assert len(peers[0].of("GetStatus")) == 1
    await asyncio.wait_for(discovery, PATIENCE_S)
    assert len(peers[0].of("GetStatus")) == 2


async def test_forks_do_not_delay_it_for_longer_than_its_timeout(peers, discovering):
    client, _ = discovering
    ((_, discovery),) = client.connection._supervisor.peers._requests.values()
    has_arrived, may_respond = asyncio.Event(), asyncio.Event()

    async def hold(request, context):
        has_arrived.set()
        await may_respond.wait()
        return peers[0].status

    peers[0].answers["GetStatus"] = hold
    loop = asyncio.get_running_loop()
    time = loop.time
    with patch.object(loop, "time", lambda: time() + CHECK_TIMEOUT_S):
        with fork():
            await round_trips(client)
        await asyncio.wait_for(has_arrived.wait(), PATIENCE_S)
        with fork():
            may_respond.set()
            await asyncio.wait_for(discovery, PATIENCE_S)
    assert len(peers[0].of("GetStatus")) == 2


@pytest.mark.parametrize("has_noticed_the_fork", [False, True])
async def test_it_is_not_repeated_if_its_task_is_cancelled_during_the_fork(
    peers, discovering, has_noticed_the_fork
):
    client, _ = discovering
    with fork():
        if has_noticed_the_fork:
            await round_trips(client)
        client.connection._supervisor.peers.cancel_requests()
        await round_trips(client)
    await round_trips(client)
    assert len(peers[0].of("GetStatus")) == 1


async def test_it_goes_on_while_a_call_is_open(peers, discovering):
    client, handler = discovering
    has_arrived = asyncio.Event()

    async def hold(request, context):
        has_arrived.set()
        await never(request, context)

    peers[0].answers["GetTask"] = hold
    call = asyncio.create_task(client.tasks.get("t1"))
    await asyncio.wait_for(has_arrived.wait(), PATIENCE_S)
    with fork():
        await round_trips(client)
    assert not handler.done()
    call.cancel()
    await asyncio.wait([call])
