"""Members join and leave under load, on real processes."""

import asyncio

import pytest

from gaia_grpc.cli.main import main
from gaia_grpc.client import Client
from gaia_grpc.testing import Cluster
from gaia_grpc.testing.plugin import MakeCluster
from tests.support.patience import PATIENCE_S


class Load:
    """Enqueues one task after the other. Every call must succeed, and every task must remain."""

    def __init__(self, client: Client) -> None:
        self.client = client
        self.acknowledged: list[str] = []
        self._stopping = False
        self._more = asyncio.Event()
        self._task = asyncio.create_task(self._run())

    async def _run(self) -> None:
        while not self._stopping:
            answer = await self.client.tasks.enqueue(
                f"load-{len(self.acknowledged)}", timeout=PATIENCE_S
            )
            self.acknowledged.append(answer.task.task_id)
            self._more.set()

    async def reach(self, count: int) -> None:
        """Waits until `count` tasks are acknowledged."""
        async with asyncio.timeout(PATIENCE_S):
            while len(self.acknowledged) < count:
                self._more.clear()
                await self._more.wait()

    async def stop(self) -> None:
        self._stopping = True
        await self._task
        stored = {task.task_id async for task in self.client.tasks.list()}
        assert set(self.acknowledged) <= stored
        assert len(self.acknowledged) > 10


async def test_a_machine_is_replaced_under_load(gaia_cluster: MakeCluster) -> None:
    """A peer lost its disk. It is removed and joins again with its name, first as a learner."""
    cluster = await asyncio.to_thread(gaia_cluster, 3)
    async with cluster.client() as client:
        load = Load(client)
        name = cluster.follower()
        old_uuid = cluster.status(name).peer_uuid
        await cluster.aio.kill(name)
        await asyncio.to_thread(cluster.remove, name, PATIENCE_S)
        await asyncio.to_thread(cluster.join, name, PATIENCE_S)
        await load.stop()
        await cluster.aio.assert_equal_logs_and_hashes()
    status = cluster.status(name)
    assert status.peer_uuid != old_uuid
    assert [member.voter for member in status.peers] == [True] * 3


@pytest.mark.long
async def test_a_cluster_grows_to_five_and_survives_two_deaths(gaia_cluster: MakeCluster) -> None:
    cluster = await asyncio.to_thread(gaia_cluster, 3)
    async with cluster.client() as client:
        load = Load(client)
        for name in ("n4", "n5"):
            await asyncio.to_thread(cluster.join, name, PATIENCE_S)
        await cluster.aio.kill(cluster.leader())
        await cluster.aio.kill(cluster.leader())
        await client.tasks.enqueue("with-three-of-five", timeout=PATIENCE_S)
        await cluster.aio.heal()
        await load.stop()
        await cluster.aio.assert_equal_logs_and_hashes()


async def test_a_removed_leader_hands_over_and_disturbs_nobody(gaia_cluster: MakeCluster) -> None:
    cluster = await asyncio.to_thread(gaia_cluster, 5)
    async with cluster.client() as client:
        load = Load(client)
        leader = cluster.leader()
        await asyncio.to_thread(main, ["peers", "remove", leader, "--cluster", _list(cluster)])
        others = [name for name in cluster.node_ids if name != leader]
        await asyncio.to_thread(
            cluster.wait_until,
            lambda: cluster.status(others[0]).leader_id in others,
            "another one leads",
            PATIENCE_S,
        )
        term = cluster.status(others[0]).term
        count = len(load.acknowledged)
        await load.reach(count + 50)
        # Its process still runs, and knows that it has no vote.
        assert cluster.status(others[0]).term == term
        await asyncio.to_thread(cluster.remove_process, leader)
        await load.stop()
        await cluster.aio.assert_equal_logs_and_hashes()


async def test_changes_that_make_no_sense_are_refused(
    gaia_cluster: MakeCluster, capsys: pytest.CaptureFixture[str]
) -> None:
    cluster = await asyncio.to_thread(gaia_cluster, 3)

    async def refused(*arguments: str) -> str:
        capsys.readouterr()
        assert await asyncio.to_thread(main, ["peers", *arguments, "--cluster", _list(cluster)])
        return capsys.readouterr().err

    assert "--yes" in await refused("remove", "n1")
    assert "no peer n9" in await refused("remove", "n9")
    taken = cluster.peer("n2").peer_address
    assert await refused("add", f"n4={taken}")
    assert await refused("add", "n4=127.0.0.1:1")
    leader, dead = await cluster.aio.leader(), await cluster.aio.follower()
    [living] = set(cluster.node_ids) - {leader, dead}
    await cluster.aio.kill(dead)

    def is_noticed():
        return not any(
            each.reachable for each in cluster.status(leader).peers if each.node_id == dead
        )

    await asyncio.to_thread(cluster.wait_until, is_noticed, "the leader misses a peer")
    assert f"does not reach {dead}" in await refused("remove", living, "--yes")


def _list(cluster: Cluster) -> str:
    return ",".join(cluster.addresses)
