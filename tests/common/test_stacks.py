"""Printing the stacks does not crash a process whose threads are busy."""

import subprocess
import sys

import pytest

from gaia_grpc.common.stacks import END_LINE
from tests.support.patience import PATIENCE_S

SIGNALS = 300
BUSY = """
import os, signal, sys, threading, time
from gaia_grpc.common import stacks

printed, print_tasks = [], stacks._print_tasks
stacks._print_tasks = lambda *arguments: printed.append(print_tasks(*arguments))
stacks.print_stacks_on_signal()
sys.setswitchinterval(0.001)

def descend(depth):
    yield from descend(depth - 1) if depth else ()

def compute():
    while True:
        list(descend(50))

threading.Thread(target=compute, daemon=True).start()
for count in range(int(sys.argv[1])):
    os.kill(os.getpid(), signal.Signals[stacks.SIGNAL_NAME])
    while len(printed) == count:
        time.sleep(0.001)
"""


@pytest.mark.slow
def test_a_busy_process_survives_each_signal_and_prints_all_threads():
    command = [sys.executable, "-c", BUSY, str(SIGNALS)]
    done = subprocess.run(command, capture_output=True, errors="replace", timeout=4 * PATIENCE_S)
    assert done.returncode == 0, done.stderr[-2_000:]
    assert done.stderr.count(END_LINE) == done.stderr.count("in compute") == SIGNALS
