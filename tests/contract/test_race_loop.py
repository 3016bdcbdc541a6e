"""The event loop of `make race` disturbs tests, but keeps the order on which asyncio relies."""

import asyncio

from tests.support.race_loop import MAX_STALL_ITERATION, STALL_S, RaceLoop


def run(seed, main, stall=lambda seconds: None):
    with asyncio.Runner(loop_factory=lambda: RaceLoop(seed, stall), debug=False) as runner:
        return runner.run(main())


def stalled_iteration(seed):
    events = []

    async def count():
        for _ in range(MAX_STALL_ITERATION):
            events.append("iteration")
            await asyncio.sleep(0)

    run(seed, count, events.append)
    assert events.count(STALL_S) == 1
    return events.index(STALL_S)


def test_the_loop_stalls_once_at_an_iteration_that_the_seed_chooses():
    assert stalled_iteration(1) == stalled_iteration(1) != stalled_iteration(2)


def test_tasks_change_places_but_none_overtakes_a_callback():
    async def main():
        order = []

        async def note(name):
            order.append(name)

        before = [asyncio.create_task(note(name)) for name in "ab"]
        asyncio.get_running_loop().call_soon(order.append, "-")
        await asyncio.gather(*before, note("c"), note("d"))
        return "".join(order)

    assert {run(seed, main) for seed in range(30)} == {"ab-cd", "ab-dc", "ba-cd", "ba-dc"}
