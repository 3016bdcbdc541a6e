"""Hits a minority of the peers again and again, the leader most often."""

import asyncio

from tests.sim.system.checks.progress import EVERYBODY
from tests.sim.system.checks.quiet import outlast_waits
from tests.sim.system.faults import links, machines, operations  # noqa: F401 - they fill the table
from tests.sim.system.faults.kinds import FAULTS
from tests.sim.system.faults.moments import Moments
from tests.sim.system.kernel import KERNEL
from tests.sim.system.world import within


class Storm:
    def __init__(self, world):
        self._world, self._draw = world, world.random("faults")
        self._moments, self._left = Moments(world), list(world.plan.faults[:1])

    async def run(self, seconds):
        world, draw = self._world, self._draw
        until_s = KERNEL.now + seconds
        sudden = [kind for kind in world.plan.faults if FAULTS[kind].is_sudden]
        if world.plan.is_slow or world.plan.is_long:
            sudden = []
        while world.plan.faults and KERNEL.now < until_s:
            await world.think(draw, 12 if world.plan.is_long else 1)
            for kind in draw.choices(sudden, k=draw.choice((0, 1, 2, 4)) if sudden else 0):
                await self.strike(kind, is_brief=True)
            self._left = self._left or sorted(world.plan.faults, key=self._urgency)
            await self.strike(self._left.pop())
            if draw.random() < 0.25:
                await outlast_waits(world, 0.5)
        await asyncio.sleep(until_s - KERNEL.now)

    def _urgency(self, kind):
        """A run is too short for all its kinds, and the sudden ones also come as brief faults."""
        return self._draw.uniform(0, 0.7 if FAULTS[kind].is_sudden else 1)

    async def strike(self, kind, *, is_brief=False):
        world, draw = self._world, self._draw
        if kind in world.single_faults & world.past_faults:
            return
        await world.all_started()
        victim = (draw.random() < 0.6 and world.leader()) or draw.choice(world.peers)
        if FAULTS[kind].is_sudden and draw.random() < 0.75:
            reached = await self._moments.wait(is_brief=is_brief)
            victim = reached if reached and draw.random() < 0.8 else victim
        second = draw.choice(world.plan.faults or [kind])
        may_overlap = world.plan.peers >= 5 and FAULTS[second].is_sudden
        async with asyncio.TaskGroup() as group:
            if may_overlap and not (FAULTS[kind].is_alone or FAULTS[second].is_alone):
                other = draw.choice([each for each in world.peers if each is not victim])
                group.create_task(self._inject(second, other, is_brief))
            await self._inject(kind, victim, is_brief)
        world.past_faults |= {kind} & world.single_faults

    async def _inject(self, kind, peer, is_brief):
        world, draw = self._world, self._draw
        context = FAULTS[kind].inject(world, draw, peer)
        text, excused = await context.__aenter__()
        world.timeline.note_fault(text)
        world.timeline.counts[f"fault {kind}"] += 1
        with world.progress.during_fault(excused or kind):
            await (asyncio.sleep(draw.choice((0, 0.05, 0.7))) if is_brief else self._last(excused))
            await context.__aexit__(None, None, None)
        world.timeline.note_fault(f"over: {text}")

    async def _last(self, excused):
        draw = self._draw
        await asyncio.sleep(draw.uniform(0, draw.choice((1, 1, 3, 7))))
        if excused != EVERYBODY and draw.random() < 0.4:
            await outlast_waits(self._world, 1)
        if draw.random() < 0.5:
            await self._aim_at_news()

    async def _aim_at_news(self):
        """Returns at about the moment of a grant, so that what was delayed races with it."""
        world, last_s = self._world, self._world.news_s
        await within(1, lambda: world.news_s != last_s, 0.002)
        await asyncio.sleep(self._draw.uniform(0, 2 * world.plan.step_s))
