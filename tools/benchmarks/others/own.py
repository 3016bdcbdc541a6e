"""GAIA itself, through its SDK and through stubs, and gRPC without anything behind it."""

import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from functools import partial
from pathlib import Path

from gaia.task.v1 import task_pb2, task_pb2_grpc

from gaia_grpc.app import App, step
from gaia_grpc.client import Worker
from gaia_grpc.common.channels import CONNECT_OPTIONS
from gaia_grpc.errors import ConfigError
from gaia_grpc.http2.choice import AUTO, GRPCIO, VARIABLE, choose_transport, open_channel
from gaia_grpc.testing.cluster import Cluster
from tools.benchmarks.bed import Bed, make_bed
from tools.benchmarks.dialog import run_chats
from tools.benchmarks.echo import connect_echo
from tools.benchmarks.figures import cpu_seconds
from tools.benchmarks.others import steps, turns
from tools.benchmarks.others.install import MissingError
from tools.benchmarks.others.system import PAYLOAD, System
from tools.benchmarks.queue import register_session, run_cycle


@asynccontextmanager
async def _start_peers(transport: str) -> AsyncIterator[Bed]:
    try:
        choose_transport(transport)
    except ConfigError as error:
        raise MissingError(error.message) from error
    cluster = Cluster(3, environment={VARIABLE: transport})
    async with make_bed(cluster, quick=False, transport=transport) as bed:
        yield bed


@asynccontextmanager
async def start_gaia(folder: Path, transport: str = AUTO) -> AsyncIterator[System]:
    """Starts three peers; their client is the SDK, with the same choice of transport."""
    async with _start_peers(transport) as bed:
        session_id, tasks = await register_session(bed), bed.client.tasks

        async def timed_claim() -> float:
            await tasks.enqueue("claimed", PAYLOAD)
            begin_s = time.perf_counter()
            [task] = (await tasks.claim(session_id, task_types=["claimed"])).tasks
            took_s = time.perf_counter() - begin_s
            await tasks.complete(task)
            return took_s

        yield System(
            lambda: tasks.enqueue("written", PAYLOAD),
            lambda: run_cycle(bed, session_id, "cycle"),
            bed.pids,
            timed_claim,
        )


@asynccontextmanager
async def start_gaia_with_stubs(folder: Path, transport: str = AUTO) -> AsyncIterator[System]:
    """Starts three peers; each write is a call of grpcio to the leader, as etcd's is."""
    async with _start_peers(transport) as bed:
        leader = bed.cluster.address(await bed.cluster.aio.leader())
        async with open_channel(GRPCIO, leader, CONNECT_OPTIONS) as channel:
            stub = task_pb2_grpc.TaskServiceStub(channel)
            request = task_pb2.EnqueueTaskRequest(task_type="written", payload=PAYLOAD)
            yield System(lambda: stub.EnqueueTask(request), pids=bed.pids)


@asynccontextmanager
async def start_gaia_with_steps(folder: Path) -> AsyncIterator[steps.StepSystem]:
    """Starts three peers, and a `Worker` for a typed task with three steps."""
    app = App()

    async def add_one(number: int) -> int:
        return number + 1

    @app.task("bench.steps")
    async def add_three(number: int) -> int:
        for index in range(steps.STEPS):
            number = await step(f"add-{index}", add_one, number)
        return number

    async def run(number: int) -> int:
        return await (await add_three.enqueue(number)).result()

    async def measure(tasks: int, lone_tasks: int) -> dict[str, steps.Result]:
        rate = await steps.measure_rate(
            add_three.enqueue,
            lambda handle: handle.result(),
            lambda: sum(map(cpu_seconds, bed.pids)),
            tasks,
        )
        return {steps.RATE: rate, steps.LONE: await steps.measure_latency(run, lone_tasks)}

    async with _start_peers(AUTO) as bed:
        await app.register(
            worker := Worker(bed.client, name="bench", concurrency=steps.CONCURRENCY)
        )
        async with worker:
            yield steps.StepSystem(measure)


@asynccontextmanager
async def start_gaia_with_chats(folder: Path) -> AsyncIterator[steps.StepSystem]:
    """Starts three peers, and a `Worker` for chats."""
    async with _start_peers(AUTO) as bed, run_chats(bed) as start_chat:
        yield steps.StepSystem(
            partial(turns.measure_turns, start_chat, lambda: sum(map(cpu_seconds, bed.pids)))
        )


@asynccontextmanager
async def start_echo(folder: Path) -> AsyncIterator[System]:
    """Starts one gRPC server that returns the request and stores nothing."""
    async with connect_echo() as call:
        yield System(lambda: call(PAYLOAD))
