"""`retrying`: a step tries again before its task's function sees the error."""

import asyncio
from functools import partial
from types import SimpleNamespace

import pytest

from gaia_grpc.app import retrying, sleep, step
from gaia_grpc.client import Fail, Pause, Release, Retry, current_job
from tests.client.test_typed_failures import in_except
from tests.client.test_typed_second_runs import run_once
from tests.client.test_typed_second_times import Services
from tests.client.test_typed_waits import attempt
from tests.support.virtual_time import in_virtual_time


class Model:
    """Raises these errors, and then answers."""

    def __init__(self, *errors, writes=False):
        self._errors, self._writes, self._times_s = list(errors), writes, []

    async def ask(self, question: str) -> tuple[str, int]:
        self._times_s.append(asyncio.get_running_loop().time())
        if self._writes:
            current_job().write(f"try {len(self._times_s)}. ")
        if self._errors:
            raise self._errors.pop(0)
        return question, len(self._times_s)

    @property
    def delays_s(self):
        return [round(b - a, 3) for a, b in zip(self._times_s, self._times_s[1:], strict=False)]


def with_headers(headers, *, in_response=True):
    error = OSError()
    vars(error).update(
        {"response": SimpleNamespace(headers=headers)} if in_response else {"headers": headers}
    )
    return error


@pytest.mark.parametrize("place", ["a task", "outside a task", "without a step"])
@in_virtual_time
async def test_the_delay_doubles_and_the_value_keeps_its_type(place):
    async def body():
        ask = retrying(model.ask, attempts=4, on=(KeyError, OSError))
        call = ask("why") if place == "without a step" else step("ask", ask, question="why")
        assert await call == ("why", 4)

    model = Model(OSError(), KeyError(), OSError())
    await (attempt(body) if place == "a task" else body())
    assert [0.375 <= each / 2**at <= 0.5 for at, each in enumerate(model.delays_s)] == [True] * 3


@pytest.mark.parametrize(
    "error",
    [
        with_headers({"retry-after": "7"}),
        with_headers({"retry-after-ms": "7000"}),
        with_headers({"Retry-After": "7"}, in_response=False),
        Retry(after=7),
    ],
)
@in_virtual_time
async def test_it_waits_as_long_as_the_provider_asks(error):
    model = Model(error)
    await attempt(lambda: asyncio.gather(step("ask", retrying(model.ask), "why")))
    assert model.delays_s == [7]


@pytest.mark.parametrize(
    ("errors", "on"),
    [
        ([OSError(1), OSError(2), OSError(3)], OSError),
        ([OSError(), KeyError()], OSError),
        ([with_headers({"retry-after": "61"})], OSError),
        *(([each], Exception) for each in (Fail(), Pause(), Retry(from_start=True))),
    ],
)
@in_virtual_time
async def test_the_function_gets_the_last_error_or_one_that_allows_no_further_try(errors, on):
    model = Model(*errors)
    with pytest.raises(type(errors[-1])) as raised:
        await attempt(lambda: step("ask", retrying(model.ask, on=on), "why"))
    assert (raised.value, len(model.delays_s)) == (errors[-1], len(errors) - 1)


@in_virtual_time
async def test_the_output_of_failed_tries_is_discarded_and_each_attempt_has_all_tries():
    async def greet():
        greetings.append(current_job().write("Hello. "))

    async def body():
        await step("greet", greet)
        await step("ask", retrying(model.ask), "why")

    model, store, greetings = Model(*[OSError()] * 5, writes=True), {}, []
    with pytest.raises(OSError, match=r"^$"):
        await attempt(body, store)
    assert len(model.delays_s) == 2
    await attempt(body, store)
    assert (store["output"], len(greetings)) == ("Hello. try 6. ", 1)


@in_virtual_time
async def test_a_stopping_worker_does_not_wait_for_the_next_try():
    model, clock = Model(Retry(after=60)), asyncio.get_running_loop().time
    start_s = clock()
    with pytest.raises(Release):
        await run_once(lambda: step("ask", retrying(model.ask), "why"), {}, stop_after_s=1.5)
    assert (model.delays_s, round(clock() - start_s)) == ([], 2)


@in_virtual_time
async def test_a_step_inside_a_running_step_keeps_its_delays_while_the_worker_stops():
    async def agent():
        await step("ask", retrying(model.ask), "why")

    model = Model(Retry(after=5), Retry(after=5))
    await run_once(lambda: step("agent", agent), {}, stop_after_s=1.5)
    assert model.delays_s == [5, 5]


@in_virtual_time
async def test_it_may_be_inside_a_partial():
    async def body():
        assert await step("ask", partial(retrying(model.ask), "why")) == ("why", 2)

    model = Model(OSError(), writes=True)
    await attempt(body, store := {})
    assert store["output"] == "try 2. "


@pytest.mark.parametrize("error", [Fail(), Pause(), Retry(from_start=True)], ids=type)
@in_virtual_time
async def test_an_error_from_a_task_group_allows_no_further_try_either(error):
    model = Model(ExceptionGroup("tools", [OSError(), error]))
    with pytest.raises(type(error)):
        await attempt(lambda: step("ask", retrying(model.ask), "why"))
    assert model.delays_s == []


@in_virtual_time
async def test_no_further_try_begins_once_the_function_has_failed():
    async def refuse():
        await asyncio.sleep(1)
        raise Fail("no consent")

    model = Model(Retry(after=30))
    with pytest.raises(Fail, match="no consent"):
        await attempt(lambda: asyncio.gather(step("ask", retrying(model.ask), "why"), refuse()))
    assert model.delays_s == []


@in_virtual_time
async def test_a_timeout_ends_the_wait_for_the_next_try():
    async def body():
        with pytest.raises(TimeoutError):
            await asyncio.wait_for(step("ask", retrying(model.ask), "why"), 10)
        await sleep("pause", 1)

    model = Model(Retry(after=30))
    await attempt(body)
    assert model.delays_s == []


@pytest.mark.parametrize("writes", [False, True])
@in_virtual_time
async def test_the_next_try_repeats_only_the_failed_step_inside(writes):
    async def agent():
        current_job().write("x" * writes)
        await services.step("tool")
        await step("answer", services.step, "model")

    services = Services(model=2)
    await attempt(lambda: step("agent", retrying(agent)))
    assert services.calls == ["tool", "model", "model", "model"]


@in_virtual_time
async def test_there_is_no_next_try_once_a_step_inside_has_followed_the_failure():
    async def saga():
        await in_except(lambda: services.step("pay"), lambda: services.step("undo"))

    services = Services(pay=1)
    with pytest.raises(Fail, match="no retry, since 'undo'"):
        await attempt(lambda: step("saga", retrying(saga)))
    assert services.calls == ["pay", "undo"]


@pytest.mark.parametrize(
    ("function", "options", "text"),
    [
        ("ask", {}, r"retrying\(function\)"),
        (retrying(int), {}, r"retrying\(function\)"),
        (int, {"attempts": 0}, "from 1 on"),
        (int, {"attempts": 2.5}, "whole number"),
        (int, {"on": (OSError, "timeout")}, "class of exceptions"),
        (int, {"on": [OSError]}, "tuple"),
        (int, {"on": asyncio.CancelledError}, "class of exceptions"),
    ],
)
def test_a_wrong_argument_is_refused(function, options, text):
    with pytest.raises(Fail, match=text):
        retrying(function, **options)


async def test_outside_a_task_a_step_without_retrying_only_calls_its_function():
    assert await step("count", len, "ice") == 3
