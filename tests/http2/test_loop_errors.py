"""A test fails for the errors of its own loop, and not for what an earlier test left in gRPC."""

import asyncio

import grpc
import pytest

from tests.http2.interop import serving
from tests.support.loop_errors import collect_loop_errors
from tests.support.served_peer import eventually


async def leave_a_watch(address):
    """Returns a channel whose next change of state is an event for this loop."""
    channel = grpc.aio.insecure_channel(address, [("grpc.enable_http_proxy", 0)])
    watch = asyncio.create_task(channel.wait_for_state_change(channel.get_state()))
    await asyncio.sleep(0)
    watch.cancel()
    return channel


@pytest.mark.parametrize("collected", [True, False], ids=["collected", "logged"])
async def test_only_errors_of_the_own_loop_count(collected, caplog, monkeypatch):
    loop, late = asyncio.get_running_loop(), []
    errors = collect_loop_errors() if collected else []
    earlier = asyncio.new_event_loop()
    # The unused channel makes this loop read gRPC's queue.
    async with serving() as service, grpc.aio.insecure_channel(service.address):
        channel = await asyncio.to_thread(
            earlier.run_until_complete, leave_a_watch(service.address)
        )
        earlier.close()
        deliver = earlier.call_soon_threadsafe
        monkeypatch.setattr(
            earlier, "call_soon_threadsafe", lambda *event: late.append(1) or deliver(*event)
        )
        channel.get_state(try_to_connect=True)
        await eventually(lambda: late)
        await channel.close()

    loop.call_soon(deliver, print)  # the same exception, from a callback of this test
    await asyncio.sleep(0)
    told = [each["message"] for each in errors] if collected else caplog.messages
    [message] = [each for each in told if each.startswith("Exception in callback")]
    assert "call_soon_threadsafe" in message
