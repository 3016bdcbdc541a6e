"""Clients still reach a peer that is cut off from its cluster, and go on at another one."""

import asyncio
import time

import grpc
import pytest
from gaia.alert.v1 import alert_pb2, alert_pb2_grpc
from gaia.task.v1 import task_pb2, task_pb2_grpc

from gaia_grpc.client import Client
from gaia_grpc.testing import InjuredCluster
from tests.e2e.support import report
from tests.support.local_cluster import until
from tests.support.nats_cell import InjuredCell
from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import PATIENT
from tests.support.served_peer import failure_of


@pytest.mark.parametrize("engine", ["raft", "jetstream"])
async def test_a_cut_off_peer_hides_no_alert_and_no_task(engine):
    is_raft = engine == "raft"
    async with (InjuredCluster if is_raft else InjuredCell)(settings=PATIENT) as cluster:
        node = await cluster.aio.leader()
        address = cluster.address(node)
        others = [each for each in cluster.addresses if each != address]
        async with (
            Client.connect([address, *others], timeout=PATIENCE_S) as client,
            # Silence alone would move it only after three minutes.
            client.alerts.listen(
                classroom_id="5b", address=address, progress_interval=60
            ) as alerts,
            grpc.aio.insecure_channel(address) as channel,
        ):
            session_id = (await client.sessions.register("worker")).session.session_id
            claim = asyncio.create_task(client.tasks.claim(session_id, wait=60))
            while not (await client.tasks.stats()).waiting_claims:
                assert not claim.done()
            request = alert_pb2.SubscribeAlertsRequest(from_now=True)
            stream = alert_pb2_grpc.AlertServiceStub(channel).SubscribeAlerts(request)
            cursor = (await stream.read()).through_sequence

            cluster.network.isolate(node, cluster.node_ids if is_raft else cluster.nats.servers)
            began_s = time.monotonic()
            ended = await asyncio.wait_for(failure_of(stream), PATIENCE_S)
            report(f"the stream ended {time.monotonic() - began_s:.1f} s after the cut")
            assert (ended.code, ended.reason) == (grpc.StatusCode.UNAVAILABLE, "NO_QUORUM")
            assert ended.metadata["through_sequence"] == str(cursor)

            write = task_pb2_grpc.TaskServiceStub(channel).EnqueueTask(
                task_pb2.EnqueueTaskRequest(task_type="lost"),
                metadata=[("gaia-require-leader", "true")],
            )
            assert "continue at another one" in (await failure_of(write)).message

            async with Client.connect(others, timeout=PATIENCE_S) as app:
                await app.tasks.enqueue("grade")
                buffer = app.metrics.buffer(student_id="ana", app_name="math", classroom_id="5b")
                buffer.record("help")
                await buffer.flush()
            assert (await alerts.next(PATIENCE_S)).alert.student_id == "ana"
            assert [task.task_type for task in (await claim).tasks] == ["grade"]
        cluster.network.heal()


async def test_an_idle_follower_that_cannot_connect_to_its_leader_is_not_healthy():
    async with InjuredCluster(settings=PATIENT) as cluster:

        def is_reported(node):
            status = cluster.status(node)
            failing = [each.node_id for each in status.peers if each.connection_failing]
            return failing == [leader] and not status.writable

        leader, follower = await cluster.aio.leader(), await cluster.aio.follower()
        cluster.network.refuse(leader)
        cluster.network._portal.run(cluster.network._links[follower, leader].reset())
        await until(lambda: is_reported(follower))
        await cluster.aio.heal()
        await until(
            lambda: not any(each.connection_failing for each in cluster.status(follower).peers)
        )
