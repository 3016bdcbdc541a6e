"""What a turn of a chat adds to the log, and what its caller and worker read."""

import asyncio
import gc

import pytest

from gaia_grpc.app import Dialog, sleep, step
from gaia_grpc.client import Release
from gaia_grpc.client._typed.replay._run import Run
from gaia_grpc.client._worker import _claim_loop, _reports
from gaia_grpc.client.attempts import Attempt
from gaia_grpc.client.watches import StateWatch
from gaia_grpc.errors import ResourceExhaustedError
from tests.services.test_typed_tasks import rig  # noqa: F401 - a fixture
from tests.services.test_typed_waits import DAY_S, blocked
from tests.support.served_peer import TIMEOUT_S, eventually

# ruff: noqa: F811 - the fixture is imported

pytestmark = pytest.mark.twin_only

tutor = Dialog("tutor", str, reply=str)
STATS = "GetQueueStatsResponse"


@pytest.fixture
async def take_turn(rig, monkeypatch):
    """Gives a function that returns the log entries of a turn, and the bytes of its responses."""
    monkeypatch.setattr(_claim_loop, "REPORT_WAIT_S", TIMEOUT_S)  # the machine may be slow
    responses = []

    async def call(*arguments, real=rig.client.connection.call, **options):
        responses.append(response := await real(*arguments, **options))
        return response

    @rig.app.task("answer")
    async def answer(history: list[str]) -> str:
        return history[-1] * 10

    @rig.app.flow("chat")
    async def chat(history: list[str]) -> list[str]:
        turn = await tutor.next(timeout=3_600)
        text = await turn.reply(answer, [*history, turn.message])
        return chat.continue_as_new([*history, turn.message, text][-16:])

    async def rest():
        """Waits until the flow waits for a message, and the worker for a task."""
        await blocked(rig, handle.task_id)
        await eventually(lambda: not worker._running)
        while not (await rig.tasks.stats()).waiting_claims:  # noqa: ASYNC110
            await asyncio.sleep(0.001)

    def entries():
        return [
            each for each in rig.node.commands[first:] if not each.HasField("record_heartbeats")
        ]

    async def take_turn():
        nonlocal first
        first, responses[:] = len(rig.node.commands), []
        await (await handle.ask(tutor, "x" * 100)).result(timeout=TIMEOUT_S)
        await rest()
        return entries(), sum(
            each.ByteSize() for each in responses if each.DESCRIPTOR.name != STATS
        )

    monkeypatch.setattr(rig.client.connection, "call", call)
    async with rig.worker(concurrency=8, claim_wait=60) as worker:
        first, handle = 0, await chat.ensure("ana", [])
        await rest()
        yield take_turn


@pytest.mark.parametrize("late_turn", [20, pytest.param(2_000, marks=pytest.mark.long)])
async def test_a_turn_needs_at_most_10_entries_and_a_late_one_costs_no_more(take_turn, late_turn):
    turns = [await take_turn() for _ in range(late_turn)]
    assert max(len(entries) for entries, _ in turns) <= 10
    early, late = (
        (sum(each.ByteSize() for each in entries), read_bytes)
        for entries, read_bytes in (turns[9], turns[-1])
    )
    assert late == pytest.approx(early, rel=0.1)


async def test_a_turn_leaves_no_attempt_or_run_to_the_garbage_collector(take_turn):
    def count():
        return sum(type(each) in (Attempt, Run, StateWatch) for each in gc.get_objects())

    await take_turn()
    gc.collect()
    gc.disable()
    try:
        before = count()
        for _ in range(5):
            await take_turn()
        assert count() < before + 5
    finally:
        gc.enable()


async def test_a_message_of_another_type_is_declined_only_once(rig, monkeypatch):
    @rig.app.flow("chat")
    async def chat(_: None) -> list[str]:
        return [(await tutor.next(timeout=DAY_S)).message]

    def call(method, request, real=rig.client.connection.call, **options):
        rig.calls["declined"] += len(getattr(request, "reply_to", ()))
        return real(method, request, **options)

    monkeypatch.setattr(rig.client.connection, "call", call)
    async with rig.worker():
        handle = await chat.ensure("ana", None)
        for message in (b"42", b'"ice"'):
            await blocked(rig, handle.task_id)
            await rig.tasks.send_message(handle.task_id, "tutor", message)
        assert await handle.result(timeout=TIMEOUT_S) == ["ice"]
    assert rig.calls["declined"] == 1


@pytest.mark.parametrize("report", ["complete", "release", "continue_as_new"])
async def test_the_claim_for_a_backlog_does_not_wait_for_the_report(rig, monkeypatch, report):
    @rig.app.flow("flow")
    async def flow(is_first: bool) -> None:
        if report == "release":
            await sleep("pause", DAY_S)
        return flow.continue_as_new(False) if is_first and report == "continue_as_new" else None

    async def send_late(*arguments, **options):
        await has_claimed.wait()
        return await send(*arguments, **options)

    def claim(*arguments, real=rig.tasks.claim, **options):
        rig.calls["claim"] += 1
        return real(*arguments, **options)

    has_claimed, send = asyncio.Event(), getattr(rig.tasks, report)
    monkeypatch.setattr(_claim_loop, "REPORT_WAIT_S", 0)
    monkeypatch.setattr(rig.tasks, report, send_late)
    monkeypatch.setattr(rig.tasks, "claim", claim)
    await rig.start(flow, True)
    async with rig.worker(concurrency=1):
        try:
            await eventually(lambda: rig.calls["claim"] >= 2)
        finally:
            has_claimed.set()


async def test_a_result_that_finds_no_room_frees_its_slot_at_once(rig, monkeypatch):
    @rig.app.task("large")
    async def large(_: None) -> None:
        pass

    @rig.app.task("other")
    async def other(_: None) -> None:
        pass

    async def complete(*arguments, real=rig.tasks.complete, **options):
        if not rig.calls["refused"]:
            await eventually(lambda: rig.calls["answered"] == 2)
            rig.calls["refused"] += 1
            raise ResourceExhaustedError("the queue is full", reason="QUEUE_FULL")
        return await real(*arguments, **options)

    async def claim(*arguments, real=rig.tasks.claim, **options):
        claimed_types.append(options["task_types"])
        response = await real(*arguments, **options)
        rig.calls["answered"] += 1
        return response

    claimed_types = []
    monkeypatch.setattr("gaia_grpc.client.worker.CANCEL_S", 0)
    monkeypatch.setattr(_reports, "REPORT_PAUSE_S", 3 * TIMEOUT_S)
    monkeypatch.setattr(rig.tasks, "complete", complete)
    monkeypatch.setattr(rig.tasks, "claim", claim)
    await rig.start(large, None)
    async with rig.worker(concurrency=1, grace=0):
        await eventually(lambda: ("other",) in claimed_types)


async def test_a_plain_task_does_not_delay_the_next_claim(rig, monkeypatch):
    @rig.app.task("slow")
    async def slow(_: None) -> None:
        await asyncio.Event().wait()

    monkeypatch.setattr(_claim_loop, "REPORT_WAIT_S", 3 * TIMEOUT_S)
    monkeypatch.setattr(_reports, "RELEASE_PAUSE_S", 3 * TIMEOUT_S)  # nor does it delay the stop
    monkeypatch.setattr("gaia_grpc.client.worker.CANCEL_S", 3 * TIMEOUT_S)
    async with asyncio.timeout(TIMEOUT_S), rig.worker(concurrency=3, grace=0) as worker:
        for count in (1, 2):
            await slow.enqueue(None)
            await eventually(lambda: worker.counters.claimed == count)  # noqa: B023


async def test_only_a_task_that_asks_for_its_release_keeps_its_slot_for_a_moment(rig, monkeypatch):
    @rig.app.flow("flow")
    async def flow(is_released: bool) -> None:
        if is_released:
            raise Release
        await sleep("pause", DAY_S)

    monkeypatch.setattr(_reports, "RELEASE_PAUSE_S", 3 * TIMEOUT_S)
    monkeypatch.setattr("gaia_grpc.client.worker.CANCEL_S", 0)
    async with rig.worker(concurrency=1, grace=0) as worker:
        await blocked(rig, (await flow.enqueue(False)).task_id)
        handle = await flow.enqueue(True)
        await eventually(lambda: worker.counters.released >= 2)
        for _ in range(3):
            assert (await handle.status()).state == "PENDING"
        assert worker.counters.claimed == 2


async def test_a_long_step_of_a_flow_keeps_no_other_task_from_a_free_slot(rig):
    has_run = asyncio.Event()

    @rig.app.flow("slow")
    async def slow(_: None) -> None:
        await other.enqueue(None)
        await step("wait", has_run.wait)

    @rig.app.task("other")
    async def other(_: None) -> None:
        has_run.set()

    async with rig.worker(concurrency=2):
        await (await slow.enqueue(None)).result(timeout=TIMEOUT_S)
