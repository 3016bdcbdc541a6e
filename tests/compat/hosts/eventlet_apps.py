"""A program under eventlet, which asserts its results."""

# ruff: noqa: E402

import eventlet

eventlet.monkey_patch()

import asyncio

from gaia_grpc.app import App
from gaia_grpc.client import connect_blocking
from gaia_grpc.errors import FailedPreconditionError

app = App()


@app.task("double")
def double(number: int) -> int:
    return 2 * number


def request(number):
    """Has a client of its own beside the `App`, as a task of `celery -P eventlet` may."""
    task_id = double.enqueue_blocking(number).task_id
    with connect_blocking() as client:
        assert asyncio._get_running_loop() is None, "Django would refuse its queries"
        return client.tasks.get(task_id).task.payload


def handlers():
    with connect_blocking() as client:
        worker = client.worker(name="grader")

        @worker.task
        def plain(job):
            eventlet.sleep(0.01)
            return client.tasks.get(job.task.task_id).task.payload

        @worker.task
        async def blocks_its_loop(job):
            try:
                client.tasks.stats()
            except FailedPreconditionError:
                return b"refused"

        with worker:
            assert client.tasks.run("plain", b"essay", max_retries=0) == b"essay"
            assert client.tasks.run("blocks_its_loop", max_retries=0) == b"refused"


assert list(eventlet.GreenPool().imap(request, range(3))) == [b"0", b"1", b"2"]
handlers()
connect_blocking().metrics.buffer(student_id="ana", app_name="chess").record("move")
