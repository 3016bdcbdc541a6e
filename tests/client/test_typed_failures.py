"""A failure that a step or map has followed stays, unless the function raises `Retry` from it."""

import asyncio
from contextlib import nullcontext, suppress
from functools import partial

import pytest

from gaia_grpc.app import sleep, step
from gaia_grpc.client import Fail, Pause, Retry, current_job
from tests.client.test_typed_second_times import Services
from tests.client.test_typed_waits import attempt, child
from tests.support.virtual_time import in_virtual_time


async def in_except(pay, undo):
    try:
        await pay()
    except ConnectionError:
        await undo()
        raise


async def in_finally(pay, undo):
    try:
        await pay()
    finally:
        await undo()


async def after_except(pay, undo):
    try:
        return await pay()
    except ConnectionError as error:
        failure = error
    await undo()
    raise ValueError("not paid") from failure


async def after_gather(pay, undo):
    [outcome] = await asyncio.gather(pay(), return_exceptions=True)
    await undo()
    raise outcome


async def after_wait(pay, undo):
    await asyncio.wait([task := asyncio.create_task(pay())])
    if task.exception():
        await undo()
    task.result()


async def in_branch(call):
    async def branch():
        await call()

    await asyncio.gather(branch())


SHAPES = in_except, in_finally, after_except, after_gather, after_wait


@pytest.mark.parametrize("branches", ["", "pay", "undo", "pay undo"])
@pytest.mark.parametrize("shape", SHAPES)
async def test_a_task_that_has_undone_a_step_fails_and_a_requeue_repeats_nothing(shape, branches):
    def call(name):
        own = partial(services.step, name)
        return partial(in_branch, own) if name in branches else own

    services, store = Services(pay=1), {}
    text = "no retry, since 'undo' has followed the failure of 'pay'.*Retry from error.*from_start"
    for _ in range(2):
        with pytest.raises(Fail, match=text) as raised:
            await attempt(partial(shape, call("pay"), call("undo")), store)
        assert raised.value.error_type in ("ConnectionError", "ValueError")
    assert services.calls == ["pay", "undo"]


@pytest.mark.parametrize("place", ["a step", "a branch"])
async def test_the_same_holds_inside(place):
    async def saga():
        await after_except(partial(services.step, "pay"), partial(services.step, "undo"))

    services = Services(pay=1)
    with pytest.raises(Fail, match="no retry, since 'undo'"):
        await attempt(lambda: step("saga", saga) if place == "a step" else in_branch(saga))


async def test_a_child_may_have_undone_a_step_too():
    pay, undo = partial(Services(pay=1).step, "pay"), partial(child.map, "undo", [None])
    with pytest.raises(Fail, match="no retry, since 'undo'"):
        await attempt(partial(in_except, pay, undo))


@pytest.mark.parametrize("request_", [Retry, Pause])
@pytest.mark.parametrize("is_of_step", [False, True])
async def test_only_the_function_itself_can_ask_to_repeat_the_step(request_, is_of_step):
    async def pay():
        calls.append("pay")
        if len(calls) == 1:
            raise request_() if is_of_step else ConnectionError

    async def body():
        try:
            await step("pay", pay)
        except Exception as error:
            await step("alert", int)
            if is_of_step:
                raise
            raise request_() from error

    calls, store = [], {}
    with pytest.raises(Fail if is_of_step else request_):
        await attempt(body, store)
    with pytest.raises(Fail) if is_of_step else nullcontext():
        await attempt(body, store)
    assert len(calls) == 2 - is_of_step


@pytest.mark.parametrize("error", [OSError, Retry])
@pytest.mark.parametrize("place", ["after", "in except", "inside a step"])
async def test_another_error_repeats_no_step_that_a_fallback_has_replaced(error, place):
    def line():
        if current_job().attempt == 1:
            raise error

    async def pay():
        try:
            await services.step("card")
        except ConnectionError:
            if place == "in except" and "invoice" in services.calls:
                line()
            await services.step("invoice")
        if place == "in except":
            await sleep("pause", 1)
        line()

    services, store = Services(card=1), {}
    body = partial(step, "pay", pay) if place == "inside a step" else pay
    with pytest.raises(error) as raised:
        await attempt(body, store)
    await attempt(body, store)
    assert services.calls == ["card", "invoice"]
    if place == "after":
        assert "failed step 'card', since 'invoice'" in raised.value.__notes__[0]


@in_virtual_time
async def test_a_step_whose_branch_has_cleaned_up_after_its_cancellation_is_not_repeated():
    async def body():
        write, unlock = (partial(services.step, each) for each in ("slow write", "unlock"))
        async with asyncio.TaskGroup() as group:
            group.create_task(in_finally(write, unlock))
            await asyncio.sleep(1)
            group.create_task(services.step("mail"))

    services = Services(**{"slow write": 1, "mail": 1})
    with pytest.raises(Fail, match="'unlock' has followed the failure of 'slow write'"):
        await attempt(body)


async def prefetch(services):
    picture = asyncio.create_task(services.step("flaky"))
    await asyncio.sleep(1)
    await services.step("text")
    await picture


async def batch(services):
    async def one(name):
        async with slots:
            await asyncio.wait_for(services.step(name), 60)

    slots = asyncio.Semaphore(1)
    for each in await asyncio.gather(*map(one, ["flaky", "text"]), return_exceptions=True):
        if each is not None:
            raise each


async def with_failed_fallback(services):
    async def fallback():
        with suppress(KeyError):
            await step("fallback", {}.pop, "missing")

    await in_except(partial(services.step, "flaky"), fallback)
    await services.step("text")


@pytest.mark.parametrize("shape", [prefetch, batch, with_failed_fallback])
@in_virtual_time
async def test_a_retry_repeats_a_failure_that_no_step_has_reacted_to(shape):
    services, store = Services(flaky=1), {}
    with pytest.raises(ConnectionError):
        await attempt(partial(shape, services), store)
    await attempt(partial(shape, services), store)
    assert sorted(services.calls) == ["flaky", "flaky", "text"]


async def test_a_step_that_raises_one_error_object_twice_is_still_retried():
    async def ask():
        raise error

    async def body():
        with suppress(OSError):
            await step("ask", ask)
        await step("backoff", int)
        await step("ask", ask)

    error = OSError()
    with pytest.raises(OSError, match=r"^$"):
        await attempt(body)
