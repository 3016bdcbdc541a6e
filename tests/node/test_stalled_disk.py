"""A disk that hangs reports no error, so its peer has to notice by itself."""

import asyncio
import threading
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from pathlib import Path

import pytest

from gaia_grpc.config import StorageConfig
from gaia_grpc.errors import StorageFailedError
from gaia_grpc.node.loop.disk_watch import DiskWatch
from gaia_grpc.raft.effects import RoleName
from gaia_grpc.raft.types import SnapshotMeta, WriteBatch
from gaia_grpc.storage.api import SnapshotWriter
from tests.support.local_cluster import LocalCluster, engine_of, enqueue, running, until, writing
from tests.support.patience import PATIENCE_S

IMPATIENT = StorageConfig(disk_stall_ms=300)


class Gate:
    """A disk that can be made to hang."""

    def __init__(self) -> None:
        self._open = threading.Event()
        self._open.set()

    def hang(self) -> None:
        self._open.clear()

    def go_on(self) -> None:
        self._open.set()

    def install(self, cluster: LocalCluster, name: str) -> None:
        storage = cluster.directories[name].log
        write = storage.write

        def gated(batches: Sequence[WriteBatch]) -> None:
            self._open.wait()
            write(batches)

        storage.write = gated  # type: ignore[method-assign]  # only this one's disk hangs


@asynccontextmanager
async def stalling(tmp_path: Path) -> AsyncIterator[tuple[LocalCluster, Gate]]:
    cluster, gate = LocalCluster(tmp_path), Gate()
    cluster.storage = IMPATIENT
    try:
        async with running(cluster):
            yield cluster, gate
            gate.go_on()
    finally:
        gate.go_on()


def test_a_pause_of_the_loop_is_no_stall_of_the_disk() -> None:
    watch = DiskWatch(stall_ticks=3)
    watch.submitted(1)
    for _ in range(3):
        watch.tick()
    assert not watch.stalled
    watch.tick()
    assert watch.stalled
    watch.submitted(2)
    watch.persisted(1)
    assert not watch.stalled


async def test_b15_leader_with_a_hung_disk_is_replaced_and_comes_back(tmp_path: Path) -> None:
    async with stalling(tmp_path) as (cluster, gate), writing(cluster) as writer:
        await writer.more(5)
        old = await cluster.leader()
        gate.install(cluster, old)
        gate.hang()
        await until(
            lambda: any(
                driver.status().role is RoleName.LEADER
                for name, driver in cluster.drivers.items()
                if name != old
            )
        )
        await writer.more(10)
        # The follower's disk hangs too, but it still answers.
        assert cluster.drivers[old].status().role is not RoleName.LEADER
        gate.go_on()
        await until(lambda: not engine_of(cluster.drivers[old]).disk.stalled)
        await writer.more(10)


async def test_leader_with_a_hung_disk_says_that_it_takes_no_writes(tmp_path: Path) -> None:
    """It is alone, so nobody can take over: it keeps leading, and reports the truth."""
    cluster, gate = LocalCluster(tmp_path, ("n1",)), Gate()
    cluster.storage = IMPATIENT
    async with running(cluster):
        await cluster.leader()
        driver = cluster.drivers["n1"]
        gate.install(cluster, "n1")
        gate.hang()
        try:
            proposing = asyncio.create_task(driver.propose(enqueue(0), timeout_s=PATIENCE_S))
            await until(lambda: not driver.status().writable)
            assert driver.status().role is RoleName.LEADER
        finally:
            gate.go_on()
        await proposing
        await until(lambda: driver.status().writable)


async def test_stop_with_a_hung_disk_ends_as_a_failure(tmp_path: Path) -> None:
    """The disk hangs until the stop has ended."""
    async with stalling(tmp_path) as (cluster, gate):
        old = await cluster.leader()
        gate.install(cluster, old)
        gate.hang()
        driver = cluster.drivers.pop(old)
        directory = cluster.directories.pop(old)
        writing = asyncio.create_task(driver.propose(enqueue(0), timeout_s=PATIENCE_S))
        with pytest.raises(StorageFailedError, match="does not answer"):
            async with asyncio.timeout(PATIENCE_S):
                await driver.stop()
        assert driver.disk_hangs
        await asyncio.wait((writing,))
        gate.go_on()
        await until(lambda: not engine_of(driver).writer.running)
        directory.close()
        await cluster.leader()


async def test_committed_by_the_others_and_never_durable_here(tmp_path: Path) -> None:
    """The leader's disk hangs, the followers commit, the leader dies. The others have all that it
    has applied, and it gets that back."""
    async with stalling(tmp_path) as (cluster, gate):
        leader = await cluster.leader()
        await cluster.agree()
        gate.install(cluster, leader)
        gate.hang()
        core = engine_of(cluster.drivers[leader]).core
        before = core.durable_index
        applied = await cluster.drivers[leader].propose(enqueue(0), timeout_s=PATIENCE_S)
        assert core.durable_index == before < applied.index
        follower = next(name for name in cluster.names if name != leader)
        await until(lambda: cluster.drivers[follower].status().applied_index >= applied.index)
        state_hash = cluster.drivers[follower].status(applied.index).state_hash
        assert cluster.drivers[leader].status(applied.index).state_hash == state_hash
        # The write is lost with the process.
        storage = cluster.directories[leader].log
        storage.write = lambda batches: None  # type: ignore[method-assign]  # nothing arrives
        crashing = asyncio.create_task(cluster.crash(leader))
        gate.go_on()
        await crashing
        await cluster.start(leader)
        await cluster.agree()
        assert cluster.drivers[leader].status(applied.index).state_hash == state_hash


async def test_a_slow_snapshot_file_does_not_fail_a_stop(tmp_path: Path) -> None:
    async with running(LocalCluster(tmp_path, ("n1",))) as cluster:
        driver, begun = cluster.drivers[await cluster.leader()], threading.Event()

        def read_large_file() -> str:
            begun.set()
            threading.Event().wait(1.5)
            return "read"

        reading = asyncio.create_task(driver._disk.run(read_large_file))
        await until(begun.is_set)
        await cluster.stop("n1")
    assert await reading == "read"
    assert not driver.disk_hangs


async def test_a_transfer_can_close_its_file_while_the_peer_stops(tmp_path: Path) -> None:
    async with running(LocalCluster(tmp_path, ("n1",))) as cluster:
        driver, closed = cluster.drivers[await cluster.leader()], threading.Event()
        close = driver._transport.close

        async def end_transfers() -> None:
            await close()
            await driver._disk.run(closed.set)

        driver._transport.close = end_transfers
        await asyncio.wait_for(cluster.stop("n1"), PATIENCE_S)
    assert closed.is_set()


async def test_stop_ends_while_a_snapshot_file_hangs(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    begun, gate = threading.Event(), threading.Event()
    async with stalling(tmp_path) as (cluster, _):
        leader = await cluster.leader()
        driver = cluster.drivers.pop(leader)
        directory = cluster.directories.pop(leader)
        create = directory.snapshots.create

        def hang(meta: SnapshotMeta) -> SnapshotWriter:
            begun.set()
            gate.wait()
            return create(meta)

        monkeypatch.setattr(directory.snapshots, "create", hang)
        taking = asyncio.create_task(driver.take_snapshot(timeout_s=PATIENCE_S))
        try:
            await until(begun.is_set)
            with pytest.raises(StorageFailedError, match="does not answer"):
                async with asyncio.timeout(PATIENCE_S):
                    await driver.stop()
        finally:
            gate.set()
        await asyncio.wait((taking,), timeout=PATIENCE_S)
        assert taking.done()
        directory.close()


async def test_b8_snapshot_is_complete_only_once_the_log_is_on_disk_up_to_it(
    tmp_path: Path,
) -> None:
    """The entries are committed by the others and applied here, but not on this disk. If a snapshot
    of them survived a crash, it would cover more than the log."""
    async with stalling(tmp_path) as (cluster, gate):
        leader = await cluster.leader()
        await cluster.agree()
        gate.install(cluster, leader)
        gate.hang()
        driver = cluster.drivers[leader]
        applied = await driver.propose(enqueue(0), timeout_s=PATIENCE_S)
        assert engine_of(driver).core.durable_index < applied.index
        taking = asyncio.create_task(driver.take_snapshot(timeout_s=PATIENCE_S))
        snapshots = cluster.directories[leader].snapshots
        await until(lambda: driver.inbound.running().snapshots.stats.slices > 0)
        stats = engine_of(driver).stats
        ticks = stats.ticks
        await until(lambda: stats.ticks >= ticks + 40)
        assert snapshots.latest() is None
        gate.go_on()
        assert (await taking).index >= applied.index
        info = snapshots.latest()
        assert info is not None
        assert engine_of(driver).core.durable_index >= info.meta.index


async def test_stop_waits_longer_for_a_disk_that_is_known_to_be_slow(tmp_path):
    cluster, gate = LocalCluster(tmp_path, ("n1",)), Gate()
    cluster.storage = IMPATIENT
    async with running(cluster):
        engine = engine_of(cluster.drivers[await cluster.leader()])
        engine.writer.stats.latest_ns.append(300_000_000)
        gate.install(cluster, "n1")
        gate.hang()
        proposal = engine.propose(enqueue(0))
        await until(lambda: proposal.admitted)
        proposal.future.cancel()
        asyncio.get_running_loop().call_later(0.6, gate.go_on)
        await cluster.stop("n1")
        assert not engine.writer.running
