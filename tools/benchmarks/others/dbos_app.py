"""The caller and worker of DBOS. Prints its results as JSON.

DBOS gets favorable settings. It polls every 10 ms instead of every second, and a lone task wakes
its queue. The rate is measured with async and with plain functions, and the higher one counts.
"""

import asyncio
import json
import os
import sys
from functools import partial
from typing import Any

from dbos import DBOS

from gaia_grpc.common.event_loop import new_event_loop
from tools.benchmarks.others import steps
from tools.benchmarks.others.postgres import cpu_seconds_with_children

QUEUE = "bench"
POLL_S = 0.01
BUSY_RESULT_POLL_S = 0.1
"""Frequent polls for a result would lower the rate."""


@DBOS.step()  # type: ignore[untyped-decorator, unused-ignore]  # DBOS may be missing
async def add_one(number: int) -> int:
    return number + 1


@DBOS.workflow()  # type: ignore[untyped-decorator, unused-ignore]
async def add_three(number: int) -> int:
    for _ in range(steps.STEPS):
        number = await add_one(number)
    return number


@DBOS.step()  # type: ignore[untyped-decorator, unused-ignore]
def add_one_blocking(number: int) -> int:
    return number + 1


@DBOS.workflow()  # type: ignore[untyped-decorator, unused-ignore]
def add_three_blocking(number: int) -> int:
    for _ in range(steps.STEPS):
        number = add_one_blocking(number)
    return number


async def _run_through_queue(number: int) -> Any:
    handle = await DBOS.enqueue_workflow_async(QUEUE, add_three, number)
    DBOS.wake_queue(QUEUE)
    return await handle.get_result(polling_interval_sec=POLL_S)


def _result(handle: Any) -> Any:
    return handle.get_result(polling_interval_sec=BUSY_RESULT_POLL_S)


async def _measure(postgres_pid: int, tasks: int, lone_tasks: int) -> dict[str, steps.Result]:
    await DBOS.register_queue_async(
        QUEUE, worker_concurrency=steps.CONCURRENCY, polling_interval_sec=POLL_S
    )
    cpu_s = partial(cpu_seconds_with_children, postgres_pid)
    enqueue = partial(DBOS.enqueue_workflow_async, QUEUE, add_three)
    async_rate = await steps.measure_rate(enqueue, _result, cpu_s, tasks)
    enqueue = partial(asyncio.to_thread, DBOS.enqueue_workflow, QUEUE, add_three_blocking)
    plain_rate = await steps.measure_rate(
        enqueue, lambda handle: asyncio.to_thread(_result, handle), cpu_s, tasks
    )
    return {
        steps.RATE: max(async_rate, plain_rate, key=lambda result: result.value),
        steps.LONE: await steps.measure_latency(_run_through_queue, lone_tasks),
        steps.DIRECT: await steps.measure_latency(add_three, lone_tasks),
    }


def launch(**settings: float) -> None:
    DBOS(
        config={
            "name": "bench",
            "system_database_url": os.environ["BENCH_POSTGRES_URL"],
            "enable_otlp": False,
            "log_level": "ERROR",
            **settings,
        }
    )
    DBOS.launch()


async def main() -> None:
    launch()
    try:
        print(json.dumps(await _measure(*map(int, sys.argv[1:]))))
    finally:
        DBOS.destroy()


if __name__ == "__main__":
    with asyncio.Runner(loop_factory=new_event_loop) as runner:
        runner.run(main())
