"""A step that awaits a cancelled task raises `CancelledError`, although nobody has cancelled it."""

import asyncio
from contextlib import suppress
from functools import partial

import pytest

from gaia_grpc.app import retrying, sleep, step
from gaia_grpc.client import Release
from tests.client.test_typed_holds import Flow
from tests.client.test_typed_replay_cancellations import await_cancelled_helper
from tests.client.test_typed_replay_paths import interrupt, lines_of, store_lines
from tests.client.test_typed_second_runs import run_once
from tests.client.test_typed_waits import attempt
from tests.support.virtual_time import in_virtual_time


async def result_of(task) -> str:
    return await task


@in_virtual_time
async def test_a_flow_whose_worker_stops_begins_no_wait_after_such_a_step():
    async def ask():
        await asyncio.sleep(5)
        await await_cancelled_helper(flow.calls)

    async def body():
        with suppress(asyncio.CancelledError):
            await step("ask", ask)
        await flow.sequence("sleep:pause publish")()

    flow = Flow()
    with pytest.raises(Release) as ending:
        await run_once(body, flow.store, stop_after_s=1)
    assert ending.type is Release
    await attempt(body, flow.store)
    assert flow.calls == ["ask", "ask", "publish"]


async def fail(calls):
    calls.append("ask")
    raise ValueError("no answer")


@pytest.mark.parametrize("ask", [await_cancelled_helper, fail])
@in_virtual_time
async def test_such_an_outcome_stays_like_an_error_if_it_has_lost_its_place_in_the_order(ask):
    async def body():
        with suppress(asyncio.CancelledError, ValueError):
            await step("ask", partial(ask, flow.calls))
        await flow.sequence("draft sleep:first sleep:second publish")()

    await (flow := Flow()).begin(body)
    first, *rest = lines_of(flow.store)
    store_lines(flow.store, [first | {"at": None}, *rest])
    await attempt(body, flow.store)
    assert flow.calls == ["publish"]


@pytest.mark.parametrize("limit", ["the attempt", "the function"])
@in_virtual_time
async def test_a_retry_repeats_all_steps_that_a_timeout_has_reached_through_a_shared_task(limit):
    async def body(delay_s):
        page = asyncio.create_task(asyncio.sleep(delay_s, "page"))
        summary = asyncio.create_task(step("summary", partial(result_of, page)))
        await asyncio.sleep(1)
        async with asyncio.timeout(30 if limit == "the function" else None):
            await step("mark", partial(result_of, page))
        return [str(each) for each in await asyncio.gather(summary, return_exceptions=True)]

    store = {}
    if limit == "the attempt":
        await interrupt(partial(body, 60), store, 30, is_lost=False)
    else:
        with pytest.raises(TimeoutError):
            await attempt(partial(body, 60), store)
    assert await attempt(partial(body, 2), store) == ["page"]


@pytest.mark.parametrize("has_retrying", [False, True])
@in_virtual_time
async def test_a_second_try_repeats_the_inner_step_that_the_end_of_the_first_has_cancelled(
    has_retrying,
):
    async def agent() -> str:
        page = asyncio.create_task(asyncio.sleep(delays_s.pop(0), "page"))
        summary = asyncio.create_task(step("summary", partial(result_of, page)))
        await asyncio.wait_for(page, 30 if has_retrying else None)
        return await summary

    async def after_timeout():
        with suppress(TimeoutError):
            await asyncio.wait_for(step("agent", agent), 30)
        await asyncio.sleep(1)
        return await step("agent", agent)

    delays_s = [60, 1]
    body = partial(step, "agent", retrying(agent)) if has_retrying else after_timeout
    async with asyncio.timeout(40):
        assert await attempt(body) == "page"


@pytest.mark.parametrize("is_cancelled_again", [False, True])
@in_virtual_time
async def test_a_step_that_cleans_up_after_a_timeout_may_end_with_a_cancellation(
    is_cancelled_again,
):
    async def clean_up():
        await asyncio.sleep(60 * is_cancelled_again)
        await await_cancelled_helper(flow.calls)

    async def body():
        with suppress(TimeoutError):
            async with asyncio.timeout(10), asyncio.timeout(5):
                try:
                    await step("ask", asyncio.sleep, 60)
                finally:
                    await step("clean-up", clean_up)
        await flow.sequence("draft sleep:pause publish")()

    await attempt(body, (flow := Flow()).store)
    assert flow.calls == ["ask"] * (not is_cancelled_again) + ["draft", "publish"]
    assert any("raised" in each for each in lines_of(flow.store)) != is_cancelled_again


@pytest.mark.parametrize(
    ("handled", "call"),
    [
        (ValueError, partial(step, "ask", asyncio.sleep, 60)),
        (asyncio.CancelledError, partial(sleep, "pause", 60)),
    ],
)
@in_virtual_time
async def test_a_branch_that_cancels_itself_after_an_error_is_replayed_alike(handled, call):
    async def branch():
        try:
            raise handled
        except handled:
            asyncio.current_task().cancel()
            await call()

    async def body():
        await asyncio.wait([task := asyncio.create_task(branch())])
        assert task.cancelled()
        await flow.sequence("draft sleep:later publish")()

    await attempt(body, (flow := Flow()).store)
    assert flow.calls == ["draft", "publish"]
    assert not any("raised" in each for each in lines_of(flow.store))
