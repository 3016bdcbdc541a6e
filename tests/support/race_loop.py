"""The event loop of `make race`, which each async test gets if GAIA_RACE_SEED is set.

The seed and the test's name choose the iteration of the stall, between 4 and 1,000, so a short test
may end before it.
"""

import asyncio
import os
import random
import sys
import time
from itertools import groupby

RACE_SEED = os.environ.get("GAIA_RACE_SEED", "")
STALL_S = 1.2
"""Longer than the default timeouts for connections and elections, and than a deadline of 1 s."""
MAX_STALL_ITERATION = 1_000
MIN_STALL_ITERATION = 4
"""Before it, hardly any test has started a timer."""


def is_task_step(handle):
    return isinstance(getattr(handle._callback, "__self__", None), asyncio.Task)


class RaceLoop(asyncio.SelectorEventLoop):
    """Runs ready tasks in a seeded random order, and stalls once, as on an overloaded machine.

    Only adjacent steps of tasks change places. None overtakes a plain callback, since asyncio
    relies on that order: `sock_connect` releases its socket in a callback before its task resumes.
    """

    def __init__(self, seed, stall=time.sleep, *, shuffles=True):
        super().__init__()
        self._random = random.Random(seed)
        self._stall = stall
        self._shuffles = shuffles
        # Log-uniform, because some tests take ten iterations and others thousands.
        span = MAX_STALL_ITERATION / MIN_STALL_ITERATION
        self._iterations_to_stall = int(MIN_STALL_ITERATION * span ** self._random.random())

    def _run_once(self):  # there is no public hook
        self._iterations_to_stall -= 1
        if self._iterations_to_stall == 0:
            self._stall(STALL_S)
        if self._shuffles:
            self._shuffle_tasks()
        super()._run_once()

    def _shuffle_tasks(self):
        ready = self._ready
        # By position: grpc's threads append (call_soon_threadsafe) while this one looks.
        for are_tasks, group in groupby(range(len(ready)), lambda at: is_task_step(ready[at])):
            if are_tasks:
                places = list(group)
                steps = [ready[place] for place in places]
                self._random.shuffle(steps)
                for place, step in zip(places, steps, strict=True):
                    ready[place] = step


def pytest_configure(config):
    config.addinivalue_line("markers", "ordered_tasks: `make race` keeps the order of its tasks")


if RACE_SEED:
    if sys.flags.dev_mode:
        sys.setswitchinterval(1e-6)

    def pytest_asyncio_loop_factories(config, item):
        """Seeds each test's loop with the test's name too, so that it can be repeated alone."""
        shuffles = not item.get_closest_marker("ordered_tasks")
        return {"race": lambda: RaceLoop(f"{RACE_SEED}:{item.nodeid}", shuffles=shuffles)}
