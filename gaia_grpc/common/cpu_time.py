"""The CPU time that a thread has asked for, from which servers compute their load."""

import time
from pathlib import Path

SCHEDULER_TIMES = Path("/proc/thread-self/schedstat")


def wanted_cpu_s() -> float:
    """Returns the time in which this thread has run, or on Linux also waited for a core."""
    try:
        waited_ns = int(SCHEDULER_TIMES.read_bytes().split()[1])
    except OSError:
        waited_ns = 0
    return time.thread_time() + waited_ns / 1e9
