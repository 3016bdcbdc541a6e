"""Bounds the entries that a peer may have applied. `gaia repair` needs this as its proof.

A peer that stops in order notes how far it has applied the log. The note outlives the next start,
so that a peer that stops at one entry again and again keeps its proof, even if it is killed
meanwhile. It is withdrawn once, when the peer gets further. So writes cost nothing more.
"""

from pathlib import Path
from typing import NamedTuple

from gaia_grpc.errors import StorageFailedError
from gaia_grpc.raft.types import NodeId, Restored
from gaia_grpc.storage.files import is_full
from gaia_grpc.storage.wal_check import Mark

NOTE_NAME = "applied.mark"


class AppliedBound(NamedTuple):
    """The entries that a peer may have applied."""

    last_index: int
    """All up to this one."""
    led_term: int
    """All of this term or an earlier one, since the peer may have led it when it crashed. A leader
    answers for an entry that the others have stored, even if its own disk is behind."""

    def covers(self, term: int, index: int) -> bool:
        return index <= self.last_index or term <= self.led_term


def find_bound(
    noted_index: int | None, led_term: int, node_id: NodeId, restored: Restored
) -> AppliedBound:
    """Returns the bound of a stopped peer. Without a note, it has crashed."""
    if noted_index is not None:
        return AppliedBound(noted_index, led_term)
    state = restored.hard_state
    last_index = restored.entries[-1].index if restored.entries else 0
    return AppliedBound(last_index, state.term if state.voted_for == node_id else led_term)


class AppliedNote:
    """The file stays open, so that a peer without a free descriptor can withdraw it."""

    def __init__(self, folder: Path) -> None:
        """Raises `OSError`."""
        self._path = folder / NOTE_NAME
        self._mark = Mark(self._path)

    def read(self) -> int | None:
        """Returns the index above which nothing was applied; None if there is no note."""
        number = self._mark.read()
        return number - 1 if number else None

    def write(self, index: int) -> None:
        """Raises `StorageFailedError`. On a full disk the older note stays, or there is none."""
        if self.read() != index:
            try:
                self._mark.advance(index + 1)
            except OSError as error:
                if not is_full(error):
                    raise StorageFailedError(f"{self._path}: can't be written: {error}") from error

    def withdraw(self) -> None:
        """Deletes the note durably. Raises `StorageFailedError`."""
        if self.read() is not None:
            try:
                self._mark.clear()
            except OSError as error:
                raise StorageFailedError(f"{self._path}: can't be cleared: {error}") from error

    def close(self) -> None:
        self._mark.close(sync=False)
