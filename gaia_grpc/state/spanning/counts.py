"""Counts of records for monitoring. They name no student, session or teacher."""

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Final

from gaia.command.v1 import query_pb2

from gaia_grpc.state.alerts.table import AlertsTable
from gaia_grpc.state.answers.table import AnswerTable
from gaia_grpc.state.base.context import CommandHandler, QueryHandler
from gaia_grpc.state.base.snapshot import Part
from gaia_grpc.state.sessions.table import HEALTH_WORDS, SessionTable
from gaia_grpc.state.spanning.memory import MemoryBounds
from gaia_grpc.state.tasks.table import TaskTable

NO_COMMANDS: Final[Mapping[str, CommandHandler]] = {}


class CountTable:
    """Has no state of its own: it counts the records of other tables."""

    commands = NO_COMMANDS
    parts: Sequence[Part] = ()

    def __init__(
        self,
        sessions: SessionTable,
        tasks: TaskTable,
        alerts: AlertsTable,
        answers: AnswerTable,
        memory: MemoryBounds,
    ) -> None:
        self._memory = memory
        self._answers = answers
        self._sessions = sessions
        self._tasks = tasks
        self._alerts = alerts
        self.queries: Mapping[str, QueryHandler] = {"count_records": self.count}

    def settings_changed(self) -> None:
        """No state here depends on settings."""

    def count(self, body: query_pb2.CountRecordsQuery, now_ms: int) -> query_pb2.QueryResult:
        """Returns a count for each health, severity and pattern, also where it is 0."""
        del body
        store = self._answers.store
        health = Counter[int]([session.health for session in self._sessions])
        return query_pb2.QueryResult(
            count_records=query_pb2.CountRecordsResult(
                sessions=_messages({word: health[key] for key, word in HEALTH_WORDS.items()}),
                student_alerts=_messages(self._alerts.open_by_severity()),
                operational_alerts=_messages(self._alerts.open_by_pattern()),
                answers=_messages(store.by_standing()),
                unevictable_answer_bytes=store.size_bytes - store.evictable_bytes,
                longest_pending_ms=self._tasks.longest_pending_ms(now_ms),
                task_types=self._tasks.type_totals(),
                memory=self._memory.messages(),
            )
        )


def _messages(counts: Mapping[str, int]) -> list[query_pb2.RecordCount]:
    return [query_pb2.RecordCount(kind=kind, count=count) for kind, count in counts.items()]
