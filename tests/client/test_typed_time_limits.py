"""A new sleep in a branch changes nothing about the stored races beside it."""

import asyncio
from contextlib import suppress
from functools import partial

import pytest

from gaia_grpc.app import After, sleep, step
from gaia_grpc.client._typed.stand_ins._local import LocalChildren
from tests.client.test_typed_second_times import Services
from tests.client.test_typed_waits import DAY, attempt, race, verdict
from tests.support.virtual_time import in_virtual_time


@pytest.mark.parametrize(
    ("winner", "begins_s", "step_s", "timeout_s"),
    [("signal", 1, 600, 7), ("sleep", 0, 600, 7), ("sleep", 1, 600, 0.1), ("sleep", 1, 6.5, 7)],
    ids=["a signal has won", "the old sleep is there", "it has timed out", "it has not lost"],
)
@in_virtual_time
async def test_a_new_sleep_changes_no_other_stored_order(
    winner, begins_s, step_s, timeout_s, monkeypatch
):
    async def slow_wait(children, wait, duration_s, real=LocalChildren.wait):
        await asyncio.sleep(0.01)  # as on a cluster
        return await real(children, wait, duration_s)

    async def book():
        calls.append("book")
        await asyncio.sleep(step_s)

    async def wait(begins_s):
        await asyncio.sleep(begins_s)
        await (sleep("limit", 6) if winner == "sleep" else verdict.wait(timeout=DAY))
        seen.append("wait")

    async def work(timeout_s):
        with suppress(TimeoutError):
            await asyncio.wait_for(step("book", book), timeout_s)
        seen.append("step")

    async def new_sleep():
        await asyncio.sleep(begins_s / 2)
        await sleep("end-of-day", DAY)

    async def body(is_retry):
        if is_retry:
            background.append(asyncio.create_task(new_sleep()))
        await asyncio.gather(wait(begins_s * is_retry), work(timeout_s if is_retry else 7))
        await services.step("publish")

    services, store, signals = Services(publish=1), {}, {verdict: After(6, "good")}
    calls, seen, background = [], [], []
    monkeypatch.setattr(LocalChildren, "wait", slow_wait)
    with pytest.raises(ConnectionError):
        await attempt(partial(body, False), store, signals=signals)
    await attempt(partial(body, True), store, signals=signals)
    assert (seen, calls) == (["wait", "step"] * 2, ["book"])


@pytest.mark.parametrize("sleeps", ["a", "ab"])
@in_virtual_time
async def test_a_retry_may_put_a_limit_beside_a_step_that_had_followed_sleeps(sleeps):
    async def first():
        for name in sleeps:
            await sleep(name, 1)
        with suppress(TimeoutError):
            await asyncio.wait_for(services.step("slow"), 1)
        await services.step("publish")

    services, store = Services(slow=1, publish=1), {}
    with pytest.raises(ConnectionError):
        await attempt(first, store)
    winners = await attempt(lambda: race(model=services.step("slow"), limit=sleep("c", 60)), store)
    assert winners == ["model"]
