"""What a turn of a chat adds to the log, and what its caller and worker read."""

import asyncio
import gc

import pytest

from gaia_grpc.app import Dialog, step
from gaia_grpc.client._typed.replay._run import Run
from gaia_grpc.client._worker import _claim_loop
from gaia_grpc.client.attempts import Attempt
from gaia_grpc.client.watches import StateWatch
from tests.services.test_typed_tasks import rig  # noqa: F401 - a fixture
from tests.services.test_typed_waits import blocked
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
