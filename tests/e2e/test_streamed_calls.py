"""Streams of calls to real peers that stop, pause and die."""

import asyncio
import dataclasses
import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

import pytest
from gaia.access.v1 import access_pb2

from gaia_grpc.client import Client
from gaia_grpc.client._failover import _unary
from gaia_grpc.common import credentials
from gaia_grpc.errors import UnavailableError
from gaia_grpc.testing import Cluster
from gaia_grpc.testing.plugin import MakeCluster
from tests.support.patience import PATIENCE_S
from tests.support.secure_peer import digest
from tests.support.served_peer import eventually
from tests.support.streamed_calls import open_stream, stream_of

pytestmark = pytest.mark.e2e

CALLERS = 16
NEVER_S = 2 * PATIENCE_S
"""As the time of an attempt: a call ends in time only if it notices what became of its peer."""


@asynccontextmanager
async def streaming_to(cluster: Cluster) -> AsyncIterator[tuple[Client, str]]:
    """Returns a client, and the leader as far as it knows, to which its stream is open."""
    async with cluster.client(timeout=2 * NEVER_S, attempt_timeout=NEVER_S) as client:
        await client.tasks.enqueue("first")
        await open_stream(client.connection)
        address = client.connection.peers.preferred.address
        yield client, next(each for each in cluster.node_ids if cluster.address(each) == address)


@pytest.mark.parametrize("fault", ["terminate", "pause", "kill"])
async def test_calls_go_on_and_are_applied_once_when_their_leader_fails(
    cluster3: Cluster, fault: str
) -> None:
    indexes: dict[str, int] = {}
    stopping = False

    async def call(client: Client) -> None:
        while not stopping:
            answer = await client.tasks.enqueue(fault)
            assert answer.task.task_id not in indexes
            indexes[answer.task.task_id] = answer.applied_index

    async with streaming_to(cluster3) as (client, leader):
        async with asyncio.timeout(PATIENCE_S), asyncio.TaskGroup() as group:
            for _ in range(CALLERS):
                group.create_task(call(client))
            await eventually(lambda: len(indexes) > 3 * CALLERS)
            exit_code = await asyncio.to_thread(getattr(cluster3, fault), leader)
            enough = len(indexes) + 3 * CALLERS
            await eventually(lambda: len(indexes) > enough)
            stopping = True
        assert not exit_code
        assert len(set(indexes.values())) < len(indexes), "calls have shared entries"
        assert {task.task_id async for task in client.tasks.list(task_type=fault)} == set(indexes)
    await cluster3.aio.heal()


@pytest.mark.parametrize("fault", ["pause", "kill"])
async def test_devices_are_spread_and_lose_nothing_with_their_own_peer(
    cluster3: Cluster, fault: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_unary, "MAX_PATIENCE_S", 0.3)
    async with streaming_to(cluster3) as (client, leader):
        follower = next(each for each in cluster3.node_ids if each != leader)
        connection, address = client.connection, cluster3.address(follower)
        loop = asyncio.get_running_loop()
        for place, each in enumerate(connection.addresses):
            await eventually(
                lambda place=place, each=each: (
                    connection.peers.spread((place + 0.5) / 3, loop.time()).address == each
                )
            )
        connection._supervisor.share = (connection.addresses.index(address) + 0.5) / 3
        await open_stream(connection, connection.peers.get(address))
        stream = stream_of(connection, connection.peers.get(address))
        now_ms = 1_000_000
        buffer = client.metrics.buffer(
            student_id=fault, app_name="math", flush_interval=NEVER_S, clock=lambda: now_ms
        )
        for number in range(1, 4):
            if number == 2:
                assert stream._last_id, "the first batch went to the device's own peer"
                getattr(cluster3, fault)(follower)
            buffer.record("keypress", 1)
            now_ms += round(NEVER_S * 1000)
            buffer.tick()
            await eventually(lambda number=number: buffer.counters.acknowledged == number)
        assert (await client.metrics.aggregate(fault, "math")).aggregate.accepted_total == 3
    await cluster3.aio.heal()


@pytest.mark.parametrize("fault", ["terminate", "kill"])
async def test_a_cluster_that_is_down_is_unavailable_and_leaves_no_doubt(
    cluster1: Cluster, fault: str
) -> None:
    async with streaming_to(cluster1) as (client, node_id):
        channel = client.connection.peers.preferred.channel
        ready = channel.get_state()
        # The loop stands still meanwhile, so only gRPC knows of the end.
        getattr(cluster1, fault)(node_id)
        deadline_s = time.monotonic() + PATIENCE_S
        while channel.get_state() is ready:
            assert time.monotonic() < deadline_s
        client.connection.draw = lambda: 1e6  # no time for further attempts
        with pytest.raises(UnavailableError):
            await client.tasks.enqueue("grade")
    await cluster1.aio.heal()


async def test_a_secure_stream_follows_a_replaced_token_file(
    gaia_cluster: MakeCluster, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(credentials, "LOOK_INTERVAL_S", 0.0)
    cluster = await asyncio.to_thread(gaia_cluster, 1, secure=True)
    file, given = tmp_path / "worker.json", credentials.read_credentials(Path(cluster.credentials))
    async with cluster.client() as operator:
        put = access_pb2.PutPrincipalRequest(principal_id="w", role=access_pb2.ROLE_WORKER)
        await operator.call(lambda peer: peer.access.PutPrincipal, put)

        async def write_token() -> access_pb2.RevokeCredentialRequest:
            token = credentials.make_token()
            issue = access_pb2.IssueCredentialRequest(principal_id="w", token_sha256=digest(token))
            issued = await operator.call(lambda peer: peer.access.IssueCredential, issue)
            credentials.write_credentials(file, dataclasses.replace(given, token=token))
            return access_pb2.RevokeCredentialRequest(
                principal_id="w", credential_id=issued.credential.credential_id
            )

        revoke_old = await write_token()
        async with Client.connect(cluster.addresses, credentials=file) as client:
            await open_stream(client.connection)
            first = await client.tasks.enqueue("grade", request_id="once")
            await write_token()
            await operator.call(lambda peer: peer.access.RevokeCredential, revoke_old)
            await client.tasks.enqueue("grade")
            await open_stream(client.connection)
            assert (await client.tasks.enqueue("grade", request_id="once")).task == first.task
