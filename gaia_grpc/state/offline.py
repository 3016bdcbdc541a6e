"""A state machine in the own process, without peers: it turns metrics into alerts.

"What if" questions (offline/what_if.py) and the evaluation of the detector use it. Their log time
stands still, which changes nothing on a named timeline: its clock comes from the batches.
"""

from collections.abc import Sequence
from typing import Final

from gaia.alert.v1 import alert_pb2
from gaia.cluster.v1 import cluster_pb2
from gaia.command.v1 import command_pb2, query_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.raft.types import EntryKind
from gaia_grpc.state.base.commands import FEATURE_LEVEL, stamp
from gaia_grpc.state.base.settings import Settings
from gaia_grpc.state.base.work import AT_ONCE_MS
from gaia_grpc.state.machine import StateMachine
from gaia_grpc.state.windows.packing import pack_batch

LOG_TIME_MS: Final = 1
PAGE: Final = 1_000
"""Events in one query."""


class OfflineState:
    """Applies batches of metrics as a leader's log would."""

    def __init__(self, settings: Sequence[tuple[str, str]] = (), now_ms: int = LOG_TIME_MS) -> None:
        """`settings`: (name, value). Raises `InvalidArgumentError` if one is refused."""
        self.machine = StateMachine()
        self._now_ms = now_ms
        self._max_future_ms = Settings().milliseconds("metrics.max_future")
        founding = command_pb2.FoundCluster(
            cluster_id="offline",
            feature_level=FEATURE_LEVEL,
            settings=[
                cluster_pb2.SettingChange(name=name, value=value) for name, value in settings
            ],
        )
        self.apply(command_pb2.Command(found_cluster=founding))

    def publish(self, batches: Sequence[metrics_pb2.MetricBatch]) -> command_pb2.PublishResult:
        """Applies batches in order, in as few commands as the work of an entry allows."""
        packed = [pack_batch(batch, max_future_ms=self._max_future_ms).batch for batch in batches]
        answer = command_pb2.PublishResult()
        while rest := packed[len(answer.results) :]:
            body = command_pb2.PublishMetrics(batches=rest)
            answer.MergeFrom(self.apply(command_pb2.Command(publish_metrics=body)).publish)
            self._finish_backlogs()
        return answer

    def _finish_backlogs(self) -> None:
        while self.machine.next_due_ms() == AT_ONCE_MS:
            self.apply(command_pb2.Command(advance_time=command_pb2.AdvanceTime()))

    def alert_events(self, timeline_id: str, after: int = 0) -> list[alert_pb2.AlertEvent]:
        """The retained alert events of a timeline whose sequence is higher than `after`."""
        events: list[alert_pb2.AlertEvent] = []
        while True:
            wanted = query_pb2.AlertEventsQuery(
                filter=alert_pb2.AlertFilter(timeline_id=timeline_id),
                after_sequence=after,
                limit=PAGE,
            )
            query = query_pb2.Query(alert_events=wanted)
            data = self.machine.query(query.SerializeToString(), self._now_ms)
            page = query_pb2.QueryResult.FromString(data).alert_events
            events += page.events
            if not page.events or page.through_sequence <= after:
                return events
            after = page.through_sequence

    def advance(self, now_ms: int) -> None:
        """Moves log time on, and runs what has fallen due."""
        self._now_ms = now_ms
        while (due_ms := self.machine.next_due_ms()) is not None and due_ms <= now_ms:
            self.apply(command_pb2.Command(advance_time=command_pb2.AdvanceTime()))

    def run_until(self, now_ms: int) -> None:
        """Moves log time on, and runs each timer at its own time, as a running cluster does."""
        while (due_ms := self.machine.next_due_ms()) is not None and due_ms < now_ms:
            self.advance(max(due_ms, self._now_ms))
        self.advance(now_ms)

    def apply(self, command: command_pb2.Command) -> command_pb2.CommandResult:
        """Applies a command. Raises `InvalidArgumentError` if it is refused."""
        data = stamp(command.SerializeToString(), self._now_ms, self._now_ms)
        index = self.machine.applied_index + 1
        result = command_pb2.CommandResult.FromString(
            self.machine.apply(index, EntryKind.COMMAND, data)
        )
        if result.HasField("refusal"):
            raise InvalidArgumentError(result.refusal.message)
        return result
