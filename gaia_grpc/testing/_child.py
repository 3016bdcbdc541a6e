"""A child process that never outlives this process."""

import os
import signal
import subprocess
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import IO, Self

from gaia_grpc.testing.guard import GUARD

type Stream = int | IO[bytes]


class Child:
    """It has a session of its own, so Ctrl-C reaches only its owner, which ends it in order."""

    def __init__(
        self,
        command: Sequence[str],
        environment: Mapping[str, str] | None = None,
        *,
        stdin: Stream = subprocess.DEVNULL,
        stdout: Stream = subprocess.DEVNULL,
        stderr: Stream | None = subprocess.STDOUT,
        is_group: bool = False,
    ) -> None:
        """Starts it; raises `OSError`. With `is_group`, signals also reach its own children."""
        self.process = subprocess.Popen(
            list(command),
            bufsize=0,
            stdin=stdin,
            stdout=stdout,
            stderr=stderr,
            env=None if environment is None else dict(environment),
            start_new_session=True,
        )
        self.pid = self.process.pid
        self._is_group = is_group
        self._watched = -self.pid if is_group else self.pid
        GUARD.watch(self._watched)

    @classmethod
    def logging_to(cls, log: Path, command: Sequence[str], environment: Mapping[str, str]) -> Self:
        """Starts one that appends its output to a file."""
        with log.open("ab") as file:
            return cls(command, environment, stdout=file)

    @property
    def exit_code(self) -> int | None:
        """Negative after a signal; None while it runs."""
        code = self.process.poll()
        if code is not None and not self._is_group:  # a group may outlive its leader
            self._forget()
        return code

    def _forget(self) -> None:
        """Takes the ended process off the guard's list: its id may soon be another process's."""
        if self._watched:
            GUARD.forget(self._watched)
            self._watched = 0

    def send(self, number: signal.Signals) -> None:
        """Sends a signal; does nothing if the process has ended."""
        if not self._is_group:
            self.process.send_signal(number)
        elif self._watched:
            with suppress(ProcessLookupError, PermissionError):  # macOS says the latter of zombies
                os.killpg(self.pid, number)

    def wait(self, timeout: float | None) -> int:
        """Waits until the process ends; returns the exit code or raises `TimeoutError`."""
        try:
            code = self.process.wait(timeout)
        except subprocess.TimeoutExpired as error:
            raise TimeoutError(f"process {self.pid} did not end within {timeout} s") from error
        self._forget()
        return code

    def stop(self, timeout: float, number: signal.Signals = signal.SIGTERM) -> int:
        """Sends the signal, and SIGKILL if it has not ended in time; returns the exit code."""
        self.send(number)
        try:
            return self.wait(timeout)
        except TimeoutError:
            self.send(signal.SIGKILL)
            return self.wait(None)
