"""A worker that runs a flow until it has started one more map. It runs with any release's SDK.

Argument: the cluster's address. The test completes the children.
"""

import asyncio
import sys

from gaia_grpc.app import App
from gaia_grpc.client import Client, Worker

MAPS = 3


async def work(address):
    app, has_run = App(), asyncio.Event()

    @App().task("join")
    async def join(words: list[str]) -> str:
        raise AssertionError("the test runs it")

    @app.flow("shared")
    async def shared(_: None) -> list[str]:
        try:
            return [str(await join.map(f"map-{at}", [["b", "a", str(at)]])) for at in range(MAPS)]
        finally:
            has_run.set()

    async with Client.connect(address) as client:
        await app.register(worker := Worker(client, name="flows"))
        async with worker:
            await has_run.wait()


if __name__ == "__main__":
    asyncio.run(work(sys.argv[1]))
