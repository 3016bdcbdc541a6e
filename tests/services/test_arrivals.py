"""The lanes in which calls wait to begin, by a clock that the tests set."""

import asyncio
from collections import Counter
from types import SimpleNamespace

import pytest
import structlog
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.services.overload import arrivals, backlog
from gaia_grpc.services.overload.backlog import ENQUEUE_TASK, PUBLISH_METRICS

READ = "/gaia.task.v1.TaskService/GetTask"


class Port:
    """A transport whose started calls begin only in `work`."""

    def __init__(self, monkeypatch):
        self.now_s, self.load = 0.0, 1.0
        for module in (arrivals, backlog):
            monkeypatch.setattr(module, "time", SimpleNamespace(monotonic=lambda: self.now_s))
        self.arrivals = arrivals.Arrivals(lambda: self.load)
        self.backlog = self.arrivals.backlog
        self.started, self.refused, self.begun = [], [], 0

    def call(self, method=ENQUEUE_TASK, connection="flood", timeout_s=None):
        call = Call(self, connection, None if timeout_s is None else self.now_s + timeout_s)
        if self.arrivals.admits(method):
            call.start()
        else:
            self.arrivals.hold(method, call)
        return call

    async def work(self, count, seconds=0.0):
        """Begins up to so many calls, which takes that time; returns them."""
        await asyncio.sleep(0)
        calls = self.started[self.begun : self.begun + count]
        self.begun += len(calls)
        self.now_s += seconds
        for _ in calls:
            self.arrivals.begun()
        await asyncio.sleep(0)
        return calls


class Call:
    has_ended = False

    def __init__(self, port, connection, ends_s):
        self.port, self.connection, self.ends_s = port, connection, ends_s

    def peer(self):
        return self.connection

    def time_remaining(self):
        return None if self.ends_s is None else max(self.ends_s - self.port.now_s, 0.0)

    def start(self):
        self.port.started.append(self)

    def end_with(self, *_):
        self.port.refused.append(self)


@pytest.fixture
async def port(monkeypatch):
    return Port(monkeypatch)


@pytest.mark.parametrize("method", [ENQUEUE_TASK, READ])
@pytest.mark.parametrize("timeout_s", [1, 5])
async def test_at_three_times_the_capacity_the_calls_that_begin_are_in_time(
    port, method, timeout_s
):
    in_time = late = 0
    for turn in range(300):
        for number in range(60):
            port.call(method, f"c{(60 * turn + number) % 50}", timeout_s)
        for call in await port.work(20, 0.05):
            in_time += call.ends_s > port.now_s
            late += call.ends_s <= port.now_s
    assert in_time > 0.9 * 300 * 20
    assert late < 0.05 * in_time
    assert port.arrivals.refused == len(port.refused) > in_time


@pytest.mark.parametrize("timeout_s", [None, 5])
async def test_a_burst_that_just_fits_its_deadline_begins_whole_and_in_order(port, timeout_s):
    calls = [port.call(timeout_s=timeout_s) for _ in range(2_400)]
    while await port.work(50, 0.1):
        pass
    assert port.started == calls


@pytest.mark.parametrize(
    ("flooded", "method", "connection"),
    [
        *[(READ, each, "flood") for each in (*arrivals.VITAL, arrivals.WATCH_HEALTH)],
        (ENQUEUE_TASK, READ, "flood"),
        (READ, READ, "other"),
        (ENQUEUE_TASK, ENQUEUE_TASK, "other"),
    ],
)
async def test_other_lanes_and_connections_pass_a_flood(port, flooded, method, connection):
    for _ in range(1_000):
        port.call(flooded)
    call = port.call(method, connection)
    await port.work(arrivals.CALLS_A_TURN + 1)
    assert call in port.started


@pytest.mark.parametrize("flood", ["full messages", "expired calls"])
@pytest.mark.parametrize(
    ("flooded", "method"),
    [
        (ENQUEUE_TASK, PUBLISH_METRICS),
        (PUBLISH_METRICS, ENQUEUE_TASK),
        (ENQUEUE_TASK, arrivals.STREAMED),
        (PUBLISH_METRICS, READ),
        (ENQUEUE_TASK, arrivals.VITAL[1]),
    ],
)
async def test_a_lane_that_fills_each_iteration_does_not_delay_another(
    port, flood, flooded, method
):
    weight, ends_s = (arrivals.MAX_STARTING, None) if flood == "full messages" else (1, 0.0)
    count = 10 if flood == "full messages" else 10 * arrivals.MAX_REFUSALS
    for _ in range(count):
        port.arrivals.hold(flooded, Call(port, "flood", ends_s), weight)
    calls = [Call(port, f"c{number}", None) for number in range(30)]
    for call in calls:
        port.arrivals.hold(method, call)
    await asyncio.sleep(0)
    assert set(calls) <= set(port.started)
    assert len(port.started) + len(port.refused) - len(calls) == count // 10
    for _ in range(9):
        await asyncio.sleep(0)
    assert len(port.started) + len(port.refused) - len(calls) == count


async def test_the_longest_queue_pays_for_the_limit(port):
    few = [port.call(connection="other") for _ in range(arrivals.MAX_STARTING + 10)]
    many = [port.call() for _ in range(arrivals.MAX_WAITING + 1_000)]
    few.append(port.call(connection="other"))
    assert len(few) + len(many) - len(port.started) - len(port.refused) <= arrivals.MAX_WAITING
    assert Counter(each.connection for each in port.refused).keys() == {"flood"}
    assert many[0] not in port.refused


@pytest.mark.parametrize(("load", "is_held"), [(1.0, True), (0.1, False)])
async def test_slow_commands_hold_back_new_work_only_at_a_busy_peer(port, load, is_held):
    port.load = load
    port.backlog.add("command", backlog.MIN_ITEMS)
    port.now_s += 2.5
    new, read = port.call(timeout_s=30), port.call(READ)
    await port.work(2)
    assert port.started == ([read] if is_held else [new, read])
    port.backlog.remove("command")
    await port.work(2)
    port.arrivals._serve()
    assert new in port.started


async def test_new_work_with_less_time_than_commands_take_is_refused_at_once(port):
    port.backlog.add("command", backlog.MIN_ITEMS)
    port.now_s += 0.5
    hasty, _ = port.call(timeout_s=0.3), port.call(timeout_s=5)
    await port.work(2)
    assert port.refused == [hasty]


async def test_calls_that_have_spent_their_time_in_the_transport_do_not_begin(port):
    for _ in range(arrivals.MAX_STARTING):
        port.call(READ)
    for _ in range(3):  # the crowd in which they have spent it
        for _ in range(arrivals.CROWD):
            port.call(READ)
        await port.work(arrivals.CROWD, 0.1)
    port.call(READ, timeout_s=0)
    stale = [port.call(READ, timeout_s=0.2) for _ in range(arrivals.CROWD)]
    fresh = port.call(READ, timeout_s=5)
    await port.work(arrivals.MAX_STARTING)
    assert (port.refused[1:], port.started[-1]) == (stale, fresh)


async def test_a_caller_with_a_short_deadline_fails_no_burst_that_fits_a_long_one(port):
    burst = [port.call(timeout_s=5) for _ in range(2_000)]
    for _ in range(45):
        await port.work(50, 0.1)
        port.call(connection="hasty", timeout_s=0.02)
    assert port.refused
    assert [each for each in port.started if each.connection == "flood"] == burst


async def test_a_caller_with_a_short_deadline_does_not_prolong_the_refusals_of_a_flood(port):
    for _ in range(1_000):
        port.call(timeout_s=5)
    port.now_s += 5
    for _ in range(60):
        await port.work(100, 0.1)
        port.call(connection="hasty", timeout_s=0.02)
    burst = [port.call(timeout_s=5) for _ in range(2_000)]
    while await port.work(50, 0.1):
        pass
    assert set(burst) <= set(port.started)


async def stall(port, timeout_s, method=ENQUEUE_TASK):
    """Lets some calls expire."""
    for _ in range(2 * arrivals.MAX_STARTING):
        port.call(method, timeout_s=timeout_s)
    port.now_s += timeout_s
    while await port.work(50):
        pass
    assert port.refused
    port.refused.clear()


async def test_bursts_with_a_short_deadline_begin_again_after_a_stall(port):
    await stall(port, 1)
    for _ in range(10):
        port.now_s += 1
        for _ in range(200):
            port.call(timeout_s=1)
        while await port.work(50, 0.02):
            pass
    assert not port.refused


async def test_callers_that_repeat_at_once_do_not_keep_an_idle_peer_refusing(port):
    await stall(port, 1)
    for _ in range(round(10 * arrivals.BEHIND_S) + 10):
        port.refused.clear()
        for _ in range(200):
            port.call(timeout_s=1)
        while await port.work(200):
            pass
        port.now_s += 0.1
    assert not port.refused


async def test_a_lone_read_is_not_refused_with_the_flood_behind_which_it_came(port):
    await stall(port, 3, READ)
    for _ in range(12):
        for _ in range(arrivals.MAX_REFUSALS):
            port.call(READ, timeout_s=0.9)
        lone = port.call(READ, "other", timeout_s=0.9)
        while await port.work(arrivals.MAX_STARTING):
            pass
        port.now_s += 0.1
        assert lone in port.started
    assert port.refused


async def wait_for(port, seconds, *calls):
    """Lets the time pass before the peer looks at these calls. Returns those that it refuses."""
    port.now_s += seconds
    while await port.work(arrivals.MAX_STARTING):
        pass
    return [each for each in calls if each in port.refused]


def held(port, connection="flood", timeout_s=None, method=ENQUEUE_TASK):
    call = Call(port, connection, None if timeout_s is None else port.now_s + timeout_s)
    port.arrivals.hold(method, call)
    return call


async def test_a_call_begins_at_once_unless_an_earlier_one_waits(port):
    first = port.call()
    assert (port.started, port.arrivals.holds(ENQUEUE_TASK)) == ([first], False)
    second, third = held(port), port.call()
    assert port.arrivals.holds(ENQUEUE_TASK)
    await port.work(3)
    assert port.started == [first, second, third]


async def test_connections_take_turns_of_four_calls(port):
    for connection in "a" * 9 + "b" * 9:
        held(port, connection)
    assert "".join(each.connection for each in await port.work(18)) == "aaaabbbbaaaabbbbab"


@pytest.mark.parametrize("method", [ENQUEUE_TASK, PUBLISH_METRICS, READ])
async def test_a_lane_is_behind_for_5_s_after_a_call_has_expired(port, method):
    await stall(port, 1, method)
    assert port.arrivals.refuses_new_work == (method != READ)
    expired = port.call(method, timeout_s=0)
    assert await wait_for(port, 0, expired) == [expired]
    for _ in range(51):
        calls = [port.call(method, timeout_s=0.9) for _ in range(3)]
        assert not await wait_for(port, 0.1, *calls)
    assert not port.arrivals.refuses_new_work


@pytest.mark.parametrize("left_s", [0, 0.02])
async def test_after_a_close_call_those_with_a_similar_deadline_need_a_margin(port, left_s):
    await wait_for(port, 1 - left_s, held(port, timeout_s=1))
    late = [held(port, each, timeout_s=1) for each in "aab"]
    assert await wait_for(port, 0.4, *late, held(port, timeout_s=3)) == late


async def test_a_flood_that_is_nearly_served_spares_no_late_call_of_another_connection(port):
    await stall(port, 1)
    for _ in range(arrivals.MAX_STARTING + 1):
        held(port)
    await port.work(0, 2 * arrivals.CROWDED_S)
    held(port)
    late = held(port, "other", timeout_s=1)
    assert await wait_for(port, 0.4, late) == [late]


async def test_the_long_deadlines_of_an_old_stall_do_not_hide_the_next(port):
    await stall(port, 5)
    port.now_s += 2 * arrivals.BEHIND_S
    await stall(port, 1)
    assert port.arrivals.refuses_new_work


@pytest.mark.parametrize("is_full", [False, True])
async def test_a_cancelled_call_neither_begins_nor_counts_nor_hides_late_ones(port, is_full):
    port.backlog.add("command", backlog.MIN_ITEMS * is_full)
    cancelled, *late = held(port), *(held(port, each, 1) for each in ("flood", "flood", "other"))
    cancelled.has_ended = True
    port.now_s += 1
    await asyncio.sleep(0)
    assert (port.started, port.refused, port.arrivals.refused) == ([], late, 3)


async def test_the_refusals_of_a_stopped_lane_leave_time_for_other_work(port):
    port.backlog.add("command", backlog.MIN_ITEMS)
    for _ in range(2 * arrivals.MAX_REFUSALS):
        held(port, timeout_s=1)
    port.now_s += 1
    await asyncio.sleep(0)
    assert len(port.refused) == arrivals.MAX_REFUSALS


async def test_a_read_needs_less_time_than_the_slow_writes_that_it_waits_for(port):
    port.arrivals.write_backlog.add("command", backlog.MIN_ITEMS)
    port.now_s += 2.5
    assert not await wait_for(port, 0, port.call(READ, timeout_s=1))


@pytest.mark.parametrize("first", ["awaited", "expired", "cancelled"])
async def test_the_limit_costs_the_newest_calls_unless_the_oldest_is_of_no_use(
    port, monkeypatch, first
):
    monkeypatch.setattr(arrivals, "MAX_WAITING", 200)
    calls = [held(port, timeout_s=0 if first == "expired" else None)]
    calls[0].has_ended = first == "cancelled"
    calls += [held(port) for _ in range(199)]
    assert not port.refused
    calls.append(held(port))
    places = {"awaited": [200, 199, 198], "expired": [0, 200, 199], "cancelled": [200, 199]}
    assert list(map(calls.index, port.refused)) == places[first]


async def test_connections_with_one_call_each_keep_it_beside_a_longer_queue(port, monkeypatch):
    monkeypatch.setattr(arrivals, "MAX_WAITING", 400)
    for number in range(399):
        held(port, f"c{number}")
    longer = [held(port), held(port)]
    assert port.refused == longer[::-1]


async def test_the_log_has_a_line_about_refusals_every_10_s(port):
    with structlog.testing.capture_logs() as logs:
        for port.now_s in (0, 9, 10, 19):
            port.arrivals.count_refusals(2)
    found = [(each["event"], each["refused_total"]) for each in logs]
    assert found == [("overloaded", 2), ("overloaded", 6)]


async def test_only_slow_commands_fill_a_backlog_and_not_metrics_that_may_wait(port):
    async def later(*_):
        port.now_s += 2.5
        port.backlog.add("command", backlog.MIN_ITEMS)
        return port.backlog.is_full

    patient = metrics_pb2.PublishMetricsRequest(batches=[{}], may_wait=True)
    assert not await port.backlog.run(PUBLISH_METRICS, later, patient, None)
    port.now_s += 2
    assert (port.backlog.is_full, port.backlog.needed_s) == (True, 2)
    port.backlog.remove("command")
    port.now_s += 2
    assert port.backlog.needed_s == 0
