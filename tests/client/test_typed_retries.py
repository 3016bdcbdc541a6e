"""Which caught errors a retry keeps, and what a failed flow says about its cause."""

import asyncio
import math
from collections import Counter
from contextlib import suppress
from enum import Enum, StrEnum
from uuid import UUID, uuid4

import pytest
from pydantic import BaseModel, Field

from gaia_grpc.app import App, step
from gaia_grpc.client import Fail, Retry
from tests.client.test_typed_replay import echo
from tests.support.virtual_time import in_virtual_time


async def attempt(body, store=None):
    async def function(_: None) -> list[str] | None:
        return await body()

    return await App().flow("flow")(function).local(None, store)


async def throw(error) -> None:
    raise error


class Fallback:
    """A flow that publishes the answer of a step, or a fallback."""

    def __init__(self, *answers):
        self.answers, self.published, self.store = list(answers), [], {}
        self.child = App().task("publish")(self.publish)

    async def publish(self, text: str) -> str:
        self.published.append(text)
        return await throw(Fail("broken")) if text == "bad" else text

    async def ask(self) -> str:
        answer = self.answers.pop(0)
        return await throw(answer) if isinstance(answer, Exception) else answer

    async def run(self, then=None):
        async def body():
            try:
                text = await step("ask", self.ask)
            except OSError as error:
                self.caught, text = error, str(error)
            self.results = await self.child.map("publish", ["title", text])
            return await then(self) if then else self.results

        return await attempt(body, self.store)


async def later_step(_):
    await step("later", throw, KeyError())


async def wrapped(flow):
    try:
        await later_step(flow)
    except KeyError:
        raise Fail("wrapped") from None


async def timed_out(_):
    await asyncio.wait_for(step("later", asyncio.Event().wait), 0.01)


async def grouped_child(flow):
    raise ExceptionGroup("failed", flow.results[1:])


async def caused_by_child(flow):
    raise KeyError from flow.results[1]


@pytest.mark.parametrize("then", [later_step, wrapped, timed_out, grouped_child, caused_by_child])
async def test_a_fallback_stays_if_a_child_or_a_later_step_fails(then):
    async def succeed(_):
        return [await step("later", lambda: "done")]

    flow = Fallback(OSError("bad"), "best")
    with pytest.raises((KeyError, Fail, TimeoutError)):
        await flow.run(then)
    assert await flow.run(succeed) == ["done"]
    assert (flow.answers, flow.published) == (["best"], ["title", "bad"])


async def test_a_retry_on_another_path_replaces_only_the_children_that_differ():
    async def then(flow):
        raise Retry from flow.caught

    flow = Fallback(OSError("a"), OSError("b"), OSError("a"), "best")
    for _ in range(3):
        with pytest.raises(Retry):
            await flow.run(then)
    assert await flow.run() == ["title", "best"]
    assert flow.published == ["title", "a", "b", "best"]


class Stamped(BaseModel):
    id: UUID = Field(default_factory=uuid4)


@App().task("stamp")
async def stamp(_: Stamped | None) -> None:
    pass


async def test_a_changing_argument_is_named_and_a_retry_replaces_its_child_only_once():
    async def body(has_bug=False):
        with suppress(OSError):
            await step("ask", throw, OSError())
        await (throw(KeyError()) if has_bug else stamp.map("stamp", [Stamped()]))

    store = {}
    for child_count in (1, 2):
        with pytest.raises(Fail, match=r"Stamped.id changes.*default_factory.*in a step.*Rename"):
            await attempt(body, store)
        assert len(store["children"]) == child_count
        with pytest.raises(KeyError):
            await attempt(lambda: body(has_bug=True), store)


async def test_a_result_with_the_error_of_a_child_names_it():
    with pytest.raises(Fail, match=r"error of a child.*Raise or replace.*broken"):
        await Fallback("bad").run()


@pytest.mark.parametrize("number", [math.inf, math.nan])
async def test_a_float_that_json_lacks_is_named(number):
    def annotated() -> list[float]:
        return [number]

    for function in (annotated, lambda: number):
        with pytest.raises(Fail, match=r"inf or nan.*for it$"):
            await attempt(lambda function=function: step("score", function))


@pytest.mark.parametrize("enum", [Enum, StrEnum])
async def test_reading_what_a_copy_lacks_names_the_remedy(enum):
    refusal = OSError()
    refusal.level = enum("Level", "LOW").LOW

    async def body():
        try:
            await step("ask", throw, refusal)
        except OSError as error:
            await stamp.map(error.level.name, [None])

    with pytest.raises(AttributeError, match=r"stored copy.*inside the step"):
        await attempt(body)


async def test_caught_errors_that_do_not_fit_fail_the_task_rather_than_change():
    async def body():
        for number in range(80):
            with suppress(OSError):
                await step(str(number), throw, OSError(number, "x" * 8_000))

    with pytest.raises(Fail, match="1 MiB") as raised:
        await attempt(body)
    assert raised.value.error_type == "StepsTooLarge"


async def test_a_replay_takes_no_other_branch_after_an_error_class_was_renamed():
    declined, store, branches = type("Declined", (ValueError,), {}), {}, []

    async def body():
        try:
            await step("charge", throw, declined())
        except declined:
            branches.append("invoice")
        except Exception:
            branches.append("give up")
        await step("mail", throw, OSError("down"))

    with pytest.raises(OSError, match="down"):
        await attempt(body, store)
    declined.__qualname__, declined = "Gone", type("Refused", (ValueError,), {})
    with pytest.raises(Fail, match=r"step 'charge': .*Declined .* not loaded") as raised:
        await attempt(body, store)
    assert (raised.value.error_type, branches) == ("StepChanged", ["invoice"])


class Steps:
    """Each of the `flaky` steps fails in its first call."""

    def __init__(self, *flaky):
        self.flaky, self.calls, self.store = flaky, Counter(), {}

    def __call__(self, name, delay_s=0):
        return step(name, self._call, name, delay_s)

    async def _call(self, name, delay_s) -> str:
        is_first = not self.calls[name]
        self.calls[name] += 1
        await echo(name, delay_s if is_first else 0)
        return await throw(OSError(name)) if is_first and name in self.flaky else name

    async def send(self, prefix=""):
        try:
            await self(f"{prefix}mail")
        except OSError:
            await self(f"{prefix}mail again")

    async def retried(self, body, error=OSError):
        """Returns the steps that the second attempt has repeated."""
        with pytest.raises(error):
            await attempt(body, self.store)
        await attempt(body, self.store)
        return {name for name, count in self.calls.items() if count > 1}


@pytest.mark.parametrize("is_nested", [False, True])
async def test_a_retry_repeats_only_the_step_that_ended_the_attempt(is_nested, caplog):
    steps = Steps("mail", "answer")

    async def agent() -> None:
        await steps.send()
        await steps("answer")

    body = (lambda: step("agent", agent)) if is_nested else agent
    assert await steps.retried(body) == {"answer"}
    assert not caplog.records


async def test_a_failed_fallback_is_repeated_without_the_step_that_it_replaces():
    steps = Steps("mail", "mail again")
    assert await steps.retried(steps.send) == {"mail again"}


@in_virtual_time
async def test_a_concurrent_branch_keeps_an_error_only_if_it_has_continued():
    steps = Steps("first", "second", "mail")

    async def later():
        await steps("slow", 5)
        await steps.send()

    async def body():
        calls = steps("first"), steps("second", 1), later()
        for each in await asyncio.gather(*calls, return_exceptions=True):
            if isinstance(each, OSError):
                raise each

    assert await steps.retried(body) == {"first", "second"}


@in_virtual_time
async def test_a_caught_error_stays_if_its_step_finishes_after_the_attempt_has_failed():
    store, caught = {}, []

    async def fail_after(delay_s) -> None:
        await asyncio.sleep(delay_s)
        raise OSError("down")

    async def ask_twice():
        try:
            await step("ask", fail_after, 2)
        except OSError as error:
            caught.append(error)
            await step("ask", asyncio.sleep, 5)

    async def body():
        calls = list(map(asyncio.create_task, (step("first", fail_after, 1), ask_twice())))
        await asyncio.sleep(3)
        await asyncio.gather(*calls)

    for _ in range(2):
        with pytest.raises(OSError, match="down"):
            await attempt(body, store)
    assert len(caught) == 2


@in_virtual_time
async def test_a_retry_repeats_all_steps_that_one_timeout_has_cancelled():
    steps = Steps("mail")

    async def body():
        await steps.send()
        async with asyncio.timeout(1):
            await asyncio.gather(*(steps(name, 60) for name in "abc"))

    assert await steps.retried(body, TimeoutError) == set("abc")


@in_virtual_time
async def test_a_step_that_finished_while_the_final_error_was_handled_is_named():
    steps = Steps("mail", "charge")

    async def charge():
        try:
            await steps("charge")
        finally:
            await steps("release", 2)

    async def body():
        await steps.send()
        await asyncio.gather(charge(), steps("sibling", 1))

    with pytest.raises(Fail, match="since 'release' has followed the failure of 'charge'"):
        await attempt(body)


async def test_a_retry_from_the_start_repeats_steps_and_children_once(caplog):
    steps, flow = Steps("charge"), Fallback()

    async def body():
        await steps("reserve")
        await flow.child.map("publish", ["seat"])
        try:
            await steps("charge")
        except OSError as error:
            await steps("release")
            raise Retry(from_start=True) from error
        await steps("confirm")

    steps.flaky += ("confirm",)
    with pytest.raises(Retry):
        await attempt(body, steps.store)
    await steps.retried(body)
    assert steps.calls == {"reserve": 2, "charge": 2, "release": 1, "confirm": 2}
    assert (flow.published, caplog.messages) == (["seat", "seat"], [])


@in_virtual_time
async def test_a_step_that_its_failed_sibling_has_cancelled_keeps_its_caught_errors():
    steps = Steps("mail", "other")

    async def agent() -> None:
        await steps.send()
        await steps("answer", 60)

    async def body():
        async with asyncio.TaskGroup() as group:
            group.create_task(step("agent", agent))
            group.create_task(steps("other", 1))

    assert await steps.retried(body, ExceptionGroup) == {"answer", "other"}
