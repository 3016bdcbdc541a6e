"""Removes the processes and files of a test run that has ended, even by SIGKILL.

Each test process has one small helper, which reads pids and directories from a pipe. When the pipe
ends, the test process is dead. Then the helper kills and deletes all that is still on its list.
PR_SET_PDEATHSIG is no alternative: it acts when the *thread* that started the child ends, and
executor threads end with their loop.
"""

import atexit
import subprocess
import sys
import threading
from contextlib import suppress
from pathlib import Path

_PROGRAM = """
import os, signal, sys
signal.signal(signal.SIGINT, signal.SIG_IGN)
kept = set()
for line in sys.stdin:
    (kept.add if line[0] == "+" else kept.discard)(line[1:].rstrip("\\n"))
for pid in kept:
    if pid.lstrip("-").isdigit():
        try:
            os.kill(int(pid), signal.SIGKILL)
        except OSError:
            pass
directories = [path for path in kept if not path.lstrip("-").isdigit()]
if directories:
    import shutil, time
    time.sleep(0.2)
    for path in directories:
        shutil.rmtree(path, ignore_errors=True)
"""


class Guard:
    """The helper of this process. It starts with the first call of `watch`."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._helper: subprocess.Popen[str] | None = None

    @property
    def pid(self) -> int | None:
        """Process id of the helper, if it runs."""
        return None if self._helper is None else self._helper.pid

    @property
    def descriptor(self) -> int | None:
        """This process's end of the pipe to the helper, if it runs."""
        pipe = None if self._helper is None else self._helper.stdin
        return None if pipe is None else pipe.fileno()

    def watch(self, what: int | Path) -> None:
        """Has a process killed or a directory deleted if this process ends before `forget`.

        A negative id names a process group.
        """
        self._tell(f"+{what}\n")

    def forget(self, what: int | Path) -> None:
        """Takes a pid or directory off the list. A freed pid may soon belong to another process."""
        self._tell(f"-{what}\n")

    def _tell(self, line: str) -> None:
        with self._lock:
            if self._helper is None:
                self._helper = subprocess.Popen(
                    [sys.executable, "-S", "-E", "-c", _PROGRAM],
                    stdin=subprocess.PIPE,
                    stdout=subprocess.DEVNULL,
                    stderr=subprocess.DEVNULL,
                    text=True,
                    start_new_session=True,
                )
                atexit.register(self.close)
            if self._helper.stdin is not None:
                with suppress(OSError):  # somebody killed the helper
                    self._helper.stdin.write(line)
                    self._helper.stdin.flush()

    def close(self) -> None:
        """Ends the helper, which first kills and deletes all that is still on its list."""
        with self._lock:
            helper, self._helper = self._helper, None
        if helper is not None:
            if helper.stdin is not None:
                with suppress(OSError):
                    helper.stdin.close()
            helper.wait(5)


GUARD = Guard()
