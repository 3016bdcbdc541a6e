"""A cluster in one event loop: real drivers and data directories, a simulated network.

For tests that need access to the inside, as for a cut link or a failing disk. All others use real
processes, in tests/e2e.
"""

import asyncio
import shutil
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager, suppress
from dataclasses import replace
from pathlib import Path
from random import Random

from gaia.cluster.v1 import cluster_pb2
from gaia.command.v1 import command_pb2, query_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.config import ConsensusConfig, LimitsConfig, PeerConfig, StorageConfig
from gaia_grpc.errors import GaiaError
from gaia_grpc.node.api import Applied, ConfigurationChange, ReadConsistency
from gaia_grpc.node.clock import Clock
from gaia_grpc.node.driver import NodeDriver
from gaia_grpc.node.loop.engine import Engine
from gaia_grpc.raft.effects import RoleName
from gaia_grpc.raft.types import NodeId
from gaia_grpc.storage.directory import DataDirectory
from tests.support.memory_transport import MemoryHub, MemoryNetwork
from tests.support.patience import PATIENCE_S

FAST = ConsensusConfig(
    tick_ms=5,
    heartbeat_interval_ms=40,
    election_timeout_min_ms=200,
    election_timeout_max_ms=400,
)


class LocalCluster:
    """A few peers on one loop."""

    def __init__(self, root: Path, names: tuple[str, ...] = ("n1", "n2", "n3")) -> None:
        self.root = root
        self.names = names
        self.network = MemoryNetwork(Random(7))
        self.hub = MemoryHub(self.network)
        self._starting: set[asyncio.Task[None]] = set()
        self.drivers: dict[str, NodeDriver] = {}
        self.directories: dict[str, DataDirectory] = {}
        self.consensus = FAST
        self.limits = LimitsConfig()
        self.storage = StorageConfig()
        self.settings: tuple[tuple[str, str], ...] = ()
        self.clocks: dict[str, Clock] = {}
        self.on_state_loaded: Callable[[], None] = lambda: None
        self.wrap_directory: Callable[[DataDirectory], DataDirectory] = lambda directory: directory

    def config(self, name: str, *, bootstrap: bool = True) -> PeerConfig:
        """Returns the configuration of one peer. Its addresses are only names."""
        return PeerConfig(
            node_id=name,
            listen=f"127.0.0.1:5005{name[1:]}",
            peer_listen=f"127.0.0.1:5015{name[1:]}",
            peers=tuple((other, f"127.0.0.1:5015{other[1:]}") for other in self.names),
            data_dir=str(self.root / name),
            bootstrap=bootstrap,
            settings=self.settings,
            consensus=self.consensus,
            limits=self.limits,
            storage=self.storage,
        )

    async def start(self, *names: str, config: PeerConfig | None = None) -> None:
        """Starts peers together; returns when all have created or restored their cluster."""
        await asyncio.gather(*(self._start(name, config) for name in names or self.names))

    async def _start(self, name: str, config: PeerConfig | None) -> None:
        directory = self.wrap_directory(DataDirectory.open(self.root / name, NodeId(name)))
        self.directories[name] = directory
        driver = NodeDriver(
            config or self.config(name),
            directory,
            self.hub.transport(NodeId(name), (config or self.config(name)).peer_listen),
            clock=self.clocks.get(name),
            draw_timeout=Random(f"{name}").randint,
            on_state_loaded=self.on_state_loaded,
        )
        self.drivers[name] = driver
        await driver.start()

    def joining(self, name: str) -> PeerConfig:
        """Returns the configuration of a peer that waits to be added."""
        return replace(
            self.config(name),
            bootstrap=False,
            join=True,
            peers=((name, f"127.0.0.1:5015{name[1:]}"),),
        )

    async def wait_to_join(self, name: str) -> asyncio.Task[None]:
        """Starts a peer on an empty directory; the task ends when it belongs to the cluster."""
        starting = asyncio.create_task(self._start(name, self.joining(name)))
        self._starting.add(starting)
        await until(lambda: name in self.drivers and self.drivers[name].inbound.joiner is not None)
        return starting

    async def add(
        self, name: str, *, via: str, timeout_s: float = PATIENCE_S
    ) -> ConfigurationChange:
        """Adds a waiting peer, by a call at the peer `via`."""
        return await self.drivers[via].add_peer(
            name, "", self.joining(name).peer_listen, timeout_s=timeout_s
        )

    def isolate(self, name: str) -> None:
        """Cuts one peer off from all current peers, but not from later ones."""
        self.network.isolate(NodeId(name), [NodeId(other) for other in sorted(self.drivers)])

    def isolate_at_next_change(self, name: str) -> None:
        """Cuts a leader off after it has checked a change of the members, as it appends it."""
        engine = engine_of(self.drivers[name])

        def propose(data: bytes) -> asyncio.Future[Applied]:
            del engine.propose_configuration
            self.isolate(name)
            return engine.propose_configuration(data)

        engine.propose_configuration = propose  # type: ignore[method-assign]

    def wipe(self, name: str) -> None:
        """Deletes the data of a peer, which must be down."""
        shutil.rmtree(self.root / name)

    async def stop(self, name: str) -> None:
        """Stops one peer normally."""
        driver = self.drivers.pop(name)
        await driver.stop()
        self.directories.pop(name).close()

    async def crash(self, name: str) -> None:
        """Ends one peer without notice to the others."""
        driver = self.drivers.pop(name)
        if driver.inbound.peer is not None:
            await driver.inbound.peer.stop(PATIENCE_S)
        await driver._transport.close()
        await driver._disk.close(PATIENCE_S)
        self.directories.pop(name).close()

    async def close(self) -> None:
        for starting in self._starting:
            starting.cancel()
        if self._starting:
            await asyncio.wait(self._starting)
        for name in sorted(self.drivers):
            await self.crash(name)

    async def leader(self, timeout_s: float = PATIENCE_S) -> str:
        """Waits until all peers see the same leader, which accepts writes; returns its name."""
        async with asyncio.timeout(timeout_s):
            while True:
                for name, driver in sorted(self.drivers.items()):
                    status = driver.status()
                    if status.role is RoleName.LEADER and status.writable:
                        return name
                await asyncio.sleep(0.005)

    async def idle_leader(self) -> str:
        """Like `leader`, but its first entries no longer count as waiting proposals."""
        name = await self.leader()
        driver = self.drivers[name]
        core = engine_of(driver).core
        await until(lambda: core.last_index == core.durable_index == driver.status().applied_index)
        return name

    async def agree(self, timeout_s: float = PATIENCE_S) -> bytes:
        """Waits until all running peers have the same state; returns its hash."""
        async with asyncio.timeout(timeout_s):
            while True:
                statuses = [driver.status() for _, driver in sorted(self.drivers.items())]
                if (
                    len({status.applied_index for status in statuses}) == 1
                    and len({status.commit_index for status in statuses}) == 1
                ):
                    assert len({status.state_hash for status in statuses}) == 1
                    return statuses[0].state_hash
                await asyncio.sleep(0.005)


@asynccontextmanager
async def running(cluster: LocalCluster) -> AsyncIterator[LocalCluster]:
    """Starts all peers and ends them."""
    try:
        await cluster.start()
        yield cluster
    finally:
        await cluster.close()


def change_setting(name: str, value: str, request_id: str) -> bytes:
    """Returns a command that changes one setting."""
    return command_pb2.Command(
        request_id=request_id,
        request_digest=f"{name}={value}".encode(),
        update_settings=command_pb2.UpdateSettings(
            changes=[cluster_pb2.SettingChange(name=name, value=value)]
        ),
    ).SerializeToString()


async def read_setting(
    driver: NodeDriver,
    name: str,
    *,
    consistency: ReadConsistency = ReadConsistency.LINEARIZABLE,
    timeout_s: float = PATIENCE_S,
) -> str:
    """Reads one setting at `driver`."""
    query = query_pb2.Query(get_settings=cluster_pb2.GetSettingsRequest()).SerializeToString()
    answer = await driver.read(query, consistency=consistency, timeout_s=timeout_s)
    settings = query_pb2.QueryResult.FromString(answer).get_settings.settings
    return next(setting.value for setting in settings.settings if setting.name == name)


def result_of(applied: Applied) -> command_pb2.CommandResult:
    return command_pb2.CommandResult.FromString(applied.result)


def engine_of(driver: NodeDriver) -> Engine:
    """Returns the event loop of a started driver."""
    return driver.inbound.running().engine


async def until(condition: Callable[[], bool], timeout_s: float = PATIENCE_S) -> None:
    """Waits for a condition that has no event; fails after the timeout."""
    async with asyncio.timeout(timeout_s):
        while not condition():  # noqa: ASYNC110  # what is waited for has no event
            await asyncio.sleep(0.002)


def enqueue(delay_ms: int) -> bytes:
    """Returns a command that enqueues one task."""
    return command_pb2.Command(
        enqueue_tasks=command_pb2.EnqueueTasks(
            tasks=[command_pb2.TaskSpec(task_type="t", delay_ms=delay_ms)]
        )
    ).SerializeToString()


class Writer:
    """Enqueues tasks one after the other, at any peer that answers, until `stop`."""

    def __init__(self, cluster: LocalCluster, *, payload: bytes = b"") -> None:
        self.acknowledged = 0
        self.longest_gap_s = 0.0
        self._cluster = cluster
        self._payload = payload
        self._stop = False
        self._task = asyncio.create_task(self._run())

    async def _run(self) -> None:
        loop = asyncio.get_running_loop()
        last_s = loop.time()
        attempts, is_unknown = 0, False
        # A write that failed may have been applied, so it is repeated even after `stop`.
        while is_unknown or not self._stop:
            names = sorted(
                name
                for name, driver in self._cluster.drivers.items()
                if driver.inbound.peer is not None
            )
            attempts += 1
            driver = self._cluster.drivers[names[attempts % len(names)]]
            command = command_pb2.Command(
                request_id=f"w{self.acknowledged}",
                request_digest=b"same",
                enqueue_tasks=command_pb2.EnqueueTasks(
                    tasks=[command_pb2.TaskSpec(task_type="t", payload=self._payload)]
                ),
            ).SerializeToString()
            is_unknown = True
            with suppress(GaiaError):
                await driver.propose(command, timeout_s=1.0)
                self.acknowledged += 1
                is_unknown = False
                self.longest_gap_s = max(self.longest_gap_s, loop.time() - last_s)
                last_s = loop.time()

    async def more(self, count: int, timeout_s: float = PATIENCE_S) -> None:
        """Waits until that many more tasks were acknowledged."""
        target = self.acknowledged + count
        await until(lambda: self.acknowledged >= target or self._task.done(), timeout_s)
        if self._task.done():
            self._task.result()

    async def stop(self) -> int:
        """Stops writing; returns the number of tasks."""
        self._stop = True
        await asyncio.wait_for(self._task, PATIENCE_S)
        return self.acknowledged


@asynccontextmanager
async def writing(cluster: LocalCluster) -> AsyncIterator[Writer]:
    """Writes while the block runs, then checks that each task exists once."""
    writer = Writer(cluster)
    try:
        yield writer
    finally:
        count = await writer.stop()
    await cluster.agree()
    for driver in cluster.drivers.values():
        stored = await count_tasks(driver)
        assert stored == count, f"{stored} tasks are stored, {count} were acknowledged"


async def count_tasks(driver: NodeDriver) -> int:
    """Counts the tasks in the state of this peer."""
    query = query_pb2.Query(get_queue_stats=task_pb2.GetQueueStatsRequest()).SerializeToString()
    answer = await driver.read(query, consistency=ReadConsistency.LOCAL, timeout_s=PATIENCE_S)
    stats = query_pb2.QueryResult.FromString(answer).get_queue_stats
    return int(stats.enqueued_total)
