"""Disks that are slow, full or return errors, each for one peer.

For slow and failing syncs, strace attaches to the running peer. It delays the kernel's call or lets
it return an error. A small disk is a tmpfs in a namespace of its own, so it needs no root. Both
need Linux, and the system may forbid them: call `strace_missing` and `small_disk_missing` first.
"""

import os
import shutil
import signal
import subprocess
import time
from pathlib import Path
from typing import IO, cast

from gaia_grpc.errors import ConfigError
from gaia_grpc.testing._child import Child

ATTACH_TIMEOUT_S = 120.0
POLL_S = 0.02
SYNC_CALLS = "fsync,fdatasync"
NAMESPACE = ("--user", "--map-root-user", "--mount")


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


class SmallDisk:
    """A tmpfs at `path`. Only processes that start with `prefix` see it."""

    def __init__(self, path: Path, size_bytes: int) -> None:
        path.mkdir(parents=True, exist_ok=True)
        self._path = path
        self.size_bytes = size_bytes
        options = f"size={size_bytes},mode=0700"
        mount = f'mount -t tmpfs -o {options} tmpfs "$0" && echo ready && exec sleep infinity'
        command = ["unshare", *NAMESPACE, "sh", "-c", mount, str(path)]
        self._holder = Child(command, stdout=subprocess.PIPE, stderr=None)
        with cast("IO[bytes]", self._holder.process.stdout) as printed:
            said = printed.readline()
        if said != b"ready\n":
            self.close()
            raise ConfigError(f"{path}: no tmpfs could be mounted")

    @property
    def prefix(self) -> tuple[str, ...]:
        """Start of the command line for processes that should see the disk."""
        target = str(self._holder.pid)
        return ("nsenter", "--preserve-credentials", "--user", "--mount", "--target", target, "--")

    @property
    def outside(self) -> Path:
        """Path of the disk for processes outside the namespace."""
        return Path(f"/proc/{self._holder.pid}/root{self._path.resolve()}")

    @property
    def free_bytes(self) -> int:
        """Free space on the disk."""
        found = os.statvfs(self.outside)
        return found.f_bavail * found.f_frsize

    def fill(self) -> int:
        """Fills the disk; returns the number of bytes that it took."""
        filled = 0
        with (self.outside / "ballast").open("ab", buffering=0) as ballast:
            for size_bytes in (1 << 16, 1 << 12):
                while True:
                    try:
                        filled += ballast.write(bytes(size_bytes)) or 0
                    except OSError:
                        break
        return filled

    def free(self) -> None:
        """Frees the space that `fill` took."""
        (self.outside / "ballast").unlink(missing_ok=True)

    def close(self) -> None:
        """Ends the namespace; the disk goes when no process uses it any more. Idempotent."""
        self._holder.stop(ATTACH_TIMEOUT_S, signal.SIGKILL)
