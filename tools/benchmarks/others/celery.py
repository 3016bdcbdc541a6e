"""Celery with Redis, which syncs each write: one server, so its disk is the only copy."""

import asyncio
import os
import sys
from collections.abc import AsyncIterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import asynccontextmanager
from functools import partial
from pathlib import Path

from gaia_grpc.testing.process import free_ports, peer_environment
from tools.benchmarks.others.install import add_library, find_program
from tools.benchmarks.others.system import PAYLOAD, System, run_server, wait_until_it_works

THREADS = 64
APP = "tools.benchmarks.others.celery_app"


@asynccontextmanager
async def start_celery(folder: Path) -> AsyncIterator[System]:
    """Starts Redis and a worker; a write sends a task, a cycle also waits for its result."""
    redis = find_program("redis-server", "redis-server")
    libraries = add_library("celery[redis]")
    (port,) = free_ports(1)
    url = f"redis://127.0.0.1:{port}/0"
    arguments = ["--port", str(port), "--bind", "127.0.0.1", "--dir", str(folder)]
    durable = ["--appendonly", "yes", "--appendfsync", "always", "--save", ""]
    environment = peer_environment({"BENCH_REDIS_URL": url})
    environment["PYTHONPATH"] += os.pathsep + str(libraries)
    worker = [sys.executable, "-m", "celery", "-A", APP, "worker", "--concurrency", "2"]
    async with (
        run_server([*redis, *arguments, *durable], port, folder / "redis.log") as redis_pid,
        run_server(worker, 0, folder / "worker.log", environment),
    ):
        with ThreadPoolExecutor(THREADS) as threads:
            from tools.benchmarks.others.celery_app import make_app

            send = partial(make_app(url).send_task, "work", (PAYLOAD.decode(),))
            loop = asyncio.get_running_loop()

            async def write() -> None:
                # Nobody takes tasks from this queue: the worker would share the disk and the cores.
                await loop.run_in_executor(threads, partial(send, queue="only-written"))

            async def run_cycle() -> None:
                await loop.run_in_executor(threads, lambda: send().get(timeout=10))

            await wait_until_it_works(run_cycle)
            yield System(write, run_cycle, [redis_pid])
