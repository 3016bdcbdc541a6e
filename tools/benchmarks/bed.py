"""A new three-peer cluster with a client, and the cost of one operation on it."""

import itertools
import time
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from dataclasses import dataclass, field

from gaia.cluster.v1 import cluster_pb2

from gaia_grpc.client import Client
from gaia_grpc.testing.cluster import Cluster
from tools.benchmarks.figures import cpu_seconds, peak_resident_mb, resident_bytes

HANG_TIMEOUT_S = 240.0
"""Stops a case that waits for something that never happens, but not one on a slow machine."""
FLOOD_S = 60.0
SESSION_TIMEOUTS = {"session.degraded_after": "1d", "session.failed_after": "2d"}
"""Keeps sessions alive. Heartbeats would add to the measured load, and could be late under it."""


@dataclass(frozen=True, slots=True)
class Cost:
    """CPU time and log bytes for one operation, and the peers' peak memory."""

    operations: int
    peer_cpu_us: float
    client_cpu_us: float
    log_bytes: float
    peak_peer_mb: float


@dataclass(slots=True)
class Bed:
    """A running cluster and a client of it."""

    cluster: Cluster
    client: Client
    quick: bool = False
    """Makes every case tiny, to test the cases themselves."""
    flood_s: float = FLOOD_S
    """The length of each step of overload."""
    names: itertools.count[int] = field(default_factory=lambda: itertools.count(1))

    def scaled(self, count: int) -> int:
        """Returns `count`, or much less if `quick`."""
        return max(2, count // 50) if self.quick else count

    def seconds(self, seconds: float) -> float:
        """Returns `seconds`, or much less if `quick`."""
        return 0.2 if self.quick else seconds

    def name(self, word: str) -> str:
        """Returns an unused name that contains `word`."""
        return f"bench-{word}-{next(self.names)}"

    async def widen_windows(self) -> None:
        """Lets few students stand for many: in seconds they send what a window would drop."""
        await self.client.cluster.update_settings({"metrics.max_per_window": "100000000"})

    @property
    def pids(self) -> list[int]:
        """Process ids of all peers."""
        return [self.cluster.peer(node_id).pid for node_id in self.cluster.node_ids]

    async def cost(self, work: Callable[[], Awaitable[int]]) -> Cost:
        """Runs `work`, which returns its number of operations, and returns the cost of one."""
        begin_index = (await self.client.cluster.status()).commit_index
        peer_s = sum(cpu_seconds(pid) for pid in self.pids)
        client_s = time.process_time()
        operations = max(1, await work())
        client_s = time.process_time() - client_s
        peer_s = sum(cpu_seconds(pid) for pid in self.pids) - peer_s
        return Cost(
            operations,
            peer_s / operations * 1e6,
            client_s / operations * 1e6,
            await self._log_bytes(begin_index) / operations,
            peak_resident_mb(self.pids),
        )

    async def _log_bytes(self, after_index: int) -> int:
        """Bytes of the log entries after `after_index`; for a long log, estimated from a part."""
        address = self.client.addresses[0]
        status = await self.client.cluster.status(address=address)
        count = status.commit_index - after_index
        if count <= 0:
            return 0
        stub = self.client.peer(address).cluster
        request = cluster_pb2.ListLogEntriesRequest(
            start_index=after_index + 1, page_size=min(count, 10_000)
        )
        page = await stub.ListLogEntries(request, timeout=30.0)
        size = sum(entry.size_bytes for entry in page.entries)
        return round(size * count / max(1, len(page.entries)))

    async def memory_without_log(self) -> int:
        """Returns the memory of the first peer, without the log entries that it keeps."""
        return resident_bytes(self.pids[0]) - await self.kept_log_bytes(self.cluster.node_ids[0])

    async def kept_log_bytes(self, node_id: str) -> int:
        """Returns the bytes of the log entries that a peer keeps in memory."""
        address = self.cluster.address(node_id)
        status = await self.client.cluster.status(address=address)
        stub = self.client.peer(address).cluster
        size_bytes, start = 0, max(1, status.first_log_index)
        while start <= status.last_log_index:
            request = cluster_pb2.ListLogEntriesRequest(start_index=start, page_size=10_000)
            page = await stub.ListLogEntries(request, timeout=30.0)
            if not page.entries:
                break
            size_bytes += sum(entry.size_bytes for entry in page.entries)
            start = page.entries[-1].index + 1
        return size_bytes


@asynccontextmanager
async def make_bed(
    cluster: Cluster | None = None, *, quick: bool, transport: str | None = None
) -> AsyncIterator[Bed]:
    """Starts a cluster, by default of three peers, and a client, and removes both at the end."""
    async with (
        cluster or Cluster(3) as cluster,
        cluster.client(timeout=30.0, transport=transport) as client,
    ):
        await client.cluster.update_settings(SESSION_TIMEOUTS)
        yield Bed(cluster, client, quick)
