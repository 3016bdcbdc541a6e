"""The users that a seed may draw, including those of `tests/chaos`."""

import asyncio
import random
from functools import partial
from itertools import count

from gaia.alert.v1.alert_pb2 import ALERT_CHANGE_OPENED

from tests.chaos.caller import METHODS, Caller, Channels
from tests.chaos.queue_controls import ControlUsers, retried
from tests.chaos.sdk_callers import SdkCallers
from tests.chaos.streams import Listener, Source
from tests.chaos.workload import Consumer, Producer, SettingClients, TaskRegisters
from tests.sim.system.chat_users import Chats
from tests.sim.system.dialog_users import Dialogs
from tests.sim.system.flow_users import Flows
from tests.sim.system.kernel import KERNEL
from tests.sim.system.task_users import StubTasks, two_schools
from tests.sim.system.users import access, backups, classes, locks, metrics, tasks, workers  # noqa: F401 - they add their scenarios
from tests.sim.system.users.lock_turns import SdkLocks, StubLocks
from tests.sim.system.users.notes import Notes
from tests.sim.system.users.overload import timers
from tests.sim.system.users.scenario import add_scenarios
from tests.sim.system.users.subscribers import Subscribers
from tests.sim.system.world import SCHOOLS, until

BUSY_S = 5
"""The users of `tests/chaos` make many calls, so they work only for a part of a run."""


def lessons(world):
    for school in SCHOOLS:
        world.add_user(f"class-{school}", _lesson(world, school))


async def _lesson(world, school):
    """Students ask for help. The school's board shows each once, and none of the other school."""
    draw, classroom_id = world.random(f"lesson {school}"), f"{school}-5b"
    connect = partial(world.connect, draw, school=school, timeout=300)
    async with connect() as device, connect() as board:
        await retried(partial(board.classrooms.put, classroom_id))
        async with board.alerts.listen(after_sequence=0) as alerts:
            for number in count():
                await world.think(draw, 10)
                if world.is_stopping:
                    return
                student_id = f"{school}-{number}"
                buffer = device.metrics.buffer(
                    student_id=student_id, app_name="math", classroom_id=classroom_id
                )
                buffer.record("help")
                with world.progress.of("SDK metrics", student_id):
                    await retried(buffer.flush)
                with world.progress.of("SDK alert", student_id):
                    shown = await _next_student(alerts)
                world.expect(shown == student_id, f"the board shows {shown}, not {student_id}")
                await buffer.close()


async def _next_student(alerts):
    while True:
        event = await alerts.next()
        if event.change == ALERT_CHANGE_OPENED and event.alert.student_id.startswith(SCHOOLS):
            return event.alert.student_id


async def _outlast(world, kind):
    if kind in world.plan.faults:
        world.single_faults.add(kind)
        await until(lambda: kind in world.past_faults)


async def _prepare_settings(world):
    """The fault changes the version of the settings, which is a part of the register."""
    await _outlast(world, "full_queue")
    async with world.connect(world.random("settings"), timeout=300) as client:
        first = METHODS["get_settings"][2](await client.cluster.settings())
    world.initial_setting = first["version"], first["value"]


async def _prepare_metrics(world):
    """The check needs all windows, which expire when log time skips a weekend."""

    def has_skipped():
        leader = world.leader()
        return leader and world.wall_ms() - leader.status().elapsed_ms < 1_800_000

    await _outlast(world, "weekend")
    await until(has_skipped)


async def _run_busy(world, start, prepare=None):
    start_s = KERNEL.now + world.plan.seconds - random.uniform(0, 20)
    if prepare:
        await prepare(world)
    await asyncio.sleep(max(start_s - KERNEL.now, 0))
    stopping, until_s = asyncio.Event(), KERNEL.now + BUSY_S
    async with asyncio.TaskGroup() as group:
        for coroutine in start(stopping):
            group.create_task(coroutine)
        await until(lambda: world.is_stopping or KERNEL.now > until_s, 1)
        stopping.set()


def _recorded(name, *kinds, prepare=None):
    """Returns users whose calls go into the history."""

    def start(world, stopping):
        addresses = {address: address for address in world.addresses}
        channels = Channels(addresses)

        def make_caller(who):
            return Caller(who, channels, world.history, world.random(who))

        for number, kind in enumerate(kinds):
            if kind is Listener:
                world.listeners.append(Listener(name, addresses, world.random(name)))
                yield world.listeners[-1].run(stopping)
            elif kind is SdkCallers:
                yield SdkCallers(make_caller, stopping, addresses, world.history).run()
            else:
                yield kind(f"{name}{number}", make_caller, stopping).run()

    return lambda world: world.add_user(name, _run_busy(world, partial(start, world), prepare))


def controls(world):
    async def use(stopping):
        async with world.connect(world.random("controls"), timeout=300) as client:
            users = ControlUsers(client, stopping)
            await users.run()
        world.timeline.counts.update(users.counts)
        for text in users.faults:
            world.timeline.fail(f"queue controls: {text}")

    world.add_user("controls", _run_busy(world, lambda stopping: [use(stopping)]))


USERS = {
    "two_schools": (0.3, two_schools),
    "stub_tasks": (0.6, StubTasks),
    "sdk_locks": (0.5, SdkLocks),
    "stub_locks": (0.6, StubLocks),
    "lessons": (0.3, lessons),
    "controls": (0.15, controls),
    "queue": (1, _recorded("queue", Producer, Consumer, Consumer)),
    "registers": (1, _recorded("register", TaskRegisters)),
    "settings": (
        1,
        _recorded("setting", SettingClients, SettingClients, prepare=_prepare_settings),
    ),
    "metrics": (1, _recorded("metrics", Source, Listener, prepare=_prepare_metrics)),
    "merged_calls": (0.1, _recorded("merged", SdkCallers)),
    "flows": (0.25, Flows),
    "timers": (0, timers),
    "scenarios": (1, add_scenarios),
    "notes": (1, Notes),
    "subscribers": (1, Subscribers),
    "chats": (0.25, Chats),
    "dialogs": (0.25, Dialogs),
}
"""The chance of each, and the function that adds it to a world."""
