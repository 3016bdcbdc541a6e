"""The SDK's calls of one moment are one command, and each keeps the promises of a single call."""

import asyncio
from collections.abc import AsyncIterator

import pytest
from gaia.batch.v1 import batch_pb2, batch_pb2_grpc
from gaia.school.v1 import school_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.client import Client, Worker
from gaia_grpc.client.connection import SCHOOL_KEY
from gaia_grpc.errors import (
    AlreadyExistsError,
    InvalidArgumentError,
    NotFoundError,
    OutcomeUnknownError,
    UnavailableError,
    WrongCellError,
)
from gaia_grpc.node.loop.large_commands import PIECE_BYTES
from gaia_grpc.state.machine import MERGED_RESULTS_BYTES
from tests.support.patience import PATIENCE_S
from tests.support.secure_peer import serve_school
from tests.support.served_peer import ServedPeer, eventually, serve_peer
from tests.support.streamed_calls import (
    ENQUEUE,
    cancel,
    client_over,
    enqueue,
    exchange,
    hide_others,
    merged_of,
    names_in,
    open_stream,
    raw_stream,
    streaming,
)

# Which calls share a command, and in which order, follows from the order of their tasks.
pytestmark = pytest.mark.ordered_tasks


@pytest.fixture
async def served() -> AsyncIterator[ServedPeer]:
    async with serve_peer() as peer:
        yield peer


@pytest.fixture
async def client(served: ServedPeer) -> AsyncIterator[Client]:
    async with streaming(served) as connected:
        yield connected


def sizes(peer: ServedPeer) -> list[int]:
    return [len(each.bodies) for each in merged_of(peer)]


async def enqueued(client: Client) -> int:
    return (await client.tasks.stats()).enqueued_total


async def test_each_call_of_a_command_has_its_own_result_and_error(peer: ServedPeer) -> None:
    session_id = (await peer.register()).session_id
    async with streaming(peer) as client:
        await client.tasks.enqueue("grade", b"essay")
        [task] = (await client.tasks.claim(session_id)).tasks
        unknown = task_pb2.Task(task_id="t-000000000099", claim_token=1, claimed_by=session_id)
        one, invalid, missing, done, two, claim = await asyncio.gather(
            client.tasks.enqueue("one"),
            client.tasks.enqueue(""),
            client.tasks.complete(unknown),
            client.tasks.complete(task, b"well done"),
            client.tasks.enqueue("two"),
            client.tasks.claim(session_id, task_types=["two"]),
            return_exceptions=True,
        )
        assert sizes(peer) == [1, 1, 5]
        assert (one.task.task_type, two.task.task_type) == ("one", "two")
        assert [each.task_id for each in claim.tasks] == [two.task.task_id]
        assert (type(invalid), type(missing)) == (InvalidArgumentError, NotFoundError)
        request = task_pb2.CompleteTaskRequest(
            task_id=task.task_id,
            claim_token=task.claim_token,
            session_id=session_id,
            result=b"well done",
        )
        assert done.task == (await peer.tasks.CompleteTask(request, timeout=PATIENCE_S)).task
        assert (done.task.state, done.task.task_type) == (task_pb2.TASK_STATE_COMPLETED, "grade")


async def test_a_call_has_its_own_timeout_and_is_repeated_by_the_id_in_its_error(
    served: ServedPeer, client: Client
) -> None:
    served.node.answers.clear()
    patient = asyncio.create_task(client.tasks.enqueue("patient"))
    hasty = asyncio.create_task(client.tasks.enqueue("hasty", timeout=0.2))
    with pytest.raises(OutcomeUnknownError) as caught:
        await hasty
    assert not patient.done()
    served.node.answers.set()
    await patient
    await client.tasks.enqueue("brings-a-receipt")
    assert merged_of(served)[-1].receipt.kept == [2]
    served.node.advance(890_000)
    again = await client.tasks.enqueue("hasty", request_id=caught.value.metadata["request_id"])
    assert (again.task.task_type, await enqueued(client)) == ("hasty", 3)


@pytest.mark.parametrize("order", ["stream unary batch", "unary stream", "batch stream"])
async def test_a_call_is_the_same_on_each_way(served: ServedPeer, order: str) -> None:
    request, stream = enqueue("once"), await raw_stream(served)
    call = batch_pb2.BatchedCall(method=ENQUEUE, request=request.SerializeToString())
    batches = batch_pb2_grpc.BatchServiceStub(served.channel)

    async def task_by(way: str) -> str:
        if way == "unary":
            return (await served.tasks.EnqueueTask(request, timeout=PATIENCE_S)).task.task_id
        if way == "batch":
            [result] = (await batches.RunBatch(batch_pb2.RunBatchRequest(calls=[call]))).results
        else:
            result, _ = await exchange(stream, request, enqueue("other"))
        return task_pb2.EnqueueTaskResponse.FromString(result.response).task.task_id

    assert {await task_by(way) for way in order.split()} == {"t-000000000001"}
    assert sizes(served) == [2]


async def test_a_number_does_not_replace_another_request_id(served: ServedPeer) -> None:
    stream = await raw_stream(served)
    await exchange(stream, enqueue("mine"), numbers=[1], receipt={"series": "a", "below": 1})
    again = await served.tasks.EnqueueTask(enqueue("mine"), timeout=PATIENCE_S)
    assert again.task.task_id == "t-000000000001"


async def test_calls_with_keys_and_own_ids_are_merged(served: ServedPeer, client: Client) -> None:
    first, same, own, reused = await asyncio.gather(
        client.tasks.enqueue("grade", idempotency_key="k"),
        client.tasks.enqueue("grade", idempotency_key="k"),
        client.tasks.enqueue("grade", request_id="mine"),
        client.tasks.enqueue("other", request_id="mine"),
        return_exceptions=True,
    )
    assert sizes(served) == [4]
    assert (first.existing, same.existing, own.existing) == (False, True, False)
    assert first.task.task_id == same.task.task_id != own.task.task_id
    assert isinstance(reused, AlreadyExistsError)


async def test_small_calls_never_become_a_large_command(served, client):
    """It would wait behind large writes, or be refused with them."""
    await asyncio.gather(*(client.tasks.enqueue("grade", bytes(10_000)) for _ in range(18)))
    assert sizes(served) == [9, 9]
    assert all(each.ByteSize() < PIECE_BYTES for each in merged_of(served))


async def test_calls_of_two_tokens_are_not_merged() -> None:
    async with serve_school() as peer, streaming(peer, "w1") as one:
        other = client_over(one.connection.with_token("w2"))
        await open_stream(other.connection)
        calls = [each.tasks.enqueue("grade", request_id="same") for each in (one, other) * 2]
        assert len({each.task.task_id for each in await asyncio.gather(*calls)}) == 2
        assert sizes(peer) == [2, 2]
        assert len({each.credential for each in peer.node.commands[-2:]}) == 2


async def test_calls_for_two_schools_are_not_merged() -> None:
    async with serve_peer(cell="north") as peer, streaming(peer) as plain:
        await peer.schools.PutSchool(school_pb2.PutSchoolRequest(school_id="here"))
        clients = [
            client_over(plain.connection.with_metadata(((SCHOOL_KEY, school_id),)))
            for school_id in ("here", "elsewhere")
        ]
        for each in clients:
            await open_stream(each.connection)
        calls = [each.tasks.enqueue("grade") for each in clients * 2]
        answers = await asyncio.gather(*calls, return_exceptions=True)
        assert list(map(type, answers)) == [task_pb2.EnqueueTaskResponse, WrongCellError] * 2
        assert sizes(peer) == [2, 2]


async def test_claims_beyond_the_size_of_a_result_go_into_further_commands(
    served: ServedPeer, client: Client
) -> None:
    session_id = (await served.register()).session_id
    payload = bytes(MERGED_RESULTS_BYTES // 2)
    for _ in range(5):
        await client.tasks.enqueue("large", payload)
    claims = await asyncio.gather(*(client.tasks.claim(session_id) for _ in range(5)))
    assert sizes(served) == [5, 3, 1]
    tasks = [task for each in claims for task in each.tasks]
    assert [int(task.task_id[2:]) for task in tasks] == [1, 2, 3, 4, 5]
    assert {task.payload for task in tasks} == {payload}


async def test_a_cancelled_claim_loses_no_task(served: ServedPeer, client: Client) -> None:
    session_id = (await served.register()).session_id
    await client.tasks.enqueue("grade")
    served.node.answers.clear()
    claim = asyncio.create_task(client.tasks.claim(session_id))
    await eventually(lambda: len(merged_of(served)) == 2)
    await cancel(claim)
    served.node.answers.set()
    [task] = (await client.tasks.claim(session_id, wait=20)).tasks
    assert task.retry_count == 0


async def test_the_sdks_outcomes_end_when_their_callers_have_them(
    served: ServedPeer, client: Client
) -> None:
    served.node.answers.clear()
    cancelled = asyncio.create_task(client.tasks.enqueue("cancelled"))
    await eventually(lambda: bool(merged_of(served)))
    await cancel(cancelled)
    served.node.answers.set()
    for _ in range(10):
        await asyncio.gather(*(client.tasks.enqueue("grade") for _ in range(8)))
        assert len(served.node.machine._requests) == 1 + 8
    assert not merged_of(served)[-1].receipt.kept, "the cluster has stored that receipt"


async def test_the_same_request_object_gets_its_first_outcome_again(
    served: ServedPeer, client: Client
) -> None:
    request = enqueue()
    first = await client.call(lambda peer: peer.tasks.EnqueueTask, request)
    await client.tasks.enqueue("brings-a-receipt")
    again = await client.call(lambda peer: peer.tasks.EnqueueTask, request)
    assert (again.task, sizes(served)) == (first.task, [1, 1, 1])


@pytest.mark.parametrize(
    ("error", "doubts"), [(None, 0), (UnavailableError, 0), (OutcomeUnknownError, 1)]
)
async def test_a_school_client_keeps_only_true_doubts_about_the_sdks_ids(
    error: type[Exception] | None, doubts: int
) -> None:
    """An id in doubt may go to no other cell, and further ones push out the oldest."""
    async with serve_peer(cell="north") as peer:
        hide_others(peer)
        await peer.schools.PutSchool(school_pb2.PutSchoolRequest(school_id="here"))
        async with Client.connect(peer.address, school="here") as client:
            await open_stream(client.connection.staying())
            cells = client.connection._doubts._cells
            if error is None:
                await client.tasks.enqueue("grade")
                assert merged_of(peer)[0].numbers == [1]
            else:
                peer.node.error = error("by the test")
                client.connection._route.given.draw = lambda: 1e6  # no time for a second attempt
                with pytest.raises(error) as caught:
                    await client.tasks.enqueue("grade")
                assert list(cells) == [caught.value.metadata.get("request_id")][:doubts]
            assert list(cells.values()) == ["north"] * doubts


@pytest.mark.parametrize("concurrency", [1, 3])
async def test_a_worker_with_a_backlog_claims_with_its_completions(
    served: ServedPeer, client: Client, concurrency: int
) -> None:
    await asyncio.gather(*(client.tasks.enqueue("grade") for _ in range(30)))
    running = most = 0

    async def handler(task: task_pb2.Task) -> bytes:
        nonlocal running, most
        running += 1
        most = max(most, running)
        for _ in range(int(task.task_id[2:]) % 4 + 1):
            await asyncio.sleep(0)
        running -= 1
        return b""

    async with Worker(client, name="w", handler=handler, concurrency=concurrency) as worker:
        await eventually(lambda: worker.counters.completed == 30)
    assert most == concurrency
    if concurrency == 1:  # with more, it depends on timing which completions find a claim waiting
        commands = [names_in(each) for each in merged_of(served)]
        assert commands.count(["complete_tasks", "claim_tasks"]) == 30


async def test_a_worker_repeats_a_claim_with_an_unknown_outcome_by_its_id(
    served: ServedPeer, client: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    for _ in range(3):
        await client.tasks.enqueue("grade")
    propose = served.node.propose
    lost: list[str] = []

    async def lose_a_claim(command: bytes, *, timeout_s: float) -> object:
        applied = await propose(command, timeout_s=timeout_s)
        merged = served.node.commands[-1].merged_calls
        if not lost and "claim_tasks" in names_in(merged):
            lost.append(f"{merged.receipt.series}.{merged.numbers[-1]}")
            raise OutcomeUnknownError("by the test", retry_after_ms=3_600_000)
        return applied

    async def handler(task: task_pb2.Task) -> bytes:
        return b""

    monkeypatch.setattr(served.node, "propose", lose_a_claim)
    async with Worker(client, name="w", handler=handler) as worker:
        await eventually(lambda: worker.counters.claimed == 3)
    assert any(lost[0] in each.request_ids for each in merged_of(served))
    assert (await client.tasks.stats()).claims_total == 3


async def test_a_receipt_enters_the_log_once_for_all_groups_of_its_message(
    peer: ServedPeer,
) -> None:
    stream = await raw_stream(peer)
    receipt = batch_pb2.Receipt(series="s", below=500, kept=range(1, 400))
    calls = [enqueue(f"s.{number}") for number in (500, 501, 502)]
    timeouts_ms = [20_001, 20_002, 20_003]
    results = await exchange(
        stream, *calls, timeouts_ms=timeouts_ms, numbers=[500, 501, 502], receipt=receipt
    )
    assert all(each.response for each in results)
    sent = [each.receipt for each in merged_of(peer)]
    assert sorted(len(each.kept) for each in sent) == [0, 0, 399]
    assert {each.series for each in sent} == {"s"}
