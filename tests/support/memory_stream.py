"""The twin of an external stream: its servers in memory, with the faults of real ones.

An entry may come late, twice or never, and overtake another. Draws come from a seed.
"""

import asyncio
import math
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from random import Random

from gaia_grpc.errors import NotFoundError, StorageFullError, UnavailableError
from gaia_grpc.node.api import SnapshotSummary
from gaia_grpc.node.snapshots.taking import SnapshotOutdatedError
from gaia_grpc.node.stream.api import RefusedError, StreamEnds, StreamEntry

MAX_ENTRY_BYTES = 8 << 20


@dataclass(frozen=True)
class Faults:
    """Shares of the entries that are lost or repeated, and the longest delay of each message."""

    lost: float = 0.0
    repeated: float = 0.0
    longest_delay_s: float = 0.0


@dataclass
class StreamServers:
    """The servers of one cell's stream."""

    random: Random = field(default_factory=lambda: Random(1))
    faults: Faults = field(default_factory=Faults)
    first: int = 1
    entries: list[StreamEntry] = field(default_factory=list)
    snapshots: dict[int, tuple[SnapshotSummary, bytes]] = field(default_factory=dict)
    snapshot_writes: list[int] = field(default_factory=list)
    """The index of each stored snapshot in their order, with 0 for filler."""
    fence_index: int = 0
    has_room: bool = True
    """Whether filler fits beside the snapshots."""
    clients: list[MemoryStream] = field(default_factory=list)
    is_up: bool = True
    wall_ms: Callable[[], int] = int
    """Their clock; by default they tell none."""
    drops_repetitions: bool = True
    """Real servers drop most repetitions, which would leave little for the replicas to do."""
    repetitions: int = 0
    """Number of entries that are there more than once."""
    _identities: set[str] = field(default_factory=set)

    @property
    def last(self) -> int:
        return self.first + len(self.entries) - 1

    def put(self, data: bytes, identity: str) -> None:
        """Gives an entry its place in the order, and tells all who follow."""
        if not self.is_up or (self.drops_repetitions and identity in self._identities):
            return
        self.repetitions += identity in self._identities
        self._identities.add(identity)
        self.entries.append(StreamEntry(self.last + 1, identity, data))
        for client in self.clients:
            client.deliver_soon()

    def lose_last(self, count: int) -> None:
        """Forgets entries that were delivered already, as damaged servers do."""
        del self.entries[-count:]


class MemoryStream:
    """`LogStream` of one replica."""

    max_entry_size_bytes = MAX_ENTRY_BYTES
    block_size_bytes = 300_000
    erasure_obstacle = ""

    def __init__(self, servers: StreamServers) -> None:
        self.servers = servers
        self.is_cut = False
        """Whether nothing leaves this replica; entries still arrive."""
        self.delay_s = 0.0
        """Least delay of what arrives here."""
        self.bytes_per_s = math.inf
        """Speed of the line on which entries leave."""
        self.sent_bytes = 0
        self._free_s = 0.0
        self._next = 0
        self._on_entry: Callable[[StreamEntry], None] | None = None
        self._on_data: Callable[[bytes], None] | None = None
        self._delivery: asyncio.TimerHandle | None = None

    def _check(self) -> None:
        if not self.servers.is_up or self.is_cut:
            raise UnavailableError("no server of the stream answers")

    def _delay_s(self) -> float:
        return self.servers.random.uniform(0, self.servers.faults.longest_delay_s)

    async def exists(self) -> bool:
        return self.servers.last > 0

    async def open(self, *, create: bool) -> None:
        self._check()
        self.servers.clients.append(self)

    async def close(self) -> None:
        self._on_entry = self._on_data = None
        if self in self.servers.clients:
            self.servers.clients.remove(self)

    async def ends(self) -> StreamEnds:
        self._check()
        return StreamEnds(self.servers.first, self.servers.last)

    async def wall_ms(self) -> int:
        self._check()
        return self.servers.wall_ms()

    async def found(self, data: bytes) -> bool:
        self._check()
        if self.servers.last:
            return False
        self.servers.put(data, "")
        return True

    async def append(self, data: bytes, identity: str) -> None:
        self._check()
        if len(data) > self.max_entry_size_bytes:
            raise RefusedError(f"an entry of {len(data)} bytes exceeds the limit")
        servers, now_s = self.servers, asyncio.get_running_loop().time()
        self.sent_bytes += len(data)
        self._free_s = max(self._free_s, now_s) + len(data) / self.bytes_per_s
        draw = servers.random.random()
        copies = 0 if draw < servers.faults.lost else 1
        copies += draw > 1 - servers.faults.repeated
        for _ in range(copies):
            if delay_s := self._free_s - now_s + self._delay_s():
                asyncio.get_running_loop().call_later(delay_s, servers.put, data, identity)
            else:
                servers.put(data, identity)

    async def flush(self) -> None:
        is_free = asyncio.Event()
        asyncio.get_running_loop().call_at(self._free_s, is_free.set)
        await is_free.wait()

    async def follow(self, first: int, on_entry: Callable[[StreamEntry], None]) -> None:
        self._next, self._on_entry = first, on_entry
        self.deliver_soon()

    def deliver_soon(self) -> None:
        """Passes on what is new, after a delay."""
        if self._delivery is None and self._on_entry is not None:
            loop = asyncio.get_running_loop()
            self._delivery = loop.call_later(self.delay_s + self._delay_s(), self._deliver)

    def _deliver(self) -> None:
        self._delivery = None
        servers = self.servers
        self._next = max(self._next, servers.first)
        while servers.is_up and self._on_entry is not None and self._next <= servers.last:
            self._next += 1
            self._on_entry(servers.entries[self._next - 1 - servers.first])

    async def read(self, first: int, count: int) -> tuple[StreamEntry, ...]:
        self._check()
        start = max(0, first - self.servers.first)
        return tuple(self.servers.entries[start : start + max(0, count)])

    async def delete_before(self, index: int) -> None:
        self._check()
        servers = self.servers
        del servers.entries[: max(0, index - servers.first)]
        servers.first = max(servers.first, index)

    async def announce(self, data: bytes) -> None:
        self._check()
        for client in self.servers.clients:
            if client._on_data is not None:
                asyncio.get_running_loop().call_soon(client._on_data, data)

    async def listen(self, on_data: Callable[[bytes], None]) -> None:
        self._on_data = on_data

    async def newest_snapshot(self) -> SnapshotSummary | None:
        self._check()
        newest = max(self.servers.snapshots, default=0)
        return self.servers.snapshots[newest][0] if newest else None

    async def store_snapshot(self, summary: SnapshotSummary, path: Path) -> None:
        self._check()
        if summary.index < max(self.servers.snapshots, default=0):
            return
        if summary.index < self.servers.fence_index:
            raise SnapshotOutdatedError("fenced")
        self.servers.snapshot_writes.append(summary.index)
        self.servers.snapshots = {summary.index: (summary, path.read_bytes())}  # noqa: ASYNC240

    async def fence_snapshots(self, index: int) -> None:
        self._check()
        self.servers.fence_index = max(self.servers.fence_index, index)

    async def fill_snapshots(self, size_bytes: int) -> None:
        self._check()
        if not self.servers.has_room:
            raise StorageFullError("no room")
        self.servers.snapshot_writes.append(0)

    async def load_snapshot(self, summary: SnapshotSummary, path: Path) -> None:
        self._check()
        if summary.index not in self.servers.snapshots:
            raise NotFoundError(f"the snapshot at {summary.index} is gone")
        path.write_bytes(self.servers.snapshots[summary.index][1])  # noqa: ASYNC240

    async def replace(self, summary: SnapshotSummary, path: Path, entry: bytes) -> None:
        self.servers.snapshots, self.servers.fence_index = {}, 0
        await self.store_snapshot(summary, path)
        self.servers.entries, self.servers.first = [], summary.index + 1
        self.servers.put(entry, "")
