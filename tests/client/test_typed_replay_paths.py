"""Which runs are held and which continue, if branches are slow, or the journal is an older one."""

import asyncio
import json
import traceback
from contextlib import suppress
from functools import partial

import pytest
from gaia.task.v1.task_pb2 import Task

from gaia_grpc.app import App, patched, retrying, sleep, step
from gaia_grpc.client import Fail, Retry, current_job
from gaia_grpc.client._typed.replay import _path
from gaia_grpc.client._typed.stand_ins._local import LocalChildren, LocalClaim
from gaia_grpc.client.jobs import _Suspend, held_claim_of
from tests.client.test_typed_changed_programs import without_marks
from tests.client.test_typed_holds import Flow
from tests.client.test_typed_second_runs import inbox, run_once
from tests.client.test_typed_waits import DAY, attempt, wait_for_io
from tests.support.virtual_time import in_virtual_time

branches = set()


def in_background(*calls):
    """Makes the calls one after the other in a branch. A number is a delay outside steps."""

    async def branch():
        for each in calls:
            await (each() if callable(each) else asyncio.sleep(each))

    branches.add(task := asyncio.create_task(branch()))
    task.add_done_callback(branches.discard)
    return task


async def behind_event(*calls):
    """A worker can't tell that the function awaits this branch."""
    ended = asyncio.Event()
    in_background(*calls).add_done_callback(lambda _: ended.set())
    await ended.wait()


async def interrupt(body, store, after_s, *, is_lost=True):
    """The worker crashes after this time. If its claim is not lost, the attempt times out."""

    async def noting_claim():
        claims.append(held_claim_of(current_job()))
        await body()

    claims = []
    run = asyncio.create_task(run_once(noting_claim, store))
    await asyncio.wait([run], timeout=after_s)
    if is_lost:
        claims[0].abandon("the worker has crashed")
    assert run.cancel(), run.result()
    await asyncio.wait([run])


def lines_of(store):
    return [json.loads(each) for each in store.get("checkpoint", b"").splitlines()]


def store_lines(store, lines):
    store["checkpoint"] = "".join(json.dumps(each) + "\n" for each in lines).encode()


@in_virtual_time
async def test_a_running_step_finishes_during_a_hold_and_does_not_end_it():
    async def agent():
        await asyncio.sleep(100)
        await step("tool", flow.do, "tool")

    async def body(name):
        in_background(partial(step, "picture", asyncio.sleep, 2))
        in_background(partial(step, "agent", agent))
        await wait_for_io(0.5)
        await step(name, int)
        await asyncio.sleep(200)

    await interrupt(partial(body, "charge"), (flow := Flow()).store, 50)
    for _ in range(2):
        with pytest.raises(Fail, match="'pay' where it had called the step 'charge'"):
            await attempt(partial(body, "pay"), flow.store)
        assert flow.calls == ["tool"]


@pytest.mark.parametrize("call", ["mail", "map:mail"])
@in_virtual_time
async def test_a_hold_stops_a_branch_that_is_about_to_begin_its_work(monkeypatch, call):
    async def slow_store(claim, *steps, real=LocalClaim.store_steps):
        await asyncio.sleep(1)
        await real(claim, *steps)

    async def body():
        in_background(partial(patched, "mail"), flow.sequence(call))
        await asyncio.sleep(0.5)
        await step("pay", flow.do, "pay")

    await (flow := Flow()).begin(flow.sequence("charge sleep:w"))
    monkeypatch.setattr(LocalClaim, "store_steps", slow_store)
    with pytest.raises(Fail, match="'pay' where it had called the step 'charge'"):
        await attempt(body, flow.store)
    assert flow.calls == []


async def test_the_traceback_of_a_hold_shows_the_new_call():
    async def body():
        await step("pay", int)

    await (flow := Flow()).begin(flow.sequence("charge sleep:w"))
    with pytest.raises(Fail) as raised:
        await attempt(body, flow.store)
    assert 'await step("pay", int)' in "".join(traceback.format_tb(raised.tb))


async def test_a_plain_task_that_returns_before_a_stored_step_is_held():
    def task_with(names):
        async def mark(_: None) -> None:
            for name in names:
                await step(name, int)
            if "b" in names:
                raise Retry

        return App().task("mark")(mark)

    with pytest.raises(Retry):
        await task_with("ab").local(None, store := {})
    with pytest.raises(Fail, match="returns where it had called the step 'b'"):
        await task_with("a").local(None, store)


@pytest.mark.parametrize("call", ["map", "step", "branch"])
async def test_a_flow_without_steps_is_held_at_its_second_map_too(call):
    async def body():
        await flow.sequence("map:a")()
        new = flow.sequence("map:c" if call == "map" else "c")()
        await (asyncio.gather(new) if call == "branch" else new)

    await (flow := Flow()).begin(flow.sequence("map:a map:b"), waits=2)
    await flow.assert_held(body, "'c' where it had called the map 'b'")


async def test_a_step_before_an_open_wait_is_held_if_a_branch_has_the_last_outcome():
    async def body(rest):
        await asyncio.gather(step("a", int))
        await flow.sequence(rest)()

    await (flow := Flow()).begin(partial(body, "sleep:w"))
    await flow.assert_held(partial(body, "b sleep:w"), "where it had called the sleep 'w'")


@in_virtual_time
async def test_a_step_that_ended_together_with_that_of_a_branch_may_not_be_renamed():
    async def body(name):
        in_background(partial(step, "other", is_due.wait))
        await asyncio.sleep(0.5)
        asyncio.get_running_loop().call_later(1, is_due.set)
        await step(name, is_due.wait)
        await step("end", asyncio.sleep, 60)

    is_due = asyncio.Event()
    await interrupt(partial(body, "charge"), store := {}, 30)
    with pytest.raises(Fail, match="'pay' where it had called the step 'charge'"):
        await attempt(partial(body, "pay"), store)


@in_virtual_time
async def test_a_step_before_one_that_has_tried_again_may_not_be_renamed():
    async def agent():
        await step("tool", int)
        if outages:
            raise outages.pop()

    async def body(name):
        await step(name, int)
        await step("agent", retrying(agent))
        await sleep("pause", 1)

    flow, outages = Flow(), [ConnectionError()]
    await flow.begin(partial(body, "charge"))
    await flow.assert_held(partial(body, "pay"), "where it had called the step 'charge'")


@pytest.mark.parametrize(
    ("of_branch", "new", "is_held"),
    [
        ("map:a", "map:b", True),
        ("map:a", "b", False),
        ("map:a", "sleep:b", False),
        ("sleep:a", "map:b", False),
    ],
)
@in_virtual_time
async def test_a_child_from_an_interrupted_run_holds_only_a_map_that_may_repeat_it(
    of_branch, new, is_held
):
    async def body(own):
        in_background(30, flow.sequence(of_branch))
        await own()

    flow = Flow()
    await interrupt(partial(body, partial(step, "draft", asyncio.sleep, 60)), flow.store, 40)
    flow.calls.clear()
    if is_held:
        await flow.assert_held(partial(body, flow.sequence(new)), "had called the map 'a'")
    else:
        await attempt(partial(body, flow.sequence(new)), flow.store)


async def test_a_step_may_be_added_beside_the_open_wait_of_a_branch():
    async def body(added):
        pause = asyncio.create_task(sleep("pause", DAY))
        await flow.sequence(added)()
        await pause

    await (flow := Flow()).begin(partial(body, ""))
    await attempt(partial(body, "hint"), flow.store)
    assert flow.calls == ["hint"]


@in_virtual_time
async def test_a_wait_from_before_the_end_of_the_last_sleep_shows_no_skipped_call():
    async def body(delay_s):
        in_background(delay_s, partial(sleep, "reminder", DAY))
        await flow.sequence("sleep:first map:publish")()

    await (flow := Flow()).begin(partial(body, 0))
    with pytest.raises(_Suspend) as ending:
        await run_once(partial(body, 5), flow.store)
    assert (ending.type, flow.calls) == (_Suspend, ["publish"])


async def test_a_flow_may_leave_its_last_map_by_its_own_checkpoint():
    async def body():
        if not current_job().previous_checkpoint:
            await current_job().checkpoint(b"begun")
            await flow.sequence("map:a")()
        await flow.sequence("map:b")()

    await attempt(body, (flow := Flow()).store)
    assert flow.calls == ["a", "b"]


async def test_no_step_runs_on_a_checkpoint_of_the_task_itself():
    flow = Flow()
    with pytest.raises(Fail, match=r"the checkpoint has no steps.*--from-start"):
        await attempt(flow.sequence("a"), store := {"checkpoint": b"page 7"})
    assert (flow.calls, store["checkpoint"]) == ([], b"page 7")


@pytest.mark.parametrize("arguments", [(), ("ana",)])
@in_virtual_time
async def test_a_new_step_is_no_renamed_one_of_a_branch_that_is_only_slow(arguments):
    """Without arguments it can't be compared, however slow that branch has become."""

    async def work(*_):
        flow.calls.append("work")

    async def body(is_new):
        delay_s = 10 if arguments or is_new else 0
        calls = [in_background(delay_s, partial(step, "old", work, *arguments))]
        calls += [step("new", work, *arguments)] if is_new else []
        await asyncio.gather(*calls)
        await sleep("pause", 1)

    await (flow := Flow()).begin(partial(body, False))
    await attempt(partial(body, True), flow.store)
    assert flow.calls == ["work"]


@in_virtual_time
async def test_a_moved_argument_is_found_if_the_new_step_of_a_gather_begins_first():
    async def mark(number, student, pauses):
        for _ in range(pauses):
            await asyncio.sleep(0)
        await step(f"mark-{number}", flow.mark, student, len(flow.store.get("checkpoint", "")))

    async def body(roster):
        await asyncio.gather(*(mark(at, each, 8 - 8 * at) for at, each in enumerate(roster)))
        await sleep("pause", 1)

    await (flow := Flow()).begin(partial(body, "b"))
    await flow.assert_held(partial(body, "ab"), "an argument has moved")


@pytest.mark.parametrize("ahead", ["a sleep", "a step of a branch", "a step outside its own"])
@in_virtual_time
async def test_a_longer_timeout_repeats_a_step_whose_cancellation_nothing_has_followed(ahead):
    async def ask():
        flow.calls.append("ask")
        await asyncio.sleep(45)

    async def limited(timeout_s):
        with suppress(TimeoutError):
            async with asyncio.timeout(timeout_s):
                await step("ask", ask)
        if ahead == "a step outside its own":
            await asyncio.sleep(200)

    async def body(timeout_s):
        if ahead == "a step outside its own":
            branch = in_background(partial(step, "agent", limited, timeout_s))
            await asyncio.sleep(100)
            await step("other", int)
        else:
            other = [100, partial(step, "other", int)] if ahead == "a step of a branch" else []
            branch = in_background(*other)
            await limited(timeout_s)
        await branch
        if ahead == "a sleep":
            await flow.sequence("sleep:a sleep:b")()
        await asyncio.sleep(100)

    flow = Flow()
    if ahead == "a sleep":
        await flow.begin(partial(body, 30), waits=2)
    else:
        await interrupt(partial(body, 30), flow.store, 150)
        flow.calls.clear()
    await attempt(partial(body, 60), flow.store)
    assert flow.calls == ["ask"]


async def test_a_stored_step_without_a_place_in_the_order_is_no_new_call():
    await (flow := Flow()).begin(flow.sequence("a b sleep:w"))
    first, *rest = lines_of(flow.store)
    store_lines(flow.store, [first | {"at": None}, *rest])
    await attempt(flow.sequence("a b sleep:w c"), flow.store)
    assert flow.calls == ["c"]


@pytest.mark.parametrize("new", ["a new sleep:w", "new a sleep:w"])
@in_virtual_time
async def test_a_step_may_be_added_to_a_journal_of_an_earlier_release_and_rolled_back(new):
    await (flow := Flow()).begin(flow.sequence("a sleep:w"))
    flow.store["checkpoint"] = without_marks(flow.store["checkpoint"])
    await flow.begin(flow.sequence(f"{new} sleep:x"))
    assert b'"new"' in flow.store["checkpoint"]
    if new.startswith("new"):
        await attempt(flow.sequence("a sleep:w sleep:x z"), flow.store)
        assert flow.calls == ["z"]


async def end_round(body, store):
    """Runs a flow that continues as new after the body, and then ends."""

    @App().flow("flow")
    async def flow(is_over: bool) -> None:
        if is_over:
            return None
        await body()
        return flow.continue_as_new(True)

    await flow.local(False, store)


@pytest.mark.parametrize(
    ("last_error", "is_held"), [("", True), ("StepChanged", True), ("OSError", False)]
)
@in_virtual_time
async def test_a_round_may_end_before_a_step_of_a_branch_only_after_a_failure(
    monkeypatch, last_error, is_held
):
    async def read_flow(_):
        return Task(last_error=last_error, last_error_type=last_error)

    async def body():
        await asyncio.gather(step("a", int))
        await asyncio.sleep(60)

    async def nothing():
        pass

    await interrupt(body, store := {}, 30)
    monkeypatch.setattr(LocalChildren, "read_flow", read_flow)
    await attempt(nothing, dict(store))  # a result repeats no work
    if is_held:
        with pytest.raises(Fail, match="continues as new where it had called the step 'a'"):
            await end_round(nothing, store)
    else:
        await end_round(nothing, store)


@pytest.mark.parametrize("skipped", ["step", "sleep", "message", "message of a branch"])
@in_virtual_time
async def test_a_new_step_of_an_older_flow_explains_any_skipped_call_but_a_read_message(skipped):
    async def body():
        await step("a", int)
        if skipped.startswith("message"):
            read = inbox.next(timeout=DAY)
            await (asyncio.gather(read) if "branch" in skipped else read)
        else:
            await flow.sequence("b" if skipped == "step" else "sleep:b")()
        await step("c", int)
        await asyncio.sleep(60)

    async def new():
        await step("summary", int)

    flow = Flow()
    flow.store["messages"] = {"inbox": [(0, b'"hi"')]}
    if skipped == "sleep":
        await flow.begin(body)
    await interrupt(body, flow.store, 30)
    flow.store["checkpoint"] = without_marks(flow.store["checkpoint"])
    if skipped == "message":
        with pytest.raises(Fail, match="continues as new where it had called the mailbox"):
            await end_round(new, flow.store)
    else:
        await end_round(new, flow.store)


@in_virtual_time
async def test_only_the_first_skipped_call_of_a_branch_delays_a_flow(caplog):
    async def body(names):
        for name in names:
            await behind_event(partial(step, name, flow.do, name))
        await step("end", asyncio.sleep, 60)

    flow = Flow()
    for names in ("a", "x", "xy"):
        await interrupt(partial(body, names), flow.store, 30)
    assert flow.calls == ["a", "x", "y"]
    assert sum("waited in vain" in each for each in caplog.messages) == 1


@in_virtual_time
async def test_a_function_that_has_become_slow_delays_its_branches_only_once(caplog):
    async def body(is_slow):
        if is_slow:
            in_background(*(partial(step, name, int) for name in "xyz"))
            await asyncio.sleep(30)
        await flow.sequence("a sleep:w")()

    await (flow := Flow()).begin(partial(body, False))
    await attempt(partial(body, True), flow.store)
    assert sum("waited in vain" in each for each in caplog.messages) == 1


@in_virtual_time
async def test_a_step_runs_if_the_search_for_what_the_function_awaits_breaks(monkeypatch, caplog):
    await (flow := Flow()).begin(flow.sequence("map:a"))
    monkeypatch.setattr(_path, "awaited_among", lambda *_: [].missing)
    await attempt(lambda: asyncio.gather(flow.sequence("b")()), flow.store)
    assert flow.calls == ["b"]
    assert "can't tell which steps" in caplog.text


async def test_a_map_that_was_refused_may_get_a_new_name():
    async def body(name, argument):
        await step("draft", int)
        await flow.child.map(name, [argument])
        await flow.sequence("publish sleep:w")()

    await (flow := Flow()).begin(partial(body, "old", "a"), waits=2)
    with pytest.raises(Fail, match="old/0 of map differs"):
        await attempt(partial(body, "old", "b"), flow.store)
    await attempt(partial(body, "new", "b"), flow.store)
    assert flow.calls == ["b"]


async def test_the_function_can_not_catch_the_hold_of_a_map():
    async def body():
        with suppress(Exception):
            await flow.sequence("map:b")()
        has_caught.append(True)

    flow, has_caught = Flow(), []
    await flow.begin(flow.sequence("map:a"))
    await flow.assert_held(body, "'b' where it had called the map 'a'")
    assert has_caught == []


async def test_a_held_run_does_not_begin_its_wait_for_a_message():
    await (flow := Flow()).begin(flow.sequence("a sleep:w"))
    await flow.assert_held(partial(inbox.next, timeout=DAY), "calls the mailbox 'inbox'")
