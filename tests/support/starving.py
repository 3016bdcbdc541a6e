"""Takes CPU time away from a peer, and keeps its cluster busy meanwhile."""

import os
import signal
import threading
import time
from contextlib import contextmanager, suppress
from itertools import count

import grpc
from gaia.metrics.v1 import metrics_pb2, metrics_pb2_grpc

PERIOD_S = 0.1
STUDENTS, BATCHES_IN_A_CALL = 500, 25
TYPES = ("keypress", "click", "scroll", "wpm")


@contextmanager
def _in_thread(work):
    stopping = threading.Event()
    thread = threading.Thread(target=work, args=(stopping,))
    thread.start()
    try:
        yield
    finally:
        stopping.set()
        thread.join()


@contextmanager
def less_cpu(pid, share):
    """Lets a process run for a share of each period, as a container's limit does.

    Yields a list that gets the time of each stop.
    """
    stops = []

    def throttle(stopping):
        while not stopping.wait(PERIOD_S * share):
            os.kill(pid, signal.SIGSTOP)
            stops.append(time.monotonic())
            time.sleep(PERIOD_S * (1 - share))
            os.kill(pid, signal.SIGCONT)

    with _in_thread(throttle):
        yield stops


def busy_lesson(address):
    """Sends 20 metrics a second for each student, or as many as the cluster takes."""
    request, epoch = metrics_pb2.PublishMetricsRequest(), time.time_ns() // 1_000_000
    for _ in range(BATCHES_IN_A_CALL):
        metrics = [{"metric_type": name, "value": 1} for name in TYPES * 5]
        request.batches.add(source_epoch=epoch, app_name="math", metrics=metrics)

    def send(stopping):
        numbers = count()
        with grpc.insecure_channel(address) as channel:
            publish = metrics_pb2_grpc.MetricsServiceStub(channel).PublishMetrics
            while not stopping.wait(BATCHES_IN_A_CALL / STUDENTS / 2):
                for batch, number in zip(request.batches, numbers, strict=False):
                    batch.source_id = batch.student_id = f"busy{number % STUDENTS}"
                    batch.sequence = 1 + number // STUDENTS
                with suppress(grpc.RpcError):
                    publish(request, timeout=2)

    return _in_thread(send)
