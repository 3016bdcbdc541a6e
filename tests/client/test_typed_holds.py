"""A run that leaves its stored path is held before any new effect. `local` raises that at once."""

import asyncio
import json
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from uuid import uuid4

import pytest
from gaia.task.v1.task_pb2 import TASK_STATE_CANCELLED
from pydantic import BaseModel

from gaia_grpc.app import After, App, patched, sleep, step
from gaia_grpc.client import Fail, Retry, current_job
from gaia_grpc.client._typed.stand_ins._local import advance_clock
from gaia_grpc.client._typed.values._arguments import Arguments
from gaia_grpc.client.jobs import _Suspend
from gaia_grpc.errors import TaskCancelledError
from tests.client.test_typed_second_runs import run_once
from tests.client.test_typed_waits import DAY, attempt, verdict
from tests.support.virtual_time import in_virtual_time


class Flow:
    """Its first code runs until it waits. `calls` has the effects since then."""

    def __init__(self):
        self.store, self.calls = {}, []
        self.child = App().task("child")(self.do)

    async def do(self, effect: str) -> str:
        self.calls.append(effect)
        return effect

    async def mark(self, student, *_) -> str:
        return await self.do(student)

    def sequence(self, text):
        """Each word is a step, or has the prefix `map:` or `sleep:`."""

        async def body():
            for kind, _, name in (each.rpartition(":") for each in text.split()):
                if kind == "sleep":
                    await sleep(name, 1)
                else:
                    await (self.child.map(name, [name]) if kind else step(name, self.do, name))

        return body

    async def begin(self, body, waits=1):
        for _ in range(waits):
            with pytest.raises(_Suspend):
                await run_once(body, self.store)
            advance_clock(self.store)
        self.calls.clear()

    async def assert_held(self, body, text):
        stored = self.store.get("checkpoint"), len(self.store["children"])
        with pytest.raises(Fail, match=text) as raised:
            await attempt(body, self.store)
        assert (raised.value.error_type, self.calls) == ("StepChanged", [])
        assert (self.store.get("checkpoint"), len(self.store["children"])) == stored


@pytest.mark.parametrize(
    ("old", "new", "call", "stored"),
    [
        ("a b sleep:w", "a c sleep:w", "calls the step 'c'", "step 'b'"),
        ("a b sleep:w", "b a sleep:w", "calls the step 'b'", "step 'a'"),
        ("a b sleep:w", "a sleep:w", "calls the sleep 'w'", "step 'b'"),
        ("a b sleep:w", "a", "returns", "step 'b'"),
        ("a sleep:w", "a b sleep:w", "calls the step 'b'", "sleep 'w'"),
        ("a map:m", "a map:n", "calls the map 'n'", "map 'm'"),
        ("map:m", "map:n", "calls the map 'n'", "map 'm'"),
        ("map:m", "m", "calls the step 'm'", "map 'm'"),
        ("map:m", "", "returns", "map 'm'"),
    ],
)
async def test_a_hold_names_both_calls_and_a_rollback_ends_it(old, new, call, stored):
    await (flow := Flow()).begin(flow.sequence(old))
    text = f"{call} where it had called the {stored}. Roll the code back.*`patched`"
    await flow.assert_held(flow.sequence(new), text)
    await attempt(flow.sequence(f"{old} z"), flow.store)
    assert flow.calls == ["z"]


async def in_task_group(calls):
    async with asyncio.TaskGroup() as group:
        for each in calls:
            group.create_task(each)


JOINS = {
    "gather": lambda calls: asyncio.gather(*calls),
    "wait": lambda calls: asyncio.wait([asyncio.create_task(each) for each in calls]),
    "wait_for": lambda calls: asyncio.wait_for(asyncio.gather(*calls), 60),
    "task": lambda calls: asyncio.create_task(in_task_group(calls)),
    "group": in_task_group,
}


@pytest.mark.parametrize("join", JOINS)
@pytest.mark.parametrize(
    ("old", "stored"), [("charge sleep:w", "step 'charge'"), ("map:charge", "map 'charge'")]
)
async def test_concurrent_steps_that_replace_a_stored_call_are_held(join, old, stored):
    async def body():
        await JOINS[join]([step(name, flow.mark, name) for name in ("card", "mail")])

    await (flow := Flow()).begin(flow.sequence(old))
    await flow.assert_held(body, f"the step 'card' where it had called the {stored}")
    await attempt(flow.sequence(f"{old} z"), flow.store)
    assert flow.calls == ["z"]


@in_virtual_time
async def test_a_branch_may_overtake_a_stored_call_that_the_function_can_still_reach():
    async def body():
        lock = asyncio.Lock()

        async def prefetch():
            await step("plan", asyncio.sleep, 5)
            async with lock:
                await step("picture", asyncio.sleep, 60)

        async with asyncio.TaskGroup() as group:
            group.create_task(prefetch())
            await asyncio.sleep(2)
            async with lock:
                await step("text", asyncio.sleep, 10)
        return "done"

    run = asyncio.create_task(run_once(body, store := {}))
    await asyncio.wait([run], timeout=30)
    run.cancel()
    await asyncio.wait([run])
    assert b'"text"' in store["checkpoint"]
    assert await attempt(body, store) == "done"


async def wait_in_timeout(task):
    async with asyncio.timeout(2):
        await asyncio.wait([task])


LIMITED_WAITS = {
    "wait": lambda task: asyncio.wait([task], timeout=2),
    "timeout": wait_in_timeout,
    "wait_for": lambda task: asyncio.wait_for(asyncio.wait([task]), 2),
    "shield": lambda task: asyncio.wait_for(asyncio.shield(task), 2),
}


@pytest.mark.parametrize("wait", LIMITED_WAITS)
@in_virtual_time
async def test_a_retry_repeats_a_step_that_has_outlasted_the_wait_for_it(wait):
    async def ask() -> str:
        await asyncio.sleep(5)
        if outages:
            raise outages.pop()
        return "done"

    async def body():
        answer = asyncio.create_task(step("ask", ask))
        with suppress(TimeoutError):
            await LIMITED_WAITS[wait](answer)
        await step("say-it-is-slow", flow.do, "slow")
        return await answer

    flow, outages = Flow(), [ConnectionError()]
    with pytest.raises(ConnectionError):
        await attempt(body, flow.store)
    assert (await attempt(body, flow.store), flow.calls) == ("done", ["slow"])


async def test_a_wait_that_a_branch_of_a_held_run_begins_does_not_end_the_hold():
    async def body():
        branches.append(asyncio.create_task(verdict.wait(timeout=DAY)))
        await step("letters", flow.do, "letters")

    await (flow := Flow()).begin(flow.sequence("map:letters"))
    branches = []
    for _ in range(2):
        with pytest.raises(Fail, match="where it had called the map 'letters'"):
            await attempt(body, flow.store)


async def test_an_empty_map_of_a_flow_without_steps_is_no_new_call():
    async def body():
        await flow.child.map("none", [])
        await flow.sequence("map:a map:b")()

    flow = Flow()
    await attempt(body)
    assert flow.calls == ["a", "b"]


@in_virtual_time
async def test_a_slow_branch_whose_wait_began_beside_an_interrupted_step_is_no_change():
    async def remind():
        await asyncio.sleep(30)
        await sleep("reminder", DAY)

    async def body():
        reminder = asyncio.create_task(remind())
        await step("draft", asyncio.sleep, 60)
        await reminder

    run = asyncio.create_task(run_once(body, store := {}))
    await asyncio.wait([run], timeout=40)
    run.cancel()
    await asyncio.wait([run])
    assert len(store["children"]) == 1
    await attempt(body, store)


@in_virtual_time
async def test_a_renamed_step_of_a_branch_is_known_by_its_arguments():
    async def body(name):
        await asyncio.gather(step(name, flow.do, "mail"), step("sms", flow.do, "sms"))
        await sleep("pause", 1)

    await (flow := Flow()).begin(partial(body, "mail"))
    await flow.assert_held(
        partial(body, "email"), "step 'email' where it had called the step 'mail'"
    )


@in_virtual_time
async def test_a_step_with_the_arguments_of_a_slower_branch_is_no_renamed_one():
    async def second():
        with suppress(TimeoutError):
            await asyncio.wait_for(step("look-up", asyncio.sleep, 600), 100)
        await step("second", flow.mark, "ana")

    async def first(has_begun):
        if has_begun:
            await step("first", flow.mark, "ana")

    async def body(has_begun):
        await asyncio.gather(first(has_begun), second())
        await sleep("pause", 1)

    await (flow := Flow()).begin(partial(body, False))
    await attempt(partial(body, True), flow.store)
    assert flow.calls == ["ana"]


@in_virtual_time
async def test_a_step_that_a_fallback_has_followed_does_not_run_again_under_a_longer_timeout():
    async def charge():
        flow.calls.append("card")
        await asyncio.sleep(45)

    async def body(timeout_s):
        try:
            await asyncio.wait_for(step("card", charge), timeout_s)
        except TimeoutError:
            await step("invoice", flow.do, "invoice")
        await sleep("pause", 1)

    await (flow := Flow()).begin(partial(body, 30))
    await flow.assert_held(partial(body, 60), "no longer cancels the step 'card'.*step 'invoice'")


async def test_a_step_that_a_retry_has_kept_is_compared_again():
    async def body(name):
        try:
            await step("ask", attempts.pop)
        except IndexError as error:
            await step(name, flow.do, "report")
            raise Retry from error
        await step(name, flow.do, "report")
        await sleep("pause", 1)

    flow, attempts = Flow(), []
    with pytest.raises(Retry):
        await attempt(partial(body, "report"), flow.store)
    attempts.append(2)
    await flow.begin(partial(body, "report"))
    await flow.assert_held(partial(body, "tell"), "where it had called the step 'report'")


@pytest.mark.parametrize("name", ["mail-{at}", "mail-{each}"])
async def test_the_hold_of_a_loop_over_a_set_says_to_sort_it(name):
    async def body(order):
        for at, each in enumerate(order):
            await step(name.format(at=at, each=each), flow.do, each)
        await sleep("pause", 1)

    await (flow := Flow()).begin(partial(body, "ab"))
    await flow.assert_held(partial(body, "ba"), "sort.*set")


async def test_local_counts_the_attempts_and_holds_a_step_that_is_named_after_them():
    async def body():
        attempts.append(number := current_job().attempt)
        await step(f"ask-{number}", int)
        raise ValueError("no JSON")

    store, attempts = {}, []
    with pytest.raises(ValueError, match="no JSON"):
        await attempt(body, store)
    with pytest.raises(Fail, match=r"'ask-2' where it had called the step 'ask-1'.*job.attempt"):
        await attempt(body, store)
    assert attempts == [1, 2]


async def test_old_code_may_pass_a_patch_whose_step_has_failed():
    async def body(is_new):
        await step("draft", flow.do, "draft")
        if is_new and await patched("check"):
            await step("check", [].pop)
        await flow.sequence("publish sleep:pause")()

    flow = Flow()
    with pytest.raises(IndexError):
        await attempt(partial(body, True), flow.store)
    await flow.begin(partial(body, False))
    await attempt(partial(body, True), flow.store)


@pytest.mark.parametrize("rest", ["publish sleep:pause", "map:publish", "gather"])
@in_virtual_time
async def test_old_code_may_pass_a_stored_patch_whose_step_was_interrupted(rest):
    async def body(is_new):
        listener = asyncio.create_task(verdict.wait(timeout=DAY))
        await step("draft", flow.do, "draft")
        if is_new and await patched("check"):
            await step("check", asyncio.sleep, 60)
        if rest == "gather":
            await asyncio.gather(step("publish", flow.do, "publish"))
        await flow.sequence(rest.replace("gather", "mail sleep:pause"))()
        listener.cancel()

    flow = Flow()
    run = asyncio.create_task(run_once(partial(body, True), flow.store))
    await asyncio.wait([run], timeout=30)
    run.cancel()
    await asyncio.wait([run])
    assert b'"patched":true' in flow.store["checkpoint"]
    with pytest.raises(_Suspend):
        await run_once(partial(body, False), flow.store)
    await attempt(partial(body, True), flow.store)
    assert flow.calls.count("publish") == 1
    assert b'"step":"check"' not in flow.store["checkpoint"]


@pytest.mark.parametrize("is_in_branch", [False, True])
@in_virtual_time
async def test_a_used_patch_stays_true_for_its_code_after_a_worker_has_dropped_it(is_in_branch):
    async def body(has_patch):
        if has_patch:
            [value] = await asyncio.gather(patched("p")) if is_in_branch else [await patched("p")]
            assert value
        await asyncio.gather(step("check", flow.do, "check"))
        await flow.sequence("sleep:first publish sleep:second")()

    await (flow := Flow()).begin(partial(body, True))
    await flow.begin(partial(body, False))
    await attempt(partial(body, True), flow.store)
    assert flow.calls == []


async def test_a_branch_of_old_code_does_not_give_up_the_patch_of_an_open_wait():
    async def body(is_new):
        if is_new and await patched("pause"):
            await sleep("pause", 1)
        listener = asyncio.create_task(verdict.wait(timeout=DAY))
        await step("publish", flow.do, "publish")
        listener.cancel()

    await (flow := Flow()).begin(partial(body, True))
    with pytest.raises(Fail, match="where it had called the sleep 'pause'"):
        await attempt(partial(body, False), flow.store)
    await attempt(partial(body, True), flow.store)
    assert flow.calls == ["publish"]


@in_virtual_time
async def test_a_patch_keeps_its_value_if_a_branch_makes_a_new_call_before_it():
    async def body():
        branch = asyncio.create_task(step("slow", asyncio.sleep, 40))
        await asyncio.sleep(1)
        values.append(await patched("check"))
        await step("check", asyncio.sleep, 60)
        await branch

    store, values = {}, []
    for kill_s in (30, 50, None):
        run = asyncio.create_task(run_once(body, store))
        await asyncio.wait([run], timeout=kill_s)
        run.cancel()
        await asyncio.wait([run])
    assert values == [True] * 3


@pytest.mark.parametrize(("sent_s", "has_slept"), [(5, False), (10, True)])
async def test_a_signal_counts_for_a_sleep_that_began_without_it(sent_s, has_slept):
    async def body(signal):
        if signal:  # as on a cluster, the signal is now a child
            await asyncio.create_task(signal.wait(timeout=DAY))
        return [await sleep("pause", 10, unless=signal)]

    await (flow := Flow()).begin(partial(body, None))
    signals = {verdict: After(sent_s, "good")}
    assert await attempt(partial(body, verdict), flow.store, signals=signals) == [has_slept]


async def test_a_signal_does_not_hide_that_an_operator_has_cancelled_such_a_sleep():
    async def body(signal):
        if signal:
            await asyncio.create_task(signal.wait(timeout=DAY))
        await sleep("pause", 10, unless=signal)

    await (flow := Flow()).begin(partial(body, None))
    flow.store["children"][0].state = TASK_STATE_CANCELLED
    with pytest.raises((Fail, TaskCancelledError), match="cancelled"):
        await attempt(partial(body, verdict), flow.store, signals={verdict: After(5, "good")})


@pytest.mark.parametrize("is_concurrent", [False, True])
@pytest.mark.parametrize(("old", "new"), [("bc", "abc"), ("b", "ab"), ("abc", "bc"), ("ab", "ba")])
async def test_no_student_gets_the_stored_mark_of_another(old, new, is_concurrent):
    async def body(roster):
        calls = [
            partial(step, f"mark-{at}", flow.mark, each, uuid4()) for at, each in enumerate(roster)
        ]
        if is_concurrent:
            await asyncio.gather(*(each() for each in calls))
        else:
            for each in calls:
                await each()
        await sleep("pause", 1)

    await (flow := Flow()).begin(partial(body, old))
    await flow.assert_held(partial(body, new), r"moved between the step 'mark-\d' and.*partial")


@pytest.mark.parametrize(
    ("models", "is_held"),
    [("large small small", False), ("large huge huge", False), ("large small -", True)],
)
async def test_steps_outside_a_loop_may_change_their_constants_unless_they_swap(models, is_held):
    async def body(draft, review, summary):
        await step("draft", flow.mark, "essay", draft)
        await step("review", flow.mark, "essay", review)
        await sleep("pause", 1)
        await step("summary", flow.mark, "essay", summary)

    first = "small", "large" if is_held else "small", "small"
    await (flow := Flow()).begin(partial(body, *first))
    if is_held:
        await flow.assert_held(partial(body, *models.split()), "'draft' and the step 'review'")
    else:
        await attempt(partial(body, *models.split()), flow.store)


async def test_a_branch_may_change_the_argument_of_a_step_that_is_running():
    async def ask(name, delay_s):
        history.append(await step(name, lambda *_: asyncio.sleep(delay_s, name), history))

    async def body():
        history.clear()
        await asyncio.gather(ask("slow", 0.02), ask("quick", 0))
        await sleep("pause", 1)
        return await step("copy", list, history)

    history = []
    assert sorted(await attempt(body)) == ["quick", "slow"]


@dataclass
class Message:
    text: str
    id: str = field(default_factory=lambda: uuid4().hex)


def test_a_checksum_does_not_depend_on_the_identity_of_equal_texts():
    same, copies = ["role"] * 2, json.loads('["role", "role"]')
    assert Arguments(len, [same]).checksums == Arguments(len, [copies]).checksums


ENDLESS = []
ENDLESS.append(ENDLESS)


class Essay(BaseModel):
    text: str
    language: str = "en"


@pytest.mark.parametrize(
    "make",
    [
        str,
        str.encode,
        Message,
        lambda text: Essay(text=text),
        lambda text: {"a": [text]},
        lambda text: [*range(99), text],
        lambda text: {1: 10**5000, "a": [Message(text)]},
    ],
)
def test_a_checksum_tells_data_apart_and_ignores_fields_with_defaults(make):
    first, again, other = (Arguments(len, [make(each)]).checksums for each in "aab")
    assert first == again != other


@pytest.mark.parametrize(
    "value", [object(), iter("a"), {"a"}, True, None, {"a": [object()]}, ENDLESS], ids=type
)
def test_a_value_that_is_no_data_is_not_compared(value):
    assert not Arguments(len, [value]).has_data
