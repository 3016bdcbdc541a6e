"""The order and the cost of a flow's concurrent requests and returns, on random histories."""

import asyncio
import gc
import random
from types import SimpleNamespace

import pytest

from gaia_grpc.client._typed.replay._order import Call
from gaia_grpc.client._typed.replay._races import Races
from gaia_grpc.client._typed.waits._requests import MAX_BATCH_BYTES, MAX_BATCH_TASKS, Requests
from gaia_grpc.errors import ResourceExhaustedError


@pytest.mark.parametrize("seed", range(20))
async def test_nothing_passes_a_cancellation_and_each_call_gets_its_own_outcome(seed):
    draw, requests, applied = random.Random(seed), Requests(), []
    counts = {number: draw.choice([1, 1, 1, 90]) for number in range(40)}
    sizes = {number: draw.choice([0, 0, 0, 100_000]) for number in counts}
    refused, cancellations = set(draw.sample(list(counts), 3)), draw.sample(list(counts), 5)

    async def start(items):
        assert len(items) <= MAX_BATCH_TASKS
        assert sum(map(sizes.get, set(items))) <= MAX_BATCH_BYTES
        for _ in range(draw.randrange(4)):
            await asyncio.sleep(0)
        if refused.intersection(items):
            raise ResourceExhaustedError("no room")
        applied.extend(dict.fromkeys(items))

    async def perform(number):
        async def cancel():
            applied.append(number)

        if number in cancellations:
            return await requests.add(cancel)
        return await requests.share(start, [number] * counts[number], sizes[number])

    calls, refused = [], refused.difference(cancellations)
    for number in counts:
        calls.append(asyncio.create_task(perform(number)))
        if draw.random() < 0.3:
            await asyncio.sleep(0)
    outcomes = await asyncio.gather(*calls, return_exceptions=True)
    assert applied == [each for each in counts if each not in refused]
    errors = {number: type(each) for number, each in enumerate(outcomes) if each}
    assert errors == dict.fromkeys(refused, ResourceExhaustedError)


async def test_a_loop_with_eager_tasks_sends_the_items_of_the_first_call():
    async def start(items):
        started.extend(items)

    loop, started = asyncio.get_running_loop(), []
    before = loop.get_task_factory()
    loop.set_task_factory(asyncio.eager_task_factory)
    try:
        await Requests().share(start, ["a", "b"])
    finally:
        loop.set_task_factory(before)
    assert started == ["a", "b"]


async def test_asyncio_logs_no_refusal_of_a_request_that_nobody_awaits(caplog):
    async def refuse():
        raise ResourceExhaustedError("no room")

    await asyncio.wait([Requests().add(refuse)])
    await asyncio.sleep(0)
    gc.collect(1)
    assert caplog.messages == []


def order_of(calls, visit=lambda each: each):
    return SimpleNamespace(calls=calls, newest_calls=lambda: map(visit, reversed(calls)))


@pytest.mark.parametrize("seed", range(20))
async def test_a_call_is_late_if_it_began_after_a_map_beside_the_winner_returned(seed):
    draw, races, calls, begun_before = random.Random(seed), Races(), [], {}
    for number in range(200):
        if not calls or draw.random() < 0.5:
            is_wait = draw.random() < 0.8
            calls.append(
                Call(str(number), is_wait=is_wait, is_timed=is_wait and draw.random() < 0.1)
            )
            continue
        if draw.random() < 0.1:
            draw.choice(calls).is_cancelled = True
        ended, late = draw.choice(calls), set()
        others = {each for each in calls if each is not ended and not each.is_cancelled}
        if ended.is_wait and not ended.is_cancelled:
            races.note_return(ended, order_of(calls))
            if not ended.is_timed:
                late = others - begun_before.get(ended, others)
                if not any(each.is_timed for each in others):
                    begun_before = dict.fromkeys(others, others) | begun_before
        assert {each for each in calls if races.refusal([each])} == late
        calls.remove(ended)


async def test_the_return_of_a_map_does_not_visit_all_others():
    races, visits = Races(), []
    calls = [Call(str(number), is_wait=True) for number in range(300)]
    while calls:
        races.note_return(calls[0], order_of(calls, lambda each: visits.append(each) or each))
        del calls[0]
    assert 300 <= len(visits) <= 3 * 300
