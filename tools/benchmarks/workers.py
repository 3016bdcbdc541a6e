"""Cases about many workers on one queue, about the embedded grader, and about locks."""

import asyncio
import tempfile
import time
from dataclasses import asdict, dataclass, field
from pathlib import Path

from gaia.answer.v1 import answer_pb2

from gaia_grpc.app import App
from gaia_grpc.classroom.papers import TOPICS, write_papers
from gaia_grpc.client import Job, Worker
from gaia_grpc.errors import StartupError
from gaia_grpc.testing._companion import Companion
from tools.benchmarks.bed import Bed
from tools.benchmarks.figures import Figure, quantile, repeat_until

PAYLOAD = b"x" * 100
COUNTS = (1, 10, 100)
AHEAD = 4
"""Pending tasks for each worker."""
WAIT_S = 1.0
SECONDS = 4.0
BACKLOG = 1_500
TURNS = 7
SLOTS = 64
ANSWERS_PER_S = 10
ANSWERS = 300
MARKS = 60
"""A grader gets no more of the teacher's marks."""


@dataclass
class _Essay:
    text: str


@dataclass(slots=True)
class _Run:
    """End and results of one run."""

    until_s: float = 0.0
    claims: list[float] = field(default_factory=list)
    """Seconds of each claim."""
    cycles: list[float] = field(default_factory=list)
    """Seconds of each claim with its completion."""
    enqueued: int = 0

    @property
    def goes_on(self) -> bool:
        """A slow machine gets the time for one cycle."""
        return time.perf_counter() < self.until_s or not self.cycles


async def workers(bed: Bed) -> list[Figure]:
    """Measures 1, 10 and 100 workers with a session each, in one client process."""
    figures: list[Figure] = []
    for count in COUNTS:
        figures += await _measure_workers(bed, count)
    return figures


async def _measure_workers(bed: Bed, count: int) -> list[Figure]:
    task_type = bed.name("workers")
    names = [bed.name("worker") for _ in range(count)]
    answers = [await bed.client.sessions.register(name, provider="bench") for name in names]
    run = _Run()
    took_s = 0.0

    async def work() -> int:
        nonlocal took_s
        begin_s = time.perf_counter()
        run.until_s = begin_s + bed.seconds(SECONDS)
        async with asyncio.TaskGroup() as group:
            group.create_task(_fill_queue(bed, run, task_type, AHEAD * count))
            for answer in answers:
                group.create_task(_work(bed, run, answer.session.session_id, task_type))
        took_s = time.perf_counter() - begin_s
        return len(run.cycles)

    cost = await bed.cost(work)
    named = f"{count} worker{'s' if count > 1 else ''}"
    how = (
        "3 peers, fsync, 1 client process; each worker claims one task a call and completes it, "
        f"tasks are enqueued in batches, {AHEAD} a worker ahead"
    )
    return [
        Figure(
            f"task cycles a second, {named}",
            len(run.cycles) / took_s,
            "/s",
            f"{how}; a worker's cycle p50 {quantile(run.cycles, 50) * 1e3:.1f}, "
            f"p99 {quantile(run.cycles, 99) * 1e3:.1f} ms",
            guide=1_000.0,
            higher_is_better=True,
            samples=len(run.cycles),
            **asdict(cost),
        ),
        Figure.of_durations(
            f"claim, p99, {named}",
            run.claims,
            f"{how}; all workers claim at the same time",
        ),
    ]


async def _fill_queue(bed: Bed, run: _Run, task_type: str, ahead: int) -> None:
    """Keeps up to `ahead` tasks pending until the run ends."""
    while run.goes_on:
        missing = ahead + len(run.cycles) - run.enqueued
        if missing < (ahead + 1) // 2:
            await asyncio.sleep(0.001)
            continue
        await bed.client.tasks.enqueue_batch([task_type] * missing)
        run.enqueued += missing


async def _work(bed: Bed, run: _Run, session_id: str, task_type: str) -> None:
    while run.goes_on:
        begin_s = time.perf_counter()
        claimed = await bed.client.tasks.claim(session_id, wait=WAIT_S, task_types=[task_type])
        now_s = time.perf_counter()
        for task in claimed.tasks:
            run.claims.append(now_s - begin_s)
            await bed.client.tasks.complete(task, b"done")
            run.cycles.append(time.perf_counter() - begin_s)


async def real_worker(bed: Bed) -> list[Figure]:
    """Measures the SDK's `Worker`, with its session and heartbeats, on a full queue."""
    runs = [await _drain(bed, is_typed=bool(turn % 2)) for turn in range(2 * TURNS)]
    return [sorted(runs[kind::2], key=lambda run: run.value)[TURNS // 2] for kind in (0, 1)]


async def _drain(bed: Bed, *, is_typed: bool) -> Figure:
    task_type, count, app = bed.name("backlog"), bed.scaled(BACKLOG), App()

    @app.task(task_type)
    async def echo(essay: _Essay) -> _Essay:
        return essay

    async def answer(job: Job) -> bytes:
        return job.payload

    spec = echo.spec(_Essay(PAYLOAD.decode()))
    for first in range(0, count, 500):
        await bed.client.tasks.enqueue_batch([spec] * min(500, count - first))
    worker = Worker(bed.client, name=bed.name("worker"), concurrency=SLOTS)
    took_s = 0.0
    if is_typed:
        await app.register(worker)
    else:
        worker.task(task_type)(answer)

    async def work() -> int:
        nonlocal took_s
        begin_s = time.perf_counter()
        async with worker:
            for _ in repeat_until(begin_s + 60):
                if worker.counters.completed == count:
                    break
                await asyncio.sleep(0.005)
            took_s = time.perf_counter() - begin_s
        return worker.counters.completed

    cost = await bed.cost(work)
    return Figure(
        f"{'typed ' * is_typed}tasks a second through a `Worker`",
        worker.counters.completed / took_s,
        "/s",
        f"3 peers, fsync; {SLOTS} slots, a handler that returns at once, tasks added before; "
        f"median of {TURNS} alternating runs",
        guide=1_000.0,
        higher_is_better=True,
        samples=worker.counters.completed,
        **asdict(cost),
    )


async def grading(bed: Bed) -> list[Figure]:
    """Measures the time from a hand-in to the stored proposal of `gaia worker`."""
    room, count = bed.name("answers"), bed.scaled(ANSWERS)
    students = [f"{room}.{number}" for number in range(MARKS + count)]
    papers = write_papers(1, len(students), students)
    question = TOPICS[0].question, [TOPICS[0].reference]
    await bed.client.questions.put(room, "q1", *question)
    durations: list[float] = []

    async def hand_in(place: int, *, after_s: float = 0.0) -> str:
        await asyncio.sleep(after_s)
        begin_s, student = time.perf_counter(), students[place]
        text = f"{papers[place].text} {papers[place - 1].text} {student}"  # no two are equal
        stored = await bed.client.answers.submit(room, student, room, "q1", text)
        mark = await bed.client.answers.get_mark(
            room, student, room, stored.answer_key, wait=60, until_open=True
        )
        if mark.state == answer_pb2.ANSWER_STATE_WAITING:
            raise StartupError(f"the grader does not answer: {grader.why_ended()}")
        durations.append(time.perf_counter() - begin_s)
        return stored.answer_id

    with tempfile.TemporaryDirectory(prefix="gaia-") as folder:
        grader = Companion(Path(folder, "grader.log"))
        grader.start(["worker", "--cluster", ",".join(bed.cluster.addresses)])
        try:
            known = await asyncio.gather(*map(hand_in, range(MARKS)))
            for correct in (True, False):
                alike = [known[n] for n in range(MARKS) if papers[n].correct == correct]
                await bed.client.answers.mark(room, alike, correct)
            durations.clear()
            async with asyncio.TaskGroup() as group:
                for number in range(count):
                    group.create_task(hand_in(MARKS + number, after_s=number / ANSWERS_PER_S))
        finally:
            await asyncio.to_thread(grader.stop)
    how = (
        f"3 peers, fsync, 1 process of `gaia worker`; {ANSWERS_PER_S} invented answers a second to "
        f"a question with {MARKS} marks of the teacher; until the app has heard of the proposal"
    )
    name = "from a hand-in to the embedded grader's proposal, p99"
    return [Figure.of_durations(name, durations, how, guide=250.0, first=250.0)]


async def locks(bed: Bed) -> list[Figure]:
    """Measures taking and releasing a free lock, one call at a time."""
    acquired: list[float] = []
    released: list[float] = []
    names = [bed.name("lock") for _ in range(10)]

    async def work() -> int:
        for number in range(bed.scaled(400)):
            begin_s = time.perf_counter()
            answer = await bed.client.locks.acquire(names[number % len(names)], owner="bench")
            acquired.append(time.perf_counter() - begin_s)
            begin_s = time.perf_counter()
            await bed.client.locks.release(answer.lock)
            released.append(time.perf_counter() - begin_s)
        return len(acquired)

    cost = await bed.cost(work)
    how = "3 peers, fsync, 1 client, one call at a time, 10 locks that no other client wants"
    return [
        Figure(
            f"{name} a lock, p99, idle",
            quantile(durations, 99) * 1e3,
            "ms",
            how,
            first=10.0,
            samples=len(durations),
            p50=quantile(durations, 50) * 1e3,
            operations=cost.operations if name == "acquire" else 0,
            peer_cpu_us=cost.peer_cpu_us,
            client_cpu_us=cost.client_cpu_us,
            log_bytes=cost.log_bytes,
            peak_peer_mb=cost.peak_peer_mb,
        )
        for name, durations in (("acquire", acquired), ("release", released))
    ]
