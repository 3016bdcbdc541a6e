"""Keeps the audit log within its size, and from filling the disk that the peer needs.

A day may take a tenth of the size. So a caller in a loop can't push out all earlier days at once.
"""

import errno
import shutil
from pathlib import Path
from typing import Final

import structlog

from gaia_grpc.common.bounded import size_text

FULL_DAYS: Final = 10
FREE_BYTES: Final = 256 << 20
"""Left to the peer's log and snapshots; on a small disk a twentieth of it."""

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("services")


class AuditRoom:
    """The room of one folder. Its methods wait for the disk."""

    def __init__(self, most_bytes: int) -> None:
        self._day_bytes = most_bytes // FULL_DAYS
        self._earlier_bytes = most_bytes - self._day_bytes
        self._cleared_for: Path | None = None

    def make(self, file: Path, size_bytes: int) -> None:
        """Makes room for more lines in the file of a day, or raises OSError."""
        if file != self._cleared_for:
            self._delete_oldest(file)
            self._cleared_for = file
        if (file.stat().st_size if file.exists() else 0) + size_bytes > self._day_bytes:
            raise OSError(
                errno.EFBIG,
                f"a day may take {size_text(self._day_bytes)}: raise limits.max_audit_size_bytes",
            )
        disk = shutil.disk_usage(file.parent)
        if disk.total and disk.free - size_bytes < min(FREE_BYTES, disk.total // 20):
            raise OSError(errno.ENOSPC, "the disk is nearly full, and the peer needs the rest")

    def _delete_oldest(self, file: Path) -> None:
        kept_bytes = 0
        for other in sorted(set(file.parent.glob("*.jsonl")) - {file}, reverse=True):
            kept_bytes += other.stat().st_size
            if kept_bytes > self._earlier_bytes:
                other.unlink(missing_ok=True)
                log.warning("audit deleted early", day=other.stem, by="limits.max_audit_size_bytes")
