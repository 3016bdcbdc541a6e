"""A plain `pytest` runs the quick tests; one that names tests, or has `--all`, slow ones too."""

from __future__ import annotations

from pathlib import Path

import pytest

TESTS = Path(__file__).resolve().parents[1]
SLOW_FOLDERS = frozenset(
    TESTS / name
    for name in (
        "benchmarks", "chaos", "classroom", "cli", "compat", "e2e", "evaluation", "mutants",
        "node/stream", "report", "rosters", "server", "sim", "testing", "web", "year",
    )
)  # fmt: skip
"""All tests in these are slow, without a marker of their own."""
WORKERS = 3
"""Tests often wait for timers, so three processes keep two cores busy."""
THE_REST = "These were the quick tests. `pytest --all` adds the slow ones; `make test` runs CI."


def pytest_addoption(parser):
    parser.addoption("--all", action="store_true", help="run the slow tests too")


def names_tests(config):
    """Returns whether the user has chosen tests, also by starting pytest in their folder."""
    option = config.option
    in_folder = TESTS in config.invocation_params.dir.resolve().parents
    last_failed = config.getoption("lf", False)
    return bool(option.file_or_dir or option.markexpr or option.keyword or last_failed or in_folder)


def is_quick(config):
    return not config.option.all and not names_tests(config)


@pytest.hookimpl(wrapper=True)
def pytest_cmdline_main(config):
    """Uses several processes, unless the user has chosen tests or `-n`, or needs the terminal."""
    option = config.option
    needs_terminal = option.capture == "no" or option.usepdb or option.trace
    is_open = config.getoption("numprocesses", 0) is None and not hasattr(config, "workerinput")
    if is_open and not needs_terminal and not names_tests(config):
        option.numprocesses = WORKERS
        if option.dist == "no":
            # The tests of a file share clusters.
            option.dist, option.loadscopereorder = "loadfile", False
    return (yield)


def pytest_ignore_collect(collection_path, config):
    """Saves the time that the slow folders need to import."""
    return True if collection_path in SLOW_FOLDERS and is_quick(config) else None


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config, items):
    for item in items:
        if not SLOW_FOLDERS.isdisjoint(item.path.parents):
            item.add_marker(pytest.mark.slow)
    if is_quick(config):
        config.hook.pytest_deselected(items=[i for i in items if i.get_closest_marker("slow")])
        items[:] = [item for item in items if not item.get_closest_marker("slow")]


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_sessionfinish(session):
    """Says, below pytest's summary, how to run the rest."""
    result = yield
    config = session.config
    terminal = config.pluginmanager.get_plugin("terminalreporter")
    if terminal and is_quick(config) and not hasattr(config, "workerinput"):
        terminal.write_line(THE_REST)
    return result
