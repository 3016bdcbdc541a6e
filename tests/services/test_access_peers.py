"""Three secure peers with their disks: a revoked token works at none, and no disk has a token."""

from collections.abc import AsyncIterator
from contextlib import AsyncExitStack
from pathlib import Path

import grpc
import pytest
from gaia.access.v1 import access_pb2, access_pb2_grpc
from gaia.command.v1 import command_pb2
from gaia.task.v1 import task_pb2, task_pb2_grpc
from structlog.testing import capture_logs

from gaia_grpc.services.client_port import ClientPort, ClientSecurity
from tests.support.local_cluster import LocalCluster, running
from tests.support.secure_peer import as_, digest
from tests.support.served_peer import TIMEOUT_S, failure_of, peer_config

TOKEN = "gaia_a-token-that-must-not-be-found-on-a-disk"


class Peers:
    """The stubs of each peer."""

    def __init__(self, cluster: LocalCluster, channels: list[grpc.aio.Channel]) -> None:
        self.cluster = cluster
        self.access = [access_pb2_grpc.AccessServiceStub(channel) for channel in channels]
        self.tasks = [task_pb2_grpc.TaskServiceStub(channel) for channel in channels]


@pytest.fixture
async def peers(tmp_path: Path) -> AsyncIterator[Peers]:
    """Three peers with the operator `pat`, and the worker `w1` with TOKEN."""
    cluster = LocalCluster(tmp_path)
    async with running(cluster), AsyncExitStack() as stack:
        leader = cluster.drivers[await cluster.leader()]
        channels = []
        for name in cluster.names:
            port = ClientPort(cluster.drivers[name], peer_config(), None, ClientSecurity())
            await port.start()
            stack.push_async_callback(port.stop)
            channel = grpc.aio.insecure_channel(f"127.0.0.1:{port.port}")
            stack.push_async_callback(channel.close)
            channels.append(channel)
        body = command_pb2.AppointOperator(principal_id="pat", token_sha256=digest("pat"))
        command = command_pb2.Command(appoint_operator=body).SerializeToString()
        await leader.propose(command, timeout_s=TIMEOUT_S)
        served = Peers(cluster, channels)
        put = access_pb2.PutPrincipalRequest(principal_id="w1", role=access_pb2.ROLE_WORKER)
        await served.access[0].PutPrincipal(put, **as_("pat"))
        issue = access_pb2.IssueCredentialRequest(principal_id="w1", token_sha256=digest(TOKEN))
        await served.access[1].IssueCredential(issue, **as_("pat"))
        yield served


async def test_28_a_revoked_token_works_at_no_peer(peers: Peers) -> None:
    enqueue = task_pb2.EnqueueTaskRequest(task_type="grade")
    known = [(await tasks.EnqueueTask(enqueue, **as_(TOKEN))).task for tasks in peers.tasks]
    own = await peers.access[2].GetPrincipal(access_pb2.GetPrincipalRequest(), **as_(TOKEN))
    revoke = access_pb2.RevokeCredentialRequest(
        principal_id="w1", credential_id=own.principal.credentials[0].credential_id
    )
    await peers.access[0].RevokeCredential(revoke, **as_("pat"))
    read = task_pb2.GetTaskRequest(task_id=known[0].task_id)
    for tasks in peers.tasks:
        for call in (tasks.EnqueueTask(enqueue, **as_(TOKEN)), tasks.GetTask(read, **as_(TOKEN))):
            assert (await failure_of(call)).code is grpc.StatusCode.UNAUTHENTICATED
    stats = await peers.tasks[0].GetQueueStats(task_pb2.GetQueueStatsRequest(), **as_("pat"))
    assert stats.enqueued_total == len(known)


async def test_18_no_disk_and_no_log_has_a_token(peers: Peers) -> None:
    with capture_logs() as lines:
        enqueue = task_pb2.EnqueueTaskRequest(task_type="grade", payload=b"essay 7")
        for tasks in peers.tasks:
            await tasks.EnqueueTask(enqueue, **as_(TOKEN))
            await failure_of(tasks.EnqueueTask(enqueue, **as_(f"{TOKEN}-old")))
    for driver in peers.cluster.drivers.values():
        await driver.take_snapshot(timeout_s=TIMEOUT_S)
    files = [path.read_bytes() for path in peers.cluster.root.rglob("*") if path.is_file()]
    assert any(b"essay 7" in content for content in files)
    assert any(digest(TOKEN) in content for content in files)
    assert not any(TOKEN.encode() in content for content in files)
    assert lines
    assert TOKEN not in str(lines)
