"""Runs one seed. It changes its process permanently; see `stdlib.py`."""

import asyncio
import gc
import os
from collections import Counter
from dataclasses import dataclass, replace

import grpc

from gaia_grpc.http2.channel import Channel
from gaia_grpc.http2.choice import NGHTTP2, VARIABLE
from tests.chaos.caller import METHODS
from tests.sim.system import checks, stdlib
from tests.sim.system.faults import FAULTS, inject_faults, outlast_waits
from tests.sim.system.kernel import KERNEL
from tests.sim.system.network import Machine
from tests.sim.system.plan import Plan, draw_plan
from tests.sim.system.task_users import SdkTasks, outlast_timers
from tests.sim.system.timeline import Timeline
from tests.sim.system.users import USERS
from tests.sim.system.world import SCHOOLS, World, until

OVERTIME_S = 600
"""A run that lasts so much longer than planned has a user who will never finish."""
COLLECT_EVERY_S = 30


@dataclass
class Result:
    plan: Plan
    violations: list[str]
    timeline: str
    trace: str
    virtual_s: float
    counts: Counter
    longest: Counter


def plan_of(seed, **changes):
    chances = {name: chance for name, (chance, _) in USERS.items()}
    plan = draw_plan(seed, FAULTS, chances)
    if "full_queue" in plan.faults:  # it changes the version of the settings, which is a register
        plan = replace(plan, users=tuple(each for each in plan.users if each != "registers"))
    return replace(plan, **changes)


def run(plan, folder, *, is_verbose):
    for name in [name for name in os.environ if name.startswith("GAIA_")]:
        del os.environ[name]
    os.environ[VARIABLE] = NGHTTP2
    grpc.aio.insecure_channel = lambda address, options=(): Channel(address, options)
    timeline = Timeline()
    timeline.capture_logs()
    stdlib.replace_for_run(plan.seed)
    gc.disable()  # finalizers must run at the same moments in each run
    world = World(plan, timeline, folder)
    operator = Machine(world.network, "operator")
    directing = operator.start(_direct(world, operator))
    operator.start(_watch(world))
    KERNEL.run(lambda: timeline.violations or directing.done())
    if directing.done() and (error := directing.exception()):
        operator.process.call_exception_handler({"message": "the run failed", "exception": error})
    return Result(
        plan,
        timeline.violations,
        timeline.text(whole=is_verbose),
        timeline.hash.hexdigest()[:16],
        KERNEL.now,
        timeline.counts,
        world.progress.longest,
    )


async def _direct(world, operator):
    plan = world.plan
    initial_setting = await _found(world)
    if plan.has_balancer:
        world.add_balancer()
    world.slow_down()
    SdkTasks(world, SCHOOLS[0])
    for name in plan.users:
        USERS[name][1](world)
    if plan.is_long:
        world.add_user("timers", outlast_timers(world))
    operator.start(checks.check_holdings(world))
    for peer in world.peers:
        operator.start(checks.check_health(world, peer))
        operator.start(checks.check_catching_up(world, peer))
    await asyncio.sleep(2 + 10 * plan.step_s)
    await inject_faults(world)
    await outlast_waits(world)
    world.is_stopping = True
    await until(lambda: all(user.done() for user in world.users))
    for peer in world.peers:
        peer.disk.sync_s = Plan.sync_s
    await until(lambda: all((own := peer.status()) and own.writable for peer in world.peers))
    await checks.check_end(world, initial_setting)


async def _found(world):
    """Starts the cluster; returns the first value of the setting that serves as a register."""
    for peer in world.peers:
        peer.boot()
    await until(lambda: all((own := peer.status()) and own.writable for peer in world.peers))
    async with world.connect(world.random("founding")) as client:
        for school in SCHOOLS:
            await client.schools.put(school)
        first = METHODS["get_settings"][2](await client.cluster.settings())
    return first["version"], first["value"]


async def _watch(world):
    for second in range(1, int(world.plan.seconds + OVERTIME_S)):
        await asyncio.sleep(1)
        world.progress.check()
        if second % COLLECT_EVERY_S == 0:
            gc.collect()
    users = zip(world.clients, world.users, strict=True)
    left = [machine.name for machine, user in users if not user.done()]
    world.timeline.fail(f"the run does not end; unfinished users: {left}")
