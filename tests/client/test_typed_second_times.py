"""A flow's second retry, stop, timeout and round have the same effect as its first."""

import asyncio
from collections import Counter
from contextlib import suppress
from functools import partial

import pytest

from gaia_grpc.app import After, App, sleep, step
from gaia_grpc.client import Release, Retry
from gaia_grpc.client._typed.stand_ins import _local
from gaia_grpc.client.jobs import _Suspend
from tests.client.test_typed_rounds import flow_of
from tests.client.test_typed_second_runs import all_in_group, inbox, run_once
from tests.client.test_typed_waits import DAY, attempt, race, verdict
from tests.support.unchanged_flows import _flows_keep_fitting  # noqa: F401 - a fixture
from tests.support.virtual_time import in_virtual_time


class Services:
    """Each fails, or hangs, for its first calls."""

    def __init__(self, **outages):
        self.outages, self.calls = Counter(outages), []

    async def call(self, name):
        self.calls.append(name)
        if self.outages[name]:
            self.outages[name] -= 1
            await asyncio.sleep(600 if name.startswith("slow") else 0)
            raise ConnectionError(name)

    def step(self, name):
        return step(name, self.call, name)

    def take_calls(self):
        calls, self.calls = self.calls, []
        return calls


@pytest.mark.parametrize("has_wait", [False, True])
@in_virtual_time
async def test_each_retry_repeats_only_the_step_that_has_failed_the_last_attempt(has_wait):
    async def body():
        for caught, needed in (("photo", "draft"), ("audio", "publish")):
            with suppress(ConnectionError):
                await services.step(caught)
            if has_wait:
                await sleep(needed, DAY)
            await services.step(needed)

    services, store = Services(photo=1, draft=2, audio=1, publish=2), {}
    for calls in (["photo", "draft"], ["draft"], ["draft", "audio", "publish"], ["publish"]):
        with pytest.raises(ConnectionError, match=calls[-1]):
            await attempt(body, store)
        assert services.take_calls() == calls
    await attempt(body, store)
    assert services.take_calls() == ["publish"]


@in_virtual_time
async def test_each_retry_may_replace_the_child_of_the_path_that_it_has_left():
    @App().task("report")
    async def report(text: str) -> None:
        reports.append(text)

    async def model():
        raise ConnectionError(f"outage {len(reports)}")

    async def body():
        try:
            await step("model", model)
        except ConnectionError as error:
            await report.map("report", [str(error)])
            raise Retry from error

    reports, store = [], {}
    for _ in range(3):
        with pytest.raises(Retry):
            await attempt(body, store)
    assert reports == ["outage 0", "outage 1", "outage 2"]


@in_virtual_time
async def test_each_retry_from_the_start_repeats_everything_and_one_between_them_nothing():
    services, store = Services(), {}

    @App().task("mail")
    async def mail(_: None) -> int:
        await services.call("mail")
        return number

    async def body(from_start):
        await services.step("reserve")
        assert await mail.map("mail", [None]) == [number]
        await sleep("pause", 1)
        if not from_start:
            services.outages["publish"] = 1
            await services.step("publish")
        raise Retry(from_start=True)

    for number in (1, 2, 3):
        with pytest.raises(ConnectionError):
            await attempt(partial(body, False), store)
        assert services.take_calls() == ["reserve", "mail", "publish"]
        with pytest.raises(Retry):
            await attempt(partial(body, True), store)
        assert (services.take_calls(), store["now_ms"]) == ([], number * 1_000)


@pytest.mark.parametrize("run_all", [asyncio.gather, all_in_group])
@in_virtual_time
async def test_each_stop_finishes_the_running_step_and_leaves_the_next(run_all):
    async def write(number):
        calls.append(number)
        await asyncio.sleep(2)

    async def work():
        for number in range(4):
            await step(f"part-{number}", write, number)

    async def body():
        await run_all(work(), verdict.wait(timeout=DAY))

    calls, store = [], {}
    for number in range(3):
        with pytest.raises(Release) as ending:
            await run_once(body, store, stop_after_s=1)
        assert (ending.type, calls) == (Release, [*range(number + 1)])
    with pytest.raises(_Suspend):
        await run_once(body, store)
    assert calls == [0, 1, 2, 3]


@pytest.mark.parametrize("run_all", [asyncio.gather, all_in_group])
@in_virtual_time
async def test_each_stop_during_the_replay_of_a_timeout_releases_the_flow_with_its_work(run_all):
    async def look_up():
        with suppress(TimeoutError):
            await asyncio.wait_for(services.step("slow"), 6)

    async def remind():
        for day in "12":
            await sleep(day, DAY)
            await services.step(f"mail-{day}")

    async def body():
        await run_all(look_up(), remind(), verdict.wait(timeout=30 * DAY))

    services, store = Services(slow=1), {}
    with pytest.raises(_Suspend):
        await run_once(body, store)
    assert services.take_calls() == ["slow"]
    for day in "12":
        _local.advance_clock(store)
        for _ in range(2):
            with pytest.raises(Release) as ending:
                await run_once(body, store, stop_after_s=1)
            assert (ending.type, services.take_calls()) == (Release, [])
        with pytest.raises(_Suspend):
            await run_once(body, store)
        assert services.take_calls() == [f"mail-{day}"]


@in_virtual_time
async def test_a_step_that_times_out_twice_does_so_twice_in_each_replay():
    async def body():
        runs.append(outcomes := [])
        while "done" not in outcomes:
            try:
                await asyncio.wait_for(services.step("slow"), 5)
                outcomes.append("done")
            except TimeoutError:
                outcomes.append("timeout")
        await sleep("first", 1)
        await sleep("second", 1)

    services, runs = Services(slow=2), []
    await attempt(body)
    assert (runs, services.calls) == ([["timeout", "timeout", "done"]] * 3, ["slow"] * 3)


@in_virtual_time
async def test_each_timeout_of_a_mailbox_takes_its_full_time_also_after_a_message():
    async def note(event):
        events.append((event, store["now_ms"] // 1_000))

    async def body():
        for turn in range(6):
            try:
                event = await inbox.next(timeout=10)
            except TimeoutError:
                event = "timeout"
            await step(f"note-{turn}", note, event)

    events, store = [], {}
    await attempt(body, store, signals={inbox: [After(25, "a"), After(47, "b")]})
    timeouts = [("timeout", at) for at in (10, 20, 35, 45)]
    assert events == [*timeouts[:2], ("a", 25), *timeouts[2:], ("b", 47)]


@in_virtual_time
async def test_each_retry_from_the_start_repeats_the_step_that_has_lost():
    async def body(number):
        [winner] = await race(model=services.step("slow"), limit=sleep("limit", 6))
        if winner == "limit":
            await services.step(f"tell-student-{number}")
            raise Retry(from_start=True)

    services, store = Services(slow=3), {}
    for number in range(3):
        with pytest.raises(Retry):
            await attempt(partial(body, number), store)
        assert services.take_calls() == ["slow", f"tell-student-{number}"]
    await attempt(partial(body, 3), store)
    assert services.take_calls() == ["slow"]


@in_virtual_time
async def test_each_round_catches_an_error_decides_a_race_and_retries_as_the_first():
    async def body(flow, number):
        with suppress(ConnectionError):
            await services.step("photo")
        assert await race(model=services.step("slow"), limit=sleep("limit", 6)) == ["limit"]
        await services.step(await inbox.next(timeout=DAY))
        await services.step("publish")
        services.outages.update(outages)
        return flow.continue_as_new(number + 1)

    outages = {"photo": 1, "slow": 1, "publish": 1}
    services, store = Services(**outages), {}
    for number, message in enumerate("abc"):
        with pytest.raises(ConnectionError, match="publish"):
            await flow_of(body).local(0, store, signals={inbox: [*"abc"]})
        retried = ["publish"] if number else []
        assert services.take_calls() == [*retried, "photo", "slow", message, "publish"]
        assert store.get("round", 0) == number
