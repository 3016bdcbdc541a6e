"""Faults that last: while a majority is healthy, each client gets on, at whichever peer it was.

Clients of each kind wait at every peer. Then one fault begins, and stays until all have got on or
the time is up. After it, every peer must catch up.
"""

import asyncio
import itertools
import time
from contextlib import AsyncExitStack, suppress
from dataclasses import dataclass, fields

from gaia_grpc.client import Client
from gaia_grpc.errors import GaiaError
from tests.chaos.faults import Stage
from tests.chaos.nemesis import BY_KIND
from tests.chaos.witness import Check
from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import PATIENT

LEADER, FOLLOWER = "leader", "follower"
_OF_ANY_PEER = (
    "isolate",
    "one-way out",
    "one-way in",
    "pause",
    "stalled fsync",
    "slow fsync",
    "kill",
)
_OF_A_CELL = (
    "kill", "pause", "cut replica", "mute replica", "deaf replica", "cut server", "mute server",
    "deaf server",
)  # fmt: skip
LASTING = {
    "raft": [
        *itertools.product(_OF_ANY_PEER, (LEADER, FOLLOWER)),
        ("cut pair", LEADER),
        ("rolled back", FOLLOWER),
    ],
    "jetstream": [(kind, LEADER) for kind in _OF_A_CELL],
}
MAX_WAIT_S = {"raft": 15.0, "jetstream": 60.0}
"""NATS may need several rounds of 4 to 9 s to replace a server that is cut off one way."""
PROGRESS_S = 1.0
WRITES_FIRST = 4
"""More than a leader sends to a follower that does not answer."""


@dataclass(slots=True)
class _AimedStage(Stage):
    role: str = LEADER

    def pick(self, leader_chance=0.5):
        return self.leader_and_follower()[self.role == FOLLOWER]


class _Clients:
    """One client of each kind at one peer. `name` is their class, task type and lock."""

    def __init__(self, addresses, address, name, other):
        self._addresses, self._address, self._name, self._other = addresses, address, name, other

    async def _connect(self, stack):
        """Such a client asks its first address, until a response names the leader."""
        addresses = sorted(self._addresses, key=self._address.__ne__)
        client = Client.connect(addresses, timeout=PATIENCE_S, connect_timeout=0)
        return await stack.enter_async_context(client)

    async def begin(self, stack, go):
        """Returns what each kind of client waits for."""
        name, other = self._name, self._other
        writer, reader, worker, locker, board = [await self._connect(stack) for _ in range(5)]
        session_id = (await other.sessions.register(name)).session.session_id
        self._lock = (await other.locks.acquire(name, owner="first", lease=300)).lock
        alerts = board.alerts.listen(classroom_id=name, progress_interval=PROGRESS_S)
        tasks = board.tasks.watch(task_type=name, interval=PROGRESS_S)
        for stream in (alerts, tasks):
            await stack.enter_async_context(stream)
        await tasks.next()  # that there is none yet
        assert alerts.address == tasks.address == self._address

        async def after_go(call):
            await go.wait()
            await call()

        async def claim():
            while not (await worker.tasks.claim(session_id, task_types=[name], wait=60)).tasks:
                pass

        async def lock():
            while not (await locker.locks.acquire(name, owner="second", wait=60)).acquired:
                pass

        async def watch():
            while name not in str(await tasks.next()):
                pass

        return {
            "write": after_go(lambda: writer.tasks.enqueue("written")),
            "read": after_go(lambda: reader.locks.get(name)),
            "claim": claim(),
            "lock": lock(),
            "alerts": alerts.next(),
            "watch": watch(),
        }

    async def give_news(self):
        name, other = self._name, self._other
        buffer = other.metrics.buffer(student_id=name, app_name="math", classroom_id=name)
        buffer.record("help")
        await asyncio.gather(
            buffer.close(), other.tasks.enqueue(name), other.locks.release(self._lock)
        )


class Liveness:
    def __init__(self, stage, most_s):
        self._stage, self._cluster, self._most_s = stage, stage.cluster, most_s
        self._check = Check("liveness")
        self.longest = {}
        """By kind of client: the seconds from the start of a fault, and that fault."""

    async def run(self, lasting):
        async with Client.connect(self._cluster.addresses, timeout=PATIENCE_S) as other:
            await other.cluster.update_settings(PATIENT)
            writing = asyncio.create_task(self._keep_writing(other))
            try:
                for number, (kind, role) in enumerate(lasting):
                    async with AsyncExitStack() as stack:
                        await self._one(stack, other, f"round{number}", kind, role)
            finally:
                await _cancel([writing])
        self._check.detail = f"{len(lasting)} lasting faults, at most {self._most_s:g} s"
        return self._check

    async def _keep_writing(self, other):
        while True:
            with suppress(GaiaError):
                await other.tasks.enqueue("written")
            await asyncio.sleep(0.1)

    async def _one(self, stack, other, name, kind, role):
        cluster, go, waits, groups = self._cluster, asyncio.Event(), {}, []
        for node_id in cluster.node_ids:
            group = _Clients(cluster.addresses, cluster.address(node_id), name + node_id, other)
            groups.append(group)
            for client, wait in (await group.begin(stack, go)).items():
                waits[client, node_id] = asyncio.create_task(_time_of(wait))
        stack.push_async_callback(_cancel, waits.values())
        async with asyncio.timeout(PATIENCE_S):
            while True:
                if (await other.tasks.stats()).waiting_claims >= len(groups):
                    break
                await asyncio.sleep(0.05)
        shared = (getattr(self._stage, each.name) for each in fields(Stage))
        fault = BY_KIND[kind](_AimedStage(*shared, role))
        await asyncio.to_thread(fault.inject)
        assert not any(each.done() for each in waits.values()), "a client waited for nothing"
        go.set()
        waits["news", "any peer"] = asyncio.create_task(_time_of(self._give_news(other, groups)))
        what = f"{kind} of {fault.target} ({role})"
        await self._judge(waits, what)
        await asyncio.to_thread(fault.heal)
        if not fault.evidence():
            self._check.violations.append(f"{what} left no trace")
        index = (await other.tasks.enqueue("written")).applied_index
        catching_up = {
            ("catching up", each): asyncio.create_task(_time_of(self._reach(each, index)))
            for each in cluster.node_ids
        }
        await self._judge(catching_up, what)

    async def _give_news(self, other, groups):
        for _ in range(WRITES_FIRST):
            await other.tasks.enqueue("written")
        await asyncio.gather(*(group.give_news() for group in groups))

    async def _reach(self, node_id, index):
        while True:
            if (await asyncio.to_thread(self._cluster.status, node_id)).applied_index >= index:
                return
            await asyncio.sleep(0.05)

    async def _judge(self, waits, what):
        began_s = time.monotonic()
        await asyncio.wait(waits.values(), timeout=self._most_s)
        for (client, node_id), wait in waits.items():
            if not wait.done() or wait.exception():
                why = repr(wait.exception()) if wait.done() else f"over {self._most_s:g} s"
                self._check.violations.append(f"{what}: {client} at {node_id}: {why}")
            else:
                took = (wait.result() - began_s, what)
                self.longest[client] = max(self.longest.get(client, took), took)
        await _cancel(waits.values())


async def _time_of(wait):
    await wait
    return time.monotonic()


async def _cancel(tasks):
    for task in tasks:
        task.cancel()
    await asyncio.gather(*tasks, return_exceptions=True)
