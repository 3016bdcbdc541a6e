"""Calls that travel together: each has its own result, as if it had come alone."""

import asyncio
import uuid
from collections.abc import AsyncIterator

import grpc
import pytest
from gaia.batch.v1 import batch_pb2, batch_pb2_grpc
from gaia.task.v1 import task_pb2

from gaia_grpc.client import Client
from gaia_grpc.client._failover._methods import LARGE_BYTES
from gaia_grpc.client._failover._stream import ON_THEIR_WAY
from gaia_grpc.config import LimitsConfig
from gaia_grpc.errors import InvalidArgumentError, NotFoundError
from gaia_grpc.testing import Cluster
from tests.support.patience import PATIENCE_S

pytestmark = pytest.mark.e2e

CLAIMS = 20
ENQUEUE = "/gaia.task.v1.TaskService/EnqueueTask"


@pytest.fixture
async def client(cluster3: Cluster) -> AsyncIterator[Client]:
    async with Client.connect(cluster3.addresses) as connected:
        yield connected


def enqueue(task_type: str, request_id: str = "", timeout_ms: int = 0) -> batch_pb2.BatchedCall:
    request = task_pb2.EnqueueTaskRequest(task_type=task_type, request_id=request_id)
    return batch_pb2.BatchedCall(
        method=ENQUEUE, request=request.SerializeToString(), timeout_ms=timeout_ms
    )


async def run(client: Client, *calls: batch_pb2.BatchedCall) -> list[batch_pb2.BatchedResult]:
    stub = batch_pb2_grpc.BatchServiceStub(client.peer().channel)
    return list((await stub.RunBatch(batch_pb2.RunBatchRequest(calls=calls))).results)


async def test_each_call_has_its_own_result(client: Client) -> None:
    good, empty, unknown, broken, late = await run(
        client,
        enqueue("grade"),
        enqueue(""),
        batch_pb2.BatchedCall(method="/gaia.task.v1.TaskService/ListTasks"),
        batch_pb2.BatchedCall(method=ENQUEUE, request=b"\xff"),
        enqueue("grade", "late", timeout_ms=1),
    )
    assert task_pb2.EnqueueTaskResponse.FromString(good.response).task.task_type == "grade"
    codes = [each.code for each in (good, empty, unknown, broken)]
    assert codes == [0, *(code.value[0] for code in (
        grpc.StatusCode.INVALID_ARGUMENT,
        grpc.StatusCode.UNIMPLEMENTED,
        grpc.StatusCode.INVALID_ARGUMENT,
    ))]  # fmt: skip
    assert "task_type is required" in empty.message
    assert late.code in (0, grpc.StatusCode.UNAVAILABLE.value[0])


async def test_a_repeated_call_in_another_batch_is_the_same_call(client: Client) -> None:
    first = await run(client, enqueue("grade", "once"), enqueue("grade", "other"))
    again = await run(client, enqueue("grade", "other"), enqueue("grade", "once"))
    tasks = [
        task_pb2.EnqueueTaskResponse.FromString(each.response).task.task_id
        for each in (*first, *again)
    ]
    assert tasks == [*tasks[:2], tasks[1], tasks[0]]
    assert tasks[0] != tasks[1]


async def test_calls_made_at_once_travel_together_and_fail_alone(client: Client) -> None:
    answers = await asyncio.gather(
        *(client.tasks.enqueue("" if number % 7 == 3 else "grade") for number in range(50)),
        return_exceptions=True,
    )
    for number, answer in enumerate(answers):
        if number % 7 == 3:
            assert isinstance(answer, InvalidArgumentError)
        else:
            assert isinstance(answer, task_pb2.EnqueueTaskResponse)
    ids = {each.task.task_id for each in answers if isinstance(each, task_pb2.EnqueueTaskResponse)}
    assert len(ids) == 43
    missing = await asyncio.gather(
        *(
            client.tasks.complete(
                task_pb2.Task(task_id="t-999999999999", claim_token=1, claimed_by="w")
            )
            for _ in range(ON_THEIR_WAY + 3)
        ),
        return_exceptions=True,
    )
    assert {type(each) for each in missing} == {NotFoundError}


async def test_grouped_calls_over_a_killed_leader_are_each_done_once(cluster3: Cluster) -> None:
    """Answers of whole groups are lost. Each call is repeated with its own request_id."""
    async with Client.connect(cluster3.addresses) as client:
        before = (await client.tasks.stats()).enqueued_total

        async def caller(number: int) -> list[str]:
            return [
                (await client.tasks.enqueue("killed", b"%d" % number)).task.task_id
                for _ in range(20)
            ]

        callers = [asyncio.create_task(caller(number)) for number in range(32)]
        await client.tasks.enqueue("first")
        await cluster3.aio.kill(await cluster3.aio.leader())
        found = [task_id for each in await asyncio.gather(*callers) for task_id in each]
        assert len(set(found)) == len(found) == 640
        assert (await client.tasks.stats()).enqueued_total - before == 641


async def test_claims_made_at_once_get_all_payloads(client: Client) -> None:
    """Together they are larger than a message of a peer may be."""
    payload = b"x" * (1 << 20)
    assert CLAIMS * len(payload) > LimitsConfig().max_message_size_bytes
    tasks = await claim_at_once(client, payload)
    assert {task.payload for task in tasks} == {payload}
    assert len({task.task_id for task in tasks}) == CLAIMS


async def claim_at_once(client: Client, payload: bytes) -> list[task_pb2.Task]:
    """Enqueues CLAIMS tasks, and claims each in a call of its own."""
    task_type = f"claim-{uuid.uuid4().hex}"
    for _ in range(CLAIMS):
        await client.tasks.enqueue(task_type, payload)
    worker = await client.sessions.register(task_type, max_concurrent_tasks=CLAIMS)
    answers = await asyncio.gather(
        *(
            client.tasks.claim(worker.session.session_id, task_types=[task_type])
            for _ in range(CLAIMS)
        )
    )
    return [task for answer in answers for task in answer.tasks]


async def test_no_call_waits_for_the_slowest_of_its_group(cluster3: Cluster) -> None:
    """Without a majority writes wait for one. A wrong request is told at once all the same, and a
    short timeout is kept."""
    async with Client.connect(cluster3.addresses) as client:
        await client.tasks.enqueue("grade")
        for _ in range(2):
            await cluster3.aio.kill(await cluster3.aio.follower())
        slow = [asyncio.create_task(client.tasks.enqueue("slow", timeout=60)) for _ in range(5)]
        wrong = asyncio.create_task(client.tasks.enqueue("", timeout=60))
        short = asyncio.create_task(client.tasks.enqueue("short", timeout=1))
        done, _ = await asyncio.wait([*slow, wrong], return_when=asyncio.FIRST_COMPLETED)
        assert done == {wrong}
        assert isinstance(wrong.exception(), InvalidArgumentError)
        done, _ = await asyncio.wait([*slow, short], return_when=asyncio.FIRST_COMPLETED)
        assert done == {short}
        await cluster3.aio.heal()
        answers = await asyncio.gather(*slow)
        assert len({each.task.task_id for each in answers}) == 5
        assert len([each async for each in client.tasks.list(task_type="slow")]) == 5


async def test_calls_end_when_their_client_is_closed(cluster3: Cluster) -> None:
    async with Client.connect(cluster3.addresses) as client:
        calls = [asyncio.create_task(client.tasks.enqueue("closed")) for _ in range(20)]
        await asyncio.sleep(0)
        await client.close()
        async with asyncio.timeout(PATIENCE_S):
            await asyncio.wait(calls)
        assert all(each.done() for each in calls)
        for each in calls:
            each.cancelled() or each.exception()


async def test_large_requests_travel_alone(client: Client) -> None:
    payload = b"x" * (LARGE_BYTES + 1)
    answers = await asyncio.gather(*(client.tasks.enqueue("large", payload) for _ in range(8)))
    assert len({each.task.task_id for each in answers}) == 8
