"""`SystemFiles` that go on when the process has used up its file descriptors.

Each client takes a descriptor. If none is left, a peer could take no snapshot, and its log would
grow. So one descriptor is kept in reserve for the next file, and another for syncing the names.
"""

import os
import threading
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from gaia_grpc.storage.files import NO_DESCRIPTOR, SystemFile, SystemFiles


class SpareFiles(SystemFiles):
    """`SystemFiles` of a peer. Any thread may call them."""

    def __init__(self, path: Path) -> None:
        super().__init__(path)
        self._lock = threading.Lock()
        self._spare = -1
        self._directory = os.open(path, os.O_RDONLY | os.O_DIRECTORY | os.O_CLOEXEC)
        self._renew()

    def __del__(self) -> None:
        for descriptor in (self._spare, getattr(self, "_directory", -1)):
            if descriptor >= 0:
                os.close(descriptor)

    def names(self) -> list[str]:
        with self._lock:
            names = self._with_spare(super().names)
            self._renew()
        return names

    def sync_names(self) -> None:
        os.fsync(self._directory)

    def _open(self, name: str, flags: int) -> SystemFile:
        with self._lock:
            self._renew()
            path, flags = self._path / name, flags | os.O_CLOEXEC
            descriptor = self._with_spare(lambda: os.open(path, flags, 0o600))
        return SystemFile(descriptor, self._release)

    def _with_spare[T](self, work: Callable[[], T]) -> T:
        """Does work that takes a descriptor; gives it the spare one if there is no other."""
        try:
            return work()
        except OSError as error:
            if error.errno not in NO_DESCRIPTOR or self._spare < 0:
                raise
        os.close(self._spare)
        self._spare = -1
        return work()

    def _release(self, descriptor: int) -> None:
        """Closes a file, or keeps its descriptor: a new client can't take it in between."""
        with self._lock:
            if self._spare < 0:
                os.dup2(self._directory, descriptor, inheritable=False)
                self._spare = descriptor
            else:
                os.close(descriptor)

    def _renew(self) -> None:
        if self._spare < 0:
            with suppress(OSError):
                self._spare = os.dup(self._directory)
