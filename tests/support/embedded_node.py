"""Real logs for service tests: one peer each, on a clock set by hand.

Its log is that of the embedded Raft with a disk, or one over the twin of an external stream.
"""

from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import asynccontextmanager
from pathlib import Path

from gaia.command.v1 import query_pb2
from gaia.lock.v1 import lock_pb2

from gaia_grpc.config import ConsensusConfig
from gaia_grpc.node.api import Applied, LogEntrySummary, NodeStatus, ReadConsistency, ReplicatedLog
from gaia_grpc.node.clock import MAX_ADVANCE_MS
from gaia_grpc.state.machine import StateMachine
from tests.support.fake_node import START_MS
from tests.support.handled_log import HandledLog
from tests.support.local_cluster import LocalCluster, engine_of, running, until
from tests.support.patience import PATIENCE_S
from tests.support.stream_cell import StreamCell, machine_of

ALONE = ConsensusConfig(
    tick_ms=2,
    heartbeat_interval_ms=4,
    election_timeout_min_ms=10,
    election_timeout_max_ms=20,
)
"""The only peer need not wait for votes."""


class HandClock:
    """A clock that moves only by hand."""

    def __init__(self) -> None:
        self.now_ms = 0

    def monotonic_ns(self) -> int:
        return self.now_ms * 1_000_000

    def wall_ms(self) -> int:
        return START_MS + self.now_ms


class RealNode(HandledLog):
    """A `NodeDriver` or `StreamLog` that a test controls."""

    def __init__(
        self, driver: ReplicatedLog, clock: HandClock, machine_of: Callable[[], StateMachine]
    ) -> None:
        super().__init__()
        self.driver = driver
        self._clock = clock
        self._machine_of = machine_of
        self._began_ms = self.machine.elapsed_ms - clock.now_ms

    @property
    def machine(self) -> StateMachine:
        return self._machine_of()

    async def let_pass(self, milliseconds: int) -> None:
        """Lets time pass in steps short enough that the leader keeps its lead."""
        until_ms = self._clock.now_ms + milliseconds
        query = query_pb2.Query(list_locks=lock_pb2.ListLocksRequest()).SerializeToString()
        while self._clock.now_ms < until_ms:
            self._clock.now_ms = min(self._clock.now_ms + MAX_ADVANCE_MS, until_ms)
            # A linearizable read makes the leader read its clock.
            await self._read(query, ReadConsistency.LINEARIZABLE, PATIENCE_S)
        now_ms = self._began_ms + self._clock.now_ms

        def nothing_is_due() -> bool:
            due_ms = self.machine.next_due_ms()
            return due_ms is None or due_ms > now_ms

        await until(nothing_is_due)

    def topic_version(self, topic: str) -> int:
        return self.driver.topic_version(topic)

    async def log_entries(self, first: int, count: int) -> tuple[LogEntrySummary, ...]:
        return await self.driver.log_entries(first, count)

    async def _propose(self, command: bytes, timeout_s: float) -> Applied:
        return await self.driver.propose(command, timeout_s=timeout_s)

    async def _read(self, query: bytes, consistency: ReadConsistency, timeout_s: float) -> bytes:
        return await self.driver.read(query, consistency=consistency, timeout_s=timeout_s)

    async def _wait_topic(self, topic: str, version: int, timeout_s: float) -> int:
        return await self.driver.wait_topic(topic, version, timeout_s=timeout_s)

    def _status(self, at_index: int) -> NodeStatus:
        return self.driver.status(at_index)

    async def _wait_status(self, timeout_s: float) -> object:
        return await self.driver.wait_status(self.driver.status(), timeout_s=timeout_s)


@asynccontextmanager
async def embedded_node(
    root: Path, settings: Mapping[str, str] | None = None
) -> AsyncIterator[RealNode]:
    """Runs one peer that leads and accepts writes."""
    clock = HandClock()
    cluster = LocalCluster(root, ("n1",))
    cluster.consensus = ALONE
    cluster.settings = tuple(sorted((settings or {}).items()))
    cluster.clocks["n1"] = clock
    async with running(cluster):
        await cluster.leader()
        driver = cluster.drivers["n1"]
        yield RealNode(driver, clock, lambda: engine_of(driver).applier.machine)


@asynccontextmanager
async def streamed_node(settings: Mapping[str, str] | None = None) -> AsyncIterator[RealNode]:
    """Runs one replica that accepts writes."""
    clock = HandClock()
    cell = StreamCell()
    cell.clocks["n1"] = clock
    try:
        log = await cell.start(
            "n1", consensus=ALONE, settings=tuple(sorted((settings or {}).items()))
        )
        yield RealNode(log, clock, lambda: machine_of(log))
    finally:
        await cell.stop("n1")
