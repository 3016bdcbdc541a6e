"""A small disk for one peer, which a test can fill.

It is a tmpfs in a namespace of its own, so it needs no root. It needs Linux, and the system may
forbid such namespaces.
"""

import os
import signal
import subprocess
from pathlib import Path
from typing import IO, cast

from gaia_grpc.errors import ConfigError
from gaia_grpc.testing._child import Child

STOP_TIMEOUT_S = 120.0
NAMESPACE = ("--user", "--map-root-user", "--mount")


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
        self._holder.stop(STOP_TIMEOUT_S, signal.SIGKILL)
