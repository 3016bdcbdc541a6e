"""Reads a recorded log of any format.

Memory does not grow with the log: metrics that do not fit wait on disk until all are sorted.
"""

from collections.abc import Collection, Iterable
from dataclasses import dataclass, field
from enum import StrEnum
from pathlib import Path
from typing import Protocol

from gaia_grpc.classroom.recordings.metric import RecordedMetric
from gaia_grpc.classroom.recordings.statements import Statements
from gaia_grpc.classroom.recordings.tables import Assistments, Attempts, Metrics, Steps
from gaia_grpc.files.rows import RowCounts
from gaia_grpc.files.sorting import Sorted
from gaia_grpc.files.sources import Source, one_source


class RecordingFormat(StrEnum):
    """File format of a recorded log."""

    ASSISTMENTS = "assistments"
    COGNITIVE_TUTOR = "cognitive-tutor"
    CSV = "csv"
    DATASHOP = "datashop"
    XAPI = "xapi"


class Log(Protocol):
    """The rows of a file in one format."""

    def __init__(self, source: Source) -> None: ...

    def read(self, limit: int | None) -> Iterable[list[RecordedMetric]]:
        """Yields the metrics of each row that can be used, of at most `limit` rows."""
        ...

    @property
    def counts(self) -> RowCounts:
        """Rows that were read so far."""
        ...

    @property
    def notes(self) -> list[str]:
        """Notes for the user about the file."""
        ...


_LOGS: dict[RecordingFormat, type[Log]] = {
    RecordingFormat.ASSISTMENTS: Assistments,
    RecordingFormat.COGNITIVE_TUTOR: Steps,
    RecordingFormat.CSV: Metrics,
    RecordingFormat.DATASHOP: Attempts,
    RecordingFormat.XAPI: Statements,
}


@dataclass(slots=True)
class Recording:
    """The metrics of a log, sorted by time, and counts of its rows."""

    metrics: Collection[RecordedMetric] = field(default_factory=list)
    students: list[str] = field(default_factory=list)
    first_ms: int = 0
    last_ms: int = 0
    rows_read: int = 0
    rows_used: int = 0
    rows_skipped: dict[str, int] = field(default_factory=dict)
    notes: list[str] = field(default_factory=list)
    """Notes to show first: how the file was read, and which rows were skipped."""


def read_recording(
    path: Path, log_format: RecordingFormat, limit: int | None = None, encoding: str = ""
) -> Recording:
    """Reads at most `limit` rows.

    Raises `InvalidArgumentError` if the file has another format or is ambiguous, and OSError.
    """
    log = _LOGS[log_format](one_source(path, encoding=encoding))
    # Metrics of the same time stay in the order of the log.
    metrics: Sorted[RecordedMetric] = Sorted(key=lambda metric: metric.at_ms)
    students: set[str] = set()
    first_ms = last_ms = rows_used = 0
    for found in log.read(limit):
        rows_used += 1
        for metric in found:
            first_ms = min(first_ms, metric.at_ms) if metrics else metric.at_ms
            last_ms = max(last_ms, metric.at_ms)
            metrics.add(metric)
            students.add(metric.student_id)
    return Recording(
        metrics=metrics,
        students=sorted(students),
        first_ms=first_ms,
        last_ms=last_ms,
        rows_read=log.counts.read,
        rows_used=rows_used,
        rows_skipped=log.counts.skipped,
        notes=[*log.notes, *log.counts.texts()],
    )
