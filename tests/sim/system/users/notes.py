"""A steady flow of writes that nobody repeats, so that each fault meets some in flight.

An acknowledged one is stored once, and each peer that responds has it. One whose error says that it
had no effect is never stored. Any other is stored at most once.
"""

import asyncio
from collections import Counter
from contextlib import suppress
from itertools import count

from gaia_grpc import errors
from tests.chaos.waiting_clients import METADATA
from tests.sim.system.kernel import KERNEL
from tests.sim.system.users.raw import TRANSIENT, RawClient
from tests.sim.system.users.scenario import has, listed


class Notes:
    def __init__(self, world):
        self._world, self._draw = world, world.random("notes")
        self._allowed = {}
        """How often each note may be stored, and the reason."""
        world.add_user("notes", self._run())

    async def _run(self):
        world, draw = self._world, self._draw
        self._raw = RawClient(world, draw)
        async with world.connect(draw, timeout=300) as self._client:
            async with asyncio.TaskGroup() as group:
                for number in count():
                    await world.think(draw, 4 if world.plan.is_long else 0.5 + world.plan.step_s)
                    if world.is_stopping:
                        break
                    group.create_task(self._write(f"note-{number}"))
            stored = Counter(await listed(self._client.tasks.list(task_type="note"), "affinity"))
        for name, (allowed, why) in self._allowed.items():
            world.expect(stored[name] in allowed, f"{name} is stored {stored[name]} times: {why}")

    async def _write(self, name):
        world, draw, began_s = self._world, self._draw, KERNEL.now
        timeout_s = 2 * world.plan.call_s + draw.choice((0.1, 0.5, 2, 8))
        fields = {"task_type": "note", "affinity": name, "request_id": draw.choice(("", name))}
        if draw.random() < 0.5:
            call = self._client.tasks.enqueue(**fields, timeout=timeout_s)
        else:
            peer, metadata = draw.choice(world.peers), draw.choice(((), METADATA))
            call = self._raw.attempt(peer, "EnqueueTask", timeout_s, metadata, **fields)
        try:
            task = has((await call).task, affinity=name)
        except TRANSIENT as error:
            is_unknown = isinstance(error, errors.OutcomeUnknownError)
            self._allowed[name] = (0, 1) if is_unknown else (0,), repr(error)
            world.timeline.counts[
                "unknown outcomes" if is_unknown else "writes without effect"
            ] += 1
            world.expect(KERNEL.now - began_s < timeout_s + 0.5, "a call outlasts its timeout")
            return
        self._allowed[name] = (1,), "it was acknowledged"
        faulty = [peer for peer in world.peers if world.progress.excused[peer.name]]
        with suppress(*TRANSIENT):
            peer = draw.choice(faulty or world.peers)
            found = await self._raw.attempt(peer, "GetTask", timeout_s, task_id=task.task_id)
            has(found.task, affinity=name)
            world.timeline.counts["fresh reads"] += 1
