"""Gives a cluster a past: a backup of what its state would be after some requests.

Peers place live metrics by their own clock and raise no alert about yesterday, so no client can do
this.
"""

from collections.abc import Sequence
from pathlib import Path

from gaia.alert.v1.alert_pb2 import RecordInterventionRequest
from gaia.classroom.v1.classroom_pb2 import PutClassroomRequest
from gaia.command.v1 import command_pb2
from gaia.metrics.v1.metrics_pb2 import MetricBatch

from gaia_grpc.raft.types import Index, SnapshotMeta, Term
from gaia_grpc.state.offline import OfflineState
from gaia_grpc.storage.backup_file import write_backup


def write_past(
    path: Path,
    requests: Sequence[tuple[int, PutClassroomRequest | MetricBatch | RecordInterventionRequest]],
    now_ms: int,
) -> None:
    """Applies each request at its time, in this order, and writes the state of `now_ms`."""
    state = OfflineState(now_ms=requests[0][0])
    for time_ms, request in requests:
        state.advance(time_ms)
        if isinstance(request, MetricBatch):
            state.publish([request])
        elif isinstance(request, PutClassroomRequest):
            roster = command_pb2.PutClassroom(
                classroom_id=request.classroom_id,
                name=request.name,
                teacher_ids=sorted(request.teacher_ids),
                student_ids=sorted(request.student_ids),
            )
            state.apply(command_pb2.Command(put_classroom=roster))
        else:
            visit = command_pb2.RecordIntervention(
                student_id=request.student_id,
                teacher_id=request.teacher_id,
                kind=request.kind,
                app_name=request.app_name,
            )
            state.apply(command_pb2.Command(record_intervention=visit))
    state.advance(now_ms)
    meta = SnapshotMeta(Index(state.machine.applied_index), Term(1), b"")
    write_backup(path, meta, state.machine.encode())
