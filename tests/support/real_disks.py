"""Slow and failing syncs of a real process, and whether this system allows faults of disks.

strace attaches to the running peer. It delays the kernel's call or lets it return an error.
"""

import os
import shutil
import subprocess
import time
from pathlib import Path

from gaia_grpc.testing._child import Child
from gaia_grpc.testing.disk import NAMESPACE

ATTACH_TIMEOUT_S = 120.0
POLL_S = 0.02
SYNC_CALLS = "fsync,fdatasync"


def strace_missing() -> str | None:
    """Returns why `SyncFault` does not work on this system, or None if it does."""
    if shutil.which("strace") is None:
        return "strace is not installed"
    done = subprocess.run(
        ["strace", "-qq", "-o", os.devnull, "-e", "trace=none", "true"],
        capture_output=True,
        timeout=ATTACH_TIMEOUT_S,
        check=False,
    )
    return None if done.returncode == 0 else "strace may not trace processes here"


def small_disk_missing() -> str | None:
    """Returns why `SmallDisk` does not work on this system, or None if it does."""
    if shutil.which("unshare") is None or shutil.which("nsenter") is None:
        return "unshare and nsenter are not installed"
    done = subprocess.run(
        ["unshare", *NAMESPACE, "mount", "-t", "tmpfs", "tmpfs", "/mnt"],
        capture_output=True,
        timeout=ATTACH_TIMEOUT_S,
        check=False,
    )
    return None if done.returncode == 0 else "namespaces may not be made here"


class SyncFault:
    """Delays every fsync and fdatasync of one process, or lets it fail."""

    def __init__(self, pid: int, log: Path, *, delay_s: float = 0.0, error: str = "") -> None:
        """Attaches strace to the process; raises `TimeoutError` if it does not succeed.

        Args:
            pid: the process, with all its threads.
            log: file in which strace notes each changed call.
            delay_s: delay before each call.
            error: name of an error, such as EIO, that replaces each call.
        """
        fault = f"error={error}" if error else f"delay_enter={round(delay_s * 1e6)}"
        self._log = log
        log.unlink(missing_ok=True)
        command = ["strace", "-f", "-o", str(log), "-e", f"trace={SYNC_CALLS}"]
        command += ["-e", f"inject={SYNC_CALLS}:{fault}", "-p", str(pid)]
        self._strace = Child(command)
        deadline = time.monotonic() + ATTACH_TIMEOUT_S
        while _tracer(pid) != self._strace.pid:
            if time.monotonic() >= deadline or self._strace.exit_code is not None:
                self.stop()
                raise TimeoutError(f"strace did not attach to {pid}")
            time.sleep(POLL_S)

    @property
    def injured_calls(self) -> int:
        """Number of calls that were delayed or failed so far, including one that still waits."""
        try:
            text = self._log.read_text(encoding="utf-8", errors="replace")
        except FileNotFoundError:
            return 0
        return text.count("sync(")

    def stop(self) -> None:
        """Detaches from the process; idempotent."""
        self._strace.stop(ATTACH_TIMEOUT_S)


def _tracer(pid: int) -> int:
    try:
        status = Path(f"/proc/{pid}/status").read_text(encoding="utf-8")
    except OSError:
        return 0
    return int(
        next(line for line in status.splitlines() if line.startswith("TracerPid")).split()[1]
    )
