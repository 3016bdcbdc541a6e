"""One peer as a child process: `python -m gaia_grpc serve ...`, not a fork of this process."""

import itertools
import os
import random
import signal
import socket
import sys
from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from pathlib import Path

import gaia.common.v1.common_pb2

import gaia_grpc
from gaia_grpc.errors import ConfigError
from gaia_grpc.http2.choice import VARIABLE as TRANSPORT
from gaia_grpc.testing._child import Child

PORT_RANGE = (20_000, 32_000)
"""The kernel takes higher ports for outgoing connections. So a peer's port stays free until it
restarts."""
PORT_SHARES = 8
LOG_TAIL_BYTES = 8_192
PATIENCE_S = 120.0
"""Longest wait for something that must happen. A busy machine may need much of it."""
PROGRAM = ("-m", "gaia_grpc")
"""Arguments of Python that run `gaia`."""


@cache
def _ports_in_turn(_process_id: int) -> Iterator[int]:
    """A port that was chosen but is not open yet, or whose peer is restarting, looks free.

    So a process repeats a port only after all others, and each worker of pytest-xdist has its own.
    """
    worker = os.environ.get("PYTEST_XDIST_WORKER", "").removeprefix("gw")
    ports = list(range(*PORT_RANGE))
    if worker.isdecimal():
        ports = ports[int(worker) % PORT_SHARES :: PORT_SHARES]
    random.Random().shuffle(ports)  # a test may have seeded the shared one
    return itertools.cycle(ports)


def free_ports(count: int) -> list[int]:
    """Returns ports on which nobody listens now. Another process may take them at any time."""
    found: list[int] = []
    while len(found) < count:
        port = next(_ports_in_turn(os.getpid()))
        with socket.socket() as probe:
            try:
                probe.bind(("127.0.0.1", port))
            except OSError:
                continue
        if port not in found:
            found.append(port)
    return found


def peer_environment(extra: Mapping[str, str] | None = None) -> dict[str, str]:
    """Returns this process's environment with the same packages.

    Of the GAIA_* variables only GAIA_TRANSPORT stays.
    """
    environment = {
        key: value
        for key, value in os.environ.items()
        if key == TRANSPORT or not key.startswith("GAIA_")
    }
    stubs = Path(gaia.common.v1.common_pb2.__file__).resolve().parents[3]
    package = Path(gaia_grpc.__file__).resolve().parents[1]
    paths = [str(package), str(stubs), environment.get("PYTHONPATH", "")]
    environment["PYTHONPATH"] = os.pathsep.join(path for path in paths if path)
    environment["GRPC_VERBOSITY"] = "NONE"
    environment.update(extra or {})
    return environment


class ServerProcess:
    """The files of one server, and its process if it runs."""

    def __init__(self, node_id: str, root: Path, ports: tuple[int, int]) -> None:
        self.node_id = node_id
        self.address = f"127.0.0.1:{ports[0]}"
        """The address for clients."""
        self.peer_address = f"127.0.0.1:{ports[1]}"
        self.data_dir = root / node_id
        self.log_path = root / f"{node_id}.log"
        self.paused = False
        self.prefix: tuple[str, ...] = ()
        """Start of the command line, for a server in a namespace."""
        self._child: Child | None = None

    @property
    def running(self) -> bool:
        """Whether the process runs. It may be paused."""
        return self._child is not None and self.exit_code is None

    @property
    def answering(self) -> bool:
        """Whether the process runs and is not paused."""
        return self.running and not self.paused

    @property
    def pid(self) -> int:
        """Process id; raises `ConfigError` if there was no process yet."""
        if self._child is None:
            raise ConfigError(f"{self.node_id} does not run")
        return self._child.pid

    @property
    def exit_code(self) -> int | None:
        """Exit code of the latest process, negative after a signal; None while it runs."""
        return None if self._child is None else self._child.exit_code

    def run(self, command: Sequence[str], environment: Mapping[str, str]) -> None:
        """Starts the process, which appends its output to the log file."""
        if self.running:
            raise ConfigError(f"{self.node_id} runs already")
        self._child = Child.logging_to(self.log_path, [*self.prefix, *command], environment)
        self.paused = False

    def send(self, number: signal.Signals) -> None:
        """Sends a signal; does nothing if the process has ended."""
        if self._child is not None and self.running:
            self._child.send(number)
            if number in (signal.SIGSTOP, signal.SIGCONT):
                self.paused = number == signal.SIGSTOP

    def wait(self, timeout: float) -> int:
        """Waits until the process ends; returns the exit code or raises `TimeoutError`."""
        if self._child is None:
            raise ConfigError(f"{self.node_id} was never started")
        try:
            code = self._child.wait(timeout)
        except TimeoutError as error:
            raise TimeoutError(f"{self.node_id} did not end within {timeout:g} s") from error
        self.paused = False
        return code

    def kill(self) -> None:
        """Sends SIGKILL and waits until the process has ended."""
        if self.running:
            self.send(signal.SIGKILL)
            self.wait(PATIENCE_S)

    def stop(self, timeout: float) -> None:
        """Sends SIGTERM, and SIGKILL if the process has not ended in time."""
        if self._child is not None:
            self.send(signal.SIGCONT)
            self._child.stop(timeout)

    def log(self) -> str:
        """Returns the whole log of the peer, over all its processes."""
        try:
            return self.log_path.read_text(encoding="utf-8", errors="replace")
        except FileNotFoundError:
            return ""

    def log_tail(self) -> str:
        """Returns the end of the log, for the report of a failed test."""
        return self.log()[-LOG_TAIL_BYTES:]


class PeerProcess(ServerProcess):
    """Addresses and files of one peer, and its process if it runs."""

    def spawn(
        self,
        arguments: Sequence[str],
        environment: Mapping[str, str],
        program: Sequence[str] = PROGRAM,
    ) -> None:
        """Starts `gaia serve`, which appends its output to the log file."""
        command = [sys.executable, *program, "serve", "--node-id", self.node_id]
        command += ["--listen", self.address, "--data-dir", str(self.data_dir)]
        if "--engine" not in arguments:
            command += ["--peer-listen", self.peer_address]
        self.run([*command, *arguments], environment)
