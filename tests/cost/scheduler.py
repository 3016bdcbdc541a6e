"""Runs the measured processes one at a time. Their clock advances only when none has work."""

import json
import os
import socket
import struct
import time
import uuid
from collections.abc import Callable, Sequence
from contextlib import ExitStack, suppress
from typing import Any, TextIO

from gaia_grpc.testing.process import ServerProcess

HANG_S = 900.0
MAX_VIRTUAL_MS = 30_000
"""These two limits of a wait only end a run that hangs."""


class MeasurementError(Exception):
    """A process has ended, or a load does not finish."""


def _is_asleep(pid: int) -> bool:
    """Whether no thread of a process runs, or waits for a core or the disk."""
    try:
        for thread in os.listdir(f"/proc/{pid}/task"):
            with open(f"/proc/{pid}/task/{thread}/stat", "rb", buffering=0) as file:
                if file.read(80).rpartition(b") ")[2][:1] not in (b"S", b"Z"):
                    return False
    except FileNotFoundError, ProcessLookupError:  # a thread has just ended
        return False
    return True


def _cpu_ns(pid: int) -> int:
    return time.clock_gettime_ns(~pid << 3 | 2)  # the clock id of clock_getcpuclockid(3)


class Scheduler(ExitStack):
    def __init__(self) -> None:
        super().__init__()
        self.address = f"\0gaia-cost-{uuid.uuid4()}"
        self._listener = self.enter_context(socket.socket(socket.AF_UNIX))
        self._listener.bind(self.address)
        self._listener.listen()
        self._listener.settimeout(0.2)
        self._connections: dict[int, TextIO] = {}
        self._processes: Sequence[ServerProcess] = ()
        self._now_ms = 0
        self._is_at_checkpoint = False

    def attach(self, processes: Sequence[ServerProcess]) -> None:
        """Waits until the loops of these processes run. They get their turns in this order."""
        self._processes, deadline_s = processes, time.monotonic() + HANG_S
        for process in processes:
            while process.pid not in self._connections:
                if not process.running or time.monotonic() > deadline_s:
                    raise MeasurementError(f"{process.node_id} did not start\n{process.log_tail()}")
                with suppress(TimeoutError):
                    self._accept()
            self._receive(process)
        self._wait_for_threads(deadline_s)

    def _accept(self) -> None:
        connection = self.enter_context(self._listener.accept()[0])
        connection.settimeout(HANG_S)
        [pid] = struct.unpack("i", connection.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 4))
        self.enter_context(suppress(BrokenPipeError))  # of the file, if its process has ended
        self._connections[pid] = self.enter_context(connection.makefile("rw"))

    def request(self, process: ServerProcess, *request: object) -> Any:
        with suppress(OSError):  # `_receive` reports it
            print(json.dumps(request), file=self._connections[process.pid], flush=True)
        return self._receive(process)

    def _receive(self, process: ServerProcess) -> Any:
        try:
            return json.loads(self._connections[process.pid].readline())
        except OSError, ValueError:
            raise MeasurementError(f"{process.node_id} failed\n{process.log_tail()}") from None

    def run_to_checkpoint(self, process: ServerProcess) -> None:
        self.request(process, "continue")
        self.run_until(lambda: self._is_at_checkpoint)

    def run_until(self, is_done: Callable[[], bool]) -> None:
        """Returns when the condition holds, and no process has work."""
        deadline_s, limit_ms = time.monotonic() + HANG_S, self._now_ms + MAX_VIRTUAL_MS
        while self._now_ms < limit_ms:
            statuses = [self._turn(process, deadline_s) for process in self._processes]
            has_run, timers_ms, is_at_checkpoint = zip(*statuses, strict=True)
            if not any(has_run):
                self._is_at_checkpoint = any(is_at_checkpoint)
                if is_done():
                    return
                self._now_ms = min(limit_ms if due is None else due for due in timers_ms)
        logs = "\n".join(process.log_tail() for process in self._processes)
        raise MeasurementError(f"no progress in {MAX_VIRTUAL_MS} ms of virtual time\n{logs}")

    def _turn(self, process: ServerProcess, deadline_s: float) -> tuple[bool, int | None, bool]:
        has_run, timer_ms, is_at_checkpoint = self.request(process, "turn", self._now_ms)
        if has_run:
            self._wait_for_threads(deadline_s)
        return has_run, timer_ms, is_at_checkpoint

    def _wait_for_threads(self, deadline_s: float) -> None:
        """Waits until the threads of gRPC and of the logs have finished their work."""
        pids = [process.pid for process in self._processes]
        while time.monotonic() < deadline_s:
            # A thread may wake one that was already checked, but only by using CPU time.
            before_ns = sum(map(_cpu_ns, pids))
            if all(map(_is_asleep, pids)) and sum(map(_cpu_ns, pids)) == before_ns:
                return
            time.sleep(0.001)
        raise MeasurementError(f"the processes are still busy after {HANG_S:g} s")
