"""Printing the stacks does not crash a process whose threads are busy."""

import signal
import subprocess
import sys

import pytest

from gaia_grpc.common.stacks import END_LINE, SIGNAL_NAME

# At this depth, Python allocates and frees the memory of frames all the time.
BUSY = """
import sys, threading, time
from gaia_grpc.common.stacks import print_stacks_on_signal

def descend(depth):
    return descend(depth - 1) if depth else 0

def compute():
    print("busy", file=sys.stderr, flush=True)
    while True:
        descend(900)

print_stacks_on_signal()
sys.setswitchinterval(0.0005)
threading.Thread(target=compute, daemon=True).start()
while True:
    time.sleep(0.001)
"""


@pytest.mark.slow
def test_a_busy_process_survives_each_signal_and_prints_all_threads():
    command = [sys.executable, "-c", BUSY]
    with subprocess.Popen(command, stderr=subprocess.PIPE, errors="replace") as process:
        try:
            assert process.stderr.readline() == "busy\n"
            for _ in range(20):
                process.send_signal(signal.Signals[SIGNAL_NAME])
                printed = ""
                while END_LINE not in printed:
                    line = process.stderr.readline()
                    assert line, f"exit code {process.wait()}"
                    printed += line
                assert printed.count("most recent call first") == 3
                assert "in descend" in printed or "in compute" in printed
        finally:
            process.kill()
