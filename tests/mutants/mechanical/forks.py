"""Runs tests in a fork of the collected session, so that no mutant leaves anything to the next."""

import multiprocessing
import os
import signal
import tempfile
import time
from collections.abc import Generator, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from enum import Enum, auto
from multiprocessing.connection import Connection

import pytest
from _pytest.runner import runtestprotocol

from tests.mutants.mechanical import switches

TEARDOWN_S = 30.0


class Outcome(Enum):
    PASSED = auto()
    FAILED = auto()
    TIMEOUT = auto()
    CRASHED = auto()


@dataclass(frozen=True, slots=True)
class Limited:
    """A test with its time limits. The one for CPU time ends a loop early on a busy machine too."""

    item: pytest.Item
    cpu_s: float
    wall_s: float


@dataclass(frozen=True, slots=True)
class Result:
    outcome: Outcome
    effective: frozenset[int] = frozenset()
    """The mutants that made a difference in this test, or would have."""
    cpu_s: float = 0.0
    wall_s: float = 0.0
    found_siblings: frozenset[int] = frozenset()


def run_in_fork(tests: Sequence[Limited], active: int | None) -> list[Result]:
    """Returns the results up to the first test that does not pass, with the mutant `active` on."""
    context = multiprocessing.get_context("fork")
    receiver, sender = context.Pipe(duplex=False)
    with (
        receiver,
        tempfile.TemporaryDirectory(prefix="gaia-", ignore_cleanup_errors=True) as folder,
    ):
        child = context.Process(target=_run, args=(tests, active, folder, sender))
        child.start()
        sender.close()
        try:
            results = list(_receive(tests, receiver, child))
            if results[-1].outcome is not Outcome.TIMEOUT:
                receiver.poll(TEARDOWN_S)
        finally:
            with suppress(OSError):  # the group is empty, or does not exist yet
                os.killpg(child.pid, signal.SIGKILL)
            child.kill()
            child.join()
    return results


def _receive(
    tests: Sequence[Limited], receiver: Connection, child: multiprocessing.process.BaseProcess
) -> Iterator[Result]:
    for test in tests:
        try:
            result = receiver.recv() if receiver.poll(test.wall_s) else Result(Outcome.TIMEOUT)
        except EOFError:
            child.join()
            is_timeout = child.exitcode == -signal.SIGPROF
            result = Result(Outcome.TIMEOUT if is_timeout else Outcome.CRASHED)
        yield result
        if result.outcome is not Outcome.PASSED:
            return


class _SharedFixtures:
    """A pytest plugin: what a shared fixture runs counts for each test that uses the fixture."""

    def __init__(self) -> None:
        self._by_name: dict[str, frozenset[int]] = {}
        self._of_test: frozenset[int] = frozenset()

    @pytest.hookimpl(wrapper=True)
    def pytest_fixture_setup(
        self, fixturedef: pytest.FixtureDef
    ) -> Generator[None, object, object]:
        if fixturedef.scope == "function":
            return (yield)
        self._of_test |= switches.take_effective()
        try:
            return (yield)
        finally:
            self._by_name[fixturedef.argname] = switches.take_effective()
            self._of_test |= self._by_name[fixturedef.argname]

    def take_effective(self, item: pytest.Item) -> frozenset[int]:
        own, self._of_test = self._of_test, frozenset()
        shared = (self._by_name.get(name, ()) for name in item.fixturenames)
        return own.union(switches.take_effective(), *shared)


def _run(tests: Sequence[Limited], active: int | None, folder: str, sender: Connection) -> None:
    os.setpgid(0, 0)  # so that the processes that a test starts end with it
    signal.signal(signal.SIGINT, signal.default_int_handler)
    for number in (signal.SIGHUP, signal.SIGTERM):
        signal.signal(number, signal.SIG_DFL)
    fixtures = _SharedFixtures()
    tests[0].item.config.pluginmanager.register(fixtures)
    with open(os.devnull, "wb") as nothing:
        for descriptor in (1, 2):
            os.dup2(nothing.fileno(), descriptor)
    tempfile.tempdir = folder
    switches.active = active
    switches.take_effective()  # those of the imports
    for test, following in zip(tests, [*tests[1:], None], strict=True):
        signal.setitimer(signal.ITIMER_PROF, test.cpu_s)
        cpu_s, wall_s = time.process_time(), time.monotonic()
        reports = runtestprotocol(test.item, log=False, nextitem=following and following.item)
        outcome = Outcome.FAILED if any(report.failed for report in reports) else Outcome.PASSED
        cpu_s, wall_s = time.process_time() - cpu_s, time.monotonic() - wall_s
        effective, found = fixtures.take_effective(test.item), frozenset(switches.found_siblings)
        switches.found_siblings.clear()
        sender.send(Result(outcome, effective, cpu_s, wall_s, found))
        if outcome is Outcome.FAILED:
            test.item.session._setupstate.teardown_exact(None)  # shared fixtures stop their peers
            break
    os._exit(0)  # an ordinary exit would wait for the threads that a test has left
