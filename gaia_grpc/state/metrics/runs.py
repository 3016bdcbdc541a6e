"""Reads the batches of an entry, and finds those that can be stored together.

A device that waits for a response sends its next batches in one call. Such a run has one sender,
one student and one window, so its rights, limits and alerts need to be checked only once. The
further a cluster falls behind, the longer the runs get, and the less each batch costs.
"""

from collections.abc import Iterator, Sequence
from typing import Final

from gaia.command.v1 import command_pb2

from gaia_grpc.common.batch_times import MAX_TIME_MS
from gaia_grpc.state.windows.packing import DecodedColumn, decode_column
from gaia_grpc.state.windows.room import Content

MAX_BATCH_METRICS: Final = 60_000
"""More than ingress lets through. The counts kept for duplicates can hold it."""
MAX_RUN_BATCHES: Final = 32

Batch = command_pb2.PackedBatch


def runs_of(batches: Sequence[Batch]) -> Iterator[Sequence[Batch]]:
    """Yields all batches in order: consecutive ones of one sender and window together."""
    sources, first = [batch.source_id for batch in batches], 0
    while first < len(batches):
        end, limit = first + 1, min(first + MAX_RUN_BATCHES, len(batches))
        if end < limit and sources[end] == sources[first] and (head := _head(batches[first], 0)):
            while end < limit and _head(batches[end], end - first) == head:
                end += 1
        yield batches[first:end]
        first = end


def _head(batch: Batch, position: int) -> tuple[object, ...]:
    """Returns what the batches of a run have in common; nothing if a batch can't be in one."""
    if batch.timeline_id or batch.event_id or batch.omissions:
        return ()
    if not 0 <= batch.sent_at_ms <= MAX_TIME_MS:
        return ()
    return (
        batch.source_id, batch.source_epoch, batch.sequence - position, batch.credential,
        batch.school_id, batch.classroom_id, batch.student_id, batch.app_name,
    )  # fmt: skip


def decode(batch: Batch) -> Content | None:
    """Returns the columns of a batch; None if they are malformed.

    Ingress never packs such a batch. Apply checks all the same, because an exception here would
    stop every peer at this entry.
    """
    columns = []
    for packed in batch.columns[:]:  # a walk through the field itself ends with an exception
        column = _column(packed.metric_type, packed.time_offsets_ms, packed.values_micro)
        if column is None:
            return None
        columns.append(column)
    return _content(columns, batch.mixed_answers)


def decode_run(run: Sequence[Batch]) -> tuple[Content | None, list[int]]:
    """Returns the columns of all batches as those of one, and the metrics of each batch."""
    offsets: dict[str, bytes] = {}
    values: dict[str, bytes] = {}
    counts = []
    for batch in run:
        total = 0
        for packed in batch.columns[:]:
            name, own, own_values = packed.metric_type, packed.time_offsets_ms, packed.values_micro
            if not own or len(own) % 8 or len(own) != len(own_values):
                return None, []
            total += len(own)
            offsets[name] = offsets.get(name, b"") + own
            values[name] = values.get(name, b"") + own_values
        counts.append(total // 8)
    found = [_column(name, offsets[name], values[name]) for name in sorted(offsets)]
    columns = [column for column in found if column is not None]
    is_mixed = any(batch.mixed_answers for batch in run)
    return _content(columns, is_mixed) if len(columns) == len(found) else None, counts


def _column(metric_type: str, offsets: bytes, values: bytes) -> DecodedColumn | None:
    if not offsets or len(offsets) % 8 or len(offsets) != len(values):
        return None
    column = DecodedColumn(metric_type, decode_column(offsets), decode_column(values))
    return None if column.oldest_ms < -MAX_TIME_MS or column.newest_ms > MAX_TIME_MS else column


def _content(columns: list[DecodedColumn], mixed_answers: bool) -> Content | None:
    total = sum([len(column.values) for column in columns])
    return Content(columns, [], total, 0, mixed_answers) if total <= MAX_BATCH_METRICS else None
