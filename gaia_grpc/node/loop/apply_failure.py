"""The log line for an entry that can't be applied: enough to find the bug, and no users' data."""

import traceback

import structlog

from gaia_grpc.raft.types import Entry
from gaia_grpc.state.base.failure import ApplyError

MAX_EXCEPTIONS = 5
MAX_FRAMES = 30
"""Limits the frames that are logged for each exception. The innermost ones are kept."""

log = structlog.get_logger("gaia.node")


def log_failure(entry: Entry, error: ApplyError) -> None:
    log.error(
        "apply_failed",
        entry=f"{entry.term}/{entry.index}",
        command=error.command,
        timer=error.timer_text or "none",
        advice="keep the data directory; see docs/operators/recovery.md",
        exception=_traceback_without_texts(error.__cause__ or error),
    )


def _traceback_without_texts(error: BaseException) -> str:
    """Returns the frames and types of a chain of exceptions, the first one first."""
    parts: list[str] = []
    current: BaseException | None = error
    while current is not None and len(parts) < MAX_EXCEPTIONS:
        frames = "".join(traceback.format_tb(current.__traceback__, limit=-MAX_FRAMES))
        parts.append(f"Traceback (most recent call last):\n{frames}{type(current).__name__}")
        current = current.__cause__ or current.__context__
    return "\n\n".join(reversed(parts))
