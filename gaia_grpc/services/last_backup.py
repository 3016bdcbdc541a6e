"""The time of the last good backup, as `gaia backup` has reported it to this peer.

It is no replicated state: the command tells each peer, and Prometheus takes the latest time.
"""

import asyncio
from pathlib import Path

import structlog

from gaia_grpc.common.bounded import read_small
from gaia_grpc.common.private_files import write_private

FILE_NAME = "last-backup"


class LastBackup:
    """Keeps the time in the data directory. A peer without one forgets it when it stops."""

    def __init__(self, data_dir: str) -> None:
        self._path = Path(data_dir) / FILE_NAME if data_dir else None
        self._cluster_id, self._wall_ms = "", 0
        try:
            if self._path is not None:
                cluster_id, wall_ms = read_small(self._path).decode().split()
                self._cluster_id, self._wall_ms = cluster_id, int(wall_ms)
        except OSError, ValueError:
            pass  # counts as no backup, which raises the alert

    def wall_ms(self, cluster_id: str) -> int:
        """Returns 0 if there was none. A backup from before a restore is of another cluster."""
        return self._wall_ms if cluster_id == self._cluster_id else 0

    async def record(self, cluster_id: str, wall_ms: int) -> None:
        """Also replaces a later time, which a wrong clock has left."""
        self._cluster_id, self._wall_ms = cluster_id, wall_ms
        if self._path is None:
            return
        try:
            await asyncio.to_thread(write_private, self._path, f"{cluster_id} {wall_ms}\n".encode())
        except OSError as error:
            structlog.get_logger("services").warning("backup_time_not_saved", error=str(error))
