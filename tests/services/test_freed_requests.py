"""A call that fails or is cancelled frees its messages without a garbage collection."""

import asyncio
import gc
from contextlib import suppress
from types import FrameType, SimpleNamespace

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.errors import OutcomeUnknownError
from gaia_grpc.services.waits import Waits
from tests.support.freezing import freeze, leaving_no_garbage
from tests.support.served_peer import TIMEOUT_S, eventually, failure_of, serve_peer

LARGE = bytes(100_000)


async def fail_a_large_call(peer):
    request = task_pb2.EnqueueTaskRequest(task_type="grade", payload=LARGE, depends_on=["t-1"])
    await failure_of(peer.tasks.EnqueueTask(request, timeout=TIMEOUT_S))


async def fail_a_small_call(peer):
    request = task_pb2.CompleteTaskRequest(task_id="t-000000000009", claim_token=1)
    await failure_of(peer.tasks.CompleteTask(request, timeout=TIMEOUT_S))


async def fail_a_call_in_the_log(peer):
    async def lose_the_leader(*_, **__):
        raise OutcomeUnknownError("the leader changed")

    peer.node._propose = lose_the_leader
    request = task_pb2.EnqueueTaskRequest(task_type="grade")
    await failure_of(peer.tasks.EnqueueTask(request, timeout=TIMEOUT_S))


async def fail_a_stream(peer):
    request = task_pb2.WatchTasksRequest(task_id="no id")
    await failure_of(peer.tasks.WatchTasks(request, timeout=TIMEOUT_S))


async def cancel_a_call(peer, payload=LARGE):
    arrived = asyncio.Event()

    async def never_commit(*_, **__):
        arrived.set()
        await asyncio.Event().wait()

    peer.node._propose = never_commit
    call = peer.tasks.EnqueueTask(task_pb2.EnqueueTaskRequest(task_type="grade", payload=payload))
    await arrived.wait()
    call.cancel()


async def cancel_a_small_call(peer):
    await cancel_a_call(peer, b"")


async def cancel_a_stream(peer):
    watch = peer.tasks.WatchTasks(task_pb2.WatchTasksRequest())
    await watch.read()
    watch.cancel()


def sources_of_cycles():
    """Returns the modules and names of the frames and objects made since the last collection."""
    gc.set_debug(gc.DEBUG_SAVEALL)
    try:
        gc.collect(0)
        return [
            (each.f_globals["__name__"], each.f_code.co_qualname)
            if isinstance(each, FrameType)
            else (str(type(each).__module__), type(each).__name__)
            for each in gc.garbage
        ]
    finally:
        gc.set_debug(0)
        gc.garbage.clear()


@pytest.mark.parametrize(
    "end",
    [
        fail_a_large_call,
        fail_a_small_call,
        fail_a_call_in_the_log,
        fail_a_stream,
        cancel_a_call,
        cancel_a_small_call,
        cancel_a_stream,
    ],
)
async def test_nothing_of_the_port_is_left_in_a_cycle(end):
    gc.collect(0)
    gc.disable()
    try:
        async with serve_peer() as peer:
            await end(peer)
            await eventually(lambda: not peer.port.calls.is_busy)
        left = sources_of_cycles()
    finally:
        gc.enable()
    assert not [name for module, name in left if module.startswith("gaia_grpc.services.")]


async def test_a_wait_whose_command_fails_is_freed():
    async def lose_the_leader():
        freeze()
        raise OutcomeUnknownError("the leader changed")

    waits = Waits(SimpleNamespace(consensus=SimpleNamespace(default_timeout_ms=5_000)), None)
    async with leaving_no_garbage():
        with suppress(OutcomeUnknownError):
            await waits.submit(lose_the_leader(), repeatable=True)
