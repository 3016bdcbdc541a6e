"""Unsent responses are bounded. Here the budget has room for only a few."""

import asyncio
from contextlib import AsyncExitStack, asynccontextmanager
from functools import partial

import grpc
import pytest
from gaia.batch.v1 import batch_pb2, batch_pb2_grpc
from gaia.task.v1 import task_pb2, task_pb2_grpc

from gaia_grpc.common.channels import CONNECT_OPTIONS
from gaia_grpc.services import client_port
from gaia_grpc.services.port import budget
from tests.http2 import frames as f
from tests.support.served_peer import TIMEOUT_S, eventually, failure_of, serve_peer

pytestmark = pytest.mark.slow

SIZE = 256 << 10
TASKS = "/gaia.task.v1.TaskService/"
SMALL = task_pb2.EnqueueTaskRequest(task_type="small")
OVERLOADED = (grpc.StatusCode.RESOURCE_EXHAUSTED, "OVERLOADED")
NO_WINDOW = f.MAGIC + f.frame(f.SETTINGS, payload=b"\0\4" + bytes(4))


@pytest.fixture(autouse=True)
def small_budget(monkeypatch):
    for name, responses in {"MAX_CONNECTION": 4, "MAX_SHARED": 8, "MAX_PEER": 12}.items():
        monkeypatch.setattr(budget, f"{name}_BYTES", responses * SIZE)
    monkeypatch.setattr(budget, "RESERVED_BYTES", 2 * SIZE)
    monkeypatch.setattr(budget, "PROMPT_BYTES", SIZE // 4)
    monkeypatch.setattr(client_port, "KEEPALIVE_TIMEOUT_MS", 600_000)  # raw clients ignore pings


@asynccontextmanager
async def serving(**limits):
    """Yields a peer and its budget, which must be empty in the end."""
    async with serve_peer(**limits) as peer:
        counted = peer.port.calls.budget
        yield peer, counted
        await eventually(lambda: not (counted.unsent_bytes or counted.waiting))
        assert not counted._held
        assert not counted._queues


@asynccontextmanager
async def slow_client(peer):
    """Yields a connection's stub, and a function for calls that it reads only on demand."""
    options = [*CONNECT_OPTIONS, ("grpc.http2.bdp_probe", 0), ("grpc.http2.lookahead_bytes", 1_024)]
    async with grpc.aio.insecure_channel(peer.address, options) as channel:

        def start(method, request):
            return channel.unary_stream(TASKS + method)(request.SerializeToString(), timeout=600)

        yield task_pb2_grpc.TaskServiceStub(channel), start


async def large_task(peer):
    request = task_pb2.EnqueueTaskRequest(task_type="large", payload=bytes(SIZE))
    return task_pb2.GetTaskRequest(task_id=(await peer.tasks.EnqueueTask(request)).task.task_id)


def ended(peer, method, code):
    return peer.port.calls.ended[TASKS + method].by_code.get(code, 0)


async def test_a_prompt_reader_gets_many_times_the_budget():
    async with serving() as (peer, _):
        request = await large_task(peer)
        calls = [peer.tasks.GetTask(request, timeout=TIMEOUT_S) for _ in range(60)]
        assert {len(each.task.payload) for each in await asyncio.gather(*calls)} == {SIZE}


async def test_reads_wait_for_unread_responses_while_other_calls_go_on():
    async with serving() as (peer, counted), slow_client(peer) as (stub, start):
        request = await large_task(peer)
        calls = [start("GetTask", request) for _ in range(10)]
        await eventually(lambda: counted.waiting == 8)
        assert counted.unsent_bytes // SIZE == 2
        small = (await stub.EnqueueTask(SMALL)).task
        await stub.GetTask(task_pb2.GetTaskRequest(task_id=small.task_id))
        response = (await peer.tasks.GetTask(request)).SerializeToString()
        assert await asyncio.gather(*(each.read() for each in calls)) == [response] * 10


@pytest.mark.parametrize("why", ["too many wait", "time is up"])
async def test_a_read_that_cannot_wait_is_refused(why, monkeypatch):
    async with (
        serving(max_concurrent_calls=16) as (peer, counted),
        slow_client(peer) as (stub, start),
    ):
        request, waiting = await large_task(peer), 2 if why == "too many wait" else 1
        calls = [start("GetTask", request) for _ in range(2 + waiting)]
        await eventually(lambda: counted.waiting == waiting)
        timeout_s = 0 if why == "time is up" else 600
        monkeypatch.setattr(budget, "log_timeout_s", lambda *_: timeout_s)
        failure = await failure_of(stub.GetTask(request, timeout=TIMEOUT_S))
        assert (failure.code, failure.reason) == OVERLOADED
        assert failure.retry_after_ms
        for each in calls:
            each.cancel()


async def test_connections_share_the_peers_budget_and_its_last_part_is_for_prompt_ones():
    def have_arrived(count):
        refused = ended(peer, "GetTask", "RESOURCE_EXHAUSTED")
        return ended(peer, "GetTask", "OK") + refused + counted.waiting == count

    async with serving() as (peer, counted):
        request, calls, unsent = await large_task(peer), [], []
        async with AsyncExitStack() as stack:
            for _ in range(8):
                _, start = await stack.enter_async_context(slow_client(peer))
                calls += [start("GetTask", request) for _ in range(3)]
                await eventually(partial(have_arrived, len(calls)))
                unsent.append(counted.unsent_bytes // SIZE)
            assert unsent == [2, 4, 6, 7, 8, 9, 10, 10]
            await peer.tasks.EnqueueTask(SMALL)
            late = peer.tasks.GetTask(request, timeout=TIMEOUT_S)
            await eventually(partial(have_arrived, len(calls) + 1))
            for each in calls:
                each.cancel()
        assert len((await late).task.payload) == SIZE


@pytest.mark.parametrize("wait", [None, {"seconds": 1}], ids=["flat path", "usual path"])
async def test_a_claim_is_delivered_or_refused_before_it_has_an_effect(wait):
    async with serving() as (peer, counted), slow_client(peer) as (stub, start):
        for _ in range(7):
            await large_task(peer)
        session_id = (await peer.register()).session_id
        claim = partial(task_pb2.ClaimTasksRequest, session_id=session_id, wait=wait)
        unread = start("ClaimTasks", claim(max_tasks=6))
        await eventually(lambda: counted.unsent_bytes > 6 * SIZE)
        for call in (stub.ClaimTasks(claim()), stub.WatchTasks(task_pb2.WatchTasksRequest())):
            failure = await failure_of(call)
            assert (failure.code, failure.reason) == OVERLOADED
        assert len((await peer.tasks.ClaimTasks(claim())).tasks) == 1
        assert len(task_pb2.ClaimTasksResponse.FromString(await unread.read()).tasks) == 6


async def test_a_claim_that_is_larger_than_any_request_is_delivered():
    async with serving(max_message_size_bytes=2 * SIZE) as (peer, _):
        for _ in range(3):
            await large_task(peer)
        session_id = (await peer.register()).session_id
        request = task_pb2.ClaimTasksRequest(session_id=session_id, max_tasks=3)
        assert len((await peer.tasks.ClaimTasks(request)).tasks) == 3


async def test_a_stream_without_room_ends_with_its_cursor(monkeypatch):
    async with serving() as (peer, counted):
        watch = peer.tasks.WatchTasks(task_pb2.WatchTasksRequest(), timeout=TIMEOUT_S)
        while not (await watch.read()).through_index:
            await peer.tasks.EnqueueTask(SMALL)
        monkeypatch.setattr(budget, "SMALL_BYTES", 0)
        release = counted.hold("another", budget.MAX_PEER_BYTES)
        index = (await peer.tasks.EnqueueTask(SMALL)).applied_index
        failure = await failure_of(watch)
        assert (failure.code, failure.reason) == OVERLOADED
        assert 0 < int(failure.metadata["through_index"]) < index
        release()


async def test_the_stalled_message_of_a_stream_counts_after_the_streams_end():
    async with (
        serving(subscriber_write_timeout_ms=3_000) as (peer, counted),
        f.connected(peer.address, NO_WINDOW) as wire,
    ):
        tasks = [{"task_type": "t" * 128, "affinity": "a" * 128}] * 100
        await peer.tasks.BatchEnqueueTasks(task_pb2.BatchEnqueueTasksRequest(tasks=tasks))
        await eventually(lambda: not counted.unsent_bytes)
        wire.send(f.frame(f.SETTINGS, f.ACK) + f.call(1, TASKS + "WatchTasks"))
        await eventually(lambda: ended(peer, "WatchTasks", "RESOURCE_EXHAUSTED"))
        await peer.tasks.EnqueueTask(SMALL)
        assert counted.unsent_bytes > 100 * 256


async def test_small_responses_count_too():
    async with serving() as (peer, _), f.connected(peer.address, NO_WINDOW) as wire:
        wire.send(f.frame(f.SETTINGS, f.ACK))
        for number in f.numbers(budget.MAX_CONNECTION_BYTES // budget.CALL_BYTES + 1):
            wire.send(f.call(number, TASKS + "GetQueueStats"))
            await wire.until(f.HEADERS)
        assert ended(peer, "GetQueueStats", "RESOURCE_EXHAUSTED")


async def test_results_count_while_they_wait_in_a_stream_of_calls():
    options = [*CONNECT_OPTIONS, ("grpc.http2.bdp_probe", 0), ("grpc.http2.lookahead_bytes", 1_024)]
    async with (
        serving(subscriber_write_timeout_ms=600_000) as (peer, counted),
        grpc.aio.insecure_channel(peer.address, options) as channel,
    ):
        await large_task(peer)
        session_id = (await peer.register()).session_id
        claim = task_pb2.ClaimTasksRequest(session_id=session_id, request_id="the-same")
        stream = batch_pb2_grpc.BatchServiceStub(channel).StreamCalls()
        for count in range(1, 4):
            call = {"methods": [TASKS + "ClaimTasks"], "requests": [claim.SerializeToString()]}
            await stream.write(
                batch_pb2.StreamCallsRequest(call_ids=[count], timeouts_ms=[0], numbers=[0], **call)
            )
            await eventually(lambda count=count: ended(peer, "ClaimTasks", "OK") == count)
        assert counted.unsent_bytes // SIZE == 3
        stream.cancel()
