"""A Celery application whose tasks record metrics, and never close their client.

Its broker is in memory, so the worker sends the tasks itself, and stops after the last one.
"""

import os
import signal
from functools import cache

from celery import Celery, signals

from gaia_grpc.app import App
from gaia_grpc.client import connect_blocking

TASKS = 3
PLAYS = int(os.environ.get("PLAYS", TASKS))
"""So many of the tasks record metrics."""

celery = Celery(broker="memory://")
celery.conf.broker_transport_options = {"polling_interval": 0.05}
celery.conf.worker_redirect_stdouts = False
celery.conf.worker_enable_remote_control = False
worker_pid = os.getpid()


@App().task("farewell")
def farewell(pid: int) -> int:
    return pid


@cache
def buffer():
    metrics = connect_blocking().metrics
    return metrics.buffer(student_id=os.environ["STUDENT"], app_name="chess", flush_interval=600)


@celery.task
def play(number):
    if number <= PLAYS:
        for _ in range(7):
            buffer().record("move")
    if number == TASKS:
        os.kill(worker_pid, signal.SIGTERM)


@signals.worker_ready.connect
def send_tasks(**_):
    for number in range(1, TASKS + 1):
        play.delay(number)


@signals.worker_process_shutdown.connect
def say_farewell(pid, **_):
    farewell.enqueue_blocking(pid)
    print("a child has ended", flush=True)
