"""Leaves metrics of a few types out while a peer is overloaded (setting `metrics.sampling`).

Only types that say how busy a student is, as keys and mouse moves, are sampled. All others are
always kept: errors, hesitations, requests for help, correct answers. The batch says how many
metrics are missing, so (kept + omitted) / kept is the weight of a kept one.

The batch's identity and the type decide which metrics stay, so a retry under load leaves the same
ones out. A retry without load keeps all. The attempt that is stored first counts, and its result
says what is in it.
"""

import zlib
from collections.abc import Mapping
from typing import Final

from gaia.command.v1 import command_pb2
from gaia.metrics.v1 import metrics_pb2

SAMPLED_TYPES: Final = ("keypress", "keystroke", "mouse_move", "pointer_move", "scroll")

type Column = tuple[list[int], list[int]]
"""Time offsets in ms and values in millionths of the metrics of one type."""


def sample(
    batch: command_pb2.PackedBatch, columns: Mapping[str, Column | None], one_in: int
) -> list[command_pb2.PackedOmission]:
    """Keeps one metric in `one_in` of each sampled type; returns how many are missing."""
    missing = []
    for metric_type in SAMPLED_TYPES:
        offsets_ms, values_micro = columns.get(metric_type) or ([], [])
        # Another place in each batch, so that short batches lose their share and no more.
        name = batch.source_id or batch.event_id
        identity = f"{name}\n{batch.source_epoch}\n{batch.sequence}\n{metric_type}"
        first = zlib.crc32(identity.encode()) % one_in
        gone = [offset_ms for at, offset_ms in enumerate(offsets_ms) if at % one_in != first]
        if gone:
            offsets_ms[:] = offsets_ms[first::one_in]
            values_micro[:] = values_micro[first::one_in]
            missing.append(
                command_pb2.PackedOmission(
                    metric_type=metric_type,
                    count=len(gone),
                    time_offset_ms=max(gone),
                    reason=metrics_pb2.OMISSION_REASON_SAMPLED,
                )
            )
    return missing
