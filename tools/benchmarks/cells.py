"""One, two and four clusters at work at the same time, as the cells of a platform.

Cells share nothing, so the CPU time of a metric must not grow with their number. The rate ends
where the cores do, which all cells and the client share here. At that rate more cells have more
heartbeats for the same metrics, so the CPU time is also measured with an equal load on each cell.
"""

import asyncio
import statistics
import time
from collections.abc import Sequence
from contextlib import AsyncExitStack
from dataclasses import dataclass, field

from gaia_grpc.testing import Cluster, JetStreamCluster
from tools.benchmarks.bed import Bed, make_bed
from tools.benchmarks.figures import Figure, cpu_seconds, repeat_until
from tools.benchmarks.ingest import Feed

COUNTS = (1, 2, 4)
ROUNDS = 3
SECONDS = 4.0
CALLS = 4
"""Calls in flight in each cell."""
BATCHES = 20
METRICS = 100
EQUAL_RATE = 4_000
"""Metrics a second for each cell. A slow machine takes four times as many."""


@dataclass(slots=True)
class _Trial:
    """One load on some cells, and what each round measured."""

    name: str
    beds: Sequence[Bed]
    servers: Sequence[int]
    """Process ids of the NATS servers."""
    calls: int = CALLS
    rate: int = 0
    """Metrics a second for each cell; 0 for as many as it takes."""
    rounds: list[tuple[float, float, float]] = field(default_factory=list)
    """Metrics a second; CPU time of a metric in all processes, and in the busiest peer."""
    total: int = 0

    async def run(self) -> None:
        feeds = [Feed(bed.name("cell"), 1_000, METRICS) for bed in self.beds]
        peers = [pid for bed in self.beds for pid in bed.pids]
        before_s = {pid: cpu_seconds(pid) for pid in (*peers, *self.servers)}
        begin_s = time.perf_counter()
        until_s = begin_s + self.beds[0].seconds(SECONDS)
        async with asyncio.TaskGroup() as group:
            for bed, feed in zip(self.beds, feeds, strict=True):
                group.create_task(self._send(bed, feed, until_s))
        took_s = time.perf_counter() - begin_s
        count = sum(feed.acknowledged for feed in feeds)
        cost = {pid: (cpu_seconds(pid) - was) / count * 1e6 for pid, was in before_s.items()}
        busiest = max(cost[pid] for pid in peers) * len(self.beds)  # it sees one cell's metrics
        self.rounds.append((count / took_s, sum(cost.values()), busiest))
        self.total += count

    async def _send(self, bed: Bed, feed: Feed, until_s: float) -> None:
        if not self.rate:
            await feed.call_all(bed, self.calls, BATCHES, until_s)
            return
        period_s = BATCHES * METRICS / self.rate
        for _ in repeat_until(until_s):
            await asyncio.gather(feed.call(bed, BATCHES), asyncio.sleep(period_s))

    def figure(self) -> Figure:
        rate, cost_us, busiest_us = map(statistics.median, zip(*self.rounds, strict=True))
        processes = "2 peers a cell, 3 NATS servers" if self.servers else "3 peers a cell"
        return Figure(
            f"metrics acknowledged a second, {self.name}",
            rate,
            "/s",
            f"{processes}, fsync, {self.calls} calls in flight a cell, {BATCHES} batches of "
            f"{METRICS} a call; the busiest peer takes {busiest_us:.1f} µs a metric",
            higher_is_better=True,
            samples=self.total,
            operations=self.total,
            peer_cpu_us=cost_us,
        )


async def cells(bed: Bed) -> list[Figure]:
    """Measures both engines and each load in turn, three times over, and returns the medians."""
    counts = COUNTS[:1] if bed.quick else COUNTS
    async with AsyncExitStack() as stack:

        async def start(cluster: Cluster) -> Bed:
            return await stack.enter_async_context(make_bed(cluster, quick=bed.quick))

        first = JetStreamCluster(cell="cell0")
        embedded, streamed = [bed], [await start(first)]
        for number in range(1, max(counts)):
            embedded.append(await start(Cluster(3)))
            streamed.append(await start(JetStreamCluster(cell=f"cell{number}", nats=first.nats)))
        nats = [server.pid for server in first.nats.servers.values()]
        engines = (("raft", embedded, ()), ("jetstream", streamed, nats))
        trials = [
            _Trial(f"{engine}, cells at {load}: {count}", beds[:count], servers, calls, rate=rate)
            for load, calls, rate in (("equal load", 1, EQUAL_RATE), ("full load", CALLS, 0))
            for count in counts
            for engine, beds, servers in engines
        ]
        for _ in range(1 if bed.quick else ROUNDS):
            for trial in trials:
                await trial.run()
    return [trial.figure() for trial in trials]
