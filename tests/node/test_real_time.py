"""Leaders and replicas let log time catch up, by the clocks of a majority, before they serve."""

import asyncio
import time

import pytest
from gaia.command.v1 import command_pb2

from gaia_grpc.node.loop import real_time
from gaia_grpc.node.loop.real_time import Clocks
from tests.support.local_cluster import (
    LocalCluster,
    engine_of,
    enqueue,
    read_setting,
    result_of,
    running,
    until,
)
from tests.support.patience import PATIENCE_S
from tests.support.stream_cell import StreamCell, machine_of, running_cell
from tests.support.virtual_time import VirtualClock, in_virtual_time

HOUR, DAY = 3_600_000, 86_400_000


class SetClock:
    """A machine's clock whose wall time can be set; as in a suspension, nothing else moves."""

    def __init__(self, inner=None):
        self.shift_ms = 0
        self._inner = inner

    def monotonic_ns(self):
        return self._inner.monotonic_ns() if self._inner else time.monotonic_ns()

    def wall_ms(self):
        return self.shift_ms + (self._inner.wall_ms() if self._inner else time.time_ns() // 10**6)


@pytest.fixture
async def cluster(tmp_path, monkeypatch):
    monkeypatch.setattr(real_time, "CHECK_TIMEOUT_S", PATIENCE_S)  # a busy machine is no failure
    cluster = LocalCluster(tmp_path)
    cluster.clocks = {name: SetClock() for name in cluster.names}
    async with running(cluster):
        await cluster.leader()
        yield cluster


def shift(cluster, by_ms, *names):
    for name in names or cluster.names:
        cluster.clocks[name].shift_ms += by_ms


async def hours_skipped(log, clock):
    """Writes a task; returns by how many hours its date is past the clock that was never set."""
    applied = await log.propose(enqueue(0), timeout_s=PATIENCE_S)
    created_ms = result_of(applied).tasks.tasks[0].create_time.ToMilliseconds()
    return round((created_ms - clock.wall_ms() + clock.shift_ms) / HOUR)


async def hours_at_leader(cluster):
    return await hours_skipped(cluster.drivers[await cluster.leader()], cluster.clocks["n1"])


@pytest.mark.parametrize(
    ("leads_ms", "majority", "expected"),
    [
        ([0], 1, (0, True)),
        ([0], 2, None),
        ([0, DAY, 5], 2, (5, True)),
        ([0, -DAY, -DAY], 2, (-DAY, True)),
        ([0, -DAY, 5], 2, (0, True)),
        ([0, DAY], 2, (0, False)),
        ([0, DAY, 2 * DAY], 2, (DAY, False)),
        ([0, DAY, DAY, 1, 2], 3, (2, True)),
    ],
)
def test_the_real_time_is_the_latest_that_a_majority_has_reached(leads_ms, majority, expected):
    body = Clocks(leads_ms, majority).catch_up(0)
    assert (body and (body.to_ms, body.agreed)) == expected


async def test_the_first_write_after_a_night_has_the_new_date(cluster):
    for name in cluster.names:
        await cluster.crash(name)
    shift(cluster, 14 * HOUR)
    await cluster.start()
    assert await hours_at_leader(cluster) == 14
    await cluster.agree()


async def test_the_first_read_and_write_after_a_suspension_come_after_the_skip(cluster):
    driver = cluster.drivers[await cluster.leader()]
    shift(cluster, 64 * HOUR)
    await read_setting(driver, "clock.max_skip")
    assert engine_of(driver).applier.machine.calendar.paused_ms > 63 * HOUR
    shift(cluster, HOUR)
    assert await hours_skipped(driver, cluster.clocks["n1"]) == 65
    # Log time goes on from there.
    await driver.propose(enqueue(50), timeout_s=PATIENCE_S)
    await until(lambda: engine_of(driver).applier.machine.next_due_ms() is None)


@pytest.mark.parametrize("at_leader", [True, False])
async def test_one_wrong_clock_of_three_moves_nothing(cluster, at_leader):
    leader = await cluster.leader()
    other = next(name for name in cluster.names if name != leader)
    shift(cluster, 50 * DAY, leader if at_leader else other)
    assert await hours_at_leader(cluster) == 0
    await cluster.crash(other if at_leader else leader)  # one right clock is left, and one wrong
    assert await hours_at_leader(cluster) == 0


async def test_a_leader_whose_clock_missed_the_outage_learns_it_from_the_others(cluster):
    leader = await cluster.leader()
    engine = engine_of(cluster.drivers[leader])
    shift(cluster, 14 * HOUR, *(name for name in cluster.names if name != leader))
    engine.time.real.reset()  # as at the next regular check
    await until(lambda: engine.applier.machine.calendar.paused_ms > 13 * HOUR)


async def test_a_skip_that_is_too_long_stops_no_client(cluster):
    shift(cluster, 200 * DAY)
    assert await hours_at_leader(cluster) == 0
    driver = cluster.drivers[await cluster.leader()]
    assert engine_of(driver).applier.machine.calendar.doubted_ms > 199 * DAY
    change = {"changes": [{"name": "clock.max_skip", "value": "201d"}]}
    confirm = command_pb2.Command(update_settings=change).SerializeToString()
    await driver.propose(confirm, timeout_s=PATIENCE_S)
    await until(lambda: not engine_of(driver).applier.machine.calendar.doubted_ms)
    assert await hours_at_leader(cluster) == 200 * 24


async def test_a_bug_in_a_check_holds_no_client(cluster, monkeypatch):
    monkeypatch.setattr(Clocks, "catch_up", lambda *_: 1 / 0)
    shift(cluster, HOUR)
    assert await hours_at_leader(cluster) == 0


async def let_pass(length_s):
    loop = asyncio.get_running_loop()
    end_s = loop.time() + length_s
    await until(lambda: loop.time() > end_s, timeout_s=2 * length_s)


@in_virtual_time
async def test_a_replica_skips_only_as_far_as_the_server_and_most_replicas_have_come():
    cell, servers = StreamCell(), SetClock(VirtualClock())
    cell.servers.wall_ms = servers.wall_ms
    cell.clocks = {name: SetClock(VirtualClock()) for name in ("n1", "n2", "n3")}
    async with running_cell("n1", "n2", "n3", cell=cell):
        cell.clocks["n1"].shift_ms = 50 * DAY
        assert await hours_skipped(cell.logs["n1"], servers) == 0
        servers.shift_ms = 50 * DAY  # the server that answers is on the machine of n1
        await let_pass(30)
        assert machine_of(cell.logs["n1"]).calendar.paused_ms < HOUR
        servers.shift_ms = cell.clocks["n2"].shift_ms = cell.clocks["n3"].shift_ms = 14 * HOUR
        assert await hours_skipped(cell.logs["n2"], servers) == 14
        await let_pass(30)
        calendar = machine_of(cell.logs["n1"]).calendar
        assert (round(calendar.paused_ms / HOUR), calendar.is_ahead) == (14, False)
        await cell.agree()
