"""Collects the numbers of one peer for one answer, without waiting for other peers."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from gaia.command.v1 import query_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.errors import GaiaError
from gaia_grpc.node.api import LogTimes, NodeStatus, ReadConsistency, ReplicatedLog
from gaia_grpc.services.access.audit import AuditLog
from gaia_grpc.services.ingress import read
from gaia_grpc.services.last_backup import LastBackup
from gaia_grpc.services.overload.gate import MetricGate
from gaia_grpc.services.port.calls import Calls

TIMEOUT_S = 1.0
MOST_LABELS = 200
"""So many limits, budgets and schedules each get series of their own: the first by name."""


@dataclass(frozen=True, slots=True)
class Reading:
    """All numbers of one moment."""

    status: NodeStatus
    calls: Calls
    gate: MetricGate
    last_backup_ms: int
    """By this peer's clock; 0 if it knows of none."""
    audit: AuditLog | None
    """None in an open cluster."""
    times: LogTimes | None = None
    """None before the peer takes part in its cluster."""
    queue: task_pb2.GetQueueStatsResponse | None = None
    """None while the peer has no state."""
    records: query_pb2.CountRecordsResult | None = None
    limits: Sequence[task_pb2.Limit] = ()
    budgets: Sequence[task_pb2.Budget] = ()
    schedules: Sequence[task_pb2.Schedule] = ()


class Reader:
    """Reads one peer."""

    def __init__(
        self,
        log: ReplicatedLog,
        times: Callable[[], LogTimes | None],
        calls: Calls,
        gate: MetricGate,
        last_backup: LastBackup,
        audit: AuditLog | None,
    ) -> None:
        self._log = log
        self._times = times
        self._calls = calls
        self._gate = gate
        self._last_backup = last_backup
        self._audit = audit

    async def read(self) -> Reading:
        status, times = self._log.status(), self._times()
        backup_ms = self._last_backup.wall_ms(status.cluster_id)
        own = status, self._calls, self._gate, backup_ms, self._audit, times
        if not status.has_state:
            return Reading(*own)
        try:
            stats = query_pb2.Query(get_queue_stats=task_pb2.GetQueueStatsRequest(by_type=True))
            queue = (await self._ask(stats)).get_queue_stats
            records = query_pb2.Query(count_records=query_pb2.CountRecordsQuery())
            counted = (await self._ask(records)).count_records
            first = query_pb2.Query(list_limits=task_pb2.ListLimitsRequest(page_size=MOST_LABELS))
            limits = (await self._ask(first)).list_limits.limits
            first = query_pb2.Query(list_budgets=task_pb2.ListBudgetsRequest(page_size=MOST_LABELS))
            budgets = (await self._ask(first)).list_budgets.budgets
            page = task_pb2.ListSchedulesRequest(page_size=MOST_LABELS)
            schedules = (await self._ask(query_pb2.Query(list_schedules=page))).list_schedules
        except GaiaError:
            return Reading(*own)
        return Reading(*own, queue, counted, limits, budgets, schedules.schedules)

    async def _ask(self, query: query_pb2.Query) -> query_pb2.QueryResult:
        return await read(self._log, query, ReadConsistency.LOCAL, TIMEOUT_S)
