"""Only the function's own cancellations count, and a run that has ended begins nothing new."""

import asyncio
import gc
import weakref
from contextlib import suppress
from functools import partial

import pytest

from gaia_grpc.app import After, App, retrying, sleep, step
from gaia_grpc.client import Fail, Release, current_job
from gaia_grpc.client._typed.replay import _open_waits
from gaia_grpc.client._typed.replay._run import current_run
from gaia_grpc.client._typed.stand_ins._local import LocalChildren
from gaia_grpc.client.jobs import _Suspend, held_claim_of
from tests.client.test_typed_holds import Flow
from tests.client.test_typed_output_order import say
from tests.client.test_typed_replay_paths import in_background, interrupt
from tests.client.test_typed_second_runs import inbox, run_once
from tests.client.test_typed_second_times import Services
from tests.client.test_typed_waits import DAY, attempt, chain, child, race, verdict
from tests.support.virtual_time import in_virtual_time


@pytest.fixture
def cancelled(monkeypatch):
    """The maps and waits whose children a worker would cancel."""
    groups = []
    monkeypatch.setattr(LocalChildren, "cancel", lambda _, group: groups.append(group))
    return groups


@in_virtual_time
async def test_each_run_cancels_the_children_of_a_loser_and_no_others(cancelled):
    """The worker may have crashed before the cluster got the first request."""

    async def body():
        in_background(partial(child.map, "open", [None], delay=DAY))
        loser = child.map("loser", [None], delay=DAY)
        await race(a=step("quick", asyncio.sleep, 1), b=step("slow", asyncio.sleep, 9), c=loser)
        await sleep("pause", DAY)

    store = {}
    for count in (1, 2):
        with pytest.raises(_Suspend):
            await run_once(body, store)
        assert cancelled == ["loser"] * count


@in_virtual_time
async def test_the_children_of_the_last_loser_are_cancelled_as_the_function_returns(cancelled):
    await attempt(
        lambda: race(a=step("quick", asyncio.sleep, 1), b=child.map("loser", [None], delay=DAY))
    )
    assert set(cancelled) == {"loser"}


@pytest.mark.parametrize("cause", ["stopping", "lost", "timeout"])
@in_virtual_time
async def test_a_cancellation_by_the_worker_cancels_no_child(cancelled, cause):
    async def body():
        if cause == "stopping":
            asyncio.get_running_loop().call_later(1, held_claim_of(current_job()).stopping.set)
        in_background(partial(step, "draft", asyncio.sleep, 60))
        letters = in_background(partial(child.map, "open", [None], delay=DAY))
        await (asyncio.sleep(60) if cause == "timeout" else letters)

    await interrupt(body, store := {}, 30, is_lost=cause == "lost")
    await asyncio.sleep(1)
    assert cancelled == []
    assert b"cancelled" not in store.get("checkpoint", b"")


@in_virtual_time
async def test_all_losers_get_their_cancellations_before_the_flow_waits():
    async def body():
        in_background(partial(verdict.wait, timeout=DAY))
        losers = [asyncio.create_task(sleep(f"limit-{at}", DAY)) for at in range(5)]
        await step("draft", asyncio.sleep, 1)
        for each in losers:
            each.cancel()
        await asyncio.wait(losers)
        await flow.sequence("publish sleep:pause")()

    flow = Flow()
    with pytest.raises(_Suspend):
        await run_once(body, flow.store)
    assert flow.calls == ["publish"]


@in_virtual_time
async def test_a_loop_may_begin_its_cancelled_wait_for_a_signal_again_at_once():
    async def body():
        for turn in range(9):
            work = step(f"page-{turn}", asyncio.sleep, 10)
            if await race(stop=verdict.wait(timeout=DAY), work=work) == ["stop"]:
                return [turn]
        return None

    assert await attempt(body, signals={verdict: After(25, "stop")}) == [2]


@in_virtual_time
async def test_a_late_map_that_loses_its_race_fails_the_flow_before_the_next_step():
    async def body():
        maps = (partial(child.map, name, [None]) for name in "ab")
        late = asyncio.create_task(chain(*maps))
        await child.map("c", [None], delay=9)
        late.cancel()
        await asyncio.wait([late])
        await flow.sequence("publish")()

    flow = Flow()
    for _ in range(2):
        with pytest.raises(Fail, match="'b' has lost a race against 'c'"):
            await attempt(body, flow.store)
    assert flow.calls == []


@pytest.mark.parametrize(("rest_s", "is_late"), [(0, False), (60, True)])
@in_virtual_time
async def test_a_timeout_that_expires_before_the_turn_of_a_step_ends_what_follows(rest_s, is_late):
    async def body(is_replay):
        in_background(is_replay, partial(step, "first", int))
        try:
            async with asyncio.timeout(0.5 if is_replay else None):
                await step("second", asyncio.sleep, 0.1)
                if rest_s and is_replay:
                    await asyncio.sleep(rest_s)
        except TimeoutError:
            return [True]
        await asyncio.sleep(60)
        return [False]

    await interrupt(partial(body, False), store := {}, 30)
    assert await attempt(partial(body, True), store) == [is_late]


@in_virtual_time
async def test_a_stopping_worker_does_not_wait_for_the_turn_of_a_stored_step():
    async def body():
        in_background(20, partial(step, "first", int))
        await step("second", asyncio.sleep, 21)
        await asyncio.sleep(60)

    await interrupt(body, store := {}, 30)
    run = asyncio.create_task(run_once(body, store, stop_after_s=1))
    await asyncio.sleep(5)
    run.cancel()
    await asyncio.wait([run], timeout=1)
    assert run.done()


@in_virtual_time
async def test_a_replay_writes_the_words_of_a_step_that_has_timed_out():
    async def body():
        with suppress(TimeoutError):
            await asyncio.wait_for(step("answer", say, "About", pause_s=5), 1)
        await sleep("pause", 1)

    await attempt(body, store := {})
    assert store["output"] == "About"


@in_virtual_time
async def test_a_sleep_that_has_ended_but_awaits_its_turn_can_still_be_cancelled():
    async def remind():
        returned.append(await sleep("limit", 100))

    async def body(is_replay):
        first = in_background(10 * is_replay, partial(step, "first", asyncio.sleep, 20))
        limit = asyncio.create_task(remind())
        await asyncio.sleep(1)
        if is_replay:
            limit.cancel()
        await asyncio.wait([first, limit])

    returned = []
    await (flow := Flow()).begin(partial(body, False))
    await attempt(partial(body, True), flow.store)
    assert returned == []


@in_virtual_time
async def test_after_a_failure_a_running_step_finishes_and_a_branch_starts_no_child():
    async def agent():
        await asyncio.sleep(9)
        await flow.sequence("tool")()

    async def body():
        in_background(partial(step, "agent", agent))
        in_background(5, flow.sequence("map:letters"))
        await asyncio.sleep(1)
        raise ConnectionError

    flow = Flow()
    with pytest.raises(ConnectionError):
        await attempt(body)
    assert flow.calls == ["tool"]


@pytest.mark.parametrize("end", ["failure", "misuse"])
@in_virtual_time
async def test_after_the_end_of_its_run_a_branch_gets_no_message(end):
    async def read():
        messages.append(await inbox.next(timeout=DAY))

    async def body():
        await sleep("pause", 1)
        in_background(partial(step, "slow", asyncio.sleep, 9))
        in_background(5, read)
        await asyncio.sleep(1)
        if end == "failure":
            raise ConnectionError
        await step("slow", int)

    messages = []
    with pytest.raises((Fail, ConnectionError)):
        await attempt(body, signals={inbox: ["hi"]})
    assert messages == []


async def test_a_step_that_has_caught_a_misuse_begins_no_further_step():
    async def agent():
        with suppress(Fail):
            await sleep("pause", 1)
        await flow.sequence("mail")()

    flow = Flow()
    with pytest.raises(Fail, match="outside its steps"):
        await attempt(lambda: step("agent", agent))
    assert flow.calls == []


async def test_a_call_on_another_loop_fails_the_task_and_stores_no_fallback():
    def tool() -> str:
        with suppress(Exception):
            asyncio.run(step("mail", int))
        return "fallback"

    with pytest.raises(Fail, match="event loop"):
        await attempt(lambda: step("tool", tool), store := {})
    assert b"fallback" not in store.get("checkpoint", b"")


async def test_a_message_is_not_read_on_another_loop_even_if_it_has_come():
    async def body():
        await sleep("pause", 1)
        return await asyncio.to_thread(asyncio.run, inbox.next(timeout=DAY))

    with pytest.raises(Fail, match="event loop"):
        await attempt(body, signals={inbox: ["hi"]})


@pytest.mark.parametrize("call", [lambda: sleep("pause", 1), lambda: inbox.next(timeout=DAY)])
async def test_a_task_that_is_no_flow_can_not_wait(call):
    @App().task("plain")
    async def plain(_: None) -> None:
        await call()

    with pytest.raises(Fail, match=r"only in a function of @app\.flow"):
        await plain.local(None)


async def test_the_name_of_a_step_must_be_a_text():
    with pytest.raises(Fail, match="must be a name, not int"):
        await attempt(lambda: step(7, int))


@in_virtual_time
async def test_a_later_map_under_a_timer_of_asyncio_is_refused_too():
    async def body():
        in_background(flow.sequence("map:first"))
        await step("draft", asyncio.sleep, 1)
        await asyncio.wait_for(flow.sequence("map:second")(), 60)

    flow = Flow()
    with pytest.raises(Fail, match="can't end the map 'second'"):
        await attempt(body)
    assert flow.calls == ["first"]


async def test_a_timer_of_asyncio_around_a_sleep_gets_the_remedy_for_a_sleep():
    with pytest.raises(Fail, match=r"can't end the wait.*unless=signal"):
        await attempt(lambda: asyncio.wait_for(sleep("pause", DAY), 60))


async def test_a_map_starts_if_the_search_for_timers_breaks(monkeypatch, caplog):
    monkeypatch.setattr(_open_waits, "awaited_futures", lambda *_: [].missing)
    await attempt((flow := Flow()).sequence("map:a"))
    assert flow.calls == ["a"]
    assert "can't check for timeouts" in caplog.text


@in_virtual_time
async def test_a_step_that_is_no_longer_cancelled_does_not_repeat_its_old_words():
    async def body(word, timeout_s):
        with suppress(TimeoutError):
            await asyncio.wait_for(step("answer", say, word, pause_s=5), timeout_s)
        await asyncio.sleep(60)

    await interrupt(partial(body, "old", 1), store := {}, 30)
    await attempt(partial(body, "new", None), store)
    assert store["output"] == "new"


@in_virtual_time
async def test_a_step_that_is_no_longer_cancelled_gets_the_words_of_its_stored_second_call():
    async def ask(timeout_s):
        try:
            await asyncio.wait_for(step("answer", say, "cut", pause_s=5), timeout_s)
        except TimeoutError:
            await step("answer", say, "whole")

    async def body(timeout_s):
        await in_background(partial(ask, timeout_s), 60)

    await interrupt(partial(body, 1), store := {}, 30)
    await attempt(partial(body, None), store)
    assert store["output"] == "whole"


@in_virtual_time
async def test_the_words_of_a_second_try_are_stored_once():
    async def answer():
        await services.call("model")
        current_job().write("Ice")

    async def body():
        await step("answer", retrying(answer))
        await sleep("pause", 1)

    services = Services(model=1)
    await attempt(body, store := {})
    assert store["output"] == "Ice"


@in_virtual_time
async def test_a_finished_run_is_freed_without_the_garbage_collector():
    async def body():
        runs.append(weakref.ref(current_run.get()))
        await step("draft", int)

    runs = []
    gc.disable()
    try:
        await attempt(body)
        await asyncio.sleep(1)
        assert runs[0]() is None
    finally:
        gc.enable()


async def await_cancelled_helper(calls):
    calls.append("ask")
    helper = asyncio.create_task(asyncio.sleep(60))
    helper.cancel()
    await helper


@pytest.mark.parametrize("place", ["the function", "a branch", "a step"])
@in_virtual_time
async def test_a_cancellation_that_a_step_raises_by_itself_is_replayed_at_once(place):
    async def body():
        ask = partial(step, "ask", partial(await_cancelled_helper, flow.calls))
        call = step("outer", ask) if place == "a step" else ask()
        with pytest.raises(asyncio.CancelledError):
            await (asyncio.gather(call) if place == "a branch" else call)
        await flow.sequence("next sleep:pause")()

    flow = Flow()
    async with asyncio.timeout(1):
        await attempt(body, flow.store)
    assert flow.calls == ["ask", "next"]


@pytest.mark.parametrize("is_nested", [False, True])
@in_virtual_time
async def test_a_retry_repeats_a_step_whose_own_cancellation_has_ended_the_attempt(is_nested):
    calls, store = [], {}
    ask = partial(step, "ask", partial(await_cancelled_helper, calls))
    for _ in range(2):
        with pytest.raises(asyncio.CancelledError):
            await attempt(partial(step, "outer", ask) if is_nested else ask, store)
    assert calls == ["ask"] * 2


async def test_a_spent_budget_is_named_by_its_account():
    async def body():
        claim = held_claim_of(current_job())
        claim.task.account, claim.task.school_id, claim.is_over_budget = "physics", "oak", True
        await step("draft", int)

    with pytest.raises(Fail, match="the budget of physics is spent"):
        await attempt(body)


@in_virtual_time
async def test_a_function_that_returns_early_because_its_worker_stops_is_not_held():
    async def body():
        with suppress(asyncio.CancelledError):
            with suppress(TimeoutError):
                await asyncio.wait_for(step("look-up", asyncio.sleep, 600), 5)
            await flow.sequence("a sleep:w")()

    await (flow := Flow()).begin(body)
    with pytest.raises(Release) as ending:
        await run_once(body, flow.store, stop_after_s=1)
    assert ending.type is Release
