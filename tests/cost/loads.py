"""The loads. They use only the public SDK, so they also run with an earlier checkout."""

import asyncio
import gc
import itertools
from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine, Iterable, Sequence
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from functools import partial
from typing import Any, NamedTuple

from gaia_grpc.app import App, Dialog, step
from gaia_grpc.client import Client, Worker

SAMPLES = 3
PAYLOAD = b"x" * 100
FAIR_KEYS = 8
ROOMY = 200_000
"""No load reaches this task.max_finished."""
METRIC_TYPES = ("keypress", "response_time", "accuracy", "attempts")
METRICS_IN_BATCH = 100
APPLY_S = 0.02
"""Within this time, the followers learn of the last commit and apply it."""
ROUND_S = 0.2
"""Within this time, a chat that has replied waits for its next message."""

Sample = Callable[[], Awaitable[None]]


async def _together(calls: Iterable[Coroutine[Any, Any, Any]]) -> list[Any]:
    """Like `asyncio.gather`, whose bytecodes would count as the SDK's."""
    tasks = [asyncio.get_running_loop().create_task(call) for call in calls]
    return [await task for task in tasks]


async def _register(client: Client, name: str) -> str:
    response = await client.sessions.register(name, max_concurrent_tasks=1000, provider="cost")
    return response.session.session_id


@asynccontextmanager
async def _cycles(
    client: Client, count: int, *, name: str = "cycle", has_keys: bool = False
) -> AsyncIterator[Sample]:
    tasks, session, numbers = client.tasks, await _register(client, name), itertools.count()

    def keys(n: int) -> dict[str, Any]:
        return {"idempotency_key": f"k{n}", "fair_key": f"f{n % FAIR_KEYS}"} if has_keys else {}

    async def sample() -> None:
        await _together(tasks.enqueue(name, PAYLOAD, **keys(next(numbers))) for _ in range(count))
        claims = await _together(tasks.claim(session, task_types=[name]) for _ in range(count))
        await _together(tasks.complete(claim.tasks[0], b"done") for claim in claims)

    yield sample


@asynccontextmanager
async def _evicting_cycles(client: Client, count: int) -> AsyncIterator[Sample]:
    async with _cycles(client, count, name="full") as sample:
        await sample()
        kept = (await client.tasks.stats()).completed
        await client.cluster.update_settings({"task.max_finished": str(kept)})
        yield sample
    assert (await client.tasks.stats()).completed == kept
    await client.cluster.update_settings({"task.max_finished": str(ROOMY)})


@asynccontextmanager
async def _waiting_claims(client: Client, count: int) -> AsyncIterator[Sample]:
    tasks, session = client.tasks, await _register(client, "waiting")

    async def work() -> None:
        claim = await tasks.claim(session, task_types=["waiting"], wait=30)
        await tasks.complete(claim.tasks[0], b"done")

    async def enqueue() -> None:
        await asyncio.sleep(APPLY_S)
        await _together(tasks.enqueue("waiting", PAYLOAD) for _ in range(count))

    async def sample() -> None:
        await _together([enqueue(), *(work() for _ in range(count))])

    yield sample


@asynccontextmanager
async def _lone_claims(client: Client, count: int) -> AsyncIterator[Sample]:
    tasks, session, claimed = client.tasks, await _register(client, "lone"), []
    await _together(tasks.enqueue("lone", PAYLOAD) for _ in range(count * (SAMPLES + 1)))

    async def sample() -> None:
        for _ in range(count):
            claimed.append((await tasks.claim(session, task_types=["lone"])).tasks[0])

    yield sample
    await _together(tasks.complete(task, b"done") for task in claimed)


@asynccontextmanager
async def _typed_tasks(
    client: Client, count: int, arguments: Sequence[object] = ()
) -> AsyncIterator[Sample]:
    app = App()

    async def add_one(number: int, *_: object) -> int:
        return number + 1

    @app.task("steps")
    async def add_three(number: int) -> int:
        for name in "abc":
            number = await step(name, add_one, number, *arguments)
        return number

    async def call(number: int) -> None:
        handle = await add_three.enqueue(number)
        result = await handle.result()
        assert result == number + 3

    async def sample() -> None:
        await _together(map(call, range(count)))

    await app.register(worker := Worker(client, name="steps", concurrency=count))
    async with worker:
        yield sample


@asynccontextmanager
async def _results(client: Client, count: int) -> AsyncIterator[Sample]:
    app = App()

    @app.task("result")
    async def add_one(number: int) -> int:
        return number + 1

    async def call(number: int) -> None:
        assert await (await add_one.enqueue(number)).result() == number + 1

    async def sample() -> None:
        await _together(map(call, range(count)))

    await app.register(worker := Worker(client, name="results", concurrency=count))
    async with worker:
        yield sample


@asynccontextmanager
async def _turns(client: Client, count: int) -> AsyncIterator[Sample]:
    app, tutor = App(), Dialog("tutor", str, reply=str)

    @app.task("answer")
    async def answer(history: list[str]) -> str:
        return history[-1] * 10

    @app.flow("chat")
    async def chat(history: list[str]) -> list[str]:
        turn = await tutor.next(timeout=3_600)
        text = await turn.reply(answer, [*history, turn.message])
        return chat.continue_as_new([*history[2:], turn.message, str(text)])

    async def take_turn(handle: Any) -> None:
        assert await (await handle.ask(tutor, "?" * 100)).result() == "?" * 1_000

    async def sample() -> None:
        await _together(map(take_turn, handles))
        await asyncio.sleep(ROUND_S)

    await app.register(worker := Worker(client, name="chats", concurrency=2 * count))
    async with worker:
        history = ["?" * 100, "?" * 1_000] * 8
        handles = await _together(chat.ensure(f"c{number}", history) for number in range(count))
        yield sample


@asynccontextmanager
async def _metrics(client: Client, count: int) -> AsyncIterator[Sample]:
    buffers = [
        client.metrics.buffer(student_id=f"s{number}", app_name="math", classroom_id="7a")
        for number in range(count)
    ]

    async def sample() -> None:
        for buffer, number in itertools.product(buffers, range(METRICS_IN_BATCH)):
            buffer.record(METRIC_TYPES[number % len(METRIC_TYPES)], 90.0 + number % 10)
        await _together(buffer.flush() for buffer in buffers)

    yield sample
    assert client.metrics.counters.acknowledged == count * METRICS_IN_BATCH * (SAMPLES + 1)


class Load(NamedTuple):
    prepare: Callable[[Client, int], AbstractAsyncContextManager[Sample]]
    operations: int
    """In one sample. All but the lone claims are concurrent."""
    operation: str


HISTORY = [
    {"role": "user", "content": f"{turn}: " + "Why does ice float? " * 25} for turn in range(8)
]
LOADS = {
    "cycle": Load(_cycles, 64, "enqueue, claim and complete"),
    "keys": Load(
        partial(_cycles, name="keys", has_keys=True), 64, "a cycle with idempotency and fair keys"
    ),
    "lone": Load(_lone_claims, 16, "a claim, with no other call in flight"),
    "result": Load(_results, 32, "a typed task whose caller waits for its result"),
    "steps": Load(_typed_tasks, 32, "a typed task with three steps"),
    "history": Load(
        partial(_typed_tasks, arguments=[HISTORY]), 32, "such a task whose steps get a chat"
    ),
    "turn": Load(_turns, 32, "a turn of a chat that keeps 9 kB; since 0.13.0"),
    "metrics": Load(_metrics, 16, f"a batch of {METRICS_IN_BATCH} metrics"),
    "full": Load(_evicting_cycles, 64, "a cycle that evicts a finished task"),
    "waiting": Load(_waiting_claims, 64, "a cycle whose claim waits for the task"),
}


async def run(targets: str, credentials: str, names: Sequence[str], checkpoint: Sample) -> None:
    """Stops at a checkpoint at the start, after each warm-up and sample, and at the end."""
    await checkpoint()
    client = await Client.connect(targets, credentials=credentials)
    session = await _register(client, "first")
    for _ in range(3):  # opens the stream to the leader
        await client.tasks.claim(session)
        await asyncio.sleep(0.1)
    gc.freeze()
    for load in (LOADS[name] for name in names):
        async with load.prepare(client, load.operations) as sample:
            for _ in range(1 + SAMPLES):
                await sample()
                await asyncio.sleep(APPLY_S)
                await checkpoint()
    await checkpoint()
