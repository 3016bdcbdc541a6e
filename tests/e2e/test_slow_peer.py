"""A peer that stores the log in time, but applies it late, says that it is behind."""

import asyncio
from contextlib import contextmanager, suppress

import grpc
import pytest
from gaia.alert.v1 import alert_pb2, alert_pb2_grpc
from grpc_health.v1 import health_pb2, health_pb2_grpc

from gaia_grpc.cli.main import main
from gaia_grpc.client import Client
from gaia_grpc.errors import GaiaError
from gaia_grpc.node.loop.apply_lag import BEHIND_S
from gaia_grpc.testing import Cluster
from tests.support.patience import PATIENCE_S

NODES = ("n1", "n2", "n3")


@pytest.fixture(scope="module")
def flags(tmp_path_factory):
    return tmp_path_factory.mktemp("flags")


@pytest.fixture(scope="module")
def cluster(flags, transport):
    variables = {each: {"SLOW_PEER_FLAG": str(flags / each)} for each in NODES}
    with Cluster(3, program=("-m", "tests.support.slow_peer"), environment_of=variables) as cluster:
        yield cluster


@contextmanager
def slow(cluster, flags, *node_ids):
    for each in node_ids:
        (flags / each).touch()
    try:
        yield
    finally:
        for each in node_ids:
            (flags / each).unlink()
        cluster.wait_ready(PATIENCE_S)


def is_serving(address):
    with grpc.insecure_channel(address) as channel:
        check = health_pb2_grpc.HealthStub(channel).Check
        status = check(health_pb2.HealthCheckRequest(), timeout=PATIENCE_S).status
    return status == health_pb2.HealthCheckResponse.SERVING


async def ask_for_help(cluster, student):
    async with Client.connect(cluster.addresses, timeout=PATIENCE_S) as client:
        await client.tasks.enqueue("essay")  # so that the request for help goes to the leader
        async with client.metrics.buffer(student_id=student, app_name="math") as buffer:
            buffer.record("help")


async def test_the_board_at_a_slow_follower_moves_and_the_doctor_names_it(cluster, flags, capsys):
    follower = await cluster.aio.follower()
    address = cluster.address(follower)
    addresses = sorted(cluster.addresses, key=address.__ne__)
    async with (
        Client.connect(addresses, connect_timeout=0) as client,
        client.alerts.listen(progress_interval=60) as board,
    ):
        assert board.address == address
        with slow(cluster, flags, follower):
            await ask_for_help(cluster, "ana")
            assert (await board.next(50)).alert.student_id == "ana"
            assert not is_serving(address)
            assert await asyncio.to_thread(main, ["doctor", "--cluster", address]) == 1
            assert f"{follower} stays at entry" in capsys.readouterr().out
    assert is_serving(address)
    assert "applies_too_slowly" in cluster.log(follower)


async def test_no_stream_ends_while_all_peers_are_equally_slow(cluster, flags):
    follower = await cluster.aio.follower()
    slow_before = cluster.log(follower).count("applies_too_slowly")
    async with grpc.aio.insecure_channel(cluster.address(follower)) as channel:
        request = alert_pb2.SubscribeAlertsRequest(progress_interval_ms=60_000)
        stream = alert_pb2_grpc.AlertServiceStub(channel).SubscribeAlerts(request)
        await stream.read()
        with slow(cluster, flags, *NODES):
            asking = asyncio.create_task(ask_for_help(cluster, "ben"))
            await asyncio.sleep(2 * BEHIND_S)
            status = await asyncio.to_thread(cluster.status, follower)
            assert status.applied_index < status.commit_index
            assert not asking.done()
        with suppress(GaiaError):
            await asking
        assert cluster.log(follower).count("applies_too_slowly") == slow_before
        # Only an election on a busy machine may end it.
        if cluster.status(follower).term == status.term:
            while (await stream.read()).event.alert.student_id != "ben":
                pass


async def test_a_peer_is_not_healthy_while_it_replays_its_log(cluster, flags):
    follower = await cluster.aio.follower()
    await cluster.aio.kill(follower)
    with slow(cluster, flags, follower):
        cluster.respawn(follower)

        def knows_leader():
            status = cluster.statuses().get(follower)
            return status is not None and status.leader_id

        await asyncio.to_thread(cluster.wait_until, knows_leader, "a leader", PATIENCE_S)
        assert not is_serving(cluster.address(follower))
