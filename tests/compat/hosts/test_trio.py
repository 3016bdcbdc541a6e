"""A program on trio can use the blocking client and an `App`."""

from tests.compat.hosts.programs import run_python

PROGRAM = """
import anyio
from gaia_grpc.app import App
from gaia_grpc.client import connect_blocking

@App().task("double")
def double(number: int) -> int:
    return 2 * number

async def grade(job):
    await anyio.sleep(0)  # as httpx does; the handler runs on asyncio
    return b"graded"

async def main():
    with connect_blocking() as client:
        worker = client.worker(name="grader")
        worker.task(grade)
        with worker:
            print(client.tasks.run("grade", max_retries=0))
        handle = await anyio.to_thread.run_sync(double.enqueue_blocking, 4)
        print(client.tasks.get(handle.task_id).task.payload)

anyio.run(main, backend="trio")
"""


def test_a_client_its_worker_and_an_app_work(cluster1):
    done = run_python(cluster1, "-c", PROGRAM)
    assert (done.stdout, done.stderr) == ("b'graded'\nb'4'\n", "")
