"""What the journal keeps of a patch, so that workers with and without it may take turns."""

import asyncio
from functools import partial

import pytest

from gaia_grpc.app import App, patched, sleep, step
from gaia_grpc.client import Fail, Retry
from tests.client.test_typed_holds import Flow
from tests.client.test_typed_replay_paths import (
    behind_event,
    in_background,
    interrupt,
    lines_of,
    store_lines,
)
from tests.client.test_typed_second_times import Services
from tests.client.test_typed_waits import attempt, chain
from tests.support.virtual_time import in_virtual_time


def names_after(store):
    return {each["step"]: each["after"] for each in lines_of(store) if "after" in each}


def has_patch(store):
    return any("patched" in each for each in lines_of(store))


@in_virtual_time
async def test_only_the_first_outcome_after_a_true_patch_names_it():
    async def body(is_new):
        if is_new:
            assert not await patched("old")
        await step("a", int)
        await sleep("first", 1)
        assert [await patched("p"), await patched("q")] == [True, True]
        await step("outer", step, "inner", int)
        await step("b", int)
        await sleep("second", 1)
        await step("c", int)

    await (flow := Flow()).begin(partial(body, False))
    await attempt(partial(body, True), flow.store)
    assert names_after(flow.store) == {"outer": ["p", "q"]}


@pytest.mark.parametrize(
    ("asker", "named"),
    [("a running branch", {}), ("a finished branch", {"a": ["p"]}), ("both", {"a": ["p"]})],
)
@in_virtual_time
async def test_an_outcome_names_a_patch_only_if_its_caller_may_know_the_value(asker, named):
    async def hang():
        await asyncio.sleep(60)

    async def body():
        in_background(partial(patched, "p"), 0 if asker == "a finished branch" else 60)
        await asyncio.sleep(1)
        if asker == "both":
            in_background(partial(step, "inside", chain, partial(patched, "p"), hang))
            await patched("p")
            await asyncio.sleep(1)
        await step("a", int)

    await attempt(body, store := {})
    assert names_after(store) == named


@in_virtual_time
async def test_a_replayed_step_does_not_take_the_place_of_the_first_outcome_after_a_patch():
    async def body(asks_early):
        if asks_early:
            assert await asyncio.create_task(patched("p"))
        await asyncio.gather(step("old", int))
        if not asks_early:
            assert await asyncio.create_task(patched("p"))
        await step("new", asyncio.sleep, 60)

    await interrupt(partial(body, False), store := {}, 30)
    await attempt(partial(body, True), store)
    assert names_after(store) == {"new": ["p"]}


@pytest.mark.parametrize(
    ("end", "is_stored"), [("hangs", False), ("fails", False), ("returns", True)]
)
@in_virtual_time
async def test_a_patch_is_stored_only_once_its_step_has_returned(end, is_stored):
    async def body():
        await step("draft", int)
        await patched("p")
        await services.step("slow check" if end == "hangs" else "check")
        await asyncio.sleep(60)

    services, store = Services(**{"slow check": 1, "check": end == "fails"}), {}
    if end == "fails":
        with pytest.raises(ConnectionError):
            await attempt(body, store)
    else:
        await interrupt(body, store, 30)
    assert has_patch(store) == is_stored


@in_virtual_time
async def test_the_patch_of_a_branch_is_stored_before_its_step_begins():
    async def body():
        await in_background(partial(patched, "p"), partial(step, "check", asyncio.sleep, 60))

    await interrupt(body, store := {}, 30)
    assert has_patch(store)


@in_virtual_time
async def test_a_patch_stays_true_through_a_retry_if_a_wait_has_begun_after_it():
    async def body():
        values.append(await patched("p"))
        await asyncio.gather(sleep("pause", 6_000), services.step("slow ask"))

    services, store, values = Services(**{"slow ask": 1}), {}, []
    with pytest.raises(ConnectionError):
        await attempt(body, store)
    await attempt(body, store)
    assert set(values) == {True}


@in_virtual_time
async def test_a_patch_that_an_earlier_release_has_stored_is_never_given_up():
    async def body(has_patch):
        assert not has_patch or await patched("p")
        await flow.sequence("check sleep:first publish sleep:second")()

    await (flow := Flow()).begin(partial(body, True))
    lines = lines_of(flow.store)
    for each in lines:
        each.pop("named", None)
        each.pop("after", None)
    store_lines(flow.store, lines)
    await flow.begin(partial(body, False))
    await attempt(partial(body, True), flow.store)


@pytest.mark.parametrize("has_other", [False, True])
@in_virtual_time
async def test_old_code_may_pass_a_patch_whose_step_has_only_followed_a_repeated_failure(has_other):
    async def body(is_new):
        if has_other:
            await patched("other")
            await step("draft", int)
        [error] = await asyncio.gather(services.step("ask"), return_exceptions=True)
        values.append(is_new and await patched("p"))
        if values[-1]:
            await step("check", int)
        if error:
            raise Retry from error
        await flow.sequence("publish sleep:w sleep:x")()

    flow, services, values = Flow(), Services(ask=1), []
    with pytest.raises(Retry):
        await attempt(partial(body, True), flow.store)
    await flow.begin(partial(body, False))
    await attempt(partial(body, True), flow.store)
    assert values == [True, False, False, False]


@in_virtual_time
async def test_a_step_of_a_branch_of_old_code_makes_an_unused_patch_false():
    async def body(is_new):
        values.append(is_new and await asyncio.create_task(patched("p")))
        if values[-1]:
            await step("check", asyncio.sleep, 60)
        await asyncio.gather(step("publish", int))
        await asyncio.sleep(60)

    store, values = {}, []
    for is_new in (True, False, True):
        await interrupt(partial(body, is_new), store, 30)
    assert values == [True, False, False]


@in_virtual_time
async def test_a_patch_that_is_asked_for_late_stays_true_however_slow_its_branches_become():
    async def body(delay_s):
        branch = in_background(delay_s, partial(step, "slow", asyncio.sleep, 40))
        await asyncio.sleep(1)
        values.append(await patched("p"))
        await step("check", asyncio.sleep, 60)
        await branch

    store, values = {}, []
    for delay_s, kill_s in ((0, 30), (0, 50), (2, 30)):
        await interrupt(partial(body, delay_s), store, kill_s)
    assert values == [True] * 3


@pytest.mark.parametrize("call", ["publish", "map:publish", "a map of a branch"])
@in_virtual_time
async def test_old_code_is_held_if_a_branch_has_made_the_call_of_a_patch(call):
    async def new():
        if await patched("p"):
            await asyncio.gather(step("check", int))
        await asyncio.sleep(60)

    async def with_branch():
        await asyncio.gather(flow.sequence("map:publish")())

    await interrupt(new, (flow := Flow()).store, 30)
    old = with_branch if "branch" in call else flow.sequence(call)
    await flow.assert_held(old, "'publish' where it had called the step 'check'")


@in_virtual_time
async def test_patched_code_is_not_held_if_a_branch_begins_a_wait_before_the_patch():
    async def body(is_slow):
        if is_slow:
            in_background(flow.sequence("map:picture"))
        await asyncio.sleep(0.5)
        await patched("p")
        await asyncio.sleep(30 * is_slow)
        await step("check", int)
        await step("end", asyncio.sleep, 60)

    await interrupt(partial(body, False), (flow := Flow()).store, 30)
    await attempt(partial(body, True), flow.store)
    assert flow.calls == ["picture"]


@in_virtual_time
async def test_no_branch_of_old_code_overtakes_the_open_wait_of_a_patch():
    async def body(is_new):
        if is_new and await patched("p"):
            await sleep("pause", 1)
        await behind_event(flow.sequence("publish"))

    await (flow := Flow()).begin(partial(body, True))
    with pytest.raises(Fail, match="'publish' where it had called the sleep 'pause'"):
        await attempt(partial(body, False), flow.store)
    assert flow.calls == []


@in_virtual_time
async def test_patched_code_may_skip_a_wait_that_a_branch_of_old_code_has_begun():
    async def part(is_new):
        if is_new and await patched("p"):
            await step("check", int)
        else:
            await sleep("removed", 1)

    async def new():
        await asyncio.gather(part(True))
        await step("publish", asyncio.sleep, 60)

    async def old():
        await asyncio.gather(step("check", int))
        await asyncio.gather(part(False))

    await interrupt(new, (flow := Flow()).store, 30)
    await flow.begin(old)
    await attempt(new, flow.store)


@in_virtual_time
async def test_old_code_gives_up_a_patch_before_its_first_child_starts():
    @App().task("publish")
    async def publish(_: None) -> bool:
        return b'"compared":false' in store["checkpoint"]

    async def new():
        await in_background(partial(patched, "p"), partial(step, "check", asyncio.sleep, 60))

    await interrupt(new, store := {}, 30)
    assert await attempt(lambda: publish.map("publish", [None]), store) == [True]


@pytest.mark.parametrize(
    ("asker", "call", "is_marked"),
    [
        ("a branch", "a map of a branch", True),
        ("a branch", "a step of a branch", False),
        ("a branch", "a map of the function", False),
        ("a branch in each run", "a map of a branch", False),
        ("the function", "a map of a branch", False),
    ],
)
@in_virtual_time
async def test_only_a_child_of_an_old_branch_may_be_skipped_for_a_patch(asker, call, is_marked):
    """The mark turns off the hold for skipped children."""

    async def body(is_first):
        if is_first or asker == "a branch in each run":
            await (patched("p") if asker == "the function" else asyncio.gather(patched("p")))
        await step("check", int)
        if not is_first:
            new = flow.sequence("map:new" if "map" in call else "new")()
            await (asyncio.gather(new) if "branch" in call else new)
        await asyncio.sleep(60 * is_first)

    await interrupt(partial(body, True), (flow := Flow()).store, 30)
    await attempt(partial(body, False), flow.store)
    assert any("bypassed" in each for each in lines_of(flow.store)) == is_marked
