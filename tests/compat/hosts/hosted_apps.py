"""Programs that host the SDK, each in a process of its own: `hosted_apps.py NAME ADDRESS`."""

import sys

if sys.argv[1] == "under_gevent":
    from gevent import monkey

    monkey.patch_all()

import asyncio
import multiprocessing
import signal
import time
from contextlib import asynccontextmanager, suppress

from gaia_grpc.client import Client, Worker, connect_blocking
from gaia_grpc.errors import ConfigError


def under_gevent(address):
    try:
        with connect_blocking(address) as client:
            print(client.tasks.enqueue("green").task.task_type)
    except ConfigError as error:
        print(error)


async def work_once(address, handler, grace):
    async with Client.connect(address) as client:
        worker = Worker(client, name=handler.__name__, grace=grace)
        worker.task(handler)
        await client.tasks.enqueue(handler.__name__)
        await worker.run(signals=True)
        print("completed", worker.counters.completed)


def with_a_pool(address):
    def pooled(job):
        context = multiprocessing.get_context("fork")
        with context.Pool(1) as pool:
            pool.apply(int)  # its process has started
            pool.apply_async(time.sleep, (120,)).wait(0.5)
        signal.raise_signal(signal.SIGTERM)

    asyncio.run(work_once(address, pooled, grace=30))


def with_a_fork(address):
    def forking(job):
        child = multiprocessing.get_context("fork").Process(target=int)
        child.start()
        child.kill()
        signal.raise_signal(signal.SIGTERM)

    asyncio.run(work_once(address, forking, grace=30))


def with_a_stubborn_handler(address):
    async def stubborn(job):
        signal.raise_signal(signal.SIGTERM)
        while True:
            with suppress(BaseException):
                await asyncio.sleep(100)

    asyncio.run(work_once(address, stubborn, grace=0))


def in_a_lifespan(address):
    from starlette.applications import Starlette
    from starlette.testclient import TestClient

    from gaia_grpc.testing import NoLeaks

    @asynccontextmanager
    async def lifespan(app):
        async with Client.connect(address) as app.state.gaia:
            print((await app.state.gaia.tasks.enqueue("hosted")).task.task_type)
            yield

    app = Starlette(lifespan=lifespan)
    with NoLeaks(), TestClient(app):
        pass


globals()[sys.argv[1]](sys.argv[2])
