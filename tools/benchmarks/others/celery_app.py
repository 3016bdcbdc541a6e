"""The Celery application of worker and client."""

import os

from celery import Celery


def make_app(redis_url: str) -> Celery:
    """Returns an application that runs a task again if its worker dies, like the other systems."""
    made = Celery("bench", broker=redis_url, backend=redis_url)
    made.conf.update(task_acks_late=True, broker_connection_retry_on_startup=True)
    return made


app = make_app(os.environ.get("BENCH_REDIS_URL", ""))
"""The worker finds it by this name."""


@app.task(name="work")  # type: ignore[untyped-decorator, unused-ignore]  # Celery may be missing
def work(payload: str) -> str:
    """Does nothing, like the other systems' tasks."""
    return "done"
