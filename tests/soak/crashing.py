"""A worker that some documents kill: `python crashing.py CLUSTER`. Each start has a new name."""

import asyncio
import os
import signal
import sys
import uuid

from gaia_grpc.client import Client, Worker

DEADLY = b"deadly"


async def main(cluster):
    async with Client.connect(cluster) as client:
        worker = Worker(client, name=f"converter-{uuid.uuid4()}", concurrency=8)

        @worker.task
        async def convert(job):
            if job.payload == DEADLY:
                await asyncio.sleep(0.5)
                os.kill(os.getpid(), signal.SIGKILL)
            await asyncio.sleep(1)
            return job.payload.upper()

        await worker.run(signals=True)


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1]))
