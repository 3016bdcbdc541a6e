"""An app on another system, for tests: `other_system.py windows|macos ADDRESS DIRECTORY`.

It removes what Python lacks there, and lets files behave as they do there. Then it imports the SDK,
records metrics with a spool, and runs a worker until a signal stops it.
"""

import asyncio
import fcntl
import multiprocessing.util  # noqa: F401
import os
import resource  # noqa: F401  (gRPC and the standard library may load it, the SDK may not)
import signal
import stat
import subprocess  # noqa: F401
import sys
import time
import types
import uuid  # noqa: F401
from pathlib import Path

import grpc.aio  # noqa: F401

TEXT_FILES: set[int] = set()
open_file, write_file, unlink_file, replace_file = os.open, os.write, os.unlink, os.replace


def open_as_windows(path: str, flags: int, *arguments: int, **options: int) -> int:
    if os.path.isdir(path):
        raise PermissionError(13, "Permission denied", path)
    file = open_file(path, flags & ~os.O_BINARY, *arguments, **options)
    TEXT_FILES.discard(file)
    if not flags & os.O_BINARY:
        TEXT_FILES.add(file)
    return file


def write_as_windows(file: int, data: bytes) -> int:
    if file in TEXT_FILES:
        write_file(file, data.replace(b"\n", b"\r\n"))
        return len(data)
    return write_file(file, data)


def require_closed(*paths: str | Path) -> None:
    """Windows neither removes nor replaces a file that a program has open."""
    for descriptor in os.listdir("/proc/self/fd"):
        try:
            target = os.readlink(f"/proc/self/fd/{descriptor}")
        except OSError:
            continue
        if target in {str(path) for path in paths}:
            raise PermissionError(13, "The file is in use", target)


def unlink_as_windows(path: str | Path, **options: int) -> None:
    require_closed(path)
    unlink_file(path, **options)


def replace_as_windows(source: str | Path, target: str | Path, **options: int) -> None:
    require_closed(source, target)
    replace_file(source, target, **options)


def lock_as_windows(file: int, mode: int, size: int) -> None:
    assert (mode, size) == (2, 1)
    assert stat.S_ISREG(os.fstat(file).st_mode)
    lock(file, fcntl_flags)


lock, fcntl_flags = fcntl.flock, fcntl.LOCK_EX | fcntl.LOCK_NB


def become_windows() -> None:
    asyncio.new_event_loop().close()  # asyncio then keeps this system's kind of loop
    sys.platform = "win32"
    for module in ("fcntl", "resource", "termios", "pwd", "grp"):
        sys.modules[module] = None
    for name in ("fork", "register_at_fork", "fdatasync", "getuid", "killpg", "O_CLOEXEC"):
        delattr(os, name)
    for name in [name for name in dir(time) if name.startswith(("CLOCK_", "clock_"))]:
        delattr(time, name)
    for name in ("SIGKILL", "SIGHUP", "SIGUSR1", "SIGCHLD", "pthread_kill", "pthread_sigmask"):
        delattr(signal, name)
    signal.SIGBREAK = signal.SIGUSR2
    os.O_BINARY = 1 << 30
    os.open, os.write = open_as_windows, write_as_windows
    os.unlink, os.replace = unlink_as_windows, replace_as_windows
    sys.modules["msvcrt"] = types.SimpleNamespace(LK_NBLCK=2, locking=lock_as_windows)
    for method in ("add_signal_handler", "remove_signal_handler", "add_reader", "remove_reader"):
        setattr(asyncio.SelectorEventLoop, method, getattr(asyncio.AbstractEventLoop, method))


def become_macos() -> None:
    sys.platform = "darwin"
    for name in ("CLOCK_BOOTTIME", "CLOCK_MONOTONIC_COARSE"):
        if hasattr(time, name):
            delattr(time, name)
    del os.fdatasync
    fcntl.F_FULLFSYNC = fcntl.F_GETFD


def main(system: str, address: str, directory: str) -> None:
    {"windows": become_windows, "macos": become_macos}[system]()
    from gaia_grpc.client import connect_blocking

    with connect_blocking(address) as client:
        spool = client.metrics.open_spool(directory, source_id="tablet-7", sync=True)
        app = client.metrics.buffer(student_id="ana", app_name="math", spool=spool)
        for number in range(250):
            app.record("keypress", number)
        worker = client.worker(name="w")

        @worker.task("grade")
        def grade(job: object) -> bytes:
            os.kill(os.getpid(), signal.SIGTERM)
            return b"A"

        worker.run(signals=True)
        app.close(timeout=0)
        assert app.counters.spooled == 250, app.counters


main(*sys.argv[1:])
