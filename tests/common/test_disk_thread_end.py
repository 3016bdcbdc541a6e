"""A stalled event loop is not mistaken for a disk that hangs."""

import asyncio
import threading

from gaia_grpc.common.disk_thread import DiskThread


async def test_a_thread_that_ends_while_the_loop_is_stalled_has_ended_in_time():
    disk = DiskThread("stalled")
    thread = await disk.run(threading.current_thread)
    asyncio.get_running_loop().call_soon(thread.join)
    assert await disk.close(0)
