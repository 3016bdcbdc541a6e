"""Random flows with waits, stops and crashes do what the same functions do in plain Python."""

import asyncio
import json
import random
from collections import Counter
from contextlib import suppress

import pytest
from gaia.task.v1.task_pb2 import Task

from gaia_grpc.app import App, step
from gaia_grpc.client._typed._function import TaskFunction
from gaia_grpc.client._typed._local import LocalClaim
from gaia_grpc.client.jobs import Job, Release, current
from tests.support.quick_run import few
from tests.support.random_programs import Program
from tests.support.virtual_time import in_virtual_time

GRACE_S = 2


@App().task("shout")
async def shout(text: str) -> str:
    return text.upper()


class SlowClaim(LocalClaim):
    """Requests and responses take time, so a crash may come between them."""

    def __init__(self, store, draw):
        super().__init__(Task(checkpoint=store["checkpoint"], max_output_bytes=1), store)
        self._travel = lambda: asyncio.sleep(draw.choice([0, 0.003, 0.05]))

    async def extend(self, checkpoint, *, offset, timeout):
        await self._travel()
        self.raise_if_lost()
        if offset is not None:
            assert offset == len(self.store["checkpoint"])
            checkpoint = self.store["checkpoint"] + checkpoint
        await super().extend(checkpoint)
        await self._travel()


class Flow:
    def __init__(self, seed):
        self._seed, self._draw = seed, random.Random(seed)
        self._store = {"checkpoint": b""}
        self.calls, self.repeated, self._finished = Counter(), [], set()
        self.orders = []
        """What the function had seen when it began each step that then finished."""

    async def _function(self, _: None) -> list:
        program = self.last_run = Program(self._seed)

        async def observed_step(name, function, *arguments):
            seen = list(program.seen)
            is_new = f'"{name}"'.encode() not in self._store["checkpoint"]
            value = await step(name, function, *arguments)
            # An inner step may begin during a stop, when what the function sees no longer counts.
            if is_new and "/" not in name:
                self.orders.append(seen)
            return value

        program.step, program.map = observed_step, shout.map
        program.on_call, program.on_outcome = self._on_call, self._finished.add
        return await program.run()

    def _on_call(self, key):
        self.calls[key] += 1
        if key in self._finished:
            self.repeated.append(key)

    async def finish(self, interruptions):
        handler = TaskFunction("flow", self._function, is_flow=True).handler
        for _ in range(50):
            claim = SlowClaim(self._store, self._draw)
            current.set(job := Job(claim))
            run = asyncio.create_task(handler(job))
            await asyncio.wait([run], timeout=self._draw.uniform(0, 6) if interruptions else None)
            if not run.done():
                interruptions -= 1
                await self._interrupt(claim, run)
            with suppress(Release, asyncio.CancelledError):
                return json.loads(await run)
        raise AssertionError("the flow does not end")

    async def _interrupt(self, claim, run):
        if self._draw.random() < 0.5:
            claim.abandon("the worker has crashed")
        else:
            claim.stopping.set()
            await asyncio.wait([run], timeout=GRACE_S)
        run.cancel()


@pytest.mark.parametrize("interruptions", [0, 5])
@pytest.mark.parametrize("first_seed", few(range(0, 1_000, 50), 1))
@in_virtual_time
async def test_a_flow_equals_plain_python(first_seed, interruptions):
    for seed in range(first_seed, first_seed + 50):
        plain, calls, flow = Program(seed), [], Flow(seed)
        plain.on_call = calls.append
        assert await flow.finish(interruptions) == await plain.run(), seed
        assert flow.repeated == [], seed
        assert flow.calls.keys() == set(calls), seed
        if not interruptions:
            assert flow.calls == Counter(calls), seed
        for seen in flow.orders:
            assert flow.last_run.seen[: len(seen)] == seen, seed
