"""Three secure peers as processes: they survive what open ones survive."""

import asyncio
import shutil
import subprocess
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

import pytest

from gaia_grpc.client import Client
from gaia_grpc.errors import OutcomeUnknownError, UnavailableError
from gaia_grpc.testing import Cluster, peer_environment
from tests.support.forked_commands import gaia_program
from tests.support.patience import PATIENCE_S

pytestmark = pytest.mark.e2e


async def gaia(*arguments: str) -> str:
    """Runs `gaia access`, again and again while no leader can answer; returns its output."""
    while True:
        done = await asyncio.to_thread(
            subprocess.run,
            [gaia_program(), "access", *arguments],
            env=peer_environment(),
            capture_output=True,
            text=True,
            timeout=PATIENCE_S,
            check=False,
        )
        if done.returncode == 0:
            return str(done.stdout)
        assert "UNAVAILABLE" in done.stderr, done.stderr


async def test_a_secure_cluster_loses_a_leader_and_gains_a_machine() -> None:
    async with Cluster(3, secure=True) as cluster, cluster.client() as client:
        first = await client.tasks.enqueue("grade", idempotency_key="k-1")
        leader = await cluster.aio.leader()
        await cluster.aio.kill(leader)
        again = await client.tasks.enqueue("grade", idempotency_key="k-1")
        assert (again.existing, again.task.task_id) == (True, first.task.task_id)
        await cluster.aio.restart(leader)
        cluster.join("n4")
        await cluster.aio.assert_equal_logs_and_hashes()
        assert len((await client.cluster.status()).peers) == 4


class Writer:
    """Adds tasks without a pause. A write that fails is repeated with its key."""

    def __init__(self, addresses: Sequence[str]) -> None:
        self.task_ids: list[str] = []
        """What was acknowledged."""
        self.credentials: asyncio.Future[Path] = asyncio.get_running_loop().create_future()
        """With this file it goes on, once the peers of the open cluster are too few."""
        self._addresses = addresses
        self._stopping = False
        self._task = asyncio.create_task(self._run())

    async def _run(self) -> None:
        with suppress(UnavailableError, OutcomeUnknownError):
            async with Client.connect(self._addresses, timeout=2) as client:
                await self._write(client)
        async with Client.connect(credentials=await self.credentials) as client:
            await self._write(client)

    async def _write(self, client: Client) -> None:
        while not self._stopping:
            key = f"k-{len(self.task_ids)}"
            self.task_ids.append(
                (await client.tasks.enqueue("grade", idempotency_key=key)).task.task_id
            )

    async def go_on(self) -> None:
        """Returns after some more writes."""
        wanted = len(self.task_ids) + 5
        while len(self.task_ids) < wanted:
            assert not self._task.done(), self._task.result()
            await asyncio.sleep(0.01)

    async def stop(self) -> None:
        self._stopping = True
        await self._task


async def test_38_an_open_cluster_becomes_secure_one_peer_after_the_other(tmp_path: Path) -> None:
    """Writes go on before and after each restart, and none that was acknowledged is lost."""
    folder, file = tmp_path / "tls", tmp_path / "operator.json"
    await gaia("ca", str(folder))
    async with Cluster(3) as cluster:
        writer = Writer(cluster.addresses)
        for node_id in cluster.node_ids:
            await writer.go_on()
            assert await cluster.aio.terminate(node_id) == 0
            shutil.copytree(folder, cluster.peer(node_id).data_dir / "tls")
            cluster.respawn(node_id)
            while cluster.log(node_id).count(" READY ") < 2:  # noqa: ASYNC110  # its process writes
                await asyncio.sleep(0.02)
            if node_id == "n2":  # two secure peers are a majority
                peer = cluster.peer(node_id)
                options = ("--data-dir", str(peer.data_dir), "--peer", peer.peer_address)
                file.write_text(await gaia("recover", *options))
                writer.credentials.set_result(file)
        await writer.go_on()
        await writer.stop()
        async with Client.connect(credentials=file) as client:
            stored = [task.task_id async for task in client.tasks.list()]
            statuses = await client.cluster.statuses()
        assert sorted(stored) == sorted(writer.task_ids)
        assert len(statuses) == 3
