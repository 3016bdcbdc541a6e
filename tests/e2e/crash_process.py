"""A worker that exits with 66 when it starts a task: `crash_process.py CLUSTER NAME`."""

import asyncio
import os
import sys

from gaia_grpc.client import Client, Job, Worker


async def main(cluster: str, name: str) -> None:
    async with Client.connect(cluster) as client:
        worker = Worker(client, name=name)

        @worker.task("poison")
        async def poison(job: Job) -> bytes:
            os._exit(66)

        await worker.run()


asyncio.run(main(*sys.argv[1:]))
