"""A peer's measured load decides how long ordinary metrics wait."""

import os
import subprocess
import sys
import time

import pytest

from gaia_grpc.common.cpu_time import SCHEDULER_TIMES, wanted_cpu_s
from gaia_grpc.config import LimitsConfig
from gaia_grpc.errors import ConfigError
from gaia_grpc.services.overload.pace import Pace

MAX_DELAY_S = LimitsConfig().max_metric_delay_ms / 1000


class Machine:
    def __init__(self, max_delay_s=MAX_DELAY_S):
        self.now_s = self.cpu_s = 0.0
        self.pace = Pace(max_delay_s, lambda: self.now_s, lambda: self.cpu_s)

    def run(self, seconds, load, calls_a_second):
        """Returns both waits at the end of this time."""
        for _ in range(seconds * 5):
            self.now_s += 0.2
            self.cpu_s += 0.2 * load
            for _ in range(calls_a_second // 5):
                self.pace.count_call()
            waits = self.pace.linger_s, self.pace.delay_s
        return waits


@pytest.mark.parametrize(
    ("load", "calls_a_second", "waits"),
    [
        (0.05, 5_000, (0, 0)),
        (0.33, 5_000, (0.25, 0)),
        (1.0, 500, (0.25, MAX_DELAY_S)),
        (1.0, 10, (0.25, 0.1)),
    ],
    ids=["idle", "busy", "short of CPU", "short of CPU with few devices"],
)
def test_the_waits_follow_the_load_and_no_rate_switches_them_on(load, calls_a_second, waits):
    assert Machine().run(10, load, calls_a_second) == pytest.approx(waits, abs=0.001)


def test_the_delay_begins_within_a_second_and_ends_after_the_load():
    machine = Machine()
    machine.run(60, 0.02, 500)
    assert machine.run(1, 1.0, 500)[1] == MAX_DELAY_S
    assert machine.run(15, 0.02, 500) == (0, 0)


def test_the_responses_of_one_second_are_spread_over_the_whole_delay():
    machine = Machine()
    machine.run(10, 1.0, 500)
    dues_s = [machine.pace.plan_response(machine.now_s) - machine.now_s for _ in range(600)]
    assert dues_s[249] == pytest.approx(MAX_DELAY_S / 2, rel=0.01)
    assert max(dues_s) == pytest.approx(MAX_DELAY_S)


def test_the_setting_turns_the_delay_off_and_cannot_exceed_three_seconds():
    assert LimitsConfig(max_metric_delay_ms=0)
    assert Machine(0).run(10, 1.0, 500) == (0.25, 0)
    with pytest.raises(ConfigError, match="max_metric_delay_ms must be at most"):
        LimitsConfig(max_metric_delay_ms=3_001)


@pytest.mark.skipif(not SCHEDULER_TIMES.exists(), reason="needs the scheduler's times of Linux")
def test_the_wait_for_a_core_counts_as_load():
    usual = os.sched_getaffinity(0)
    os.sched_setaffinity(0, {min(usual)})
    try:
        with subprocess.Popen([sys.executable, "-S", "-c", "sum(range(10**7))"]) as rival:
            wanted_s, used_s = wanted_cpu_s(), time.thread_time()
            while rival.poll() is None:
                pass
            assert wanted_cpu_s() - wanted_s > 1.2 * (time.thread_time() - used_s)
    finally:
        os.sched_setaffinity(0, usual)
