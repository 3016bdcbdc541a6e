"""A worker process for test_workers.py: `python worker_process.py CLUSTER NAME`.

It works until SIGTERM, then prints its counters as JSON.
"""

import asyncio
import dataclasses
import json
import sys

from gaia_grpc.client import Client, Job, Worker


async def main(cluster: str, name: str) -> None:
    async with Client.connect(cluster) as client:
        worker = Worker(client, name=name, concurrency=4)

        @worker.task("grade")
        async def grade(job: Job) -> bytes:
            # Some tasks end before the worker opens a watch, some after.
            await asyncio.sleep(int(job.payload) % 13 / 6)
            job.raise_if_lost()
            return f"{job.claim_token}".encode()

        @worker.task("endless")
        async def endless(job: Job) -> bytes:
            await asyncio.Event().wait()
            return b""

        await worker.run(signals=True)
    sys.stdout.write(json.dumps(dataclasses.asdict(worker.counters)))


asyncio.run(main(*sys.argv[1:]))
