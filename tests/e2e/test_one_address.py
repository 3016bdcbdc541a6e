"""The SDK and the commands with only the address of a load balancer."""

import asyncio
import json
from contextlib import contextmanager
from itertools import cycle

import grpc
import pytest
from gaia.access.v1 import access_pb2
from gaia.cluster.v1 import cluster_pb2

from gaia_grpc.cli.main import main
from gaia_grpc.client import Client
from gaia_grpc.errors import ConfigError, FailedPreconditionError, UnavailableError
from gaia_grpc.http2.choice import TRANSPORTS
from gaia_grpc.testing import Cluster, InjuredCluster, free_ports
from gaia_grpc.testing.network import Network
from tests.support.balancer import balancer
from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import PATIENT
from tests.support.proxies import HAPROXY_MODES, running_proxy

NODES = ("n1", "n2", "n3")
LIMIT_S = 45
"""Shorter than the waits and the keepalive, which would end each stall in the end."""


@pytest.fixture(scope="module")
def cluster(transport):
    with InjuredCluster(3, settings=PATIENT) as cluster:
        yield cluster


@contextmanager
def injured(cluster, fault, node_id):
    if fault == "freeze":
        cluster.pause(node_id)
    else:
        cluster.network.isolate(node_id, NODES)
    try:
        yield
    finally:
        cluster.heal(PATIENCE_S)


@pytest.mark.parametrize(("fault", "kind"), list(zip(("freeze", "cut"), TRANSPORTS, strict=True)))
async def test_calls_waits_and_streams_leave_the_peer_behind_their_connection(cluster, fault, kind):
    """Like a Kubernetes Service, this balancer only chooses the peer of each new connection."""
    victim, other = await cluster.aio.follower(), cluster.address(await cluster.aio.leader())
    with Network() as network:
        address = network.link("app", "balancer", cluster.address(victim))
        writer, worker, board = [
            await Client.connect(address, transport=kind, discover_peers=False, timeout=LIMIT_S)
            for _ in range(3)
        ]
        async with writer, worker, board, board.alerts.listen(progress_interval=1) as alerts:
            session_id = (await worker.sessions.register(fault)).session.session_id
            claim = asyncio.create_task(worker.tasks.claim(session_id, task_types=[fault], wait=60))
            while not (await writer.tasks.stats()).waiting_claims:
                await writer.tasks.enqueue("earlier")
            network.redirect("app", "balancer", other)
            with injured(cluster, fault, victim):
                async with asyncio.timeout(LIMIT_S):
                    await writer.tasks.enqueue(fault)
                    assert (await claim).tasks[0].task_type == fault
                    async with writer.metrics.buffer(student_id=fault, app_name="math") as buffer:
                        buffer.record("help")
                    while (await alerts.next()).alert.student_id != fault:
                        pass
            assert writer.addresses == worker.addresses == board.addresses == (address,)


async def test_a_waiting_claim_leaves_a_frozen_peer_that_a_proxy_has_taken_out(cluster):
    """This proxy chooses a peer for each call, and ends none when that peer fails."""
    victim = await cluster.aio.follower()
    healthy = cycle([each for each in cluster.addresses if each != cluster.address(victim)])
    chosen = {"StreamCalls": cluster.address(victim)}
    with balancer(
        cluster.addresses, lambda method: chosen.pop(method, None) or next(healthy)
    ) as at:
        async with Client.connect(at, discover_peers=False, timeout=LIMIT_S) as client:
            session_id = (await client.sessions.register("proxied")).session.session_id
            claim = asyncio.create_task(client.tasks.claim(session_id, task_types=["x"], wait=60))
            while not (await client.tasks.stats()).waiting_claims:  # noqa: ASYNC110  # no event
                await asyncio.sleep(0.05)
            with injured(cluster, "freeze", victim):
                await client.tasks.enqueue("x")
                assert (await asyncio.wait_for(claim, LIMIT_S)).tasks


async def test_watches_leave_a_frozen_peer_behind_a_proxy_without_health_checks(cluster):
    """With round robin, other calls can make it the frozen peer's turn at each retry."""
    victim, healthy = await cluster.aio.follower(), cluster.address(await cluster.aio.leader())
    watches, tried = {}, set()

    def choose(method):
        if method not in watches or (attempt := (method, watches[method].reconnects)) in tried:
            return healthy
        tried.add(attempt)
        return cluster.address(victim)

    with balancer(cluster.addresses, choose) as at:
        first, second = [
            Client.connect(at, transport=kind, discover_peers=False) for kind in TRANSPORTS
        ]
        async with first, second, asyncio.timeout(LIMIT_S):
            alerts = watches["SubscribeAlerts"] = first.alerts.listen(progress_interval=0.2)
            sessions = watches["WatchSessions"] = second.sessions.watch(provider="new")
            async with alerts, sessions:
                with injured(cluster, "freeze", victim):
                    await first.sessions.register("watched", provider="new")
                    async with first.metrics.buffer(student_id="ben", app_name="math") as buffer:
                        buffer.record("help")
                    assert (await sessions.next()).sessions[0].name == "watched"
                    while (await alerts.next()).alert.student_id != "ben":
                        pass


@pytest.mark.parametrize(("value", "is_direct"), [("false", False), ("", True)])
async def test_the_variable_keeps_all_calls_on_the_proxy(cluster, value, is_direct, monkeypatch):
    monkeypatch.setenv("GAIA_DISCOVER_PEERS", value)
    methods, follower = [], cluster.address(await cluster.aio.follower())
    with balancer(cluster.addresses, lambda method: methods.append(method) or follower) as address:
        async with Client.connect(address) as client:
            for _ in range(10):
                await client.cluster.settings()
            assert (len(client.addresses) > 1) == is_direct
    assert is_direct or methods.count("GetSettings") == 10


def test_a_wrong_value_of_the_variable_is_named(monkeypatch):
    monkeypatch.setenv("GAIA_DISCOVER_PEERS", "never")
    with pytest.raises(ConfigError, match="GAIA_DISCOVER_PEERS must be true or false"):
        Client.connect("127.0.0.1:1")


async def test_a_peer_that_the_balancer_lacks_is_named_at_once(cluster):
    with balancer(cluster.addresses, lambda _: cluster.address("n1")) as address:
        async with Client.connect(address, discover_peers=False) as client:
            assert (await client.cluster.status(address=f"{address}/n1")).node_id == "n1"
            with pytest.raises(UnavailableError, match="use the client address of n2 itself"):
                await client.cluster.status(address=f"{address}/n2", timeout=PATIENCE_S)


async def gaia(capsys, *words):
    code = await asyncio.to_thread(main, [*map(str, words), "--json"])
    printed = capsys.readouterr()
    assert code == 0, printed
    return json.loads(printed.out)


async def test_the_commands_reach_each_peer_if_all_advertise_the_balancer(
    tmp_path, capsys, monkeypatch
):
    folder, [port] = tmp_path / "proxy", free_ports(1)
    async with (
        Cluster(3, secure=True, environment={"GAIA_ADVERTISE": f"127.0.0.1:{port}"}) as cluster,
        running_proxy(HAPROXY_MODES[1], cluster.addresses, folder, cluster.credentials, port) as at,
    ):
        monkeypatch.setenv("GAIA_CREDENTIALS", str(folder / "client.json"))
        peers = (await gaia(capsys, "status", "--wait", PATIENCE_S))["peers"]
        assert {each["address"]: each["nodeId"] for each in peers} == {
            f"{at}/{n}": n for n in NODES
        }
        listed = await gaia(capsys, "peers", "list")
        assert listed["nodeId"] == listed["leaderId"]
        await asyncio.to_thread(main, ["doctor"])
        assert "all 3 answer, and the leader reaches them" in capsys.readouterr().out

        await gaia(capsys, "backup", tmp_path / "backup")
        for node_id in NODES:
            told = (cluster.peer(node_id).data_dir / "last-backup").read_text()
            assert told.split()[0] == listed["clusterId"]

        monkeypatch.setattr("gaia_grpc.cli.audit.PAGE_SIZE", 4)
        events = (await gaia(capsys, "audit"))["events"]
        reports = [
            e["nodeId"] for e in events if "ReportBackup" in e["method"] and e["code"] == "OK"
        ]
        assert sorted(reports) == list(NODES)

        async with Client.connect(at) as client:
            request = access_pb2.ListAuditEventsRequest(page_size=1)

            def list_events(node_id):
                target = f"{at}/{node_id}"
                return client.cluster.call_peer(target, lambda p: p.access.ListAuditEvents, request)

            request.page_token = (await list_events("n1")).next_page_token
            async with Client.connect(
                cluster.address("n2"), credentials=cluster.credentials
            ) as own:
                with pytest.raises(FailedPreconditionError, match="is for the peer 'n1'"):
                    await own.cluster.call_peer(
                        cluster.address("n2"), lambda peer: peer.access.ListAuditEvents, request
                    )


def test_any_client_can_name_its_peer(cluster):
    with grpc.insecure_channel(cluster.address("n1")) as channel:
        get = channel.unary_unary("/gaia.cluster.v1.ClusterService/GetStatus")
        status = cluster_pb2.GetStatusResponse.FromString(get(b"", metadata=[("gaia-peer", "n1")]))
        assert status.node_id == "n1"
        with pytest.raises(grpc.RpcError) as refused:
            get(b"", metadata=[("gaia-peer", "n2")])
    assert dict(refused.value.trailing_metadata())["gaia-reason"] == "WRONG_PEER"


async def test_a_call_keeps_its_connection_however_often_that_is_replaced(cluster):
    """On a slow line, heartbeats get new connections while a large claim is on its way."""
    async with Client.connect(cluster.address("n1"), discover_peers=False) as client:
        session_id = (await client.sessions.register("patient")).session.session_id
        claim = asyncio.create_task(client.tasks.claim(session_id, task_types=["late"], wait=60))
        while not (await client.tasks.stats()).waiting_claims:  # noqa: ASYNC110  # no event
            await asyncio.sleep(0.05)
        supervisor, replaced = client.connection._supervisor, []
        for _ in range(3):
            await client.tasks.stats()
            replaced.append(supervisor.peers.preferred)
            supervisor.peers.renew(replaced[-1])
        for link in [*supervisor._links] * 2:
            link._close_if_idle()
        await asyncio.wait(supervisor._ending)
        closed = [each.channel.get_state().name == "SHUTDOWN" for each in replaced]
        assert closed == [False, True, True]
        await client.tasks.enqueue("late")
        assert (await claim).tasks
