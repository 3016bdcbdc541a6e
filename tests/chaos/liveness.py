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
from tests.chaos.waiting_clients import CLAIMS, WaitingClients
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
    "starved",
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
MAX_WAIT_S = 15.0
WRITES_FIRST = 4
"""More than a leader sends to a follower that does not answer."""
STILL_HEARS_THE_LEADER = (("one-way out", FOLLOWER), ("stalled fsync", FOLLOWER))
MAX_HEALTHY_POLLS = 30
"""A follower knows after two election timeouts, or about 10 polls, that it is left behind."""


@dataclass(slots=True)
class _AimedStage(Stage):
    role: str = LEADER

    def pick(self, leader_chance=0.5):
        return self.leader_and_follower()[self.role == FOLLOWER]


class Liveness:
    def __init__(self, stage, most_s, balancer=None):
        """With the address of a `balancer`, the waiting clients know no other."""
        self._balancer = balancer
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
                    if self._check.violations:
                        break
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
            first = cluster.address(node_id)
            addresses = sorted(cluster.addresses, key=first.__ne__)
            group = WaitingClients(
                [self._balancer] if self._balancer else addresses, name + node_id, other
            )
            groups.append(group)
            for client, wait in (await group.begin(stack, go)).items():
                waits[client, node_id] = asyncio.create_task(_time_of(wait))
            # Also if the next group fails: a stream can't be closed while a task reads it.
            stack.push_async_callback(_cancel, waits.values())
        async with asyncio.timeout(PATIENCE_S):
            while True:
                if (await other.tasks.stats()).waiting_claims >= CLAIMS * len(groups):
                    break
                await asyncio.sleep(0.05)
        shared = (getattr(self._stage, each.name) for each in fields(Stage))
        fault = BY_KIND[kind](_AimedStage(*shared, role))
        await asyncio.to_thread(fault.inject)
        early = {client: each for client, each in waits.items() if each.done()}
        assert not early, f"these waited for nothing: {early}"
        go.set()
        waits["news", "any peer"] = asyncio.create_task(_time_of(self._give_news(other, groups)))
        if (kind, role) in STILL_HEARS_THE_LEADER:
            unhealthy = self._turns_unhealthy(fault.target, waits["news", "any peer"])
            waits["health", fault.target] = asyncio.create_task(_time_of(unhealthy))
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

    async def _turns_unhealthy(self, node_id, news):
        """Its link times out later, which frees its clients too, so they alone don't show this."""
        await asyncio.wait([news])
        for _ in range(MAX_HEALTHY_POLLS):
            if not (await asyncio.to_thread(self._cluster.status, node_id)).writable:
                return
            await asyncio.sleep(0.1)
        raise AssertionError("it is left behind, but reports that it accepts writes")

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
