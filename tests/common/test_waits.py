"""The waits of a peer can be ended from outside, and leave nothing behind."""

import asyncio

import pytest

from gaia_grpc.common import cycles
from gaia_grpc.common.timeouts import expire_now
from tests.support.freezing import freeze, leaving_no_garbage


async def test_a_timeout_can_be_ended_in_each_turn_of_the_loop():
    async def wait():
        async with timeout:
            await asyncio.Event().wait()

    timeout = asyncio.timeout(None)
    waiting = asyncio.create_task(wait())
    for _ in range(5):
        await asyncio.sleep(0)
        expire_now(timeout)
    with pytest.raises(TimeoutError):
        waiting.result()


async def test_a_task_that_is_cancelled_in_a_wait_is_freed():
    async with leaving_no_garbage():
        waiting = asyncio.create_task(cycles.wait([asyncio.get_running_loop().create_future()]))
        await asyncio.sleep(0)
        freeze()
        waiting.cancel()
        del waiting
