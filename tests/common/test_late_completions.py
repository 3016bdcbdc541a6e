"""grpcio may complete an operation after its loop has closed, and then raises on the next loop."""

import subprocess
import sys

PROGRAM = """
import asyncio, grpc
from gaia_grpc.cli.options import run_async

async def leave_an_operation():
    channel = grpc.aio.insecure_channel("unix:never-connected")
    asyncio.ensure_future(channel.wait_for_state_change(channel.get_state()))
    await asyncio.sleep(0)
    return channel

async def complete_it(earlier):
    async with grpc.aio.insecure_channel("unix:never-connected"):
        loop, raised = asyncio.get_running_loop(), asyncio.Event()
        report = loop.get_exception_handler() or type(loop).default_exception_handler
        loop.set_exception_handler(lambda *arguments: (report(*arguments), raised.set()))
        await earlier.close()
        await raised.wait()
        loop.call_soon(int, "another error")
        await asyncio.sleep(0)

run_async(complete_it(run_async(leave_an_operation())))
"""


def test_a_command_prints_no_traceback_for_a_call_of_its_earlier_loop():
    command = [sys.executable, "-c", PROGRAM]
    done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=True)
    assert "Event loop is closed" not in done.stderr
    assert "another error" in done.stderr
