"""DeleteStudentData: removes one student's records from every table, in one command.

Each table spares the records that the call's school does not reach (`Context.sees`).

The log still holds the student's data until it is compacted, and this command holds the id. So the
node drops the log up to `last_index` as soon as a snapshot covers it.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from gaia.classroom.v1 import classroom_pb2
from gaia.command.v1 import command_pb2, snapshot_pb2

from gaia_grpc.state.access.table import AccessTable
from gaia_grpc.state.alerts.table import AlertsTable
from gaia_grpc.state.answers.table import AnswerTable
from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.commands import SHARES_LEVEL
from gaia_grpc.state.base.context import CommandHandler, Context, QueryHandler
from gaia_grpc.state.base.snapshot import Part, Section
from gaia_grpc.state.history.histories import Histories
from gaia_grpc.state.lessons.table import LessonTable
from gaia_grpc.state.metrics.table import MetricsTable
from gaia_grpc.state.requests.table import RequestTable
from gaia_grpc.state.schools.classrooms import ClassroomTable

NO_QUERIES: Final[Mapping[str, QueryHandler]] = {}


class StudentDataTable:
    def __init__(
        self,
        context: Context,
        requests: RequestTable,
        metrics: MetricsTable,
        histories: Histories,
        alerts: AlertsTable,
        classrooms: ClassroomTable,
        access: AccessTable,
        lessons: LessonTable,
        answers: AnswerTable,
    ) -> None:
        self._context = context
        self._requests = requests
        self._metrics = metrics
        self._alerts = alerts
        self._classrooms = classrooms
        self._access = access
        self._lessons = lessons
        self._answers = answers
        self._histories = histories
        self.last_index = 0
        """Index of the last deletion; 0 if there was none."""
        self.commands: Mapping[str, CommandHandler] = {"delete_student_data": self.delete}
        self.queries = NO_QUERIES
        self.parts: Sequence[Part] = (Section("deletions", self._freeze, self._load),)

    def settings_changed(self) -> None:
        """No state here depends on settings."""

    def delete(self, body: command_pb2.DeleteStudentData) -> command_pb2.CommandResult:
        """Deletes a student, even one without records: the log may still hold metrics."""
        if not body.student_id:
            raise refusal.invalid("student_id", "student_id is empty")
        student_id = body.student_id
        context = self._context
        is_shared = self._classrooms.shares(student_id, context.school_id)
        removed_answers = self._answers.forget_student(student_id)
        events, alerts = self._alerts.forget_student(student_id)
        answer = classroom_pb2.DeleteStudentDataResponse(
            removed_windows=self._metrics.forget_student(student_id),
            removed_alerts=alerts,
            removed_alert_events=events,
            removed_history=self._histories.forget_student(student_id),
            removed_memberships=self._classrooms.forget_student(student_id),
            removed_lessons=self._lessons.forget_student(student_id),
            removed_answers=removed_answers,
            compact_through_index=context.index,
            id_is_shared=is_shared and context.feature_level >= SHARES_LEVEL,
        )
        self._requests.forget_student(
            student_id, lambda room: self._classrooms.is_foreign(room, context.school_id)
        )
        self._access.forget_student(student_id)
        self.last_index = self._context.index
        return command_pb2.CommandResult(deleted=answer)

    # --- snapshots

    def _freeze(self) -> Iterator[bytes]:
        # No record if nothing was deleted: an older version could not read it.
        if not self.last_index:
            return iter(())
        stored = snapshot_pb2.Deletions(last_index=self.last_index)
        return iter((stored.SerializeToString(deterministic=True),))

    def _load(self, data: bytes) -> None:
        self.last_index = snapshot_pb2.Deletions.FromString(data).last_index
