"""What a link waits for before it ends a task or a stream."""

import asyncio
from unittest.mock import AsyncMock, Mock

import pytest

from gaia_grpc.errors import UnavailableError
from gaia_grpc.raft.messages import AppendResponse
from gaia_grpc.transport import append_stream, forward_stream
from gaia_grpc.transport.links import ConnectTimeout, TaskSet, end_call, unbroken
from gaia_grpc.transport.options import TransportOptions
from tests.support.virtual_time import in_virtual_time
from tests.transport.test_forward import ask


def now_s():
    return asyncio.get_running_loop().time()


def after(seconds, result=None):
    """Returns a future that ends after that time of the simulated clock."""
    loop = asyncio.get_running_loop()
    future = loop.create_future()
    loop.call_later(seconds, lambda: future.done() or future.set_result(result))
    return future


@in_virtual_time
async def test_a_slow_write_of_a_snapshot_takes_its_time():
    assert await unbroken(after(60, "written")) == "written"


@pytest.mark.parametrize(("write_s", "ends_s"), [(1.5, 1.5), (60, 3)])
@in_virtual_time
async def test_a_cancellation_waits_2_s_for_a_write_of_a_snapshot(write_s, ends_s):
    began_s, task = now_s(), asyncio.create_task(unbroken(after(write_s)))
    await after(1)
    task.cancel()
    await asyncio.wait([task])
    assert (task.cancelled(), now_s() - began_s) == (True, pytest.approx(ends_s))


@in_virtual_time
async def test_closed_tasks_have_cleaned_up():
    async def work():
        try:
            await after(60)
        finally:
            await after(1)

    tasks = TaskSet()
    task = tasks.spawn(work(), "work")
    await after(1)
    await tasks.close()
    assert task.done()


@in_virtual_time
async def test_a_close_does_not_wait_for_an_attempt_to_connect():
    timeout = ConnectTimeout(TransportOptions())
    asyncio.get_running_loop().call_later(0.1, timeout.expire)
    with pytest.raises(TimeoutError):
        async with timeout.apply():
            await after(0.2)


@in_virtual_time
async def test_the_status_of_an_ended_stream_is_still_read():
    reader = after(0.05, "refused")
    await end_call(Mock(done=lambda: True), reader)
    assert reader.result() == "refused"


async def test_a_refusal_is_noted_although_its_status_comes_after_the_metadata(
    cluster, monkeypatch
):
    for module in (append_stream, forward_stream):
        monkeypatch.setattr(module, "accepted", AsyncMock(return_value=False))
    a, b = await cluster(2)
    b.recorder.refused = ["uuid-a"]
    a.append("b")
    await a.recorder.until(lambda: a.recorder.broken)
    assert a.transport.stats()["b"].refused == 1
    with pytest.raises(UnavailableError, match="refuses us"):
        await ask(a, b"x")


async def test_a_closing_stream_is_cancelled_only_after_the_follower_has_ended_it(
    cluster, monkeypatch
):
    """An earlier cancellation may overtake the last frame, and look like the leader's death."""
    had_ended = []

    async def noting(call, reader):
        had_ended.append(reader.done())
        await end_call(call, reader)

    a, _ = await cluster(2)
    a.append("b", term=3)
    await a.recorder.until(lambda: a.recorder.payloads(AppendResponse))
    monkeypatch.setattr(append_stream, "end_call", noting)
    await a.transport.close()
    assert had_ended == [True]
