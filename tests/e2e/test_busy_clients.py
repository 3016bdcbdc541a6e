"""Neither large responses nor refused calls delay a client's other calls."""

import asyncio
import random
import select
from contextlib import asynccontextmanager

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.client import Client, channels
from gaia_grpc.client._failover import _stream, _unary, _window
from gaia_grpc.errors import ResourceExhaustedError
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import eventually
from tests.support.streamed_calls import cancel, open_stream

pytestmark = pytest.mark.e2e


@asynccontextmanager
async def busy_loop():
    async def work():
        while True:
            select.select([], [], [], 0.03)  # stands for synchronous work
            await asyncio.sleep(0)

    task = asyncio.create_task(work())
    try:
        yield
    finally:
        await cancel(task)


@pytest.fixture
def streamed_reads(monkeypatch):
    """Reads then take the way of claims, also in a busy program."""
    monkeypatch.setattr(_unary, "BUSY_ITERATION_S", PATIENCE_S)


async def test_a_busy_program_keeps_large_reads_off_its_stream(cluster1, monkeypatch):
    start, streamed = _stream.CallStream.start, []

    def note(stream, call):
        streamed.append(call.method.rpartition("/")[2])
        start(stream, call)

    async with Client.connect(cluster1.addresses, transport="grpcio") as client:
        await open_stream(client.connection)
        monkeypatch.setattr(_stream.CallStream, "start", note)
        async with busy_loop():
            task_id = (await client.tasks.enqueue("scan", b"page")).task_id
            assert (await client.tasks.get(task_id)).task.payload == b"page"
        assert streamed == ["EnqueueTask"]
        async with asyncio.timeout(PATIENCE_S):
            while "GetTask" not in streamed:  # a busy machine may delay an iteration too
                await client.tasks.get(task_id)


@pytest.mark.usefixtures("streamed_reads")
async def test_a_busy_program_gets_many_bytes_in_few_messages(cluster1, monkeypatch):
    receive, messages = _stream.CallStream._receive, []

    def count(stream, message):
        if message.chunk or message.responses:
            messages.append(message.chunk_call_id)
        receive(stream, message)

    monkeypatch.setattr(_stream.CallStream, "_receive", count)
    async with Client.connect(cluster1.addresses, transport="grpcio") as client:
        await open_stream(client.connection)
        for calls, size in ((8, 900 << 10), (100, 40 << 10), (250, 15 << 10)):
            payload = random.Random(size).randbytes(size)
            task_id = (await client.tasks.enqueue("scan", payload)).task_id
            messages.clear()
            async with busy_loop():
                found = await asyncio.gather(*(client.tasks.get(task_id) for _ in range(calls)))
            assert all(each.task.payload == payload for each in found)
            assert 0 < len(messages) <= 20  # with 64 KiB each, there would be over 60


@pytest.mark.usefixtures("streamed_reads")
async def test_a_large_read_leaves_a_peer_that_freezes_before_its_pull(cluster3, monkeypatch):
    pull, frozen = _stream.CallStream.pull, []

    def freeze_first(stream, size_bytes):
        if not frozen:
            address = client.connection.peers.preferred.address
            frozen.extend(each for each in cluster3.node_ids if cluster3.address(each) == address)
            cluster3.pause(*frozen)
        pull(stream, size_bytes)

    async with cluster3.client(timeout=PATIENCE_S, attempt_timeout=PATIENCE_S) as client:
        task_id = (await client.tasks.enqueue("scan", bytes(1 << 20))).task_id
        monkeypatch.setattr(_stream.CallStream, "pull", freeze_first)
        monkeypatch.setattr(channels, "CHECK_TIMEOUT_S", 1.0)
        async with busy_loop():
            assert (await client.tasks.get(task_id)).task.payload == bytes(1 << 20)
    cluster3.resume(*frozen)


async def test_refused_calls_take_turns_and_let_another_type_in(gaia_cluster, monkeypatch):
    monkeypatch.setattr(_window, "WINDOW_BYTES", 2 * _window.MIN_CALL_BYTES)
    cluster = gaia_cluster(1, settings={"task.max_pending": "100"})
    async with cluster.client(timeout=2 * PATIENCE_S) as client:
        await asyncio.gather(*(client.tasks.enqueue("import") for _ in range(100)))
        attempts = [[] for _ in range(40)]
        refused = [
            asyncio.create_task(
                client.call(
                    lambda at: at.tasks.EnqueueTask,
                    task_pb2.EnqueueTaskRequest(task_type="import"),
                    before_attempt=each.append,
                )
            )
            for each in attempts
        ]
        await eventually(lambda: all(attempts))
        await client.tasks.enqueue("urgent", timeout=PATIENCE_S)
        # Pauses are random, so a later call could otherwise reach the queue before the others.
        await eventually(lambda: any(len(each) > 1 for each in attempts))
        with pytest.raises(ResourceExhaustedError, match="after 1 attempt"):
            await client.tasks.enqueue("import", timeout=2.5)  # its turn does not come
        await eventually(lambda: sum(len(each) > 1 for each in attempts) > 2)
        assert {len(each) for each in attempts} == {1, 2}
        for call in refused:
            await cancel(call)
        assert not any(vars(client.connection._supervisor.windows).values())
