"""Cases about tasks: enqueue, claim and complete."""

import time
from dataclasses import replace

from gaia.task.v1 import task_pb2

from gaia_grpc.errors import InvariantError
from tools.benchmarks.bed import Bed
from tools.benchmarks.figures import Figure, quantile, repeat_until
from tools.benchmarks.load import Calls, repeat

PAYLOAD = b"x" * 100
BATCH = 500
IN_FLIGHT = 64


async def register_session(bed: Bed) -> str:
    """Registers a worker that may hold 1,000 tasks; returns its session id."""
    answer = await bed.client.sessions.register(
        bed.name("worker"), max_concurrent_tasks=1_000, provider="bench"
    )
    return answer.session.session_id


async def idle(bed: Bed) -> list[Figure]:
    """Measures enqueue and claim, one call at a time on an idle cluster."""
    task_type = bed.name("idle")
    session_id = await register_session(bed)
    enqueues: list[float] = []
    claims: list[float] = []
    for _ in range(bed.scaled(400)):
        begin_s = time.perf_counter()
        await bed.client.tasks.enqueue(task_type, PAYLOAD)
        enqueues.append(time.perf_counter() - begin_s)
        begin_s = time.perf_counter()
        claimed = await bed.client.tasks.claim(session_id, task_types=[task_type])
        claims.append(time.perf_counter() - begin_s)
        for task in claimed.tasks:
            await bed.client.tasks.complete(task)
    how = "3 peers, fsync, 1 client, one call at a time, 100-byte payload"
    claim = Figure.of_durations("claim, p99, idle", claims, how, guide=5.0, first=5.0)
    median_ms = quantile(claims, 50) * 1e3
    return [
        Figure.of_durations("enqueue, p99, idle", enqueues, how, guide=10.0, first=10.0),
        claim,
        # The target of a claim names no percentile, so both are judged.
        replace(claim, name="claim, p50, idle", value=median_ms, p50=None, spread=()),
    ]


async def run_cycle(bed: Bed, session_id: str, task_type: str) -> None:
    """Enqueues, claims and completes a task, a call each."""
    await bed.client.tasks.enqueue(task_type, PAYLOAD)
    claimed = await bed.client.tasks.claim(session_id, task_types=[task_type])
    if not claimed.tasks:  # each caller has added one, so an empty claim must not count as a cycle
        raise InvariantError(f"a claim got none of the pending tasks of type {task_type}")
    await bed.client.tasks.complete(claimed.tasks[0], b"done")


async def single(bed: Bed) -> list[Figure]:
    """Measures cycles (enqueue, claim, complete) of one client, one call at a time."""
    how = "1 client, one call at a time"
    return [await _measure_cycles(bed, 1, how, guide=None, first=150.0)]


async def in_flight(bed: Bed) -> list[Figure]:
    """Measures cycles with many calls in flight."""
    how = f"1 client, {IN_FLIGHT} cycles in flight"
    return [await _measure_cycles(bed, IN_FLIGHT, how, guide=1_000.0, first=None)]


async def _measure_cycles(
    bed: Bed, count: int, how: str, *, guide: float | None, first: float | None
) -> Figure:
    """Measures `count` cycles at a time."""
    task_type = bed.name("cycle")
    session_id = await register_session(bed)
    calls = Calls()

    async def work() -> int:
        nonlocal calls
        calls = await repeat(lambda: run_cycle(bed, session_id, task_type), bed.seconds(4.0), count)
        return len(calls.durations)

    cost = await bed.cost(work)
    return Figure(
        f"task cycles a second, {how}",
        calls.rate,
        "/s",
        "3 peers, fsync; enqueue, claim and complete are a call each",
        guide=guide,
        first=first,
        higher_is_better=True,
        samples=cost.operations,
        operations=cost.operations,
        peer_cpu_us=cost.peer_cpu_us,
        client_cpu_us=cost.client_cpu_us,
        log_bytes=cost.log_bytes,
        peak_peer_mb=cost.peak_peer_mb,
    )


async def batched(bed: Bed) -> list[Figure]:
    """Measures cycles in batches of BATCH tasks."""
    task_type = bed.name("batch")
    session_id = await register_session(bed)
    batch = 20 if bed.quick else BATCH
    tasks = [task_pb2.NewTask(task_type=task_type, payload=PAYLOAD) for _ in range(batch)]
    took_s = 0.0
    done = 0

    async def work() -> int:
        nonlocal took_s, done
        begin_s = time.perf_counter()
        until_s = begin_s + bed.seconds(4.0)
        for _ in repeat_until(until_s):
            await bed.client.tasks.enqueue_batch(tasks)
            claimed = await bed.client.tasks.claim(
                session_id, max_tasks=batch, task_types=[task_type]
            )
            answer = await bed.client.tasks.complete_batch(
                session_id,
                [
                    task_pb2.Completion(
                        task_id=task.task_id, claim_token=task.claim_token, result=b"done"
                    )
                    for task in claimed.tasks
                ],
            )
            done += sum(outcome.completed for outcome in answer.outcomes)
        took_s = time.perf_counter() - begin_s
        return done

    cost = await bed.cost(work)
    return [
        Figure(
            f"task cycles a second, batches of {batch}",
            done / took_s,
            "/s",
            "3 peers, fsync, 1 client, one call at a time",
            guide=1_000.0,
            first=10_000.0,
            higher_is_better=True,
            samples=done,
            operations=cost.operations,
            peer_cpu_us=cost.peer_cpu_us,
            client_cpu_us=cost.client_cpu_us,
            log_bytes=cost.log_bytes,
            peak_peer_mb=cost.peak_peer_mb,
        )
    ]
