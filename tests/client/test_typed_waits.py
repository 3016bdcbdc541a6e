"""Sleeps, signals and races of waits, without a cluster."""

import asyncio
from datetime import timedelta
from typing import Annotated

import pytest
from pydantic import Field

from gaia_grpc.app import App, Signal, sleep, step
from gaia_grpc.client import Fail, Retry
from gaia_grpc.errors import ConfigError, InvalidArgumentError
from tests.support.virtual_time import in_virtual_time

verdict = Signal("verdict", str | None)
DAY = timedelta(days=1)


@App().task("child")
async def child(_: None) -> None:
    pass


async def attempt(body, store=None, **options):
    async def function(_: None) -> list | str | None:
        return await body()

    return await App().flow("flow")(function).local(None, store, **options)


async def race(**branches):
    tasks = {asyncio.create_task(each): name for name, each in branches.items()}
    done, pending = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
    for each in pending:
        each.cancel()
    return [tasks[each] for each in done]


async def chain(*calls):
    for each in calls:
        await each()


@pytest.mark.parametrize(
    ("signals", "result"),
    [({verdict: "good"}, [False, "good"]), ({verdict: None}, [False, None]), ({}, [True, "late"])],
)
async def test_local_supplies_signals_and_lets_other_waits_time_out(signals, result):
    async def body():
        has_slept = await sleep("verdict", DAY, unless=verdict)
        await step("verdict", int)
        try:
            return [has_slept, await verdict.wait(timeout=DAY)]
        except TimeoutError:
            return [has_slept, "late"]

    assert await attempt(body, signals=signals) == result


@pytest.mark.parametrize(
    ("body", "text"),
    [
        (lambda: sleep(5, 5), r"sleep\(name, duration\)"),
        (lambda: verdict.wait(timeout=None), "365 days"),
        (lambda: sleep("long", 366 * DAY), "365 days"),
        (lambda: sleep("a", 1, unless="verdict"), "must be a Signal"),
        (lambda: step("a", sleep, "b", 1), "outside its steps"),
        (lambda: chain(*[lambda: sleep("a", 1)] * 2), "used twice"),
    ],
)
async def test_a_wrong_wait_fails_the_flow(body, text):
    with pytest.raises(Fail, match=text):
        await attempt(body)


@pytest.mark.parametrize(
    ("kind", "value"),
    [(int, "a"), (Annotated[int, Field(gt=0)], 0), (str, "x" * (64 << 10))],
    ids=["type", "constraint", "size"],
)
async def test_a_wrong_value_is_refused_by_its_sender(kind, value):
    with pytest.raises(InvalidArgumentError):
        await child.handle("t-1").send(Signal("points", kind), value)


def test_a_wrong_name_is_refused():
    with pytest.raises(ConfigError, match="name of a signal"):
        Signal("a/b", int)


@pytest.mark.parametrize(
    "winner",
    [
        lambda: child.map("work", [None]),
        lambda: sleep("short", 1),
        lambda: verdict.wait(timeout=3 * DAY),
        lambda: step("work", asyncio.sleep, 1),
        lambda: chain(lambda: step("first", int), lambda: child.map("work", [None])),
    ],
)
@pytest.mark.parametrize(
    "timer", [lambda: sleep("t", DAY), lambda: child.map("t", [None], delay=9)]
)
@in_virtual_time
async def test_the_earlier_end_wins_a_race_in_each_run(winner, timer, caplog):
    winners = []

    async def body():
        winners.extend(await race(timer=timer(), winner=winner()))
        await step("after", int)
        await sleep("again", 1)

    await attempt(body, signals={verdict: "good"})
    assert winners == ["winner"] * 2
    assert caplog.messages == []


def two_maps():
    return chain(lambda: child.map("a", [None]), lambda: child.map("b", [None]))


async def test_a_race_whose_loser_began_late_is_refused():
    with pytest.raises(Fail, match=r"'b' has lost a race against 'timer//sleep'.*child flow"):
        await attempt(lambda: race(timer=sleep("timer", DAY), work=two_maps()))


@pytest.mark.parametrize("options", [{}, {"delay": 9}])
async def test_such_a_race_between_maps_only_warns(caplog, options):
    await attempt(lambda: race(work=two_maps(), other=child.map("c", [None], **options)))
    assert "'b' has lost a race against 'c'" in caplog.text


async def test_branches_that_do_not_race_may_begin_late():
    assert await attempt(lambda: asyncio.gather(sleep("timer", DAY), two_maps())) == [True, None]


async def test_a_retry_from_the_start_sleeps_again_but_reuses_no_signal():
    async def body(signal=None):
        await sleep("pause", 1)
        if signal:
            await signal.wait(timeout=1)
        raise Retry(from_start=True)

    store = {}
    for count in (1, 2):
        with pytest.raises(Retry):
            await attempt(body, store)
        assert len(store["children"]) == count
    with pytest.raises(Fail, match=r"can't discard signals.*--from-start"):
        await attempt(lambda: body(verdict), signals={verdict: "good"})


@pytest.mark.parametrize("is_step", [True, False])
async def test_a_flow_that_can_not_start_over_never_continues_on_undone_steps(is_step):
    calls, store = [], {}

    async def charge() -> None:
        calls.append("charge")
        if calls.count("charge") == 1:
            raise OSError("no connection")

    async def body():
        await step("reserve", calls.append, "reserve")
        await verdict.wait(timeout=1)
        try:
            await (step("charge", charge) if is_step else charge())
        except OSError as error:
            await step("release", calls.append, "release")
            raise Retry("not paid", from_start=True) from error

    for _ in range(3):
        with pytest.raises(Fail, match=r"^not paid; .*can't discard signals.*--from-start"):
            await attempt(body, store, signals={verdict: "good"})
    assert calls == ["reserve", "charge", "release"]
