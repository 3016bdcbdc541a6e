"""Connects the standard library to the simulated machines. No part of the product is replaced here.

This is permanent, so the simulation needs a process of its own.
"""

import asyncio
import errno
import fcntl
import os
import queue
import random
import secrets
import select
import shutil
import socket
import sqlite3
import sys
import threading
import time
from functools import partial
from pathlib import Path
from types import SimpleNamespace

from tests.sim.system import kernel
from tests.sim.system.disk import Database
from tests.sim.system.kernel import KERNEL
from tests.sim.system.loop import Future, hash_by_first_use
from tests.sim.system.network import Machine

EPOCH_S = 1_800_000_000
MEMORY_BYTES = 8 << 30


def replace_before_imports():
    """Replaces what modules bind when they are imported: default arguments and base classes."""
    assert "gaia_grpc" not in sys.modules
    time.monotonic = time.perf_counter = lambda: KERNEL.now + Machine.uptime_s
    time.monotonic_ns = lambda: int((KERNEL.now + Machine.uptime_s) * 1e9)
    time.perf_counter_ns = _perf_counter_ns
    time.clock_gettime_ns = lambda _: time.monotonic_ns()
    time.time = lambda: EPOCH_S + _wall_s()
    time.time_ns = lambda: EPOCH_S * 10**9 + int(_wall_s() * 1e9)
    time.thread_time = lambda: KERNEL.process.cpu_s
    asyncio.Future = Future
    asyncio.Timeout.__hash__ = hash_by_first_use


def _wall_s():
    return KERNEL.now + (KERNEL.process.machine.clock_error_s if KERNEL.process else 0)


def _perf_counter_ns():
    if (process := KERNEL.process) is None:
        return time.monotonic_ns()
    process.counted_ns += process.machine.clock_read_ns
    return time.monotonic_ns() + process.counted_ns


def _pread(*arguments, usual=os.pread):
    if (read_s := KERNEL.process.machine.disk.read_s) and kernel.getcurrent().loop is None:
        KERNEL.sleep(read_s)
    return usual(*arguments)


def _pwrite(descriptor, data, offset, usual=os.pwrite):
    if KERNEL.process.machine.disk.is_full and offset + len(data) > os.fstat(descriptor).st_size:
        raise OSError(errno.ENOSPC, "No space left on device")
    return usual(descriptor, data, offset)


def replace_for_run(seed):
    random.seed(f"{seed} random")
    entropy = random.Random(f"{seed} entropy")
    os.urandom = entropy.randbytes
    for name in ("random", "getrandbits", "randbytes"):
        setattr(random.SystemRandom, name, staticmethod(getattr(entropy, name)))
    secrets.randbits = random.Random(f"{seed} secrets").getrandbits  # bound when it was imported

    threading.Thread, threading.Lock, threading.RLock = kernel.Thread, kernel.Lock, kernel.RLock
    queue.SimpleQueue, threading.Event = kernel.SimpleQueue, kernel.Event

    socket.socket, select.poll = _Listener, _Poll

    os.fsync = os.fdatasync = lambda descriptor: KERNEL.process.machine.disk.sync_file(descriptor)
    fcntl.fcntl = lambda descriptor, _: os.fsync(descriptor)  # F_FULLFSYNC, on macOS
    os.pread, os.pwrite = _pread, _pwrite
    sqlite3.connect = partial(sqlite3.connect, factory=Database)

    # A peer reports these figures, and derives settings from them.
    pages = MEMORY_BYTES // os.sysconf("SC_PAGE_SIZE")
    os.sysconf = {"SC_PHYS_PAGES": pages}.__getitem__
    os.getpid = lambda: 4242
    shutil.disk_usage = lambda _: SimpleNamespace(free=1 << 40, total=2 << 40)
    Path.open = _open_without_proc


def _open_without_proc(path, *arguments, usual=Path.open, **options):
    if path.is_relative_to("/proc"):
        raise FileNotFoundError(path)
    return usual(path, *arguments, **options)


class _Listener:
    """A socket that can only be bound, so nothing reaches a real network."""

    def _ignore(self, *_):
        pass

    __init__ = __exit__ = setsockopt = listen = close = _ignore

    def __enter__(self):
        return self

    def bind(self, address):
        self._address = address

    def getsockname(self):
        return self._address


class _Poll:
    """Tells whether the other end of one connection has closed."""

    def register(self, descriptor, _):
        self._socket = KERNEL.process.machine.network.sockets[descriptor]

    def poll(self, _):
        return [(self._socket.fileno(), select.POLLHUP)] if self._socket.has_hung_up else []
