"""Races with sleeps and signals have plain Python's winner, or fail the flow."""

import asyncio
from types import SimpleNamespace

import pytest

from gaia_grpc.app import App, Signal, sleep, step
from gaia_grpc.client import JSON, Client, current_job
from gaia_grpc.client._typed.replay._open_waits import WATCH_DELAY_S
from tests.client import timer_shapes
from tests.client.test_typed_waits import attempt, chain, race
from tests.services.test_typed_tasks import Rig
from tests.services.test_typed_waits import blocked
from tests.support.served_peer import TIMEOUT_S
from tests.support.virtual_time import VirtualLoop, in_virtual_time

pytestmark = pytest.mark.e2e

verdict = Signal("verdict", str)
SHORT_S, DAY_S = 0.05, 86_400


@pytest.fixture(scope="module")
def peer(gaia_module_cluster):
    return gaia_module_cluster(1)


@pytest.fixture
async def rig(peer):
    async with Client.connect(peer.addresses) as client:
        yield Rig(client)


async def forever() -> None:
    await asyncio.Event().wait()


async def group_with_deadline(do):
    async def deadline():
        await do.sleep("timer", SHORT_S)
        raise TimeoutError

    winner = "step"
    try:
        async with asyncio.TaskGroup() as group:
            timer = group.create_task(deadline())
            await do.step("work", forever)
            timer.cancel()
    except* TimeoutError:
        winner = "sleep"
    return [winner]


async def sent_before(do):
    await do.step("send", do.send)
    return await race(step=do.step("work", asyncio.sleep, 0.001), signal=do.signal())


async def sent_in_an_earlier_run(do):
    await do.step("send", do.send)
    await do.sleep("pause", SHORT_S)
    return await race(step=do.step("work", asyncio.sleep, 0.001), signal=do.signal())


async def sent_during_the_step(do):
    work = do.step("work", chain, do.send, lambda: asyncio.sleep(0.001))
    return await race(step=work, signal=do.signal())


async def reminder_beside_a_step(do):
    reminder = chain(lambda: do.sleep("timer", SHORT_S), lambda: do.step("remind", int))
    return await race(reminder=reminder, signal=do.signal(), step=do.step("work", forever))


async def no_race(do):
    return await asyncio.gather(do.step("work", int), do.sleep("timer", SHORT_S))


async def step_that_needs_the_wait(do):
    has_slept = asyncio.Event()
    async with asyncio.TaskGroup() as group:
        work = group.create_task(do.step("work", has_slept.wait))
        await do.sleep("timer", SHORT_S)
        has_slept.set()
    return [work.result()]


async def sent_during_an_endless_step(do):
    work = do.step("work", chain, lambda: asyncio.sleep(3 * WATCH_DELAY_S), do.send, forever)
    return await race(step=work, signal=do.signal())


RACES = {
    "sleep, slower step": lambda do: race(
        step=do.step("work", forever), sleep=do.sleep("timer", SHORT_S)
    ),
    "sleep, faster step": lambda do: race(
        sleep=do.sleep("timer", DAY_S), step=do.step("work", asyncio.sleep, SHORT_S)
    ),
    "sleep, map, step": lambda do: race(
        sleep=do.sleep("timer", DAY_S), step=do.step("work", forever), map=do.map(0)
    ),
} | {
    each.__name__: each
    for each in (
        group_with_deadline,
        sent_before,
        sent_in_an_earlier_run,
        sent_during_the_step,
        sent_during_an_endless_step,
        reminder_beside_a_step,
        no_race,
        step_that_needs_the_wait,
    )
}


def plain_python():
    async def call(_, function, *arguments):
        result = function(*arguments)
        return await result if asyncio.iscoroutine(result) else result

    async def send():
        sent.set()

    sent = asyncio.Event()
    return SimpleNamespace(
        step=call,
        sleep=lambda _, length_s: asyncio.sleep(length_s, True),
        map=asyncio.sleep,
        signal=sent.wait,
        send=send,
    )


def plain_result(body):
    with asyncio.Runner(loop_factory=VirtualLoop) as runner:
        return runner.run(body(plain_python()))


def calls_of(child, send):
    return SimpleNamespace(
        step=step,
        sleep=sleep,
        map=lambda delay_s: child.map("map", iter([None]), delay=delay_s),
        signal=lambda: verdict.wait(timeout=DAY_S),
        send=send,
    )


async def run_with_replay(rig, body):
    """Returns the finished task, and the result of `body` in each run."""
    results = []

    @rig.app.task("child")
    async def child(_: None) -> None:
        pass

    async def send() -> None:
        await flow.handle(current_job().task_id).send(verdict, "good")

    @rig.app.flow("flow")
    async def flow(_: None) -> list:
        results.append(await body(calls_of(child, send)))
        await sleep("replay", 0)
        return results[-1]

    async with rig.worker(concurrency=2):
        return await rig.run(flow, None), results


@pytest.mark.parametrize("name", RACES)
async def test_a_race_has_the_winner_of_plain_python_in_each_run(rig, name, caplog):
    expected = await asyncio.to_thread(plain_result, RACES[name])
    task, results = await run_with_replay(rig, RACES[name])
    # A wait that ends during a run wakes the flow, perhaps before the last sleep has ended.
    assert (task.last_error, results) in [("", [expected] * runs) for runs in (2, 3)]
    assert JSON.decode(task.result) == expected
    assert "in vain" not in caplog.text


async def test_a_timeout_of_asyncio_around_a_wait_fails_the_flow(rig):
    task, results = await run_with_replay(rig, lambda do: timer_shapes.in_timeout(do.signal()))
    assert (task.retry_count, results) == (1, [])
    assert "Use signal.wait(timeout=...)" in task.last_error


@App().task("child")
async def local_child(_: None) -> None:
    pass


@pytest.mark.parametrize("name", ["sleep, slower step", "sleep, faster step", "sleep, map, step"])
@in_virtual_time
async def test_a_local_run_has_the_same_winner(name):
    expected = await RACES[name](plain_python())
    assert await attempt(lambda: RACES[name](calls_of(local_child, None))) == expected


async def test_the_timeout_of_an_attempt_is_no_race(rig):
    @rig.app.flow("flow", timeout=TIMEOUT_S)
    async def flow(_: None) -> str:
        return await verdict.wait(timeout=DAY_S)

    async with rig.worker():
        handle = await flow.enqueue(None)
        await blocked(rig, handle.task_id)
        await handle.send(verdict, "good")
        assert await handle.result(timeout=TIMEOUT_S) == "good"
