"""Runs each scenario in every seed, again and again. An error or a failed assertion fails the run.

Scenarios never retry a call of the SDK: it must get through all faults by itself.
"""

import asyncio
from contextlib import aclosing, asynccontextmanager, contextmanager
from itertools import count

from gaia.session.v1 import session_pb2

from gaia_grpc import errors
from tests.sim.system.kernel import KERNEL
from tests.sim.system.users.raw import RawClient

SCENARIOS, SECURE_SCENARIOS = {}, {}
CLIENTS = 3
"""The scenarios share them, so that the SDK merges their calls."""
TIMEOUT_S = 300
TICK_S = 0.02
"""Log time may be so much older than a call."""


def scenario(function):
    SCENARIOS[function.__name__] = function


def secure_scenario(function):
    SECURE_SCENARIOS[function.__name__] = function


def same(found, expected):
    assert found == expected, f"{found!r:.300} instead of {expected!r:.300}"


def has(message, **fields):
    for name, expected in fields.items():
        same({name: getattr(message, name)}, {name: expected})
    return message


async def refused(kind, call):
    try:
        response = await call
    except kind as error:
        return error
    raise AssertionError(f"no {kind}, but {response!s:.200}")


async def listed(items, field=None):
    return [getattr(each, field) if field else each async for each in items]


class User:
    """One run of a scenario. Its `name` is unique, and so are the records that it names by it."""

    def __init__(self, world, name, client, raw):
        self.world, self.name, self.client, self.raw = world, name, client, raw
        self.draw = world.random(name)
        self._began_s = KERNEL.now

    @property
    def is_quiet(self):
        return self._began_s >= self.world.progress.quiet_since_s

    def connect(self, **options):
        return self.world.connect(self.draw, timeout=TIMEOUT_S, **options)

    def count(self, event):
        self.world.timeline.counts[event] += 1

    async def pause(self, max_s=0.6):
        """Lets faults and snapshots meet the records in their present state."""
        await asyncio.sleep(self.draw.uniform(0, max_s))

    def soon(self, kind, timer_s=0, calls=2):
        """Limits the time of a block."""
        more_s = (calls - 1) * 3 * self.world.plan.step_s
        return self.world.progress.of(kind, self.name, timer_s=timer_s + more_s, calls=calls)

    def not_before(self, at_s):
        assert at_s - TICK_S <= KERNEL.now, f"a timer is {at_s - KERNEL.now:.3f} s early"

    @contextmanager
    def _unless(self, is_excused):
        try:
            yield
        except AssertionError, errors.DomainError, errors.UnauthenticatedError:
            if not is_excused():
                raise
            self.count("scenarios ended by a timer")

    def lease(self, seconds):
        """Ends a block that fails after it has outlasted a timer on which it relies."""
        until_s = KERNEL.now + seconds - TICK_S
        return self._unless(lambda: until_s < KERNEL.now)

    def without_skip(self):
        """The same for a block with short timers, which a skip of log time brings forward."""
        skips = self.world.witness.skips
        return self._unless(lambda: self.world.witness.skips > skips)

    def same_day(self):
        """The same for a block whose records expire over a weekend."""
        skips, world = self.world.witness.skips, self.world
        return self._unless(lambda: world.skipped_s and world.witness.skips > skips)

    @asynccontextmanager
    async def session(self, **options):
        """Yields the id of a session that sends no heartbeats."""
        with self.lease(self.world.plan.failed_after_s // 2):
            session = (await self.client.sessions.register(self.name, **options)).session
            has(session, name=self.name, health=session_pb2.HEALTH_HEALTHY)
            yield session.session_id

    async def claim(self, session_id, **options):
        until_s = KERNEL.now + options.get("wait", 0)
        response = await self.client.tasks.claim(session_id, task_types=[self.name], **options)
        if not response.tasks:
            self.not_before(until_s)
        return list(response.tasks)

    async def next_task(self, session_id, timer_s=0):
        with self.soon("waiting claim", timer_s):
            while not (tasks := await self.claim(session_id, wait=30)):
                assert not self.is_quiet, "a claim has stopped waiting"
        return tasks[0]

    async def stored(self, task, **fields):
        """Checks the task at any peer."""
        return has((await self.raw.call("GetTask", task_id=task.task_id)).task, **fields)


def add_scenarios(world):
    names = sorted(SCENARIOS | SECURE_SCENARIOS if world.plan.is_secure else SCENARIOS)
    world.random("scenarios").shuffle(names)
    for number in range(CLIENTS):
        world.add_user(f"user-{number}", _run(world, names[number::CLIENTS]))


async def _run(world, names):
    async def repeat(name):
        pause_s = draw.choice((12, 60, 60, 120)) * world.plan.pace * (1 + world.plan.step_s)
        await world.think(draw, draw.choice((0.5, 20)))
        for number in count():
            await (SCENARIOS | SECURE_SCENARIOS)[name](User(world, f"{name}-{number}", client, raw))
            world.timeline.counts[f"scenario {name}"] += 1
            await world.think(draw, pause_s)
            if world.is_stopping:
                return

    draw = world.random(names[0])
    raw = RawClient(world, draw)
    async with world.connect(draw, timeout=TIMEOUT_S) as client, aclosing(raw):
        await asyncio.wait([KERNEL.process.machine.start(repeat(name)) for name in names])
