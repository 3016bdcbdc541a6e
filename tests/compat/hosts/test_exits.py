"""While a program ends, its calls work or fail at once, and its last metrics are sent."""

import pytest

from gaia_grpc.client import connect_blocking
from tests.compat.hosts.programs import run_python

EXIT_HANDLERS = """
import atexit
atexit.register(lambda: (client.close(), app.close()))
atexit.register(lambda: print("before the import", bool(echo.enqueue_blocking(3).task_id)))
from gaia_grpc.app import App
from gaia_grpc.client import connect_blocking

app = App()

@app.task("echo")
def echo(number: int) -> int:
    return number

atexit.register(lambda: print(client.tasks.get(echo.enqueue_blocking(2).task_id).task.payload))
client = connect_blocking()
echo.enqueue_blocking(1)
"""
EARLY_EXIT_HANDLER = """
import atexit, multiprocessing.pool

@atexit.register
def last_words():
    print(client.tasks.enqueue("farewell").task.task_type)
    buffer.record("move")

from gaia_grpc.client import connect_blocking
client = connect_blocking()
buffer = client.metrics.buffer(student_id="early", app_name="chess", flush_interval=600)
buffer.record("move")
"""
LATE_CALLS = """
import os
from gaia_grpc.app import App
from gaia_grpc.errors import UnavailableError

@App().task("note")
def note(text: str) -> None:
    print(text)

def send(enqueue=note.enqueue_blocking, write=os.write, expected=UnavailableError):
    try:
        enqueue("last lines")
    except expected as error:
        write(1, error.message.encode() + b"\\n")

class Report:
    def __del__(self, send=send):
        send()

def lines(send=send):
    try:
        yield
    finally:
        send()

report, unfinished = Report(), lines()
next(unfinished)
note.enqueue_blocking("first lines")
"""
BILLIARD = """
import billiard
from gaia_grpc.client import connect_blocking

def child():
    metrics = connect_blocking().metrics
    buffer = metrics.buffer(student_id="billiard", app_name="chess", flush_interval=600)
    for _ in range(7):
        buffer.record("move")

process = billiard.Process(target=child)
process.start()
process.join()
"""


def count_metrics(cluster, student_id):
    with connect_blocking(cluster.addresses) as client:
        return client.metrics.aggregate(student_id, "chess").aggregate.metrics[0].count


@pytest.mark.both_transports
def test_exit_handlers_can_call_and_close(cluster1):
    address = cluster1.addresses[0].replace("127.0.0.1", "localhost")  # a lookup needs a thread
    done = run_python(cluster1, "-c", EXIT_HANDLERS, GAIA_CLUSTER=address)
    assert (done.stdout, done.stderr) == ("b'2'\nbefore the import True\n", "")


def test_an_exit_handler_from_before_the_import_can_call_and_record(cluster1):
    done = run_python(cluster1, "-c", EARLY_EXIT_HANDLER)
    assert (done.stdout, done.stderr) == ("farewell\n", "")
    assert count_metrics(cluster1, "early") == 2


def test_a_call_from_a_finalizer_at_the_end_fails_at_once(cluster1):
    done = run_python(cluster1, "-c", LATE_CALLS)
    assert (done.stdout.count("the program is ending"), done.stderr) == (2, "")


def test_a_child_of_billiard_sends_its_last_metrics(cluster1):
    assert run_python(cluster1, "-c", BILLIARD).stderr == ""
    assert count_metrics(cluster1, "billiard") == 7
