"""The naps of an idle peer: it wakes up less often, and its timers run as before."""

import asyncio

import pytest

from gaia_grpc.node.clock import MAX_ADVANCE_MS, entry_needed_ms
from gaia_grpc.node.loop.turns import LONGEST_NAP_MS, Turns
from tests.support.embedded_node import HandClock
from tests.support.local_cluster import FAST, LocalCluster, engine_of, running, until
from tests.support.virtual_time import in_virtual_time

TICK_MS = 10


async def advance(duration_ms):
    """Moves the virtual clock, and runs what falls due on the way."""
    passed = asyncio.Event()
    asyncio.get_running_loop().call_later(duration_ms / 1000, passed.set)
    await passed.wait()


class Timer(Turns):
    """Something falls due at every `period`-th tick."""

    def __init__(self, period):
        super().__init__(TICK_MS)
        self.period, self.ticks, self.turns, self.due_ms = period, 0, 0, []
        self.began_s = self._loop.time()
        self._start_ticks()

    def _turn(self):
        self.turns += 1
        if self._tick_due:
            self._tick_due = False
            self.ticks += 1
            if not self.ticks % self.period:
                self.due_ms.append(round((self._loop.time() - self.began_s) * 1000))

    def _idle_ticks(self):
        return self.period - 1 - self.ticks % self.period

    def _count_idle_ticks(self, count):
        self.ticks += count

    def _end_waits(self, why): ...

    def _report_failure(self, error):
        raise error


@in_virtual_time
async def test_an_idle_loop_wakes_up_only_when_something_is_due():
    timer = Timer(period=10)
    await advance(505)
    assert timer.due_ms == [100, 200, 300, 400, 500]
    assert timer.turns == 1 + 5


@pytest.mark.parametrize("every_ms", [3, 17, 41, 99])
@in_virtual_time
async def test_inputs_during_naps_move_no_timer(every_ms):
    timer = Timer(period=10)
    while len(timer.due_ms) < 5:
        await advance(every_ms)
        timer.wake()
    assert timer.due_ms[:5] == [100, 200, 300, 400, 500]


@in_virtual_time
async def test_the_ticks_of_a_nap_are_counted_before_an_input():
    timer = Timer(period=10)
    await advance(75)
    timer.wake()
    assert timer.ticks == 7


@in_virtual_time
async def test_a_stall_counts_as_one_nap_at_most():
    timer = Timer(period=1_000)
    await advance(15)
    asyncio.get_running_loop().now_s += 60
    await advance(1)
    assert timer.ticks == 1 + LONGEST_NAP_MS // TICK_MS + 1


async def test_the_peers_of_an_idle_cluster_have_fewer_turns_than_ticks(tmp_path):
    async with running(LocalCluster(tmp_path)) as cluster:
        await cluster.leader()
        await cluster.agree()
        for driver in cluster.drivers.values():
            stats = engine_of(driver).stats
            turns, until_ticks = stats.turns, stats.ticks + 1_000 // FAST.tick_ms
            await until(lambda stats=stats, until_ticks=until_ticks: stats.ticks >= until_ticks)
            assert stats.turns - turns < 1_000 // FAST.tick_ms


async def test_a_leader_does_not_nap_beyond_the_next_timer_of_the_state(tmp_path):
    cluster = LocalCluster(tmp_path, ("n1",))
    clock = cluster.clocks["n1"] = HandClock()
    async with running(cluster):
        engine = engine_of(cluster.drivers[await cluster.leader()])
        await cluster.agree()
        machine = engine.applier.machine
        needed_ms = entry_needed_ms(machine.elapsed_ms, machine.next_due_ms())
        while (left_ms := needed_ms - engine.time.now_ms()) > 2 * FAST.tick_ms:
            clock.now_ms += min(left_ms - 2 * FAST.tick_ms, MAX_ADVANCE_MS)
        await until(lambda: engine.core.idle_ticks > 2 and not engine._after_write)
        assert engine._idle_ticks() <= 1
