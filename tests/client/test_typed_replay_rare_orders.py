"""Replays in which branches have changed their speed, or whose journals have a long history."""

import asyncio
from contextlib import suppress
from functools import partial

import pytest

from gaia_grpc.app import App, patched, retrying, sleep, step
from gaia_grpc.client import Fail, Retry
from gaia_grpc.client._typed.replay._journal import Entry, Kind, failures_to_repeat
from gaia_grpc.client._typed.replay._races import Races
from gaia_grpc.client._typed.stand_ins._local import LocalChildren
from gaia_grpc.client._typed.values._codec import SHORT_FINGERPRINT_DIGITS
from gaia_grpc.errors import PermissionDeniedError
from tests.client.test_typed_changed_programs import without_marks
from tests.client.test_typed_holds import Flow
from tests.client.test_typed_replay_paths import in_background, interrupt, lines_of, store_lines
from tests.client.test_typed_second_times import Services
from tests.client.test_typed_waits import DAY, attempt, chain, child, race, verdict, wait_for_io
from tests.support.virtual_time import in_virtual_time


def change_lines(store, changes):
    """`changes` has the new keys of some lines, by their names."""
    lines = lines_of(store)
    store_lines(store, [at | changes.get(at.get("name", at["step"]), {}) for at in lines])


def patches_of(store):
    """Returns the values of the patches that have not been given up."""
    return [at["patched"] for at in lines_of(store) if "patched" in at and "compared" not in at]


@in_virtual_time
async def test_a_step_that_no_longer_times_out_may_lead_to_new_steps_before_a_stored_sleep():
    async def body(timeout_s):
        with suppress(TimeoutError):
            async with asyncio.timeout(timeout_s):
                await step("ask", asyncio.sleep, 45)
            await asyncio.gather(flow.sequence("use")())
        await flow.sequence("sleep:a sleep:b")()

    await (flow := Flow()).begin(partial(body, 30), waits=2)
    await attempt(partial(body, 600), flow.store)
    assert flow.calls == ["use"]


@in_virtual_time
async def test_a_step_that_was_allowed_to_begin_is_not_held_at_a_step_inside_it():
    async def agent():
        await asyncio.sleep(5)
        await flow.sequence("tool")()

    async def body():
        added = asyncio.create_task(step("agent", agent))
        await wait_for_io(1)
        await added
        await flow.sequence("a sleep:w")()

    await (flow := Flow()).begin(flow.sequence("a sleep:w"))
    await attempt(body, flow.store)
    assert flow.calls == ["tool"]


@pytest.mark.parametrize("loser", ["map", "sleep"])
@in_virtual_time
async def test_a_stored_loss_of_a_late_map_stays_but_that_of_a_late_sleep_is_refused(loser):
    async def body():
        second = partial(child.map, "b", [None]) if loser == "map" else partial(sleep, "b", 1)
        late = in_background(partial(child.map, "a", [None]), second)
        await child.map("c", [None], delay=9)
        late.cancel()
        await asyncio.wait([late])
        await flow.sequence("draft sleep:w publish")()

    with pytest.MonkeyPatch.context() as earlier_release:
        earlier_release.setattr(Races, "refusal", lambda *_: None)
        await (flow := Flow()).begin(body, waits=2)
    if loser == "map":
        await attempt(body, flow.store)
        assert flow.calls == ["publish"]
    else:
        with pytest.raises(Fail, match="'b//sleep' has lost a race against 'c'"):
            await attempt(body, flow.store)


@in_virtual_time
async def test_a_stored_map_whose_child_runs_again_does_not_hold_back_the_next_outcome():
    async def body():
        await asyncio.gather(flow.sequence("map:a")(), flow.sequence("map:b")())
        await flow.sequence("draft sleep:w publish")()

    await (flow := Flow()).begin(body, waits=2)
    flow.store["children"][0].update_time.FromSeconds(600)
    async with asyncio.timeout(30):
        await attempt(body, flow.store)
    assert flow.calls == ["publish"]


async def test_the_function_can_catch_an_error_of_the_cluster_in_a_map(monkeypatch):
    async def refuse(*_):
        raise PermissionDeniedError("not this type")

    async def body():
        with suppress(PermissionDeniedError):
            await child.map("letters", [None])
        return await step("fallback", str, "sent")

    monkeypatch.setattr(LocalChildren, "start", refuse)
    assert await attempt(body) == "sent"


@pytest.mark.parametrize("is_timer", [False, True])
@in_virtual_time
async def test_only_a_step_after_a_timer_is_reported_as_overdue(caplog, is_timer):
    async def body():
        wait = partial(sleep, "due", 5) if is_timer else partial(verdict.wait, timeout=DAY)
        mail = partial(step, "mail", asyncio.sleep, 9)
        await race(work=chain(wait, mail), limit=sleep("limit", 60))

    (flow := Flow()).store["signals"] = {"verdict": (5_000, b'"good"')}
    await flow.begin(body)
    flow.store["now_ms"] = 100_000
    await attempt(body, flow.store)
    assert ("'mail' began only after" in caplog.text) == is_timer


@in_virtual_time
async def test_a_cancelled_sleep_may_begin_again_if_an_earlier_release_has_stored_its_end():
    async def body(rest):
        limit = asyncio.create_task(sleep("limit", 100))
        await step("page", asyncio.sleep, 1)
        limit.cancel()
        await asyncio.wait([limit])
        await flow.sequence(rest)()

    await (flow := Flow()).begin(partial(body, "sleep:w"))
    lines = lines_of(flow.store)
    end = {"step": "limit//sleep#map", "value": None, "event": "map", "name": "limit//sleep"}
    store_lines(flow.store, [*lines, end | {"at": 1}])
    flow.store["now_ms"] = 100_000
    await attempt(partial(body, "sleep:limit sleep:w publish"), flow.store)
    assert flow.calls == ["publish"]


@in_virtual_time
async def test_the_name_of_a_cancelled_step_is_in_use_until_that_step_has_ended():
    async def body():
        first = in_background(partial(step, "ask", asyncio.sleep, 60))
        await asyncio.sleep(1)
        first.cancel()
        await step("ask", int)

    with pytest.raises(Fail, match="'ask' is used twice"):
        await attempt(body)


@in_virtual_time
async def test_the_timeout_of_an_attempt_cancels_no_map_that_is_starting(monkeypatch):
    async def body():
        in_background(partial(child.map, "letters", [None]))
        await asyncio.sleep(60)

    cancelled = []
    monkeypatch.setattr(LocalChildren, "start", lambda *_: asyncio.sleep(60))
    monkeypatch.setattr(LocalChildren, "cancel", lambda _, group: cancelled.append(group))
    await interrupt(body, {}, 30, is_lost=False)
    assert cancelled == []


async def test_a_flow_of_0_7_0_repeats_the_failed_step_before_its_open_map():
    """That release stored no failures, and gave children short keys."""
    await (flow := Flow()).begin(flow.sequence("map:a"))
    [started] = flow.store["children"]
    started.idempotency_key = started.idempotency_key[: len("a/0/") + SHORT_FINGERPRINT_DIGITS]
    await attempt(flow.sequence("failed map:a"), flow.store)
    assert flow.calls == ["failed"]


@in_virtual_time
async def test_a_patch_that_was_given_up_is_not_revived_beside_another_one():
    async def body(is_new):
        await patched("other")
        await step("draft", int)
        if is_new and await asyncio.create_task(patched("p")):
            await step("check", asyncio.sleep, 60)
        await step("publish", int)
        await step("end", asyncio.sleep, 60)

    store = {}
    for is_new in (True, False, True):
        await interrupt(partial(body, is_new), store, 30)
    assert patches_of(store) == [True, False]


async def test_a_journal_is_readable_if_an_outcome_names_a_patch_that_was_given_up():
    async def body():
        await patched("other")
        await patched("p")
        await flow.sequence("check sleep:w publish")()

    await (flow := Flow()).begin(body)
    change_lines(flow.store, {"patched:p": {"compared": False}})
    await attempt(body, flow.store)
    assert flow.calls == ["publish"]


@in_virtual_time
async def test_a_patch_stays_before_its_step_if_that_goes_before_a_stored_one():
    async def body():
        try:
            await services.step("ask")
        except ConnectionError as error:
            await step("apologize", int)
            raise Retry from error
        assert await patched("p")
        await step("check", int)
        await sleep("pause", 1)

    services, store = Services(ask=1), {}
    with pytest.raises(Retry):
        await attempt(body, store)
    await attempt(body, store)
    names = [each.get("name", each["step"]) for each in lines_of(store)]
    assert names[:4] == ["ask", "patched:p", "check", "apologize"]


@in_virtual_time
async def test_the_error_of_a_child_repeats_a_later_failure_that_its_run_has_not_reached():
    @App().task("mark")
    async def mark(_: None) -> None:
        raise ValueError

    async def body(catches):
        [error] = await mark.map("marks", [None])
        if not catches:
            raise error
        await asyncio.gather(services.step("mail"), return_exceptions=True)
        await asyncio.sleep(60)

    services, flow = Services(mail=1), Flow()
    await flow.begin(partial(body, True))
    await interrupt(partial(body, True), flow.store, 30)
    with pytest.raises(Fail):
        await attempt(partial(body, False), flow.store)
    await attempt(partial(body, True), flow.store)
    assert services.calls == ["mail", "mail"]


async def test_a_step_that_the_run_after_a_failure_has_skipped_may_be_skipped_again():
    await (flow := Flow()).begin(flow.sequence("a b sleep:w"))
    change_lines(flow.store, {"b": {"compared": False}})
    await attempt(flow.sequence("a sleep:w c"), flow.store)
    assert flow.calls == ["c"]


@in_virtual_time
async def test_a_failed_call_of_a_patch_holds_no_old_code_once_it_has_lost_its_place():
    async def new():
        await patched("p")
        await asyncio.gather(step("check", [].pop), return_exceptions=True)
        await asyncio.sleep(60)

    await interrupt(new, (flow := Flow()).store, 30)
    change_lines(flow.store, {"check": {"at": None}})
    await attempt(flow.sequence("publish"), flow.store)
    assert flow.calls == ["publish"]


@in_virtual_time
async def test_an_error_is_not_replaced_by_a_hold_for_a_branch_that_it_has_stopped():
    async def body(is_new):
        in_background(60 if is_new else 10, partial(step, "old", flow.do, "ana"))
        if is_new:
            in_background(partial(step, "new", flow.do, "ana"))
            await asyncio.sleep(1)
            raise ConnectionError
        await asyncio.sleep(60)

    await interrupt(partial(body, False), (flow := Flow()).store, 30)
    with pytest.raises(ConnectionError):
        await attempt(partial(body, True), flow.store)


@in_virtual_time
async def test_a_renamed_step_is_found_although_another_one_beside_it_was_removed():
    async def work(name):
        await asyncio.sleep(0.1)
        flow.calls.append(name)

    async def body(names):
        await asyncio.gather(*(step(name, work, name[0]) for name in names))
        await asyncio.sleep(60)

    await interrupt(partial(body, ["a", "b", "c"]), (flow := Flow()).store, 30)
    flow.calls.clear()
    await flow.assert_held(partial(body, ["a", "b2"]), "'b2' where it had called the step 'b'")


@in_virtual_time
async def test_later_runs_expect_a_step_that_a_branch_has_added_to_an_older_journal():
    async def body():
        in_background(partial(step, "picture", int))
        await asyncio.sleep(1)
        await flow.sequence("a sleep:w")()

    await (flow := Flow()).begin(flow.sequence("a sleep:w"))
    flow.store["checkpoint"] = without_marks(flow.store["checkpoint"])
    await attempt(body, flow.store)
    [picture] = [each for each in lines_of(flow.store) if each["step"] == "picture"]
    assert "expected" not in picture


@in_virtual_time
async def test_an_abandoned_path_is_skipped_at_once_up_to_the_next_call_of_the_function(caplog):
    async def note(name):
        await step(name, int)
        returned.append(name)

    async def body(is_first):
        if is_first:
            in_background(partial(note, "abandoned"), partial(note, "after"))
        in_background(2 * is_first, partial(note, "last"))
        await asyncio.sleep(1)
        await note("own")
        await asyncio.sleep(60)

    returned = []
    await interrupt(partial(body, True), store := {}, 30)
    change_lines(store, {"abandoned": {"expected": False}})
    returned.clear()
    await attempt(partial(body, False), store)
    assert returned == ["own", "last"]
    assert "waited in vain" not in caplog.text


@in_virtual_time
async def test_a_moved_argument_is_found_among_steps_that_a_retry_may_skip():
    async def mark(number, student, pauses):
        for _ in range(pauses):
            await asyncio.sleep(0)
        await step(f"mark-{number}", flow.mark, student, len(flow.store.get("checkpoint", "")))

    async def body(roster):
        await asyncio.gather(*(mark(at, each, 8 - 8 * at) for at, each in enumerate(roster)))
        await sleep("pause", 1)

    await (flow := Flow()).begin(partial(body, "b"))
    change_lines(flow.store, {"mark-0": {"expected": False}})
    await flow.assert_held(partial(body, "ab"), "an argument has moved")


@in_virtual_time
async def test_a_step_of_the_function_does_not_run_beside_branches_whose_argument_has_moved():
    async def body(roster):
        marks = [step(f"mark-{at}", flow.mark, each) for at, each in enumerate(roster)]
        marking = asyncio.gather(*marks, return_exceptions=True)
        if len(roster) > 1:
            await step("mail", partial(flow.do, "mail"))
        await marking
        await asyncio.sleep(60)

    await interrupt(partial(body, "b"), (flow := Flow()).store, 30)
    flow.calls.clear()
    await flow.assert_held(partial(body, "ab"), "an argument has moved")


@in_virtual_time
async def test_swapped_arguments_hold_a_run_before_the_turns_of_their_steps():
    async def mark(number, student):
        await step(f"mark-{number}", flow.mark, student)

    async def body(roster, is_new):
        in_background(20, partial(step, "slow", int))
        if is_new:
            in_background(5, partial(step, "mail", partial(flow.do, "mail")))
        await asyncio.sleep(0 if is_new else 21)
        await asyncio.gather(*map(mark, range(2), roster, strict=False))
        await asyncio.sleep(60)

    await interrupt(partial(body, "ab", False), (flow := Flow()).store, 30)
    flow.calls.clear()
    await flow.assert_held(partial(body, "ba", True), "an argument has moved")


@in_virtual_time
async def test_a_branch_may_begin_a_step_while_the_function_is_on_its_way_to_a_patch():
    async def body(is_added):
        if is_added:
            in_background(flow.sequence("picture"))
        await asyncio.sleep(1)
        await step("draft", int)
        assert await patched("p")
        await sleep("pause", 1)

    await (flow := Flow()).begin(partial(body, False))
    await attempt(partial(body, True), flow.store)
    assert flow.calls == ["picture"]


@in_virtual_time
async def test_an_interrupted_step_of_a_branch_runs_again_before_the_function_asks_for_a_patch():
    async def body():
        picture = in_background(partial(services.step, "slow picture"))
        await asyncio.sleep(1)
        assert await patched("p")
        await services.step("slow check")
        await picture

    services = Services(**{"slow picture": 1, "slow check": 1})
    await interrupt(body, store := {}, 30)
    await attempt(body, store)
    assert services.calls == ["slow picture", "slow check"] * 2


@pytest.mark.parametrize("caller", ["the function", "a branch", "a step"])
@in_virtual_time
async def test_only_the_function_gives_up_a_patch_by_a_step_that_begins_during_a_replay(caller):
    async def new():
        await asyncio.gather(step("picture", int))
        await in_background(partial(patched, "p"), partial(step, "check", asyncio.sleep, 60))

    async def old():
        in_background(partial(wait_for_io, 1), partial(step, "picture", int))
        publish = partial(step, "publish", asyncio.sleep, 60)
        if caller == "a step":
            publish = partial(step, "agent", chain, partial(asyncio.sleep, 5), publish)
        await (publish() if caller == "the function" else in_background(publish, 1))

    await interrupt(new, store := {}, 30)
    await interrupt(old, store, 30)
    assert patches_of(store) == ([] if caller == "the function" else [True])


@in_virtual_time
async def test_a_second_try_may_call_a_step_that_the_first_has_finished_further_inside():
    async def agent() -> str:
        if not services.calls:
            await step("search", flow.sequence("fetch"))
        else:
            await flow.sequence("fetch")()
        await services.call("model")
        return "done"

    flow, services = Flow(), Services(model=1)
    assert await attempt(partial(step, "agent", retrying(agent))) == "done"
    assert flow.calls == ["fetch"]


@in_virtual_time
async def test_a_moved_argument_is_found_just_before_a_patch_too():
    async def body(roster):
        for number, student in enumerate(roster):
            await step(f"mark-{number}", flow.mark, student)
        in_background(partial(step, "picture", asyncio.sleep, 60))
        await asyncio.sleep(1)
        await patched("p")
        await step("check", asyncio.sleep, 60)

    await interrupt(partial(body, "b"), (flow := Flow()).store, 30)
    flow.calls.clear()
    await flow.assert_held(partial(body, "ab"), "an argument has moved")


@in_virtual_time
async def test_a_cancelled_step_that_has_lost_its_place_in_the_order_runs_again():
    async def body(timeout_s):
        with suppress(TimeoutError):
            return await asyncio.wait_for(step("ask", asyncio.sleep, 5, "answer"), timeout_s)
        return await asyncio.sleep(60)

    async def first():
        await asyncio.gather(body(1), chain(partial(asyncio.sleep, 2), partial(step, "save", int)))

    await interrupt(first, store := {}, 30)
    change_lines(store, {"ask": {"at": None}})
    assert await attempt(partial(body, None), store) == "answer"


@pytest.mark.parametrize(
    ("earlier", "cause", "is_repeated"),
    [
        ((Kind.CANCELLED, 1), (Kind.CANCELLED, 0), True),
        ((Kind.CANCELLED, None), (Kind.CANCELLED, 0), False),
        ((Kind.CANCELLED, 1), (Kind.CANCELLED, None), False),
        ((Kind.CANCELLED, 1), (Kind.ERROR, 0), False),
        ((Kind.ERROR, 1), (Kind.CANCELLED, 0), False),
    ],
)
def test_a_retry_repeats_an_earlier_failure_only_if_one_timeout_may_have_caused_both(
    earlier, cause, is_repeated
):
    first, second = (Entry(kind, str(at), beside=at) for kind, at in (earlier, cause))
    assert (first in failures_to_repeat([first, second], [second])) == is_repeated
