"""`pytest --times` reports the CPU and wall time of each folder and of the slowest tests.

The CPU time of a test includes the processes that it started, such as peers and browsers. Shared
fixtures count for the test that first needs them. `FILE` gets one row for each test.
"""

import csv
import time
from collections import defaultdict
from contextlib import suppress
from dataclasses import astuple, dataclass, fields

import pytest

FILE = ".cache/test/times.csv"
SLOWEST = 30
MIN_SAMPLED_S = 0.3
"""Listing all processes takes longer than most tests. After a shorter test, the CPU time of other
processes is left to a later test of the same file."""


@dataclass
class Cost:
    name: str
    tests: int = 0
    cpu_s: float = 0.0
    wall_s: float = 0.0

    def add(self, other):
        self.tests += other.tests
        self.cpu_s += other.cpu_s
        self.wall_s += other.wall_s


def descendants_cpu_s():
    """Returns the CPU time of all running and ended processes below this one."""
    import psutil  # not a part of the extra `test`

    own = psutil.Process()
    ended = own.cpu_times()
    total = ended.children_user + ended.children_system
    for process in own.children(recursive=True):
        with suppress(psutil.Error):
            used = process.cpu_times()
            total += used.user + used.system + used.children_user + used.children_system
    return total


class Meter:
    """Measures each test in the process that runs it, and adds the result to its last report."""

    def __init__(self):
        self._descendants_s = 0.0

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_protocol(self, item, nextitem):
        self._is_last_of_file = nextitem is None or nextitem.path != item.path
        self._began_s, self._own_s = time.perf_counter(), time.process_time()

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_makereport(self, call):
        report = yield
        if call.when == "teardown":
            report.wall_s = time.perf_counter() - self._began_s
            report.cpu_s = time.process_time() - self._own_s
            if report.wall_s >= MIN_SAMPLED_S or self._is_last_of_file:
                before_s, self._descendants_s = self._descendants_s, descendants_cpu_s()
                # The sum falls when a process ends after its parent: nobody inherits its time.
                report.cpu_s += max(self._descendants_s - before_s, 0)
        return report


def folder_of(test):
    """Returns the first folder below tests/ of a test's id, or `.` if there is none."""
    _, *folders, _ = test.partition("::")[0].split("/")
    return folders[0] if folders else "."


def table(title, costs):
    yield f"{'CPU s':>8} {'wall s':>8} {'tests':>6}  {title}"
    for cost in costs:
        yield f"{cost.cpu_s:8.1f} {cost.wall_s:8.1f} {cost.tests:6}  {cost.name}"


def summary(tests):
    """Returns the lines of both tables. Wall times are sums over all processes of pytest."""
    folders, total = defaultdict(list), Cost("total")
    for test in tests:
        folders[folder_of(test.name)].append(test)
        total.add(test)
    sums = [Cost(name) for name in folders]
    for folder in sums:
        for test in folders[folder.name]:
            folder.add(test)
    sums.sort(key=lambda cost: -cost.cpu_s)
    slowest = sorted(tests, key=lambda cost: -cost.wall_s)[:SLOWEST]
    return [*table("folder", [*sums, total]), "", *table(f"the {SLOWEST} slowest tests", slowest)]


class Recorder:
    """Collects the results of all processes. Each row is written immediately: CI may be cut off."""

    def __init__(self, path):
        self._tests, self._path = [], path
        path.parent.mkdir(parents=True, exist_ok=True)
        self._write("w", [field.name for field in fields(Cost)])

    def _write(self, mode, row):
        with self._path.open(mode, newline="", encoding="utf-8") as file:
            csv.writer(file).writerow(row)

    def pytest_runtest_logreport(self, report):
        if hasattr(report, "cpu_s"):
            cost = Cost(report.nodeid, 1, round(report.cpu_s, 4), round(report.wall_s, 4))
            self._tests.append(cost)
            self._write("a", astuple(cost))

    def pytest_terminal_summary(self, terminalreporter):
        terminalreporter.section("where the time went")
        for line in summary(self._tests):
            terminalreporter.write_line(line)


def pytest_addoption(parser):
    parser.addoption("--times", action="store_true", help="report where the time goes")


def pytest_configure(config):
    if config.getoption("times"):
        config.pluginmanager.register(Meter())
        if not hasattr(config, "workerinput"):
            config.pluginmanager.register(Recorder(config.rootpath / FILE))
