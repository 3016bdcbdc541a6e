"""Gives the standard library a virtual clock and seeded entropy, so that a seed repeats exactly.

This is permanent, so the tester needs a process of its own.
"""

import asyncio
import random
import secrets
import selectors
import sys
import time
import uuid

ENTROPY = random.Random(0)
START_S = 1_000.0


class _Selector(selectors.DefaultSelector):
    def select(self, timeout=None):
        if timeout is None:
            raise RuntimeError("everybody waits, and nothing will happen")
        if timeout:  # rounding must not leave the clock short of the timer
            Loop.now_s += timeout + 1e-7
        return []


class Loop(asyncio.SelectorEventLoop):
    """Its clock jumps to the next timer. Only one may run at a time."""

    now_s = START_S

    def __init__(self):
        Loop.now_s = START_S
        super().__init__(_Selector())

    def time(self):
        return Loop.now_s

    def is_busy(self):
        return bool(self._ready)


def is_busy():
    """Returns whether another task can go on without any time passing."""
    return asyncio.get_running_loop().is_busy()


async def settle():
    """Lets the other tasks run until all of them wait."""
    for _ in range(40):
        if not is_busy():
            return
        await asyncio.sleep(0)


def replace_before_imports():
    """The services bind `time.monotonic` as a default argument."""
    assert "gaia_grpc" not in sys.modules
    time.monotonic = time.perf_counter = lambda: Loop.now_s
    time.perf_counter_ns = lambda: int(Loop.now_s * 1e9)
    secrets.randbits, secrets.choice = ENTROPY.getrandbits, ENTROPY.choice
    secrets.token_bytes = ENTROPY.randbytes
    uuid.uuid4 = lambda: uuid.UUID(int=ENTROPY.getrandbits(128))
