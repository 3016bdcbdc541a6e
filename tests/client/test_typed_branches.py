"""Branches have the same order in each run, and a replaced step of one is held."""

import asyncio
import random
import sys
from contextlib import nullcontext
from functools import partial, wraps

import anyio
import pytest

from gaia_grpc.app import sleep, step
from gaia_grpc.client import Fail
from gaia_grpc.client._handlers._exits import guarding_subtasks
from tests.client.test_typed_holds import Flow
from tests.client.test_typed_replay_paths import interrupt
from tests.client.test_typed_waits import attempt
from tests.support.virtual_time import in_virtual_time

SENTRY = """
import asyncio, sentry_sdk
from sentry_sdk.integrations.asyncio import AsyncioIntegration
from tests.client import test_typed_branches as tests

async def main():
    scopes, _ = [], sentry_sdk.get_isolation_scope()
    async def note():
        scopes.append(sentry_sdk.get_isolation_scope())
    async def body():
        await asyncio.gather(note(), note())
    await tests.attempt(body)  # Sentry's factory then wraps ours
    sentry_sdk.init(integrations=[AsyncioIntegration()], default_integrations=False)
    await tests.assert_same_winners()
    with tests.guarding_subtasks():
        await tests.assert_same_winners()
    await tests.attempt(body)
    assert scopes[0] is scopes[1] and scopes[2] is not scopes[3]

asyncio.run(main())
"""


async def assert_same_winners():
    async def offer(name):
        await asyncio.gather(*(asyncio.sleep(0) for _ in range(draw.randrange(4))))
        return name

    async def ask(name):
        tasks = [asyncio.create_task(step(f"{name}{at}", offer, at)) for at in "12"]
        return name + "".join(each.result() for each in (await asyncio.wait(tasks))[0])

    async def body(names):
        litter.extend(asyncio.Future() for _ in range(draw.randrange(9)))  # moves the addresses
        await step("begin", offer, "")
        tasks = [asyncio.create_task(ask(each)) for each in names]
        tasks += [asyncio.create_task(step(at, offer, at), eager_start=True) for at in "xy"]
        order = "".join(each.result() for each in (await asyncio.wait(tasks))[0])
        others = sorted([await each for each in asyncio.as_completed(map(ask, "pq"))])
        await step("announce", announced.append, [order, *others])
        await sleep("pause", 1)
        return [order, *others]

    draw, litter, announced = random.Random(1), [], []
    for count in range(2, 12):
        assert await attempt(partial(body, "abcdefghijkl"[:count])) == announced[-1]


def wrapping_factory(loop, coroutine, **options):
    @wraps(coroutine)
    async def wrapped():
        wrapping_factory.count += 1
        return await coroutine

    return asyncio.Task(wrapped(), loop=loop, **options)


@pytest.mark.parametrize("guard", [nullcontext, guarding_subtasks])
@pytest.mark.parametrize("factory", [None, asyncio.eager_task_factory, wrapping_factory])
def test_the_sets_of_wait_have_the_same_order_in_each_run(factory, guard):
    async def main():
        asyncio.get_running_loop().set_task_factory(factory)
        with guard():
            await assert_same_winners()

    wrapping_factory.count = 0
    asyncio.run(main())


@pytest.mark.slow
async def test_beside_sentry_too_and_each_branch_keeps_its_scope():
    process = await asyncio.create_subprocess_exec(sys.executable, "-c", SENTRY)
    assert await process.wait() == 0


@pytest.mark.parametrize(
    ("factory", "events"),
    [
        (asyncio.eager_task_factory, ["branch", 0, "function", "step", 0]),
        (wrapping_factory, ["function", "branch", 0, "step", 1]),
    ],
)
def test_a_branch_still_starts_eagerly_and_another_factory_gets_the_tasks_of_steps(factory, events):
    async def note(name, count):
        seen.extend([name, wrapping_factory.count - count])

    async def in_step():
        await asyncio.create_task(note("step", wrapping_factory.count))

    async def body():
        task = asyncio.create_task(note("branch", wrapping_factory.count), name="mine")
        seen.append("function")
        await task
        await step("step", in_step)
        async with anyio.create_task_group() as group:  # it must recognize the eager factory
            group.start_soon(anyio.sleep, 0)
        return task.get_name()

    async def main():
        asyncio.get_running_loop().set_task_factory(factory)
        return await attempt(body)

    seen, wrapping_factory.count = [], 0
    assert (asyncio.run(main()), seen) == ("mine", events)


@pytest.mark.parametrize("delay_s", [0, 5], ids=["beside a wait", "beside a timer"])
@in_virtual_time
async def test_a_replaced_step_of_a_branch_is_held(delay_s):
    async def ship():
        await asyncio.sleep(delay_s)
        await flow.sequence("label")()
        await sleep("packing", 100)

    async def pay(name):
        await flow.sequence("quote")()
        await step(name, asyncio.sleep, 2 * delay_s)
        await flow.sequence(f"{name}-receipt")()

    async def body(name):
        await asyncio.gather(pay(name), ship())

    await (flow := Flow()).begin(partial(body, "card"))
    await flow.assert_held(partial(body, "invoice"), "'invoice' where it had called the step")
    await attempt(partial(body, "card"), flow.store)


@pytest.mark.parametrize("has_ticker", [False, True])
@in_virtual_time
async def test_an_interrupted_step_that_feeds_another_branch_runs_again(has_ticker):
    async def write(sentences):
        sentences.put_nowait("one")
        await asyncio.sleep(seconds.pop(0))
        sentences.put_nowait(None)

    async def speak(sentences):
        while sentence := await sentences.get():
            await flow.sequence(sentence)()

    async def tick():
        while has_ticker:  # noqa: ASYNC110
            await asyncio.sleep(1)

    async def body():
        ticker, sentences = asyncio.create_task(tick()), asyncio.Queue()
        try:
            await asyncio.gather(step("write", write, sentences), speak(sentences))
        finally:
            ticker.cancel()

    flow, seconds = Flow(), [60, 1]
    await interrupt(body, flow.store, 30)
    await attempt(body, flow.store)
    assert (flow.calls, seconds) == (["one"], [])


@in_virtual_time
async def test_an_interrupted_step_waits_for_the_branch_that_a_timer_starts():
    def remind():
        started.append(asyncio.create_task(flow.sequence("remind")()))

    async def body():
        asyncio.get_running_loop().call_later(5, remind)
        await asyncio.gather(step("draft", lambda: asyncio.sleep(seconds.pop(0))))

    flow, seconds, started = Flow(), [60, 1], []
    await interrupt(body, flow.store, 30)
    await attempt(body, flow.store)
    assert (flow.calls, seconds) == (["remind"], [])


@in_virtual_time
async def test_a_step_under_a_timeout_does_not_wait_for_a_sleeping_branch():
    async def later():
        await asyncio.sleep(5)
        await flow.sequence("later")()

    async def body():
        draft = asyncio.wait_for(step("draft", lambda: asyncio.sleep(seconds.pop(0))), 8)
        await asyncio.gather(draft, later())

    flow, seconds = Flow(), [7, 7]
    await interrupt(body, flow.store, 6)
    await attempt(body, flow.store)
    assert (flow.calls, seconds) == (["later"], [])


@pytest.mark.parametrize("make", [frozendict, lambda name: t"mark {name}"])
async def test_swapped_arguments_of_the_newer_types_are_noticed(make):
    async def body(names):
        for at, name in enumerate(names):
            await step(f"mark-{at}", bool, make(name=name))
        await sleep("pause", 1)

    await (flow := Flow()).begin(partial(body, "ab"))
    with pytest.raises(Fail, match="an argument has moved"):
        await attempt(partial(body, "ba"), flow.store)
