"""Cases about streamed output, and about other writes during a bulk cancellation."""

import asyncio
import time

from gaia_grpc.client import Job, Worker, new_task, task_filter
from tools.benchmarks.bed import Bed
from tools.benchmarks.figures import Figure, cpu_seconds

HANDLERS = 100
CHUNKS_PER_S = 20
TASKS = 100_000
BATCH = 1_000


async def output(bed: Bed) -> list[Figure]:
    """Measures 100 handlers that each write 20 chunks a second to one reader."""
    handlers, seconds, name = bed.scaled(HANDLERS), bed.seconds(15), bed.name("output")
    delays: list[float] = []
    ready = asyncio.Barrier(2 * handlers + 1)

    async def write(job: Job) -> None:
        job.write("\n")
        await ready.wait()
        begin_s = time.perf_counter() + int(job.payload) / handlers / CHUNKS_PER_S
        for number in range(round(seconds * CHUNKS_PER_S)):
            await asyncio.sleep(begin_s + number / CHUNKS_PER_S - time.perf_counter())
            job.write(f"{time.perf_counter():.6f}\n")

    async def read(number: int) -> None:
        task = await readers.tasks.enqueue(name, b"%d" % number)
        async with readers.tasks.output(task) as chunks:
            await chunks.next()
            await ready.wait()
            async for chunk in chunks:
                delays.extend(time.perf_counter() - float(each) for each in chunk.text.split())

    worker = Worker(bed.client, name=name, concurrency=handlers)
    worker.task(name)(write)
    async with bed.cluster.client() as readers, worker:
        reading = asyncio.gather(*map(read, range(handlers)))
        await ready.wait()
        begin_s, cpu_s = time.perf_counter(), sum(map(cpu_seconds, bed.pids))
        await reading
        cores = (sum(map(cpu_seconds, bed.pids)) - cpu_s) / (time.perf_counter() - begin_s)
    how = f"3 peers, fsync, {handlers} handlers, {CHUNKS_PER_S} chunks a second and a reader each"
    return [
        Figure.of_durations("output from write to reader, p99", delays, how, first=150),
        Figure("CPU of all peers for streamed output", cores, "cores", how, first=1),
    ]


async def bulk(bed: Bed) -> list[Figure]:
    """Measures enqueues while 100,000 tasks are cancelled."""
    tasks, count = bed.client.tasks, bed.scaled(TASKS)
    for _ in range(count // BATCH):
        await tasks.enqueue_batch([new_task("bench.bad", b"x" * 100)] * BATCH)
    begin_s, durations = time.perf_counter(), list[float]()
    cancelling = asyncio.create_task(tasks.cancel_all(task_filter(task_type="bench.bad")))
    while not cancelling.done():
        call_s = time.perf_counter()
        await tasks.enqueue("bench.good")
        durations.append(time.perf_counter() - call_s)
    rate = cancelling.result().count / (time.perf_counter() - begin_s)
    how = f"3 peers, fsync, {count:,} tasks are cancelled, one enqueue at a time"
    return [
        Figure.of_durations("enqueue during a bulk cancellation, p99", durations, how, first=50),
        Figure("tasks cancelled a second", rate, "/s", how, higher_is_better=True),
    ]
