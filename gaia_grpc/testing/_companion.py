"""A `gaia` command that runs beside a local cluster, such as its web pages or its grader."""

import os
import sys
from collections.abc import Sequence
from pathlib import Path

from gaia_grpc.common.credentials import VARIABLE
from gaia_grpc.testing._child import Child
from gaia_grpc.testing.process import PROGRAM, peer_environment

STOP_TIMEOUT_S = 5.0


class Companion:
    """One child process, whose output goes to a file. It never outlives this process."""

    def __init__(self, log_path: Path) -> None:
        """Starts nothing yet."""
        self.log_path = log_path
        self.process: Child | None = None

    def start(self, arguments: Sequence[str], credentials: Path | None = None) -> None:
        """Starts `gaia` with these arguments."""
        kept = {key: value for key, value in os.environ.items() if key.startswith("GAIA_")}
        if credentials is not None:
            kept[VARIABLE] = str(credentials)
        self.log_path.write_bytes(b"")
        command = [sys.executable, *PROGRAM, *arguments]
        self.process = Child.logging_to(self.log_path, command, peer_environment(kept))

    def why_ended(self) -> str:
        """Returns the signal that ended it, or its last line; empty if it has not ended."""
        code = None if self.process is None else self.process.exit_code
        if code is None:
            return ""
        lines = self.log_path.read_text(encoding="utf-8", errors="replace").strip().splitlines()
        if code < 0 or not lines:
            return f"signal {-code}" if code < 0 else f"exit code {code}"
        return lines[-1].removeprefix("error: ")

    def stop(self) -> None:
        """Ends the process, if needed by SIGKILL."""
        if self.process is not None:
            self.process.stop(STOP_TIMEOUT_S)
