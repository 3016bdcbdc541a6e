"""`gaia worker` as a process, and a wait for the end of its work."""

import asyncio
import sys
from contextlib import asynccontextmanager, suppress

from gaia.task.v1 import task_pb2

from gaia_grpc.cli.workers.running import READY
from gaia_grpc.testing.process import peer_environment
from tests.support.patience import PATIENCE_S

ENDED = (task_pb2.TASK_STATE_COMPLETED, task_pb2.TASK_STATE_FAILED, task_pb2.TASK_STATE_CANCELLED)
MAX_UNREAD_BYTES = 1 << 26
"""With asyncio's default, a hundred tracebacks that a test has not read yet block the worker."""


class WorkerProcess:
    def __init__(self, process):
        self.process, self.text = process, ""

    async def read_until(self, text):
        async with asyncio.timeout(2 * PATIENCE_S):
            while text not in self.text:
                line = await self.process.stdout.readline()
                assert line, f"ended without {text!r}: {self.text}"
                self.text += line.decode()

    async def finish(self):
        """Reads the rest of the output, and returns the exit code."""
        async with asyncio.timeout(PATIENCE_S):
            self.text += (await self.process.communicate())[0].decode()
        return self.process.returncode

    async def stop(self):
        self.process.terminate()
        assert await self.finish() == 0, self.text


@asynccontextmanager
async def worker_process(cluster, *arguments, cwd=None, until=READY, **variables):
    """Yields a worker that has printed `until`; kills it if it is left running."""
    process = await asyncio.create_subprocess_exec(
        *(sys.executable, "-P", "-m", "gaia_grpc", "worker", *arguments),
        *("--cluster", ",".join(cluster.addresses)),
        stdout=asyncio.subprocess.PIPE,
        stderr=asyncio.subprocess.STDOUT,
        limit=MAX_UNREAD_BYTES,
        cwd=cwd,
        env=peer_environment(variables),
    )
    worker = WorkerProcess(process)
    try:
        await worker.read_until(until)
        yield worker
    finally:
        with suppress(ProcessLookupError):
            process.kill()
        await worker.finish()


async def graded(client):
    """Waits until all tasks have ended, and returns them."""
    async with asyncio.timeout(5 * PATIENCE_S):
        while True:
            tasks = [task async for task in client.tasks.list(page_size=1_000)]
            if all(task.state in ENDED for task in tasks):
                return tasks
            await asyncio.sleep(0.05)
