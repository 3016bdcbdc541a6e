"""What a check may run and must find, and what a rollback does to a changed flow."""

import asyncio
from contextlib import suppress

import pytest

from gaia_grpc.app import App, Mailbox, Signal, sleep, step
from gaia_grpc.client import Fail, Retry, current_job
from gaia_grpc.errors import UndecodableError
from tests.client.test_typed_retries import throw
from tests.services.test_changed_flows import (
    DAY_S,
    differs,
    inbox,
    school,
    sequence,
    shout,
    shout_text,
    skips,
    stop,
    tries,
    verdict,
)

__all__ = ["school"]
pytestmark = pytest.mark.twin_only


def after(wait, reached, has_step, is_concurrent):
    """Returns a flow that notes when it gets beyond the wait."""

    async def first():
        await wait()
        reached.append("beyond")

    async def second():
        await sleep("short", 0)
        if has_step:
            await step("b", shout_text, "b")
        await stop.wait(timeout=9 * DAY_S)

    async def flow(_: None) -> None:
        if has_step:
            await step("a", shout_text, "a")
        await (asyncio.gather(first(), second()) if is_concurrent else first())

    return flow


@pytest.mark.parametrize("is_concurrent", [False, True])
@pytest.mark.parametrize("has_step", [False, True])
async def test_the_check_stops_at_a_wait_whose_end_no_worker_has_seen(
    school, has_step, is_concurrent
):
    reached = []
    flow = after(lambda: verdict.wait(timeout=DAY_S), reached, has_step, is_concurrent)
    task_id = await school.start(flow)
    school.node.advance(5)
    await school.work(flow)
    school.node.advance(5)
    await school.tasks.send_signal(task_id, "verdict", b'"good"')
    assert (await school.causes(flow), reached) == ({}, [])


async def test_the_check_stops_at_a_timeout_that_no_worker_has_seen(school):
    await school.start(flow := sequence())
    school.node.advance(DAY_S * 1_000)
    assert (await school.tasks.stats()).pending == 1
    assert await school.causes(flow) == {}


async def test_without_steps_the_check_goes_as_far_as_later_waits_show(school):
    async def flow(_: None) -> None:
        while True:
            read.append(await inbox.next(timeout=DAY_S))

    read = []
    task_id = await school.start(flow, "ice", "air")
    await school.tasks.send_message(task_id, "inbox", b'"new"')
    read.clear()
    assert (await school.causes(flow), read) == ({}, ["ice", "air"])


async def test_without_steps_the_check_stops_at_a_map_whose_last_child_no_worker_has_seen(school):
    reached = []
    flow = after(lambda: shout.map("marks", ["a", "tomorrow"]), reached, False, True)
    await school.start(flow)
    school.node.advance(5)
    await school.work(flow)
    school.node.advance(5)
    [_, last] = [each async for each in school.tasks.list(task_type="shout")]
    await school.tasks.cancel(last.task_id)
    assert (await school.causes(flow), reached) == ({}, [])


async def test_a_dropped_wait_that_began_before_a_maps_last_child_ended_shows_no_end_of_it(school):
    async def marks():
        await shout.map("marks", ["a", "tomorrow"])

    async def without_second_branch(_: None) -> None:
        await marks()
        reached.append("beyond")

    reached = []
    await school.start(flow := after(marks, reached, False, True))
    school.node.advance(5)
    await school.work(flow)
    school.node.advance(5)
    [_, last] = [each async for each in school.tasks.list(task_type="shout")]
    await school.tasks.cancel(last.task_id)
    assert await school.causes(without_second_branch)
    assert reached == []


async def test_without_steps_a_change_behind_a_finished_map_is_certain(school):
    def flow_with(signal):
        async def flow(_: None) -> None:
            await shout.map("marks", ["a"])
            await signal.wait(timeout=DAY_S)

        return flow

    task_id = await school.start(flow_with(verdict))
    cause = differs("signal 'stop'", "signal 'verdict'")
    assert await school.causes(flow_with(stop)) == {cause: [task_id]}


async def test_without_steps_a_change_beside_a_signal_that_has_just_come_is_certain(school):
    def flow_with(*signals):
        async def flow(_: None) -> None:
            await asyncio.gather(*(each.wait(timeout=DAY_S) for each in signals))

        return flow

    task_id = await school.start(flow_with(verdict, stop))
    school.node.advance(5)
    await school.tasks.send_signal(task_id, "verdict", b'"good"')
    assert await school.causes(flow_with(verdict)) == {skips("signal 'stop'"): [task_id]}


async def test_an_error_before_the_wait_of_a_flow_that_has_just_been_woken_is_a_change(school):
    async def mistyped(_: None) -> None:
        raise NameError("drfat")

    task_id = await school.start(sequence("step a"))
    await school.tasks.send_signal(task_id, "verdict", b'"good"')
    assert await school.causes(mistyped) == {"NameError: drfat": [task_id]}


async def test_the_check_reads_the_steps_of_a_flow_that_has_no_children(school):
    async def count(text: str) -> int:
        return len(text)

    def flow_with(function):
        async def flow(_: None) -> None:
            await step("draft", function, "a")
            raise Retry(after=600)

        return flow

    await school.start(flow_with(shout_text))
    [cause] = await school.causes(flow_with(count))
    assert cause.startswith("StepChanged: step 'draft'")


async def test_the_check_stops_at_a_step_that_ended_after_its_run(school):
    async def slow():
        await step("slow", asyncio.sleep, 0.05)
        reached.append("beyond")

    async def failing():
        await step("quick", shout_text, "a")
        if not is_fixed:
            raise Retry(after=600)
        reached.append("beyond the failure")

    async def flow(_: None) -> None:
        await asyncio.gather(slow(), failing())

    reached, is_fixed = [], False
    await school.start(flow)
    is_fixed = True
    assert (await school.causes(flow), reached) == ({}, [])


async def caught_error():
    with suppress(Fail):
        await step("last", throw, Fail())


async def step_and_map():
    await step("first", shout_text, "a")
    await shout.map("last", ["a"])


@pytest.mark.parametrize(
    "last",
    [
        lambda: step("last", shout_text, "a"),
        caught_error,
        step_and_map,
        lambda: current_job().checkpoint(b"own"),
    ],
    ids=["step", "error", "map", "checkpoint"],
)
async def test_the_check_does_not_run_beyond_the_place_where_a_flow_may_have_failed(school, last):
    async def flow(_: None) -> None:
        await last()
        if not is_fixed:
            raise Retry(after=600)
        reached.append("beyond")

    async def with_argument(_: int) -> None:
        pass

    reached, is_fixed = [], False
    await school.start(flow)
    is_fixed = True
    assert (await school.causes(flow), reached) == ({}, [])
    [cause] = await school.causes(with_argument)
    assert cause.startswith("UndecodableError")


@pytest.mark.parametrize("last", [step_and_map, caught_error])
async def test_the_check_stops_at_the_outcome_after_which_a_step_has_failed(school, last):
    async def flow(_: None) -> None:
        await last()
        if not is_fixed:
            await step("publish", throw, Retry(after=600))
        reached.append("beyond")

    reached, is_fixed = [], False
    await school.start(flow)
    is_fixed = True
    assert (await school.causes(flow), reached) == ({}, [])


async def test_a_child_that_was_requeued_after_its_map_makes_no_flow_unfit(school):
    async def flow(_: None) -> None:
        await shout.map("marks", ["unlucky"])
        await verdict.wait(timeout=DAY_S)

    tries.clear()
    task_id = await school.start(flow)
    [failed] = [each async for each in school.tasks.list(task_type="shout")]
    school.node.advance(5)
    await school.tasks.requeue(failed.task_id)
    await school.work(flow)
    assert await school.causes(flow) == {"perhaps " + skips("signal 'verdict'"): [task_id]}


async def test_a_message_that_was_read_after_an_unsaved_signal_makes_no_flow_unfit(school):
    async def of_teacher():
        await verdict.wait(timeout=DAY_S)
        await inbox.next(timeout=DAY_S)

    async def flow(_: None) -> None:
        await step("draft", shout_text, "a")
        await asyncio.gather(of_teacher(), stop.wait(timeout=DAY_S))

    task_id = await school.start(flow, "well done")
    school.node.advance(5)
    await school.approve(flow, task_id)
    assert await school.causes(flow) == {"perhaps " + skips("mailbox 'inbox'"): [task_id]}


async def test_of_a_flow_that_has_not_begun_the_check_only_decodes_the_argument(school):
    async def reminder(_: None) -> None:
        raise AssertionError

    async def with_argument(_: int) -> None:
        pass

    task_id = await school.enqueue(delay=DAY_S)
    await school.tasks.send_signal(task_id, "verdict", b'"early"')
    assert await school.causes(reminder) == {}
    [cause] = await school.causes(with_argument)
    assert cause.startswith("UndecodableError")


@pytest.mark.parametrize("is_message", [False, True])
async def test_the_check_decodes_a_value_that_no_worker_has_seen(school, is_message):
    def flow_with(kind):
        async def flow(_: None) -> None:
            wait = Mailbox("inbox", kind).next if is_message else Signal("inbox", kind).wait
            with suppress(UndecodableError):
                await wait(timeout=DAY_S)
            reached.append("beyond")

        return flow

    reached = []
    task_id = await school.start(flow_with(str))
    send = school.tasks.send_message if is_message else school.tasks.send_signal
    await send(task_id, "inbox", b'"good"')
    assert await school.causes(flow_with(str)) == {}
    [cause] = await school.causes(flow_with(int))
    # A chat may skip a wrong message, as the error advises.
    assert cause.startswith("perhaps the mailbox" if is_message else "UndecodableError: the signal")
    assert not reached


@pytest.mark.parametrize("is_remote", [False, True])
@pytest.mark.parametrize("texts", [["a"], ["a", "tomorrow"]], ids=["finished", "open"])
async def test_the_check_decodes_the_results_of_children(school, is_remote, texts):
    async def count(text: str) -> int:
        return len(text)

    def flow_with(task):
        async def flow(_: None) -> None:
            await task.map("marks", texts)
            await verdict.wait(timeout=DAY_S)

        return flow

    await school.start(flow_with(shout))
    changed = App().remote("shout", str, int) if is_remote else App().task("shout")(count)
    assert await school.causes(flow_with(shout)) == {}
    [cause] = await school.causes(flow_with(changed))
    assert cause.startswith(f"{'perhaps' if is_remote else 'StepChanged:'} a result of the map")


async def test_the_check_lists_the_patches_that_are_false_by_their_names(school):
    old = sequence("step a", "message -")
    new = sequence("patch prompt-2", "step a", "patch prompt-1", "message -", "patch late")
    await school.start(old)
    woken = await school.start(old)
    await school.say(new, woken, "ice")
    await school.start(new)
    listed = (await school.app(new).check()).false_patches
    assert [*listed.items()] == [("prompt-1", 2), ("prompt-2", 2)]
    # Once the call is gone, only a flow that has stored the value shows it.
    assert (await school.app(old).check()).false_patches == {"prompt-1": 1, "prompt-2": 1}


async def test_an_error_beside_an_open_wait_is_a_change_unless_a_hook_raises_it(school):
    def flow_with(has_typo):
        async def flow(_: None) -> None:
            decision = asyncio.create_task(verdict.wait(timeout=DAY_S))
            await step("draft", asyncio.sleep, 0.01)  # meanwhile the wait begins
            if has_typo:
                raise NameError("drfat")
            await decision

        return flow

    task_id = await school.start(flow_with(False))
    assert await school.causes(flow_with(True)) == {"NameError: drfat": [task_id]}
    app = school.app(flow_with(False))

    @app.around_attempt
    async def unreachable(job):
        raise ConnectionError
        yield

    result = await app.check()
    assert (len(result.unfit), len(result.unchecked)) == (0, 1)


@pytest.mark.parametrize(
    ("reached", "repeated"),
    [([], []), (["charge"], []), (["ship"], []), (["charge", "ship"], ["charge", "ship"])],
    ids=["none", "the first", "out of order", "all"],
)
async def test_a_rollback_repeats_all_caught_failures_or_none(school, reached, repeated):
    async def act(name):
        calls.append(name)
        if calls.count(name) == 1:
            raise ValueError(name)

    def flow_with(names, has_typo=False):
        async def flow(_: None) -> None:
            for name in names:
                with suppress(ValueError):
                    await step(name, act, name)
            if has_typo:
                raise Fail("a typo")
            await verdict.wait(timeout=DAY_S)

        return flow

    calls, good = [], flow_with(["charge", "ship"])
    task_id = await school.start(good)
    await school.approve(flow_with(reached, has_typo=True), task_id)
    school.take_warnings()
    if not await school.hold_reason(task_id):
        await school.tasks.requeue(task_id)
    await school.work_after_hold(good)
    await school.result(task_id)
    assert calls[2:] == repeated
