"""The import and the `setup` of a worker's module see the worker's loop, which does not run."""

import asyncio
from unittest.mock import Mock

import pytest

from gaia_grpc.cli.workers import outside_loop
from gaia_grpc.cli.workers.outside_loop import call_before_loop, call_beside_loop


@pytest.fixture
def runner():
    with asyncio.Runner(loop_factory=asyncio.new_event_loop) as runner:
        yield runner
    asyncio.set_event_loop(None)


def start_up(runner, code):
    """Runs the code as the import, then as the `setup`, and once more after the loop has ended."""

    async def set_up():
        task, found = asyncio.current_task(), call_beside_loop(code)
        assert asyncio.current_task() is task
        return found

    return [call_before_loop(runner, code), runner.run(set_up()), code()]


def test_a_loop_of_the_modules_own_does_not_displace_the_workers(runner):
    def code():
        loop = asyncio.get_event_loop()
        asyncio.run(asyncio.sleep(0))
        return loop

    assert start_up(runner, code) == [runner.get_loop()] * 3


def test_sentry_is_set_up_once_and_on_the_running_loop(runner, monkeypatch):
    loops = []
    integration = Mock(setup_once=lambda: loops.append(asyncio.get_running_loop()))
    start_up(
        runner,
        lambda: monkeypatch.setattr(outside_loop, "asyncio_integration", lambda: integration),
    )
    assert loops == [runner.get_loop()]
