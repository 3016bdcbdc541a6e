"""Measures tasks of three durable steps, each of which adds 1. One process is caller and worker."""

import asyncio
import json
import sys
import time
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from gaia_grpc.errors import InvariantError
from tools.benchmarks.figures import quantile
from tools.benchmarks.others.system import run_program

STEPS = 3
CONCURRENCY = 64
"""The number of callers, and of tasks that run at once."""
TASKS = 400
LONE_TASKS = 30

RATE = f"tasks of three steps a second, {CONCURRENCY} at once"
LONE = "one task of three steps, idle, p50"
DIRECT = "one task of three steps without a queue, idle, p50"


class Result(NamedTuple):
    value: float
    tasks: int
    cpu_us: float = 0.0
    """CPU time of the servers for one task."""
    client_cpu_us: float = 0.0


@dataclass(frozen=True, slots=True)
class StepSystem:
    """A running system that measures itself, because its client may need its own process."""

    measure: Callable[[int, int], Awaitable[dict[str, Result]]]
    """Takes the numbers of tasks for the rate and for each latency."""


def measured_by(name: str, module: Sequence[str], environment: dict[str, str]) -> StepSystem:
    """Returns a system whose client is a module with its arguments, which prints the results."""

    async def measure(tasks: int, lone_tasks: int) -> dict[str, Result]:
        command = [sys.executable, "-m", *module, str(tasks), str(lone_tasks)]
        output = await run_program(name, command, environment)
        return {measure: Result(*values) for measure, values in json.loads(output).items()}

    return StepSystem(measure)


def _check(number: int, result: int) -> None:
    if result != number + STEPS:
        raise InvariantError(f"a task returned {result!r} instead of {number + STEPS}")


async def _for_each(count: int, call: Callable[[int], Awaitable[None]]) -> None:
    numbers = iter(range(count))

    async def caller() -> None:
        for number in numbers:
            await call(number)

    await asyncio.gather(*(caller() for _ in range(CONCURRENCY)))


async def measure_rate[Handle](
    enqueue: Callable[[int], Awaitable[Handle]],
    result: Callable[[Handle], Awaitable[int]],
    servers_cpu_s: Callable[[], float],
    count: int,
) -> Result:
    """Enqueues the tasks one by one, and then reads each result."""
    handles: dict[int, Handle] = {}

    async def add(number: int) -> None:
        handles[number] = await enqueue(number)

    async def read(number: int) -> None:
        _check(number, await result(handles[number]))

    async def run(tasks: int) -> None:
        await _for_each(tasks, add)
        await read(tasks - 1)  # many callers that poll for results would slow the tasks down
        await _for_each(tasks - 1, read)

    await run(min(count, CONCURRENCY))  # the first tasks are slower
    servers_s, client_s, begin_s = servers_cpu_s(), time.process_time(), time.perf_counter()
    await run(count)
    took_s, client_s = time.perf_counter() - begin_s, time.process_time() - client_s
    servers_s = servers_cpu_s() - servers_s
    return Result(count / took_s, count, servers_s / count * 1e6, client_s / count * 1e6)


async def measure_latency(run: Callable[[int], Awaitable[int]], count: int) -> Result:
    """Runs one task at a time; the value is the median of their milliseconds."""

    async def run_and_check(number: int) -> None:
        _check(number, await run(number))

    return await time_each(run_and_check, count)


async def time_each(call: Callable[[int], Awaitable[None]], count: int) -> Result:
    """Makes one call at a time; the value is the median of their milliseconds."""
    durations = []
    for number in range(count):
        await asyncio.sleep(0.02 + number % 10 / 1000)  # out of phase with any polling
        begin_s = time.perf_counter()
        await call(number)
        durations.append(time.perf_counter() - begin_s)
    return Result(quantile(durations, 50) * 1e3, count)
