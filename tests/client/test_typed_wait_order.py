"""Concurrent waits return in the order of their ends: in each run, and however late it is."""

import asyncio
import json
from contextlib import suppress
from functools import partial
from itertools import permutations, product

import pytest

from gaia_grpc.app import After, App, Mailbox, Signal, sleep, step
from gaia_grpc.client import Fail, Retry
from gaia_grpc.client._typed.replay import _open_waits
from gaia_grpc.client._typed.stand_ins import _local
from tests.client.test_typed_waits import DAY, attempt, child, race
from tests.support.unchanged_flows import _flows_keep_fitting  # noqa: F401 - a fixture
from tests.support.virtual_time import in_virtual_time

KINDS = ("sleep", "signal", "timeout", "message", "map")
inbox = Mailbox("inbox", str)


@App().flow("nap")
async def nap(duration_s: float) -> None:
    await sleep("nap", duration_s)


@pytest.fixture
def _wakes_late(monkeypatch):
    """No worker is free until all waits have ended."""

    def advance_clock(store):
        store["now_ms"] = max(each.update_time.ToMilliseconds() for each in store["children"])

    monkeypatch.setattr(_local, "advance_clock", advance_clock)


@pytest.fixture(params=["in time", "late"])
def _wakes_at_any_time(request):
    if request.param == "late":
        request.getfixturevalue("_wakes_late")


class Branches:
    """A flow with one wait in each branch. Once all have ended, it is replayed from its journal."""

    def __init__(self):
        self.store, self.signals = {}, {}
        self._branches, self._runs = {}, []

    def add(self, name, kind, end_s, before=None):
        """The branch awaits `before`, and then a wait that ends at `end_s`."""
        self._branches[name] = before, self.wait(name, kind, end_s)

    def wait(self, name, kind, end_s):
        if kind == "sleep":
            return partial(sleep, name, end_s)
        if kind == "map":
            return partial(child.map, name, [None], delay=end_s)
        if kind == "long map":
            return partial(nap.map, name, [0.001, end_s, 0.002])
        if kind == "step":
            return partial(step, name, asyncio.sleep, end_s)
        if kind == "message":
            self.signals[mailbox := Mailbox(name, str)] = [After(end_s, name)]
            return partial(mailbox.next, timeout=DAY)
        signal = Signal(name, str)
        if kind == "signal":
            self.signals[signal] = After(end_s, name)
        return partial(signal.wait, timeout=DAY if kind == "signal" else end_s)

    async def _branch(self, name, before, wait):
        if before:
            await before()
        with suppress(TimeoutError):
            await wait()
        self._runs[-1].append(name)

    async def _body(self):
        self._runs.append([])
        await asyncio.gather(*(self._branch(name, *each) for name, each in self._branches.items()))
        await step("after", int)
        await sleep("replay", 2 * DAY)

    async def order(self):
        """Returns the names of the branches, in the order in which all runs saw their ends."""
        await attempt(self._body, self.store, signals=self.signals)
        *_, before_replay, order = self._runs
        assert before_replay == order
        assert [each for each in self._runs if each != order[: len(each)]] == []
        return "".join(order)


async def iterations(count):
    for _ in range(count):
        await asyncio.sleep(0)


@pytest.mark.usefixtures("_wakes_at_any_time")
@pytest.mark.parametrize(("first", "second"), [*product(KINDS, KINDS)])
@in_virtual_time
async def test_two_waits_return_in_the_order_of_their_ends(first, second):
    for ends_s, order in (((5, 5.001), "ab"), ((5.001, 5), "ba")):
        flow = Branches()
        flow.add("a", first, ends_s[0])
        flow.add("b", second, ends_s[1])
        assert await flow.order() == order


@pytest.mark.usefixtures("_wakes_at_any_time")
@pytest.mark.parametrize("kind", ["sleep", "signal", "timeout", "map"])
@in_virtual_time
async def test_in_one_millisecond_a_message_comes_first_and_other_waits_as_they_began(kind):
    flow = Branches()
    for name, each in {"a": kind, "b": "sleep", "c": "message", "d": kind}.items():
        flow.add(name, each, 5)
    assert await flow.order() == "cabd"


@pytest.mark.usefixtures("_wakes_late")
@pytest.mark.parametrize("kind", ["sleep", "map"])
@in_virtual_time
async def test_a_map_ends_with_its_last_child(kind):
    flow = Branches()
    flow.add("a", "long map", 9)
    flow.add("b", kind, 5)
    assert await flow.order() == "ba"


@pytest.mark.usefixtures("_wakes_late")
@pytest.mark.parametrize("kind", ["sleep", "map"])
@pytest.mark.parametrize("gap", [0, 1, 5])
@in_virtual_time
async def test_waits_that_begin_a_few_iterations_apart_keep_the_order_of_their_ends(kind, gap):
    """Each `gather` or `create_task` around a wait delays its start like this."""
    for order in map("".join, permutations("abc")):
        flow = Branches()
        for index, name in enumerate("abc"):
            flow.add(name, kind, 1 + order.index(name), partial(iterations, gap * index))
        assert await flow.order() == order


@pytest.mark.usefixtures("_wakes_late")
@in_virtual_time
async def test_waits_that_end_together_stay_in_order_when_an_earlier_one_joins_them():
    flow = Branches()
    for index, (name, end_s) in enumerate({"a": 2, "b": 2, "c": 3, "d": 2, "e": 1}.items()):
        flow.add(name, "sleep", end_s, partial(iterations, index))
    assert await flow.order() == "eabdc"


@pytest.mark.usefixtures("_wakes_late")
@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("step_count", [1, 3])
@in_virtual_time
async def test_a_wait_behind_replayed_steps_keeps_its_place(kind, step_count):
    async def steps():
        for number in range(step_count):
            await step(f"step-{number}", int)

    for end_s, order in ((4, "ba"), (6, "ab")):
        flow = Branches()
        flow.add("a", "sleep", 5)
        flow.add("b", kind, end_s, steps)
        assert await flow.order() == order


@pytest.mark.usefixtures("_wakes_late")
@in_virtual_time
async def test_no_wait_overtakes_one_whose_children_are_still_being_read(monkeypatch):
    async def slow_wait(children, wait, duration_s, real=_local.LocalChildren.wait):
        await asyncio.sleep({"b": 0.01, "c": 0.02}.get(wait.sleep, 0))
        return await real(children, wait, duration_s)

    monkeypatch.setattr(_local.LocalChildren, "wait", slow_wait)
    for order in map("".join, permutations("abc")):
        flow = Branches()
        for name in "abc":
            flow.add(name, "sleep", 1 + order.index(name))
        assert await flow.order() == order


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("unit_s", [1, 0.01], ids=["watched", "before the watch"])
@in_virtual_time
async def test_waits_beside_a_running_step_take_their_places_around_it(kind, unit_s):
    assert 3 * 0.01 < _open_waits.WATCH_DELAY_S < 1
    for order in map("".join, permutations("abs")):
        flow = Branches()
        for name, each in {"a": "sleep", "b": kind, "s": "step"}.items():
            flow.add(name, each, unit_s * (1 + order.index(name)))
        flow.add("z", "sleep", DAY.total_seconds())  # without an open sleep, a map waits for steps
        assert await flow.order() == f"{order}z"


@in_virtual_time
async def test_a_step_does_not_overtake_an_ended_wait_that_is_still_being_read(monkeypatch):
    async def slow_wait(children, wait, duration_s, real=_local.LocalChildren.wait):
        await asyncio.sleep(0.05)
        return await real(children, wait, duration_s)

    monkeypatch.setattr(_local.LocalChildren, "wait", slow_wait)
    for end_s, step_s in ((0, 0.01), (0.01, 0.09)):
        flow = Branches()
        flow.add("s", "step", step_s)
        flow.add("a", "message", end_s)
        assert await flow.order() == "as"


@pytest.mark.usefixtures("_wakes_late")
@pytest.mark.parametrize(("winner", "loser"), [*product(KINDS, KINDS)])
@in_virtual_time
async def test_a_race_has_one_winner_although_both_waits_have_ended(winner, loser):
    async def ended(wait):
        with suppress(TimeoutError):
            await wait()

    async def body():
        winners.append(await race(**{name: ended(wait) for name, wait in waits.items()}))
        await step("after", int)
        if len(winners) == 1:
            raise Retry

    flow, winners = Branches(), []
    waits = {"loser": flow.wait("b", loser, 2), "winner": flow.wait("a", winner, 1)}
    with pytest.raises(Retry):
        await attempt(body, flow.store, signals=flow.signals)
    await attempt(body, flow.store, signals=flow.signals)
    assert winners == [["winner"]] * 2


@in_virtual_time
async def test_the_journal_decides_the_order_even_if_the_times_of_children_change():
    """A child that is requeued ends later than it did."""

    async def branch(name, end_s):
        await child.map(name, [None], delay=end_s)
        seen.append(name)

    async def body():
        seen.clear()
        await asyncio.gather(branch("b", 2), branch("a", 1))
        await step("after", int)
        raise Retry

    store, seen = {}, []
    for _ in range(2):
        with pytest.raises(Retry):
            await attempt(body, store)
        assert seen == ["a", "b"]
        store["now_ms"] = 9_000
        store["children"][1].update_time.FromMilliseconds(9_000)
    names = [json.loads(line)["step"] for line in store["checkpoint"].splitlines()]
    assert names == ["a#map", "b#map", "after"]


async def is_read_at_once(mailbox):
    """Returns whether `next` has its message before any other branch can run."""
    others = []
    asyncio.get_running_loop().call_soon(others.append, "ran")
    await mailbox.next(timeout=DAY)
    return not others


@pytest.mark.usefixtures("_wakes_late")
@pytest.mark.parametrize("kind", ["sleep", "signal", "timeout", "message"])
@in_virtual_time
async def test_only_messages_from_before_the_end_of_a_wait_are_read_at_once(kind):
    async def body():
        background.append(asyncio.create_task(sleep("until-all-are-sent", 9)))
        with suppress(TimeoutError):
            await wait()
        await early.wait(timeout=DAY)  # it has ended long before
        runs.append([await is_read_at_once(inbox) for _ in range(3)])
        await step("after", int)
        await sleep("replay", DAY)

    flow, background, runs, early = Branches(), [], [], Signal("early", str)
    wait = flow.wait("a", kind, 5)
    flow.signals |= {inbox: [After(each, "hi") for each in (4, 4.999, 5.001)], early: "now"}
    await attempt(body, signals=flow.signals)
    assert runs == [[True, True, False]] * 2


@in_virtual_time
async def test_a_message_that_was_read_at_once_counts_as_read():
    async def body():
        await sleep("first", 1)
        assert await is_read_at_once(inbox)
        raise Retry(from_start=True)

    with pytest.raises(Fail, match="can't discard signals"):
        await attempt(body, signals={inbox: ["hi"]})


@in_virtual_time
async def test_a_timeout_of_a_mailbox_stays_if_a_requeue_has_waited_for_longer_before_it():
    async def body(has_pause):
        if has_pause:
            await sleep("pause", 9)
        with suppress(TimeoutError):
            return await inbox.next(timeout=1)
        raise Fail("no answer")

    store = {}
    for has_pause in (False, True):
        with pytest.raises(Fail, match="no answer"):
            await attempt(partial(body, has_pause), store, signals={inbox: [After(5, "late")]})
