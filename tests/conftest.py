"""Fixtures for all tests, and the settings of `make race`."""

from __future__ import annotations

import asyncio
import gc
import os
import random
import sys
from collections.abc import Callable, Generator, Mapping
from typing import Any

import coverage
import hypothesis
import pytest
from hypothesis.internal.conjecture import providers

pytest_plugins = [
    "gaia_grpc.testing.plugin",
    "tests.support.quick_run",
    "tests.support.forked_peers",
    "tests.support.loop_errors",
    "tests.support.skips",
    "tests.support.times",
    "tests.support.transports",
]

# Examples have no deadline, because a slow machine is no failure. Each run draws the same ones;
# `GAIA_LONG=1` draws new ones.
hypothesis.settings.register_profile(
    "gaia", deadline=None, derandomize=not os.environ.get("GAIA_LONG")
)
hypothesis.settings.load_profile("gaia")
# Hypothesis also tries constants from the code of all loaded modules. The examples of a test would
# depend on the tests before it, and it takes long to read all that code.
providers.is_local_module_file = lambda path: False

# gRPC's C core prints a line for each broken connection. Tests break many on purpose.
os.environ.setdefault("GRPC_VERBOSITY", "NONE")

COUNT_IN_CHILDREN = "COVERAGE_PROCESS_CONFIG"
"""Each start of the counting sets this variable, with which all child processes count too."""
WARNING_FILTERS = (
    "error",
    # gRPC's server drops the coroutine of a call that ends before its first step.
    "ignore:coroutine '_handle_rpc' was never awaited:RuntimeWarning",
)
"""In pyproject.toml they would stop a foreign pytest or plugin before it restarts in `.venv`."""
RACE_SEED = os.environ.get("GAIA_RACE_SEED", "")


@pytest.fixture(scope="module")
def grpc_server(gaia_module_cluster):
    """Three real peers take the place of pytest-grpc's server."""
    return gaia_module_cluster(3)


@pytest.fixture(scope="module")
def grpc_addr(grpc_server):
    """pytest-grpc's `grpc_channel` and `grpc_stub` call a follower, which forwards writes."""
    return grpc_server.address(grpc_server.follower())


def pytest_configure(config: pytest.Config) -> None:
    for line in WARNING_FILTERS:
        config.addinivalue_line("filterwarnings", line)
    # Counts covered lines in the processes of the tests only: peers would take twice as long.
    starts_workers = config.getoption("numprocesses", None) and not hasattr(config, "workerinput")
    if not starts_workers:
        os.environ.pop(COUNT_IN_CHILDREN, None)
    if hasattr(config, "workerinput") and os.environ.get("CI"):
        # Linux shares the cores among sessions, and each peer has one. So all workers and their
        # browsers together would get no more than one peer. In a terminal, Ctrl-C must reach them.
        os.setsid()


def pytest_collection_finish() -> None:
    """Leaves what is there before the first test out of garbage collections."""
    gc.collect()
    gc.freeze()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Generator[None, None, None]:
    """Pauses the counting of covered lines in tests marked `uncounted`.

    The public `stop` and `start` would look at all loaded modules each time, which takes 0.1 s.
    """
    counting = coverage.Coverage.current() if item.get_closest_marker("uncounted") else None
    if counting is not None:
        counting._collector.pause()
    try:
        yield
    finally:
        if counting is not None:
            counting._collector.resume()


# --- make race --------------------------------------------------------------------------------


class ShuffledTasksLoop(asyncio.SelectorEventLoop):
    """Runs the task steps that are ready in a seeded random order.

    Only steps of tasks change places among themselves: the order of plain callbacks is promised by
    asyncio (transports rely on it), the order of tasks is not, and code must not rely on it.
    """

    _ready: Any

    def __init__(self, seed: str) -> None:
        super().__init__()
        self._order = random.Random(seed)

    def _run_once(self) -> None:
        ready = self._ready
        # By position: grpc's threads append (call_soon_threadsafe) while this one looks.
        places = [
            place
            for place in range(len(ready))
            if isinstance(getattr(ready[place]._callback, "__self__", None), asyncio.Task)
        ]
        if len(places) > 1:
            steps = [ready[place] for place in places]
            self._order.shuffle(steps)
            for place, step in zip(places, steps, strict=True):
                ready[place] = step
        super()._run_once()  # type: ignore[misc]  # private in typeshed; there is no public hook


if RACE_SEED:
    sys.setswitchinterval(1e-6)

    def pytest_asyncio_loop_factories(
        config: pytest.Config, item: pytest.Item
    ) -> Mapping[str, Callable[[], asyncio.AbstractEventLoop]]:
        """Each test's loop shuffles by the seed and the test's own name."""
        return {"shuffled": lambda: ShuffledTasksLoop(f"{RACE_SEED}:{item.nodeid}")}
