"""A `LocalCluster` without threads, for tests in virtual time. The test controls its disks."""

import asyncio
from collections import defaultdict
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Any
from unittest.mock import patch

from gaia_grpc.config import StorageConfig
from gaia_grpc.node import driver
from gaia_grpc.node.api import Applied, MemberStatus
from gaia_grpc.node.loop import engine
from gaia_grpc.node.loop.writer import WriterStats
from gaia_grpc.raft.types import EntryId, WriteBatch
from gaia_grpc.storage.api import LogStorage
from tests.support.local_cluster import FAST, LocalCluster, enqueue, running
from tests.support.virtual_time import ImmediateDisk, VirtualClock

TICK_S = 0.02
STALL_S = 0.3
LIMIT_S = 10.0
"""Virtual time costs CPU time, so a test that waits in vain ends after this."""


@dataclass
class Disk:
    write_s: float = 0.0
    hangs: bool = False
    is_full: bool = False


class ShiftedClock(VirtualClock):
    """Its wall time can be set, as after a suspension."""

    shift_ms = 0

    def wall_ms(self) -> int:
        return super().wall_ms() + self.shift_ms


class LoopWriter:
    """A `LogWriter` that writes on the loop, as fast as its `Disk` allows."""

    def __init__(
        self,
        cluster: VirtualCluster,
        storage: LogStorage,
        *,
        on_persisted: Callable[[int], None],
        on_full: Callable[[bool], None],
        on_failed: object,
    ) -> None:
        [name] = [name for name, each in cluster.directories.items() if each.log is storage]
        self.stats = WriterStats()
        self._disk = cluster.disks[name]
        self._storage = storage
        self._on_persisted = on_persisted
        self._on_full = on_full
        self._queue: asyncio.Queue[WriteBatch | EntryId | None] = asyncio.Queue()
        self.submit = self.compact = self._queue.put_nowait

    def start(self) -> None:
        self._serving = asyncio.create_task(self._serve())

    def clean(self) -> None:
        self._queue.put_nowait(None)

    async def stop(self, timeout_s: float) -> bool:
        self._serving.cancel()
        await asyncio.wait([self._serving])
        return self._serving.cancelled()

    async def _serve(self) -> None:
        while True:
            items = [await self._queue.get()]
            items += [self._queue.get_nowait() for _ in range(self._queue.qsize())]
            if batches := [each for each in items if isinstance(each, WriteBatch)]:
                await self._write(batches)
            for each in items:
                if isinstance(each, EntryId):
                    self._storage.compact(each)
            if None in items:
                self._storage.clean()
                while self._storage.needs_maintenance:
                    self._storage.maintain()

    async def _write(self, batches: list[WriteBatch]) -> None:
        now_s, disk, was_full = asyncio.get_running_loop().time, self._disk, False
        began_s = now_s()
        await pass_time(disk.write_s)
        while disk.hangs or disk.is_full:
            if disk.is_full and not was_full:
                self._on_full(was_full := True)
            await pass_time(TICK_S)
        self._storage.write(batches)
        if was_full:
            self._on_full(False)
        self.stats.latest_ns.append(round((now_s() - began_s) * 1e9))
        self._on_persisted(batches[-1].write_number)


class VirtualCluster(LocalCluster):
    """Its first leader is n1. Writes, removals and statuses are those of that peer."""

    def __init__(self, root: Path, size: int, storage: StorageConfig) -> None:
        super().__init__(root, tuple(f"n{number}" for number in range(1, size + 1)))
        self.consensus = replace(FAST, tick_ms=round(1000 * TICK_S))
        self.storage = storage
        self.clock = ShiftedClock()
        self.clocks = {f"n{number}": self.clock for number in range(1, 10)}
        self.disks: defaultdict[str, Disk] = defaultdict(Disk)

    def hang(self, *names: str) -> None:
        """Lets these disks hang, and all others work."""
        for name, disk in self.disks.items():
            disk.hangs = name in names

    async def write(self) -> Applied:
        return await self.drivers["n1"].propose(enqueue(0), timeout_s=LIMIT_S)

    async def remove(self, name: str, timeout_s: float = LIMIT_S) -> list[str]:
        """Returns the remaining members."""
        change = await self.drivers["n1"].remove_peer(name, timeout_s=timeout_s)
        return [each.node_id for each in change.members]

    def members(self, condition: Callable[[MemberStatus], bool] = bool) -> list[str]:
        return [each.node_id for each in self.drivers["n1"].status().members if condition(each)]

    def voters(self) -> list[str]:
        return self.members(lambda each: each.voter)

    def not_storing(self) -> list[str]:
        return self.members(lambda each: each.stores_nothing)

    def catching_up(self) -> list[str]:
        return self.members(lambda each: each.catching_up)


@asynccontextmanager
async def virtual_cluster(
    root: Path, size: int = 3, consensus: dict[str, int] | None = None, **storage: Any
) -> AsyncIterator[VirtualCluster]:
    """Runs a cluster in which all peers have applied the same entries."""
    config = StorageConfig(**{"disk_stall_ms": round(1000 * STALL_S), **storage})
    cluster = VirtualCluster(root, size, config)
    cluster.consensus = replace(cluster.consensus, **consensus or {})
    with (
        patch.object(engine, "LogWriter", partial(LoopWriter, cluster)),
        patch.object(driver, "DiskThread", ImmediateDisk),
    ):
        async with running(cluster):
            assert await cluster.leader() == "n1"
            await cluster.agree()
            yield cluster


async def pass_time(length_s: float) -> None:
    """Moves the clock of a virtual loop, and runs all that falls due."""
    await asyncio.wait([asyncio.get_running_loop().create_future()], timeout=length_s)


async def time_until(condition: Callable[[], object]) -> float:
    """Returns the virtual time that passes until the condition holds, in whole ticks."""
    for ticks in range(round(LIMIT_S / TICK_S)):
        if condition():
            return ticks * TICK_S
        await pass_time(TICK_S)
    raise AssertionError("the condition never holds")
