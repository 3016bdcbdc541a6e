"""A program under test as a child process, and the rules that it can break.

The optional faults add these rules:

- `patience`: on a slow line, the worker ends the large tasks within 240 s.
- `errors`: in `error-texts`, each task fails with an error that contains its payload's first word.
- `refusal`: in `refuse-result`, the worker calls `FailTask`.
- `backlog`: in `freeze-busy`, the program works again within 12 s.
- `token`: in `renew-token`, the program connects with TLS, and neither exits nor pauses for more
  than 10 s.
- `discovery`: in `single-address`, the program continues at another peer within 10 s.
"""

import os
import shlex
import shutil
import signal
import subprocess
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path

from gaia_grpc.errors import ConfigError
from gaia_grpc.testing._child import Child
from gaia_grpc.testing.process import PATIENCE_S

WORKER, SUBSCRIBER, SENDER = "worker", "subscriber", "sender"
RULES = {
    "contract": "Keep running, and do the work that docs/apps/conformance.md describes.",
    "failover": "Know all peers, and leave a silent one: by deadlines, keepalive and progress.",
    "rate": "Stop calling a peer that is lost.",
    "session": "Send heartbeats with register_again, and go on after a refusal.",
    "renewal": "Send the claim_tokens of running tasks with each heartbeat.",
    "result": "End each task by CompleteTask or FailTask, and repeat that until it is answered.",
    "stop": "After SIGTERM, finish or release the running tasks, and call DeregisterSession.",
    "patience": "After DEADLINE_EXCEEDED, repeat the call with a longer deadline.",
    "errors": "Call FailTask whatever the error's text is, in valid UTF-8. Include the payload.",
    "refusal": "If CompleteTask is refused, except with STALE_CLAIM, call FailTask.",
    "backlog": "Leave a silent peer within a fixed time, however many bytes wait for it.",
    "discovery": "At the start, learn the other peers from GetStatus, and fail over to them.",
    "token": "Use the file in GAIA_CREDENTIALS. After UNAUTHENTICATED, read it again and retry.",
    "cursor": "Resume with the last through_sequence as after_sequence.",
    "sequence": "Repeat a batch with the same source, epoch and sequence until it is answered.",
}
"""The remedy for each."""
MAX_LINE_LENGTH = 500
"""The length of a quoted error. A program may print a payload of a megabyte."""


class Program:
    """Its signals go to a process group, since a command may be a wrapper such as `go run`."""

    def __init__(self, role: str, command: str, name: str, folder: Path) -> None:
        try:
            self._words = shlex.split(command) or ["''"]
        except ValueError as error:
            raise ConfigError(f"can't read the command of a {role}: {error}") from None
        if shutil.which(self._words[0]) is None:
            raise ConfigError(f"there is no program {self._words[0]}, or it is not executable")
        self.role = role
        self.command = command
        self.name = name
        """The type of a worker's tasks, or the student of a sender."""
        self.done = 0
        """Pieces of work."""
        self.pauses_s: dict[str, float] = {}
        self.rates: dict[str, float] = {}
        self.broken: dict[str, str] = {}
        """The first evidence for each broken rule."""
        self.untested: dict[str, str] = {}
        """The reason for each chosen fault that has not reached it."""
        self.credentials = folder / f"{name}.json"
        """Its file for a secure cluster."""
        self._output, self._errors = folder / f"{name}.out", folder / f"{name}.err"

    def start(self, variables: Mapping[str, str]) -> None:
        """Starts it, for the first time or after `kill`."""
        self.done = 0
        # These would lead it to another cluster, or to a school that this one lacks.
        foreign = ("GAIA_CREDENTIALS", "GAIA_SCHOOL")
        environment = {key: value for key, value in os.environ.items() if key not in foreign}
        try:
            with self._output.open("wb") as output, self._errors.open("wb") as errors:
                self._child = Child(
                    self._words,
                    {**environment, **variables, "GAIA_TASK_TYPE": self.name},
                    stdin=subprocess.PIPE,
                    stdout=output,
                    stderr=errors,
                    is_group=True,
                )
        except OSError as error:
            raise ConfigError(f"can't start the {self.role} {self.command!r}: {error}") from None

    @property
    def exit_code(self) -> int | None:
        return self._child.exit_code

    def write(self, line: str) -> None:
        if self._child.process.stdin is not None:
            with suppress(BrokenPipeError):  # its end is noticed elsewhere
                self._child.process.stdin.write(f"{line}\n".encode())

    def lines(self) -> list[list[str]]:
        """Returns the words of each whole line of its output that begins with a number."""
        lines = self._output.read_text(encoding="utf-8", errors="replace").split("\n")[:-1]
        return [words for words in map(str.split, lines) if words and words[0].isdecimal()]

    def last_errors(self) -> list[str]:
        lines = self._errors.read_text(encoding="utf-8", errors="replace").splitlines()
        return [line[:MAX_LINE_LENGTH] for line in lines[-10:]]

    def breaks(self, rule: str, evidence: str) -> None:
        self.broken.setdefault(rule, evidence)

    def send(self, number: signal.Signals) -> None:
        self._child.send(number)

    def kill(self) -> None:
        self._child.stop(PATIENCE_S, signal.SIGKILL)
        self._child.process.communicate()  # closes its input
