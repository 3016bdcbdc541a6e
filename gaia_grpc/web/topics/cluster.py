"""The cluster for its operators: the peers, the queue, and the last hour.

Fields on the socket:

- `cluster`: has, for operators, `peers`, `queue`, `hour`, `events`.
"""

import asyncio
import time
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from gaia.cluster.v1 import cluster_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.client import Client
from gaia_grpc.errors import GaiaError
from gaia_grpc.web.feeds import Feed, Shape, repeat
from gaia_grpc.web.json_form import plain
from gaia_grpc.web.topics.hour import HOUR_MS, Hour, Statuses, leads

LOOK_INTERVAL_S = 1.0
READ_INTERVAL_S = 0.25
"""Reads are frequent, so that the pause of a failover falls into one."""
READ_TIMEOUT_S = 10.0
STATUS_TIMEOUT_S = 2.0


class PeersFeed(Feed):
    """The peers, as `gaia status` shows them to the client's token.

    `peers` has the status of each peer by its client address, or `error`; `same_data` says whether
    its data is that of the leader.
    """

    sections = frozendict(peers=Shape.BY_KEY)

    def __init__(self, client: Client) -> None:
        super().__init__()
        self._client = client

    async def run(self) -> None:
        await repeat(LOOK_INTERVAL_S, self._look)

    async def _look(self) -> None:
        await self._read_peers()
        self.complete()

    async def _read_peers(self) -> Statuses:
        answers = await self._client.cluster.statuses(timeout=STATUS_TIMEOUT_S)
        statuses = {
            address: answer if isinstance(answer, cluster_pb2.GetStatusResponse) else None
            for address, answer in answers.items()
        }
        same = await self._compare(statuses)
        peers: dict[str, Any] = {}
        for address, answer in answers.items():
            if isinstance(answer, cluster_pb2.GetStatusResponse):
                peers[address] = {**plain(answer), "same_data": same.get(address)}
            else:
                peers[address] = {"error": str(answer)}
        self.replace("peers", peers)
        return statuses

    async def _compare(self, statuses: Statuses) -> dict[str, bool]:
        """Returns whether the data of each peer is that of the leader, if both can tell.

        Peers are at different entries. So all are asked for the entry that the last of them has.
        """
        living = {address: status for address, status in statuses.items() if status}
        index = min((status.hash_index for status in living.values()), default=0)
        if not index:
            return {}
        hashes: dict[str, bytes] = {}
        for address, status in living.items():
            if status.hash_index != index:
                try:
                    status = await self._client.cluster.status(address=address, at_index=index)
                except GaiaError:
                    continue  # it has no hash of that entry any more
            hashes[address] = status.state_hash
        return same_data(living, hashes)


class ClusterFeed(PeersFeed):
    """Runs for as long as the process, so that there always is an hour to look back on.

    `queue` is the answer of GetQueueStats with all types. `hour` has a record for each 15 s,
    `events` what happened. Readers drop what is older than an hour.
    """

    sections = frozendict(peers=Shape.BY_KEY, queue=Shape.ONE, hour=Shape.LIST, events=Shape.LIST)

    def __init__(self, client: Client) -> None:
        super().__init__(client)
        self._hour = Hour()
        self._answers_ms: list[float] = []
        self._asked_s: float | None = None
        """The begin of the first read that has no answer."""
        self._queue: task_pb2.GetQueueStatsResponse | None = None

    async def run(self) -> None:
        async with asyncio.TaskGroup() as group:
            group.create_task(repeat(READ_INTERVAL_S, self._read))
            group.create_task(repeat(LOOK_INTERVAL_S, self._look))

    async def _read(self) -> None:
        """Measures a linearizable read, with all the failed ones before it."""
        if self._asked_s is None:
            self._asked_s = time.perf_counter()
        with suppress(GaiaError):  # the time says enough
            self._queue = await self._client.tasks.stats(by_type=True, timeout=READ_TIMEOUT_S)
            self._answers_ms.append(self._waited_ms())
            self._asked_s = None

    def _waited_ms(self) -> float:
        return 0.0 if self._asked_s is None else (time.perf_counter() - self._asked_s) * 1000

    async def _look(self) -> None:
        statuses = await self._read_peers()
        queue, answers_ms = self._queue, self._answers_ms
        self._answers_ms = []
        if queue is not None:
            self.put("queue", {"": plain(queue)})
        steps, events = self._hour.look(
            statuses, answers_ms, queue and queue.pending, unanswered_ms=self._waited_ms()
        )
        oldest_ms = time.time_ns() // 1_000_000 - HOUR_MS
        self.forget("hour", lambda each: each["begin_ms"] < oldest_ms)
        self.forget("events", lambda each: each["at_ms"] < oldest_ms)
        self.put("hour", steps)
        self.put("events", events)
        self.complete()


def same_data(
    living: Mapping[str, cluster_pb2.GetStatusResponse], hashes: Mapping[str, bytes]
) -> dict[str, bool]:
    """Returns whether each hash is that of the leader; among replicas, that of more than half."""
    if any(status.role == cluster_pb2.PEER_ROLE_REPLICA for status in living.values()):
        told = list(hashes.values())
        return {address: 2 * told.count(each) > len(told) for address, each in hashes.items()}
    right = next((each for address, each in hashes.items() if leads(living[address])), None)
    return {} if right is None else {address: each == right for address, each in hashes.items()}
