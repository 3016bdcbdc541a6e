"""Fixtures for all tests."""

from __future__ import annotations

import gc
import os
from collections.abc import Generator

import coverage
import hypothesis
import pytest
from hypothesis.internal.conjecture import providers

pytest_plugins = [
    "gaia_grpc.testing.plugin",
    "tests.support.quick_run",
    "tests.support.forked_peers",
    "tests.support.loop_errors",
    "tests.support.race_loop",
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


@pytest.fixture(scope="module")
def grpc_server(gaia_module_cluster):
    """Three real peers take the place of pytest-grpc's server."""
    return gaia_module_cluster(3)


@pytest.fixture(scope="module")
def grpc_addr(grpc_server):
    """pytest-grpc's `grpc_channel` and `grpc_stub` call a follower, which forwards writes."""
    return grpc_server.address(grpc_server.follower())


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption(
        "--cover-peers",
        action="store_true",
        help="under `make coverage`, also count the lines that peers and other child processes run",
    )


def pytest_configure(config: pytest.Config) -> None:
    for line in WARNING_FILTERS:
        config.addinivalue_line("filterwarnings", line)
    # Counts covered lines in the processes of the tests only: peers would take twice as long.
    starts_workers = config.getoption("numprocesses", None) and not hasattr(config, "workerinput")
    if not starts_workers and not config.option.cover_peers:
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
