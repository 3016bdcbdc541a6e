"""Which failures the next attempt or try repeats, if branches, cleanups or children take part."""

import asyncio
from contextlib import suppress
from functools import partial

import pytest

from gaia_grpc.app import App, retrying, sleep, step
from gaia_grpc.client import Fail, Retry, current_job
from gaia_grpc.client._typed.replay._journal import Entry, Kind, failures_to_repeat
from gaia_grpc.client.jobs import held_claim_of
from tests.client.test_typed_failures import in_branch, in_except, in_finally
from tests.client.test_typed_holds import Flow
from tests.client.test_typed_replay_paths import in_background, interrupt, lines_of, store_lines
from tests.client.test_typed_retrying import Model, with_headers
from tests.client.test_typed_second_times import Services
from tests.client.test_typed_waits import attempt
from tests.support.virtual_time import in_virtual_time


async def caught(call):
    with suppress(ConnectionError):
        await call()


@in_virtual_time
async def test_a_step_follows_no_failure_that_a_running_branch_still_keeps_to_itself():
    async def body():
        branch = in_background(
            partial(in_except, partial(services.step, "picture"), partial(asyncio.sleep, 5))
        )
        await asyncio.sleep(1)
        await services.step("text")
        await branch

    services, store = Services(picture=1), {}
    with pytest.raises(ConnectionError):
        await attempt(body, store)
    await attempt(body, store)
    assert services.calls == ["picture", "text", "picture"]


@in_virtual_time
async def test_a_step_follows_no_failure_that_another_step_has_caught_inside():
    async def body():
        await asyncio.gather(step("agent", caught, partial(Services(tool=1).step, "tool")))
        await step("publish", int)
        raise KeyError

    with pytest.raises(KeyError) as raised:
        await attempt(body)
    assert not hasattr(raised.value, "__notes__")


@in_virtual_time
async def test_a_stored_step_without_a_place_in_the_order_has_followed_a_failure_too():
    services, store = Services(pay=1), {}
    body = partial(in_except, partial(services.step, "pay"), partial(services.step, "undo"))
    for _ in range(2):
        with pytest.raises(Fail, match="no retry, since 'undo'") as raised:
            await attempt(body, store)
        assert isinstance(raised.value.__cause__, ConnectionError)
        pay, undo = lines_of(store)
        store_lines(store, [pay, undo | {"at": None}])


@in_virtual_time
async def test_a_flow_that_fails_on_purpose_after_it_has_undone_a_step_keeps_its_message():
    async def body():
        try:
            await services.step("pay")
        except ConnectionError as error:
            await services.step("undo")
            raise Fail("not paid") from error

    services, store = Services(pay=1), {}
    for _ in range(2):
        with pytest.raises(Fail, match=r"^not paid$"):
            await attempt(body, store)
    assert services.calls == ["pay", "undo"]


@in_virtual_time
async def test_retry_from_an_error_repeats_its_step_beside_other_errors_of_a_group():
    async def body():
        try:
            await services.step("pay")
        except ConnectionError as error:
            await services.step("alert")
            request = Retry()
            request.__cause__ = error
            raise ExceptionGroup("branches", [KeyError(), request]) from None

    services, store = Services(pay=1), {}
    with pytest.raises(Retry):
        await attempt(body, store)
    await attempt(body, store)
    assert services.calls == ["pay", "alert", "pay"]


@pytest.mark.parametrize("error", [OSError, Retry])
@pytest.mark.parametrize("first", ["card", "slow card"], ids=["failed", "cancelled"])
@in_virtual_time
async def test_an_error_outside_steps_repeats_no_step_that_a_new_branch_has_followed(first, error):
    async def body():
        def undo():
            return asyncio.gather(services.step("invoice"))

        paying = in_background(partial(in_finally, partial(services.step, first), undo))
        await asyncio.sleep(1)
        paying.cancel()
        await asyncio.gather(paying, return_exceptions=True)
        if current_job().attempt == 1:
            raise error

    services, store = Services(**{first: 1}), {}
    with pytest.raises(error):
        await attempt(body, store)
    await attempt(body, store)
    assert services.calls == [first, "invoice"]


@in_virtual_time
async def test_an_earlier_cleanup_does_not_prevent_the_retry_of_a_later_step():
    async def body():
        write, unlock = (partial(services.step, each) for each in ("slow write", "unlock"))
        with suppress(TimeoutError):
            await asyncio.wait_for(in_finally(write, unlock), 1)
        await services.step("mail")

    services, store = Services(**{"slow write": 1, "mail": 1}), {}
    with pytest.raises(ConnectionError):
        await attempt(body, store)
    await attempt(body, store)
    assert services.calls == ["slow write", "unlock", "mail", "mail"]


@in_virtual_time
async def test_a_later_fallback_does_not_prevent_the_retry_of_another_branch():
    async def body():
        picture = in_background(partial(services.step, "picture"))
        await asyncio.sleep(1)
        try:
            await services.step("card")
        except ConnectionError:
            await asyncio.gather(services.step("invoice"))
        await picture

    services, store = Services(picture=1, card=1), {}
    with pytest.raises(ConnectionError):
        await attempt(body, store)
    await attempt(body, store)
    assert services.calls == ["picture", "card", "invoice", "picture"]


@pytest.mark.parametrize(("reached", "repeated"), [("", ""), ("a", "ab")])
@in_virtual_time
async def test_an_error_repeats_the_failures_of_branches_only_if_its_run_has_reached_one(
    reached, repeated
):
    async def body(names, end):
        for name in names:
            await in_branch(partial(caught, partial(services.step, name)))
        await end()

    async def mistake():
        raise NameError

    services, store = Services(a=1, b=1), {}
    await interrupt(partial(body, "ab", partial(asyncio.sleep, 60)), store, 30)
    with pytest.raises(NameError):
        await attempt(partial(body, reached, mistake), store)
    await attempt(partial(body, "ab", partial(asyncio.sleep, 0)), store)
    assert services.calls == [*"ab", *repeated]


@pytest.mark.parametrize(
    ("branch", "later", "is_repeated"),
    [
        (1, {"branch": 2}, False),
        (1, {"branch": 2, "is_expected": False}, True),
        (1, {"branch": 1, "beside": 1}, False),
        (1, {"branch": 2, "beside": 1}, True),
        (0, {"branch": 0, "beside": 1}, True),
    ],
    ids=["alone", "abandoned", "its branch", "another branch", "unknown branches"],
)
def test_a_later_step_keeps_a_failure_only_if_it_must_have_seen_it(branch, later, is_repeated):
    entries = [Entry(Kind.ERROR, "card", branch=branch), Entry(Kind.VALUE, "invoice", **later)]
    assert bool(failures_to_repeat(entries, [])) == is_repeated


@App().task("check")
async def check(is_right: bool) -> None:
    if not is_right:
        raise Fail("wrong")


async def test_the_error_of_a_child_leaves_the_checkpoint_as_it_was():
    """If it grew, a requeue of the flow would no longer requeue the child."""

    async def body():
        await step("draft", int)
        [error] = await check.map("check", [False])
        raise error

    with pytest.raises(Fail, match="wrong"):
        await attempt(body, store := {})
    assert [each["step"] for each in lines_of(store)] == ["draft"]


@in_virtual_time
async def test_a_retry_does_not_wait_for_the_step_that_had_handled_the_error(caplog):
    async def body():
        try:
            await in_branch(partial(services.step, "ask"))
        except ConnectionError as error:
            await in_branch(partial(services.step, "tell"))
            raise Retry from error

    services, store = Services(ask=1), {}
    with pytest.raises(Retry):
        await attempt(body, store)
    async with asyncio.timeout(1):
        await attempt(body, store)
    assert "in vain" not in caplog.text


@in_virtual_time
async def test_a_step_that_is_called_again_after_its_last_try_has_all_tries():
    async def body():
        with suppress(OSError):
            await step("ask", retrying(model.ask), "why")
        assert await step("ask", retrying(model.ask), "why") == ("why", 6)

    model = Model(*[OSError()] * 5, writes=True)
    await attempt(body)


@in_virtual_time
async def test_a_step_that_has_undone_its_work_does_not_even_begin_another_try():
    async def saga():
        tries.append(len(tries))
        await in_except(partial(services.step, "pay"), partial(services.step, "undo"))

    services, tries = Services(pay=1), []
    with pytest.raises(Fail, match="no retry"):
        await attempt(lambda: step("saga", retrying(saga)))
    assert tries == [0]


@in_virtual_time
async def test_an_error_whose_headers_are_missing_gets_the_usual_delay():
    model = Model(with_headers(None))
    assert await retrying(model.ask)("why") == ("why", 2)


@pytest.mark.parametrize("function", [lambda: "done", lambda: asyncio.sleep(0, "done")])
async def test_retrying_without_a_step_also_calls_a_plain_function(function):
    assert await retrying(function)() == "done"


async def test_a_retry_may_not_change_the_argument_of_a_map_before_the_failed_step():
    async def body():
        await flow.child.map("letters", [str(current_job().attempt)])
        await services.step("mail")

    flow, services = Flow(), Services(mail=1)
    with pytest.raises(ConnectionError):
        await attempt(body, flow.store)
    with pytest.raises(Fail, match="letters/0 of map differs"):
        await attempt(body, flow.store)
    assert flow.calls == ["1"]


async def test_a_replayed_step_without_a_cost_leaves_the_estimate_to_be_booked():
    async def body():
        await step("draft", int)
        await sleep("pause", 1)
        assert held_claim_of(current_job()).usage is None

    await attempt(body)
